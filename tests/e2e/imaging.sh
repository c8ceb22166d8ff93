#!/usr/bin/env bash
# Tier: change
# Goal: chest CT, knee film and brain MR of an assessed hospital are recognized in Taiyuan,
# Shanxi, Hubei and Sichuan-Chongqing when it declares its imaging; what it declares is shown
# as declared; an examination without images stays `may` and says what is missing; a failed
# check by the authority takes the declaration away.
# Method: one real alliance for each region, the reports as a CSV file that says little.
. tests/e2e/lib/common.sh
day=$(day -3)

# Centres for the quality of radiology check a modality, not each region of the body.
{
    echo "institution,item,organiser,date,passed"
    for h in h1 h2; do
        echo "$h,,inspection,$(($(date +%Y) - 1)),yes"
        for m in CT DR MR; do echo "$h,$m,provincial,$(day -200),yes"; done
    done
} >"$work/quality.csv"
export HR_QUALITY=$work/quality.csv

declare_imaging() { # HOME: what its radiology department fills in
    python3 - "$1/config.yaml" <<'PY'
import sys
text = open(sys.argv[1], encoding="utf-8").read()
common = "    images: yes\n    images_days: 1095\n    protocol_complete: yes\n    reviewed: yes\n"
entries = "".join(f"  - modality: {m}\n{more}{common}" for m, more in (
    ("CT", "    device: CT01\n    model: Revolution CT\n    detector_rows: 256\n"),
    ("DR", "    model: Definium 6000\n"), ("MR", "    model: Vida\n")))
head, networks = text.split("\nnetworks:", 1)
open(sys.argv[1], "w", encoding="utf-8").write(f"{head}\nimaging:\n{entries}\nnetworks:{networks}")
PY
}

table() { # the reports: patients 1 to 3 say nothing of images, 4 says that there are none
    echo "检查号,身份证号,姓名,互认项目代码,检查项目,检查所见,检查结论,检查时间,报告医师,检查设备,影像可调阅"
    echo "E1,$(card 1),测试,CT.CHEST.PLAIN,胸部CT平扫,正常,未见异常,$day 10:00,甲,CT01,"
    echo "E2,$(card 2),测试,DR.KNEE.L.FRONT_LAT,左膝正侧位,正常,未见异常,$day 10:00,甲,,"
    echo "E3,$(card 3),测试,MR.BRAIN.PLAIN,颅脑MR平扫,正常,未见异常,$day 10:00,甲,,"
    echo "E4,$(card 4),测试,CT.CHEST.PLAIN,胸部CT平扫,正常,未见异常,$day 10:00,甲,CT01,否"
}

lookup() { # EXIT PATIENT ITEM
    expect "$1" --home "$A/h2" --json lookup --patient "RI:$(card "$2")" --item "$3" --evidence "$work/evidence-$2"
}
verdicts() { # PATIENT ITEM PYTHON-DICT: of each pack
    lookup 0 "$1" "$2"
    json "$2" "{d['pack']: d['verdict'] for d in o['results'][0]['decisions']} == $3 and
        o['results'][0]['imaging']['images']['source'] == 'declared' and o['results'][0]['acceptable'] and not o['results'][0]['preselected']" <"$work/out"
}
region() { # what all packs say of the three examinations, as a dict
    up 2
    if [ -n "${list:-}" ]; then
        expect 0 --home "$A/authority" policy adopt "$list"
        for h in h1 h2; do wait_status "$A/$h" 60 "[p['state'] for p in n['packs'] if p['annex']] == ['held']"; done
    fi
    declare_imaging "$A/h1"
    table >"$work/r.csv"
    expect 0 --home "$A/h1" import "$work/r.csv"
    settle
    verdicts 1 CT.CHEST.PLAIN "$1"
    verdicts 2 DR.KNEE.L.FRONT_LAT "$1"
    verdicts 3 MR.BRAIN.PLAIN "$1"
    expect 0 --home "$work/none" verify --root "$A/authority/root-1.charter" ${list:+--pack "$list"} "$work/evidence-1"
}
over() { scripts/alliance.sh down "$A"; rm -rf "$A"; }

# -- Sichuan and Chongqing, where both are tertiary; images are no condition there ------------
HR_PACK=chuanyu-2022 HR_TERRITORY=510105 HR_LEVEL=tertiary region "{'chuanyu-2022': 'must'}"
over

# -- Hubei ------------------------------------------------------------------------------------
region "{'hubei-2023': 'must'}"
lookup 1 4 CT.CHEST.PLAIN
json "without images" "o['results'][0]['decisions'][0]['verdict'] == 'may' and o['results'][0]['imaging']['images'] == {'value': False, 'source': 'report'}" <"$work/out"
# A correction of the reporting physician leaves a result acceptable; one of the impression does not.
table | sed -e '1s/$/,报告状态/;2,$s/$/,更正/;2s/,甲,/,乙,/;3s/未见异常/骨折/;4,$d' >"$work/r.csv"
expect 0 --home "$A/h1" import "$work/r.csv"
settle
verdicts 1 CT.CHEST.PLAIN "{'hubei-2023': 'must'}"
lookup 0 2 DR.KNEE.L.FRONT_LAT
json "a changed impression" "o['results'][0]['change'] == 'changed' and 'acceptable' not in o['results'][0]" <"$work/out"
over

# -- Taiyuan and Shanxi, with a list of Taiyuan that the authority loads ------------------------
cat >"$work/annex.csv" <<'END'
code,limit_days,citation
CT.CHEST.PLAIN,30,made-up list 1
DR.KNEE.L.FRONT_LAT,30,made-up list 2
MR.BRAIN.PLAIN,30,made-up list 3
END
expect 0 --json policy build --annex "$work/annex.csv" --pack taiyuan-2024 --version 1 -o "$work/annex.hrpack"
annex=$(grep -oP '"address":"\K[0-9a-f]{64}' "$work/out")
export HR_PACK="taiyuan-2024=$annex shanxi-2021" HR_TERRITORY=140105
list=$work/annex.hrpack
region "{'taiyuan-2024': 'should', 'shanxi-2021': 'must'}"
lookup 1 4 CT.CHEST.PLAIN
json "without images" "{d['verdict'] for d in o['results'][0]['decisions']} == {'may'}" <"$work/out"
code=0
"$HUREN" --home "$A/h2" lookup --patient "RI:$(card 4)" --item CT.CHEST.PLAIN >"$work/out" 2>&1 || code=$?
grep -qE '影像不能调阅|the images cannot be retrieved' "$work/out" || fail "it does not say that images are missing"
"$HUREN" --home "$A/h2" lookup --patient "RI:$(card 1)" --item CT.CHEST.PLAIN >"$work/out" 2>&1 || code=$?
grep -qE '医院声明：影像可以调阅至|Declared by the hospital: the images can be retrieved until' "$work/out" ||
    fail "what is declared is not shown as declared"

# -- the authority checked the CT of h1, which did not pass --------------------------------------
auth=$A/authority
cp "$auth/quality.csv" "$auth/quality-2.csv"
echo "h1,CT,provincial,$(day),no" >>"$auth/quality-2.csv"
sed "s/^version: .*/version: 2/; s/quality.csv/quality-2.csv/" "$auth/quality.yaml" >"$auth/quality-2.yaml"
(cd "$auth" && "$HUREN" --home "$auth" charter build quality quality-2.yaml -o quality-2.charter) >/dev/null
expect 0 --home "$auth" charter sign "$auth/quality-2.charter" --key "$auth/li.key"
expect 0 --home "$A/h2" charter adopt "$auth/quality-2.charter"
lookup 1 1 CT.CHEST.PLAIN
json "the declaration does not count" "{d['verdict'] for d in o['results'][0]['decisions']} == {'may'} and
    o['results'][0]['imaging']['images']['source'] == 'refuted'" <"$work/out"
expect 0 --home "$work/none" verify --root "$auth/root-1.charter" --pack "$list" "$work/evidence-1"
expect 1 --home "$A/h2" --json charter impact
json "what leaned on the declaration" "any(x.get('pack') == 'taiyuan-2024' and x['before'] == 'should' and 'images: true > unknown' in x['reason'] for x in o[:-1]) and
    {x['item'] for x in o[:-1]} == {'CT.CHEST.PLAIN'}" <"$work/out"
verdicts 3 MR.BRAIN.PLAIN "{'taiyuan-2024': 'should', 'shanxi-2021': 'must'}" # MR is another matter
