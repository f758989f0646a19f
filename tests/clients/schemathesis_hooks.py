"""Hooks for schemathesis, loaded by tests/tests/clients/openapi.rs.

Random names hardly ever exist, so most of them are replaced by those of the demonstration's objects.
"""

import os
import zlib

import schemathesis

CONTACT = os.environ["NAMINGO_CONTACT"]
ANYWHERE = {
    "amount": "12.50 EUR",
    "class": "standard",
    "currency": "EUR",
    "holder": CONTACT,
    "month": os.environ["NAMINGO_MONTH"],
    "reason": "a test",
    "registrar": "northwind",
    "sponsor": "northwind",
    "zone": "demo",
}
BY_SUBJECT = {
    "contact": {"handle": CONTACT},
    "domain": {"name": "northwind.demo"},
    "history": {"name": "northwind.demo"},
    "host": {"name": "ns1.northwind.demo"},
    "money": {"number": os.environ["NAMINGO_INVOICE"]},
    "person": {"name": "northwind"},
    "registrar": {"handle": "northwind"},
    "tld": {"name": "demo", "file": 'zone = "fresh"'},
}


@schemathesis.hook
def before_call(context, case, kwargs):
    subject = case.path.split("/")[2]
    if not isinstance(case.body, dict):
        # serde also reads a request from an array, which could name servers.
        if subject == "provider":
            case.body = []
        return
    known = ANYWHERE | BY_SUBJECT.get(subject, {})
    for field, value in case.body.items():
        if field in known and isinstance(value, str) and zlib.crc32(ascii(value).encode()) % 4 != 1:
            case.body[field] = known[field]
    # The node sends NOTIFY to a provider's servers, so they may only be the test's own socket.
    if "servers" in case.body:
        case.body["servers"] = [{"address": os.environ["NAMINGO_SECONDARY"]}]


@schemathesis.hook
def after_call(context, case, response):
    with open("statuses", "a", encoding="utf-8") as log:
        print(response.status_code, case.path, file=log)
