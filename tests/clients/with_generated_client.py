"""Generates a client from the served OpenAPI document with openapi-python-client, and uses it."""

import json
import subprocess
import sys
from importlib import import_module
from pathlib import Path
from typing import Any

import httpx
from api_trial import TIMEOUT_S, TLS, admin, api_url, new_token

Path("openapi.json").write_bytes(httpx.get(f"{api_url()}/openapi.json", verify=TLS, timeout=TIMEOUT_S).content)
# The generator knows only one media type for files.
files = dict.fromkeys(["application/pdf", "application/xml"], "application/octet-stream")
Path("generator.json").write_text(json.dumps({"post_hooks": [], "content_type_overrides": files}))
options = "--path openapi.json --config generator.json --meta none --output-path generated --fail-on-warning"
subprocess.run([sys.executable, "-m", "openapi_python_client", "generate", *options.split()], check=True)
sys.path.insert(0, ".")
models = import_module("generated.models")


def connect(registrar: str) -> Any:
    token = new_token(registrar, "generated")
    return import_module("generated").AuthenticatedClient(api_url(), token, verify_ssl=TLS, timeout=TIMEOUT_S)


def call(operation: str, status: int, *path: str, **arguments: Any) -> Any:
    response = import_module(f"generated.api.{operation}").sync_detailed(*path, **arguments)
    assert response.status_code == status, (operation, response)
    return response.parsed


alpha = connect("alpha")
beta = connect("beta")
name = "generated.example"
code = "Kq7.tR2_xW5+zD8m-Yb4/Nc9"

new = models.NewDomain(name=name, years=2, name_servers=["ns1.example.net"])
assert call("domains.create_domain", 200, client=alpha, body=new, dry_run=True).dry_run
domain = call("domains.create_domain", 201, client=alpha, body=new, idempotency_key="order-1")
assert (domain.name, domain.expires_at.year) == (name, 2029), domain
assert call("domains.create_domain", 409, client=beta, body=new).epp_code == 2302

renewal = models.Renewal(years=1, current_expiry=domain.expires_at)
assert call("domains.renew_domain", 200, name, client=alpha, body=renewal).expires_at.year == 2030

admin("clock", "advance", "70d")
domain = call("domains.update_domain", 200, name, client=alpha, body=models.DomainPatch(auth_info=code))
assert domain.name_servers == ["ns1.example.net"], domain
call("domains.request_domain_transfer", 202, name, client=beta, body=models.DomainTransferRequest(auth_info=code))
call("domains.approve_domain_transfer", 200, name, client=alpha)
assert call("domains.get_domain", 200, name, client=beta).registrar == "beta"

events = call("events.list_events", 200, client=beta).items
assert [event.type_ for event in events] == ["domain.transfer_requested", "domain.transfer_approved"], events
