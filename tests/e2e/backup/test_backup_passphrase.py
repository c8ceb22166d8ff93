# Tier: change
# Goal: a backup takes the given passphrase, or the node's, or a typed one, and is not made at all if that is missing.
# Method: a new data directory for each story.  A pseudo-terminal holds the typed lines before the command starts.
import os
import pathlib
import pty
import subprocess

import pytest

from nodes import run_at

PASSPHRASE = "a made-up passphrase"
REFUSAL = "give --passphrase-file FILE, or else --unencrypted"


@pytest.fixture
def home(folder):
    path = pathlib.Path(folder, "home")
    run_at(path, "init", "--institution", "h1", "--name", "Hospital", "--network", "yx.cn", codes=[0])
    return path


def at_terminal(home, *lines):
    """Back up to the folder `disk`, and return the exit code and the screen.  The input ends after these lines."""
    keyboard, theirs = pty.openpty()
    os.write(keyboard, "".join(line + "\n" for line in lines).encode() + b"\x04")
    process = subprocess.Popen([os.environ["HUREN"], "--home", home, "backup", home.with_name("disk")], stdin=theirs, stdout=theirs, stderr=theirs)
    os.close(theirs)
    shown = b""
    try:
        while more := os.read(keyboard, 4096):
            shown += more
    except OSError:  # The command has ended.
        os.close(keyboard)
    return process.wait(), shown.decode()


def test_a_passphrase_file_must_be_readable(home):
    disk, file = home.with_name("disk"), home / "backup.pass"
    assert str(file) in run_at(home, "backup", disk, "--passphrase-file", file, codes=[2]).stderr and not disk.exists()

    with open(home / "config.yaml", "a") as config:
        config.write(f"backup: {{target: {home.with_name('nightly')}, passphrase_file: {file}}}\n")
    assert str(file) in run_at(home, "backup", disk, codes=[2]).stderr and not disk.exists()

    file.touch(0o600)
    file.write_text(PASSPHRASE + "\n")
    assert "encrypted: keep the passphrase" in run_at(home, "backup", disk, codes=[0]).stdout


def test_no_answer_gives_no_unencrypted_backup(home):
    disk = home.with_name("disk")
    assert REFUSAL in run_at(home, "backup", disk, codes=[2]).stderr and not disk.exists()

    assert "SECRET" in run_at(home, "backup", disk, "--unencrypted", codes=[0]).stdout
    assert REFUSAL in run_at(home, "backup", disk, codes=[2]).stderr
    assert at_terminal(home, "")[0] == 2


def test_only_a_new_passphrase_is_typed_twice(home):
    code, screen = at_terminal(home, PASSPHRASE, PASSPHRASE)
    assert code == 0 and "Type it again" in screen and "encrypted: keep the passphrase" in screen, screen

    code, screen = at_terminal(home, PASSPHRASE)
    assert code == 0 and "Type it again" not in screen and "encrypted: keep the passphrase" in screen, screen
