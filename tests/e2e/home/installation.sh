#!/usr/bin/env bash
# Tier: full
# Goal: the installation from source and the archive both end with a running service, which serves a hospital
# and its clinic a recognized result.
# Method: a fresh system under systemd for each.  The binary under test stands in for the README's build.
. tests/e2e/lib/system.sh
XZ_OPT=-0 scripts/package.sh --binary "$HUREN" --out "$work/made" tar >"$work/log" 2>&1 || { cat "$work/log"; exit 1; }
printed() { sed -n '/^```sh$/,/^```$/{/^```/!p}' "$1"; }
cat >"$work/trial.sh" <<'END'
mkdir trial && cd trial
export HUREN_HOME=/var/lib/huren-trial
echo "institution,name,level,ownership,host" >members.csv
echo "h1,County Hospital,secondary,public," >>members.csv
echo "c1,Township Clinic,primary,public,h1" >>members.csv
huren network create --name "County Hospital" --institution h1 --region 420581 --hospitals members.csv --alliance county_group \
    --listen tcp://127.0.0.1:7411 --no-passphrase </dev/null
huren network approve
systemctl enable --now huren@trial
echo "institution,item,organiser,date,passed" >quality.csv
for m in 1 5 9 13 17 21 25; do date -d "-$m months" +h1,LAB.K,provincial,%F,yes; done >>quality.csv
huren network quality quality.csv
echo "report_id,resident_card,item,value,unit,examined_at" >results.csv
date -d yesterday "+R1,11010519491231002X,Potassium,4.1,mmol/L,%F 08:00" >>results.csv
huren import results.csv --member h1
huren lookup --member c1 --patient 11010519491231002X --item potassium
END

for way in source archive; do
    new_system "$way"
    cp "$work"/made/*.tar.xz "$work/trial.sh" "$system/made"
    if [ $way = source ]; then # The booted system has its own /tmp, where the checkout may be.
        mount -t proc proc "$system/proc" # A CMake outside /usr finds its libraries through it.
        chroot "$system" sh -ec "cd \"\$0\"; $(printed README.md | grep -m1 '^cmake --install')" "$PWD" >"$work/out" || fail "cmake --install"
        umount "$system/proc"
    fi
    boot
    [ $way = source ] || must sh -ec 'tar -C /opt -xf /made/*.tar.xz; /opt/huren-*/install'
    must bash -lec 'cd /made; . ./trial.sh'
    out_has "suggested: recognize"
    must systemctl is-active huren@trial
    must grep zh_CN /etc/huren/huren.env
    must bash -lc 'huren --home /var/lib/huren-trial figures'
    must find /var/lib/huren-trial/figures ! -user huren
    [ ! -s "$work/out" ] || fail "root left files that the service cannot use: $(cat "$work/out")"
    cut_power || true
    group=
done
