# Tier: change
# Goal: a report waits for the network's policy, which says whether its summary is private, and is then published.
import os
import pathlib

from network import Patient
from nodes import Nodes


def test_a_report_waits_for_the_policy(work):
    net, patient = Nodes(work), Patient(1)
    net.script("up", net.folder, "2", HR_OFFLINE="1", HR_SETTINGS="open_summaries=false")
    root, members, quality, policy = (f"{net.home('authority')}/{kind}-1.charter" for kind in ("root", "members", "quality", "policy"))

    def waiting_tasks():
        return [task["text"] for task in net.run("h1", "todo", codes=(0, 1)) if task["kind"] == "outbox"]

    def values():
        answer, = net.run("h1", "lookup", "--patient", "RI:" + patient.card, "--all", codes=(0, 1, 2))
        return [result["value"] for result in answer["results"] if result["status"] != "replaced"]

    net.run("h1", "charter", "adopt", root, members)
    row = patient.row("钾", "4.1", 互认项目代码="LAB.K", 单位="mmol/L")
    net.run("h1", "import", net.file("row.csv", ",".join(row) + "\n" + ",".join(row.values()) + "\n"))
    task, = waiting_tasks()
    assert "policy document" in task and not values()

    for home in "h1", "h2":
        net.run(home, "charter", "adopt", root, members, quality, policy)

    os.mkdir(stick := f"{work}/stick")
    net.run("h1", "bundle", "create", "--for", "h2", "-o", stick)
    net.run("h2", "bundle", "apply", stick, codes=(0, 1))
    listed, = net.run("h2", "lookup", "--patient", "RI:" + patient.card, codes=(0, 1, 2))
    assert listed["results"] and "LAB.K" not in str(listed)
    assert values() == ["4.1"] and not waiting_tasks()
    assert "signing" not in [task["kind"] for task in net.run("h1", "todo", codes=(0, 1))]

    # A second network that has no charter yet lacks more than its policy.
    config = pathlib.Path(net.home("h1"), "config.yaml")
    config.write_text(config.read_text().replace("\nnetworks:", "\npublish_to: [yx-county.hb.cn, city.cn]\nnetworks:\n  - name: city.cn"))
    row = Patient(2).row("钾", "4.2", 互认项目代码="LAB.K", 单位="mmol/L")
    net.run("h1", "import", net.file("row.csv", ",".join(row) + "\n" + ",".join(row.values()) + "\n"))
    task, = waiting_tasks()
    assert "cannot publish in city.cn" in task
