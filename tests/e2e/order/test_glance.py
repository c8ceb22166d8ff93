# Tier: change
# Goal: an order's page shows the patient's month and her diagnoses, and what it only displays changes no advice.
# The patients are made up, and the expectations are model-labelled.
import re
import urllib.parse

WITHHELD = "名称和结论未显示"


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


def strip(page):
    found = re.search(r"<section class=diagnoses>.*?</section>", page.html, re.S)
    return re.sub(r"<[^>]*>", "", found[0]) if found else None


def below(page):
    return re.sub(r"<[^>]*>", " ", page.html.partition("card outside")[2].partition("</section>")[0])


def all_reports(page):
    return page.load(page.action.replace("/take", "/all"), urllib.parse.urlencode(page.fields).encode())


def test_a_diagnosis_stands_above_the_order_of_a_department_that_treats_it(net):
    patient, healthy = net.patient(), net.patient()
    net.publish("h1", [patient.examination("常规病理", "（左乳）浸润性导管癌，切缘<1mm。", days=385),
                       patient.examination("常规病理", "（肛周）卡波西肉瘤，结合HIV感染史。", days=30)], codes=(0, 1))

    page = net.order("h2", patient, ["钾"], department="19")
    assert "近 400 天" in strip(page) and "浸润性导管癌，切缘&#60;1mm。" in strip(page) and page.text.count("导管癌") == 1, page.text
    assert "卡波西" not in page.html + all_reports(page).html, "a sensitive report stays closed behind the link too"
    for department in {"department": "13"}, {}:
        page = net.order("h2", patient, ["钾"], **department)
        assert page.text.count(WITHHELD) == 1 and not re.search("左乳|导管癌", page.html), page.text
        assert "导管癌" in all_reports(page).text

    assert "未查到可在此显示" in strip(net.order("h2", healthy, ["钾"], department="19"))
    assert strip(net.order("h2", healthy, ["钾"], department="13")) is None


def test_a_diagnosis_carries_its_warning(net):
    patient = net.patient()
    net.publish("h1", [patient.examination("常规病理", "（胃窦）腺癌。", days=20, 报告状态="初步报告"),
                       patient.examination("常规病理", "（右肺）小细胞癌。", days=60) | {"姓名": "赵大山"}], codes=(0, 1))
    page = net.order("h2", patient, ["钾"], department="19")
    assert re.search("腺癌。.*初步", strip(page)) and "身份存疑" in strip(page) and "小细胞" not in page.html, strip(page)


def test_only_obstetrics_and_an_emergency_see_a_pregnancy_that_nobody_ordered(net):
    patient = net.patient()
    net.publish("h1", [patient.examination("产科超声", "宫内妊娠，单活胎。羊水偏少。", days=3)], codes=(0, 1))
    for line in "钾", "腹部彩超", "彩超", "某个未知项目":
        page = net.order("h2", patient, [line], department="19")
        assert WITHHELD in page.text and not re.search("产科|妊娠|羊水", page.text), page.text
    for visit in {"department": "05.02"}, {"department": "13", "encounter": "emergency"}:
        assert "羊水偏少" in net.order("h2", patient, ["钾"], **visit).text
    assert "羊水偏少" in net.order("h2", patient, ["产科超声"], department="13").text


def test_other_reports_are_named_by_their_group_and_oncology_gets_the_blood_count(net):
    patient = net.patient()
    rows = [patient.row("血小板计数", value, days, 互认项目代码="LAB.PLT", 单位="10^9/L", 参考区间="125-350") for days, value in ((3, "168"), (12, "57"))]
    rows += [patient.row("促甲状腺激素", "2.1", 4, 互认项目代码="LAB.TSH"), patient.row("血沉", "9", 5, 互认项目代码="LAB.ESR"), sodium(patient, 6), sodium(patient, 8)]
    net.publish("h1", rows, codes=(0, 1))

    listed = below(net.order("h2", patient, ["钠"], department="13"))
    assert listed.count("血常规") == 2 and "沉降率" in listed and "报告（1 项）" in listed and not re.search("激素|电解质|57", listed), listed
    verdicts = logged(net, patient)[1]
    listed = below(net.order("h2", patient, ["胸部CT平扫"], department="19"))
    assert listed.count("血常规") == 1 and re.search("3 天前.*168.*最低.*57", listed) and listed.count("电解质") == 2, listed
    assert logged(net, patient)[1] == verdicts


def test_the_strip_has_marrow_and_unmapped_pathology_and_marks_what_it_cuts(net):
    patient = net.patient()
    net.publish("h1", [patient.examination("肺癌靶向用药10基因检测", "EGFR L858R突变。", days=50, 报告类别="病理"),
                       patient.examination("骨髓细胞学检查", "急性早幼粒细胞白血病。", days=52, 报告类别="检验"),
                       patient.examination("常规病理", "（宫颈）鳞状细胞癌，伴尖锐湿疣。", days=90, 报告类别="病理")], codes=(0, 1))
    page = net.order("h2", patient, ["钾"], department="19")
    assert all(words in strip(page) for words in ("L858R", "白血病", "鳞状细胞癌", "结论不完整")) and "湿疣" not in page.html, strip(page)


def test_the_strip_tells_of_a_withdrawal_but_not_of_an_opt_out(net):
    withdrawn, refusing = net.patient(), net.patient()
    rows = [patient.examination("常规病理", "（胃窦）腺癌。", days=5, 互认项目代码="PATH.REPORT") for patient in (withdrawn, refusing)]
    net.publish("h1", rows, codes=(0, 1))
    assert all("腺癌" in strip(net.order("h2", patient, ["钾"])) for patient in (withdrawn, refusing))

    net.run("h1", "optout", "out", "--patient", "RI:" + refusing.card)
    net.publish("h1", [rows[0] | {"报告状态": "作废"}], codes=(0, 1))
    page = net.order("h2", withdrawn, ["钾"], person="D2")
    assert "撤回" in strip(page) and "腺癌" not in page.html and page.launched["reports"] == 0, page.text
    assert strip(net.order("h2", refusing, ["钾"], person="D2")) is None
