"""The planners of a province and its cluster, and the mail between their installations."""

from __future__ import annotations

import datetime as dt
from contextlib import closing
from dataclasses import replace

import pytest
from flask_babel import force_locale
from sqlalchemy import select

from saanphaen.engine import sqlite3
from saanphaen.web.plans.exchange.preview import describe_import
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
from saanphaen.workflows.plans.paper_records.exchange.receipts import note_restore
from tests.support.plans import seals
from tests.support.plans.paper_records import ADOPTED

UNITS = {Side.SENDER: "TH-52", Side.RECEIVER: "NU1"}
OTHER = {Side.SENDER: Side.RECEIVER, Side.RECEIVER: Side.SENDER}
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
            elif move == "cut":
                with edit_working_copy(uow, self.key) as copy:
                    _project, activity = copy.content().subtree(self.proposals(uow)[uid].acceptance.target)
                    money = (replace(activity.body.money[0], satang=number * 100),)
                    copy.change(activity.uid, replace(activity.body, money=money))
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

    def settled(self):
        with self.office.engine.reading() as read:
            proposals = self.proposals(read).items()
            return [uid for uid, proposal in proposals if proposal.is_settled and not proposal.is_undecided]

    def figures(self, uid):
        """Return the agreed amount, the cluster's and the province's, in baht."""
        with self.office.engine.reading() as read:
            comparison = self.proposals(read)[uid].comparison
        figures = comparison.agreed, comparison.cluster, comparison.province
        return tuple(None if yearly is None else sum(yearly.values()) // 100 for yearly in figures)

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

    def back_up(self):
        backup = sqlite3.connect(":memory:")
        with closing(self._database()) as database:
            database.backup(backup)
        return backup

    def restore(self, backup, *, is_noted=True):
        """Restore as `saanphaen restore` does, or silently, as a snapshot of the machine does."""
        with closing(backup), closing(self._database()) as database:
            backup.backup(database)
        if is_noted:
            with self.office.engine.unit_of_work() as uow:
                note_restore(uow)

    def _database(self):
        return sqlite3.connect(self.office.settings.database_url.removeprefix("sqlite:///"))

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

    def write(self, side):
        planner = self.planners[side]
        self._let_time_pass()
        dispatch = Dispatch(PackageKind.OFFERS if side is Side.SENDER else PackageKind.ANSWERS, UNITS[OTHER[side]])
        with planner.office.engine.unit_of_work(planner.actor) as uow:
            serial = issue_file(uow, planner.key, dispatch, number="ลป 0017/1", dated=ADOPTED)
            self.files[side].append(uow.session.get(IssuedFile, serial).data)
        return len(self.files[side]) - 1

    def _let_time_pass(self):
        clocks = [planner.office.clock for planner in self.planners.values()]
        latest = max(clock.now() for clock in clocks)
        for clock in clocks:
            clock.advance(seconds=(latest - clock.now()).total_seconds() + 1)

    def receive(self, side, data, **choices):
        """Import a side's data, and return its preview in English."""
        planner = self.planners[OTHER[side]]
        office = planner.office
        command = ImportSealedFile(planner.key, office.file(), data, self.keys[side].fingerprint, **choices)
        with office.app.test_request_context(), force_locale("en"), office.engine.reading() as read:
            preview = "\n".join(f"{name}: {text}" for name, text in describe_import(read, command).facts)
        office.confirm(office.submit(command))
        return preview

    def tell(self, side):
        """Send a new file, and return its preview."""
        index = self.write(side)
        return self.receive(side, self.files[side][index])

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

    def send(self, side):
        return self.deliver(side, self.write(side))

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
