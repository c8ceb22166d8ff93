"""The laboratory deletes a critical and a normal report from its database.  By USB drive, only the first is a task to telephone."""
from case_steps import ago, carry, poll, row, run, soon, source, sql, up


def scenario():
    up(usb=True)
    carry()
    carry()
    for n in range(1, 7):
        row(f"R{n}", n, "6.9" if n == 1 else "4.1", examined=ago(n), changed=ago(n, 9))
    source("h1")
    poll()
    sql("DELETE FROM jg WHERE bgdh IN ('R1', 'R2')")

    def tasks():
        poll()
        return [(task["report_id"], task["what"]) for task in run("h1", "recall", "list") if task["side"] == "telephone"]

    assert soon(tasks, "the deletion raises no task") == [("R1", "withdrawn")], run.out
