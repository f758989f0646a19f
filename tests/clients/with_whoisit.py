"""Reads every kind of RDAP answer with whoisit: with_whoisit.py BASE_URL CA_FILE CONTACT_ROID TOKEN_HEADER.

whoisit's own entry points bootstrap from IANA and follow links, so this uses its Query and its parsers directly. It has
parsers for domains and entities; other answers it returns as JSON.
"""

import sys
from typing import Any

import requests  # type: ignore[import-untyped]
import whoisit
from whoisit.errors import ResourceDoesNotExist, WhoisItError
from whoisit.parser import parse
from whoisit.query import Query

base, ca_file, roid, token = sys.argv[1:]
session = requests.Session()
session.trust_env = False
session.verify = ca_file


def get(path: str) -> Any:
    return Query(session, "GET", base + path).request(verify=ca_file)


def read(answer: Any) -> Any:
    return parse(whoisit._bootstrap, answer["objectClassName"], "", answer)


domain = read(get("domain/example.test"))
assert domain["nameservers"] == ["ns1.demo-dns.example", "ns2.demo-dns.example"], domain
assert domain["expiration_date"] > domain["registration_date"], domain
assert domain["entities"]["registrar"][0]["name"].startswith("Registrar Alpha"), domain
assert domain["entities"]["registrant"][0]["organisation"] == "Example Organization", domain
assert "Robin" not in str(domain), domain
assert read(get("domain/open.test"))["entities"]["registrant"][0]["name"] == "Olive Open"
assert "registrant" not in read(get("domain/demo-dns.example"))["entities"]
assert read(get("entity/9995"))["handle"] == "9995"
assert read(get(f"entity/{roid}"))["handle"] == roid
assert get("nameserver/ns1.demo-dns.example")["ipAddresses"]["v4"] == ["192.0.2.1"]
assert "paging" in get("help")["rdapConformance"]
assert [read(found)["name"] for found in get("domains?name=*.test")["domainSearchResults"]] == ["example.test", "open.test"]
assert [read(found)["handle"] for found in get("entities?fn=olive*")["entitySearchResults"]] == [roid]
assert len(get("nameservers?name=ns*")["nameserverSearchResults"]) == 2
for path, error in [("domain/free.test", ResourceDoesNotExist), ("autnum/64496", WhoisItError)]:
    try:
        get(path)
    except error:
        continue
    raise AssertionError(path)
session.headers["Authorization"] = token.removeprefix("Authorization: ")
assert read(get("domain/example.test?ground=crime"))["entities"]["registrant"][0]["person"] == "Robin Holder"
print("passed")
