# Tier: change
# Goal: a column that has a field never reads as empty when it is not, and bytes that are no text stay out.
# Method: PostgreSQL, MariaDB and SQLite hold a value of every type.  Their own clients, which use no ODBC, say what it is.
import pytest

from database_servers import start
from harness import needs_odbc
from network import Network
from nodes import run_at
from typed_tables import PICTURE, POTASSIUM, SCAN, Sql, View

pytestmark = needs_odbc("PostgreSQL Unicode", "MariaDB Unicode", "SQLite3")

# Each line has types, a value, and perhaps the expression by which the server's client prints the column $.
TYPES = {
    "PostgreSQL": """
        smallint, integer, bigint, oid, numeric, xid|'4711'
        real, double precision, numeric(5,2)|2.25
        money|1234.5|$::numeric::float
        boolean|true|$::int
        boolean|false|$::int
        bit(1), varbit|B'0'
        bit(3)|B'101'
        text, varchar(9), char(2), name|'溶血'
        "char"|'a'
        bytea|convert_to('标本溶血', 'UTF8')|convert_from($, 'UTF8')
        bytea|convert_to('标本溶血', 'GBK')|convert_from($, 'GBK')
        date, timestamp|'2026-01-05 08:03:00'
        timestamptz|'2026-01-05 08:03:00+08'|$ AT TIME ZONE 'Asia/Shanghai'
        time, timetz, interval|'08:03:00'
        uuid|'9f3ac4e8-71b2-4d5a-a6c3-d9e07b41f28c'|upper($::text)
        json, jsonb|'{"a": "溶血"}'
        jsonpath|'$.a'
        xml|'溶血'
        tsvector, tsquery|'溶血'|ltrim($::text, '''')
        inet, cidr|'192.0.2.0/24'
        macaddr, macaddr8|'08:00:2b:01:02:03'
        int[], text[]|'{1,2}'
        int4range, int8range, numrange|'[1,5)'
        daterange, tsrange|'[2026-01-05,2026-01-07)'
        int4multirange|'{[1,5)}'
        point|'(1,2)'
        line, lseg, box, path, polygon|'((1,2),(3,4))'
        circle|'((1,2),3)'
        pg_lsn|'16/B374D848'
        mood|'calm'""",
    "MariaDB": """
        tinyint, tinyint(1), boolean, smallint, mediumint, int, bigint unsigned|7
        float, double, decimal(5,2), float(5,2)|2.25
        bit(1), bit(2), bit(64)|0|$ + 0
        bit(1), bit(2), bit(8)|1|$ + 0
        bit(8), bit(9)|49|$ + 0
        bit(16)|258|$ + 0
        bit(64)|18446744073709551615|$ + 0
        binary(1)|1|$ + 0
        binary(1), varbinary(1)|b'1'|ASCII($)
        char(2), varchar(9), tinytext, text, mediumtext, longtext, enum('溶血'), set('溶血'), varchar(9) BINARY|'溶血'
        varbinary(20), tinyblob, blob, mediumblob, longblob|'标本溶血'
        binary(20)|'标本溶血'|TRIM(TRAILING x'00' FROM $)
        blob|CONVERT('标本溶血' USING gbk)|CONVERT($ USING gbk)
        date, datetime|'2026-01-05 00:00:00'
        timestamp NULL|'2026-01-05 08:03:00'|CONVERT_TZ($, @@time_zone, '+08:00')
        time|'08:03:00'
        year|2026
        json|'{"a": "溶血"}'
        uuid|'9f3ac4e8-71b2-4d5a-a6c3-d9e07b41f28c'
        inet4|'192.0.2.1'
        inet6|'2001:db8::1'""",
    "SQLite": """
        integer, real, numeric, text, blob, bit, boolean, datetime, varbinary, |'溶血'
        integer, numeric, text, blob, bit, boolean, |0
        real, numeric, blob, |2.25
        integer, real, text, blob, varbinary, |CAST('标本溶血' AS blob)|CAST($ AS text)
        bit, blob|x'01'|unicode($)"""}


@pytest.fixture(scope="module")
def net(work):
    net = Network(work, 1, HR_HTTP="no")
    net.stop("h1")  # Only the stories read the sources.
    return net


@pytest.fixture(scope="module")
def mariadb():
    with start("MariaDB") as database:
        yield database


@pytest.fixture(scope="module", params=TYPES)
def db(request, mariadb):
    if request.param == "MariaDB":
        yield mariadb
        return
    with start(request.param) as database:
        yield database


def blob(db):
    return {"PostgreSQL": "bytea", "MariaDB": "longblob", "SQLite": "blob"}[db.kind]


def test_every_type_is_read(net, db):
    """Each type is a column of notes, and fills it for one test of a report."""
    lines = [(*line.strip().split("|"), "$")[:3] for line in TYPES[db.kind].strip().splitlines()]
    cases = {f"c{at}": case for at, case in enumerate((kind, *rest) for kinds, *rest in lines for kind in kinds.split(", "))}
    if db.kind == "PostgreSQL":
        db.sql("CREATE TYPE mood AS ENUM ('calm')")
    view, patient = View(net, db, POTASSIUM, **{column: kind for column, (kind, _, _) in cases.items()}), net.patient()
    db.sql("".join(view.insertion(patient, item_name=column, **{column: Sql(value)}) for column, (_, value, _) in cases.items()))
    view.connect(*(f"--column={heading}={heading}" for heading in ["report_id", "examined_at", *POTASSIUM]), *(f"--column={column}=note" for column in cases))
    view.run()

    selected = (f"(SELECT {printed.replace('$', column)} FROM {view.name} WHERE item_name = '{column}')" for column, (_, _, printed) in cases.items())
    truth = dict(zip(cases, map(str, db.sql("SELECT " + ", ".join(selected))[0]), strict=True))
    notes = {result["name"]: result["note"] for result in view.shown(patient)}
    assert all(truth.values())
    assert {column: (cases[column], notes.get(column), text) for column, text in truth.items() if notes.get(column) != text} == {}


def test_bytes_that_are_no_text_are_named_and_stop_no_report(net, db):
    view = View(net, db, SCAN, findings=blob(db), reviewer=blob(db))
    huge = {"PostgreSQL": "convert_to('%PDF-' || repeat('x', 17000000), 'UTF8')", "SQLite": "zeroblob(17000000)"}.get(db.kind, "CONCAT('%PDF-', REPEAT('x', 900000))")
    files = PICTURE, b"%PDF-1.4\nplain words", bytes.fromhex("9f3ac4e871b24d5aa6c3d9e07b41f28c"), Sql(huge)
    patients = [view.add(findings=file, reviewer=PICTURE) for file in files]
    plain = view.add(findings=SCAN["findings"].encode(), reviewer=b"")
    formatted = view.add(findings=rb"{\rtf1 plain {\b words}}", reviewer=b"")
    view.connect()
    view.run()

    assert [[(result.get("findings", ""), result["impression"]) for result in view.shown(one)] for one in patients] == [[("", SCAN["impression"])]] * len(files)
    assert [view.shown(one)[0]["findings"] for one in (plain, formatted)] == [SCAN["findings"], "plain words"]
    assert view.unread() == {"findings": "no_text", "reviewer": "no_text"} and len(view.tasks()) == 1
    assert "'findings', 'reviewer'" in run_at(net.home("h1"), "source", "list").stdout

    view.answer("--column=reviewer=-")
    view.run()
    assert view.unread() == {"findings": "no_text"}


def test_a_binary_column_without_a_field_stays_unread(net, db):
    view = View(net, db, POTASSIUM, extra_data=blob(db), signature=blob(db))
    first = view.add(extra_data=b"", signature=PICTURE)
    view.connect()
    second = view.add(extra_data="标本溶血".encode())
    view.run()
    assert [(result["value"], result["note"]) for one in (first, second) for result in view.shown(one)] == [("5.1", "")] * 2
    assert not view.unread()


def test_a_binary_column_that_is_in_question_raises_a_task(net, mariadb):
    view = View(net, mariadb, SCAN, c9="blob")
    patient = view.add(c9="另见左侧气胸，肺组织压缩约百分之四十，请立即处理。".encode())
    assert view.connect()["counts"]["published"] == view.run()["published"] == 1
    assert view.unread() == {"c9": "unexplained"}

    view.answer("--column=c9=findings")
    view.run()
    assert "气胸" in view.shown(patient)[0]["findings"] and not view.tasks()


def test_a_file_needs_only_its_field(net, mariadb):
    view, file = View(net, mariadb, SCAN, bgwj="blob"), b"%PDF-1.4\n" + bytes(range(256)) + b"\n%%EOF"
    patient = view.add(bgwj=file)
    view.connect("--column=bgwj=attachment")
    view.run()
    assert [attachment["bytes"] for attachment in view.shown(patient)[0]["attachments"]] == [len(file)]


def test_a_joined_text_arrives_whole_and_an_endless_one_is_refused(net, mariadb):
    mariadb.sql("SET GLOBAL group_concat_max_len = 1024")  # This is MySQL's default.
    view = View(net, mariadb, dict(service=SCAN["service"]), impression="longblob", n="int")
    joined, endless = view.add(n=500, impression=b"see above"), view.add(n=1, impression=Sql("REPEAT('未见', 200000)"))
    lines = "SELECT GROUP_CONCAT('未见' SEPARATOR '') FROM seq_1_to_500 WHERE seq <= n"
    view.connect("--column=n=-", "--column=findings=findings", query=f"SELECT t.*, ({lines}) findings FROM {view.name} t")
    assert view.run(codes=(1,))["refused"] == 1
    assert view.shown(joined)[0]["findings"] == "未见" * 500 and not view.shown(endless)


def test_a_new_source_waits_for_the_meaning_of_its_bits(net, mariadb):
    view = View(net, mariadb, POTASSIUM | dict(status="已审核"), deleted="bit(1)")
    valid, void = view.add(deleted=0), view.add(deleted=1)
    view.connect()
    assert view.run(codes=(1,))["waiting"] == 2 and not view.shown(void)

    view.answer("--means=status:deleted:0=final", "--means=status:deleted:1=withdrawn")
    view.run()
    assert view.shown(valid) and not view.shown(void)
    view.update(valid, "deleted = 1")
    assert view.run()["withdrawn"] == 1
