"""The registry that is taken over: its sheet of names, and a BIND that signs with RSA and has a date as its serial."""

import hashlib
import re
import time

from machines import Machine

ZONES = ["com.example", "example"]
SERIAL = int(time.strftime("%Y%m%d01"))
OPTIONS = """
options { directory "/root"; pid-file none; recursion no; dnssec-validation no; notify no; allow-transfer { any; };
          masterfile-format text; session-keyfile "/run/session.key"; key-directory "/root/keys"; };
controls { };
dnssec-policy rsa { keys { ksk lifetime unlimited algorithm 8 2048; zsk lifetime unlimited algorithm 8 1024; }; };
"""


class OldRegistry:
    def __init__(self, names: int) -> None:
        self.machine = Machine(101).create()
        # for each delegated domain, whether it has a DS record
        self.domains: dict[str, bool] = {}
        self.ds: dict[str, str] = {}
        self.machine.run("mkdir keys")

        records = self.write_sheet(names)
        config = OPTIONS
        for zone in ZONES:
            self.sign(zone, records[zone])
            records["example"] += [f"{zone}. NS old.example.net.", f"{zone}. DS {self.ds[zone]}"]
            config += f'zone {zone} {{ type primary; file "{zone}.signed"; update-policy local; dnssec-policy rsa; }};\n'
        self.primary_config = config
        self.start_bind(config)

    def write_sheet(self, names: int) -> dict[str, list[str]]:
        """Returns the records of each zone. Only they have the name servers, the glue and the DS records."""
        records: dict[str, list[str]] = {zone: [] for zone in ZONES}
        rows = ["domain,expiry,registrant_name,email,statuses"]
        for n in range(names):
            zone = "com.example" if n % 6 == 5 else "example"
            shown = f"blåbær{n}.{zone}" if n % 10 == 2 else f"name{n}.{zone}"
            name = shown.encode("idna").decode()
            servers = ["a.example.net", f"ns1.{name}" if n % 25 == 0 else "b.example.net"]
            ds = f"{n % 65536} 13 2 {hashlib.sha256(name.encode()).hexdigest()}" if n % 7 == 0 else ""
            status = "clientHold" if n % 100 == 99 else ""
            rows.append(f"{shown},{time.gmtime().tm_year + 2}-01-01,Example {n % 50} Ltd,registrant{n % 50}@example.net,{status}")
            if n % 25 == 0:
                records[zone].append(f"ns1.{name}. A 208.77.188.1")
            if not status:
                records[zone] += [f"{name}. NS {server}." for server in servers] + [f"{name}. DS {ds}"] * bool(ds)
                self.domains[name] = bool(ds)

        self.machine.path("names.csv").write_text("\n".join([*rows, ""]), encoding="utf-8")
        return records

    def sign(self, zone: str, records: list[str]) -> None:
        apex = ["$TTL 3600", f"@ SOA old.example.net. hostmaster.example.net. {SERIAL} 3600 900 1209600 900", "@ NS old.example.net."]
        self.machine.path(zone).write_text("\n".join([*apex, *records, ""]))
        # By their age, Knot would replace the ZSK at once.
        output = self.machine.run(f"""
            dnssec-keygen -q -K keys -a 8 -b 1024 -P -1y -A -1y {zone}
            ksk=$(dnssec-keygen -q -K keys -a 8 -b 2048 -P -1y -A -1y -f KSK {zone})
            dnssec-signzone -q -P -S -K keys {zone}
            dnssec-dsfromkey -2 keys/$ksk
        """)
        self.ds[zone] = output.split(" DS ")[1].strip()

    def start_bind(self, config: str) -> None:
        self.machine.path("named.conf").write_text(config)
        self.bind = self.machine.serve("named -4 -g -n 1 -c /root/named.conf")
        for zone in ZONES:
            self.machine.wait_for("hostmaster", f"kdig @127.0.0.1 +tcp +short {zone} SOA")

    def hand_over(self, to: Machine) -> None:
        to.run(f"mkdir old && scp -r {self.machine.address}:{{names.csv,keys}} old")
        for zone in ZONES:
            to.run(f"dig @{self.machine.address} {zone} AXFR +noidnout >old/{zone}.zone")

    def become_secondary(self, validator_config: str) -> None:
        """BIND keeps its zones, so it takes the new ones only if their serials are higher."""
        secret = re.findall(r"secret: (\S+)", validator_config)[0]
        config = OPTIONS + f'key own {{ algorithm hmac-sha256; secret "{secret}"; }};\n'
        for zone in ZONES:
            config += f'zone {zone} {{ type secondary; file "{zone}.signed"; primaries {{ 192.0.2.2 port 5300 key own; }}; '
            config += "min-refresh-time 1; max-refresh-time 2; min-retry-time 1; max-retry-time 2; };\n"
        self.bind.terminate()
        self.bind.wait()
        self.start_bind(config)
        for zone in ZONES:
            self.machine.wait_for("ns1.example.net", f"kdig @127.0.0.1 +short {zone} NS")

    def become_primary(self, serial: int) -> None:
        """Serves the old data with the old keys again."""
        self.bind.terminate()
        self.bind.wait()
        for zone in ZONES:
            self.machine.run(f"rm -f {zone}.signed* && sed -i '2s/{SERIAL}/{serial}/' {zone} && dnssec-signzone -q -P -S -K keys {zone}")
        self.start_bind(self.primary_config)
