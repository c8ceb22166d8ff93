# Tier: full
# Goal: an update stops no source that 0.14.0 saved, although that release read no bit or binary columns.
# Method: the real 0.14.0 saves and runs three sources in MariaDB, and this release takes them over.
import os

import pytest

from database_servers import start
from harness import mixed_program, needs_odbc, released
from typed_tables import POTASSIUM, View

pytestmark = needs_odbc("MariaDB Unicode")


@pytest.fixture
def mariadb():
    with start("MariaDB") as database:
        yield database


def test_the_update_stops_no_saved_source(network, folder, monkeypatch, mariadb):
    current = os.environ["HUREN"]
    monkeypatch.setenv("HUREN", mixed_program(folder, released("0.14.0"), "h1"))
    net = network(1, HR_HTTP="no")
    net.stop("h1")
    cells = POTASSIUM | dict(status="1", deleted=0, critical=0, flags=0, is_sent=0, secret=0, note=b"", extra_data=b"{}")
    view = View(net, mariadb, cells, deleted="bit(1)", critical="bit(1)", flags="bit(2)", is_sent="bit(1)", secret="bit(1)", note="blob", extra_data="blob")
    coded = View(net, mariadb, POTASSIUM | dict(status=b"3"), status="varbinary(2)")
    explained = View(net, mariadb, POTASSIUM | dict(status=0), status="bit(1)")
    valid, void, flagged, noted = view.add(is_sent=1, secret=1), view.add(deleted=1), view.add(critical=1), view.add(note="标本溶血".encode())
    coded.add()
    explained.add()
    deleted = explained.add(status=1)
    view.connect(*(f"--column={column}" for column in ["status=status", "deleted=status", "critical=critical", "flags=flags", "note=note"]), "--means=status:1=final")
    coded.connect()
    explained.connect("--means=status:0=final", "--means=status:1=withdrawn", "--means=status:=final")
    assert [one.run()["published"] for one in (view, coded, explained)] == [4, 1, 2]

    monkeypatch.setenv("HUREN", current)
    net.start("h1")
    net.stop("h1")
    for one in view, coded:
        patient = one.add(value="6.9")
        assert one.run()["waiting"] == 0 and [(result["value"], result["note"]) for result in one.shown(patient)] == [("6.9", "")]
        assert [task["level"] for task in one.tasks()] == ["now"]
    assert view.unread() == dict.fromkeys(["deleted", "flags", "is_sent", "secret"], "unexplained")
    assert view.shown(flagged)[0]["critical"] and view.shown(noted)[0]["note"] == "标本溶血"
    explained.run()
    assert not explained.shown(deleted) and not explained.tasks()

    # Saving the source does not stop it either, and the status 1 says nothing about the bit 1.
    assert view.answer()["counts"]["waiting"] == view.run()["waiting"] == 0 and view.tasks()
    assert "source_column" not in [task["kind"] for task in net.todo("h1")], "that task says that an unread bit prevents a preselection"

    changes = view.answer("--means=status:deleted:0=final", "--means=status:deleted:1=withdrawn", "--column=flags=-", "--column=is_sent=-", "--column=secret=-")["changes"]
    assert not changes["repairs"] or changes["withdraws"] == 1, "the preview states a wrong number"
    assert view.run()["withdrawn"] == 1
    assert not view.shown(void) and not view.tasks()
    assert [(result["status"], result["note"], result.get("doubtful", False)) for result in view.shown(valid)] == [("final", "", False)]
