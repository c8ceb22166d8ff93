"""Runs `huren source add` as an operator at a terminal does."""
import os
import pty
import re
import subprocess

PROMPT = re.compile(r"(\[y/N\] |press Enter to stop: )$")


class Terminal:
    """`screen` is what the command has printed since the last line was typed."""

    def __init__(self, home, *arguments):
        self.keyboard, theirs = pty.openpty()
        command = [os.environ["HUREN"], "--home", home, "--lang", "en", "source", "add", *arguments]
        self.process = subprocess.Popen(command, stdin=theirs, stdout=theirs, stderr=theirs, env=os.environ | {"COLUMNS": "200"})
        os.close(theirs)
        self.read()

    def read(self):
        shown = b""
        while not PROMPT.search(shown[-40:].decode(errors="replace")):
            try:
                shown += os.read(self.keyboard, 65536)
            except OSError:  # The command has ended.
                os.close(self.keyboard)
                assert self.process.wait() == 0, shown.decode()
                break
        self.screen = shown.decode()
        if "Check which column" in self.screen:
            self.last_table = self.screen
        return self.screen

    def type(self, line):
        os.write(self.keyboard, line.encode() + b"\n")
        return self.read()

    def save(self):
        self.type("y")
        if self.process.returncode is None:  # The operator is asked about results without the recognition mark.
            self.type("y")
        assert "The profile is saved" in self.screen, self.screen

    def table(self):
        """Map the number of each row of the last table of meanings to its columns."""
        rows, number = {}, None
        for line in re.split("Check which column|To change a row|Still open", self.last_table)[1].splitlines():
            if row := re.match(r" ?(\d+) +\S.*?  +(\S+)", line):
                number = int(row[1])
                rows[number] = [] if row[2] == "(none)" else [row[2]]
            elif more := re.match(r" {20,}([^\[ ]\S*)( +\[| *$)", line):
                rows[number].append(more[1])
        assert rows, self.screen
        return rows
