"""Sends requests that schemathesis generates from the registrar API's OpenAPI document.

No response may be a 5xx, or differ from the document. At full size, the requests include invalid ones and boundary
values, which take much longer to generate.
"""

import os
import socket
import zlib
from collections import Counter
from typing import Any

import schemathesis
from api_trial import AUTHORITY, Registrar, api_url
from schemathesis.cli import schemathesis as command_line

# At least this many operations must succeed, or hardly any response would be compared with its schema.
SUCCESSES_MIN = 20

receiver = socket.create_server(("127.0.0.1", 0))
OWN_URL = f"http://127.0.0.1:{receiver.getsockname()[1]}/"
alpha = Registrar("alpha", "schemathesis")
# Random names hardly ever exist, so most are replaced by these.
OBJECTS = {
    "accounts": "EUR",
    "contacts": "demo-holder",
    "domains": "example.test",
    "hosts": "ns1.demo-dns.example",
    "tlds": "test",
    "webhooks": alpha.call("POST", "/webhooks", {"url": OWN_URL}, 201)["id"],
}
statuses = Counter()
succeeded = set()


@schemathesis.hook
def before_call(context: Any, case: Any, kwargs: Any) -> None:
    # The node calls a webhook's URL, so no generated one may ever reach it.
    if case.path == "/webhooks" and case.method.upper() == "POST":
        case.body = {**(case.body if isinstance(case.body, dict) else {}), "url": OWN_URL}

    number = zlib.crc32(ascii((case.path, case.path_parameters, case.query, statuses.total())).encode())
    if number % 8 == 0:
        return
    resource = case.path.split("/")[1]
    if resource in OBJECTS and case.path_parameters:
        case.path_parameters = dict.fromkeys(case.path_parameters, OBJECTS[resource])
        if case.method.upper() == "DELETE":
            case.query = {"dry_run": "true"}
    if case.path in ["/domains", "/hosts"] and isinstance(case.body, dict):
        case.body["name"] = f"n{number}.example" + (".net" if resource == "hosts" else "")

    # A random value of these would end the request before its body is looked at.
    for header in ["If-Match", "Idempotency-Key"]:
        case.headers.pop(header, None)
    if case.query:
        case.query.pop("update_mask", None)


@schemathesis.hook
def after_call(context: Any, case: Any, response: Any) -> None:
    statuses[response.status_code] += 1
    if response.status_code < 300:
        succeeded.add(case.operation.label)


is_full_size = "NAMINGO_FULL_SIZE" in os.environ
options = {
    "--url": api_url(),
    "--header": f"Authorization: Bearer {alpha.token}",
    "--tls-verify": str(AUTHORITY),
    "--checks": "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance",
    "--phases": "coverage,fuzzing" if is_full_size else "fuzzing",
    "--mode": "all" if is_full_size else "positive",
    "--max-examples": "20" if is_full_size else "3",
    "--seed": "32",
    "--max-redirects": "0",
    "--request-timeout": "90",
    "--generation-database": "none",
    "--suppress-health-check": "all",
    "--warnings": "off",
}
try:
    command_line(["run", f"{api_url()}/openapi.json", "--no-shrink", *(f"{key}={value}" for key, value in options.items())])
except SystemExit as ended:
    print(f"{statuses.total()} requests: {dict(sorted(statuses.items()))}; {len(succeeded)} operations succeeded")
    if ended.code:
        raise
assert len(succeeded) >= SUCCESSES_MIN, sorted(succeeded)
assert {endpoint["url"] for endpoint in alpha.call("GET", "/webhooks")["items"]} == {OWN_URL}
