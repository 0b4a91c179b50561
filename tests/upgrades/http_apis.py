"""Describes each operation of the HTTP APIs by the fields that it accepts, requires and returns.

`/api/v1` has an OpenAPI description. `/v2` has none, so a client calls each operation: the fields that it sends count
as required, and the refusal of an unknown field lists the accepted ones.
"""

from __future__ import annotations

import re
import tempfile
from contextlib import closing
from pathlib import Path

from saanphaen.web.api.mounting import EXTENSION
from tests.support.api.api_models import DESK, OWN, THAI_ID, files, upload
from tests.support.api.client import Api, credentials
from tests.support.product import Product

_JSON_TYPES = {str: "string", bool: "boolean", int: "number", float: "number", list: "array", dict: "object"}
_NESTED = ("filter", "page", "changeset")


def operations():
    """Return the operations by method and path."""
    with (
        tempfile.TemporaryDirectory(prefix="saanphaen-api-") as folder,
        closing(Product(f"sqlite:///{folder}/api.db", Path(folder), api=True)) as product,
    ):
        client = _Client(product)
        _call_v2(client, product)
        found = client.operations | dict(_described(client.http.get("/api/v1/openapi.json").json))
        for rule in client.routes.iter_rules():
            for method in rule.methods - {"HEAD", "OPTIONS"}:
                name = _operation_name(method, rule.rule)
                assert name in found or not rule.rule.startswith("/v2/") or "<path:" in rule.rule, (
                    f"Add {name} to `_call_v2`."
                )
                found.setdefault(name, _operation())
    return {name: {part: sorted(fields) for part, fields in operation.items()} for name, operation in found.items()}


def broken_operations(released, present):
    """Yield each change that would break a client of the release."""
    for name, before in released.items():
        if (now := present.get(name)) is None:
            yield f"{name}: gone"
            continue
        for part in ("accepts", "returns"):
            yield from (f"{name}: no longer {part} {field}" for field in before[part] if field not in now[part])
        for field in set(now["requires"]) - set(before["requires"]):
            parent = field.rpartition(".")[0]
            if not parent or parent in before["accepts"]:  # a new optional object may have required fields
                yield f"{name}: now requires {field}"


def _operation():
    return {"accepts": set(), "requires": set(), "returns": set()}


def _operation_name(method, path):
    return f"{method.upper()} {re.sub(r'<[^>]+>|{[^}]+}', '{}', path)}"


def _described(description):
    for path, methods in description["paths"].items():
        for method in methods.keys() - {"parameters"}:
            source, operation = methods[method], _operation()
            for parameter in source.get("parameters", ()):
                name = f"{parameter['in']}.{parameter['name']}"
                operation["accepts"] |= {parameter["in"], *_schema_fields(description, parameter["schema"], name)}
                operation["requires"] |= {name} if parameter.get("required") else set()
            for content in source.get("requestBody", {}).get("content", {}).values():
                operation["accepts"].update(_schema_fields(description, content["schema"], "body"))
                for name, schema in _schemas(description, content["schema"], "body"):
                    operation["requires"].update(f"{name}.{field}" for field in schema.get("required", ()))
            for status, response in source["responses"].items():
                for content in _resolved(description, response).get("content", {}).values():
                    operation["returns"].update(_schema_fields(description, content.get("schema", {}), status))
            yield _operation_name(method, path), operation


def _resolved(description, node):
    if "$ref" not in node:
        return node
    *_, section, name = node["$ref"].split("/")
    return description["components"][section][name]


def _schemas(description, node, name):
    """Yield a schema and all schemas inside it, each with the path of its field."""
    schema = _resolved(description, node)
    yield name, schema
    children = [(f"{name}.{field}", child) for field, child in schema.get("properties", {}).items()]
    children += [(name, child) for choice in ("allOf", "anyOf", "oneOf") for child in schema.get(choice, ())]
    children += [(f"{name}[]", schema.get("items")), (f"{name}.*", schema.get("additionalProperties"))]
    for child_name, child in children:
        if isinstance(child, dict):
            yield from _schemas(description, child, child_name)


def _schema_fields(description, node, root):
    for name, schema in _schemas(description, node, root):
        types = schema.get("type", [])
        yield name
        yield from (f"{name}: {kind}" for kind in ([types] if isinstance(types, str) else types) if kind != "null")
        yield from (f"{name} = {value}" for value in schema.get("enum", ()) if value is not None)


def value_fields(value, name):
    """Yield the path and the type of every field in a JSON value."""
    yield name
    if value is not None:
        yield f"{name}: {_JSON_TYPES[type(value)]}"
    if isinstance(value, list):
        for item in value:
            yield from value_fields(item, f"{name}[]")
    elif isinstance(value, dict) and not name.endswith(".variables"):
        for field, item in value.items():
            yield from value_fields(item, f"{name}.{field}")


class _Client:
    """Calls operations and notes their fields."""

    def __init__(self, product):
        self.http = Api(product).client()
        self.routes = product.app.extensions[EXTENSION].url_map
        self.operations = {}

    def call(self, method, path, **body):
        url = f"/v2/{path}"
        accepted = set() if method == "GET" else self._accepted(method, url, body)
        return self.note(self.http.open(url, method=method, json=body), body, accepted)

    def note_refusal(self):
        """Note the fields of an error, which are the same for all operations."""
        response = self.http.post("/v2/process-instances", json={"?": 1})
        fields = value_fields(response.json, str(response.status_code))
        self.operations["POST /v2/process-instances"]["returns"].update(fields)

    def note(self, response, sent, accepted=()):
        assert response.status_code < 300, response.text
        request = response.request
        rule, _arguments = self.routes.bind("").match(request.path, request.method, return_rule=True)
        operation = self.operations.setdefault(_operation_name(request.method, rule.rule), _operation())
        operation["accepts"].update(sent, accepted)
        operation["requires"].update(sent)
        operation["returns"].update(value_fields(response.json, str(response.status_code)))
        return response.json

    def _accepted(self, method, url, body):
        def supported(wrong):
            detail = self.http.open(url, method=method, json=body | wrong).json["detail"]
            return set(detail.split("Supported: ")[1].rstrip(".").split(", ")) - {"no fields"}

        fields = supported({"?": 1})
        nested = {f"{part}.{name}" for part in _NESTED if part in fields for name in supported({part: {"?": 1}})}
        return fields | nested | (self._sort_fields(url, body) if "sort" in fields else set())

    def _sort_fields(self, url, body):
        detail = self.http.post(url, json=body | {"sort": [{"field": "?"}]}).json["detail"]
        return {f"sort[].field = {name}" for name in detail.split("the fields ")[1].rstrip(".").split(", ")}


def _call_v2(client, product):
    def start(process_id, **options):
        body = {"processDefinitionId": process_id, "variables": {"unit": OWN, "order": "A1", "amount": 1}, **options}
        return client.call("POST", "process-instances", **body)["processInstanceKey"]

    def activate_job():
        start("archive")
        request = {"type": "external.store", "timeout": 60_000, "maxJobsToActivate": 1}
        return client.call("POST", "jobs/activation", **request)["jobs"][0]["jobKey"]

    name, secret = credentials(Api(product).token())
    grant = {"grant_type": "client_credentials", "client_id": name, "client_secret": secret}
    client.note(product.app.test_client().post("/oauth/token", data=grant), grant)
    client.call("GET", "topology")
    client.note(upload(client.http, files()), ["resources"])
    client.call("POST", "decision-definitions/evaluation", decisionDefinitionId="size", variables={"amount": 1})
    start(THAI_ID, awaitCompletion=True)
    client.note_refusal()

    review = start("review", tenantId=OWN)
    client.call("POST", "process-instances/search")
    client.call("GET", f"process-instances/{review}")
    definition = client.call("POST", "process-definitions/search")["items"][0]["processDefinitionKey"]
    client.call("GET", f"process-definitions/{definition}")
    client.call("GET", f"process-definitions/{definition}/xml")
    element = client.call("POST", "element-instances/search")["items"][0]["elementInstanceKey"]
    client.call("GET", f"element-instances/{element}")
    client.call("PUT", f"element-instances/{review}/variables", variables={"note": "x"})
    client.call("POST", "variables/search", filter={"processInstanceKey": review})
    task = client.call("POST", "user-tasks/search")["items"][0]["userTaskKey"]
    client.call("POST", f"user-tasks/{task}/assignment", assignee=product.holder(DESK).actor.id)
    client.call("GET", f"user-tasks/{task}")
    client.call("GET", f"user-tasks/{task}/form")
    client.call("POST", f"user-tasks/{task}/completion", variables={"amount": 5})

    payment = start("payment")
    client.call("POST", "messages/correlation", name="paid", correlationKey="A1")
    client.call("POST", "messages/publication", name="paid", correlationKey="A2")
    client.call("POST", f"process-instances/{payment}/cancellation")
    client.call("POST", "signals/broadcast", signalName="closed")

    client.call("POST", f"jobs/{activate_job()}/completion")
    client.call("POST", f"jobs/{activate_job()}/error", errorCode="FULL")
    job = activate_job()
    client.call("PATCH", f"jobs/{job}", changeset={"retries": 2})
    client.call("POST", f"jobs/{job}/failure")
    incident = client.call("POST", "incidents/search")["items"][-1]["incidentKey"]
    client.call("POST", f"incidents/{incident}/resolution")
