"""Access rules, searches and input checks of `/v2`."""

from __future__ import annotations

import base64
import datetime as dt
import json
from decimal import Decimal
from typing import Any

import pytest
from flask.testing import FlaskClient
from sqlalchemy import update

from saanphaen.engine.services import queries, query_pages
from saanphaen.engine.store import IncidentRow
from saanphaen.web.api.v2.aliases import from_api_id, to_api_id
from saanphaen.web.api.v2.keys import KeyKind, decode_key, element_key, instance_of_element
from tests.support.api.api_models import DESK, OTHER, OWN, THAI_ID, files, post, search, start, upload
from tests.support.api.client import ALL, Api, api
from tests.support.engine.bpmn import process

__all__ = ["api"]
Route = tuple[str, str, str, dict[str, Any]]


@pytest.fixture
def own(api: Api) -> FlaskClient:
    api.engine.deploy(files())
    return api.client(OWN)


@pytest.fixture
def routes(api: Api, own: FlaskClient) -> list[Route]:
    """Return a valid request for each route as method, path, scopes and body, in an order in which all succeed."""
    key, _, failing, *_ = (start(own, name) for name in ("review", "payment", "archive", "payment"))
    api.engine.fail_job(api.engine.fetch_jobs("external.store")[0].id, "disk full", retries=0)
    task, incident = search(own, "user-tasks")[0]["userTaskKey"], search(own, "incidents")[0]["incidentKey"]
    tenant, paid = {"tenantId": OWN}, {"name": "paid", "correlationKey": "A1", "tenantId": OWN}
    paging = {"sort": [{"field": "name", "order": "DESC"}], "page": {"limit": 5, "from": 0, "after": None}}
    return [
        ("POST", "process-instances/search", "read", {"filter": {**tenant, "processDefinitionVersion": 1}}),
        ("POST", "user-tasks/search", "read tasks", {"filter": {"candidateGroup": DESK, "dueDate": None}, **paging}),
        ("POST", "incidents/search", "read operate", {"filter": {"errorType": {"$in": ["JOB_NO_RETRIES"]}}}),
        ("POST", "variables/search", "read", {"filter": {"processInstanceKey": key}, **paging}),
        (
            "POST",
            "process-instances",
            "start",
            {"processDefinitionId": "archive", "processDefinitionVersion": -1, **tenant},
        ),
        ("GET", f"process-instances/{key}", "read", {}),
        ("PUT", f"element-instances/{key}/variables", "operate", {"variables": {"note": "x"}}),
        ("GET", f"user-tasks/{task}", "read tasks", {}),
        ("GET", f"user-tasks/{task}/form", "read tasks", {}),
        ("POST", f"user-tasks/{task}/assignment", "tasks", {"assignee": api.product.holder(DESK).actor.id}),
        ("POST", f"user-tasks/{task}/completion", "tasks", {"variables": {"amount": 5}}),
        ("POST", f"incidents/{incident}/resolution", "operate", {}),
        ("POST", f"process-instances/{failing}/cancellation", "operate", {}),
        ("POST", "messages/publication", "messages", {**paid, "timeToLive": 0}),
        ("POST", "messages/correlation", "messages", paid),
        ("POST", "signals/broadcast", "messages", {"signalName": "closed", **tenant}),
        ("POST", "decision-definitions/evaluation", "read start", {"decisionDefinitionId": "size", **tenant}),
    ]


@pytest.mark.both_databases
def test_each_route_needs_a_token_its_scope_and_its_province(api: Api, routes: list[Route]) -> None:
    anonymous, other = api.product.app.test_client(), api.client(OTHER)
    for method, path, scopes, body in routes:
        clients = (
            anonymous,
            api.client(OWN, set(ALL) - set(scopes.split())),
            other,
            api.client(OWN, scopes.split()[-1:]),
        )
        nobody, unscoped, foreign, allowed = (one.open(f"/v2/{path}", method=method, json=body) for one in clients)
        assert (nobody.status_code, unscoped.status_code) == (401, 403), path
        assert allowed.status_code in (200, 204), allowed.text
        if path.endswith("search"):
            assert allowed.get_json()["items"], path
            assert (foreign.get_json()["items"], foreign.get_json()["page"]["totalItems"]) == ([], 0), path
        else:
            assert foreign.status_code == (403 if "tenantId" in body else 404), path
    deployers = (anonymous, api.client("TH", set(ALL) - {"deploy"}), other, api.client("TH", ["deploy"]))
    assert [upload(one, files()).status_code for one in deployers] == [401, 403, 403, 200]
    statuses = [one.get(f"/v2/{path}").status_code for one in (anonymous, other) for path in ("topology", "users/1")]
    assert statuses == [401, 401, 200, 501]
    limited = api.client(OWN, processes=["review"])
    assert [one["processDefinitionId"] for one in search(limited, "process-instances")] == ["review"]


@pytest.mark.both_databases
def test_unsupported_options_and_malformed_keys_are_refused(own: FlaskClient, routes: list[Route]) -> None:
    for method, path, _, body in (route for route in routes if route[0] != "GET"):
        for url, sent in ((path, {**body, "tags": ["a"]}), (f"{path}?tags=a", body)):
            assert "`tags` is not supported" in own.open(f"/v2/{url}", method=method, json=sent).get_json()["detail"]
    assert own.get("/v2/topology", headers={"Host": "localhost:99999"}).status_code in (200, 400)
    keys = ("abc", "๑", "-1", "9" * 25, str(2**62 + KeyKind.INSTANCE))
    assert [own.get(f"/v2/process-instances/{key}").status_code for key in keys] == [400, 400, 404, 404, 404]
    for position in (["x"], [1, 2], [{"time": 1}], [2**63], 7):
        post(
            own, "incidents/search", 400, page={"after": base64.b64encode(json.dumps([[], position]).encode()).decode()}
        )
    for wrong in ({"state": "DONE"}, {"name": {"$like": "a*"}}, {"dueDate": "0001-01-01T00:00:00+07:00"}):
        post(own, "user-tasks/search", 400, filter=wrong)
    post(own, "variables/search", 400)


def test_messages_stay_in_their_unit_and_are_not_buffered_by_default(api: Api, own: FlaskClient) -> None:
    other = api.client(OTHER)
    post(own, "messages/publication", name="paid", correlationKey="A1")
    post(other, "messages/publication", name="paid", correlationKey="A1", timeToLive=60_000)
    key = start(own, "payment", tenantId="<default>")
    post(other, "messages/correlation", 404, name="paid", correlationKey="A1")
    assert post(own, "messages/correlation", name="paid", correlationKey="A1")["processInstanceKey"] == key
    post(other, "signals/broadcast", signalName="closed")
    assert search(own, "process-instances")[0]["state"] == "ACTIVE"
    post(api.client(), "signals/broadcast", 403, signalName="closed", tenantId="TH-999")


def test_statutory_instances_can_only_be_listed(api: Api, own: FlaskClient) -> None:
    api.product.open_cycle([OWN])
    task = search(own, "user-tasks", state="CREATED")[0]
    national, key = api.client(), task["processInstanceKey"]
    post(national, "variables/search", 403, filter={"processInstanceKey": key})
    post(national, f"user-tasks/{task['userTaskKey']}/completion", 403)
    post(national, f"user-tasks/{task['userTaskKey']}/assignment", 403, assignee=api.product.holder(DESK).actor.id)
    post(national, f"process-instances/{task['rootProcessInstanceKey']}/cancellation", 403)
    post(national, "process-instances", 403, processDefinitionKey=task["processDefinitionKey"])
    assert national.put(f"/v2/element-instances/{key}/variables", json={"variables": {"a": 1}}).status_code == 403
    post(own, "process-instances", 403, processDefinitionId="archive", businessId=task["businessId"])


def _pages(client: FlaskClient, records: str, field: str, **body: Any) -> list[str]:
    found, after = [], None
    while (page := post(client, f"{records}/search", page={"limit": 1, "after": after}, **body))["items"]:
        found.append(page["items"][0][field])
        after = page["page"]["endCursor"]
    return found


@pytest.mark.both_databases
def test_sorts_pages_and_counts(own: FlaskClient, monkeypatch: pytest.MonkeyPatch) -> None:
    keys = [start(own, "review", businessId=name) for name in ("b", "", "a", "b", "")]
    post(own, f"process-instances/{keys[3]}/cancellation", 204)
    post(own, f"user-tasks/{search(own, 'user-tasks')[2]['userTaskKey']}/completion", 204, variables={"amount": 1})
    for records, field, order, expected in (
        ("process-instances", "businessId", "ASC", [2, 0, 3, 1, 4]),
        ("process-instances", "businessId", "DESC", [0, 3, 2, 1, 4]),
        ("process-instances", "endDate", "DESC", [2, 3, 0, 1, 4]),
        ("process-instances", "hasIncident", "ASC", [0, 1, 2, 3, 4]),
        ("user-tasks", "completionDate", "ASC", [2, 0, 1, 3, 4]),
    ):
        found = _pages(own, records, "processInstanceKey", sort=[{"field": field, "order": order}])
        assert [keys.index(key) for key in found] == expected, field
    assert _pages(own, "variables", "name", filter={"processInstanceKey": keys[0]}) == ["order", "unit"]
    assert len(search(own, "process-instances", businessId={"$neq": "b"}, hasIncident=False)) == 3
    assert len(search(own, "process-instances", endDate={"$exists": False})) == 3
    assert len(search(own, "process-instances", endDate={"$gte": "2026-03-02T09:00:00+07:00"})) == 2
    assert search(own, "user-tasks", candidateGroup={"$in": [DESK[:-1], DESK.upper(), "%"]}) == []
    last = post(own, "process-instances/search", page={"from": 4})
    assert ([one["startDate"] for one in last["items"]], last["page"]["totalItems"]) == (["2026-03-02T02:00:00Z"], 5)
    for module in (queries, query_pages):
        monkeypatch.setattr(module, "MAX_TOTAL", 3)
    page = post(own, "process-instances/search")["page"]
    assert (page["totalItems"], page["hasMoreTotalItems"]) == (3, True)


def test_completion_applies_the_checks_of_the_form(api: Api, own: FlaskClient) -> None:
    key = start(own, "review")
    task = f"user-tasks/{search(own, 'user-tasks')[0]['userTaskKey']}"
    for status in (204, 409):
        post(own, f"{task}/assignment", status, assignee=api.product.holder(DESK).actor.id, allowOverride=False)
    assert "`amount`" in post(own, f"{task}/completion", 400)["detail"]
    for wrong in ({"amount": 0}, {"day": "soon"}, {"urgent": "yes"}, {"lines": 3}, {"lines": [{"count": 10}]}):
        assert post(own, f"{task}/completion", 400, variables={"amount": 1, **wrong})["code"] == "form_invalid"
    huge = own.post(f"/v2/{task}/completion", data='{"variables": {"amount": 1e99999999999999999}}')
    assert huge.status_code == 400
    sent = {"amount": 1.1, "day": "2026-03-02", "urgent": True, "lines": [{"count": 2}], "unit": "x", "order": "B"}
    post(own, f"{task}/completion", 204, variables=sent)
    stored = api.engine.variables(str(decode_key(KeyKind.INSTANCE, key)))
    assert stored == {**sent, "amount": Decimal("1.1"), "day": dt.date(2026, 3, 2), "unit": OWN}
    post(own, f"{task}/completion", 409, variables=sent)


def test_completion_leaves_a_persons_draft_for_her_to_read(api: Api, own: FlaskClient) -> None:
    start(own, "review")
    key = search(own, "user-tasks")[0]["userTaskKey"]
    page = f"/tasks/{decode_key(KeyKind.TASK, key)}"
    planner = api.product.browser(api.product.holder(DESK).actor.id, DESK)
    planner.post(f"{page}/draft", {"v:amount": "987"})

    post(own, f"user-tasks/{key}/completion", 204, variables={"amount": 1})

    assert "987" in planner.get(page).text
    assert "Check" in planner.get("/notifications").text


def test_a_case_starts_only_for_a_unit_at_which_its_roles_exist(api: Api, own: FlaskClient) -> None:
    national = api.client()
    for unit in ("TH-99", "NU1", 52):
        refusal = post(national, "process-instances", 400, processDefinitionId="review", variables={"unit": unit})
        assert refusal["code"] == "unit_not_suitable"
    assert search(national, "process-instances") == []
    start(own, "archive", variables={"unit": "kg"})


@pytest.mark.parametrize(
    ("event", "path", "field"),
    [
        ("message", "messages/publication", "name"),
        ("message", "messages/correlation", "name"),
        ("signal", "signals/broadcast", "signalName"),
    ],
)
def test_a_message_or_signal_that_starts_a_case_gets_the_checks_of_a_start(
    api: Api, own: FlaskClient, event, path, field
):
    by_event = process("by-event").start(**{event: "wanted"})
    by_event.user_task("check", groups='="province_strategy@" + unit', form="review-form").end()
    api.engine.deploy({**by_event.file(), "review.form": files()["review.form"]})
    national, sent = api.client(), {field: "wanted", "tenantId": OWN}

    assert post(own, path, 400, **sent, variables={"unit": "TH52"})["code"] == "unit_not_suitable"
    assert f"cannot send a task to {OTHER}" in post(national, path, 403, **sent, variables={"unit": OTHER})["detail"]
    assert search(national, "process-instances") == []

    post(api.client(OWN, scopes=["messages"]), path, **sent, variables={"unit": OWN})
    assert [task.candidate_groups for task in api.engine.tasks()] == [(DESK,)]


def test_variables_are_plain_exact_json(api: Api, own: FlaskClient) -> None:
    key = start(own, "archive", variables={"a": {"$decimal": "1"}, "b": 10**30, "z": "x" * 9000})
    api.engine.set_variables(str(decode_key(KeyKind.INSTANCE, key)), {"c": [Decimal("1.50"), dt.timedelta(days=1)]})
    *short, long = search(own, "variables", processInstanceKey=key)
    assert [one["value"] for one in short] == ['{"$decimal":"1"}', str(10**30), '[1.50,"P1D"]']
    assert long["isTruncated"]
    whole = post(own, "variables/search?truncateValues=false", filter={"processInstanceKey": key, "name": "z"})
    assert json.loads(whole["items"][0]["value"]) == "x" * 9000


def test_deployments_warn_or_refuse_and_a_timeout_leaves_the_instance_running(api: Api) -> None:
    client = api.client()
    for wrong in ({}, {"a.bpmn": b"<"}, {"a.txt": b"a"}, {name: files()[name] for name in ("review.form", "size.dmn")}):
        assert upload(client, wrong).status_code == 400, wrong
    post(client, "decision-definitions/evaluation", 404, decisionDefinitionId="size")
    warnings = upload(client, files()).json["warnings"]
    assert [one["elementId"] for one in warnings if one["code"] == "id_aliased"] == [THAI_ID]
    for tag, status in (("first", 200), ("second", 404)):
        post(client, "process-instances", status, processDefinitionId=THAI_ID, processDefinitionVersionTag=tag)
    late = post(client, "process-instances", 504, processDefinitionId="archive", awaitCompletion=True, requestTimeout=1)
    (running,) = search(client, "process-instances", state="ACTIVE", processDefinitionId="archive")
    assert running["processInstanceKey"] in late["detail"]


@pytest.mark.parametrize("identifier", ["order", "cafe", THAI_ID, "_hex_61", "1a"])
def test_aliases_are_ascii_and_reversible(identifier: str) -> None:
    assert to_api_id(identifier).isascii()
    assert from_api_id(to_api_id(identifier)) == from_api_id(identifier) == identifier


@pytest.mark.usefixtures("routes")
def test_an_incident_without_a_matching_type_is_found_as_unknown(api: Api, own: FlaskClient) -> None:
    filters = ("UNKNOWN", {"$neq": "UNKNOWN"}, {"$in": ["UNKNOWN", "JOB_NO_RETRIES"]})
    assert [len(search(own, "incidents", errorType=one)) for one in filters] == [0, 1, 1]
    with api.engine.unit_of_work() as uow:
        uow.session.execute(update(IncidentRow).values(code="call_depth"))
    assert [len(search(own, "incidents", errorType=one)) for one in filters] == [1, 0, 1]


def test_parallel_tokens_have_distinct_keys() -> None:
    keys = {element_key(7, f"{head}{number}") for number in range(10_000) for head in ("t", "t2.", "t99.")}
    assert (len(keys), set(map(instance_of_element, keys))) == (30_000, {7})
