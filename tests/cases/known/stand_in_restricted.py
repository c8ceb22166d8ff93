"""A stand-in is restricted wherever its report might be, and the real report replaces it even after a restore."""

from case_steps import edit, hl7, hours, look, must, potassium, publish, restore, run, soon, spread, table, up, work
from network import RI


def scenario():
    up(HR_HOSTED="h1")
    must("h1", "optout", "out", "--patient", RI(1))
    run("h1", "import", hl7("W1", 1, "6.9", "Z", examined=hours(2)), edit(hl7("W2", 2, "6.9", examined=hours(2)), "|HOSP|", "|石桥卫生院|"),
        table("3.csv", potassium("W3", 3, "阳性", 项目代码="X", 项目名称="HIV抗体", 采样时间="昨天")), table("4.csv", potassium("W4", 4, "6.9", 采样时间="", 保密="7")))
    for options in (), ("--hold",):
        run("h1", "import", *options, table("5.csv", potassium("W5", 5, "6.9", 采样时间="昨天")))
    run("h1", "import", table("7.csv", potassium("W7", 7, "6.9", 项目代码="X7", 采样时间="昨天")))
    must("h1", "map", "X7", "yes", "--system", "sensitive")
    run("h1", "import", "--retry")
    spread()
    for patient in (1, 2, 3, 4, 5, 7):
        soon(lambda: look("h2", patient, "--all") or look.answer["results"], f"patient {patient} has no stand-in")
        assert "待发布" not in run.out and "HIV" not in run.out, run.out

    must("h1", "backup", work + "/backup", "--unencrypted")
    publish("h1", "W6", 6, "4.20", "Z", examined=hours(2))
    restore("h1", work + "/backup")
    soon(lambda: [row.get("report") for row in run("h1", "restore", "--missing")] == ["W6", None], lambda: "the missing reports are " + run.out)
    soon(lambda: publish("h1", "W6", 6, "4.20", examined=hours(2)) and run.code == 0, "the report is not published")
    spread()
    soon(lambda: look("h2", 6, "--all") and len(look.answer["results"]) == 1, lambda: "the stand-in stays: " + run.out)
