#!/usr/bin/env python3
"""check.py HUREN ISSUER_HOME ASKER_HOME FOLDER...

Connects each case as an operator who answers what Huren asks, and nothing else. README.md describes the cases.
The format and the comparison are those of ../sources/check.py. Both daemons run; a second run needs a fresh alliance."""
import json
import os
import sys
import tempfile

HUREN, ISSUER, ASKER, *FOLDERS = sys.argv[1:]
base, sys.argv = {}, sys.argv[:1]
with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "sources", "check.py"), encoding="utf-8") as f:
    try:
        exec(f.read(), base)
    except SystemExit:  # it has defined its functions, and found no arguments
        base.update(HUREN=HUREN, ISSUER=ISSUER, ASKER=ASKER)
run = base["run"]
NEEDED = {"time": ["examined_at"], "result": ["value", "findings", "impression"],
          "patient": ["patient_id", "resident_card"], "test": ["item_name", "local_code"]}
UNASKED = ("flags", "examined_at", "warned")  # may fall short as long as nobody was asked


def column(case, heading):
    like = [c for c in case.spec["columns"] if c["heading"] == heading]
    like += [c for c in case.spec["columns"] if heading.endswith("/" + c["heading"])]
    return like[0] if like else {"field": "-"}


def questions(case, proposal):
    """True answers to what the proposal leaves open: suggestions, missing fields and codes."""
    answers, codes = [], [f"{c['field']}:{c['text']}" for c in proposal["codes"] if c["meaning"] is None]
    wanted = [f for line in proposal.get("missing", []) for word, fields in NEEDED.items()
              if word in line.split("(")[0] for f in fields]
    for c in proposal["columns"]:
        true = column(case, c["heading"])["field"]
        if (c["field"] is None and c.get("suggestion")) or (true in wanted and c["field"] != true):
            answers.append(("--column", f"{c['heading']}={true}"))
    case.codes.update(codes)
    return answers + [("--means", m) for m in case.spec["means"] if m.rsplit("=", 1)[0] in codes]


def confirm(case, origin, answers):
    """Answer until nothing new is asked, and save. Return the complaints."""
    for _ in range(6):
        out = run(ISSUER, "--json", "source", "add", case.name, *origin, *answers)[1]
        try:
            new = [a for a in questions(case, json.loads(out)) if a[1] not in answers]
        except (ValueError, KeyError):
            break
        if not new:
            break
        answers = answers + [word for a in new for word in a]
    said = run(ISSUER, "source", "add", case.name, *origin, *answers, "--yes")
    return [base["complaint"]("source add --yes", *said)] if said[0] > 1 else []


def deliver(case, n):
    step = case.spec["steps"][n]
    files = case.prepare(step)
    if n == 0:
        case.codes = set()
    if n == 0 or "answers" in step:
        refused = confirm(case, case.origin(files), step.get("answers", []))
        case.bad += [] if step.get("may_refuse") else refused
        case.bad += [f"does not ask for {c}" for c in case.spec.get("must_ask", []) if c not in case.codes]
        if os.path.exists(os.path.join(case.folder, "patients.csv")):
            run(ISSUER, "import", "--sender", case.name, "--patients", case.render("patients.csv"))
    if not files:
        run(ISSUER, "source", "run", case.name)
    elif " waits " in "".join(run(ISSUER, "import", "--sender", case.name, *files)[1:]):
        case.bad += confirm(case, files[-1:], [])  # the operator is told, and answers
        run(ISSUER, "import", "--sender", case.name, *files)
    if n > 0 and not case.name.startswith("k"):  # The aimed cases judge what is shown before the answer.
        case.bad += confirm(case, [], [])
        if not files:
            run(ISSUER, "source", "run", case.name)


def suggested(patient, item):
    out = run(ASKER, "--json", "lookup", "--patient", patient, "--item", item)[1]
    return [r["value"] for r in json.loads(out)["results"] if r.get("preselected")]


def judge(case, n):
    step = case.spec["steps"][n]
    for patient, truth in step["truth"].items():
        results = [{k: v for k, v in r.items() if k not in UNASKED} for r in truth["results"]]
        case.bad += [b for b in base["compare"](patient, {"results": results}) if "reference is ''" not in b and "report_id is 'D2" not in b]
    for key, want in (("suggested", True), ("not_suggested", False)):
        for patient, (item, value) in step.get(key, {}).items():
            if (value in suggested(patient, item)) != want:
                case.bad.append(f"{value} is {'not ' * want}suggested as {item}")


with tempfile.TemporaryDirectory() as work:
    cases = base["find"](FOLDERS, work)
    for n in range(max(len(c.spec["steps"]) for c in cases)):
        due = [c for c in cases if n < len(c.spec["steps"])]
        for c in due:
            deliver(c, n)
        base["wait"]()
        for c in due:
            judge(c, n)
for c in cases:
    print("FAIL" if c.bad else "ok  ", c.name, base["brief"](c.bad))
wrong = sum(bool(c.bad) for c in cases)
print(wrong, "of", len(cases), "wrong")
sys.exit(wrong > 0)
