# Tier: change
# Goal: an update corrects, withdraws and doubles nothing, even if every table comes again, so no other hospital gets a notice.
# Method: the last release takes a month of tables, a database and a hosted clinic's uploads, and h2 accepts all that it can.
import os
import random

import pytest

from clerk import Clerk
from export_law import Hospitals
from exports import EXPORTS, at, card, table
from harness import SEED, needs_odbc

pytestmark = needs_odbc("SQLite3")
DAY = 24 * 60
PANELS = {"空腹血糖": {"葡萄糖": 4.5}, "电解质": {"钾": 3.8, "钠": 140}, "肾功能": {"尿素": 4.0}, "血脂": {"总胆固醇": 3.5, "残粒指数": 12}}
PARTS = {"胸部CT平扫": "两肺未见异常。", "上腹部CT平扫": "肝右叶囊肿。", "头颅CT平扫": "左侧腔隙灶。"}


@pytest.fixture(scope="module", autouse=True)
def evening(clock):
    clock.set(at(EXPORTS[-1] + 30))


def header(prefix, patient, day):
    return dict(报告单号=f"{prefix}{patient:03}{day:04}", 身份证号=card(patient), 姓名="林小禾", 采样时间=at(450 - day * DAY), 状态="已审核")


def tube(dice, patient, day, gaps=0.1):
    """Its panels are reported at different times, and a test may lack its result."""
    rows = []
    for title in dice.sample(list(PANELS), 3):
        reported = at(dice.randrange(500, 600) - day * DAY)
        for name, low in PANELS[title].items():
            value = dice.choice(["", "未做"]) if rows and dice.random() < gaps else f"{low + dice.random():.2f}"
            rows.append(header("L", patient, day) | dict(组合名称=title, 标本类型="血清", 项目名称=name, 结果=value, 单位="mmol/L", 报告时间=reported))
    return rows


def study(dice, patient, day):
    return [header("C", patient, day) | dict(检查项目=part, 诊断意见=PARTS[part], 报告时间=at(600 - day * DAY)) for part in dice.sample(list(PARTS), 2)]


def uses(net):
    return [use for notice in net.run("h2", "recall", "list", codes=(0, 1)) for use in notice.get("uses", ())]


def test_everything_is_sent_again(folder, old):
    os.environ["HUREN"] = old
    net, dice = Hospitals(folder, HR_HOSTED="h1"), random.Random(SEED)
    net.clerk = Clerk(net)
    tables = [[*tube(dice, 1 + day % 8, day), *tube(dice, 9 + day % 8, day)] for day in range(30, -1, -1)]
    tables += [study(dice, patient, patient) for patient in range(1, 5)]
    views = dict(lis=[row for day in range(12) for row in tube(dice, 17 + day % 4, day)], ris=study(dice, 17, 1) + study(dice, 18, 2))
    uploads = [[row for patient in range(21, 25) for row in tube(dice, patient, patient % 2, gaps=0)], study(dice, 21, 0)]

    def send_all():
        net.run("h1", "import", *[net.file(f"day{number:02}.csv", table(rows)) for number, rows in enumerate(tables)], codes=(0, 1))
        for name, rows in views.items():
            net.poll(name, table(rows), EXPORTS[0])
        for rows in uploads:
            net.upload(table(rows))
        net.settle()
        return {patient: net.results(patient) for patient in range(1, 25)}

    def listed(seen):
        """The last release joined the texts of a study's parts."""
        return {patient: sorted((one["report_id"], one["name"], one.get("value", ""), one["status"], bool(one.get("doubtful"))) for one in results)
                for patient, results in seen.items()}

    before = send_all()
    accepted = {patient: [decision for result in results if (decision := net.accept(result, patient))] for patient, results in before.items()}
    assert all(accepted.values()) and not uses(net)

    net.update()
    net.clerk = Clerk(net)
    after = send_all()
    assert listed(after) == listed(before)
    assert not net.run("h2", "recall", "list"), uses(net)
    assert not [(patient, one["shown"]) for patient, results in after.items() for one in results if one["shown"] != PARTS.get(one["name"], one["shown"])]

    # A real correction is still told, and to nobody else.
    net.take("", table([row | dict(状态="已更正", 结果="9.99") if row is tables[30][0] else row for row in tables[30]]))
    net.settle()
    assert len(net.told() & set(sum(accepted.values(), []))) == 1
