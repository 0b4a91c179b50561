"""A plan waits at a legal review that the next version removes, and an administrator migrates it."""

import re

import pytest

from engine import NotAuthorized
from tests.acceptance.story import MEETING
from tests.support.bodies import Bodies
from tests.support.with_law import FIRST
from tests.web.test_legal_review import ADMIN, FILE, PLAN, REVIEW
from tests.web.test_what_is_signed import LAMPANG, add
from workflows.step_edits import NewStep, insert_step, remove_step


def approved_by_committee(product, tmp_path, **where):
    engine = product.engine
    step = NewStep(REVIEW, "province_office_head", due="working-days:5", approval=True)
    edit = insert_step(PLAN, FILE, step, **where)
    address = f"/processes/{engine.deploy(edit.files).definitions[0].id}/migrate"
    story = Bodies(product, tmp_path / "files")
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    add(story, "แผน.pdf")
    story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    return story, edit, address


def test_a_signed_plan_is_submitted_when_the_review_after_the_signature_is_removed(product, tmp_path):
    story, edit, _address = approved_by_committee(product, tmp_path, after="sign_submission")
    story.do("sign_submission", {}, "sign", unit=LAMPANG, comment="ส่งเอกสารตามมา")
    engine, run = product.engine, story.task(edit.step, LAMPANG).instance_id
    engine.deploy(remove_step(edit.files, FILE, edit.step).files)

    plan = engine.plan_migration("provincial-plan", 2, 3).edited({edit.step: "submit"})
    assert engine.migrate(plan, run, actor=product.holder(ADMIN).actor).obstacles == ()
    engine.run_due()

    assert story.task("screen").candidate_groups == ("central_team@TH",)


def test_a_plan_leaves_a_removed_review(product, tmp_path):
    engine, admin = product.engine, product.browser(FIRST, ADMIN)
    story, edit, address = approved_by_committee(product, tmp_path, before="sign_submission")
    officer = product.holder(f"province_office_head@{LAMPANG}").actor
    engine.claim(story.task(edit.step, LAMPANG).id, actor=officer)
    review, field = story.task(edit.step, LAMPANG), f"place:{edit.step}"
    engine.deploy(remove_step(edit.files, FILE, edit.step).files)

    def migrate(query=""):
        page = admin.get(address + query).text
        assert 'data-outlook="cancelled"' in page
        assert 'data-outlook="lost"' not in page
        fields = re.findall(r'<input [^>]*name="(place:[^"]+|seen|run)" value="([^"]*)"', page)
        admin.post(address, {**dict(fields), "reason": "ยกเลิกการตรวจ"})
        engine.run_due()

    for refused in ("announce", "signed", "submit", ""):
        page = admin.get(f"{address}?{field}={refused}").text
        assert 'name="run"' not in page
        assert f'id="{field}"' in page
        assert f'<option value="{refused}" selected>' in page

    migrate(f"?{field}=amend")
    assert story.page(story.task("amend", LAMPANG)).status_code == 200
    admin.post(f"/processes/runs/{review.instance_id}/undo-migration")
    assert story.task(edit.step, LAMPANG) == review

    migrate()
    task = story.task("sign_submission", LAMPANG)
    assert (task.assignee, task.candidate_groups, task.form_id) == (None, (f"governor@{LAMPANG}",), "plan-sign")
    assert task.due_at not in (None, review.due_at)
    with pytest.raises(NotAuthorized):
        engine.claim(task.id, actor=officer)
    for url in (f"/plans/{story.key(LAMPANG)}", f"/processes/runs/{task.instance_id}", "/analytics"):
        assert admin.get(url, follow_redirects=True).status_code == 200
    story.do("sign_submission", {}, "sign", unit=LAMPANG, comment="ส่งเอกสารตามมา")
    assert story.task("screen").candidate_groups == ("central_team@TH",)
