# Tier: full
# Goal: what release 0.6.0 published is repaired or listed for resending.
# Method: it runs one hospital under that release, and then under this one.
from case_steps import ago, hl7, homes, look, must, poll, potassium, program, publish, row, run, signs, size, source, spread, sql, start, stop, table, text, todo, up
from harness import HUREN, released


def items(*patients):
    spread()
    found = []
    for patient in patients:
        look("h2", patient, "--all")
        found += [r.get("item") or "" for r in look.answer["results"] if r.get("value")]
    return found


def update():
    before = size("h1")
    stop("h1")
    program["h1"] = HUREN
    start("h1")
    signs("h1")
    assert size("h1") == before, "the change of release has published something"


def remap(code, item):
    must("h1", "map", code, item)
    return text("h1", "import", "--retry", codes=(0, 1))


def delete_claimed(patient):
    """The database withdraws its potassium from a report that a message brought first."""
    sql("DELETE FROM jg WHERE bgdh = ?", f"DB{patient}")
    poll()
    poll("--all")
    assert items(patient) == ["LAB.NA"], run.said


def is_doubtful(patient, **more):
    """Import one report number for this patient."""
    run("h1", "import", table("rival.csv", potassium("SH260117", patient, "4.10", **more)))
    assert look("h1", patient), run.said
    return look.answer["results"][0].get("doubtful")


def test_repairs_across_an_upgrade(fresh_steps):
    old = released("7c513edd")
    up(using=old)
    program.update(dict.fromkeys(homes, old))
    must("h1", "map", "A", "LAB.K")
    publish("h1", "NUMBERED", 1, "4.10", code="A^XM^L", number="77001234")
    closed = publish("h1", "CLOSED", 2, "4.10", code="A^XM^L")
    for patient, code in enumerate("BCD", 3):
        publish("h1", code, patient, "4.10", code=code + "^XM^L")
    row("DB9", 9, "4.10", examined=ago(5))
    for patient in 10, 11:
        must("h1", "import", hl7(f"DB{patient}", patient, "4.10", more=["NM|2951-2^钠^LN||140|mmol/L|"]))
        row(f"DB{patient}", patient, "4.10", changed=ago(1, 9))
    source("h1")
    poll()
    flagged = table("flags.csv", potassium("F1", 20, "6.90", 异常标志="PH"))
    must("h1", "source", "add", "sh", flagged, "--means", "flags:PH=H", "--yes")
    assert not is_doubtful(30)

    update()
    assert is_doubtful(31) and not look("h1", 30), "the rival of a report that cannot be reopened has no mark"
    assert not is_doubtful(31, 状态="corrected")
    assert "import --retry" not in todo("h1") and "flags:PH=H" in todo("h1")
    must("h1", "source", "add", "sh", flagged, "--yes")
    assert "flags:PH=H" in todo("h1")
    must("h1", "source", "add", "sh", flagged, "--means", "flags:PH=H", "--yes")
    assert "flags:PH" not in todo("h1")
    assert "report CLOSED is unchanged" in remap("A", "LAB.UREA") and items(1, 2) == ["LAB.UREA", "LAB.K"]
    assert "could not be applied" in todo("h1") and "report CLOSED is unchanged" in text("h1", "import", "--retry")
    must("h1", "import", closed)
    assert "CLOSED" not in remap("B", "LAB.K") and items(2, 3) == ["LAB.UREA", "LAB.K"]
    publish("h1", "NEW", 6, "4.10", code="C^XM^L")
    delete_claimed(10)
    remap("C", "LAB.K")
    assert items(4, 5, 6) == ["LAB.K", "", "LAB.K"]
