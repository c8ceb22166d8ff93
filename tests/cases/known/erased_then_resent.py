"""A restored issuer keeps a resent correction of an erased patient only for the open recall, and does not call it served again."""
from case_steps import Wrong, erase, homes, must, publish, recognizes, restore, said, soon, start, stop, text, up, work
from network import RI


def scenario():
    up(4)
    publish("h1", "R1", 1, "4.10")
    recognizes("h2", 1, "4.10")
    stop("h2")
    homes.remove("h2")
    must("h1", "backup", work + "/backup", "--unencrypted")
    correction = publish("h1", "R1", 1, "6.90", "C")
    erase("h1", 1)
    restore("h1", work + "/backup")
    soon(lambda: not must("h1", "status")[0]["owes"], "the erasure does not go on")
    if "served again" in text("h1", "import", correction):
        raise Wrong(said(600))
    assert "6.90" not in text("h3", "lookup", "--patient", RI(1), "--all")
    start("h2")
    soon(lambda: "6.90" in text("h2", "recall", "list"), "the recall lacks the new value")
