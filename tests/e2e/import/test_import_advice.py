# Tier: change
# Goal: a new user's file is searchable after the one command that its import prints, and so is a report that waited.
# Method: guessed tables and messages; a shell runs the printed command as it stands.
import re
import shlex

import pytest

import waiting_reports
from harness import WORK
from hospital import Hospital
from network import ago

TABLE = "national_id,test,value,unit,Drawn at bedside\n{card},Potassium,4.1,mmol/L,{time}\n"
MESSAGE = "MSH|^~\\&|%s|HOSP|||{digits}||ORU^R01|1|P|2.3\nPID|1||{card}%s\nOBR|1||A1|LYTES|||{digits}\nOBX|1|NM|Potassium||4.1|mmol/L|||||%s\n"


@pytest.fixture(scope="module")
def net():
    return Hospital(WORK, 2)


def follow_advice(net, text, options=""):
    """Import a file and run what is advised.  Returns that command with its output, and the patient's values."""
    patient = net.patient()
    file = net.file(f"the lab's {patient.serial}", text.format(card=patient.card, time=ago(1), digits=re.sub(r"\D", "", ago(1))))
    command, = re.findall(r"run: (huren .*)", net.shell(f"huren import {options} {shlex.quote(file)}"))
    print(command, said := net.shell(command), sep="\n")
    assert "To publish" not in said
    return command + "\n" + said, net.values(patient)


def test_the_advice_of_an_import_works(net):
    for text in TABLE, "姓名,身份证,检验项目,检验结果,单位,日期\n林小禾,{card},血钾,4.1,mmol/L,{time}\n", MESSAGE % ("LIS", "^^^HOSP^MR", "F"), MESSAGE % ("L's $(false)", "", ""), MESSAGE % ("B", "^^^^NI", "-9"):
        assert follow_advice(net, text)[1] == ["4.1"], text
        assert net.run("h1", "quarantine", "list") == []
    command, values = follow_advice(net, TABLE, "--hold")
    assert command.startswith("huren source add lab "), "a known layout gets no second source"
    assert "4.1" not in values and net.run("h1", "quarantine", "list") == [], "the first import's options still hold"
    assert follow_advice(net, TABLE.replace("national_id", "doctor_id_card"))[1] == []
    DRUGS = "报告单号,身份证号,检验目的,细菌名称,抗生素名称,MIC,药敏结果,采样时间\nM1,{card},尿培养,大肠埃希菌,头孢曲松,>=64,耐药,{time}\nM1,{card},尿培养,大肠埃希菌,美罗培南,<=1,敏感,{time}\n"
    waiting = len(net.run("h1", "quarantine", "list"))
    assert "MIC = value" in follow_advice(net, DRUGS)[0] and len(net.run("h1", "quarantine", "list")) == waiting
    long_name = net.file("long.csv", f"报告单号,身份证号,项目名称,结果,采样时间\nL1,{net.patient().card},{'某' * 20},1,{ago(1)}\n")
    assert "catalog: " + "某" * 20 in net.shell(f"huren --json import --dry-run {long_name}"), "a warning cuts no character in two"

    net.shell("huren quarantine drop --all")


@pytest.mark.parametrize("case", waiting_reports.CASES)
def test_the_advice_for_a_waiting_report_works(net, case):
    case(waiting_reports.Case(net))
