"""Instances belong to the right unit, and their tasks stay away from unrelated units."""

import json

from tests.support.api.api_models import DESK, OTHER, OWN, post, search, start, upload
from tests.support.api.client import api
from tests.support.engine.bpmn import bundle, process
from tests.support.imports.import_cases import ADMIN

__all__ = ["api"]

COMPONENTS = [
    {"type": "text", "text": "## Letter\nSpeed **{{1 + 1}} <b>**\n- 1-*****-9"},
    {"type": "separator"},
    {"type": "group", "components": [{"type": "spacer", "height": 60}]},
    {"type": "textfield", "key": "note", "label": "Note"},
    {"type": "button", "action": "submit", "label": "Send"},
]
FORM = {"check.form": json.dumps({"id": "check", "type": "default", "components": COMPONENTS}).encode()}


def deploy(api, builder, forms=FORM):
    response = upload(api.client(), bundle(builder.end()) | forms)
    assert response.status_code == 200, response.text


def checking(**candidates):
    return process("own").start().user_task("check", form="check", **candidates)


def test_a_case_with_fixed_positions_belongs_to_its_starters_unit(api):
    deploy(api, checking(groups=DESK).service_task("store", "external.store"))
    planner, client = api.product.browser(api.product.holder(DESK).actor.id), api.client(OWN)
    sent = {"process": "own", "v:subject": "Letter"}
    page = planner.get(planner.post("/start", sent).location).text
    assert "<h3>Letter</h3>\n<p>Speed <strong>2 &lt;b&gt;</strong></p>\n<ul><li>1-*****-9</li></ul>" in page
    (task,) = search(client, "user-tasks")
    post(client, f"user-tasks/{task['userTaskKey']}/completion", 204, variables={"note": "Read"})
    lease = {"type": "external.store", "timeout": 9000, "maxJobsToActivate": 2, "requestTimeout": -1}
    assert [job["tenantId"] for job in post(client, "jobs/activation", **lease)["jobs"]] == [OWN]
    api.product.browser(ADMIN).post("/start", sent)
    assert {one["tenantId"] for one in search(api.client(), "process-instances")} == {OWN, "TH"}


def test_only_related_units_start_a_process_with_a_fixed_position(api):
    deploy(api, checking(groups=DESK))
    refused = post(api.client(OTHER), "process-instances", 403, processDefinitionId="own")
    assert f"{OTHER} cannot send a task to {OWN}" in refused["detail"]
    for unit, tenant in (*((one, one) for one in ("TH", "NORTH", "NU1", OWN, f"{OWN}-AGRI")), ("TH", OTHER)):
        client = api.client(unit)
        assert search(client, "user-tasks", processInstanceKey=start(client, "own", tenantId=tenant)), unit


def test_a_computed_or_called_task_for_an_unrelated_unit_opens_an_incident(api):
    stranger, nation, planner = api.client(OTHER), api.client(), api.product.holder(DESK).actor.id
    for count, (field, who) in enumerate((("groups", DESK), ("assignee", planner)), 1):
        deploy(api, checking(**{field: "=who"}))
        deploy(api, process("outer").start().call("child", "own"), {})
        deploy(api, process("intake").start(message="arrived").call("child", "own"), {})
        start(stranger, "outer", variables={"who": who})
        post(stranger, "messages/publication", name="arrived", variables={"who": who})
        start(nation, "outer", variables={"who": who}, tenantId="TH-55")
        api.engine.run_due()
        assert [one["code"] for one in search(stranger, "incidents")] == ["task_outside_tenant"] * 2 * count
        assert [one["tenantId"] for one in search(nation, "user-tasks")] == ["TH-55"] * count


def test_a_form_without_its_diagram_is_refused_with_a_remedy(api):
    response = upload(api.client(), FORM)
    assert response.status_code == 400
    assert response.json["detail"] == "No executable process uses check.form. Send each form together with its diagram."
    assert "\nno_process_file: " in upload(api.client(), {**FORM, "texts.csv": b"a,b"}).json["detail"]
