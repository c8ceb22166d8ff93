#!/usr/bin/env bash
# Tier: change
# Goal: what needs a person stands on the list of `huren todo` while it is so: members that cannot
# be reached, a correction that nobody acknowledged, a message that cannot be read, a quality
# document past its day.  Each command that the list gives works as it is typed, and ends its line.
# Method: real nodes; two hospitals are stopped, and the authority signs a document of last week.
. tests/e2e/lib/common.sh
up 3
a=$A/authority
echo "backup: {target: none}" >>"$A/h1/config.yaml"
todo() { "$HUREN" --home "$A/h1" --json todo >"$work/todo" 2>"$work/err" || [ $? = 1 ]; }
wait_todo() { wait_rows "$work/todo" "$1" --home "$A/h1" todo; } # EXPRESSION
quality() { # VERSION DAYS ISSUED_AT: the authority signs the next quality document
    sed "s/^version: .*/version: $1/;s/^valid_days: .*/valid_days: $2\nissued_at: $3/" "$a/quality.yaml" >"$a/next.yaml"
    (cd "$a" && "$HUREN" --home . charter build quality next.yaml -o "quality-$1.charter" && "$HUREN" --home . charter sign "quality-$1.charter" --key li.key) >/dev/null
}
wait_todo "k == []"
expect 0 --home "$A/h1" todo
out_has "There is nothing to do."

messages 1 1 --tag A >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
settle
expect 0 --home "$A/h3" --json lookup --patient "RI:$(card 1)" --item LAB.K
wait_status "$A/h1" 60 "n['logs'] and [l for l in n['logs'] if l['own'] and '/exch/' in l['origin']][0]['size'] > 4"
scripts/alliance.sh stop "$A/h2"
scripts/alliance.sh stop "$A/h3"
messages 1 1 --tag A --value 4.9 --status C >"$work/c.hl7"
expect 0 --home "$A/h1" import "$work/c.hl7"
printf 'MSH|^~\\&|LIS|X|||20261223||ORU^R01|1|P|2.4\rPID|1||<b>x' >"$work/bad.hl7"
expect 2 --home "$A/h1" import "$work/bad.hl7"
quality 2 3 "$(date -u -d '-5 days' +%Y-%m-%dT%H:%M:%SZ)"
expect 0 --home "$a" charter adopt "$a/quality-2.charter"
wait_todo "k == ['mark', 'quarantine', 'recall', 'silent', 'silent', 'stale'] and {x['about'] for x in o if x['kind'] in ('silent', 'recall')} == {'h2', 'h3'}
    and all(x['text'] and x['command'] and (x['since'] or x['kind'] == 'mark') for x in o) and [x['level'] for x in o] == sorted((x['level'] for x in o))"
grep -qF "$(card 1)" "$work/todo" && fail "a patient stands on the list"
expect 0 --home "$A/h1" status
out_has "needs attention NOW"
out_has "huren quarantine list"

# As a workbook: who sees to a matter stays when the list is written to it again.
expect 1 --home "$A/h1" todo --xlsx "$work/list.xlsx"
python3 - "$work/list.xlsx" <<'END' || fail "the workbook is another list"
import openpyxl, sys
book = openpyxl.load_workbook(sys.argv[1])
[row] = [row for row in book.active.iter_rows(min_row=3) if "quarantine" in row[3].value]
row[4].value, row[5].value = "Li", "today"
book.save(sys.argv[1])
END
expect 1 --home "$A/h1" todo --xlsx "$work/list.xlsx"
xlsx2csv "$work/list.xlsx" | grep 'quarantine.*,Li,today$' >/dev/null || fail "who sees to it is lost: $(xlsx2csv "$work/list.xlsx")"
echo "my own notes" >"$work/notes.txt"
expect 2 --home "$A/h1" todo --xlsx "$work/notes.txt"
grep -q 'my own notes' "$work/notes.txt" || fail "another file was overwritten"

# What the list says to type.
expect 1 --home "$A/h1" ping h2
out_has "BROKEN  port: nothing listens"
expect 0 --home "$A/h1" recall list --open
out_has "told h3"
expect 0 --home "$A/h1" quarantine list
out_has "bad.hl7"
expect 0 --home "$A/h1" quarantine drop --all
quality 3 90 "$(date -u +%Y-%m-%dT%H:%M:%SZ)"
expect 0 --home "$A/h1" charter adopt "$a/quality-3.charter"
wait_todo "k == ['recall', 'silent', 'silent']"
scripts/alliance.sh start "$A/h2"
scripts/alliance.sh start "$A/h3"
wait_todo "k == []"
expect 0 --home "$A/h1" ping h2
# Who takes the connection, but is no member.
port=$("$HUREN" --home "$A/h1" --json status | python3 -c '
import json, sys
print([m for m in json.load(sys.stdin)["networks"][0]["members"] if m["institution"] == "h2"][0]["addresses"][0].rsplit(":")[-1])')
scripts/alliance.sh stop "$A/h2"
python3 -c '
import socket, sys
s = socket.create_server(("127.0.0.1", int(sys.argv[1])))
while True:
    c, _ = s.accept()
    c.recv(1)
    c.close()' "$port" &
started+=($!)
wait_until "the port is open" prints "ok  port" --home "$A/h1" ping h2
out_has "BROKEN  key: it hangs up"
