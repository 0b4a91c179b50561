"""The pages for signing and announcing show the true deadline, empty chapters and open disagreements."""

from contextlib import closing

import pytest

from saanphaen.workflows.plans.content.commands import add
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project, Section
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.offers.events import ProposalAction, Requested, Side, new_event
from saanphaen.workflows.plans.content.offers.partner_events import add_partner_events
from saanphaen.workflows.plans.content.offers.sending import offer_projects
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.support.plans.exchange import texts
from tests.support.plans.paper_records import LoneOffice, decided


@pytest.fixture
def office(database_url, tmp_path):
    """A submitted plan with an empty chapter, and a project for which the cluster also requests money."""
    with closing(LoneOffice(database_url, tmp_path)) as office:
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            add(uow, office.key, Section(name="ความต้องการของประชาชน"))
            uid = add(uow, office.key, Project(name="กาแฟคุณภาพ")).item.uid
            add(uow, office.key, Activity(name="อบรม", money=(Money(year=2028, satang=400_000_000),)), parent=uid)
            ministry_money = (Money(year=2028, satang=20_000_000_000, source="กรมทางหลวง"),)
            add(uow, office.key, Activity(name="ถนน", money=ministry_money), parent=uid)
            offer_projects(uow, office.key, [uid], note="ตลาดร่วม")
            offer = uow.session.query(Offer).one()
            accepted = new_event(offer, Side.RECEIVER, ProposalAction.ACCEPT, at=uow.now)
            funded = new_event(offer, Side.RECEIVER, ProposalAction.REPORT, at=uow.now, target=Requested.OWN)
            add_partner_events(uow, get_document(uow.session, office.key), [accepted, funded])
        office.start_after("submission")
        yield office


def test_the_signer_sees_gaps_first_and_no_invented_deadline(office):
    office.receive(decided("central_team", "return", reason="ขาดตัวชี้วัด"))
    edition = office.upload("ฉบับแก้ไข.pdf")
    office.do("planner", "correct", edition=edition, substance_changed=False, files_reason="อยู่ในเล่ม")
    governor = office.browser("governor")

    page = governor.get(f"/tasks/{office.task('sign_submission').id}")

    assert "โดยไม่ได้กำหนดวัน" in texts(page, "//*[@data-wanted-back]")[0]
    _goals, chapters, disagreement = texts(
        page, "//*[@data-missing-part or @data-empty-chapters or @data-open-disagreements]"
    )
    assert "ความต้องการของประชาชน" in chapters
    assert "กาแฟคุณภาพ" in disagreement
    assert texts(page, "//*[@data-funder]") == ["งบของแผนนี้ 4,000,000 บาท", "กระทรวง 200,000,000 บาท"]
    assert governor.get(texts(page, "//*[@data-open-disagreements]//a/@href")[0]).status_code == 200

    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        copy.remove(uow.session.query(Offer).one().uid)
    page = governor.get(f"/tasks/{office.task('sign_submission').id}")
    assert texts(page, "//*[@data-open-disagreements]") == [disagreement]


def test_the_announcement_shows_disagreements_and_the_plan_is_not_in_force_before_its_period(office):
    office.receive(decided("cabinet", "approve"))
    planner = office.browser("planner")
    assert texts(planner.get(f"/tasks/{office.task('announce').id}"), "//*[@data-open-disagreements]")

    office.announce()

    planner.post("/preferences/language", {"language": "en"})
    assert "not yet in force" in planner.get("/search?q=แผนพัฒนาจังหวัดน่าน").text


def test_the_signer_sees_money_that_relies_on_an_unanswered_offer(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as office:
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            uid = add(uow, office.key, Project(name="กาแฟคุณภาพ")).item.uid
            money = (Money(year=2028, satang=400_000_000, source="งบกลุ่มจังหวัด"),)
            add(uow, office.key, Activity(name="อบรม", money=money), parent=uid)
            offer_projects(uow, office.key, [uid], note="ตลาดร่วม")
        office.start_after("submission")
        office.receive(decided("cabinet", "approve"))
        page = office.browser("planner").get(f"/tasks/{office.task('announce').id}")
        (warning,) = texts(page, "//*[@data-open-disagreements]")
    assert ("กาแฟคุณภาพ" in warning, "4,000,000" in warning) == (True, True)
