"""Collaborative writing without JavaScript: presence, comments, undo and an office's workbook."""

from __future__ import annotations

import io
from pathlib import Path

import pytest
from lxml import html
from openpyxl import load_workbook
from sqlalchemy import event

from saanphaen.engine import TaskFilter
from saanphaen.web.administration.privacy.anonymisation import anonymise, preview
from saanphaen.web.administration.privacy.person import named_subject
from saanphaen.workflows.plans.content.editing.comments import CommentsOpen
from saanphaen.workflows.plans.content.history.point_in_time import content_file_at
from saanphaen.workflows.plans.content.objects.kinds import Activity, Guideline, Issue, Project, Section
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money, Party
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.support.imports.project_lists import upload
from tests.support.pages.page_text import texts_at
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import send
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
from tests.support.plans.writing_pages import AGRI, PROJECTS, plan, two
from tests.support.product import Product
from tests.support.web import Browser

COMMENTS, CHANGES, PRESENT = (f"{DESK}/{page}" for page in ("comments", "changes", "present"))
OWN_STEPS = "//form[@data-step][starts-with(*[@data-author], 'ท่าน')]"


def undo(browser: Browser):
    """Undo the user's own latest change."""
    form = html.fromstring(browser.get(CHANGES).text).xpath(OWN_STEPS)[0]
    return browser.post(CHANGES, {name: form.fields[name] for name in ("first", "last")})


def answer(browser: Browser, asked, way: str):
    (word,) = html.fromstring(asked.text).xpath(f"//button[starts-with(@value, '{way}')]/@value")
    return browser.post(CHANGES, form_in(asked, "/changes") | {"answer": word})


def test_writers_see_each_other_and_comments_are_settled_before_the_hand_over(drafting: Product) -> None:
    own, secret = (
        add_content_object(drafting, chapter("เกษตร", "ข้าว 12 จุด")),
        add_content_object(drafting, chapter("ลับ", "ร่าง")),
    )
    planner, office = two(drafting, own)
    governor = drafting.browser(drafting.holder("governor@TH-52").actor.id)

    for browser, uid in ((planner, secret), (office, own), (office, secret), (governor, own)):
        marks = browser.post(PRESENT, {"uid": uid, "spot": "blocks:p0"}).json["marks"]
    assert sorted(one["uid"] for one in marks) == sorted([own, secret])
    assert (office.post(PRESENT, {}).json["marks"], texts_at(office.get(DESK), "//*[@data-who-writes]")) == ([], [])
    (name,) = texts_at(planner.get(f"{DESK}?list=section"), "//*[@data-who-writes]/li/span")
    assert name in texts_at(planner.get(f"{DESK}/{own}"), "//*[@data-writers]")[0]
    assert "แก้ย่อหน้า" in texts_at(planner.get(f"{DESK}/{own}"), "//*[@data-writers]")[0]
    office.post(PRESENT, {"uid": own, "left": "1"})
    assert not texts_at(planner.get(f"{DESK}/{own}"), "//*[@data-writers]")
    drafting.clock.advance(minutes=6)
    save_object_form(office, own, {"lines": "ข้าว 14 จุด"})
    assert texts_at(governor.get(f"{DESK}?list=section"), "//*[@data-who-writes]/li") == [f"{name} เกษตร"], (
        "a save tells it, too"
    )

    def owners(browser: Browser, uid: str) -> list[str]:
        return html.fromstring(browser.get(f"{COMMENTS}?about={uid}").text).xpath("//*[@id='owner']/*/@value[. != '']")

    for_planner, for_office = (next(one for one in owners(governor, own) if its in one) for its in (WRITERS, AGRI))
    assert (for_office in owners(governor, secret), owners(office, secret)) == (False, [])
    wish = form_in(governor.get(f"{COMMENTS}?about={own}&quote=14 จุด"), "/comments") | {"text": "ตรงกับโครงการหรือยัง"}
    here = {"proof_from": f"{COMMENTS}?about={own}"}
    for wrong in ({"owner": ""}, {"owner": for_office, "uid": secret}, {"owner": for_office, "text": "ก" * 2001}):
        refused = governor.post(COMMENTS, wish | here | wrong)
        assert (refused.status_code, (wish | wrong)["text"] in refused.text) == (422, True)
    assert office.post(COMMENTS, wish | {"uid": secret, "owner": for_planner}).status_code == 404
    assert [governor.post(COMMENTS, wish | {"owner": for_office}).status_code for _twice in "12"] == [303, 303]
    governor.post(COMMENTS, {"uid": own, "text": "เรื่องภายใน", "owner": for_planner})
    (told,) = html.fromstring(office.get("/notifications").text).xpath("//a[contains(., 'ตรงกับโครงการ')]/@href")
    page = office.get(told, follow_redirects=True)
    assert texts_at(page, "//blockquote") == ["14 จุด"]
    assert [
        "ภายใน" in response.text
        for response in (page, office.get(f"{DESK}/{own}"), planner.get(f"{DESK}?list=section"))
    ] == [
        False,
        False,
        True,
    ]

    send(planner)
    with drafting.engine.reading() as read:
        (task,) = read.tasks.find(TaskFilter(process_id="plan-part"))
    draft = drafting.task(PLAN, "draft").id
    for browser, its, count in ((office, task.id, 1), (planner, draft, 2)):
        browser.post(f"/tasks/{its}/claim")
        assert texts_at(browser.get(f"/tasks/{its}"), "//*[@data-open-comments]") == [f"มีข้อคิดเห็น {count} ข้อที่ต้องปิดก่อนส่ง"]
    assert office.post(f"/tasks/{task.id}/complete", {}).status_code == 422
    settling, inner = form_in(page, "/settle") | {"answer": "ตรงแล้ว"}, form_in(planner.get(COMMENTS), "/settle")
    assert office.post(f"{COMMENTS}/settle", inner).status_code == 404
    assert [one.post(f"{COMMENTS}/settle", settling).status_code for one in (office, office, planner)] == [
        303,
        303,
        409,
    ]
    assert "พร้อมคำตอบ: ตรงแล้ว" in texts_at(governor.get("/notifications"), "//main")[0]
    assert office.post(f"/tasks/{task.id}/complete", {}).status_code == 303
    with pytest.raises(CommentsOpen):
        drafting.act(PLAN, "draft", {"edition": 1})
    planner.post(f"{COMMENTS}/settle", inner)
    drafting.act(PLAN, "draft", {"edition": 1})
    assert html.fromstring(planner.get(COMMENTS).text).xpath("//@data-comment") == ["settled"] * 2


def test_own_changes_are_undone_and_never_silently_over_a_later_one(drafting: Product) -> None:
    uid, last = (
        add_content_object(drafting, chapter("ฝุ่น", "หนึ่ง", "สอง", "สาม")),
        add_content_object(drafting, chapter("ท้าย")),
    )
    planner, office = two(drafting, uid)

    def write(browser: Browser, *lines: str) -> None:
        drafting.clock.advance(seconds=5)
        save_object_form(browser, uid, {"lines": "\n".join(lines)})

    def tick(act):
        drafting.clock.advance(seconds=5)
        return act()

    write(planner, "หนึ่ง 1", "สอง", "สาม")
    write(planner, "หนึ่ง 12", "สอง", "สาม")
    write(planner, "หนึ่ง 12", "สาม")
    write(office, "หนึ่ง 12", "สาม 3")
    assert [texts_at(planner.get(CHANGES), f"{OWN_STEPS}//{tag}") for tag in ("del", "ins")] == [["สอง"], ["12"]]
    shown = form_in(planner.get(f"{CHANGES}?person={drafting.holder(WRITERS).actor.id}"), "/changes")
    office.post(CHANGES, shown)
    assert texts_of(drafting, uid) == ["หนึ่ง 12", "สาม 3"], "it is not the office's own"
    assert [tick(lambda: planner.post(CHANGES, shown)).status_code for _twice in "12"] == [303, 303]
    assert texts_of(drafting, uid) == ["หนึ่ง 12", "สอง", "สาม 3"]

    write(planner, "หนึ่ง 20", "สอง 2", "สาม 3")
    write(office, "หนึ่ง 25", "สอง 2", "สาม 3")
    asked = undo(planner)
    assert (asked.status_code, texts_at(asked, "//mark"), texts_of(drafting, uid)[1]) == (409, ["25", "12"], "สอง 2")
    write(office, "หนึ่ง 26", "สอง 2", "สาม 3")
    asked = answer(planner, asked, "over")
    assert texts_at(asked, "//mark") == ["26", "12"], "the answer was to another version"
    tick(lambda: answer(planner, asked, "sparing"))
    assert texts_of(drafting, uid) == ["หนึ่ง 26", "สอง", "สาม 3"]
    tick(lambda: answer(planner, asked, "over"))
    assert texts_of(drafting, uid) == ["หนึ่ง 12", "สอง", "สาม 3"]

    new = tick(lambda: planner.post(f"{DESK}/add", {"kind": "section", "parent": uid, "name": "ย่อย"})).location
    tick(lambda: save_object_form(office, new.rpartition("/")[2], {"lines": "ของหน่วยงาน"}))
    assert html.fromstring(undo(planner).text).xpath("//@data-since") == ["used"]
    before = {one.uid: (one.parent, one.body) for one in content_of(drafting).items.values()}
    tick(lambda: planner.post(f"{DESK}/remove", form_in(planner.get(f"{DESK}/{uid}"), "/remove")))
    assert list(content_of(drafting).items) == [last]
    tick(lambda: undo(planner))
    assert [(one.uid, (one.parent, one.body)) for one in content_of(drafting).items.values()] == list(before.items())
    tick(lambda: planner.post(f"{DESK}/arrange", {"uid": last, "before": uid}))
    tick(lambda: undo(planner))
    assert [one.uid for one in content_of(drafting).parts(None, Section)] == [uid, last]
    cluster, theirs = drafting.browser(drafting.holder("cluster_office@NU1").actor.id), PROJECTS.replace("TH-52", "NU1")
    project = cluster.post(theirs, {"name": "ถนน"}).location
    tick(lambda: cluster.post(project, form_in(cluster.get(project), project) | {"output": "5 กม."}))
    assert texts_at(cluster.get(CHANGES.replace("TH-52", "NU1")), "//del | //ins") == ["ผลผลิต: 5 กม."]
    assert planner.post(CHANGES, {"first": "x", "last": "9" * 30, "answer": "over"}).status_code in (303, 409)


@pytest.mark.both_databases
def test_undoing_brings_back_no_name_that_was_anonymised_since(database_url: str, tmp_path: Path) -> None:
    drafting = Product(database_url, tmp_path)
    drafting.open_cycle(["TH-52"])
    stays, went = "นายสมชาย ใจดี", "นางมาลี ศรีสุข"
    uid = add_content_object(drafting, chapter("ฝุ่น", f"{stays} เสนอ", f"{went} ค้าน"))
    planner, began = drafting.browser(drafting.holder(WRITERS).actor.id), drafting.clock.now()
    drafting.clock.advance(seconds=5)
    save_object_form(planner, uid, {"lines": f"{stays} เสนอแล้ว"})
    drafting.clock.advance(seconds=5)
    with drafting.engine.unit_of_work(drafting.holder("system_admin@TH").actor) as uow:
        reference = anonymise(uow, named_subject(stays), reason="คำขอ").reference
        anonymise(uow, named_subject(went), reason="คำขอ")
        assert not preview(uow, named_subject(went)).is_possible, "it stood only in the log"
        shown = content_file_at(uow.session, get_document(uow.session, PLAN), began).decode()
    shown += planner.get(CHANGES).text

    assert (undo(planner).status_code, "สมชาย" in shown, "มาลี" in shown) == (303, False, False)
    assert texts_of(drafting, uid) == [f"{reference} เสนอ", "[ไม่แสดงชื่อ] ค้าน"]
    drafting.close()


def test_an_offices_workbook_comes_back_as_new_changed_unchanged_and_in_conflict(drafting: Product) -> None:
    led, names = (Party(name="เกษตร", unit="TH-52-AGRI"),), ("ฝาย", "อ่าง", "บ่อ", "ลำไย")
    money = (Money(year=2028, satang=10**7),)
    links = (Link(kind=Kind.ISSUE, uid="i"),)
    plan(
        drafting,
        Item(uid="i", body=Issue(name="น้ำ")),
        Item(uid="g", parent="i", body=Guideline(name="เก็บน้ำ")),
        *(Item(uid=f"p{at}", body=Project(name=name, parties=led, links=links)) for at, name in enumerate(names)),
        *(Item(uid=f"a{at}", parent=f"p{at}", body=Activity(name="งาน", money=money)) for at in range(4)),
        Item(uid="x", body=Project(name="ถนนลับ")),
    )
    planner, office = two(drafting, "i")

    def returned(browser: Browser, book, **cells: object) -> str:
        for cell, value in cells.items():
            book.worksheets[0][cell] = value
        book.save(file := io.BytesIO())
        return upload(browser, file.getvalue()).location

    def take(browser: Browser, address: str, **ticks: str) -> None:
        drafting.clock.advance(seconds=5)
        browser.post(address, form_in(browser.get(address), address) | {"act": "all", **ticks})

    def standing() -> dict[str, int]:
        content = content_of(drafting)
        return {one.body.name: sum(content.money(one.uid).values()) // 100 for one in content.every(Project)}

    book, theirs = (load_workbook(io.BytesIO(one.get(f"/plans/{PLAN}/export").data)) for one in (office, planner))
    page = book.worksheets[0]
    assert (page.protection.sheet, [cell.protection.locked for cell in page[2]][-4:]) == (
        True,
        [False, False, True, True],
    )
    assert (page.column_dimensions["B"].protection.locked, "ถนนลับ" in str([*page.values])) == (False, False)
    assert ("เก็บน้ำ" in [*book.worksheets[2].values][1], len(page.data_validations.dataValidation)) == (True, 4)
    take(planner, returned(planner, theirs, B2="ฝายใหญ่", I3=150_000))
    before = standing()

    address = returned(office, book, I2=200_000, I3=300_000, U4="ลบ", B6="สระ", I6=50_000)
    shown = office.get(address)
    assert html.fromstring(shown.text).xpath("//@data-line") == ["changed", "conflict", "removed", "unchanged", "new"]
    assert "“300,000” แต่หลังส่งออกไฟล์ มีผู้แก้ไขในแผนเป็น “150,000”" in texts_at(shown, "//*[@class='doubt']")[0]
    assert not texts_at(shown, "//*[@data-notices]")
    take(office, address)
    assert standing() == {"ฝายใหญ่": 200_000, "อ่าง": 150_000, "ลำไย": 100_000, "ถนนลับ": 0, "สระ": 50_000}
    assert content_of(drafting).items["p0"].body.stated_total is None
    drafting.clock.advance(seconds=5)
    assert (undo(office).status_code, standing()) == (303, before)
    take(office, returned(office, book), override="1")
    assert (standing()["อ่าง"], "ข้อคิดเห็น" in office.get(PROJECTS).text) == (300_000, True)


@pytest.mark.both_databases
def test_both_databases_answer_the_pages_and_a_save_asks_them_nothing_of_this(
    database_url: str, tmp_path: Path
) -> None:
    product = Product(database_url, tmp_path)
    product.open_cycle(["TH-52"])
    uid, writer = add_content_object(product, chapter("ฝุ่น", "หนึ่ง")), product.holder(WRITERS).actor.id
    planner, governor = product.browser(writer), product.browser(product.holder("governor@TH-52").actor.id)
    for spot in ("name", "blocks:p0"):
        planner.post(PRESENT, {"uid": uid, "spot": spot})
    governor.post(COMMENTS, {"uid": uid, "text": "ขอที่มา", "owner": f"{WRITERS} {writer}"})
    asked: list[str] = []
    with product.engine.reading() as read:
        event.listen(read.session.connection().engine, "before_cursor_execute", lambda *its: asked.append(its[2]))

    save_object_form(planner, uid, {"lines": "สอง"})

    assert sum("content_comment" in one or "content_presence" in one for one in asked) == 1, "that of the page"
    assert [one["spot"] for one in governor.post(PRESENT, {}).json["marks"]] == ["blocks:p0"]
    assert texts_at(planner.get(f"{DESK}?list=section"), "//*[@data-comments]//a") == ["“ขอที่มา”"]
    planner.post(f"{COMMENTS}/settle", form_in(planner.get(COMMENTS), "/settle"))
    planner.post(CHANGES, form_in(planner.get(f"{CHANGES}?about={uid}"), "/changes"))
    assert (texts_at(planner.get(f"{DESK}?list=section"), "//*[@data-comments]//a"), texts_of(product, uid)) == (
        [],
        ["หนึ่ง"],
    )
    product.close()
