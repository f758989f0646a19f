#!/usr/bin/python3 -Bu
"""Runs the services of packaging/compose/compose.yaml without a container engine: play_compose.py DIRECTORY-OF-THE-PROGRAMS

Each service has its own namespaces, no privileges, and a read-only root with this machine's /usr. Its PATH has only our programs
and those of the essential packages, as the base image does. Their network has no route out. User, environment, entry point, mount
points and the last step of the build come from packaging/Containerfile.

With `--image ROOT` instead of the programs, the root is that of a built image. It gets the mount points that an engine would add.
"""

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from compose_guide import TIMEOUT_S, Guide, publish, wait_for

# A release check must not pass by skipping.
IS_BUILT_IMAGE = sys.argv[1:2] == ["--image"]

try:
    import yaml
except ImportError:
    print("SKIPPED: python3-yaml is not installed; run tests/install")
    sys.exit(IS_BUILT_IMAGE)

PACKAGING = Path(__file__).resolve().parents[2] / "packaging"
IMAGE = (PACKAGING / "Containerfile").read_text(encoding="utf-8").replace("\\\n", "")


def read_services(packaging: Path) -> dict[str, Any]:
    text = (packaging / "compose/compose.yaml").read_text(encoding="utf-8")
    assert "$" not in text.replace("$$", ""), "Compose replaces a variable with a single $ before the container sees it"
    return yaml.safe_load(text.replace("$$", "$"))["services"]


SERVICES = read_services(PACKAGING)
PROGRAMS = ["namingo-node", "namingo-admin"]
ADDRESSES = {name: f"192.0.2.{number}" for number, name in enumerate(SERVICES, 1)}
NODES = [name for name in SERVICES if name != "authority"]
FS_GROUP = 2000
# When this script ends, the kernel ends all that it has started.
NEW_PROCESSES = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
# Like an engine's init process, it passes SIGTERM to its child and ends with the child's status. 0 means no time limit.
INIT = ["timeout", "--foreground", "0"]


def instruction(start: str) -> str:
    return re.findall(rf"^{start} (.*)$", IMAGE, re.MULTILINE)[0]


def shell(script: str) -> None:
    subprocess.run(["sh", "-ec", script], check=True)


def create_network() -> None:
    shell("mount -t tmpfs tmpfs /run; ip link add switch up type bridge")
    shell("ip link set lo up; ip address add 192.0.2.254/24 dev switch")
    for name, address in ADDRESSES.items():
        shell(f"""
            ip netns add {name}
            ip link add {name} up master switch type veth peer name eth0 netns {name}
            ip -n {name} address add {address}/24 dev eth0
            ip -n {name} link set eth0 up
            ip -n {name} link set lo up""")
        for mapping in SERVICES[name].get("ports", []):
            publish(mapping, address)


def essential_commands() -> list[Path]:
    """The commands that every Debian and Ubuntu has."""
    listed = subprocess.check_output(["dpkg-query", "--show", "--showformat=${Essential} ${binary:Package}\n"], text=True)
    packages = re.findall(r"^yes (.*)$", listed, re.MULTILINE)
    files = subprocess.check_output(["dpkg-query", "--listfiles", *packages], text=True)
    return [Path(file) for file in re.findall(r"^(?:/usr)?/s?bin/.+$", files, re.MULTILINE)]


def create_image() -> None:
    """The root has no list of users."""
    shell(f"""
        mkdir -p root/usr root/opt root/tmp
        touch root/opt/namingo-node root/opt/namingo-admin
        ln -s usr/bin usr/sbin usr/lib usr/lib64 root
        install -d {instruction("RUN install -d").replace(" /", " root/")}""")
    for name, file in {file.name: file for file in essential_commands()}.items():
        Path("root/opt", name).symlink_to(file)


def add_engine_files() -> None:
    shell("mkdir -p root/proc root/dev root/etc/namingo; touch root/etc/namingo/cluster.toml root/dev/null root/dev/urandom")
    # In a base image, these may be links that lead out of the root.
    shell("rm -f root/etc/hosts root/etc/host.conf root/etc/resolv.conf")
    Path("root/etc/hosts").write_text("".join(f"{address} {name}\n" for name, address in ADDRESSES.items()))
    Path("root/etc/host.conf").write_text("multi on\n")
    Path("root/etc/resolv.conf").write_text("nameserver 127.0.0.1\n")


def create_volumes() -> None:
    """Replaces any that exist. As with an engine, a new volume is a copy of its mount point."""
    shell("rm -rf volumes; mkdir volumes")
    mounts = [volume.split(":") for service in SERVICES.values() for volume in service["volumes"]]
    for source, target, *_ in mounts:
        if not source.startswith("."):
            shell(f"test -e volumes/{source} || cp -a root{target} volumes/{source}")


def mount_image(programs: Path) -> list[str]:
    script = ["mount --bind -o ro root root", "mount -t proc proc root/proc"]
    script += [f"mount --bind /dev/{device} root/dev/{device}" for device in ["null", "urandom"]]
    if IS_BUILT_IMAGE:
        return script
    script.append("mount --bind -o ro /usr root/usr")
    return script + [f"mount --bind {shlex.quote(str(programs / each))} root/opt/{each}" for each in PROGRAMS]


def as_user(user: list[str], variables: dict[str, str]) -> list[str]:
    """The words before a command that runs in the image."""
    environment = dict([instruction("ENV").split("=")], PATH="/usr/sbin:/usr/bin" if IS_BUILT_IMAGE else "/opt") | variables
    return ["setpriv", *user, "--bounding-set=-all", "--no-new-privs", "env", "-i", *map("=".join, environment.items())]


def build(programs: Path, user: list[str]) -> subprocess.CompletedProcess[str]:
    """Runs the steps of the Containerfile that follow the copy of the programs."""
    steps = re.findall(r"^RUN (.*)$", IMAGE.partition("\nCOPY ")[2], re.MULTILINE)
    script = mount_image(programs) + [shlex.join(["chroot", "root", *as_user(user, {}), "sh", "-c", step]) for step in steps]
    return subprocess.run([*NEW_PROCESSES, "sh", "-ec", "\n".join(script)], capture_output=True, text=True, check=False)


def check_build(programs: Path, user: list[str]) -> None:
    built = build(programs, user)
    assert built.returncode == 0, built.stderr

    sound = Path("/usr/bin/true").read_bytes()
    needs_newer_glibc = re.sub(rb"GLIBC_2\.\d\d", b"GLIBC_2.99", sound)
    # Bytes 18 and 19 of an ELF file name its processor.
    for_another_processor = sound[:18] + b"\xff\xff" + sound[20:]
    folder = Path("planted")
    folder.mkdir()
    for name in PROGRAMS:
        for content, reason in [(needs_newer_glibc, "GLIBC_2.99' not found"), (for_another_processor, "Exec format error")]:
            for each in PROGRAMS:
                shutil.copy("/usr/bin/true", folder / each)
            (folder / name).write_bytes(content)
            built = build(folder, user)
            expected = [reason, f"{name} can't start in this image, which has glibc 2.", "BASE_IMAGE"]
            assert built.returncode != 0 and all(text in built.stderr for text in expected), built


def check_build_paths() -> None:
    """Compose finds the programs and the Containerfile, both in a checkout and in a release's archive."""
    archive = Path("archive").resolve()
    archive.mkdir()
    subprocess.run([PACKAGING / "copy-container-files", archive], check=True)
    for packaging, programs in [(PACKAGING, "target/release"), (archive / "packaging", "bin")]:
        for name, service in read_services(packaging).items():
            assert service | {"build": None} == SERVICES[name] | {"build": None}
            context = Path(os.path.normpath(packaging / "compose" / service["build"]["context"]))
            assert context == packaging.parent / programs, context
            assert Path(os.path.normpath(context / service["build"]["dockerfile"])).samefile(packaging / "Containerfile")
            assert service["build"]["args"] == [instruction("ARG").split("=")[0]] == [instruction("FROM").strip("${}")]
            sources = [volume.split(":")[0] for volume in service["volumes"]]
            assert all((packaging / "compose" / source).is_file() for source in sources if source.startswith("."))


class Container:
    def __init__(
        self, name: str, programs: Path, user: list[str], more_volumes: list[str], *, has_init: bool = True, stdout: int | None = None
    ) -> None:
        """Without `has_init`, the command is process 1 whatever the file says, as in Kubernetes."""
        service = SERVICES[name]
        assert service["read_only"] and service["cap_drop"] == ["ALL"]
        self.name = name
        self.user = as_user(user, service.get("environment", {}))

        script = mount_image(programs) + [f"mount -t tmpfs tmpfs root{path}" for path in service["tmpfs"]]
        for source, target, *options in (volume.split(":") for volume in service["volumes"] + more_volumes):
            path = PACKAGING / "compose" / source if source.startswith(".") else Path("volumes", source)
            script.append(shlex.join(["mount", "--bind", "-o", *(options or ["rw"]), str(path), f"root{target}"]))
        command = service.get("entrypoint", json.loads(instruction("ENTRYPOINT"))) + service["command"]
        init = INIT if has_init and service.get("init") else []
        script.append(shlex.join(["exec", "chroot", "root", *self.user, *init, *command]))

        network = ["nsenter", f"--net=/run/netns/{name}"]
        self.process = subprocess.Popen([*network, *NEW_PROCESSES, "sh", "-ec", "\n".join(script)], stdout=stdout)

    def pid(self) -> str:
        assert self.process.poll() is None, f"{self.name} has ended"
        return subprocess.run(["pgrep", "--parent", str(self.process.pid)], capture_output=True, text=True, check=False).stdout.strip()

    def enter(self) -> list[str]:
        """The words before a command that runs in the container."""
        return ["nsenter", "--target", self.pid(), "--mount", "--net", "--pid", "--root", "--wd", *self.user]

    def execute(self, command: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run([*self.enter(), "sh", "-ec", command], input=stdin, capture_output=True, text=True, check=False)

    def run(self, command: str, stdin: str = "") -> str:
        done = self.execute(command, stdin)
        assert done.returncode == 0, f"{self.name}: {command}\n{done.stdout}{done.stderr}"
        return done.stdout

    def get(self, port: int, path: str) -> bool:
        """Whether HTTP answers with success."""
        assert self.process.poll() is None, f"{self.name} has ended"
        curl = ["curl", "--silent", "--fail", "--noproxy", "*", "--max-time", "5", f"http://127.0.0.1:{port}{path}"]
        return subprocess.run(["nsenter", f"--net=/run/netns/{self.name}", *curl], capture_output=True, check=False).returncode == 0

    def has_health(self, status: int, reason: str) -> bool:
        """Runs the service's health check. An engine takes status 0 as healthy and 1 as unhealthy, and keeps the output."""
        kind, *command = SERVICES[self.name]["healthcheck"]["test"]
        assert kind == "CMD"
        done = self.execute(shlex.join(command))
        assert done.returncode in (0, 1), f"{self.name}: the health check can't run\n{done.stderr}"
        return done.returncode == status and reason in done.stdout + done.stderr

    def is_healthy(self) -> bool:
        return self.has_health(0, "")

    def is_unhealthy(self, reason: str) -> bool:
        return self.has_health(1, reason)

    def stop(self, status: int = 0) -> None:
        os.kill(int(self.pid()), signal.SIGTERM)
        assert self.process.wait(TIMEOUT_S) == status, f"{self.name} did not stop cleanly"

    def restart(self) -> None:
        self.stop()
        self.process = subprocess.Popen(self.process.args)
        wait_for(f"{self.name} is healthy again", lambda: self.get(7090, "/readyz") and self.is_healthy())


def up(programs: Path, user: list[str], more_volumes: dict[str, list[str]], *, has_init: bool) -> list[Container]:
    """Like `docker compose up`. Returns the nodes once they are ready and healthy."""
    authority = Container("authority", programs, user, [], has_init=has_init)
    nodes = [Container(name, programs, user, more_volumes.get(name, []), has_init=has_init) for name in NODES]
    wait_for("all nodes are ready", lambda: all(node.get(7090, "/readyz") for node in nodes))
    assert authority.process.wait(TIMEOUT_S) == 0
    wait_for("all nodes are healthy", lambda: all(node.is_healthy() for node in nodes))
    return nodes


def check_health_without_a_leader(nodes: list[Container]) -> None:
    """Stops all nodes."""
    voter, *other_voters, edge = nodes
    edge.run("namingo-admin cluster drain 4 --force")
    wait_for("the drained edge is unhealthy", lambda: edge.is_unhealthy("drained"))
    edge.run("namingo-admin cluster undrain 4")
    wait_for("the edge is healthy again", edge.is_healthy)

    for node in other_voters:
        node.stop()
    wait_for("the last voter is unhealthy", lambda: voter.is_unhealthy("no leader"))
    # Its exit status is released, and doesn't depend on a leader.
    voter.run("namingo-admin cluster status")
    wait_for("the edge misses the leader", lambda: not edge.get(7090, "/readyz"))
    assert edge.is_healthy() and edge.get(7080, "/help")
    edge.stop()
    voter.stop()


def check_each_address_of_a_node(guide: Guide) -> None:
    """Node 2 gets two more addresses: one without its services, and one of a family on which it doesn't listen."""
    hosts = Path("root/etc/hosts")
    before = hosts.read_text()
    hosts.write_text(f"{before}{ADDRESSES['authority']} node-2\n2001:db8::2 node-2\n")
    found = guide.open_findings()
    hosts.write_text(before)
    assert found.get("addresses:node-2/epp") == f"The epp port of node 2 does not work at {ADDRESSES['authority']}:7700.", found
    assert "ports:node-2/epp" not in found and "addresses:ipv6" not in found, found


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
    """`programs` is their directory, or the root of the built image that has them."""
    create_network()
    if IS_BUILT_IMAGE:
        shell(f"mkdir root; mount --bind {shlex.quote(str(programs))} root")
    else:
        create_image()
    add_engine_files()
    create_volumes()
    expected = [(1, "voter"), (2, "voter"), (3, "voter"), (4, "edge")]

    uid, gid = instruction("USER").split(":")
    user = [f"--reuid={uid}", f"--regid={gid}", "--clear-groups"]

    check_build_paths()
    if not IS_BUILT_IMAGE:
        print("== the build refuses programs that can't start")
        check_build(programs, user)

    print("== a node is stopped while it waits for its token")
    for has_init in [True, False]:
        early = Container("node-1", programs, user, [], has_init=has_init, stdout=subprocess.PIPE)
        assert early.process.stdout.readline().startswith(b"Waiting for ")
        assert early.is_unhealthy("Connection refused")
        early.stop()

    print("== the authority, whose shell has no signal handler, is stopped while it waits for a node")
    authority = Container("authority", programs, user, [])
    wait_for("node 1 is invited", Path("volumes/token-1/node-1.token").exists)
    authority.stop(128 + signal.SIGTERM)
    create_volumes()

    print("== the first start")
    nodes = up(programs, user, {}, has_init=True)
    for node in nodes:
        assert node.run("ls -A /var/lib/namingo-tokens").split() == [f"{node.name}.token"]
    wait_for("node 1 knows all members", lambda: members(nodes[0]) == expected)
    wait_for("the registry is set up", lambda: '"active"' in nodes[1].execute("namingo-admin keys list --json").stdout)
    assert "Read-only file system" in nodes[0].execute("touch /var/file").stderr
    assert not Path("volumes/node-4/node-4/keys").exists()
    if IS_BUILT_IMAGE:
        # Escrow needs it, and it refuses a user without a name.
        nodes[0].run("ssh -V")
    else:
        assert nodes[0].execute("curl --version").returncode == 127

    print("== the guide, with the files of a release's archive")
    guide = Guide(nodes, Path("archive/packaging/compose"))
    guide.follow(nodes_to_change=NODES if IS_BUILT_IMAGE else ["node-4"])
    check_each_address_of_a_node(guide)

    print("== without a leader, a voter is unhealthy and the edge is healthy")
    check_health_without_a_leader(nodes)

    print("== another user, who may use the volumes through a further group; the tokens and the init process are gone")
    nodes = up(programs, ["--reuid=4711", "--regid=4711", f"--groups={FS_GROUP}"], imitate_kubernetes(), has_init=False)
    assert members(nodes[0]) == expected
    assert "example" in nodes[2].run("namingo-admin tld list")
    wait_for("the edge serves RDAP", lambda: nodes[3].get(7080, "/help"))
    nodes[0].run("namingo-admin keys export /tmp/from-secret.keys")
    assert nodes[0].run("tail -n 3 /tmp/from-secret.keys") in guide.keys.read_text()
    nodes[0].run("umask 077; cat > /tmp/recovery.keys", guide.keys.read_text())
    wait_for("a backup is made", lambda: nodes[0].execute("namingo-admin backup create").returncode == 0)
    nodes[0].run("namingo-admin backup verify --keys /tmp/recovery.keys")


def main() -> None:
    if os.getpid() == 1:
        os.umask(0o022)
        # The PATH of the caller may lack chroot.
        os.environ["PATH"] = "/usr/bin:/usr/sbin"
        programs = Path(sys.argv[-2]).resolve()
        os.chdir(sys.argv[-1])
        play(programs)
    elif os.getuid() != 0 or subprocess.run([*NEW_PROCESSES, "--net", "true"], check=False).returncode != 0:
        print("SKIPPED: only root can make the namespaces in which the Compose file is played")
        sys.exit(IS_BUILT_IMAGE)
    else:
        with tempfile.TemporaryDirectory() as directory:
            subprocess.run([*NEW_PROCESSES, "--net", *sys.argv, directory], check=True)


if __name__ == "__main__":
    main()
