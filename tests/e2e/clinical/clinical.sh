#!/usr/bin/env bash
# Tier: change
# Goal: a network's own clinical table governs import, index and look-up once it is signed.
# Method: openpyxl edits the exported workbook, which then goes the way of an item list.
. tests/e2e/lib/common.sh
HR_FORMAT=4 up 2
number=$(card 1)
send() { # REPORT ITEM VALUE UNIT REFERENCE
    printf '%s\n' 报告单号,身份证号,姓名,采样时间,项目代码,结果,单位,参考范围 \
        "$1,$number,测试,$(day -2) 08:00,$2,$3,$4,$5" >"$work/$1.csv"
    expect 0 --home "$A/h1" import "$work/$1.csv"
}
look() { "$HUREN" --home "$A/$1" --json lookup --patient "RI:$number" --item LAB.NA --critical || true; }
adopted() { look "$1" | has '"clinical_table":"network"'; }

send R1 LAB.NA 140 mmol/L 137-147
number=$(card 7) send R0 LAB.K 5.85 mmol/L 3.5-5.3
settle
look h2 | json "the built-in table" "o['clinical_table'] == 'built_in' and o['results'][0]['preselected']"

book=$work/clinical.xlsx
expect 0 --home "$A/h2" network items --export-clinical "$book"
expect 0 policy preview "$book"
out_has 'built-in clinical table: 0'
/usr/bin/python3 - "$book" <<'END'
import sys, openpyxl
book = openpyxl.load_workbook(sys.argv[1])
rows = list(book.active)
headings = next([c.value for c in row] for row in rows if row[1].value == "code")
for code, column, value in ("LAB.NA", "days", 1), ("LAB.K", "critical_high", 5.8), ("LAB.K", "other_units", "mmol/kg=1"):
    next(row for row in rows if row[1].value == code)[headings.index(column)].value = value
book.save(sys.argv[1])
END
expect 0 --home "$A/authority" network items "$book" --announced --draft
# Another director's rows join the draft.
grep -E '^(code|LAB.MG),' policy/catalog/clinical.csv >"$work/magnesium.csv"
expect 0 --home "$A/authority" network items "$work/magnesium.csv" --announced --key "$A/authority/li.key"
out_has 'critical_high 6.2 → 5.8'
wait_until "h1 has the table" adopted h1
wait_until "h2 has the table" adopted h2

number=$(card 7) look h2 | json "a lowered limit applies to an earlier value" "[c['value'] for c in o['critical_values']] == ['5.85']"
send R2 LAB.K 5.9 mmol/kg 3.5-5.3
settle
look h2 | json "the network's table" "[c['value'] for c in o['critical_values']] == ['5.9'] and
    not o['results'][0]['preselected'] and o['results'][0]['own_limit_days'] == 1"

# A name that is near no item is still left to the operator.
sed 's/LAB.K/舌诊/' "$work/R2.csv" >"$work/unknown.csv"
expect 0 --home "$A/h1" import --unmapped "$work/unknown.csv"
grep -qF '舌诊,?,' "$work/out" || fail "an undecided name is not offered as ?"

# A source that names the same workbook gives the same rows, so it undoes nothing.
sed -i "s/^version: 1/version: 3/; s|^settings:|&\n  clinical: $book|" "$A/authority/policy.yaml"
expect 0 --home "$A/authority" charter build policy "$A/authority/policy.yaml" -o "$work/policy-3.charter"

# An item list joins a draft of the table too.
sed -i 's/,0.5,3,/,0.4,3,/' "$work/magnesium.csv"
printf '%s\n' 互认项目清单 项目名称,互认时限 钾,3天 >"$work/items.csv"
expect 0 --home "$A/authority" network items "$work/magnesium.csv" --draft
expect 0 --home "$A/authority" network items "$work/items.csv" --draft
out_has 'critical_low 0.5 → 0.4'
