"""A plan waits at a legal review that the next version removes, and an administrator migrates it."""

import json
import re
from functools import partial

import lxml.html
import pytest

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.processes.step_edits import remove_step
from saanphaen.workflows.processes.tasks.drafts import save_draft
from tests.acceptance.story import MEETING
from tests.support.command import Command
from tests.support.pages.page_text import element_texts, fetch_page
from tests.support.plans.signing_files import LAMPANG
from tests.support.processes.drafts import ADMIN, FILE, approved_by_committee
from tests.support.processes.migration_pages import confirmation
from tests.support.processes.statutory_step import FIRST


def test_a_signed_plan_is_submitted_when_the_review_after_the_signature_is_removed(product, tmp_path):
    story, edit, _address = approved_by_committee(product, tmp_path, after="sign_submission")
    story.do("sign_submission", {}, "sign", unit=LAMPANG, comment="ส่งเอกสารตามมา")
    engine, run = product.engine, story.task(edit.step, LAMPANG).instance_id
    engine.deploy(remove_step(edit.files, FILE, edit.step).files)

    plan = engine.plan_migration("provincial-plan", 2, 3).edited({edit.step: "submit"})
    assert engine.migrate(plan, run, actor=product.holder(ADMIN).actor).obstacles == ()
    engine.run_due()

    assert story.task("screen").candidate_groups == ("central_team@TH",)


def test_both_previews_use_the_destination_that_the_migration_page_suggests(product, sqlite_url, tmp_path):
    story, edit, _address = approved_by_committee(product, tmp_path, before="sign_submission")
    review = story.task(edit.step, LAMPANG)
    with product.engine.unit_of_work() as uow:
        save_draft(uow.session, review.id, {"v:comment": ["อ้างผิดมาตรา"]}, person_id=FIRST, now=uow.now)
        draft = uow.drafts.create(files := remove_step(edit.files, FILE, edit.step).files)

    page = fetch_page(product.browser(FIRST, ADMIN), f"/processes/drafts/{draft.id}/held-back")

    assert "ลงนามส่งแผน" in element_texts(page, "//*[@data-outlook='starts']")[0]
    assert element_texts(page, "//*[@id='held-back']") == ["ย้ายได้ทุกเรื่อง"]

    product.engine.deploy(files)
    preview = partial(Command(sqlite_url, tmp_path / "files"), "migration", "preview", "provincial-plan", "2", "3")
    printed = preview().stdout
    (row,) = (row for row in json.loads(preview("--json").stdout) if row["instance_id"] == review.instance_id)
    assert f"can be migrated\n  redirected: {edit.step} is cancelled, and sign_submission starts" in printed
    assert row["redirected"] == {edit.step: "sign_submission"}
    ((label,),) = (lost["fields"] for lost in row["lost_answers"])
    assert f"lost_answers: what was typed in {label} leaves the task {review.name}" in printed
    assert "อ้างผิดมาตรา" not in printed


def test_the_governor_sees_the_objection_of_a_removed_review_beside_the_answer(product, tmp_path):
    story, edit, _address = approved_by_committee(product, tmp_path, before="sign_submission")
    engine, run = product.engine, story.task(edit.step, LAMPANG).instance_id
    product.clock.advance(minutes=1)
    story.do(edit.step, {}, "return", unit=LAMPANG, comment="อ้างผิดมาตรา")
    product.clock.advance(minutes=1)
    story.do("amend", {"edition": 1, "substance_changed": False}, unit=LAMPANG, comment="มาตราถูกต้อง")
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    engine.deploy(remove_step(edit.files, FILE, edit.step).files)
    plan = engine.plan_migration("provincial-plan", 2, 3).edited({edit.step: "sign_submission"})
    engine.migrate(plan, run, actor=product.holder(ADMIN).actor)
    engine.run_due()

    page = lxml.html.fromstring(story.page(story.task("sign_submission", LAMPANG)).text)

    (note,) = element_texts(page, "//*[@data-unit-note]")
    assert re.search("ส่งกลับ.*“อ้างผิดมาตรา”.*“มาตราถูกต้อง”", note)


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
        admin.post(address, confirmation(page) | {"reason": "ยกเลิกการตรวจ"})
        engine.run_due()

    for refused in ("announce", "signed", "submit", ""):
        page = admin.get(f"{address}?{field}={refused}").text
        assert 'name="run"' not in page
        assert f'id="{field}"' in page
        assert f'<option value="{refused}" selected>' in page

    migrate(f"?{field}=amend")
    assert story.page(story.task("amend", LAMPANG)).status_code == 200
    admin.post(f"/processes/instances/{review.instance_id}/undo-migration")
    assert story.task(edit.step, LAMPANG) == review

    migrate()
    history = fetch_page(admin, f"/plans/{story.key(LAMPANG)}?tab=history")
    latest, undone, _first = element_texts(history, "//ol[contains(@class, 'plan-history')]/li[contains(., 'จากรุ่น')]")
    assert "“ยกเลิกการตรวจ”" in latest
    assert "งานที่ยกเลิก: ตรวจ" in latest
    assert "งานที่ยกเลิก: แก้ไขร่างแผน" in undone
    partner = fetch_page(product.browser("demo-th52-agency"), f"/plans/{story.key(LAMPANG)}?tab=history")
    assert "ยกเลิกการตรวจ" not in partner.text_content()
    task = story.task("sign_submission", LAMPANG)
    assert (task.assignee, task.candidate_groups, task.form_id) == (None, (f"governor@{LAMPANG}",), "plan-sign")
    assert task.due_at not in (None, review.due_at)
    with pytest.raises(NotAuthorized):
        engine.claim(task.id, actor=officer)
    for url in (f"/plans/{story.key(LAMPANG)}", f"/processes/instances/{task.instance_id}", "/analytics"):
        assert admin.get(url, follow_redirects=True).status_code == 200
    story.do("sign_submission", {}, "sign", unit=LAMPANG, comment="ส่งเอกสารตามมา")
    assert story.task("screen").candidate_groups == ("central_team@TH",)
