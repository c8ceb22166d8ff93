"""With only a report time, a reused number replaces a report only if its status says so.  A value that returns stands beside the published one."""

from case_steps import ago, hours, iso, look, must, potassium, recognizes, run, size, soon, table, up, uses

FINAL, CORRECTED, VOID = "已审核", "已更正", "作废"
TIMES = ago(2), ago(1), hours(1)
# Each story has a report number, its rows as (time, value, status), and the values that then stand.  A doubtful one has a question mark.
STORIES = [
    *((number, [(0, "4.10", FINAL), (1, "4.90", FINAL)], "4.10? 4.90") for number in ("SH0001", "12", "202600012345")),
    ("LATE1", [(1, "4.90", FINAL), (0, "4.10", FINAL)], "4.10? 4.90"),
    ("SAME1", [(0, "4.10", FINAL), (1, "4.10", FINAL)], "4.10 4.10"),
    ("SAID1", [(0, "4.10", FINAL), (1, "4.90", CORRECTED)], "4.90"),
    ("SAID2", [(0, "4.10", FINAL), (1, "4.50", FINAL), (2, "4.90", CORRECTED)], "4.10? 4.50? 4.90"),
    ("SAID3", [(0, "4.10", FINAL), (1, "4.50", CORRECTED), (2, "4.90", FINAL)], "4.50? 4.90"),
    ("VOID1", [(0, "4.10", FINAL), (1, "4.10", VOID)], ""),
    ("VOID2", [(0, "4.10", FINAL), (1, "4.90", VOID)], "4.10?"),
    ("VOID3", [(0, "4.10", FINAL), (1, "4.90", FINAL), (2, "4.90", VOID)], "4.10?"),
    ("OPEN1", [(0, "4.10", FINAL), (1, "4.90", "未审核")], "4.10?"),
]


def reported(number, patient, time, value, status):
    cells = potassium(number, patient, value, 报告时间=iso(TIMES[time]), 状态=status)
    del cells["采样时间"]
    return cells


def scenario():
    up()
    stories = dict(enumerate(STORIES, 10))
    files = [table(f"{n}.csv", *(reported(number, patient, *rows[n]) for patient, (number, rows, _) in stories.items() if n < len(rows))) for n in range(3)]
    must("h1", "source", "add", "lis", files[0], "--yes")
    must("h1", "import", "--sender", "lis", files[0])
    recognizes("h2", 10, "4.10")
    assert "doubtful" in run("h1", "import", "--sender", "lis", *files[1:])[0]["reason"], run.said
    for patient, (number, _, expected) in stories.items():
        look("h1", patient, "--all")
        seen = sorted(r["value"] + "?" * bool(r.get("doubtful")) for r in look.answer["results"] if r.get("value"))
        assert seen == expected.split(), (number, seen)
    soon(lambda: uses("h2"), "the physician gets no recall")
    entries = size("h1")
    run("h1", "import", "--sender", "lis", *files, *reversed(files))
    assert size("h1") == entries, "the same files have changed something"

    # A further copy of either value cannot tell which is right.
    for value, expected in ("6.90", "6.90"), ("4.10", "4.10"), ("6.90", "4.10! 6.90!"), ("4.10", "4.10! 6.90!"):
        run("h1", "import", table("3.csv", potassium("R3", 3, value)))
        look("h1", 3)
        seen = sorted(r["value"] + "!" * bool(r.get("doubtful") or r.get("contradicted")) for r in look.answer["results"] if r.get("value"))
        assert seen == expected.split(), run.out
