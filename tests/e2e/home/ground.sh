#!/usr/bin/env bash
# Tier: change
# Goal: a healthy node starts after ordinary administration as after any stop; a copied home goes on in
# its exchange log if the witnesses know nothing later; if they are away a new one begins, and `todo`
# says what has to be done; after a restore `todo` tells what is missing, and nothing false.
# Method: an alliance; what backup programs, package scripts and administrators do to a stopped home.
. tests/e2e/lib/common.sh
up 2
exch() { "$HUREN" --home "$A/h1" --json status | python3 -c 'import json,sys; print(json.load(sys.stdin)["networks"][0]["exch"])'; }
ask() { # the exchange logs of both grow
    expect 0 --home "$A/h2" --json lookup --patient "RI:$(card 1)" --item LAB.K
    "$HUREN" --home "$A/h1" lookup --patient "RI:$(card 2)" --item LAB.K >/dev/null || true
}
signed() { wait_status "$A/h1" 60 "n['signing']['pub']['state'] == 'open' and any(l['origin'] == n['exch'] and l['size'] == l['head'] == l['cosigned_size'] for l in n['logs'])"; }
settled() { wait_until "the next start may be clean" grep -qs "^log $NET/h1/pub " "$A/h1/last-signed"; }
messages 0 5 --tag A >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
settle
ask
signed
log=$(exch)

# -- nightly backups, package scripts, another folder ---------------------------------------------
scripts/alliance.sh stop "$A/h1"
sleep 2.1 # now the time of the last change says nothing any more
tar --atime-preserve=replace -cf "$work/x.tar" -C "$A" h1
chmod -R g+r "$A/h1" && chmod -R g-r "$A/h1"
if [ "$(id -u)" = 0 ]; then chown -R nobody "$A/h1" && chown -R root "$A/h1"; fi
mv "$A/h1" "$A/moved" && mv "$A/moved" "$A/h1"
find "$A/h1" -type f -exec touch -a {} +
scripts/alliance.sh start "$A/h1"
! grep -q "not a clean start" "$A/h1/serve.log" || fail "ordinary work counts as a copy: $(grep "not a clean" "$A/h1/serve.log")"
[ "$(exch)" = "$log" ] || fail "a new exchange log after ordinary work"
ask
signed

# -- a copy, with witnesses -----------------------------------------------------------------------
copied() { # stop it, and put a copy in its place
    scripts/alliance.sh stop "$A/h1"
    sleep 2.1
    cp -a "$A/h1" "$work/copy" && rm -rf "$A/h1" && cp -a "$work/copy" "$A/h1" && rm -rf "$work/copy"
    scripts/alliance.sh start "$A/h1"
    grep -q "not a clean start" "$A/h1/serve.log" || fail "a copy was not noticed"
}
copied
[ "$(exch)" = "$log" ] || fail "the witnesses know nothing later, and the exchange log does not go on"
ask
signed
code=0
"$HUREN" --home "$A/h1" todo >"$work/out" || code=$?
! grep -q "new log" "$work/out" || fail "todo tells of a new log: $(cat "$work/out")"
settled
expect 0 --home "$A/regulator" --json status
json "the auditor sees one linked log" "[l['linked'] for l in o['networks'][0]['logs'] if '/h1/exch/' in l['origin']] == [True]" <"$work/out"

# -- a restore ------------------------------------------------------------------------------------
expect 0 --home "$A/h1" backup "$work/backup" --unencrypted
messages 10 3 --tag B >"$work/b.hl7"
expect 0 --home "$A/h1" import "$work/b.hl7"
settle
ask
signed
scripts/alliance.sh stop "$A/h1"
mv "$A/h1" "$work/lost"
[ "$(id -u)" != 0 ] || install -d -o nobody "$A/h1"
expect 0 restore "$work/backup" --home "$A/h1"
scripts/alliance.sh start "$A/h1"
wait_status "$A/h1" 60 "log['h1/pub']['size'] == 8 and n['signing']['pub']['state'] == 'open' and n['without_report'] == 3"
[ "$(exch)" != "$log" ] || fail "an exchange log of which witnesses know more goes on"
names_new_log() { prints "new log, $(exch)" --home "$A/h1" todo; }
wait_until "the old exchange log has come back, too" names_new_log
out_has "without their reports (3)"
out_has "new log, $(exch)"
! grep -q "cannot be read" "$work/out" || fail "a false alarm: $(cat "$work/out")"
expect 0 --home "$A/h1" import "$work/b.hl7"
"$HUREN" --home "$A/h1" todo >"$work/out" || true
! grep -q "without their reports" "$work/out" || fail "the reports are back, and todo asks for them"
if [ "$(id -u)" = 0 ]; then # root has restored it, and runs it
    root_owns_nothing() { find "$A/h1" -user root ! -perm /077 >"$work/out" && [ ! -s "$work/out" ]; }
    # The daemon changes the owner of a file after it has written it.
    wait_until "the running daemon has given its files to the directory's owner" root_owns_nothing
    scripts/alliance.sh stop "$A/h1"
    root_owns_nothing || fail "after the end root has $(cat "$work/out")"
    scripts/alliance.sh start "$A/h1"
fi

# -- a copy, and nobody to ask --------------------------------------------------------------------
signed
settled
log=$(exch)
for h in h2 regulator authority; do scripts/alliance.sh stop "$A/$h"; done
copied
[ "$(exch)" != "$log" ] || fail "without witnesses the exchange log of a copy goes on"
