"""The requests of registrars, staff and the public."""

import contextlib
import dataclasses
import http.client
import itertools
import json
import math
import random
import re
import struct
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from .cluster import NETWORK_ERRORS, Cluster, request
from .mocks import HOST
from .report import check, count

# A writer deletes as many names as it creates once it has these, so that the zone stops growing.
NAMES_MAX = 1000
# One registrar writes as fast as its budget lets it.
LOOP_BUDGET = 10
LOOP_SESSIONS = 10
AUTH_INFO = "Kq7.tR2_xW5+zD8-aB3xY9%kL7"


@dataclasses.dataclass
class Domain:
    """What the acknowledged writes have made of a name."""

    name: str
    expiry: str
    is_locked: bool = False
    renewals: int = 0


class Load:
    """The clients. Each is a generator that yields after a request, and begins anew after a network error."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.stop = threading.Event()
        self.lock = threading.Lock()
        self.numbers = itertools.count()
        self.transfers = itertools.count()
        self.svtrids: list[str] = []
        self.domains: dict[str, list[Domain]] = {"alpha": [], "beta": [], "gamma": []}
        self.deleted: list[str] = []
        self.tokens = {registrar: cluster.admin(f"registrar api-token create {registrar} --name load")["token"]
                       for registrar in self.domains}
        with contextlib.closing(cluster.http("panel", 1)) as connection:
            self.api(connection, "gamma", "POST", "/webhooks", {"url": f"{cluster.web}/events"})

        cluster.admin("registrar create looper --name Looper --password looper-secret --allow-from 0.0.0.0/0 ::/0")
        cluster.admin("billing account looper EUR --limit 90000000.00")
        cluster.admin(f"registrar update looper --max-writes-per-second {LOOP_BUDGET}")
        self.domains["looper"] = []

    def keep_running(self, client: Callable[[int], Iterator[None]], nodes: tuple[int, ...], per_s: float) -> None:
        while not self.stop.is_set():
            try:
                due = time.monotonic()
                node = random.choice(nodes)
                with self.cluster.beside(node):
                    # Sessions end now and then, so that what they leave behind adds up.
                    for _ in itertools.islice(client(node), 500):
                        due = max(due + 1 / per_s, time.monotonic())
                        if self.stop.wait(due - time.monotonic()):
                            return
            except NETWORK_ERRORS:
                count("interrupted sessions")
                self.stop.wait(0.5)
            except (RuntimeError, LookupError, ValueError) as error:
                check(False, f"a client got {error!r}")
                self.stop.wait(5)

    def acknowledge(self, svtrid: str) -> None:
        self.svtrids.append(svtrid)
        count("writes")

    @contextlib.contextmanager
    def epp_session(self, registrar: str, node: int) -> Iterator[Callable[[str], str]]:
        with self.cluster.tls.wrap_socket(self.cluster.connect("epp", node), server_hostname=HOST) as stream, \
                stream.makefile("rb") as reader:
            def read(length: int) -> bytes:
                data = reader.read(length)
                if len(data) < length:
                    raise ConnectionError("closed")
                return data

            def receive() -> str:
                return read(struct.unpack("!I", read(4))[0] - 4).decode()

            def send(command: str) -> str:
                frame = ('<epp xmlns="urn:ietf:params:xml:ns:epp-1.0" xmlns:d="urn:ietf:params:xml:ns:domain-1.0">'
                         f"<command>{command}</command></epp>").encode()
                stream.sendall(struct.pack("!I", len(frame) + 4) + frame)
                answer = receive()
                if re.search('<result code="(2400|2500)"', answer):
                    raise ConnectionError("unavailable")
                if '<result code="1' not in answer:
                    raise RuntimeError(f"{answer} for {command}")
                return answer

            receive()
            send(f"<login><clID>{registrar}</clID><pw>{registrar}-secret</pw><options><version>1.0</version>"
                 "<lang>en</lang></options><svcs><objURI>urn:ietf:params:xml:ns:domain-1.0</objURI></svcs></login>")
            yield send

    def api(self, connection: http.client.HTTPConnection, registrar: str, method: str, path: str,
            body: object = None) -> Any:
        headers = {"Authorization": f"Bearer {self.tokens[registrar]}", "Content-Type": "application/json"}
        if method != "GET":
            headers["Idempotency-Key"] = f"order-{next(self.numbers)}"
        response, text = request(connection, method, f"/api/v1{path}", json.dumps(body) if body else None, headers)
        if response.status in (503, 504):
            raise ConnectionError("unavailable")
        if response.status >= 300:
            raise RuntimeError(f"{text} for {method} {path}")
        if method == "GET":
            count("reads")
        else:
            self.acknowledge(response.headers["Request-Id"])
        return json.loads(text)

    def write(self, registrar: str, send: Callable[[str, Domain], str]) -> None:
        """One random write. A name leaves the list meanwhile, and stays out if the outcome is unknown."""
        domains = self.domains[registrar]
        verb = random.choice(["create", "create", "update", "update", "renew", "delete"])
        with self.lock:
            is_new = not domains or (verb == "create" and len(domains) < NAMES_MAX)
            domain = None if is_new else domains.pop(random.randrange(len(domains)))
        if domain is None:
            name = f"load-{next(self.numbers)}.example"
            domains.append(Domain(name, send("create", Domain(name, ""))))
            return

        if verb in ("create", "delete") or domain.renewals == 8:
            send("delete", domain)
            self.deleted.append(domain.name)
            return
        if verb == "renew":
            domain.expiry = send(verb, domain)
            domain.renewals += 1
        else:
            send(verb, domain)
            domain.is_locked = not domain.is_locked
        domains.append(domain)

    def epp_writer(self, registrar: str, node: int) -> Iterator[None]:
        def send(verb: str, domain: Domain) -> str:
            change = "rem" if domain.is_locked else "add"
            rest = {"create": "<d:ns><d:hostObj>ns1.demo-dns.example</d:hostObj></d:ns>"
                              f"<d:authInfo><d:pw>{AUTH_INFO}</d:pw></d:authInfo>",
                    "update": f'<d:{change}><d:status s="clientTransferProhibited"/></d:{change}>',
                    "renew": f"<d:curExpDate>{domain.expiry}</d:curExpDate>", "delete": ""}[verb]
            answer = epp(f"<{verb}><d:{verb}><d:name>{domain.name}</d:name>{rest}</d:{verb}></{verb}>")
            self.acknowledge(re.findall("<svTRID>(.*?)<", answer)[0])
            return "".join(re.findall(r"exDate>([\d-]{10})", answer))

        with self.epp_session(registrar, node) as epp:
            while True:
                self.write(registrar, send)
                yield

    def api_writer(self, node: int) -> Iterator[None]:
        def send(verb: str, domain: Domain) -> str:
            path = f"/domains/{domain.name}"
            call: tuple[str, str, object] = {
                "create": ("POST", "/domains", {"name": domain.name, "name_servers": ["ns2.demo-dns.example"]}),
                "update": ("PATCH", path, {"statuses": [] if domain.is_locked else ["clientTransferProhibited"]}),
                "renew": ("POST", f"{path}/renew", {"current_expiry": domain.expiry}),
                "delete": ("DELETE", path, None)}[verb]
            return str(self.api(connection, "gamma", *call).get("expires_at"))[:10]

        with contextlib.closing(self.cluster.http("panel", node)) as connection:
            while True:
                self.write("gamma", send)
                self.api(connection, "gamma", "GET", "/domains?limit=10")
                yield

    def transferrer(self, node: int) -> Iterator[None]:
        """A registrant and a transfer cause mail, poll messages and copies of contacts."""
        with contextlib.closing(self.cluster.http("panel", node)) as connection:
            handle = f"moved-{next(self.transfers)}"
            self.api(connection, "alpha", "POST", "/contacts", {
                "id": handle, "name": "Ada Example", "city": "Delft", "country": "NL", "email": f"{handle}@mail.example"})
            self.api(connection, "alpha", "POST", "/domains", {
                "name": f"{handle}.test", "registrant": handle, "contacts": {"admin": [handle], "tech": [handle]},
                "auth_info": AUTH_INFO, "name_servers": ["ns1.demo-dns.example"]})
            self.api(connection, "beta", "POST", f"/domains/{handle}.test/transfer", {"auth_info": AUTH_INFO})
            self.api(connection, "alpha", "POST", f"/domains/{handle}.test/transfer/approve")
        yield

    def any_name(self) -> str:
        return random.choice(self.domains["alpha"][-200:] or [Domain("example.test", "")]).name

    def epp_reader(self, node: int) -> Iterator[None]:
        with self.epp_session(random.choice(["alpha", "beta"]), node) as epp:
            while True:
                epp(f"<check><d:check><d:name>{self.any_name()}</d:name></d:check></check>")
                count("reads")
                yield

    def poller(self, node: int) -> Iterator[None]:
        for registrar in ("alpha", "beta"):
            with self.epp_session(registrar, node) as epp:
                for _ in range(20):
                    for message in re.findall(r'<msgQ [^>]*id="(.*?)"', epp('<poll op="req"/>')):
                        epp(f'<poll op="ack" msgID="{message}"/>')
                        count("poll messages")
                    yield

    def public_reader(self, node: int) -> Iterator[None]:
        with contextlib.closing(self.cluster.http("rdap", node)) as rdap, self.cluster.connect("das", node) as das, \
                das.makefile("r") as answers:
            for step in itertools.count():
                name = self.any_name()
                if step % 5 == 0:
                    with self.cluster.connect("whois", node) as whois, whois.makefile("r") as answer:
                        whois.sendall(f"{name}\r\n".encode())
                        is_answered = bool(answer.read())
                elif step % 5 < 3:
                    status = request(rdap, "GET", f"/domain/{name}")[0].status
                    check(status in (200, 404, 503), f"RDAP answers {status} for {name}")
                    is_answered = status != 503
                else:
                    das.sendall(f"{name}\n".encode())
                    is_answered = answers.readline().startswith(name)
                if not is_answered:
                    raise ConnectionError("unavailable")
                count("reads")
                yield

    def panel_reader(self, node: int) -> Iterator[None]:
        with contextlib.closing(self.cluster.http("panel", node)) as connection:
            cookies = self.cluster.log_in(connection).headers.get_all("Set-Cookie")
            if not cookies:
                raise ConnectionError("unavailable")
            headers = {"Cookie": "; ".join(cookie.split(";")[0] for cookie in cookies)}
            for path in itertools.cycle(["/", "/domains", "/domains/example.test", "/transfers", "/cases"]):
                status = request(connection, "GET", path, headers=headers)[0].status
                check(status in (200, 503), f"the panel answers {status} for {path}")
                count("panel pages")
                yield

    def start(self, rate: float) -> list[threading.Thread]:
        full_nodes = self.cluster.full_nodes
        edges = self.cluster.edges
        # One poller, because two would acknowledge the same message.
        clients: list[tuple[Callable[[int], Iterator[None]], tuple[int, ...], float]] = [
            (self.transferrer, full_nodes, 0.2), (self.poller, full_nodes, 0.15 * rate), (self.panel_reader, (1,), 0.5)]
        clients += [(self.public_reader, (edge,), 3.3 * rate / len(edges)) for edge in edges]
        for client, per_s in [(lambda node: self.epp_writer("alpha", node), 0.4 * rate),
                              (lambda node: self.epp_writer("beta", node), 0.4 * rate),
                              (self.api_writer, 0.2 * rate), (self.epp_reader, 1.5 * rate)]:
            # A session waits for each answer, so at a distance the rate needs several.
            sessions = max(1, math.ceil(per_s * self.cluster.delay_s))
            clients += [(client, full_nodes, per_s / sessions)] * sessions
        clients += [(lambda node: self.epp_writer("looper", node), full_nodes, math.inf)] * LOOP_SESSIONS
        threads = [threading.Thread(target=self.keep_running, args=client, daemon=True) for client in clients]
        for thread in threads:
            thread.start()
        return threads
