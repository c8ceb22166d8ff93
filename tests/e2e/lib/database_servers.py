"""Database servers on loopback, and a line to them that can break."""
import contextlib
import glob
import os
import pathlib
import select
import shutil
import signal
import socket
import sqlite3
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator

from nodes import until

PASSWORD = "s3cr;t+%41 pw"
MYSQL = pathlib.Path(__file__).parents[3] / "build/mysql"  # scripts/setup.sh installs it there.
MYSQLD, MYSQL_DRIVER = MYSQL / "bin/mysqld", next(MYSQL.glob("lib/libmyodbc*w.so"), None)


class Line:
    """Forwards connections to a port.  Each one waits `greeting_s` seconds, and is cut after `limit` bytes from the server."""

    def __init__(self, target: int) -> None:
        self.target, self.limit, self.cuts, self.connections, self.greeting_s = target, 1 << 60, 0, 0, 0
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            threading.Thread(target=self.forward, args=self.listener.accept()[:1], daemon=True).start()

    def forward(self, client: socket.socket) -> None:
        left = self.limit
        self.connections += 1
        time.sleep(self.greeting_s)
        with contextlib.suppress(OSError), client, socket.create_connection(("127.0.0.1", self.target)) as server:
            while data := (ready := select.select([client, server], [], [])[0][0]).recv(65536):
                if ready is client:
                    server.sendall(data)
                    continue
                client.sendall(data[:left])
                left -= len(data)
                if left < 0:
                    self.cuts += 1
                    return


class Database:
    """The account may write, so only Huren keeps its session read-only."""

    def __init__(self, kind: str, folder: pathlib.Path, port: int) -> None:
        self.kind, self.folder, self.line = kind, folder, Line(port)
        self.time_type = {"PostgreSQL": "timestamp", "MariaDB": "datetime", "MySQL": "datetime", "SQLite": "text"}[kind]
        self.connection = f"Driver={kind} Unicode;Server=127.0.0.1;Port={self.line.port};Database=lis;UID=huren"
        mariadb = ["mariadb", "--no-defaults", "-NB", "--default-character-set=utf8mb4", f"--socket={folder}/socket", "-uroot"]
        self.client = {"PostgreSQL": ["psql", "-qXAt", "-F\t", "-v", "ON_ERROR_STOP=1", "-h", str(folder), "-p", str(port), "-U", "postgres"],
                       "MariaDB": mariadb, "MySQL": mariadb}.get(kind, [])
        if kind == "MySQL":
            self.connection = self.connection.replace("MySQL Unicode", str(MYSQL_DRIVER)) + ";NO_CACHE=1"
        if kind == "SQLite":
            self.connection = f"Driver=SQLite3;Database={folder}/lis.db"

    def sql(self, text: str, database: str = "lis") -> list[tuple[str, ...]]:
        if self.client:
            out = subprocess.run([*self.client, database], input=text, stdout=subprocess.PIPE, text=True, check=True).stdout
            return [tuple(line.split("\t")) for line in out.splitlines()]
        with contextlib.closing(sqlite3.connect(self.folder / "lis.db", timeout=60)) as db:
            return (db.execute if text.startswith("SELECT") else db.executescript)(text).fetchall()

    def commit(self, statements: str) -> None:
        """The daemon polls at any time, so it must see all of these changes or none."""
        self.sql(f"BEGIN; {statements} COMMIT;")


@contextlib.contextmanager
def start(kind: str) -> Iterator[Database]:
    with tempfile.TemporaryDirectory() as folder:
        port = int(subprocess.check_output(["scripts/alliance.sh", "ports", "1"]))
        db, data = Database(kind, pathlib.Path(folder), port), f"{folder}/data"
        if kind == "SQLite":
            yield db
            return
        user = "nobody" if os.getuid() == 0 and kind != "MySQL" else None  # That user may be unable to reach the build folder.
        if user:
            shutil.chown(folder, user)
        if kind == "PostgreSQL":
            programs = max(glob.glob("/usr/lib/postgresql/*/bin"))
            create = [f"{programs}/initdb", "-ND", data, "-U", "postgres", "--auth-local=trust", "--auth-host=scram-sha-256", "-E", "UTF8", "--locale=C"]
            serve = [f"{programs}/postgres", "-FD", data, "-p", str(port), "-h", "127.0.0.1", "-k", folder]
            first, account = "postgres", f"CREATE DATABASE lis; CREATE USER huren SUPERUSER PASSWORD '{PASSWORD}';"
        elif kind == "MySQL":
            options = [MYSQLD, "--no-defaults", "--user=root", f"--datadir={data}", "--skip-name-resolve", f"--log-error={folder}/log"]
            create = [*options, "--initialize-insecure"]
            serve = [*options, f"--port={port}", "--bind-address=127.0.0.1", f"--socket={folder}/socket", "--loose-mysqlx=0", "--skip-log-bin"]
            first, account = "mysql", f"CREATE DATABASE lis; CREATE USER huren IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON lis.* TO huren;"
        else:
            options = ["--no-defaults", f"--datadir={data}", "--innodb-log-file-size=4M", "--skip-name-resolve"]
            create = ["mariadb-install-db", *options, "--auth-root-authentication-method=normal", "--skip-test-db"]
            serve = ["/usr/sbin/mariadbd", *options, f"--port={port}", "--bind-address=127.0.0.1", f"--socket={folder}/socket"]
            first, account = "mysql", f"CREATE DATABASE lis CHARACTER SET gbk; GRANT ALL ON lis.* TO huren@'127.0.0.1' IDENTIFIED BY '{PASSWORD}';"
        subprocess.run(create, user=user, cwd=folder, stdout=subprocess.DEVNULL, check=True)
        with subprocess.Popen(serve, user=user, cwd=folder, stderr=subprocess.DEVNULL) as server:
            try:
                until(f"{kind} answers", lambda: subprocess.run([*db.client, first], input=b"", capture_output=True, check=False).returncode == 0)
                db.sql(account, first)
                yield db
            finally:
                server.send_signal(signal.SIGQUIT)
