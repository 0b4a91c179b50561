"""Sends values of every JSON type in every field of `/v2`. The API's own refusals list the fields."""

import json
import random

import pytest

from saanphaen.workflows.core.files.errors import ScannerUnavailable
from saanphaen.workflows.core.files.store import DirectoryStore
from tests.support.api.api_models import DESK, FORM, OWN, files, post, search, start, upload
from tests.support.api.client import api as api  # noqa: PLC0414
from tests.support.api.jobs import ASK, activate
from tests.support.speedups.sampling import sample_cases

NOISE = "".join(map(chr, random.Random(1).choices(range(0x10000, 0x10FFFF), k=3000)))  # it cannot be compressed
PLAIN = (None, True, -1, 2**31 - 1, 2**63, 1.5, "", "\0", "9" * 19, NOISE, [None], [[""]], {"": {"$date": 1}})
VALUES = (*map(json.dumps, PLAIN), "1e999999999", "9e308", "9" * 4000, '"9999-12-31T23:59:59-23:00"')
HOLE = "<value>"
PAID = {"name": "paid", "correlationKey": "A1"}
VARIABLES = ("", "office", "order", "business_key", *(one.get("key") or one["path"] for one in FORM["components"]))
ROUTES = {
    "POST process-instances": {"processDefinitionId": "review", "variables": {"unit": OWN}},
    "POST process-instances/search": {},
    "POST process-instances/{instance}/cancellation": {},
    "POST jobs/activation": ASK | {"type": "external.store"},
    "POST jobs/{job}/completion": {},
    "POST jobs/{job}/failure": {},
    "POST jobs/{job}/error": {"errorCode": "FULL"},
    "PATCH jobs/{job}": {"changeset": {"retries": 1}},
    "POST user-tasks/search": {},
    "POST user-tasks/{task}/assignment": {},
    "POST user-tasks/{task}/completion": {"variables": {"amount": 1}},
    "POST messages/publication": PAID,
    "POST messages/correlation": {"name": "arrived"},
    "POST signals/broadcast": {"signalName": "closed"},
    "POST incidents/search": {},
    "POST process-definitions/search": {},
    "POST element-instances/search": {},
    "POST variables/search": {"filter": {"processInstanceKey": "17"}},
    "PUT element-instances/{instance}/variables": {"variables": {"a": 1}},
    "POST decision-definitions/evaluation": {"decisionDefinitionId": "size"},
}


def fresh_path(client, path):
    """Fill in the key of a new record, so that a value is not refused only because the last request used it up."""
    if "jobs/" in path:
        start(client, "archive")
    if "{job}" in path:
        return path.format(job=activate(client, type="external.store")[-1]["jobKey"])
    if "{" in path:
        key = start(client, "review")
        return path.format(instance=key, task=search(client, "user-tasks", processInstanceKey=key)[0]["userTaskKey"])
    return path


def bodies(send, valid, variables):
    """Yield copies of a valid body with a placeholder in one field."""

    def fields(body):
        return send(json.dumps(body)).json["detail"].split("Supported: ")[1].rstrip(".").split(", ")

    yield HOLE
    for name in fields({"?": 1}):
        yield {key: value for key, value in valid.items() if key != name.replace("DefinitionKey", "DefinitionId")} | {
            name: HOLE
        }
        inner = fields({name: {"?": 1}}) if name in ("filter", "page", "changeset") else ()
        for field in variables if name == "variables" else inner:
            for value in (HOLE, {"$in": [HOLE]}) if name == "filter" else (HOLE,):
                yield valid | {name: valid.get(name, {}) | {field: value}}
        if name == "sort":
            yield from (valid | {name: [term]} for term in ({"field": HOLE}, {"field": "state", "order": HOLE}))


@pytest.mark.both_databases
@pytest.mark.parametrize("route", ROUTES)
def test_no_value_causes_a_server_error(api, route):
    api.engine.deploy(files())
    client, (method, pattern) = api.client(OWN), route.split()
    valid = {"assignee": api.product.holder(DESK).actor.id} if "assignment" in route else ROUTES[route]
    path = fresh_path(client, pattern)

    def send(text):
        return client.open(f"/v2/{path}", method=method, data=text, content_type="application/json")

    for body in bodies(send, valid, VARIABLES if "{task}" in route else ("unit", "amount")):
        for value in sample_cases(VALUES, f"{route} {body}", every=8):
            text = json.dumps(body).replace(json.dumps(HOLE), value)
            response = send(text.replace('"awaitCompletion": true', '"awaitCompletion": false'))
            assert response.status_code < 500, text[:300]
            if response.status_code >= 400:
                assert response.mimetype == "application/problem+json"
            else:
                path = fresh_path(client, pattern)
    assert send(json.dumps(valid)).status_code in (200, 204)


@pytest.mark.both_databases
def test_the_longest_names_fit_into_an_index(api):
    for length, status in ((191, 200), (255, 400)):
        names = {name: NOISE[index::3][:length] for index, name in enumerate((*PAID, "messageId"))}
        post(api.client(), "messages/publication", status, timeToLive=1000, **names)


@pytest.mark.both_databases
def test_a_variable_that_is_too_long_to_index_is_not_reported_as_an_outage(api, database_url):
    api.engine.deploy(files())
    order_status = 200 if database_url.startswith("sqlite") else 413
    for process_id, name, status in (("review", "unit", 400), ("payment", "order", order_status)):
        post(api.client(), "process-instances", status, processDefinitionId=process_id, variables={name: NOISE})


def test_a_client_is_told_to_repeat_a_deployment_while_the_scanner_is_down(api, monkeypatch):
    def fail(_store, _content):
        raise ScannerUnavailable

    monkeypatch.setattr(DirectoryStore, "scan", fail)
    response = upload(api.client(), {"size.dmn": files()["size.dmn"]})

    assert (response.status_code, response.json["code"]) == (503, "scanner_unavailable")
    assert "Retry-After" in response.headers


@pytest.mark.both_databases
def test_damaged_files_are_refused(api):
    client, whole = api.client(), {name: files()[name] for name in ("review.bpmn", "review.form", "size.dmn")}
    for name, content in whole.items():
        for damaged in (b"", b"[]", b"\xff\0", b"[" * 100_000, content[: len(content) // 2]):
            response = upload(client, whole | {name: damaged})
            assert (response.status_code, response.mimetype) == (400, "application/problem+json"), (name, damaged[:9])
    assert client.post("/v2/deployments", data=b" " * 5_000_000).status_code == 413
    post(client, "deployments", 400)
    for tenant in ("\0", NOISE):
        assert upload(client, whole, tenantId=tenant).status_code in (400, 403)
