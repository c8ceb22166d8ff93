"""A hospital accepted a value and was then restored.  When the value is corrected to a critical one, one of the two hospitals can tell which report or patient that is."""
import re

from case_steps import http, listen, meet, must, need, publish, recognizes, restore, soon, text, up, uses, work
from messages import card


def scenario():
    up()
    must("h2", "backup", work + "/backup", "--unencrypted")
    publish("h1", "SH260117", 1, "4.10")
    recognizes("h2", 1, "4.10")
    meet(restore, "h2", work + "/backup")
    publish("h1", "SH260117", 1, "6.90", "C")
    need(lambda: uses("h2"), "no recall")

    def lists():
        return "".join(text(h, *form, "recall", "list") for h in ("h1", "h2") for form in ((), ("--json",)))

    soon(
        lambda: re.search("SH260117|[…*]" + card(1)[-4:], lists()),
        lambda: "the reader is sent to the issuer, whose list says only: " + text("h1", "recall", "list")[:90],
        0.25,
    )
    listen("h1")
    for role in "operator", "auditor":
        answer = http("h1", "POST", "/api/v1/recall", {"action": "list"}, token=must("h1", "token", "new", "--role", role)[0]["token"])
        assert '"leaf"' in answer and ("SH260117" in answer) == ('"day"' in answer) == (role == "operator"), answer
