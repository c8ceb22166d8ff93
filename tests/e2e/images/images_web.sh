#!/usr/bin/env bash
# Tier: change
# Goal: a study opens by the hospital's own patient number, and by DICOMweb and ZIP gives what the PACS has, until its
# patient is erased.  A copy never files one study under two patients.
# Method: two Orthancs.  dicomweb.py compares the node's answers with those of Orthanc's own DICOMweb.
. tests/e2e/lib/common.sh
. "$lib/archive.sh"
for program in Orthanc dcmdump gdcmconv; do command -v $program >/dev/null || { echo "SKIPPED: no $program"; exit 77; }; done
uid=1.2.826.0.1.3680043.9.77.66

connect() { # h SETTINGS
    local public behind
    public=$(grep -oP '^ *listen: "?tcp://127.0.0.1:\K\d+' "$A/$1/config.yaml")
    behind=$(free_port)
    scripts/alliance.sh stop "$A/$1"
    sed -i "/listen:/s/:$public/:$behind/" "$A/$1/config.yaml"
    python3 "$beside/breaking_line.py" "$public" "$behind" "$work/cut" &
    started+=($!)
    sed -i "s|^networks:|$2\nnetworks:|" "$A/$1/config.yaml"
    scripts/alliance.sh start "$A/$1"
}
member() { python3 -S -c 'import json, sys; o = json.load(sys.stdin); print(eval(sys.argv[1]))' "$1" <"$work/out"; }
offered() { try --home "$A/h2" --json lookup --patient "RI:$(card "$1")" --item CT.CHEST.PLAIN && grep -q '"images_here"' "$work/out"; }
look() { # PATIENT -> $result
    wait_until "h1 offers images" offered "$1"
    result=(--home "$A/h2" images "$NET/h1/pub" "$(member 'o["results"][0]["leaf"]')")
}

archive one
one=$address
study "$one" 1 study="$uid.1" size=16 birth= in=1 slices=20 history=1
as=--j2k study "$one" 1 study="$uid.1" size=64 birth= in=2 slices=1 frames=3 modality=US
python3 "$lib/dicom.py" "$work/loop" patient=L1 name=测试 sex= study="$uid.1" size=64 birth= in=2 slices=1 frames=3 modality=US
study "$one" 1 study="$uid.1" size=16 birth= in=3 slices=1 frames=3 kind=enhanced
study "$one" 1 study="$uid.1" size=512 birth= in=4 slices=5
study "$one" 2 study="$uid.2" size=16 birth= slices=1 patient=L1
study "$one" 3 study="$uid.3" size=16 slices=1 modality=MR
archive two
HR_HTTP=yes up 2
{
    echo "检查号,身份证号,病历号,姓名,互认项目代码,检查项目,检查结论,检查时间,报告医师,StudyInstanceUID"
    for n in 1 2 3 4; do echo "E$n,$(card $n),L$n,测试,CT.CHEST.PLAIN,胸部CT平扫,未见异常,$(day -3) 10:00,甲,$uid.$n"; done
} >"$work/r.csv"
expect 0 --home "$A/h1" import "$work/r.csv"
settle
connect h1 "pacs: $one/dicom-web"
connect h2 "pacs: $address/dicom-web\npacs_viewer: http://viewer.example/v?url={dicomweb};study={study}"

try --home "$A/h1" images --check
out_has "2 of 4 recent reports would open"
out_has "report E4 would not open: the PACS does not have its study"
look 2 # The study has the number of a namesake.
expect 2 "${result[@]}"
err_has "proves that they are this patient's"
look 3
expect 0 "${result[@]}"
out_has "The images are MR, but the report is of CT"

expect 1 --json "${result[@]}" --keep H2-33
json "an unknown number needs confirmation" "o['state'] == 'unconfirmed_number'" <"$work/out"
expect 0 --json "${result[@]}" --keep H2-3 --yes
task=$(member 'o["task"]')
copied() { try --home "$A/h2" --json images --kept "$task" && grep -q '"state":"done"' "$work/out"; }
wait_until "the copy ends" copied
expect 1 --json "${result[@]}" --keep H2-33 --yes
json "a study has one patient" "o['state'] == 'filed_elsewhere'" <"$work/out"

# The session drops after the first part of a file of 2 MiB.
study "$one" 4 study="$uid.4" size=1024 slices=1
look 4
touch "$work/cut"
expect 2 "${result[@]}" --folder "$work/cd"
[ ! -e "$work/cut" ] || fail "the line was not cut"
[ ! -e "$work/cd/DICOM/00000001" ] || fail "an interrupted file is kept: $(wc -c <"$work/cd/DICOM/00000001") bytes"
settle
expect 0 "${result[@]}" --folder "$work/cd"
cmp "$work/cd/DICOM/00000001" "$work/dicom/00001.dcm" || fail "the second attempt does not give the original"

look 1
expect 0 --json "${result[@]}"
json "the own number is evidence" "o['study']['evidence'] == 'number' and [s['slices'] for s in o['series']] == [20, 3, 3, 5]" <"$work/out"
handle=$(member 'o["door"]')
wait_status "$A/h2" 60 "s['listen']['http']"
expect 0 --home "$A/h2" --json status
root=$(member 'o["listen"]["http"]')/dicomweb/$handle
before=$(line_bytes "$A/h2")
curl -sf --noproxy '*' -o /dev/null "$root/studies/$uid.1/metadata" || fail "metadata"
moved=$(($(line_bytes "$A/h2") - before))
((moved > 10000 && moved < 512 * 512 * 2)) || fail "the metadata moved $moved bytes, where headers are less than one slice"
python3 "$beside/dicomweb.py" "$root" "$one/dicom-web" "$uid.1" "$uid.3" "$work"/loop/* || fail "DICOMweb"

# The PACS loses the last file.  A download begins without it, and must not look complete.
last=$("${ask[@]}" -d "$uid.1.4.5" "$one/tools/lookup" | grep -oP '"Path" : "\K[^"]+')
"${ask[@]}" -X DELETE -o /dev/null "$one$last"
download() { curl -s --noproxy '*' -o "$work/download" -w '%{http_code} %{exitcode}' "$@"; }
[ "$(download "$root/studies/$uid.1")" = "200 18" ] || fail "a stream that lacks a file is not cut"
[ "$(download --http1.0 "$root/studies/$uid.1")" = "404 0" ] || fail "HTTP/1.0 cannot notice a cut, but got a stream"
[ "$(download "$root/study.zip")" = "200 0" ] || fail "the ZIP without a file"
[ "$(python3 -m zipfile -l "$work/download" | grep -c MISSING)" = 1 ] || fail "the ZIP does not name the missing file"

python3 -B "$beside/revoked_images.py" "$A/h2" || fail "images outlive their token"

expect 0 --home "$A/h1" erase --patient "RI:$(card 1)" --reason wish --yes
for path in studies "studies/$uid.1" "studies/$uid.1/metadata" study.zip viewer "studies?offset=1" "studies/$uid.9/series" "studies/$uid.9"; do
    [ "$(curl -s --noproxy '*' -o /dev/null -w '%{http_code}' "$root/$path")" = 410 ] || fail "$path after the erasure"
done
[ "$(download -H 'Accept: image/png' "$root/studies/$uid.1/metadata")" = "410 0" ] || fail "a refusal confirms an erased study"

look 4
expect 0 --json "${result[@]}"
root=${root%/*}/$(member 'o["door"]')
scripts/alliance.sh stop "$A/h1"
[ "$(download -H 'Accept-Language: en' "$root/study.zip")" = "502 0" ] || fail "a ZIP from a stopped hospital"
grep -q "does not answer" "$work/download" || fail "the refusal blames this node: $(cat "$work/download")"
