"""The stories of test_forms.py.  Each fills in the same form for two users, from the served pages."""
import collections
import functools
import itertools
import pathlib
import re

import pytest

from form_filling import Page
from harness import WORK
from http_node import Node
from network import ago
from nodes import until
from session import Session

STORIES, SERIALS = [], itertools.count(1)
# `late` is sent after `first`.  A mark is a text that its form stores, and `look` returns what a page shows of the object.
# With `says`, the late form must be refused in these words.
Story = collections.namedtuple("Story", "late first late_mark first_mark look says", defaults=[None, None, str, None])


def registered_in(table, *routes):
    def register(function):
        table.extend(pytest.param(function, route, id=f"{function.__name__}{route}") for route in routes)
        return function
    return register


story = functools.partial(registered_in, STORIES)


class Staff:
    """Two users of each kind."""

    def __init__(self, net):
        self.net, self.host, authority = net, Node(net.home("h1")), Node(net.home("authority"))
        self.operators = [Session.of_new_token(self.host, "operator,affairs", "--name", f"IT{n}") for n in range(2)]
        self.clerks = [Session.of_new_token(self.host, "doctor,operator", "--member", "h3", "--name", f"C{n}") for n in range(2)]
        self.officials = [Session.of_new_token(authority, "official,commission", "--name", f"O{n}") for n in range(2)]
        self.doctors = [Session.of_new_token(self.host, "doctor", "--name", "D1") for _ in range(2)]
        self.sent, self.reversed = set(), set()
        for user in self.everybody():
            user.pages = []

    def everybody(self):
        return self.operators + self.clerks + self.officials + self.doctors

    def office(self, route):
        return self.operators if route.startswith("/affairs") else self.officials

    def stored(self):
        """The files that forms write, without the times of writing, and the size of the log of reports."""
        patterns = "codemap.csv departments.csv *confirm* sources.json tokens affairs-*.json commission-*.json drafts/*.members drafts/*.policy drafts/*.quality drafts/*.root invitations/*".split()
        files = [path for home in ("h1", "authority") for pattern in patterns for path in sorted(pathlib.Path(self.net.home(home)).glob(pattern))]
        text = "".join(path.read_text(errors="replace") for path in files)
        return re.sub(r'"revisions": {[^}]*}|"(revision|received|changed)": ?\d+|issued_at \d+', "", text) + str([log["size"] for log in self.net.network("h1")["logs"] if "/h1/pub" in log["origin"]])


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


def typed_report(staff):
    patient = named_patient(staff)
    Page(staff.clerks[0], "/today").form("/today/type").fill(patient=patient.name, number=patient.card, **{"LAB.K": "4.1"}).send()
    return report_of(staff, patient.name)


@story("/today/act")
def publishing(staff, route):
    typed_report(staff)
    return Story(*(form.press("publish") for form in both(staff.clerks, "/today", route, "publish")))


@story("/today/act")
def withdrawal(staff, route):
    """The colleague's report does not come back with the late form."""
    path = typed_report(staff)
    Page(staff.clerks[0], "/today").form(route, "publish").press("publish").send()
    late, first = both(staff.clerks, path, route)
    return Story(late.press("remove"), first.press("misfiled"), look=text_of(staff.clerks[0], "/today"), says="Somebody else has changed this")


# ---- sources and codes ----


def new_source(staff, name=None, sample=None):
    name, sample = name or f"s{next(SERIALS)}", sample or table(staff.net.patient(), 钾="4.1").decode()
    staff.net.run("h1", "source", "add", name, staff.net.file("sample.csv", sample), "--yes", codes=(0, 1))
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


@story("/sources/draft")
def two_tabs_of_one_preview(staff, route):
    user = staff.operators[0]
    reopened(user, new_source(staff)[1]).form("/sources/sample").fill(file=table(staff.net.patient(), 钾="4.1")).send()
    late, first = both([user, user], route, route, "confirm")
    return Story(late.fill(do="next"), first.fill(do=next(value for _, value in first.buttons if value not in ("next", "confirm"))),
                 look=lambda: Page(user, route).form(route)["revision"], says="out of date")


@story("/sources/act")
def removed_sources(staff, route):
    return Story(*(Page(user, new_source(staff)[1]).form(route, "remove").fill(do="remove") for user in staff.operators))


@story("/sources/act")
def token_of_a_source(staff, route):
    return Story(*(form.fill(do="token") for form in both(staff.operators, new_source(staff)[1], route, "token")))


def source_with_old_files(staff):
    """The page of a source that was fed before its column of secrecy was confirmed."""
    name, row = f"s{next(SERIALS)}", staff.net.patient().row("钾", "4.1", 单位="mmol/L", BMBZ="0")
    sample = staff.net.file("sample.csv", f"{','.join(row)}\n{','.join(row.values())}\n")
    staff.net.run("h1", "source", "add", name, sample, "--yes", codes=(0, 1))
    staff.net.run("h1", "import", "--sender", name, sample, codes=(0, 1))
    staff.net.run("h1", "source", "add", name, "--column", "BMBZ=held", "--yes")
    return "/sources/of/" + name.encode().hex()


@story("/sources/act")
def dismissed_tasks_about_old_files(staff, route):
    paths = [source_with_old_files(staff) for _ in staff.operators]
    forms = [Page(user, path).form(route, "dismiss").fill(do="dismiss") for user, path in zip(staff.operators, paths)]
    return Story(*forms, look=lambda: str("There are no such files" in Page(staff.operators[0], paths[1]).text))


@story("/sources/act", "/setup/results")
def uploaded_results(staff, route):
    path = new_source(staff)[1] if route == "/sources/act" else "/setup"
    forms = both(staff.operators, path, route, "results" if route == "/sources/act" else "")
    return Story(*(form.fill(do="results", file=table(staff.net.patient(), 钾="4.1")) for form in forms))


@story("/setup/patients", "/sources/act")
def uploaded_patients(staff, route):
    patients, options = [staff.net.patient() for _ in range(2)], []
    rows = [one.row("钾", "4.1", 身份证号="", 病历号=f"P0000{one.serial}", 单位="mmol/L") for one in patients]
    if route == "/sources/act":
        name, sample = f"s{next(SERIALS)}", "\n".join(",".join(map(str, line)) for line in [rows[0], rows[0].values()])
        staff.net.run("h1", "source", "add", name, staff.net.file("sample.csv", sample + "\n"), "--yes", codes=(0, 1))
        options, forms = ["--sender", name], [form.fill(do="patients") for form in both(staff.operators, "/sources/of/" + name.encode().hex(), route, "patients")]
    else:
        forms = both(staff.operators, "/setup", route)
    staff.net.publish("h1", rows, *options, codes=(0, 1), settle=False)
    files = [f"病历号,身份证号,姓名\nP0000{one.serial},{one.card},{one.name}\n".encode() for one in patients]

    def retried():
        """The daemon would publish the waiting results at a time of its own."""
        staff.net.run("h1", "import", "--retry", codes=(0, 1))
        return ""

    return Story(*(form.fill(file=file) for form, file in zip(forms, files)), look=retried)


def unmapped_codes(staff):
    codes = marks()
    staff.net.publish("h1", [staff.net.patient().row("自建" + code, "5.2", 项目代码=code, 单位="mmol/L") for code in codes], codes=(0, 1), settle=False)
    return codes


def asked_words(staff):
    """Two words in the names of examinations that nobody knows, and the users' forms that ask about them."""
    words = ["".join(chr(0x9f00 + next(SERIALS)) for _ in range(2)) for _ in range(2)]
    staff.net.publish("h1", [staff.net.patient().examination(f"胸部CT{word}", "未见异常") for word in words], codes=(0, 1), settle=False)
    return words, both(staff.operators, "/codes", "/codes", "item0")


def explained(form, word, meaning):
    row = next(field.removeprefix("local_code") for field, value in form.fields if value == word and field.startswith("local_code"))
    return form.fill(**{"item" + row: meaning, "yes" + row: "1"})


@story("/codes")
def two_words(staff, route):
    words, forms = asked_words(staff)
    return Story(*(explained(form, word, "平扫") for form, word in zip(forms, words)), *(f'"{word}","平扫"' for word in words))


@story("/codes")
def one_word(staff, route):
    (word, _), (late, first) = asked_words(staff)
    return Story(explained(late, word, "三维重建"), explained(first, word, "增强"), "三维重建", "增强", says='is now "增强"')


@story("/codes")
def exact_names(staff, route):
    config = pathlib.Path(staff.net.home("h1"), "config.yaml")
    automatic, code = config.read_text(), marks()[0]
    config.write_text(automatic.replace("\nmap: exact", ""))
    staff.net.publish("h1", [staff.net.patient().row("尿酸", "300", 项目代码=code, 单位="umol/L")], codes=(0, 1), settle=False)
    config.write_text(automatic)
    return Story(*(form.press("exact") for form in both(staff.operators, route, route, "exact")), None, code)


@story("/quarantine")
def applied_mappings(staff, route):
    staff.net.run("h1", "map", unmapped_codes(staff)[0], "LAB.GLU")
    return Story(*(form.fill(do="retry") for form in both(staff.operators, route, route, "retry")))


@story("/todo/mappings")
def applied_change(staff, route):
    code = marks()[0]
    staff.net.run("h1", "map", code, "LAB.GLU", "--retry", codes=(0, 1))
    staff.net.publish("h1", [staff.net.patient().row("自建" + code, "5.2", 项目代码=code, 单位="mmol/L")], codes=(0, 1), settle=False)
    staff.net.run("h1", "map", code, "LAB.UREA")
    return Story(*(form.press("do") for form in both(staff.operators, route, route)), says="has ended or changed")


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
    return Story(answered(late, name, "葡萄糖+尿素"), answered(first, name, "肌酐+钠"), "葡萄糖+尿素", "肌酐+钠", says='is now "肌酐+钠"')


@story("/dictionary")
def category_of_orders(staff, route):
    """The late answer would make a test of what the colleague has just ruled out."""
    (name, _), (late, first) = open_orders(staff, "其他")
    return Story(answered(late, name, "葡萄糖+尿素"), first.press("category"), "葡萄糖+尿素", '"-"', says='is now "-"')


# ---- tasks ----


@story("/todo")
def noted_task(staff, route):
    net, patient = staff.net, staff.net.patient()
    net.publish("h2", [patient.row("肌酐", "60", 互认项目代码="LAB.CREA", 单位="umol/L")])
    net.order("h1", patient, ["肌酐"]).accept()
    failed = net.file("round.csv", f"institution,item,organiser,date,passed\nh2,LAB.CREA,national,{ago(3)[:10]},no\n")
    net.run("authority", "network", "quality", failed, "--key", pathlib.Path(net.home("authority"), "li.key"))
    until("the task is raised", lambda: "name=noted" in Page(staff.operators[0], "/todo/decisions").html)
    return Story(*(form.press("noted") for form in both(staff.operators, "/todo/decisions", route)),
                 look=text_of(staff.operators[0], "/todo/decisions"), says="Nothing was changed")


def task_form(user, route):
    """The first form on a task's page, once the task is raised."""
    until(f"{route} has a task", lambda: "name=task" in Page(user, route).html)
    return Page(user, route).form(route)


def task_story(users, route, late, first):
    forms = [task_form(user, route).fill(**typed) for user, typed in zip(users, [late, first])]
    return Story(*forms, look=text_of(users[0], route), says="Nothing was changed")


def outside_laboratory(staff):
    name = marks()[0]
    staff.net.publish("h1", [staff.net.patient().row("钾", "4.1", 单位="mmol/L", 检测机构=name + "检验所")], settle=False)
    return name


@story("/todo/answers")
def answered_question(staff, route):
    outside_laboratory(staff)
    return task_story(staff.operators, route, dict(answer="own"), dict(answer="outside"))


def exceed_limit(staff, token):
    for _ in range(3):
        reply = staff.host.send("POST", "/api/v1/lookup", dict(patient="RI:" + staff.net.patient().card, items=["LAB.K"], person="D1"), token["token"])
    assert reply.status == 429


@story("/todo/limits")
def raised_limit(staff, route):
    exceed_limit(staff, staff.host.token("integration", "--patients", "1", "--name", marks()[0]))
    return task_story(staff.operators, route, dict(patients="50"), dict(patients="90"))


@story("/todo/departments")
def table_of_departments(staff, route):
    codes = marks()
    return Story(*(form.fill(table=f"code,department\n{code},03\n") for form, code in zip(both(staff.operators, route, route), codes)), *codes)


@story("/todo/cancelled")
def cancelled_members(staff, route):
    pathlib.Path(staff.net.home("authority"), f"cancelled-members-{staff.net.network('h1')['network']}_7").touch()
    operator = Session.of_new_token(Node(staff.net.home("authority")), "operator")
    return task_story([operator, operator], route, {}, {})


@story("/todo/contradictions")
def ended_alarm(staff, route):
    net, authority = staff.net, pathlib.Path(staff.net.home("authority"))
    (authority / "other.yaml").write_text(re.sub(r"(?m)^valid_days: .*", "valid_days: 99", (authority / "members.yaml").read_text()))
    net.run("authority", "charter", "build", "members", authority / "other.yaml", "-o", authority / "other.charter")
    net.run("authority", "charter", "sign", authority / "other.charter", "--key", authority / "li.key", "--again")
    net.run("h1", "charter", "adopt", authority / "other.charter", codes=(1,))
    return task_story(staff.operators, route, *(dict(reason=reason, close="1") for reason in marks()))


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


@story("/access/patient")
def allowed_sharing(staff, route):
    patient = staff.net.patient()
    staff.net.publish("h1", [patient.row("钾", "4.1", 单位="mmol/L")], settle=False)
    staff.net.run("h1", "optout", "out", "--patient", "RI:" + patient.card)
    return Story(*(form.fill(number=patient.card).send().form(route, "in").fill(do="in") for form in both(staff.operators, route, route)))


def forms_of_grants(staff):
    """Both users' forms for one restricted report, and a view of the grants."""
    patient = staff.net.patient()
    staff.net.publish("h1", [patient.row("钾", "4.1", 单位="mmol/L")], "--hold", settle=False)
    pages = [form.fill(number=patient.card).send() for form in both(staff.operators, "/access/patient", "/access/patient")]
    forms = [page.form("/access/patient/grant") for page in pages]
    return patient, [form.fill(**dict(form.boxes)) for form in forms], lambda: staff.net.text("h1", "release", "--list")


@story("/access/patient/grant")
def two_grants(staff, route):
    _, (late, first), look = forms_of_grants(staff)
    return Story(late.fill(to="h3"), first.fill(to="h2"), "to h3", "to h2", look)


def revocations(staff, patient):
    return [search.fill(number=patient.card).send().form("/access/patient/revoke") for search in both(staff.operators, "/access/patient", "/access/patient")]


@story("/access/patient/revoke")
def revoked_grant(staff, route):
    patient, (form, _), look = forms_of_grants(staff)
    form.fill(to="h2").send()
    return Story(*revocations(staff, patient), look=look)


def questions_about_an_opt_out(staff, route):
    patient, _, look = forms_of_grants(staff)
    staff.net.run("h1", "optout", "out", "--patient", "RI:" + patient.card)
    forms = [search.fill(number=patient.card).send().form(route) for search in both(staff.operators, "/access/patient", "/access/patient")]
    return patient, [form.fill(**dict(form.boxes), to="h2").send().form(route).press("despite_opt_out") for form in forms], look


@story("/access/patient/grant")
def grant_despite_an_opt_out(staff, route):
    _, forms, look = questions_about_an_opt_out(staff, route)
    return Story(*forms, look=look)


@story("/doubts")
def confirmed_result(staff, route):
    net, patient = staff.net, staff.net.patient()
    net.publish("h1", [patient.row("钾", "4.1", 单位="mmol/L")])
    decision = net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--item", "LAB.K", "--person", "D1", codes=(0, 1))[0]["results"][0]["decisions"][0]["decided"]
    net.run("h2", "doubt", decision, "value")
    until("the dispute arrives", lambda: "name=doubt" in Page(staff.operators[0], route).html)
    notes = marks()
    return Story(*(form.fill(note=note) for form, note in zip(both(staff.operators, route, route), notes)), None, notes[1], lambda: net.text("h1", "--json", "doubt", "list"))


@story("/corrections", "/recalls")
def read_notice(staff, route):
    users = staff.operators if route == "/recalls" else staff.doctors
    net, patient = staff.net, staff.net.patient()
    net.publish("h2", [patient.row("钾", "4.1", 互认项目代码="LAB.K", 单位="mmol/L")])
    net.order("h1", patient, ["钾"]).accept()
    net.publish("h2", [patient.row("钾", "4.6", 互认项目代码="LAB.K", 单位="mmol/L", 状态="corrected")])
    until("the new value arrives", lambda: "→ 4.6" in Page(users[0], route).text and "name=seen" in Page(users[0], route).html)
    return Story(*both(users, route, route, "seen"), look=lambda: net.text("h1", "--json", "recall", "list"), says="Nothing was recorded")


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
    return Story(late, first, None, "['doctor']", roles_of(staff, name), f"Change the roles of this person? {name} Role Expires Until now Physician")


@story("/tokens")
def invited_people(staff, route):
    names = marks()
    return Story(*(form.fill(name=name, role="doctor").press("invite") for form, name in zip(both(staff.operators, route, route, "invite"), names)), *names)


def token_buttons(staff, late, first):
    name = marks()[0]
    Page(staff.operators[0], "/tokens").form("/tokens", "invite").fill(name=name, role="doctor", days="30").press("invite").send()
    token, = [token["id"] for token in staff.host.run("token", "list") if token["name"] == name]
    forms = both(staff.operators, "/tokens", "/tokens", token)
    return Story(*(form.fill(**{button: token}) for form, button in zip(forms, [late, first])), says="nothing was changed")


@story("/tokens")
def revoked_token(staff, route):
    return token_buttons(staff, "again", "revoke")


@story("/tokens")
def extended_token(staff, route):
    return token_buttons(staff, "extend", "extend")


@story("/tokens")
def invited_physicians(staff, route):
    names = marks()
    upload = next(form for form in Page(staff.operators[0], "/affairs/tables").forms.values() if "physician" in form.action)
    upload.fill(file=("工号,姓名\n" + "".join(f"{name},医师\n" for name in names)).encode()).send()
    return Story(*(form.fill(staff=name).press("physicians") for form, name in zip(both(staff.operators, route, route, "physicians"), names)), *names)


# ---- the offices and the authority ----


@story("/affairs/notice/", "/commission/notice/")
def notice(staff, route):
    """The notice is saved before, because a form without a revision counts as one of an empty document."""
    texts = marks()
    Page(staff.office(route)[0], route[:-1]).form(route).fill(text="初稿").send()
    return Story(*(form.fill(text=text) for form, text in zip(both(staff.office(route), route[:-1], route), texts)), *texts)


@story("/affairs/cases/")
def signed_repeat(staff, route):
    net, patient, signers = staff.net, staff.net.patient(), marks()
    net.publish("h2", [patient.row("钾", "4.1", 互认项目代码="LAB.K", 单位="mmol/L")])
    net.order("h1", patient, ["钾"]).confirm(choice0="repeat", code0="NEG.EMERGENCY", title="")

    def counted():
        net.run("h1", "figures", "--update", codes=(0, 1))
        return Page(staff.operators[0], "/affairs/form/" + ago(0)[:7]).links(route + r"\S*/u\.2")

    def logged():
        return str([log["size"] for log in net.network("h1")["logs"] if "/h1/exch" in log["origin"]])

    net.settle()
    forms = both(staff.operators, until("the repeat is counted", counted)[0], route, "signer")
    return Story(*(form.fill(decision=form.boxes[0][1], signer=signer, title="chief") for form, signer in zip(forms, signers)),
                 look=logged, says=f"A signature of {signers[0]} was not recorded: {signers[1]} has signed")


@story("/affairs/form/")
def monthly_form(staff, route):
    texts = marks()
    Page(staff.operators[0], route[:-1]).form(route).fill(remark="初稿").send()
    late, first = (form.fill(compiled_by=text) for form, text in zip(both(staff.operators, route[:-1], route), texts))
    return Story(late.press("then"), first, *texts, says=f'Compiled by was "", and is now "{texts[1]}"')


@story("/commission/form/")
def received_form(staff, route):
    return Story(*(form.fill(hospital=name, do="received") for form, name in zip(both(staff.officials, route[:-1], route), ["h1", "h2"])))


@story("/commission/form/")
def awaited_form(staff, route):
    for name in "h1", "h2":
        Page(staff.officials[0], route[:-1]).form(route).fill(hospital=name, do="received").send()
    return Story(*(form.fill(hospital=name, do="undo") for form, name in zip(both(staff.officials, route[:-1], route), ["h1", "h2"])),
                 look=text_of(staff.officials[0], route[:-1]))


@story("/commission/form/")
def form_received_meanwhile(staff, route):
    Page(staff.officials[0], route[:-1]).form(route).fill(hospital="h1", do="undo").send()
    late, first = (form.fill(hospital="h1", do=action) for form, action in zip(both(staff.officials, route[:-1], route), ["undo", "received"]))
    return Story(late, first, look=text_of(staff.officials[0], route[:-1]), says="Somebody else has changed this")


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
    return Story(*(form.fill(file=f"项目名称,价格\n钾,{price}\n".encode()) for form, price in zip(forms, ["4.11", "7.77"])), None, "7.77", says="Changed meanwhile: The table's rows")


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


def discard_drafts(staff):
    while drafts := [form for form in Page(staff.officials[0], "/govern/documents").forms.values() if ["do", "discard"] in form.buttons]:
        drafts[0].fill(do="discard").send()


def drafting(staff, path, action, **fields):
    """Both officials press one button that begins a draft."""
    discard_drafts(staff)
    forms = [form.fill(do=action, **fields) for form in both(staff.officials, path, "/govern/do", action)]
    return Story(*forms, look=text_of(staff.officials[0], "/govern/documents"))


@story("/govern/do")
def renewal(staff, route):
    return drafting(staff, "/govern/documents", "renew")


@story("/govern/do")
def shared_key(staff, route):
    return drafting(staff, "/govern/documents", "epoch")


@story("/govern/do")
def removed_member(staff, route):
    return drafting(staff, "/govern/member/h2", "remove")


@story("/govern/do")
def new_clinic(staff, route):
    return drafting(staff, "/govern/clinic", "add", subject="h9", name="第九卫生院", host="h1")


@story("/govern/do")
def restored_log(staff, route):
    return drafting(staff, "/govern/members", "link", subject=staff.net.network("h1")["logs"][0]["origin"].split("/")[0] + "/h2/exch/0000002a")


@story("/govern/do")
def removed_official(staff, route):
    new_official(staff, route).first.send()
    return Story(*(form.fill(do="signers") for form in both(staff.officials, "/govern/signer/successor", route, "successor")), look=text_of(staff.officials[0], "/govern/documents"))


@story("/govern/table")
def list_of_the_consortium(staff, route):
    discard_drafts(staff)
    return Story(*(form.fill(territory="140201", mark="互认", citation="卫发〔2026〕1号", limit="7d").press("start").send().form(route, "new_items").press("new_items")
                   for form in both(staff.officials, "/govern/items", route, "start")))


@story("/govern/do")
def new_official(staff, route):
    return drafting(staff, "/govern/signer/li", "successor", subject="", successor="successor", passphrase="a long passphrase 42", repeated="a long passphrase 42")


@story("/govern/do")
def discarded_draft(staff, route):
    """The late form names a draft that is gone."""
    drafting(staff, "/govern/documents", "renew").first.send()
    return Story(*(form.fill(do="discard") for form in both(staff.officials, "/govern/documents", route, "discard")))


@story("/govern/do")
def signed_draft(staff, route):
    drafting(staff, "/govern/documents", "epoch").first.send()
    key = pathlib.Path(staff.net.home("authority"), "li.key").read_bytes()
    late, first = (Page(user, "/govern/documents").form(route, action).fill(do=action) for user, action in zip(staff.officials, ["merge", "sign"]))
    return Story(late.fill(file=pathlib.Path(staff.net.home("authority"), "members-1.charter").read_bytes()), first.fill(key=key), look=text_of(staff.officials[0], "/govern/documents"))


def admissions(staff, action, **fields):
    """Both officials press the same button about one applicant."""
    forms = both(staff.officials, "/govern", "/govern/do", action)
    return Story(*(form.fill(do=action, **fields) for form in forms), look=text_of(staff.officials[0], "/govern"))


@story("/govern/do")
def invited_hospital(staff, route):
    staff.applicant = f"h{next(SERIALS) + 10}"
    return admissions(staff, "invite", name=staff.applicant + "医院", institution=staff.applicant, level="primary", telephone="0700-555 0172")


@story("/govern/do")
def withdrawn_invitation(staff, route):
    invited_hospital(staff, route).first.send()
    return admissions(staff, "refuse")


@story("/govern/do")
def received_request(staff, route):
    invited_hospital(staff, route).first.send()
    request, invitation = pathlib.Path(WORK, staff.applicant + ".request"), staff.net.file("invitation", staff.officials[0].get("/govern/invitation/" + staff.applicant).text)
    staff.fingerprint = staff.net.run(staff.applicant, "join", invitation, "--offline", "--no-service", "--request", request, codes=(0, 1))[0]["fingerprint"]
    return admissions(staff, "receive", file=request.read_bytes())


@story("/govern/do")
def approved_request(staff, route):
    """This story and the next two continue the last one."""
    told, notes = admissions(staff, "approve", heard=staff.fingerprint[-4:]), marks()
    return Story(told.late.fill(note=notes[0]), told.first.fill(note=notes[1]), None, notes[1])


@story("/govern/do")
def admitted_hospital(staff, route):
    discard_drafts(staff)
    return admissions(staff, "admit", key=pathlib.Path(staff.net.home("authority"), "li.key").read_bytes())


@story("/govern/do")
def published_admission(staff, route):
    return admissions(staff, "publish")


# ---- the USB drive ----


def piece(user, offset, content):
    """What the page's script sends."""
    form = Page(user, "/drive").form("/drive/read")
    form.action, form.is_multipart = "/drive/piece", True
    return form.fill(number="0", offset=str(offset), piece=content)


def staged(staff, side):
    return sorted(pathlib.Path(staff.net.home("h1")).glob(f"drive/*.{side}/*"))


@story("/drive/piece")
def pieces_of_two_drives(staff, route):
    texts = marks()
    for user in staff.operators:
        piece(user, 0, b"head").send()
    return Story(*(piece(user, 4, text.encode()) for user, text in zip(staff.operators, texts)), *texts, lambda: str([path.read_bytes() for path in staged(staff, "in")]))


@story("/drive/write")
def two_drives_written(staff, route):
    late, first = (user.token_id for user in staff.operators)
    return Story(*both(staff.operators, "/drive", route), late + ".out", first + ".out", lambda: str(staged(staff, "out")))


def crawl(user):
    """Fetch the pages that links lead to, and of those that differ only in what they name, one."""
    def kind(path):
        return re.sub(r"/(?:[a-z]\.[^/]*|[^/]*\d[^/]*)", "", path)

    waiting, kinds = ["/"] + [path for page in user.pages for path in page.links(r"/[^\"# >]*")], set()
    for path in waiting:
        is_page = not re.search(r"^/(help|en$|zh$|root/|drive/file|govern/(draft|invitation)/)|\b(xlsx|csv|html|css|svg|crt|workbook|template|certificate)$", path)
        if is_page and kind(path) not in kinds:
            kinds.add(kind(path))
            waiting += Page(user, path).links(r"/[^\"# >]*")


@story("/drive/read")
def one_drive_read_by_both(staff, route):
    """Only the drive brings what h2 published while h1 was down.  This story comes last, because the other nodes stay down.
    Before that, the users visit their other pages."""
    net, file = staff.net, pathlib.Path(WORK, "h2.hrb")
    for user in staff.operators[0], staff.clerks[0], staff.officials[0]:
        crawl(user)
    tokens = [user.token for user in staff.operators]
    net.stop("h1")
    net.publish("h2", [net.patient().row("钾", "4.1", 互认项目代码="LAB.K", 单位="mmol/L")], settle=False)
    net.stop("h2", "authority", "regulator")
    net.run("h2", "bundle", "create", "--for", "h1", "-o", file)
    net.start("h1")
    users = [Session(Node(net.home("h1")), token) for token in tokens]
    for user in users:
        piece(user, 0, file.read_bytes()).send()
    return Story(*(form.fill(file=f"{file.stat().st_size} {file.name}") for form in both(users, "/drive", route)),
                 look=lambda: str([log["size"] for log in net.network("h1")["logs"] if "/h2/pub" in log["origin"]]))
