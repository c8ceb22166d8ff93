# Tier: change
# Goal: a column is judged by its cells too, and the mapping that an import announces is the one that it applies.
# Method: small tables and a database, whose questions are first left open and then answered.
import json
import pathlib
import sqlite3

import pytest

from harness import WORK, needs_odbc
from hospital import Hospital
from network import ago

pytestmark = needs_odbc("SQLite3")


@pytest.fixture(scope="module")
def net():
    return Hospital(WORK)


def potassium(patient, **columns):
    return patient.row("钾", "4.1", 单位="mmol/L", **columns)


def connect(net, name, *words):
    """Save a source, and return its open questions."""
    columns = net.run("h1", "source", "add", name, *words, "--yes")[-1]["columns"]
    return {c["heading"]: c["suggestion"] for c in columns if "suggestion" in c}


def send(net, name, table):
    return [report["outcome"] for report in net.run("h1", "import", "--sender", name, table, codes=(0, 1)) if "outcome" in report]


def only_deletions_wait(net, heading, inserted, updated, deleted, *meanings):
    a, b = net.patient(), net.patient()
    table = net.table([potassium(a, **{heading: inserted}), potassium(b, **{heading: updated})])
    assert connect(net, heading, table) == {heading: "status"}
    assert send(net, heading, table) == ["published"] * 2
    assert not net.results(b)[0].get("note")
    assert send(net, heading, net.table([potassium(a, **{heading: deleted})])) == [] and "waits" in net.last.stderr
    connect(net, heading, "--column", heading + "=status", *meanings)
    assert "4.1" not in net.values(a) and net.values(b) == ["4.1"]


def test_a_deletion_waits_without_a_profile(net):
    a, b, c = net.patient(), net.patient(), net.patient()
    net.publish("h1", [potassium(c)])
    rows = (a, "INSERT", "已审核"), (b, "DELETE", "已审核"), (c, "DELETE", "作废")
    table = net.table([potassium(patient, SYNC_OP=operation, 状态=status, ZONE="D") for patient, operation, status in rows])
    net.run("h1", "import", table, codes=(0, 1))
    assert "calls the row deleted" in net.last.stderr, net.last
    assert ["4.1" in net.values(patient) for patient in (a, b, c)] == [True, False, False]
    net.publish("h1", [potassium(b)])
    assert net.values(b) == ["4.1"]
    connect(net, "sync", table, "--column", "SYNC_OP=status", "--column", "ZONE=-")
    assert net.values(a) == ["4.1"] and "4.1" not in net.values(b)
    assert not (waiting := net.run("h1", "quarantine", "list", codes=(0, 1))), waiting


def test_one_letter_deletes_under_a_telling_heading(net):
    for heading in "OP", "操作类型", "EXCHANGE_TYPE", "change_flag", "sync_op", "变更标志", "ACTION", "operation":
        a, b = net.patient(), net.patient()
        said = net.shell("huren import " + net.table([potassium(a, **{heading: "I"}), potassium(b, **{heading: "D"})]))
        assert "\n1 published" in said and "calls the row deleted" in said, said
    assert "\n0 published" in (said := net.shell("huren import --retry")), said
    net.run("h1", "quarantine", "drop", "--all")


def a_critical_flag_holds_nothing_back(net, heading, no, yes):
    a, b = net.patient(), net.patient()
    table = net.table([p.examination("头颅CT平扫", "右侧基底节区脑出血。", **{heading: flag}) for p, flag in ((a, no), (b, yes))])
    assert connect(net, heading, table) == {heading: "critical"}
    assert send(net, heading, table) == ["published"] * 2
    command = f"huren source add {heading} --column {heading}=critical"
    assert command in str(net.todo("h1"))
    net.shell(f"{command} {table} --yes")
    assert [[bool(r.get("critical")) for r in net.results(p, "CT.HEAD.PLAIN")] for p in (a, b)] == [[False], [True]], net.last
    assert command not in str(net.todo("h1"))


def any_column_can_name_the_test(net, heading, **more):
    patient = net.patient()
    rows = [patient.report(**{heading: name}, value=value, unit="mmol/L", **more) for name, value in (("Sodium", "140"), ("Potassium", "4.1"), ("Urine sodium", "80"))]
    said = net.shell(f"huren import --sender S{patient.serial} {net.table(rows)}")
    assert said.count("= LAB.NA ") == said.count(" corrected,") == 1 and "bad.csv" not in said, said
    assert net.values(patient, "LAB.NA") == ["140"] and net.values(patient) == ["4.1"], said


def a_code_names_an_examination(net, heading):
    patient = net.patient()
    table = net.table([patient.report(**{heading: "胸部CT平扫"}, impression="未见异常。", detector_rows="64.0")])
    assert "64" in net.shell(f"huren import --dry-run {table} | grep imaging:")
    net.run("h1", "import", table)
    assert net.results(patient, "CT.CHEST.PLAIN")


def test_a_card_may_end_in_zeros(net):
    """The first number is valid, the second is whole, and the third has lost its end."""
    valid, whole, cut = "420581196005031000", "420581197601167312", "420581196005032000"

    def table(*cards, **more):
        return net.table([potassium(net.patient(), **more) | {"身份证号": card} for card in cards])

    for cards, refused in ([valid], 1), (["'" + valid], 0), ([valid, whole], 0), ([valid, whole, cut], 2):
        patients = net.table([{"病历号": "Z" + card[-6:], "身份证号": card} for card in cards])
        for words in table(*cards), "--patients " + patients:
            assert (said := net.shell("huren import --dry-run " + words)).count("ends in zeros") == refused, said
    assert "ends in zeros" not in net.shell("huren import --dry-run " + table("\t" + valid))
    net.shell("huren import " + table(valid, whole, 状态="Q7"))
    assert "2 published" in (said := net.shell("huren map --retry --system OBX-11 Q7 final")), said


def test_cards_are_asked_about_and_never_chosen(net):
    patient = net.patient()
    row = potassium(patient, 病历号="M1")
    row["id_card_value"] = row.pop("身份证号")
    table = net.table([row])
    assert connect(net, "cards", table) == {"id_card_value": "resident_card"}
    send(net, "cards", table)
    assert not net.values(patient)
    connect(net, "cards", "--column", "id_card_value=resident_card")
    assert net.values(patient) == ["4.1"]


def test_only_deletions_wait(net):
    only_deletions_wait(net, "EXCHANGE_TYPE", "INSERT", "UPDATE", "DELETE")
    only_deletions_wait(net, "操作类型", "新增", "修改", "删除")
    only_deletions_wait(net, "DML", "I", "I", "D", "--means", "status:D=withdrawn")
    only_deletions_wait(net, "OP", "I", "U", "D", "--means", "status:D=withdrawn")


def test_a_critical_flag_holds_nothing_back(net):
    a_critical_flag_holds_nothing_back(net, "危急值", "0", "1")
    a_critical_flag_holds_nothing_back(net, "BK7", "", "危急")


def test_limits_raise_no_task_but_an_older_profile_does(net):
    assert connect(net, "limits", net.table([potassium(net.patient(), 危急值="6.2")])) == {}
    assert "=critical" not in str(net.todo("h1"))
    file = pathlib.Path(net.home("h1"), "sources.json")
    stored = json.loads(file.read_text())
    stored["sources"][-1]["columns"][-1] = {"heading": "危急值", "field": "-"}
    file.write_text(json.dumps(stored))
    assert "危急值=critical" in str(net.todo("h1"))


def test_a_database_is_asked_for_a_stable_time(net):
    patient = net.patient()
    row = potassium(patient, 申请时间=ago(1.2), gxsj=ago(1) + ":00")
    row["报告时间"] = row.pop("采样时间")
    with sqlite3.connect(net.work + "/lis.db") as db:
        db.execute(f"create table v ({','.join(row)})")
        db.execute(f"insert into v values ({','.join('?' * len(row))})", list(row.values()))
    assert connect(net, "db", "--database", f"Driver=SQLite3;Database={net.work}/lis.db", "--query", "select * from v", "--changed", "gxsj") == {"申请时间": "examined_at"}
    net.run("h1", "source", "run", "db")
    assert net.values(patient) == ["4.1"]


def test_any_column_can_name_the_test(net):
    net.shell(f"echo a,b,c >bad.csv; huren import bad.csv {net.table([net.patient().row('xyzzy', '1')])}")
    for column in "item", "local_code", "service":
        any_column_can_name_the_test(net, column)
        a_code_names_an_examination(net, column)
    any_column_can_name_the_test(net, "local_code", service="Chemistry")


def test_a_formula_stays_text(net):
    patient = net.patient()
    table = net.table([patient.row("=1+1", "4.1", 单位="mmol/L")])
    assert ",'=1+1," in net.shell("huren import --unmapped " + table)
    net.shell(f"huren map =1+1 LAB.K; huren import {table}")
    assert "\"'=1+1\"" in pathlib.Path(net.home("h1"), "codemap.csv").read_text() and net.values(patient) == ["4.1"]
