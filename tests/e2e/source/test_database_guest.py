# Tier: change
# Goal: Huren reads only committed rows, leaves no query behind, and goes on polling while its comparisons fail.
# Method: real PostgreSQL and MariaDB servers, whose own lists of sessions are the oracle.
import contextlib
import json
import os
import pathlib
import select
import signal
import subprocess

import pytest

from database import ISSUER, ago, connected, daemon, huren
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
        laboratory.run()
        yield laboratory


def is_postgres(lab):
    return lab.db.kind == "PostgreSQL"


@contextlib.contextmanager
def guarded_by(lab, condition):
    """The source's table becomes a view, which tests this condition on each row."""
    lab.db.sql(f"ALTER TABLE jg RENAME TO stored; CREATE VIEW jg AS SELECT * FROM stored WHERE {condition};")
    try:
        yield
    finally:
        lab.db.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'huren';" if is_postgres(lab) else "KILL USER huren;")
        lab.db.sql("DROP VIEW jg; ALTER TABLE stored RENAME TO jg;")
    until("the source is read again", lambda: "unchanged" in lab.run(ok=(0, 1, 2)))


def descendants(pid):
    found = []
    with contextlib.suppress(OSError):
        for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
            for child in map(int, children.read_text().split()):
                found += [child, *descendants(child)]
    return found


def stop_as_systemd_does():
    """With KillMode=mixed, the service's other processes are killed as soon as the daemon has ended."""
    pid, others = int((ISSUER / "serve.pid").read_text()), []
    main = os.pidfd_open(pid)
    for child in descendants(pid):
        with contextlib.suppress(ProcessLookupError):
            others.append(os.pidfd_open(child))
    signal.pidfd_send_signal(main, signal.SIGTERM)
    assert select.select([main], [], [], 90)[0], "the daemon does not stop"
    for process in main, *others:
        with contextlib.suppress(ProcessLookupError):
            signal.pidfd_send_signal(process, signal.SIGKILL)
        os.close(process)


def test_a_transaction_that_is_rolled_back_publishes_nothing(lab):
    if not is_postgres(lab):
        lab.db.sql("SET GLOBAL tx_isolation = 'READ-UNCOMMITTED';")
    with subprocess.Popen([*lab.db.client, *(() if is_postgres(lab) else ("--unbuffered",)), "lis"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as session:
        print(f"BEGIN; UPDATE jg SET 结果 = '6.9', gxsj = {ago(1)} WHERE id = 1; DELETE FROM jg WHERE id = 2; {lab.insert()} SELECT 'open';", file=session.stdin, flush=True)
        assert session.stdout.readline() == "open\n"
        lab.run()
        lab.agree(sorted(lab.db.sql("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED;" * (not is_postgres(lab))
                                    + "SELECT sfzh, bgdh, cjsj, xmmc, 结果, bgzt FROM jg")))
        print("ROLLBACK;", file=session.stdin)


@pytest.mark.parametrize("ending", ("node", signal.SIGINT, signal.SIGKILL))
def test_an_abandoned_query_is_cancelled(lab, ending):
    """The server computes, and so does not notice by itself that its client has gone."""
    def running():
        return lab.db.sql("SELECT pid FROM pg_stat_activity WHERE usename = 'huren' AND wait_event = 'PgSleep'" if is_postgres(lab) else
                          "SELECT id FROM information_schema.processlist WHERE user = 'huren' AND command <> 'Sleep' AND time > 0")

    if ending != "node":
        daemon("stop")
    with guarded_by(lab, "pg_sleep(600)::text = ''" if is_postgres(lab) else "BENCHMARK(1e11, id) = 0"):
        if ending == "node":
            until("the query runs", running, 90)
            lab.db.line.greeting_s = 1  # A busy server is slow to accept the connection that cancels.
            stop_as_systemd_does()
            lab.db.line.greeting_s = 0
        else:
            with subprocess.Popen([HUREN, "--home", str(ISSUER), "source", "run", lab.name]) as command:
                until("the query runs", running)
                command.send_signal(ending)
        until("the query has ended", lambda: not running(), 30)
    daemon("start")


def test_a_comparison_that_keeps_failing_stops_no_correction(lab):
    """The view fails on the rows that only a comparison reads, as it would under a time limit."""
    def notices():
        return {notice["kind"]: notice["detail"] for notice in lab.state()["notices"]}

    def failed_sweeps():
        return [task for task in map(json.loads, huren("--json", "todo", ok=(0, 1)).splitlines()) if task["kind"] == "source_sweep"]

    body = {"PostgreSQL": "STABLE LANGUAGE plpgsql COST 10000 AS $$ BEGIN IF n = 99 THEN RAISE 'too slow'; END IF; RETURN 1; END $$;",
            "MariaDB": "DETERMINISTIC BEGIN IF n = 99 THEN SIGNAL SQLSTATE '70100' SET MESSAGE_TEXT = 'too slow'; END IF; RETURN 1; END //"}
    lab.db.sql("DELIMITER //\n" * (not is_postgres(lab)) + f"CREATE FUNCTION answers(n int) RETURNS int {body[lab.db.kind]}")
    lab.db.commit(lab.insert() + f"UPDATE jg SET id = 99, gxsj = {ago(3000)}, bgdh = 'OLD' WHERE id = {lab.count};")
    lab.db.sql("CREATE INDEX changed ON jg (gxsj); CREATE INDEX numbered ON jg (bgdh);")
    lab.run()

    lab.db.sql("ALTER TABLE jg RENAME TO stored; CREATE VIEW jg AS SELECT id, bgdh, sfzh, cjsj, shsj, bgzt, xmmc, 结果, "
               "CASE answers(id) WHEN 1 THEN dw END AS dw, gxsj FROM stored;")
    for value, options, code in ("6.9", (), 2), ("6.8", ("--quick",), 0):
        lab.db.sql(f"UPDATE stored SET 结果 = '{value}', gxsj = {ago(float(value) - 6)} WHERE id = 3 AND xmmc = '钾';")
        lab.run(*options, ok=(code,))
        lab.agree(sorted(lab.db.sql("SELECT sfzh, bgdh, cjsj, xmmc, 结果, bgzt FROM stored")))
        assert "Deleted reports go unnoticed" in notices()["broken"] and "too slow" in notices()["broken"]

    # Now the view fails on a row that only the nightly sweep reads.
    lab.db.sql("UPDATE stored SET id = 98 WHERE id = 99;"
               f"INSERT INTO stored SELECT 99, 'OLDER', sfzh, cjsj, shsj, bgzt, xmmc, 结果, dw, {ago(20 * 1440)} FROM stored WHERE id = 98;")
    lab.run(ok=(2,))
    lab.run("--quick")
    assert notices() == {} and "too slow" in failed_sweeps()[0]["text"]

    lab.db.sql("DELETE FROM stored WHERE id = 99; DROP VIEW jg; ALTER TABLE stored RENAME TO jg;")
    assert "0 published, 0 corrected, 0 withdrawn" in lab.run() and notices() == {} and not failed_sweeps()


def test_a_failed_query_counts_against_the_share_of_time(lab):
    """Two polls fail after a second each, so the next one is due in 100 seconds."""
    def rests():
        connections = lab.db.line.connections
        huren("source", "run", lab.name, "--scheduled", ok=(0, 2))
        return lab.db.line.connections == connections

    slow_failure = "pg_sleep(1)::text::int = 0" if is_postgres(lab) else "(SELECT SLEEP(1) UNION ALL SELECT 1) = 0"
    with guarded_by(lab, slow_failure):
        until("the node leaves the database alone", lambda: "broken" in json.dumps(lab.state()) and rests() and rests(), 90)
