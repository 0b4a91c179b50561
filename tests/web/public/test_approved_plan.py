"""Citizens read the approved edition and its generated book, without personal data or unreleased figures."""

import datetime as dt
import hashlib
import runpy
from contextlib import closing
from decimal import Decimal
from pathlib import Path

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from lxml import html
from sqlalchemy import select

from saanphaen.migrations import versions
from saanphaen.web.public.outline import PublicPlanOutline
from saanphaen.workflows.core.files.reencoding import reencode
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Run
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.data.models import Series
from saanphaen.workflows.data.releases.commands import withdraw
from saanphaen.workflows.participation.documents.public_books import PublicBookPrinter
from saanphaen.workflows.participation.opinions.answers.public_book_recall import recall_public_books
from saanphaen.workflows.participation.surveys.models import SurveyReply
from saanphaen.workflows.participation.surveys.queries import open_surveys
from saanphaen.workflows.plans.content.objects.citations import baseline_from
from saanphaen.workflows.plans.content.objects.kinds import Guideline, Indicator, Issue, Need, Project, Section, Target
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Alignment, Citation, Kind, Link, MeasureLink
from saanphaen.workflows.plans.content.publication.decisions import confirm_pictures
from saanphaen.workflows.plans.content.storage.images import add_image
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy, new_uid
from saanphaen.workflows.plans.documents.models import BookPrinting
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.references.names import ReferenceNames
from saanphaen.workflows.plans.references.shipped import shipped_trees
from saanphaen.workflows.simulation.replay.participation.surveys import add_survey
from tests.support.files.images import picture
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.plans.live_blocks import live, recorded
from tests.support.plans.paper_records import LoneOffice, ago, decided
from tests.unit.plans.content.plans import FRAME

HOME = "/p/TH-55"
PLAN = f"{HOME}/FY2571-NEW"
VISION = "เมืองแห่งความสุข"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as office:
        yield office


def indicator(office, name, number, *, released):
    measure = recorded(office.engine, {"2025": number}, released=released, name=name, catalogue=office.unit)
    (series,) = office.rows(Series, Series.measure_id == measure)
    citation = Citation(
        series=series.id, period="2025", period_kind=series.period_kind, version=1, value=Decimal(number)
    )
    link = MeasureLink(catalogue=office.unit, id=measure, series=series.id, name=name)
    return Indicator(name=name, baseline=baseline_from(citation), measure=link)


def submit(office, *bodies):
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        for body in bodies:
            copy.add(Item(uid=new_uid(), body=body))
    office.start_after("committee")
    FormRenderer(office.engine, site="").print_due()
    office.sign_on_paper(dated=ago(10))


def approve(office):
    office.receive(decided("policy_committee", "agree", ago(5)), decided("cabinet", "approve", ago(2)))


def book_text(citizen):
    return bare_text_of(citizen.get(f"{PLAN}/book.pdf").data).translate(str.maketrans("๐๑๒๓๔๕๖๗๘๙", "0123456789"))


def test_the_generated_book_waits_until_its_pictures_are_confirmed(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        image = add_image(uow, office.store, office.key, reencode(picture()))
    submit(office, Section(name="สภาพทั่วไป", blocks=(Block(id="a", kind=BlockKind.IMAGE, image=image),)))
    approve(office)
    PublicBookPrinter(office.engine, site="", files=office.store).print_due()
    citizen = office.app.test_client()
    assert "data-private-file" in citizen.get(f"{PLAN}/book.pdf").text
    assert f"{PLAN}/book.pdf" not in citizen.get(HOME).text

    with office.engine.unit_of_work(office.actor("planner")) as uow:
        assert confirm_pictures(uow, office.key, [image.sha256, "0" * 64]) == 1
    assert bare("สภาพทั่วไป") in book_text(citizen)


def test_the_upgrade_hides_a_generated_book_until_the_worker_has_checked_it_again(office):
    submit(office, Section(name="สภาพทั่วไป", blocks=(Block(id="a", runs=(Run(text="ฝายบ้านดอน"),)),)))
    approve(office)
    printer, citizen = PublicBookPrinter(office.engine, site=""), office.app.test_client()
    printer.print_due()
    assert citizen.get(f"{PLAN}/book.pdf").status_code == 200

    migration = runpy.run_path(str(Path(versions.__file__).with_name("20270105_0920_publication.py")))
    with office.engine.unit_of_work() as uow, Operations.context(MigrationContext.configure(uow.session.connection())):
        migration["downgrade"]()
        migration["upgrade"]()

    assert citizen.get(f"{PLAN}/book.pdf").status_code == 404
    assert printer.print_due() == 1
    assert bare("ฝายบ้านดอน") in book_text(citizen)


def test_a_citizen_number_that_cells_or_a_link_divide_is_masked_on_the_page_and_in_the_book(office):
    tables = ([["สมาชิก", "1", "2345", "67890", "12", "1", "4,500"]], [[*"1234567890121"]])
    blocks = [Block(id=f"t{len(rows[0])}", kind=BlockKind.TABLE, table=build_table(rows)) for rows in tables]
    runs = (Run(text="ประธาน 1-2345-"), Run(text="67890-12-1 ตำบลแสนทอง", link="https://example.org/"))
    submit(office, Section(name="สภาพทั่วไป", blocks=(*blocks, Block(id="a", runs=runs))))
    approve(office)
    PublicBookPrinter(office.engine, site="").print_due()
    citizen = office.app.test_client()
    chapter = html.fromstring(citizen.get(f"{PLAN}/read").text).xpath("//a[strong='สภาพทั่วไป']/@href")[-1]
    for text in (bare(html.fromstring(citizen.get(chapter).text).text_content()), book_text(citizen)):
        assert "67890" not in text
        assert all(bare(kept) in text for kept in ("สมาชิก", "4,500", "ประธาน", "ตำบลแสนทอง"))
    assert "แสนทอง" not in citizen.get(f"{PLAN}/read?q=67890").text


@pytest.mark.both_databases
def test_the_plan_and_its_book_show_only_what_is_public(office):
    citizen = office.app.test_client()
    printer = PublicBookPrinter(office.engine, site="")
    visitors = indicator(office, "นักท่องเที่ยว", 73_519, released=True)
    patients = indicator(office, "ผู้ป่วย", 86_247, released=False)
    runs = (Run(text="ฝายบ้านดอน โทร 080-"), Run(text="000-0123", bold=True))
    blocks = (Block(id="a", runs=runs), live(view="line", measure=visitors.measure.id))
    chapter = Section(name="สภาพทั่วไป", blocks=blocks)
    submit(office, chapter, Target(name=VISION), Issue(name="ประเด็นที่ 3 ป่าต้นน้ำ"), visitors, patients)
    assert printer.print_due() == 0
    assert {citizen.get(f"{PLAN}/{page}").status_code for page in ("read", "book.pdf")} == {404}
    assert VISION not in citizen.get(HOME).text

    approve(office)
    assert [printer.print_due(), printer.print_due()] == [1, 0]

    home = citizen.get(HOME).text
    assert all(text in home for text in (VISION, "1. ป่าต้นน้ำ", f"{PLAN}/book.pdf"))
    assert "สภาพทั่วไป" in citizen.get(f"{PLAN}/read").text
    pages = "".join(citizen.get(f"{PLAN}/read?{query}").text for query in ("q=บ้านดอน", "topic=indicators"))
    assert "73,519 (" in pages
    for output in (bare(pages), book_text(citizen)):
        shown = [text for text in ("ฝายบ้านดอน", "73,519", "86,247", "000-0123") if bare(text) in output]
        assert shown == ["ฝายบ้านดอน", "73,519"]
    with office.engine.reading() as read:
        assert read.session.scalars(select(BookPrinting)).one().is_pending

    with office.engine.unit_of_work() as uow:
        recall_public_books(uow.session)
    assert citizen.get(f"{PLAN}/book.pdf").status_code == 404
    assert printer.print_due() == 1
    assert citizen.get(f"{PLAN}/book.pdf").status_code == 200

    with office.engine.unit_of_work() as uow:
        withdraw(uow, visitors.measure.id, "ตัวเลขผิด")
    assert citizen.get(f"{PLAN}/book.pdf").status_code == 404
    assert printer.print_due() == 1
    assert bare("73,519") not in book_text(citizen)
    assert "73,519" not in citizen.get(f"{PLAN}/read?topic=indicators").text


def test_generated_chapters_can_be_read_and_searched(office):
    tree, shipped = next(iter(shipped_trees().items()))
    link = Alignment(tree=tree, node=next(iter(shipped.nodes)), reason="ลดหมอกควัน โทร 080-000-0123")
    chapters = {"บทที่ 4 ความเชื่อมโยง": "ลดหมอกควัน", "ปัญหาและความต้องการ": "ถนน", "ประเด็นการพัฒนา": "ป่าต้นน้ำ"}
    needs = ["ถนน อบต.แสนทอง", "ฝาย องค์การบริหารส่วนตำบลแสนทอง", "ตลาด อบจ.น่าน"]
    sections = [Section(name=name) for name in chapters]
    office.upload("plan.pdf")
    submit(office, *sections, *(Need(name=name) for name in needs), Issue(name="ป่าต้นน้ำ", alignments=(link,)))
    approve(office)
    citizen = office.app.test_client()
    contents = html.fromstring(citizen.get(f"{PLAN}/read").text)
    for name, expected in chapters.items():
        page = citizen.get(contents.xpath("//a[strong=$name]/@href", name=name)[-1]).text
        assert expected in page
        assert "000-0123" not in page
    assert "ลดหมอกควัน" in citizen.get(f"{PLAN}/read?q={shipped.version.title}").text
    for search in ("อบต.", "อบต แสนทอง", "อบต.แสนทอง", "องค์การบริหารส่วนตำบลแสนทอง"):
        page = citizen.get(f"{PLAN}/read?q={search}").text
        assert [name for name in needs if name in page] == needs[:2]


def test_the_announcement_offers_the_address_and_closes_the_survey(office):
    citizen = office.app.test_client()
    survey = f"/p/survey/{add_survey(office.engine, office.unit, 8)}"
    office.upload("plan.pdf")
    submit(office)
    approve(office)
    task = html.fromstring(office.browser("planner").get(f"/tasks/{office.task('announce').id}").text)
    assert task.xpath("//*[@name='v:url']/@value") == [f"http://localhost{PLAN}"]
    assert survey in citizen.get(HOME).text

    office.announce()

    assert survey not in citizen.get(HOME).text
    assert "<form" not in citizen.get(survey).text
    assert "https://www.nan.go.th/plan" in citizen.get(HOME).text


@pytest.mark.both_databases
def test_the_upgrade_closes_only_the_surveys_of_announced_plans(office):
    (path,) = Path(versions.__file__).parent.glob("*_old_surveys.py")
    office.upload("plan.pdf")
    submit(office)
    approve(office)
    office.announce()
    earlier, later = (add_survey(office.engine, office.unit, 1) for _ in range(2))

    with office.engine.unit_of_work() as uow:
        for survey, days in ((earlier, -60), (later, 1)):
            uow.session.query(SurveyReply).filter_by(survey_id=survey).update(
                {"recorded_at": uow.now + dt.timedelta(days)}
            )
        runpy.run_path(str(path))["close_surveys"](uow.session.connection(), uow.now)

        assert [survey.id for survey in open_surveys(uow.session, office.unit, uow.now)] == [later]


def test_an_issue_lists_its_projects_before_its_other_parts():
    issue = Item(uid="issue", body=Issue(name="น้ำ"))
    guideline = Item(uid="guideline", parent=issue.uid, body=Guideline(name="เก็บน้ำ"))
    project = Item(uid="project", body=Project(name="ฝาย", links=(Link(kind=Kind.ISSUE, uid=issue.uid),)))
    (topic,) = PublicPlanOutline(Content(FRAME, [issue, guideline, project]), ReferenceNames()).issues
    assert [entry.uid for entry in topic.entries] == ["issue", "project", "guideline"]


def test_a_chapter_shows_its_confirmed_picture(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        image = add_image(uow, office.store, office.key, reencode(picture()))
    submit(office, Section(name="สภาพทั่วไป", blocks=(Block(id="a", kind=BlockKind.IMAGE, image=image),)))
    approve(office)
    citizen, url = office.app.test_client(), f"{PLAN}/images/{image.sha256}"
    assert citizen.get(url).status_code == 404

    with office.engine.unit_of_work(office.actor("planner")) as uow:
        confirm_pictures(uow, office.key, [image.sha256])

    contents = html.fromstring(citizen.get(f"{PLAN}/read").text)
    (chapter,) = contents.xpath("//main//a[contains(., 'สภาพทั่วไป')]/@href")
    assert url in html.fromstring(citizen.get(chapter).text).xpath("//main//img/@src")
    with citizen.get(url) as served:
        assert hashlib.sha256(served.data).hexdigest() == image.sha256
