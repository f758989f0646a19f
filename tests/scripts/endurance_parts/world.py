"""The cluster on the simulated network of `bench world`, and the faults that only it gets.

Raft, administration and zone transfers cross that network. Clients and mocks use the loopback of each node's machine.
"""

import base64
import contextlib
import ctypes
import http.client
import json
import re
import socketserver
import subprocess
import time
import urllib.parse
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from .cluster import VOTERS, Cluster, end, request, wait_until
from .mocks import HOST, Mock
from .report import count, counts, say

DRAIN_S = 10
# Longer than a node tries to submit a command, and than a client waits.
CUT_S = 40
TOTP_STEP_S = 30
STAFF_TOTP_SECRET = base64.b32encode(b"namingo-dev-staff-01").decode()
LIBC = ctypes.CDLL(None, use_errno=True)


def enter(namespace: IO[str]) -> None:
    """Moves this thread. Python has `os.setns` only since 3.12."""
    if LIBC.setns(namespace.fileno(), 0):
        raise RuntimeError(f"can't enter {namespace.name}: error {ctypes.get_errno()}")


class World(Cluster):
    delay_s = 0.4

    def __init__(self, programs: Path, port_offset: int, cleanup: contextlib.ExitStack) -> None:
        # In a session of its own, so that Ctrl-C doesn't end it before it has deleted its namespaces.
        network = cleanup.enter_context(subprocess.Popen(
            [programs / "bench", "world-network"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
            start_new_session=True))
        assert network.stdin and network.stdout
        description = network.stdout.readline()
        if not description:
            raise RuntimeError("`bench world-network` has made no network")
        self.links = network.stdin
        self.machines = dict(enumerate(json.loads(description), 1))
        self.edges = tuple(node for node, machine in self.machines.items() if machine["role"] == "edge")
        self.full_nodes = tuple(node for node in self.machines if node not in self.edges)
        self.pids: list[int] = []
        self.next_login = 0.0
        cleanup.enter_context(self.beside(1))
        super().__init__(programs, port_offset, cleanup)

    @contextlib.contextmanager
    def beside(self, node: int) -> Iterator[None]:
        with open("/proc/thread-self/ns/net") as home, open(f"/run/netns/{self.machines[node]['namespace']}") as other:
            enter(other)
            try:
                yield
            finally:
                enter(home)

    def address(self, node: int) -> str:
        return str(self.machines[node]["address"])

    def mock(self, handler: type[socketserver.BaseRequestHandler]) -> int:
        port = 0
        for node in self.full_nodes:
            with self.beside(node):
                port = Mock(handler, port).port
        return port

    def endpoint(self, service: str, node: int) -> str:
        return f"{self.address(node) if service in ('raft', 'admin', 'dns') else HOST}:{self.port(service, node)}"

    def start_nodes(self) -> None:
        """`dev` makes the voters and their data on one machine. Then they move, and the others join."""
        end(self.start_dev(edges=()))
        self.configure_nodes()
        file = Path("data/cluster.toml")
        text = file.read_text().replace('profile = "region"', 'profile = "continent"')
        for node in VOTERS:
            for service in ("raft", "admin", "dns"):
                text = text.replace(f'"{HOST}:{self.port(service, node)}"', f'"{self.endpoint(service, node)}"')
        file.write_text(text)
        for node in VOTERS:
            self.start_node(node)
        wait_until("the voters are ready; see nodes.log", lambda: all(map(self.is_ready, VOTERS)))

        for node in self.nodes[len(VOTERS):]:
            services = ["raft", "admin", "metrics", "whois", "das", "rdap"]
            if node in self.full_nodes:
                services += ["epp", "panel"]
            options = " ".join(f"--{service} {self.endpoint(service, node)}" for service in services)
            self.admin(f"cluster add-node --role {self.machines[node]['role']} {options}")
            self.start_node(node)

    def start_node(self, node: int) -> None:
        self.limit_memory(node)
        options = f"run --config data/cluster.toml --id {node}"
        with self.beside(node):
            self.pids.append(self.spawn("nodes.log", self.programs / "namingo-node", *options.split()).pid)

    def process_ids(self) -> list[int]:
        return self.pids

    def log_in(self, panel: http.client.HTTPConnection) -> http.client.HTTPResponse:
        """Only the nodes that `dev` starts have login links."""
        def post(**fields: str) -> tuple[http.client.HTTPResponse, str]:
            return request(panel, "POST", "/login", urllib.parse.urlencode(fields), {
                "Content-Type": "application/x-www-form-urlencoded", "Sec-Fetch-Site": "same-origin"})

        # A code works only once.
        time.sleep(max(0, self.next_login - time.monotonic()))
        code = self.run("user", "totp", STAFF_TOTP_SECRET).split()[0]
        self.next_login = time.monotonic() + TOTP_STEP_S
        first = re.findall('name="first" value="(.*?)"', post(name="staff", password="staff-secret")[1])
        return post(first="".join(first[:1]), code=code)[0]

    def raft_metric(self, node: int, name: str) -> int:
        with self.beside(node), contextlib.closing(self.http("metrics", node)) as connection:
            metrics = request(connection, "GET", "/metrics")[1]
        return int(re.findall(rf"(?m)^namingo_raft_{name} (\d+)", metrics)[0])

    def leader(self) -> int:
        return max(VOTERS, key=lambda node: self.raft_metric(node, "is_leader"))

    def drain(self, node: int) -> None:
        self.admin(f"cluster drain {node}")
        try:
            self.work_without(node, DRAIN_S)
        finally:
            self.admin(f"cluster undrain {node}")
        self.catch_up(node, "drain")

    def cut(self, node: int) -> None:
        print(f"cut {node}", file=self.links, flush=True)
        try:
            self.work_without(node, CUT_S)
        finally:
            print(f"restore {node}", file=self.links, flush=True)
        self.catch_up(node, "cut")

    def work_without(self, node: int, seconds: int) -> None:
        time.sleep(seconds)
        wait_until(f"node {node} is not ready", lambda: not self.is_ready(node))
        wait_until(f"a voter other than node {node} leads",
                   lambda: any(self.raft_metric(other, "is_leader") for other in VOTERS if other != node))
        before = counts["writes"]
        wait_until(f"writes go on without node {node}", lambda: counts["writes"] > before)

    def catch_up(self, node: int, fault: str) -> None:
        began = time.monotonic()
        last = max(self.raft_metric(voter, "applied_index") for voter in VOTERS)
        wait_until(f"node {node} catches up after its {fault}", lambda: self.raft_metric(node, "applied_index") >= last)
        self.wait_until_ready()
        say(f"{fault} of node {node}: it is current and ready {time.monotonic() - began:.0f} s afterwards")
        count(f"{fault}s")
