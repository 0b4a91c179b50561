"""Every route is tried without a token, without its scope and from another province."""

import re

import pytest

from saanphaen.web.api.mounting import EXTENSION
from tests.support.api.api_models import DESK, OTHER, OWN, files, post, search, start, upload
from tests.support.api.client import ALL, api
from tests.support.imports.import_cases import ADMIN
from tests.web.api.v1.conftest import office

__all__ = ["api", "office"]

PUBLIC = {"/oauth/token", "/api/v1/docs", "/api/v1/openapi.json"}
SCOPES = {  # The first pattern that matches a route gives the scopes that open it.
    "/api/v1/submissions": {"submit"},
    "/api/v1/": {"plans"},
    "/v2/(topology|<path)": set(),
    "/v2/deployments": {"deploy"},
    "/v2/jobs": {"jobs"},
    "/v2/(messages|signals)": {"messages"},
    "/v2/user-tasks/.*/(assign|completion)": {"tasks"},
    "/v2/user-tasks": {"read", "tasks"},
    "/v2/incidents/search": {"read", "operate"},
    "/v2/.*/(cancellation|resolution|variables)": {"operate"},
    "/v2/process-instances$": {"start"},
    "/v2/decision-definitions": {"read", "start"},
    "/v2/(process-definitions|process-instances|element-instances|variables)/": {"read"},
}


def routes(app, prefix="/"):
    rules = (rule for rule in app.extensions[EXTENSION].url_map.iter_rules() if rule.rule.startswith(prefix))
    found = [(method, rule.rule) for rule in rules for method in sorted(rule.methods - {"HEAD", "OPTIONS"})]
    assert found
    return [(method, rule) for method, rule in found if rule not in PUBLIC]


def test_every_route_needs_a_token_and_its_scope(api):
    clients = {scope: api.client(scopes=[scope]) for scope in ALL}
    signed_in = api.product.browser(ADMIN).client
    for method, rule in routes(api.product.app):
        path = re.sub("<.*?>", "1", rule)
        response = signed_in.open(path, method=method)
        assert (response.status_code, response.mimetype) == (401, "application/problem+json"), rule
        needed = next(scopes for pattern, scopes in SCOPES.items() if re.match(pattern, rule))
        allowed = {scope for scope, client in clients.items() if client.open(path, method=method).status_code != 403}
        assert allowed == (needed or set(ALL)), rule
    assert "/sign-in" in api.client().get("/tasks").location


@pytest.mark.both_databases
def test_another_province_reaches_nothing_through_v2(api):
    api.engine.deploy(files())
    owner, stranger = api.client(OWN), api.client(OTHER)
    instance, *_others = (start(owner, name) for name in ("review", "payment", "archive", "archive", "archive"))
    lease = {"type": "external.store", "timeout": 9000, "maxJobsToActivate": 2, "requestTimeout": -1}
    job, failed = post(owner, "jobs/activation", **lease)["jobs"]
    post(owner, f"jobs/{failed['jobKey']}/failure", 204)
    keys = {
        "process-instances": instance,
        "element-instances": job["elementInstanceKey"],
        "jobs": job["jobKey"],
        "user-tasks": search(owner, "user-tasks")[0]["userTaskKey"],
        "incidents": search(owner, "incidents")[0]["incidentKey"],
    }
    paid = {"name": "paid", "correlationKey": "A1"}
    bodies = {
        "process-instances": {"processDefinitionId": "archive", "tenantId": OWN},
        "activation": {**lease, "tenantIds": [OWN]},
        "publication": {**paid, "tenantId": OWN},
        "correlation": {**paid, "tenantId": OWN},
        "broadcast": {"signalName": "closed", "tenantId": OWN},
        "evaluation": {"decisionDefinitionId": "size", "tenantId": OWN},
        "assignment": {"assignee": api.product.holder(DESK).actor.id},
        "variables": {"variables": {"x": 1}},
        "error": {"errorCode": "x"},
        "<key>": {"changeset": {"retries": 2}},
    }
    for method, rule in routes(api.product.app, "/v2"):
        records, action = rule.split("/")[2], rule.split("/")[-1]
        if records == "process-definitions":  # All units share them.
            assert stranger.open(rule.replace("<key>", job["processDefinitionKey"]), method=method).status_code == 200
        elif action == "search":
            body = {"filter": {"processInstanceKey": instance} if records == "variables" else {}}
            assert owner.post(rule, json=body).json["items"]
            found = stranger.post(rule, json=body)
            assert found.status_code == 404 or (found.json["items"], found.json["page"]["totalItems"]) == ([], 0)
        elif action == "deployments":
            assert upload(stranger, files()).status_code == 403
        elif not action.startswith(("topology", "<path")):
            path = rule.replace("<key>", keys.get(records, ""))
            response = stranger.open(path, method=method, json=bodies.get(action, {}))
            assert response.status_code == (404 if "<key>" in rule else 403), (rule, response.text)
    assert post(stranger, "jobs/activation", **lease)["jobs"] == []
    post(stranger, "messages/correlation", 404, **paid)
    post(owner, "messages/correlation", **paid)
    post(stranger, "signals/broadcast", signalName="closed")
    for unit, count in {"TH": 5, "NORTH": 5, "NU1": 5, "NU2": 0, f"{OWN}-AGRI": 0}.items():
        assert len(search(api.client(unit), "process-instances", state="ACTIVE")) == count, unit


def test_another_province_reaches_nothing_through_v1(office):
    owner, stranger, key = office.api.client(office.unit), office.api.client(OWN), {"Idempotency-Key": "a"}
    office.play_to("sign_submission")
    bodies = {"values": office.values(), "progress": office.progress()}
    sent = owner.post("/api/v1/submissions/values", json=bodies["values"], headers=key).json["id"]
    ids = {"plan_id": office.document_id, "number": 1, "year_id": office.year.id, "measure_id": office.rice}
    for method, rule in routes(office.app, "/api/v1"):
        path = re.sub(r"<\w+:(\w+)>", r"{\1}", rule).format(**ids, submission_id=sent)
        path += f"?cycle={office.cycle}" if rule == "/api/v1/projects" else ""
        request = {"method": method, "json": bodies.get(rule.split("/")[-1]), "headers": {"Idempotency-Key": rule}}
        theirs, ours = stranger.open(path, **request), owner.open(path, **request)
        assert ours.status_code in {200, 202}, (rule, ours.text)
        if "<" in rule or method == "POST":
            assert theirs.status_code == 404, (rule, theirs.text)
        else:
            assert ours.json["items"], rule
            assert theirs.json["items"] == [], rule


def test_answers_over_https_forbid_plain_http(api):
    client = api.product.app.test_client()

    for path in ("/api/v1/openapi.json", "/api/v1/nothing", "/v2/topology", "/oauth/token"):
        secure, plain = (client.get(path, base_url=f"{scheme}://localhost").headers for scheme in ("https", "http"))
        assert secure["Strict-Transport-Security"] == "max-age=31536000; includeSubDomains"
        assert "Strict-Transport-Security" not in plain
