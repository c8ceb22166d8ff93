#!/usr/bin/env bash
# Tier: full
# Goal: after the switch to format 5, no member learns a day, an item or a critical mark without a line on the issuer's sheet,
# and answers stay the same, also at nodes of the last release.
# Method: h1 issues and h2 asks; h3 and the auditor run the last release.  Patient 1 has open summaries, and shows that each probe works.
. tests/e2e/lib/common.sh
. tests/e2e/lib/released.sh
old=$(released "$LAST_RELEASE") || exit
new=$HUREN HUREN=$work/huren
cat >"$HUREN" <<END
#!/bin/sh
case "\$* " in *"$A/h3 "* | *"$A/regulator "*) [ -e "$work/updated" ] || exec "$old" "\$@" ;; esac
exec "$new" "\$@"
END
chmod +x "$HUREN"
HR_FORMAT=4 up 3
. tests/e2e/lib/members.sh
ask() { try --home "$A/$1" --json lookup --patient "RI:$(card "$2")" "${@:3}"; [ -s "$work/out" ] || cat "$work/err"; }
says() { json "$@" <"$work/out"; }
import() { messages "$@" >"$work/in.hl7" && h 0 h1 import "$work/in.hl7"; }
history_of() { # PATIENT: a corrected report, and a critical one with a long number
    import "$1" 1 --tag A --days 3
    import "$1" 1 --tag A --days 3 --value 4.50 --status C
    import "$1" 1 --tag EMERGENCY-LABORATORY --days 2 --value 7.20
}
nothing_known="o['results'] and not any(r.get(k) for r in o['results'] for k in ('examined_at', 'items', 'value'))"
history_of 1

# -- the switch -------------------------------------------------------------------------------------
h 0 authority network format 5 --key "$a/li.key"
out_has "Summaries become private"
for node in h1 h2 h3; do wait_status "$A/$node" 30 "n['charter']['policy']['version'] == 2"; done
history_of 2
history_of 3
messages 4 1 >"$work/held.hl7"
h 0 h1 import --hold "$work/held.hl7"
settle

# -- a curious member reads the log, and then a restored copy with a bundle ---------------------------
h 0 h2 log tiles "$NET/h1/pub" "$work/tiles"
pry() { python3 "$beside/curious.py" "$a/network-keys-$NET" "$NET/h1/pub" "$work/tiles" "$(card "$1")" >"$work/out"; }
publish="'1:62 8:64 9:52 / 1:16 2 3:32 5:6'" correct="'2:64 8:64 9:69 / 1:16 2 3:32 5 6:6'"
pry 1 && says "open summaries" "o == {'days': ['$(day -3)', '$(day -3)', '$(day -2)'], 'shapes': []}"
pry 2 && says "private summaries" "o == {'days': [], 'shapes': [$publish, $correct, $publish]}"
pry 4 && says "a restricted report looks like any other" "o == {'days': [], 'shapes': [$publish]}"
h 0 h2 backup "$work/backup" --unencrypted
h 0 h1 bundle create --for h2 --since start -o "$work/all.hrb"

# -- the same answer, and one line for each look-up ---------------------------------------------------
essence="[[r.get(k) for k in ('value', 'status', 'preselected', 'critical', 'changed', 'examined_at')] +
    [d['verdict'] for d in r['decisions']] + [c['kind'] for c in r['caveats']] for r in o['results']] + o['items']"
ask h2 1 --item LAB.K --item LAB.NA --critical
open=$(python3 -S -c "import json, sys; o = json.load(sys.stdin); print(($essence))" <"$work/out")
ask h2 2 --item LAB.K --item LAB.NA --critical
says "private and open agree" "$essence == $open and o['results'][0]['value'] == '7.20'"
ask h2 2
says "a list" "[(r['examined_at'], r['items']) for r in o['results']] == [('$(day -2)', ['LAB.K']), ('$(day -3)', ['LAB.K'])]"
h 0 h1 --json audit who --patient "RI:$(card 2)"
says "both are on the sheet" "sum(e.get('institution') == 'h2' for e in o) == 2"

# -- the older release -------------------------------------------------------------------------------
ask h3 2 --item LAB.K
says "it reads them too" "o['results'][0]['value'] == '7.20'"
for node in h1 h2; do
    settle
    size=$("$HUREN" --home "$A/$node" log checkpoint exch | sed -n 2p)
    wait_status "$A/regulator" 60 "log['$node/exch']['size'] >= $size"
done
for check in "verify exch" reconcile; do
    # shellcheck disable=SC2086
    try --home "$A/regulator" audit $check
    [ "$code" != 1 ] || fail "an old auditor accuses somebody: $(cat "$work/out")"
done
out_has "0 proofs, 0 to be looked at"
stop "$A/regulator"
touch "$work/updated"
h 0 regulator audit reconcile
h 0 regulator audit verify exch

# -- opt-out and erasure end the keys ----------------------------------------------------------------
h 0 h1 optout out --patient "RI:$(card 2)"
h 0 h1 erase --patient "RI:$(card 3)" --reason wish --yes
ask h2 2 # h2 may or may not have the new entries yet
says "after an opt-out" "$nothing_known and {r['status'] for r in o['results']} == {'held by the issuer'}"
ask h2 3
says "after an erasure" "not o['results'] or $nothing_known"

# -- the copy, which reaches no issuer ----------------------------------------------------------------
scripts/alliance.sh down "$A"
h 0 copy restore "$work/backup"
h 0 copy bundle apply "$work/all.hrb"
export HUREN_LOOKUP_TIMEOUT_MS=400
ask copy 1 --item LAB.NA --critical
out_has "CRITICAL VALUE"
ask copy 2
says "the copy lists nothing" "$nothing_known"
ask copy 2 --item LAB.K --item LAB.NA --critical
says "every item may be there" "$nothing_known and 'CRITICAL VALUE' not in text and 'a report exists' not in text and $code == 2 and
    [(r['asked'], r['status']) for r in o['results']] == [(None, 'issuer silent')] and {(i['found'], i['state']) for i in o['items']} == {('none', 'not_asked')}"
