"""Planners see everybody's changes to a plan, can limit the list, and can undo any of them."""

import datetime as dt
from contextlib import closing
from dataclasses import replace

import pytest
from lxml import html
from sqlalchemy import event, insert

from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.codec import dumps
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.queries import changed_by
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.signing.authorship import authors_among
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import HEADINGS, take, upload
from tests.support.pages.page_text import texts_at
from tests.support.plans.drafting import LAMPANG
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
from tests.support.plans.writing_pages import AGRI, plan, two
from tests.support.product import Product

CHANGES = f"{DESK}/changes"


def differences(browser, query=""):
    return texts_at(browser.get(f"{CHANGES}?{query}"), "//del | //ins")


def test_a_planner_restores_an_offices_edit_and_the_office_is_told(drafting):
    uid, secret = (add_content_object(drafting, chapter(name, "ข้าว 1")) for name in ("เกษตร", "ลับ"))
    planner, office = two(drafting, uid)
    drafting.clock.advance(seconds=5)
    for number in (2, 3, 4):  # Both type at the same moments.
        drafting.clock.advance(seconds=5)
        save_object_form(planner, secret, {"lines": f"ข้าว {number}00"})
        save_object_form(office, uid, {"lines": f"ข้าว {number}"})
    writer, planner_id = (drafting.holder(position).actor.id for position in (AGRI, WRITERS))

    assert differences(planner) == ["1", "4", "1", "400"]
    assert differences(planner, f"person={writer}") == differences(planner, f"about={uid}") == ["1", "4"]
    assert differences(planner, f"about={uid}&person={planner_id}") == []
    assert differences(office) == differences(office, f"person={planner_id}&about={secret}") == ["1", "4"]
    assert "ลับ" not in texts_at(office.get(CHANGES), "//main")[0]
    assert "เกษตรและสหกรณ์" in texts_at(planner.get(CHANGES), "//*[@data-author]")[0]

    drafting.clock.advance(seconds=5)
    restoring = form_in(planner.get(CHANGES), "/changes")
    assert [planner.post(CHANGES, restoring).status_code for _twice in "12"] == [303, 303]

    assert (texts_of(drafting, uid), texts_of(drafting, secret)) == (["ข้าว 1"], ["ข้าว 400"])
    (link,) = html.fromstring(office.get("/notifications").text).xpath("//a[contains(., 'แก้ไขของท่านใน “เกษตร”')]/@href")
    assert office.get(link, follow_redirects=True).status_code == 200
    assert "แก้ไขของท่าน" not in planner.get("/notifications").text


def test_undoing_makes_an_author_and_tells_whoever_loses_a_later_edit(drafting):
    uid = add_content_object(drafting, chapter("เกษตร", "ข้าว 1"))
    planner, office = two(drafting, uid)
    planner_id = drafting.holder(WRITERS).actor.id
    drafting.clock.advance(seconds=5)
    item = content_of(drafting).items[uid]
    with drafting.engine.unit_of_work() as uow:
        commands.change(uow, LAMPANG, uid, chapter("เกษตร", "ข้าว 2"), revision=item.revision)
    restoring = form_in(planner.get(CHANGES), "/changes")
    save_object_form(office, uid, {"lines": "ข้าว 3"})

    def is_author():
        with drafting.engine.reading() as read:
            return bool(authors_among(read.session, "TH-52", [planner_id], changed_by=changed_by))

    asked = planner.post(CHANGES, restoring)
    assert (asked.status_code, texts_of(drafting, uid), is_author()) == (409, ["ข้าว 3"], False)
    (overwrite,) = html.fromstring(asked.text).xpath("//button[@name='answer']/@value")
    planner.post(CHANGES, form_in(asked, "/changes") | {"answer": overwrite})

    assert (texts_of(drafting, uid), is_author()) == (["ข้าว 1"], True)
    assert "แก้ไขของท่านใน “เกษตร”" in office.get("/notifications").text


@pytest.mark.both_databases
def test_the_list_of_a_chapter_or_project_includes_its_deleted_parts(database_url, tmp_path):
    with closing(Product(database_url, tmp_path)) as product:
        product.open_cycle(["TH-52"])
        activity = Activity(name="ขุด", money=(Money(year=2028, satang=1_230_000_000),))
        plan(
            product,
            Item(uid="one", body=chapter("บทแรก")),
            Item(uid="inner", parent="one", body=chapter("หัวข้อย่อย", "ข้อความเดิม")),
            Item(uid="pond", body=Project(name="สระน้ำ")),
            Item(uid="digging", parent="pond", body=activity),
        )
        before = [replace(item, revision=0) for item in content_of(product).items.values()]
        planner = product.browser(product.holder(WRITERS).actor.id)
        for uid in ("inner", "pond"):
            product.clock.advance(seconds=5)
            with product.engine.unit_of_work() as uow:
                commands.remove(uow, LAMPANG, uid, revision=1, with_parts=True)

        assert texts_at(planner.get(CHANGES), "//*[@data-difference]")[:2] == ["12,300,000 บาท", "ข้อความเดิม"]
        deletions = [form_in(planner.get(f"{CHANGES}?about={about}"), "/changes") for about in ("one", "")]
        for deletion in deletions:
            product.clock.advance(seconds=5)
            planner.post(CHANGES, deletion)
        assert [replace(item, revision=0) for item in content_of(product).items.values()] == before


def test_a_planner_still_reads_the_edits_of_a_part_that_was_deleted(drafting):
    plan(
        drafting, Item(uid="one", body=chapter("บทแรก")), Item(uid="inner", parent="one", body=chapter("ย่อย", "ข้าว 1"))
    )
    planner, office = two(drafting, "one")
    drafting.clock.advance(seconds=5)
    save_object_form(office, "inner", {"lines": "ข้าว 2"})
    drafting.clock.advance(seconds=5)
    with drafting.engine.unit_of_work(drafting.holder(AGRI).actor) as uow:
        commands.remove(uow, LAMPANG, "inner", revision=2)

    assert differences(planner) == differences(planner, "about=one") == ["1", "2"]
    assert "ย่อย" in texts_at(planner.get(CHANGES), "//*[@data-step]")[1]


def test_chapters_that_one_command_removed_return_in_their_order(drafting):
    plan(drafting, *(Item(uid=uid, body=chapter(uid)) for uid in "abc"), Item(uid="c1", parent="c", body=chapter("c1")))
    drafting.clock.advance(seconds=5)
    with drafting.engine.unit_of_work() as uow:
        for uid in ("a", "b", "c1", "c"):
            commands.remove(uow, LAMPANG, uid, revision=1)
    planner = drafting.browser(drafting.holder(WRITERS).actor.id)

    assert planner.post(CHANGES, form_in(planner.get(CHANGES), "/changes")).status_code == 303
    assert list(content_of(drafting).items) == ["a", "b", "c", "c1"]


def test_a_corrected_list_is_imported_after_the_wrong_one_was_undone(drafting):
    planner = drafting.browser(drafting.holder(WRITERS).actor.id)

    def send(*rows, is_undone=False, **ticks):
        drafting.clock.advance(minutes=11)
        take(planner, upload(planner, workbook(HEADINGS, *rows)).location, **ticks)
        if is_undone:
            drafting.clock.advance(seconds=5)
            assert planner.post(CHANGES, form_in(planner.get(CHANGES), "/changes")).status_code == 303
        content = content_of(drafting)
        return {item.body.name: content.money(item.uid)[2028] // 100 for item in content.every(Project)}

    before = send(("ฝาย", 1_000), ("ถนน", 2_000))
    (work,) = content_of(drafting).parts(content_of(drafting).every(Project)[1].uid, Activity)
    drafting.clock.advance(seconds=5)
    with drafting.engine.unit_of_work() as uow:
        typed = replace(work.body, money=(Money(year=2028, satang=2_500_00),))
        commands.change(uow, LAMPANG, work.uid, typed, revision=work.revision)

    wrong = (("ฝาย", 9_000), ("ถนน", 9_000), ("สระน้ำ", 9_000))
    assert send(*wrong, is_undone=True, override="all") == before | {"ถนน": 2_500}
    assert send(("ฝาย", 4_000), ("ถนน", 5_000), ("สระน้ำ", 6_000)) == {"ฝาย": 4_000, "ถนน": 2_500, "สระน้ำ": 6_000}


def log_edits(product, uid, count):
    """Append a planner's edits of a chapter with a table, whose unchanged blocks the log leaves out."""
    actor = product.holder(WRITERS).actor
    with product.engine.unit_of_work() as uow:
        shared = {"document_id": get_document(uow.session, LAMPANG).id, "edition": 1, "uid": uid, "revision": 1}
        shared |= {"act": "changed", "field": "blocks", "actor": actor.id, "capacity": actor.capacity}
        versions = [dumps(["p0", {"id": "p1", "runs": [{"text": f"{number}"}]}]) for number in range(count + 1)]
        moments = (uow.now + dt.timedelta(hours=1 + number) for number in range(count))
        rows = [
            shared | {"old": old, "new": new, "at": at}
            for old, new, at in zip(versions, versions[1:], moments, strict=False)
        ]
        uow.session.connection().execute(insert(ContentChange), rows)


def test_the_pages_reach_every_change_once(drafting):
    uid = add_content_object(drafting, chapter("ฝุ่น", "คงเดิม", "130"))
    log_edits(drafting, uid, 130)
    planner = drafting.browser(drafting.holder(WRITERS).actor.id)
    numbers = []
    links = [f"{CHANGES}?about={uid}"]
    while links:
        page = planner.get(links[0])
        numbers += map(int, texts_at(page, "//ins"))
        links = html.fromstring(page.text).xpath("//a[@rel='next']/@href")
    assert numbers == list(range(130, 0, -1))


def test_the_database_does_the_same_work_for_50_000_changes_as_for_500(drafting):
    quiet, busy = (add_content_object(drafting, chapter(name, "คงเดิม", "0")) for name in ("เงียบ", "ฝุ่น"))
    planner, office = two(drafting, busy)
    save_object_form(office, busy, {"lines": "คงเดิม\n1"})
    writer, planner_id = (drafting.holder(position).actor.id for position in (AGRI, WRITERS))
    log_edits(drafting, busy, 500)
    queries = ["", f"about={quiet}", f"about={busy}", f"person={planner_id}", f"person={writer}"]
    queries += [f"about={busy}&person={writer}", "before=200"]
    pages = [*((planner, query) for query in queries), (office, ""), (office, f"about={busy}")]
    ticks = []
    with drafting.engine.reading() as read:
        database = read.session.connection().engine

    @event.listens_for(database, "before_cursor_execute")
    def count_instructions(_connection, cursor, *_statement):
        cursor.connection.set_progress_handler(lambda: ticks.append(1), 100)

    def work_by_page():
        work = {}
        for browser, query in pages:
            ticks.clear()
            assert texts_at(browser.get(f"{CHANGES}?{query}"), "//*[@data-step]")
            work[browser is planner, query] = len(ticks)
        return work

    short_log = work_by_page()
    log_edits(drafting, busy, 49_500)
    planner.get(CHANGES)  # refreshes the cache of the content
    long_log = work_by_page()

    assert all(short_log.values())
    assert {page: (short_log[page], work) for page, work in long_log.items() if work > short_log[page] * 1.2 + 5} == {}
