#!/usr/bin/env python3
"""Cards of CDS Hooks beside bare look-ups by HTTP, in turn; then cards while the holder hangs.

usage: cards.py URL TOKEN CARD PID [COUNT]     URL and TOKEN (integration) of the node that asks; PID of the holder's daemon"""
import http.client
import json
import os
import signal
import statistics
import sys
import time
import urllib.parse


def main() -> None:
    url, token, card, pid = sys.argv[1:5]
    count = int(sys.argv[5]) if len(sys.argv) > 5 else 500
    connection = http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=60)
    headers = {"Authorization": "Bearer " + token}
    orders = [{"resource": {"resourceType": "ServiceRequest", "id": "1", "code": {"text": "钾"}}}]
    patient = {"resourceType": "Patient", "id": "p", "identifier": [{"value": card}]}
    hook = json.dumps({"hook": "order-sign", "hookInstance": "1", "prefetch": {"patient": patient}, "extension": {"huren": {"encounter": "outpatient"}},
                       "context": {"userId": "Practitioner/1", "patientId": "p", "draftOrders": {"entry": orders}}})
    bare = json.dumps({"patient": "RI:" + card, "items": ["钾"], "encounter": "outpatient"})

    def took_ms(path: str, body: str, wants: str) -> float:
        began = time.monotonic()
        connection.request("POST", path, body, headers)
        answer = connection.getresponse().read().decode()
        took = 1000 * (time.monotonic() - began)
        assert wants in answer, answer
        return took

    def card_ms(wants: str) -> float:
        return took_ms("/cds-services/huren-order-sign", hook, wants)

    ratios = []
    for _ in range(20):  # in turn, so that both meet the same load
        cards = [card_ms("uuid") for _ in range(25)]
        ratios.append(statistics.median(cards) / statistics.median(took_ms("/api/v1/lookup", bare, "decided") for _ in range(25)))
    print(f"card beside look-up: {statistics.median(ratios):.2f} times ({min(ratios):.2f}-{max(ratios):.2f})")
    os.kill(int(pid), signal.SIGSTOP)
    try:
        silent = sorted(card_ms('"warning"') for _ in range(count))
    finally:
        os.kill(int(pid), signal.SIGCONT)
    print(f"{count} cards with a holder that hangs: median {silent[count // 2]:.0f} ms, 99 of 100 within {silent[count * 99 // 100]:.0f} ms, "
          f"the slowest {silent[-1]:.0f} ms")


if __name__ == "__main__":
    main()
