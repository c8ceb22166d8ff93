# Tier: change
# Goal: an order's page shows the patient's month and her diagnoses, and what it only displays changes no advice.
# The patients are made up, and the expectations are model-labelled.


def sodium(patient, days, value="140"):
    return patient.row("钠", value, days=days, 互认项目代码="LAB.NA", 单位="mmol/L", 参考区间="137-147")


def logged(net, patient):
    """Return the number of reports that h1 has given, and that of h2's verdicts."""
    issuer, asker = (net.run(name, "audit", "who", "--patient", "RI:" + patient.card, codes=(0, 1)) for name in ("h1", "h2"))
    return sum(len(line["results"]) for line in issuer if line.get("what") == "given"), sum("from" in line for line in asker)


def test_the_months_draws_are_read_and_change_no_advice(net):
    plain, low, misfiled = (net.patient() for _ in range(3))
    later = 1, 9, 11, 13, 15, 17, 19
    rows = [sodium(plain, 1), sodium(low, 27, "131"), sodium(low, 33, "129"), sodium(misfiled, 27, "131") | {"姓名": "赵大山"}]
    net.publish("h1", rows + [sodium(patient, days) for patient in (low, misfiled) for days in later], codes=(0, 1))

    pages = [net.order("h2", patient, ["钠"], name="") for patient in (plain, low, misfiled)]
    for page in pages[1:]:
        assert "至少3天查过" in page.text and "姓名不一致" not in page.text, "nothing graver than the test's frequency speaks against it"
    assert logged(net, low) == (8, logged(net, plain)[1])
    assert "131" in pages[1].load(pages[1].url + "/0").text
    assert "131" not in pages[2].load(pages[2].url + "/0").text
