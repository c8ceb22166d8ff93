#!/usr/bin/env bash
# Tier: full
# Goal: a member with valid keys that does not play by the rules harms nobody else: it hides no
# logs, stops no replication, fills no disks, writes nothing into the signed logs of others.
# Method: three honest hospitals, and attack_wire with the keys of h4 and h5, whose daemons are
# stopped.  While it attacks, the others publish and look up, and must succeed.
export HUREN_LOOKUP_TIMEOUT_MS=400 # the default, which is a part of what is tested
. tests/e2e/lib/common.sh
attack=$(dirname "$HUREN")/attack_wire
budget=20000
# With private summaries every issuer is asked, also one that has only restricted reports.
HR_SETTINGS="log_entries_day=$budget open_summaries=true" up 5
for h in h4 h5; do scripts/alliance.sh stop "$A/$h"; done
messages 0 100 --tag A >"$work/a.hl7"
messages 100 100 --tag B >"$work/b.hl7"
messages 200 100 --tag C >"$work/c.hl7"
messages 300 100 --tag D >"$work/d.hl7"

by=h4
attack() { # NAME TARGET ARGS...
    "$attack" "$1" "$A/$2" "$A/$by" "${@:3}" >"$work/attack" 2>&1 || fail "attack_wire $1: exit $?"
    cat "$work/attack"
}
bytes() { du -sb "$1/store" | cut -f1; }
entries() { # HOME: of its own exchange log
    "$HUREN" --home "$1" --json status | python3 -c '
import json, sys
n = json.load(sys.stdin)["networks"][0]
print(next(l["size"] for l in n["logs"] if l["origin"] == n["exch"]))'
}

# -- names of logs that nobody signed --------------------------------------------------------
attack names h1 h2 40
expect 0 --home "$A/h2" import "$work/a.hl7"
settle
expect 0 --home "$A/h1" --json lookup --patient "RI:$(card 5)" --item LAB.K
json "h1 is not blind for h2" "[r['issuer'] for r in o['results']] == ['h2']" <"$work/out"

# -- logs that hardly grow --------------------------------------------------------------------
key=$(awk '/^epoch 1 / {print $3}' "$A/authority/network-keys-$NET")
planted=(planted "$key" "$(card 5)" 100000 8)
# At first only the head comes: of what h4 holds nothing is here.
attack logs h1 1 "${planted[@]}" 60000 1
wait_status "$A/h1" 10 "(log['h4/pub']['known'], log['h4/pub']['size']) == (100000, 0)"
expect 2 --home "$A/h1" lookup --patient "RI:$(card 905)" --item LAB.K
out_has "CANNOT TELL what Hospital 4 "
wait_status "$A/h1" 1 "[m['heard'] != '' for m in n['members'] if m['institution'] == 'h4'] == [True]"
attack logs h1 15 "${planted[@]}" 3900 1 &
slow=$!
sleep 4
told=$EPOCHREALTIME
expect 0 --home "$A/h2" import "$work/b.hl7"
wait_status "$A/h1" 5 "log['h2/pub']['size'] == 200"
echo "entries of h2 were at h1 after $(python3 -c "print(round($EPOCHREALTIME - $told, 1))") s, beside eight logs that do not end"
wait "$slow"

# -- disks: what is no entry; more entries than a day holds -------------------------------------
before=$(bytes "$A/h1")
by=h5
attack logs h1 8 noise 12000 65536 4
by=h4
grown=$(($(bytes "$A/h1") - before))
echo "the store of h1 grew by $grown bytes"
[ "$grown" -lt 1000000 ] || fail "random bytes fill the disk of h1"
expect 0 --home "$A/h1" status
out_has "its author wrote what is no entry"
before=$(bytes "$A/h3")
attack logs h3 12 "${planted[@]}"
grown=$(($(bytes "$A/h3") - before))
expect 0 --home "$A/h3" --json status
json "no more than a day's budget of h4" "[l['size'] for l in o['networks'][0]['logs'] if '/h4/pub' in l['origin']] == [$budget] + 7 * [0]" <"$work/out"
echo "the store of h3 grew by $grown bytes"
[ "$grown" -lt $((budget * 600)) ] || fail "$budget entries take $grown bytes"
expect 0 --home "$A/h2" import "$work/c.hl7"
settle
expect 0 --home "$A/h3" --json lookup --patient "RI:$(card 205)" --item LAB.K
json "others are taken" "[r['issuer'] for r in o['results']] == ['h2']" <"$work/out"

# -- a patient under whom h4 has planted 20,000 entries ----------------------------------------
# h4 is asked, and gives nothing, just in time: soon nobody waits for it any more.
quickest() { # HOME CARD...: ms of the quickest look-up of each; they take turns, so that a busy machine disturbs all alike
    python3 - "$HUREN" "$@" <<'PY'
import subprocess, sys, time
huren, home, *cards = sys.argv[1:]
took = {card: [] for card in cards}
for card in 12 * cards:
    begun = time.monotonic()
    subprocess.run([huren, "--home", home, "--json", "lookup", "--patient", f"RI:{card}", "--item", "LAB.K"], capture_output=True)
    took[card].append(round(1000 * (time.monotonic() - begun)))
print(*(min(ms) for ms in took.values()))
PY
}
"$attack" logs "$A/h3" "$A/h4" 60 "${planted[@]}" 300 >"$work/attack" 2>&1 &
late=$!
started+=("$late")
wait_status "$A/h3" 20 "any(m['institution'] == 'h4' and m['connected'] for m in n['members'])"
for _ in 1 2 3 4; do "$HUREN" --home "$A/h3" --json lookup --patient "RI:$(card 5)" --item LAB.K >"$work/out" || true; done
read -r other planted_ms < <(quickest "$A/h3" "$(card 6)" "$(card 5)")
kill "$late"
wait "$late" || true
echo "a look-up at h3 takes $other ms, of the patient with planted entries $planted_ms ms"
[ "$planted_ms" -lt $((other * 3 / 2 + 150)) ] || fail "planted entries make look-ups slow"
expect 0 --home "$A/h3" --json lookup --patient "RI:$(card 5)" --item LAB.K
json "the honest result is there, and not buried" "o['results'][0]['issuer'] == 'h2' and len(o['results']) < 10 and o['silent'] == ['h4']" <"$work/out"
for _ in $(seq 12); do "$HUREN" --home "$A/h3" --json lookup --patient "RI:$(card 5)" --item LAB.K >"$work/out" || true; done
expect 0 --home "$A/h3" --json status
json "h4 is named" "[m['institution'] for m in o['networks'][0]['asked_in_vain']] == ['h4']" <"$work/out"

# -- words of the attacker in the signed log of another --------------------------------------------
expect 0 --home "$A/h1" import "$work/d.hl7"
words="h1 sells its patients"
before=$(entries "$A/h1")
attack leaves h1 "$words" 20
attack leaves h1 "$NET/h2/pub" 20
[ "$(entries "$A/h1")" = "$before" ] || fail "questions about leaves that are not ours are logged"
attack leaves h1 "$NET/h1/pub" 3
[ "$(entries "$A/h1")" = $((before + 3)) ] || fail "questions about our own leaves are not logged"
settle
expect 0 --home "$A/h1" log tiles exch "$work/exch"
! grep -rqaF "$words" "$work/exch" || fail "the exchange log of h1 says: $words"

# -- who is treated where ------------------------------------------------------------------------------
# h3 publishes a held report under the number of a patient of h2: nobody asks it for that.
messages 50 1 --tag H >"$work/held.hl7"
expect 0 --home "$A/h3" import --hold "$work/held.hl7"
wait_status "$A/h1" 60 "log['h3/pub']['size'] == 1"
before=$(entries "$A/h3")
expect 0 --home "$A/h1" --json lookup --patient "RI:$(card 50)" --item LAB.K
json "both are shown" "sorted(r['issuer'] for r in o['results']) == ['h2', 'h3'] and o['silent'] == []" <"$work/out"
settle
[ "$(entries "$A/h3")" = "$before" ] || fail "h3 was asked, and knows who treats its patient"
# Asked all the same, it refuses, and says so in its log.
attack leaves h3 "$NET/h3/pub" 1
grep -q "refused (reason 6)" "$work/attack" || fail "a held report is given"
[ "$(entries "$A/h3")" = $((before + 1)) ] || fail "the refusal is not logged"

# -- who is no hospital ---------------------------------------------------------------------------------
# The regulator witnesses and audits.  It has no network key, and nobody answers its look-ups.
expect 2 --home "$A/regulator" lookup --patient "RI:$(card 305)" --item LAB.K
err_has "only hospitals publish and look up results"
expect 2 --home "$A/regulator" import "$work/a.hl7"
err_has "only hospitals publish and look up results"
expect 0 --home "$A/regulator" --json status
json "the regulator lacks nothing" "(o['networks'][0]['network_keys'], o['networks'][0]['alarms']) == (0, [])" <"$work/out"
scripts/alliance.sh stop "$A/regulator"
before=$(entries "$A/h1")
by=regulator
attack leaves h1 "$NET/h1/pub" 3
grep -q " 0 answered, 3 refused (reason 5)" "$work/attack" || fail "the regulator is answered"
[ "$(entries "$A/h1")" = "$before" ] || fail "look-ups of the regulator are logged"
