"""Long polls on the real server, which has one working thread here."""

import json
import select
from http.client import HTTPResponse

import pytest
from sqlalchemy import update

from saanphaen.web.api.v2 import waiting
from saanphaen.web.api.v2.waiting import EXTENSION, WaiterQuota, Watcher
from saanphaen.web.core.runtime.cpu_slots import ABANDONED
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from tests.support.api.api_models import files
from tests.support.api.client import api as api  # noqa: PLC0414
from tests.support.api.jobs import ACTIVATION, ASK, activate, start
from tests.support.servers.request_scheduling import house

__all__ = ["house"]


@pytest.fixture
def waiters(api, house):
    house.app = api.product.app
    watcher = house.app.extensions["saanphaen_api"].extensions[EXTENSION] = Watcher(api.engine)
    house.open()
    yield lambda count: house.until(lambda: sum(bool(one.waiting_for) for one in watcher.waiters) == count)
    house.server.closed_at = 0
    house.until(lambda: not any(line.requests for line in house.server.lines()))


def request(token, path, fields):
    body = json.dumps(fields)
    head = f"Host: localhost\r\nAuthorization: Bearer {token}\r\nContent-Type: application/json"
    return f"POST {path} HTTP/1.1\r\n{head}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


def poll(house, token, wait=60_000):
    return house.call(request(token, ACTIVATION, ASK | {"requestTimeout": wait}))


def answer(house, connection):
    house.until(lambda: select.select([connection], [], [], 0)[0])
    connection.settimeout(30)
    with HTTPResponse(connection) as response:
        response.begin()
        return response.status, json.loads(response.read() or "null")


def test_pages_answer_with_60_polls_open_and_a_shutdown_answers_them_all(api, house, waiters):
    tokens = [api.token(unit) for unit in ("TH-50", "TH-51", "TH-52", "TH-53")]
    polls = [poll(house, token) for token in tokens for _ in range(15)]
    waiters(60)
    house.answered(house.get("/sign-in"))
    waiters(60)
    start(api)
    house.until(lambda: select.select(polls, [], [], 0)[0])
    waiters(59)
    house.server.close_listener()
    counts = [len(answer(house, one)[1]["jobs"]) for one in polls]
    assert sum(counts) == sum(counts[30:45]) == 1
    house.until(lambda: house.server.thread_limiter.threads == 1)


def waiting_start(house, token):
    fields = {"processDefinitionId": "archive", "awaitCompletion": True, "requestTimeout": 60_000}
    return house.call(request(token, "/v2/process-instances", fields))


def test_sixty_polls_of_one_account_leave_room_for_a_waiting_start(api, house, waiters):
    api.engine.deploy(files())
    token = api.token()
    for _ in range(60):
        poll(house, token)
    waiters(60)
    connection = waiting_start(house, token)
    waiters(61)
    api.engine.finish_job(api.engine.fetch_jobs("external.store")[0].id)
    assert answer(house, connection)[0] == 200


def test_surplus_polls_get_no_jobs_and_only_surplus_starts_are_refused(api, house, waiters, monkeypatch):
    """The SDK's `runtime/backpressure.py` throttles the whole client after a 503 with `RESOURCE_EXHAUSTED`."""
    for name in ("POLLS", "RESULTS"):
        monkeypatch.setattr(waiting, name, WaiterQuota(per_account=1, total=2))
    api.engine.deploy(files())
    for count in (2, 4):
        token = api.token()
        poll(house, token)
        waiting_start(house, token)
        waiters(count)
        assert answer(house, poll(house, token)) == (200, {"jobs": []})
        assert answer(house, waiting_start(house, token))[0] == 503
    monkeypatch.setattr(waiting, "SURPLUS_POLLS", WaiterQuota(per_account=0, total=0))
    assert answer(house, poll(house, api.token())) == (200, {"jobs": []})
    assert answer(house, waiting_start(house, api.token()))[1]["title"] == "RESOURCE_EXHAUSTED"
    assert len(api.engine.instances(process_id="archive")) == 2


def test_a_worker_keeps_its_connection_after_a_completion(api, house, waiters):
    token = api.token()
    connection = poll(house, token)
    waiters(1)
    start(api)
    (job,) = answer(house, connection)[1]["jobs"]
    for status in (204, 404):
        connection.sendall(request(token, f"/v2/jobs/{job['jobKey']}/completion", {}))
        assert answer(house, connection)[0] == status


def test_the_job_of_a_worker_that_stays_silent_goes_to_another_after_its_timeout(api, house, waiters):
    silent_token, other_token = api.token(), api.token()
    silent = poll(house, silent_token)
    waiters(1)
    instance = start(api)
    (job,) = answer(house, silent)[1]["jobs"]
    completion = f"/v2/jobs/{job['jobKey']}/completion"
    other = poll(house, other_token)
    waiters(1)

    api.product.clock.advance(seconds=ASK["timeout"] / 1000 + 1)

    assert [taken["jobKey"] for taken in answer(house, other)[1]["jobs"]] == [job["jobKey"]]
    for connection, token, status in ((silent, silent_token, 409), (other, other_token, 204)):
        connection.sendall(request(token, completion, {"variables": {"status": status}}))
        assert answer(house, connection)[0] == status
    assert api.engine.variables(instance)["status"] == 204


def test_a_poll_that_was_abandoned_in_the_queue_takes_no_job(api):
    start(api)
    assert api.client().post(ACTIVATION, json=ASK, environ_overrides={ABANDONED: lambda: True}).json == {"jobs": []}
    assert len(activate(api.client())) == 1


def test_expired_abandoned_and_revoked_polls_take_no_job(api, house, waiters):
    assert answer(house, poll(house, api.token(), wait=1)) == (200, {"jobs": []})
    revoked = poll(house, api.token())
    waiters(1)
    with api.engine.unit_of_work() as uow:
        uow.session.execute(update(ServiceAccount).values(revoked_at=uow.now))
    abandoned = poll(house, api.token())
    waiters(2)
    abandoned.close()
    start(api)
    assert answer(house, revoked)[0] == 401
    house.until(lambda: not any(line.requests for line in house.server.lines()))
    assert len(activate(api.client())) == 1
