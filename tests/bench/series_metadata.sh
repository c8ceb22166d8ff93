#!/usr/bin/env bash
# Measures the bytes that cross the line between two hospitals for the metadata of a CT series, and the size of Orthanc's own answer.
# It prints two lines "ROW WHO BYTES" for scripts/bench_table.py.  SLICES is the length of the series.
# usage: bash tests/bench/series_metadata.sh build/huren
[ -n "${HR_ISOLATED:-}" ] || HR_START=now exec tests/e2e/lib/isolation.sh "$0" "$@"
. tests/e2e/lib/common.sh
. "$lib/archive.sh"
uid=1.2.826.0.1.3680043.9.77.68 slices=${SLICES:-120}

offered() { try --home "$A/h2" --json lookup --patient "RI:$(card 1)" --item CT.CHEST.PLAIN && grep -q '"images_here"' "$work/out"; }
metadata() { # ROOT
    curl -sf --noproxy '*' "$1/studies/$uid/series/$uid.1/metadata" >"$work/metadata"
    [ "$(grep -o '"00080018"' "$work/metadata" | wc -l)" = "$slices" ] || fail "the metadata of $1 lack slices"
}

archive pacs
study "$address" 1 study="$uid" size=512 slices="$slices"
HR_HTTP=yes up 2
printf '%s\n' "检查号,身份证号,病历号,姓名,互认项目代码,检查项目,检查结论,检查时间,报告医师,StudyInstanceUID" \
    "E1,$(card 1),L1,测试,CT.CHEST.PLAIN,胸部CT平扫,未见异常,$(day -3) 10:00,甲,$uid" >"$work/r.csv"
expect 0 --home "$A/h1" import "$work/r.csv"
scripts/alliance.sh stop "$A/h1"
sed -i "s|^networks:|pacs: $address/dicom-web\nnetworks:|" "$A/h1/config.yaml"
scripts/alliance.sh start "$A/h1"
wait_until "h1 offers images" offered
handle=$("$HUREN" --home "$A/h2" images "$NET/h1/pub" 0 | grep -oP -- '--door \K\w+')
for home in authority regulator; do scripts/alliance.sh stop "$A/$home"; done
expect 0 --home "$A/h2" --json status
before=$(line_bytes "$A/h2")
metadata "$(grep -oP '"http":"\K[^"]+' "$work/out")/dicomweb/$handle"
echo "metadata ours $(($(line_bytes "$A/h2") - before))"
metadata "$address/dicom-web"
echo "metadata Orthanc $(wc -c <"$work/metadata")"
