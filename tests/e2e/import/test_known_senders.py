# Tier: full
# Goal: the senders and profiles of release 0.6.0 keep their reading after the upgrade, and the operator gets a task for each assumption.
# Method: it feeds a host of a clinic before and after its upgrade.
import json

from case_steps import edit, hidden_from, hl7, homes, hours, look, must, not_offered, potassium, program, publish, restart, run, sees, size, table, text, today, todo, up, write
from harness import released
from network import RI


def from_clinic(report, patient, value, status="F"):
    must("h1", "import", edit(hl7(report, patient, value, status), "|HOSP|", "|石桥卫生院|"))


def document(patient, issuer):
    value = dict(resourceType="Observation", id="k", status="final", code={"coding": [{"system": "http://loinc.org", "code": "2823-3"}]},
                 valueQuantity={"value": 4.1, "unit": "mmol/L"})
    must("h1", "import", write("r.json", json.dumps(dict(
        resourceType="DiagnosticReport", identifier=[{"value": f"F{patient}"}], status="final", code={"text": "电解质"},
        subject={"identifier": {"system": "urn:oid:2.16.156.10011.1.3", "value": RI(patient)[3:]}},
        effectiveDateTime=today(-1) + "T08:00:00+08:00", performer=[{"reference": "#o"}], result=[{"reference": "#k"}],
        contained=[dict(resourceType="Organization", id="o", identifier=[{"value": issuer}]), value]))))


def check_documents():
    document(42, "h3")
    document(43, "h1")
    for patient, issuer in (41, "h1"), (42, "h3"):
        sees("h2", patient, "4.1")
        assert look.answer["results"][0]["issuer"] == issuer, run.out
    for patient in 43, 41:
        must("h1:h3", "optout", "out", "--patient", RI(patient))
    hidden_from("h2", 41, "her earlier document may be the clinic's")
    sees("h2", 43, "4.1")


def feed(n):
    from_clinic(f"A{n}", n, "4.10")
    must("h1", "import", table("a.csv", potassium(f"B{n}", n + 1, "4.10", 标本类型="6")))
    publish("h1", f"C{n}", n + 2, "140", number=f"1002{n}", code="2951-2^钠^LN")
    must("h1", "import", "--sender", "tj", table("b.csv", potassium(f"D{n}", 0, "4.10", 病历号=f"1002{n}")))
    for patient in range(n, n + 3):
        sees("h2", patient, "4.10")


def test_known_senders(fresh_steps):
    old = released("7c513edd")
    up(using=old, HR_HOSTED="h1")
    program.update(dict.fromkeys(homes, old))
    must("h1", "source", "add", "tj", table("b.csv", potassium("D", 0, "4.10", 病历号="100200")), "--yes")
    feed(10)
    from_clinic("A30", 30, "4.10")
    publish("h1", "W1", 11, "6.90", "Z")
    for patient, actions in (31, ["out"]), (32, ["out", "in"]):
        from_clinic(f"A{patient}", patient, "4.10")
        for action in actions:
            must("h1:h3", "optout", action, "--patient", RI(patient))
    must("h1", "source", "add", "sh", table("c.csv", potassium("S", 1, "4.10")), "--yes")
    run("h1", "import", "--sender", "sh", table("c.csv", potassium("W3", 33, "6.93", ZFBZ="7")))
    must("h1", "source", "remove", "sh")
    drug = table("d.csv", potassium("M1", 34, ">=4", 项目代码="OXA", 项目名称="苯唑西林", 单位="μg/mL", 参考区间="", 药敏结果="R"))
    run("h1", "import", drug)
    for patient in 40, 41:
        document(patient, "h3")
    must("h1:h3", "optout", "out", "--patient", RI(40))
    entries = size("h1")
    del program["h1"]
    restart("h1")
    assert not look("h2", 40), "her opt-out at the clinic does not cover the document that 0.6.0 took for the host's"
    hidden_from("h2", 40, "she opted out before the upgrade")
    assert size("h1") == entries + 2, "the upgrade has published more than that restriction and its journal entry"
    assert [(r["outcome"], r["items"][0]["flags"]) for r in run("h1", "import", drug)] == [("repeat", ["R"])], run.said
    check_documents()
    feed(20)
    hidden_from("h2", 31, "she opted out at the clinic before the upgrade")
    sees("h2", 32, "4.10")
    assert "source sh was removed" in text("h1", "import", "--retry") and not look("h1", 33), run.said
    assert all(task in todo("h1") for task in ("LIS,member,石桥卫生院", "*,SPM-4,6", "tj --hospital-numbers")), run.said

    must("h1:h3", "optout", "out", "--patient", RI(1))
    from_clinic("E1", 1, "4.10")
    hidden_from("h2", 1, "she has opted out at the clinic")
    for patient in 20, 22, 30:
        must("h1:h3", "optout", "out", "--patient", RI(patient))
    for patient in 20, 30:
        hidden_from("h2", patient, "her earlier report may be the clinic's")
    assert look("h2", 22, "--all") == ["140", "4.10"], "the host's own reports are restricted"
    must("h1", "map", "石桥卫生院", "h3", "--system", "member")
    must("h1", "source", "add", "tj", "--hospital-numbers", "--yes")
    for report, patient, status, issuer in ("A10", 10, "C", "h1"), ("E2", 2, "F", "h3"):
        from_clinic(report, patient, "4.50", status)
        sees("h2", patient, "4.50")
        assert look.answer["results"][0]["issuer"] == issuer, run.out
    assert "石桥卫生院" not in todo("h1") and "--hospital-numbers" not in run.said, run.said

    publish("h1", "W2", 21, "6.90", "Z", examined=hours(2))
    not_offered("h2", 21, "4.10", "release 0.6.0 ignores the stand-in")
