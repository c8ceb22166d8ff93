#!/usr/bin/env bash
# Tier: change
# Goal: a lost block or attachment is listed, stops no backup, and comes back from a peer, the database or a backup, unless it
# was erased.  A backup replaces its damaged copies, and a restore names what it lacks.
# Method: files are deleted or damaged, and compared with copies from before.
. tests/e2e/lib/common.sh
. tests/e2e/lib/laboratory.sh
HR_HTTP=no HR_MLLP=no up 2
flip() { printf XXXX | dd of="$1" bs=1 seek=60 conv=notrunc status=none; }
is_whole() { "$HUREN" --home "$h" archive --verify >/dev/null 2>&1; }
messages 10 300 >"$work/many.hl7"
expect 0 --home "$h" import "$work/many.hl7"
add_report 1 no
add_source -
expect 0 --home "$h" source run lis
settle
expect 0 --home "$h" archive --all
scripts/alliance.sh stop "$h"
file=$(find "$h/attachments" -type f)

echo "== nothing was backed up yet"
mv "$h/archive" "$work/blocks"
flip "$file"
todo_says "missing or damaged" || fail "todo does not list the files"
expect 1 --home "$h" backup "$work/lacking" --unencrypted
out_has INCOMPLETE
err_has "${file#"$h/"} is missing"
mkdir "$work/target"
echo "backup: {target: $work/target}" >>"$h/config.yaml"
expect 1 --home "$h" backup --scheduled
out_has INCOMPLETE
sed -i '$d' "$h/config.yaml"
expect 1 --home "$work/partial" restore "$work/lacking"
expect 0 --home "$work/partial" restore "$work/lacking" --partly
for name in "${file#"$h/"}" $(cd "$work/blocks" && echo */*.block); do err_has "$name is missing"; done
scripts/alliance.sh start "$h"
wait_until "the peers return the blocks" diff -rq "$work/blocks" "$h/archive" >/dev/null 2>&1
expect 0 --home "$h" source run lis
is_whole || fail "the database did not return the attachment"
wait_until "the list is empty" todo_says "are back"
expect 0 --home "$h" source remove lis

echo "== a backup repairs the node, and the node its backup"
expect 0 --home "$h" backup "$work/backup" --unencrypted
mv "$file" "$work/attachment"
expect 1 --home "$h" archive --verify
wait_until "the backup returns the attachment" cmp -s "$file" "$work/attachment"
for copy in "$work"/backup/archive/*/{*/*.block,attachments/*/*} "$work/backup/store/data.mdb"; do flip "$copy"; done
expect 0 --home "$h" backup "$work/backup" --unencrypted
expect 0 --home "$work/whole" restore "$work/backup"
diff -r "$h/attachments" "$work/whole/attachments" || fail "the attachment was not restored"
python3 scripts/check_data_directory.py "$h" "$work/whole" || fail "the table of the data directory"

echo "== an erasure ends the loss, and takes orphans along"
scripts/alliance.sh stop "$h"
mv "$file" "${file%????????}00000000"
expect 1 --home "$h" archive --verify
expect 0 --home "$h" erase --patient "RI:$(card 1)" --reason wish --yes
expect 0 --home "$h" archive --scheduled
expect 0 --home "$h" archive --repair "$work/backup"
[ -z "$(find "$h/attachments" -type f)" ] || fail "an erased or orphaned file is there"
! todo_says "missing or damaged" || fail "an erased file counts as lost"

flip "$h/seed"
expect 2 --home "$h" backup "$work/backup" --unencrypted
err_has "seed is damaged"
