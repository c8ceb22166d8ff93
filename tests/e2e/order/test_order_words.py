# Tier: change
# Goal: a result in words is quiet only if it is plainly negative, and a doubtful remark ends the preselection of its panel.
from network import ago
from nodes import run_at

TEMPLATE = "经5天培养无细菌生长，不排除苛养菌感染"


def culture(patient, value, **columns):
    return patient.row("血培养", value, 互认项目代码="LAB.BACT.CULT.BLOOD", 标本类型="血液", **columns)


def test_an_unknown_wording_alarms_in_its_own_words(net):
    patient = net.patient()
    net.publish("h1", [culture(patient, "MRSA")])

    page = net.order("h2", patient, ["钾"])
    assert page.launched["interrupt"] is True
    assert "非明确阴性 血培养 MRSA" in page.text

    result = net.ask("h2", "lookup", patient, ["血培养"])["results"][0]
    assert result["critical"] is True
    assert "NOT PLAINLY NEGATIVE: MRSA; read the report" in [caveat["text"] for caveat in result["caveats"]]
    record = net.order("h2", patient, ["血培养"]).accept().sign()["record"]
    assert "非明确阴性：血培养（血液） MRSA" in record
    assert "危急值" not in record


def test_a_newer_unclear_result_is_not_called_critical(net):
    patient = net.patient()
    net.publish("h1", [culture(patient, "无菌生长", days=2, status="final"), culture(patient, TEMPLATE, status="preliminary")])

    said = run_at(net.home("h2"), "lookup", "--patient", "RI:" + patient.card, "--item", "血培养", codes=(0, 1)).stdout
    assert " UNCLEAR" in said and "A newer result is NOT PLAINLY NEGATIVE" in said
    assert "CRITICAL" not in said


def test_a_shared_banner_of_unclear_results_calls_none_critical(net):
    patient = net.patient()
    sites = {"BLOOD": "血液", "CSF": "脑脊液", "MARROW": "骨髓", "PLEURAL": "胸水"}
    net.publish("h1", [patient.row(f"{site}培养", "MRSA", 互认项目代码=f"LAB.BACT.CULT.{code}", 标本类型=site) for code, site in sites.items()])

    page = net.order("h2", patient, ["钾"])
    assert page.text.count("非明确阴性") == 1
    assert page.text.count("MRSA") == len(sites)
    assert "危急值" not in page.text.split()


def test_a_smear_of_spinal_fluid_is_critical(net):
    patient = net.patient()
    net.publish("h1", [patient.row("革兰染色", "查见革兰阴性双球菌", 互认项目代码="LAB.GRAM", 标本类型="脑脊液")])

    page = net.order("h2", patient, ["钾"])
    assert page.launched["interrupt"] is True
    assert "危急值 革兰染色 查见革兰阴性双球菌" in page.text


def test_a_test_for_a_dangerous_germ_has_an_alarm_under_an_unknown_name(net):
    cases = [("抗酸染色及普通培养", "痰", "查见抗酸杆菌", True), ("浓缩涂片查结核杆菌", "痰", "2+", True), ("结核抗体筛查", "血清", "阳性", False),
             ("疟原虫抗原快检", "全血", "阳性", True), ("疟原虫抗原快检", "全血", "阴性", False), ("疟原虫抗体", "血清", "阳性", False),
             ("隐球菌抗原滴度", "脑脊液", "1:320", True), ("隐球菌抗原滴度", "脑脊液", "<1:2", False)]
    patients = [net.patient() for _ in cases]
    net.publish("h1", [patient.row(name, value, 标本类型=specimen) for patient, (name, specimen, value, _) in zip(patients, cases)], codes=(1,))

    for patient, (name, _, value, alarms) in zip(patients, cases):
        assert net.ask("h2", "launch", patient, ["钾"], peek=True)["interrupt"] is alarms, (name, value)


def test_a_remark_ends_the_preselection_of_a_test_without_a_family(net):
    for remark, is_preselected in ("结果存疑", False), ("本结果仅对该标本负责", True):
        patient = net.patient()
        net.publish("h1", [patient.row("总胆固醇", "4.2", 互认项目代码="LAB.TC", 单位="mmol/L", 参考区间="3-5.2"), patient.row("备注", remark)], codes=(0, 1))

        page = net.order("h2", patient, ["总胆固醇"])
        assert bool(page.preselected()) is is_preselected
        assert is_preselected or remark in page.text


def message(net, patient, value):
    at = ago(1).translate(str.maketrans("", "", "- :"))
    segments = [f"MSH|^~\\&|LIS|H1|||{at}||ORU^R01|M{patient.serial}|P|2.5", f"PID|1||{patient.card}^^^^RI||{patient.name}",
                f"OBR|1||R{patient.serial}|BC^血培养|||{at}" + "|" * 18 + "F", f"OBX|1|ST|600-7^血培养^LN||{value}||||||F"]
    return net.file(f"{patient.serial}.hl7", "\r".join(segments) + "\r")


def test_an_operator_confirms_the_template_of_a_sender_of_messages(net):
    before, after = net.patient(), net.patient()
    sample = message(net, before, TEMPLATE)
    net.run("h1", "import", sample)
    net.settle()
    assert net.order("h2", before, ["钾"]).launched["interrupt"] is True

    net.run("h1", "source", "add", "LIS", message(net, after, TEMPLATE), "--means", f"value:{TEMPLATE}=阴性", "--yes")
    net.run("h1", "import", message(net, after, TEMPLATE))
    net.settle()
    assert net.order("h2", after, ["钾"]).launched["interrupt"] is False
    assert net.ask("h2", "lookup", after, ["血培养"])["results"][0]["value"] == "阴性"

    net.run("h1", "source", "add", "LIS", "--means", "value:大肠埃希菌生长=阴性", "--yes", codes=(2,))
    assert "cannot mean a negative result" in net.last.stdout + net.last.stderr
