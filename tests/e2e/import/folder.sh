#!/usr/bin/env bash
# Tier: change
# Goal: a folder of files is taken in as a whole, in the order of their names, and what is done is moved aside: never a file
# whose reports are not stored, and none over another.
# Method: a home without daemons; good files, one above the limit, a subfolder; then a run each night.
. tests/e2e/lib/common.sh
. "$lib/small_network.sh"
small_network "$work/net"
home=$work/net/h1
expect 0 --home "$home" charter adopt "$work"/net/charter/*.charter
inbox="$work/in box" done="$work/in box/done"
mkdir -p "$done" "$inbox/older"
for n in $(seq 12); do messages "$n" 1 --tag F >"$inbox/$(printf %03d "$n").hl7"; done
messages 3 1 --tag F --value 9.9 --status C >"$inbox/013.hl7" # corrects what 003 says
: >"$inbox/.hidden"
truncate -s 300M "$inbox/x.bin" # above the limit
expect 2 --home "$home" import "$inbox" --done "$done"
out_has "12 published, 1 corrected"
[ "$(ls "$inbox")" = "$(printf 'done\nolder\nx.bin')" ] || fail "what stays is not what could not be read: $(ls "$inbox")"
[ "$(ls "$done" | wc -l)" = 13 ] || fail "13 files are done: $(ls "$done")"
rm "$inbox/x.bin"
# A message that is refused and too large for the quarantine stays with its file.
python3 - "$inbox/large.hl7" <<'PY'
import sys
with open(sys.argv[1], "w") as f:
    f.write("MSH|^~\\&|LIS||||20260101||ORU^R01|1|P|2.4\rPID|1||x\rOBR|1||||\rOBX|1|TX|a||" + 17_000_000 * "a" + "\r")
PY
expect 2 --home "$home" import "$inbox" --done "$done"
err_has "stays where it is"
[ -e "$inbox/large.hl7" ] || fail "nobody finds the large message any more"
rm "$inbox/large.hl7"
# A batch of messages or a table above the limit of a file is read in parts; for others the answer says what to do.
python3 - "$work" "$inbox/001.hl7" "$done/001.hl7" "$done/002.hl7" "$done/003.hl7" <<'PY'
import os, sys
sys.path.insert(0, "tests/e2e/lib")
from messages import card
own = [open(p, newline="").read() for p in sys.argv[2:] if os.path.exists(p)]
with open(sys.argv[1] + "/batch.hl7", "w", newline="") as f:
    for n in range(270): # a megabyte each, of a kind that is no result
        f.write("MSH|^~\\&|LIS||||20260101||MFN^M01|%d|P|2.4\rZZZ|%s\r" % (n, 1_000_000 * "a"))
        f.write(own[n // 100] if n % 100 == 50 else "")
with open(sys.argv[1] + "/table.csv", "w") as f:
    f.write("report_id,resident_card,item,value,examined_at,padding\n")
    for n in range(540): # two rows each
        f.write("T%d,%s,LAB.%s,4.1,2026-01-02 08:00,%s\n" % (n // 2, card(n // 2), "K" if n % 2 else "NA", 500_000 * "x"))
with open(sys.argv[1] + "/book.xlsx", "w") as f:
    f.write("PK\x03\x04")
    f.truncate(300_000_000)
PY
(ulimit -v 1500000; "$HUREN" --home "$home" import "$work/batch.hl7" >"$work/out" 2>"$work/err") || [ $? = 1 ] || fail "a large batch: $(tail -2 "$work/err")"
out_has "3 unchanged"
out_has "part 5:"
expect 0 --home "$home" import --dry-run --json "$work/table.csv"
json "a large table" "len(o) == 270 and all(len(r['items']) == 2 for r in o) and o[-1]['source'].endswith(':540')" <"$work/out"
expect 2 --home "$home" import "$work/book.xlsx"
err_has "save it as CSV UTF-8, or export shorter periods"
rm "$work/batch.hl7" "$work/table.csv" "$work/book.xlsx"
expect 0 --home "$home" import "$inbox" --done "$done" # a night without results
cp "$done/001.hl7" "$inbox/"
expect 0 --home "$home" import "$inbox" --done "$done"
out_has "1 unchanged"
[ -e "$done/001.hl7.2" ] || fail "a file of the same name was replaced: $(ls "$done")"
# A file that the laboratory system is writing just now is neither read nor moved; nor is a link to a folder.
ln -s "$work/net" "$inbox/link"
messages 30 1 --tag G --value 4.15 >"$work/whole.hl7"
python3 - "$work/whole.hl7" "$inbox/030.hl7" "$work/enough" <<'PY' &
import os, sys, time
whole, until = open(sys.argv[1], "rb").read(), time.time() + 120
with open(sys.argv[2], "wb", buffering=0) as f:
    f.write(whole[:whole.index(b"4.15") + 3])
    while not os.path.exists(sys.argv[3]) and time.time() < until:
        os.utime(sys.argv[2], (time.time() - 3600,) * 2)  # The share's clock is an hour behind.
        time.sleep(0.02)
    f.write(whole[f.tell():])
PY
writer=$!
started+=("$writer")
wait_until "the file is written" test -s "$inbox/030.hl7"
expect 0 --home "$home" import "$inbox" --done "$done"
err_has "still being written"
[ -e "$inbox/030.hl7" ] && [ -L "$inbox/link" ] || fail "it was moved: $(ls "$done")"
touch "$work/enough"
wait "$writer"
expect 0 --home "$home" import "$inbox" --done "$done"
out_has "1 published, 0 corrected"
# The folder may lie on another file system.
if elsewhere=$(mktemp -d -p /dev/shm); then
    cp "$done/001.hl7" "$inbox/"
    try --home "$home" import "$inbox" --done "$elsewhere"
    mv "$elsewhere" "$work/elsewhere"
    [ "$code" = 0 ] && [ ! -e "$inbox/001.hl7" ] || fail "the file was not moved to another file system"
    cmp "$done/001.hl7" "$work/elsewhere/001.hl7" || fail "the moved file differs"
fi
expect 2 --home "$home" import "$inbox" --done "$work/none"
err_has "needs an existing folder"
expect 2 --home "$home" import --dry-run "$inbox" --done "$done"
# What cannot be stored stays: nothing is lost when the store is full.
messages 20 1 --tag F >"$inbox/020.hl7"
sed -i 's/^networks:$/&\n  - name: none.cn/' "$home/config.yaml" # This network has no charter.
HUREN_HOME=$home "$HUREN" import "$inbox" --network none.cn --done "$done" >"$work/out" 2>"$work/err" && fail "a network that is none took results"
out_has "could NOT be stored"
[ -e "$inbox/020.hl7" ] || fail "a file was moved though nothing was stored"
