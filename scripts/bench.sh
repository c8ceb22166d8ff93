#!/usr/bin/env bash
# Measures Huren beside PostgreSQL, on this machine, in one run.
#
#   scripts/bench.sh [--quick] [--write]
#
# The script builds Huren, installs PostgreSQL if it is missing (scripts/setup.sh bench), and starts
# it on loopback with TLS in a temporary folder.  It then measures each row, Huren and PostgreSQL in
# turn: first real work (tests/bench/real_work.py), then reports and look-ups of one item.  It prints
# each row's median and range over the rounds.  Nothing here passes or fails.  On two cores, two rounds of
# all rows take nearly three hours.  HR_ROWS='launch dictionary' takes a few minutes, and needs no PostgreSQL.
#
#   --quick       a fifth of the size and one round, to try the script
#   --write       replace the measured rows in node/docs/PERFORMANCE.md; its text, which names the machine, is yours to update
#   HR_ROUNDS     rounds (default 3)
#   HR_ROWS       which rows, of: launch dictionary review reports database orders three stalls recalls load release disk instructions lone cold metadata slice charter door lookup insert publish entries audit months nights recount lists sweep history day county (default all)
#   HR_RELEASED   the program that guards the rows launch, dictionary, release, nights, recount, lists, day and county (default: the last release, built from the history)
#   HR_BENCH_DIR  where to put data (default: a temporary folder; about 3 GB)
set -euo pipefail
cd "$(dirname "$0")/.."
here=$PWD
# shellcheck source=tests/e2e/lib/released.sh
. tests/e2e/lib/released.sh
quick= write=
for option; do
    case $option in
        --quick) quick=1 ;;
        --write) write=node/docs/PERFORMANCE.md ;;
        *) sed -n '2,17p' "$0" | sed 's/^# \{0,1\}//' >&2; exit 2 ;;
    esac
done
ROUNDS=${HR_ROUNDS:-${quick:+1}}; ROUNDS=${ROUNDS:-3}
ROWS=" ${HR_ROWS:-launch dictionary review reports database orders three stalls recalls load release disk instructions lone cold metadata slice charter door lookup insert publish entries audit months nights recount lists sweep history day county} "
PERCENT=${quick:+20}; PERCENT=${PERCENT:-100}
RESULTS=$((500 * PERCENT)) INSERTS_8=$((15 * PERCENT)) INSERTS_64=$((60 * PERCENT)) ENTRIES=$((2000 * PERCENT)) EXCHANGES=$((500 * PERCENT))
LOOKUPS_1=$((3 * PERCENT)) LOOKUPS_8=$((15 * PERCENT)) LOOKUPS_64=$((50 * PERCENT)) PATIENTS=$((50 * PERCENT))
load=$(cut -d' ' -f1 /proc/loadavg)
has() { [[ $ROWS == *" $1 "* ]]; }
needs_no_postgres() { [[ $ROWS =~ ^( |launch|dictionary|review|nights|recount|lists|sweep|history|day|county)*$ ]]; }
targets=(huren)
if has nights || has recount || has sweep || has history; then targets+=(history); fi
scripts/setup.sh build
if { has launch || has dictionary || has lists; } && ! command -v valgrind >/dev/null; then scripts/setup.sh bench; fi
if has recount || has sweep || has history || has day || has county; then scripts/setup.sh test; fi
if ! needs_no_postgres; then
    scripts/setup.sh bench
    targets+=(bench_node bench_gossip bench_audit history test_store_prefetch)
fi
[ -n "${HR_NO_BUILD:-}" ] || scripts/build.sh release "${targets[@]}" >/dev/null

SECONDS=0
own_dir=
if [ -n "${HR_BENCH_DIR:-}" ]; then dir=$HR_BENCH_DIR; mkdir -p "$dir"; else dir=$(mktemp -d "${TMPDIR:-/tmp}/huren-bench.XXXXXX"); own_dir=1; fi
dir=$(cd "$dir" && pwd)
chmod 755 "$dir"
pg_pid=
say() { printf '%s\n' "$*" >&2; }
clean() {
    thaw
    local one
    for one in "$dir"/*/authority; do [ ! -d "$one" ] || scripts/alliance.sh down "$(dirname "$one")"; done
    [ -n "$pg_pid" ] && kill -INT "$pg_pid" 2>/dev/null && wait "$pg_pid" 2>/dev/null
    [ -n "$own_dir" ] && rm -rf "$dir"
    return 0
}
trap clean EXIT
trap 'exit 130' INT TERM

# ---- PostgreSQL ----

pg_bin=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -1)
as_postgres=()
[ "$(id -u)" = 0 ] && as_postgres=(setpriv --reuid=postgres --regid=postgres --clear-groups env HOME="$dir/pg")
PG_PORT=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')

start_postgres() {
    mkdir -p "$dir/pg"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=localhost \
        -keyout "$dir/tls.key" -out "$dir/tls.crt" 2>/dev/null
    cp "$dir/tls.key" "$dir/tls.crt" "$dir/pg/"
    chmod 600 "$dir/pg/tls.key"
    [ "$(id -u)" = 0 ] && chown -R postgres:postgres "$dir/pg"
    "${as_postgres[@]}" "$pg_bin/initdb" -D "$dir/pg/data" -U bench -A trust -E UTF8 --locale=C >"$dir/initdb.log" 2>&1
    "${as_postgres[@]}" "$pg_bin/postgres" -D "$dir/pg/data" -c port="$PG_PORT" -c listen_addresses=127.0.0.1 \
        -c unix_socket_directories="$dir/pg" -c ssl=on -c ssl_cert_file="$dir/pg/tls.crt" -c ssl_key_file="$dir/pg/tls.key" \
        -c shared_buffers=1GB -c max_wal_size=8GB -c max_connections=200 >"$dir/postgres.log" 2>&1 </dev/null &
    pg_pid=$!
    for _ in $(seq 200); do
        "$pg_bin/pg_isready" -q -h "$dir/pg" -p "$PG_PORT" && return 0
        sleep 0.1
    done
    say "bench.sh: PostgreSQL did not start:"; tail -5 "$dir/postgres.log" >&2
    exit 2
}
sql() { PGOPTIONS="-c client_min_messages=warning" "$pg_bin/psql" -q -X -A -t -v ON_ERROR_STOP=1 -h "$dir/pg" -p "$PG_PORT" -U bench -d postgres "$@"; }

# pgbench SCRIPT CLIENTS TRANSACTIONS HOST -> transactions per second
pg_run() {
    "$pg_bin/pgbench" -n -M prepared -f "$1" -c "$2" -j 1 -t $(($3 / $2)) -D patients="$PATIENTS" -h "$4" -p "$PG_PORT" -U bench postgres \
        2>>"$dir/pgbench.log" | awk '/^tps = / {print $3}'
}

# ---- our side ----

signal_others() { # SIGNAL [HOME]...: all daemons but those of these homes
    local signal=$1 home keep
    shift
    for home in "$dir"/*/*/serve.pid; do
        [ -f "$home" ] || continue
        for keep in "$@"; do [ "$keep/serve.pid" = "$home" ] && continue 2; done
        kill "-$signal" "$(cat "$home")" 2>/dev/null || true
    done
}
freeze() { signal_others STOP "$@"; }
thaw() { signal_others CONT; }

# HOME KEEP COMMAND ARGS...: run bench_node on HOME, whose daemon is stopped; when it is ready
# everybody but KEEP sleeps.
ours() {
    local home=$1 keep=$2 what=$3 pid
    shift 3
    rm -f "$home/ready" "$home/go"
    thaw
    HR_BENCH_HOLD=1 build/bench_node "$what" "$home" "$@" >"$dir/ours.out" 2>"$dir/ours.err" &
    pid=$!
    while kill -0 "$pid" 2>/dev/null && [ ! -f "$home/ready" ]; do sleep 0.05; done
    freeze "$keep"
    touch "$home/go"
    wait "$pid" || { say "bench.sh: bench_node $what failed:"; tail -5 "$dir/ours.err" >&2; exit 2; }
    freeze
    grep 'found nothing' "$dir/ours.err" >&2 || true
    cat "$dir/ours.out"
}
alliance() { # NAME N
    scripts/alliance.sh up "$dir/$1" "$2" >"$dir/alliance.log" 2>&1 || { cat "$dir/alliance.log" >&2; exit 2; }
}

# ROW WHO RATE [MEDIAN_US P99_US CPU_US]
keep() { echo "$*" >>"$dir/figures"; say "  $*"; }

# ---- rows ----

publish_row() {
    local r began
    say "publishing $RESULTS results, batches of 10,000, against COPY"
    build/bench_node copy "$RESULTS" >"$dir/rows.bin"
    chmod 644 "$dir/rows.bin"
    for r in $(seq "$ROUNDS"); do
        sql -c 'DROP TABLE IF EXISTS result; CREATE TABLE result (leaf bigint PRIMARY KEY, token bytea, body bytea); CREATE INDEX ON result (token); CHECKPOINT'
        began=$(date +%s.%N)
        sql -c "COPY result FROM STDIN (FORMAT binary)" <"$dir/rows.bin"
        keep publish PostgreSQL $(python3 -c "import time; print($RESULTS / (time.time() - $began))")
        thaw
        alliance "publish$r" 1
        scripts/alliance.sh stop "$dir/publish$r/h1"
        keep publish ours "$(ours "$dir/publish$r/h1" "" publish "$RESULTS" 10000)"
        thaw
        scripts/alliance.sh down "$dir/publish$r"
        rm -rf "$dir/publish$r"
    done
    rm -f "$dir/rows.bin"
}

insert_row() {
    local r clients n first=1
    say "publishing one at a time, against INSERT"
    cat >"$dir/insert.sql" <<'SQL'
\set k random(1, 1000000000)
INSERT INTO single (token, body) VALUES (decode(md5(:k::text), 'hex'), decode(repeat('a5', 330), 'hex'));
SQL
    sql -c 'DROP TABLE IF EXISTS single; CREATE TABLE single (leaf bigserial PRIMARY KEY, token bytea, body bytea); CREATE INDEX ON single (token)'
    for r in $(seq "$ROUNDS"); do
        for clients in 8 64; do
            n=$INSERTS_8; [ $clients = 64 ] && n=$INSERTS_64
            keep "insert_$clients" PostgreSQL "$(pg_run "$dir/insert.sql" $clients "$n" "$dir/pg")"
            keep "insert_$clients" ours "$(ours "$dir/main/h3" "" insert "$n" $clients $first)"
            first=$((first + n))
        done
    done
}

lookup_row() {
    local r flight n net theirs
    say "look-ups between two nodes, in networks of 4 and of 15 witnesses, against SELECT over TLS and an INSERT at each end"
    for net in main wide; do
        scripts/alliance.sh stop "$dir/$net/h1"
        build/bench_node load "$dir/$net/h1" "$PATIENTS" 2>>"$dir/load.log"
        scripts/alliance.sh start "$dir/$net/h1"
    done
    cat >"$dir/lookup.sql" <<'SQL'
\set k random(0, :patients - 1)
INSERT INTO asked (leaf) VALUES (:k);
WITH log AS (INSERT INTO answered (leaf) VALUES (:k)) SELECT body FROM held WHERE leaf = :k;
SQL
    build/bench_node copy "$PATIENTS" >"$dir/held.bin"
    sql -c 'DROP TABLE IF EXISTS held, asked, answered;
        CREATE TABLE held (leaf bigint PRIMARY KEY, token bytea, body bytea);
        CREATE TABLE asked (id bigserial PRIMARY KEY, at timestamptz DEFAULT now(), leaf bigint);
        CREATE TABLE answered (id bigserial PRIMARY KEY, at timestamptz DEFAULT now(), leaf bigint)'
    sql -c "COPY held FROM STDIN (FORMAT binary)" <"$dir/held.bin"
    for r in $(seq "$ROUNDS"); do
        for flight in 1 8 64; do
            n=$LOOKUPS_64; [ $flight = 1 ] && n=$LOOKUPS_1; [ $flight = 8 ] && n=$LOOKUPS_8
            theirs=$(PGSSLMODE=require pg_run "$dir/lookup.sql" $flight "$n" 127.0.0.1)
            keep "lookup_$flight" PostgreSQL "$theirs"
            keep "lookup_$flight" ours "$(ours "$dir/main/h2" "$dir/main/h1" lookup "$n" $flight "$PATIENTS")"
            [ $flight = 64 ] || continue
            keep wide_64 PostgreSQL "$theirs"
            keep wide_64 ours "$(ours "$dir/wide/h2" "$dir/wide/h1" lookup "$n" $flight "$PATIENTS")"
        done
    done
}

entries_row() {
    local r
    say "taking in $ENTRIES entries of a peer, against as many signatures"
    for r in $(seq "$ROUNDS"); do
        mkdir "$dir/gossip"
        keep entries both $(build/bench_gossip "$ENTRIES" "$dir/gossip" | awk '
            /^took in/ { for (i = 1; i <= NF; i++) if ($i == "in" && $(i + 2) == "s") took = $(i + 1) }
            /^as many/ { for (i = 1; i <= NF; i++) if ($i == "taker") ratio = $(i + 1) }
            END { print took, ratio }')
        rm -rf "$dir/gossip"
    done
}

audit_row() {
    local r
    say "auditing $EXCHANGES exchanges, about four entries each, against as many signatures"
    for r in $(seq "$ROUNDS"); do # the logs are made in the first one
        keep audit both $(cd "$dir" && "$here/build/bench_audit" "$EXCHANGES" 2 audit | sed -n 's/^figures: //p')
    done
    rm -rf "$dir/audit"
}

real_rows() { # ROW [PROGRAM]
    say "real work: $1"
    PGHOST=$dir/pg PGPORT=$PG_PORT PGUSER=bench PGDATABASE=postgres PG_BIN=$pg_bin PG_PID=$pg_pid PGOPTIONS="-c client_min_messages=warning" \
        /usr/bin/python3 -B "tests/bench/${2:-real_work.py}" "$dir" "$ROUNDS" "$PERCENT" "$1" | while read -r line; do keep "$line"; done
}

instructions_row() {
    local millions
    say "the instructions of an order"
    millions=$(python3 -B tests/bench/instructions.py build/huren "$dir" | tail -1)
    keep "instructions ours $millions"
}

cold_row() {
    real_rows cold cold_store.py
    build/test_store_prefetch 2>&1 | sed -n 's/^major faults: \([0-9]*\) .*/index_faults ours \1/p' | while read -r line; do keep "$line"; done
}

charter_row() { # one round, because building the document takes long
    say "a charter of $((10 * PERCENT)) members"
    python3 -B tests/bench/charter.py build/huren $((10 * PERCENT)) | tail -1 | tee "$dir/charter.json" >&2
}

months_row() { # one round, because writing the histories takes long
    say "closing a month and the offices' pages, with one year of history and with ten"
    python3 -B tests/bench/figures.py build/huren $((3 * PERCENT / 2)) | tee "$dir/months.json" >&2
}

last_release() {
    if [ -n "${HR_RELEASED:-}" ]; then echo "$HR_RELEASED"; else HUREN=$here/build/huren released "$LAST_RELEASE"; fi
}

beside_release() { # ROW PROGRAM
    local earlier
    earlier=$(last_release)
    HR_RELEASED=$earlier real_rows "$@"
}

after_each_other() { # ROW PROGRAM: each release runs its own network, and a day needs the whole machine
    local earlier
    earlier=$(last_release)
    real_rows "$@"
    HUREN=$earlier HR_WHO=released real_rows "$@"
}

disk_row() { # one round, because the bytes hardly vary
    say "the bytes that a recognized order leaves"
    HUREN=$here/build/huren /usr/bin/python3 -B tests/bench/disk.py --figure | while read -r line; do keep "$line"; done
}

metadata_row() {
    say "the metadata of a CT series, against Orthanc's own answer"
    bash tests/bench/series_metadata.sh build/huren | grep '^metadata ' | while read -r line; do keep "$line"; done
}

slice_row() {
    say "the first view of a CT slice, against Orthanc's own rendering"
    bash tests/bench/slice_cpu.sh build/huren | grep -E '^slice\w* ' | while read -r line; do keep "$line"; done
}

door_row() {
    say "look-ups by HTTP, as a page and by the command line"
    for _ in $(seq "$ROUNDS"); do
        python3 tests/bench/door.py build/huren 2 | tee -a "$dir/door"
    done
}

say "ready in a moment: servers and an alliance in $dir"
needs_no_postgres || start_postgres
if has launch; then beside_release launch pages.py; fi
if has dictionary; then beside_release dictionary pages.py; fi
if has review; then real_rows review pages.py; fi
if has reports; then real_rows reports; fi
if has database; then real_rows database database.py; fi
if has orders; then real_rows orders; fi
if has three; then real_rows three three_servers.py; fi
if has stalls; then real_rows stalls stalls.py; fi
if has recalls; then real_rows recalls stalls.py; fi
if has load; then real_rows load stalls.py; fi
if has release; then beside_release release stalls.py; fi
if has disk; then disk_row; fi
if has instructions; then instructions_row; fi
if has lone; then real_rows lone lone_order.py; fi
if has cold; then cold_row; fi
if has metadata; then metadata_row; fi
if has slice; then slice_row; fi
if has charter; then charter_row; fi
if has months; then months_row; fi
if has nights; then beside_release nights nights.py; fi
if has recount; then beside_release recount recount.py; fi
if has lists; then after_each_other lists lists.py; fi
if has sweep; then real_rows sweep sweep.py; fi
if has history; then real_rows history history.py; fi
if has day; then after_each_other day day.py; fi
if has county; then after_each_other county day.py; fi
if has door; then door_row >&2; fi
if has lookup || has insert; then alliance main 3; fi
if has lookup; then
    alliance wide 14
    scripts/alliance.sh stop "$dir/main/h2"
    scripts/alliance.sh stop "$dir/wide/h2"
    lookup_row
    thaw
    scripts/alliance.sh down "$dir/wide"
    scripts/alliance.sh start "$dir/main/h2"
fi
if has insert; then
    scripts/alliance.sh stop "$dir/main/h3"
    insert_row
fi
if has publish; then publish_row; fi
freeze
if has entries; then entries_row; fi
if has audit; then audit_row; fi

say "measured in $SECONDS s"
python3 scripts/bench_table.py "scripts/bench.sh${quick:+ --quick}" "$dir" "$load" $write
