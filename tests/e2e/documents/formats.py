"""Writes one report as HL7 v2, a table, FHIR R4 and WS/T 500.  It shares no code with the product.

write_cases writes random reports as cases for the checker of the shared cases: each in all four
formats, for four patients, with the same expected answer.  It adds stories in which a later message, in any format
and in either order of arrival, takes a result back."""
import datetime
import json
import random
from xml.sax.saxutils import escape

TESTS = [("LAB.K", "钾", "mmol/L", 3.5, 5.3), ("LAB.NA", "钠", "mmol/L", 137, 147),
         ("LAB.GLU", "葡萄糖", "mmol/L", 3.9, 6.1), ("LAB.CREA", "肌酐", "umol/L", 57, 97)]
CHINA = datetime.timezone(datetime.timedelta(hours=8))


def card(n):
    digits = f"42058119740504{n:03d}"
    return digits + "10X98765432"[sum(int(d) * pow(2, 17 - i, 11) for i, d in enumerate(digits)) % 11]


def stamp(t):
    return t.strftime("%Y%m%d%H%M%S")


def hl7(r):
    lines = [f"MSH|^~\\&|LIS|H|||{stamp(r['reported'])}||ORU^R01|{r['number']}|P|2.5.1||||||UNICODE UTF-8",
             f"PID|1||{r['card']}^^^^RI||张三||19740504|M"]
    for x in r["results"]:
        lines += [f"OBR|1||{r['number']}|SH^生化|||{stamp(x['time'])}{'|' * 15}{stamp(r['reported'])}|||F",
                  f"SPM|1|||^{x['specimen']}",
                  f"OBX|1|ST|{x['code']}^{x['name']}||{x['value']}|{x['unit']}|{x['low']}-{x['high']}||||F"]
        lines += [f"NTE|1||{x['note']}"] if x["note"] else []
    return "\r".join(lines) + "\r"


def table(r):
    lines = ["报告单号,姓名,身份证,项目代码,项目名称,结果,单位,参考范围,标本类型,采样时间,报告时间,状态,备注"]
    lines += [f"{r['number']},张三,{r['card']},{x['code']},{x['name']},{x['value']},{x['unit']},{x['low']}-{x['high']},"
              f"{x['specimen']},{x['time']:%Y-%m-%d %H:%M},{r['reported']:%Y-%m-%d %H:%M},已审核,{x['note']}"
              for x in r["results"]]
    return "\n".join(lines) + "\n"


def bundle(r):
    subject = {"reference": "Patient/p"}
    resources = [{"resourceType": "Patient", "id": "p", "name": [{"text": "张三"}], "gender": "male",
                  "birthDate": "1974-05-04", "identifier": [{"system": "urn:oid:2.16.156.10011.1.3", "value": r["card"]}]},
                 {"resourceType": "DiagnosticReport", "identifier": [{"value": r["number"]}], "status": "final",
                  "code": {"text": "生化"}, "subject": subject, "issued": r["reported"].isoformat(),
                  "result": [{"reference": f"Observation/o{i}"} for i in range(len(r["results"]))]}]
    for i, x in enumerate(r["results"]):
        quantity = {"value": x["value"].lstrip("<"), "unit": x["unit"]}
        quantity.update({"comparator": "<"} if x["value"][0] == "<" else {})
        resources += [{"resourceType": "Observation", "id": f"o{i}", "status": "final", "subject": subject,
                       "code": {"coding": [{"code": x["code"]}], "text": x["name"]}, "valueQuantity": quantity,
                       "referenceRange": [{"low": {"value": x["low"]}, "high": {"value": x["high"]}}],
                       "specimen": {"reference": f"Specimen/s{i}"}, "note": [{"text": x["note"]}] if x["note"] else []},
                      {"resourceType": "Specimen", "id": f"s{i}", "type": {"text": x["specimen"]},
                       "collection": {"collectedDateTime": f"{x['time'].astimezone(datetime.timezone.utc):%FT%T}Z"}}]
    return {"resourceType": "Bundle", "type": "collection", "entry": [{"resource": x} for x in resources]}


def element(number, name, inside, around="component"):
    return f'<{around}><observation><code code="{number}" displayName="{name}"/>{inside}</observation></{around}>'


def clinical(r):
    entries = ""
    for x in r["results"]:
        specimen = f'<effectiveTime><low value="{stamp(x["time"])}"/></effectiveTime><value>{x["specimen"]}</value>'
        interval = f'<value><low value="{x["low"]}"/><high value="{x["high"]}"/></value>'
        parts = [element("DE04.30.019.00", "检验项目代码", f"<value>{x['code']}</value>"),
                 element("DE04.30.020.00", "检验项目名称", f"<value>{x['name']}</value>"),
                 element("DE04.30.015.00", "检验定量结果", f'<value value="{x["value"].lstrip("<")}" unit="{x["unit"]}"/>'
                         f"<referenceRange><observationRange>{interval}</observationRange></referenceRange>")]
        parts += [element("DE04.30.009.00", "检验结果", f"<value>{escape(x['value'])}</value>")] * (x["value"][0] == "<")
        parts += [element("DE06.00.179.00", "备注", f"<value>{x['note']}</value>")] * bool(x["note"])
        parts.insert(r["place"] * len(parts), element("DE04.50.134.00", "标本类别", specimen))
        entries += f"<entry><organizer>{''.join(parts)}</organizer></entry>"
    return (f'<ClinicalDocument><id root="2.16.156.10011.1.1" extension="D{r["number"]}"/><code code="C0007"/>'
            f'<recordTarget><patientRole><id root="2.16.156.10011.1.33" extension="{r["number"]}"/><patient>'
            f'<id root="2.16.156.10011.1.3" extension="{r["card"]}"/><name>张三</name></patient></patientRole></recordTarget>'
            f'<author><time value="{stamp(r["reported"])}"/></author>'
            f"<component><structuredBody><component><section>{entries}</section></component></structuredBody></component>"
            "</ClinicalDocument>")


def invent(rng):
    reported = datetime.datetime.now(CHINA).replace(hour=15, minute=0, second=0, microsecond=0) - datetime.timedelta(days=1)
    results = []
    for code, name, unit, low, high in rng.sample(TESTS, rng.randint(1, len(TESTS))):
        results.append({"code": code, "name": name, "unit": unit, "low": low, "high": high,
                        "value": rng.choice(["", "", "<"]) + f"{rng.uniform(low * .9, high * 1.1):.{rng.randint(1, 2)}f}",
                        "specimen": rng.choice(["血清", "血清", "血浆", "尿液"]), "note": rng.choice(["", "", "标本溶血"]),
                        "time": reported - datetime.timedelta(minutes=rng.choice([480, 480, 300, 1900]))})
    return {"reported": reported, "results": results, "place": rng.randint(0, 1)}


def expected(r, x):
    e = {"lookup": "RI:" + r["card"], "item": x["code"], "values": []}
    if x["specimen"] != "尿液":
        e.update(values=[x["value"]], time={x["value"]: x["time"].isoformat()}, says={x["value"]: [x["note"]]},
                 field={x["value"]: {"unit": x["unit"], "reference": f"{x['low']}-{x['high']}", "status": "final"}})
    return json.dumps(e, ensure_ascii=False) + "\n"


WRITERS = {"hl7": hl7, "csv": table, "json": lambda r: json.dumps(bundle(r)), "xml": clinical}


def lone_error(r):
    b = bundle(r)
    del b["entry"][1]
    b["entry"][1]["resource"].update(status="entered-in-error", issued=r["reported"].isoformat())
    return json.dumps(b)


def replacement(r):
    parent = f'<relatedDocument typeCode="RPLC"><parentDocument><id extension="D{r["number"]}"/></parentDocument></relatedDocument>'
    other = dict(r, number=r["number"] + "B", results=[dict(r["results"][0], code="LAB.CL", name="氯")])
    return clinical(other).replace("<component>", parent + "<component>", 1)


# What takes a result back: the ending of its file, its writer, and the formats that it must reach.
TAKERS = {"deleted": ("hl7", lambda r: hl7(r).replace("||||F\r", "||||D\r"), WRITERS),
          "void": ("csv", lambda r: table(r).replace("已审核", "已作废"), WRITERS),
          "in_error": ("json", lambda r: json.dumps(bundle(r)).replace("final", "entered-in-error"), WRITERS),
          "nullified": ("xml", lambda r: clinical(r).replace("<organizer>", '<organizer><statusCode code="nullified"/>'), WRITERS),
          "in_process": ("hl7", lambda r: hl7(r).split("|||F")[0] + "|||I\r", WRITERS),
          "lone": ("json", lone_error, ["json"]),
          "replaced": ("xml", replacement, ["xml"]),
          "other_card": ("json", lambda r: json.dumps(bundle(dict(r, card=r["other"]))), WRITERS),
          "replaced_for_other": ("xml", lambda r: replacement(dict(r, card=r["other"])), ["xml"])}


def write_stories(folder, rng):
    n = 400
    for story, (ending, write, firsts) in TAKERS.items():
        for first, late in [(first, late) for first in firsts for late in (0, 1)]:
            n += 4
            r = dict(invent(rng), card=card(n + 1), other=card(n + 3), number=f"S{n}")
            x = dict(r["results"][0], specimen="血清", note="")
            r["results"] = [x]
            name = f"{folder}/{story}_{first}_{late}"
            files = {f"{name}.{1 + late}.{first}": WRITERS[first](r),
                     f"{name}.{2 - late}.{ending}": write(dict(r, reported=r["reported"] + datetime.timedelta(hours=1))),
                     f"{name}.expect": json.dumps({"lookup": "RI:" + r["card"], "item": x["code"], "wary": [x["value"]]})}
            for path, text in files.items():
                with open(path, "w", encoding="utf-8", newline="") as f:
                    f.write(text)


def write_cases(folder, seed, count):
    rng = random.Random(seed)
    write_stories(folder, rng)
    for i in range(count):
        report = invent(rng)
        for k, (ending, write) in enumerate(WRITERS.items()):
            report.update(card=card(2 * (4 * i + k) + 1), number=f"R{i}{ending}")
            with open(f"{folder}/{i}_{ending}.{ending}", "w", encoding="utf-8", newline="") as f:
                f.write(write(report))
            with open(f"{folder}/{i}_{ending}.expect", "w", encoding="utf-8") as f:
                f.writelines(expected(report, x) for x in report["results"])
