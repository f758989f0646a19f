#!/usr/bin/env -S python3 -B -u
"""Plays the production tutorial as printed: play.py NAMINGO-ADMIN NAMINGO-NODE

Only the packages' installation and systemd have stand-ins. NAMINGO_TUTORIAL_NAMES sets the size of the TLD.
"""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager

import incidents
from machines import ENVIRONMENT, HERE, Machine, create_network, finish, wait_for
from old_registry import ZONES, OldRegistry
from world import Sampler, World, ask_for_ds, start_resolver

COMMANDS_MAX = 25
EDITED_FILES_MAX = 2
NEW_DOMAIN = "rødgrød.example".encode("idna").decode()
PROGRAMS = ["curl", "dig", "dnssec-signzone", "gpg", "ip", "kdig", "knotd", "named", "nsd", "openssl", "pebble", "pgrep", "sshd", "unbound", "zonemaster-cli"]
# When this script ends, the kernel ends all that it has started.
ISOLATED = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]

Step = tuple[list[int] | str, str]


def read_steps() -> list[Step]:
    """Each command with its machines, and each edit with its file. The sentence before a block names them."""
    page = (HERE.parent.parent / "docs/tutorial/production-cluster.md").read_text(encoding="utf-8")
    steps: list[Step] = []
    for sentence, commands, text in re.findall(r"(.+)\n\n(?:((?: {4}.*\n)+)|```\w+\n([^`]*)```)", page):
        if commands:
            numbers = re.findall(r"\d", re.findall(r"On machines? ([\d, and]+):$", sentence)[0])
            lines = re.sub(r"\\\n *", "", commands).splitlines()
            steps += [([int(number) for number in numbers], line.strip()) for line in lines]
        elif not all(line.startswith("apt ") for line in text.splitlines()):
            steps.append((re.findall(r"`([^`]+)`:$", sentence)[0], text))

    bodies = [re.sub(r"^for n in [\d ]+; do |; done$", "", text) for where, text in steps if isinstance(where, list)]
    count = sum(len(re.split(r"&&|\|+|;|\$\(", body)) for body in bodies)
    edits = len(steps) - len(bodies)
    print(f"{count} commands, {edits} edited files")
    assert count <= COMMANDS_MAX and edits <= EDITED_FILES_MAX
    assert steps[-1][1] == "namingo-admin doctor"
    return steps


class Player:
    def __init__(self) -> None:
        self.old = OldRegistry(int(os.environ.get("NAMINGO_TUTORIAL_NAMES", "700")))
        self.world = World(self.old.ds["example"])
        self.machines = {number: Machine(number) for number in [1, 2, 3, 4]}
        self.voters = [self.machines[number] for number in [1, 2, 3]]
        self.one = self.machines[1]
        for machine in self.machines.values():
            machine.install_packages()
        for machine in self.voters:
            start_resolver(machine, "127.0.0.1")
        self.old.hand_over(self.one)
        self.one.run("cp /mnt/agent.asc . && cp /mnt/ssh-key.pub agent-host.pub")

        self.tokens: dict[int, str] = {}
        self.output = ""
        self.sampler = Sampler(self.old.domains)
        self.sampler.start()

    def edit(self, name: str, text: str) -> None:
        path = self.one.path(name)
        keys = tuple(re.findall(r"^\w+ =", text, re.MULTILINE))
        lines = path.read_text(encoding="utf-8").splitlines() if keys else []
        kept = [line for line in lines if not line.startswith(keys)]
        path.write_text("\n".join([*kept, text.replace("12345 8 2 DIGEST", self.old.ds["com.example"])]), encoding="utf-8")

    def run(self, numbers: list[int], command: str) -> None:
        if "cluster invite" in command:
            self.invitation = self.one.start(f"{command} 2>&1 | tee /var/log/invite.log")
            printed = self.one.wait_for("node 4 (", "cat /var/log/invite.log")
            self.tokens = {int(n): token for n, token in re.findall(r"node (\d) .*namingo-node join (\S+)", printed)}
            return
        with self.around(command):
            for number in numbers:
                self.output = self.machines[number].run(command.replace("TOKEN", self.tokens.get(number, "")))
            print(self.output, end="")

    @contextmanager
    def around(self, command: str) -> Iterator[None]:
        """What others do before and after a command, and what must be true then."""
        one = self.one
        if "enable --now namingo" in command:
            finish(self.invitation)
            packaged = one.path("/mnt/default").read_text()
            assert self.machines[4].path("/etc/default/namingo").read_text() == packaged.replace("NAMINGO_NODE=1", "NAMINGO_NODE=4")
            # An order fails while a machine of its name is not up, and is repeated only after minutes.
            self.world.acme.send_signal(signal.SIGSTOP)
            yield
            for machine in self.machines.values():
                one.wait_for("200 OK", f"curl -si http://{machine.address}:7090/readyz")
            one.wait_for("about the ACME order. Node 4 repeats", "namingo-admin doctor")
            self.world.acme.send_signal(signal.SIGCONT)
        elif "move run" in command:
            incidents.kill_import(one, command)
            yield
            assert "resumes with batch" in self.output
            incidents.fail_steps(one)
        elif "move open" in command:
            self.cut_over()
            yield
            assert "billing account alpha DKK" in self.output
            incidents.restart_nsd(self.voters)
            incidents.add_zone(self.voters)
        elif "duty set escrow" in command:
            self.world.admit_depositor(one.path("escrow-login.pub").read_text())
            yield
        elif "registrar onboard" in command:
            yield
            self.register_a_domain()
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
        self.world.ds += f"\nexample. DS {self.old.ds['com.example']}"
        self.world.delegate(["old"])
        self.one.wait_for("must keep the old ones", "namingo-admin zone config --output dns && namingo-admin zone status")
        assert self.one.run("namingo-admin doctor", 1).count("only in the order of") == 2
        self.world.ds = self.old.ds["example"]

        # As in the resolvers' caches, both sides are in use for a while.
        for servers in [["old", "ns1"], ["ns1", "ns2", "ns3"]]:
            self.world.delegate(servers)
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
        self.world.delegate(["old"])
        for zone in ZONES:
            self.world.resolver.wait_for("old.example.net", f"kdig +short {zone} SOA")
        self.sampler.outlast_cache()

    def register_a_domain(self) -> None:
        self.one.path("alpha.password").write_text(re.findall(r"password.*: (\S+)", self.output)[0])
        self.one.run(f"namingo-admin epp --as alpha --password-file alpha.password create {NEW_DOMAIN} --registrant registrant --ns a.example.net --ns b.example.net")
        wait_for("no DS", lambda: ask_for_ds(NEW_DOMAIN))

    def print_logs(self) -> None:
        for machine in [*self.machines.values(), self.old.machine, self.world.machine, self.world.resolver]:
            print(machine.address, machine.run("tail -n 8 /var/log/*.log | cut -c -300", None))


def main() -> None:
    if sys.argv[1] != "--isolated":
        read_steps()  # the limits hold also where the rest is skipped
        if missing := [program for program in PROGRAMS if not shutil.which(program, path=ENVIRONMENT["PATH"])]:
            print(f"SKIPPED: {missing[0]} is not installed; run tests/install")
        elif subprocess.run([*ISOLATED, "true"], check=False).returncode != 0:
            print("SKIPPED: only root can make the namespaces in which the tutorial is played")
        else:
            os.execvp("unshare", [*ISOLATED, sys.executable, "-B", "-u", __file__, "--isolated", *sys.argv[1:]])
        return

    started = time.monotonic()
    assert os.getpid() == 1, "this changes mounts and networks, so it needs its own namespaces"
    create_network(sys.argv[2:])
    player = Player()
    try:
        for where, text in read_steps():
            print(f"[{time.monotonic() - started:.0f} s] {where}: {text}")
            if isinstance(where, str):
                player.edit(where, text)
            else:
                player.run(where, text)
            assert player.sampler.is_alive() and not player.sampler.failures, player.sampler.failures[:10]
    except Exception:
        player.print_logs()
        raise
    print(f"[{time.monotonic() - started:.0f} s] Unbound validated all {player.sampler.count} answers")


if __name__ == "__main__":
    main()
