# Tier: change
# Goal: at a terminal of 80 columns, a command says what happened, keeps every warning and secret, and advises what works.
# Method: the commands run in a pseudo-terminal, in both languages, and the stories run the commands that they advise.
import json
import os
import pathlib
import pty
import re
import shlex
import subprocess
import termios
import time
import unicodedata

import pytest

from harness import HUREN
from http_node import Node
from network import Network, ago
from nodes import free_port, run_at, run_command, until

QUESTION = r"[?？].*\[|\[\]"


@pytest.fixture(scope="module")
def net(work):
    return Network(work, 3)


def terminal(home, *words, language="en", typed="\n" * 12):
    """Return what a terminal of 80 columns shows to a user who types ahead."""
    ours, theirs = pty.openpty()
    termios.tcsetwinsize(theirs, (24, 80))
    modes = termios.tcgetattr(theirs)
    modes[3] &= ~termios.ECHO
    termios.tcsetattr(theirs, termios.TCSANOW, modes)
    os.write(ours, typed.encode())
    process = subprocess.Popen([HUREN, "--home", home, "--lang", language, *words], stdin=theirs, stdout=theirs, stderr=theirs)
    os.close(theirs)

    shown = b""
    try:
        while more := os.read(ours, 4096):
            shown += more
    except OSError:  # The command has ended.
        os.close(ours)
    process.wait()
    text = re.sub(r".*\r(\x1b\[K)?", "", shown.decode().replace("\r\n", "\n"))  # A progress line erases itself.
    print(text)
    return text


def fitting(text):
    """Check the width, which only a command, a path or a question may exceed, and return the text as one line."""
    for line in text.splitlines():
        assert sum(1 + (unicodedata.east_asian_width(c) in "WF") for c in line) <= 80 or re.search(r"^ *huren |/\S{30}|" + QUESTION, line), line
    return " ".join(text.split())


def founding(folder, *more):
    hospitals = pathlib.Path(folder, "list.csv")
    hospitals.write_text("institution,name,level,ownership\neast,East Hospital,tertiary,public\nwest,West Hospital,secondary,public\nnorth,North Hospital,,\n")
    return ["network", "create", "--name", "East Hospital", "--institution", "east", "--region", "420581", "--hospitals", hospitals, "--out", folder, "--no-service", *more]


# ---- founding and joining ----


def test_roles_are_separated_by_commas(net, folder):
    for code, roles in enumerate(["auditor,witness", "auditor, witness", "auditor;witness"], 420581900):
        net.run("authority", "network", "invite", code, "--name", f"Office {code}", "--roles", roles, "--out", folder)
    net.run("authority", "network", "invite", "420581909", "--name", "Court", "--roles", "auditor,king", "--out", folder, codes=(2,))
    assert "'king'" in net.last.stderr


@pytest.mark.parametrize("options", [["--auditor"], []])
def test_a_hospital_that_audits_gets_a_task_after_the_upgrade(folder, old, options):
    home = f"{folder}/node"
    run_command([old, "--home", home, *founding(folder, "--no-passphrase", "--offline", *options)], (0,))
    assert ("hospital_audits" in run_at(home, "--json", "todo").stdout) == bool(options)


@pytest.mark.parametrize("language, warnings, routine", [
    ("en", ["The network has no auditor", "Until there are four", "without a telephone number: 2", "Keep a copy in a safe"], "Officials: 1"),
    ("zh", ["没有审计机构", "电话", "保险柜"], "hubei-2023")])
def test_founding_keeps_its_warnings_and_secrets(folder, language, warnings, routine):
    home, words = f"{folder}/node", founding(folder, "--no-passphrase", "--listen", f"tcp://127.0.0.1:{free_port()}")
    whole = terminal(home, *words, "--dry-run", language=language)
    assert routine in whole and "West Hospital" in whole

    said = fitting(terminal(home, *words, language=language))
    assert routine not in said and "West Hospital" not in said
    assert "North Hospital" in said, "a warning concerns this row"
    for wanted in *warnings, "official.key", "recovery.key", f"huren --home {home} serve":
        assert wanted in said
    assert re.search(r"\b\w{5}(-\w{5}){5}\b", said), "the spare key's passphrase"
    assert re.search(r"\b[0-9a-f]{4}(-[0-9a-f]{4}){4}\b", said), "the operator's invitation"
    assert "420581:county_group" in run_at(home, "charter", "show", "members").stdout.replace(" (", ":"), "the authority's row got the answer too"
    assert "auditor" not in run_at(home, "charter", "show", "members").stdout


@pytest.mark.parametrize("option, value", [("--listen", "127.0.0.1:7411"), ("--advertise", "east:7411"), ("--http", "8420"), ("--http", "http://127.0.0.1:8420"),
                                           ("--alarm", "nobody"), ("--backup", "/absent/disk"), ("--passphrase-file", "/absent/file")])
def test_founding_refuses_an_option_before_any_question(folder, option, value):
    listen = [] if option == "--listen" else ["--listen", f"tcp://127.0.0.1:{free_port()}"]
    said = terminal(f"{folder}/node", *founding(folder, *listen, option, value))
    assert said.startswith("huren: network create: ") and not re.search(QUESTION, said)
    assert not os.path.exists(f"{folder}/node")


@pytest.mark.parametrize("address", ["[::1]:8420", "*:8420"])
def test_founding_writes_any_address_so_that_it_can_be_read(folder, address):
    run_at(f"{folder}/node", *founding(folder, "--no-passphrase", "--offline", "--http", address), codes=(0,))
    assert f'\nhttp: "{address}"\n' in pathlib.Path(folder, "node/config.yaml").read_text()


def test_other_commands_refuse_an_option_before_any_question(net, folder):
    home = f"{folder}/node"
    run_at(home, *founding(folder, "--no-passphrase", "--offline"), codes=(0,))
    province = f"{folder}/province"
    run_at(province, "network", "create", "--name", "Province", "--region", "420000", "--offline", "--no-passphrase", "--no-service", "--out", f"{folder}/keys", codes=(0,))

    for where, *words in [(f"{folder}/west", "join", f"{folder}/invitations/west.invitation", "--alarm", "nobody"),
                          (home, "doctor", "--setup", "--backup", "/absent/disk"),
                          (home, *founding(folder, "--no-passphrase", "--offline")),
                          (province, "network", "invite", "south", "--name", "South Hospital", "--level", "highest")]:
        said = terminal(where, *words)
        assert said.startswith("huren: ") and not re.search(QUESTION, said)
    assert "--atomic needs exactly one file" in terminal(net.home("h3"), "import", "--atomic", "one.csv", "two.csv")


def test_an_import_refuses_another_network_before_its_question(net):
    for changes in {"互认项目代码": "LAB.LDLC"}, {"身份证号": None, "患者编号": "7"}:
        said = terminal(net.home("h3"), "import", table(net, net.patient(), **changes), "--network", "nope.cn")
        assert fitting(said).startswith("huren: import: nope.cn is no network") and not re.search(QUESTION, said)
    assert net.run("h3", "quarantine", "list") == []
    net.run("h3", "import", table(net, net.patient()), "--network", "")


def test_an_edit_refuses_an_unknown_word_before_the_passphrase(folder):
    home, secret = f"{folder}/node", pathlib.Path(folder, "secret")
    secret.touch(0o600)
    secret.write_text("a long enough passphrase\n")
    run_at(home, *founding(folder, "--offline", "--passphrase-file", secret), codes=(0,))

    edit = "network", "edit", "east", "--key", f"{folder}/official.key"
    for option in "--level", "--grade", "--ownership":
        assert terminal(home, *edit, option, "highest").startswith(f"huren: network edit: {option}: 'highest' is not understood")
    run_at(home, *edit, "--level", "二级甲等医院", "--ownership", "民营", "--passphrase-file", secret, codes=(0,))


def test_waiting_for_approval_is_not_urgent(folder):
    run_at(f"{folder}/node", *founding(folder, "--no-passphrase", "--offline"), codes=(0,))
    home = f"{folder}/west"
    run_at(home, "join", f"{folder}/invitations/west.invitation", "--no-service", codes=(0,))

    def tasks():
        return {task["kind"]: task for task in map(json.loads, run_at(home, "--json", "todo").stdout.splitlines())}

    assert (tasks()["outside"]["level"], tasks()["outside"]["command"]) == ("watch", "huren join")
    assert "signing" not in tasks()
    assert "to approve its request" in fitting(terminal(home, "status"))
    assert "等待" in fitting(terminal(home, "status", language="zh"))

    os.remove(f"{home}/invitation")
    assert tasks()["outside"]["level"] == "now", "without a request, nobody will admit this node"


def test_the_overview_has_twelve_commands_for_all_users(work):
    for language in "en", "zh":
        said = terminal(work, "--help", language=language)
        commands = re.findall(r"(?m)^  ([a-z]+)  ", said)
        assert len(commands) <= 12 and {"import", "lookup", "outcome", "bundle", "network", "verify", "audit"} <= set(commands)
        fitting(said)


def test_a_quality_table_may_spell_organizer(net):
    table = net.file("quality.csv", f"Hospital,Item,Organizer,Date,Passed\nh3,LAB.GLU,provincial,{ago(2)[:10]},yes\n")
    net.official("quality", table)
    assert ago(2)[:10] in net.text("authority", "charter", "show", "quality")


# ---- importing ----


def table(net, patient, **changes):
    """Write a table of one potassium.  A change to None removes a column."""
    row = patient.row("LAB.K", "4.1", 单位="mmol/L") | changes
    row = {heading: cell.format(card=patient.card, time=ago(1)) for heading, cell in row.items() if cell is not None}
    return net.file(f"{patient.serial}.csv", ",".join(row) + "\n" + ",".join(row.values()) + "\n")


def values(net, patient):
    net.settle()
    (answer,) = net.run("h2", "lookup", "--patient", patient.card, "--item", "LAB.K", codes=(0, 1))
    return [result.get("value") for result in answer["results"]]


@pytest.mark.parametrize("language, done, nothing_new", [("en", "imported; please read", "nothing new"), ("zh", "已导入，请留意", "没有新内容")])
def test_an_unread_column_is_a_note(net, language, done, nothing_new):
    file = table(net, net.patient(), 颜色="红")
    said = terminal(net.home("h1"), "import", file, language=language, typed="y\n")
    assert done in fitting(said) and "颜色" in said and "lookup" not in said
    assert ("warning" in said) == (language == "en")
    assert nothing_new in fitting(terminal(net.home("h1"), "import", file, language=language))


@pytest.mark.parametrize("name, changes, answers", [
    ("number", {"身份证号": None, "病人ID": "{card}"}, []),
    ("type", {"身份证号": None, "证件类型": "7", "证件号码": "{card}"}, ["--means", "identifier_type:7=RI"]),
    ("status", {"结果状态": "甲类"}, ["--column", "结果状态=status", "--means", "status:甲类=final"]),
    ("heading", {"身份证号": None, "zjh": "{card}"}, ["--column", "zjh=resident_card"]),
    ("layout", {"结果": None, "col9": "4.1"}, ["--column", "col9=value"])])
def test_a_waiting_table_leads_to_its_source(net, name, changes, answers):
    first, second = net.patient(), net.patient()
    file = table(net, first, **changes)
    for language in "en", "zh":
        said = fitting(terminal(net.home("h1"), "import", file, language=language))
        assert "source add" in said and " map " not in said
    assert "4.1" not in values(net, first), "Huren guesses no identity or status"
    net.run("h1", "source", "add", name, file, *answers, "--yes")
    assert values(net, first) == ["4.1"]

    file = table(net, second, **changes)
    advice = f"huren source add {name} FILE"
    assert f"huren --home {net.home('h1')} source add {name} FILE" in fitting(terminal(net.home("h1"), "import", file))
    (waiting,) = net.run("h1", "quarantine", "list")
    assert advice in waiting["reason"]
    net.run("h1", *shlex.split(advice.replace("FILE", file))[1:], "--yes")
    assert values(net, second) == ["4.1"] and net.run("h1", "quarantine", "list") == []


def test_a_source_fits_without_its_unread_columns_but_not_without_a_read_one(net):
    columns = {"身份证号": None, "patient_id": "{card}", "参考区间": "3.5-5.3"}
    net.run("h1", "source", "add", "wide", table(net, net.patient(), **columns, 颜色="红"), "--column", "patient_id=resident_card", "--column", "颜色=-", "--yes")
    assert "source add wide" in fitting(terminal(net.home("h1"), "import", table(net, net.patient(), **columns)))
    assert "source add wide" not in fitting(terminal(net.home("h1"), "import", table(net, net.patient(), **columns | {"参考区间": None})))


def test_pasted_advice_reaches_the_same_node(net, folder):
    home = pathlib.Path(folder, "the lab's; node")
    home.symlink_to(net.home("h1"))
    for language, heading in ("en", "Wert"), ("zh", "Ergebnis"):
        patient = net.patient()
        file = net.file(f"{patient.serial}.csv", f"Sample No,ID Number,Collected,Test,Result,Units,{heading}\nS{patient.serial},{patient.card},{ago(1)},LAB.K,4.1,mmol/L,\n")
        said = run_at(home, "--lang", language, "import", file).stderr
        command = re.findall("(?:run: |运行：)(huren .*)", said)[-1]
        run_command(["bash", "-c", 'huren() { "$HUREN" "$@"; }; ' + command], codes=[0], env=os.environ | {"HUREN_HOME": "/nonexistent"})
        assert values(net, patient) == ["4.1"]

    assert "--home" not in json.dumps(net.todo("h1")), "a program gets the commands as before"
    assert run_at(home, "help", "import").stdout == run_command([HUREN, "help", "import"]).stdout


def test_advice_has_exactly_the_options_that_its_command_takes():
    """The error about a wrong language repeats it, and so advises any command.  The command itself then says whether it takes an option."""
    def complaint(*words):
        return run_command([HUREN, "--lang", "en", "--home", "/nonexistent", *words]).stderr

    recorded = [line.partition(":")[0] for line in pathlib.Path("tests/e2e/answers/options.txt").read_text().splitlines()[1:]]
    commands = [name for name in recorded if not any(other.startswith(name + " ") for other in recorded)]
    # These need no node, or their --network and --member select nothing without a further option.
    for name in sorted(set(commands) - {"demo", "help", "init", "keys rotate", "network create", "restore", "token level"}):
        advice = complaint("--lang", f"see huren {name}", "--member", "c1", "--network", "a.cn")
        assert "--home /nonexistent" in advice, name
        assert ("--network a.cn" in advice) == ("--network is not known" not in complaint(*name.split(), "--network")), name
        assert ("--member c1" in advice) == ("--member" not in complaint(*name.split(), "--member", "c1", "--xyzzy")), name


@pytest.fixture
def upload(net):
    """Return a function that uploads a file on the page Setup."""
    node = Node(net.home("h1"))
    cookie, proof = node.sign_in(node.token("operator")["token"])

    def post(file):
        part = '--PART\r\nContent-Disposition: form-data; name="%s"\r\n\r\n%s\r\n'
        body = part % ("proof", proof) + part % ("file", pathlib.Path(file).read_text()) + "--PART--\r\n"
        return node.send("POST", "/setup/results", body.encode(), Cookie=cookie, Content_Type="multipart/form-data; boundary=PART").text
    return post


def test_a_new_source_takes_the_waiting_uploads_with_its_columns(net, upload):
    patient, other, stranger = net.patient(), net.patient(), net.patient()
    upload(table(net, patient, 结果=None, col7="4.1"))
    time.sleep(1)  # The quarantine notes an arrival only to the second.
    upload(table(net, patient, 结果=None, col7="6.8"))
    upload(table(net, stranger, 结果=None, col7="4.1", col8="x"))
    sample = table(net, other, 结果=None, col7="4.1")

    net.run("h1", "source", "add", "uploaded", sample, "--column", "col7=value", "--yes")
    assert values(net, patient) == ["6.8"]
    assert values(net, other) == [] and "4.1" not in values(net, stranger)
    net.run("h1", "quarantine", "drop", "--from", "HTTP")


def test_the_page_setup_leads_to_the_sources(net, upload):
    button = "<a class=btn href=/sources>"
    page = upload(table(net, net.patient(), 身份证号=None, 患者编号="{card}"))
    assert button in page and "waiting in quarantine" in page and "huren " not in page
    page = upload(table(net, net.patient()))
    assert button not in page and "1 published" in page and "0 corrected" not in page

    summary = upload(table(net, net.patient(), 报告单号=None)).partition("See details")[0]
    assert "is not a recognized header" in summary and "huren " not in summary and not re.search("HTTP[:：]", summary)

    page = upload(table(net, net.patient(), 互认项目代码=None, 项目名称="xyzzy"))
    assert "which no order finds: 1</p>" in page and "href=/codes" in page and "huren " not in page


def test_the_page_setup_says_that_it_cuts_its_warnings(net, upload):
    for count in 1, 8:
        rows = [f"R{patient.serial},{patient.card},LAB.K,4.1,mmol/L,never" for patient in (net.patient() for _ in range(count))]
        page = upload(net.file("bad.csv", "\n".join(["report_id,resident_card,item,value,unit,examined_at", *rows])))
        assert ("… See details" in page) == (count == 8)


# ---- corrections and accesses ----


def test_the_patients_list_names_each_issuer_once(net):
    patient = net.patient()
    net.publish("h1", [patient.row(test, value, 单位="mmol/L") for test, value in (("LAB.K", "4.1"), ("LAB.CL", "101"))])
    net.publish("h3", [patient.row("LAB.NA", "140", 单位="mmol/L")])
    items = (word for test in ("K", "NA", "CL") for word in ("--item", "LAB." + test))
    net.run("h2", "lookup", "--patient", patient.card, *items, codes=(0, 1))

    (cell,) = re.findall("looked for (.*)", net.text("h2", "--lang", "en", "audit", "who", "--patient", patient.card))
    groups = [(issuer, set(tests.split(", "))) for tests, issuer in re.findall(r"(\w[^;]*) \((.*?)\)", cell)]
    assert sorted(groups) == [("Hospital 1", {"Potassium", "Chloride"}), ("Hospital 3", {"Sodium"})]


def test_a_correction_is_named_once(net):
    patient = net.patient()
    net.publish("h1", [patient.row("LAB.K", "4.2", 单位="mmol/L")])
    for hospital in "h2", "h3":
        (answer,) = net.run(hospital, "lookup", "--patient", patient.card, "--item", "LAB.K", "--encounter-id", "V1")
        net.run(hospital, "outcome", answer["results"][0]["decisions"][0]["decided"], "recognized")
    net.settle()
    net.stop("h3")
    net.publish("h1", [patient.row("LAB.K", "6.9", 单位="mmol/L")], settle=False)

    def rows():
        return [row for row in net.run("h1", "recall", "list") if row["report_id"] == report]

    report = patient.report()["报告单号"]
    until("h2 has acknowledged", lambda: len(rows()) == 3 and any(row.get("acknowledged_at") for row in rows()))
    until("h2 has the new value", lambda: "6.9" in terminal(net.home("h2"), "recall", "list"))
    heading, row, warning = terminal(net.home("h2"), "recall", "list").partition("physicians:\n")[2].splitlines()[:3]
    assert (row.index("4.2 "), row.index("6.9 "), warning.strip()) == (heading.index("BEFORE"), heading.index("AFTER"), "!! CRITICAL VALUE")

    command = f"huren recall done {rows()[0]['by']}"
    for language, urgent, waits in ("en", "URGENT", r"Hospital 3, told on \S+ NOT ACKNOWLEDGED"), ("zh", "紧急", r"Hospital 3（.*?）：尚未确认"):
        said = fitting(terminal(net.home("h1"), "recall", "list", language=language))
        assert said.count(report) == 1 and said.count(command) == 1 and "leaf" not in said
        assert urgent in said and re.search(waits, said) and "Hospital 2" in said
    assert terminal(net.home("h1"), "recall", "list", "--full").count(report) == 3

    net.run("h1", *command.split()[1:])
    said = fitting(terminal(net.home("h1"), "recall", "list"))
    assert "NOT ACKNOWLEDGED telephoned by" in said and command not in said


@pytest.mark.parametrize("language, referral, nobody", [("en", "Ask each hospital that issued", "has no access"), ("zh", "各家医院", "本院日志")])
def test_the_commission_refers_to_the_issuer(net, folder, language, referral, nobody):
    who = "audit", "who", "--patient", net.patient().card
    said = fitting(terminal(net.home("regulator"), *who, language=language))
    assert referral in said.replace("各 家", "各家") and nobody not in said
    terminal(net.home("regulator"), *who, "--html", f"{folder}/list.html", language=language)
    assert referral in pathlib.Path(folder, "list.html").read_text()

    said = fitting(terminal(net.home("h1"), *who, language=language))
    assert nobody in said and referral not in said
