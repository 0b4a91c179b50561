"""An administrator inserts, changes and removes steps with the step dialog, and undoes that."""

import pytest
from playwright.sync_api import expect

from saanphaen.engine import DiagramSteps, with_layout
from saanphaen.web.processes.editor.building_blocks import BUILDING_BLOCKS
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import TOTAL, UNIT, Condition, UnitDue, read_step
from tests.support.engine.bpmn import process
from tests.support.pages.browser import assert_accessible, edit_new_draft, open_editor, select_element, sign_in
from tests.support.processes.dialog_drafts import FILE, TRIP, with_parallel_steps
from tests.support.web import DECIDE_FILE, GOVERNOR, PLANNERS

pytestmark = pytest.mark.browser
REVIEW = "ตรวจสอบทางกฎหมาย"


def saved_draft(desk, engine, draft, diagram):
    """Wait until the editor has saved, and return the draft's state, its steps by name and its file names."""
    expect(desk.locator("[data-save-state]:not([data-state='saved'])")).to_have_count(0, timeout=20_000)
    with engine.reading() as read:
        files, state = read.drafts.files(draft), read.drafts.get(draft).state
    return state, {step.name: step for step in DiagramSteps(files[diagram]).steps()}, set(files)


def test_a_legal_review_with_a_new_role_is_proposed_within_12_clicks(desk, address, product):
    admin = product.holder("system_admin@TH").actor
    with product.engine.unit_of_work(admin) as uow:
        in_force = uow.deployments.find(process_id="provincial-plan")[0]
        draft = uow.drafts.create(bundle("provincial-plan"), base_id=in_force.id).id
    sign_in(desk, address, person=admin.id)
    open_editor(desk, address, draft, view="")
    clicks = []

    def click(target, text=""):
        clicks.append(target)
        target.click()
        if text:
            target.fill(text)

    dialog = desk.locator("#step-dialog")
    expect(desk.locator("[data-map-step=sign_submission]")).to_contain_text("ผู้ว่าราชการจังหวัด")
    expect(desk.locator("[data-map-step=sign_submission] .map-return")).to_be_in_viewport()
    click(desk.locator(".window-bar").get_by_role("button", name="เพิ่มขั้นตอน"))
    expect(dialog.get_by_label("ตำแหน่งที่แทรก")).to_have_value("before:sign_submission")
    click(dialog.get_by_label("ชื่อขั้นตอนใหม่"), REVIEW)
    dialog.get_by_label("บทบาท", exact=True).select_option(label="เพิ่มบทบาท …")
    clicks += ["open the list", "choose from it"]
    click(dialog.get_by_label("ชื่อบทบาทภาษาไทย"), "นิติกร")
    click(dialog.get_by_label("กี่วัน"), "๑๐ วัน")
    expect(dialog.get_by_label("เมื่อส่งกลับ ให้ไปที่")).to_have_value("amend")
    assert_accessible(desk, "step-dialog")
    click(dialog.get_by_role("button", name="แทรกขั้นตอน"))
    expect(desk.locator("[data-step-result]")).to_contain_text("ยังไม่มีผู้ทำหน้าที่ “นิติกร”", timeout=20_000)
    expect(desk.locator("[data-deadline-warning]")).to_contain_text(f"“{REVIEW}” ใช้เวลาได้ไม่เกิน", timeout=20_000)
    expect(desk.locator("[data-map-step][data-state=added]")).to_contain_text("นิติกร")
    assert_accessible(desk, "step-inserted")
    desk.locator("[data-map-step][data-state=added]").click(trial=True)
    desk.get_by_role("button", name="แก้ไขกำหนดเวลา").click()
    expect(dialog.get_by_label("กี่วัน")).to_have_value("10")
    desk.keyboard.press("Escape")
    click(desk.get_by_role("link", name="วาดเสร็จแล้ว"))
    click(desk.locator("[name='v:note']"), "เพิ่มการตรวจสอบทางกฎหมาย")
    click(desk.get_by_role("button", name="เสนอให้ผู้ดูแลระบบอีกคนพิจารณา"))
    desk.locator("blockquote.note").wait_for()
    expect(desk.locator("[data-map-step][data-state=added]")).to_contain_text(REVIEW)
    assert_accessible(desk, "step-proposed")

    state, steps, _files = saved_draft(desk, product.engine, draft, "provincial-plan.bpmn")
    assert (state, steps[REVIEW].lane, steps[REVIEW].settings["due"]) == ("proposed", "นิติกร", '="working-days:10"')
    assert len(clicks) <= 12


def test_choosing_another_place_or_pressing_escape_keeps_everything_that_was_entered(desk, address, product):
    admin = product.holder("system_admin@TH").actor
    with product.engine.unit_of_work(admin) as uow:
        draft = uow.drafts.create(bundle("provincial-plan"), base_id=uow.deployments.latest("provincial-plan").id).id
    sign_in(desk, address, person=admin.id)
    open_editor(desk, address, draft, view="")
    desk.locator(".window-bar").get_by_role("button", name="เพิ่มขั้นตอน").click()
    dialog = desk.locator("#step-dialog")
    dialog.locator("[name=name]").fill(REVIEW)
    dialog.locator("[name=who]").select_option("any")
    dialog.locator("[name=role]").select_option("governor")
    for adder in ("[data-if=who]", "[data-setting=only_if]", "[data-setting=unit_dues]"):
        dialog.locator(f"{adder} > [data-step-add]").click()
    dialog.locator("[name=other_roles]").first.select_option("deputy_governor")
    dialog.locator("[name=other_roles]").last.select_option("province_strategy")
    dialog.locator("[data-column=subject]").select_option(UNIT)
    dialog.locator("[data-column=values]").select_option("TH-52")
    dialog.locator("[data-column=units]").select_option("TH-50")
    entries = "form => [...new FormData(form)].filter(([name]) => name !== 'return_to')"
    entered = dialog.locator("form").evaluate(entries)

    dialog.get_by_label("ตำแหน่งที่แทรก").select_option("after:survey")

    expect(dialog.locator("[name=return_to]")).not_to_have_value("amend")
    assert dialog.locator("form").evaluate(entries) == entered
    desk.keyboard.press("Escape")
    expect(dialog).to_be_hidden()
    desk.locator("[data-open-step=analysis]").click()
    dialog.locator("[name=name]").fill("วิเคราะห์ใหม่")
    desk.keyboard.press("Escape")
    desk.locator("[data-open-step=analysis]").click()
    expect(dialog).to_be_visible()
    expect(dialog.locator("[name=name]")).to_have_value("วิเคราะห์ใหม่")
    dialog.get_by_role("button", name="ยกเลิก").click()
    desk.locator(".window-bar").get_by_role("button", name="เพิ่มขั้นตอน").click()
    expect(dialog.get_by_label("ตำแหน่งที่แทรก")).to_have_value("after:survey")
    assert dialog.locator("form").evaluate(entries) == entered
    dialog.get_by_role("button", name="แทรกขั้นตอน").click()
    expect(desk.locator("[data-map-stage=data_returns] [data-state=added]").first).to_be_visible(timeout=20_000)
    _state, steps, _files = saved_draft(desk, product.engine, draft, "provincial-plan.bpmn")
    with product.engine.reading() as read:
        step = read_step(read.drafts.files(draft), "provincial-plan.bpmn", steps[REVIEW].id).step
    assert (step.allow_requester, step.other_roles) == (False, ("deputy_governor", "province_strategy"))
    assert step.only_if == (Condition(UNIT, "in", ("TH-52",)),)
    assert step.unit_dues == (UnitDue(("TH-50",), "working-days:5"),)


def test_the_form_of_a_step_leads_back_to_its_dialog_with_the_entries(desk, address, product):
    admin = product.holder("system_admin@TH").actor
    with product.engine.unit_of_work(admin) as uow:
        draft = uow.drafts.create(bundle("provincial-plan"), base_id=uow.deployments.latest("provincial-plan").id).id
    sign_in(desk, address, person=admin.id)
    open_editor(desk, address, draft, view="")
    dialog = desk.locator("#step-dialog")
    desk.locator("[data-open-step=sign_submission]").click()
    dialog.locator("[name=name]").fill(REVIEW)
    dialog.locator("[name=due_kind]").select_option("calendar-days")
    expect(dialog.locator("[data-remove-step]")).to_be_hidden()  # The governor's signature must stay.

    for go_back in (desk.get_by_role("link", name="กลับไปที่กระบวนการ").first.click, desk.go_back):
        dialog.get_by_role("link", name="แก้ไขแบบฟอร์มนี้").click()
        desk.wait_for_url("**/form?*")
        go_back()

        expect(dialog.locator("[name=name]")).to_have_value(REVIEW, timeout=20_000)
        expect(dialog.locator("[name=due_kind]")).to_have_value("calendar-days")
        expect(desk.locator("[data-editor]")).to_have_attribute("data-view", "whole")


def test_each_edit_is_one_undo_and_earlier_changes_can_still_be_undone(desk, address, office):
    plan = process("own", "จัดทำแผน").start().user_task("work_plan", name="วางแผนงาน", groups=PLANNERS, form="decide")
    plan.user_task("sign", name="ลงนาม", groups=GOVERNOR, form="decide").end()
    diagram = DiagramSteps(with_layout(plan.xml()))
    diagram.put_into_lanes({"work_plan": "กลุ่มงานยุทธศาสตร์", "sign": "ผู้ว่าราชการจังหวัด"})
    original = {"own.bpmn": diagram.written(), DECIDE_FILE[0]: DECIDE_FILE[1]}
    draft = edit_new_draft(desk, address, office, original)
    undo, redo = (desk.locator(f"[data-editor-act='{act}']") for act in ("undo", "redo"))
    dialog, review = desk.locator("#step-dialog"), desk.locator(".djs-shape[data-element-id^='task_']")
    select_element(desk, "work_plan")
    desk.locator("[data-panel]").get_by_label("ชื่อ", exact=True).fill("เตรียมงาน")
    expect(undo).to_be_enabled()
    desk.locator("[data-action='insert.after']").dispatch_event("click")
    dialog.get_by_label("ชื่อขั้นตอนใหม่").fill(REVIEW)
    expect(dialog.get_by_label("กี่วัน")).to_have_value("3")
    dialog.get_by_label("กี่วัน").fill("นาน")
    desk.keyboard.press("Enter")
    expect(dialog.get_by_role("alert")).to_contain_text("กรอกจำนวนวัน")
    desk.set_viewport_size({"width": 360, "height": 740})
    assert_accessible(desk, "step-dialog")
    desk.set_viewport_size({"width": 1280, "height": 800})
    dialog.get_by_label("กี่วัน").fill("3")
    desk.keyboard.press("Enter")
    expect(dialog).to_be_hidden(timeout=20_000)

    for button, count in ((desk.locator("[data-action='delete']"), 0), (undo, 1), (undo, 0)):
        button.click()
        expect(review).to_have_count(count)
        _state, steps, files = saved_draft(desk, office.engine, draft, "own.bpmn")
        assert (REVIEW in steps, "ผลตรวจ" in steps, len(files - original.keys())) == (count, count, count)
        assert "เตรียมงาน" in steps
    undo.click()
    expect(undo).to_be_disabled()
    expect(desk.locator(".djs-shape[data-element-id='work_plan']")).to_contain_text("วางแผนงาน")
    redo.click()
    redo.click()
    expect(review).to_have_count(1)
    _state, _steps, files = saved_draft(desk, office.engine, draft, "own.bpmn")
    assert len(files - original.keys()) == 1


def test_both_deputies_approve_large_plans_of_two_provinces(desk, address, product):
    admin, file = product.holder("system_admin@TH").actor, "provincial-plan.bpmn"
    with product.engine.unit_of_work(admin) as uow:
        draft = uow.drafts.create(bundle("provincial-plan"), base_id=uow.deployments.latest("provincial-plan").id).id
    sign_in(desk, address, person=admin.id)
    desk.goto(f"{address}/processes/drafts/{draft}/step?step=sign_submission")
    dialog = desk.locator("#step-dialog")
    desk.get_by_role("button", name="แทรกก่อน").click()
    dialog.get_by_label("ชื่อขั้นตอนใหม่").fill(REVIEW)
    for name, value in (("who", "all"), ("role", "deputy_governor"), ("other_roles", "deputy_governor")):
        dialog.locator(f"[name={name}]").select_option(value)
    for subject in (TOTAL, UNIT):
        dialog.get_by_role("button", name="เพิ่มเงื่อนไข").click()
        desk.locator(":focus").select_option(subject)
    dialog.locator("[name='only_if.1.values']").select_option(label="ลำปาง")
    dialog.locator(".step-row [data-step-add]").click()
    desk.locator(":focus").select_option(label="น่าน")
    dialog.locator("[type=submit]").click()
    expect(dialog.locator("[name='only_if.0.values']")).to_be_focused()
    desk.keyboard.insert_text("100 ล้าน")
    expect(dialog.locator("[data-step-sentences]")).to_contain_text("100,000,000 บาท")
    with desk.expect_navigation():
        dialog.locator("[type=submit]").click()

    step = desk.url.rpartition("step=")[2]
    open_editor(desk, address, draft)
    select_element(desk, step)
    desk.locator("[data-entry-id=role]").get_by_role("button").click()
    dialog.get_by_role("button", name="กำหนดเวลาเฉพาะบางหน่วยงาน").click()
    desk.locator(":focus").select_option(label="น่าน")
    assert_accessible(desk, "step-dialog-filled")
    dialog.locator("[type=submit]").click()
    expect(desk.locator("[data-entry-id=due-kind]")).to_contain_text("น่าน: 5 วันทำการ", timeout=20_000)

    saved_draft(desk, product.engine, draft, file)
    with product.engine.reading() as read:
        saved = read_step(read.drafts.files(draft), file, step).step
    assert (saved.roles, saved.everyone, saved.allow_requester) == (("deputy_governor",) * 2, True, False)
    assert saved.only_if == (Condition(TOTAL, ">", ("100000000",)), Condition(UNIT, "in", ("TH-52", "TH-55")))
    assert saved.unit_dues == (UnitDue(("TH-55",), "working-days:5"),)


def test_a_drawn_return_stays_in_its_parallel_branch(desk, address, office):
    plan = process("own", "จัดทำแผน").start().user_task("ask", name="เสนอ", groups=PLANNERS, form="decide")
    plan.user_task("sign", name="ลงนาม", groups=GOVERNOR, form="decide").end()
    diagram = DiagramSteps(with_layout(plan.xml()))
    split = diagram.insert_before(BUILDING_BLOCKS["together"].content, "sign")
    diagram.insert(BUILDING_BLOCKS["task"].content, split, name="ตรวจ")
    draft = edit_new_draft(desk, address, office, {"own.bpmn": diagram.written(), DECIDE_FILE[0]: DECIDE_FILE[1]})

    button = {"act": "draw", "at": "sign", "of": ["outcome", "back", '=outcome = "return"', "ส่งกลับ"]}
    desk.evaluate("(button) => void window.saanphaenEditor.mend({ button })", button)

    _state, steps, files = saved_draft(desk, office.engine, draft, "own.bpmn")
    correction = steps["แก้ไขตามข้อสังเกต"]
    assert f"{correction.settings['form']}.form" in files
    assert ([flow.target for flow in correction.ways], correction.settings["role"]) == (["sign"], PLANNERS)


def test_a_step_after_a_join_lapses_until_it_loses_its_due_date(desk, address, product):
    admin = product.holder("system_admin@TH").actor
    files = with_parallel_steps(TRIP)
    with product.engine.unit_of_work(admin) as uow:
        draft = uow.drafts.create({**files, FILE: with_layout(files[FILE])}).id
    sign_in(desk, address, person=admin.id)
    open_editor(desk, address, draft, view="")
    dialog = desk.locator("#step-dialog")
    late, role = dialog.locator("[name=if_late]"), dialog.locator("[name=late_role]")

    desk.locator(".window-bar").get_by_role("button", name="เพิ่มขั้นตอน").click()
    expect(dialog.get_by_label("ตำแหน่งที่แทรก")).to_have_value("after:join")
    dialog.get_by_label("ชื่อขั้นตอนใหม่").fill(REVIEW)
    dialog.get_by_label("บทบาท", exact=True).select_option("governor")
    expect(role.locator(":checked")).to_have_text("ผู้ที่ระบุในเกณฑ์การแจ้งเตือน")
    late.select_option("pass")
    expect(role.locator(":checked")).to_have_text("–")
    late.select_option("lapse")
    expect(dialog.locator("[data-step-sentences]")).to_contain_text("คำขอจะตกไป")
    assert_accessible(desk, "step-dialog-late")
    dialog.get_by_role("button", name="แทรกขั้นตอน").click()
    desk.locator("[data-step-act=change]").click()
    expect(late).to_have_value("lapse")
    dialog.locator("[name=due_kind]").select_option("")
    expect(late).to_be_hidden()
    dialog.locator("[type=submit]").click()
    expect(dialog).to_be_hidden(timeout=20_000)

    _state, steps, _files = saved_draft(desk, product.engine, draft, FILE)
    assert "due" not in steps[REVIEW].settings
    assert not any(step.attached_to for step in steps.values())
