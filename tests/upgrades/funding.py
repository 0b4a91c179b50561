"""A release's `funding` database: a province and its cluster in one installation, with accepted offers.

Each project is named after its history. The release runs `write` once. The tests run `describe` after an upgrade.
"""

import tempfile
from contextlib import closing
from dataclasses import replace
from pathlib import Path

from saanphaen.workflows.plans.content import commands as content
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.offers.answering import OfferReply, record_offer_answer
from saanphaen.workflows.plans.content.offers.follow_up import acknowledge
from saanphaen.workflows.plans.content.offers.record import load_proposals
from saanphaen.workflows.plans.content.offers.sending import offer_projects, withdraw
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.support.plans.paper_records import AGENCY, LoneOffice
from tests.support.plans.proposals import propose_for_office
from tests.upgrades.office import AGENCY_UNIT, COMMENT, PLAN, UNIT
from tests.upgrades.records import CLUSTER

CLUSTER_PLAN = f"FY2571-NEW/{CLUSTER}"
_PROVINCE, _CLUSTER, _MINISTRY = "งบจังหวัด", "งบกลุ่มจังหวัด", "กรมทางหลวง"
_OFFERED = {
    "requested twice": {_PROVINCE: 8_000_000},
    "explained": {"": 1_500_000},
    "marked": {_PROVINCE: 30_000_000},
    "raised": {_CLUSTER: 8_000_000},
    "with a ministry": {_PROVINCE: 2_000_000, _MINISTRY: 200_000_000},
    "revised": {_CLUSTER: 3_000_000},
    "withdrawn": {_CLUSTER: 4_000_000},
    "declined": {_CLUSTER: 5_000_000},
    "merged": {_PROVINCE: 700_000},
}
"""The baht of each project by funding source, as the province offers it and the cluster accepts it."""


def write(url):
    """Fill an empty database, and return its part of the manifest."""
    with (
        tempfile.TemporaryDirectory(prefix="saanphaen-fixture-") as folder,
        closing(LoneOffice(url, Path(folder), CLUSTER, member=UNIT)) as office,
    ):
        office.employ("agency", AGENCY)
        _offer_to_cluster(office)
        _propose_to_province(office)
        assert office.engine.incidents() == []
        return {"moment": office.clock.now().isoformat(), **describe(office)}


def describe(office):
    """Describe both drafts' amounts, the proposals with their events, and who has a task to settle proposals."""
    described = {"amounts": {}, "proposals": {}}
    with office.engine.reading() as read:
        for key in (PLAN, CLUSTER_PLAN):
            draft = working_copy(read, key)
            described["amounts"][key] = {
                project.body.name: [
                    [amount.source, amount.year, amount.satang]
                    for activity in draft.parts(project.uid, Activity)
                    for amount in activity.body.money
                ]
                for project in draft.every(Project)
            }
            for proposal in load_proposals(read.session, get_document(read.session, key)):
                described["proposals"][proposal.name] = {
                    "state": str(proposal.state),
                    "events": [[event.side, event.act, event.scope, event.reason] for event in proposal.events],
                    "disagreements": [str(kind) for kind in proposal.disagreements],
                }
    tasks = office.engine.tasks(element_id="settle_proposals")
    return described | {"tasks": sorted(task.candidate_groups[0] for task in tasks)}


def _work(office, person):
    return office.engine.unit_of_work(office.actor(person))


def _money(baht_by_source):
    return tuple(Money(year=2028, satang=baht * 100, source=source) for source, baht in baht_by_source.items())


def _latest_offer(office, name):
    return office.rows(Offer, Offer.name == name)[-1]


def _answer(office, person, plan_key, name, outcome, **reply):
    offer = _latest_offer(office, name)
    with _work(office, person) as uow:
        record_offer_answer(
            uow, plan_key, offer.id, OfferReply(outcome=outcome, reason=COMMENT, turn=offer.turn, **reply)
        )


def _set_money(office, project, baht_by_source):
    with _work(office, "member") as uow:
        (activity,) = working_copy(uow, PLAN).parts(project, Activity)
        body = replace(activity.body, money=_money(baht_by_source))
        content.change(uow, PLAN, activity.uid, body, revision=activity.revision)


def _offer_to_cluster(office):
    uids = {}
    with _work(office, "member") as uow:
        for name, baht_by_source in _OFFERED.items():
            uids[name] = content.add(uow, PLAN, Project(name=name)).item.uid
            content.add(uow, PLAN, Activity(name="ก่อสร้าง", money=_money(baht_by_source)), parent=uids[name])
        offer_projects(uow, PLAN, list(uids.values()), note="ใช้ร่วมกันทั้งกลุ่มจังหวัด")
    for name in list(_OFFERED)[:-1]:
        _answer(office, "planner", CLUSTER_PLAN, name, "taken")
    _answer(office, "planner", CLUSTER_PLAN, "merged", "merged", into=_latest_offer(office, "marked").into)
    _answer(office, "planner", CLUSTER_PLAN, "declined", "declined")

    _set_money(office, uids["marked"], {_CLUSTER: 30_000_000})
    _set_money(office, uids["raised"], {_CLUSTER: 10_000_000})
    _set_money(office, uids["revised"], {_CLUSTER: 3_600_000})
    explained = _latest_offer(office, "explained").id
    withdrawn = _latest_offer(office, "withdrawn").id
    with _work(office, "member") as uow:
        offer_projects(uow, PLAN, [uids["revised"]], note="ปรับวงเงินตามราคากลาง")
        withdraw(uow, PLAN, withdrawn, "จังหวัดไม่พร้อม")
        acknowledge(uow, PLAN, explained, "รอมติคณะกรรมการ")


def _propose_to_province(office):
    """Let the province accept three proposals of an office. It then declines one, and the revision of another."""
    names = ["accepted from an office", "declined after acceptance", "declined revision"]
    with _work(office, "agency") as uow:
        propose_for_office(uow, PLAN, AGENCY_UNIT, names, baht=76_800)
    for name in names:
        _answer(office, "member", PLAN, name, "taken")
    with _work(office, "agency") as uow:
        propose_for_office(uow, PLAN, AGENCY_UNIT, ["declined revision"], baht=768_000)
    _answer(office, "member", PLAN, "declined after acceptance", "declined")
    _answer(office, "member", PLAN, "declined revision", "declined")
