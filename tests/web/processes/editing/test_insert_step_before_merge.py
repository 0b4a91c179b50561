"""Inserting a step before one with several incoming flows preserves the flows' conditions."""

from __future__ import annotations

from dataclasses import replace

import pytest
from lxml import html

from saanphaen.engine import ChangeRefused, DiagramSteps, Way
from saanphaen.workflows.processes.definitions import bundle
from tests.support.processes.statutory_step import FIRST, SECOND, statutory_process_files
from tests.support.product import Product
from tests.support.web import GOVERNOR, PLANNERS

FILE, COMMITTEE, EXEMPT = "provincial-plan.bpmn", "committee_resolution", "must_consult_to_committee_resolution"


def _ways(content: bytes) -> dict[str, Way]:
    return {way.id: way for step in DiagramSteps(content).steps() for way in step.ways}


@pytest.mark.parametrize("place", [f"before:{COMMITTEE}", "consult_to_committee_resolution"])
def test_all_ways_to_the_committee_pass_the_new_step(shared_product: Product, place: str) -> None:
    admin, engine = shared_product.browser(FIRST, "system_admin@TH"), shared_product.engine
    with engine.unit_of_work() as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("provincial-plan").id, title="ร่าง").id
        before = _ways(uow.drafts.files(draft)[FILE])
    address, sent = f"/processes/drafts/{draft}", {"revision": 1, "file": FILE, "piece": "task", "name": "คลังตรวจ"}

    added = admin.post(f"{address}/steps/add", {**sent, "place": place}).location
    new, remedies = added.partition("step=")[2], html.fromstring(admin.get(added).text).xpath("//form[@data-mend]")
    assert len(remedies) == (0 if place.startswith("before:") else 1)
    for form in remedies:
        assert admin.post(form.action, dict(form.form_values())).status_code == 303

    with engine.reading() as read:
        after, found = _ways(read.drafts.files(draft)[FILE]), {one.rule for one in read.drafts.problems(draft)}
    assert {way for way in before if after[way] != before[way]} == {EXEMPT, "consult_to_committee_resolution"}
    assert before[EXEMPT].condition
    assert after[EXEMPT] == replace(before[EXEMPT], target=new)
    assert found == {"nobody_may_take_it", "task_without_form"}  # what is still to be said of any new task
    changes = admin.get(address).text
    assert (changes.count("ต้องผ่าน “คลังตรวจ” ก่อน"), changes.count("เพิ่มเส้นทางจาก")) == (2, 0)
    assert f'value="before:{COMMITTEE}"' in admin.get(f"{address}/step?step={COMMITTEE}").text


def test_a_way_for_the_rest_stays_it_and_what_cannot_be_done_changes_nothing() -> None:
    steps, rest = DiagramSteps(bundle("provincial-plan")[FILE]), "must_consult_to_consult"
    steps.redirect([rest], "survey")
    written = steps.written()

    for target, why in ((COMMITTEE, "twice"), ("must_consult", "itself"), ("return_data", "apart"), ("", "unknown")):
        with pytest.raises(ChangeRefused) as refused:
            steps.redirect([rest], target)
        assert refused.value.facts["why"] == why

    assert _ways(written)[rest] == Way(rest, "survey", "รับฟัง", otherwise=True)
    assert steps.written() == written


def test_the_approver_reads_first_that_another_does_the_step_and_then_finds_the_running_plans(
    shared_product: Product,
) -> None:
    engine = shared_product.engine
    admin, second = (shared_product.browser(one, "system_admin@TH") for one in (FIRST, SECOND))
    old = engine.deploy(statutory_process_files()).definitions[0].id
    engine.start("plan", business_key="p", variables={"unit": "TH-52"})
    files = statutory_process_files()
    files["plan.bpmn"] = files["plan.bpmn"].replace(GOVERNOR.encode(), PLANNERS.encode(), 1)

    address = admin.deploy(*files.items(), grounds="พ.ร.ฎ. (ฉบับที่ 2)").location
    asked = second.get(address).text
    form = html.fromstring(asked).xpath("//form[contains(@action, '/approve')]")[0]
    approved = second.post(form.action, {**dict(form.form_values()), "confirmed": "มติ"}, follow_redirects=True).text

    assert "เปลี่ยนผู้รับผิดชอบของ “มติ”" in asked.partition('id="changes-title"')[0]
    assert "เปลี่ยนผู้รับผิดชอบของ “มติ”" in form.text_content()
    assert "ตัดหรือข้าม" not in asked
    assert html.fromstring(approved).xpath("//a[contains(@href, '/migrate')]/@href") == [f"/processes/{old}/migrate"]
