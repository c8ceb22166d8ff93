# Tier: change
# Goal: what a table's row says holds for that row wherever it stands, and what the last release pooled is mended when it comes again.
# Method: each case lists its tables, and what another hospital must then see.  All cases share the files of each step.
import dataclasses
import itertools
import os
import types

import pytest

from clerk import Clerk
from export_law import Hospitals, is_warned
from exports import EXPORTS, at, card, groups, table
from harness import needs_odbc

VOID, CORRECTED, SECRET = dict(状态="作废"), dict(状态="已更正"), dict(保密="是")
EMPTY = dict.fromkeys("组合名称 项目名称 结果 单位 标本类型 检查部位 诊断意见 影像号 状态 医嘱状态 保密 备注".split(), "")


def row(title, name, value, reported=9, drawn=7.5, **columns):
    return EMPTY | dict(组合名称=title, 项目名称=name, 结果=value, 采样时间=at(drawn * 60), 报告时间=at(reported * 60)) | columns


def mmol(title, name, value, *times, **columns):
    return row(title, name, value, *times, 单位="mmol/L", **columns)


def scan(name, impression, reported=9, **columns):
    return row("", name, "", reported, 诊断意见=impression, **columns)


@dataclasses.dataclass
class Case:
    """`sees` lists the values or impressions at the end, each with its time point, accession number and any doubt.
    A look-up ignores titles, so it doubts two values that nothing else tells apart.
    `told` has a part of each test's name or value whose user gets a notice, if she accepted all that the first table showed."""
    tables: list
    sees: list
    told: tuple = ()
    missed: tuple = ()  # The last release takes these rows after the first table.


K, UREA, FASTING = mmol("电解质", "钾", "4.1", 10), mmol("肾功能", "尿素", "5.2"), mmol("空腹血糖", "葡萄糖", "5.0")
FED, UNTITLED = mmol("餐后2小时血糖", "葡萄糖", "5.9"), dict(组合名称="")
URINE_K, SUMMARIES = mmol("尿电解质", "钾", "40"), [row("电解质", "小结", "电解质正常"), row("肾功能", "小结", "肾功能正常")]
CHEST, HEAD = scan("胸部CT平扫", "两肺未见异常。", 影像号="A1"), scan("头颅CT平扫", "左侧腔隙灶。", 影像号="A2")
LATER_HEAD = HEAD | dict(采样时间=at(8 * 60))
LEFT, RIGHT = scan("膝关节MRI平扫", "半月板撕裂。", 检查部位="左膝"), scan("膝关节MRI平扫", "未见异常。", 检查部位="右膝")
JOINT = [scan(name, "均未见异常。") for name in ("胸部CT平扫", "头颅CT平扫")]
ECG = [row("心电图", "心率", "48", 单位="次/分"), row("心电图", "小结", "窦性心动过缓")]
SALTS = [mmol("电解质", "钾", "4.0"), mmol("电解质", "钠", "140")]
NOTED = [one | dict(组合名称="血糖", 备注=note) for one, note in ((FASTING, "空腹"), (FED, "餐后2小时"))]
BOTH_TIMES = dict(组合名称="空腹血糖+餐后2小时血糖")
BLEEDING = HEAD | CORRECTED | dict(诊断意见="脑出血。", 报告时间=at(12 * 60))
BOTH_SCANS = ["两肺未见异常。 A1", "左侧腔隙灶。 A2"]

CASES = {
    "each glucose has its own time point": Case([[FASTING, FED, UREA]], ["5.0 空腹", "5.9 餐后2小时", "5.2"]),
    "a glucose after a meal replaces none without a time point": Case([[mmol("生化", "葡萄糖", "5.0")], [FED]], ["5.0?", "5.9 餐后2小时?"]),
    "a void of the earlier panel": Case([[K | UNTITLED, UREA | UNTITLED], [UREA | UNTITLED | VOID | dict(结果="")]], ["4.1"], ["5.2"]),
    "a correction that keeps the earlier panel's time": Case([[K, UREA], [UREA | CORRECTED | dict(结果="6.2")]], ["4.1", "6.2"], ["5.2"]),
    "a void with a wrong time repeats the values": Case([[K, UREA], [UREA | VOID | dict(报告时间=at(8 * 60))]], ["4.1"], ["5.2"]),
    "the morning's file revives nothing": Case([[K, UREA], [UREA | VOID], [K, UREA]], ["4.1"], ["5.2"]),
    "nor a second draw": Case([both := [K, mmol("电解质", "钾", "4.4", 10, 9)], [one | VOID for one in both], both], [], ["4.1", "4.4"]),
    "a void comes before its result, under another title": Case([[K | VOID | dict(组合名称="生化")], [K, UREA]], ["5.2"]),
    "a late void leaves the reissue": Case([[K, mmol("电解质", "钠", "140", 10)], [mmol("电解质", "钾", "4.6", 12), mmol("电解质", "钠", "140", 12)],
                                            [K | VOID, mmol("电解质", "钠", "140", 10, **VOID)]], ["4.6", "140"], ["4.1"]),
    "each panel has its order's status": Case([[K, UREA], [K | dict(医嘱状态="已审核"), UREA | dict(医嘱状态="作废")]], ["4.1"], ["5.2"]),
    "an unmapped test changes its title": Case([[mmol("血脂", "残粒指数", "12")], [mmol("生化", "残粒指数", "13", 12)]], ["13"]),
    "a urine's void leaves the blood": Case([[K], [URINE_K | VOID | dict(报告时间=at(12 * 60))]], ["4.1"]),
    "two summaries stay apart": Case([SUMMARIES[:1], SUMMARIES[1:]], ["电解质正常?", "肾功能正常?"]),
    "so do two rows that are only called 结果": Case([[row("甲试验", "结果", "0.2")], [row("乙试验", "结果", "7.5", 12)]], ["0.2?", "7.5"]),
    "one of two summaries is void": Case([SUMMARIES, [SUMMARIES[1] | VOID]], ["电解质正常"]),
    "one of two panels with one test is void": Case([[K, other := mmol("生化", "钾", "4.1", 10)], [other | VOID]], ["4.1?"]),
    "examinations keep their texts and images": Case([[CHEST, HEAD], [HEAD, CHEST]], BOTH_SCANS),
    "one of two examinations is corrected": Case([[CHEST, HEAD], [CHEST, BLEEDING], [CHEST, BLEEDING]], [BOTH_SCANS[0], "脑出血。 A2"], ["腔隙灶"]),
    "a second examination comes later": Case([[CHEST], [HEAD], [CHEST, HEAD]], BOTH_SCANS),
    "a joint text is kept once": Case([JOINT], ["均未见异常。"] * 2),
    "one knee is corrected": Case([[LEFT, RIGHT], [RIGHT | CORRECTED | dict(诊断意见="积液。")]], ["半月板撕裂。", "积液。"], ["未见异常"]),
    "one knee is void, twice": Case([[LEFT, RIGHT], [RIGHT | VOID], [RIGHT | VOID]], ["半月板撕裂。"], ["未见异常"]),
    "one examination's order is void": Case([[CHEST, HEAD], [HEAD | dict(医嘱状态="作废")]], BOTH_SCANS[:1], ["腔隙灶"]),
    "a label covers the other examinations": Case([[CHEST, HEAD | SECRET]], []),
    "also if it comes later": Case([[CHEST, LATER_HEAD], [LATER_HEAD | SECRET]], []),
    "a label on a row without a value": Case([[K, UREA], [UREA | SECRET | dict(结果="")]], []),
    "or without a test": Case([[K, UREA], [row("肾功能", "", "", 12, **SECRET)]], []),
    "a void row names only its panel": Case([[K, UREA], [row("肾功能", "", "", 12, **VOID)], [K, UREA]], ["4.1"], ["5.2"]),
    "it stands beside a valid row": Case([[K, UREA], [K, row("肾功能", "肾功能", "", 12, **VOID)]], ["4.1"], ["5.2"]),
    "a void row names only its report": Case([[K, UREA], [row("", "", "", 12, **VOID)]], [], ["4.1", "5.2"]),
    "a note has the time point": Case([NOTED, [NOTED[1] | dict(结果="6.0", 报告时间=at(12 * 60))]], ["5.0 空腹", "6.0 餐后2小时"], ["5.9"]),
    "a note that only mentions one": Case([[NOTED[0] | dict(备注="建议复查空腹血糖")]], ["5.0"]),
    "a value loses its time point": Case([[FED], *[[mmol("血糖", "葡萄糖", "5.6", 12)]] * 2], ["5.6?", "5.9 餐后2小时?"]),
    "another value is drawn within minutes": Case([[K], *[[mmol("电解质", "钾", "5.0", 12, 7.4)]] * 2], ["4.1?", "5.0?"], ["4.1"]),
    "but half an hour makes a second draw": Case([[K], [mmol("电解质", "钾", "5.0", 12, 8)]], ["4.1", "5.0"]),
    "a correction moves both times back": Case([[K], *[[mmol("电解质", "钾", "6.9", 9, 6, **CORRECTED)]] * 2], ["4.1?", "6.9"], ["4.1"]),
    "an earlier correction comes late": Case([[K | CORRECTED], [mmol("电解质", "钾", "4.6", 9, 6, **CORRECTED)]], ["4.1", "4.6?"]),
    "a title joins two time points": Case([[FASTING | BOTH_TIMES, mmol("", "葡萄糖", "5.9", 10, 9.5) | BOTH_TIMES]], ["5.0 空腹或餐后2小时", "5.9 空腹或餐后2小时"]),
    "and the notes tell them apart": Case([[one | BOTH_TIMES for one in NOTED]], ["5.0 空腹", "5.9 餐后2小时"]),
    "a title gains a second time point": Case([[FASTING], [FASTING | BOTH_TIMES]], ["5.0 空腹"]),
    "a label covers an examination that comes later": Case([[LATER_HEAD | SECRET], [CHEST]], []),
}

# The last release takes the first table of these.
MENDED = {
    "a wrong time point is corrected": Case([[FASTING, FED], [FED, FASTING]], ["5.0 空腹", "5.9 餐后2小时"], ["5.9"]),
    "so is a missing one": Case([[UREA, FED], [UREA, FED]], ["5.2", "5.9 餐后2小时"], ["5.9"]),
    "also with another value": Case([[UREA, FED], [FED | CORRECTED | dict(结果="6.0")]], ["5.2", "6.0 餐后2小时"], ["5.9"]),
    "examinations are separated": Case([[CHEST, HEAD], [HEAD, CHEST], [CHEST, HEAD]], BOTH_SCANS),
    "while the last is corrected": Case([[CHEST, HEAD], [CHEST, BLEEDING]], [BOTH_SCANS[0], "脑出血。 A2"], ["头颅"]),
    "while the first is corrected": Case([[CHEST, HEAD], [BLEEDING, CHEST]], [BOTH_SCANS[0], "脑出血。 A2"], ["头颅"]),
    "while one is void": Case([[CHEST, HEAD], [CHEST, HEAD | VOID]], BOTH_SCANS[:1], ["头颅"]),
    "and one is corrected later": Case([[CHEST, HEAD], [CHEST, HEAD], [BLEEDING]], [BOTH_SCANS[0], "脑出血。 A2"], ["头颅"]),
    "a fasting tube's other panel is unchanged": Case([[FASTING, UREA], [FASTING, UREA], [FASTING | CORRECTED | dict(结果="5.4"), UREA]], ["5.4 空腹", "5.2"], ["5.0"]),
    "a glucose turns out to be fasting": Case([[UREA, FASTING]] * 2, ["5.2", "5.0 空腹"]),
    "a random glucose was not fasting": Case([both := [mmol("空腹胰岛素", "胰岛素", "9"), mmol("随机血糖", "葡萄糖", "5.9")], both], ["9 空腹", "5.9"], ["5.9"]),
    "a guessed time point is given up": Case([[FED | BOTH_TIMES]] * 3, ["5.9 空腹或餐后2小时"]),
    "so are two knees": Case([[LEFT, RIGHT], [RIGHT, LEFT]], ["半月板撕裂。", "未见异常。"]),
    "and a check-up": Case([[K, *ECG], [K, *ECG]], ["4.1", "48", "窦性心动过缓"]),
    "summaries are not doubled": Case([[K, *SUMMARIES], [*SUMMARIES[::-1], K]], ["4.1", "电解质正常", "肾功能正常"]),
    "a urine stays beside the blood": Case([[K, URINE_K], [URINE_K, K], [URINE_K | VOID]], ["4.1"]),
    "the earlier panel is corrected": Case([[K, UREA], [UREA | CORRECTED | dict(结果="6.2")]], ["4.1", "6.2"], ["5.2"]),
    "a void that was taken for outdated": Case([[K, UREA], [K, UREA], [UREA | VOID]], ["4.1"], ["5.2"], [UREA | VOID]),
    "a void that missed its panel": Case([[UREA, *SALTS], [UREA, *SALTS], void := [one | VOID for one in SALTS]], ["5.2"], ["4.0", "140"], void),
    "a correction that stood beside": Case([[UREA, K], [UREA, K], [high := K | CORRECTED | dict(结果="6.9")]], ["5.2", "6.9"], ["4.1"], [high]),
    "a label that missed its panel": Case([[UREA, K], [UREA, K], [K | SECRET]], [], missed=[K | SECRET]),
    "a remembered void holds": Case([[UREA | VOID | dict(报告时间=at(11 * 60)), K | VOID], [K, UREA]], []),
}
ON_A_PAGE = ["examinations keep their texts and images", "a joint text is kept once", "one knee is corrected", "one knee is void, twice",
             "one examination's order is void", "one of two examinations is corrected", "a second examination comes later"]
MENDED_ON_A_PAGE = ["examinations are separated", "so are two knees", "while the last is corrected", "while the first is corrected", "while one is void",
                    "and one is corrected later", "so is a missing one", "the earlier panel is corrected"]
IN_A_DATABASE = ["a wrong time point is corrected", "examinations are separated", "so are two knees", "and a check-up", "summaries are not doubled"]


@pytest.fixture(scope="module", autouse=True)
def evening(clock):
    clock.set(at(EXPORTS[-1] + 30))


def of_patient(patient, one):
    return dict(报告单号=f"R{patient:07}", 身份证号=card(patient), 姓名="林小禾") | one


def described(result):
    return " ".join(filter(None, (result["shown"], result.get("moment"), result.get("accession")))) + "?" * bool(is_warned(result))


def play(net, cases, send, after_first=lambda: None):
    """Return the cases that go wrong, with what was seen and told."""
    patients = dict(zip(cases, itertools.count(1)))

    def take(rows_of):
        rows = [of_patient(patients[name], one) for name, case in cases.items() for one in rows_of(case)]
        if rows:
            send(rows)
            net.settle()

    take(lambda case: case.tables[0])
    accepted = {name: [(f"{result['name']} {result['shown']}", net.accept(result, patient)) for result in net.results(patient)] for name, patient in patients.items()}
    take(lambda case: case.missed)
    after_first()
    for step in 1, 2:
        take(lambda case: itertools.chain(*case.tables[step:step + 1]))

    told, wrong = net.told(), {}
    for name, case in cases.items():
        seen = sorted(map(described, net.results(patients[name])))
        notices = [value for value, decision in accepted[name] if decision in told]
        is_told_rightly = len(notices) == len(case.told) and all(any(part in value for value in notices) for part in case.told)
        is_closed = any(one["保密"] for one in case.tables[-1])
        if seen != sorted(case.sees) or not (is_told_rightly or is_closed):
            wrong[name] = seen, notices
    return wrong


def test_tables(folder):
    net = Hospitals(folder)
    assert play(net, CASES, lambda rows: net.take("", table(rows))) == {}

    patient = len(CASES) + 1
    net.take("", table([of_patient(patient, one) for one in (UREA, K)]))
    net.settle()
    assert {result["reported_at"][11:16] for result in net.results(patient)} == {"10:00"}, "a report has the time of its latest row"

    for serial, title, preselected in (patient + 1, {}, True), (patient + 2, BOTH_TIMES, False):
        net.take("", table([of_patient(serial, FASTING | title | dict(标本类型="血清", 参考区间="3.9-6.1"))]))
        net.settle()
        page = net.order("h2", types.SimpleNamespace(card=card(serial), name="林小禾"), ["空腹血糖"])
        assert (bool(page.preselected()), "时间点未确认" in page.text) == (preselected, not preselected), page.text


def test_examinations_on_a_clinics_page(folder):
    net = Hospitals(folder, HR_HOSTED="h1")
    net.clerk = Clerk(net)
    assert play(net, {name: CASES[name] for name in ON_A_PAGE}, lambda rows: net.upload(table(rows))) == {}


def test_tables_of_the_last_release(folder, old):
    os.environ["HUREN"] = old
    net = Hospitals(folder)
    assert play(net, MENDED, lambda rows: net.take("", table(rows)), net.update) == {}


def test_a_source_separates_what_a_plain_import_pooled(folder, old):
    os.environ["HUREN"] = old
    net, routes = Hospitals(folder), itertools.chain(["plain"], itertools.repeat("source"))
    cases = {name: MENDED[name] for name in ("examinations are separated", "while the last is corrected")}

    def send(rows):
        net.take("ris", table([{heading: one[heading] for heading in one if any(row[heading] for row in rows) or heading == "状态"} for one in rows]), next(routes))

    assert play(net, cases, send, net.update) == {}


def test_a_clinics_page_of_the_last_release(folder, old):
    os.environ["HUREN"] = old
    net = Hospitals(folder, HR_HOSTED="h1")
    net.clerk = Clerk(net)

    def update():
        net.update()
        net.clerk = Clerk(net)

    assert play(net, {name: MENDED[name] for name in MENDED_ON_A_PAGE}, lambda rows: net.upload(table(rows)), update) == {}


@needs_odbc("SQLite3")
def test_a_database_of_the_last_release(folder, old):
    """The view's rows stay as they are."""
    os.environ["HUREN"] = old
    net = Hospitals(folder)
    cases = {name: dataclasses.replace(MENDED[name], tables=MENDED[name].tables[:1] * 3) for name in IN_A_DATABASE}

    def poll(rows):
        for view in groups(rows, lambda one: not one["结果"]):
            filled = [heading for heading in view[0] if any(one[heading] for one in view)]
            net.poll("lis" if view[0]["结果"] else "ris", table([{heading: one[heading] for heading in filled} for one in view]), EXPORTS[0])

    assert play(net, cases, poll, net.update) == {}
    assert not [notice for notice in net.run("h2", "recall", "list", codes=(0, 1)) if "withdrawn" in str(notice)]
