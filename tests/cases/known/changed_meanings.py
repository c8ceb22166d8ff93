"""A changed row of the code map reaches the published results that it certainly covers, and no others."""
from case_steps import ago, edit, files, hl7, home, look, must, pdf, potassium, publish, recognizes, run, size, soon, spread, table, text, up, uses, write
from messages import card
from network import RI


def items(patient):
    spread()
    look("h2", patient, "--all")
    return sorted((r["value"], r.get("item") or "") for r in look.answer["results"] if r.get("value") and "附件" not in r["value"])


def is_due():
    """The task for the reports that must be sent again names the same command."""
    tasks = text("h1", "todo")
    return tasks.count("import --retry") > tasks.count("could not be applied")


def retry(*options):
    return text("h1", "import", "--retry", *options, codes=(0, 1))


def unchanged_rows():
    """The items of these results came from a second code, from --map, and from rows that the record cannot name."""
    write(home("h1") + "/codemap.csv", "sender,system,local_code,item\n*,*,A1,-\n*,*,A2,LAB.UREA\n*,*,A3,LAB.UREA\ntj,*,A3,LAB.K\nHOSP,*,A4,LAB.K\n")
    publish("h1", "A1", 1, "4.10", code="A1^XM^L^2823-3^^LN")
    must("h1", "import", "--map", write("more.csv", "local_code,item\nA2,LAB.K\n"), hl7("A2", 2, "4.10", code="A2^XM^L"))
    must("h1", "import", "--sender", "tj", hl7("A3", 3, "4.10", code="A3^XM^L"))
    must("h1", "import", edit(hl7("A4", 4, "4.10", code="A4^XM^L"), "^^^^NI", "^^^^NI~E22345678^^^^PPN"))
    assert "corrects" not in text("h1", "map", "A9", "LAB.NA") and not is_due()
    recognizes("h2", 4, "4.10")
    assert "withdraws 0" in text("h1", "map", "A4", "LAB.UREA", "--sender", "HOSP") and is_due()
    retry()
    assert [items(n) for n in (1, 2, 3, 4)] == [[("4.10", "LAB.K")]] * 3 + [[("4.10", "LAB.UREA")]] and not is_due()
    assert [r["item"] for r in run("h2", "lookup", "--patient", "PP:E22345678", "--all")[0]["results"] if r.get("value")] == ["LAB.UREA"]
    soon(lambda: any(use.get("state") in ("changed", "withdrawn") for use in uses("h2")), "the use of the wrong item has no recall")


def reused_codes():
    for code, item in ("B1", "LAB.K"), ("B2", "LAB.K"), ("B3", "-"):
        must("h1", "map", code, item)
    publish("h1", "B2", 11, "4.20", code="B1^NEW^L", more=["NM|B3^NEW3^L||4.40|mmol/L|"])
    publish("h1", "B1", 10, "4.10", code="B1^OLD^L", more=["NM|B3^OLD3^L||4.30|mmol/L|"], examined=ago(3))
    publish("h1", "B3", 12, "4.10", code="B2^钾^L")
    told = [text("h1", "map", code, item) for code, item in (("B1", "LAB.UREA"), ("B3", "LAB.GLU"), ("B2", "LAB.UREA"))]
    assert ["keep their old one (1 in all)" in said for said in told] == [False, False, True], told
    assert "report B1 is unchanged" in retry()
    retry()
    assert "could not be applied" in text("h1", "todo") and not is_due()
    assert [items(n) for n in (10, 11, 12)] == [[("4.10", "LAB.K"), ("4.30", "")], [("4.20", "LAB.UREA"), ("4.40", "LAB.GLU")], [("4.10", "LAB.K")]]


def specimen_and_deleted_row():
    must("h1", "map", "X6", "blood", "--system", "SPM-4")
    must("h1", "import", edit(hl7("C1", 20, "4.10"), ago(1) + "|" * 8, ago(1) + "|" * 8 + "X6"))
    edit(home("h1") + "/codemap.csv", "*,*,A1,-\n", "*,*,A1,-\n*,*,C2,LAB.K\n")
    publish("h1", "C2", 21, "4.10", code="C2^XM^L")
    edit(home("h1") + "/codemap.csv", "*,*,C2,LAB.K\n", "")
    soon(lambda: not is_due(), "the worker has not applied the deleted row")
    assert (items(20), items(21)) == ([("4.10", "LAB.K")], [("4.10", "")])
    assert "corrects 1 published report and withdraws 0" in text("h1", "map", "X6", "urine", "--system", "SPM-4")
    retry()
    assert items(20) == items(21) == [("4.10", "")]


def sensitive_part():
    must("h1", "map", "D1", "LAB.K")
    publish("h1", "D1", 30, "4.10", code="D1^XM^L", more=["NM|D2^特检^L||5.55|mmol/L|"])
    publish("h1", "D2", 31, "4.10", more=["NM|D2^特检^L||5.55|mmol/L|"], file=pdf("5.55"))
    spread()
    assert files("h2", 31)
    must("h1", "map", "D1", "LAB.UREA")
    must("h1", "map", "D2", "yes", "--system", "sensitive")
    retry()
    assert items(30) == [("4.10", "LAB.UREA")] and items(31) == [("4.10", "LAB.K")] and not files("h2", 31)
    must("h1", "release", "--patient", RI(30), "--to", "h2")
    assert [(row["report_id"], row["day"].replace("-", "")) for row in must("h1", "release", "--list")] == [("D1", ago(1)[:8])]


def value_elsewhere():
    publish("h1", "E1", 40, "见备注", code="E1^XM^L")
    must("h1", "map", "E1", "LAB.K")
    retry()
    assert items(40) == [("见备注", "")]


def many_withdrawals():
    must("h1", "map", "F1", "LAB.K")
    must("h1", "import", *(hl7(f"F{n}", n, "4.10", code="F1^XM^L") for n in range(50, 62)))
    must("h1", "map", "F1", "-")
    assert "--withdraw" in retry() and run.code == 1 and is_due() and items(50) == [("4.10", "LAB.K")]
    assert card(50) not in retry("--withdraw") and not is_due() and items(50) == [("4.10", "")]
    before = size("h1")
    must("h1", "map", "F2", "-")
    retry()
    assert size("h1") == before


def long_log():
    """G1 is in every tenth of 1,100 reports, and G2 only in the oldest three, which the preview does not reach."""
    def coded(n):
        code = "G2" if n <= 103 else "G1" * (n % 10 == 0)
        return potassium(f"G{n}", n, "4.10", **dict(项目代码=code, 项目名称="XM" + code, 参考区间="") if code else {})

    for code in "G1", "G2":
        must("h1", "map", code, "LAB.K")
    retry()
    text("h1", "import", table("long.csv", *map(coded, range(101, 1201))), codes=(0,))
    said = text("h1", "map", "G2", "LAB.UREA")
    assert "only the newest 1000 reports" in said and "corrects" not in said and is_due()
    assert "corrects 100 published" in text("h1", "map", "G1", "LAB.UREA")
    before = size("h1")
    assert "corrects 113 published" in retry() and size("h1") == before + 113 and not is_due()
    assert [items(n) for n in (101, 110, 1200, 1199)] == [[("4.10", "LAB.UREA")]] * 3 + [[("4.10", "LAB.K")]]

    must("h1", "map", "G2", "-")
    assert "--withdraw" not in retry() and items(101) == [("4.10", "")], "three are few among all reports"


def scenario():
    up()
    for step in unchanged_rows, reused_codes, specimen_and_deleted_row, sensitive_part, value_elsewhere, many_withdrawals, long_log:
        step()
