# Tier: change
# Goal: an operator with a personal account can end every task, and her buttons end nothing else.
import collections
import html
import pathlib
import re
import urllib.parse

import pytest

from form_filling import Page
from harness import WORK
from http_node import Node
from network import ago
from nodes import run_at, until
from session import PASSWORD, Session

SOURCES = {path.relative_to("node").as_posix(): path.read_text() for path in pathlib.Path("node").rglob("*.c")}
# The files whose tasks may need a shell, and how many.  They concern disks, clocks, certificates, backups, restores, the service or config.yaml.
SHELL_TASKS = dict(
    archiver=1, files=1, alarms=8, replication_warnings=2, room=1, warnings=1, loss_warning=1, status=9, opt_out=2, clocks=2, images_door=1, receipt=1,
    backups=8, sharing=1, certificates=4, upgrade_advice=1, nightly=2, oversight=1, assumptions=1, targets=1, packs=1, sources=1)


def test_only_tasks_about_the_machine_need_a_shell():
    found = collections.Counter(pathlib.Path(path).stem for path, text in SOURCES.items() for _ in re.findall("ENDS_IN_SHELL", text))
    assert found == SHELL_TASKS


def test_the_reader_of_a_task_may_open_its_page():
    rows = [line.partition("#")[0].split() for line in pathlib.Path("tests/e2e/lib/routes.txt").read_text().splitlines()]
    roles = {row[1]: set(row[2:]) for row in rows if row and "GET" in row[0]}
    text = "".join(SOURCES.values())
    ending, showing = re.findall(r'ENDS_ON\("(.*?)"\)', text), re.findall(r'\.details\s*=\s*"(.*?)"', text)
    assert len(ending) == text.count("ENDS_ON(") > 40, "each page is written out"
    assert not [path for path in ending if ("official" if path.startswith("/govern") else "operator") not in roles.get(path, ())]
    assert not [path for path in showing if not {"operator", "auditor"} & roles.get(path, set())]


@pytest.fixture(scope="module")
def issuer(net):
    net.map_exact_names("h1")
    return Session.of_new_token(Node(net.home("h1")), "operator,auditor", "--name", "IT1")


@pytest.fixture(scope="module")
def receiver(net):
    return Session.of_new_token(Node(net.home("h2")), "operator,auditor", "--name", "IT2")


def tasks(net, name, kind):
    return [task for task in net.run(name, "todo", codes=(0, 1)) if task["kind"] == kind]


def page_of(net, user, name, kind):
    """Follow the button of a task, which shows no command."""
    (task, *_) = until(f"the task {kind} is raised", lambda: tasks(net, name, kind))
    assert f'href="{task["page"]}"' in Page(user, "/todo").html
    page = Page(user, task["page"])
    assert page.status == 200 and "huren " not in page.text, page.text
    return page


def version(patient, number, **values):
    """Potassium has an item, and the other tests have none."""
    return [patient.row(name, value, 单位="mmol/L", 项目代码=name, 报告时间=ago(0.9 - number / 10)) for name, value in values.items()]


def look_up(net, patient, physician):
    return net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--all", "--person", physician, codes=(0, 1))[0]["results"]


def notices(user, physician):
    """Her rows on the page of corrections."""
    return [row for row in Page(user, "/recalls").html.split("<tr") if f"<td>{physician}<" in row]


def tell(user, physician):
    return next(form for form in Page(user, "/recalls").forms.values() if f'"{physician}"' in str(form.fields)).send()


def test_telling_ends_the_task_but_not_the_banner(net, issuer, receiver):
    patient, physician = net.patient(), Session.of_new_token(Node(net.home("h2")), "doctor", "--name", "D11")
    net.publish("h1", version(patient, 0, 钾="4.1"))
    net.order("h2", patient, ["钾"], person="D12")
    net.order("h2", patient, ["钾"], person="D11").accept()
    net.publish("h1", version(patient, 1, 钾="4.9"))
    until("both physicians have a notice", lambda: all("<b>4.9" in "".join(notices(receiver, name)) for name in ("D11", "D12")))

    tell(receiver, "D11")
    assert "told by IT2" in notices(receiver, "D11")[0] and tasks(net, "h2", "used"), "her colleague has not been told"
    tell(receiver, "D12")
    assert not tasks(net, "h2", "used")
    listed = run_at(net.home("h2"), "recall", "list").stdout
    assert "IT2 told the physician" in listed and "marked as read" not in listed, listed
    assert "→ 4.9" in Page(physician, "/corrections").text and "已知悉" in net.order("h2", patient, ["钾"], person="D11").text

    net.publish("h1", version(patient, 2, 钾="6.9"))
    until("the critical value raises the task again", lambda: "CRITICAL" in Page(receiver, "/todo").text)
    until("both notices have the value", lambda: all("<b>6.9" in "".join(notices(receiver, name)) for name in ("D11", "D12")))
    tell(receiver, "D11"), tell(receiver, "D12")
    assert not tasks(net, "h2", "used")


def test_an_unmapped_result_has_a_notice_only_if_it_changes(net, issuer, receiver):
    patient = net.patient()

    def correct(number, **values):
        net.publish("h1", version(patient, number, **values), codes=(0, 1))
        until("the new version is compared", lambda: '"awaited"' not in net.text("h2", "--json", "recall", "list"))
        return html.unescape("".join(row for row in notices(receiver, "D21") if "<button" in row))

    net.publish("h1", version(patient, 0, 钾="4.1", 自建甲="0.35", 自建乙="7.0"), codes=(0, 1))
    assert len(look_up(net, patient, "D21")) == 3
    notice = correct(1, 钾="4.9", 自建甲="0.35", 自建乙="7.0")
    assert "<b>4.9" in notice and "自建" not in notice, notice
    tell(receiver, "D21")
    assert not tasks(net, "h2", "used")

    notice = correct(2, 钾="4.9", 自建甲="0.35", 自建乙="9.5")
    assert "<b>自建乙 9.5" in notice and patient.report()["报告单号"] in notice and "4.9" not in notice, notice
    tell(receiver, "D21")
    assert not tasks(net, "h2", "used")
    assert {result["value"] for result in look_up(net, patient, "D22") if result.get("recalled")} == {"4.9", "9.5"}


def test_a_report_with_only_unmapped_results_is_compared(net, receiver):
    patient = net.patient()
    net.publish("h1", version(patient, 0, 自建甲="0.35"), codes=(0, 1))
    look_up(net, patient, "D23")
    net.publish("h1", version(patient, 1, 自建甲="0.95"), codes=(0, 1))
    until("the notice has the new value", lambda: "<b>自建甲 0.95" in "".join(notices(receiver, "D23")))
    tell(receiver, "D23")


def test_a_notice_names_no_restricted_result(net, receiver):
    patient = net.patient()
    net.publish("h1", version(patient, 0, 自建丙="0.35"), "--hold", codes=(0, 1))
    net.run("h1", "release", "--patient", "RI:" + patient.card, "--to", "h2")
    assert [result["value"] for result in look_up(net, patient, "D24")] == ["0.35"]
    net.publish("h1", version(patient, 1, 自建丙="0.95"), "--hold", codes=(0, 1))
    notice = "".join(until("the notice arrives", lambda: notices(receiver, "D24")))
    assert "自建" not in notice and "0.35" not in notice, notice
    until("the new version is compared", lambda: '"awaited"' not in net.text("h2", "--json", "recall", "list"))
    assert "自建" not in "".join(notices(receiver, "D24"))
    tell(receiver, "D24")


def fail_round(net, item):
    failed = net.file("round.csv", f"institution,item,organiser,date,passed\nh1,{item},national,{ago(3)[:10]},no\n")
    net.run("authority", "network", "quality", failed, "--key", pathlib.Path(net.home("authority"), "li.key"))
    net.settle()


def test_noted_is_logged_and_lasts_until_more_happens(net, issuer, receiver):
    patient = net.patient()
    net.publish("h1", [patient.row(name, value, 单位="umol/L") for name, value in dict(肌酐="60", 尿酸="300").items()])
    net.order("h2", patient, ["肌酐"], person="D31").accept()
    net.order("h2", patient, ["尿酸"], person="D32").accept()
    fail_round(net, "LAB.CREA")
    page = page_of(net, receiver, "h2", "impact")
    assert "D31" in page.text and "D32" not in page.text
    page.form("/todo", "noted").press("noted").send()
    assert not tasks(net, "h2", "impact")
    found = Page(receiver, "/events").form("/events").fill(text="Noting a task").send()
    assert "Matching events: 2" in found.text and "IT2" in found.text and "impact" in found.text, found.text

    fail_round(net, "LAB.UA")
    assert "D32" in page_of(net, receiver, "h2", "impact").text


def test_a_noted_round_returns_only_for_a_new_acceptance(net, issuer, receiver):
    def note():
        page_of(net, receiver, "h2", "impact").form("/todo", "noted").press("noted").send()

    def publish_round(*rows):
        lines = "".join(f"h1,{item},national,{ago(days)[:10]},{passed}\n" for item, days, passed in rows)
        net.run("authority", "network", "quality", net.file("round.csv", "institution,item,organiser,date,passed\n" + lines),
                "--corrects", "--key", pathlib.Path(net.home("authority"), "li.key"))
        net.settle()

    def decide(item):
        [result] = net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--item", item, "--person", "D33")[0]["results"]
        return result["decisions"][0]["decided"]

    patient = net.patient()
    net.publish("h1", [patient.row(name, value, 单位="mmol/L") for name, value in dict(钠="140", 氯="100").items()])
    sodium, chloride = decide("LAB.NA"), decide("LAB.CL")
    net.run("h2", "outcome", chloride, "recognized", "--person", "D35")
    if tasks(net, "h2", "impact"):
        note()
    publish_round(("LAB.NA", 3, "no"))
    if tasks(net, "h2", "impact"):  # It is new if this story runs alone.
        note()

    net.run("h2", "outcome", sodium, "recognized", "--person", "D34")
    text = page_of(net, receiver, "h2", "impact").text
    assert "D34" in text and "D33" not in text, text
    note()

    publish_round(("LAB.CA", 3, "yes"))
    assert not tasks(net, "h2", "impact")

    # One acceptance leaves the list as another enters it, so the totals stay the same.
    publish_round(("LAB.NA", 3, "yes"), ("LAB.CL", 3, "no"))
    text = page_of(net, receiver, "h2", "impact").text
    assert "D35" in text and "D34" not in text, text
    note()

    publish_round(("LAB.CL", 3, "yes"))
    assert not tasks(net, "h2", "impact")


def test_the_task_of_a_mark_ends_with_its_last_result(net, issuer):
    patients = [net.patient() for _ in range(2)]

    def is_raised():
        return any("Triglycerides" in task["text"] for task in net.run("h1", "--lang", "en", "todo", codes=(0, 1)))

    fail_round(net, "LAB.TG")
    for patient in patients:
        net.publish("h1", [patient.row("甘油三酯", "1.4", 单位="mmol/L")], settle=False)
    for patient in patients:
        assert is_raised()
        net.publish("h1", [patient.row("甘油三酯", "1.4", 单位="mmol/L", 状态="作废")], settle=False)
    assert not is_raised()


def test_two_values_name_their_report(net, issuer):
    patient = net.patient()
    for value in "4.2", "5.0", "4.2":
        net.publish("h1", version(patient, 0, 钾=value), codes=(0, 1), settle=False)
    assert patient.report()["报告单号"] in page_of(net, issuer, "h1", "contested").text


def test_a_report_that_may_be_another_patients_is_a_task(net, issuer):
    """A version with another card waits, and is then published as a separate report, because its number is short and it corrects nothing."""
    def send(patient, **columns):
        net.publish("h1", [patient.row("钾", "4.1", 单位="mmol/L", 报告单号="7") | columns], codes=(0, 1, 2))

    first, second = net.patient(), net.patient()
    send(first, 报告时间=ago(0.9))
    send(second, 报告时间=ago(-2), 结果="4.6", 状态="已更正")
    net.run("h1", "quarantine", "drop", "--all")
    send(second, 报告时间=ago(0.8), 结果="4.6")
    assert "另一位患者" in str(look_up(net, first, "D21"))
    assert f"7 {ago(1)[:10]}" in page_of(net, issuer, "h1", "unsettled").text

    send(first, 报告时间=ago(-0.001), 状态="已更正")
    assert "另一位患者" not in str(look_up(net, first, "D21")) and not tasks(net, "h1", "unsettled")


def test_a_report_of_two_patients_is_a_task_until_it_has_moved(net, issuer):
    def send(patient, status=""):
        rows = f"报告单号,身份证号,采样时间,项目名称,结果,单位,状态\nR-TWO,{patient.card},{ago(1)},钾,4.1,mmol/L,{status}\n"
        return run_at(net.home("h1"), "--lang", "en", "import", net.file("two.csv", rows), codes=(0, 1)).stdout

    first, second = net.patient(), net.patient()
    send(first), send(second)
    assert "(2)" in tasks(net, "h1", "unsettled")[0]["text"]

    said = send(second, "已更正")
    assert "for another patient before, and is now withdrawn there" in said and "1 withdrawn" in said, said
    assert not tasks(net, "h1", "unsettled")


def test_a_retry_gives_each_reason_its_own_line(net, issuer):
    net.publish("h1", [net.patient().row("钾", "4.1", 单位="mmol/L", 身份证号="") for _ in range(2)], codes=(1, 2), settle=False)
    page = Page(issuer, "/quarantine").form("/quarantine", "retry").fill(do="retry").send()
    assert sum("has no patient identifier" in line for line in page.html.splitlines()) == 2 and "looked up" not in page.text, page.text
    net.run("h1", "quarantine", "drop", "--all")


def test_departments_are_entered_on_a_page(net, receiver):
    net.ask("h2", "lookup", net.patient(), ["钾"], department="NK7")
    form = page_of(net, receiver, "h2", "departments").form("/todo/departments")
    assert form.send().status == 422, "an empty cell is refused"
    form.fill(table=form["table"].replace("NK7,", "NK7,03")).send()
    until("the task ends", lambda: not tasks(net, "h2", "departments"))


def test_a_file_that_stays_is_named(net, issuer):
    folder, row = pathlib.Path(WORK, "watched"), net.patient().row("钾", "4.1", 单位="mmol/L")
    folder.mkdir()
    net.run("h1", "source", "add", "watched", net.file("sample.csv", ",".join(row) + "\n" + ",".join(row.values()) + "\n"), "--folder", folder, "--yes", codes=(0, 1))
    (folder / "torn.xlsx").write_bytes(b"PK\x03\x04" + bytes(range(256)))
    net.text("h1", "source", "run", "watched")
    assert "torn.xlsx" in page_of(net, issuer, "h1", "source_files").text


def test_a_refused_patient_table_changes_nothing(net, issuer):
    def publish():
        row = {**patient.row("钾", "4.1", 病历号="P000071", 单位="mmol/L"), "身份证号": ""}
        return (",".join(row) + "\n" + ",".join(row.values()) + "\n").encode()

    patient = net.patient()
    net.run("h1", "import", "--patients", net.file("patients.csv", f"病历号,身份证号,姓名\nP000071,{patient.card},{patient.name}\n"))
    net.run("h1", "source", "add", "numbered", net.file("sample.csv", publish().decode()), "--hospital-numbers", "--yes", codes=(0, 1))
    path = "/sources/of/" + b"numbered".hex()
    assert "class=alert" in Page(issuer, path).form("/sources/act", "patients").fill(do="patients", file=publish()).send().html
    assert "1 published" in Page(issuer, path).form("/sources/act", "results").fill(do="results", file=publish()).send().text


def test_a_refusal_holds_although_a_report_has_arrived(net, issuer):
    patient = net.patient()
    net.publish("h1", version(patient, 0, 钾="4.1"), settle=False)
    page = Page(issuer, "/access/patient").form("/access/patient").fill(number=patient.card).send()
    assert page.text.count(patient.name) == 2, "the page and the sheet name her"
    net.publish("h1", [patient.row("钠", "140", days=2, 单位="mmol/L")], settle=False)
    net.run("h1", "optout", "in", "--patient", "RI:" + patient.card, codes=(0, 1))
    assert "of which restricted: 2" in page.form("/access/patient", "out").fill(do="out").send().text


def test_a_carried_refusal_is_confirmed_on_the_page(net, issuer):
    wrong, right = net.patient(), net.patient()
    net.publish("h1", [wrong.row("钾", "4.1", 单位="mmol/L", 病历号="P000072")], settle=False)
    net.run("h1", "optout", "out", "--patient", "RI:" + wrong.card)
    net.run("h1", "move", "P000072", "--to", "RI:" + right.card)
    page = page_of(net, issuer, "h1", "opt_out_carried")
    assert right.card not in page.text
    page.form("/access/patient", right.card).send().form("/access/patient", "out").fill(do="out").send()
    assert not tasks(net, "h1", "opt_out_carried") and net.run("h1", "optout", "status", "--patient", "RI:" + right.card, codes=(0, 1))[0]["opted_out"]


def test_case_and_width_do_not_distinguish_staff_numbers(net, issuer):
    node = issuer.node

    def sign_in(name):
        return node.send("POST", "/login/password", urllib.parse.urlencode(dict(user=name, password=PASSWORD))).status

    first = Session.of_new_token(node, "doctor", "--name", "D100")
    assert sign_in("ｄ１００") == 303
    assert "already has an account" in Page(issuer, "/tokens").form("/tokens", "invite").fill(name="d100", role="doctor").press("invite").send().text

    # An earlier release allowed a second account.
    second, tokens = Session.of_new_token(node, "doctor", "--name", "TWIN"), pathlib.Path(node.home, "tokens")
    tokens.write_text(tokens.read_text().replace("TWIN", "d100"))
    assert [sign_in(name) for name in ("D100", "d100", "Ｄ100")] == [303, 303, 401]
    page_of(net, issuer, "h1", "account_names").form("/tokens", second.token_id).fill(revoke=second.token_id).send()
    assert not tasks(net, "h1", "account_names") and first.get("/corrections").status == 200


def test_a_physician_gets_her_corrections_however_the_his_spells_her_number(net, issuer):
    patient, physician = net.patient(), Session.of_new_token(Node(net.home("h2")), "doctor", "--name", "D31")
    net.publish("h1", version(patient, 0, 钾="4.1"))
    net.order("h2", patient, ["钾"], person="ｄ３１").accept()
    net.publish("h1", version(patient, 1, 钾="4.9"))
    until("she sees the correction", lambda: "→ 4.9" in Page(physician, "/corrections").text, 20)

    Page(physician, "/corrections").form("/corrections").send()
    assert "no unread correction" in Page(physician, "/corrections").text
    assert "已知悉" not in net.order("h2", patient, ["钾"], person="d31").text


def test_a_change_of_password_says_what_happened(net):
    user = Session.of_new_token(Node(net.home("h1")), "operator")
    form = Page(user, "/login/password").form("/login/password").fill(new="correct maple tunnel soup", again="correct maple tunnel soup")
    refused = form.fill(password="Wrong#12345").send()
    assert "was not changed" in refused.text and "Current password" in refused.text
    reply = user.send("POST", "/login/password", urllib.parse.urlencode([tuple(pair) for pair in form.fill(password=PASSWORD).fields]))
    assert reply.status == 303, reply.text
    user.cookie = next(one for one in reply.headers.get_all("Set-Cookie") if one.startswith("huren")).split(";")[0]
    assert "Your password is changed" in Page(user, reply).text


def test_a_shared_token_ends_a_task_too(net, issuer):
    patient, shared = net.patient(), Session.of_shared_token(Node(net.home("h2")), "operator")
    net.publish("h1", version(patient, 0, 钾="4.1"))
    net.order("h2", patient, ["钾"], person="D41").accept()
    net.publish("h1", version(patient, 1, 钾="4.9"))
    until("the notice arrives", lambda: "<b>4.9" in "".join(notices(shared, "D41")))
    tell(shared, "D41")
    assert "told by token:" in notices(shared, "D41")[0]


def test_a_cancelled_list_shows_its_changes(net):
    """test_authority_waiting.py has a real cancellation.  Here the copy is put in its place."""
    home = pathlib.Path(net.home("authority"))
    source, copy = home / "cancelled.yaml", home / f"cancelled-members-{net.network('h1')['network']}_7"
    source.write_text((home / "members.yaml").read_text().replace("joins/h2.join", "joins/h2.join\n    name: 第二<b>医院"))
    net.run("authority", "charter", "build", "members", source, "--version", "7", "-o", copy)
    net.stop("authority")
    net.configure("authority", "http: 127.0.0.1:0")
    net.start("authority")

    page = page_of(net, Session.of_new_token(Node(str(home)), "operator"), "authority", "cancelled_members")
    assert "version 1 to 7" in page.text and "Hospital 2 -> 第二<b>医院" in page.text and "第二<b>" not in page.html and "Hospital 1" not in page.text, page.text
    page.form("/todo/cancelled").send()
    assert not tasks(net, "authority", "cancelled_members")


def test_a_dropped_correction_is_a_task_after_a_day(net, issuer, clock):
    patient = net.patient()
    net.publish("h1", version(patient, 0, 钾="4.1"), settle=False)
    net.publish("h1", [patient.row("钾", "4.9", 单位="mmol/L", 项目代码="钾", 报告时间=ago(-9), 状态="已更正")], codes=(1, 2), settle=False)
    net.run("h1", "quarantine", "drop", "--all")
    assert not tasks(net, "h1", "unsettled")

    net.stop("h1")
    clock.advance(days=1, minutes=1)
    assert "(1)" in tasks(net, "h1", "unsettled")[0]["text"]
