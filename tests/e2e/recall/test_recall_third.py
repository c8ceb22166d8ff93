# Tier: full
# Goal: hospitals that reach each other only through a third get every report, and each recall that is due exactly once,
# whether that third runs this release or the last one.
# Method: only h1 listens at its address.  Of the four other hospitals, h4 and h5 run the last release.
"""Recalls between hospitals that reach only h1."""
import itertools
import os
import pathlib

import pytest

from harness import mixed_program
from network import Network
from nodes import until

THIRD, HOSPITALS, PATIENTS_EACH = "h1", ["h2", "h3", "h4", "h5"], 3


def potassium(patient, value, **columns):
    return patient.row("钾", value, 项目代码="LAB.K", 单位="mmol/L", **columns)


def readable(net, asker, patient):
    return [result for result in net.ask(asker, "lookup", patient, ["LAB.K"])["results"] if result.get("decisions")]


def recalled(net, asker):
    uses = [(row["institution"], use) for row in net.run(asker, "recall", "list", codes=(0, 1)) for use in row.get("uses", [])]
    return sorted((issuer, use.get("new_value") or "") for issuer, use in uses if use["outcome"] == "recognized")


@pytest.mark.parametrize("third", ["newer", "older"])
def test_recalls_pass_a_third_hospital(folder, old, third):
    firewall = pathlib.Path(folder, "firewall")  # Only h1 listens at the port that the charter names.
    firewall.write_text(r"""sed -i -E '/^    listen:/,/^    [a-km-z]/s|(tcp://127.0.0.1):[0-9]+|\1:0|' "$1"/h[2-5]/config.yaml "$1"/regulator/config.yaml "$1"/authority/config.yaml""")
    firewall.chmod(0o755)
    os.environ["HUREN"] = mixed_program(folder, old, "a/h4", "a/h5", *["a/h1"] * (third == "older"))
    net = Network(folder, 5, HR_REPLICATION="full", HR_WITNESSES="1", HR_BEFORE_START=str(firewall))

    patients = {issuer: [net.patient() for _ in range(PATIENTS_EACH)] for issuer in HOSPITALS}
    for issuer in HOSPITALS:
        net.publish(issuer, [potassium(patient, "4.1") for patient in patients[issuer]], settle=False)

    for issuer, asker in itertools.permutations(HOSPITALS, 2):
        for patient in patients[issuer]:
            result, = until(f"{asker} reads the report of {issuer}", lambda: readable(net, asker, patient))
            assert result["value"] == "4.1", result
            net.call(asker, "outcome", decision=result["decisions"][0]["decided"], what="recognized", person="D1")

    # Each hospital's last patient keeps her result, and so causes no recall.
    for issuer in HOSPITALS:
        net.publish(issuer, [potassium(patient, f"4.{5 + i}", status="corrected") for i, patient in enumerate(patients[issuer][:-1])], settle=False)
    for asker in HOSPITALS:
        due = [(issuer, f"4.{5 + i} mmol/L") for issuer in HOSPITALS if issuer != asker for i in range(PATIENTS_EACH - 1)]
        until(lambda: f"{asker} has the recalls {due}, and not {recalled(net, asker)}", lambda: recalled(net, asker) == due)
        assert {peer["institution"] for peer in net.network(asker)["peers"]} == {THIRD}
        print(f"{asker}: {len(due)} of {len(due)} recalls")
