#!/usr/bin/env bash
# Tier: change
# Goal: whoever carries sticks is told what is missing, in which part it is and whose stick brings it, and nothing
# of the kind when all is there; a folder that is not there, a folder on the stick and the stick of another county
# are named as that.
# Method: a bundle of several parts is applied whole, and without each of its parts.
. tests/e2e/lib/common.sh
scripts/county.sh up "$A" >"$work/up.log" 2>&1 || { tail -60 "$work/up.log"; fail "county.sh up"; exit 1; }
cp scripts/demo/h1-codemap.csv "$A/h1/codemap.csv"
messages 10 24000 --tag M --csv >"$work/many.csv"
expect 0 --home "$A/h1" import "$work/many.csv"

# -- parts ------------------------------------------------------------------------------------------
mkdir "$work/stick"
expect 0 --home "$A/h1" --json bundle create --for h2,h3 --max-size 4194304 -o "$work/stick"
json "parts have the size that was asked for" 'len(o) == 3 and all(3900000 < f["bytes"] <= 4194304 for f in o[:2])' <"$work/out"
for h in h2 h3; do cp -a "$A/$h" "$work/$h.0"; done
expect 0 --home "$A/h2" --json bundle apply "$work/stick"
json "all parts at once" 'all(f["missing"] == [] for f in o) and sum(f["records"] for f in o) == 24000' <"$work/out"
for left in 1 2 3; do
    rm -rf "$A/h3" "$work/part"
    cp -a "$work/h3.0" "$A/h3"
    cp -r "$work/stick" "$work/part"
    rm "$work/part"/*."$left.hrb"
    expect 1 --home "$A/h3" --json bundle apply "$work/part"
    json "without part $left" "[(m['parts'], m['ask'], m['what']) for f in o for m in f['missing']] == [([$left], ['h1'], '$([ $left = 1 ] && echo entries || echo reports)')]" <"$work/out"
    expect 1 --home "$A/h3" bundle apply "$work/part" # nothing new, and still missing
    expect 0 --home "$A/h3" --json bundle apply "$work/stick"
    json "part $left was found" 'all(f["missing"] == [] for f in o)' <"$work/out"
done
rm -rf "$A/h3"
cp -a "$work/h3.0" "$A/h3"
expect 1 --home "$A/h3" bundle apply "$work/stick"/*.1.hrb
out_has "reports of $NET/h1/pub; they are in a part of this bundle that was not there: part 2; they are on the next USB drive of h1"
expect 0 --home "$A/h1" bundle create --for h3 -o "$work/whole.hrb"
head -c 9000000 "$work/whole.hrb" >"$work/cut.hrb"
expect 1 --home "$A/h3" --json bundle apply "$work/cut.hrb"
json "a file that was cut short" 'o["cut"] and o["missing"][0]["count"] > 1000 and o["missing"][0]["parts"] == []' <"$work/out"

# -- folders ----------------------------------------------------------------------------------------
for there in "$work/none/" "$work/none" "$work/none/file.hrb"; do
    expect 2 --home "$A/h1" bundle create --for h3 -o "$there"
    err_has "no such folder"
done
[ ! -e "$work/none" ] || fail "a file was written in place of a folder"
mkdir -p "$work/deep/from h1/2026"
mv "$work/whole.hrb" "$work/deep/from h1/2026/"
expect 0 --home "$A/h3" --json bundle apply "$work/deep"
json "a file in a folder on the stick" 'o["state"] == "used" and o["records"] > 0' <"$work/out"

# -- the stick of another county ------------------------------------------------------------------------
mkdir "$work/other"
LC_ALL=C sed "s/$NET/zz-county.hb.cn/" "$work/stick"/*.3.hrb >"$work/other/a.hrb"
for what in apply exchange; do
    expect 1 --home "$A/h3" bundle $what "$work/other"
    err_has "only files of zz-county.hb.cn"
done
[ "$(ls "$work/other")" = a.hrb ] || fail "our files were written to the stick of another county"

# -- a home that was restored is healed by two rounds of the stick -----------------------------------------
expect 0 --home "$A/h1" backup "$work/backup" --unencrypted
rm -r "$A/h1"
expect 0 --home "$A/h1" restore "$work/backup"
echo "backup: {target: none}" >>"$A/h1/config.yaml"
expect 1 --home "$A/h1" --json todo
json "the to-do list of a hospital that lives by stick" '[(t["kind"], t["command"]) for t in o] == [("signing", "huren help offline"), ("restored_decisions", "huren help restore")]' <"$work/out"
! grep -q resume "$work/out" || fail "a hospital that lives by stick is told to resume"
mkdir "$work/round"
for h in h1 h2 h3 h1 h2 h3 h1; do expect 0 --home "$A/$h" bundle exchange "$work/round"; done
"$HUREN" --home "$A/h1" --json status >"$work/out"
json "two rounds of the stick heal it" 'o["networks"][0]["signing"]["pub"]["state"] == "open"' <"$work/out"
