"""The life of the package under systemd: its upgrade, starts that fail, and its removal."""

import re
from pathlib import Path

from booted import BootedMachine
from machines import finish, wait_for
from pages import ONE_SERVER
from player import Player

MAIN_PID = "systemctl show --property MainPID namingo"


class Package(Player):
    def upgrade(self, old: Path) -> None:
        """Founds a cluster with the old package."""
        self.begin(1, 2)
        machines = [self.one, self.machines[2]]
        for machine in machines:
            machine.bring(old)
            machine.run("dpkg --install namingo_*.deb")
        self.one.run("namingo-admin init --tld example --service-domain example.net --voter 192.0.2.1 --standby 192.0.2.2 --no-backup")
        invitation = self.one.start("namingo-admin cluster invite --init --no-backup --config cluster.toml 2>&1 | tee invite.log")
        printed = self.one.wait_for("node 2 (", "cat invite.log")
        for machine, command in zip(machines, re.findall(r"namingo-node join namingo\S+", printed), strict=True):
            machine.run(command)
        finish(invitation)
        for machine in machines:
            machine.run("systemctl enable --now namingo")
        for machine in machines:
            machine.wait_for("node 1 leads", "namingo-admin cluster status")
        self.one.run("namingo-admin registrar create before --name Before")

        for machine in reversed(machines):
            self.replace_package(machine)
            machine.wait_for("node 1 leads", "namingo-admin cluster status")
        self.one.run("namingo-admin registrar create after --name After")
        assert "before" in machines[1].wait_for("after", "namingo-admin registrar list")

    def reinstall(self) -> None:
        for machine in self.machines.values():
            if machine.exists() and machine.path("/usr/bin/namingo-node").exists():
                self.replace_package(machine)

    def replace_package(self, machine: BootedMachine) -> None:
        """Without a terminal, a question about a configuration file fails dpkg."""
        before = machine.run(MAIN_PID)
        machine.bring(machine.package)
        output = machine.run("dpkg --install namingo_*.deb")
        print(output, end="")
        assert "Configuration file" not in output
        assert before == "MainPID=0\n" or machine.run(MAIN_PID) != before, "the old program still runs"

    def package(self) -> None:
        self.begin(1)
        self.play(ONE_SERVER, "Install", "Start the registry")
        self.one.run("systemd-analyze verify namingo.service")
        self.replace_package(self.one)

        before = self.one.run(MAIN_PID)
        self.one.run("systemctl kill --signal KILL namingo")
        wait_for("True", lambda: str(self.one.run(MAIN_PID) not in (before, "MainPID=0\n")))
        self.one.wait_for("node 1 leads", "namingo-admin cluster status")
        self.mount_data_late()

        self.one.run("""
            cp /etc/namingo/cluster.toml good.toml
            install -d -o namingo /srv/backup
            sed -i s,/var/lib/namingo/backup,/srv/backup, /etc/namingo/cluster.toml
            systemctl restart namingo
        """)
        self.one.wait_for("ReadWritePaths=", "namingo-admin backup create")

        self.one.run("echo oops >>/etc/namingo/cluster.toml")
        self.one.run("systemctl restart namingo", 1)
        self.one.expect("systemctl is-failed namingo", 0, "failed")
        self.one.run("cp good.toml /etc/namingo/cluster.toml && systemctl start namingo")
        self.one.wait_for("node 1 leads", "namingo-admin cluster status")

        self.one.run("dpkg --purge namingo && test -d /var/lib/namingo/node-1/main")
        self.one.expect("systemctl show --property ActiveState namingo", 0, "=inactive")
        left = self.one.run("find /usr /etc -name '*namingo*' -not -path '/etc/namingo*'")
        assert not left, f"left behind: {left}"

    def mount_data_late(self) -> None:
        self.one.run("""
            systemctl stop namingo
            umount /var/lib/namingo/backup
            mv /var/lib/namingo /srv/disk
            systemctl start --no-block namingo
        """)
        self.one.wait_for("trying again", "journalctl --unit namingo")
        self.one.run("mount --bind /srv/disk /var/lib/namingo")
        self.one.mount_backups()
        self.one.wait_for("node 1 leads", "namingo-admin cluster status")
