"""The checks of mllp.sh.

usage: mllp.py cases PORT       messages as careless systems frame them; prints what is answered
       mllp.py kills HUREN HOME WORK COUNT SEED
                                8 senders while the daemon, or the process that takes the messages,
                                is killed; whoever heard AA does not send again
       mllp.py secure PORT FOLDER FILE.hl7
                                sends a message by TLS, and shows that nobody else can
       mllp.py fill PORT        sends wrong messages of 2 MiB until one is refused"""
import argparse
import json
import os
import random
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time

import messages

failed = 0


def check(what, good, seen=""):
    global failed
    if not good:
        failed += 1
        print(f"FAILED: {what}: {str(seen)[:600]}")


class Line:
    """A connection of a sender."""

    def __init__(self, port, wait=120):
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=wait)
        self.rest = b""

    def send(self, data):
        self.socket.sendall(data)

    def answer(self):
        """The next frame; None: the other side hung up."""
        while b"\x1c\r" not in self.rest:
            got = self.socket.recv(65536)
            if not got:
                return None
            self.rest += got
        frame, self.rest = self.rest.split(b"\x1c\r", 1)
        if frame[:1] != b"\x0b":
            return None
        return frame[1:]

    def ask(self, text):
        self.send(b"\x0b" + text + b"\x1c\r")
        return self.answer()


def message(n, tag="M", charset="utf-8", **more):
    a = argparse.Namespace(days=2, tag=tag, charset=charset, value="4.10", status="F", **more)
    return messages.message(n, a).encode(charset)


def msa(answer):
    """(code, control id) of an answer."""
    if answer is None:
        return None
    fields = [line for line in answer.split(b"\r") if line.startswith(b"MSA")][0].split(b"|")
    return fields[1].decode(), fields[2].decode()


def cases(port):
    line = Line(port)
    one = message(1)
    for data in (b"\x0b" + one + b"\x1c\r", b"\x0b" + one.rstrip(b"\r") + b"\x1c", b"\n\0\x0b" + one + b"\x1c\n",
                 b"\x0bMSH|given up\r\x0b" + one + b"\x1c\r", b"\x0b\xef\xbb\xbf" + one.replace(b"\r", b"\r\n") + b"\x1c\r"):
        line.send(data)
        check("an honest message", msa(line.answer()) == ("AA", "M1"), data[:20])
    line.send(b"\x0b" + message(208) + "NTE|1||同上次\x0b请复查".encode() + b"\r\x1c\r")
    check("a line break of Word", msa(line.answer()) == ("AA", "M208"))
    line.send(b"\x0b" + message(209) + "NTE|1||未见异常\x1c复查除外".encode() + b"\r\x1c\r")
    check("a text with an 0x1C is one message", msa(line.answer()) == ("AA", "M209"))
    for byte in b"\x0b" + message(2) + b"\x1c\r":
        line.send(bytes([byte]))
    check("a message in single bytes", msa(line.answer()) == ("AA", "M2"))
    line.send(b"".join(b"\x0b" + message(n) + b"\x1c\r" for n in range(3, 203)))
    got = [msa(line.answer()) for _ in range(200)]
    check("200 messages at once are answered in order", got == [("AA", f"M{n}") for n in range(3, 203)], got)
    check("two messages in a frame have one answer, for the first", msa(line.ask(message(203) + message(204))) == ("AA", "M203"))
    # What is no result.
    check("a query is refused", msa(line.ask(one.replace(b"ORU^R01^ORU_R01", b"QRY^A19"))) == ("AE", "M1"))
    check("news of a patient are welcome", msa(line.ask(one.replace(b"ORU^R01^ORU_R01", b"ADT^A08"))) == ("AA", "M1"))
    line.send(b"\x0b" + one.replace(b"ORU^R01^ORU_R01", b"ACK") + b"\x1c\r")
    check("an answer gets none", msa(line.ask(message(2))) == ("AA", "M2"))
    check("a text is refused", msa(line.ask(b"hello")) == ("AE", ""))
    check("nothing is refused", msa(line.ask(b"")) == ("AE", ""))
    check("UTF-16 is refused", msa(line.ask(one.decode().replace("\r", "\n").encode("utf-16-le").replace(b"\x0b", b"").replace(b"\x1c", b""))) == ("AE", ""))
    nobody = one.replace(messages.card(1).encode() + b"^^^^NI", b"")
    got = line.ask(nobody)
    check("a result of nobody is wrong", msa(got) == ("AE", "M1") and b"ERR||" in got, got)
    got = line.ask(message(207).replace(b"^^^^NI", b"^^^^7"))
    check("what waits for the code map is kept", msa(got) == ("AA", "M207") and b"LIS,PID-3,7,RI" in got, got)
    got = line.ask(one.replace(b"|4.10|", b"|5.10|"))
    check("another value of the same result is doubtful, and the sender hears it", msa(got) == ("AA", "M1") and b"WARNING" in got, got)
    # Character sets: 李珅 has the byte of a delimiter.
    got = line.ask(message(205, charset="gb18030").replace("欧阳测试".encode("gb18030"), "李珅".encode("gb18030")))
    check("GB 18030", msa(got) == ("AA", "M205"), got)
    got = line.ask(message(205, charset="gb18030").replace(b"M205|", "李珅|".encode("gb18030")))
    check("a control id in GB 18030 comes back as it was", "MSA|AA|李珅".encode("gb18030") in got, got)
    # The largest message, and one byte more.
    most = 16 * 1024 * 1024 - 1024
    filler = b"NTE|1||"
    query = one.replace(b"ORU^R01^ORU_R01", b"QRY^A19") + filler
    got = line.ask(query + b"x" * (most - len(query)))
    check("the largest message is read", msa(got) == ("AE", "M1") and b"QRY" in got, got)
    got = line.ask(query + b"x" * (most - len(query) + 1))
    check("one byte more is too much", msa(got) == ("AE", "M1") and b"larger" in got, got)
    got = line.ask(one + filler + b"x" * 2000000)
    check("a report that is too large is kept", msa(got) == ("AE", "M1") and b"more than 2,000 results" in got, got)
    # Whoever does not speak MLLP, hangs up or sends no end does not disturb the others.
    for data in (b"GET / HTTP/1.1\r\n\r\n", b"\x16\x03\x01\x02\0\x01\0", b"\x0b" + one[:50]) * 100:
        other = Line(port)
        other.send(data)
        other.socket.close()
    idle = [Line(port) for _ in range(800)]
    began = time.time()
    check("an honest message among 800 silent connections", msa(line.ask(message(206))) == ("AA", "M206"))
    print(f"{len(idle)} silent connections: answered in {1000 * (time.time() - began):.0f} ms")


def fill(port):
    line = Line(port)
    for n in range(20):
        try:
            got = msa(line.ask(message(n) + b"NTE|1||" + b"x" * (2 * 1024 * 1024)))
        except ConnectionResetError:
            got = ("a reset", "")
        if got is None or got[0] != "AE":
            break
    print(f"{n} kept, then {got and got[0]}")


def refused(line, text):
    """Does the connection break off, without an answer or the end that TLS knows?"""
    try:
        return f"answered by {line.ask(text)}"
    except (ConnectionResetError, ssl.SSLEOFError):
        return "broken off"


def secure(port, folder, file):
    """FOLDER has ca.pem, lis.pem and stranger.pem with their keys.  The node cannot store FILE."""

    def line(name):
        context = ssl.create_default_context(cafile=folder + "/ca.pem")
        if name:
            context.load_cert_chain(f"{folder}/{name}.pem", f"{folder}/{name}.key")
        new = Line(port)
        new.socket = context.wrap_socket(new.socket, server_hostname="localhost", suppress_ragged_eofs=False)
        return new

    text = open(file, "rb").read()
    for name in ("", "stranger"):
        try:
            got = line(name).ask(text)
        except OSError:
            got = None
        check("who has no certificate that was signed for it is heard", got is None, got)
    plain = Line(port)
    try:
        got = plain.ask(text)
    except OSError:
        got = None
    check("an answer without TLS", got is None or not got.startswith(b"MSH"), got)
    news = text.replace(b"|P|2.", b"|T|2.")  # of a training there is nothing to store
    check("the message is of a training", news != text)
    lis = line("lis")
    sys.stdout.buffer.write(lis.ask(news).replace(b"\r", b"\n"))
    big = news + b"ZZZ|1||" + b"x" * 300000  # in many records of TLS
    check("a large message by TLS", msa(lis.ask(big))[1] == msa(lis.ask(news))[1])
    for big in (text, text + b"NTE|1||" + b"x" * 300000):
        got = refused(line("lis"), big)
        check("what cannot be stored has no answer", got == "broken off", got)


# ---- kills ----------------------------------------------------------------------------------


class Sender(threading.Thread):
    """Sends its messages one after another, each until it hears AA."""

    def __init__(self, port, numbers):
        super().__init__(daemon=True)
        self.port, self.numbers, self.acked, self.again = port, numbers, 0, 0
        self.texts = [message(n, "K") for n in numbers]  # they name the day
        self.stop = False

    def run(self):
        line = None
        for n, text in zip(self.numbers, self.texts):
            while not self.stop:
                try:
                    line = line or Line(self.port)
                    got = msa(line.ask(text))
                    check("an end without an answer is a reset", got is not None)
                except OSError:
                    got = None
                if got == ("AA", f"K{n}"):
                    break
                check("an answer while the daemon dies", got is None, got)
                self.again += 1
                line = line if got else None
                time.sleep(0.02)
            if self.stop:
                return
            self.acked += 1


def start(huren, home, log):
    return subprocess.Popen([huren, "--home", home, "serve"], stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def child(pid):
    try:
        return [int(p) for p in open(f"/proc/{pid}/task/{pid}/children").read().split()]
    except OSError:
        return []


def kills(huren, home, work, count, seed):
    rng = random.Random(int(seed))
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    config = open(home + "/config.yaml").read().replace("mllp: 127.0.0.1:0", f"mllp: 127.0.0.1:{port}")
    open(home + "/config.yaml", "w").write(config)
    log = open(work + "/killed.log", "ab")
    daemon = start(huren, home, log)
    count = int(count)
    each = 40 * count
    senders = [Sender(port, range(1000 + i * each, 1000 + (i + 1) * each)) for i in range(8)]
    for s in senders:
        s.start()
    done = 0
    until = rng.randrange(1, 100)  # every life stores something
    while done < count and any(s.is_alive() for s in senders):
        acked = sum(s.acked for s in senders)
        if acked < until:
            time.sleep(0.001)
            continue
        time.sleep(rng.random() * 0.02)
        until = acked + rng.randrange(1, 100)
        done += 1
        children = child(daemon.pid)
        if done % 4 == 0 and children:
            os.kill(children[0], signal.SIGKILL)  # it is started again after a second
            continue
        daemon.send_signal(signal.SIGKILL)
        daemon.wait()
        daemon = start(huren, home, log)
    check("the kills came while there was work", done == count, done)
    for s in senders:
        s.stop = True
    for s in senders:
        s.join()
    acked = sum(s.acked for s in senders)
    print(f"{done} kills, {acked} messages acknowledged, {sum(s.again for s in senders)} sent again")
    # All again: what was acknowledged is there, and of the others whatever became of them.
    with open(work + "/killed.hl7", "wb") as f:
        for s in senders:
            f.writelines(s.texts[: s.acked + 1])
    got = subprocess.run([huren, "--home", home, "--json", "import", work + "/killed.hl7"], capture_output=True).stdout
    now = {o["report_id"]: o["outcome"] for o in map(json.loads, got.splitlines())}
    lost = [n for s in senders for n in s.numbers[: s.acked] if now.get(f"K-{n}") != "repeat"]
    check("what was acknowledged is there", not lost, f"{len(lost)} lost: {lost[:10]}")
    with open(work + "/total", "w") as f:
        f.write(str(len(now)))
    daemon.terminate()
    daemon.wait()


if __name__ == "__main__":
    if sys.argv[1] == "cases":
        cases(int(sys.argv[2]))
    elif sys.argv[1] == "fill":
        fill(int(sys.argv[2]))
    elif sys.argv[1] == "secure":
        secure(int(sys.argv[2]), *sys.argv[3:])
    else:
        kills(*sys.argv[2:])
    sys.exit(1 if failed else 0)
