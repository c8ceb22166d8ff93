#!/usr/bin/env bash
# Tier: change
# Goal: a backup that is larger than a file may be on a FAT32 stick is written in parts, with and without a passphrase, and
# restored whole; a part that is missing or changed is noticed.  A network share takes a backup too, but no live store.
# Method: a folder that takes no file above 100,000 bytes (tests/inject/short_files.c).
. tests/e2e/lib/common.sh
. "$lib/small_network.sh"
short=$(dirname "$HUREN")/short_files.so
[ -f "$short" ] || { echo "SKIPPED: $short is not built"; exit 77; }
small_network "$work/net"
home=$work/net/h1
expect 0 --home "$home" charter adopt "$work"/net/charter/*.charter
messages 1 100 --tag S >"$work/s.hl7"
expect 0 --home "$home" import "$work/s.hl7"
(umask 077 && echo "a passphrase" >"$work/pass")
mkdir "$work/stick"
for under in "" "--passphrase-file $work/pass"; do
    to=$work/stick/monday${under:+-sealed}
    code=0
    HR_SHORT_FOLDER=$work/stick HR_SHORT_BYTES=100000 LD_PRELOAD=$short:${LD_PRELOAD:-} "$HUREN" --home "$home" backup "$to" ${under:---unencrypted} >"$work/out" 2>"$work/err" || code=$?
    [ "$code" = 0 ] || fail "backup: exit $code: $(cat "$work/err")"
    [ -f "$to/store/data.mdb.3" ] || fail "it lies in no parts: $(ls -l "$to/store")"
    [ -z "$(find "$work/stick" -size +100000c)" ] || fail "a file is larger than the stick takes"
    head -1 "$to/BACKUP" | has -x "huren backup v4" || fail "an earlier release would take it for damaged"
    # What is new, and larger than a file, is added in parts, too.
    messages "$((1000 + ${#under}))" 400 --tag "T${#under}" >"$work/t.hl7"
    expect 0 --home "$home" import "$work/t.hl7"
    code=0
    HR_SHORT_FOLDER=$work/stick HR_SHORT_BYTES=100000 LD_PRELOAD=$short:${LD_PRELOAD:-} "$HUREN" --home "$home" backup "$to" ${under:---unencrypted} >"$work/out" 2>"$work/err" || code=$?
    [ "$code" = 0 ] || fail "a second backup: exit $code: $(cat "$work/err")"
    [ -f "$to/2/store/changes.2" ] || fail "what is new lies in no parts: $(ls -l "$to/2/store")"
   
    expect 0 verify "$to" $under
   
    expect 0 --home "$work/new${under:+-sealed}" restore "$to" $under
    expect 0 --home "$work/new${under:+-sealed}" audit verify
    [ -z "$(find "$work/new${under:+-sealed}/store" -name '*mdb.[0-9]*')" ] || fail "the restored store lies in parts"
    [ ! -e "$home/backup.new" ] || fail "a copy of the store stayed in the home"
    mv "$to/store/data.mdb.2" "$work/part"
    expect 1 --home "$work/none" restore "$to" $under
    err_has "damaged"
done
expect 0 --home "$home" backup "$work/whole" --unencrypted
[ "$(ls "$work/whole/store")" = data.mdb ] || fail "a backup lies in parts though the disk takes it whole"
head -1 "$work/whole/BACKUP" | has -x "huren backup v3" || fail "earlier releases cannot restore it"

on_share() { HR_SHARE=1 HR_SHORT_FOLDER=$work/share LD_PRELOAD=$short:${LD_PRELOAD:-} expect "$@"; }
mkdir "$work/share"
on_share 0 --home "$home" backup "$work/share/b" --unencrypted
on_share 0 --home "$home" --json backup "$work/share/b" --unencrypted
json "the marks of the first backup fit its store" "o['added_bytes'] < 20000" <"$work/out"
on_share 0 --home "$work/from-share" restore "$work/share/b"
on_share 2 --home "$work/share/home" restore "$work/share/b"
