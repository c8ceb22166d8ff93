#!/usr/bin/env bash
# Tier: change
# Goal: the card of a full panel has a suggestion, and its feedback reaches each result, also if
# the results are of several hospitals and two rule packs are in force.
# Method: h1 has 22 items of yesterday, and h2 all but one of them of today.
. tests/e2e/lib/common.sh
HR_HTTP=yes HR_PACK="hubei-2023 hunan-2025" up 3
number=$(card 1)
codes=(1751-7:45:g/L 1742-6:20:U/L 1920-8:20:U/L 6768-6:80:U/L 2324-2:25:U/L 14631-6:10:umol/L 14629-0:3:umol/L 2885-2:70:g/L
    22664-7:5:mmol/L 14682-9:65:umol/L 14933-6:280:umol/L 2823-3:4.2:mmol/L 2951-2:140:mmol/L 2075-0:103:mmol/L 2000-8:2.3:mmol/L
    14879-1:1.1:mmol/L 2601-3:0.9:mmol/L 14749-6:5:mmol/L 14647-2:4:mmol/L 14927-8:1:mmol/L 14646-4:1.4:mmol/L 22748-8:2.3:mmol/L)
report() { # DAYS LOINC:VALUE:UNIT...
    local at i=0 one code value unit
    at=$(day "$1" | tr -d -)000000
    printf 'MSH|^~\\&|LIS|H|||%s||ORU^R01^ORU_R01|M|P|2.5.1||||||UNICODE UTF-8\r' "$at"
    printf 'PID|1||%s^^^^NI||测试\rOBR|1||R|X^检验|||%s|||||||||||||||%s||CH|F\r' "$number" "$at" "$at"
    for one in "${@:2}"; do
        IFS=: read -r code value unit <<<"$one"
        printf 'OBX|%s|NM|%s^%s^LN||%s|%s||N|||F|||%s\r' $((i += 1)) "$code" "$code" "$value" "$unit" "$at"
    done
}
report -1 "${codes[@]}" >"$work/h1.hl7"
codes[1]=1742-6:21:U/L # With equal values, the two reports would count as one tube's.
report 0 "${codes[@]:1}" >"$work/h2.hl7"
for h in h1 h2; do expect 0 --home "$A/$h" import "$work/$h.hl7"; done
settle
url=$("$HUREN" --home "$A/h3" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["listen"]["http"])')
token=$("$HUREN" --home "$A/h3" token new --role integration 2>/dev/null)
python3 - "$url" "$token" "$number" <<'PY' || fail "the cards of the panels"
import json, sys, urllib.request
url, token, number = sys.argv[1:]
PANELS = {"肝功能": 8, "肾功能": 3, "电解质六项": 6, "血脂四项": 4}


def post(path, body):
    request = urllib.request.Request(url + path, json.dumps(body).encode(), {"Authorization": "Bearer " + token})
    return json.load(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60))


post("/api/v1/lookup", {"patient": "RI:" + number, "items": ["LAB.K"]})  # it waits for the sessions
orders = [{"resource": {"resourceType": "ServiceRequest", "id": f"o{i}", "code": {"text": name}}} for i, name in enumerate(PANELS)]
patient = {"resourceType": "Patient", "id": "p", "identifier": [{"system": "urn:oid:2.16.156.10011.1.3", "value": number}]}
cards = post("/cds-services/huren-order-sign", {
    "hook": "order-sign", "hookInstance": "1", "prefetch": {"patient": patient}, "extension": {"huren": {"encounter": "outpatient"}},
    "context": {"patientId": "p", "userId": "Practitioner/d", "draftOrders": {"entry": orders}}})["cards"]
for card, count in zip(cards, PANELS.values(), strict=True):
    one_draw = card is not cards[0]  # The liver panel takes its albumin from yesterday.
    assert (card["indicator"] == "info") == card["suggestions"][0]["isRecommended"] == one_draw, card
    said = post("/cds-services/huren-order-sign/feedback", {"feedback": [{"card": card["uuid"], "outcome": "accepted"}]})
    assert said["recorded"] == count, said
PY
expect 0 --home "$A/h3" audit verify
