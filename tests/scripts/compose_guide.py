"""Runs the commands of docs/how-to/containers.md as printed, and checks their results. play_compose.py has the containers.

This process's network is the host. `docker compose exec` enters a container's namespaces, and threads forward the published TCP ports.
"""

import contextlib
import html
import json
import os
import re
import shlex
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from play_compose import Container

PAGE = (Path(__file__).resolve().parents[2] / "docs/how-to/containers.md").read_text(encoding="utf-8")
SECTIONS = dict(section.split("\n", 1) for section in PAGE.split("\n## ")[1:])
TIMEOUT_S = 150
# The real command allocates a terminal unless it gets -T, and a terminal changes the bytes of a file.
DOCKER = """
docker() {
    test "$1 $2" = "compose exec" || return 64
    shift 2
    if [ "$1" = -T ]; then shift; elif [ -f /dev/stdin ] || [ -f /dev/stdout ]; then echo "-T is missing" >&2; return 64; fi
    "enter-$1" "${@:2}"
}
"""


def wait_for(what: str, condition: Callable[[], bool]) -> None:
    until = time.monotonic() + TIMEOUT_S
    while not condition():
        assert time.monotonic() < until, f"waited in vain for this: {what}"
        time.sleep(0.2)


def commands(heading: str) -> list[str]:
    return re.findall(r"^ {4}(\S.*)$", re.sub(r"\\\n *", "", SECTIONS[heading]), re.MULTILINE)


def publish(mapping: str, container_address: str) -> None:
    """Imitates an entry of `ports`."""
    host, host_port, port = mapping.split(":")
    assert host == "127.0.0.1", f"{mapping} is open to other machines"
    if port.endswith("/udp"):
        return
    listener = socket.create_server((host, int(host_port)))

    def copy(source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)

    def serve() -> None:
        while True:
            client, _ = listener.accept()
            try:
                server = socket.create_connection((container_address, int(port)))
            except OSError:
                client.close()
                continue
            for ends in [(client, server), (server, client)]:
                threading.Thread(target=copy, args=ends, daemon=True).start()

    threading.Thread(target=serve, daemon=True).start()


class Guide:
    def __init__(self, nodes: list["Container"], compose_dir: Path) -> None:
        self.nodes = {node.name: node for node in nodes}
        self.compose_dir = compose_dir
        self.home = Path("home").resolve()
        self.home.mkdir()
        self.keys = self.home / "recovery.keys"

    def execute(self, command: str) -> subprocess.CompletedProcess[str]:
        functions = [f'enter-{name}() {{ {shlex.join(node.enter())} "$@"; }}' for name, node in self.nodes.items() if name in command]
        return subprocess.run(
            ["bash", "-ec", "\n".join([DOCKER, *functions, command])],
            cwd=self.compose_dir, env={"PATH": os.environ["PATH"], "HOME": str(self.home)},
            input="", capture_output=True, text=True, timeout=TIMEOUT_S, check=False,
        )

    def run(self, command: str) -> str:
        print(f"$ {command}")
        if restart := re.fullmatch(r"docker compose restart (\S+)", command):
            self.nodes[restart[1]].restart()
            return ""
        done = self.execute(command)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def browse(self, url: str, **form: str) -> str:
        curl = ["curl", "--silent", "--show-error", "--fail", "--insecure", "--header", "Sec-Fetch-Site: same-origin"]
        curl += ["--cookie", str(self.home / "cookies"), "--cookie-jar", str(self.home / "cookies")]
        for name, value in form.items():
            curl += ["--data-urlencode", f"{name}={value}"]
        done = self.execute(shlex.join([*curl, url]))
        assert done.returncode == 0, f"{url}: {done.stderr}"
        return done.stdout

    def follow(self, nodes_to_change: list[str]) -> None:
        """The caller has done the work of `docker compose up`."""
        *start, status = commands("Start the cluster")
        assert start == ["cd packaging/compose", "docker compose up --build --detach", "docker compose ps"], start
        self.run(status)
        self.take_recovery_key()
        self.register_a_name()
        self.transfer_the_zone()
        self.sign_in()
        self.change_a_setting(nodes_to_change)
        self.check_findings(has_forgotten_nodes=len(nodes_to_change) < len(self.nodes))

    def take_recovery_key(self) -> None:
        [move] = commands("Take the recovery key away")
        self.run(move)
        assert self.keys.stat().st_mode & 0o777 == 0o600
        assert self.nodes["node-1"].run("find /tmp /var/lib/namingo -name '*.keys'") == ""
        assert "cannot overwrite" in self.execute(move).stderr

    def register_a_name(self) -> None:
        *steps, look_up = commands("Register a name")
        for command in steps:
            self.run(command)
        wait_for(look_up, lambda: '"ldhName":"first.example"' in self.execute(look_up).stdout)
        own_link = next(link["href"] for link in json.loads(self.run(look_up))["links"] if link["rel"] == "self")
        assert "first.example" in self.browse(own_link)

    def transfer_the_zone(self) -> None:
        add, transfer = commands("Transfer the zone")
        secret = re.findall(r"^secret +(\S+)", self.run(add), re.MULTILINE)[0]
        print(f"$ {transfer}")
        delegation = re.compile(r"^first\.example\.\s+\d+\s+IN\s+NS\s", re.MULTILINE)
        wait_for(transfer, lambda: bool(delegation.search(self.execute(transfer.replace("SECRET", secret)).stdout)))

    def sign_in(self) -> None:
        [invite] = commands("Sign in")
        link, panel = re.findall(r"((https://\S+)/user/\S+)", self.run(invite))[0]
        assert f"`{panel}/" in SECTIONS["Sign in"], link
        assert "ada" not in self.browse(f"{panel}/people")

        page = self.browse(link)
        key = re.findall(r">((?:[A-Z2-7]{4} ){7}[A-Z2-7]{4})<", page)[0].replace(" ", "")
        sealed = html.unescape(re.findall(r'name="secret" value="(.*?)"', page)[0])
        code = self.nodes["node-1"].run(f"namingo-admin user totp {key}").split()[0]
        password = "seven boats in the harbour"
        self.browse(link, password=password, repeat=password, code=code, secret=sealed)
        assert "/people/ada" in self.browse(f"{panel}/people")

    def change_a_setting(self, names: list[str]) -> None:
        *steps, set_terms, look_up = commands("Change a setting")
        terms = "For tests only."
        assert terms not in self.execute(look_up).stdout
        for name in names:
            for command in steps:
                self.run(command.replace("node-4", name))
        self.run(set_terms)
        wait_for("the edge shows the new terms", lambda: terms in self.execute(look_up).stdout)

        # A node that can't start can't be entered, so a wrong file must never replace its copy.
        (self.home / "node-4.toml").write_text("[cluster]\n")
        assert self.execute(steps[2]).returncode != 0
        assert "idle_s = 5" in self.nodes["node-4"].run("cat $NAMINGO_CONFIG")

    def open_findings(self) -> dict[str, str]:
        """The message of each, by its ID."""
        report = json.loads(self.execute(commands("Check the registry")[0] + " --json").stdout)
        return {it["id"]: it["message"] for it in report["findings"] if it["status"] != "ok" and not it["accepted"]}

    def check_findings(self, has_forgotten_nodes: bool) -> None:
        """The guide explains each check that doesn't pass."""
        _, accept = commands("Check the registry")
        self.run(accept)
        first_cells = re.findall(r"^\|(.*?)\|", SECTIONS["Check the registry"], re.MULTILINE)
        explained = re.findall(r"`(.*?)`", "".join(first_cells))
        if has_forgotten_nodes:
            wait_for("doctor names the node that differs", lambda: "settings:node-4/common" in self.open_findings())
            explained.append("settings")

        def are_explained() -> bool:
            others = {name: message for name, message in self.open_findings().items() if name.split(":")[0] not in explained}
            print(f"findings that the guide doesn't explain: {others}")
            return not others

        wait_for("the guide explains all findings", are_explained)
