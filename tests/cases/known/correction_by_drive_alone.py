"""Without a daemon, exchanges by USB drive fetch a corrected value although nobody lists the recalls."""
from lib import carry, main, publish, recognizes, said, text, up


def scenario():
    up(2, usb=True, HR_REPLICATION="index")
    publish("h1", "R1", 1, "4.10")
    recognizes("h2", 1, "4.10")
    publish("h1", "R1", 1, "6.90", "C")
    for _ in range(3):
        carry()
    assert "6.90" in text("h2", "recall", "list"), said()


main(scenario)
