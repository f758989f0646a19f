"""Machines made of namespaces. Each has its own IPv4 and IPv6 address, /etc, /run, /var/lib, /var/log and /root; all share /mnt.

What a later run needs to find a machine again is in /mnt/NUMBER.
"""

import contextlib
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Self

HERE = Path(__file__).resolve().parent
TIMEOUT_S = 240
# The numbers of the machines that the tutorials make edges.
EDGES = [4, 5]
ENVIRONMENT = {"PATH": "/mnt/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "LANG": "C.UTF-8", "SSL_CERT_FILE": "/mnt/roots.pem"}
# Nothing stays in the cache for long, so that every change is put to the test.
RESOLVER = """
server:
    interface: {address}
    access-control: 192.0.2.0/24 allow
    root-hints: /mnt/root.hints
    cache-max-ttl: 2
    cache-max-negative-ttl: 2
    infra-host-ttl: 5
    val-log-level: 2
"""
RESOLVER_WITHOUT_PACKAGE = """
    username: ""
    use-syslog: no
    trust-anchor-file: /mnt/root.ds
"""


def start(script: str, prefix: tuple[str, ...] = ()) -> subprocess.Popen[str]:
    command = [*prefix, "bash", "-euo", "pipefail", "-c", script]
    return subprocess.Popen(
        command, env=ENVIRONMENT, text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True
    )


def finish(process: subprocess.Popen[str], status: int | None = 0) -> str:
    """Returns all output. With the status None, any will do."""
    output = process.communicate(timeout=TIMEOUT_S)[0]
    assert status in (None, process.returncode), f"{process.args[-1]}\nended with {process.returncode}:\n{output}"
    return output


def wait_for(text: str, read: Callable[[], str]) -> str:
    began = time.monotonic()
    while text not in (output := read()):
        waited = time.monotonic() - began
        assert waited < TIMEOUT_S / 2, f"still no {text!r} in:\n{output}"
        # A short wait ends promptly, and a long one costs little, even if each check runs `doctor`.
        time.sleep(min(max(0.3, waited / 8), 2))
    return output


def create_network() -> None:
    """The network has no route to anywhere else."""
    finish(start("""
        mount -t tmpfs -o mode=755 none /mnt
        mount -t tmpfs -o mode=755 none /run
        # libfaketime leaves files here, named by process id.
        mount -t tmpfs none /dev/shm
        mkdir /mnt/bin /mnt/backup /mnt/offline
        ip link set lo up
        ip link add name switch type bridge mcast_snooping 0
        ip address add 192.0.2.254/24 dev switch
        ip address add 2001:db8::254/64 dev switch nodad
        ip link set switch up
        ssh-keygen -q -t ed25519 -N '' -f /mnt/ssh-key
    """))
    shutil.copy(HERE / "systemctl", "/mnt/bin")


def provide_programs(programs: list[str]) -> None:
    """Stands in for the package's files."""
    for program in programs:
        target = Path("/mnt/bin") / Path(program).name
        target.touch()
        subprocess.run(["mount", "--bind", program, target], check=True)
    for name in ["namingo.service", "postinst"]:
        shutil.copy(HERE.parent.parent / "packaging" / name, "/mnt")


class Machine:
    """Runs the host's programs. The installation of packages and systemd have stand-ins."""

    def __init__(self, number: int) -> None:
        self.number = number
        self.address = f"192.0.2.{number}"
        self.ipv6_address = f"2001:db8::{number}"
        self.addresses = [self.address, self.ipv6_address]
        self.folder = Path(f"/mnt/{number}")

    @property
    def pid(self) -> int:
        """The process in whose namespaces commands run."""
        return int((self.folder / "pid").read_text())

    def exists(self) -> bool:
        return self.folder.exists()

    def create(self) -> Self:
        """Replaces the machine of this number with an empty one."""
        self.destroy()
        self.folder.mkdir()
        holder = start("echo && exec sleep infinity", ("unshare", "--net", "--mount"))
        assert holder.stdout.readline() == "\n"
        (self.folder / "network").symlink_to(f"/proc/{holder.pid}/ns/net")
        (self.folder / "pid").write_text(str(holder.pid))
        # The neighbours remember the hardware address of the machine that this one replaces.
        finish(start(f"""
            ip link add name port{self.number} type veth peer name eth0 address 02:00:00:00:00:{self.number:02x} netns {holder.pid}
            ip link set port{self.number} master switch up
        """))
        self.configure_network("link set lo up", "link set eth0 up")
        self.add_addresses()

        self.start_system()
        self.run("""
            rm -f /etc/resolv.conf /etc/hosts
            echo nameserver 192.0.2.102 >/etc/resolv.conf
            echo "127.0.0.1 localhost $HOSTNAME" >/etc/hosts

            mkdir -p /root/.ssh
            cp /mnt/ssh-key /root/.ssh/id_ed25519
            cp /mnt/ssh-key.pub /root/.ssh/authorized_keys
            echo "* $(cat /mnt/ssh-key.pub)" >/root/.ssh/known_hosts
            usermod -p '*' root
        """)
        return self

    def start_system(self) -> None:
        self.run(f"""
            mkdir {self.folder}/{{etc,work}}
            mount -t overlay -o lowerdir=/etc,upperdir={self.folder}/etc,workdir={self.folder}/work none /etc
            for folder in /run /var/lib /var/log /root; do mount -t tmpfs -o mode=755 none $folder; done
            install -d -g knot -m 770 /var/lib/knot
            install -d -o nsd -g nsd /var/lib/nsd
            mkdir /run/sshd
            /usr/sbin/sshd -f /dev/null -h /mnt/ssh-key -o 'Subsystem sftp internal-sftp' -o 'KexAlgorithms curve25519-sha256'
        """)

    def destroy(self) -> None:
        """Kills every process in the machine's network."""
        if not self.exists():
            return
        network = (self.folder / "network").stat().st_ino
        finish(start(f"ip link delete port{self.number}"))
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if (process / "ns/net").stat().st_ino == network:
                    os.kill(int(process.name), signal.SIGKILL)
        shutil.rmtree(self.folder)

    def configure_network(self, *commands: str) -> None:
        finish(start("\n".join(f"ip {command}" for command in commands), ("nsenter", f"--net={self.folder}/network")))

    def add_addresses(self) -> None:
        self.configure_network(f"address add {self.address}/24 dev eth0", f"address add {self.ipv6_address}/64 dev eth0 nodad")

    def install(self, command: str) -> None:
        """Does what this `apt install` would."""
        if "namingo_" in command:
            self.run("mkdir -p /etc/namingo && sh /mnt/postinst configure && mkdir -p /run/systemd/system")
        if "unbound" in command:
            self.path("/etc/unbound/unbound.conf").write_text(RESOLVER.format(address="127.0.0.1") + RESOLVER_WITHOUT_PACKAGE)
            self.run("systemctl start unbound")

    def mount_backups(self) -> None:
        self.run("mkdir -p /var/lib/namingo/backup && mount --bind /mnt/backup /var/lib/namingo/backup")

    def logs(self) -> str:
        return self.run("tail -n 12 /var/log/*.log | cut -c -300", None)

    def path(self, name: str) -> Path:
        return Path(f"/proc/{self.pid}/root{Path('/root') / name}")

    def enter(self) -> tuple[str, ...]:
        return ("nsenter", "--target", str(self.pid), "--net", "--mount")

    def start(self, script: str) -> subprocess.Popen[str]:
        return start(f"cd /root\n{script}", self.enter())

    def run(self, script: str, status: int | None = 0) -> str:
        return finish(self.start(script), status)

    def expect(self, script: str, status: int, *texts: str) -> str:
        output = self.run(script, status)
        assert all(text in output for text in texts), f"{script}\nlacks one of {texts}:\n{output}"
        return output

    def wait_for(self, text: str, script: str) -> str:
        return wait_for(text, lambda: self.run(script, None))

    def serve(self, command: str) -> subprocess.Popen[str]:
        return self.start(f"exec {command} >>/var/log/{command.split()[0]}.log 2>&1")
