# Tier: change
# Goal: a database is read by its types and within its limits; old deletions are found, and what ages out of the view stays published.
# Method: the stories run with SQLite's driver, and with FreeTDS against a mock of SQL Server.
import json
import os
import tempfile
import time

import pytest

from database_table import NODES, Table, ago, huren, look_up, pass_time, values
from harness import WORK, needs_odbc
from messages import BEGUN
from network import Network
from nodes import until
from sql_server import SqlServer

pytestmark = needs_odbc("SQLite3", "FreeTDS")


@pytest.fixture(scope="module")
def net(clock):
    clock.set(f"{BEGUN:%F} 12:00")
    net = Network(WORK, 1, HR_HTTP="no")
    net.stop("h1")  # At first, only the stories poll.
    return net


def pdf(size):
    return b"%PDF-1.4\n" + b"x" * size + b"\n%%EOF\n"


def files(patient):
    with tempfile.TemporaryDirectory() as folder:
        look_up(patient, "--all", "--attachments", folder)
        return [entry.stat().st_size - len(pdf(0)) for entry in os.scandir(folder)]


def multiply(table, patient, rows):
    table.sql(f"WITH RECURSIVE n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < {rows}) INSERT INTO jg SELECT jg.* FROM jg, n WHERE bgdh = 'R{patient}'")


def test_encodings(net):
    """A later poll reads a short text by the source's encoding, although it is valid in both."""
    for patient, encoding in (10, "GBK"), (12, "UTF-8"):
        table = Table(encoding.lower())
        table.add(patient, xmmc="葡萄糖".encode(encoding))
        table.sql("UPDATE jg SET xmmc = CAST(xmmc AS TEXT)")
        assert f"read as {encoding}" in table.connect()
        table.run()
        table.delete(patient)
        value = "未" if encoding == "GBK" else "δ"  # the same two bytes
        table.add(patient + 1, 0, xmmc="X", jg=f"1{value}".encode(encoding))
        table.sql("UPDATE jg SET jg = CAST(jg AS TEXT)")
        table.run("--quick")
        assert values(patient + 1) == [f"1{value}"] and f"read as {encoding}" in huren("source", "list")


def test_loader(net):
    (NODES / "driver.so").write_text("This is not a library. " * 9)
    assert "invalid ELF header" in Table("loader").connect(connection=f"Driver={NODES}/driver.so", ok=(2,))


def test_sql_server(net):
    """Floats lose their noise, the sample is limited, and a rowversion is not taken for seconds."""
    table = Table("mssql", single="value", note="note")
    server = SqlServer(table.path, {"cjsj": "datetime", "gxsj": "bigint", "jg": "float", "single": "real"})
    table.add(20, jg=2.11, gxsj=5000, note="未见a" * 4000)
    table.add(21, jg=None, single=2.11, gxsj=705000)
    table.add(22, jg=4.1, gxsj=10)
    multiply(table, 22, 5100)
    table.connect("--json", connection=server.connection)
    assert server.most_rows == 5000
    table.delete(22)
    table.connect(connection=server.connection)
    table.run()
    assert values(20) == values(21) == ["2.11"] and "未见a" * 4000 in str(look_up(20))
    for patient, version in (23, 9000000), (24, 800000):  # The second commits late.
        table.add(patient, jg=12345678.0, gxsj=version)
        table.run("--quick")
        assert values(patient) == ["12345678"]
    table.delete(20)
    assert "1 withdrawn" in table.run()


def test_ageing(net):
    """Reports and rows that age out stay, beside a straggler; an old report that is deleted does not."""
    table = Table("rolling")
    for days in (*range(1, 18), 20):
        table.add(100 + days, days)
    table.add(130, 15, gxsj=ago(1), shsj=ago(1))
    table.sql("INSERT INTO jg SELECT bgdh, sfzh, cjsj, shsj, bgzt, '钠', '140', dw, ? FROM jg WHERE bgdh = 'R114'", ago(9))
    table.connect()
    table.run()
    table.delete(115, 116, 117, 130, 109)
    table.sql("DELETE FROM jg WHERE bgdh = 'R114' AND xmmc = '钾'")
    assert "1 withdrawn" in table.run()
    assert "0 withdrawn" in table.run("--all")
    assert [values(patient) for patient in (109, 114, 115, 117, 130)] == [[], ["140", "4.1"], ["4.1"], ["4.1"], ["4.1"]]
    table.sql("DELETE FROM jg")
    assert "withdraw or keep" in table.run(ok=(1,))


def test_short_view(net):
    """The operator confirms a view of a few days once."""
    table = Table("short")
    for days in range(5):
        table.add(140 + days, days)
    table.connect()
    table.run()
    table.delete(144)
    table.run(ok=(1,))
    table.run("--keep")
    table.delete(143)
    table.run()
    assert values(143) == values(144) == ["4.1"]


def test_removed_file(net):
    table = Table("files", attachment="attachment")
    table.add(30, attachment=pdf(5))
    table.connect()
    for content, expected in (pdf(5), [5]), (None, []), (pdf(5), [5]):
        table.sql("UPDATE jg SET attachment = ?", content)
        table.run()
        assert files(30) == expected and values(30) == ["4.1"]


def test_oversized(net):
    """Each oversized report is named, and the next one is published."""
    table = Table("large", attachment="attachment", note="note")
    table.add(39)
    table.connect()
    for patient, rows, cells in (42, 1, {"note": "x" * (9 << 20)}), (44, 20001, {}):
        table.add(patient, **cells)
        table.add(patient + 1)
        if rows > 1:
            multiply(table, patient, rows)
        assert f"R{patient}: is too large" in table.run(ok=(1,))
        assert (values(patient), values(patient + 1)) == ([], ["4.1"])
        table.delete(patient)
    table.add(46)
    for size, message in (10, "R46: an attachment is larger"), (17, "R46: attachments are left out"):
        table.sql("UPDATE jg SET attachment = ?, gxsj = ? WHERE bgdh = 'R46'", pdf(size << 20), ago(1 / size))
        assert message in table.run(ok=(1,)) and values(46) == ["4.1"]
    table.delete(46)
    collected = ago(0.1)
    for test in range(26):
        table.add(47, cjsj=collected, xmmc=f"T{test}", attachment=pdf(1 << 20))
    table.run(ok=(0, 1))
    assert files(47) == [1 << 20], "a file that each row repeats counts once"


def test_oversized_files(net):
    for name, text, message in ("a.csv", "a,b\n1," + "x" * (33 << 20), "more than 32 MiB"), ("a.json", '{"a":[' + "{}," * 2100000 + "{}]}", "4 million"):
        (NODES / name).write_text(text)
        assert message in huren(*(["import", "--dry-run"] if name == "a.csv" else ["source", "add", "json"]), NODES / name, ok=(1, 2))


def scheduled(table, times):
    for _ in range(times):
        table.run("--scheduled", ok=(0, 1, 2))


def test_logins(daemon):
    """Two refused logins raise the alarm, and three later ones end the polls; a database that is starting does not."""
    table = Table("account")
    server = SqlServer(table.path, {})
    table.add(50)
    table.connect(connection=server.connection)
    server.errors = [4060, 18456]
    for _ in range(3):
        table.run(ok=(2,))
    assert "refused the login twice" not in huren("todo")
    pass_time(60)
    server.errors, server.refusals = [18456], []
    scheduled(table, 5)
    assert server.refusals.count([18456]) == 2 and "refused the login twice" in huren("todo"), server.refusals
    for attempts, minutes in (2, 12), (3, 4), (3, 110), (4, 11), (4, 1400), (5, 41), (5, 3000):
        pass_time(minutes)
        scheduled(table, 1)
        assert server.refusals.count([18456]) == attempts, (minutes, server.refusals)
    server.errors = []
    table.run()
    pass_time(60)
    table.add(51, 0)
    until("the polls go on", lambda: scheduled(table, 1) or values(51) == ["4.1"])


def test_resting(daemon):
    """After two slow polls the database is left alone for a hundred times as long."""
    table = Table("slow")
    server = SqlServer(table.path, {})
    table.add(55)
    table.connect(connection=server.connection)
    table.run()
    server.before_query = lambda sql: time.sleep(1.5 * ("1 = 0" in sql))
    for _ in range(2):
        pass_time(60)
        table.run("--scheduled", "--quick")
    table.add(56, 0)
    table.run("--scheduled", "--quick")
    table.add(57, 0)
    scheduled(table, 1)
    assert values(57) == []
    pass_time(60)
    until("the polls go on", lambda: scheduled(table, 1) or values(57) == ["4.1"])


def test_night(daemon):
    """Scheduled runs find old deletions and changes in the next night."""
    table = Table("old")
    for days in (0, *range(16, 23)):
        table.add(60 + days, days)
    table.connect()
    table.run()
    scheduled(table, 1)
    table.delete(77)
    table.sql("UPDATE jg SET jg = '6.9' WHERE bgdh = 'R80'")
    pass_time(24 * 60)
    until("the sweep has run", lambda: scheduled(table, 1) or (values(77), values(80)) == ([], ["6.9"]))


@pytest.fixture(autouse=True)
def sources_are_removed():
    yield
    for source in huren("--json", "source", "list").splitlines():
        huren("source", "remove", json.loads(source)["name"])


@pytest.fixture(scope="module")
def daemon(net):
    net.start("h1")
