"""Under full replication a clinic disputes an erased result.  Its host and a third hospital lose their copies, but not a later correction."""
from case_steps import decision, edit, erase, hidden_from, hl7, must, need, publish, recognizes, run, sees, shown, soon, text, up
from network import RI


def scenario():
    up(3, HR_REPLICATION="full", HR_HOSTED="h2")
    run("h1", "import", edit(hl7("R1", 1, "4.10"), "^^^^NI", "^^^^NI~E22345678^^^^PPN"))
    recognizes("h3", 1, "4.10")
    shown("h2:h4", 1, "4.10")
    must("h2:h4", "doubt", decision(), "value")
    need(lambda: run("h1", "doubt", "list"), "no doubt")
    erase("h1", 1)
    for h in "h3", "h2":
        hidden_from(h, 1, "the patient is erased")
    assert "4.10" not in text("h3", "lookup", "--patient", "PP:E22345678", "--all")
    sees("h2:h4", 1, "4.10")
    assert "doubt" in run.out, run.out
    hidden_from("h2", 1, "only its clinic disputes the result")

    publish("h1", "R1", 1, "6.90", "C")
    soon(lambda: "6.90" in text("h3", "recall", "list", "--cursor", "start"), "the poll lacks the new value, which is restricted")
    sees("h2:h4", 1, "6.90")
    hidden_from("h2", 1, "only its clinic had the result")
    soon(lambda: erase("h1", 1) or "6.90" not in text("h1", "lookup", "--patient", RI(1), "--all"), "the erasure does not end")
    must("regulator", "audit", "verify")
