#!/usr/bin/env bash
# Tier: change
# Goal: the daemon makes backups by itself; a missing, failed or badly placed one is reported; pruning spares the last
# good backup and whatever is not ours; a node without `backup:` keeps its exit codes.
# Method: real daemons.  Earlier days are copies of a backup under older names.
. tests/e2e/lib/common.sh
up 2
home=$A/h1 target=$work/target
lines() { # EXIT-CODE ABOUT...: the lines of todo about backups
    expect "$1" --home "$home" --json todo
    local got
    got=$(sed -n 's/.*"kind":"backup".*"about":"\([a-z]*\)".*/\1/p' "$work/out" | sort | xargs)
    [ "$got" = "${*:2}" ] || fail "todo says of backups: '$got', expected '${*:2}'"
    if [ "$1" = 0 ] && [ -n "$got" ]; then
        "$HUREN" --home "$home" todo | grep "the exit code does not count" >/dev/null || fail "todo does not say that these are advice"
    fi
}
configure() { sed -i '/^backup:/d' "$home/config.yaml" && echo "backup: {$1}" >>"$home/config.yaml"; }
lines 0
messages 0 3 >"$work/a.hl7"
expect 0 --home "$home" import "$work/a.hl7"
lines 0 missing
expect 0 --home "$home" backup "$work/manual" --unencrypted
out_has "own disk"
lines 0 disk
expect 2 --home "$home" backup --scheduled
err_has "names no backup target"
rm "$home/.last-backup"
for wrong in "target: relative" "target: /x, keep: 0" "target: /x, schedule: '24:00'" "target: /x, schedule: 0h" "keep: 3"; do
    configure "$wrong"
    expect 2 --home "$home" backup --scheduled
    err_has "config.yaml"
done
configure "target: none"
wait_status "$home" 20 "s['backup']['mode'] == 'external'"
lines 0

# The target is not mounted, and is not created either.
(umask 077 && echo secret >"$work/backup.pass")
configure "target: $target, keep: 3, schedule: 24h, passphrase_file: $work/backup.pass"
wait_status "$home" 20 "'cannot write' in s['backup']['error']"
lines 1 failed missing
[ ! -e "$target" ] || fail "the target was created"
mkdir "$target"
retried() { touch "$home/config.yaml" && "$HUREN" --home "$home" --json status | has '"made":"2'; }
wait_until "a change of config.yaml brings a new attempt" retried
lines 1 disk
expect 1 --home "$home" doctor
out_has "own disk"
first=$(ls "$target")
expect 0 verify "$target/$first"
expect 0 verify "$target"
! grep -q '^sealed no' "$target/$first/BACKUP" || fail "the backup is not encrypted"

# Later runs of a day add to its directory.  Only our own oldest directories go.
expect 0 --home "$home" backup --scheduled
for day in 1 2 3 4; do cp -a "$target/$first" "$target/h1-2020010$day-020000"; done
cp -a "$target/$first" "$target/h1-20200104-090000" # A second backup of a day displaces no earlier day.
cp -a "$target/$first" "$target/h1-before-the-upgrade"
echo ours >"$target/h1-20200101-020000/notes.txt"
mkdir "$target/h1-20190101-020000" "$target/h1-20190102-020000"
echo ours >"$target/h1-20190101-020000/notes.txt"
touch "$target/h1-20190102-020000/"{BACKUP.begun,seed}
ln -s "$work/manual" "$target/h1-20180101-020000"
expect 0 --home "$A/h2" backup "$target/h2-20200101-020000" --unencrypted
cp -a "$target/h2-20200101-020000" "$target/h1-20170101-020000"
before=$(find "$target" | sort)
chmod 644 "$work/backup.pass"
expect 2 --home "$home" backup --scheduled
[ "$(find "$target" | sort)" = "$before" ] || fail "a failed backup changed the target"
chmod 600 "$work/backup.pass"
sed -i 's/"error": ".*"/"error": ""/' "$home/.last-backup" # else the next run begins a new directory
expect 0 --home "$home" backup --scheduled
newest=$(sed -n 's/.*"name": "\(.*\)".*/\1/p' "$home/.last-backup")
if [ "$newest" = "$first" ]; then # midnight may pass
    left=$(cd "$target" && printf '%s\n' * | grep -v "^$first$" | xargs)
    [ "$left" = "$(echo h1-{20170101,20180101,20190101,20200101,20200103,20200104}-020000 h1-20200104-090000 h1-before-the-upgrade h2-20200101-020000)" ] ||
        fail "pruning left: $left"
    [ "$(ls "$target/h1-20200101-020000")" = notes.txt ] || fail "a pruned backup: $(ls "$target/h1-20200101-020000")"
fi
expect 0 verify "$work/manual"
expect 2 restore "$target" --home "$work/new" --passphrase-file "$work/backup.pass"
err_has "several institutions"

# Damage is found by reading back, and a full backup replaces it.
printf x >>"$target/$newest/store/data.mdb"
expect 0 --home "$home" backup --scheduled
err_has "a full backup replaces it"
expect 0 verify "$target/$newest"
lines 1 disk
expect 0 --home "$home" --json token new --role doctor
token=$(sed 's/.*"id":"\([0-9a-f]*\)".*/\1/' "$work/out")
expect 0 --home "$home" token invite D1 --role doctor
expect 0 --home "$home" token invite D2 --role doctor

# The schedule: the last backup is of yesterday.
sed -i -E "s/\"(made|scheduled|tried)\": [0-9]+/\"\1\": $(($(date +%s) - 100000))/" "$home/.last-backup"
wait_status "$home" 30 "s['backup']['made'][:13] >= '$(TZ=Asia/Shanghai date -d '-1 hour' +%FT%H)'"

# Revocations reach the target at once, so a restore knows them without another backup or member.
expect 0 --home "$home" backup --scheduled
newest=$(sed -n 's/.*"name": "\(.*\)".*/\1/p' "$home/.last-backup")
expect 0 --home "$home" token invite D1
expect 0 --home "$home" token revoke "$token"
wait_until "the revocation is in the target" grep -qs "$token" "$target/h1.revoked"
cp -a "$target/$newest" "$work/carried"
for from in "$work/carried" "$work/remounted/$newest"; do
    [ -e "$from" ] || mv "$target" "$work/remounted"
    expect 0 restore "$from" --home "$work/new" --passphrase-file "$work/backup.pass"
    err_has "needs a new invitation"
    err_lines 2
    expect 0 --home "$work/new" token list
    [ "$(grep -c revoked "$work/out")" = 1 ] || fail "not exactly one token is revoked: $(cat "$work/out")"
    rm -r "$work/new"
done
echo 'dam?ged' >>"$work/remounted/h1.revoked"
expect 0 restore "$work/remounted/$newest" --home "$work/new" --passphrase-file "$work/backup.pass"
err_has "later revocations could not be applied"
err_has "is revoked again"
rm -r "$work/new"
touch "$home/tokens"
wait_status "$home" 20 "'cannot be recorded' in str(s)"
mv "$work/remounted" "$target"

# A new token does not wait for the night.
expect 0 --home "$home" token new --role doctor --name Newcomer
earlier=$(($(date +%s) - 3601))
sed -i -E "s/\"(made|scheduled|tried)\": [0-9]+/\"\1\": $earlier/" "$home/.last-backup"
backed_up() { ! grep -q ": $earlier" "$home/.last-backup"; }
wait_until "the token is backed up" backed_up
newest=$(sed -n 's/.*"name": "\(.*\)".*/\1/p' "$home/.last-backup")
expect 0 restore "$target/$newest" --home "$work/new" --passphrase-file "$work/backup.pass"
expect 0 --home "$work/new" token list
out_has Newcomer
is_repaired() { ! grep -qF '?' "$target/h1.revoked" && grep -q "$token" "$target/h1.revoked"; }
wait_until "the damaged list of revocations is written anew" is_repaired
