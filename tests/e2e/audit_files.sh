#!/usr/bin/env bash
# Tier: change
# Goal: an auditor tells a log that was made up anew from the true one, and takes one that has
# grown since; files from somebody else cannot stop a command; what is private stays so on disk.
# Method: a hospital with its own key leaves out entries; pipes, devices and links in folders;
# modes of files; a daemon that is made to crash.
. tests/e2e/lib/common.sh
up 2
messages 0 5 --tag A >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
settle
for i in 0 1 2; do expect 0 --home "$A/h2" lookup --patient "RI:$(card $i)" --item LAB.K; done

# -- a log that was handed over -------------------------------------------------------------
r=(--home "$A/regulator")
wait_status "$A/h2" 20 "log['h2/exch']['head'] == log['h2/exch']['size'] > 3"
expect 0 --home "$A/h2" log tiles exch "$work/old"
[ -z "$(find "$work/old" -type f -perm /077 -o -type d -perm /077)" ] || fail "others can read an exchange log"
size=$(sed -n 2p "$work/old/checkpoint")
origin=$(sed -n 1p "$work/old/checkpoint")
wait_status "$A/regulator" 60 "log['h2/exch']['size'] >= $size"
expect 0 "${r[@]}" audit verify "$work/old"
out_has "intact"
expect 0 --home "$A/h2" lookup --patient "RI:$(card 3)" --item LAB.K
wait_status "$A/regulator" 60 "log['h2/exch']['size'] > $size"
expect 0 "${r[@]}" audit verify "$work/old" # it has grown since: that is no fault
out_has "it has grown since it was handed over"

# The hospital leaves out what it asked first, under another name, or under the same one.
python3 "$lib/forge_log.py" "$A/h2" "$work/old" "$work/new" "${origin%/*}/0badcafe" 3
expect 2 "${r[@]}" audit verify "$work/new"
out_has "never heard of this log"
out_has "its author also has the log $origin"
python3 "$lib/forge_log.py" "$A/h2" "$work/old" "$work/same" "$origin" 3
expect 1 "${r[@]}" audit verify "$work/same"
out_has "it is not the log that"
# h1 is no auditor and has no copy: it holds what h2 gave as receipts for its questions.
expect 2 --home "$A/h1" audit verify "$work/new"
out_has "its author also has the log $origin"
expect 2 --home "$A/h1" audit verify "$work/same"
out_has "ask for the rest"

# -- folders from somebody else ---------------------------------------------------------------
soon() { # CODE ARGS...: it ends, and says why
    local want=$1 code=0
    shift
    timeout 20 "$HUREN" --home "$work/none" "$@" >"$work/out" 2>"$work/err" || code=$?
    [ "$code" = "$want" ] || fail "huren $*: exit $code, expected $want"
}
folder=$work/stick
mkdir "$folder" "$folder/home" "$folder/home/store"
cp -r "$work/old" "$folder/log"
rm "$folder/log/checkpoint"
for kind in pipe device circle folder; do
    for place in x.charter log/checkpoint home/store/data.mdb; do
        rm -rf "${folder:?}/$place"
        case $kind in
        pipe) mkfifo "$folder/$place" ;;
        device) ln -s /dev/zero "$folder/$place" ;;
        circle) ln -s "$(basename "$place")" "$folder/$place" ;;
        folder) mkdir "$folder/$place" ;;
        esac
    done
    soon 2 charter adopt "$folder"
    err_has "x.charter"
    soon 2 audit verify "$folder/log"
    soon 2 audit verify "$folder/home"
    soon 2 verify "$folder/x.charter" --root "$A/authority/root-1.charter"
    soon 2 import "$folder/x.charter"
done
"$HUREN" verify <(cat "$work/old/checkpoint") --root "$A/authority/root-1.charter" >"$work/out" 2>"$work/err" || true
err_has "no key of the log" # a pipe of the shell is read

# -- a crash leaves no keys ---------------------------------------------------------------------
mkdir "$work/crash"
(
    ulimit -c unlimited
    cd "$work/crash"
    "$HUREN" --home "$work/lone" init --institution h9 --name Lone --network "$NET" >/dev/null
    exec "$HUREN" --home "$work/lone" serve </dev/null >"$work/lone.log" 2>&1
) &
pid=$!
wait_ready "$work/lone.log"
grep -q "Max core file size *0 *0" "/proc/$pid/limits" || fail "a core file of the daemon is allowed"
kill -ABRT "$pid"
wait "$pid" && fail "the daemon did not crash" || true
[ -z "$(ls "$work/crash")" ] || fail "a crash left $(ls "$work/crash")"
