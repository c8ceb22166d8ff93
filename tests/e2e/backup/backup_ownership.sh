#!/usr/bin/env bash
# Tier: change
# Goal: after a restore under another user ID the next backup succeeds, and a trial restore takes nothing away.
# Method: root restores one user's scheduled backup for another.
. tests/e2e/lib/common.sh
[ "$(id -u)" = 0 ] || { echo "SKIPPED HERE: it needs root"; exit 77; }
cd "$work"
chmod 755 .
mkdir -m 700 disk new
expect 0 --home old init --institution h1 --name H1 --network "$NET"
expect 0 --home old doctor --setup --backup "$work/disk" --unencrypted
expect 0 --home old backup --scheduled
touch outside
ln -s "$work/outside" disk/link
chown -R 60001 disk outside
chown 60002 new
expect 0 --home trial restore disk
[ -z "$(find disk ! -uid 60001)" ] || fail "a trial took the backups"
expect 0 --home new restore disk
[ -z "$(find disk ! -uid 60002)" ] || fail "the backups keep their former owner"
[ "$(stat -c %u outside)" = 60001 ] || fail "a link was followed"
expect 0 --home "$work/new" backup --scheduled
