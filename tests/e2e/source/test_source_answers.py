# Tier: change
# Goal: a question about a column corrects nothing, and its answer repairs, restricts or reopens exactly the reports that it concerns.
# Method: each story has its own source at h1, changes a column or an answer, and looks at the reports from h2.
import csv
import io
import sqlite3

import pytest

from form_filling import Page
from harness import needs_odbc
from http_node import Node
from network import Network, ago
from nodes import run_at
from session import Session


@pytest.fixture(scope="module")
def net(work):
    net = Network(work)
    net.map_exact_names("h1")
    return net


def row(p, test="钾", value="4.1", **columns):
    return p.row(test, value, 0.2, 报告单号=f"R2703{p.serial:04}", 单位="mmol/L", 参考区间="3.5-5.3", 报告时间=ago(0.15), 状态="已审核") | columns


def table(net, rows):
    text = io.StringIO()
    writer = csv.DictWriter(text, rows[0])
    writer.writeheader()
    writer.writerows(rows)
    return net.file("export.csv", text.getvalue())


def connect(net, name, count=1, **columns):
    """Save a source, and publish a potassium of each of `count` new patients through it."""
    people = [net.patient() for _ in range(count)]
    net.run("h1", "source", "add", name, table(net, [row(net.patient(), value=value, **columns) for value in ("3.8", "4.2", "4.4")]), "--yes")
    send(net, name, [row(p, **columns) for p in people])
    return people


def send(net, name, rows):
    return net.publish("h1", rows, "--sender", name, codes=(0, 1))


def answer(net, name, *options, codes=(0,)):
    said = run_at(net.home("h1"), "--lang", "en", "source", "add", name, *options, "--yes", codes=codes)
    net.settle()
    return said.stdout + said.stderr


def result(net, p):
    found, = net.run("h2", "lookup", "--patient", "RI:" + p.card, "--all", "--person", "D1", codes=(0, 1, 2))[0]["results"]
    return found


def is_restricted(net, p):
    return result(net, p).get("status") == "held by the issuer"


def is_preselected(net, p):
    return bool(net.order("h2", p, ["钾"], encounter_id=f"V{next(net.serials)}").preselected())


def urgent_tasks(net, source):
    return [task["text"] for task in net.run("h1", "todo", codes=(0, 1)) if task.get("about") == source and task["level"] == "now"]


def test_a_harmless_column_changes_nothing(net):
    p, = connect(net, "harmless")
    send(net, "harmless", [row(p, 仪器名称="AU5800")])
    assert is_preselected(net, p) and not result(net, p).get("correction")


def test_the_answer_about_an_unknown_column_needs_no_upload(net):
    connect(net, "unknown")
    p = net.patient()
    send(net, "unknown", [row(p, 扩展1="甲组")])
    assert result(net, p)["value"] == "4.1" and not is_preselected(net, p)
    assert net.run("h1", "quarantine", "list", codes=(0, 1)) == []

    answer(net, "unknown", "--column", "扩展1=-")
    assert is_preselected(net, p) and not result(net, p).get("correction")


def test_a_row_that_only_gains_a_remark_is_not_counted_as_corrected(net):
    def import_row(p, **columns):
        return run_at(net.home("h1"), "--lang", "en", "import", "--sender", "remarks", table(net, [row(p, 扩展1="甲组", **columns)]), codes=(0, 1)).stdout

    same, changed = connect(net, "remarks", 2)
    said = import_row(same)
    assert "1 published, 0 corrected" in said and "published before, and now have a remark" in said, said
    assert "0 published, 1 corrected" in import_row(changed, 结果="4.9", 报告时间=ago(0.1))


def test_a_column_can_be_answered_while_another_file_waits(net):
    p, other = connect(net, "twice", 2)
    send(net, "twice", [row(other, 状态="7")])
    send(net, "twice", [row(p, 保密级别="2")])
    assert is_restricted(net, p)

    answer(net, "twice", "--column", "保密级别=-")
    assert is_preselected(net, p) and not is_preselected(net, other)
    answer(net, "twice", "--means", "status:7=final")
    assert is_preselected(net, other)


def test_a_flag_of_uploading_is_only_a_question(net):
    people, new = connect(net, "uploads", 3), net.patient()
    send(net, "uploads", [row(p, 上传标志="0") for p in (*people, new)])
    assert all(is_preselected(net, p) for p in people) and not is_preselected(net, new)
    assert urgent_tasks(net, "uploads")

    answer(net, "uploads", "--column", "上传标志=-")
    assert is_preselected(net, new) and not urgent_tasks(net, "uploads")


@needs_odbc("SQLite3")
def test_a_view_that_gains_a_flag_of_uploading(net, work):
    people, path = [net.patient() for _ in range(12)], f"{work}/lis.db"
    rows = [row(p, value=f"{4 + n / 100:.2f}", 修改时间=ago(0.1)) for n, p in enumerate(people)]
    with sqlite3.connect(path) as db:
        db.execute(f"CREATE TABLE results ({' TEXT, '.join(rows[0])} TEXT)")
        db.executemany(f"INSERT INTO results VALUES ({','.join('?' * len(rows[0]))})", [list(one.values()) for one in rows])
    answer(net, "view", "--database", f"Driver=SQLite3;Database={path}", "--query", "SELECT * FROM results", "--changed", "修改时间")
    net.run("h1", "source", "run", "view")
    net.settle()
    assert is_preselected(net, people[0]) and not urgent_tasks(net, "view")

    with sqlite3.connect(path, timeout=60) as db:
        db.execute("ALTER TABLE results ADD 上传标志 TEXT DEFAULT '0'")
    net.run("h1", "source", "run", "view", "--all", codes=(0, 1))
    net.settle()
    assert all(is_preselected(net, p) for p in people[:3])
    assert any("上传标志" in task for task in urgent_tasks(net, "view"))


def test_many_restrictions_are_held_back_and_can_be_undone(net):
    people = connect(net, "many", 12, 保密="否")
    secret, rows = people[0], [row(p, 保密="是" if p is people[0] else "否", 上传标志="0") for p in people]
    send(net, "many", rows)

    assert "would restrict 11 published reports" in answer(net, "many", "--column", "上传标志=held", codes=(1, 2))
    assert not is_restricted(net, people[1])
    answer(net, "many", "--column", "上传标志=held", "--withdraw")
    assert is_restricted(net, people[1])

    assert "still restricts 11 reports" in answer(net, "many", table(net, rows), "--column", "上传标志=-")
    assert is_restricted(net, people[1])
    answer(net, "many", table(net, rows), "--reopen")
    assert is_preselected(net, people[1]) and is_restricted(net, secret)


def test_a_label_restricts_the_rest_of_its_order(net):
    p, = connect(net, "order", 保密="否")
    assert is_preselected(net, p)
    send(net, "order", [row(p, "钠", "140", 参考区间="137-147", 保密="是")])
    assert "4.1" not in [one.get("value") for one in net.ask("h2", "lookup", p, ["钾"])["results"]]


def test_a_withdrawal_needs_no_time(net):
    p, other = net.patient(), net.patient()
    net.publish("h1", [row(p, 报告单号="23"), row(other, 报告单号="23", 采样时间=ago(1.2), 报告时间=ago(1.1))])
    net.publish("h1", [row(p, 报告单号="23", 状态="作废", 采样时间="", 报告时间="")], codes=(0, 1))
    assert not is_preselected(net, p) and is_preselected(net, other)


def test_a_wide_table_obeys_its_flag(net):
    secret, plain = net.patient(), net.patient()
    values = {"钾(mmol/L)": "4.1", "钠(mmol/L)": "140", "氯(mmol/L)": "101"}
    net.publish("h1", [secret.report(0.2, **values, 保密标志="1"), plain.report(0.2, **values, 保密标志="0")], codes=(0, 1))
    readable = ["4.1" in [one.get("value") for one in net.ask("h2", "lookup", p, ["钾"])["results"]] for p in (secret, plain)]
    assert readable == [False, True]


def test_the_task_about_old_files_can_be_dismissed(net):
    connect(net, "old", BMBZ="0")
    answer(net, "old", "--column", "BMBZ=held")
    task, = urgent_tasks(net, "old")
    assert "huren source dismiss old" in task

    operator = Session.of_new_token(Node(net.home("h1")), "operator")
    Page(operator, "/sources/of/" + b"old".hex()).form("/sources/act", "dismiss").fill(do="dismiss").send()
    assert not urgent_tasks(net, "old")
