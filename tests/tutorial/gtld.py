"""Plays "Set up a gTLD's DNS" with imported names, and puts the result through ICANN's DNS tests."""

import hashlib
import os
import re
import time
from pathlib import Path

from machines import Machine, wait_for
from pages import GTLD, printed_command
from player import Player
from world import address_records, ask_for_ds

SERVERS = {"ns1.nic.example": Machine(3), "ns2.nic.example": Machine(4)}
ADDRESSES = [address for machine in SERVERS.values() for address in machine.addresses]
DNS_CHECKS = {"addresses", "delegation", "dnssec", "icann", "serials", "validation"}
CONSISTENCY_QUERIES = [
    *(f"example {kind}" for kind in ["SOA", "NS", "DNSKEY", "NSEC3PARAM", "TXT"]),
    *(f"{name} {kind}" for name in SERVERS for kind in ["A", "AAAA"]),
    "nic.example NS",
    "nic.example DS",
]


class Gtld(Player):
    def gtld(self) -> None:
        self.begin(1, 2, 3, 4)
        self.world.publish("services", [address_records(f"{name}.example.net.", 1) for name in ["epp", "panel", "rdap", "whois"]])
        self.play(GTLD, "Install", "Create the TLD")
        count = int(os.environ.get("NAMINGO_TUTORIAL_NAMES", "10000"))
        self.import_names(count)
        self.play(GTLD, "Sign and serve the zone")

        glue = "".join(address_records(f"{name}.", machine.number) for name, machine in SERVERS.items())
        services = address_records("rdap", 1) + address_records("whois", 1)
        self.values["12345 13 2 DIGEST"] = self.world.host_domain("nic.example", glue + services)
        self.play("../how-to/dns", "Delegate nic")
        self.play(GTLD, "Delegate nic and the TLD")
        ds = re.findall(r"example\. DS .+", self.output)[0]
        self.world.publish("tld", [*(f"example. NS {name}." for name in SERVERS), glue, ds])

        self.world.resolver.wait_for(" ad;", "kdig +dnssec nic.example SOA")
        for n in range(count):
            answer = ask_for_ds(f"name{n}.example")
            assert answer == ("no DS" if n % 7 else "DS"), f"name{n}.example: {answer}"
        self.say(f"Unbound validated all {count} names")

    def icann(self, program: Path, policy: Path) -> None:
        # Only this step needs the YAML library.
        from zonemaster import Zonemaster

        Zonemaster(program, policy).check(self.world, SERVERS)
        for query in CONSISTENCY_QUERIES:
            self.assert_consistent(query)
        self.say(f"dns-zz-consistency: {len(ADDRESSES)} addresses agree on {len(CONSISTENCY_QUERIES)} queries, over UDP and TCP")
        wait_for("[]", lambda: str([finding for finding in self.findings("failure", "warning", "unknown") if finding["check"] in DNS_CHECKS]))

    def import_names(self, count: int) -> None:
        """Every seventh domain is signed, and every twenty-fifth has glue."""
        domains = ["name,expiry,registrar,name_servers,ds"]
        hosts = ["name,registrar,addresses", "c.example.net,alpha,", "d.example.net,alpha,"]
        for n in range(count):
            name = f"name{n}.example"
            server = "d.example.net"
            if n % 25 == 0:
                server = f"ns1.{name}"
                hosts.append(f"{server},alpha,208.77.190.193 2602:800:900e:1257::1")
            ds = "" if n % 7 else f"{n % 65536} 13 2 {hashlib.sha256(name.encode()).hexdigest()}"
            domains.append(f"{name},{time.gmtime().tm_year + 2}-01-01,alpha,c.example.net {server},{ds}")

        self.one.path("files").mkdir()
        for table, rows in {"domains": domains, "hosts": hosts, "registrars": ["id,name", "alpha,Alpha Ltd"]}.items():
            self.one.path(f"files/{table}.csv").write_text("\n".join([*rows, ""]))
        for verb in ["import run", "import compare", "import finish"]:
            print(self.one.run(printed_command("../how-to/import-export", "Import", verb)), end="")
        self.play(GTLD, "Complete each registrar")
        self.one.wait_for(f" {count} ", "namingo-admin zone status")

    def assert_consistent(self, query: str) -> None:
        responses = set()
        for address in ADDRESSES:
            for transport in ["+notcp", "+tcp"]:
                command = f"kdig @{address} {transport} +norecurse +dnssec +nsid +nostats {query}"
                response = self.world.resolver.expect(command, 0, "status: NOERROR", "RRSIG")
                responses.add(frozenset(re.sub(r"id: \d+", "", response).splitlines()))
        assert len(responses) == 1, f"{query}: {responses}"
