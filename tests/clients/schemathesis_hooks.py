"""Hooks for schemathesis, loaded by tests/tests/clients/openapi.rs.

Random names hardly ever exist, so most of them are replaced by those of the demonstration's objects. Dates and
most numbers stay random.
"""

import os
import zlib

import schemathesis

CONTACT = os.environ["NAMINGO_CONTACT"]
# Values by the beginning of the route. A later entry overrides an earlier one.
KNOWN = {
    "": {
        "amount": "12.50 EUR",
        "class": "standard",
        "currency": "EUR",
        "holder": CONTACT,
        "month": os.environ["NAMINGO_MONTH"],
        "password": "correct horse battery",
        "reason": "a test",
        "registrar": "northwind",
        "sponsor": "northwind",
        "zone": "demo",
        "zones": ["demo"],
    },
    "approval": {"number": 1},
    "contact": {"handle": CONTACT, "add": ["serverDeleteProhibited"], "remove": []},
    "disclosure": {"number": 1, "fields": ["name"], "name": "police", "kind": "authority", "token": "t" * 40},
    "domain": {"name": "northwind.demo", "to": "harbour", "add": ["serverHold"], "remove": []},
    "domain/create": {"name": "new.demo", "registrant": None, "contacts": [], "name_servers": [], "ds": []},
    "history": {"name": "northwind.demo", "kind": "domain", "from": None},
    "host": {"name": "ns1.northwind.demo", "add": ["serverDeleteProhibited"], "remove": []},
    "import": {"source": "ab" * 32, "part": 0},
    "keys": {"epoch": 1},
    "money": {"number": os.environ["NAMINGO_INVOICE"], "of": None, "reference": "bank 1", "street": ["Quay 1"]},
    "person": {"name": "northwind"},
    "person/add": {"name": "ada", "role": "read-only", "registrar": None, "language": "en", "code_secret": None},
    "provider": {"name": "quay"},
    "registrar": {"handle": "pebble", "from": "pebble", "to": "lantern"},
    "tld": {"name": "demo", "file": 'zone = "fresh"'},
    "token": {"labels": ["free"], "classes": [], "registrars": [], "prices": []},
    "verification": {"zone": "town", "true": ["name"], "false": [], "back": []},
}
# Fields that have a default, but without which the request is refused.
NEEDED = {
    "contact/update": ["handle", "reason"],
    "domain/update": ["name", "reason"],
    "host/update": ["name", "reason"],
    "person/update": ["name"],
    "registrar/update": ["handle"],
}


@schemathesis.hook
def before_call(context, case, kwargs):
    route = case.path.removeprefix("/v1/")
    if not isinstance(case.body, dict):
        # serde also reads a request from an array, which could name servers.
        if route.startswith("provider"):
            case.body = []
        return
    known = {}
    for start, values in KNOWN.items():
        if route.startswith(start):
            known |= values
    for field in NEEDED.get(route, []):
        case.body.setdefault(field, known[field])
    for field, value in case.body.items():
        if field in known and zlib.crc32(ascii((field, value)).encode()) % 8 != 0:
            case.body[field] = known[field]
    # The node sends NOTIFY to a provider's servers, so they may only be the test's own socket.
    if "servers" in case.body:
        case.body["servers"] = [{"address": os.environ["NAMINGO_SECONDARY"]}]


@schemathesis.hook
def after_call(context, case, response):
    with open("statuses", "a", encoding="utf-8") as log:
        print(response.status_code, case.path, file=log)
