#!/usr/bin/env bash
# Tier: quick
# Goal: what h1 and h2 take in is found at h3, verified and decided; a correction
# is shown; evidence is checked by anybody with the root alone, and no altered
# copy passes; the JSON of the command line keeps its shape.
# Method: a real alliance on loopback, own messages and public samples.
. tests/e2e/lib/common.sh
HR_PEERS_h3=h2 up 3
me=RI:$(card 0)

# -- import ---------------------------------------------------------------------------
messages 0 20 --tag A >"$work/a.hl7"
messages 0 5 --tag B --csv --days 5 >"$work/b.csv"
expect 0 --home "$A/h1" --json import "$work/a.hl7"
json "import --json" "len(o) == 20 and all(r['outcome'] == 'published' and r['kind'] == 'laboratory' and
    r['source'].endswith('a.hl7:%d' % (i + 1)) and r['report_id'] == 'A-%d' % i and
    set(r['patient']['identifiers'][0]) >= {'type', 'value'} and r['patient']['name'] == '欧阳测试' and
    set(r['items'][0]) >= {'code', 'local_code', 'name', 'value', 'unit', 'reference', 'flags', 'status', 'examined_at'}
    for i, r in enumerate(o))" <"$work/out"
expect 0 --home "$A/h2" import "$work/b.csv"
out_has "5 published"
expect 0 --home "$A/h1" import "$work/a.hl7"
summary_has "20 unchanged"
# Public samples: foreign patients have no number that is known here, and what is
# read is accounted for: nothing disappears.
samples=$shared/samples/hl7v2
if [ -d "$samples" ]; then
    for f in lab__cosyte__oru-r01-lab oul28__ms__OUL-R24-01; do
        expect 1 --home "$A/h2" import "$samples/$f.hl7"
        summary_has "0 published, 0 corrected, 0 withdrawn, 0 unchanged, 1 not published"
        summary_has "1 record in quarantine"
    done
    expect 1 --home "$A/h2" import "$samples/batch__cosyte__malformed-mid-batch.hl7"
    summary_has "1 record in quarantine"
    for record in 'ignored: record 1' 'record 2: MSH' 'ignored: record 3'; do err_has "$record"; done
else
    echo "SKIPPED: no public samples at $samples (set HUREN_SHARED)"
fi

# -- gossip and look-up ---------------------------------------------------------------
settle
expect 0 --home "$A/h3" --json lookup --patient "$me" --item LAB.K --evidence "$work/k.hre"
json "lookup --json" "set(o) >= {'results', 'as_of', 'silent'} and o['silent'] == [] and len(o['results']) == 2" <"$work/out"
json "results" "all(set(r) >= {'issuer', 'item', 'value', 'unit', 'examined_at', 'status', 'decisions', 'cosigned'} and
    r['item'] == 'LAB.K' and r['value'] == '4.10' and r['unit'] == 'mmol/L' and r['status'] == 'final' and
    r['cosigned'] == {'by': r['cosigned']['by'], 'of': 3, 'wanted': 2, 'state': 'enough'} and 2 <= r['cosigned']['by'] <= 3
    for r in o['results']) and [r['issuer'] for r in o['results']] == ['h1', 'h2']" <"$work/out"
json "decisions" "all(d['pack'] == 'hubei-2023' and d['verdict'] == 'must' and d['at_best'] == 'must' and d['reason'] and d['rules']
    for r in o['results'] for d in r['decisions']) and all(len(r['decisions']) == 1 for r in o['results'])" <"$work/out"
json "as_of" "all(set(a) >= {'origin', 'size', 'age_s'} and isinstance(a['size'], int) for a in o['as_of']) and
    {a['origin']: a['size'] for a in o['as_of']}['$NET/h1/pub'] == 20" <"$work/out"
expect 1 --home "$A/h3" --json lookup --patient "RI:$(card 700)" --item LAB.K
json "nothing held" "o['results'] == [] and o['silent'] == [] and len(o['as_of']) >= 3" <"$work/out"
expect 1 --home "$A/h3" lookup --patient "$me" --item LAB.NA
out_has_either "nothing found in the logs that were searched:" "nothing held "

# -- evidence -------------------------------------------------------------------------
check() { # CODE FILE: verified by nobody's home, without a network
    local code=0
    alone verify "$2" --root "$A/authority/root-1.charter" >"$work/out" 2>"$work/err" || code=$?
    [ "$code" = "$1" ] || { fail "verify $2: exit $code, expected $1"; cat "$work/err"; }
}
check 0 "$work/k.hre"
out_has "verified"
out_has_either "confirmed by recomputing it" "recomputed and the same"
expect 0 --home "$A/regulator" --json verify "$work/k.hre"
json "verify --json" "o['verified'] is True and o['issuer'] == 'h1' and o['decisions'][0]['verdict'] == 'must'" <"$work/out"
expect 2 --home "$work/none" verify "$work/k.hre"
python3 - "$work" "$HUREN" "$A/authority/root-1.charter" <<'PY' || fail "altered copies of evidence"
# Every region of the file, and what is cut or added: never "verified", never a crash.
import os, random, subprocess, sys
work, huren, root = sys.argv[1:]
good = open(work + "/k.hre", "rb").read()
rng = random.Random(20261122)
places = sorted({i * len(good) // 120 for i in range(120)} | {rng.randrange(len(good)) for _ in range(120)} | {0, len(good) - 1})
bad = 0
def check(what, data, codes):
    global bad
    open(work + "/x.hre", "wb").write(data)
    p = subprocess.run([huren, "verify", work + "/x.hre", "--root", root], capture_output=True, text=True,
                       env={"HUREN_HOME": "/nonexistent", "PATH": "/usr/bin:/bin", "LD_PRELOAD": os.environ.get("LD_PRELOAD", "")})
    if p.returncode not in codes or p.stderr.count("\n") != 1 or "verified" in p.stdout:
        print(what, p.returncode, p.stderr, p.stdout[:200])
        bad += 1
first_line = good.index(b"\n") if b"\n" in good[:64] else 0
for at in places:
    data = bytearray(good)
    data[at] ^= 1 << rng.randrange(8)
    # In the first line it may stop being evidence at all: could not tell.
    check(f"flip at {at}", bytes(data), (1, 2) if at <= max(first_line, 16) else (1,))
for n in [0, 1, 10, 100, len(good) // 2, len(good) - 1]:
    check(f"cut to {n}", good[:n], (1, 2))
check("one byte more", good + b"\0", (1,))
check("doubled", good + good, (1,))
sys.exit(bad > 0)
PY

# -- a correction, a withdrawal ---------------------------------------------------------
messages 0 1 --tag A --value 4.60 --status C >"$work/c.hl7"
expect 0 --home "$A/h1" import "$work/c.hl7"
out_has "1 corrected"
settle
expect 0 --home "$A/h3" --json lookup --patient "$me" --item LAB.K
json "corrected" "[(r['issuer'], r['value'], r['status'], r['correction']) for r in o['results']] ==
    [('h1', '4.60', 'corrected', True), ('h2', '4.10', 'final', False)] and 'decided_before' in o['results'][0]" <"$work/out"
expect 0 --home "$A/h1" import "$work/a.hl7" # the old text again: it was published before
out_has "A-0: published once, and corrected or withdrawn since: nothing to do"
check 0 "$work/k.hre" # what was logged then is still what was logged then
messages 3 1 --tag A --status X >"$work/x.hl7"
expect 0 --home "$A/h1" import "$work/x.hl7"
out_has "1 withdrawn"
settle
expect 0 --home "$A/h3" --json lookup --patient "RI:$(card 3)" --item LAB.K
json "withdrawn" "[(r['issuer'], r['status'], r['preselected']) for r in o['results']][0] == ('h2', 'final', True) and
    all(r['status'] == 'withdrawn' and not r['preselected'] for r in o['results'] if r['issuer'] == 'h1')" <"$work/out"

# -- status ---------------------------------------------------------------------------
expect 0 --home "$A/h3" --json status
json "status --json" "o['institution'] == 'h3' and o['running'] is True and o['networks'][0]['network'] == '$NET' and
    set(o['networks'][0]['charter']) == {'root', 'members', 'quality', 'policy'} and
    o['networks'][0]['signing']['pub']['state'] == 'open' and
    not any(l['frozen'] for l in o['networks'][0]['logs'])" <"$work/out"
