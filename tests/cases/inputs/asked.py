"""Connects a layout as an operator who answers truthfully what `source add --json` asks, and nothing else.

A layout is a text of columns, each HEADING[=TEMPLATE[=TRUE FIELD]]. With HR_ANSWER_ALL=1 every answer is given unasked."""
import datetime
import json
import os
import random

import draw
import lib
from lib import STATUS, as_csv, at, is_number, limits, line, report, result, run, seen

NEEDED = dict(
    time=["examined_at", "reported_at"], result=["value", "findings", "impression"], patient=["patient_id", "resident_card"], test=["item_name", "local_code"]
)
NAMES = "岑望舒 闻知夏 卫青禾 厉小满 郁南星 宿听澜 简云岫".split()
IMAGING = [
    ("CT", "胸部CT平扫", "胸部", "两肺纹理清晰，右肺上叶见一磨玻璃结节，直径约9mm。纵隔居中。", "右肺上叶磨玻璃结节。", "建议三个月后复查薄层CT，必要时胸外科会诊。"),
    ("CT", "头颅CT平扫", "头颅", "左侧基底节区见斑片状低密度影，边界欠清，中线结构居中。", "左侧基底节区腔隙性脑梗死。", "建议MRI进一步检查。"),
    ("DR", "胸部正位片", "胸部", "两肺野清晰，心影大小形态正常，两膈面光整，肋膈角锐利。", "心肺未见明显异常。", ""),
    ("MR", "腰椎MR平扫", "腰椎", "腰椎生理曲度变直，腰4/5椎间盘向后突出，硬膜囊受压。", "腰4/5椎间盘突出。", ""),
]


def sample(kind, size=12):
    """An ordinary morning's reports: of the laboratory, of imaging or of cultures."""
    rng, reports = random.Random(5), []
    for n in range(size):
        if kind == "imaging":
            modality, service, site, findings, impression, advice = IMAGING[n % 4]
            r = report(service, "", [], findings=findings, impression=impression, advice=advice, modality=modality, site=site)
        elif kind == "culture":
            r = report("尿培养及药敏", "尿液", [x for x in draw.culture()[: 8 if n % 2 else 4] if x["flag"]])
        else:
            (service, specimen), tests = list(draw.PANELS.items())[[0, 1, 2, 3, 7, 4, 5, 8, 0, 7, 2, 1][n % 12]]
            r = report(service, specimen, [draw.drawn_result(rng, t) for t in tests.split(";")])
        reports.append(r | dict(name=NAMES[n % 7], collected=at(1, 8, 3 * n), reported=at(1, 10, 4 * n), n=n + 1, patient=r["number"].replace("B", "70")))
    return reports


def table(layout, reports, more=lambda v: {}):
    """The rows of these reports, and each column's true field."""
    columns, lines = [(c.split("=") + ["", ""])[:3] for c in layout.split()], []
    for r in reports:
        for i, x in enumerate(r["results"] or [result("", r["service"], "")], 1):
            low, high = limits(x["reference"])
            v = (
                x
                | r
                | dict(
                    test=x["name"],
                    low=low,
                    high=high,
                    i=i,
                    row=5001 + len(lines),
                    numeric=x["value"] * is_number(x["value"]),
                    words=x["value"] * (not is_number(x["value"])),
                    ordered=r["collected"] - datetime.timedelta(minutes=25),
                    received=r["collected"] + datetime.timedelta(minutes=35),
                )
            )
            lines.append({h: template.format(**v | more(v)) for h, template, _ in columns})
    return lines, {h: field or "-" for h, _, field in columns}


def confirm(name, origin, fields, means, answers):
    """Adds to `answers` until nothing more is asked, saves the profile, and returns the last proposal."""
    everything = os.environ.get("HR_ANSWER_ALL")

    def true(heading):
        return next((f for h, f in fields.items() if ("/" + heading).endswith("/" + h)), "-")

    for _ in range(8):
        proposal = json.loads(run("h1", "--json", "source", "add", name, *origin, *answers) or "{}")
        assert "columns" in proposal, run.said
        wanted = [f for text in proposal["missing"] for word, fs in NEEDED.items() if word in text.split("(")[0] for f in fs]
        new = [
            f"--column={c['heading']}={true(c['heading'])}"
            for c in proposal["columns"]
            if everything or (c["field"] is None and c.get("suggestion")) or (true(c["heading"]) in wanted and c["field"] != true(c["heading"]))
        ]
        new = [a for a in new if a not in answers]
        for c in proposal["codes"] if not new else ():
            meaning = means.get(f"{c['field']}:{c['text']}") or means.get(f"{c['field']}:{c['text'].split(':')[-1]}")
            if c["meaning"] is None or (everything and meaning):  # a code that makes no sense leads the operator to its column
                new += (
                    [f"--means={c['field']}:{c['text']}={meaning}"]
                    if meaning
                    else [f"--column={k['heading']}={true(k['heading'])}" for k in proposal["columns"] if k["field"] == c["field"] != true(k["heading"])]
                )
        new = [a for a in dict.fromkeys(new) if a not in answers]
        if not new:
            break
        answers.extend(new)
    connect.unasked = [
        f"{c['heading']} is {c['field'] or 'unread'}, not {true(c['heading'])}" for c in proposal["columns"] if (c["field"] or "-") != true(c["heading"])
    ]
    run("h1", "source", "add", name, *origin, *answers, "--yes")
    connect.saved = run.said
    return proposal


def connect(name, origin, fields, means, reports, files=()):
    """Returns the questions that were asked."""
    name, answers = f"{name}{lib.count['round']}", []
    confirm(name, origin, fields, means, answers)
    if not {"resident_card", "identifier"} & set(fields.values()):
        run("h1", "import", "--sender", name, "--patients", as_csv([dict(病历号=r["patient"], 身份证号=r["card"], 姓名=r["name"]) for r in reports]))
    for _ in range(6):
        run("h1", *(["source", "run", name] if "--database" in origin else ["import", "--sender", name, *(files or origin)]))
        connect.said, before = run.said, len(answers)
        if " waits " in run.said:
            confirm(name, [], fields, means, answers)
        if len(answers) == before:
            break
    return answers


def faults(reports):
    """Where the other hospital sees something else than the reports say. A missing interval, flag or exact time is not counted."""

    def same(a, b):
        return a == b or (is_number(a) and is_number(b) and float(a) == float(b))

    bad = []
    for r in reports:
        shown = seen(r["card"])
        if r["status"] != "F":
            bad += [f"shown although {STATUS[r['status']]}: {line(s)}" for s in shown if s["status"] == "final"]
            continue
        text = json.dumps(shown, ensure_ascii=False)
        bad += [f"{r['service']}: {r[k]} is lost" for k in ("findings", "impression", "advice") if r.get(k, "") not in text]
        for x in r["results"]:
            s = next((s for s in shown if x["name"] in (s.get("name") or "") and same(x["value"], s.get("value") or "")), None)
            if not s:
                bad.append(f"{x['name']} {x['value']} is missing: " + "; ".join(line(s) for s in shown if x["name"] in (s.get("name") or "")))
                continue
            shown.remove(s)
            whole = json.dumps({k: v for k, v in s.items() if k != "decisions"}, ensure_ascii=False)
            for wrong, why in (
                (x["unit"] and s["unit"] != x["unit"], "unit"),
                (x["organism"] not in whole, "no organism"),
                (x["flag"] == "R" and '"R"' not in whole and "耐药" not in whole, "not said to be resistant"),
                (not x["flag"] and s.get("interval") in ("above", "below", "outside"), "called abnormal"),
                (x["flag"] in "HLA" and x["flag"] and (s["preselected"] or s.get("interval") == "inside"), "called normal"),
                (r["state"] and s["preselected"], r["state"] + " is lost"),
                (
                    not r["state"]
                    and not x["flag"]
                    and any(c["kind"] in ("note", "report_note", "specimen", "doubtful") and c.get("against") for c in s["caveats"]),
                    "needless warning",
                ),
            ):
                bad += [f"{why}: {line(s)}"] * bool(wrong)
    return bad
