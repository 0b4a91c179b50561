"""Offices, needs and topics are taken from existing records, and nobody types them again."""

from contextlib import closing
from io import BytesIO

import pytest
from lxml import html

from saanphaen.workflows.budget.action_plans.basis import update_basis
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.staff_import.register_loading import load_register_snapshot
from saanphaen.workflows.organization.structure.office_names import office_name_key
from saanphaen.workflows.participation.committees.models import Seat
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.participation.office_merging import merge_offices
from saanphaen.workflows.participation.partnerships.models import Commitment
from saanphaen.workflows.participation.stakeholders.commands import find_or_add
from saanphaen.workflows.participation.stakeholders.queries import invitation_addresses, list_stakeholders
from saanphaen.workflows.participation.surveys.invitees import invite
from saanphaen.workflows.participation.surveys.models import SurveyInvitee
from saanphaen.workflows.plans.commands import begin_edition
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Need, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Party
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy, new_uid
from saanphaen.workflows.plans.editions.lifecycle import get_document, last_edition, seal_edition
from saanphaen.workflows.plans.models import DataReturn, Edition, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import EditionState
from saanphaen.workflows.simulation.replay.participation.surveys import add_survey
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.progress import ReportOffice
from tests.support.imports.list_files import workbook
from tests.support.participation import partnerships
from tests.support.participation.committees import SIX_SEATS
from tests.support.participation.opinions import ISSUE, enter_opinions, open_hearing
from tests.support.participation.surveys import submit
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.live_blocks import recorded
from tests.support.plans.paper_records import AGENCY, LoneOffice
from tests.support.plans.writing import WRITERS

REGISTER = "/participation/TH-55/stakeholders"
AGRICULTURE = "สำนักงานเกษตรจังหวัดน่าน"
TOURISM = "สำนักงานการท่องเที่ยวและกีฬาจังหวัดน่าน"
HEAD = "ท่องเที่ยวและกีฬาจังหวัดน่าน"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as office:
        yield office


@pytest.fixture
def planner(office):
    return office.browser("planner")


def register(office, name, **details):
    with office.engine.unit_of_work() as uow:
        return find_or_add(uow, "TH-55", name, sector="regional", **details).code


def entries(office):
    with office.engine.reading() as read:
        return {entry.name: entry for entry in list_stakeholders(read.session, office.unit, read.now)}


def bodies(office, kind):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        return [item.body for item in working_copy(uow, office.key).every(kind)]


def add_projects(office, *offices):
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        for name in offices:
            copy.add(Item(uid=new_uid(), body=Project(name="ฝาย", parties=(Party(name=name),))))


def found(client, url, path):
    return html.fromstring(client.get(url).text).xpath(path)


@pytest.mark.parametrize("is_same", [True, False])
def test_the_stakeholder_import_asks_about_a_heads_title(office, planner, is_same):
    code = register(office, TOURISM)
    file = workbook(["หน่วยงาน", "อีเมล"], [HEAD, "tour@example.org"])
    url = planner.post(f"{REGISTER}/import", {"file": (BytesIO(file), "list.xlsx")}).location
    assert found(planner, url, "//*[@data-near-match]//input[@required][not(@checked)]/@value") == [code, "new"]
    submit(planner, url, "//form[.//*[@data-near-match]]", sector="regional", **{"same-0": code if is_same else "new"})
    assert [name for name, entry in entries(office).items() if entry.email] == [TOURISM if is_same else HEAD]


def test_one_tick_registers_only_the_clear_offices(office, planner):
    local = "องค์การบริหารส่วนตำบลดงพญา"
    add_projects(office, local, "อบต.ดงพญา", "เกษตรจังหวัดน่าน", f"{TOURISM} / {AGRICULTURE}", "สำนักงานจังหวัดน่าน")
    url = f"/plans/{office.key}/names"
    tick = {"add_rest": found(planner, url, "//*[@data-register]/@value")[0]}
    assert office.browser("secretary").post(url, dict(tick)).status_code == 403
    assert planner.post(url, tick).status_code == 303
    assert set(entries(office)) == {AGRICULTURE, local}
    code = entries(office)[local].code
    assert [project.parties[0].unit for project in bodies(office, Project)] == [code, code, None, None, None]


def test_references_follow_a_merge(office, planner):
    add_projects(office, HEAD)
    kept = register(office, TOURISM, phone="054710000")
    duplicate = register(office, HEAD, phone="054719999", email="tour@example.org")
    measure = recorded(office.engine, {"2025": 1}, released=False, catalogue=office.unit)
    with office.engine.unit_of_work() as uow:
        uow.session.get(Measure, measure).owner = duplicate
    url = f"{REGISTER}/merge?office={duplicate}"
    form = "//form[.//*[@name='kept']]"
    assert submit(planner, url, form, kept=duplicate).status_code == 422
    assert submit(planner, url, form, duplicate=entries(office)[AGRICULTURE].code).status_code == 422

    preview = html.fromstring(submit(planner, url, form).text)
    assert "โครงการในร่างแผน: 1" in preview.text_content()
    assert HEAD in entries(office)
    (confirmation,) = preview.xpath("//form[.//*[@name='sure']]")
    assert planner.post(url, dict(confirmation.form_values())).status_code == 303

    assert bodies(office, Project)[0].parties[0].name == TOURISM
    assert set(entries(office)) == {AGRICULTURE, TOURISM}
    assert (entries(office)[TOURISM].phone, entries(office)[TOURISM].email) == ("054710000", "tour@example.org")
    assert bodies(office, Project)[0].parties[0].unit == office.rows(Measure)[0].owner == register(office, HEAD) == kept
    with office.engine.reading() as read:
        assert load_register_snapshot(read.session, office.unit, [], read.now).offices_by_name_key[
            office_name_key(HEAD, office.unit)
        ] == [kept]


def test_an_indicators_owner_follows_a_merge(office):
    duplicate = register(office, HEAD)
    kept = register(office, TOURISM)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        with edit_working_copy(uow, office.key) as copy:
            copy.add(Item(uid=new_uid(), body=Indicator(name="รายได้", owner=Party(name=HEAD))))
        merge_offices(uow, office.unit, duplicate, kept)
    assert bodies(office, Indicator)[0].owner == Party(name=TOURISM, unit=kept)


def test_a_refused_duplicate_names_the_registered_office(planner):
    assert f"“{AGRICULTURE}”" in planner.post(f"{REGISTER}/new", {"name": "สนง.เกษตร จ.น่าน", "sector": "regional"}).text


def test_a_budget_project_follows_a_merge(database_url, tmp_path):
    rows = [ProjectRow("p", "ฝาย", [ActivityRow("a", "ก่อสร้าง", 100)], owner_name=HEAD)]
    with closing(ReportOffice(database_url, tmp_path, rows)) as office:
        duplicate = register(office, HEAD)
        kept = register(office, TOURISM)
        with office.engine.unit_of_work() as uow:
            merge_offices(uow, "TH-55", duplicate, kept)
        assert [(project.owner, project.owner_name) for project in office.rows(YearProject)] == [(kept, TOURISM)]


def test_an_office_without_a_contact_is_reached_through_its_current_staff(office):
    for person in ("present", "gone"):
        office.employ(person, AGENCY)
    with office.engine.unit_of_work() as uow:
        for person in ("present", "gone"):
            uow.session.get(Person, person).email = f"{person}@example.org"
        uow.session.get(Person, "gone").left_at = uow.now
    with office.engine.reading() as read:
        assert invitation_addresses(read.session, office.unit, read.now) == [(AGRICULTURE, "present@example.org")]


def test_an_agencys_need_is_adopted_once_with_its_source(office, planner):
    office.do("planner", "work_plan", note="แผนงาน", questions="ข้อมูล")
    (reply,) = office.rows(DataReturn)
    with office.engine.unit_of_work() as uow:
        uow.session.get(DataReturn, reply.id).needs = "1. ขาดน้ำ โทร 0812345678\n\n- ถนนชำรุด"
    url = f"/plans/{office.key}/needs"
    assert url in planner.get(found(planner, url, "//nav[@class='crumbs']/a/@href")[-1]).text
    assert url in planner.get(f"/plans/{office.key}?tab=data").text
    first, second = found(planner, url, "//button[@name='need']/@value")
    for uid in (first, first, "unknown"):
        assert planner.post(url, {"need": uid}).status_code == 303
    assert bodies(office, Need) == [Need(name=f"ขาดน้ำ โทร [ไม่แสดงหมายเลข] (ที่มา: {AGRICULTURE})", source="agency")]
    assert found(planner, url, "//button[@name='need']/@value") == [second]


@pytest.mark.both_databases
def test_a_written_answer_is_adopted_once_with_its_source(office, planner):
    url = f"/surveys/{add_survey(office.engine, office.unit, 80)}/results/6"
    uid = found(planner, url, "//button[@name='answer']/@value")[0]
    assert [planner.post(url, {"answer": answer}).status_code for answer in (uid, uid, "unknown")] == [303, 303, 404]
    (need,) = bodies(office, Need)
    text = found(planner, url, "//li[*[@data-adopted]]/p/text()")[0].strip()
    assert need.name.startswith(f"{text} (ที่มา: ")
    assert (need.source, need.place) == ("survey", None)


def test_survey_options_and_issues_are_the_first_topics(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as product:
        add_survey(product.engine, "TH-52", 8)
        (opinion,) = enter_opinions(product, "น้ำท่วมหมู่บ้านทุกปี")
        planner = product.browser(product.holder(WRITERS).actor.id)
        url = f"/plans/{LAMPANG}/opinions/1/sort"
        assert ISSUE in found(planner, url, "//datalist/option/@value")
        first = found(planner, url, "//main//input[@type='radio']")[0]
        submit(planner, url, "//form[.//*[@name='newest']]", **{first.name: first.get("value")})
        with product.engine.reading() as read:
            topic = read.session.get(OpinionGroup, read.session.get(Opinion, opinion).group_id).topic
        assert topic == "น้ำท่วม ภัยแล้ง และภัยพิบัติ"


@pytest.mark.both_databases
def test_a_confirmed_name_is_remembered_until_its_import_is_undone(office, planner):
    def preview(email):
        file = workbook(["หน่วยงาน", "อีเมล"], [HEAD, email])
        return planner.post(f"{REGISTER}/import", {"file": (BytesIO(file), "list.xlsx")}).location

    code = register(office, TOURISM)
    first = preview("first@example.org")
    submit(planner, first, "//form[.//*[@data-near-match]]", sector="regional", **{"same-0": code})

    assert found(planner, preview("second@example.org"), "//form//@data-status") == ["changed"]

    assert submit(planner, f"{first}/undo", "//form[contains(@action, '/undo')]", reason="ผิดไฟล์").status_code == 303
    assert found(planner, preview("third@example.org"), "//*[@data-near-match]")


@pytest.mark.both_databases
def test_seats_commitments_and_survey_links_follow_a_merge(office):
    duplicate = register(office, HEAD)
    earlier = add_survey(office.engine, office.unit, 1)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        invite(uow, earlier, ["regional"])
        (commitment,) = partnerships.recorded(uow, office.unit).commitments
        commitment.partner_code = commitment.owner_code = duplicate
    kept = register(office, TOURISM)
    later = add_survey(office.engine, office.unit, 1)
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        invite(uow, later, ["regional"])
        save_committee(uow, office.unit, [*SIX_SEATS, (HEAD, "")], Rules())
    (seat,) = office.rows(Seat, Seat.reference == duplicate)
    links = {
        invitee.survey_id: invitee.link_id for invitee in office.rows(SurveyInvitee, SurveyInvitee.unit == duplicate)
    }

    with office.engine.unit_of_work(office.actor("planner")) as uow:
        merge_offices(uow, office.unit, duplicate, kept)

    assert office.rows(Seat, Seat.id == seat.id)[0].reference == kept
    assert [(row.partner_code, row.owner_code) for row in office.rows(Commitment)] == [(kept, kept)]
    holders = {invitee.link_id: invitee.unit for invitee in office.rows(SurveyInvitee)}
    assert (holders[links[earlier]], holders[links[later]]) == (kept, duplicate)


@pytest.mark.parametrize("start", ["edit", "upload", "copy"])
def test_the_draft_after_a_sealed_edition_follows_a_merge(office, start):
    duplicate = register(office, HEAD)
    kept = register(office, TOURISM)
    add_projects(office, HEAD)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        edition = last_edition(uow.session, get_document(uow.session, office.key))
        seal_edition(uow.session, edition, EditionState.SUBMITTED, now=uow.now)
        sealed_hash = edition.hash
        merge_offices(uow, office.unit, duplicate, kept)
    assert bodies(office, Project)[0].parties[0].name == HEAD

    if start == "edit":
        add_projects(office, AGRICULTURE)
    elif start == "upload":
        office.upload("annex.pdf")
    else:
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            begin_edition(uow, office.key)

    assert bodies(office, Project)[0].parties == (Party(name=TOURISM, unit=kept),)
    assert [edition.hash == sealed_hash for edition in office.rows(Edition)] == [True, False]


def test_an_action_plans_locked_indicator_does_not_block_a_merge(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path)) as office:
        duplicate = register(office, HEAD)
        kept = register(office, TOURISM)
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            with edit_working_copy(uow, office.key) as copy:
                copy.add(Item(uid=new_uid(), body=Indicator(name="รายได้", owner=Party(name=HEAD))))
                update_basis(copy, source_plan="FY2566/TH-55")
            merge_offices(uow, office.unit, duplicate, kept)
        assert bodies(office, Indicator)[0].owner.name == TOURISM
