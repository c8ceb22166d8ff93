# Tier: change
# Goal: the law of forms.  A form that is sent twice does nothing twice.  One that is sent after a colleague's change does not undo it:
# either both hold, or the refusal keeps what was typed.
# Method: every POST route in the sources needs a story or a reason here.  A story fills in the same form for two users, from the served pages.
import collections
import html
import itertools
import pathlib
import re

import pytest

from form_filling import Page
from harness import WORK
from http_node import Node
from network import Network, ago
from nodes import run_at, until
from session import Session

WRITES_NOTHING = """/today /today/print /reports /network /setup/test /events /verify /fork.proof /entry.proof /refused.note /photo /sources/open /codes/upload""".split()
# These have no fields of a stored object.  They name one entry of a log, or carry a file that names itself by its hash.
NAMES_WHAT_IT_ADDS = """/affairs/cases/ /corrections /drive/piece /drive/read /drive/write""".split()
STORIES, SERIALS = [], itertools.count(1)

# `late` is sent after `first`.  A mark is a text that its form stores, and `look` returns what a page shows of the object.
Story = collections.namedtuple("Story", "late first late_mark first_mark look", defaults=[None, None, str])


def story(*routes):
    def register(function):
        STORIES.extend(pytest.param(function, route, id=f"{function.__name__}{route}") for route in routes)
        return function
    return register


class Staff:
    """Two users of each kind."""

    def __init__(self, net):
        self.net, self.host, authority = net, Node(net.home("h1")), Node(net.home("authority"))
        self.operators = [Session.of_new_token(self.host, "operator,affairs", "--name", f"IT{n}") for n in range(2)]
        self.clerks = [Session.of_new_token(self.host, "doctor,operator", "--member", "h3", "--name", f"C{n}") for n in range(2)]
        self.officials = [Session.of_new_token(authority, "official,commission", "--name", f"O{n}") for n in range(2)]

    def office(self, route):
        return self.operators if route.startswith("/affairs") else self.officials

    def stored(self):
        """The files that forms write, without the times of writing, and the size of the log of reports."""
        patterns = "codemap.csv *confirm* sources.json tokens affairs-*.json commission-*.json drafts/*.members drafts/*.policy drafts/*.quality".split()
        files = [path for home in ("h1", "authority") for pattern in patterns for path in sorted(pathlib.Path(self.net.home(home)).glob(pattern))]
        texts = {path: path.read_text(errors="replace") for path in files}
        # A row that the code map already has may be appended again.
        text = "".join("".join(dict.fromkeys(one.splitlines(True))) if path.name == "codemap.csv" else one for path, one in texts.items())
        return re.sub(r'"(revision|received|changed)": ?\d+', "", text) + str([log["size"] for log in self.net.network("h1")["logs"] if "/h1/pub" in log["origin"]])


@pytest.fixture(scope="module")
def staff():
    net = Network(WORK, HR_WITNESSES="2", HR_HOSTED="h1")
    net.map_exact_names("h1")
    net.stop("authority")
    net.configure("authority", "http: 127.0.0.1:0")
    net.start("authority")
    for name in "h1", "authority":
        until(f"{name} has figures", lambda: run_at(net.home(name), "figures", "--update").returncode == 0)
    return Staff(net)


def table(patient, **values):
    rows = [f"R{patient.serial},{patient.card},{patient.name},{ago(1)},{name},{value},mmol/L" for name, value in values.items()]
    return "\n".join(["报告单号,身份证号,姓名,采样时间,项目名称,结果,单位", *rows, ""]).encode()


def text_of(user, *paths):
    return lambda: " ".join(Page(user, path).text for path in paths)


def marks():
    return [f"MARK{next(SERIALS)}X" for _ in range(2)]


def both(users, path, action, having=""):
    return [Page(user, path).form(action, having) for user in users]


# ---- the clinic ----


def report_of(staff, name):
    row = next(row for row in Page(staff.clerks[0], "/today").html.split("<tr") if name in row and "/today/report/" in row)
    return re.search(r"/today/report/\w+", row)[0]


def values_of(staff, *paths):
    return lambda: " ".join(value for path in paths for name, value in Page(staff.clerks[0], path).form("/today/act").fields if name == "text")


def named_patient(staff):
    patient = staff.net.patient()
    patient.name = "林" + "春夏秋冬山川云雨松竹梅兰江河星月"[next(SERIALS) % 16] + "甲乙丙丁戊己庚辛"[patient.serial % 8]
    return patient


@story("/today/type", "/today/upload")
def new_reports(staff, route):
    forms, patients = both(staff.clerks, "/today", route), [named_patient(staff) for _ in range(2)]
    for form, patient in zip(forms, patients):
        form.fill(**dict(file=table(patient, 钾="4.1")) if route == "/today/upload" else dict(patient=patient.name, number=patient.card, **{"LAB.K": "4.1"}))
    return Story(*forms, *(patient.name for patient in patients), text_of(staff.clerks[0], "/today"))


@story("/today/act")
def published_report(staff, route):
    patient = named_patient(staff)
    Page(staff.clerks[0], "/today").form("/today/upload").fill(file=table(patient, 钾="4.0", 钠="140")).send().form(route, "publish").press("publish").send()
    path = report_of(staff, patient.name)
    late, first = both(staff.clerks, path, route)
    return Story(late.retype("140", "128").press("save"), first.retype("4.0", "5.9").press("save"), "128", "5.9", values_of(staff, path))


@story("/today/act")
def table_of_the_day(staff, route):
    patient = named_patient(staff)
    Page(staff.clerks[0], "/today").form("/today/upload").fill(file=table(patient, 钾="4.o", 钠="14o")).send()
    late, first = both(staff.clerks, "/today", route, "4.o")
    return Story(late.retype("14o", "128"), first.retype("4.o", "5.9"), "128", "5.9", values_of(staff, report_of(staff, patient.name)))


# ---- sources and codes ----


def new_source(staff):
    name = f"s{next(SERIALS)}"
    staff.net.run("h1", "source", "add", name, staff.net.file("sample.csv", table(staff.net.patient(), 钾="4.1").decode()), "--yes", codes=(0, 1))
    return name, "/sources/of/" + name.encode().hex()


def reopened(user, path):
    return Page(user, path).form("/sources/open").send()


@story("/sources/draft")
def two_setups(staff, route):
    """The colleague gives the source a folder."""
    (_, path), mark = new_source(staff), marks()[0]
    pathlib.Path(WORK, mark).mkdir()
    sample = table(staff.net.patient(), 钾="4.1")
    late, first = (reopened(user, path).form("/sources/sample").fill(file=sample, folder=folder).send().form(route, "confirm").fill(do="confirm")
                   for user, folder in zip(staff.operators, ["", f"{WORK}/{mark}"]))
    return Story(late, first, None, mark)


@story("/sources/sample")
def two_tabs_of_one_setup(staff, route):
    user, names = staff.operators[0], marks()
    late, first = (page.form(route).fill(name=name, file=table(staff.net.patient(), 钾="4.1"))
                   for page, name in zip([Page(user, "/sources/new/file"), Page(user, "/sources/draft")], names))
    return Story(late, first, None, names[1], lambda: Page(user, "/sources/draft").html)


@story("/sources/act")
def token_of_a_source(staff, route):
    return Story(*(form.fill(do="token") for form in both(staff.operators, new_source(staff)[1], route, "token")))


@story("/sources/act", "/setup/results")
def uploaded_results(staff, route):
    path = new_source(staff)[1] if route == "/sources/act" else "/setup"
    forms = both(staff.operators, path, route, "results" if route == "/sources/act" else "")
    return Story(*(form.fill(do="results", file=table(staff.net.patient(), 钾="4.1")) for form in forms))


@story("/setup/patients")
def uploaded_patients(staff, route):
    patients = [staff.net.patient() for _ in range(2)]
    staff.net.publish("h1", [one.row("钾", "4.1", 身份证号="", 病历号=f"P0000{one.serial}", 单位="mmol/L") for one in patients], codes=(0, 1), settle=False)
    files = [f"病历号,身份证号,姓名\nP0000{one.serial},{one.card},{one.name}\n".encode() for one in patients]

    def retried():
        """The daemon would publish the waiting results at a time of its own."""
        staff.net.run("h1", "import", "--retry", codes=(0, 1))
        return ""

    return Story(*(form.fill(file=file) for form, file in zip(both(staff.operators, "/setup", route), files)), look=retried)


def unmapped_codes(staff):
    codes = marks()
    staff.net.publish("h1", [staff.net.patient().row("自建" + code, "5.2", 项目代码=code, 单位="mmol/L") for code in codes], codes=(0, 1), settle=False)
    return codes


@story("/codes")
def mapped_codes(staff, route):
    codes = unmapped_codes(staff)
    forms = both(staff.operators, "/codes", route, "exact")
    return Story(*(form.fill(local_code0=code, item0="LAB.TC", yes0="1") for form, code in zip(forms, codes)), *codes)


def reviewed(user, code):
    return Page(user, "/codes").form("/codes/list", "search").fill(search=code).send().form("/codes/list", "key0")


@story("/codes/agreed")
def reviewed_row(staff, route):
    code = unmapped_codes(staff)[0]
    forms = [reviewed(user, code).fill(new0=item).send().form(route) for user, item in zip(staff.operators, ["尿素", "葡萄糖"])]
    return Story(*forms, None, f'"{code}","LAB.GLU"')


@story("/codes/list")
def confirmed_row(staff, route):
    codes = unmapped_codes(staff)
    for code in codes:
        staff.net.run("h1", "map", code, "LAB.GLU")
    return Story(*(reviewed(user, code).fill(ok0="1") for user, code in zip(staff.operators, codes)))


@story("/dictionary/file")
def uploaded_dictionary(staff, route):
    codes = marks()
    files = [f"医嘱代码,医嘱名称,类别\n{code},钾,检验\n".encode() for code in codes]
    return Story(*(form.fill(file=file) for form, file in zip(both(staff.operators, "/dictionary", route), files)), *codes)


def open_orders(staff, category="检验"):
    """Two orders that nobody understands, and the users' forms that ask about them."""
    names = marks()
    rows = "".join(f"J{name},{name},{category}\n" for name in names)
    staff.net.run("h1", "map", "--orders", staff.net.file("orders.csv", "医嘱代码,医嘱名称,类别\n" + rows), codes=(0, 1))
    return names, both(staff.operators, "/dictionary", "/dictionary", "means0")


def answered(form, name, answer):
    row = next(field.removeprefix("name") for field, value in form.fields if value == name)
    return form.fill(**{"means" + row: answer})


@story("/dictionary")
def two_orders(staff, route):
    names, forms = open_orders(staff)
    return Story(*(answered(form, name, "钾") for form, name in zip(forms, names)), *(f'"{name}","钾"' for name in names))


@story("/dictionary")
def one_order(staff, route):
    (name, _), (late, first) = open_orders(staff)
    return Story(answered(late, name, "葡萄糖+尿素"), answered(first, name, "肌酐+钠"), "葡萄糖+尿素", "肌酐+钠")


# ---- patients and people ----


@story("/quarantine")
def deleted_message(staff, route):
    Page(staff.operators[0], "/setup").form("/setup/results").fill(file="甲,乙\n1,2\n".encode()).send()
    forms = both(staff.operators, route, route, "id")
    return Story(*(form.fill(id=dict(form.boxes)["id"], do="drop") for form in forms), look=text_of(staff.operators[0], route))


@story("/erase")
def erased_patient(staff, route):
    patient = staff.net.patient()
    staff.net.publish("h1", [patient.row("钾", "4.1", 单位="mmol/L")], settle=False)
    forms = [form.fill(number=patient.card).send().form(route, "erase").press("do") for form in both(staff.operators, route, route)]

    def stored():
        staff.net.settle()
        return staff.net.text("h1", "erase", "--patient", "RI:" + patient.card, "--dry-run")

    return Story(*forms, look=stored)


@story("/access/patient")
def refused_sharing(staff, route):
    patient = staff.net.patient()
    staff.net.publish("h1", [patient.row("钾", "4.1", 单位="mmol/L")], settle=False)
    return Story(*(form.fill(number=patient.card).send().form(route, "out").fill(do="out") for form in both(staff.operators, route, route)))


@story("/doubts")
def confirmed_result(staff, route):
    net, patient = staff.net, staff.net.patient()
    net.publish("h1", [patient.row("钾", "4.1", 单位="mmol/L")])
    decision = net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--item", "LAB.K", "--person", "D1")[0]["results"][0]["decisions"][0]["decided"]
    net.run("h2", "doubt", decision, "value")
    until("the dispute arrives", lambda: "name=doubt" in Page(staff.operators[0], route).html)
    notes = marks()
    return Story(*(form.fill(note=note) for form, note in zip(both(staff.operators, route, route), notes)), None, notes[1], lambda: net.text("h1", "--json", "doubt", "list"))


@story("/recalls")
def read_notice(staff, route):
    net, patient = staff.net, staff.net.patient()
    net.publish("h2", [patient.row("钾", "4.1", 互认项目代码="LAB.K", 单位="mmol/L")])
    net.order("h1", patient, ["钾"]).accept()
    net.publish("h2", [patient.row("钾", "4.6", 互认项目代码="LAB.K", 单位="mmol/L", 状态="corrected")])
    until("the notice arrives", lambda: "name=decision" in Page(staff.operators[0], route).html)
    return Story(*both(staff.operators, route, route, "decision"), look=lambda: net.text("h1", "--json", "recall", "list"))


@story("/access/emergencies")
def reviewed_emergency(staff, route):
    staff.net.run("h1", "lookup", "--patient", "RI:" + staff.net.patient().card, "--all", "--person", "D1", "--basis", "emergency", "--emergency-reason", "昏迷", codes=(0, 1))
    notes, forms = marks(), both(staff.operators, route, route, "id")
    return Story(*(form.fill(id=dict(form.boxes)["id"], note=note) for form, note in zip(forms, notes)), None, notes[1],
                 lambda: staff.net.text("h1", "--json", "emergency", "list", "--all"))


def roles_of(staff, name):
    return lambda: str([token["roles"] for token in staff.host.run("token", "list") if token["name"] == name and not token.get("revoked")])


@story("/tokens")
def new_token(staff, route):
    names = marks()
    return Story(*(form.fill(name=name, role="integration") for form, name in zip(both(staff.operators, route, route, "shared"), names)), *names)


@story("/tokens")
def changed_roles(staff, route):
    name = marks()[0]
    staff.host.run("token", "invite", name, "--role", "doctor,affairs")
    late, first = (form.fill(name=name, role=roles, invite="1").send().form(route, name).press("invite")
                   for form, roles in zip(both(staff.operators, route, route, "invite"), [["doctor", "affairs", "operator"], ["doctor"]]))
    return Story(late, first, None, "['doctor']", roles_of(staff, name))


# ---- the offices and the authority ----


@story("/affairs/notice/", "/commission/notice/")
def notice(staff, route):
    texts = marks()
    return Story(*(form.fill(text=text) for form, text in zip(both(staff.office(route), route[:-1], route), texts)), *texts)


@story("/affairs/form/")
def monthly_form(staff, route):
    texts = marks()
    return Story(*(form.fill(compiled_by=text) for form, text in zip(both(staff.operators, route[:-1], route), texts)), *texts)


@story("/commission/form/")
def received_form(staff, route):
    return Story(*(form.fill(hospital=name, do="received") for form, name in zip(both(staff.officials, route[:-1], route), ["h1", "h2"])))


def new_problem_forms(users, route):
    return both(users, Page(users[0], route[:-1]).links(route + r"\S*new")[0], route)


@story("/affairs/ledger/", "/commission/ledger/")
def new_problem(staff, route):
    texts = marks()
    return Story(*(form.fill(text=text) for form, text in zip(new_problem_forms(staff.office(route), route), texts)), *texts)


@story("/affairs/ledger/", "/commission/ledger/")
def changed_problem(staff, route):
    users, texts = staff.office(route), marks()
    path = max(new_problem_forms(users, route)[0].fill(text="未告知患者").send().links(route + r"\S*x\.P[\d-]+"))
    late, first = both(users, path, route)
    return Story(late.fill(who=texts[0]), first.fill(measure=texts[1]), *texts)


@story("/affairs/ledger/", "/commission/ledger/")
def uploaded_problem(staff, route):
    texts, forms = marks(), [next(form for form in Page(user, route[:-1]).forms.values() if form.is_multipart) for user in staff.office(route)]
    return Story(*(form.fill(file=f"问题编号,问题,整改状态\n,{text},新发现\n".encode()) for form, text in zip(forms, texts)), *texts)


@story("/affairs/tables/", "/commission/tables/")
def prices(staff, route):
    forms = [next(form for form in Page(user, route[:-1]).forms.values() if "price" in form.action) for user in staff.office(route)]
    return Story(*(form.fill(file=f"项目名称,价格\n钾,{price}\n".encode()) for form, price in zip(forms, ["4.11", "7.77"])), None, "7.77")


def shown_in(user, path, having):
    return lambda: str([pair for pair in Page(user, path).form("/govern/do", having).fields if pair[0] != "revision"])


@story("/govern/do")
def member(staff, route):
    late, first = both(staff.officials, "/govern/member/h2", route, "telephone")
    return Story(late.fill(name="第二医院", do="edit"), first.fill(telephone="0700-555 0172", do="edit"), "第二医院", "0700-555 0172",
                 shown_in(staff.officials[0], "/govern/member/h2", "telephone"))


@story("/govern/do")
def standing(staff, route):
    late, first = both(staff.officials, "/govern/member/h1", route, "standing")
    return Story(late.fill(status="rectifying", deadline=ago(-30)[:10], reason="质控未达标", do="standing"), first.fill(reason="暂停一月", do="standing"),
                 "质控未达标", "suspended", text_of(staff.officials[0], "/govern/members"))


@story("/govern/do")
def access_rules(staff, route):
    late, first = both(staff.officials, "/govern/access", route, "user_required")
    return Story(late.fill(user_required="yes", do="access"), first.fill(basis_required="yes", do="access"), None, "'basis_required', 'yes'",
                 shown_in(staff.officials[0], "/govern/access", "user_required"))


@story("/govern/table")
def quality_round(staff, route):
    files = [f"医院,项目,结论\n{name},钾,不合格\n".encode() for name in ("h1", "h2")]
    forms = both(staff.officials, "/govern/quality", route)
    return Story(*(form.fill(file=file, organiser="provincial", date=ago(3)[:10]) for form, file in zip(forms, files)), look=text_of(staff.officials[0], "/govern/quality"))


def test_every_route_has_its_story():
    sources = "".join(path.read_text() for path in pathlib.Path("node/app/web").rglob("*.c"))
    routes = set(re.findall(r'\bROUTE_(?:POST|UPLOAD),\s*"(.*?)"', sources))
    assert len(re.findall(r"[{(]ROUTE_(?:POST|UPLOAD),", sources)) == len(routes), "each row of the tables has been read"
    assert routes == {*WRITES_NOTHING, *NAMES_WHAT_IT_ADDS, *(one.values[1] for one in STORIES)}


@pytest.mark.parametrize("make, route", STORIES)
def test_a_form_is_sent_twice_and_late(staff, make, route):
    told = make(staff, route)
    assert told.late.action.startswith(route) and told.first.action.startswith(route)

    def state():
        return told.look() + staff.stored()

    before = state()
    answer = told.first.send()
    once = state()
    assert once != before and (told.first_mark or "") in once, ("the form is saved", answer.text)
    told.first.send()
    assert state() == once, "a second click changes nothing"

    answer = told.late.send()
    after = state()
    assert (told.first_mark or "") in after, "the colleague's change holds"
    if told.late_mark and told.late_mark not in after:
        assert after == once and told.late_mark in html.unescape(answer.html), ("a refusal saves nothing, and keeps what was typed", answer.text)
    told.first.send()
    assert state() == after, "nor does the first form change anything when it is sent once more"
