"""A mock of SQL Server on loopback.  It speaks enough of TDS 7.3 for FreeTDS, and lets SQLite run the queries."""
import contextlib
import datetime
import re
import socket
import sqlite3
import struct
import threading

BATCH, ATTENTION, LOGIN, PRELOGIN = 1, 6, 16, 18
CHINESE_PRC = b"\x04\x08\xd0\0\0"
TYPES = {"bigint": b"\x26\x08", "datetime": b"\x6f\x08", "float": b"\x6d\x08", "real": b"\x6d\x04", "text": b"\xa7\xff\xff" + CHINESE_PRC}


def name(text):
    return bytes([len(text)]) + text.encode("utf-16le")


def token(kind, body):
    return struct.pack("<BH", kind, len(body)) + body


def done(status=0, rows=0):
    return struct.pack("<BHHQ", 0xFD, status, 0xC1, rows)


def cell(kind, value):
    if kind == "text":
        data = value if isinstance(value, bytes) else str(value).encode("gbk")
        return struct.pack("<QI", len(data), len(data)) + data + bytes(4) if value else b"\xff" * 8
    if value is None:
        return b"\0"
    if kind == "datetime":
        since = datetime.datetime.fromisoformat(value) - datetime.datetime(1900, 1, 1)
        return struct.pack("<BiI", 8, since.days, since.seconds * 300)
    data = struct.pack({"bigint": "<q", "float": "<d", "real": "<f"}[kind], value)
    return bytes([len(data)]) + data


class SqlServer:
    """`types` gives the type of each column that is no text.  Logins fail with the numbers in `errors`."""

    def __init__(self, path, types):
        self.path, self.types, self.errors, self.refusals, self.most_rows = path, {"COUNT": "bigint", **types}, [], [], 0
        self.before_query = lambda sql: None
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.connection = f"Driver=FreeTDS;Server=127.0.0.1;Port={self.listener.getsockname()[1]};Database=lis;UID=huren"
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            threading.Thread(target=self.serve, args=self.listener.accept()[:1], daemon=True).start()

    def log_in(self):
        if errors := self.errors:
            self.refusals.append(errors)
            return b"".join(token(0xAA, struct.pack("<IBBH", number, 1, 14, 12) + name("Login failed")[1:] + bytes(6)) for number in errors) + done(2)
        return (token(0xE3, b"\x01" + name("lis") + name("master")) + token(0xE3, b"\x07\x05" + CHINESE_PRC + b"\0")
                + token(0xAD, b"\x01\x73\x0b\x00\x03" + name("Microsoft SQL Server") + b"\x0a\x32\x06\x40") + done())

    def query(self, sql, session):
        session.update((option, int(value)) for option, value in re.findall(r"SET (\w+) (\d+)", sql))
        if not sql.startswith("SELECT") or "@@" in sql:
            return done()
        assert not re.search(r"\b(LIMIT|LENGTH)\b", sql), f"SQL Server would refuse {sql}"
        self.before_query(sql)
        with contextlib.closing(sqlite3.connect(self.path, timeout=60)) as db:
            cursor = db.execute(sql)
            rows, headings = cursor.fetchall()[:session.get("ROWCOUNT")], [column[0] for column in cursor.description]
        self.most_rows = max(self.most_rows, len(rows))
        kinds = [next((self.types[word] for word in re.findall(r"\w+", heading) if word in self.types), "text") for heading in headings]
        columns = b"".join(struct.pack("<IH", 0, 1) + TYPES[kind] + name("" if "(" in heading else heading) for heading, kind in zip(headings, kinds))
        return struct.pack("<BH", 0x81, len(kinds)) + columns + b"".join(b"\xd1" + b"".join(map(cell, kinds, row)) for row in rows) + done(0x10, len(rows))

    def answer(self, kind, request, session):
        if kind == PRELOGIN:
            return bytes.fromhex("00000b0006 0100110001 ff 0a3206400000 02")  # a version, and no encryption
        if kind == BATCH:
            return self.query(request[int.from_bytes(request[:4], "little"):].decode("utf-16le"), session)
        return self.log_in() if kind == LOGIN else done(0x20 if kind == ATTENTION else 0)

    def serve(self, client):
        request, session = b"", {}
        with contextlib.suppress(OSError), client, client.makefile("rb") as stream:
            while head := stream.read(8):
                request += stream.read(int.from_bytes(head[2:4], "big") - 8)
                if head[1] & 1:
                    data, request = self.answer(head[0], request, session), b""
                    for at in range(0, len(data), 4088):
                        piece = data[at:at + 4088]
                        client.sendall(struct.pack(">BBHHBB", 4, at + 4088 >= len(data), len(piece) + 8, 0, 1, 0) + piece)
