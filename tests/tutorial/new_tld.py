"""Plays "One server", "Grow to three servers" and "A production cluster", and what happens to that registry afterwards."""

import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime

from machines import EDGES, Machine, wait_for
from pages import CLUSTER, FIRST_DAY, GROWTH, ONE_SERVER, explained_warnings
from player import Player

PAGE_SIZE = 4096


class NewTld(Player):
    def server(self) -> None:
        self.begin(1)
        self.values["12345 13 2 DIGEST"] = self.world.host_domain("first.example")
        self.play(ONE_SERVER, *FIRST_DAY, "Register a name")
        self.store_secrets()
        self.assert_working("server")

    def cluster(self) -> None:
        self.begin(1, 2, 3, 4, 5)
        self.values["12345 13 2 DIGEST"] = self.world.host_domain("first.example")
        self.play(CLUSTER, "Install", "Start the nodes")
        self.one.run("mv /var/lib/namingo/recovery.keys /mnt/offline")
        for number in EDGES:
            self.machines[number].run("grep -E 'smtp|backup' /etc/namingo/cluster.toml", 1)

        self.play(ONE_SERVER, *FIRST_DAY[FIRST_DAY.index("Create the TLD") :], "Register a name")
        self.store_secrets()
        self.play(CLUSTER, "Run a drill")
        assert [member["role"] for member in self.status()["members"]] == ["voter"] * 3 + ["edge"] * 2
        self.assert_working("cluster")

    def reboot(self) -> None:
        """The address comes late, and the backups' mount only after a registration."""
        # The worse case: the node can write into the directory that the mount will hide.
        self.one.run("mkdir /run/disk && mount --bind /var/lib/namingo /run/disk && chown namingo: /run/disk/backup")
        self.one.reboot_with_late_address()
        self.register(self.new_name("unmounted"))
        self.one.mount_backups()
        self.assert_working("reboot", cause="backup")
        self.one.run("namingo-admin backup verify --keys /mnt/offline/recovery.keys --newest")

    def grow(self) -> None:
        for number in [2, 3]:
            self.machines[number].create()
        self.one.run("cp /mnt/offline/ca.tar.gz .")
        self.play(GROWTH, "Bring back the authority", "Add two voters", "Remove the authority")
        self.one.wait_for(" at server3.example.net:7053", "namingo-admin doctor")
        self.play(GROWTH, "Tell the signer", "Check the cluster")
        assert len(self.voters()) == 3
        self.assert_working("grow")
        self.wait_for_explained_warnings()

    def damage(self) -> None:
        """The node has the configuration of the first day, which lists no peer."""
        self.one.run("systemctl stop namingo && tar -C / -xzf /mnt/offline/server.tar.gz etc/namingo/cluster.toml")
        [path] = self.one.path("/var/lib/namingo").glob("node-*/main/state.redb")
        state = bytearray(path.read_bytes())
        for offset in range(PAGE_SIZE + 100, len(state), PAGE_SIZE):
            state[offset] ^= 1
        path.write_bytes(state)

        self.one.run("systemctl start namingo")
        # Its own log would do as well, but only a node that knows its peers can name one.
        self.one.wait_for("from=node ", "journalctl --unit namingo | grep 'is repaired'")
        self.assert_working("damage")

    def outage(self) -> None:
        """The first start must succeed without a quorum."""
        voters = [self.machines[number] for number in [1, 2, 3]]
        for verb in ["stop", "start"]:
            for machine in voters:
                machine.run(f"systemctl {verb} namingo")
        self.assert_working("outage")

    def lead(self) -> None:
        """Knot's own refresh comes too late, so each name shows that this leader sends NOTIFY."""
        for voter in reversed(self.voters()):
            self.transfer_leadership(voter)
            self.assert_working(f"leader{voter}")

    def restore(self) -> None:
        self.lose_all_machines()
        self.store_secrets()
        self.assert_working("restore")

    def rotate(self) -> None:
        """The contact is encrypted with the new key, which only the backup location has."""
        contact = self.new_name("c").removesuffix(".example")
        self.one.run(f"""
            namingo-admin keys rotate
            namingo-admin contact create {contact} --registrar alpha --name Rotated --city Town --country DK --email c@example.net --reason test
        """)
        self.assert_working("rotate")

        self.lose_all_machines()
        self.one.expect(f"namingo-admin epp --host epp.example.net --as alpha --password-file /mnt/offline/alpha.password info --kind contact {contact}", 0, "Rotated")
        self.store_secrets()
        self.assert_working("second")

    def lose_all_machines(self) -> None:
        last = self.new_name("last")
        self.register(last)
        created = self.ask(f"domain show {last}")["created"]
        wait_for("True", lambda: str(self.is_archived(created)))
        self.replace_server()
        self.one.run(f"namingo-admin domain show {last}")
        self.wait_for_no_failure()

    def replace_server(self) -> None:
        self.replace_machines(1)
        self.play(ONE_SERVER, "Install")
        self.one.run("cp /mnt/offline/{server.tar.gz,recovery.keys} .")
        self.play(ONE_SERVER, "If the server is lost")

    def store_secrets(self) -> None:
        """The first day's `server.tar.gz` stays, and must do for every restore."""
        self.play(ONE_SERVER, "Store the secrets offline")
        self.one.run("mv ca.tar.gz /mnt/offline && if [ ! -e /mnt/offline/server.tar.gz ]; then mv server.tar.gz /mnt/offline; fi")

    @contextmanager
    def around(self, command: str) -> Iterator[None]:
        if "zone status" in command:
            self.start_secondary()
            self.one.wait_for("Next: wait until 2", command)
            yield
            self.world.delegate(["ns1", "secondary"], re.findall(r"example\. DS (.+)", self.output)[0])
        elif "registrar onboard" in command:
            yield
            self.keep_password()
        elif command == "namingo-admin doctor":
            yield
            self.wait_for_explained_warnings()
        elif "restore-hold resume" in command:
            # The service has started before the election, and no reader types that fast.
            self.one.wait_for(" leads", "namingo-admin cluster status")
            yield
        elif command == "namingo-admin zone config --install" and self.one.path("recovery.keys").exists():
            self.one.run("mv /var/lib/knot/keys /root/knot-keys")
            self.one.wait_for("which this machine lacks", command)
            self.one.run("test ! -e /etc/knot/knot.conf.old && rm -rf /var/lib/knot/keys && mv /root/knot-keys /var/lib/knot/keys")
            yield
        elif command.startswith("dig "):
            self.one.wait_for("ad; QUERY: 1, ANSWER: 2", command)
            yield
        else:
            yield

    def start_secondary(self) -> None:
        secondary = Machine(53).create()
        secondary.path("/etc/nsd/nsd.conf").write_text(self.one.run(f"cat dns/*{secondary.address}*.conf"))
        secondary.run("systemctl start nsd")
        secondary.wait_for("RRSIG", f"kdig @{secondary.address} +dnssec example SOA")

    def assert_working(self, step: str, cause: str | None = None) -> None:
        """A new name resolves at all addresses. `doctor` has no failure, or one of the check `cause`, with its remedy."""
        name = self.new_name(step)
        self.register(name)
        for address in self.one.addresses + Machine(53).addresses:
            self.world.resolver.wait_for("a.example.net", f"kdig @{address} {name} NS")
        self.world.resolver.wait_for(" ad;", "kdig +dnssec first.example SOA")

        for finding in self.findings("failure"):
            if finding["check"] == cause and finding["command"]:
                self.say(f"doctor: {finding['message']} {finding['command']}")
                self.one.run(finding["command"])
        self.wait_for_no_failure()

    def wait_for_no_failure(self) -> None:
        wait_for("[]", lambda: str(self.findings("failure")))

    def wait_for_explained_warnings(self) -> None:
        explained = explained_warnings()
        wait_for("[]", lambda: str([finding for finding in self.findings("warning", "unknown") if finding["check"] not in explained]))

    def is_archived(self, moment: str) -> bool:
        until = self.ask("backup verify --newest")["until"]
        return datetime.fromisoformat(until) >= datetime.fromisoformat(moment)

    @staticmethod
    def new_name(step: str) -> str:
        """A step may be repeated on the same registry."""
        return f"{step}-{int(time.time())}.example"
