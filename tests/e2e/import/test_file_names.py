# Tier: change
# Goal: a file's name says the same in GBK as in UTF-8, whether the file comes by command, in a folder or as an upload,
# and no such name costs a command its JSON.
import json
import os
import pathlib

import pytest

from http_node import Node
from messages import card
from network import Network
from nodes import until
from session import Session

HEADINGS = "报告单号,身份证号,采样时间,互认项目代码,项目名称,结果,单位"
ENCODINGS = "utf-8", "gbk"


@pytest.fixture(scope="module")
def net(work):
    """A look-up without a current result fails until h1 has heard from h2, which may be after both are ready."""
    net = Network(work)
    until("h1 has heard from h2", lambda: not net.run("h1", "lookup", "--patient", "RI:" + card(9000), "--all", codes=(0, 1, 2))[0].get("unseen"))
    return net


def named(folder, name, encoding="gbk"):
    return pathlib.Path(folder, os.fsdecode(name.encode(encoding)))


def table_of(patient, code="LAB.K"):
    row = patient.report()
    return f"{HEADINGS}\n{row['报告单号']},{patient.card},{row['采样时间']},{code},钾,4.1,mmol/L\n".encode()


def by_command(net, folder, name, content):
    (path := pathlib.Path(folder, os.fsdecode(name))).write_bytes(content)
    net.run("h1", "import", path, codes=(0, 1))


def in_folder(net, folder, name, content):
    (inner := named(folder, "导出")).mkdir(exist_ok=True)
    (path := inner / os.fsdecode(name)).write_bytes(content)
    os.utime(path, (0, 0))  # A fresh file would be given time to grow.
    net.run("h1", "import", inner, codes=(0, 1))
    path.unlink()


def by_upload(net, folder, name, content):
    operator = Session.of_new_token(Node(net.home("h1")), "operator")
    body = (f'--cut\r\nContent-Disposition: form-data; name="proof"\r\n\r\n{operator.proof}\r\n--cut\r\n'.encode()
            + b'Content-Disposition: form-data; name="file"; filename="D:\\lis\\' + name + b'"\r\n\r\n' + content + b"\r\n--cut--\r\n")
    assert operator.send("POST", "/setup/results", body, **{"Content-Type": "multipart/form-data; boundary=cut"}).status == 200


def states(net, patient):
    return [row["status"] for row in net.run("h1", "lookup", "--patient", "RI:" + patient.card, "--all", codes=(0, 1))[0]["results"]]


@pytest.mark.parametrize("encoding", ENCODINGS)
@pytest.mark.parametrize("send", (by_command, in_folder, by_upload))
def test_a_name_says_the_status_of_its_rows(net, folder, send, encoding):
    patient, unreviewed = net.patient(), net.patient()
    send(net, folder, "结果.csv".encode(encoding), table_of(patient))
    assert states(net, patient) == ["final"]

    send(net, folder, "作废.csv".encode(encoding), table_of(patient))
    assert "final" not in states(net, patient)
    send(net, folder, "未审核.csv".encode(encoding), table_of(unreviewed))
    assert "final" not in states(net, unreviewed)


def test_a_name_says_the_specimen(net, folder):
    def is_serum_potassium(name, encoding):
        (path := named(folder, name, encoding)).write_bytes(table_of(patient, code=""))
        return net.run("h1", "import", "--dry-run", "--map", code_map, path, codes=(0, 1))[0]["items"][0]["code"] == "LAB.K"

    patient, code_map = net.patient(), net.file("map.csv", "local_code,item\n钾,LAB.K\n")
    assert is_serum_potassium("结果.csv", "gbk")
    assert not is_serum_potassium("尿液.csv", "gbk") and not is_serum_potassium("尿液.csv", "utf-8")


def test_messages_and_the_quarantine_give_the_name_as_text(net, folder):
    (path := named(folder, "急诊.csv")).write_bytes(table_of(net.patient()).replace(b"\nR", b"\n,R"))
    net.run("h1", "import", path, codes=(1, 2))
    assert "急诊.csv" in net.last.stderr and "急诊.csv" in net.text("h1", "quarantine", "list")
    net.run("h1", "quarantine", "drop", "--from", path)
    assert "急诊.csv" not in net.text("h1", "quarantine", "list")

    net.run("h1", "import", named(folder, "没有.csv"), codes=(2,))
    assert "没有.csv" in net.last.stderr


def test_json_survives_such_a_path(net, folder):
    (drive := named(folder, "优盘")).mkdir()
    net.run("h1", "backup", backup := named(folder, "备份"), "--unencrypted")
    for words in ("bundle", "exchange", drive), ("verify", backup), ("log", "tiles", "pub", named(folder, "日志")):
        net.run("h1", *words)
        assert net.last.stdout and all(isinstance(json.loads(line), dict) for line in net.last.stdout.splitlines()), words


def test_a_path_that_must_be_stored_is_refused_by_name(net, folder):
    (watched := named(folder, "导出")).mkdir()
    (link := pathlib.Path(folder, "link")).symlink_to(watched)
    (sample := pathlib.Path(folder, "sample.csv")).write_bytes(table_of(net.patient()))
    for words in (("source", "add", "lis", sample, "--yes", "--folder", watched), ("source", "add", "lis", sample, "--yes", "--folder", link),
                  ("doctor", "--setup", "--unencrypted", "--backup", watched)):
        net.run("h1", *words, codes=(2,))
        assert "导出: this path is not UTF-8" in net.last.stderr, words


@pytest.mark.parametrize("encoding", ENCODINGS)
def test_a_long_account_name_is_cut_between_characters(net, monkeypatch, encoding):
    monkeypatch.setenv("SUDO_USER", os.fsdecode(("it" + "信息科" * 6).encode(encoding)))
    net.run("h1", "token", "new", "--role", "doctor", "--name", encoding)
    last = pathlib.Path(net.home("h1"), "token-log").read_text().splitlines()[-1]
    assert json.loads(last)["by"] == "unix:it" + "信息科" * 5
