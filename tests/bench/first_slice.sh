#!/usr/bin/env bash
# Measures the time from opening a study to its first slice, against a direct request to the same PACS, and that of a
# second physician while the first one's series is retrieved.  The study has SERIES series and 500 files.
# usage: bash tests/bench/first_slice.sh build/huren
[ -n "${HR_ISOLATED:-}" ] || HR_START=now exec tests/e2e/lib/isolation.sh "$0" "$@"
. tests/e2e/lib/common.sh
. "$lib/archive.sh"
[ -n "${HR_OWN_NETWORK:-}" ] || { echo "SKIPPED: DIMSE servers need a network namespace"; exit 77; }
export TCP_NODELAY=1
uid=1.2.826.0.1.3680043.9.77.67 series=${SERIES:-4} web=http://127.0.0.1:8042/dicom-web

mkdir "$work/qr" "$work/got"
cat >"$work/qr.cfg" <<END
NetworkTCPPort = 4243
MaxPDUSize = 16384
MaxAssociations = 16
HostTable BEGIN
node = (HUREN, 127.0.0.1, 4244)
HostTable END
AETable BEGIN
PACS $work/qr RW (20, 1024mb) ANY
AETable END
END
cat >"$work/orthanc.json" <<END
{"StorageDirectory": "$work/o", "IndexDirectory": "$work/o", "DicomAet": "PACS", "DefaultEncoding": "Utf8", "SyncStorageArea": false,
 "DicomModalities": {"node": ["HUREN", "127.0.0.1", 4244]}, "Plugins": ["/usr/share/orthanc/plugins/libOrthancDicomWeb.so"]}
END
dcmqrscp -c "$work/qr.cfg" >"$work/qr.log" 2>&1 &
started+=($!)
Orthanc "$work/orthanc.json" >"$work/orthanc.log" 2>&1 &
started+=($!)
python3 "$lib/dicom.py" "$work/1" study="$uid.1" patient=L1 name=测试 birth= sex= size=256 series_count="$series" slices=$((500 / series))
python3 "$lib/dicom.py" "$work/2" study="$uid.2" patient=L2 name=测试 birth= sex= size=256 slices=1
for port in 4242 4243; do
    wait_until "the PACS listens" echoscu -q -aec PACS 127.0.0.1 $port 2>/dev/null
    dcmsend -aec PACS +sd 127.0.0.1 $port "$work/1" "$work/2"
done
up 2
{
    echo "检查号,身份证号,病历号,姓名,互认项目代码,检查项目,检查结论,检查时间,报告医师,StudyInstanceUID"
    for n in 1 2; do echo "E$n,$(card $n),L$n,测试,CT.CHEST.PLAIN,胸部CT平扫,未见异常,$(day -3) 10:00,甲,$uid.$n"; done
} >"$work/r.csv"
expect 0 --home "$A/h1" import "$work/r.csv"
wait_index "$A/h2" h1 2 1

offered() { try --home "$A/h2" --json lookup --patient "RI:$(card "$1")" --item CT.CHEST.PLAIN && grep -q '"images_here"' "$work/out"; }
slice() { "$HUREN" --home "$A/h2" images --from h1 --door "$door" --slice "$1" >/dev/null || fail "slice $1"; }
first_slice() { # PATIENT
    door=$("$HUREN" --home "$A/h2" images "$NET/h1/pub" "${leaves[$1]}" | grep -oP -- '--door \K\w+')
    slice 0
}
direct() { # PORT PROGRAM...: two queries and one image
    local to=(-q -S -aet HUREN -aec PACS 127.0.0.1 "$1" -k "0020,000d=$uid.1")
    if [ "$2" = curl ]; then
        for path in series "series/$uid.1.1/instances" "series/$uid.1.1/instances/$uid.1.1.1/rendered"; do
            curl -sf "$web/studies/$uid.1/$path" >/dev/null
        done
        return
    fi
    findscu "${to[@]}" -k "0008,0052=SERIES" -k "0020,000e"
    findscu "${to[@]}" -k "0008,0052=IMAGE" -k "0020,000e=$uid.1.1" -k "0008,0018"
    "${@:2}" "${to[@]}" -k "0008,0052=IMAGE" -k "0020,000e=$uid.1.1" -k "0008,0018=$uid.1.1.1" -od "$work/got"
}
timed() { # COMMAND... -> one more of $ms
    local began=${EPOCHREALTIME/./}
    "$@"
    ms+=($(((${EPOCHREALTIME/./} - began) / 1000)))
}
measure() { # NAME URL PORT PROGRAM...
    scripts/alliance.sh stop "$A/h1"
    sed -i "/^pacs: /d; s|^networks:|pacs: $2\nnetworks:|" "$A/h1/config.yaml"
    scripts/alliance.sh start "$A/h1"
    for n in 1 2; do
        wait_until "h1 offers images" offered $n
        leaves[n]=$(python3 -S -c 'import json, sys; print(json.load(sys.stdin)["results"][0]["leaf"])' <"$work/out")
    done
    sleep 2 # The process that asks the PACS starts.
    ms=()
    timed direct "${@:3}"
    timed first_slice 1
    slice 1 &
    timed first_slice 2
    timed wait $!
    echo "$1: direct ${ms[0]} ms, first slice ${ms[1]} ms ($((100 * ms[1] / ms[0])) %), second physician ${ms[2]} ms, the series ${ms[3]} ms later"
}
measure "Orthanc, DICOMweb" "$web" 8042 curl
for pacs in Orthanc:4242 dcmqrscp:4243; do
    measure "${pacs%:*}, C-GET" "dicom://127.0.0.1:${pacs#*:}/PACS" "${pacs#*:}" getscu
    measure "${pacs%:*}, C-MOVE" "dicom://HUREN:4244@127.0.0.1:${pacs#*:}/PACS" "${pacs#*:}" movescu --port 4244
done
