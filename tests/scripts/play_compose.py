#!/usr/bin/python3 -Bu
"""Runs the services of packaging/compose/compose.yaml without a container engine: play.py DIRECTORY-OF-THE-PROGRAMS

Each service is process 1 of its own namespaces, without privileges, on a read-only root with this machine's /usr. Their network
has no route out. User, environment, entry point and mount points come from packaging/Containerfile.
"""

import json
import os
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

try:
    import yaml
except ImportError:
    print("SKIPPED: python3-yaml is not installed; run tests/install")
    sys.exit()

PACKAGING = Path(__file__).resolve().parents[2] / "packaging"
IMAGE = (PACKAGING / "Containerfile").read_text(encoding="utf-8").replace("\\\n", "")
SERVICES = yaml.safe_load((PACKAGING / "compose/compose.yaml").read_text(encoding="utf-8").replace("$$", "$"))["services"]
ADDRESSES = {name: f"192.0.2.{number}" for number, name in enumerate(SERVICES, 1)}
NODES = [name for name in SERVICES if name != "authority"]
FS_GROUP = 2000
TIMEOUT_S = 150
# When this script ends, the kernel ends all that it has started.
NEW_PROCESSES = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]


def instruction(start: str) -> str:
    return re.findall(rf"^{start} (.*)$", IMAGE, re.MULTILINE)[0]


def shell(script: str) -> None:
    subprocess.run(["sh", "-ec", script], check=True)


def wait_for(what: str, condition: Callable[[], bool]) -> None:
    until = time.monotonic() + TIMEOUT_S
    while not condition():
        assert time.monotonic() < until, f"waited in vain for this: {what}"
        time.sleep(0.2)


def create_network() -> None:
    shell("mount -t tmpfs tmpfs /run; ip link add switch up type bridge")
    for name, address in ADDRESSES.items():
        shell(f"""
            ip netns add {name}
            ip link add {name} up master switch type veth peer name eth0 netns {name}
            ip -n {name} address add {address}/24 dev eth0
            ip -n {name} link set eth0 up
            ip -n {name} link set lo up""")


def create_image_and_volumes() -> None:
    """The root has no list of users. As with an engine, a new volume is a copy of its mount point."""
    shell(f"""
        mkdir -p volumes root/usr root/opt root/proc root/dev root/tmp root/etc/namingo
        touch root/etc/namingo/cluster.toml root/opt/namingo-node root/opt/namingo-admin root/dev/null root/dev/urandom
        ln -s usr/bin usr/sbin usr/lib usr/lib64 root
        install -d {instruction("RUN install -d").replace(" /", " root/")}""")
    Path("root/etc/hosts").write_text("".join(f"{address} {name}\n" for name, address in ADDRESSES.items()))
    mounts = [volume.split(":") for service in SERVICES.values() for volume in service["volumes"]]
    for source, target, *_ in mounts:
        if not source.startswith("."):
            shell(f"test -e volumes/{source} || cp -a root{target} volumes/{source}")


class Container:
    def __init__(self, name: str, programs: Path, user: list[str], more_volumes: list[str], stdout: int | None = None) -> None:
        service = SERVICES[name]
        assert service["read_only"] and service["cap_drop"] == ["ALL"]
        self.name = name
        self.user = ["setpriv", *user, "--bounding-set=-all", "--no-new-privs"]
        self.environment = dict([instruction("ENV").split("=")], PATH="/opt:/usr/bin:/usr/sbin") | service.get("environment", {})

        script = ["mount --bind -o ro root root", "mount --bind -o ro /usr root/usr", "mount -t proc proc root/proc"]
        script += [f"mount --bind /dev/{device} root/dev/{device}" for device in ["null", "urandom"]]
        script += [f"mount --bind {shlex.quote(str(programs / each))} root/opt/{each}" for each in ["namingo-node", "namingo-admin"]]
        script += [f"mount -t tmpfs tmpfs root{path}" for path in service["tmpfs"]]
        for source, target, *options in (volume.split(":") for volume in service["volumes"] + more_volumes):
            path = PACKAGING / "compose" / source if source.startswith(".") else Path("volumes", source)
            script.append(shlex.join(["mount", "--bind", "-o", *(options or ["rw"]), str(path), f"root{target}"]))
        command = service.get("entrypoint", json.loads(instruction("ENTRYPOINT"))) + service["command"]
        script.append(shlex.join(["exec", "chroot", "root", *self.user, *command]))

        network = ["nsenter", f"--net=/run/netns/{name}"]
        self.process = subprocess.Popen([*network, *NEW_PROCESSES, "sh", "-ec", "\n".join(script)], env=self.environment, stdout=stdout)

    def pid(self) -> str:
        assert self.process.poll() is None, f"{self.name} has ended"
        return subprocess.run(["pgrep", "--parent", str(self.process.pid)], capture_output=True, text=True, check=False).stdout.strip()

    def execute(self, command: str) -> subprocess.CompletedProcess[str]:
        enter = ["nsenter", "--target", self.pid(), "--mount", "--net", "--pid", "--root", "--wd"]
        return subprocess.run([*enter, *self.user, "sh", "-ec", command], env=self.environment, capture_output=True, text=True, check=False)

    def run(self, command: str) -> str:
        done = self.execute(command)
        assert done.returncode == 0, f"{self.name}: {command}\n{done.stdout}{done.stderr}"
        return done.stdout

    def get(self, port: int, path: str) -> bool:
        """Whether HTTP answers with success."""
        assert self.process.poll() is None, f"{self.name} has ended"
        curl = ["curl", "--silent", "--fail", "--noproxy", "*", "--max-time", "5", f"http://127.0.0.1:{port}{path}"]
        return subprocess.run(["nsenter", f"--net=/run/netns/{self.name}", *curl], capture_output=True, check=False).returncode == 0

    def stop(self) -> None:
        os.kill(int(self.pid()), signal.SIGTERM)
        assert self.process.wait(TIMEOUT_S) == 0, f"{self.name} did not stop cleanly"


def up(programs: Path, user: list[str], more_volumes: dict[str, list[str]]) -> list[Container]:
    """Like `docker compose up`. Returns the nodes once they are ready."""
    authority = Container("authority", programs, user, [])
    nodes = [Container(name, programs, user, more_volumes.get(name, [])) for name in NODES]
    wait_for("all nodes are ready", lambda: all(node.get(7090, "/readyz") for node in nodes))
    assert authority.process.wait(TIMEOUT_S) == 0
    for node in nodes:
        node.run(shlex.join(SERVICES[node.name]["healthcheck"]["test"][1:]))
    return nodes


def members(node: Container) -> list[tuple[int, str]]:
    status = json.loads(node.run("namingo-admin cluster status --json"))
    return [(member["id"], member["role"]) for member in status["members"]]


def imitate_kubernetes() -> dict[str, list[str]]:
    """Does what `fsGroup` does, and turns the keys of node 1 into a secret. Returns that mount."""
    shell(f"""
        cd volumes
        rm token-*/*.token
        chgrp -R {FS_GROUP} .
        chmod -R g+rwX .
        find . -type d -exec chmod g+s {{}} +
        mkdir -m 700 node-1/lost+found

        mkdir -p secret/..2027_01_10
        install -m 440 -g {FS_GROUP} node-1/node-1/keys/epoch-1.key secret/..2027_01_10
        rm node-1/node-1/keys/epoch-1.key
        ln -s ..2027_01_10 secret/..data
        ln -s ..data/epoch-1.key secret""")
    return {"node-1": ["secret:/var/lib/namingo/node-1/keys:ro"]}


def play(programs: Path) -> None:
    create_network()
    create_image_and_volumes()
    expected = [(1, "voter"), (2, "voter"), (3, "voter"), (4, "edge")]

    uid, gid = instruction("USER").split(":")
    user = [f"--reuid={uid}", f"--regid={gid}", "--clear-groups"]

    print("== a node is stopped while it waits for its token")
    early = Container("node-1", programs, user, [], subprocess.PIPE)
    assert early.process.stdout.readline().startswith(b"Waiting for ")
    early.stop()

    print("== the first start")
    nodes = up(programs, user, {})
    for node in nodes:
        assert node.run("ls -A /var/lib/namingo-tokens").split() == [f"{node.name}.token"]
    wait_for("node 1 knows all members", lambda: members(nodes[0]) == expected)
    wait_for("the registry is set up", lambda: '"active"' in nodes[1].execute("namingo-admin keys list --json").stdout)
    assert "Read-only file system" in nodes[0].execute("touch /var/file").stderr
    nodes[1].run("namingo-admin tld create example --minimum-data")
    assert not Path("volumes/node-4/node-4/keys").exists()
    for node in reversed(nodes):
        node.stop()

    print("== another user, who may use the volumes through a further group; the tokens are gone")
    nodes = up(programs, ["--reuid=4711", "--regid=4711", f"--groups={FS_GROUP}"], imitate_kubernetes())
    assert members(nodes[0]) == expected
    assert "example" in nodes[2].run("namingo-admin tld list")
    wait_for("the edge serves RDAP", lambda: nodes[3].get(7080, "/help"))
    nodes[0].run("namingo-admin keys export /tmp/namingo.keys")
    wait_for("a backup is made", lambda: nodes[0].execute("namingo-admin backup create").returncode == 0)
    nodes[0].run("namingo-admin backup verify --keys /tmp/namingo.keys")


def main() -> None:
    if os.getpid() == 1:
        os.umask(0o022)
        programs = Path(sys.argv[1]).resolve()
        os.chdir(sys.argv[2])
        play(programs)
    elif os.getuid() != 0 or subprocess.run([*NEW_PROCESSES, "--net", "true"], check=False).returncode != 0:
        print("SKIPPED: only root can make the namespaces in which the Compose file is played")
    else:
        with tempfile.TemporaryDirectory() as directory:
            subprocess.run([*NEW_PROCESSES, "--net", *sys.argv, directory], check=True)


if __name__ == "__main__":
    main()
