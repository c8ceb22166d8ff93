"""What an order's page says of examinations that nobody ordered.  test_order_choices.py calls `check`."""
import urllib.error

from interfaces import unfolded
from network import Order

SIX = ["头颅CT平扫", "胸部CT平扫", "腰椎MR平扫", "甲状腺彩超", "心脏彩超", "胃镜"]


def accesses(net, hospital, patient):
    return net.run(hospital, "audit", "who", "--patient", "RI:" + patient.card, codes=(0, 1))


def count_given(net, patient):
    return sum(len(line.get("results", [])) for line in accesses(net, "h1", patient) if line.get("what") == "given")


def impressions(net, patient):
    launched = net.ask("h2", "launch", patient, ["血常规"], peek=True)
    assert not launched["interrupt"] and count_given(net, patient) == 0, "peek fetches nothing"

    page = Order(net, "h2", launched)
    text = unfolded(page)
    assert all(f"所见{n}。" in text for n in range(5)) and "所见5" not in page.html and "较早" not in page.html, text
    assert "所见0" in page.load(page.url).text and not page.accepts and page.confirm().sign()["record"] == ""
    assert count_given(net, patient) == 5 and not any("from" in line for line in accesses(net, "h2", patient)), "it is logged once, without a verdict"


def kept_out(net, patient):
    page = net.order("h2", patient, ["血常规"])
    assert "腺癌" in page.text and "胃窦" in page.text and "夹层<5mm" in page.text and "<5mm" not in page.html and "初步报告" in page.text, page.text
    assert "管状腺瘤" in page.text, "one specimen does not hide another"
    assert "不显示" not in page.html and "乳腺" not in page.html and "名称和结论未显示" in page.text, page.text


def intimate_findings(net, patient):
    page = net.order("h2", patient, ["血常规"])
    assert "夹层。" in page.text and "盆腔积液" in page.text and page.text.count("完整结论") == 3, page.text
    assert not any(words in page.html for words in ("早孕", "心管", "前列腺增生", "右乳", "RADS", "不显示")), page.text


def own_reports(net, patient):
    """Her hospital has read the chest again.  Its CT of the head came before the listed one."""
    text = net.order("h2", patient, ["血常规"]).text
    assert "炎症。 后续报告可能不同" in text and "脑出血。" in text and text.count("后续报告") == 1, text


def emergencies(net, today, last_week):
    def interrupts(patient, line, **more):
        return net.ask("h2", "launch", patient, [line], peek=True, **more)["interrupt"]

    assert interrupts(today, "血常规", encounter="emergency") and interrupts(today, "急诊血常规")
    assert not interrupts(today, "血常规") and not interrupts(last_week, "血常规", encounter="emergency")


def only_pages_choose_reports(net, patient):
    """A program must not narrow a look-up, because a narrowed one is not queued for the review of emergencies."""
    for call in "lookup", "launch":
        try:
            net.ask("h2", call, patient, [], all=True, only=[])
        except urllib.error.HTTPError as refusal:
            assert refusal.code == 400 and "only" in refusal.read().decode(), call
        else:
            raise AssertionError(call)


def failed_fetch(net, patient):
    launched = net.ask("h2", "launch", patient, ["血常规"], peek=True)
    net.stop("h1")
    page = Order(net, "h2", launched)
    assert "头颅CT" in page.text and "所见" not in page.text and page.sign()["settled"], page.text
    net.start("h1")


def check(net):
    many, private, general, reread, earlier = (net.patient() for _ in range(5))
    rows = [many.examination(name, f"所见{n}。", days=n + 0.01) for n, name in enumerate(SIX)]
    rows += [many.examination(SIX[0], "较早。", days=2.5), earlier.examination(SIX[0], "所见。", days=3),
             private.examination("胸腹主动脉CTA", "夹层<5mm。", days=1, 报告状态="初步报告"),
             private.examination("常规病理", "腺癌。", days=2, 标本名称="胃窦"),
             private.examination("常规病理", "不显示。", days=2.2, 标本名称="宫颈"),
             private.examination("常规病理", "管状腺瘤。", days=2.4, 标本名称="乙状结肠"),
             private.examination("乳腺彩超", "不显示。", days=3),
             private.examination("胸部CT平扫", "结合HIV感染史，不显示。", days=4),
             private.examination("心脏彩超", "不显示。", days=5) | {"姓名": "赵大山"},
             private.examination("腰椎MR平扫", "不显示。", days=9)]
    rows += [general.examination("腹部彩超", "宫内早孕；可见原始心管搏动。", days=1),
             general.examination("全腹部CT平扫", "腹主动脉夹层。前列腺增生；盆腔积液", days=2),
             general.examination("胸部CT平扫", "两肺未见异常；右乳肿块，考虑癌。BI-RADS 5类。", days=3),
             general.examination("经直肠彩超", "不显示。", days=4)]
    rows += [reread.examination("胸部CT平扫", "炎症。", days=3), reread.examination("头颅CT平扫", "脑出血。", days=1)]
    own = [reread.examination("胸部CT平扫（影像复阅）", "肺癌。", days=3), reread.examination("头颅CT平扫", "未见异常。", days=5)]
    net.publish("h2", own, codes=(0, 1), settle=False)
    net.publish("h1", rows, codes=(0, 1))
    impressions(net, many)
    kept_out(net, private)
    intimate_findings(net, general)
    own_reports(net, reread)
    emergencies(net, many, earlier)
    only_pages_choose_reports(net, earlier)
    failed_fetch(net, earlier)
