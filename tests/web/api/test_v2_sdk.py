"""Camunda's Python SDK works unchanged against the product's server on a loopback port."""

from __future__ import annotations

import asyncio
import json
import re
import runpy
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.support.api.api_models import DESK, FORM, OWN, files, post, start
from tests.support.api.client import Api, api
from tests.support.engine.bpmn import bundle, process
from tests.support.servers.request_scheduling import house

__all__ = ["api", "house"]


@pytest.fixture
def client(sdk: Any, configuration: dict[str, str]) -> Iterator[Any]:
    with sdk.CamundaClient(configuration=configuration) as opened:
        yield opened


def _start(sdk: Any, client: Any, process_id: str, **options: object) -> Any:
    body = {"processDefinitionId": process_id, "variables": {"unit": OWN, "order": "A1"}, **options}
    return client.create_process_instance(data=sdk.ProcessCreationById.from_dict(body))


def test_deploys_starts_and_decides(sdk: Any, client: Any, tmp_path: Path) -> None:
    assert client.get_topology().brokers[0].host == "127.0.0.1"
    for name, content in files().items():
        (tmp_path / name).write_bytes(content)
    deployed = client.deploy_resources_from_files([tmp_path / name for name in files()])
    assert [form.form_id for form in deployed.forms] == ["review-form"]
    thai = next(one for one in deployed.processes if one.resource_name == "double.bpmn")
    options = {"variables": {"amount": 0.1}, "awaitCompletion": True, "fetchVariables": ["twice"]}
    assert _start(sdk, client, thai.process_definition_id, **options).variables.to_dict() == {"twice": 0.2}
    by_key = sdk.ProcessCreationByKey.from_dict({"processDefinitionKey": thai.process_definition_key, **options})
    assert client.create_process_instance(data=by_key).process_definition_id == thai.process_definition_id

    request = {"decisionDefinitionKey": deployed.decisions[0].decision_definition_key, "variables": {"amount": 500}}
    decided = client.evaluate_decision(data=sdk.DecisionEvaluationByKey.from_dict(request))
    assert (decided.output, decided.evaluated_decisions[0].matched_rules[0].rule_id) == ('"large"', "large")
    request = {"decisionDefinitionId": "size", "variables": {"amount": 100}}  # two rules match
    failed = client.evaluate_decision(data=sdk.DecisionEvaluationByID.from_dict(request))
    assert (failed.failed_decision_definition_id, failed.output) == ("size", "null")

    parent = _start(sdk, client, "parent").process_instance_key
    client.cancel_process_instance(parent, data=None)  # without `data`, the SDK fails before it sends anything
    query = sdk.ProcessInstanceSearchQuery.from_dict({"filter": {"parentProcessInstanceKey": parent}})
    (child,) = client.search_process_instances(data=query).items
    assert (child.state, child.root_process_instance_key) == ("TERMINATED", parent)
    with pytest.raises(sdk.errors.NotFoundError):
        client.get_process_instance(thai.process_definition_key)


def test_works_on_tasks_variables_and_messages(api: Api, sdk: Any, client: Any) -> None:
    api.engine.deploy(files())
    key = _start(sdk, client, "review").process_instance_key
    (task,) = client.search_user_tasks().items
    assert json.loads(client.get_user_task_form(task.user_task_key).schema) == FORM
    person = api.product.holder(DESK).actor.id
    client.assign_user_task(task.user_task_key, data=sdk.UserTaskAssignmentRequest(assignee=person))
    assigned = client.get_user_task(task.user_task_key)
    assert (assigned.assignee, assigned.state) == (person, "CREATED")
    update = sdk.SetVariableRequest.from_dict({"variables": {"order": "ก2"}})
    client.create_element_instance_variables(task.element_instance_key, data=update)
    answers = sdk.UserTaskCompletionRequest.from_dict({"variables": {"amount": 12.5}})
    client.complete_user_task(task.user_task_key, data=answers)
    query = {"filter": {"processInstanceKey": key, "name": {"$in": ["order", "amount"]}}}
    variables = client.search_variables(data=sdk.VariableSearchQuery.from_dict(query)).items
    assert [one.value for one in variables] == ["12.5", '"ก2"']

    client.publish_message(data=sdk.MessagePublicationRequest(name="paid", correlation_key="A1", time_to_live=60_000))
    buffered, waiting = (_start(sdk, client, "payment").process_instance_key for _ in range(2))
    paid = client.correlate_message(data=sdk.MessageCorrelationRequest(name="paid", correlation_key="A1"))
    assert paid.process_instance_key == waiting
    client.broadcast_signal(data=sdk.SignalBroadcastRequest(signal_name="closed"))
    assert {client.get_process_instance(one).state.value for one in (key, buffered, waiting)} == {"COMPLETED"}
    new = client.correlate_message(data=sdk.MessageCorrelationRequest(name="arrived")).process_instance_key
    assert client.get_process_instance(new).process_definition_id == "intake"


@pytest.mark.both_databases
@pytest.mark.parametrize("strategy", ["BASIC", "OAUTH"])
def test_resolves_an_incident_and_runs_a_worker(api: Api, sdk: Any, client: Any, configuration: dict[str, str]) -> None:
    api.engine.deploy(files())
    key = _start(sdk, client, "archive").process_instance_key
    activation = sdk.JobActivationRequest.from_dict({"type": "external.store", "timeout": 9000, "maxJobsToActivate": 1})
    (job,) = client.activate_jobs(data=activation).jobs
    client.fail_job(job.job_key, data=sdk.JobFailRequest(error_message="disk full"))
    (incident,) = client.search_incidents().items
    assert (incident.error_type, incident.element_instance_key) == ("JOB_NO_RETRIES", job.element_instance_key)
    client.update_job(incident.job_key, data=sdk.JobUpdateRequest.from_dict({"changeset": {"retries": 2}}))
    client.resolve_incident(incident.incident_key)

    async def store(job: Any) -> dict[str, str]:
        return {"stored": job.variables["order"]}

    async def work() -> Any:
        async with sdk.CamundaAsyncClient(configuration=configuration) as other:
            config = sdk.WorkerConfig("external.store", 9000, max_concurrent_jobs=1)
            other.create_job_worker(config, store)
            return await _start(sdk, other, "archive", awaitCompletion=True, requestTimeout=60_000)

    assert asyncio.run(work()).variables["stored"] == "A1"
    assert client.get_process_instance(key).state == "COMPLETED"


def test_the_example_in_the_manual_runs(
    configuration: dict[str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    manual = (Path(__file__).parents[3] / "docs/api/v2.md").read_text()
    (tmp_path / "example.py").write_text(re.findall(r"```python\n(.*?)```", manual, re.DOTALL)[0])
    (tmp_path / "archive.bpmn").write_text(re.findall(r"```xml\n(.*?)```", manual, re.DOTALL)[0])
    for name, value in configuration.items():
        monkeypatch.setenv(name, value)
    monkeypatch.chdir(tmp_path)
    runpy.run_path("example.py")
    assert "Stored as A1.pdf" in capsys.readouterr().out


@pytest.mark.both_databases
def test_a_camunda_8_diagram_runs_with_twenty_workers(sdk: Any, configuration: dict[str, str], tmp_path: Path) -> None:
    job_types = [f"check-{number}" for number in range(20)]
    diagram = process("order").start().parallel("split")
    for number, job_type in enumerate(job_types):
        mappings = {"inputs": {"price": f"=total + {number}"}, "outputs": {f"line{number}": "=line"}}
        diagram.at("split").service_task(f"check{number}", job_type, **mappings)
        if number:
            diagram.to("join")
        else:
            diagram.parallel("join").catch("paid", message="Money collected", key_="=order").end()
    file = tmp_path / "order.bpmn"
    file.write_bytes(bundle(diagram)["bundle.bpmn"])
    payment = {"name": "Money collected", "correlationKey": "A1", "messageId": "invoice-1", "variables": {"paid": True}}

    async def check(job: Any) -> dict[str, str]:
        return {"line": f"{job.variables['customer']} {job.variables['price']}"}

    async def run() -> Any:
        async with sdk.CamundaAsyncClient(configuration=configuration) as client:
            await client.deploy_resources_from_files([file])
            for job_type in job_types:
                client.create_job_worker(sdk.WorkerConfig(job_type, 60_000), check)
            for message in (payment, {**payment, "timeToLive": 60_000}):  # The first is dropped.
                await client.publish_message(data=sdk.MessagePublicationRequest.from_dict(message))
            variables = {"order": "A1", "customer": "มาลี", "total": 100}
            return await _start(sdk, client, "order", variables=variables, awaitCompletion=True, requestTimeout=60_000)

    result = asyncio.run(run())
    assert [result.variables[f"line{number}"] for number in range(20)] == [f"มาลี {price}" for price in range(100, 120)]
    assert result.variables["paid"] is True
    with sdk.CamundaClient(configuration=configuration) as client:
        query = sdk.ProcessDefinitionSearchQuery.from_dict({"filter": {"processDefinitionId": "order"}})
        (definition,) = client.search_process_definitions(data=query).items
        assert client.get_process_definition(result.process_definition_key) == definition
        assert client.get_process_definition_xml(definition.process_definition_key) == file.read_text()
        elements = client.search_element_instances().items
        assert [element.state for element in elements] == ["COMPLETED"] * 25
        assert client.get_element_instance(elements[0].element_instance_key).type_ == "START_EVENT"


@pytest.mark.both_databases
def test_every_sort_field_of_the_sdk_is_accepted(api: Api, sdk: Any) -> None:
    api.engine.deploy(files())
    client = api.client()
    key = start(client, "review")
    start(client, "parent")
    api.engine.fail_job(api.engine.fetch_jobs("external.store")[0].id, "disk full", retries=0)
    for record in ("process-definition", "process-instance", "element-instance", "user-task", "incident", "variable"):
        conditions = {"processInstanceKey": key} if record == "variable" else {}
        for field in getattr(sdk, f"{record.title().replace('-', '')}SearchQuerySortRequestField"):
            query = {"filter": conditions, "sort": [{"field": field.value, "order": "DESC"}]}
            whole = post(client, f"{record}s/search", **query)
            rest = post(client, f"{record}s/search", page={"after": whole["page"]["startCursor"]}, **query)
            assert whole["items"]
            assert rest["items"] == whole["items"][1:], field
            if field.value.endswith("Key"):
                keys = [int(item[field.value] or 0) for item in whole["items"]]
                assert keys == sorted(keys, reverse=True), field
