"""No token decides, signs, starts, deploys, cancels or alters statutory work, and ordinary diagrams still run."""

import pytest

from saanphaen.engine import Actor, NotAuthorized, NotFound
from saanphaen.web.api.v2.keys import KeyKind, encode_key
from saanphaen.workflows.administration.service_accounts.statutory_processes import (
    STATUTORY,
    key_refusal,
    shipped_events,
)
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from tests.support.api.api_models import DESK, OTHER, OWN, files, post, search, start, upload
from tests.support.api.client import api
from tests.support.api.jobs import ANSWER, FORM, deploy, own
from tests.support.engine.bpmn import bundle, process
from tests.support.processes.customising import without_contracts

__all__ = ["api"]

PLAN = f"FY2571-NEW/{OWN}"


def refusal(client, resources, status=403):
    response = upload(client, resources)
    assert response.status_code == status, response.text
    return response.json["detail"]


def activate(client, job_type, status=200):
    return post(client, "jobs/activation", status, type=job_type, timeout=9000, maxJobsToActivate=9, requestTimeout=-1)


def test_a_running_cycle_is_only_read(api):
    cycle, client = api.product.open_cycle([OWN]), api.client()
    instances, tasks = search(client, "process-instances"), search(client, "user-tasks", state="CREATED")
    assert {one["businessId"] for one in instances} == {cycle, PLAN}
    assert tasks
    for instance in instances:
        key = instance["processInstanceKey"]
        post(client, "process-instances", 403, processDefinitionKey=instance["processDefinitionKey"])
        post(client, f"process-instances/{key}/cancellation", 403)
        assert client.put(f"/v2/element-instances/{key}/variables", json={"variables": {"x": 1}}).status_code == 403
        assert not client.post("/v2/variables/search", json={"filter": {"processInstanceKey": key}}).json.get("items")
    for task in tasks:
        holder = api.product.holder(task["candidateGroups"][0]).actor.id
        post(client, f"user-tasks/{task['userTaskKey']}/completion", 403, variables=ANSWER)
        post(client, f"user-tasks/{task['userTaskKey']}/assignment", 403, assignee=holder)
    for name in shipped_events():
        post(client, "messages/publication", 403, name=name, correlationKey=PLAN, tenantId=OWN, timeToLive=9000)
        post(client, "messages/correlation", 403, name=name, correlationKey=cycle)
        post(client, "signals/broadcast", 403, signalName=name)
    activate(client, "plan.submit", 403)
    assert search(client, "process-instances") == instances
    assert search(client, "user-tasks", state="CREATED") == tasks


def test_no_shipped_process_is_started_replaced_or_called(api):
    client = api.client()
    for name in SHIPPED:
        assert "statutory" in post(client, "process-instances", 403, processDefinitionId=name)["detail"]
    for name in STATUTORY:
        assert "on the pages" in refusal(client, bundle(own(name).end()))
        assert "one of your own" in refusal(client, bundle(own().call("call", name).end()))


def test_a_refused_diagram_is_told_the_remedy(api):
    client = api.client()
    for builder, remedy in (
        (own().service_task("work", "saanphaen.charge"), "is reserved"),
        (own().service_task("work", "plan.record_decision"), "`external.plan.record_decision`"),
        (own().service_task("work", '="plan.submit"'), "is reserved"),
        (own().throw("send", message="review-outcome", key_="=plan"), "Rename it"),
        (own().catch("take", message="plan-submitted", key_="=plan"), "Rename it"),
        (own().throw("tell", signal="cycle-due-changed"), "Rename it"),
        (process("own").start(message="review-intake"), "Rename it"),
        (own().catch("take", message='="plan-" + what', key_="=plan"), "your own text"),
        (own().catch("take", message="=what", key_="=plan"), "your own text"),
    ):
        assert remedy in refusal(client, bundle(builder.end()))
    assert "Choose the form" in refusal(client, bundle(own().user_task("check", groups=DESK).end()), 400)
    assert "unit TH" in refusal(api.client(OWN), bundle(own().end()))
    table = files()["size.dmn"].replace(b'id="size"', b'id="saanphaen-eligibility"')
    assert "another ID" in refusal(client, {"size.dmn": table})


def test_computed_names_run(api):
    client = api.client()
    child = own("child").service_task("work", '="external." + kind')
    deploy(client, child.catch("wait", message='="order-" + kind', key_="=kind").end())
    deploy(client, own().call("call", "=next").end())
    key = start(client, "own", variables={"next": "child", "kind": "pack"}, businessId="FY2571-0042")
    (job,) = activate(client, "external.pack")["jobs"]
    post(client, f"jobs/{job['jobKey']}/completion", 204, variables={"unit": "kg", "decision": "approve"})
    post(client, "messages/correlation", name="order-pack", correlationKey="pack")
    assert client.get(f"/v2/process-instances/{key}").json["state"] == "COMPLETED"


@pytest.mark.parametrize("starter", ["token", "person"])
def test_a_computed_call_reaches_neither_statutory_work_nor_a_plans_key(api, starter):
    client = api.client()
    api.engine.deploy(bundle(own("internal").service_task("work", "plan.announce").end()))
    deploy(client, own("child").end())
    deploy(client, own().call("call", "=next", inputs={"business_key": "=label"}).end())
    for called, label in (("planning-cycle", "a"), ("internal", "b"), ("child", PLAN)):
        if starter == "token":
            start(client, "own", variables={"next": called, "label": label})
        else:
            api.engine.start("own", {"next": called, "label": label})
    found = search(client, "process-instances")
    assert [(one["processDefinitionId"], one["hasIncident"]) for one in found] == [("own", True)] * 3


def test_the_keys_of_plans_and_cycles_are_reserved(api):
    client = api.client()
    api.engine.deploy(bundle(own().user_task("sign_submission", groups=DESK, form="check").end()) | FORM)
    for kind in (CycleKind.NEW_PLAN, CycleKind.REVISION, CycleKind.ACTION_PLAN):
        assert key_refusal(NewCycle(fiscal_year=2571, kind=kind, plan_from=2571, plan_to=2571, units=()).code)
    for key in (PLAN, "FY2571-NEW", f"FY2566-REG1/{OWN}"):
        for given in ({"businessId": key}, {"variables": {"business_key": key}}):
            assert "Use another" in post(client, "process-instances", 403, processDefinitionId="own", **given)["detail"]
    api.engine.start("own", {}, PLAN)
    (task,) = search(client, "user-tasks")
    post(client, f"user-tasks/{task['userTaskKey']}/completion", 403, variables=ANSWER)
    start(client, "own", businessId=f"archive:{PLAN}")


def test_an_administrators_process_is_no_way_into_statutory_work(api):
    client = api.client()
    for builder in (
        own("middle").call("call", "planning-cycle"),
        own("outer").call("call", "middle"),
        process("by-message").start(message="begin").call("call", "middle"),
        process("by-signal").start(signal="alarm").call("call", "middle"),
        own("waiting").catch("wait", message="continue", key_='="a"').call("call", "=next"),
    ):
        api.engine.deploy(bundle(builder.end()))
    key, chosen = encode_key(KeyKind.INSTANCE, api.engine.start("waiting").id), {"next": "planning-cycle"}
    post(client, "process-instances", 403, processDefinitionId="outer")
    post(client, "signals/broadcast", 403, signalName="alarm")
    for name in ("begin", "continue"):
        post(client, "messages/publication", 403, name=name, correlationKey="a", variables=chosen)
    assert client.put(f"/v2/element-instances/{key}/variables", json={"variables": chosen}).status_code == 403
    assert len(search(client, "process-instances")) == 1


def test_what_an_office_adds_to_a_statutory_process_is_protected_with_it(api, monkeypatch):
    without_contracts(monkeypatch)
    client = api.client()
    helper = own("helper").service_task("file", "external.file", inputs={"a": "=1"}, outputs={"receipt": "=number"})
    api.engine.deploy(bundle(helper.service_task("copy", "external.copy").end()) | {"size.dmn": files()["size.dmn"]})
    customised = own("data-update").call("call", "helper").decide("weigh", "size", "size")
    api.engine.deploy(bundle(customised.catch("wait", message="filed", key_='="a"').end()))
    api.engine.start("data-update", {"secret": 1, "amount": 1})
    listener = own().catch("wait", message="filed", key_='="a"').end()
    for resources in (bundle(own("helper").end()), {"size.dmn": files()["size.dmn"]}, bundle(listener)):
        refusal(client, resources)
    (job,) = activate(client, "external.file")["jobs"]
    assert job["variables"] == {"a": 1}
    post(client, f"process-instances/{job['processInstanceKey']}/cancellation", 403)
    post(client, f"jobs/{job['jobKey']}/completion", 204, variables={"number": 7, "secret": 2})
    (child,) = api.engine.instances(process_id="helper")
    assert api.engine.variables(child.id) == {"secret": 1, "amount": 1, "receipt": 7}

    (job,) = activate(client, "external.copy")["jobs"]
    assert job["variables"] == {}
    post(client, f"jobs/{job['jobKey']}/completion", 403, variables={"secret": 2})
    post(client, f"jobs/{job['jobKey']}/error", 403, errorCode="x", variables={"secret": 2})
    post(client, f"jobs/{job['jobKey']}/failure", 204)
    (incident,) = search(client, "incidents")
    post(client, f"incidents/{incident['incidentKey']}/resolution", 403)
    api.engine.retry_incident(api.engine.incidents()[0].id)
    (job,) = activate(client, "external.copy")["jobs"]
    post(client, f"jobs/{job['jobKey']}/completion", 204)
    post(client, "messages/correlation", 404, name="filed", correlationKey="a")


def test_a_token_completes_only_routine_tasks_of_its_units(api):
    client, governor = api.client(OWN), api.product.holder(f"governor@{OWN}").actor.id
    for doer, status in (
        ({"groups": DESK}, 204),
        ({"groups": f"governor@{OWN}"}, 403),
        ({"groups": f"province_committee@{OWN}"}, 403),
        ({"assignee": governor}, 403),
        ({"groups": "nesdc@TH"}, 403),
    ):
        api.engine.deploy(bundle(own().user_task("check", form="check", **doer).end()) | FORM)
        (task,) = search(client, "user-tasks", processInstanceKey=start(client, "own"))
        post(client, f"user-tasks/{task['userTaskKey']}/completion", status, variables=ANSWER)
    post(client, "process-instances", 403, processDefinitionId="own", variables={"unit": OTHER})


def test_the_policy_holds_below_the_routes(api):
    api.token(OWN, ["start", "operate"])
    api.engine.deploy(files())
    mine, theirs = (api.engine.start("review", {"unit": unit}) for unit in (OWN, OTHER))
    (task,) = api.engine.tasks(instance_id=mine.id)
    for act in (
        lambda uow: uow.instances.start("archive"),
        lambda uow: uow.instances.suspend(mine.id, reason="x"),
        lambda uow: uow.tasks.claim(task.id),
        lambda uow: uow.tasks.complete(task.id, {}),
        lambda uow: uow.jobs.fetch("external.store", tenants=[OWN]),
    ):
        with pytest.raises(NotAuthorized), api.engine.unit_of_work(Actor("service:1")) as uow:
            act(uow)
    with pytest.raises(NotFound), api.engine.unit_of_work(Actor("service:1")) as uow:
        uow.instances.cancel(theirs.id, reason="x")


def test_the_optional_lists_narrow_an_account(api):
    api.engine.deploy(files())
    client = api.client(processes=["archive"], job_types=["external.store"], messages=["paid"])
    start(api.client(), "payment")
    start(client, "archive")
    assert len(search(client, "process-instances")) == len(activate(client, "external.store")["jobs"]) == 1
    assert "archive" in post(client, "process-instances", 403, processDefinitionId="payment")["detail"]
    activate(client, "external.other", 403)
    post(client, "signals/broadcast", 403, signalName="closed")
    post(client, "messages/publication", name="paid")
    refusal(client, bundle(own().end()))
