"""A backup has only a result that was withdrawn while its erasure waited.  The restored issuer erases it, with its attachment."""
from case_steps import decision, erase, home, homes, must, need, pdf, publish, restart, restore, run, shown, soon, stop, stored, up, work


def scenario():
    up(4)
    publish("h1", "R1", 1, "4.10", file=pdf("hers"))
    must("h1", "backup", work + "/backup", "--unencrypted")
    assert stored(home("h1"))
    shown("h2", 1, "4.10")
    must("h2", "doubt", decision(), "value")
    need(lambda: run("h1", "doubt", "list"), "no doubt")
    erase("h1", 1)
    stop("h2")
    homes.remove("h2")
    publish("h1", "R1", 1, "4.10", "W")
    restore("h1", work + "/backup")
    need(lambda: not must("h1", "status")[0]["owes"], "the erasure does not go on")
    restart("h1")
    soon(lambda: not stored(home("h1")), "the withdrawn version keeps its attachment", 0.5)
