"""Gives commands to one installation as its planners do, and reads back its plans and what its pages show."""

import datetime as dt
from contextlib import closing
from dataclasses import replace
from typing import NamedTuple

from sqlalchemy import select

from saanphaen.engine import sqlite3
from saanphaen.web.plans.projects.cluster_offers.table import _group_of
from saanphaen.workflows.plans.content.models import ProposalTask, SealedAmount
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.offers.answering import OfferReply, possible_outcomes, record_offer_answer
from saanphaen.workflows.plans.content.offers.events import Scope, Side
from saanphaen.workflows.plans.content.offers.follow_up import ProposalsOfMovedPlans, acknowledge
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.queries import offered_content
from saanphaen.workflows.plans.content.offers.record import load_proposals
from saanphaen.workflows.plans.content.offers.sending import offer_projects, withdraw
from saanphaen.workflows.plans.content.offers.settling import remedies, settle
from saanphaen.workflows.plans.content.projects.cell_edits import CellEdit, save_cells
from saanphaen.workflows.plans.content.projects.national_totals import omission_of_amount
from saanphaen.workflows.plans.content.projects.project_index import index_once
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.sealing import store_sealed
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions import lifecycle
from saanphaen.workflows.plans.models import IssuedFile, PackageKind
from saanphaen.workflows.plans.paper_records.exchange.importing import ImportSealedFile
from saanphaen.workflows.plans.paper_records.exchange.issuing import Dispatch, issue_file
from saanphaen.workflows.plans.paper_records.exchange.receipts import note_restore
from saanphaen.workflows.plans.states import DocumentState
from tests.support.plans import seals
from tests.support.plans.paper_records import ADOPTED, LoneOffice

CLUSTER = "NU1"
REASON = "ตามมติที่ประชุม"


class Row(NamedTuple):
    """What an installation shows about a shared project."""

    position: str
    state: str
    group: str  # the heading under which the page lists it
    disagreements: list
    figures: tuple  # agreed, the cluster's, the province's, and what the province lists as the cluster's


class Server:
    """An installation with the plan of `unit`, and that of a `member` province if it is the cluster's."""

    def __init__(self, folder, unit, member=None):
        folder.mkdir()
        self.unit = unit
        self.path = folder / "plans.db"
        self.office = LoneOffice(f"sqlite:///{self.path}", folder, unit, member=member)
        self.actors = {unit: self.office.actor("planner")} | ({member: self.office.actor("member")} if member else {})
        self.seal = seals.give_key(self.office, unit)
        self._offered = {}

    def load(self):
        """Read the drafts by unit, the proposals and their rows by uid, and the open tasks by unit and kind."""
        with self.office.engine.reading() as read:
            session = read.session
            plans = {unit: lifecycle.get_document(session, self._key(unit)) for unit in self.actors}
            self.drafts = {unit: get_working_content(session, plan) for unit, plan in plans.items()}
            self.proposals = {proposal.uid: proposal for proposal in load_proposals(session, plans[self.unit])}
            self.rows = {uid: self._row(proposal) for uid, proposal in self.proposals.items()}
            running = select(ProposalTask.unit, ProposalTask.kind).where(ProposalTask.run != "")
            self.tasks = {(unit, kind) for unit, kind in session.execute(running)}
            for proposal in self.proposals.values():
                for revision in proposal.revisions:
                    if revision.row.sha256 not in self._offered:
                        self._offered[revision.row.sha256] = offered_content(session, revision.row)

    def _row(self, proposal):
        comparison = proposal.comparison
        figures = comparison.agreed, comparison.cluster, comparison.province, comparison.listed
        return Row(proposal.position, proposal.state, _group_of(proposal, Side.SENDER), proposal.disagreements, figures)

    def accepted_offer(self, uid):
        """Return the content of the standing offer that the cluster has accepted with its money, if there is one."""
        proposal = self.proposals[uid]
        acceptance = proposal.acceptance
        if acceptance is None or acceptance.scope != Scope.WHOLE or proposal.position == "withdrawn":
            return None
        return self._offered[proposal.revision_of(acceptance).row.sha256]

    def current_offer(self, uid):
        return self._offered[self.proposals[uid].current.row.sha256]

    def write(self, unit, uid, money_by_activity):
        """Write a project whose activities are named `uid/number`, or give it these amounts."""

        def write(uow, key):
            with edit_working_copy(uow, key) as copy:
                if copy.find(uid) is None:
                    copy.add(Item(uid=uid, body=Project(name=uid)))
                for number, money in money_by_activity.items():
                    if activity := copy.find(f"{uid}-{number}"):
                        copy.change(activity.uid, replace(activity.body, money=money))
                    else:
                        body = Activity(name=f"{uid}/{number}", money=money)
                        copy.add(Item(uid=f"{uid}-{number}", body=body, parent=uid))

        self._run(unit, write)

    def type_in_grid(self, unit, uid, satang_by_year):
        """Type into a row of the grid, and return whether it was saved."""
        shown = self.drafts[unit].money(uid)
        edits = [
            CellEdit(uid, str(year), _typed(shown.get(year, 0)), _typed(satang))
            for year, satang in {**shown, **satang_by_year}.items()
        ]
        return not isinstance(self._run(unit, save_cells, edits), dict)

    def remove(self, unit, uid):
        def remove(uow, key):
            with edit_working_copy(uow, key) as copy:
                copy.remove(uid)

        self._run(unit, remove)

    def offer(self, unit, uid):
        self._run(unit, offer_projects, [uid], note=REASON)

    def withdraw(self, unit, uid):
        self._run(unit, withdraw, self.proposals[uid].current.row.id, REASON)

    def outcomes(self, uid):
        return possible_outcomes(self.proposals[uid])

    def answer(self, uid, outcome, **choices):
        row = self.proposals[uid].current.row
        due = ADOPTED + dt.timedelta(days=3_000)
        reply = OfferReply(outcome=outcome, reason=REASON, turn=row.turn, due=due, funder="กรมทางหลวง", **choices)
        self._run(CLUSTER, record_offer_answer, row.id, reply)

    def buttons(self, unit, uid):
        return list(remedies(self.proposals[uid], _side_of(unit), PlanRequests(self.drafts[unit])))

    def press(self, unit, uid, button):
        self._run(unit, settle, self.proposals[uid].current.row.id, button)

    def explain(self, unit, uid):
        self._run(unit, acknowledge, self.proposals[uid].current.row.id, REASON)

    def has_explained(self, unit, uid):
        return self.proposals[uid].open_disagreements(_side_of(unit)) != self.proposals[uid].disagreements

    def sign(self, unit):
        """Submit the draft as the step after the signature does, without the consultation and the committee."""
        with self.office.engine.unit_of_work() as uow:
            plan = lifecycle.get_document(uow.session, self._key(unit))
            lifecycle.submit(uow.session, plan, lifecycle.last_edition(uow.session, plan), {}, now=uow.now)
            ProposalsOfMovedPlans().run(uow)

    def return_plan(self, unit):
        with self.office.engine.unit_of_work() as uow:
            lifecycle.get_document(uow.session, self._key(unit)).state = DocumentState.RETURNED
            uow.session.flush()
            ProposalsOfMovedPlans().run(uow)

    def issue(self, recipient):
        """Return the data of a new file of offers or answers. No job prints its PDF."""

        def issue(uow, key):
            kind = PackageKind.ANSWERS if self.unit == CLUSTER else PackageKind.OFFERS
            serial = issue_file(uow, key, Dispatch(kind, recipient), number="ลป 0017/1", dated=ADOPTED)
            return uow.session.get(IssuedFile, serial).data

        return self._run(self.unit, issue)

    def receive(self, data, sender):
        office = self.office
        office.confirm(office.submit(ImportSealedFile(office.key, office.file(), data, sender.seal.fingerprint)))

    def counted_nationally(self, contents):
        """Return the unit, project, year and satang of each amount that counts in a sum of these plans, by unit."""
        with self.office.engine.unit_of_work() as uow:
            hashes = {}
            for unit, content in contents.items():
                file = file_of_items(content.frame, content.items.values())
                hashes[unit] = store_sealed(uow.session, file)
                index_once(uow.session, file)
            columns = SealedAmount.sha256, SealedAmount.uid, SealedAmount.year, SealedAmount.satang
            amounts = select(*columns).where(SealedAmount.sha256.in_(hashes.values()))
            counted = uow.session.execute(amounts.where(omission_of_amount([hashes[CLUSTER]]).is_(None))).all()
        units = {sha256: unit for unit, sha256 in hashes.items()}
        return [(units[sha256], *amount) for sha256, *amount in counted]

    def back_up(self):
        backup = sqlite3.connect(":memory:")
        with closing(sqlite3.connect(self.path)) as database:
            database.backup(backup)
        return backup

    def restore(self, backup, *, is_noted=False):
        """Restore silently, as a snapshot of the machine does, or as `saanphaen restore` does."""
        with closing(sqlite3.connect(self.path)) as database:
            backup.backup(database)
        self.load()  # This renews the cached drafts, as a restart would.
        if is_noted:
            with self.office.engine.unit_of_work() as uow:
                note_restore(uow)

    def _key(self, unit):
        return f"{self.office.cycle}/{unit}"

    def _run(self, unit, command, *arguments, **options):
        with self.office.engine.unit_of_work(self.actors[unit]) as uow:
            return command(uow, self._key(unit), *arguments, **options)


def _side_of(unit):
    return Side.RECEIVER if unit == CLUSTER else Side.SENDER


def _typed(satang):
    return f"{satang // 100}.{satang % 100:02}" if satang else ""
