"""The signer sees the committee's resolution, and each approval that an office added after it once."""

from contextlib import closing

import pytest

from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.budget.action_plans import ActionOffice
from tests.support.plans.exchange import texts
from tests.support.plans.signing_files import LAMPANG
from tests.support.processes.drafts import approved_by_committee

RESOLUTION = "//*[@data-facts]/li[@data-last-decision]"


def test_the_plan_s_signer_sees_the_resolution_and_the_added_approval(product, tmp_path):
    story, edit, _address = approved_by_committee(product, tmp_path, before="sign_submission")
    product.clock.advance(minutes=1)
    story.do(edit.step, {}, "approve", unit=LAMPANG, comment="ตรวจแล้วถูกต้อง")

    page = story.page(story.task("sign_submission", LAMPANG))

    (resolution,) = texts(page, RESOLUTION)
    assert "ก.บ.จ.: เห็นชอบ" in resolution
    assert sum("ตรวจแล้วถูกต้อง" in fact for fact in texts(page, "//*[@data-facts]/li")) == 1


@pytest.mark.parametrize("count", [1, 3, 4])
def test_the_action_plan_s_signer_sees_the_resolution_and_each_added_approval(sqlite_url, tmp_path, count):
    files, steps = bundle("action-plan"), []
    for number in range(count):
        step = NewStep(f"กลั่นกรอง {number}", "province_office_head", approval=True)
        edit = insert_step(files, "action-plan.bpmn", step, before="sign_submission")
        files = edit.files
        steps.append(edit.step)
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as office:
        office.employ("head", "province_office_head@TH-55")
        office.engine.deploy(files)
        office.open_action_plan()
        office.play_to(steps[0])
        for step in steps:
            office.clock.advance(minutes=1)
            office.do("head", step, "approve")

        page = office.browser("governor").get(f"/tasks/{office.task('sign_submission').id}")

    (resolution,) = texts(page, RESOLUTION)
    assert "ก.บ.จ.: เห็นชอบ" in resolution
    assert any("บาท" in fact for fact in texts(page, "//*[@data-facts]/li"))
    facts = " ".join(texts(page, "//*[@data-facts or starts-with(@id, 'more-facts')]"))
    assert [facts.count(f"กลั่นกรอง {number}") for number in range(count)] == [1] * count
