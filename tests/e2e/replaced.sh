#!/usr/bin/env bash
# Tier: change
# Goal: where every member holds the records, the record of a result that was corrected, withdrawn or
# is held from now on is deleted everywhere, and nobody gets it any more: from its issuer, from a
# copy, or from a home that was put back from an older backup.
# Method: attack_wire asks for records with the keys of h4; `audit verify` counts those at rest.
. tests/e2e/lib/common.sh
attack=$(dirname "$HUREN")/attack_wire
HR_REPLICATION=full up 4
scripts/alliance.sh stop "$A/h4"

given() { # HOME WANTED: for the first four results of h2
    "$attack" records "$A/$1" "$A/h4" "$NET/h2/pub" 4 >"$work/given"
    grep -qx "records: status 0: $2" "$work/given" || fail "at $1: $(cat "$work/given"), expected $2"
}
at_rest() { # HOME WANTED: so many records; `audit verify` finds nothing wrong
    scripts/alliance.sh stop "$A/$1"
    expect 0 --home "$A/$1" --json audit verify
    json "$1 holds $2 records" "(o if isinstance(o, dict) else o[-1])['counts']['records'] == $2" <"$work/out"
    scripts/alliance.sh start "$A/$1"
}

messages 0 4 --tag P >"$work/p.hl7"
expect 0 --home "$A/h2" import "$work/p.hl7"
wait_index "$A/h1" h2 4 2
has_copies() { "$attack" records "$A/h1" "$A/h4" "$NET/h2/pub" 4 | has -x "records: status 0: given given given given"; }
wait_until "h1 has copied the records" has_copies
given h1 "given given given given"
given h2 "given given given given"
at_rest h1 4
expect 0 --home "$A/h1" backup "$work/before" --unencrypted

messages 0 1 --tag P --value 5.00 --status C >"$work/corrected.hl7"
messages 1 1 --tag P --status X >"$work/withdrawn.hl7"
messages 2 1 --tag P >"$work/held.hl7"
expect 0 --home "$A/h2" import "$work/corrected.hl7" "$work/withdrawn.hl7"
expect 0 --home "$A/h2" import --hold "$work/held.hl7"

wait_index "$A/h1" h2 7 2
given h2 "none none none given"
given h1 "none none none given"
holds_two() { "$HUREN" --home "$A/h1" --json audit verify | has '"records":2[,}]'; }
wait_until "h1 has deleted the replaced records" holds_two
at_rest h1 2

# -- a backup of before ---------------------------------------------------------------------------
scripts/alliance.sh stop "$A/h1"
rm -r "$A/h1"
expect 0 --home "$A/h1" restore "$work/before"
scripts/alliance.sh start "$A/h1"
wait_index "$A/h1" h2 7 2
given h1 "none none none given"
wait_until "h1 has fetched the corrected record again" holds_two
at_rest h1 2
