"""One made-up report, written for every route into Huren, and what the other hospital then sees.

In the scenario's alliance, h1 publishes and h2 asks."""
import csv
import datetime
import io
import json
import os
import re
import sqlite3
import zipfile
from xml.sax.saxutils import escape, quoteattr

from harness import ALLIANCE
from messages import CHINA
from nodes import Nodes, run_at

nodes = Nodes(os.path.dirname(ALLIANCE))
TODAY = datetime.datetime.now(CHINA).replace(tzinfo=None, hour=0, minute=0, second=0, microsecond=0)
imports = []  # the arguments of each one so far
count = {"round": 1, "patient": 2000, "file": 0}


def begin_again():
    """What follows has other patients, sources and files in the same alliance."""
    count["round"] += 1
    count["patient"] = count["round"] * 2000


def input_folder():
    path = f"{nodes.work}/in{count['round']}"
    os.makedirs(path, exist_ok=True)
    return path


def run(home, *args):
    if args[0] == "import" or args[:2] == ("source", "run"):
        imports.append(args)
    p = run_at(f"{ALLIANCE}/{home}", "--lang", "en", *args)
    run.code, run.said = p.returncode, (p.stdout + p.stderr).replace(input_folder() + "/", "")
    return p.stdout


def at(days, hour, minute=0):
    return TODAY + datetime.timedelta(days=-days, hours=hour, minutes=minute)


def patient():
    """A new adult woman."""
    n = count["patient"] = count["patient"] + 1
    serial = n % 400 * 2 + 102
    if serial % 100 == 0:  # A bare number that ends in 000 may be rounded, if it is the only one in its table.
        serial = 900 + serial // 50
    digits = f"420581{datetime.date(1961, 2, 3) + datetime.timedelta(days=n // 400):%Y%m%d}{serial}"
    return digits + "10X98765432"[sum(int(d) * 2 ** (17 - i) for i, d in enumerate(digits)) % 11]


def result(code, name, value, unit="", reference="", flag="", **more):
    return dict(dict(code=code, name=name, value=value, unit=unit, reference=reference, flag=flag, note="", organism="", status=""), **more)


def report(service, specimen, results, **more):
    """status is F (final), C (corrected), P (preliminary), R (not reviewed) or W (withdrawn).

    `text_flag` belongs to the texts or the `file`. Unless `timed`, only the report time is stated, and with `received` a standard's time of receipt."""
    card = patient()
    return dict(
        dict(
            number=f"B{count['patient']}",
            card=card,
            name="岑望舒",
            service=service,
            specimen=specimen,
            results=results,
            status="F",
            collected=at(1, 8, 10),
            reported=at(1, 10, 20),
            note="",
            state="",
            findings="",
            impression="",
            text_flag="",
            file="",
            timed=True,
            received=False,
        ),
        **more,
    )


def save(extension, content):
    count["file"] += 1
    path = f"{input_folder()}/{count['file']}.{extension}"
    with open(path, "wb") as f:
        f.write(content if isinstance(content, bytes) else content.encode())
    return path


def is_number(text):
    return bool(re.fullmatch(r"-?(0|[1-9]\d{0,8})(\.\d+)?", text))


def limits(text):
    m = re.fullmatch(r"(-?[\d.]+)(?:--|-|~|～)([\d.]+)", text)
    return m.groups() if m else ("", text[1:]) if re.fullmatch(r"[<≤][\d.]+", text) else (text[1:], "") if re.fullmatch(r"[>≥][\d.]+", text) else ("", "")


# ---- tables, vendors' documents and databases ----

STATUS = dict(F="已审核", C="更正", P="初步报告", R="未审核", W="作废")
HEAD = dict(
    报告单号="report_id",
    身份证号="resident_card",
    姓名="name",
    性别="sex",
    检查项目="service",
    标本类型="specimen",
    标本状态="specimen_state",
    采样时间="examined_at",
    报告时间="reported_at",
    检查所见="findings",
    检查结论="impression",
    报告备注="note",
)
ITEM = dict(状态="status", 项目代码="local_code", 项目名称="item_name", 结果="value", 单位="unit", 参考区间="reference", 异常标志="flags", 细菌名称="organism", 备注="note")
FIELDS = HEAD | ITEM | {"附件": "attachment"}


def head(r):
    return dict(
        zip(
            HEAD,
            [
                r["number"],
                r["card"],
                r["name"],
                "女",
                r["service"],
                r["specimen"],
                r["state"],
                str(r["collected"]) * r["timed"],
                str(r["reported"]),
                r["findings"],
                r["impression"],
                r["note"],
            ],
        )
    ) | ({"附件": r["file"]} if r.get("has_file_column") else {})


def is_laboratory(r):
    return bool(r["results"] or r["specimen"])


def items(r):
    return [
        dict(zip(ITEM, [STATUS[x["status"] or r["status"]], *(x[k] for k in "code name value unit reference flag organism note".split())]))
        for x in r["results"] or [result("", r["service"], "", flag=r["text_flag"])]
    ]


def rows(reports):
    return [head(r) | i for r in reports for i in items(r)]


def as_csv(table):
    text = io.StringIO()
    csv.writer(text).writerows([list(table[0]), *(r.values() for r in table)])
    return save("csv", text.getvalue())


def as_xlsx(table):
    """Numbers are number cells, formatted with their decimals."""

    def cell(i, n, v):
        place, v = (chr(64 + i // 26) if i > 25 else "") + chr(65 + i % 26) + str(n), str(v)
        if is_number(v):
            return f'<c r="{place}" s="{len(v.partition(".")[2])}"><v>{float(v)!r}</v></c>'
        return f'<c r="{place}" t="inlineStr"><is><t xml:space="preserve">{escape(v)}</t></is></c>' if v else ""

    base, kind = "http://schemas.openxmlformats.org/", "application/vnd.openxmlformats-"
    main, links = base + "spreadsheetml/2006/main", base + "officeDocument/2006/relationships"

    def related(*pairs):
        return (
            f'<Relationships xmlns="{base}package/2006/relationships">'
            + "".join(f'<Relationship Id="r{i}" Type="{links}/{t}" Target="{p}"/>' for i, (t, p) in enumerate(pairs))
            + "</Relationships>"
        )

    lines = "".join(
        f'<row r="{n}">{"".join(cell(i, n, v) for i, v in enumerate(line))}</row>' for n, line in enumerate([list(table[0]), *(r.values() for r in table)], 1)
    )
    parts = {
        "[Content_Types].xml": f'<Types xmlns="{base}package/2006/content-types"><Default Extension="rels" ContentType="{kind}package.relationships+xml"/>'
        f'<Override PartName="/xl/workbook.xml" ContentType="{kind}officedocument.spreadsheetml.sheet.main+xml"/></Types>',
        "_rels/.rels": related(("officeDocument", "xl/workbook.xml")),
        "xl/_rels/workbook.xml.rels": related(("worksheet", "worksheets/sheet1.xml"), ("styles", "styles.xml")),
        "xl/workbook.xml": f'<workbook xmlns="{main}" xmlns:r="{links}"><sheets><sheet name="Sheet1" sheetId="1" r:id="r0"/></sheets></workbook>',
        "xl/styles.xml": f'<styleSheet xmlns="{main}"><numFmts>'
        + "".join(f'<numFmt numFmtId="{170 + d}" formatCode="0.{"0" * d}"/>' for d in range(1, 7))
        + '</numFmts><cellXfs><xf numFmtId="0"/>'
        + "".join(f'<xf numFmtId="{170 + d}"/>' for d in range(1, 7))
        + "</cellXfs></styleSheet>",
        "xl/worksheets/sheet1.xml": f'<worksheet xmlns="{main}"><sheetData>{lines}</sheetData></worksheet>',
    }
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as z:
        for name, body in parts.items():
            z.writestr(name, '<?xml version="1.0" encoding="UTF-8"?>' + body)
    return save("xlsx", data.getvalue())


def as_json(value):
    """A text "#4.20" becomes the number 4.20, with its zero."""
    return save("json", re.sub(r'"#(-?[\d.]+)"', r"\1", json.dumps(value, ensure_ascii=False)))


def as_xml(reports):
    def tags(d):
        return "".join(f"<{k}>{escape(v)}</{k}>" for k, v in d.items())

    return save(
        "xml",
        '<?xml version="1.0" encoding="UTF-8"?><Reports>'
        + "".join(f"<Report>{tags(head(r))}{''.join(f'<Item>{tags(i)}</Item>' for i in items(r))}</Report>" for r in reports)
        + "</Reports>",
    )


def as_database(name, table, key, changed):
    """Replaces the rows with the same key. Returns the options of `source add`."""
    db = sqlite3.connect(f"{input_folder()}/{name}.db", timeout=30)
    with db:
        db.execute("CREATE TABLE IF NOT EXISTS v (" + ",".join(f'"{c}" TEXT' for c in table[0]) + ")")
        db.executemany(f'DELETE FROM v WHERE "{key}" = ?', [[r[key]] for r in table])
        db.executemany(f"INSERT INTO v VALUES ({','.join('?' * len(table[0]))})", [[str(v) for v in r.values()] for r in table])
    db.close()
    return ["--database", f"Driver=SQLite3;Database={input_folder()}/{name}.db", "--query", "SELECT * FROM v", "--changed", changed]


# ---- the three standards ----


def hl7(r, sender, strict=True):
    """Unless strict, every value is of type ST or NM, and ^ and ~ are not escaped, as many senders write them."""

    def e(text):
        return (text.replace("^", "\\S\\").replace("~", "\\R\\").replace("&", "\\T\\") if strict else text).replace("\n", "\\.br\\")

    collected, reported = f"{r['collected']:%Y%m%d%H%M%S}", f"{r['reported']:%Y%m%d%H%M%S}"
    lines = [
        f"MSH|^~\\&|{sender}|HOSP|HUREN|HUB|{reported}||ORU^R01|{r['number']}|P|2.5.1||||||UNICODE UTF-8",
        f"PID|1||{r['card']}^^^^NI||{r['name']}|||F",
        f"OBR|1||{r['number']}|^{r['service']}|||{collected * r['timed']}|||||||{collected * r['received']}|"
        f"{r['specimen']}|||||||{reported}||{'LAB' if is_laboratory(r) else 'RAD'}|{r['status'].replace('W', 'X')}",
    ]
    lines += [f"NTE|1||{e(r['note'])}"] * bool(r["note"])
    organisms = list(dict.fromkeys(x["organism"] for x in r["results"] if x["organism"]))
    for i, x in enumerate(r["results"], 1):
        kind, value = "NM" if is_number(x["value"]) else "ST", e(x["value"])
        if strict and kind == "ST" and (m := re.fullmatch(r"([<>]=?|)([\d.]+)(?:([-:])([\d.]+)|(\+))?", value)):
            kind, value = "SN", f"{m[1]}^{m[2]}^{m[3] or m[5] or ''}^{m[4] or ''}".rstrip("^")
        lines.append(
            f"OBX|{i}|{kind}|{x['code']}^{x['name']}^L|{organisms.index(x['organism']) + 1 if x['organism'] else ''}|{value}|"
            f"{e(x['unit'])}|{e(x['reference'])}|{x['flag']}|||{x['status'] or r['status']}"
        )
        lines += [f"NTE|1||{e(x['note'])}"] * bool(x["note"])
    lines += [f"OBX|{i}|FT|^{label}||{e(r[k])}|||{r['text_flag']}|||{r['status']}" for i, label, k in ((1, "检查所见", "findings"), (2, "检查结论", "impression")) if r[k]]
    lines += [f"OBX|9|ED|PDF^报告||^application^pdf^Base64^{r['file']}|||{r['text_flag']}|||{r['status']}"] * bool(r["file"])
    lines += [f"SPM|1|||^{r['specimen']}{'|' * 20}^{r['state']}"] * bool(r["state"])
    return "\r".join(lines) + "\r"


def fhir(r):
    n, statuses = r["number"], dict(F="final", C="corrected", P="preliminary", R="registered", W="entered-in-error")
    common = dict(subject={"reference": f"Patient/p{n}"}, effectiveDateTime=r["collected"].isoformat() + "+08:00", issued=r["reported"].isoformat() + "+08:00")
    received = {"receivedTime": common.pop("effectiveDateTime")} if r["received"] and r["specimen"] else {}
    if not r["timed"] and not r["received"]:
        del common["effectiveDateTime"]
    observations, top, isolates = [], [], {}
    for i, x in enumerate(r["results"]):

        def quantity(v):
            return {"value": "#" + v} | ({"unit": x["unit"]} if x["unit"] else {})

        o = dict(
            resourceType="Observation",
            id=f"o{n}-{i}",
            status=statuses[x["status"] or r["status"]],
            code={"coding": [{"system": "urn:example:lis", "code": x["code"], "display": x["name"]}]},
            **common,
        )
        m = re.fullmatch(r"([<>]=?|)(-?[\d.]+)(?:([-:])([\d.]+))?", x["value"])
        if m:
            first = quantity(m[2]) | ({"comparator": m[1]} if m[1] else {})
            o |= (
                {"valueRange": {"low": first, "high": quantity(m[4])}}
                if m[3] == "-"
                else {"valueRatio": {"numerator": first, "denominator": quantity(m[4])}}
                if m[3]
                else {"valueQuantity": first}
            )
        elif x["value"]:
            o["valueString"] = f"{x['value']} {x['unit']}".strip() if re.search(r"\d", x["value"]) else x["value"]
        if x["reference"]:
            o["referenceRange"] = [{k: quantity(v) for k, v in zip(("low", "high"), limits(x["reference"])) if v} or {"text": x["reference"]}]
        if x["flag"]:
            o["interpretation"] = [{"coding": [{"system": "http://terminology.hl7.org/CodeSystem/v3-ObservationInterpretation", "code": x["flag"]}]}]
        if x["note"]:
            o["note"] = [{"text": x["note"]}]
        (isolates[x["organism"]].setdefault("hasMember", []) if x["organism"] in isolates else top).append({"reference": "Observation/" + o["id"]})
        if x["organism"]:
            isolates.setdefault(x["organism"], o)
        observations.append(o | x.get("fhir", {}) if "fhir" in x else o)
    d = dict(
        resourceType="DiagnosticReport",
        id=f"r{n}",
        identifier=[{"value": n}],
        status=statuses[r["status"]],
        code={"text": r["service"]},
        **common,
        category=[{"coding": [{"system": "http://terminology.hl7.org/CodeSystem/v2-0074", "code": "LAB" if is_laboratory(r) else "RAD"}]}],
    )
    if r["findings"]:
        observations.append(dict(resourceType="Observation", id=f"o{n}", status=d["status"], code={"text": "检查所见"}, valueString=r["findings"], **common))
        top.append({"reference": f"Observation/o{n}"})
    if r["file"]:
        d["presentedForm"] = [{"contentType": "application/pdf", "data": r["file"]}]
    if r["text_flag"]:  # Only an Observation can have one.
        if not observations:
            observations.append(dict(resourceType="Observation", id=f"o{n}", status=d["status"], code=d["code"], **common))
            top.append({"reference": f"Observation/o{n}"})
        observations[-1]["interpretation"] = [{"coding": [{"code": r["text_flag"]}]}]
    d |= {"result": top} | ({"conclusion": r["impression"] or r["note"]} if r["impression"] or r["note"] else {})
    if r["specimen"]:
        d["specimen"] = [{"reference": f"Specimen/s{n}"}]
        observations.append(
            dict(resourceType="Specimen", id=f"s{n}", type={"text": r["specimen"]}, **({"condition": [{"text": r["state"]}]} if r["state"] else {}))
        )
        observations[-1] |= received
    person = dict(
        resourceType="Patient",
        id=f"p{n}",
        identifier=[{"system": "urn:oid:2.16.156.10011.1.3", "value": r["card"]}],
        name=[{"text": r["name"]}],
        gender="female",
    )
    return dict(
        resourceType="Bundle",
        type="collection",
        entry=[{"fullUrl": f"http://lis.example/{x['resourceType']}/{x['id']}", "resource": x} for x in (person, d, *observations)],
    )


def cda(r):
    def element(code, name, text, more="", time=""):
        value = f'<value xsi:type="REAL" value="{text}"/>' if name == "检验定量结果" and is_number(text) else f'<value xsi:type="ST">{escape(text)}</value>'
        return f'<observation classCode="OBS" moodCode="EVN"><code code="DE{code}.00" displayName="{name}"/>{time}{value}{more}</observation>' if text else ""

    def inside(tag, *parts):
        return "".join(f"<{tag}>{p}</{tag.split()[0]}>" for p in parts if p)

    collected, reported, part, body = f"{r['collected']:%Y%m%d%H%M%S}", f"{r['reported']:%Y%m%d%H%M%S}", 'entryRelationship typeCode="COMP"', []
    timed = r["timed"] or r["received"]
    flag = f"<interpretationCode code={quoteattr(r['text_flag'])}/>" * bool(r["text_flag"])
    for x in r["results"] or [result("", r["service"], "")]:
        status = x["status"] or r["status"]
        specimen = inside(
            part,
            element("04.50.134", "标本类别", r["specimen"], time=f'<effectiveTime><{"low" if r["timed"] else "high"} value="{collected}"/></effectiveTime>' * timed),
            element("04.50.135", "标本状态", STATUS[status] if status in "PR" else r["state"]),
        )
        more = f"<interpretationCode code={quoteattr(x['flag'])}/>" * bool(x["flag"]) + inside(
            part, element("04.30.016", "检查定量结果计量单位", x["unit"]), element("06.00.179", "备注", x["note"])
        )
        more += f"<referenceRange><observationRange><text>{escape(x['reference'])}</text></observationRange></referenceRange>" * bool(x["reference"])
        body.append(
            '<organizer classCode="CLUSTER" moodCode="EVN">'
            + f"<code displayName={quoteattr(x['organism'])}/>" * bool(x["organism"])
            + f'<statusCode code="{"nullified" if status == "W" else "completed"}"/>'
            + inside(
                "component",
                element("04.30.019", "检验项目代码", x["code"]),
                element("04.30.020", "检验项目名称", x["name"], flag * bool(r["file"]) + specimen, f'<effectiveTime value="{collected}"/>' * timed),
                element("04.30.015", "检验定量结果", x["value"], more),
            )
            + "</organizer>"
        )
    body = [
        element("04.30.018", "检验类别", r["service"]),
        *body,
        element("04.50.131", "检查报告结果-客观所见", r["findings"]),
        element("04.50.132", "检查报告结果-主观提示", r["impression"], flag),
        f'<observationMedia><value mediaType="application/pdf" representation="B64">{r["file"]}</value></observationMedia>' * bool(r["file"]),
        element("06.00.179", "检验报告备注", r["note"]),
    ]
    template, code, title, root = (27, "C0007", "检验报告", 33) if is_laboratory(r) else (26, "C0006", "检查报告", 32)
    replaces = (
        f'<relatedDocument typeCode="RPLC"><parentDocument><id root="2.16.156.10011.1.1" extension="{r["number"]}-F"/></parentDocument></relatedDocument>'
        * (r["status"] == "C")
    )
    return f"""<?xml version="1.0" encoding="UTF-8"?><ClinicalDocument xmlns="urn:hl7-org:v3" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">
        <realmCode code="CN"/><templateId root="2.16.156.10011.2.1.1.{template}"/>
<id root="2.16.156.10011.1.1" extension="{r['number']}-{r['status']}{r.get('edition', '')}"/><code code="{code}"/><title>{title}</title>
        <effectiveTime value="{reported}"/><recordTarget><patientRole><id root="2.16.156.10011.1.{root}" extension="{r['number']}"/>
<patient><id root="2.16.156.10011.1.3" extension="{r['card']}"/><name>{r['name']}</name><administrativeGenderCode code="2"/>
        </patient></patientRole></recordTarget><author><time value="{reported}"/></author>{replaces}
<component><structuredBody><component><section>{inside("entry", *body)}</section></component></structuredBody></component></ClinicalDocument>"""


# ---- sending and looking ----

ROUTES = "csv xlsx hl7 hl7-plain fhir cda xml json database".split()
MEANS = [f"--means=status:{STATUS[k]}={v}" for k, v in dict(F="final", C="corrected", P="preliminary", R="unreviewed", W="withdrawn").items()]
connected = set()


def send(route, reports, name=""):
    """Sources get every answer, so that only the route differs. Returns what the operator is told."""
    name = f"{route}{count['round']}{name}"
    if route == "database":
        origin = as_database(name, [r | {"gxsj": r["报告时间"]} for r in rows(reports)], "报告单号", "gxsj")
    else:
        origin = {
            "csv": lambda: [as_csv(rows(reports))],
            "table": lambda: [as_csv(rows(reports))],
            "xlsx": lambda: [as_xlsx(rows(reports))],
            "xml": lambda: [as_xml(reports)],
            "json": lambda: [as_json({"reports": [head(r) | {"items": items(r)} for r in reports]})],
            "hl7": lambda: [save("hl7", "".join(hl7(r, name) for r in reports))],
            "hl7-plain": lambda: [save("hl7", "".join(hl7(r, name, False) for r in reports))],
            "fhir": lambda: [as_json(fhir(r)) for r in reports],
            "cda": lambda: [save("xml", cda(r)) for r in reports],
        }[route]()
    if route in ("table", "xml", "json", "database") and name not in connected:
        connected.add(name)
        headings = [c["heading"] for c in json.loads(run("h1", "--json", "source", "add", name, *origin))["columns"]]
        run("h1", "source", "add", name, *origin, *(f"--column={h}={FIELDS.get(h.split('/')[-1], '-')}" for h in headings), *MEANS, "--yes")
        assert run.code < 2, run.said
    run("h1", *(["source", "run", name, "--withdraw"] if route == "database" else ["import", "--sender", name, *origin]))
    return run.said


def look(card, *order):
    return json.loads(run("h2", "--json", "lookup", "--compact", "--patient", "RI:" + card, *([w for i in order for w in ("--item", i)] or ["--all"])))


def seen(card):
    """The results that stand, each with `preselected` as an order of its test shows it."""
    results = [r for r in look(card)["results"] if r["status"] != "withdrawn" and "report_id" in r]
    order = sorted({r["item"] for r in results if r.get("item")})
    chosen = [(r["item"], r.get("value")) for r in look(card, *order)["results"] if r.get("preselected")] if order else []
    return [r | {"preselected": (r.get("item"), r.get("value")) in chosen} for r in results]


def line(r):
    return " ".join(
        str(w)
        for w in [
            r.get("name"),
            r.get("item") or "(unmapped)",
            repr(r.get("value")),
            r.get("unit"),
            f"[{r.get('reference') or ''}]",
            *(r.get("flags") or []),
            r.get("interval"),
            r["status"],
            r.get("specimen"),
            r.get("apart"),
            r.get("note"),
            r.get("findings"),
            r.get("impression"),
            r.get("critical") and "CRITICAL",
            r.get("preselected") and "PRESELECTED",
            [c["kind"] for c in r["caveats"]],
        ]
        if w
    )
