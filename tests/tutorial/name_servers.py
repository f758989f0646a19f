"""Starts Debian's name servers with the files of `zone config`, and changes them while they run."""

import re
import time
import traceback
from collections.abc import Callable
from fnmatch import fnmatch
from pathlib import Path

from chains import GUEST, PUBLIC, SIGNER, VALIDATOR, Chain, all_chains
from machines import Machine, wait_for
from pages import Command, printed_command
from player import Player

PACKAGES = {SIGNER: ["knot", "bind9"], VALIDATOR: ["knot"], PUBLIC: ["knot", "bind9", "nsd"], GUEST: ["knot", "bind9", "nsd"]}
CHANGED_CHAINS = "knot-validator-nsd,knot-validator-bind,bind-direct-knot,knot-direct-nsd-catalog"
POLICY = """
zone = "{zone}"
roid_suffix = "{suffix}"
data = "minimum"
registrars = "all"
dns = {{ servers = ["public.example.net", "guest.example.net"], contact = "hostmaster@example.net" }}
"""


class NameServers(Player):
    def dns(self) -> None:
        self.begin(1, *(machine.number for machine in PACKAGES))
        for server, packages in PACKAGES.items():
            machine = self.machines[server.number]
            for package in packages:
                machine.install(f"apt install --yes {package}")
                machine.run(f"systemctl disable --now {package.replace('bind9', 'named')}")
        print(self.machines[PUBLIC.number].run("dpkg-query --show knot bind9 nsd"), end="")

        self.one.install("apt install --yes ./namingo_*.deb")
        self.one.run(f"""
            namingo-admin init --start --tld example --service-domain example.net --voter {self.one.address} \\
                --resolver {self.world.resolver.address}:53 --allow-network 192.0.2.0/24,2001:db8::/32
            namingo-admin registrar create alpha --name Alpha
        """)
        self.create_tld("example")
        self.one.run("for host in a b; do namingo-admin host create $host.example.net --registrar alpha --reason test; done")

    def chains(self, patterns: str | None) -> None:
        self.for_each_chain(patterns or "*", lambda: self.start_chain(with_guest=self.chain.is_signed))

    def changes(self, patterns: str | None) -> None:
        def change() -> None:
            self.start_chain(with_guest=False)
            self.add_and_remove_zone()
            self.add_and_remove_node()
            if self.chain.is_signed:
                self.add_and_remove_provider("--zone example")
                self.add_and_remove_provider("")

        self.for_each_chain(patterns or CHANGED_CHAINS, change)

    def for_each_chain(self, patterns: str, check: Callable[[], None]) -> None:
        """Goes on after a failure, so that one run shows all combinations that fail."""
        chains = self.select(patterns)
        failed = []
        for chain in chains:
            self.chain = chain
            try:
                check()
            except AssertionError:
                traceback.print_exc()
                self.print_logs()
                self.say(f"{chain.name} has failed")
                failed.append(chain.name)
        self.say(f"{len(chains) - len(failed)} of {len(chains)} combinations pass")
        assert not failed, f"to repeat those that failed: --chains {','.join(failed)}"

    def select(self, patterns: str) -> list[Chain]:
        assert PUBLIC.exists(), "the step dns must come first"
        chains = []
        for pattern in patterns.split(","):
            matching = [chain for chain in all_chains() if fnmatch(chain.name, pattern)]
            assert matching, f"--chains {pattern} matches none of {[chain.name for chain in all_chains()]}"
            chains += matching

        version = re.findall(r"NSD version (\d+)\.(\d+)", self.machines[PUBLIC.number].run("nsd -v"))[0]
        if tuple(map(int, version)) < (4, 9):
            for chain in [chain for chain in chains if "--nsd-catalog" in chain.options]:
                print(f"SKIPPED: {chain.name} needs NSD 4.9")
                chains.remove(chain)
        assert chains, "no combination is left"
        return chains

    def start_chain(self, with_guest: bool) -> None:
        self.running: set[tuple[int, str]] = set()
        for server in PACKAGES:
            self.erase(server)
        for provider in self.ask("zone provider list"):
            self.one.run(f"namingo-admin zone provider remove {provider['name']}")

        self.public: list[Machine] = []
        self.add_provider(f"quay {self.chain.layout.servers}", *self.chain.layout.public)
        if with_guest:
            self.add_provider(f"pier --behind-signer {GUEST.address}:53", GUEST)
        self.install_files()
        self.wait_for_zone("example")
        self.assert_published("started")

    def erase(self, server: Machine) -> None:
        services = " ".join(PACKAGES[server]).replace("bind9", "named")
        # Without the reset, systemd limits the number of starts.
        self.machines[server.number].run(f"systemctl stop {services}; systemctl reset-failed; rm -rf /var/lib/{{knot,bind,nsd}}/*")
        self.running = {(number, service) for number, service in self.running if number != server.number}

    def add_provider(self, arguments: str, *public: Machine) -> None:
        extra = " ".join(f"--extra-address {machine.address}:53={machine.ipv6_address}" for machine in public)
        self.one.run(f"namingo-admin zone provider add {arguments} {extra}")
        self.public += public

    def install_files(self, only_zones_changed: bool = False) -> None:
        """Does what the table of `zone config` says, in its order. A server is restarted only for its first file."""
        output = self.one.run(f"namingo-admin zone config --output dns {self.chain.options}")
        for row in re.findall(r"^dns/.+", output, re.MULTILINE):
            file, address, target, new_zones, reload = re.split(r" {2,}", row.strip())
            if only_zones_changed and new_zones == "from the catalog":
                continue

            [machine] = [machine for machine in self.machines.values() if address.startswith(f"{machine.address}:")]
            group = Path(target).parent.name
            service = Path(target).stem
            machine.path("new.conf").write_text(self.one.path(file).read_text())
            machine.run(f"install -m 640 -g {group} new.conf {target}")
            machine.run(reload if (machine.number, service) in self.running else f"systemctl restart {service}")
            self.running.add((machine.number, service))

    def add_and_remove_zone(self) -> None:
        # A failed run leaves its zone behind.
        zone = f"z{int(time.time()) % 10**7}"
        self.create_tld(zone)
        self.install_files(only_zones_changed=True)
        self.wait_for_zone(zone)
        name = self.assert_published("added a zone", zone)
        self.assert_published("added a zone")

        # A TLD can't be deleted while its published zone has the delegation.
        self.one.run(f"namingo-admin domain delete {name} --reason test")
        for address in self.public_addresses():
            self.world.resolver.wait_for("status: NXDOMAIN", f"kdig @{address} {name} NS")

        self.one.run(printed_command("../how-to/policy", "Delete an empty TLD", "tld delete").replace("exmaple", zone))
        self.install_files(only_zones_changed=True)
        for address in self.public_addresses():
            self.world.resolver.wait_for("status: REFUSED", f"kdig @{address} {zone} SOA")
        self.assert_published("removed the zone")

    def add_and_remove_node(self) -> None:
        second = self.machines[2].create()
        second.install("apt install --yes ./namingo_*.deb")
        self.run(Command([1], f"namingo-admin cluster invite {second.address}"))
        self.run(Command([2], "namingo-node join --start TOKEN"))
        wait_for("2", lambda: str(len(self.voters())))
        node = max(self.voters())
        self.install_files()
        self.assert_published("added a node")

        # Otherwise the old file would do as well.
        self.transfer_leadership(node)
        first_server = SIGNER if self.chain.is_signed else PUBLIC
        first_server.configure_network(f"route add unreachable {self.one.address}")
        try:
            self.assert_published("only the new node is reachable")
        finally:
            first_server.configure_network(f"route delete unreachable {self.one.address}")
            self.transfer_leadership(1)
            self.one.run(f"namingo-admin cluster remove-node {node} --yes")
            self.one.run(rf"sed -i '/^\[node.{node}\]/,$d' /etc/namingo/cluster.toml")
            second.destroy()

        self.install_files()
        self.assert_published("removed the node")

    def add_and_remove_provider(self, options: str) -> None:
        self.one.run("openssl rand -base64 64 | tr -d '\\n' >pier.secret")
        key = "--key-name xfr.pier.example --algorithm hmac-sha512 --secret-file pier.secret"
        self.add_provider(f"pier {key} --behind-signer {GUEST.address}:53 {options}", GUEST)
        self.install_files()
        self.wait_for_serial("example")
        self.assert_published(f"added a provider {options}".strip())
        if "--zone" not in options:
            # A first transfer of the catalog can work where its refresh is refused.
            self.add_and_remove_zone()

        source = VALIDATOR if VALIDATOR.address in self.chain.layout.servers else SIGNER
        transfer = f"kdig @{source.address} -y hmac-sha512:xfr.pier.example:$(cat pier.secret) example AXFR"
        self.one.expect(transfer, 0, "RRSIG")

        self.one.run("namingo-admin zone provider remove pier")
        self.public.remove(GUEST)
        self.install_files()
        self.assert_published("removed the provider")
        self.one.expect(transfer, 1, "server replied with error")
        self.erase(GUEST)

    def create_tld(self, zone: str) -> None:
        self.one.path(f"{zone}.toml").write_text(POLICY.format(zone=zone, suffix=zone.upper()))
        self.one.run(f"namingo-admin tld apply {zone}.toml --new")
        self.one.wait_for("published", f"namingo-admin zone status | grep '^{zone}  *published'")

    def public_addresses(self) -> list[str]:
        return [address for machine in self.public for address in machine.addresses]

    def wait_for_serial(self, zone: str) -> None:
        """After this, a new name can't arrive with a server's first transfer. It needs NOTIFY."""
        for address in self.public_addresses():
            self.world.resolver.wait_for("hostmaster", f"kdig @{address} {zone} SOA")

    def wait_for_zone(self, zone: str) -> None:
        """The first KSK stays the trust anchor, so a signer that loses its keys is noticed."""
        self.wait_for_serial(zone)
        if self.chain.is_signed:
            keys = self.world.resolver.wait_for("257 3 13", f"kdig @{PUBLIC.address} +short {zone} DNSKEY")
            [key] = re.findall(r"257 3 13 (\S+)", keys)
            self.world.resolver.path(f"{zone}.key").write_text(f'trust-anchors {{ {zone}. static-key 257 3 13 "{key}"; }};')

    def assert_published(self, step: str, zone: str = "example") -> str:
        """Registers a name, and returns it once every public address has it."""
        name = f"name{time.time_ns()}.{zone}"
        self.one.run(f"namingo-admin domain create {name} --registrar alpha --ns a.example.net --ns b.example.net --ds '1 13 2 {'AB' * 32}'")
        for address in self.public_addresses():
            self.world.resolver.wait_for("a.example.net", f"kdig @{address} {name} NS")
            if self.chain.is_signed:
                self.world.resolver.wait_for("; fully validated", f"delv @{address} +tcp -a {zone}.key +root={zone} {name} DS")
        self.say(f"{self.chain.name}: {step}; {name} is at {len(self.public_addresses())} addresses")
        return name
