"""An erasure waits for a doubt about a result that the backup lacks.  The restored issuer completes it without the laboratory,
under both documents, and spares another patient's result."""
from case_steps import carry, decision, edit, erase, hl7, homes, must, need, publish, restore, run, shown, soon, up, work
from network import RI


def holders(patient):
    return run("h3", "erase", "--patient", patient, "--dry-run")[0]["others"]


def scenario():
    up(4, usb=True, HR_REPLICATION="full")
    carry()
    must("h1", "backup", work + "/backup", "--unencrypted")
    must("h1", "import", edit(hl7("R1", 1, "4.10"), "^^^^NI", "^^^^NI~E22345678^^^^PPN"))
    publish("h1", "R2", 2, "4.20")
    shown("h2", 1, "4.10")
    must("h2", "doubt", decision(), "value")
    need(lambda: run("h1", "doubt", "list"), "no doubt")
    erase("h1", 1)
    homes.remove("h2")  # The restored issuer does not learn of the doubt again.
    carry()
    assert holders(RI(1)) and holders("PP:E22345678")
    restore("h1", work + "/backup")
    soon(lambda: not holders(RI(1)) and not holders("PP:E22345678"), "the erased result still stands")
    assert holders(RI(2))
