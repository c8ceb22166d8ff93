# Tier: change
# Goal: after random changes, kills and broken connections, another hospital sees exactly what the database holds.
# Method: lib/database_servers.py starts PostgreSQL and MariaDB on loopback.  HR_SEED and HR_ROUNDS choose the changes.
import json
import os
import pathlib
import signal
import subprocess
import time

import pytest

from database import ISSUER, TESTS, ago, card, connected, daemon, huren, polling
from database_servers import PASSWORD
from harness import HUREN, needs_odbc
from network import Network
from nodes import until

pytestmark = needs_odbc("PostgreSQL Unicode", "MariaDB Unicode")
FIRST_PATIENTS = {"PostgreSQL": 1, "MariaDB": 11}


@pytest.fixture(scope="module")
def net(work):
    return Network(work, HR_HTTP="no")


@pytest.fixture(scope="module", params=FIRST_PATIENTS)
def lab(net, request):
    with connected(request.param, FIRST_PATIENTS[request.param]) as laboratory:
        yield laboratory


def test_polling(lab):
    polling(lab)


def test_guards(lab):
    """A query cannot write, and the password is in no process list or log."""
    body = {"PostgreSQL": "LANGUAGE sql AS 'DELETE FROM jg; SELECT 1'", "MariaDB": "BEGIN DELETE FROM jg; RETURN 1; END //"}[lab.db.kind]
    lab.db.sql(("DELIMITER //\n" if lab.db.kind == "MariaDB" else "") + f"CREATE FUNCTION wipe() RETURNS int {body}")
    add = ["source", "add", "trial", "--database", f"{lab.db.connection};PWD={{{PASSWORD}}}", "--changed", "n", "--query"]
    assert "25006" in huren(*add, "SELECT wipe() AS n", ok=(2,))
    sleep = "pg_sleep" if lab.db.kind == "PostgreSQL" else "sleep"
    with subprocess.Popen([HUREN, "--home", str(ISSUER), *add, f"SELECT 1 AS n, {sleep}(20) AS s"]) as slow:
        children = pathlib.Path(f"/proc/{slow.pid}/task/{slow.pid}/children")
        until("the driver's process runs", children.read_text)
        listed = [pathlib.Path(f"/proc/{pid}/cmdline").read_text() for pid in (slow.pid, *children.read_text().split())]
        slow.terminate()
    assert PASSWORD not in "".join(listed) + (ISSUER / "serve.log").read_text()


def test_types(lab):
    """Floats have their shortest form, times keep their zone, long texts arrive whole, and an oversized file stays on the server."""
    postgres, patient = lab.db.kind == "PostgreSQL", card(910 + len(lab.db.kind))
    single, moment, binary = ("real", "timestamptz", "bytea") if postgres else ("float", "timestamp NULL", "longblob")
    zone = "SET TIME ZONE 'Asia/Shanghai'" if postgres else "SET GLOBAL time_zone = '+00:00', GLOBAL max_allowed_packet = 67108864; SET time_zone = '+08:00'"
    lab.db.sql(f"{zone}; CREATE TABLE typed (n varchar(9), p varchar(18), t {moment}, x varchar(9), f {single}, d double precision, note text, attachment {binary});"
               + "".join(f"INSERT INTO typed VALUES ('T{i}', '{patient}', {ago(90)}, '{TESTS[i]}', {values}, REPEAT('未见a', 4000), NULL);"
                         for i, values in enumerate(["2.11, NULL", "NULL, 2.11", "NULL, 12345678", "0.00001, NULL"])))
    lab.db.sql("INSERT INTO typed SELECT 'BIG', p, t, '镁', 1, d, '', NULL FROM typed WHERE n = 'T0';"
               f"UPDATE typed SET attachment = REPEAT('x', 17000000){'::bytea' * postgres} WHERE n = 'BIG';")
    name = f"typed{lab.name}"
    huren("source", "add", name, "--database", lab.db.connection, "--password-file", lab.secret, "--query", "typed", "--changed", "t", "--yes",
          *(f"--column={c}" for c in "n=report_id p=resident_card t=examined_at x=item_name f=value d=value note=note attachment=attachment".split()))
    assert "BIG: attachments are left out" in huren("source", "run", name, ok=(0, 1))
    answer = huren("--json", "lookup", "--patient", f"RI:{patient}", "--all", ok=(0, 1))
    results = json.loads(answer)["results"]
    assert sorted(r["value"] for r in results) == ["0.00001", "1", "12345678", "2.11", "2.11"], [r["value"] for r in results]
    assert {r["examined_at"][:19].replace("T", " ") for r in results} == {ago(90)[1:-1]} and "未见a" * 4000 in answer
    huren("source", "remove", name)


def test_password(lab):
    """The server's refusal of a password is recognized."""
    def change(to: str) -> None:
        lab.db.sql(f"ALTER USER huren PASSWORD '{to}'" if lab.db.kind == "PostgreSQL" else f"ALTER USER huren@'127.0.0.1' IDENTIFIED BY '{to}'")
    change("other")
    lab.run(ok=(2,))
    lab.run(ok=(2,))
    assert "refused the login twice" in huren("source", "list")
    change(PASSWORD)
    lab.run()


def test_chaos(lab):
    """The database changes at random while the node is killed and the connection breaks."""
    began = time.monotonic()
    lab.run()
    run_s, line = time.monotonic() - began, lab.db.line
    for turn in range(int(os.environ.get("HR_ROUNDS", "16"))):
        changes = [f"BEGIN; {lab.change()} COMMIT;" for _ in range(8)]
        lab.db.sql("".join(changes[:6]))
        line.limit = lab.chance.randrange(6000) if turn % 4 == 1 else 1 << 60
        options = ["--quick"] if turn % 4 == 0 else []
        with subprocess.Popen([HUREN, "--home", str(ISSUER), "source", "run", lab.name, *options], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as run:
            if turn % 4 == 2:
                time.sleep(lab.chance.uniform(0.5, 1.2) * run_s)
                os.kill(int((ISSUER / "serve.pid").read_text()), signal.SIGKILL)
                run.kill()
                daemon("start")
            lab.db.sql("".join(changes[6:]))
    assert line.cuts > 0 or lab.db.kind == "SQLite"
    line.limit = 1 << 60
    until("the node publishes again", lambda: "unchanged" in lab.run("--withdraw", ok=(0, 1, 2)))
    lab.agree()
    assert "0 published, 0 corrected, 0 withdrawn" in lab.run()
