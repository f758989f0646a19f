"""Runs the sections of a tutorial as printed."""

import json
import re
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from machines import EDGES, Machine, finish, start, wait_for
from pages import Command, Edit, read_steps
from world import World, ask_for_ds


class Player:
    def __init__(self, machine: Callable[[int], Machine]) -> None:
        self.world = World()
        self.machines = {number: machine(number) for number in [1, 2, 3, 4, 5, 21, 22, 31, 41]}
        self.one = self.machines[1]
        # what the reader puts in place of the tutorial's examples
        self.values: dict[str, str] = {}
        self.output = ""
        self.started = time.monotonic()

    def begin(self, *numbers: int) -> None:
        """Forgets the last registry, and makes these machines."""
        self.replace_machines(*numbers)
        Machine(53).destroy()
        finish(start("find /mnt/backup /mnt/offline -mindepth 1 -delete && chown root: /mnt/backup && rm -rf /mnt/relay"))
        self.world.delegate([])

    def replace_machines(self, *numbers: int) -> None:
        for machine in self.machines.values():
            machine.destroy()
        for number in numbers:
            self.machines[number].create()
        self.world.point_services([1])
        # While the resolver remembers the lost machines, the ACME server can time out before it tries the new one.
        for name in ["epp", "panel", "rdap"]:
            self.world.resolver.wait_for("<192.0.2.1>", f'echo "<$(kdig +cdflag +short {name}.example.net A)>"')

    def say(self, text: str) -> None:
        print(f"[{time.monotonic() - self.started:.0f} s] {text}")

    def play(self, page: str, *titles: str) -> None:
        for step in read_steps(page, *titles):
            for example, value in self.values.items():
                step.text = step.text.replace(example, value)
            if isinstance(step, Edit):
                self.say(f"edit {step.file}")
                self.edit(step)
            else:
                self.say(f"{step.machines}: {step.text}")
                with self.around(step.text):
                    self.run(step)
                    self.check_sample(step)

    def check_sample(self, command: Command) -> None:
        """The commands with a sample only read, so they can be repeated until a slow node has caught up."""

        def compare() -> str:
            self.output = self.one.run(command.text, None)
            return f"missing line: {command.missing_line(self.output)}\n{self.output}"

        if command.missing_line(self.output):
            wait_for("missing line: None", compare)

    @contextmanager
    def around(self, command: str) -> Iterator[None]:
        """What others do before and after a command, and what must be true then."""
        yield

    def edit(self, edit: Edit) -> None:
        path = self.one.path(edit.file)
        keys = tuple(re.findall(r"^\w+ =", edit.text, re.MULTILINE))
        lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
        path.write_text("\n".join([*(line for line in lines if not line.startswith(keys)), edit.text]), encoding="utf-8")

    def run(self, command: Command) -> None:
        machines = [self.machines[number] for number in command.machines]
        if command.text.startswith("apt install"):
            for machine in machines:
                if "namingo_" in command.text and machine.number not in EDGES:
                    machine.mount_backups()
                machine.install(command.text)
        elif "cluster invite" in command.text:
            self.invitation = self.one.start(f"{command.text} 2>&1 | tee /var/log/invite.log")
        elif "TOKEN" in command.text:
            self.join(machines, command.text)
        elif command.text == "namingo-admin doctor":
            # Certificates are ordered in the background, and the zone is checked once a minute.
            self.output = self.one.wait_for("status 0", f"{command.text} && echo status 0")
            print(self.output, end="")
        else:
            for machine in machines:
                self.output = machine.run(command.text)
                print(self.output, end="")
            if "init --start" in command.text:
                self.take_recovery_key()

    def take_recovery_key(self) -> None:
        assert "/var/lib/namingo/recovery.keys, to offline storage" in self.output
        self.one.run("mv /var/lib/namingo/recovery.keys /mnt/offline")

    def join(self, machines: list[Machine], command: str) -> None:
        def tokens() -> list[str]:
            printed = self.one.run("cat /var/log/invite.log", None)
            assert self.invitation.poll() is None, printed
            return re.findall(r"namingo-node join (?:--\S+ )*(namingo\d\S+)", printed)

        wait_for("True", lambda: str(len(tokens()) == len(machines)))
        commands = [command.replace("TOKEN", token) for token in tokens()]
        for machine, text in zip(machines, commands):
            print(machine.run(text), end="")
        print(re.sub(r"namingo\d_\S+", "TOKEN", finish(self.invitation)), end="")
        self.one.run("rm /var/log/invite.log")

        for machine, text in zip(machines, commands):
            machine.wait_for("200 OK", f"curl -si http://{machine.address}:7090/readyz")
            identity = "sha256sum /etc/namingo/* /var/lib/namingo/node-*/node.*"
            before = machine.run(identity)
            machine.run(text)
            assert machine.run(identity) == before, "a second join has changed something"
        self.world.point_services(list(range(1, machines[-1].number + 1)))

    def keep_password(self) -> None:
        """From the output of `registrar onboard` or `registrar set-password`."""
        password = re.findall(r"password.*: (\S+)", self.output)[0]
        self.one.path("alpha.password").write_text(password)
        self.one.run("cp alpha.password /mnt/offline")

    def register(self, name: str, registrant: str = "registrant") -> None:
        """The registrar registers a name, and the resolver validates its delegation."""
        epp = "namingo-admin epp --host epp.example.net --as alpha --password-file /mnt/offline/alpha.password"
        create = f"{epp} create {name} --registrant {registrant} --ns a.example.net --ns b.example.net"
        # A node that has just started may not listen yet, or lack its certificate. 2302: an earlier try has worked.
        self.one.wait_for("registered", f"{create} 2>&1 | sed -E 's/^(1000|2302) /registered /'")
        wait_for("no DS", lambda: ask_for_ds(name))
        self.say(f"{name} resolves")

    def ask(self, command: str) -> dict:
        return json.loads(self.one.run(f"namingo-admin {command} --json 2>/dev/null"))

    def status(self) -> dict:
        return self.ask("cluster status")

    def voters(self) -> list[int]:
        return [member["id"] for member in self.status()["members"] if member["role"] == "voter"]

    def transfer_leadership(self, voter: int) -> None:
        if self.status()["leader"] != voter:
            self.one.run(f"namingo-admin cluster transfer-leader {voter}")
        wait_for("True", lambda: str(self.status()["leader"] == voter))

    def findings(self, *statuses: str) -> list[dict[str, str]]:
        report = json.loads(self.one.run("namingo-admin doctor --json 2>/dev/null", None))
        return [finding for finding in report["findings"] if finding["status"] in statuses]

    def print_logs(self) -> None:
        for machine in [self.world.machine, self.world.resolver, Machine(101), Machine(53), *self.machines.values()]:
            if machine.exists():
                print(machine.address, machine.logs())
