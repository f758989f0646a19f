"""What the registry finds around it: a root zone, resolvers, an ACME server, a mail server, an escrow agent
and a registrant's name server. Run as a script, this is the mail server.
"""

import contextlib
import json
import random
import socket
import socketserver
import ssl
import struct
import threading
from pathlib import Path

from machines import EDGES, Machine, start, wait_for

IPV4_HOSTS = {"acme": 100, "sftp": 100, "old": 101, "smtp": 254}
DUAL_STACK_HOSTS = {"root": 100, "ns1": 1, "ns2": 2, "ns3": 3, "server1": 1, "server2": 2, "server3": 3, "secondary": 53, "a": 103, "b": 103}
SIGNER = """
server:
    listen: [{addresses}]
    rundir: /run
database:
    storage: /root
zone:
  - domain: {zone}
    file: /root/zone
    dnssec-signing: on
    zonefile-sync: -1
    zonefile-load: difference-no-serial
    journal-content: all
"""
APEX = "$TTL 3600\n@ SOA root.example.net. hostmaster.example.net. 1 3600 900 1209600 900\n"


class World:
    def __init__(self) -> None:
        self.machine = Machine(100)
        self.resolver = Machine(102)
        self.registrant = Machine(103)

    def create(self) -> None:
        records = "".join(f"{name}.example.net. A 192.0.2.{number}\n" for name, number in IPV4_HOSTS.items())
        records += "".join(address_records(f"{name}.example.net.", number) for name, number in DUAL_STACK_HOSTS.items())
        start_signer(self.machine, ".", f"@ NS root.example.net.\nexample.net. MX 10 smtp.example.net.\n{records}")
        self.machine.run("keymgr -c knot.conf . ds >/mnt/root.ds && cp zone fixed.part")
        Path("/mnt/root.hints").write_text(". 3600 NS root.example.net.\n" + address_records("root.example.net.", 100))
        self.resolver.create()
        self.resolver.install("unbound")
        self.resolver.run(f"sed -i s/127.0.0.1/{self.resolver.address}/ /etc/unbound/unbound.conf && systemctl restart unbound")
        self.resolver.wait_for(" ad;", "kdig +tcp +dnssec . SOA")

        self.machine.run("""
            new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
            $new -subj /CN=authority -keyout ca.key -out /mnt/roots.pem
            $new -subj /CN=server -CA /mnt/roots.pem -CAkey ca.key -keyout /mnt/tls.key -out /mnt/tls.crt \\
                -addext 'subjectAltName=DNS:*.example.net' -addext basicConstraints=CA:FALSE
            useradd -p '*' -m -d /var/lib/escrow escrow
            gpg --batch --passphrase '' --quick-generate-key agent@example.net future-default default never
            gpg --armor --output /mnt/agent.asc --export agent@example.net
        """)
        self.start_acme_server()
        start(f"exec python3 -B '{__file__}' >/mnt/mail.log 2>&1")

    def start_acme_server(self) -> None:
        settings = {
            "listenAddress": "192.0.2.100:443", "managementListenAddress": "192.0.2.100:15000",
            "certificate": "/mnt/tls.crt", "privateKey": "/mnt/tls.key", "httpPort": 80, "tlsPort": 443,
        }
        self.machine.path("pebble.json").write_text(json.dumps({"pebble": settings}))
        acme = self.machine.serve("env PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 pebble -config pebble.json")
        self.machine.path("pebble.pid").write_text(str(acme.pid))
        root = self.machine.wait_for("END CERTIFICATE", "curl -sS --cacert /mnt/roots.pem https://acme.example.net:15000/roots/0")
        with open("/mnt/roots.pem", "a") as roots:
            roots.write(root)

    def signal_acme_server(self, name: str) -> None:
        self.machine.run(f"kill -{name} $(cat pebble.pid)")

    def publish(self, part: str, lines: list[str]) -> None:
        """Replaces a part of the root zone."""
        self.machine.path(f"{part}.part").write_text("\n".join([*lines, ""]))
        self.machine.run("cat fixed.part $(ls *.part | grep -v fixed) >zone && knotc -c knot.conf -b zone-reload .")

    def delegate(self, servers: list[str], *ds: str) -> None:
        self.publish("tld", [f"example. NS {server}.example.net." for server in servers] + [f"example. DS {record}" for record in ds])

    def point_services(self, numbers: list[int]) -> None:
        names = {number: ["rdap", "whois"] + ["epp", "panel"] * (number not in EDGES) for number in numbers}
        self.publish("services", [f"{name}.example.net. A 192.0.2.{number}" for number in numbers for name in names[number]])

    def host_domain(self, name: str, records: str = "") -> str:
        """Signs and serves a registrant's zone, in place of the last one. Returns its DS record."""
        start_signer(self.registrant, name, f"@ NS a.example.net.\n@ NS b.example.net.\n{records}")
        return self.registrant.run(f"keymgr -c knot.conf {name} ds").splitlines()[0].split(" DS ")[1]

    def admit_depositor(self, public_key: str) -> None:
        self.machine.path("/var/lib/escrow/.ssh").mkdir(exist_ok=True)
        self.machine.path("/var/lib/escrow/.ssh/authorized_keys").write_text(public_key)


def address_records(name: str, number: int) -> str:
    machine = Machine(number)
    return f"{name} 3600 A {machine.address}\n{name} 3600 AAAA {machine.ipv6_address}\n"


def start_signer(machine: Machine, zone: str, records: str) -> None:
    machine.create()
    machine.path("zone").write_text(APEX + records)
    machine.path("knot.conf").write_text(SIGNER.format(addresses=", ".join(machine.addresses), zone=zone))
    machine.serve("knotd -c knot.conf")
    machine.wait_for("257 3", f"kdig @{machine.address} +tcp +short {zone} DNSKEY")


class MailSession(socketserver.BaseRequestHandler):
    """Accepts every mail."""

    def handle(self) -> None:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain("/mnt/tls.crt", "/mnt/tls.key")
        with contextlib.suppress(OSError), tls.wrap_socket(self.request, server_side=True) as stream:
            stream.sendall(b"220 ready\r\n")
            is_data = False
            for line in stream.makefile("rb"):
                if not is_data or line == b".\r\n":
                    is_data = line == b"DATA\r\n"
                    stream.sendall({b"DATA": b"354 go on\r\n", b"QUIT": b"221 bye\r\n"}.get(line[:4], b"250 ok\r\n"))


class Sampler(threading.Thread):
    """Asks Unbound about random domains all the time. Each answer must be validated and right, at the first try."""

    def __init__(self, domains: dict[str, bool]) -> None:
        super().__init__(daemon=True)
        self.domains = list(domains.items())
        self.count = 0
        self.failures: list[str] = []
        self.ended = threading.Event()

    def run(self) -> None:
        chance = random.Random(0)
        while not self.ended.wait(0.04):
            name, has_ds = chance.choice(self.domains)
            for asked, expected in [(name, "DS" if has_ds else "no DS"), (f"free-{name}", "NXDOMAIN")]:
                if (answer := ask_for_ds(asked)) != expected:
                    self.failures.append(f"{asked}: {answer} instead of {expected}")
                self.count += 1

    def outlast_cache(self) -> None:
        goal = self.count + 150
        wait_for("True", lambda: str(self.count >= goal))


def ask_for_ds(name: str) -> str:
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.settimeout(30)
        # the flags are RD and AD
        udp.sendto(struct.pack("!6H", 1, 0x0120, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, 43, 1), ("192.0.2.102", 53))
        try:
            _, flags, _, answers = struct.unpack("!4H", udp.recv(512)[:8])
        except TimeoutError:
            return "no answer"
    if not flags & 0x20:
        return f"not validated (response code {flags & 15})"
    return "NXDOMAIN" if flags & 15 == 3 else "DS" if answers else "no DS"


if __name__ == "__main__":
    socketserver.ThreadingTCPServer(("192.0.2.254", 465), MailSession).serve_forever()
