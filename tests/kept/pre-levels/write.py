#!/usr/bin/env python3
"""Writes this folder's archives with the programs of commit 19076b0. Needs faketime and openssl.

Usage: write.py FOLDER-WITH-THE-PROGRAMS PORT-OFFSET

The archives are released data: don't write them again. This script records what they contain.
"""

import glob
import hashlib
import json
import os
import re
import shlex
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

PROGRAMS, OFFSET = Path(sys.argv[1]), int(sys.argv[2])
NS = "urn:ietf:params:xml:ns:"
AUTHINFO = "4sT-9kq.Xw2!vLm7Rz_0Bc"
DS = "12345 13 2 " + "3F" * 32


class Session:
    def __init__(self, registrar):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        self.stream = context.wrap_socket(socket.create_connection(("127.0.0.1", 7700 + OFFSET))).makefile("rwb")
        self.read()
        objects = "".join(f"<objURI>{NS}{kind}-1.0</objURI>" for kind in ["domain", "host", "contact"])
        self.ok(
            f"<login><clID>{registrar}</clID><pw>{registrar}-secret</pw><options><version>1.0</version>"
            f"<lang>en</lang></options><svcs>{objects}<svcExtension><extURI>{NS}secDNS-1.1</extURI>"
            "</svcExtension></svcs></login>"
        )

    def read(self):
        return self.stream.read(int.from_bytes(self.stream.read(4), "big") - 4).decode()

    def send(self, command):
        frame = f"<epp xmlns='{NS}epp-1.0'><command>{command}</command></epp>".encode()
        self.stream.write((len(frame) + 4).to_bytes(4, "big") + frame)
        self.stream.flush()
        return self.read()

    def ok(self, command):
        answer = self.send(command)
        assert 'code="1' in answer, (command, answer)
        return answer

    def take_message(self):
        answer = self.ok("<poll op='req'/>")
        found = re.search(r'<msgQ[^>]* id="(\d+)"', answer)
        if found:
            self.ok(f"<poll op='ack' msgID='{found[1]}'/>")
            return answer
        return None


def command(verb, kind, body):
    body = re.sub(r"<(/?)", rf"<\1{kind}:", body)
    return f"<{verb}><{kind}:{verb} xmlns:{kind}='{NS}{kind}-1.0'>{body}</{kind}:{verb}></{verb}>"


def password(text=AUTHINFO):
    return f"<authInfo><pw>{text}</pw></authInfo>"


def contact(handle, kind="int", name="Kim Keeper", more=""):
    address = "<addr><street>1 Quay</street><street>Floor 2</street><city>Delft</city><pc>2611</pc><cc>NL</cc></addr>"
    postal = f"<postalInfo type='{kind}'><name>{name}</name><org>Keep BV</org>{address}</postalInfo>"
    reach = f"<voice x='12'>+31.151234567</voice><email>{handle}@keep.example</email>"
    return command("create", "contact", f"<id>{handle}</id>{postal}{reach}{password()}{more}")


def domain(name, body="", secret=AUTHINFO):
    return command("create", "domain", f"<name>{name}</name>{body}{password(secret)}")


def host(name, addresses=""):
    return command("create", "host", f"<name>{name}</name>{addresses}")


class Registry:
    def __init__(self, folder, voters, edges, days_ago=0):
        self.folder, environment = folder, dict(os.environ)
        if days_ago:
            library = glob.glob("/usr/lib/*/faketime/libfaketime.so.1")[0]
            environment.update(LD_PRELOAD=library, FAKETIME=f"-{days_ago}d", FAKETIME_DONT_FAKE_MONOTONIC="1")
        shape = f"dev --nodes {voters} --edges {edges} --port-offset {OFFSET} --data-dir {folder}".split()
        self.dev = subprocess.Popen([PROGRAMS / "namingo-node", *shape], env=environment)
        for node in range(voters + edges):
            while not self.is_ready(node):
                assert self.dev.poll() is None
                time.sleep(0.1)

    def is_ready(self, node):
        try:
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            return opener.open(f"http://127.0.0.1:{7090 + OFFSET + 100 * node}/readyz").status == 200
        except OSError:
            return False

    def admin(self, line):
        words = [PROGRAMS / "namingo-admin", "--data-dir", self.folder, "--node", "1", *shlex.split(line)]
        return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout

    def signal_node(self, node, number):
        children = Path(f"/proc/{self.dev.pid}/task/{self.dev.pid}/children").read_text().split()
        for pid in children:
            if Path(f"/proc/{pid}/cmdline").read_bytes().endswith(f"--id\0{node}\0".encode()):
                os.kill(int(pid), number)

    def stop(self, number=signal.SIGTERM):
        self.dev.send_signal(number)
        self.dev.wait()


def fill(registry):
    """The first use of a registry."""
    folder = registry.folder
    openssl = f"""req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=delta -days 36500
        -keyout {folder}/delta.pem -outform DER -out {folder}/delta.crt"""
    subprocess.run(["openssl", *openssl.split()], check=True)
    convert = f"pkcs8 -topk8 -nocrypt -in {folder}/delta.pem -outform DER -out {folder}/delta.key"
    subprocess.run(["openssl", *convert.split()], check=True)
    (folder / "delta.pem").unlink()
    pinned = hashlib.sha256((folder / "delta.crt").read_bytes()).hexdigest()
    registry.admin(f"registrar create delta --name Delta --password delta-secret --certificate {pinned}")
    registry.admin("tld reserve example nic www --note ours")
    registry.admin("tld block example offensive --note order")
    alpha = Session("alpha")
    alpha.ok(contact("early"))
    alpha.ok(domain("early.example"))
    alpha.ok(host("ns1.early.example", "<addr>192.0.2.7</addr><addr ip='v6'>2001:db8::7</addr>"))
    registry.admin("keys rotate")
    alpha.ok(contact("Keeper", more="<disclose flag='1'><name type='int'/><email/></disclose>"))
    alpha.ok(domain("yearly.example", "<ns><hostObj>ns1.early.example</hostObj></ns>"))
    Session("beta").ok(domain("betas.example", secret="weak-one"))


def use(registry):
    """Every other kind of command."""
    alpha = Session("alpha")
    alpha.ok(contact("local", "loc", "Jürgen Groß"))
    alpha.ok(host("ns.outside.invalid"))
    people = "<registrant>keeper</registrant><contact type='admin'>local</contact><contact type='tech'>local</contact>"
    servers = "<ns><hostObj>ns1.early.example</hostObj><hostObj>ns.outside.invalid</hostObj></ns>"
    fields = "".join(f"<s:{k}>{v}</s:{k}>" for k, v in zip(["keyTag", "alg", "digestType", "digest"], DS.split()))
    signed = f"<extension><s:create xmlns:s='{NS}secDNS-1.1'><s:dsData>{fields}</s:dsData></s:create></extension>"
    alpha.ok(domain("Full.test", f"<period unit='y'>10</period>{servers}{people}") + signed)
    alpha.ok(host("ns1.full.test", "<addr>192.0.2.8</addr>"))
    alpha.take_message()
    for line in [
        "tld create co.test --minimum-data --roid-suffix CO",
        "tld create thick --require billing,admin",
        "domain create shop.co.test --registrar beta --years 3",
        f"domain create nic.example --registrar gamma --ds '{DS}' --authinfo {AUTHINFO}",
        "tld reserve example nic --note changed",
        "tld unreserve example www",
        "registrar create omega --name Omega --iana-id 9990 --password omega-first",
        "registrar set-password omega --password omega-secret",
        "registrar update alpha --name 'Alpha BV' --street Road --street Rear --city Utrecht --country NL",
        f"registrar update omega --iana-id 9991 --max-sessions 7 --url https://omega.example/ --certificate {'ab' * 32}",
        f"registrar update omega --certificate {'cd' * 32}",
        "registrar suspend beta --note 'late: twice'",
        "registrar resume beta",
        "registrar suspend gamma --note unpaid",
    ]:
        registry.admin(line)
    # Creates that compete leave refusals in the journal.
    sessions = [Session("beta") for _ in range(6)]
    with ThreadPoolExecutor(6) as pool:
        for number in range(3):
            list(pool.map(Session.send, sessions, [domain(f"wanted-{number}.example")] * 6))


def record(folder, voters, edges):
    """Asks the old programs about a copy of the folder, and packs the folder with their answers."""
    copy = folder.with_name("copy")
    shutil.copytree(folder, copy, ignore=shutil.ignore_patterns("admin.sock"))
    registry = Registry(copy, voters, edges)
    journal = json.loads(registry.admin("journal --rows 1000 --json"))
    done = [row for row in journal["rows"] if "refused" not in json.dumps(row)]
    created = {
        kind: sorted({row["object"].lower() for row in done if row["verb"] == f"{kind}_create"})
        for kind in ["tld", "registrar", "domain", "host", "contact"]
    }
    questions = ["tld list", "registrar list"] + [f"tld show {name} --names" for name in created["tld"]]
    questions += [f"{kind} show {name}" for kind in ["registrar", "domain"] for name in created[kind]]
    answers = {"journal": journal, "admin": {ask: json.loads(registry.admin(f"{ask} --json")) for ask in questions}}
    sessions = {name: Session(name) for name in ["alpha", "beta"]}
    tags = {"domain": "name", "host": "name", "contact": "id"}
    infos = [command("info", kind, f"<{tag}>{name}</{tag}>") for kind, tag in tags.items() for name in created[kind]]
    for secret in [AUTHINFO, "not-the-right-one"]:
        for kind, name in [("domain", "full.test"), ("domain", "early.example"), ("contact", "keeper")]:
            infos.append(command("info", kind, f"<{tags[kind]}>{name}</{tags[kind]}>{password(secret)}"))
    infos.append(command("info", "domain", f"<name>betas.example</name>{password('weak-one')}"))
    answers["epp"] = [[name, info, session.send(info)] for name, session in sessions.items() for info in infos]
    answers["poll"] = {name: list(iter(session.take_message, None)) for name, session in sessions.items()}
    registry.stop()
    shutil.rmtree(copy)
    (folder / "answers.json").write_text(json.dumps(answers, indent=1))
    archive = Path(__file__).with_name(f"{folder.name}.tar.gz")
    subprocess.run(["tar", "czf", archive, "--exclude=admin.sock", "-C", folder, "."], check=True)


def single(folder):
    """One node, killed right after a write. It never wrote its state file."""
    registry = Registry(folder, 1, 0)
    fill(registry)
    use(registry)
    time.sleep(3)
    Session("beta").ok(domain("last.example"))
    registry.stop(signal.SIGKILL)
    record(folder, 1, 0)


def cluster(folder):
    """Three voters and an edge, two years old, which stop in different ways at different log positions."""
    registry = Registry(folder, 3, 1, days_ago=750)
    fill(registry)
    time.sleep(3)
    registry.stop()
    registry = Registry(folder, 3, 1)
    time.sleep(2)
    registry.signal_node(4, signal.SIGTERM)
    registry.admin("keys retire 1 --at 2090-01-01")
    registry.admin("keys retire 1 --at " + time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3)))
    time.sleep(8)
    registry.admin("keys rotate")
    config = (folder / "cluster.toml").read_text()
    ports = f"--raft 127.0.0.1:{7501 + OFFSET} --admin 127.0.0.1:{7591 + OFFSET}"
    registry.admin(f"cluster add-node --config {folder}/cluster.toml --role edge {ports}")
    registry.admin("cluster remove-node 5 --yes")
    (folder / "cluster.toml").write_text(config)
    shutil.rmtree(folder / "node-5")
    time.sleep(4)
    registry.signal_node(3, signal.SIGKILL)
    time.sleep(4)
    use(registry)
    # The files of a voter that has a write in its log, and doesn't know yet that it is committed.
    Session("beta").ok(domain("last.example"))
    registry.signal_node(2, signal.SIGSTOP)
    shutil.copytree(folder / "node-2/main", folder / "undecided")
    registry.signal_node(2, signal.SIGCONT)
    time.sleep(4)
    registry.signal_node(2, signal.SIGKILL)
    time.sleep(1.5)
    registry.stop()
    record(folder, 3, 1)


with tempfile.TemporaryDirectory() as work:
    single(Path(work) / "single")
    cluster(Path(work) / "cluster")
