"""The job routes of `/v2`."""

import datetime as dt

import pytest

from tests.support.api.client import api as api  # noqa: PLC0414
from tests.support.api.jobs import ACTIVATION, ASK, activate, report, start
from tests.support.processes.customising import without_contracts

COMMANDS = [
    ("POST", "/completion", {}),
    ("POST", "/failure", {}),
    ("POST", "/error", {"errorCode": "FULL"}),
    ("PATCH", "", {"changeset": {"retries": 2}}),
    ("PATCH", "", {"changeset": {"timeout": 2}}),
]


def update(client, job, **changes):
    return client.patch(f"/v2/jobs/{job['jobKey']}", json={"changeset": changes}).status_code


def statuses(client, job):
    path = f"/v2/jobs/{job['jobKey']}"
    return {client.open(path + end, method=method, json=body).status_code for method, end, body in COMMANDS}


@pytest.mark.parametrize(
    ("action", "body", "end"), [("completion", {}, "end"), ("error", {"errorCode": "FULL"}, "refused")]
)
def test_a_job_ends_once(api, action, body, end):
    instance, client = start(api), api.client("TH-52")
    (job,) = activate(client, fetchVariable=["title"], worker="w")
    assert (job["variables"], job["tenantId"], job["worker"]) == ({"title": "แผน"}, "TH-52", "w")
    assert activate(client) == []
    assert report(client, job, action, variables={"number": 7}, **body) == 204
    assert api.engine.variables(instance)["number"] == 7
    assert end in {entry.element_id for entry in api.engine.history(instance)}
    assert statuses(client, job) == {404}


def test_failures_keep_variables_and_end_in_an_incident_whose_retries_can_be_set(api):
    instance, client = start(api), api.client()
    (job,) = activate(client)
    assert report(client, job, "failure", retries=5, variables={"sent": 2}) == 204
    (job,) = activate(client)
    assert (job["retries"], job["variables"]["sent"]) == (5, 2)
    assert "sent" not in api.engine.variables(instance)
    assert report(client, job, "failure") == update(client, job, retries=9) == 204
    assert activate(client) == []
    api.engine.retry_incident(api.engine.incidents()[0].id)
    assert activate(client)[0]["retries"] == 9
    assert report(client, job, "failure", retries=1, retryBackOff=5000) == 204
    assert activate(client) == []


def test_only_the_current_lease_completes_a_job(api):
    start(api)
    client = api.client()
    (job,) = activate(client)
    assert report(api.client(), job, "completion") == 409
    assert update(client, job, timeout=0) == 204
    (old,) = activate(client, withLease=True)
    api.product.clock.set(api.product.clock.now() + dt.timedelta(minutes=2))
    (new,) = activate(client, withLease=True)
    results = [report(client, job, "completion", jobLeaseToken=one["jobLeaseToken"]) for one in (job, old, new)]
    assert results == [409, 409, 204]


def test_jobs_need_a_token_its_scope_and_its_unit(api):
    start(api, "TH-50")
    start(api)
    (job,) = activate(api.client("TH-52"), maxJobsToActivate=1)
    assert job["tenantId"] == "TH-52"
    for client, status in (
        (api.product.app.test_client(), 401),
        (api.client(scopes=["read"]), 403),
        (api.client(job_types=["external.other"]), 403),
    ):
        assert statuses(client, job) == {status}
        assert client.post(ACTIVATION, json=ASK | {"type": "external.idle"}).status_code == status
    assert statuses(api.client("TH-50"), job) == {404}
    assert statuses(api.client(processes=["other"]), job) == {403}
    assert api.client("TH-52").post(ACTIVATION, json=ASK | {"tenantIds": ["TH-50"]}).status_code == 403
    assert activate(api.client(processes=["other"])) == activate(api.client(), tenantIds=["TH-51"]) == []
    assert len(activate(api.client(), tenantIds=["<default>"])) == 1


def test_a_statutory_job_shows_only_its_input_mappings(api, monkeypatch):
    without_contracts(monkeypatch)
    start(api, None, "data-update")
    start(api, None, "data-update", inputs={"name": "= title"})
    client = api.client(job_types=["external.file"])
    assert [job["variables"] for job in activate(client)] == [{}, {"name": "แผน"}]


def test_bad_input_leases_and_changes_nothing(api):
    start(api)
    client = api.client()
    for field in (*ASK, "worker", "fetchVariable", "tenantIds", "tenantFilter", "withLease", "unknown"):
        for value in (10**18, [1], {"a": 1}):
            response = client.post(ACTIVATION, json=ASK | {field: value})
            assert (response.status_code, response.mimetype) == (400, "application/problem+json"), field
    (job,) = activate(client)
    assert {update(client, job), update(client, job, retries=0), report(client, job, "error")} == {400}
    assert statuses(client, {"jobKey": "x"}) == {400}
    assert statuses(client, {"jobKey": job["processInstanceKey"]}) == {404}
    assert client.post(f"/v2/jobs/{job['jobKey']}/completion").status_code == 204
