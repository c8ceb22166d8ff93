# shellcheck shell=bash
# Shared by the scenarios: sourced as `. tests/e2e/lib/common.sh`, with the binary
# as the scenario's first argument.  Gives $HUREN, an own folder $work, and ends
# the daemons that the scenario started, by their process ids, when it ends.
set -euo pipefail
export PATH=$PWD/tests/e2e/lib/bin:$PATH:/usr/sbin
# A script that a scenario starts shares that scenario's date and network.
beside=$(realpath "${0%/*}") # the folder of the scenario and of its own Python
[[ -n ${HR_ISOLATED:-} || ! ($beside -ef tests/e2e || $beside/.. -ef tests/e2e) ]] || exec tests/e2e/lib/isolation.sh "$0" "$@"
enable -f /usr/lib/bash/sleep sleep 2>/dev/null || true # who waits in a loop starts no program for it
export LC_ALL=C.UTF-8 # the scenarios read English text
no_proxy=${no_proxy:-${NO_PROXY:-}}
export no_proxy=127.0.0.1,localhost,::1${no_proxy:+,$no_proxy}
[ -z "${HR_OWN_NETWORK:-}" ] || export no_proxy='*'
unset HUREN_HOME INVOCATION_ID NOTIFY_SOCKET # a desktop's terminal may be a systemd service; a node in it is none
unset TERM                                   # a pseudo-terminal without a type and a size gets no line wrapped
HUREN=$(realpath "${1:?usage: bash tests/e2e/x.sh BINARY}")
export HUREN
source_tree=$PWD
lib=tests/e2e/lib
export PYTHONPATH=${PYTHONPATH:+$PYTHONPATH:}$source_tree/$lib
export PYTHONPYCACHEPREFIX=$source_tree/build/pycache PYTHONDONTWRITEBYTECODE=
shared=${HUREN_SHARED:-$source_tree/../shared}
export HR_HTTP=${HR_HTTP:-no} # few scenarios need the processes that answer browsers ...
export HR_MLLP=${HR_MLLP:-no} # ... or laboratory systems
# A loaded machine misses the default of 400 ms.  Scenarios about that timeout set it back.
export HUREN_LOOKUP_TIMEOUT_MS=${HUREN_LOOKUP_TIMEOUT_MS:-4000}
scenario=${python_scenario:-$(basename "$0" .sh)}
work=$(mktemp -d "${TMPDIR:-/tmp}/huren-e2e.XXXXXX")
A=$work/a      # the alliance, when there is one
NET=yx-county.hb.cn
failed=0
# `scripts/alliance.sh stop` first lets the nodes settle.  HR_BEFORE_STOP= stops a node in the midst of its work.
[ -z "${HR_ISOLATED:-}" ] || export HR_BEFORE_STOP="python3 -S ${source_tree@Q}/$lib/settle.py ${work@Q} 20"
HR_BEGUN=$(date +%s)
export HR_SEED=${HR_SEED:-1} PYTHONHASHSEED=${HR_SEED:-1}
RANDOM=$HR_SEED # only in this shell: bash seeds each subshell anew
echo "$scenario: HR_SEED=$HR_SEED"
started=()     # daemons beside the alliance: process ids
# A binary built with a sanitizer says what it finds in a file of its own, whoever started it
# and whatever became of its output; finish() looks for these.
export ASAN_OPTIONS="log_path=$work/sanitizer:verify_asan_link_order=0"
export UBSAN_OPTIONS="log_path=$work/sanitizer:print_stacktrace=1"
export TSAN_OPTIONS="log_path=$work/sanitizer:exitcode=0"

finish() {
    local status=$? pid small alliance
    set +e
    trap '' INT PIPE # after Ctrl-C nobody reads the output any more, and cleaning up must go on
    cd "$source_tree" || status=1 # The scenario may have left it.
    # The id of one that has ended may belong to somebody else by now.
    for pid in $(jobs -pr); do [[ " ${started[*]} " != *" $pid "* ]] || kill "$pid" 2>/dev/null; done
    for pid in "${started[@]}"; do wait "$pid" 2>/dev/null; done
    for alliance in "$A" "$work"/story*/a; do [ -d "$alliance" ] && scripts/alliance.sh down "$alliance" 2>/dev/null; done
    local reports=("$work"/sanitizer.*)
    if [ -f "${reports[0]}" ] && ! python3 "$lib/sanitizer.py" "${reports[@]}"; then
        fail "a sanitizer reports what stands above"
    fi
    # The file also counts failures in subshells and pipelines, whose variables are lost.
    [ ! -s "$work/.failures" ] || failed=$(wc -l <"$work/.failures")
    if [ "$status" = 77 ] && [ "$failed" = 0 ]; then
        echo "$scenario: skipped"
    elif [ "$status" != 0 ] || [ "$failed" != 0 ]; then
        for log in "$A"/*/serve.log "$work/serve.log"; do
            [ -f "$log" ] && { echo "--- $log"; tail -5 "$log"; }
        done
        [ "$status" = 0 ] || echo "$scenario: ended early, with exit code $status"
        echo "$scenario: FAILED ($failed failed checks)"
        [[ $status != 0 && $status != 77 ]] || status=1
    else
        echo "$scenario: ok"
    fi
    for small in "$A/h1" "$work/net/h2"; do mountpoint -q "$small" 2>/dev/null && umount "$small"; done
    # The folder is kept for a look when asked for.
    [ -n "${HR_KEEP:-}" ] && echo "kept: $work" || rm -rf "$work"
    [ "${HR_ISOLATED_PID:-}" != $$ ] || rm -rf "$HR_ISOLATED"
    exit "$status"
}
trap finish EXIT
trap 'exit 130' INT
trap 'exit 141' PIPE
trap 'exit 143' TERM # or a scenario that a timeout ends would say "ok"
trap 'echo "$scenario: line $LINENO: $BASH_COMMAND" >&2' ERR

fail() { echo "FAILED: $*"; failed=$((failed + 1)); echo >>"$work/.failures"; }
needs_shared() { [ -e "$shared/$1" ] || { echo "SKIPPED: no $shared/$1 (set HUREN_SHARED)"; exit 77; }; }
# Scenarios that try only a sample of all faults take the same one in every run.  HR_SAMPLE or HR_SEED chooses another.
sample_number() {
    local number=${HR_SAMPLE:-${HR_SEED:-1}}
    echo "$scenario: HR_SAMPLE=$number" >&2
    echo "$number"
}
# Wait until a command succeeds.  The limit only ends a run that would hang.
wait_until() { # WHAT COMMAND...
    local until=$((SECONDS + 120))
    until "${@:2}"; do
        [ "$SECONDS" -lt "$until" ] || { fail "waited in vain until $1"; return 0; }
        sleep 0.05
    done
}

wait_ready() { wait_until "the daemon is ready" grep -qs ' ready$' "$1"; } # LOG of a daemon that the scenario started itself
# Wait until all running nodes agree and owe each other nothing (settle.py).
settle() { python3 -S "$source_tree/tests/e2e/lib/settle.py" "$work" || fail "the nodes did not settle (line ${BASH_LINENO[0]})"; }

# Run huren once; its exit code is in $code, what it printed in $work/out and $work/err.
try() { # ARGS...
    code=0
    "$HUREN" "$@" >"$work/out" 2>"$work/err" || code=$?
}
prints() { try "${@:2}" && grep -qE -- "$1" "$work/out"; } # PATTERN ARGS...: for wait_until
exits() { try "${@:2}" && [ "$code" = "$1" ]; }           # CODE ARGS...: likewise
has_ended() { ! kill -0 "$1" 2>/dev/null; }               # PID: likewise
# Run huren; check the exit code.
# An expected refusal must give a reason, and name no patient on standard error.  A misspelt command or option has the same
# exit code as a refusal, so it fails the check unless MISSPELT=yes says that it is meant.
expect() { # CODE ARGS...
    local want=$1 code
    shift
    try "$@"
    if [ "$code" != "$want" ]; then
        fail "huren $*: exit $code, expected $want"
        head -c 2000 "$work/out" "$work/err"
    elif [ "$code" = 2 ]; then
        check_refusal "$@"
    fi
}
check_refusal() { # ARGS...
    local said word misspelt="option --[^ ]* is not known|没有选项 --|there is no (command )?'"
    said=$(tr -d '\0' <"$work/err")
    [[ -n $said || -s $work/out ]] || fail "huren $*: the refusal gives no reason"
    [[ -n ${MISSPELT:-} || ! $said =~ $misspelt ]] || fail "huren $*: misspelt, not refused: $said"
    for word; do
        [[ ! $word =~ ^RI:([0-9X]{18})$ || $said != *"${BASH_REMATCH[1]}"* ]] || fail "huren $*: the refusal names the patient"
    done
}
# Move the packages of the scenario's line "# npm: FOLDER" to $work/npm.  It fails if they could not be installed.
programs_of_others() { [ -d "$work/npm" ] || mv "$HR_ISOLATED/npm" "$work/npm" 2>/dev/null; }
# `x | has WORDS` reads all of x: grep -q ends at the first match, and then x fails if it still writes.
has() { grep "$@" | cat >/dev/null; }
# The last command's words.
out_has() { grep -qF -- "$1" "$work/out" || { fail "the output lacks: $1"; head -c 1500 "$work/out"; }; }
# The same for the summary of an import, which an older release words differently.
summary_has() { sed -i 's/there already/unchanged/; s/ 1 records/ 1 record/' "$work/out"; out_has "$1"; }
out_has_either() { grep -qF -- "$2" "$work/out" || out_has "$1"; } # WORDS EARLIER_WORDS: mixed.sh may run an earlier release
err_has() { grep -qE -- "$1" "$work/err" || { fail "the message lacks: $1"; head -c 1500 "$work/err"; }; }
err_lines() { # N: so many lines of message, none that names no cause
    local n
    n=$(wc -l <"$work/err")
    [ "$n" = "$1" ] || { fail "$n lines of message, expected $1:"; head -c 1500 "$work/err"; }
}

# Check JSON on standard input: python's expression over `o` must be true.
json() { # WHAT EXPRESSION <JSON
    python3 -S -c '
import json, sys
text = sys.stdin.read()
try:
    o = json.loads(text)
except ValueError:
    o = [json.loads(line) for line in text.splitlines()]
try:
    good = eval("(" + sys.argv[1] + ")")
except Exception as error:
    good = False
    print(repr(error))
if not good:
    print(json.dumps(o, ensure_ascii=False)[:2000])
    sys.exit(1)' "$2" || fail "$1: not so: $2"
}

# Wait until an expression over the status of a home (s, and n for its only
# network) holds, at most so many seconds.
wait_status() { # HOME SECONDS EXPRESSION
    # A loaded machine gets three times as long.
    python3 -S "$source_tree/tests/e2e/lib/control.py" until $((3 * $2)) "$1" "$3" && return 0
    fail "$1 did not come to: $3"
    "$HUREN" --home "$1" --json status | head -c 3000
    return 0
}
# Until the index of h's pub log stands at SIZE in a home, cosigned by BY.  This is for nodes that cannot settle, as with a twin or a lost key.
wait_index() { # HOME h SIZE BY
    wait_status "$1" 90 "log['$2/pub']['size'] >= $3 and log['$2/pub']['cosigned_size'] >= $3 and log['$2/pub']['cosigned_by'] >= $4"
}
# Wait until an expression over the JSON lines of a command holds (rows.py).
wait_rows() { # FILE EXPRESSION ARGS...
    python3 -S "$source_tree/tests/e2e/lib/rows.py" "$1" "$2" "$HUREN" --json "${@:3}" || { fail "huren ${*:3} did not come to: $2"; head -c 3000 "$1"; }
}
wait_corrected() { # h VALUE: until h has fetched the new value of a corrected result that it used
    wait_until "$1 has the corrected value" has_corrected "$@"
}
has_corrected() { "$HUREN" --home "$A/$1" --json recall list | has -F "\"new_value\":\"$2"; }
# A port from bind(0) could go to another scenario before it is used.
free_port() { "$source_tree/scripts/alliance.sh" ports 1; }
# The daemon pauses during the copy, because it renames files and writes its store at any time.
copy_running() { # HOME COPY
    local pid copied=0
    pid=$(cat "$1/serve.pid")
    kill -STOP "$pid"
    wait_until "the daemon pauses" grep -q '^State:.T' "/proc/$pid/status"
    cp -a "$1" "$2" || copied=$?
    kill -CONT "$pid"
    return "$copied"
}
day() { TZ=Asia/Shanghai date -d "@$((HR_BEGUN + 86400 * ${1:-0}))" +%F; } # of the hospitals, N days from the scenario's begin: midnight may pass
card() { # N: as messages.py has it, which takes ten times as long to start
    local digits i sum=0 weights=(7 9 10 5 8 4 2 1 6 3 7 9 10 5 8 4 2) checks=10X98765432
    TZ=UTC printf -v digits '110105%(%Y%m%d)T%03d' $((($1 / 900 - 7305) * 86400)) $(($1 % 900 + 1))
    [ "$1" != 0 ] || digits=11010519491231002
    for i in {0..16}; do sum=$((sum + ${digits:i:1} * weights[i])); done
    echo "$digits${checks:sum % 11:1}"
}
messages() { HR_BEGUN=$HR_BEGUN python3 -S "$lib/messages.py" "$@"; }
up() { scripts/alliance.sh up "$A" "$@" 2>"$work/up.log" || { cat "$work/up.log"; exit 1; }; }
# No home, no network, no environment of ours.
alone() { env -i "HR_AHEAD_S=${HR_AHEAD_S:-0}" "LD_PRELOAD=${LD_PRELOAD:-}" HOME=/nonexistent PATH=/usr/bin:/bin HUREN_HOME=/nonexistent/home LC_ALL=C "$HUREN" "$@"; }
# Date the alarms of a node back to 2001.  The file keeps its inode and length, since the daemon's worker locks it.
age_alarms() { # HOME first|seen
    local aged
    {
        flock 9
        aged=$(sed -E "s/(\"$2\": )[0-9]{10}/\11000000000/" "$1/alarms")
        printf %s "$aged" >"$1/alarms"
    } 9<"$1/alarms"
}
