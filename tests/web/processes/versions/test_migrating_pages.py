"""The migration pages preview a batch, migrate it, show each plan's result and undo it."""

from __future__ import annotations

import re

import pytest
from lxml import html

from saanphaen.engine import ObstacleCode, TimeChoice
from saanphaen.web.core.display.instance_labels import element_names
from saanphaen.web.processes.migrations import views
from saanphaen.web.processes.migrations.labels import DEADLINE_CHOICE_LABELS, OBSTACLES
from saanphaen.web.processes.text import repairs
from tests.support.engine.bpmn import process
from tests.support.pages.page_text import words
from tests.support.processes.migration_pages import confirmation
from tests.support.web import GOVERNOR, Browser, Office

DUE = "2026-12-01"  # to the end of the day in UTC, when it is the next one in Thailand


def deploy_longer(office: Office, due: str = "=due") -> tuple[int, int]:
    """Deploy a version with a step more; return the ids of the old one and of this."""
    longer = process("plan", "จัดทำแผน").start().user_task("draft", name="ยกร่างแผน", groups="=who", due=due)
    longer.user_task("check", name="ตรวจทานร่าง").user_task("decide", name="พิจารณาแผน", groups=GOVERNOR).end()
    with office.engine.reading() as read:
        old = read.deployments.latest("plan").id
    return old, office.engine.deploy(longer.file()).definitions[0].id


def test_every_reason_and_choice_has_words() -> None:
    codes = list(ObstacleCode)
    of_repairs = codes[codes.index(ObstacleCode.MOVED_ON) :]
    assert set(OBSTACLES) == set(codes) - set(of_repairs)
    assert set(of_repairs) <= set(repairs.OBSTACLES)
    assert set(DEADLINE_CHOICE_LABELS) == set(TimeChoice)


def test_a_dry_run_asks_for_what_is_undecided_and_tells_what_would_happen(office: Office, admin: Browser) -> None:
    run, waiting = office.start(due=DUE).instance_id, office.start("plan:TH-51").instance_id
    old, new = deploy_longer(office, "P9D")
    address = f"/processes/{old}/migrate"

    first = admin.get(address).text
    assert 'name="time:draft"' in first
    assert "จะให้ 2 จาก 2 เรื่องดำเนินการต่ออย่างไร" in first
    assert "ย้ายได้ 0" not in first
    assert f'name="run" value="{run}"' not in first
    assert "รอคำตอบของท่าน" in first
    assert "ย้ายไม่ได้" not in first

    decided = admin.get(f"{address}?to={new}&time:draft=keep").text
    assert all(f'name="run" value="{one}"' in decided for one in (run, waiting))
    assert "ยกร่างแผน: 2 ธ.ค. 69 ตามเดิม" in decided
    assert f"/processes/{old}/migrate" in admin.get(f"/processes/{old}").text
    assert office.engine.instance(run).version == 1


def test_a_time_that_would_be_over_is_told(office: Office, admin: Browser) -> None:
    office.start(due=DUE)
    old, new = deploy_longer(office, "2020-01-01")
    address = f"/processes/{old}/migrate?to={new}&time:draft="

    assert "ซึ่งพ้นกำหนดแล้ว" in admin.get(f"{address}rebase").text
    assert "ซึ่งพ้นกำหนดแล้ว" not in admin.get(f"{address}keep").text


def test_a_time_that_the_new_version_leaves_alone_is_kept_unasked(office: Office, admin: Browser) -> None:
    run = office.start(due=DUE).instance_id
    (before,) = office.engine.tasks(instance_id=run)
    old, new = deploy_longer(office)

    page = admin.get(f"/processes/{old}/migrate").text
    admin.post(f"/processes/{old}/migrate", {"to": str(new), "run": run, "reason": "มีขั้นตรวจทาน"})
    office.engine.run_due()

    assert 'name="time:' not in page
    assert "ย้ายได้ 1 จาก 1 เรื่อง" in page
    assert office.engine.instance(run).version == 2
    assert [task.due_at for task in office.engine.tasks(instance_id=run)] == [before.due_at]


def test_steps_are_called_as_where_the_plan_stands_and_times_as_where_they_are_chosen(
    office: Office, admin: Browser
) -> None:
    office.start(due=DUE)
    office.engine.complete(office.taken(key="plan:TH-51").id, {"title": "แผน"}, "somchai")
    renamed = process("plan", "จัดทำแผน").start().user_task("draft", name="จัดทำร่างแผน", groups="=who", due="P9D")
    renamed.user_task("decide", name="พิจารณาแผน", groups=GOVERNOR).end()
    with office.engine.reading() as read:
        old = read.deployments.latest("plan").id
    new = office.engine.deploy(renamed.file()).definitions[0].id

    page = admin.get(f"/processes/{old}/migrate").text
    assert "เรื่องที่อยู่ขั้น “ยกร่างแผน” ไปที่" in page
    assert "จะนับเวลาของ “จัดทำร่างแผน” อย่างไร</legend>" in page
    assert "ต้องเลือกก่อนว่าจะนับเวลาของ “จัดทำร่างแผน” อย่างไร" in page

    page = admin.get(f"/processes/{old}/migrate?to={new}").text
    folded = page[page.index("อีก 1 ขั้นตอนไปที่ขั้นตอนเดิมในรุ่นใหม่") : page.index("</details>", page.index("อีก 1 ขั้นตอน"))]
    assert "พิจารณาแผน" in folded
    assert "เรื่องที่อยู่ขั้น “ยกร่างแผน” ไปที่" not in folded

    nowhere = admin.get(f"/processes/{old}/migrate?to={new}&place:draft=").text
    assert "เรื่องนี้อยู่ที่ “ยกร่างแผน”" in nowhere


def test_a_step_without_a_name_is_told_by_the_one_beside_it(office: Office) -> None:
    unnamed = process("plan", "จัดทำแผน").start().user_task("draft", name="ยกร่างแผน").user_task("next").end()
    version = office.engine.deploy(unnamed.file()).definitions[0].id
    with office.engine.reading() as read, office.app.test_request_context():
        names = element_names(read.deployments.process(version))
    assert names["next"] == "ขั้นตอน (ต่อจาก ยกร่างแผน)"
    assert names["start"] == "จุดเริ่มต้น (ก่อน ยกร่างแผน)"


def test_the_chosen_plans_are_moved_by_a_worker_and_each_can_be_taken_back(office: Office, admin: Browser) -> None:
    runs = [office.start(f"plan:{number}").instance_id for number in range(3)]
    old, new = deploy_longer(office)
    fields = {"to": str(new), "run": runs[:2], "shown": runs, "reason": "มีขั้นตรวจทาน", "form_token": "of one page"}

    sent, again = (admin.post(f"/processes/{old}/migrate", fields).location for _ in range(2))
    begun = admin.get(sent).text
    office.engine.run_due()
    done = admin.get(sent).text

    assert sent == again == f"/processes/{old}/moved"
    assert 'value="0" max="2"' in begun
    assert 'hx-trigger="every 2s"' in begun
    assert 'value="2" max="2"' in done
    assert "hx-trigger" not in done.split('id="moved"')[1].split("</section>")[0]
    assert [office.engine.instance(run).version for run in runs] == [2, 2, 1]
    (line,) = [line for line in office.engine.history(runs[0]) if line.kind == "instance_migrated"]
    assert (line.actor, line.capacity, line.details["reason"]) == ("admin", "system_admin@TH", "มีขั้นตรวจทาน")

    undone = admin.post(f"/processes/instances/{runs[0]}/undo-migration")
    assert "เรื่องกลับไปใช้รุ่นเดิมแล้ว" in admin.get(undone.location).text
    assert admin.post(f"/processes/instances/{runs[0]}/undo-migration").status_code == 303
    assert office.engine.instance(runs[0]).version == 1
    page = admin.get(f"/processes/instances/{runs[1]}").text
    assert "ใช้กระบวนการอีกรุ่นหนึ่งต่อ: จากรุ่นที่ 1 ไปใช้รุ่นที่ 2" in page
    assert "“มีขั้นตรวจทาน”" in page
    assert "กลับไปใช้กระบวนการรุ่นเดิม: จากรุ่นที่ 2 ไปใช้รุ่นที่ 1" in admin.get(f"/processes/instances/{runs[0]}").text


def test_those_that_are_not_shown_go_in_the_same_act_and_all_come_back_in_one(
    office: Office, admin: Browser, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(views, "MAX_INSTANCES_SHOWN", 2)
    runs = [office.start(f"plan:{number}").instance_id for number in range(5)]
    old, new = deploy_longer(office)
    page = admin.get(f"/processes/{old}/migrate").text
    shown = re.findall(r'name="shown" value="(\d+)"', page)
    assert (sorted(shown), "อีก 3 เรื่อง" in page) == (runs[3:], True)
    following = admin.post(re.search(r'formaction="([^"]+)"', page)[1], {"to": str(new), "preview": "1"}).text
    assert sorted(re.findall(r'name="shown" value="(\d+)"', following)) == runs[1:3]
    fields = {"to": str(new), "run": shown[:1], "shown": shown, "rest": "1", "reason": "ทั้งหมด"}

    admin.post(f"/processes/{old}/migrate", fields)
    office.engine.run_due()
    assert [run for run in runs if office.engine.instance(run).version == 1] == [shown[1]]

    moved = admin.get(f"/processes/{old}/moved").text
    batch = re.search(r'name="batch" value="(\d+)"', moved)
    assert batch is not None
    gone_on = runs[0]
    (task,) = office.engine.tasks(instance_id=gone_on)
    office.engine.complete(task.id)
    admin.post(f"/processes/{old}/moved/back", {"batch": batch[1]})
    office.engine.run_due()
    assert [run for run in runs if office.engine.instance(run).version == 2] == [gone_on]
    assert "เรื่องนี้ดำเนินขั้นต่อไปแล้ว" in admin.get(f"/processes/{old}/moved").text
    nothing = admin.post(f"/processes/{old}/moved/back", {"batch": "99"}, follow_redirects=True).text
    assert "ไม่มีสิ่งใดให้เลิกทำ" in nothing


def test_nothing_moves_without_a_reason_or_to_nowhere(office: Office, admin: Browser) -> None:
    run = office.start().instance_id
    old, new = deploy_longer(office)

    for fields in ({"to": str(new), "run": run}, {"to": str(old), "run": run, "reason": "x"}, {"to": str(new)}):
        assert admin.post(f"/processes/{old}/migrate", fields).status_code == 422
    assert admin.get(f"/processes/{old}/migrate?to=999").status_code == 404
    assert office.engine.instance(run).version == 1
    assert office.browser("somchai").get(f"/processes/{old}/migrate").status_code == 403


@pytest.mark.parametrize("moves_on", ["before the confirmation", "before the worker"])
def test_a_case_that_passes_a_promised_step_stays_and_can_be_previewed_again(
    office: Office, admin: Browser, moves_on: str
) -> None:
    hasty, waiting = office.start(), office.start("plan:TH-51")
    old, _new = deploy_longer(office)
    address = f"/processes/{old}/migrate"
    fields = confirmation(admin.get(address).text)

    if moves_on == "before the confirmation":
        office.engine.complete(hasty.id, {"title": "แผน"})
    result = admin.post(address, fields).location
    if moves_on == "before the worker":
        office.engine.complete(hasty.id, {"title": "แผน"})
    office.engine.run_due()

    assert [office.engine.instance(task.instance_id).version for task in (hasty, waiting)] == [1, 2]
    page = admin.get(result).text
    assert "ไม่ได้ย้าย 1 เรื่อง" in page
    assert "อาจไม่ได้ผ่านขั้นตอน “ตรวจทานร่าง”" in page
    (link,) = html.fromstring(page).xpath("//a[contains(@href, 'only=')]/@href")
    second_preview = admin.get(link).text
    assert 'data-outlook="passed"' in second_preview
    visible_choices = "//select[@name='place:decide'][not(ancestor::details)]/option/@value"
    assert "check" in html.fromstring(second_preview).xpath(visible_choices)
    admin.post(address, confirmation(admin.get(f"{link}&approval:check=skip").text))
    office.engine.run_due()
    assert office.engine.instance(hasty.instance_id).version == 2


def test_a_form_without_promises_is_held_to_the_state_at_its_confirmation(office: Office, admin: Browser) -> None:
    task = office.start()
    old, new = deploy_longer(office)

    admin.post(f"/processes/{old}/migrate", {"to": str(new), "run": task.instance_id, "reason": "x"})
    office.engine.complete(task.id, {"title": "แผน"})
    office.engine.run_due()

    assert office.engine.instance(task.instance_id).version == 1


def test_the_previewed_version_is_the_target_even_if_a_newer_one_follows(office: Office, admin: Browser) -> None:
    run = office.start().instance_id
    old, _new = deploy_longer(office)
    fields = confirmation(admin.get(f"/processes/{old}/migrate").text)
    deploy_longer(office, "P9D")

    assert admin.post(f"/processes/{old}/migrate", fields | {f"promise:{run}": "[1]"}).status_code == 400
    admin.post(f"/processes/{old}/migrate", fields)
    office.engine.run_due()

    assert office.engine.instance(run).version == 2


@pytest.mark.parametrize(
    ("choice", "step", "recorded"),
    [("go_back", "check", "ย้อนกลับไปที่: ตรวจทานร่าง"), ("skip", "decide", "ข้ามขั้นตอน: ตรวจทานร่าง")],
)
def test_a_case_past_a_new_approval_waits_for_a_choice(office, admin, choice, step, recorded):
    task = office.start()
    office.engine.complete(task.id, {"title": "แผน"})
    old, _new = deploy_longer(office)
    address = f"/processes/{old}/migrate"

    undecided = html.fromstring(admin.get(address).text)
    assert not undecided.xpath("//input[@name='run']")
    (form,) = undecided.xpath("//form[.//input[@name='approval:check']]")
    form.fields["approval:check"] = choice
    preview = admin.get(address, query_string=form.form_values()).text
    assert "เลยมาแล้ว" not in preview
    admin.post(address, confirmation(preview))
    office.engine.run_due()

    assert [moved.element_id for moved in office.engine.tasks()] == [step]
    assert recorded in admin.get(f"/processes/instances/{task.instance_id}").text
    admin.post(f"/processes/instances/{task.instance_id}/undo-migration")
    assert [(back.element_id, back.version) for back in office.engine.tasks()] == [("decide", 1)]


def test_a_withdrawn_return_to_a_new_approval_is_described_as_such(office, admin):
    task = office.start()
    office.engine.complete(task.id, {"title": "แผน"})
    longer = process("plan").start().user_task("draft", groups="=who", due="=due")
    office.engine.deploy(
        longer.user_task("check", name="ตรวจทานร่าง", groups=GOVERNOR).user_task("decide", groups=GOVERNOR).end().file()
    )
    address = f"/processes/{task.definition_id}/migrate"
    admin.post(address, confirmation(admin.get(f"{address}?approval:check=go_back").text))
    office.engine.run_due()
    (added,) = office.engine.tasks()

    admin.post(f"/processes/instances/{task.instance_id}/undo-migration")

    history = words(admin.get(f"/processes/instances/{task.instance_id}").text)
    assert "ไม่ต้องดำเนินการแล้ว: ตรวจทานร่าง" in history
    assert "เปิดอีกครั้ง เพราะการดำเนินการที่ปิดงานนี้ถูกถอนแล้ว: พิจารณาแผน" in history
    assert "งานนี้เกิดจากการย้ายรุ่น ซึ่งถูกถอนแล้ว" in office.browser("wichai").get(f"/tasks/{added.id}").text


def test_choices_that_were_not_previewed_are_previewed_and_not_applied(office: Office, admin: Browser) -> None:
    ticked, unticked = (office.start(f"plan:{number}", due=DUE).instance_id for number in range(2))
    old, _second = deploy_longer(office, "P9D")
    address = f"/processes/{old}/migrate"
    asked = confirmation(admin.get(address).text) | {"time:draft": "keep", "preview": "1", "reason": ""}
    previewed = admin.post(address, asked)
    assert previewed.status_code == 200

    changed = admin.post(address, confirmation(previewed.text) | {"time:draft": "restart", "run": ticked})
    office.engine.run_due()

    assert (changed.status_code, "มีขั้นตรวจทาน</textarea>" in changed.text) == (422, True)
    assert office.engine.instance(ticked).version == 1
    admin.post(address, confirmation(changed.text))
    office.engine.run_due()
    assert [office.engine.instance(run).version for run in (ticked, unticked)] == [2, 1]
    (entry,) = (entry for entry in office.engine.history(ticked) if entry.kind == "instance_migrated")
    assert entry.details["times"][0][1] == "restart"


def test_the_button_withdraws_only_its_own_migration_and_appears_only_if_it_works(
    office: Office, admin: Browser
) -> None:
    run = office.start(due=DUE).instance_id
    pages = []
    for due in ("=due", "= due"):
        old, _new = deploy_longer(office, due)
        address = f"/processes/{old}/migrate"
        pages.append(admin.post(address, confirmation(admin.get(f"{address}?time:draft=keep").text)).location)
        office.engine.run_due()

    def buttons(page: str) -> list[tuple[str, dict[str, str]]]:
        forms = html.fromstring(admin.get(page).text).xpath("//form[contains(@action, 'undo-migration')]")
        return [(form.action, dict(form.form_values())) for form in forms]

    assert buttons(pages[0]) == []
    assert "โปรดถอนการย้ายครั้งหลังก่อน" in admin.get(pages[0]).text
    ((action, fields),) = buttons(pages[1])
    for _press in range(2):
        admin.post(action, {"batch": fields["batch"]})
    assert office.engine.instance(run).version == 2
    admin.post(*buttons(pages[0])[0])
    assert office.engine.instance(run).version == 1
