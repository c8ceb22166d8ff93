# Tier: change
# Goal: a table with several columns of numbers is published once, whether a plain import or a source reads it.
import shutil

import pytest

from hospital import Hospital
from network import ago


@pytest.fixture(scope="module")
def net(work):
    return Hospital(work)


def export(net, patients, headings, **columns):
    """Each heading has its own numbers.  The last patient lacks those of the column that a plain import prefers."""
    def numbers(patient):
        stated = {heading: f"{7 + n}{patient.serial:06}" for n, heading in enumerate(headings)}
        return stated | ({"样本号": ""} if patient is patients[-1] and "样本号" in headings else {})

    return net.table([numbers(patient) | dict(身份证号=patient.card, 项目名称=test, 结果=value, 单位="mmol/L", 采样时间=ago(1)[:11] + "08:00") | columns
                      for patient in patients for test, value in (("钾", "4.1"), ("钠", "140"))])


@pytest.mark.parametrize("headings", [("条码号", "样本号"), ("样本号", "条码号"), ("检验流水号", "条形码"), ("申请单号",)], ids="+".join)
def test_a_new_source_keeps_the_numbers_of_a_plain_import(net, headings):
    patients = [net.patient() for _ in range(3)]
    file = export(net, patients, headings)
    net.run("h1", "import", file)
    net.run("h1", "source", "add", "lis", file, "--yes")
    net.run("h1", "import", "--sender", "lis", file)
    net.run("h1", "import", file)
    net.run("h1", "source", "remove", "lis")
    assert [net.values(patient) for patient in patients] == [["4.1"]] * 3


def test_a_plain_import_that_would_double_a_source_is_refused(net):
    patients = [net.patient() for _ in range(3)]
    file = export(net, patients, ("条码号", "样本号"))
    net.run("h1", "source", "add", "old", file, "--column", "条码号=specimen_id", "--column", "样本号=-", "--yes")
    net.run("h1", "import", "--sender", "old", file)

    for again in file, export(net, patients, ("条码号", "样本号"), 床号="12"):
        said = net.shell(f"huren import {again}")
        assert net.last.returncode != 0 and "would be published twice" in said and "huren source add old " in said, said
    net.shell(f"huren source add old {file} --yes")
    assert [net.values(patient) for patient in patients] == [["4.1"]] * 3

    other = net.patient()
    net.run("h1", "import", export(net, [other], ("报告单号",)))
    assert net.values(other) == ["4.1"], "another layout is not refused"
    net.run("h1", "source", "remove", "old")


def test_the_copies_of_a_plain_import_can_be_withdrawn(net):
    patients = [net.patient() for _ in range(3)]
    file = export(net, patients, ("条码号", "标本号"))
    net.run("h1", "import", file)
    net.run("h1", "source", "add", "twice", file, "--column", "条码号=specimen_id", "--column", "标本号=-", "--yes")
    net.run("h1", "import", "--sender", "twice", file)
    assert net.values(patients[0]) == ["4.1", "4.1"]

    net.run("h1", "import", "--sender", "plain", shutil.copy(file, net.work + "/作废.csv"), codes=(0, 1))
    net.run("h1", "import", "--sender", "twice", file)
    assert [(result["value"], bool(result.get("doubtful"))) for result in net.results(patients[0]) if result.get("value")] == [("4.1", False)]
