#!/usr/bin/env bash
# Tier: change
# npm: clients
# Goal: the pages of doctors, operators and auditors fit a desk's screen and a telephone in both
# languages, say nothing to the console, are small, can be used by everybody (axe-core) and by
# keyboard alone, and show what messages, codes and names hold as text, however long.
# Method: a laboratory sends hostile texts, three results of one patient, thirty of another,
# and the panels, culture and CT of a third (lib/patient.py);
# Chromium opens each page (lib/browser.py).
. tests/e2e/lib/common.sh
command -v chromium >/dev/null || { echo "SKIPPED: no chromium: NO PAGE WAS OPENED"; exit 77; }
if programs_of_others; then
    export AXE=$work/npm/node_modules/axe-core/axe.min.js
else
    echo "SKIPPED: no npm, or no packages: AXE-CORE LOOKED AT NO PAGE"
fi
HR_HTTP=yes up 2
for h in h1 h2 regulator; do wait_status "$A/$h" 60 "s['listen']['http']"; done
messages 1 6 --tag A | python3 -c '
import sys
evil = ["<script>alert(1)</script>", "\"><img src=x onerror=alert(1)>", "4.1‮0", "%253cscript%253e", "W" * 150, "<b>" + "W" * 100]
parts = sys.stdin.buffer.read().decode().split("MSH|")[1:]
for n, (part, text) in enumerate(zip(parts, evil)):
    code = f"2823-3^{text}^LN" if n == 5 else f"X{n}{text}^{text}^{text}" # the last one is found
    part = part.replace("2823-3^钾^LN", code).replace("mmol/L", text).replace("LIS", text[:20])
    sys.stdout.buffer.write(("MSH|" + part).encode())' >"$work/<img src=x onerror=alert(2)>.hl7"
"$HUREN" --home "$A/h1" import "$work/<img src=x onerror=alert(2)>.hl7" >"$work/out" 2>"$work/err" || true
printf 'MSH|^~\\&|<b>LIS|X|||20261223||ORU^R01|<b>1|P|2.4\rPID|1||<b>x' >"$work/<b>.hl7"
expect 2 --home "$A/h1" import "$work/<b>.hl7"
HR_BEGUN=$HR_BEGUN PYTHONPATH=$lib python3 -c '
import sys
from order_data import SALTS, TESTS, Report, message, normal
with open(sys.argv[1], "w", newline="") as out:
    out.writelines(message(n, Report("h1", f"N{n}", 24, normal(tests)))[1] for n, tests in ((7, SALTS), (8, TESTS)))' "$work/normal.hl7"
expect 0 --home "$A/h1" import "$work/normal.hl7"
for code in AMP CRO LVX SXT TZP MEM AMK NIT ESBL; do expect 0 --home "$A/h1" map "$code" LAB.BACT.AST --specimen 尿液; done
expect 0 --home "$A/h1" map ORG LAB.BACT.ID --specimen 尿液
expect 0 --home "$A/h1" map CT1 CT.CHEST.PLAIN
for part in earlier recent; do python3 "$lib/patient.py" "$(card 9)" "$part"; done >"$work/panels.hl7"
expect 0 --home "$A/h1" import "$work/panels.hl7"
browse() { # HOME ROLE PATH...
    local url token
    url=$("$HUREN" --home "$A/$1" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["listen"]["http"])')
    token=$("$HUREN" --home "$A/$1" token new --role "$2" 2>/dev/null)
    python3 "$lib/browser.py" "$work/profile-$1" "$url" "$token" "${@:3}" || fail "the pages of the $2"
}
settle
browse h2 doctor / "?$(card 7) LAB.K,LAB.NA,LAB.CL" "?$(card 6) LAB.K" "?$(card 6) " "keys $(card 7) LAB.NA|LAB.CL" \
    "repeat $(card 9) 电解质,血常规,肝功能,细菌培养,胸部CT平扫" \
    "paper $(card 8) 血常规,肝功能,肾功能,电解质,凝血功能"
scripts/alliance.sh stop "$A/h2"
browse h1 operator / /network /codes /quarantine /state /setup /tokens
browse regulator auditor / /oversight
