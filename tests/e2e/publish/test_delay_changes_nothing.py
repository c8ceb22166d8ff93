# Tier: change
# Goal: what is published is what the laboratory last said, whatever waited or came twice, and a folder that is read again stays quiet.
# Method: late_versions.py tells seeded and fixed stories for twin patients.  The other stories count notices and tasks.
import os
import pathlib

import pytest

from harness import mixed_program
from late_versions import DelayChangesNothing, as_table, life, observe, panel_of, row_of
from network import Network
from nodes import until
from twins import assert_holds, sampled

FIXED = {
    "both wait": life("table", {"value": "4.2", "wait": "ID"}, {"value": "6.8", "wait": "ID"}, alone=True),
    "a correction waits": life("table", "4.2", {"value": "6.8", "wait": "status"}, alone=True),
    "a copy of what waited comes last": life("table", {"value": "4.2", "wait": "ID", "again": 3}, {"value": "6.8", "wait": "ID"}),
    "a message waits, and a table corrects it": life("table", {"value": "4.2", "wait": "status", "route": "HL7"}, "6.8"),
    "a table waits, and a message corrects it": life("sender", {"value": "4.2", "wait": "ID"}, "4.6", {"value": "6.8", "route": "HL7"}),
    "a withdrawn value waited": life("sender", {"value": "4.2", "wait": "status"}, "void", "6.8", released=3),
    "an earlier version waited": life("table", {"value": "4.2", "wait": "status"}, "6.8", "void", released=3),
    "a withdrawn value comes by another route": life("table", {"value": "4.2", "again": 3, "again_by": "HL7"}, "void", "6.8"),
    "status W follows a message that waits": life("HL7", {"value": "4.2", "wait": "ID"}, {"value": "void", "status": "wrong", "wait": "ID"}),
    "status W follows a table that waits": life("sender", {"value": "4.2", "wait": "ID"}, {"value": "void", "status": "wrong", "route": "HL7"}),
    "a withdrawal comes again": life("source", {"value": "4.2", "again": 3}, {"value": "void", "again": 3}, "6.8"),
    "it comes again without an ID": life("table", "4.2", {"value": "void", "wait": "ID", "again": 3}, "6.8"),
    "it takes both sides of a contradiction": life("table", {"value": "4.2", "again": 2}, "6.8", "6.8", {"value": "void", "wait": "ID"}),
    "a withdrawal waits": life("table", "4.2", {"value": "void", "wait": "status"}, "6.8", released=3),
}
FIXED |= {name + ", in a panel": story | {"panel": True} for name, story in FIXED.items()}


@pytest.fixture(scope="module")
def net(work):
    net = Network(work)
    net.run("h1", "map", "T", "LAB.K")
    net.run("h1", "map", "S", "LAB.NA")
    return net


def exports(net, patient, *versions, **more):
    """Write a folder with one undated table for each version, and return their paths."""
    story, folder = life("table", *versions, **more), pathlib.Path(net.work, f"folder{patient.serial}")
    folder.mkdir()
    return [net.file(f"{folder.name}/{step}.csv", as_table(panel_of(story, row_of(story, patient, step, "")))) for step in range(len(versions))]


def read(net, *paths):
    net.run("h1", "import", *paths, codes=(0, 1))
    net.settle()


def notices(net):
    return len(net.run("h2", "recall", "list", codes=(0, 1)))


def tasks(net):
    return [task for task in net.todo("h1") if task["kind"] == "contested"]


def test_a_folder_that_is_read_again_stays_quiet(net):
    patient = net.patient()
    files = exports(net, patient, "6.8", "4.6", "4.2")
    read(net, *files)
    assert observe(net, patient) == {"4.2": ["corrected"]}

    before = notices(net)
    for paths in files, [os.path.dirname(files[0])]:
        read(net, *paths)
        assert observe(net, patient) in ({"4.2": ["corrected"]}, {"4.2": ["preselected"]})
    assert notices(net) == before and not tasks(net)


def test_a_folder_that_is_read_newest_first_causes_one_notice_and_one_task(net):
    patient = net.patient()
    old, new = exports(net, patient, "4.2", "6.8")
    read(net, old, new)
    assert observe(net, patient).keys() == {"6.8"}

    before = notices(net)
    read(net, new, old)
    until("the notice arrives", lambda: notices(net) == before + 1)
    for paths in (new, old), (old, new), (new,), (old,):
        read(net, *paths)
        seen = observe(net, patient)
        assert seen.keys() == {"4.2", "6.8"} and all({"contradicted", "doubtful"} <= set(caveats) for caveats in seen.values())
    assert notices(net) == before + 1 and len(tasks(net)) == 1

    read(net, net.file("settled.csv", pathlib.Path(new).read_text().replace("final", "corrected")))
    read(net, new, old)
    assert observe(net, patient).keys() == {"6.8"} and "doubtful" not in observe(net, patient)["6.8"] and not tasks(net)


def test_both_values_move_to_another_patient(net):
    patient, other = net.patient(), net.patient()
    old, new = exports(net, patient, "4.2", "6.8")
    read(net, old, new, old)
    net.run("h1", "move", f"MZ{patient.serial}", "--to", "RI:" + other.card)
    net.settle()
    assert observe(net, other).keys() == {"4.2", "6.8"} and not observe(net, patient)


def test_a_reissue_is_doubtful_and_reaches_who_used_the_withdrawn_value(net):
    patient = net.patient()
    files = exports(net, patient, "4.2", "void", "6.8")
    read(net, files[0])
    assert observe(net, patient) == {"4.2": ["preselected"]}

    before = notices(net)
    read(net, *files[1:])
    until("the withdrawal and the reissue are told", lambda: notices(net) == before + 2)
    for paths in files, reversed(files):
        read(net, *paths)
        seen = observe(net, patient)
        assert seen.keys() == {"6.8"} and "doubtful" in seen["6.8"]
    assert notices(net) == before + 2


def test_a_reissued_panel_has_its_unchanged_value_until_it_is_withdrawn_itself(net):
    patient = net.patient()
    *files, last_withdrawal = exports(net, patient, "4.2", "void", "6.8", "void", panel=True)
    for file in files:
        net.run("h1", "import", file)
    net.settle()
    reissued = observe(net, patient)
    assert reissued.keys() == {"6.8", "140"} and all("doubtful" in caveats for caveats in reissued.values())

    for paths in files, reversed(files), files[:1], files[1:2]:
        read(net, *paths)
        assert observe(net, patient) == reissued

    read(net, last_withdrawal)
    read(net, *files)
    assert not observe(net, patient)


def test_a_new_message_that_loses_a_value_is_no_success(net):
    patient = net.patient()
    first, withdrawal, reissue = exports(net, patient, "4.2", "void", "6.8", panel=True)
    read(net, first, withdrawal)
    net.run("h1", "import", first, codes=(0,))

    pathlib.Path(reissue).write_text(pathlib.Path(reissue).read_text().replace("final", "preliminary"))
    said, = (row for row in net.run("h1", "import", reissue, codes=(1,)) if "reason" in row)
    net.settle()
    assert "left out as withdrawn" in said["reason"] and observe(net, patient).keys() == {"6.8"}


def test_a_value_that_waits_does_not_replace_the_next_file_of_its_folder(net):
    patient = net.patient()
    files = exports(net, patient, {"value": "4.2", "wait": "ID"}, "6.8")
    read(net, os.path.dirname(files[0]))
    net.run("h1", "import", "--retry", codes=(0, 1))
    net.settle()
    assert "6.8" in observe(net, patient)


def test_an_old_file_does_not_end_a_correction_that_waited(net):
    patient = net.patient()
    old, new = exports(net, patient, "4.2", "6.8")
    pathlib.Path(new).write_text(pathlib.Path(new).read_text().replace("final", "QLATE"))
    for path in old, new, old:
        read(net, path)
    net.run("h1", "map", "--sender", "*", "--system", "OBX-11", "QLATE", "final")
    read(net, "--retry")
    read(net, old)
    seen = observe(net, patient)
    assert "6.8" in seen and ["preselected"] not in seen.values()


def test_a_folder_that_waited_ends_in_its_correction_when_it_is_exported_again(net):
    patient = net.patient()
    story = life("table", "6.9", "4.1")
    for card in "", patient.card:
        read(net, *(net.file(f"again{step}.csv", as_table([row_of(story, patient, step, "") | {"resident_card": card}])) for step in range(2)))
    read(net, "--retry")
    assert observe(net, patient).keys() == {"4.1"}


def test_a_reissued_examination_can_be_withdrawn(net):
    patient = net.patient()

    def impressions_after(*versions):
        for impression, status in versions:
            net.publish("h1", [patient.examination("胸部CT平扫", impression, item="CT.CHEST.PLAIN", 状态=status)], codes=(0, 1))
        return [result["impression"] for result in net.ask("h2", "lookup", patient, ["CT.CHEST.PLAIN"])["results"] if "impression" in result]

    assert impressions_after(("未见异常", "final"), ("未见异常", "作废"), ("右肺占位", "final"), ("未见异常", "作废")) == ["右肺占位"]
    assert impressions_after(("右肺占位", "作废")) == []


def test_the_law(net):
    law = DelayChangesNothing()
    assert_holds(net, law, FIXED | sampled(law, 150))


def test_records_that_the_last_release_kept(network, folder, old, monkeypatch):
    current = os.environ["HUREN"]
    monkeypatch.setenv("HUREN", mixed_program(folder, old, "h1"))
    net = network()
    net.run("h1", "map", "T", "LAB.K")
    late, corrected, reissued = net.patient(), net.patient(), net.patient()
    lives = [exports(net, late, {"value": "4.2", "wait": "status"}, "6.8"), exports(net, corrected, "4.2", {"value": "6.8", "wait": "status"}),
             exports(net, reissued, "4.2", "void", "6.8")]
    for path in sum(lives, []):
        read(net, path)
    net.stop("h1")

    monkeypatch.setenv("HUREN", current)
    net.start("h1")
    net.run("h1", "map", "--sender", "*", "--system", "OBX-11", "QF", "final")
    net.run("h1", "import", "--retry", codes=(0, 1))
    read(net, *lives[2])
    assert "6.8" in observe(net, late)
    assert observe(net, corrected).keys() == observe(net, reissued).keys() == {"6.8"}
