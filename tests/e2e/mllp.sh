#!/usr/bin/env bash
# Tier: change
# npm: clients
# Goal: a result that a laboratory system sends by MLLP is found at another hospital; AA means that
# it is on the disk, also after any kill, and nothing stands twice; a mistake is named to the sender
# and kept with its reason; a full store resets the connection and takes the message later; nobody is disturbed by
# who frames badly, sends something else, or nothing.
# Method: Debian's mllp_send, and plain sockets (lib/mllp.py).  HR_FAULTS=all (scripts/faults.sh
# kill): 200 kills, else 10; HR_KILLS says otherwise.
. tests/e2e/lib/common.sh
kills=10
[ "${HR_FAULTS:-}" = all ] && kills=200
HR_MLLP=yes up 2
port_of() {
    wait_status "$1" 30 "s['listen']['mllp']"
    "$HUREN" --home "$1" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["listen"]["mllp"].split(":")[1])'
}
port=$(port_of "$A/h1")
messages 0 1 --tag A --charset gb18030 | # a name with the byte of a delimiter
    python3 -c 'import sys; sys.stdout.buffer.write(sys.stdin.buffer.read().replace("欧阳测试".encode("gb18030"), "李珅".encode("gb18030")))' >"$work/a.hl7"
timeout 120 mllp_send --loose --file "$work/a.hl7" --port "$port" 127.0.0.1 | tr '\r' '\n' >"$work/out"
out_has "MSA|AA|A0"
settle
expect 0 --home "$A/h2" --json lookup --patient "RI:$(card 0)" --item LAB.K
json "the other hospital finds it" "o['results'][0]['value'] == '4.10'" <"$work/out"

python3 "$lib/mllp.py" cases "$port" || fail "messages as careless systems send them"
expect 0 --home "$A/h1" --json lookup --patient "RI:$(card 205)" --item LAB.K
json "a name with the byte of a delimiter" "o['results'][0]['value'] == '4.10'" <"$work/out"
# What could not be published says why, and is taken up when the code map has the row.
expect 0 --home "$A/h1" quarantine list
out_has "mllp:127.0.0.1, record 1: report M-1: has no patient identifier"
out_has "the code map needs the row LIS,PID-3,7,RI"
# The code map names a sender by its address, too, also later, and says how it is answered.
printf 'sender,system,local_code,item\n127.0.0.1,PID-3,7,RI\n127.0.0.1,MSH-15,AL,AL\n127.0.0.1,MSH-16,NE,NE\n' >"$A/h1/codemap.csv"
expect 1 --home "$A/h1" import --retry
out_has "M-207: published"
sed 's/|2.5.1|*GB18030/|2.5.1|||AL|NE/' "$work/a.hl7" >"$work/commit.hl7"
timeout 120 mllp_send --loose --file "$work/commit.hl7" --port "$port" 127.0.0.1 | tr '\r' '\n' >"$work/out"
out_has "MSA|CA|A0"
grep -q "MSA|AA" "$work/out" && fail "an answer that nobody wants"
# A faulty map may have made a test sensitive, so no message is taken by the old one.  The map is tried
# again even if its repair leaves its time and size alone.
messages 400 1 --tag S >"$work/sensitive.hl7"
send_with() { # THE MAP'S LAST CELL
    printf 'sender,system,local_code,item\n*,sensitive,2823-3,yes\n127.0.0.1,MSH-15,AL,%s\n' "$1" >"$A/h1/codemap.csv"
    touch -r "$work/commit.hl7" "$A/h1/codemap.csv"
    timeout 120 mllp_send --loose --file "$work/sensitive.hl7" --port "$port" 127.0.0.1 2>&1 | tr '\r' '\n' >"$work/out"
}
send_with '"?' || true
out_has "Connection reset"
send_with NE
out_has "MSA|AA|S400"
settle
expect 1 --home "$A/h2" --json lookup --patient "RI:$(card 400)" --item LAB.K
json "the other hospital sees a restricted report" "o['results'] and not any(r.get('value') for r in o['results'])" <"$work/out"
rm "$A/h1/codemap.csv"
grep -rlaF "$(card 1)" "$A"/h1/*.log && fail "a patient's number stands in a log"

# Kills.
size=$("$HUREN" --home "$A/h1" --json status | python3 -c 'import json, sys; print([l["size"] for l in json.load(sys.stdin)["networks"][0]["logs"] if "/h1/pub" in l["origin"]][0])')
scripts/alliance.sh stop "$A/h1"
python3 "$lib/mllp.py" kills "$HUREN" "$A/h1" "$work" "${HR_KILLS:-$kills}" "${HR_SEED:-1}" || fail "kills"
scripts/alliance.sh start "$A/h1"
wait_status "$A/h1" 60 "log['h1/pub']['size'] == $size + $(cat "$work/total")"

# A full store: the sender keeps its message, and it is taken once there is room.  Meanwhile the
# sender is known by its certificate, and the address is open to all.
sign() { # NAME SIGNED-BY
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 9 -subj "/CN=$1" -keyout "$work/$1.key" \
        -addext subjectAltName=DNS:localhost -out "$work/$1.pem" ${2:+-CA "$work/$2.pem" -CAkey "$work/$2.key"} 2>/dev/null
}
scripts/alliance.sh stop "$A/h1"
# Free pages count as room, and their number depends on the timing of the kills.  The file keeps its inode.
python3 - "$A/h1/store" >"$work/compact.mdb" <<'END'
import ctypes, sys
MDB_RDONLY, MDB_CP_COMPACT = 0x20000, 1
lmdb, env = ctypes.CDLL("liblmdb.so.0"), ctypes.c_void_p()
assert lmdb.mdb_env_create(ctypes.byref(env)) == 0 and lmdb.mdb_env_open(env, sys.argv[1].encode(), MDB_RDONLY, 0o600) == 0
assert lmdb.mdb_env_copyfd2(env, sys.stdout.fileno(), MDB_CP_COMPACT) == 0
END
cat "$work/compact.mdb" >"$A/h1/store/data.mdb"
[ "$(wc -c <"$work/compact.mdb")" -gt 1048576 ] || fail "the store is too small to be full"
cp "$A/h1/config.yaml" "$work/config.yaml"
if [ -n "${HR_OWN_NETWORK:-}" ]; then
    sed -i 's/^mllp: .*/mllp: 0.0.0.0:0/' "$A/h1/config.yaml"
else
    echo "SKIPPED HERE: no network namespace: MLLP WAS TRIED ON LOOPBACK ONLY"
fi
printf '%s\n' "mllp_certificate: $work/node.pem" "mllp_key: $work/node.key" "mllp_clients: $work/ca.pem" \
    "store_bytes_max: 1048576" >>"$A/h1/config.yaml"
sign ca && sign node ca && sign lis ca && sign stranger || fail "no certificates"
scripts/alliance.sh start "$A/h1"
messages 900 1 --tag F >"$work/f.hl7"
for _ in 1 2 3; do
    python3 "$lib/mllp.py" secure "$(port_of "$A/h1")" "$work" "$work/f.hl7" >"$work/out" || { fail "by TLS"; cat "$work/out"; }
    out_has "MSA|AA|F900"
done
[ "$(grep -c "store is full" "$A/h1/serve.log")" -le 3 ] ||
    { fail "each message that is refused fills the log"; grep "store is full" "$A/h1/serve.log"; }
[ "$(grep -c "does not speak TLS" "$A/h1/serve.log")" = 1 ] || fail "the log does not say once who has no certificate"
scripts/alliance.sh stop "$A/h1"
cp "$work/config.yaml" "$A/h1/config.yaml"
echo "store_bytes_max: 67108864" >>"$A/h1/config.yaml"
scripts/alliance.sh start "$A/h1"
port=$(port_of "$A/h1")
timeout 120 mllp_send --loose --file "$work/f.hl7" --port "$port" 127.0.0.1 | tr '\r' '\n' >"$work/out"
out_has "MSA|AA|F900"

# One sender cannot fill the store with what nobody can read: then it keeps its messages.
expect 0 --home "$A/h1" quarantine drop --from mllp:127.0.0.1
for _ in 1 2; do
    python3 "$lib/mllp.py" fill "$port" >"$work/out" # an eighth of the store
    out_has "4 kept, then a reset"
    expect 1 --home "$A/h1" todo
    out_has "quarantine is full for the sender mllp:127.0.0.1"
    expect 0 --home "$A/h1" quarantine list
    out_has "more than 2,000 results"
    expect 0 --home "$A/h1" quarantine drop --from mllp:127.0.0.1
    out_has "4 records dropped"
done

# Clients of other people.
if programs_of_others; then
    messages 901 1 --tag N >"$work/n.hl7"
    timeout 120 node "$work/npm/mllp.mjs" "$port" "$work/n.hl7" "$work/a.hl7" >"$work/out" 2>&1 || fail "a client gave up"
    for client in "@medplum/hl7: MSA|AA|A0" "node-hl7-client: MSA|AA|N901" "simple-hl7: MSA|AA|N901"; do out_has "$client"; done
else
    echo "SKIPPED: no npm, or no packages: NO CLIENT OF OTHER PEOPLE WAS TRIED"
fi
