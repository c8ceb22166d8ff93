#!/usr/bin/env bash
# Tier: change
# Goal: where there is no network, the images of a result come by stick to the doctor who asked for them, and
# open as if their hospital showed them; nobody who finds the stick sees any; what broke off goes on; a stick
# that is too small is named before the work begins; a damaged image is never shown.
# Method: a county of homes that share a folder, an archive at one of them; then the stick is cut, changed, full.
. tests/e2e/lib/common.sh
. "$lib/archive.sh"
command -v Orthanc >/dev/null || { echo "SKIPPED: no orthanc: NO IMAGE TRAVELLED"; exit 77; }
command -v dcmj2pnm >/dev/null || { echo "SKIPPED: no dcmtk: NO IMAGE TRAVELLED"; exit 77; }
day=$(day -3)
uid=1.2.826.0.1.3680043.9.77.4713
stick=$A/stick
round() { for h in "$@"; do expect 0 --home "$A/$h" bundle exchange "$stick"; done; }
look() { # PATIENT -> $log, $leaf, $here, $by_stick
    try --home "$A/h2" --json lookup --patient "RI:$(card "$1")" --item CT.CHEST.PLAIN
    read -r log leaf here by_stick < <(python3 -S -c 'import json, sys
r = json.load(sys.stdin)["results"][0]
print(r["origin"], r["leaf"], r.get("images_here"), r.get("images_by_stick"))' <"$work/out")
}
parcel() { find "$stick" -name '*.images.*'; }
opened() { expect 0 --home "$A/h2" --json images "$log" "$leaf"
    door=$(python3 -S -c 'import json, sys; o = json.load(sys.stdin); print("--from", o["institution"], "--door", o["door"])' <"$work/out"); }

scripts/county.sh up "$A" >"$work/up.log" 2>&1 || { tail -60 "$work/up.log"; fail "county.sh up"; exit 1; }
archive one
study "$address" 1 study="$uid.1" slices=60 series=lung birth= # Only the hospital's patient number proves whose it is.
study "$address" 2 study="$uid.2" slices=1 frames=30 modality=US
study "$address" 2 study="$uid.2" slices=1 in=2 kind=SR modality=SR
study "$address" 3 study="$uid.3" slices=2 name=李四
study "$address" 4 study="$uid.4" slices=2
sed -i "s|^networks:|pacs: $address/dicom-web\\nnetworks:|" "$A/h1/config.yaml"
{
    echo "检查号,身份证号,姓名,互认项目代码,检查项目,检查结论,检查时间,报告医师,StudyInstanceUID,病历号"
    for n in 1 2 3 4; do echo "E$n,$(card $n),测试,CT.CHEST.PLAIN,胸部CT平扫,未见异常,$day 10:00,甲,$uid.$n,L$n"; done
} >"$work/r.csv"
expect 0 --home "$A/h1" import "$work/r.csv"
round h2 h1 h2
echo "http: 127.0.0.1:0" >"$work/http"
cat "$A/h2/config.yaml" >>"$work/http"
cp "$work/http" "$A/h2/config.yaml"
scripts/alliance.sh start "$A/h2"

# -- asked for ----------------------------------------------------------------------------------------
for n in 1 2 3; do
    look $n
    [ "$here $by_stick" = "None ask" ] || fail "images of $n: here $here, by stick $by_stick"
    expect 0 --home "$A/h2" images "$log" "$leaf" --ask --person 1007
    out_has "come by USB drive"
done
wait_status "$A/h2" 30 "s['listen']['http']"
url=$("$HUREN" --home "$A/h2" --json status | python3 -S -c 'import json, sys; print(json.load(sys.stdin)["listen"]["http"])')
python3 - "$url" "$("$HUREN" --home "$A/h2" token new --role doctor 2>/dev/null)" "$(card 1)" <<'PY' || fail "the page does not ask again"
import html, http.client, re, sys, urllib.parse
url, token, card = sys.argv[1:]
def ask(path, **form):
    c = http.client.HTTPConnection(url.split("//")[1].strip("/"))
    c.request("POST" if form else "GET", path, urllib.parse.urlencode(form) or None,
              {"Cookie": cookie, "Accept-Language": "zh", "Content-Type": "application/x-www-form-urlencoded"})
    r = c.getresponse()
    return r, html.unescape(r.read().decode())
cookie = ""
cookie = ask("/login", token=token)[0].getheader("Set-Cookie").split(";")[0]
proof = re.search(r"name=proof value=(\w+)", ask("/")[1])[1]
view = ask("/lookup", proof=proof, type="RI", number=card, items="CT.CHEST.PLAIN")[0].getheader("Location")
page = ask(view)[1]
answer = ask("/images", proof=proof, view=view.rsplit("/", 1)[1], row="0")[1]
if "重新索取" not in page or "随下一个 U 盘送出" not in answer:
    sys.exit(page[-3000:] + answer[-1500:])
PY
look 1
[[ $by_stick = "$(day)" || $by_stick = "$(TZ=Asia/Shanghai date +%F)" ]] || fail "asked for on $by_stick"
round h2

# -- written: a small stick, one that breaks off, one that is whole ---------------------------------------
short=$(dirname "$HUREN")/short_files.so # a file system that takes no file above 100,000 bytes, as FAT32 none above 4 GiB
[ -f "$short" ] || { echo "SKIPPED: $short is not built: NO IMAGE LAY IN PARTS"; short=; }
pack() { # FOLDER -> $code
    code=0
    HR_SHORT_FOLDER=$1 HR_SHORT_BYTES=100000 LD_PRELOAD=$short:${LD_PRELOAD:-} "$HUREN" --home "$A/h1" bundle exchange "$1" >"$work/out" 2>"$work/err" || code=$?
}
mkdir "$work/small"
if mount -t tmpfs -o size=500k tmpfs "$work/small" 2>/dev/null; then
    cp "$stick"/*h2* "$work/small/"
    pack "$work/small"
    [ "$code" = 1 ] || fail "a small stick: exit $code"
    err_has "room for .* MB: take a larger USB drive"
    [ "$(find "$work/small" -name '*.images.*' | wc -l)" = 2 ] || fail "half of a study stays on a full stick, or the small ones do not go"
    cp -r "$work/small"/*.images.* "$stick"
    umount "$work/small"
else
    echo "SKIPPED HERE: no right to mount: NO STICK WAS FULL"
fi
"$HUREN" --home "$A/h1" bundle exchange "$stick" >"$work/out" 2>&1 &
killed=$!
until [ -n "$(find "$stick" -name 00000005)" ]; do kill -0 $killed || break; done
kill -9 $killed && wait $killed 2>/dev/null || true
expect 0 --home "$A/h2" bundle apply "$stick"
out_has "these images are not whole yet"
look 1
[ "$here" = None ] || fail "half of a study can be opened"
pack "$stick"
[ "$code" = 0 ] || fail "exchange: exit $code: $(cat "$work/err")"
[ -z "$short" ] || [ -n "$(find "$stick" -name '00000001.3')" ] || fail "a large image lies in no parts"
[ "$(parcel | wc -l)" = 3 ] || fail "the stick has $(parcel | wc -l) folders of images, not 3"
found=$(LC_ALL=C grep -rlaP -- "$uid|测试|DICM\x02\x00\x00\x00" "$stick" || true) # Four letters alone occur in ciphertext by chance.
[ -z "$found" ] || fail "a lost stick can be read: $found"
cp -r "$stick" "$work/whole"
expect 0 --home "$A/h3" bundle apply "$stick" # they are not for h3
[ ! -e "$A/h3/images" ] || fail "h3 took images that h2 asked for"

# -- damaged, then whole ----------------------------------------------------------------------------------
large=$(parcel | while read -r f; do echo "$(find "$f" -type f | wc -l) $f"; done | sort -n | tail -1 | cut -d' ' -f2)
printf "overwritten bytes" | dd of="$large/00000030" bs=1 seek=500 conv=notrunc status=none
expect 1 --home "$A/h2" bundle apply "$stick"
err_has "image 30 of 60 .* damaged on this USB drive"
look 1
[ "$here" = None ] || fail "damaged images can be opened"
rm -r "$stick"
cp -r "$work/whole" "$stick"
round h2
[ -z "$(parcel)" ] || fail "what was taken stays on the stick"

# -- opened -------------------------------------------------------------------------------------------------
are_here() { look 1 && [ "$here" = True ]; }
wait_until "the images are here" are_here
opened
json "what came" "o['series'] == [{'modality': 'CT', 'text': 'lung', 'slices': 60}]" <"$work/out"
# shellcheck disable=SC2086
slice() { expect 0 --home "$A/h2" images $door "$@"; }
slice --slice 59 -o "$work/last.jpg"
slice --slice 59 --window lung -o "$work/lung.jpg"
python3 "$lib/dicom.py" "$work/one" slices=60
dcmj2pnm +oj +Jq 85 +Ww 40 400 "$work/one/00060.dcm" "$work/dcmtk.jpg"
same_pixels "$work/last.jpg" "$work/dcmtk.jpg" || fail "another picture than dcmtk's"
cmp -s "$work/last.jpg" "$work/lung.jpg" && fail "all windows look alike"
# shellcheck disable=SC2086
expect 2 --home "$A/h2" images $door --slice 60
err_has "has these images no more"
expect 0 --home "$A/h2" images "$log" "$leaf" --folder "$work/cd"
out_has "60 images, with a DICOMDIR"
cmp <(tail -c 8192 "$work/cd/DICOM/00000060") <(tail -c 8192 "$work/one/00060.dcm") || fail "another image than the one that was taken"
[ "$(dcmdump +P 0004,1500 "$work/cd/DICOMDIR" | grep -c 'DICOM.000000')" = 60 ] || fail "the DICOMDIR lists other images"
rm "$work/cd/DICOM/00000007" # a copy that broke off goes on
expect 0 --home "$A/h2" images "$log" "$leaf" --folder "$work/cd"
[ -f "$work/cd/DICOM/00000007" ] || fail "the folder was not completed"
look 2
expect 2 --home "$A/h2" images "$log" "$leaf" --folder "$work/cd"
err_has "has other images"
opened
json "a loop and a report" "[s['slices'] for s in o['series']] == [30] and o['study']['instances'] == 2 and o['study']['name'] == '测试'" <"$work/out"
slice --slice 29
expect 0 --home "$A/h2" images "$log" "$leaf" --folder "$work/loop"
[ "$(dcmdump +P 0008,0018 "$work"/loop/DICOM/* | grep -o '\[.*\]' | xargs)" = "[$uid.2.1.1] [$uid.2.2.1]" ] || fail "other instances came"
look 3
expect 2 --home "$A/h2" images "$log" "$leaf"
err_has "under another patient than the report"
expect 0 --home "$A/h1" --json audit who --patient "RI:$(card 1)"
json "h1 logged whom it gave them" "('h2', 'images') in [(l['institution'], l['what']) for l in (o if isinstance(o, list) else [o])]" <"$work/out"

# -- a request that crosses a correction ------------------------------------------------------------------------
ask_for() { look "$1" && expect 0 --home "$A/h2" images "$log" "$leaf" --ask --person 1007; }
ask_for 4
sed -n '1s/$/,报告状态/p; /^E4,/s/未见异常\(.*\)/右肺小结节\1,更正/p' "$work/r.csv" >"$work/corrected.csv"
expect 0 --home "$A/h1" import "$work/corrected.csv"
round h2 h1 h2
out_has "if it was corrected, look up the patient and ask for them again"
ask_for 4
round h2 h1 h2
out_has "2 images came"

# -- into the own archive --------------------------------------------------------------------------------------
archive two
sed -i "s|^networks:|pacs: $address/dicom-web\\nnetworks:|" "$A/h2/config.yaml"
expect 0 --home "$A/h2" images --check
look 1
wait_until "the daemon knows its PACS" exits 0 --home "$A/h2" --json images "$log" "$leaf" --keep H2-77 --yes
task=$(python3 -S -c 'import json, sys; print(json.load(sys.stdin)["task"])' <"$work/out")
wait_until "the copy ends" prints '"state": ?"done"' --home "$A/h2" --json images --kept "$task"
json "all were copied" "(o['done'], o['total'], o['state']) == (60, 60, 'done')" <"$work/out"

# -- who is erased has no images here either ------------------------------------------------------------------------
# shellcheck disable=SC2086
viewer_is_closed() { expect 2 --home "$A/h2" images $door --slice 0; err_has "Hospital 1 no longer gives this result"; }
look 1
opened
slice --slice 0
expect 0 --home "$A/h1" erase --patient "RI:$(card 1)" --reason wish --yes
round h1 h2
viewer_is_closed
expect 2 --home "$A/h2" images "$log" "$leaf"
err_has "no longer gives this result"
look 2
opened
slice --slice 0
expect 0 --home "$A/h2" erase --patient "RI:$(card 2)" --reason wish --yes
viewer_is_closed
[ "$here" = True ] || fail "the loop is not here"
look 2
[ "$here" = None ] || fail "images of a patient who was erased can still be opened"

# -- no file names the study -------------------------------------------------------------------------------------
found=$(grep -rlaF -- "$uid" "$A" || true)
[ -z "$found" ] || fail "the study lies open in: $found"

# Who has asked for images still takes the first result of a laboratory system.
messages 700 1 --tag N >"$work/new.hl7"
expect 0 --home "$A/h2" import "$work/new.hl7"
out_has "1 published"

# That result has the same index in the log of h2 as a copied study has in the log of h1.
expect 0 --home "$A/h2" --json audit who --patient "RI:$(card 700)"
! grep -q images_copied "$work/out" || fail "a copy from the stick is logged for an unrelated patient"
