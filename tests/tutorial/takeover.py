"""Plays "Move a TLD in" on three voters and an edge, while Unbound must validate every sampled name."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager

import incidents
from old_registry import ZONES, OldRegistry
from pages import GROWTH, MOVE, ONE_SERVER, walk_through
from player import Player
from world import Sampler

NEW_DOMAIN = "rødgrød.example".encode("idna").decode()
# Each hundred has every kind of name.
NAMES = "700" if "NAMINGO_FULL_SIZE" in os.environ else "200"


class Takeover(Player):
    def move(self) -> None:
        self.begin(1, 2, 3, 4)
        self.voters = [self.machines[number] for number in [1, 2, 3]]
        self.old = OldRegistry(int(os.environ.get("NAMINGO_TUTORIAL_NAMES", NAMES)))
        self.values["12345 8 2 DIGEST"] = self.old.ds["com.example"]
        self.world.delegate(["old"], self.old.ds["example"])
        self.world.resolver.wait_for("old.example.net", "kdig +short example SOA")
        self.old.hand_over(self.one)
        self.one.run("cp /mnt/agent.asc . && cp /mnt/ssh-key.pub agent-host.pub")
        self.sampler = Sampler(self.old.domains)
        self.sampler.start()

        self.play(ONE_SERVER, "Install", "Start the registry")
        self.play(GROWTH, "Add two voters")
        self.add_edge()
        for title in walk_through(MOVE):
            self.play(MOVE, title)
            if title == "Sign and serve the zones":
                self.play(ONE_SERVER, "Store the secrets offline")
            assert self.sampler.is_alive() and not self.sampler.failures, self.sampler.failures[:10]
        self.sampler.ended.set()
        print(f"Unbound validated all {self.sampler.count} answers")

    def nsd(self) -> None:
        machine = self.machines[3]
        machine.reboot_with_late_address()
        for address in machine.addresses:
            self.one.wait_for("RRSIG", f"kdig @{address} +dnssec example SOA")

    def add_edge(self) -> None:
        self.world.signal_acme_server("STOP")
        try:
            self.play(GROWTH, "Add an edge")
            self.one.wait_for("200 OK", f"curl -si http://{self.machines[4].address}:7090/readyz")
            self.one.wait_for("about the ACME order. Node 4 repeats", "namingo-admin doctor")
        finally:
            self.world.signal_acme_server("CONT")

    @contextmanager
    def around(self, command: str) -> Iterator[None]:
        one = self.one
        if "move dry-run" in command:
            one.expect("namingo-admin move import", 1, "dry-run has not passed")
            yield
        elif "move run" in command:
            incidents.kill_import(one, command)
            yield
            assert "resumes with batch" in self.output
            incidents.fail_steps(one)
        elif command.startswith("curl"):
            # the edge may still lack its certificate
            one.wait_for("ldhName", command)
            yield
            assert "b.example.net" in self.output
        elif "move open" in command:
            self.cut_over()
            yield
            assert "billing account alpha DKK" in self.output
            incidents.restart_nsd(self.voters)
            incidents.add_zone(self.voters)
        elif "duty set escrow" in command:
            self.world.admit_depositor(one.path("escrow-login.pub").read_text())
            yield
        elif "registrar set-password" in command:
            yield
            self.keep_password()
            self.register(NEW_DOMAIN, self.ask("domain show name1.example")["registrant"])
        elif command == "namingo-admin doctor":
            incidents.check_with_zonemaster(self.world.resolver)
            # the first deposits may still be on their way
            one.wait_for("All checks passed.", command)
            yield
            assert "All checks passed." in self.output and "accepted" not in self.output
            self.go_back()
        else:
            yield

    def cut_over(self) -> None:
        incidents.fail_opening(self.one, self.old.machine)
        old_keys, new_keys = (set(self.one.run(f"kdig @192.0.2.{n} +tcp +short example DNSKEY").splitlines()) for n in [101, 3])
        assert old_keys == new_keys, new_keys

        # A DS record that matches no new key may be the one that the old servers need.
        self.world.delegate(["old"], *self.old.ds.values())
        self.one.wait_for("must keep the old ones", "namingo-admin zone config --output dns && namingo-admin zone status")
        assert self.one.run("namingo-admin doctor", 1).count("only in the order of") == 2

        # As in the resolvers' caches, both sides are in use for a while.
        for servers in [["old", "ns1"], ["ns1", "ns2", "ns3"]]:
            self.world.delegate(servers, self.old.ds["example"])
            self.sampler.outlast_cache()
        self.world.resolver.wait_for("ns1.example.net", "kdig +short com.example SOA")
        self.sampler.outlast_cache()
        self.old.become_secondary(self.machines[2].path("/etc/knot/knot.conf").read_text())

    def go_back(self) -> None:
        """As docs/how-to/cut-over.md describes it."""
        self.one.run("namingo-admin registrar suspend alpha && namingo-admin export back --reason 'going back'")
        self.one.run(f"grep -rq {NEW_DOMAIN} back")
        zones = json.loads(self.one.run("namingo-admin zone status --json"))
        self.old.become_primary(1 + max(server["serial"] for zone in zones for server in zone["secondaries"]))
        self.world.delegate(["old"], self.old.ds["example"])
        for zone in ZONES:
            self.world.resolver.wait_for("old.example.net", f"kdig +short {zone} SOA")
        self.sampler.outlast_cache()
