# Tier: change
# Goal: with all 64 network keys used, members can be removed and revoked, and a report of the first key corrected and erased.
# Method: it uses up the keys of a running network.
import pytest

from founded import Founded
from harness import WORK
from network import BEGUN
from nodes import until

WARNING = "can still compute patients' pseudonyms"
NAMES = "h1", "h2", "h3", "h4", "h5"


@pytest.fixture(scope="module")
def net():
    net = Founded(WORK)
    for name in NAMES:
        net.invite(name, "420202")
    net.admit(*NAMES)
    return net


def advice(net):
    return " ".join(task["text"] for task in net.todo("authority") if task["kind"].startswith("network_key"))


def use_keys(net, count):
    for _ in range(count):
        net.official("renew", "members", "--new-epoch")


def values(net, patient):
    answer = net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--item", "LAB.K", codes=(0, 1, 2))[0]
    return [result["value"] for result in answer["results"] if result.get("value")]


def test_the_last_network_key(net):
    patient = net.patient()
    net.publish("h1", [patient.row("钾", "4.1", 单位="mmol/L")])
    assert values(net, patient) == ["4.1"]
    net.stop(*NAMES)

    use_keys(net, 46)
    assert not advice(net)
    use_keys(net, 1)
    assert "48 of 64" in advice(net) and "together" in advice(net)
    use_keys(net, 15)
    said = net.official("remove", "h5")
    assert "A new network key begins" in said and WARNING not in said, said
    for change in ("remove", "h4"), ("edit", "h3", "--revoked", BEGUN.isoformat(timespec="seconds")):
        said = net.official(*change)
        assert said.count(WARNING) == said.count(f"{change[1]}院 {WARNING}") > 0 and "A new network key begins" not in said, said
    assert "all 64 network keys are used, so no new one can begin; keep the present one (leave out --new-epoch)" in net.official("renew", "members", "--new-epoch", codes=(2,))

    net.start("h1", "h2")
    net.settle()
    net.publish("h1", [patient.row("钾", "6.9", 单位="mmol/L")])
    assert values(net, patient) == ["6.9"]
    net.run("h1", "erase", "--patient", "RI:" + patient.card, "--reason", "wish", "--yes")
    until("the report of the first key is erased", lambda: not values(net, patient))

    net.stop("h1", "h2", "authority")
    for _ in range(2):
        net.advance(300 * 86400)
        assert WARNING not in net.official("renew")
    assert WARNING in advice(net) and "Renew" not in advice(net), advice(net)
