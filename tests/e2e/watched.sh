#!/usr/bin/env bash
# Tier: change
# Goal: whoever watches a node learns whether it lives, works and needs somebody, from this machine alone or with a token;
# and who helps by telephone reads what is wrong beside what mends it.
# Method: a real node with pages and TLS, asked by curl; Prometheus' own promtool reads the figures, if it is there.
. tests/e2e/lib/common.sh
HR_HTTP=yes up 2
wait_status "$A/h1" 30 "s['listen']['http']"
url=$("$HUREN" --home "$A/h1" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["listen"]["http"])')
asked() { # CODE PATH [CURL-OPTIONS]: the answer is in $work/out
    local want=$1 got
    got=$(curl -sk -o "$work/out" -w '%{http_code}' "${@:3}" "$url$2")
    [ "$got" = "$want" ] || fail "$2 answered $got, expected $want: $(head -c 300 "$work/out")"
}
asked 200 /healthz
asked 200 /readyz
asked 200 /metrics
out_has 'huren_members_connected{network="yx-county.hb.cn"} 3'
out_has '# EOF'
if command -v promtool >/dev/null; then
    promtool check metrics <"$work/out" >"$work/promtool" 2>&1 || fail "promtool: $(cat "$work/promtool")"
else
    echo "SKIPPED: no promtool: PROMETHEUS DID NOT CHECK THE METRICS"
fi
expect 1 --home "$A/h1" doctor # the alliance of a test is on loopback
out_has "which is this machine alone"

# From elsewhere a token is needed, which needs a certificate here; a renewed one is read at once.
ours=$(ip -4 -o addr show scope global 2>/dev/null | awk '{sub("/.*", "", $4); print $4; exit}')
certificate() { # DAYS
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days "$1" -subj "/CN=$1" \
        -keyout "$work/key.new" -out "$work/pem.new" 2>/dev/null
    chmod 600 "$work/key.new"
    mv "$work/key.new" "$A/h1/console.key"
    mv "$work/pem.new" "$A/h1/console.pem"
}
shown() { openssl s_client -connect "${url#https://}" </dev/null 2>/dev/null | openssl x509 -noout -subject 2>/dev/null; }
certificate 3
port=${url##*:}
sed -i "s|^http: .*|http: 127.0.0.1:$port\nhttp_certificate: console.pem\nhttp_key: console.key|" "$A/h1/config.yaml"
url=https://127.0.0.1:$port
for _ in $(seq 100); do [[ $(shown) == *"= 3" ]] && break; sleep 0.2; done
! curl -skI "$url/" | has -i "^strict-transport" || fail "HSTS binds ports that are others'"
for _ in $(seq 50); do "$HUREN" --home "$A/h1" todo >/dev/null 2>&1 || break; sleep 0.2; done
expect 1 --home "$A/h1" todo
out_has "The certificate console.pem ends on"
certificate 400
for _ in $(seq 100); do [[ $(shown) == *"= 400" ]] && break; sleep 0.2; done
[[ $(shown) == *"= 400" ]] || fail "a renewed certificate is not read: $(shown)"
expect 0 --home "$A/h1" todo
if [ -n "$ours" ]; then
    sed -i "s|^http: .*|http: $ours:$port|" "$A/h1/config.yaml"
    url=https://$ours:$port
    for _ in $(seq 100); do curl -sk -o /dev/null "$url/healthz" && break; sleep 0.2; done
    asked 403 /metrics
    asked 200 /metrics -H "Authorization: Bearer $("$HUREN" --home "$A/h1" token new --role operator 2>/dev/null)"
fi

# A node that cannot work says so, and what is missing.
kill "$(cat "$A/h2/serve.pid")" "$(cat "$A/regulator/serve.pid")" "$(cat "$A/authority/serve.pid")"
url=https://${ours:-127.0.0.1}:$port
token=$("$HUREN" --home "$A/h1" token new --role operator 2>/dev/null)
for _ in $(seq 100); do [ "$(curl -sk -o "$work/out" -w '%{http_code}' -H "Authorization: Bearer $token" "$url/readyz")" = 503 ] && break; sleep 0.3; done
out_has "no other member is connected"

# What is urgent goes out by each way, once; a robot that refuses says so with 200.
cat >"$work/robot.py" <<'P'
import http.server, json, sys
class Robot(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        text = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["text"]["content"]
        with open(sys.argv[1] + "/heard" + self.path.replace("/", "-"), "a") as f:
            f.write(text)
        answer = json.dumps({"errcode": 0 if self.path == "/good" else 310000, "errmsg": "keywords not in content"}).encode()
        answer = b"<html>log in first</html>" if self.path == "/proxy" else answer
        self.send_response(200)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)
    def log_message(self, *_): pass
server = http.server.HTTPServer(("127.0.0.1", 0), Robot)
print(server.server_port, flush=True)
server.serve_forever()
P
python3 "$work/robot.py" "$work" >"$work/robot" &
started+=($!)
for _ in $(seq 100); do [ -s "$work/robot" ] && break; sleep 0.1; done
home=$A/h2 # nobody runs it: that is urgent
expect 2 --home "$home" alarm --test
err_has "names nobody"
printf '#!/bin/sh\ncat >>%s/heard-command\n' "$work" >"$work/tell"
chmod +x "$work/tell"
to() { sed -i '/^alarm: /d' "$home/config.yaml" && echo "alarm: $1" >>"$home/config.yaml"; }
older() { sed -i -E 's/("first": )[0-9]+/\11000/' "$home/alarms"; } # it has lasted for long
to "http://127.0.0.1:$(cat "$work/robot")/bad"
expect 2 --home "$home" alarm --test
err_has "keywords not in content"
to "http://127.0.0.1:$(cat "$work/robot")/proxy"
expect 2 --home "$home" alarm --test
err_has "log in first"
to "$work/tell"
expect 0 --home "$home" alarm
[ ! -e "$work/heard-command" ] || fail "it is sent before it has lasted"
older
for _ in 1 2 3; do expect 0 --home "$home" alarm; done
[ "$(grep -c "This node does not run" "$work/heard-command")" = 1 ] || fail "not sent once: $(cat "$work/heard-command")"
rm "$home/alarms"
to "http://127.0.0.1:$(cat "$work/robot")/good"
expect 0 --home "$home" alarm
older
expect 0 --home "$home" --lang zh alarm
grep -q "^互认 " "$work/heard-good" && grep -q "^马上：" "$work/heard-good" || fail "the robot heard: $(cat "$work/heard-good")"
for wrong in "nobody" "-x@y" "a@b c@d" "ftp://x"; do
    to "$wrong"
    expect 2 --home "$home" alarm --test
    err_has "alarm: '$wrong' is no command"
done
# A running node looks by itself.
home=$A/h1
to "$work/tell"
for _ in $(seq 150); do [ -s "$home/alarms" ] && break; sleep 0.2; done
[ -s "$home/alarms" ] || fail "the daemon never looked for alarms"
