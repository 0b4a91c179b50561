"""Imports of projects, indicators, text and opinions are undone exactly, unless later work depends on them."""

import re
from contextlib import closing

import pytest
from sqlalchemy import select

from saanphaen.engine import NotAuthorized
from saanphaen.web.participation.opinions.import_store import OpinionReader, apply_opinions, prepare_opinions
from saanphaen.web.plans.projects.importing.store import PreparedText, apply_text
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.pairing import DIFFERENT
from saanphaen.workflows.imports.readers.formats.docx.passages import Passage, PassageKind, Text, TextFragment
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import ParsedFile, add_import
from saanphaen.workflows.imports.undo import AlreadyUndone, ImportInUse, NothingToUndo
from saanphaen.workflows.install import UNDO_COMMANDS
from saanphaen.workflows.participation.opinions.intake.importing import imports_of, withhold_imported_opinions
from saanphaen.workflows.participation.opinions.intake.public_text import release_as_proposed
from saanphaen.workflows.plans.content.editing.comments import add_comment, settle_comment
from saanphaen.workflows.plans.content.imports.applying import preview_text
from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.models import Edition, Opinion, OpinionGroup
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import POND, edit, import_list
from tests.support.imports.undo import dependencies, undo
from tests.support.participation.opinions import (
    CHAPTER,
    WEIR,
    enter_opinions,
    group_opinions,
    open_hearing,
    round_transaction,
    uid_of,
)
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import WRITERS, add_content_object, content_of

INCOME = "รายได้เฉลี่ย"


@pytest.fixture
def product(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as opened:
        yield opened


def import_projects(product):
    return import_list(product, (POND, 900_000), (WEIR, 3_000_000))


def import_indicators(product):
    return import_list(
        product, (INCOME, "ลำปาง", "บาท", 100, 120), headings=("ตัวชี้วัด", "จังหวัด", "หน่วยนับ", "ปี 2566", "ปี 2567")
    )


def import_text(product):
    passages = []
    for heading in (CHAPTER, "ภาคผนวกเรื่องน้ำ"):
        passages += [
            Passage(shape=PassageKind.HEADING, level=1, pieces=[TextFragment(heading)]),
            Passage(shape=PassageKind.PARAGRAPH, pieces=[TextFragment("ข้อความใหม่")]),
        ]
    with round_transaction(product) as (uow, round_):
        stored = add_import(uow, ImportKind.TEXT, str(round_.document.id), "a.docx", ParsedFile())
        proposal = preview_text(uow, LAMPANG, Text(passages, ()), TextImportChoices(overriding=[1]))
        apply_text(uow, stored, LAMPANG, PreparedText.of(proposal))
        return stored.id


def import_opinions(product):
    with round_transaction(product) as (uow, round_):
        file = open_file(workbook(("ลำดับ", "ความคิดเห็น"), (1, "ขอฝาย"), (2, "ขอถนน"), (3, "ขอไฟ")))
        stored = add_import(
            uow, ImportKind.OPINIONS, str(round_.id), "a.xlsx", read_table(uow.session, OpinionReader(None), file, {})
        )
        apply_opinions(uow, stored, round_, prepare_opinions(uow.session, stored.content, round_))
        return stored.id


def state(product):
    with product.engine.reading() as read:
        opinions = read.session.scalars(select(Opinion.text).filter_by(state="in").order_by(Opinion.id)).all()
    return [(one.parent, one.body) for one in content_of(product).items.values()], opinions


def without_ids(value):
    return re.sub(r"\bid='[^']*'|[0-9a-f-]{36}", "", repr(value))


def test_every_kind_has_one_command():
    assert sorted(kind for one in UNDO_COMMANDS for kind in one.imports) == sorted(ImportKind)


@pytest.mark.both_databases
@pytest.mark.parametrize("run", [import_projects, import_indicators, import_text, import_opinions])
def test_an_import_is_undone_once_and_can_be_repeated(product, run):
    before, number, after = state(product), run(product), state(product)
    assert after != before
    with pytest.raises(NothingToUndo):
        undo(product.engine, run(product))
    for position in ("province_strategy@TH-51", "agency@TH-52-AGRI"):
        with pytest.raises(NotAuthorized):
            undo(product.engine, number, product.holder(position).actor)

    undo(product.engine, number, product.holder(WRITERS).actor)
    assert state(product) == before

    run(product)
    with pytest.raises(AlreadyUndone):
        undo(product.engine, number)
    assert without_ids(state(product)) == without_ids(after)


def test_unrelated_work_stays(product):
    number, weir = import_projects(product), uid_of(product, WEIR)
    edit(product, weir, name="ชื่อใหม่")
    other = add_content_object(product, Project(name="อื่น"))

    undo(product.engine, number)

    content = content_of(product)
    assert [content.items[uid].body.name for uid in (weir, other)] == ["ชื่อใหม่", "อื่น"]
    assert [money.satang for one in content.parts(weir, Activity) for money in one.body.money] == [200_000_000]


def test_overlapping_imports_are_undone_in_reverse_order(product):
    before, first, second = state(product), import_projects(product), import_list(product, (POND, 500_000))
    assert dependencies(product.engine, first) == [("edited", POND)]

    undo(product.engine, second)
    undo(product.engine, first)
    assert state(product) == before


def test_a_restored_manual_edit_is_protected_from_the_next_import(product):
    import_projects(product)
    (activity,) = content_of(product).parts(uid_of(product, POND), Activity)
    edit(product, activity.uid, money=(Money(year=2028, satang=100),))
    edited = state(product)

    undo(product.engine, import_list(product, (POND, 500_000), overrides=True))
    import_list(product, (POND, 500_000))
    assert state(product) == edited


def test_comments_edits_links_and_sealed_editions_are_named(product):
    projects, indicators, pond = import_projects(product), import_indicators(product), uid_of(product, POND)
    with round_transaction(product) as (uow, _):
        add_comment(uow, LAMPANG, pond, "โปรดตรวจ", owner=uow.actor.id, position=WRITERS)
    assert dependencies(product.engine, projects) == [("commented", POND)]

    with round_transaction(product) as (uow, _):
        settle_comment(uow, LAMPANG, 1)
    edit(product, pond, links=(Link(kind=Kind.INDICATOR, uid=uid_of(product, INCOME)),))
    assert dependencies(product.engine, projects) == [("edited", POND)]
    assert dependencies(product.engine, indicators) == [("linked", INCOME)]

    with round_transaction(product) as (uow, round_):
        draft = uow.session.scalars(select(Edition).filter_by(document_id=round_.document.id, state="draft")).one()
        draft.state, draft.sealed_at = "submitted", uow.now
    assert dependencies(product.engine, projects) == [("sealed", str(draft.number))]


def test_a_cited_item_and_a_removed_one_are_named(product):
    number, group = import_projects(product), group_opinions(product, "น้ำ", enter_opinions(product, "ขอสระ"))
    pond, weir = uid_of(product, POND), uid_of(product, WEIR)
    with round_transaction(product) as (uow, _), edit_working_copy(uow, LAMPANG) as copy:
        uow.session.get_one(OpinionGroup, group).about = pond
        copy.remove(weir)

    assert dependencies(product.engine, number) == [("removed", "ก่อสร้าง"), ("cited", POND)]


@pytest.mark.both_databases
def test_grouped_answered_and_published_opinions_are_named(product):
    number = import_opinions(product)
    group_opinions(product, "น้ำ", [1])
    group_opinions(product, "ถนน", [2], "declined")
    with round_transaction(product) as (uow, round_):
        release_as_proposed(uow, round_, [3])

    assert dependencies(product.engine, number) == [
        ("grouped", "#1 ขอฝาย"),
        ("answered", "#2 ขอถนน"),
        ("published", "#3 ขอไฟ"),
    ]
    with round_transaction(product) as (uow, round_), pytest.raises(ImportInUse):
        withhold_imported_opinions(uow, round_, imports_of(uow.session, round_)[0][0].id)


def test_the_undo_by_history_entry_closes_the_stored_import(product):
    number = import_opinions(product)
    group_opinions(product, "อื่น", enter_opinions(product, "ขอตลาด"))
    with round_transaction(product) as (uow, round_):
        withhold_imported_opinions(uow, round_, imports_of(uow.session, round_)[0][0].id)

    assert state(product)[1] == ["ขอตลาด"]
    with pytest.raises(AlreadyUndone):
        undo(product.engine, number)


def test_a_renamed_indicator_is_not_added_again(product):
    import_indicators(product)
    uid, before = uid_of(product, INCOME), set(content_of(product).items)
    edit(product, uid, name="รายได้ครัวเรือน")

    import_list(product, (INCOME, "ลำปาง", 120, 130), headings=("ตัวชี้วัด", "จังหวัด", "ปี 2567", "ปี 2568"))

    items = content_of(product).items
    assert (set(items), items[uid].body.name) == (before, "รายได้ครัวเรือน")
    assert [one.actual for one in items[uid].body.values] == [100, 120, 130]


def test_an_offer_prevents_the_undo_until_it_is_withdrawn(product):
    before, number, pond = state(product), import_projects(product), uid_of(product, POND)
    texts = dict.fromkeys(("sha256", "name", "note", "provinces", "reason", "into", "into_name"), "")
    with round_transaction(product) as (uow, round_):
        place = {"document_id": round_.document.id, "province": "TH-52", "uid": pond, "edition": 1}
        uow.session.add(Offer(sent_at=uow.now, state="open", turn=0, **place, **texts))
    assert dependencies(product.engine, number) == [("offered", POND)]

    with round_transaction(product) as (uow, _):
        offer = uow.session.scalars(select(Offer)).one()
        offer.state, offer.turn = "withdrawn", 1
    undo(product.engine, number)
    assert state(product) == before


@pytest.mark.parametrize("row", [(POND, 900_000), (WEIR, 3_000_000)], ids=["added", "changed"])
def test_a_later_import_that_lists_an_item_unchanged_is_undone_first(product, row):
    first, second = import_projects(product), import_list(product, row, ("ตลาดส้ม", 400_000), same_as=DIFFERENT)
    import_list(product, ("อบรมครู", 100_000))
    assert dependencies(product.engine, first) == [("listed", row[0])]

    undo(product.engine, second)
    undo(product.engine, first)


def test_listed_activities_survive_an_edit_a_second_list_and_its_undo(product):
    def import_pond(*parts, **options):
        rows = [(f"1.{number}", *part) for number, part in enumerate(parts, 1)]
        project = (1, "โครงการสระ", sum(baht for _name, baht in parts))
        return import_list(product, project, *rows, headings=("ที่", "ชื่อโครงการ", "ปี 2571"), **options)

    def activities():
        content = content_of(product)
        (project,) = (item for item in content.every(Project) if item.body.name == "โครงการสระ")
        return content.parts(project.uid, Activity)

    def budgets():
        return [(item.body.name, item.body.money[0].satang // 100) for item in activities()]

    import_pond(("สำรวจ", 10_000), ("ขุด", 30_000), ("ปลูกหญ้า", 5_000))
    edit(product, activities()[1].uid, name="ขุดลอก")
    edited = [("สำรวจ", 10_000), ("ขุดลอก", 30_000), ("ปลูกหญ้า", 5_000)]

    import_pond(("สำรวจ", 12_000), ("ขุด", 30_000))
    assert budgets() == edited

    overwriting = import_pond(("สำรวจ", 12_000), ("ขุด", 30_000), overrides=True)
    assert budgets() == [("สำรวจ", 12_000), ("ขุด", 30_000)]

    undo(product.engine, overwriting, product.holder(WRITERS).actor)
    assert budgets() == edited
