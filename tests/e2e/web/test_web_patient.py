# Tier: change
# Goal: an order's page and its printed sheet say whose they are and what she has, and the node's log never names her.
# Method: it orders at one of two hospitals, and sends calls without a token.
"""Where the patient has to appear, and where she must not."""
import pathlib
import re
import urllib.error

import pytest

from network import Order
from nodes import until


@pytest.fixture(scope="module")
def patient(net):
    patient = net.patient()
    net.publish("h1", [patient.row("钠", "140", days, item="LAB.NA", 单位="mmol/L") for days in range(1, 8)])
    return patient


def test_a_page_and_its_print_name_the_patient(net, patient):
    # The header is the same whether or not the hospital's system states the type of a resident number.
    headers = []
    for number in "RI:" + patient.card, patient.card:
        order = Order(net, "h2", net.call("h2", "launch", patient=number, items=["钾"], person="D1", encounter="outpatient"))
        headers.append(re.search("<p class=who>.*?</p>", order.html)[0])
    assert headers[0] == headers[1] and f"{patient.card[:4]}…{patient.card[-4:]}" in headers[1], headers

    # Nobody can unfold a list on paper.
    for page, unfolded in (order.html, 5), (order.load(order.url + "/print").html, 7):
        assert re.sub("<details>.*?</details>", "", page).count("<p class=recent>") == unfolded, page


def test_the_log_names_no_patient(net, patient):
    # A client that guesses an address may put the patient into it.
    try:
        net.browser.open(f"{net.system('h2')[0]}/fhir/{patient.card}")
    except urllib.error.HTTPError as refusal:
        assert refusal.code == 401, refusal
    log = pathlib.Path(net.home("h2"), "serve.log")
    until("the refusal is logged", lambda: "/fhir" in log.read_text())
    assert patient.card[:10] not in log.read_text(), log.read_text()
