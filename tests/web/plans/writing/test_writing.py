"""The writing workspace without JavaScript: starting a plan, concurrent edits, sealed editions and assigned parts."""

from __future__ import annotations

import json
from decimal import Decimal

from lxml import html
from sqlalchemy import select, update

from saanphaen.engine import TaskFilter
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.plans.content.assignments.assign_parts import assignable_offices
from saanphaen.workflows.plans.content.objects.kinds import Activity, Indicator, Issue, Need, Project, Section
from saanphaen.workflows.plans.content.objects.values import Baseline, Money, Stage, Typed, YearValue
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Cycle, Document, Edition
from saanphaen.workflows.plans.review.decisions import DecisionTarget, add_remark
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.flashed import tone
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import LAMPANG, open_drafting
from tests.support.plans.plan_pages import files_of, send
from tests.support.plans.working_copy import write
from tests.support.plans.writing import (
    DESK,
    WRITERS,
    add_content_object,
    chapter,
    content_of,
    form_in,
    save_object_form,
    texts_of,
)
from tests.support.product import Product


def writer(product: Product):
    return product.browser(product.holder(WRITERS).actor.id)


def test_a_plan_begins_with_chapters_that_are_looked_at_ordered_and_removed(drafting: Product) -> None:
    planner = writer(drafting)
    assert DESK in planner.get(f"/plans/{LAMPANG}").text
    assert 'value="last_year"' not in planner.get(DESK).text
    assert [planner.post(f"{DESK}/begin", {"from": "template"}).status_code for _twice in "12"] == [303, 422]
    first, second = content_of(drafting).parts(None, Section)
    assert (first.body.name, second.body.name) == ("ข้อมูลเพื่อการพัฒนา", "ประเด็นการพัฒนา")
    assert "ยังไม่ได้ตรวจดู 8 ส่วน" in planner.get(DESK).text

    following = planner.post(f"{DESK}/seen", form_in(planner.get(f"{DESK}/{first.uid}"), "/seen")).location
    assert ">สภาพทั่วไปของจังหวัด</h2>" in planner.get(following).text
    assert "ยังไม่ได้ตรวจดู 7 ส่วน" in planner.get(DESK).text
    new = form_in(planner.get(f"{DESK}?list=section"), "/add") | {"name": "ภาคผนวก"}
    assert planner.post(f"{DESK}/add", new).location == planner.post(f"{DESK}/add", new).location
    planner.post(f"{DESK}/arrange", {"uid": second.uid, "before": first.uid})
    page = planner.get(f"{DESK}/{first.uid}")
    assert len(html.fromstring(page.text).xpath("//*[@data-finding='empty_chapter']")) == 4
    assert len(html.fromstring(page.text).xpath("//*[@id='writing-going']//li")) == 4
    save_object_form(planner, first.uid, {"lines": "เพิ่งเขียน"})
    assert "ระบบยังไม่ได้ลบ" in planner.get(planner.post(f"{DESK}/remove", form_in(page, "/remove")).location).text
    below = following.rpartition("/")[2]
    for meanwhile in (
        lambda: save_object_form(planner, below, {"lines": "เพิ่งเขียนในหัวข้อย่อย"}),
        lambda: planner.post(f"{DESK}/add", {"kind": "section", "parent": below, "name": "เพิ่งเพิ่ม"}),
    ):
        shown = form_in(planner.get(f"{DESK}/{first.uid}"), "/remove")
        written = meanwhile().location.partition("#")[0].partition("?")[0]
        assert planner.post(f"{DESK}/remove", shown).location == written != f"{DESK}/{first.uid}"
        assert texts_of(drafting, below) == ["เพิ่งเขียนในหัวข้อย่อย"]
    planner.post(f"{DESK}/remove", form_in(planner.get(f"{DESK}/{first.uid}"), "/remove"))
    assert [one.body.name for one in content_of(drafting).parts(None, Section)] == ["ประเด็นการพัฒนา", "ภาคผนวก"]


def test_numbers_are_read_names_are_matched_and_the_rest_is_kept_as_typed(drafting: Product) -> None:
    planner, need, issue = (
        writer(drafting),
        add_content_object(drafting, Need(name="ฝุ่น")),
        add_content_object(drafting, Issue(name="อากาศ")),
    )
    uid = add_content_object(drafting, Indicator(name="จุดความร้อน"))
    offered = html.fromstring(planner.get(f"{DESK}/{uid}").text)
    office, place = (offered.xpath(f"//*[@id='{key}-offered']/option/@value")[1] for key in ("owner", "place"))

    figures = {"baseline": "๙,๘๔๐ จุด", "baseline_year": "๖๘", "targets.2028": "8800.50จุด", "targets.2029": "-"}
    save_object_form(planner, uid, {"unit": "จุด", "baseline_year": "ปีก่อน"})
    assert "ปีของค่าฐาน (พ.ศ.) · “ปีก่อน”" in planner.get(f"{DESK}/{uid}").text
    save_object_form(
        planner, uid, {**figures, "targets.2030": "ราวแปดพัน", "owner": office, "place": place, "direction": "down"}
    )
    save_object_form(planner, need, {"urgency": "ด่วน", "place": "อ.ห้างฉัตต", f"link.{issue}": "1"})
    planner.post(f"{DESK}/arrange", form_in(planner.get(f"{DESK}/{issue}"), "/arrange") | {"uid": uid})

    items = content_of(drafting).items
    body, page = items[uid].body, planner.get(f"{DESK}/{issue}")
    assert (items[uid].parent, body.baseline) == (issue, Baseline(value=Decimal(9840), year=2025))
    assert body.values == (YearValue(year=2028, target=Decimal("8800.5")),)
    assert body.typed == (Typed(field="targets.2030", text="ราวแปดพัน"),)
    assert (body.owner.unit.startswith("TH-52"), body.place.area[:4], len(body.place.area)) == (True, "5201", 6)
    assert [form_in(page, uid)[f"targets.{year}"] for year in (2028, 2029, 2030)] == ["8,800.5", "", "ราวแปดพัน"]
    assert any(
        "ราวแปดพัน" in one for one in html.fromstring(page.text).xpath(f"//a[@href='#{uid}-targets.2030']/text()")
    )
    body = items[need].body
    assert (body.place.text, body.place.area, body.typed[0].text) == ("อ.ห้างฉัตต", None, "ด่วน"), "no guess"
    assert [link.uid for link in body.links] == [issue]
    for unit, text, read in (
        ("คน", "๑.๕ แสนคน", "150,000"),
        ("ล้านคน", "1.5 ล้าน", "1.5"),
        ("คน", "2 แสนบาท", "2 แสนบาท"),
    ):
        save_object_form(planner, uid, {"unit": unit, "targets.2031": text})
        assert form_in(planner.get(f"{DESK}/{uid}"), uid)["targets.2031"] == read


def test_two_writers_merge_by_paragraph_and_see_both_versions_of_the_same(drafting: Product) -> None:
    planner, uid = writer(drafting), add_content_object(drafting, chapter("ฝุ่น", "หนึ่ง", "สอง", "ครบ 20 แห่ง"))
    address = f"{DESK}/{uid}"
    early = form_in(planner.get(address), uid)
    save_object_form(planner, uid, {"lines": "# **หนึ่ง**\r\nสอง\r\nครบ 25 แห่ง", "name": "ฝุ่นควัน"})

    late = early | {"lines": "หนึ่ง\r\nสอง\r\nครบ 22 แห่ง\r\nกํานัน", "name": "ฝุ่น"}
    both = [planner.post(address, late) for _twice in "12"][-1]

    page = html.fromstring(both.text)
    assert (both.status_code, page.xpath("//mark/text()")) == (409, ["22", "25"])
    assert texts_of(drafting, uid) == ["หนึ่ง", "สอง", "ครบ 25 แห่ง", "กำนัน"]
    assert form_in(both, uid)["lines"] == "# **หนึ่ง**\nสอง\nครบ 22 แห่ง\nกำนัน"
    choice = form_in(both, uid) | {"choose": page.xpath("//*[@data-side='yours']/button/@value")[0]}
    save_object_form(planner, uid, {"lines": "# **หนึ่ง**\nสอง\nครบ 26 แห่ง\nกำนัน"})
    again = planner.post(address, choice)  # it was made against a version that is no longer there
    assert html.fromstring(again.text).xpath("//mark/text()") == ["22", "26"]
    choice["choose"] = html.fromstring(again.text).xpath("//*[@data-side='yours']/button/@value")[0]
    assert planner.post(address, choice).status_code == 303
    body = content_of(drafting).items[uid].body
    assert (body.name, body.blocks[0].kind, body.blocks[0].runs[0].bold) == ("ฝุ่นควัน", "heading", True)
    assert texts_of(drafting, uid)[2] == "ครบ 22 แห่ง"

    for blocks in (
        "{",
        '[{"id":"a","kind":"script"}]',
        '[{"id":"a"},{"id":"a"}]',
        '[{"id":"a","runs":[{"href":"x"}]}]',
    ):
        assert planner.post(address, early | {"blocks": blocks}).status_code == 422
    for base in ("[]", '{"name":1}', json.dumps({"writer": ""})):
        assert planner.post(address, early | {"base": base}).status_code == 422
    planner.post(f"{DESK}/remove", form_in(planner.get(address), "/remove"))
    gone = planner.post(address, late)
    assert (gone.status_code, "ครบ 22 แห่ง" in gone.text) == (409, True)


def test_last_years_plan_comes_with_its_results_and_open_remarks(drafting: Product) -> None:
    planner, uid = writer(drafting), add_content_object(drafting, chapter("ฝุ่น", "เดิม"))
    results = add_content_object(drafting, chapter("1.4 ผลการพัฒนาในช่วงที่ผ่านมา", "ภาพรวม"))
    years = (
        YearValue(year=2028, target=Decimal(1200), actual=Decimal("980.5")),
        YearValue(year=2029, target=Decimal(9)),
    )
    issue = add_content_object(drafting, Issue(name="อากาศ"))
    days = add_content_object(drafting, Indicator(name="จุดความร้อน", unit="จุด", values=years), issue)
    money = (Money(year=2028, satang=500_000), Money(year=2028, satang=120_050, stage=Stage.SPENT))
    add_content_object(
        drafting, Activity(name="งาน", money=money), add_content_object(drafting, Project(name="แนวกันไฟ"))
    )
    send(planner)
    assert fetch_texts(planner, DESK, "//*[@id='writing-next']/a/@href") == [
        f"/tasks/{drafting.task(LAMPANG, 'draft').id}"
    ]
    drafting.act(LAMPANG, "draft", {"edition": 1})

    with drafting.engine.unit_of_work() as uow:
        uow.session.execute(update(Edition).where(Edition.sealed_at.is_not(None)).values(state="decided"))
        uow.session.execute(update(Document).where(Document.plan_key == LAMPANG).values(state="announced"))
        plan = get_document(uow.session, LAMPANG)
        about = DecisionTarget(
            cycle=uow.session.get_one(Cycle, plan.cycle_id), body=DecisionBody.CENTRAL_TEAM, document=plan
        )
        add_remark(uow.session, about, "ทบทวนค่าฐาน", decision=None, now=uow.now).about = days
    assert "อ่านเนื้อหาได้อย่างเดียว" in planner.get(f"{DESK}/{uid}").text
    later = f"/plans/{drafting.open_cycle(['TH-52'], fiscal_year=2576)}/TH-52/content"
    assert "/previous/projects" in planner.get(later).text
    planner.post(f"{later}/begin", {"from": "last_year"})
    carried = planner.get(f"{later}/{uid}")
    assert (form_in(carried, uid)["lines"], "data-unseen" in carried.text) == ("เดิม", True)
    lines = form_in(planner.get(f"{later}/{results}"), results)["lines"].splitlines()
    assert [lines[0], *(line for line in lines if line.startswith(("#", "-")))] == [
        "ภาพรวม",
        "# ผลการดำเนินงานตามแผน พ.ศ. 2571–2575",
        "- จุดความร้อน (จุด): พ.ศ. 2571 ผล 980.5 (เป้าหมาย 1,200)",
        "- ไม่มีโครงการ",
        "- รวม 1 โครงการ (ยังไม่ถึงปีดำเนินการ 1) วงเงินตามแผน 5,000 บาท",
    ]
    assert len(fetch_texts(planner, f"{later}/{results}", "//*[@id='writing-unseen']//form")) == 1
    assert fetch_texts(planner, f"{later}?list=section", "//*[@data-pinned]/a/@href") == [f"{later}/{days}"]
    assert len(fetch_texts(planner, f"{later}?read=issue", f"//*[@id='object-{days}']/*[@data-pinned]")) == 1
    assert fetch_texts(planner, f"{later}/{issue}", "//*[@data-pinned]/span[1]") == ["ทบทวนค่าฐาน"]
    compared = planner.get(later.replace("/content", "/compare")).location
    assert fetch_texts(planner, compared, "//*[@data-sentences]/li | //*[@id='since']/*[@selected]")[1:] == [
        "แก้ไขตัวชี้วัด “จุดความร้อน”",  # Its baseline has moved to the latest value.
        "แก้ไขบท “1.4 ผลการพัฒนาในช่วงที่ผ่านมา”",
        "ประเด็นการพัฒนาไม่เปลี่ยน",
        "ช่วงปีของแผนต่างกัน 5 ปี ระบบไม่นับปีที่เลื่อนตามช่วงแผนเป็นการเปลี่ยนแปลง",
        "แผนที่ประกาศใช้ครั้งล่าสุด",
    ]

    with drafting.engine.unit_of_work() as uow:  # as a revision for the plan's third year
        uow.session.execute(update(Cycle).where(Cycle.id != plan.cycle_id).values(fiscal_year=Cycle.fiscal_year + 2))
    form = form_in(planner.get(f"{later}/{days}"), days)
    assert [key for key in form if key.startswith("values.")][-2:] == ["values.2033", "values.2034"]
    planner.post(f"{later}/{days}", form | {"values.2033": "๑,๑๐๐"})
    saved = planner.get(f"{later}/{days}")
    assert [form_in(saved, days)[key] for key in ("values.2033", "targets.2033")] == ["1,100", "1,200"]
    assert fetch_texts(planner, f"{later}/{days}", "//*[@id='values-found']/*") == []

    register = f"{later.removesuffix('/content')}?tab=remarks"
    (closing,) = (one for one in html.fromstring(planner.get(register).text).forms if "/close" in (one.action or ""))
    assert planner.post(closing.action, {**closing.fields, "answer": "เพิ่มค่าฐานแล้ว"}).status_code == 303
    assert "เพิ่มค่าฐานแล้ว" in planner.get(register).text
    assert fetch_texts(planner, f"{later}/{issue}", "//*[@data-pinned]") == []


def test_a_cluster_copies_a_sealed_project_of_its_province_once_and_names_its_origin(drafting: Product) -> None:
    uid, cluster = write(drafting), drafting.browser(drafting.holder("cluster_office@NU1").actor.id)
    members, named = f"{DESK.replace('TH-52', 'NU1')}/members", {"plan": LAMPANG, "edition": "1", "uid": uid}
    assert (fetch_texts(cluster, members, "//main//li"), cluster.post(members, named).status_code) == ([], 404)
    send(writer(drafting))
    drafting.act(LAMPANG, "draft", {"edition": 1})
    meeting = {"meeting_date": drafting.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    drafting.act(LAMPANG, "plan_meeting", meeting)

    assert members in cluster.get(members.replace("content/members", "projects")).text
    assert form_in(cluster.get(members), "/members").items() >= named.items()
    copies = [OpenForm(cluster, members, "edition", containing="/members") for _tab in range(2)]
    answers = [(answer.location, tone(cluster, answer)) for answer in (form.send() for form in copies)]
    address = answers[0][0]
    assert answers == [(address, "done"), (address, "due")]

    assert (uid in address, fetch_texts(cluster, members, "//*[@data-copy]/@href")) == (False, [f"{address}/overview"])
    assert fetch_texts(cluster, address, "//*[@data-origin] | //*[@id='sum-all']") == [
        "คัดลอกจาก: ลำปาง · แผนพัฒนา พ.ศ. 2571–2575 · ฉบับที่ 1",
        "2,500,000",
    ]
    assert fetch_texts(writer(drafting), f"/plans/{LAMPANG}/offers", "//@data-offer-state") == ["taken"]
    assert "กลุ่มจังหวัดรับ “สร้างฝาย” ไว้ในแผนแล้ว" in writer(drafting).get("/notifications").text
    for wrong in ({"uid": "none"}, {"edition": "9" * 30}, {"plan": "\x00"}):
        assert cluster.post(members, named | wrong).status_code == 404


def test_an_office_gets_a_task_and_sees_and_changes_only_its_part(drafting: Product) -> None:
    planner, own = writer(drafting), add_content_object(drafting, chapter("เกษตร", "ข้าว"))
    other, need = (
        add_content_object(drafting, chapter("ยังไม่เปิดเผย", "ร่างภายใน")),
        add_content_object(drafting, Need(name="ภัยแล้ง")),
    )
    with drafting.engine.reading() as read:
        position = next(iter(assignable_offices(read.session, "TH-52", read.now)))
    office = drafting.browser(drafting.holder(position).actor.id, position)
    assert office.get(DESK).status_code == 403, position

    def assignment_form(uid):
        return OpenForm(planner, f"{DESK}/{uid}", containing="/assign")

    def give(form: OpenForm, year: str = "2569") -> int:
        due = {"v:due:day": "20", "v:due:month": "3", "v:due:year": year}
        return form.send({"v:position": position, "v:note": "ขอสองหน้า", **due}).status_code

    def tasks():
        with drafting.engine.reading() as read:
            return read.tasks.find(TaskFilter(process_id="plan-part"))

    assert [give(assignment_form(own), "2560"), give(assignment_form(own)), give(assignment_form(own))] == [
        422,
        303,
        303,
    ]
    (task,) = tasks()
    assert (task.candidate_groups, task.due_at.date().isoformat()) == ((position,), "2026-03-20")
    assert "เกษตร" in office.get("/tasks").text
    assert all(one in office.get(f"/tasks/{task.id}").text for one in (f"{DESK}/{own}", "ขอสองหน้า"))
    for address in (DESK, f"{DESK}/{own}", f"{DESK}/{other}"):
        page = office.get(address, follow_redirects=True).text
        assert ("เกษตร" in page, "ยังไม่เปิดเผย" in page, "ภัยแล้ง" in page) == (True, False, False)
    assert save_object_form(office, own, {"lines": "ข้าวและลำไย"}).status_code == 303
    assert office.post(f"{DESK}/add", {"kind": "section", "parent": own, "name": "ประมง"}).status_code == 303
    for act, form in (
        (other, {"base": '{"name":"x"}', "name": "y"}),
        ("add", {"kind": "section", "name": "x"}),
        ("add", {"kind": "section", "parent": other, "name": "x"}),
        ("arrange", {"uid": own, "parent": other}),
        ("remove", {"uid": own, "revision": "2"}),
        ("seen", {"uid": other}),
        ("begin", {}),
    ):
        refused = office.post(f"{DESK}/{act}", form)
        assert (refused.status_code, "ยังไม่เปิดเผย" in refused.text) == (403, False), act

    still_open = form_in(office.get(f"{DESK}/{own}"), own)
    with drafting.engine.unit_of_work(drafting.holder(position).actor) as uow:
        uow.tasks.complete(task.id, {"comment": "ตัวเลขปี 2568 ยังไม่มา"})
    assert office.post(f"{DESK}/{own}", still_open | {"lines": "สาย"}).status_code == 403
    assert "ข้าวและลำไย" in office.get(f"{DESK}/{own}").text
    assert all(one in planner.get(f"{DESK}/{own}").text for one in ("หน่วยงานส่งแล้ว", "ตัวเลขปี 2568 ยังไม่มา"))
    assert (give(assignment_form(own)), give(assignment_form(need)), len(tasks())) == (303, 303, 2)
    (link,) = html.fromstring(planner.get(f"{DESK}/{own}").text).xpath("//@href[contains(., '/part_assignment/')]")
    planner.post(link, {"reason": "จะเขียนเอง"})
    planner.post(f"{DESK}/remove", {"uid": need, "revision": "1"})
    assert (tasks(), office.get(DESK).status_code, texts_of(drafting, own)) == ([], 403, ["ข้าวและลำไย"])

    give(assignment_form(own))
    (recalled,) = tasks()
    link = f"/withdraw/part_assignment/{recalled.instance_id}"
    assert link in planner.get(f"{DESK}/{own}").text
    assert (office.get(link).status_code, planner.get(link).status_code) == (403, 200)
    withdrawn = planner.post(link, {"reason": "มอบหมายผิดบท"})
    assert (tasks(), "มอบหมายผิดบท" in planner.get(withdrawn.location).text) == ([], True)
    assert "มอบหมายผิดบท" in office.get(f"/tasks/{recalled.id}").text
    refused = office.post(f"{DESK}/{own}", still_open, headers={"Accept": "application/json"})
    assert (refused.status_code, "ถอนการมอบหมายส่วนนี้" in refused.json["title"]) == (403, True)

    give(assignment_form(own))
    (submitted,) = tasks()
    with drafting.engine.unit_of_work(drafting.holder(position).actor) as uow, uow.reopenings.keeping(submitted.id):
        uow.tasks.complete(submitted.id, {})
    assert office.post(f"/withdraw/task/{submitted.id}", {"reason": "ส่งเร็วไป"}).status_code == 303
    for reader in (planner, office):
        history = reader.get(f"/plans/{LAMPANG}?tab=history").text
        assert ("มอบหมายผิดบท" in history) == ("ส่งเร็วไป" in history) == (reader is planner)

    give(assignment_form(own))
    with drafting.engine.unit_of_work() as uow:
        uow.instances.cancel(tasks()[0].instance_id, reason="ผิดหน่วยงาน")
    assert "หน่วยงานส่งแล้ว" not in planner.get(f"{DESK}/{own}").text, "a task that was stopped is not handed in"
    give(assignment_form(own))
    drafting.engine.run_due()
    assert len(tasks()) == 1
    with drafting.engine.unit_of_work() as uow:
        uow.session.execute(update(Document).where(Document.plan_key == LAMPANG).values(state="unchanged"))
    drafting.engine.run_due()
    assert (tasks(), office.get(DESK).status_code) == ([], 403), "the plan has ended"

    with drafting.engine.unit_of_work() as uow:
        get_document(uow.session, LAMPANG).state = "drafting"
    assert (give(assignment_form(own)), len(tasks())) == (303, 1)
    still_shown = assignment_form(own)
    with drafting.engine.unit_of_work() as uow:
        uow.instances.cancel(str(uow.session.scalar(select(Cycle.process_instance_id))), reason="เปิดผิดรอบ")
    drafting.engine.run_due()
    assert (tasks(), office.get(DESK).status_code, give(still_shown)) == ([], 403, 409), "its run was stopped"


def test_a_setting_keeps_the_working_copy_from_the_governor_until_it_is_sent_on(drafting_template, tmp_path) -> None:
    product = open_drafting(drafting_template, tmp_path, governor_reads_drafts=False)
    send(writer(product))
    write(product)
    governor, file = (
        product.browser(product.holder("governor@TH-52").actor.id),
        f"/plans/{LAMPANG}/files/{files_of(product)[1].id}/content",
    )

    def seen() -> list[object]:
        page = governor.get(f"/plans/{LAMPANG}?tab=documents").text
        return [governor.get(DESK).status_code, f'"{DESK}"' in page, governor.get(file).status_code, file in page]

    before = seen()
    product.act(LAMPANG, "draft", {"edition": 1})
    assert (before, seen(), writer(product).get(DESK).status_code) == (
        [403, False, 404, False],
        [403, False, 200, True],
        200,
    )
    product.close()
