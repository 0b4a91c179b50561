"""Large variables are converted outside the write transaction, and never item by item inside it."""

import json
from collections import Counter
from decimal import Decimal

import pytest

from saanphaen.engine import codec
from saanphaen.web.api.common import authentication
from tests.support.api.client import api as api  # noqa: PLC0414
from tests.support.engine.bpmn import bundle, process

COUNT = 2_000
READINGS = ",".join(["1e308"] * COUNT)
ASK = {"type": "external.store", "timeout": 60_000, "maxJobsToActivate": 1, "requestTimeout": -1}


@pytest.fixture
def client(api):
    api.engine.deploy(bundle(process("readings").start().service_task("store", "external.store").end()))
    return api.client()


@pytest.fixture
def work(monkeypatch):
    """Count the work of the codec inside the API's write transactions."""
    counts, inside = Counter(), []
    transact = authentication.transact

    def watched(*args, **kwargs):
        inside.append(True)
        try:
            return transact(*args, **kwargs)
        finally:
            inside.pop()

    def count(name, label, is_counted=lambda _value: True):
        function = getattr(codec, name)

        def counted(value, *args, **kwargs):
            if inside and is_counted(value):
                counts[label] += 1
            return function(value, *args, **kwargs)

        monkeypatch.setattr(codec, name, counted)

    monkeypatch.setattr(authentication, "transact", watched)
    count("_tag_decimal", "numbers written")
    count("_to_json", "numbers converted singly", lambda value: isinstance(value, Decimal))
    count("_decode", "numbers read singly", lambda tag: tag == "$decimal")
    count("from_json", "lists read", lambda value: isinstance(value, list) and len(value) == COUNT)
    return counts


def start(client):
    body = f'{{"processDefinitionId": "readings", "variables": {{"readings": [{READINGS}]}}}}'
    assert client.post("/v2/process-instances", data=body, content_type="application/json").status_code == 200


def test_a_start_only_writes_the_history_the_state_and_the_job(client, work):
    start(client)

    assert work == {"numbers written": 3 * COUNT}


def test_an_activation_reads_the_variables_after_the_commit_and_keeps_exponents(client, work):
    start(client)
    work.clear()

    response = client.post("/v2/jobs/activation", json=ASK)

    assert work == {}
    (job,) = json.loads(response.data, parse_float=Decimal)["jobs"]
    assert job["variables"] == {"readings": [Decimal("1e308")] * COUNT}
    assert len(response.data) < 2 * len(READINGS)


def test_a_completion_that_ends_the_instance_reads_and_writes_the_variables_once(client, work):
    start(client)
    (job,) = client.post("/v2/jobs/activation", json=ASK).json["jobs"]
    work.clear()

    assert client.post(f"/v2/jobs/{job['jobKey']}/completion", json={}).status_code == 204

    assert work == {"lists read": 1, "numbers written": COUNT}
