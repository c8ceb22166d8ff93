#!/usr/bin/env bash
# Tier: full
# Goal: a restore on either side loses no recall, in every replication mode and by USB drive.
# Method: h2 issues and h3 uses.  After the backups of both, h3 recognizes one result and only
# looks at another.  First h2 is restored and corrects them; then h3 is restored, and must hear
# of them again.  No daemon is restarted to start a sweep.  HR_MODES selects the modes.
. tests/e2e/lib/common.sh

at() { expect "$1" --home "$A/$2" "${@:3}"; }
sticks() {
    [[ $mode == offline* ]] || return 0
    for h in h2 h3 h1 regulator; do try --home "$A/$h" bundle exchange "$A/stick"; done
}
holds() { # HOME EXPRESSION COMMAND...: l is the list of the objects that the command prints
    sticks
    try --home "$A/$1" --json "${@:3}"
    python3 -S -c 'import json, sys
l = [json.loads(x) for x in open(sys.argv[1])]
sys.exit(not (l and eval(sys.argv[2])))' "$work/out" "$2"
}
sees() { holds h3 "[r.get('value') for r in l[0]['results']] == ['4.10']" lookup --patient "RI:$(card "$1")" --item LAB.K; }
size() { "$HUREN" --home "$A/$1" --json status | python3 -S -c 'import json, sys
print(sum(x["size"] for x in json.load(sys.stdin)["networks"][0]["logs"] if x["origin"].endswith("/h2/pub")))'; }
spread() { sticks && [ "$(size regulator)" = "$(size h2)" ]; }
cursor() { grep -o 'start[0-9a-f]*' "$work/out" | tail -1; }
restore() {
    [[ $mode == offline* ]] || scripts/alliance.sh stop "$A/$1"
    rm -rf "${A:?}/$1"
    at 0 "$1" restore "$A/backup-$1"
    [[ $mode == offline* ]] || scripts/alliance.sh start "$A/$1"
    wait_until "$1 signs" holds "$1" "l[0]['networks'][0]['signing']['pub']['state'] == 'open'" status
}

messages 1 3 >"$work/first.hl7"
messages 4 1 >"$work/late.hl7"
messages 1 3 --status C --value 5.00 >"$work/corrected.hl7"
for mode in ${HR_MODES:-digest index full offline-full}; do
    A=$work/$mode
    if [[ $mode == offline* ]]; then
        HR_REPLICATION=${mode#offline-} scripts/county.sh up "$A" >"$work/out"
    else
        HR_REPLICATION=$mode HR_ALLIANCE=2 HR_WITNESSES=1 scripts/alliance.sh up "$A" 3 >"$work/out"
        sed -i 's/^  - name: .*/&\n    digest_s: 1/' "$A"/h*/config.yaml
    fi
    at 0 h2 import "$work/first.hl7"
    at 0 h2 backup "$A/backup-h2" --unencrypted
    wait_until "$mode: h3 sees the first result" sees 1
    at 0 h3 outcome "$(python3 -S -c 'import json, sys
print(json.load(sys.stdin)["results"][0]["decisions"][0]["decided"])' <"$work/out")" recognized
    at 0 h3 backup "$A/backup-h3" --unencrypted
    wait_until "$mode: h3 sees the second result" sees 2
    at 0 h2 import "$work/late.hl7"
    wait_until "$mode: the log has spread" spread

    restore h2
    wait_until "$mode: the list of missing reports is complete" holds h2 "l[-1]['complete']" restore --missing
    number=$(tr '\r' '\n' <"$work/late.hl7" | awk -F'|' '/^OBR/ { sub(/\^.*/, "", $4); print $4 }')
    holds h2 "[r.get('report') for r in l] == ['$number', None]" restore --missing || fail "$mode: the missing report is not named"
    at 0 h2 import "$work/late.hl7"
    at 0 h2 restore --missing
    at 0 h2 import "$work/corrected.hl7"
    wait_until "$mode: the restored issuer tells h3 of both" holds h2 \
        "sum(r['side'] == 'told' and r['acknowledged_at'] is not None for r in l) == 2" recall list

    at 0 h3 --json recall list --cursor start
    old=$(cursor)
    restore h3
    wait_until "$mode: the restored user hears both again" holds h3 "len({r['leaf'] for r in l if r['side'] == 'heard'}) == 2" recall list
    holds h3 "[([u['outcome'] for u in r['uses']], 'decisions_lost_until' in r) for r in l] == \
        [(['recognized'], False), ([], True), ([], True)]" recall list || fail "$mode: the lost decision is not admitted"
    lost="sum('decisions_lost_until' in r for r in l)"
    holds h3 "$lost == 2" recall list --cursor "$old" || fail "$mode: an old cursor hides the recall of the lost decision"
    holds h3 "$lost == 0" recall list --cursor "$(cursor)" || fail "$mode: the next cursor repeats it"
    wait_until "$mode: everybody has answered" holds h3 \
        "[l[0]['networks'][0]['recalls']['restored'][k] for k in ('unanswered', 'unexplained')] == [[], 2]" status
    try --home "$A/h3" todo
    out_has "the restore lost who used them"
    scripts/alliance.sh down "$A"
done
