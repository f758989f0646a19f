#!/usr/bin/env python3
"""Writes this folder's archives with programs that serve at their level: 0.9.0 for the levels 1 to 8, and from
level 10 on the level's own release.

Usage: write.py FOLDER-WITH-THE-PROGRAMS LEVEL...

Each archive continues the kept directory of its level with one voter. It has that voter's files after `kill -9`, its
backups with the archived log, its keys, and what those programs make of all that. The archives are released data: don't
write them again. This script records what they contain.
"""

import json
import re
import shlex
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import time
from pathlib import Path

PROGRAMS = Path(sys.argv[1]).resolve()
HERE = Path(__file__).resolve().parent
NS = "urn:ietf:params:xml:ns:"
AUTHINFO = "<authInfo><pw>4sT-9kq.Xw2!vLm7Rz_0Bc</pw></authInfo>"
BACKUP = '\n[backup]\nto = "backup"\nevery_h = 8760\nkeep_days = 3650\nlog_every_s = 1\n'

# The sign # tells the two rounds apart. The lower levels refuse some of these commands, and those from 4 on refuse the
# postal code, which has 17 characters.
COMMANDS = """
    registrar create new-# --name New
    registrar update new-# --street Road --postal-code 12345678901234567 --city Dover --country US
    billing account new-# EUR --limit 100.00
    billing pay new-# '25.00 EUR' --reference bank-#
    billing adjust new-# '5.00 EUR' --reason outage
    user add user-# --role administrator
    user suspend user-# --reason left
    tld create tld# --minimum-data
    tld open tld#
    tld reserve tld# nic
    domain create one.tld# --registrar new-# --years 2
    domain create two.tld# --registrar alpha
    host create ns.two.tld# --registrar alpha --address 192.0.2.9 --reason ours
    domain create user.tld# --registrar beta --ns ns.two.tld#
    domain lock one.tld# --reason asked
    domain hold one.tld# --reason phishing
    case open user.tld# --category spam --text reported
    domain create gone.tld# --registrar beta
    domain delete gone.tld# --reason order
    registrar suspend new-# --note unpaid
"""
QUERIES = ["tld list", "registrar list", "registrar show new-b", "domain list", "user list", "billing accounts"]


def wait_until(condition):
    until = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < until, "waited in vain"
        time.sleep(0.1)


def epp(verb, kind, body, attributes=""):
    body = re.sub(r"<(/?)", rf"<\1{kind}:", body)
    return f"<{verb}{attributes}><{kind}:{verb} xmlns:{kind}='{NS}{kind}-1.0'>{body}</{kind}:{verb}></{verb}>"


def contact(handle):
    address = "<addr><street>1 Quay</street><city>Delft</city><pc>2611</pc><cc>NL</cc></addr>"
    postal = f"<postalInfo type='int'><name>Kim Keeper</name>{address}</postalInfo>"
    return epp("create", "contact", f"<id>{handle}</id>{postal}<email>{handle}@keep.example</email>{AUTHINFO}")


class Session:
    def __init__(self, port, registrar):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        self.stream = context.wrap_socket(socket.create_connection(("127.0.0.1", port), 60)).makefile("rwb")
        self.read()
        objects = "".join(f"<objURI>{NS}{kind}-1.0</objURI>" for kind in ["domain", "host", "contact"])
        assert self.send(
            f"<login><clID>{registrar}</clID><pw>{registrar}-secret</pw><options><version>1.0</version>"
            f"<lang>en</lang></options><svcs>{objects}</svcs></login>"
        )

    def read(self):
        return self.stream.read(int.from_bytes(self.stream.read(4), "big") - 4).decode()

    def send(self, command):
        """Returns whether the command was acknowledged."""
        frame = f"<epp xmlns='{NS}epp-1.0'><command>{command}</command></epp>".encode()
        self.stream.write((len(frame) + 4).to_bytes(4, "big") + frame)
        self.stream.flush()
        return 'code="1' in self.read()


class Registry:
    def __init__(self, folder):
        self.folder = folder
        self.config = folder / "cluster.toml"
        self.nodes = {}

    def start(self, *ids):
        for node in ids:
            words = [PROGRAMS / "namingo-node", "run", "--config", self.config, "--id", str(node)]
            self.nodes[node] = subprocess.Popen(words, stderr=subprocess.DEVNULL)
        wait_until(self.accepts_logins)

    def accepts_logins(self):
        try:
            return bool(self.session("alpha"))
        except (OSError, AssertionError):
            return False

    def session(self, registrar):
        return Session(int(re.search(r'^epp = "127.0.0.1:(\d+)', self.config.read_text(), re.MULTILINE)[1]), registrar)

    def try_admin(self, line):
        words = [PROGRAMS / "namingo-admin", "--data-dir", self.folder, "--node", "1", *shlex.split(line)]
        return subprocess.run(words, check=False, capture_output=True, text=True, cwd=self.folder)

    def admin(self, line):
        ran = self.try_admin(f"{line} --json")
        assert ran.returncode == 0, (line, ran.stdout, ran.stderr)
        return json.loads(ran.stdout)

    def stop(self):
        for process in self.nodes.values():
            process.terminate()
        for process in self.nodes.values():
            process.wait()
        self.nodes = {}

    def offline(self, line):
        """Runs a restore or a recovery into a new folder."""
        with tempfile.TemporaryDirectory() as new:
            shutil.copy(self.config, new)
            words = [PROGRAMS / "namingo-admin", *shlex.split(line), "--config", f"{new}/cluster.toml", "--json"]
            ran = subprocess.run(words, check=False, capture_output=True, text=True, cwd=self.folder)
            assert ran.returncode == 0, (line, ran.stdout, ran.stderr)
            return {key: json.loads(ran.stdout)[key] for key in ["index", "time", "digest"]}


def shrink(registry):
    """Leaves node 1 as the only member, with a location for backups."""
    registry.start(1, 2, 3, 4)
    wait_until(lambda: registry.admin("cluster status")["leader"] == 1 or not registry.try_admin("cluster transfer-leader 1"))
    for node in [4, 3, 2]:
        wait_until(lambda node=node: registry.try_admin(f"cluster remove-node {node} --yes --force").returncode == 0)
    registry.stop()
    for node in [2, 3, 4]:
        shutil.rmtree(registry.folder / f"node-{node}")
    text = re.sub(r"^\[node\.[234][].](?:(?!^\[).)*", "", registry.config.read_text(), flags=re.MULTILINE | re.DOTALL)
    registry.config.write_text(text + BACKUP)


def steps(registry, suffix, written):
    """Yields after each write. Notes in `written` the objects whose creation EPP has acknowledged."""
    for line in COMMANDS.strip().splitlines():
        ran = registry.try_admin(line.replace("#", suffix))
        if ran.returncode != 0:
            print(f"  {line.strip()}: {ran.stderr.strip()}")
        yield

    alpha = registry.session("alpha")
    beta = registry.session("beta")
    assert alpha.send(contact(f"keeper-{suffix}"))
    written["contact"].append(f"keeper-{suffix}")
    yield
    for label in ["kept", "moved", "deleted"]:
        name = f"{label}-{suffix}.example"
        assert alpha.send(epp("create", "domain", f"<name>{name}</name>{AUTHINFO}"))
        yield
    written["domain"] += [f"kept-{suffix}.example", f"moved-{suffix}.example"]
    beta.send(epp("transfer", "domain", f"<name>moved-{suffix}.example</name>{AUTHINFO}", " op='request'"))
    yield
    assert alpha.send(epp("delete", "domain", f"<name>deleted-{suffix}.example</name>"))
    yield


def write(level, folder):
    subprocess.run(["tar", "xzf", HERE.parent / f"0.{level}.0.tar.gz", "-C", folder], check=True)
    registry = Registry(folder)
    try:
        shrink(registry)
        registry.start(1)
        registry.admin(f"keys export exported.keys {'--new-recovery-key' if level >= 10 else ''}")
        wait_until(lambda: registry.try_admin("backup verify").returncode == 0)

        # The archive gets a write in each second, and then the scheduled tasks of five weeks.
        written = {"contact": [], "domain": []}
        instants = [registry.admin("clock advance 1s")["now"] for _ in steps(registry, "a", written)]
        instants += [registry.admin(f"clock advance {span}")["now"] for span in ["6d", "30d"]]
        end = registry.admin("clock advance 1s")["now"]
        wait_until(lambda: json.loads(registry.try_admin("backup verify --json").stdout or "{}").get("until", "") >= end)

        # These writes reach the log, but not the state file.
        registry.stop()
        registry.start(1)
        for _ in steps(registry, "b", written):
            pass
        status = registry.admin("cluster status")
        registry.nodes[1].kill()
        assert status["level"] == level
    finally:
        registry.stop()

    copy = Registry(shutil.copytree(folder, folder.with_name("copy"), ignore=shutil.ignore_patterns("*.sock")))
    restore = "backup restore --from backup --keys exported.keys --at"
    answers = {
        "level": level,
        "flushed": status["members"][0]["drained"],
        "written": written,
        "restores": {instant: copy.offline(f"{restore} {instant}") for instant in instants},
    }
    try:
        copy.start(1)
        answers["queries"] = {query: copy.admin(query) for query in QUERIES}
    finally:
        copy.stop()
    shutil.rmtree(copy.folder)
    shutil.copytree(folder, copy.folder, ignore=shutil.ignore_patterns("*.sock"))
    answers["recovery"] = copy.offline(f"cluster recover --from node-1 --yes {'--no-repeat' if level >= 10 else ''}")

    (folder / "answers.json").write_text(json.dumps(answers, indent=1))
    subprocess.run(["tar", "czf", HERE / f"level-{level}.tar.gz", "--exclude=*.sock", "-C", folder, "."], check=True)
    print(f"level {level}: {answers['recovery']['index'] - answers['flushed']} entries are only in the log")


for argument in sys.argv[2:]:
    with tempfile.TemporaryDirectory() as scratch:
        data = Path(scratch, "dev")
        data.mkdir()
        write(int(argument), data)
