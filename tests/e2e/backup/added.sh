#!/usr/bin/env bash
# Tier: change
# Goal: a second backup into the same folder adds what is new, quickly and in little room, and whatever befalls it the folder
# holds a whole backup: the one before, or the new one.
# Method: a home gets reports between backups; a backup is killed, finds the disk full, meets a second one, a folder of an
# earlier release or of another hospital; what comes back is compared with the home.
. tests/e2e/lib/common.sh
. "$lib/small_network.sh"
small_network "$work/net"
home=$work/net/h1
expect 0 --home "$home" charter adopt "$work"/net/charter/*.charter
next=0
reports() { # COUNT
    messages "$next" "$1" --tag N >"$work/n.hl7"
    next=$((next + $1))
    expect 0 --home "$home" import "$work/n.hl7"
}
bytes() { du -s --apparent-size -B1 "$1" | cut -f1; }
same() { # FOLDER WHAT [OPTION...]: its restored home has all reports, and is sound
    rm -rf "$work/back"
    expect 0 --home "$work/back" restore "$1" "${@:3}"
    expect 0 --home "$work/back" audit verify
    "$HUREN" --home "$work/back" --json audit verify >"$work/back.json"
    "$HUREN" --home "$home" --json audit verify >"$work/home.json"
    python3 - "$work" <<'PY' || fail "$2: the restored home holds something else"
import json, sys
a, b = ([json.loads(l) for l in open(f"{sys.argv[1]}/{n}.json")] for n in ("back", "home"))
counts = [{k: x[-1]["counts"][k] for k in ("logs", "entries", "records", "values", "documents")} for x in (a, b)]
assert counts[0] == counts[1] and counts[0]["records"] > 0, counts
PY
}
(umask 077 && echo "a passphrase" >"$work/pass" && echo "another" >"$work/wrong")

# -- each adds what is new ------------------------------------------------------------------
reports 4000
for under in "" "--passphrase-file $work/pass"; do
    to=$work/b${under:+-sealed}
    expect 0 --home "$home" backup "$to" ${under:---unencrypted}
    before=$(bytes "$to")
    for n in 2 3; do
        reports 40
        expect 0 --home "$home" --json backup "$to" ${under:---unencrypted}
        json "the backup says what it added" "0 < o['added_bytes'] * 10 < o['bytes'] and o['logs'] == 2" <"$work/out"
        after=$(bytes "$to")
        [ $((after - before)) -lt $((before / 10)) ] || fail "backup $n of $to added $((after - before)) bytes to $before"
        before=$after
    done
    (cd "$to" && awk '$1 == "file" { print $4 "  " $2 }' BACKUP | sha256sum --quiet -c -) || fail "sha256sum does not agree with $to"
   
    expect 0 verify "$to" $under
    out_has "is whole"
    same "$to" "after three backups" $under
done
words='huren seed|institution: |LAB\.K' # as long that they do not stand in sealed bytes by chance
grep -rqaE "$words" "$work/b" || fail "none of these words stands in an open backup"
! grep -rqaE "$words" "$work/b-sealed" || fail "a sealed backup can be read"
expect 0 verify "$work/b-sealed"
out_has "NOT CHECKED"
out_has "--passphrase-file"
! grep -qF "is whole" "$work/out" || fail "a sealed backup is called whole without its passphrase"
expect 2 --home "$home" backup "$work/b" --passphrase-file "$work/pass"
err_has "back up to a new folder, and then delete this one"
expect 2 --home "$home" backup "$work/b-sealed" --unencrypted
err_has "passphrase"
expect 2 --home "$home" backup "$work/b-sealed" --passphrase-file "$work/wrong"
err_has "not its passphrase"
echo keys >"$work/back/network-keys-test" # Only an authority has such a file.
for n in 1 2; do expect 0 --home "$work/back" backup "$work/keys" --unencrypted; done
expect 0 --home "$work/keys-back" restore "$work/keys"
out_has "Before you sign any change"

# -- what befalls it ------------------------------------------------------------------------
reports 300
for pause in 0.01 0.03 0.05 0.08 0.12 0.2 0.4; do # killed: the backup before it is there, or the new one
    "$HUREN" --home "$home" backup "$work/b" --unencrypted >/dev/null 2>&1 &
    pid=$!
    sleep "$pause"
    kill -9 "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
    expect 0 verify "$work/b"
done
for pause in 0.02 0.04 0.06 0.08 0.1 0.13 0.16 0.2 0.3; do # the first one, too, into a folder of its own
    "$HUREN" --home "$home" backup "$work/first" --unencrypted >/dev/null 2>&1 &
    pid=$!
    sleep "$pause"
    kill -9 "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
done
expect 0 --home "$home" backup "$work/first" --unencrypted
same "$work/first" "after backups that were killed"
expect 0 --home "$home" backup "$work/b" --unencrypted
[ -z "$(find "$work/b" "$home" -name '*.new*')" ] || fail "something of a killed backup is left: $(find "$work/b" "$home" -name '*.new*')"
same "$work/b" "after a killed backup"
reports 100
for n in 1 2 3; do "$HUREN" --home "$home" backup "$work/b" --unencrypted >"$work/out$n" 2>&1 & done
wait
for n in 1 2 3; do grep -q checked "$work/out$n" || fail "of three backups at once one failed: $(cat "$work/out$n")"; done
same "$work/b" "three at once"
if mkdir "$work/full" && mount -t tmpfs -o size=12m tmpfs "$work/full" 2>/dev/null; then
    expect 0 --home "$home" backup "$work/full/b" --unencrypted
    head -c 20m /dev/zero >"$work/full/ballast" 2>/dev/null || true
    reports 100
    expect 2 --home "$home" backup "$work/full/b" --unencrypted
    err_has "space"
    expect 0 verify "$work/full/b"
    rm "$work/full/ballast"
    expect 0 --home "$home" backup "$work/full/b" --unencrypted
    same "$work/full/b" "after a full disk"
    umount "$work/full"
else
    echo "SKIPPED HERE: a full disk: no tmpfs may be mounted here"
fi

# -- what is there already ------------------------------------------------------------------
rm "$work"/b/*/BACKUP.marks # as after a release that knew no additions: all is copied, and replaces what was there
expect 0 --home "$home" backup "$work/b" --unencrypted
[ ! -e "$work/b/store/data.mdb" ] || fail "the old copy of the store stays beside the new one"
[ -z "$(find "$work/b" -empty)" ] || fail "empty folders stay: $(find "$work/b" -empty)"
same "$work/b" "without marks"
expect 0 --home "$work/back" backup "$work/b" --unencrypted # a restored home goes on in the folder
out_has "added now"
expect 2 --home "$work/net/h2" backup "$work/b" --unencrypted
err_has "is the backup of h1, not of h2"
reports 50
expect 0 --home "$home" backup "$work/b" --unencrypted
reports 50
expect 0 --home "$home" backup "$work/b" --unencrypted
last=$(ls -d "$work"/b/[0-9]* | sort -V | tail -1)
mv "$last/store/changes" "$work/changes"
expect 1 verify "$work/b"
out_has "${last##*/}/store/changes is missing"
expect 1 --home "$work/partly" restore "$work/b"
err_has "--partly"
[ ! -e "$work/partly" ] || fail "a refused restore left something behind"
expect 0 --home "$work/partly" restore "$work/b" --partly
err_has "left out"
expect 0 --home "$work/partly" audit verify
