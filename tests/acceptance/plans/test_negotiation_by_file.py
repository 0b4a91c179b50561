"""Two installations that lose, repeat and delay files end where one shared installation does."""

from __future__ import annotations

import datetime as dt
import random
import shutil
from contextlib import ExitStack, closing
from dataclasses import replace
from itertools import product

import pytest
from sqlalchemy import select

from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.plans.content.models import ProposalTask
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.offers.answering import OfferReply, possible_outcomes, record_offer_answer
from saanphaen.workflows.plans.content.offers.events import Side
from saanphaen.workflows.plans.content.offers.follow_up import acknowledge
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.queries import find_offer_holder, offered_content
from saanphaen.workflows.plans.content.offers.record import load_proposals
from saanphaen.workflows.plans.content.offers.sending import offer_projects, withdraw
from saanphaen.workflows.plans.content.offers.settling import remedies, settle
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import IssuedFile, PackageKind
from saanphaen.workflows.plans.paper_records.exchange.errors import AlreadyImported, NewerFileImported
from saanphaen.workflows.plans.paper_records.exchange.importing import ImportSealedFile
from saanphaen.workflows.plans.paper_records.exchange.issuing import Dispatch, issue_file
from saanphaen.workflows.plans.paper_records.exchange.package import write_package
from saanphaen.workflows.plans.paper_records.exchange.parsing import decode_package
from saanphaen.workflows.plans.paper_records.exchange.unsent import offers_to_send
from saanphaen.workflows.plans.paper_records.exchange.version_1 import as_version_1
from saanphaen.workflows.processes.bindings.binding import stop_instance
from tests.support.plans import seals
from tests.support.plans.paper_records import ADOPTED, LoneOffice
from tests.support.plans.proposals import propose_for_office
from tests.support.plans.random_negotiations import RandomNegotiations
from tests.support.speedups.sampling import rounds

UNITS = {Side.SENDER: "TH-52", Side.RECEIVER: "NU1"}
OTHER = {Side.SENDER: Side.RECEIVER, Side.RECEIVER: Side.SENDER}
MOVES = {
    Side.SENDER: ["revise", "revise", "withdraw", "unfund", "mark", "mark", "raise", "acknowledge"],
    Side.RECEIVER: ["taken", "taken", "merged", "returned", "referred", "declined", "remove", "acknowledge"],
}
PROJECTS = ["coffee", "road", "weir"]


class Planner:
    """One side's planner, who skips a move that the record does not allow."""

    def __init__(self, office, side, person="planner"):
        self.office = office
        self.side = side
        self.actor = office.actor(person)
        self.key = f"{office.cycle}/{UNITS[side]}"
        self.add_projects(PROJECTS if side is Side.SENDER else ["joint"])

    def add_projects(self, uids):
        with self.office.engine.unit_of_work(self.actor) as uow, edit_working_copy(uow, self.key) as copy:
            for uid in uids:
                copy.add(Item(uid=uid, body=Project(name=uid)))
                copy.add(Item(uid=f"{uid}-work", body=Activity(name="งาน"), parent=uid))

    def proposals(self, read):
        plan = get_document(read.session, self.key)
        holder = find_offer_holder(read.session, plan, read.now) if self.side is Side.SENDER else plan
        return {proposal.uid: proposal for proposal in load_proposals(read.session, holder)}

    def play(self, move, uid, number=1):
        self.office.clock.advance(seconds=1)
        with self.office.engine.unit_of_work(self.actor) as uow:
            if move in {"revise", "unfund"}:
                money = (Money(year=2028, satang=number * 100),) if move == "revise" else ()
                with edit_working_copy(uow, self.key) as copy:
                    copy.change(f"{uid}-work", Activity(name="งาน", money=money))
                if money:
                    offer_projects(uow, self.key, [uid], note="ใช้ร่วมกัน")
            elif move == "raise":
                with edit_working_copy(uow, self.key) as copy:
                    money = (Money(year=2028, satang=number * 100, source="งบกลุ่มจังหวัด"),)
                    copy.change(f"{uid}-work", Activity(name="งาน", money=money))
            elif proposal := self.proposals(uow).get(uid):
                self._respond(uow, move, proposal, number)

    def _respond(self, uow, move, proposal, number):
        row = proposal.current.row
        reason = f"เหตุผล {number}"
        if move == "withdraw":
            withdraw(uow, self.key, row.id, reason)
        elif move == "mark" and (found := remedies(proposal, Side.SENDER, PlanRequests(working_copy(uow, self.key)))):
            settle(uow, self.key, row.id, next(iter(found)))
        elif move == "acknowledge" and proposal.open_disagreements(self.side):
            acknowledge(uow, self.key, row.id, reason)
        elif move == "remove" and proposal.state == "taken":
            with edit_working_copy(uow, self.key) as copy:
                copy.remove(proposal.acceptance.target)
        elif move in possible_outcomes(proposal):
            due = ADOPTED + dt.timedelta(days=number)
            reply = OfferReply(outcome=move, reason=reason, turn=row.turn, into="joint", due=due, funder="กรมทางหลวง")
            record_offer_answer(uow, self.key, row.id, reply)

    def positions(self):
        with self.office.engine.reading() as read:
            return {uid: position_of(proposal) for uid, proposal in self.proposals(read).items()}

    def events(self, uid, side):
        with self.office.engine.reading() as read:
            proposal = self.proposals(read).get(uid)
            return [event.reference for event in proposal.events_of(side)] if proposal else []

    def own_acts(self):
        with self.office.engine.reading() as read:
            events = (event for proposal in self.proposals(read).values() for event in proposal.events_of(self.side))
            return {event.reference for event in events if event.act != "report"}

    def tasks(self):
        running = {task.instance_id for task in self.office.engine.tasks(element_id="settle_proposals")}
        with self.office.engine.reading() as read:
            tasks = read.session.scalars(select(ProposalTask).filter_by(unit=UNITS[self.side]))
            return {task.kind: task.due for task in tasks if task.run in running}

    def assert_money_counts_once(self):
        with self.office.engine.reading() as read:
            accepted = [item for item in self.proposals(read).values() if item.acceptance and not item.is_removed]
            contents = [offered_content(read.session, item.revision_of(item.acceptance).row) for item in accepted]
            total = sum(working_copy(read, self.key).money().values())
        assert total == sum(sum(content.money().values()) for content in contents)


def position_of(proposal):
    disagreements = [proposal.open_disagreements(side) for side in Side]
    return (
        proposal.position,
        proposal.state,
        proposal.funding,
        disagreements,
        proposal.answer and proposal.answer.reason,
    )


class Mail:
    """Carries the data of files between two installations."""

    def __init__(self, planners):
        self.planners = planners
        self.keys = {side: seals.give_key(planners[side].office, UNITS[side]) for side in Side}
        self.files = {side: [] for side in Side}
        self.newest = dict.fromkeys(Side, -1)
        for side in Side:
            seals.trust(planners[OTHER[side]].office, UNITS[side], self.keys[side])

    def write(self, side, version=2):
        planner = self.planners[side]
        dispatch = Dispatch(PackageKind.OFFERS if side is Side.SENDER else PackageKind.ANSWERS, UNITS[OTHER[side]])
        with planner.office.engine.unit_of_work(planner.actor) as uow:
            serial = issue_file(uow, planner.key, dispatch, number="ลป 0017/1", dated=ADOPTED, version=version)
            package = decode_package(uow.session.get(IssuedFile, serial).data.encode())
        self.files[side].append(write_package(as_version_1(package) if version == 1 else package).decode())
        return len(self.files[side]) - 1

    def deliver(self, side, index, **choices):
        """Import a file, check that its preview was right, and return the uids of the proposals that it changed."""
        planner = self.planners[OTHER[side]]
        office = planner.office
        command = ImportSealedFile(planner.key, office.file(), self.files[side][index], self.keys[side].fingerprint)
        command = replace(command, **choices)
        before = planner.positions()
        own_acts = planner.own_acts()
        previewed = {}
        if index <= self.newest[side]:
            with pytest.raises((AlreadyImported, NewerFileImported)):
                office.submit(command)
        else:
            with office.engine.reading() as read:
                previewed = {change.after.uid: position_of(change.after) for change in command.changes(read).changes}
            office.confirm(office.submit(command))
            self.newest[side] = index
        assert planner.positions() == before | previewed
        assert planner.own_acts() == own_acts
        return list(previewed)

    def send(self, side, version=2, **choices):
        return self.deliver(side, self.write(side, version), **choices)

    def settle(self):
        """Send both files, and then any that a task asks for: an answer can change what the province's plan lacks."""
        for side in Side:
            self.send(side)
        if "unsent" in self.planners[Side.SENDER].tasks():
            self.send(Side.SENDER)

    def misbehave(self, side, chance):
        """Write a file that may never arrive, and deliver any file of the past."""
        if chance.random() < 0.4:
            self.deliver(side, chance.randint(0, self.write(side)))


@pytest.fixture
def install(sqlite_template, tmp_path_factory):
    with ExitStack() as stack:

        def office(unit, **options):
            folder = tmp_path_factory.mktemp(unit)
            url = f"sqlite:///{shutil.copyfile(sqlite_template, folder / 'plans.db')}"
            return stack.enter_context(closing(LoneOffice(url, folder, unit, **options)))

        yield office


@pytest.fixture
def mail(install):
    return Mail({side: Planner(install(UNITS[side]), side) for side in Side})


def test_any_command_keeps_one_rule_of_whose_money_a_project_is(tmp_path):
    with closing(RandomNegotiations(tmp_path)) as negotiations:
        for seed in range(rounds(3, 20)):
            negotiations.search(seed)
    assert negotiations.accepted["mark"]


@pytest.mark.parametrize("game", range(rounds(1, 12)))
def test_random_negotiations_end_the_same_on_two_servers_as_on_one(install, mail, game):
    chance = random.Random(game)
    office = install("NU1", member="TH-52")
    shared = {Side.SENDER: Planner(office, Side.SENDER, "member"), Side.RECEIVER: Planner(office, Side.RECEIVER)}
    separate = mail.planners
    projects = [*PROJECTS, "market", "school"]
    for planners in (shared, separate):
        planners[Side.SENDER].add_projects(projects[len(PROJECTS) :])
        for uid in projects:
            planners[Side.SENDER].play("revise", uid)
    mail.send(Side.SENDER)

    # Each project has its own negotiation. A side moves in all of them in its turn, so that they share files.
    turns = [Side.RECEIVER, Side.SENDER] * 3 + chance.choices(list(Side), k=3)
    for number, (side, uid) in enumerate(product(turns, projects), 2):
        move = chance.choice(MOVES[side])
        # One server cannot replay a move that was made in ignorance of the other side's.
        if separate[side].events(uid, OTHER[side]) != separate[OTHER[side]].events(uid, OTHER[side]):
            mail.send(OTHER[side])
        for planners in (shared, separate):
            planners[side].play(move, uid, number)
            if side is Side.RECEIVER:
                planners[side].assert_money_counts_once()
        if uid == projects[-1]:
            mail.misbehave(side, chance)
    mail.settle()
    for side in Side:
        assert (separate[side].positions(), separate[side].tasks()) == (shared[side].positions(), shared[side].tasks())

    for number in range(50, 70):  # These moves cross in the mail.
        side = chance.choice(list(Side))
        separate[side].play(chance.choice(MOVES[side]), chance.choice(PROJECTS), number)
        mail.misbehave(side, chance)
    mail.settle()
    assert separate[Side.SENDER].positions() == separate[Side.RECEIVER].positions()
    separate[Side.RECEIVER].assert_money_counts_once()
    disagrees = any(position[3][0] for position in separate[Side.SENDER].positions().values())
    assert ["disagreement" in separate[side].tasks() for side in Side] == [disagrees, False]


def test_version_1_carries_what_it_can_and_version_2_completes_the_record(mail):
    province, cluster = mail.planners.values()
    for number, uid in enumerate([*PROJECTS, "coffee"], 1):
        province.play("revise", uid, number)
    mail.send(Side.SENDER, 1)
    for uid, move in zip(PROJECTS, ("returned", "taken", "referred"), strict=True):
        cluster.play(move, uid)
    province.play("withdraw", "road")

    assert mail.send(Side.RECEIVER, 1) == ["road", "weir"]
    assert mail.send(Side.RECEIVER, 1) == []
    assert [position[:2] for position in province.positions().values()] == [
        ("revised", "open"),
        ("withdrawn", "taken"),
        ("proposed", "declined"),
    ]
    assert mail.send(Side.SENDER, 1, still_offered=("road",)) == []
    assert mail.send(Side.SENDER, 1) == ["road"]
    with cluster.office.engine.reading() as read:
        assert cluster.proposals(read)["road"].awaits_answer

    for side in Side:
        mail.send(side)
    assert province.positions() == cluster.positions()
    assert "returned" in province.tasks()
    assert [mail.send(side, 1) for side in Side] == [[], []]


def test_answers_that_version_1_delivered_are_neither_unsent_nor_new_in_version_2(mail):
    province, cluster = mail.planners.values()
    for uid in PROJECTS:
        province.play("revise", uid)
    mail.send(Side.SENDER, 1)
    for uid, move in zip(PROJECTS, ("returned", "taken", "declined"), strict=True):
        cluster.play(move, uid)
    mail.send(Side.RECEIVER, 1)

    mail.send(Side.SENDER)
    with cluster.office.engine.reading() as read:
        returned = cluster.proposals(read)["coffee"]
        assert offers_to_send(read.session, returned.holder, read.now) == {returned.current.row.id}

    mail.send(Side.RECEIVER)
    with province.office.engine.reading() as read:
        proposals = province.proposals(read).values()
        assert [proposal.uid for proposal in proposals if proposal.answer in proposal.restated] == ["road", "weir"]
        assert [proposal.current.row.turn for proposal in proposals] == [1, 1, 1]


def test_the_first_file_of_version_2_keeps_offers_delivered_and_disagreements_explained(mail):
    province, cluster = mail.planners.values()
    for uid in PROJECTS:
        province.play("revise", uid)
    mail.send(Side.SENDER, 1)
    cluster.play("taken", "road")
    mail.send(Side.RECEIVER, 1)
    assert list(province.tasks()) == ["disagreement"]
    province.play("acknowledge", "road")

    mail.send(Side.RECEIVER)
    assert list(province.tasks()) == ["unsent"]
    with province.office.engine.reading() as read:
        explained = province.proposals(read)["road"]
        assert offers_to_send(read.session, explained.holder, read.now) == {explained.current.row.id}


def test_tasks_ask_for_each_file_and_bring_a_declined_referral_back(mail):
    province, cluster = mail.planners.values()
    with province.office.engine.unit_of_work(province.actor) as uow:
        agency = add_office(uow.session, "TH-52", kind=UnitKind.AGENCY, name_th="โครงการชลประทานลำปาง")
        (offer_id,) = propose_for_office(uow, province.key, agency.code, ["ฝาย"])
        record_offer_answer(uow, province.key, offer_id, OfferReply(outcome="referred", reason="ร่วม", to_cluster=True))
    (uid,) = mail.send(Side.SENDER)
    cluster.play("declined", uid)
    (task,) = cluster.office.engine.tasks(element_id="settle_proposals")
    assert "/exchange" in cluster.office.browser("planner").get(f"/tasks/{task.id}").text
    mail.write(Side.RECEIVER)
    assert cluster.tasks() == {}
    office = province.office
    seal = mail.keys[Side.RECEIVER].fingerprint
    office.confirm(office.submit(ImportSealedFile(province.key, office.file(), mail.files[Side.RECEIVER][0], seal)))
    assert list(province.tasks()) == ["disagreement"]
    province.play("withdraw", uid)
    assert "unsent" in province.tasks()


def test_an_explained_task_to_send_a_file_returns_only_after_an_own_change(mail):
    province, cluster = mail.planners.values()
    engine = cluster.office.engine
    province.play("revise", "road")
    mail.send(Side.SENDER)
    cluster.play("declined", "road")
    (task,) = engine.tasks(element_id="settle_proposals")
    engine.complete(task.id, {"reason": "แจ้งทางหนังสือแล้ว"}, cluster.actor)

    province.play("revise", "weir")
    mail.send(Side.SENDER)
    engine.run_due()
    assert cluster.tasks() == {}

    cluster.play("declined", "weir")
    (task,) = engine.tasks(element_id="settle_proposals")
    with engine.unit_of_work(cluster.actor) as uow:
        stop_instance(uow, task.instance_id, "ยกเลิก")
    engine.run_due()
    assert list(cluster.tasks()) == ["unsent"]
