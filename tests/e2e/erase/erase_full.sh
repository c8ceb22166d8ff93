#!/usr/bin/env bash
# Tier: change
# Goal: where all hospitals hold copies of all records, these go when their issuer erases a patient, and leave the files;
# a home that is killed in the midst of it goes on by itself; and a hospital that leaves deletes its copies.
# Method: three daemons; evidence says which bytes must go; h1 is killed while it erases results of many quarters.
. tests/e2e/lib/common.sh
export HR_REPLICATION=full
up 3
me=RI:$(card 0)
in_files() { python3 "$lib/record_in.py" "$work/k.hre" "$A/$1"; } # h

messages 0 4 --tag A >"$work/a.hl7"
for i in $(seq 40); do messages 0 1 --tag "Q$i" --days $((i * 8)); done >"$work/many.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
expect 0 --home "$A/h1" import "$work/many.hl7"
settle
expect 0 --home "$A/h2" lookup --patient "$me" --item LAB.K --evidence "$work/k.hre"
has_copy() { [ "$(in_files h2)" = 1 ]; }
wait_until "h2 has a copy" has_copy # Records travel after their entries.

scripts/alliance.sh stop "$A/h1"
LD_PRELOAD=$(dirname "$HUREN")/fail_store.so:${LD_PRELOAD:-} HR_KILL_COMMIT=$work/armed "$HUREN" --home "$A/h1" serve </dev/null >"$work/doomed.log" 2>&1 &
started+=($!)
wait_ready "$work/doomed.log"
settle
touch "$work/armed"
expect 2 --home "$A/h1" --json erase --patient "$me" --reason wish --yes
wait_status "$A/h1" 30 "not s['running'] and log['h1/pub']['size'] > 44"
[ "$(in_files h2)" = 1 ] || fail "the kill came after the erasure had spread"
scripts/alliance.sh start "$A/h1" # Nobody repeats the command.
wait_index "$A/h2" h1 85 2
settle
expect 1 --home "$A/h1" --json erase --patient "$me" --dry-run
scripts/alliance.sh stop "$A/h2"
scripts/alliance.sh start "$A/h2"
is_wiped() { [ "$(in_files "$1")" = 0 ]; }
for h in h1 h2; do wait_until "no file of $h has a part of the record" is_wiped $h; done
expect 1 --home "$A/h2" --json lookup --patient "$me" --item LAB.K
expect 0 --home "$A/h2" --json lookup --patient "RI:$(card 2)" --item LAB.K --evidence "$work/other.hre"
for h in h1 h2; do expect 0 --home "$A/$h" audit verify; done

# A hospital that has left would not hear of a later erasure.
. tests/e2e/lib/members.sh
mv "$work/other.hre" "$work/k.hre"
[ "$(in_files h3)" = 1 ] || fail "h3 has no copy of the other patient's record"
field h3 "left: $(day)"
members
wait_until "h3 has deleted its copies" grep -qaF "deleted $NET/h1/pub" "$A/h3/store/data.mdb"
HR_BEFORE_STOP='' scripts/alliance.sh stop "$A/h3" # The last wipe follows a start.
scripts/alliance.sh start "$A/h3"
wait_until "no file of h3 has a part of the record" is_wiped h3
