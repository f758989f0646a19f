"""Machines with their own Debian and systemd, in systemd-nspawn. `packaging/try` makes their image."""

import shutil
import subprocess
import time
from pathlib import Path

from machines import RESOLVER, Machine, start, wait_for

ADDRESS_DELAY_S = 4


class BootedMachine(Machine):
    def __init__(self, number: int, work: Path, image: Path, package: Path) -> None:
        super().__init__(number)
        self.work = work
        self.image = image
        self.package = package

    def start_system(self) -> None:
        # The last machine's disk may still be mounted for a moment.
        disk = self.work / f"disks/{self.number}-{time.time_ns()}"
        for name in ["changes", "work", "root"]:
            (disk / name).mkdir(parents=True)
        (self.folder / "disk").symlink_to(disk)
        # A kept machine may reboot in a later call, which names another suite.
        (disk / "image").symlink_to(self.image)
        self.boot()
        self.wait_for_boot()

        self.run("""
            systemctl mask --quiet --now apt-daily.timer apt-daily-upgrade.timer
            cat /mnt/roots.pem >>/etc/ssl/certs/ca-certificates.crt
            install -m 600 /mnt/ssh-key /etc/ssh/ssh_host_ed25519_key
            cp /mnt/ssh-key.pub /etc/ssh/ssh_host_ed25519_key.pub
            systemctl restart ssh

            mkdir -p /etc/unbound/unbound.conf.d /var/lib/unbound
            grep -m 1 DS /mnt/root.ds >/var/lib/unbound/root.key
            echo ROOT_TRUST_ANCHOR_UPDATE=false >/etc/default/unbound
        """)
        self.path("/etc/unbound/unbound.conf.d/test-root.conf").write_text(RESOLVER.format(address="127.0.0.1"))

    def boot(self) -> None:
        disk = (self.folder / "disk").resolve()
        cgroup = f"{(self.work / 'cgroup').read_text().strip()}/{time.time_ns()}"
        nspawn = start(f"""
            exec >>'{disk}/boot.log' 2>&1
            for hierarchy in /sys/fs/cgroup{{,/systemd,/unified}}; do
                [ -e $hierarchy/cgroup.procs ] || continue
                mkdir -p $hierarchy/{cgroup}
                echo $$ >$hierarchy/{cgroup}/cgroup.procs
            done
            mount -t overlay -o 'lowerdir={disk}/image,upperdir={disk}/changes,workdir={disk}/work,volatile' none '{disk}/root'
            exec systemd-nspawn --quiet --directory '{disk}/root' --machine server{self.number} --boot --register=no --keep-unit \\
                --console=pipe --resolv-conf=off --link-journal=no --bind /mnt --network-namespace-path={self.folder}/network
        """, ("unshare", "--mount"))

        def find_systemd() -> str:
            assert nspawn.poll() is None, (disk / "boot.log").read_text()
            return subprocess.run(["ps", "-o", "pid=,comm=", "--ppid", str(nspawn.pid)], capture_output=True, text=True, check=False).stdout

        (self.folder / "pid").write_text(wait_for(" systemd\n", find_systemd).split()[0])
        self.wait_for("Version=", "systemctl show --property Version")

    def wait_for_boot(self) -> None:
        state = self.run("systemctl is-system-running --wait", None)
        assert state == "running\n", state + self.run("systemctl --failed")

    def reboot_with_late_address(self) -> None:
        """The mount of the backups is gone afterwards."""
        disk = (self.folder / "disk").resolve()
        systemd = Path(f"/proc/{self.pid}")
        self.run("systemctl poweroff", None)
        wait_for("False", lambda: str(systemd.exists()))
        # A volatile overlay refuses a second mount, since a crash of the host could have damaged it.
        shutil.rmtree(disk / "work/work/incompat")

        self.configure_network("address flush dev eth0 scope global")
        self.boot()
        self.wait_for("namingo-node", "journalctl --boot --unit namingo")
        time.sleep(ADDRESS_DELAY_S)
        self.add_addresses()

    def destroy(self) -> None:
        disk = (self.folder / "disk").resolve()
        super().destroy()
        shutil.rmtree(disk, ignore_errors=True)

    def install(self, command: str) -> None:
        if "namingo_" in command:
            self.bring(self.package)
            # As with NFS, the user's ID is the same on all machines.
            if owner := Path("/mnt/backup").stat().st_uid:
                # On Debian 13, another group has that number.
                self.run("addgroup --quiet --system namingo")
                self.run(f"adduser --quiet --system --ingroup namingo --uid {owner} --home /var/lib/namingo namingo")
        self.run(f"DEBIAN_FRONTEND=noninteractive {command}")

    def bring(self, package: Path) -> None:
        self.run("rm -f namingo_*.deb")
        shutil.copy(package, self.path("."))

    def logs(self) -> str:
        return self.run("for unit in namingo knot named nsd unbound; do journalctl --quiet --lines 15 --unit $unit; done | cut -c -300", None)

    def enter(self) -> tuple[str, ...]:
        namespaces = ("--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup")
        return ("nsenter", "--target", str(self.pid), *namespaces, "env", "-u", "SSL_CERT_FILE", "PATH=/usr/local/bin:/usr/sbin:/usr/bin")
