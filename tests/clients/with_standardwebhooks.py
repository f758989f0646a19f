"""Receives webhooks on loopback, and verifies each with PyPI's standardwebhooks.

The test that starts this script restarts and kills nodes when it prints a request. After the restart, the three days of
retries take about a second, and only 127.0.0.1 and 127.0.0.2 may be called.
"""

import contextlib
import json
import queue
import ssl
import sys
import threading
import time
from collections.abc import Callable
from datetime import datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from api_trial import DATA, TIMEOUT_S, Registrar, admin
from standardwebhooks import Webhook, WebhookVerificationError


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        answer = self.server.answers.pop(0) if self.server.answers else 204
        self.server.requests.put((self.rfile.read(int(self.headers["Content-Length"])), dict(self.headers)))
        if answer == "hang":
            self.rfile.read()
            return

        self.send_response(200 if answer == "endless" else answer)
        self.send_header("Location", "/elsewhere")
        if answer == 429:
            self.send_header("Retry-After", "3600")
        self.end_headers()
        with contextlib.suppress(OSError):
            while answer == "endless":
                self.wfile.write(bytes(range(256)))

    def log_message(self, *_: Any) -> None:
        pass


class Endpoint(ThreadingHTTPServer):
    """A receiver that gives these answers, and then 204. It is an endpoint of `owner` until its `with` block ends."""

    def __init__(self, owner: Registrar, *answers: int | str, address: str = "127.0.0.1", origin: str = "") -> None:
        super().__init__((address, 0), Handler, bind_and_activate=False)
        # `server_bind` would look the address up in the DNS.
        self.socket.bind((address, 0))
        self.server_activate()
        self.port = self.socket.getsockname()[1]
        if origin.startswith("https"):
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(DATA / "node-1/epp.crt", DATA / "node-1/epp.key")
            self.socket = tls.wrap_socket(self.socket, server_side=True)

        self.owner = owner
        self.answers = list(answers)
        self.requests = queue.Queue()
        self.connections = 0
        threading.Thread(target=self.serve_forever, daemon=True).start()

        url = f"{origin or f'http://{address}'}:{self.port}/"
        created = owner.call("POST", "/webhooks", {"url": url, "event_types": ["domain.created"]}, 201)
        self.path = f"/webhooks/{created['id']}"
        self.secret = created["secret"]

    def __exit__(self, *_: object) -> None:
        self.owner.call("DELETE", self.path)

    def verify_request(self, *_: Any) -> bool:
        self.connections += 1
        return True

    def receive(self) -> Any:
        self.last = self.requests.get(timeout=TIMEOUT_S)
        event = Webhook(self.secret).verify(*self.last)
        assert event["id"] == self.last[1]["webhook-id"], self.last
        return event

    def post(self, action: str, **body: str) -> Any:
        return self.owner.call("POST", f"{self.path}/{action}", body)

    def deliveries(self) -> list[Any]:
        return self.owner.call("GET", f"{self.path}/deliveries")["items"]

    def wait_for(self, **expected: Any) -> Any:
        """Waits until the newest delivery has these members."""
        return wait(self.deliveries, lambda found: found and expected.items() <= found[0].items())[0]


def wait(read: Callable[[], Any], is_done: Callable[[Any], Any], pause_s: float = 0.05) -> Any:
    deadline = time.monotonic() + TIMEOUT_S
    while not is_done(found := read()):
        assert time.monotonic() < deadline, found
        time.sleep(pause_s)
    return found


def forbidden_addresses_get_no_connection(alpha: Registrar) -> None:
    with Endpoint(alpha, address="127.0.0.3") as endpoint:
        input("restart\n")
        endpoint.post("test")
        endpoint.wait_for(error="no_allowed_address")
        for origin in ["http://127.0.0.3", "https://127.0.0.3", "https://[::ffff:127.0.0.3]", "https://0x7f.3"]:
            assert alpha.call("POST", "/webhooks", {"url": f"{origin}:{endpoint.port}/"}, 400)["field"] == "url"
        assert endpoint.connections == 0


def certificates_are_checked(alpha: Registrar) -> None:
    with Endpoint(alpha, address="127.0.0.2", origin="https://127.0.0.2") as misnamed:
        misnamed.post("test")
        misnamed.wait_for(error="connection_failed")
        assert misnamed.requests.empty()


def deliveries_are_signed_listed_and_sent_again(alpha: Registrar) -> None:
    with Endpoint(alpha, "endless", origin="https://localhost") as endpoint:
        alpha.call("POST", "/hosts", {"name": "unwanted.example.net"}, 201)
        alpha.register("signed.example")
        event = endpoint.receive()
        assert (event["type"], event["data"]["name"]) == ("domain.created", "signed.example"), event
        endpoint.wait_for(event=event, status="delivered", attempts=1, response_status=200)
        assert event in alpha.call("GET", "/events")["items"]
        assert endpoint.secret not in json.dumps(alpha.call("GET", "/webhooks"))

        old = endpoint.secret
        endpoint.secret = endpoint.post("rotate")["secret"]
        with contextlib.suppress(WebhookVerificationError):
            Webhook(endpoint.secret).verify(*endpoint.last)
            raise AssertionError("the new secret verifies an earlier delivery")
        endpoint.post("retry", event=event["id"])
        assert endpoint.receive() == event == Webhook(old).verify(*endpoint.last)


def a_failing_endpoint_is_disabled_and_catches_up(alpha: Registrar) -> None:
    with Endpoint(alpha, 307, *[500] * 9) as broken, Endpoint(alpha, 410) as gone, Endpoint(alpha, 429) as busy:
        alpha.register("first.example")
        broken.wait_for(status="failed", attempts=10)
        assert len({broken.receive()["id"] for _ in range(10)}) == 1
        gone.wait_for(status="failed", attempts=1)
        assert alpha.call("GET", gone.path)["status"] == "disabled"
        assert alpha.call("GET", "/events")["items"][-1]["type"] == "webhook.disabled"

        alpha.register("second.example")
        broken.post("retry")
        assert [broken.receive()["data"]["name"] for _ in range(2)] == ["first.example", "second.example"]
        paused = busy.wait_for(status="pending", attempts=1)
        last, planned = (datetime.fromisoformat(paused[f"{which}_attempt_at"]) for which in ["last", "next"])
        assert (planned - last, gone.connections, busy.connections) == (timedelta(hours=1), 1, 1)


def tokens_end_at_every_node(gamma: Registrar) -> None:
    gamma.call("GET", "/events")
    wait(lambda: admin("registrar", "api-token", "list", "gamma"), lambda tokens: tokens[0]["last_used"])
    for command, status in [("api refuse", 403), ("api allow", 200), ("api-token revoke --name hooks", 401)]:
        admin("registrar", *command.split(), "gamma")
        for node in [1, 2, 3]:
            gamma.node = node
            gamma.call("GET", "/events", status=status)


def nothing_is_lost_with_the_leader(alpha: Registrar, beta: Registrar) -> None:
    with Endpoint(alpha, 500, "hang") as slow, Endpoint(beta) as other:
        alpha.register("before.example")
        event = slow.receive()
        assert slow.receive() == event

        # Beta's event arrives while alpha's second attempt is still open.
        beta.register("other.example")
        assert other.receive()["data"]["name"] == "other.example"
        assert slow.deliveries()[0]["attempts"] == 1

        alpha.register("queued.example")
        alpha.node = beta.node = int(input("kill the leader\n"))
        alpha.register("after.example")
        assert slow.receive() == event
        assert [slow.receive()["data"]["name"] for _ in range(2)] == ["queued.example", "after.example"]
        assert [event["data"]["name"] for event in beta.call("GET", "/events")["items"]] == ["other.example"]


def events_flow_again_after_an_outage(alpha: Registrar) -> None:
    """The retries have their real pauses here, so only probes can bring the events in time."""
    with Endpoint(alpha, *[503] * 100_000) as endpoint:
        names = {f"name-{number}.example" for number in range(120)}
        for name in names:
            alpha.register(name)
        # Reading this many deliveries is expensive, so the pauses are longer.
        wait(endpoint.deliveries, lambda found: sum(delivery["attempts"] == 2 for delivery in found) >= 100, pause_s=0.25)

        endpoint.answers.clear()
        found = wait(endpoint.deliveries, lambda found: sum(it["status"] == "delivered" for it in found) == 120, pause_s=1)
        assert {delivery["event"]["data"]["name"] for delivery in found} == names
        assert max(delivery["attempts"] for delivery in found) == 3


def main() -> None:
    alpha = Registrar("alpha", "hooks")
    if sys.argv[1:] == ["outage"]:
        events_flow_again_after_an_outage(alpha)
        return

    forbidden_addresses_get_no_connection(alpha)
    certificates_are_checked(alpha)
    deliveries_are_signed_listed_and_sent_again(alpha)
    a_failing_endpoint_is_disabled_and_catches_up(alpha)
    tokens_end_at_every_node(Registrar("gamma", "hooks"))
    nothing_is_lost_with_the_leader(alpha, Registrar("beta", "hooks"))


main()
