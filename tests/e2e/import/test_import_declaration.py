# Tier: change
# Goal: a repaired examination has the facts of a fresh import, without a recall, and its page reads like a report.
# Method: one hospital publishes the same reports under a known and an unknown name, and maps the second afterwards.
import pytest

from harness import WORK
from network import Network
from nodes import until

DECLARED = """map: exact
imaging:
  - {modality: CT, device: R1, model: Spiral 64, detector_rows: 64, images: yes, protocol_complete: yes, reviewed: yes}
  - {modality: MR, protocol_complete: no}
networks:"""
STATED = [{}, {"detector_rows": "16", "images": "否"}, {"protocol_complete": "见说明"}]
CHEST = "CT.CHEST.PLAIN"
# Release 0.12.0 takes these names in `source add --column`, and stores them in its sources.
FIELDS = """report_id specimen_id kind status order_status resident_card identifier_type identifier country patient_id name family_name given_name
sex birth_date item local_code system loinc item_name value observation unit reference reference_low reference_high flags critical examined_at reported_at
specimen method device note service department placer_id orderer author reviewer findings impression side body_site study_uid accession sender processing
held mark images protocol_complete reviewed detector_rows image_url image_code images_until attachment comparator specimen_state collection_site performer
organism moment issuer age age_unit test""".split()


@pytest.fixture(scope="module")
def net():
    net = Network(WORK)
    net.stop("h1")
    with open(net.home("h1") + "/config.yaml", "r+", encoding="utf-8") as config:
        text = config.read().replace("map: exact\n", "").replace("\nnetworks:", "\n" + DECLARED)
        config.seek(0)
        config.write(text)
    net.start("h1")
    return net


def rows(patients, name):
    return [p.examination(name, "1.右肺结节。\n2.肝囊肿。", 检查所见="胸廓对称。\n纵隔<居中>。", 补充报告="肋骨骨折。", 报告医师="鲁一舟", device="R1", **stated)
            for p, stated in zip(patients, STATED)]


def facts(net, patient, item):
    (result,) = net.ask("h2", "lookup", patient, [item])["results"]
    return result["imaging"]


def recalls(net):
    return net.run("h2", "recall", "list", codes=(0, 1))


def remap(net, item):
    net.run("h1", "map", "本院项目甲", item)
    net.run("h1", "import", "--retry")
    net.settle()


def test_a_late_mapping_gets_the_declared_facts(net):
    fresh, late = [[net.patient() for _ in STATED] for _ in range(2)]
    net.publish("h1", rows(fresh, "胸部CT平扫") + rows(late, "本院项目甲"), codes=(0, 1))
    net.ask("h2", "lookup", late[0], [], all=True)
    remap(net, CHEST)
    for one, other in zip(fresh, late):
        assert facts(net, other, CHEST) == facts(net, one, CHEST), (facts(net, other, CHEST), facts(net, one, CHEST))
    assert [facts(net, p, CHEST)["detector_rows"]["value"] for p in late] == [64, 16, 64]
    assert [facts(net, p, CHEST)["protocol_complete"]["value"] for p in late] == [True, True, None]
    assert not recalls(net), net.last.stdout

    order = net.order("h2", late[0], [CHEST])
    page = order.load(order.url + "/0")
    parts = ["诊断意见", "<p>1.右肺结节。</p><p>2.肝囊肿。</p><p>补充报告：肋骨骨折。</p>", "<p>胸廓对称。</p><p>纵隔&#60;居中&#62;。</p>", "报告医师：鲁一舟", "Spiral 64 (R1)"]
    places = [page.html.index(part, page.html.index("<article")) for part in parts]
    assert places == sorted(places) and "value=recognized" in page.html, page.html

    net.order("h2", late[0], [CHEST]).accept()
    remap(net, "MR.BRAIN.PLAIN")
    until("a changed item is recalled", lambda: recalls(net))
    moved = facts(net, late[0], "MR.BRAIN.PLAIN")
    assert (moved["protocol_complete"]["value"], moved["images"]["value"], moved["device"]["value"]) == (False, None, "R1"), moved


def test_a_column_can_be_declared_as_any_released_field(net):
    declared = {f"c{n}": field for n, field in enumerate(FIELDS)}
    sample = net.file("fields.csv", ",".join(declared) + "\n" + ",".join("1" for _ in declared) + "\n")
    proposal, = net.run("h1", "source", "add", "fields", sample, *(f"--column={heading}={field}" for heading, field in declared.items()), codes=(0, 1))
    assert {column["heading"]: column["field"] for column in proposal["columns"]} == declared
