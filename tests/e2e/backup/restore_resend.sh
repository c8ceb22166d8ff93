#!/usr/bin/env bash
# Tier: change
# Goal: between a restore and the laboratory's resend, own results carry a warning and grants can
# be revoked; after the resend, the remaining grants work, withdrawals hold, and nothing is
# published twice.
# Method: two nodes.  All decisions are made after the backup, so only the log has them.
. tests/e2e/lib/common.sh
up 2
h1() { expect "$1" --home "$A/h1" "${@:2}"; }
look() { try --home "$A/$1" --json lookup --patient "RI:$(card "$2")" --all; }
opens() { look h2 "$1" && grep -qF '"value":"4.10"' "$work/out"; }

messages 1 3 >"$work/restricted.hl7"
messages 4 1 >"$work/open.hl7"
# Two results that no code map explains; the first is withdrawn later.
messages 5 1 | tr '\r' '\n' | sed -E '/^OBX/{s/^OBX\|1\|([^|]*)\|[^|]*/OBX|1|\1|X1^某院自建指数甲^L/; p; s/OBX\|1/OBX|2/; s/X1\^某院自建指数甲/X2^某院自建指数乙/}' >"$work/two.hl7"
sed -E '/^OBX\|2/d; /^OBX/s/\|F(\||$)/|D\1/' "$work/two.hl7" >"$work/one_deleted.hl7"
# The laboratory system withdraws this report later; another program sent it.
messages 6 1 | sed '1s/^\(MSH|[^|]*\)|[^|]*/\1|PLATFORM/' >"$work/platform.hl7"
messages 6 1 --status C | tr '\r' '\n' | sed -E '/^OBX/s/\|C(\||$)/|D\1/' >"$work/withdrawal.hl7"
h1 0 import "$work/open.hl7"
h1 0 backup "$work/backup" --unencrypted
h1 0 import --hold "$work/restricted.hl7"
for patient in 1 2; do h1 0 release --patient "RI:$(card $patient)" --to h2; done
try --home "$A/h1" import "$work/two.hl7" "$work/one_deleted.hl7"
out_has "1 withdrawn"
h1 0 import "$work/platform.hl7"
settle

scripts/alliance.sh stop "$A/h1"
look h1 4
json "no warning after a clean stop" "o['results'] and 'own_behind' not in [c['kind'] for c in o['caveats']]" <"$work/out"
h1 1 lookup --patient "RI:$(card 9)" --item LAB.K
rm -rf "${A:?}/h1"
h1 0 restore "$work/backup"
look h1 4
json "own results are unconfirmed" "o['results'] and 'own_behind' in [c['kind'] for c in o['caveats']]" <"$work/out"
h1 2 lookup --patient "RI:$(card 6)" --item LAB.K # The backup lacks this result.
scripts/alliance.sh start "$A/h1"
wait_status "$A/h1" 90 "n['signing']['pub']['state'] == 'open' and n['without_report'] > 0"

h1 0 release --patient "RI:$(card 1)" --to h2 --withdraw
out_has "taken back"
look h1 4
json "own results are confirmed" "o['results'] and 'own_behind' not in [c['kind'] for c in o['caveats']]" <"$work/out"

h1 0 import "$work/restricted.hl7"
out_has "3 unchanged"
out_has "missing since the restore are served again"
wait_until "the grant works again" opens 2
! opens 1 || fail "a revoked grant works"
! opens 3 || fail "a report opens without a grant"

try --home "$A/h1" import "$work/two.hl7" "$work/one_deleted.hl7"
out_has "0 published, 0 corrected, 0 withdrawn"

try --home "$A/h1" import "$work/withdrawal.hl7"
try --home "$A/h1" import "$work/platform.hl7"
look h1 6
json "a withdrawal that overtakes the resend holds" "[r['status'] for r in o['results']] == ['withdrawn']" <"$work/out"
h1 0 --json status
json "every entry has its report again" "o['networks'][0]['without_report'] == 0" <"$work/out"
