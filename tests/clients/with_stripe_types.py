"""Checks the requests that the mock of Stripe got, and its objects, against the types of Stripe's Python library.

Usage: with_stripe_types.py RECORDED.json [FIXTURES.json]
"""

import ast
import json
import re
import sys
from pathlib import Path

import stripe

LIBRARY = Path(stripe.__file__).parent
PARAMETERS = {
    "/v1/checkout/sessions": ("checkout/_session_create_params", "SessionCreateParams"),
    "/v1/checkout/sessions/ID": ("checkout/_session_retrieve_params", "SessionRetrieveParams"),
    "/v1/payment_intents": ("_payment_intent_list_params", "PaymentIntentListParams"),
    "/v1/refunds": ("_refund_list_params", "RefundListParams"),
    "/v1/disputes": ("_dispute_list_params", "DisputeListParams"),
}
OBJECTS = {
    "checkout.session": ("checkout/_session", "Session"),
    "payment_intent": ("_payment_intent", "PaymentIntent"),
    "refund": ("_refund", "Refund"),
    "dispute": ("_dispute", "Dispute"),
    "balance_transaction": ("_balance_transaction", "BalanceTransaction"),
}


def classes(module):
    """The annotations of each class of a module, as text."""
    tree = ast.parse((LIBRARY / f"{module}.py").read_text())
    return {
        node.name: {it.target.id: ast.unparse(it.annotation) for it in node.body if isinstance(it, ast.AnnAssign)}
        for node in tree.body
        if isinstance(node, ast.ClassDef)
    }


def check_parameter(types, name, key, value):
    annotation = name
    for part in re.findall(r"\w+", key):
        if part.isdigit():
            assert "List[" in annotation, f"{key}: {annotation} is no list"
        elif "Dict[str, str]" not in annotation:
            fields = next(types[word] for word in re.findall(r"\w+", annotation) if word in types)
            assert part in fields, f"{name} has no {key}"
            annotation = fields[part]

    if "Literal[" in annotation:
        assert f"'{value}'" in annotation, f"{key} can't be {value}"
    else:
        kind = "bool" if value in ["true", "false"] else "int" if value.isdigit() else "str"
        assert kind in re.findall(r"\w+", annotation), f"{key}={value} is no {annotation}"


def check_object(found, fixtures):
    module, name = OBJECTS[found["object"]]
    fields = classes(module)[name]
    for key, value in found.items():
        annotation = fields[key]
        if "Literal[" in annotation:
            assert f"'{value}'" in annotation, f"{name}.{key} can't be {value}"
        elif isinstance(value, bool | int | str) and "ExpandableField" not in annotation:
            assert type(value).__name__ in annotation, f"{name}.{key} is {annotation}"
        if fixtures:
            sample = fixtures[found["object"]][key]
            assert sample is None or type(sample) is type(value), f"{name}.{key} is like {sample}"


def main():
    recorded = json.loads(Path(sys.argv[1]).read_text())
    fixtures = json.loads(Path(sys.argv[2]).read_text())["resources"] if sys.argv[2:] else None

    requests = {}
    for request in recorded["requests"]:
        assert request["version"] == stripe.api_version, request
        requests.setdefault(re.sub(r"cs_\w+", "ID", request["path"]), {}).update(request["form"])
    assert requests.keys() == PARAMETERS.keys(), requests.keys()
    for path, form in requests.items():
        module, name = PARAMETERS[path]
        types = classes(f"params/{module}")
        for key, value in form.items():
            check_parameter(types, name, key, value)

    for found in recorded["objects"]:
        for one in [found, *found.get("balance_transactions", [])]:
            check_object(one, fixtures)


main()
