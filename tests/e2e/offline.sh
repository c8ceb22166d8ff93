#!/usr/bin/env bash
# Tier: change
# Goal: a county without a network publishes, carries, recognizes and corrects results by a stick alone;
# bad files cost what is bad in them and nothing else; an old stick never lets a restored home sign.
# Method: scripts/county.sh plays the daily work; then the stick is damaged, cut, mixed and forged, and a
# home is restored.
. tests/e2e/lib/common.sh
. "$lib/clock.sh"
scripts/county.sh play "$A" >"$work/play.log" 2>&1 || { tail -60 "$work/play.log"; fail "county.sh play"; exit 1; }
stick=$A/stick
signs() { # HOME: open, held, rollback ...
    "$HUREN" --home "$A/$1" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["networks"][0]["signing"]["pub"]["state"])'
}
round() { for h in "$@"; do expect 0 --home "$A/$h" bundle exchange "$stick"; done; }
publish() { # NUMBER: another report of h1
    sed "s/S900001/S90000$1/g; s/A900001/A90000$1/g; s/H1-0001/H1-000$1/" "$A/h1-lis.hl7" >"$work/report.hl7"
    expect "${2:-0}" --home "$A/h1" import "$work/report.hl7"
}

# -- a hospital that no stick was heard of for a month ------------------------------------------------
expect 2 --home "$A/h3" lookup --patient "RI:$(card 1)" --item LAB.K --at "$(day 32)T12:00:00+08:00"
out_has "CANNOT TELL what Hospital 1 "
out_has ", heard 0 days ago"
expect 1 --home "$A/h3" lookup --patient "RI:$(card 1)" --item LAB.K --at "$(day 30)T12:00:00+08:00"

# -- bad files ----------------------------------------------------------------------------------
publish 2
expect 0 --home "$A/h1" bundle create --for h3 --since start -o "$work/good.hrb"
python3 - "$work" <<'PY'
import sys
good = open(sys.argv[1] + "/good.hrb", "rb").read()
head = good.index(b"\n---") + 60
def write(name, data): open(f"{sys.argv[1]}/{name}.hrb", "wb").write(data)
write("cut", good[:-100])
write("flipped", good[:head + 300] + bytes([good[head + 300] ^ 1]) + good[head + 301:])
write("label", good.replace(b" h1 ", b" h2 ", 1))
write("empty", b"")
write("header", good[:200])
PY
for bad in cut flipped; do
    expect 1 --home "$A/h3" --json bundle apply "$work/$bad.hrb"
    json "$bad" 'o["damaged"] > 0 or o["cut"]' <"$work/out"
done
for bad in label empty header; do
    expect 1 --home "$A/h3" --json bundle apply "$work/$bad.hrb"
    json "$bad" 'o["state"] == "refused" and o["entries"] == 0' <"$work/out"
done
expect 1 --home "$A/h3" bundle apply "$work/empty.hrb"
out_has "pulled out early"
expect 1 --home "$A/h2" --json bundle apply "$work/good.hrb" # it is for h3
json "for another" 'o["state"] == "refused"' <"$work/out"
expect 0 --home "$A/h3" --json bundle apply - <"$work/good.hrb"
json "by a pipe" 'o["state"] == "used" and o["entries"] == 1 and o["records"] == 1' <"$work/out"
mkdir "$work/begin"
LC_ALL=C sed 's/^-> X25519 ..../-> X25519 AAAA/' "$work/good.hrb" >"$work/begin/file"
expect 1 --home "$A/h3" bundle apply "$work/begin"
out_has "it is for this data directory, but cannot be opened"
expect 0 --home "$A/h2" bundle apply "$work/begin"
out_has "no file for this node"
cp "$work/header.hrb" "$work/begin/h"$'\n'"h1: all is well.hrb" # cut in its header
expect 1 --home "$A/h2" bundle apply "$work/begin"
out_has "not a file of "
[ "$(wc -l <"$work/out")" = 1 ] || fail "the name of a file begins a line"
expect 2 --home "$A/h3" bundle exchange "$work/nowhere"
err_lines 1
mkdir "$work/mixed"
mkfifo "$work/mixed/pipe"
ln -s /dev/zero "$work/mixed/link"
cp "$work/good.hrb" "$work/mixed/-名 字.txt"
echo hello >"$work/mixed/readme"
expect 0 --home "$A/h3" bundle apply "$work/mixed"
out_has "nothing new: 1"
expect 2 --home "$A/h3" bundle apply "$work/nowhere"
expect 1 --home "$A/h3" bundle apply "$work/nowhere" "$work/good.hrb" # one of them was read
expect 2 --home "$A/h1" bundle create --for h3 -o /dev/null # it is no file of ours, and stays
err_lines 1
[ -c /dev/null ] || fail "/dev/null was replaced"
expect 2 --home "$A/h1" bundle create --for h3 -o "$work/good.hrb"
mkdir "$work/small"
if mount -t tmpfs -o size=200k tmpfs "$work/small" 2>/dev/null; then
    expect 0 --home "$A/h1" bundle exchange "$work/small"
    head -c "$(($(df --output=avail -B1 "$work/small" | tail -1) - 32768))" /dev/zero >"$work/small/photos"
    before=$(ls "$work/small")
    mv "$A/h1/store" "$A/h1/away" # nothing can be written now, so nothing is removed
    expect 2 --home "$A/h1" bundle exchange "$work/small"
    mv "$A/h1/away" "$A/h1/store"
    [ "$(ls "$work/small")" = "$before" ] || fail "a stick lost its files, and got no new ones"
    expect 0 --home "$A/h1" bundle exchange "$work/small" # its older files make room
    umount "$work/small"
else
    echo "SKIPPED HERE: a full stick: no tmpfs may be mounted here"
fi

# -- a wrong clock --------------------------------------------------------------------------------
cp -a "$A/h3" "$work/h3.clock"
cp -r "$stick" "$work/clock"
in_days -1 expect 1 --home "$work/h3.clock" bundle exchange "$work/clock"
out_has "the clock of this machine says"
[ "$(wc -l <"$work/out")" = 1 ] || fail "something else was tried while the clock was wrong"
diff -r "$stick" "$work/clock" || fail "a home with a wrong clock wrote to the stick"
expect 0 --home "$work/h3.clock" bundle apply "$work/clock"
cp -a "$A/h2" "$work/h2.clock"
in_days 200 expect 0 --home "$work/h2.clock" bundle create --for h3 -o "$work/clock"
publish 8
expect 0 --home "$A/h1" bundle create --for h3 -o "$work/clock"
expect 1 --home "$work/h3.clock" --json bundle apply "$work/clock" # h2 is wrong, and h1 is heard all the same
json "one wrong clock" 'sorted((f["state"], f["entries"]) for f in o if f["state"] != "nothing_new") == [("refused", 0), ("used", 1)]' <"$work/out"

# -- a part that comes too early -------------------------------------------------------------------
cp -a "$A/h3" "$work/h3.early"
messages 10 600 --tag M --csv >"$work/many.csv"
expect 0 --home "$A/h1" import "$work/many.csv"
round h1 h2 h3 h1
publish 7
expect 0 --home "$A/h1" bundle create --for h3 -o "$work/late.hrb"
rm -r "$A/h3"
mv "$work/h3.early" "$A/h3"
expect 1 --home "$A/h3" --json bundle apply - <"$work/late.hrb"
json "early, by a pipe" 'o["state"] != "parked" and o["missing"][0]["to"] == 512' <"$work/out"
expect 1 --home "$A/h3" bundle apply "$work/late.hrb"
expect 1 --home "$A/h3" --json bundle apply "$work/late.hrb" # it waits already
[ "$(ls "$A/h3/parked" | wc -l)" = 1 ] || fail "waiting parts: $(ls "$A/h3/parked")"
json "early" 'o["state"] == "parked" and o["missing"][0]["to"] == 512 and "h2" in o["missing"][0]["ask"]' <"$work/out"
expect 0 --home "$A/h2" bundle create --for h3 --since start -o "$work/early.hrb"
expect 0 --home "$A/h3" --json bundle apply "$work/early.hrb"
"$HUREN" --home "$A/h3" --json status >"$work/out"
json "the waiting part was used" '[l["size"] for l in o["networks"][0]["logs"] if l["origin"].endswith("/h1/pub")] == [605]' <"$work/out"
[ -z "$(ls "$A/h3/parked")" ] || fail "parts that were used still wait"
round h3 h1 h2 h3 # h3 was restored, too: it is heard again

# -- killed while it writes and while it reads ----------------------------------------------------
publish 3
for ms in 5 20 60 120; do
    timeout -s KILL "0.$(printf %03d $ms)" "$HUREN" --home "$A/h1" bundle exchange "$stick" >/dev/null 2>&1 || true
    timeout -s KILL "0.$(printf %03d $ms)" "$HUREN" --home "$A/h2" bundle apply "$stick" >/dev/null 2>&1 || true
done
round h1 h2 h3
expect 0 --home "$A/h2" audit verify
for h in h2 h3; do
    "$HUREN" --home "$A/$h" --json status >"$work/out"
    json "$h has all of h1" '[l["size"] for l in o["networks"][0]["logs"] if l["origin"].endswith("/h1/pub")] == [606]' <"$work/out"
done

# -- a restored home signs only when most witnesses have heard of it ------------------------------
expect 0 --home "$A/h1" backup "$work/backup" --unencrypted
publish 4
round h1 h2 h3
cp -r "$stick" "$work/before"
rm -r "$A/h1"
expect 0 --home "$A/h1" restore "$work/backup"
messages 900 1 >"$work/early.hl7"
for _ in 1 2 3; do expect 2 --home "$A/h1" import "$work/early.hl7"; done
expect 0 --home "$A/h1" --json status
json "refused imports begin one exchange log, and sign it" \
    "[l['head'] == l['size'] for l in o['networks'][0]['logs'] if l['own'] and not l['linked']] == [True]" <"$work/out"
expect 0 --home "$A/h1" bundle apply "$work/before"
[ "$(signs h1)" = held ] || fail "an old stick lets a restored home sign: $(signs h1)"
expect 0 --home "$A/h1" bundle apply "$work/before"
round h1 h2
[ "$(signs h1)" = held ] || fail "one witness of three is enough: $(signs h1)"
round h3 h1
[ "$(signs h1)" = open ] || fail "the witnesses were heard, and h1 is $(signs h1)"
publish 5
# A home of two networks may use one stick for both.
LC_ALL=C sed '0,/yx-county.hb.cn/s//yx-county.sx.cn/' "$(ls "$stick"/*.h1.*.hrb | head -1)" >"$stick/other.hrb"
round h1 h2 h3
[ -e "$stick/other.hrb" ] || fail "h1 removed its file for another network"
rm -f "$stick/other.hrb"
"$HUREN" --home "$A/h3" --json status >"$work/out"
json "h1 went on" '[l["size"] for l in o["networks"][0]["logs"] if l["origin"].endswith("/h1/pub")] == [608]' <"$work/out"
for h in h1 h2 h3; do expect 0 --home "$A/$h" audit verify; done

# -- cosignatures come back although each day brings newer results --------------------------------------
for day in 1 2 3; do
    for h in h1 h2 h3; do
        messages "$((700 + 10 * day + ${h#h}))" 1 --tag D --csv >"$work/day.csv"
        expect 0 --home "$A/$h" import "$work/day.csv"
        round $h
    done
done
for h in h1 h2 h3; do
    "$HUREN" --home "$A/$h" --json status >"$work/out"
    json "witnesses of yesterday's results at $h" 'all(l["cosigned_by"] >= 2 for l in o["networks"][0]["logs"] if l["origin"].endswith(("/h1/pub", "/h2/pub", "/h3/pub")))' <"$work/out"
done

# -- an auditor learns by stick who looked up what; the other hospitals do not ------------------------
entries() { # HOME LOG: how many it holds of the logs whose names contain LOG
    "$HUREN" --home "$A/$1" --json status | python3 -c 'import json, sys
print(sum(l["size"] for l in json.load(sys.stdin)["networks"][0]["logs"] if sys.argv[1] in l["origin"]))' "$2"
}
# The log that h3 had before it was restored may end with an entry that was never signed.
exch=$("$HUREN" --home "$A/h3" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["networks"][0]["exch"])')
for day in 1 2; do
    round h3 regulator
    # The entry about the last file itself comes with the next one.
    [ "$(entries regulator "$exch")" -ge "$(($(entries h3 "$exch") - 1))" ] ||
        fail "the regulator has $(entries regulator "$exch") of $(entries h3 "$exch")"
done
[ "$(entries h2 /h3/exch/)" = 0 ] || fail "h2 holds the exchange log of h3"

# -- a pack of rules that comes after the document that names it ----------------------------------------
auth=$A/authority
mkdir "$work/made"
cp policy/packs/hubei-2023/items.csv "$work/made/"
sed "s/^pack: .*/pack: made-up-2027/" policy/packs/hubei-2023/pack.yaml >"$work/made/pack.yaml"
seq 120 | sed 's/.*/{"input":{"item":"LAB.CL","n":&},"expect":{"verdict":"may"}}/' >"$work/made/vectors.jsonl"
expect 0 --json policy build "$work/made" -o "$work/made.hrpack"
row="  - {id: made-up-2027, hash: $(grep -oP '"address":"\K[0-9a-f]{64}' "$work/out"), in_force_from: $(day 4)}"
sed "s/^version: .*/version: 2/; s/^settings:/$row\n&/" "$auth/policy.yaml" >"$work/policy-2.yaml"
expect 0 --home "$auth" charter build policy "$work/policy-2.yaml" -o "$work/policy-2.charter" --removes 0
expect 0 --home "$auth" charter sign "$work/policy-2.charter" --key "$auth/li.key" --again
expect 0 --home "$auth" charter adopt "$work/policy-2.charter"
made() { # STATE: of the pack at h1
    "$HUREN" --home "$A/h1" --json status >"$work/out"
    json "the made-up pack is $1" "[p['state'] for p in o['networks'][0]['packs'] if p['pack'] == 'made-up-2027'] == ['$1']" <"$work/out"
}
round authority h1 h2 h3 authority
made missing
expect 0 --home "$auth" policy adopt "$work/made.hrpack"
round authority h1
made held

# -- letters: questions, answers and corrections come once, by any courier ------------------------------
keep=$A/keep # scripts/county.sh: h1 keeps its reports, and answered h3 by stick
logged() { # HOME KIND: entries in its exchange log; 1 Asked, 2 Answered, 7 Recalled (log.proto)
    rm -rf "$work/tiles"
    "$HUREN" --home "$keep/$1" log tiles exch "$work/tiles" >/dev/null
    python3 - "$work/tiles/tile/entries" "$2" <<'PY'
import pathlib, sys
count = 0
for path in pathlib.Path(sys.argv[1]).rglob("*"):
    data = path.read_bytes() if path.is_file() else b""
    while data:
        size = int.from_bytes(data[:2], "big")
        count += data[2] == int(sys.argv[2]) << 3 | 2
        data = data[2 + size:]
print(count)
PY
}
cp -r "$keep/stick" "$work/again"
for time in 1 2; do
    for h in h1 h3; do expect 0 --home "$keep/$h" bundle apply "$work/again"; done
done
[ "$(logged h3 1) $(logged h1 2)" = "1 1" ] || fail "asked $(logged h3 1) times, answered $(logged h1 2) times"
expect 0 --home "$keep/h1" import "$A/h1-lis-corrected.hl7"
mkdir "$work/lost" "$work/first" "$work/second"
expect 0 --home "$keep/h1" bundle exchange "$work/lost"
expect 0 --home "$keep/h1" bundle exchange "$work/first"
expect 0 --home "$keep/h2" bundle apply "$keep/stick" "$work/first" # it cannot read the letter
expect 0 --home "$keep/h2" bundle exchange "$work/second"
expect 0 --home "$keep/h3" --json bundle apply "$work/second"
json "h2 carried a letter on" 'o["letters"] == 1' <"$work/out"
for h in h3 h1 h3 h1; do expect 0 --home "$keep/$h" bundle exchange "$work/second"; done
expect 0 --home "$keep/h1" recall list
out_has "; acknowledged"
[ "$(logged h1 7) $(logged h3 7)" = "2 1" ] || fail "recalls logged: $(logged h1 7) at h1, $(logged h3 7) at h3"
[ "$(logged h3 1) $(logged h1 2)" = "2 2" ] || fail "the corrected value was not fetched exactly once"
card=$(card 31)
messages 31 1 --tag K --csv >"$work/killed.csv"
expect 0 --home "$keep/h1" import "$work/killed.csv"
for h in h1 h3; do expect 0 --home "$keep/$h" bundle exchange "$work/second"; done
expect 2 --home "$keep/h3" lookup --patient "RI:$card" --item LAB.K
expect 0 --home "$keep/h3" bundle exchange "$work/second"
for h in h1 h3; do # each is killed while it takes the letter and writes its own
    for ms in 010 030 060 100; do
        timeout -s KILL "0.$ms" "$HUREN" --home "$keep/$h" bundle exchange "$work/second" >/dev/null 2>&1 || true
    done
    expect 0 --home "$keep/$h" bundle exchange "$work/second"
done
[ "$(logged h3 1) $(logged h1 2)" = "3 3" ] || fail "after kills: asked $(logged h3 1) times, answered $(logged h1 2) times"
expect 0 --home "$keep/h3" lookup --patient "RI:$card" --item LAB.K
# A held report is given to whom it was released, and its key does not lie open at the asker.
held=$(card 33)
messages 33 1 --tag H --csv >"$work/held.csv"
expect 0 --home "$keep/h1" import --hold "$work/held.csv"
expect 0 --home "$keep/h1" release --patient "RI:$held" --to h3 --days 7
for h in h1 h2 h3; do expect 0 --home "$keep/$h" bundle exchange "$work/second"; done
expect 1 --home "$keep/h2" lookup --patient "RI:$held" --item LAB.K
out_has "held by the issuer"
expect 2 --home "$keep/h3" lookup --patient "RI:$held" --item LAB.K
for h in h3 h1 h3; do expect 0 --home "$keep/$h" bundle exchange "$work/second"; done
expect 0 --home "$keep/h3" lookup --patient "RI:$held" --item LAB.K
expect 0 --home "$keep/regulator" bundle apply "$work/second"
for what in verify replay reconcile find; do expect 0 --home "$keep/regulator" audit $what exch; done # answers by letter are honest, too

# -- beside a daemon ------------------------------------------------------------------------------
scripts/alliance.sh start "$A/h2"
publish 6
round h1 h2 h3
"$HUREN" --home "$A/h2" --json status >"$work/out"
json "the daemon took it" '[l["size"] for l in o["networks"][0]["logs"] if l["origin"].endswith("/h1/pub")] == [612]' <"$work/out"
scripts/alliance.sh stop "$A/h2"
