"""The records of a removed source go on waiting.  A removal that cannot withdraw the stand-ins fails, and can be repeated."""

import os
import shutil

from case_steps import hl7, home, hours, iso, look, must, not_offered, offered, poll, potassium, row, run, size, soon, source, sql, start, stop, table, text, up


def waiting_row():
    sample = table("0.csv", potassium("S", 1, "4.10"))
    waiting = table("1.csv", potassium("W1", 1, "6.93", 采样时间=iso(hours(2)), ZFBZ="7"))
    must("h1", "source", "add", "sh", sample, "--yes")
    run("h1", "import", "--sender", "sh", waiting)
    not_offered("h2", 1, "4.10", "a row waits")
    entries = size("h1")
    must("h1", "source", "remove", "sh")
    must("h1", "source", "add", "other", sample, "--yes")
    assert "source sh was removed" in text("h1", "import", "--retry") and run.code == 1, run.said
    assert "source sh was removed" in text("h1", "quarantine", "list"), run.said
    assert size("h1") == entries, "the row was read without its profile"
    must("h1", "source", "add", "sh", waiting, "--column", "ZFBZ=-", "--yes")
    soon(lambda: "6.93" in look("h2", 1), "the new profile does not release the row")


def named_by_content():
    must("h1", "source", "add", "tj", table("0.csv", potassium("S", 1, "4.10")), "--yes")
    run("h1", "import", table("2.csv", potassium("W3", 3, "6.93", 来源="tj", 状态="7")))
    must("h1", "source", "remove", "tj")
    assert "source tj was removed" in text("h1", "import", "--retry"), run.said
    must("h1", "quarantine", "drop", "--all")


def stop_signing():
    """A node whose store is a copy must ask its witnesses before it signs."""
    stop("h1")
    store = home("h1") + "/store/data.mdb"
    os.replace(shutil.copy(store, store + ".copy"), store)


def stand_ins():
    row("D7", 7, "4.10")
    row("D2", 2, "6.93", status="7", examined=hours(2))
    source("h1")
    poll("--all")
    not_offered("h2", 2, "4.10", "a row waits in the database")
    stop_signing()
    assert "could not be withdrawn" in text("h1", "source", "remove", "lis") and run.code == 2, run.said
    start("h1")
    soon(lambda: text("h1", "source", "remove", "lis") and run.code == 0, lambda: run.said)
    offered("h2", 2, "4.10")
    assert "no source is named" in text("h1", "source", "remove", "lis") and run.code == 1, run.said

    sql("DELETE FROM jg WHERE bgdh = 'D2'")  # Or the next poll gives the waiting row a new stand-in.
    source("h1")
    stop_signing()
    assert text("h1", "source", "remove", "lis") and run.code == 0, "without stand-ins, a removal needs no signature: " + run.said


def scenario():
    up()
    must("h1", "import", hl7("R1", 1, "4.10"), hl7("R2", 2, "4.10"))
    waiting_row()
    named_by_content()
    stand_ins()
