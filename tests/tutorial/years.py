"""Plays the yearly routine of "Run a small TLD" for three years, and loses the server in between.

libfaketime moves the clock of each program that starts. PROPTEST_RNG_SEED chooses the days and the moments.
"""

import os
import random
import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from enum import Enum
from pathlib import Path

from machines import ENVIRONMENT, Machine, finish, wait_for
from new_tld import NewTld
from pages import ROUTINE, printed_command
from world import ask_for_ds


class Loss(Enum):
    """When the server is lost."""

    BEFORE = "before the rotation"
    WITHIN = "within the rotation"
    AFTER = "after the rotation"


class Years(NewTld):
    def years(self) -> None:
        self.play_years([*Loss])

    def one_loss(self) -> None:
        self.play_years([None, None, Loss.AFTER])

    def play_years(self, losses: list[Loss | None]) -> None:
        self.chance = random.Random(os.environ.get("PROPTEST_RNG_SEED", "0"))
        # The name of each contact that the archive has, by its domain's label.
        self.archived: dict[str, str] = {}
        self.chance.shuffle(losses)
        try:
            for year, loss in enumerate(losses, 1):
                self.live_through(year, loss)
            self.assert_zone_validates()
        finally:
            for name in ["LD_PRELOAD", "FAKETIME", "FAKETIME_DONT_FAKE_MONOTONIC"]:
                ENVIRONMENT.pop(name, None)

    def live_through(self, year: int, loss: Loss | None) -> None:
        self.say(f"year {year}: the server is lost {loss.value if loss else 'at no time'}")
        self.advance_to(365 * year + self.chance.randrange(30))
        if loss in (Loss.BEFORE, Loss.WITHIN):
            self.register_and_archive(f"early{year}")
            if loss is Loss.WITHIN:
                self.begin_rotation()
            self.restore_from_first_day()

        self.play(ROUTINE, "Every year")
        self.retire_old_keys()
        self.register_and_archive(f"late{year}")
        self.one.run(printed_command(ROUTINE, "Every month", "backup"))
        if loss is Loss.AFTER:
            self.restore_from_first_day()

    def advance_to(self, day: int) -> None:
        [library] = Path("/usr/lib").glob("*/faketime/libfaketime.so.1")
        ENVIRONMENT.update(LD_PRELOAD=str(library), FAKETIME=f"+{day}d", FAKETIME_DONT_FAKE_MONOTONIC="1")
        self.one.run("systemctl restart namingo knot")
        self.one.wait_for("days after the last command", "namingo-admin cluster status")
        self.one.run("namingo-admin clock accept")
        # The days in between would each have had their backup.
        self.one.run("namingo-admin backup create")

    @contextmanager
    def around(self, command: str) -> Iterator[None]:
        if "tld export" in command:
            yield
            # The price falls each year, since a rise needs notice.
            price = 20 - len(self.archived)
            self.one.run(f"sed -i -E 's/restore = \"[0-9.]+\"/restore = \"{price}.00\"/' example.toml")
        elif "verify --keys" in command:
            self.one.run("cp /mnt/offline/recovery.keys .")
            yield
            self.one.run("rm recovery.keys")
        elif "tld plan" in command:
            yield
            self.values["06da-c652"] = re.findall(r"--plan (\S+)", self.output)[0]
        else:
            with super().around(command):
                yield

    def begin_rotation(self) -> None:
        """Returns at some moment after the backup location has got the new key."""
        folder = Path("/mnt/backup") / self.status()["cluster_id"] / "keys"
        wait_for("True", lambda: str(folder.exists()))
        before = set(folder.glob("*/*"))
        rotation = self.one.start("namingo-admin keys rotate")
        while set(folder.glob("*/*")) == before:
            assert rotation.poll() is None, finish(rotation)
            time.sleep(0.001)
        time.sleep(self.chance.uniform(0, 0.02))

    def retire_old_keys(self) -> None:
        """Afterwards, the key of the first day's file opens nothing."""
        keys = self.ask("keys list")
        for epoch in keys["epochs"]:
            if epoch["stage"] == "active" and epoch["epoch"] != keys["current"]:
                self.one.run(f"namingo-admin keys retire {epoch['epoch']} --now")
                wait_for("retired", lambda number=epoch["epoch"]: self.ask(f"keys show {number}")["stage"])
                self.one.run(f"rm /var/lib/namingo/node-*/keys/epoch-{epoch['epoch']}.key")

    def register_and_archive(self, label: str) -> None:
        name = f"Registrant {self.chance.random()}"
        self.one.wait_for("done", f"""
            namingo-admin contact create {label} --registrar alpha --name '{name}' --city Town --country DK --email c@example.net --reason test
            echo done
        """)
        self.one.run(f"namingo-admin domain create {label}.example --registrar alpha --registrant {label} --ns a.example.net --ns b.example.net")
        created = self.ask(f"domain show {label}.example")["created"]
        wait_for("True", lambda: str(self.is_archived(created)))
        self.archived[label] = name

    def restore_from_first_day(self) -> None:
        self.replace_server()
        for label, name in self.archived.items():
            self.one.run(f"namingo-admin domain show {label}.example")
            self.one.expect(f"namingo-admin contact show {label} --reason test", 0, name)

    def assert_zone_validates(self) -> None:
        """The world catches up with the registry's clock. The parent still has the first day's DS record."""
        self.world.machine.run("knotc -c knot.conf stop")
        self.world.machine.wait_for("stopped", "test ! -e /run/knot.pid && echo stopped")
        self.world.machine.serve("knotd -c knot.conf")
        Machine(53).run("systemctl restart nsd")
        self.one.run("knotc zone-notify")
        self.world.resolver.run("systemctl restart unbound")
        for label in self.archived:
            wait_for("no DS", lambda label=label: ask_for_ds(f"{label}.example"))
        self.say(f"Unbound validates all {len(self.archived)} names")
