"""An erasure waits for a doubt, and the issuer is restored from a backup that lacks the last correction.  When the laboratory
resends its messages, no outdated value returns, no third hospital gets the result, and the erasure completes."""
from case_steps import decision, erase, hidden_from, homes, must, need, publish, restart, restore, run, shown, soon, stop, up, work
from network import RI


def is_erased():
    found = run("h1", "erase", "--patient", RI(1), "--reason", "wish", "--dry-run")[0]
    return found["results"] + found["left"] == 0


def scenario():
    up(4)
    sent = [publish("h1", "R1", 1, "4.10"), *(publish("h1", "R1", 1, value, "C") for value in ("4.20", "4.30"))]
    shown("h1", 1, "4.30")  # Its text makes the restored node erase again, with the earlier versions.
    must("h1", "backup", work + "/backup", "--unencrypted")
    sent.append(publish("h1", "R1", 1, "6.90", "C"))
    shown("h2", 1, "6.90")
    must("h2", "doubt", decision(), "value")
    need(lambda: run("h1", "doubt", "list"), "no doubt")
    erase("h1", 1)
    stop("h2")  # The restored issuer does not learn of the doubt again.
    homes.remove("h2")
    restore("h1", work + "/backup")
    need(lambda: not must("h1", "status")[0]["owes"], "the erasure does not go on")
    for message in sent:
        assert run("h1", "import", message)[0]["outcome"] == "erased", run.out
    hidden_from("h3", 1, "the patient is erased")
    restart("h1")
    soon(is_erased, "the erasure leaves the resent result")
