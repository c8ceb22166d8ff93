#!/usr/bin/env bash
# Tier: change
# Goal: a share that the node may write but does not own takes backups, and their restore keeps the keys private.
# Method: a preloaded library gives the errors of such a mount, and all its files are open to everybody.
. tests/e2e/lib/common.sh
cc -shared -fPIC -o "$work/share.so" tests/inject/foreign_share.c || fail "cc"
expect 0 --home "$work/h1" init --institution h1 --name 某县人民医院 --network x.example
for _ in whole changes; do
    LD_PRELOAD="$work/share.so ${LD_PRELOAD:-}" expect 0 --home "$work/h1" backup "$work/share" --unencrypted
    chmod -R 777 "$work/share"
done
umask 0
expect 0 --home "$work/back" restore "$work/share"
[ "$(stat -c %a "$work/back/seed")" = 600 ] || fail "others may read the restored seed"
