"""Behaviour that Camunda 8 documents. The YAML files are those of its Orchestration Cluster API specification."""

import datetime as dt
from dataclasses import replace

import pytest

from saanphaen.engine import DiagramSteps
from saanphaen.workflows import install
from tests.support.api.api_models import OTHER, OWN, files, post, search, start, upload
from tests.support.api.client import api
from tests.support.api.jobs import activate, deploy, own
from tests.support.engine.bpmn import bundle

__all__ = ["api"]


def test_an_input_mapping_adds_a_variable_and_hides_none(api):
    """jobs.yaml: a job has all variables that are visible in its scope, or those of them in `fetchVariable`."""
    client = api.client()
    deploy(client, own().service_task("charge", "charge-card", inputs={"price": "=total"}).end())
    for names, expected in (([], {"total": 5, "customer": "A", "price": 5}), (["customer"], {"customer": "A"})):
        start(client, "own", variables={"total": 5, "customer": "A"})
        (job,) = activate(client, type="charge-card", fetchVariable=names)
        assert job["variables"] == expected


@pytest.mark.both_databases
def test_the_id_of_a_discarded_message_is_free_again(api):
    """Concepts, "Messages", "Message uniqueness": an ID can be published again once its message is discarded."""
    api.engine.deploy(files())
    client = api.client()

    def publish(**options):
        return post(client, "messages/publication", name="paid", correlationKey="A1", messageId="1", **options)

    dropped = publish()
    buffered = publish(timeToLive=1000)
    assert dropped != buffered == publish()
    api.product.clock.set(api.product.clock.now() + dt.timedelta(seconds=1))
    start(client, "payment")
    start(client, "payment")
    delivered = publish()
    assert buffered != delivered == publish()
    assert [step["elementId"] for step in search(client, "element-instances", state="ACTIVE")] == ["closed", "paid"]


def test_a_job_type_is_any_text_or_expression_but_never_a_built_in_one(api):
    """BPMN, "Service tasks", "Task definition": the type is a static value or an expression."""
    client = api.client()
    (warning,) = upload(client, bundle(own().service_task("work", "plan_submit").end())).json["warnings"][-1:]
    assert warning["code"] == "similar_job_type"
    assert "`plan.submit`" in warning["detail"]
    deploy(client, own().service_task("work", "=kind").end())
    api.engine.deploy(bundle(own("drawn").service_task("work", "=kind").end()))
    for kind in ("io.example:mail:1", "plan.submit"):
        start(client, "own", variables={"kind": kind})
        start(client, "drawn", variables={"kind": kind})
        api.engine.start("own", {"kind": kind})
    assert len(activate(client, type="io.example:mail:1")) == 3
    assert [incident["code"] for incident in search(client, "incidents")] == ["job_type_reserved"] * 3


def test_an_account_runs_a_notify_step_but_cannot_write_one(api):
    client = api.client()
    files = bundle(own("told").service_task("work", "mail").end())
    file = next(name for name in files if name.endswith(".bpmn"))
    diagram = DiagramSteps(files[file].replace(b'"mail"', b'"saanphaen.notify"'))
    diagram.set_header("work", "text", "Ready")
    diagram.map_input("work", "recipients", '="nesdc@TH"')
    files[file] = diagram.written()

    assert upload(client, files).status_code == 403
    api.engine.deploy(files)
    start(client, "told")
    assert [case["state"] for case in search(client, "process-instances")] == ["COMPLETED"]
    deploy(client, own().service_task("work", "=kind").end())
    start(client, "own", variables={"kind": "saanphaen.notify"})
    assert [incident["code"] for incident in search(client, "incidents")] == ["job_type_reserved"]


def test_a_new_handler_cannot_take_a_name_that_offices_may_use(monkeypatch):
    area = replace(install.PLANS, handlers=lambda *_: {"charge-card": print, "saanphaen.charge": print})
    monkeypatch.setattr(install, "_PLANNING_AREAS", (area,))
    with pytest.raises(ValueError, match="charge-card"):
        install.known_work()


@pytest.mark.both_databases
def test_definitions_are_found_by_version_and_within_the_accounts_list(api):
    """`ProcessDefinitionFilter`: `isLatestVersion` says whether to return only the latest version of each process."""
    for end in ("first", "second"):
        api.engine.deploy(bundle(own().end(end)))
    client = api.client(OWN, processes=["own"])
    for conditions, versions in (
        ({"isLatestVersion": True}, [2]),
        ({"isLatestVersion": False, "state": "ACTIVE", "hasStartForm": False, "tenantId": "<default>"}, [1, 2]),
        ({"state": "DELETED"}, []),
        ({"tenantId": OTHER}, []),
    ):
        assert [item["version"] for item in search(client, "process-definitions", **conditions)] == versions
    (other,) = search(api.client(), "process-definitions", processDefinitionId="consultation")
    assert client.get(f"/v2/process-definitions/{other['processDefinitionKey']}/xml").status_code == 404


@pytest.mark.both_databases
def test_element_instances_have_the_keys_of_their_jobs_and_incidents(api):
    """`ElementInstanceResult`: an element instance with an incident also has the `incidentKey`."""
    client = api.client()
    deploy(client, own().service_task("pack", "pack", each="=[1, 2]", item="box").end())
    key = start(client, "own")
    done, failed = activate(client, type="pack")
    post(client, f"jobs/{done['jobKey']}/completion", 204)
    post(client, f"jobs/{failed['jobKey']}/failure", 204)
    (element,) = search(client, "element-instances", hasIncident=True)
    (incident,) = search(client, "incidents", elementInstanceKey=failed["elementInstanceKey"])
    assert element["elementInstanceKey"] == failed["elementInstanceKey"]
    assert (element["incidentKey"], element["state"], element["endDate"]) == (incident["incidentKey"], "ACTIVE", None)
    post(client, f"process-instances/{key}/cancellation", 204)
    assert [(item["type"], item["state"]) for item in search(client, "element-instances", elementId="pack")] == [
        ("MULTI_INSTANCE_BODY", "TERMINATED"),
        ("SERVICE_TASK", "COMPLETED"),
        ("SERVICE_TASK", "TERMINATED"),
    ]


@pytest.mark.both_databases
def test_a_page_can_have_more_than_a_thousand_items(api):
    """search-models.yaml: the maximum of `limit` is 10,000."""
    client = api.client()
    deploy(client, own().script("count", "=1", "result", each="=for i in 1..1001 return i").end())
    start(client, "own")
    items = post(client, "element-instances/search", page={"limit": 10_000})["items"]
    assert len(items) == len({item["elementInstanceKey"] for item in items}) == 1004
    assert "10000" in post(client, "element-instances/search", 400, page={"limit": 10_001})["detail"].replace(",", "")


def test_the_empty_lists_of_the_java_client_are_ignored(api):
    """`AdvancedSearchFilterUtil` skips empty lists, which camunda-client-java 8.9 sends beside each plain filter."""
    client = api.client()
    deploy(client, own().service_task("work", "=missing").end())
    api.engine.deploy(files())
    start(client, "review")
    key = start(client, "own")
    start(client, "own")
    for records, field, value, count in (
        ("incidents", "processInstanceKey", key, 1),
        ("process-definitions", "processDefinitionId", "own", 1),
        ("variables", "processInstanceKey", key, 2),
        ("process-instances", "state", "ACTIVE", 3),
        ("user-tasks", "state", "CREATED", 1),
    ):
        assert len(search(client, records, **{field: {"$eq": value, "$in": [], "$notIn": []}})) == count, records
    assert len(search(client, "incidents", processInstanceKey={"$neq": key, "$in": [], "$notIn": []})) == 1
    assert len(search(client, "incidents", processInstanceKey={"$in": []})) == 2
