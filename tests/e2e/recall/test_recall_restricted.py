# Tier: change
# Goal: a notice names a restricted test and its values to the physician and the hospital's system, and to no operator.
import json

import pytest

from form_filling import Page
from http_node import Node
from nodes import until
from session import Session


@pytest.mark.parametrize("test, code, before, after, options", [("HIV抗体", "LAB.HIVAB", "阴性", "阳性", []), ("钾", "LAB.K", "4.17", "4.93", ["--hold"])],
                         ids=["sensitive", "labelled"])
def test_only_the_physician_learns_the_test(net, test, code, before, after, options):
    patient, node = net.patient(), Node(net.home("h2"))

    def publish(value, **columns):
        net.publish("h1", [patient.row(test, value, 互认项目代码=code, 单位="mmol/L" if options else "", **columns)], *options)
        net.run("h1", "release", "--patient", "RI:" + patient.card, "--to", "h2")
        net.settle()

    publish(before)
    visit = f"V{patient.serial}"
    result, = net.ask("h2", "lookup", patient, [code], encounter_id=visit)["results"]
    net.call("h2", "outcome", decision=result["decisions"][0]["decided"], what="recognized", person="D1")
    publish(after, 状态="已更正")

    def polled():
        uses = [use for row in net.run("h2", "recall", "list", "--cursor", "start") for use in row.get("uses", [])]
        return {use.get(name, "").split(" ")[0] for use in uses for name in ("value", "new_value")}

    until("the poll has both values", lambda: {before, after} <= polled())
    assert after in json.dumps(net.call("h2", "recall", action="list"), ensure_ascii=False)

    operator, auditor = (Session.of_new_token(node, role) for role in ("operator", "auditor"))
    listed = [net.text("h2", "--lang", language, "recall", "list", form) for language in ("zh", "en") for form in ("--compact", "--full")]
    pages = [Page(user, path).html for user in (operator, auditor) for path in ("/recalls", "/todo")]
    objects = json.dumps(net.run("h2", "recall", "list", codes=(0, 1)), ensure_ascii=False)
    for said in *listed, *pages, objects:
        assert not [word for word in ("HIV", "LAB.K", "钾", "Potassium", before, after) if word in said], said
    assert all(word in said for word in ("D1", visit) for said in (listed[0], pages[0], objects)) and "A restricted test" in pages[0]
