# Tier: full
# Goal: with MySQL's own server and driver, a query that fails among its rows is an error with its cause, and no report vanishes.
# Method: Debian has neither, so `scripts/setup.sh tools` installs those of conda-forge.
import os
import shutil

import pytest

from database_servers import MYSQL_DRIVER, start
from network import Network
from nodes import run_at
from twins import moment
from typed_tables import POTASSIUM, View

pytestmark = pytest.mark.skipif(not MYSQL_DRIVER, reason="no MySQL (scripts/setup.sh tools)" if shutil.which("micromamba") else "HERE: MySQL needs micromamba")


@pytest.fixture(scope="module")
def net(work):
    net = Network(work, 1, HR_HTTP="no")
    net.stop("h1")
    return net


@pytest.fixture(scope="module")
def db():
    os.environ["LD_LIBRARY_PATH"] = str(MYSQL_DRIVER.parent)  # The manual advises this for a driver with its own OpenSSL.
    with start("MySQL") as database:
        yield database


@pytest.mark.parametrize("expression, failure, cause", [("age + 1", f"age = {2**63 - 1}", "out of range"),
                                                        ("(SELECT 76 FROM (SELECT 1 n UNION SELECT 2) two WHERE n < age - 74)", "age = 77", "more than 1 row")])
def test_a_failed_query_is_no_missing_report(net, db, expression, failure, cause):
    view = View(net, db, POTASSIUM, age="bigint")
    patients = [view.add(age=76, changed_at=f"{moment(30 - hour):%F %T}") for hour in range(30)]
    view.connect(query=f"SELECT report_id, resident_card, examined_at, changed_at, {', '.join(POTASSIUM)}, {expression} AS printed FROM {view.name}")
    assert view.run()["published"] == 30

    view.update(patients[-2], failure)
    said = run_at(net.home("h1"), "source", "run", view.name, codes=(2,)).stderr
    assert cause in said and "--withdraw" not in said and "'" not in said
    assert view.shown(patients[-2]) and view.shown(patients[-1])

    view.update(patients[-2], "age = 76")
    assert view.run()["unchanged"] == 30


def test_bits_read_as_their_number(net, db):
    view = View(net, db, POTASSIUM, critical="bit(1)", note="bit(16)")
    patient = view.add(critical=1, note=258)
    view.connect()
    view.run()
    assert [(result["critical"], result["note"]) for result in view.shown(patient)] == [(True, "258")]
