"""What sweep.py times.  An entry has a name, which begins with its route or command, and a function that prepares one turn."""
import datetime
import functools
import json
import pathlib
import re
import sys
from collections.abc import Callable, Iterator

import panels
from real_work import order_body
from sweep_data import OWN_PATIENTS
from sweep_stage import Stage, Work, followed, get, send

sys.path.append("tests/e2e/lib")
from form_filling import Form, Page  # noqa: E402
from network import ago  # noqa: E402
from nodes import until  # noqa: E402
from session import Session  # noqa: E402

Entry = tuple[str, Callable[[], Work]]
MONTH = f"{panels.NOW.replace(day=1) - datetime.timedelta(1):%Y-%m}"  # the last whole one
PATIENT = panels.card(1)  # The peer has this patient's reports.
ROUND = "医院,项目,结论\nh2,钾,合格\n".encode()

# ---- pages ----


def kind_of(path: str) -> str:
    """Pages that differ only in their language, their month or a thing that they name are of one kind.  So are all filters of a list."""
    path = re.sub(r"/zh$", "", path)
    path = re.sub(r"(/[a-w]\.[^/]+)+", "/FILTER", path)
    return re.sub(r"/[^/]*\d[^/]*", "/*", path)


def crawl(user: Session, first_paths: list[str], routes: set[str], kinds: set[str]) -> Iterator[Entry]:
    """Follow the links of the first pages, and then try each route that no link has led to."""
    paths = sorted(route.removeprefix("GET ") for route in routes if route.startswith("GET "))
    for start in [*first_paths, *(path for path in paths if not path.endswith("/"))]:
        waiting = [start]
        for path in waiting:
            is_route = any(path == one or (one.endswith("/") and path.startswith(one)) for one in paths)
            if not is_route or kind_of(path) in kinds or (reply := followed(user, path)).status != 200:
                continue
            kinds.add(kind_of(path))
            waiting += re.findall(r'href="?(/[^"# >]*)', reply.text)
            yield "GET " + kind_of(path), functools.partial(get, user, path)


def pages(stage: Stage, routes: set[str]) -> Iterator[Entry]:
    kinds: set[str] = set()
    typed_report(stage)
    order = stage.doctor.post("/lookup", type="RI", number=PATIENT, items="LAB.K").headers["Location"]
    stage.command("h1", f"source add lis {sample(stage)} --yes")()
    stage.command("authority", f"network edit h2 --name {name(stage)}")()
    yield from crawl(stage.office, [f"/affairs/month/{MONTH}"], routes, kinds)
    yield from crawl(stage.commission, [f"/commission/month/{MONTH}"], routes, kinds)
    yield from crawl(stage.official, [], routes, kinds)
    yield from crawl(stage.doctor, [order], routes, kinds)
    for path in "/todo", "/state", "/network", "/oversight", "/oversight/notices/1", "/oversight/decisions/1":
        yield f"GET {path} (regulator)", functools.partial(get, stage.commission, path)
    for path in "/today", "/today/after/added/1", "/tokens", "/sources", "/recalls":
        yield f"GET {path} (clinic)", functools.partial(get, stage.clinic, path)


# ---- forms ----


def form(user: Session, path: str, action: str, having: str = "", /, **typed: object) -> Form:
    return Page(user, path).form(action, having).fill(**typed)


def first_box(unticked: Form) -> Form:
    name, value = unticked.boxes[0]
    return unticked.fill(**{name: value})


def posted(user: Session, action: str, **fields: str) -> Form:
    """A form whose button the pages show only sometimes."""
    return Form(user, {"action": action}).fill(proof=user.proof, **fields)


def table(stage: Stage) -> bytes:
    report = stage.new_report()
    return f"报告单号,身份证号,姓名,采样时间,项目名称,结果,单位\n{report.number},{report.card},{report.name},{ago(0.1)},钾,4.1,mmol/L\n".encode()


def sample(stage: Stage) -> pathlib.Path:
    return stage.file(table(stage))


def typing(stage: Stage) -> Form:
    report = stage.new_report()
    return form(stage.office, "/today", "/today/type", patient=report.name, number=report.card, **{"LAB.K": "4.1"})


def typed_report(stage: Stage) -> Page:
    return typing(stage).send()


def printing(stage: Stage) -> Form:
    published = typed_report(stage).form("/today/act", "publish").press("publish").send()
    return posted(stage.office, "/today/print", id=published.links(r"/today/report/\w+")[0].split("/")[-1])


def changed_mapping(stage: Stage) -> Form:
    """Map one of the unmapped codes."""
    code = f"T{10 * (next(stage.serials) % (stage.amounts['mappings'] // 10))}"
    return form(stage.office, "/codes", "/codes/list", "search", search=code).send().form("/codes/list", "key0").fill(new0="丙氨酸氨基转移酶")


def new_dispute(stage: Stage) -> str:
    """The peer disputes one more of the hospital's results.  Return the dispute's name at the hospital."""
    def received() -> set[str]:
        return {row["doubt"] for row in stage.net.run("h1", "doubt", "list", "--open", codes=(0, 1)) if row["side"] == "received"}

    before = received()
    answer = stage.net.run("h2", "lookup", "--patient", "RI:" + stage.own_patient(), "--item", "LAB.K", "--person", "D2", codes=(0, 1))[0]
    assert answer["results"], answer
    stage.net.run("h2", "doubt", answer["results"][0]["decisions"][0]["decided"], "value")
    return until("the dispute arrives", lambda: received() - before).pop()


def answering(stage: Stage) -> Form:
    return form(stage.office, "/doubts", "/doubts", new_dispute(stage), note="已复核")


def evidence(stage: Stage) -> pathlib.Path:
    path = stage.file()
    stage.command("h1", f"lookup --patient RI:{PATIENT} --item LAB.K --person D1 --evidence {path}")()
    return path


def searched(stage: Stage, path: str, number: str = "") -> Form:
    return form(stage.office, path, path, number=number or stage.own_patient())


def granting(stage: Stage) -> Form:
    report = stage.new_report()
    stage.command("h1", f"import --hold {stage.file(report.hl7())}")()
    return first_box(searched(stage, "/access/patient", report.card).send().form("/access/patient/grant")).fill(to="h2", consented="1")


def source_page(action: str, stage: Stage) -> Form:
    return form(stage.office, "/sources/of/" + b"lis".hex(), action)


def sampling(stage: Stage) -> Form:
    return source_page("/sources/open", stage).send().form("/sources/sample").fill(file=table(stage))


def ordered(stage: Stage) -> Page:
    fields = {"type": "RI", "number": peer_patient(stage), "items": " ".join(panels.ORDER), "encounter": "outpatient"}
    return Page(stage.doctor, stage.doctor.post("/lookup", **fields))


def office_upload(user: Session, path: str, word: str, content: str) -> Form:
    return next(one for one in Page(user, path).forms.values() if word in one.action).fill(file=content.encode())


def new_problem(user: Session, office: str) -> Form:
    return form(user, Page(user, f"/{office}/ledger").links(rf"/{office}/ledger/\S*new")[0], f"/{office}/ledger/", text="未告知患者")


def name(stage: Stage) -> str:
    return f"N{next(stage.serials)}"


FORMS: dict[str, Callable[[Stage], Form]] = {
    "/lookup": lambda s: form(s.doctor, "/", "/lookup", number=PATIENT, items=" ".join(panels.ORDER)),
    "/take": lambda s: ordered(s).form("/take"),
    "/all": lambda s: posted(s.doctor, "/all", view=ordered(s).form("/take")["view"]),
    "/again": lambda s: posted(s.doctor, "/again", view=ordered(s).form("/take")["view"]),
    "/verify": lambda s: form(s.office, "/oversight", "/verify", file=evidence(s).read_bytes()),
    "/today/print": printing,
    "/corrections": lambda s: form(s.doctor, "/corrections", "/corrections", "seen"),
    "/recalls": lambda s: form(s.office, "/recalls", "/recalls", "seen"),
    "/doubts": answering,
    "/quarantine drop": lambda s: first_box(form(s.office, "/quarantine", "/quarantine", "id", do="drop")),
    "/network": lambda s: form(s.office, "/network", "/network", member="h2"),
    "/todo/departments": lambda s: form(s.office, "/todo/departments", "/todo/departments", table=f"code,department\n{name(s)},03\n"),
    "/codes/list": lambda s: form(s.office, "/codes", "/codes/list", "key0", ok0="1"),
    "/codes/list search": lambda s: form(s.office, "/codes", "/codes/list", "search", search="T11"),
    "/codes/list preview": changed_mapping,
    "/codes": lambda s: posted(s.office, "/codes", exact="1"),
    "/codes/agreed": lambda s: changed_mapping(s).send().form("/codes/agreed"),
    "/codes/upload": lambda s: form(s.office, "/codes", "/codes/upload", file=workbook(s)),
    "/dictionary": lambda s: form(s.office, "/dictionary", "/dictionary", "means0", means0="钾+钠"),
    "/dictionary/file": lambda s: form(s.office, "/dictionary", "/dictionary/file", file=(s.work / "orders.csv").read_bytes()),
    "/erase show": lambda s: searched(s, "/erase"),
    "/events search": lambda s: form(s.office, "/events", "/events", month=MONTH, text="1007"),
    "/events download": lambda s: form(s.office, "/events", "/events", month=MONTH, text="1007", save="1"),
    "/today": lambda s: posted(s.office, "/today", name="测试"),
    "/today/type": typing,
    "/today/upload": lambda s: form(s.office, "/today", "/today/upload", file=table(s)),
    "/today/act publish": lambda s: typed_report(s).form("/today/act", "publish").press("publish"),
    "/reports": lambda s: form(s.doctor, "/reports", "/reports", number=panels.card(OWN_PATIENTS), report="Y0"),
    "/affairs/form/": lambda s: form(s.office, f"/affairs/form/{MONTH}", "/affairs/form/", remark=name(s)),
    "/affairs/notice/": lambda s: form(s.office, f"/affairs/notice/{MONTH}", "/affairs/notice/", text=name(s)),
    "/affairs/ledger/": lambda s: new_problem(s.office, "affairs"),
    "/affairs/tables/": lambda s: office_upload(s.office, "/affairs/tables", "price", "项目名称,价格\n钾,4.11\n"),
    "/commission/form/": lambda s: form(s.commission, f"/commission/form/{MONTH}", "/commission/form/", hospital=f"h{next(s.serials) % 3 + 1}", do="received"),
    "/commission/notice/": lambda s: form(s.commission, f"/commission/notice/{MONTH}", "/commission/notice/", text=name(s)),
    "/commission/ledger/": lambda s: new_problem(s.commission, "commission"),
    "/commission/tables/": lambda s: office_upload(s.commission, "/commission/tables", "price", "项目名称,价格\n钾,4.11\n"),
    "/govern/do edit": lambda s: form(s.official, "/govern/member/h2", "/govern/do", "telephone", name=name(s), do="edit"),
    "/govern/table": lambda s: form(s.official, "/govern/quality", "/govern/table", file=ROUND, organiser="provincial", date=ago(3)[:10]),
    "/access/emergencies": lambda s: first_box(form(s.office, "/access/emergencies", "/access/emergencies", "id")),
    "/access/patient show": lambda s: searched(s, "/access/patient"),
    "/access/patient out": lambda s: searched(s, "/access/patient").send().form("/access/patient", "out").fill(do="out"),
    "/access/patient/grant": granting,
    "/access/patient/revoke": lambda s: granting(s).send().form("/access/patient/revoke"),
    "/sources/act results": lambda s: form(s.office, "/sources/of/" + b"lis".hex(), "/sources/act", "results", do="results", file=table(s)),
    "/sources/open": functools.partial(source_page, "/sources/open"),
    "/sources/sample": sampling,
    "/sources/draft": lambda s: sampling(s).send().form("/sources/draft", "confirm").fill(do="confirm"),
    "/setup/results": lambda s: form(s.office, "/setup", "/setup/results", file=table(s)),
    "/setup/patients": lambda s: form(s.office, "/setup", "/setup/patients", file=f"病历号,身份证号,姓名\n{name(s)},{s.new_report().card},林小禾\n".encode()),
    "/tokens invite": lambda s: form(s.office, "/tokens", "/tokens", "invite", name=name(s), role="doctor").press("invite"),
    "/drive/write": lambda s: form(s.office, "/drive", "/drive/write"),
}


def workbook(stage: Stage) -> bytes:
    path = stage.file().with_suffix(".xlsx")
    stage.command("h1", f"map --xlsx {path}")()
    return path.read_bytes()


# ---- calls of programs ----


def hook(kind: str) -> dict:
    patient = {"resourceType": "Patient", "id": "p", "identifier": [{"value": PATIENT}]}
    orders = [{"resource": {"resourceType": "ServiceRequest", "id": str(i), "code": {"text": line}}} for i, line in enumerate(panels.ORDER)]
    context = {"userId": "Practitioner/D1", "patientId": "p", "selections": ["ServiceRequest/0"], "draftOrders": {"entry": orders}}
    return {"hook": kind, "hookInstance": "1", "prefetch": {"patient": patient}, "extension": {"huren": {"encounter": "outpatient"}}, "context": context}


def peer_patient(stage: Stage) -> str:
    return panels.card(next(stage.serials) % stage.amounts["orders"])


def decision(stage: Stage) -> str:
    answer = stage.call("/api/v1/lookup", {"patient": "RI:" + peer_patient(stage), "items": ["LAB.K"], "person": "D1", "encounter": "outpatient", "encounter_id": name(stage)})()
    return json.loads(answer)["results"][0]["decisions"][0]["decided"]


def launch(stage: Stage) -> Work:
    return stage.call("/api/v1/launch", {"patient": "RI:" + PATIENT, "items": panels.ORDER, "person": "D1", "encounter": "outpatient", "peek": True})


CALLS: dict[str, Callable[[Stage], Work]] = {
    "POST /api/v1/lookup": lambda s: s.call("/api/v1/lookup", order_body(PATIENT, name(s)).encode()),
    "POST /api/v1/launch": launch,
    "POST /api/v1/orders": lambda s: s.call("/api/v1/orders", {"page": json.loads(launch(s)())["page"]}),
    "POST /api/v1/outcome": lambda s: s.call("/api/v1/outcome", {"decision": decision(s), "what": "recognized", "person": "D1"}),
    "POST /api/v1/doubt": lambda s: s.call("/api/v1/doubt", {"decision": decision(s), "reason": "value"}),
    "POST /api/v1/status": lambda s: s.call("/api/v1/status", {}),
    "POST /api/v1/todo": lambda s: s.call("/api/v1/todo", {}),
    "POST /api/v1/recall": lambda s: s.call("/api/v1/recall", {"cursor": "start"}),
    "POST /api/v1/charter": lambda s: s.call("/api/v1/charter", {"action": "refused"}, s.office.token),
    "POST /api/v1/catalog": lambda s: s.call("/api/v1/catalog", {}),
    "POST /api/v1/optout": lambda s: s.call("/api/v1/optout", {"action": "status", "patient": "RI:" + s.own_patient()}),
    "POST /api/v1/emergency": lambda s: s.call("/api/v1/emergency", {"action": "list"}, s.office.token),
    "POST /api/v1/results": lambda s: s.call("/api/v1/results", table(s), s.hospital.token("source", "--name", "lis")["token"]),
    "POST /fhir/DiagnosticReport": lambda s: s.call("/fhir/DiagnosticReport", s.new_report().fhir()),
    "POST /fhir/DiagnosticReport/_search": lambda s: s.call("/fhir/DiagnosticReport/_search", f"patient.identifier={PATIENT}&code=2823-3".encode()),
    "GET /fhir/DiagnosticReport": lambda s: s.call(f"/fhir/DiagnosticReport?patient.identifier={PATIENT}&code=2823-3", None),
    "GET /cds-services": lambda s: s.call("/cds-services", None),
    **{f"POST /cds-services/huren-{kind}": lambda s, kind=kind: s.call(f"/cds-services/huren-{kind}", hook(kind))
       for kind in ("order-select", "order-sign", "patient-view")},
}

# ---- commands ----

# Each line has the node and the command's words.  The last ones are those that change the most.
COMMANDS = """
h1 status; h1 todo; h1 doctor; h1 keys; h1 ping h2; h1 catalog --word 钾; regulator status; regulator todo
h1 lookup --patient RI:{patient} --item LAB.K --person D1; h1 lookup --waiting; h1 outcome {decision} recognized --person D1
h1 doubt {decision} value; h1 doubt list; h1 doubt answer {doubt} confirmed
h1 emergency list; h1 emergency review --id {emergency} --person A1; h1 recall list; regulator recall overdue
h1 import {report}; h1 import --unmapped; h1 import --retry; h1 quarantine list; h1 quarantine show {waiting}
h1 quarantine drop {waiting}; h1 source list; h1 source add {name} {table} --yes; h1 source remove {source}
h1 map {name} LAB.K; h1 map --exact --dry-run; h1 map --xlsx {out}.xlsx; h1 map --update
h1 release --list; h1 release --patient RI:{own} --to h2; h1 optout status --patient RI:{own}; h1 optout out --patient RI:{own} --person C1
h1 optout carried; h1 report --html --patient RI:{first} Y0 -o {out}; h1 erase --patient RI:{own} --dry-run
h1 token list; h1 token log; h1 token level; h1 token new --role doctor --name {name}; h1 token invite {name} --role doctor
h1 token set {token} --patients 500; h1 token revoke {token}
h1 figures --month {month}; h1 figures --month {month} --by person; h1 figures --month {month} --list unsigned; h1 figures --update
h1 audit who --patient RI:{patient}; h1 audit report --month {month}; regulator audit report --month {month}
regulator audit oversight; regulator audit ledger; regulator audit nightly; regulator figures --month {month}
h1 verify {evidence}; h1 log checkpoint pub; h1 log prove pub 0; h1 log vkey pub
h1 policy list; h1 policy items 钾; h1 policy facts --issuer h2 --item LAB.K
h1 charter show; h1 charter calendar; h1 charter impact; h1 charter notice --csv; h1 charter policy-file; h1 charter refused
h1 charter members list; h1 charter export {out}; authority charter renew quality -o {out}; authority network list; authority network draft
authority network edit h2 --name {name}; authority network quality {round} --organiser provincial --date {day}; authority network discard quality
h1 rollback --dry-run; h1 bundle create --for h2 -o {out}.hrb; h1 backup {out} --unencrypted; h1 audit verify
h1 erase --patient RI:{own} --reason wish --yes; h1 archive --scheduled
"""


def first_listed(stage: Stage, what: str) -> str:
    return stage.net.run("h1", what, "list", codes=(0, 1))[0]["id"]


def new_source(stage: Stage) -> str:
    source = name(stage)
    stage.command("h1", f"source add {source} {sample(stage)} --yes")()
    return source


WORDS: dict[str, Callable[[Stage], object]] = {
    "patient": lambda _: PATIENT, "month": lambda _: MONTH, "first": lambda _: panels.card(OWN_PATIENTS), "own": Stage.own_patient, "out": Stage.file,
    "name": name, "decision": decision, "table": sample, "report": lambda s: s.file(s.new_report().hl7()),
    "evidence": evidence, "source": new_source, "day": lambda _: ago(3)[:10], "round": lambda s: s.file(ROUND),
    "waiting": lambda s: first_listed(s, "quarantine"), "emergency": lambda s: first_listed(s, "emergency"),
    "doubt": new_dispute,
    "token": lambda s: s.hospital.token("doctor", "--name", name(s))["id"]}


def command(stage: Stage, home: str, words: str) -> Work:
    return stage.command(home, re.sub(r"{(\w+)}", lambda word: str(WORDS[word[1]](stage)), words))


def entries(stage: Stage, routes: set[str]) -> Iterator[Entry]:
    yield from pages(stage, routes)
    for title, prepare in CALLS.items():
        yield title, functools.partial(prepare, stage)
    for title, fill in FORMS.items():
        yield "POST " + title, lambda fill=fill: send(fill(stage))
    for line in re.split("; |\n", COMMANDS.strip()):
        home, words = line.split(" ", 1)
        yield f"huren {words}" + ("" if home == "h1" else f" ({home})"), functools.partial(command, stage, home, words)
