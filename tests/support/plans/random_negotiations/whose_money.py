"""Tries any command of an office, its province and their cluster, and checks after each whose money a project is.

The arguments come from a few projects, amounts and sources, so that entries collide. The checks read the stored
amounts with their own table of sources, and never ask the product who pays.
"""

import datetime as dt
from collections import Counter
from contextlib import closing
from dataclasses import replace

from sqlalchemy import select

from saanphaen.engine import NotAuthorized, sqlite3
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import list_candidate_projects
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.plans.content.models import Offer, ProposalTask
from saanphaen.workflows.plans.content.objects.funders import totals_by_funder
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.offers.answering import OfferReply, record_offer_answer
from saanphaen.workflows.plans.content.offers.events import Disagreement, Side
from saanphaen.workflows.plans.content.offers.follow_up import acknowledge
from saanphaen.workflows.plans.content.offers.queries import offered_content
from saanphaen.workflows.plans.content.offers.record import load_proposals
from saanphaen.workflows.plans.content.offers.sending import changed_since_offered, offer_projects, withdraw
from saanphaen.workflows.plans.content.offers.settling import Remedy, settle
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.support.plans.paper_records import ADOPTED, LoneOffice
from tests.support.plans.proposals import propose_for_office
from tests.support.random_actions import draw_actions, play_or_shrink

HISTORY_LENGTH = 25
PROVINCE = "TH-52"
CLUSTER = "NU1"
YEAR = 2028
REASON = "ตามมติที่ประชุม"
FUNDERS = {"งบจังหวัด": "province", "งบกลุ่มจังหวัด": "cluster", "กรมทางหลวง": "ministry", "อบจ.": "other"}
_SOURCES = ("", "", *FUNDERS)
_AMOUNTS = (0, 200, 400, 600)
_INDEX = (0, 0, 0, 1, 2)
_ANSWERS = ("taken", "taken", "taken", "merged", "merged bare", "returned", "referred", "declined", "declined")
ACTIONS = (
    ("write", 3, _INDEX, (0, 0, 1), _AMOUNTS, _SOURCES),
    ("write_total", 0.3, _INDEX, _AMOUNTS, _SOURCES),
    ("remove", 0.4, _INDEX),
    ("offer", 4, _INDEX),
    ("withdraw", 1, _INDEX),
    ("mark", 3, _INDEX, ("cluster", "cluster", "province")),
    ("explain", 0.7, _INDEX, (PROVINCE, CLUSTER)),
    ("complete_task", 0.5),
    ("answer", 6, _INDEX, _ANSWERS),
    ("edit_copy", 1.5, _INDEX, _AMOUNTS, (None, None, None, *_SOURCES)),
    ("remove_copy", 0.7, _INDEX),
    ("office_proposes", 1, ("ฝาย", "ฝาย", "ตลาด"), (2, 4)),
    ("office_withdraws", 0.4, _INDEX),
    ("answer_office", 2, _INDEX, (*_ANSWERS, "to cluster", "to cluster", "to cluster")),
)


class RandomNegotiations:
    """Plays each history from the same prepared state, in which the province has offered two projects."""

    def __init__(self, folder):
        self.path = folder / "plans.db"
        self.accepted = Counter()
        self.office = LoneOffice(f"sqlite:///{self.path}", folder, CLUSTER, member=PROVINCE)
        self.actors = {PROVINCE: self.office.actor("member"), CLUSTER: self.office.actor("planner")}
        with self.office.engine.unit_of_work(self.actors[PROVINCE]) as uow:
            self.agency = add_office(uow.session, PROVINCE, kind=UnitKind.AGENCY, name_th="โครงการชลประทานลำปาง").code
        for unit, uids in ((PROVINCE, ("road", "weir")), (CLUSTER, ("joint",))):
            key = f"{self.office.cycle}/{unit}"
            with self.office.engine.unit_of_work(self.actors[unit]) as uow:
                with edit_working_copy(uow, key) as copy:
                    for uid in uids:
                        copy.add(Item(uid=uid, body=Project(name=uid)))
                        for number, money in enumerate(((Money(year=YEAR, satang=400),), ())):
                            copy.add(Item(uid=f"{uid}-{number}", body=Activity(name="งาน", money=money), parent=uid))
                if unit == PROVINCE:
                    offer_projects(uow, key, uids, note=REASON)
        self.office.engine.run_due()
        self.prepared = sqlite3.connect(":memory:")
        with closing(sqlite3.connect(self.path)) as database:
            database.backup(self.prepared)

    def close(self):
        self.prepared.close()
        self.office.close()

    def search(self, seed):
        """Play a random history. If it fails, raise the error with the few actions that cause it."""
        play_or_shrink(self.play, draw_actions(ACTIONS, seed, HISTORY_LENGTH))

    def play(self, actions):
        with closing(sqlite3.connect(self.path)) as database:
            self.prepared.backup(database)
        negotiation = Negotiation(self.office, self.actors, self.agency)
        for action in actions:
            self.accepted[action.name] += negotiation.perform(action)


class _Skipped(Exception):
    """The action refers to a project or proposal that does not exist."""


def _pick(entries, index):
    if not entries:
        raise _Skipped
    return entries[index % len(entries)]


def money_by_funder(items, level):
    """Sum the amounts of a project's objects. In a copy, a cluster reads the province's budget as its own."""
    amounts = [(item, amount.source, amount.satang) for item in items for amount in getattr(item.body, "money", ())]
    if not any(satang for _item, _source, satang in amounts):
        projects = (item for item in items if isinstance(item.body, Project))
        amounts = [
            (item, next((text.text for text in item.body.typed), ""), item.body.stated_total or 0) for item in projects
        ]
    sums = Counter()
    for item, source, satang in amounts:
        funder = FUNDERS[source] if source else level
        sums[level if funder == "province" and item.derived_from else funder] += satang
    return +sums


class Negotiation:
    """Both plans in one installation. The province's planner enters the office's proposals, which came on paper."""

    def __init__(self, office, actors, agency):
        self.engine = office.engine
        self.clock = office.clock
        self.actors = actors
        self.agency = agency
        self.keys = {unit: f"{office.cycle}/{unit}" for unit in actors}
        self._load()

    def perform(self, action):
        """Do an action and check the rules. Return whether the product accepted it."""
        self.clock.advance(seconds=1)
        plans, hashes, changed, records = self.plans, self.hashes, self.changed, self._records()
        self.acting_unit = None
        try:
            getattr(self, action.name)(*action.arguments)
        except _Skipped:
            return False
        except (DomainError, NotAuthorized):
            self._load()
            assert (self._records(), self.hashes) == (records, hashes), "A refusal changes nothing"
            assert all(self.plans[unit].items == plans[unit].items for unit in plans), "A refusal changes no plan"
            return False
        self._load()
        other = CLUSTER if self.acting_unit == PROVINCE else PROVINCE
        assert self.plans[other].items == plans[other].items, "No act changes the other side's plan"
        assert hashes.items() <= self.hashes.items(), "No act changes a sealed hash"
        is_marked = action.name == "mark" and self.plans[PROVINCE].money() == plans[PROVINCE].money()
        assert not is_marked or self.changed <= changed, "Marking is no revision"
        for content in self.plans.values():
            self.check_totals(content)
        for proposal in self.offers:
            self.check_disagreements(proposal)
            is_explained = any(proposal.open_disagreements(side) != proposal.disagreements for side in Side)
            assert self.units_with_task or is_explained or not proposal.disagreements, "A disagreement has a task"
        assert not self.units_with_task or any(offer.disagreements for offer in self.offers), "A task has a reason"
        return True

    def run(self, unit, command, *arguments, **options):
        self.acting_unit = unit
        with self.engine.unit_of_work(self.actors[unit]) as uow:
            return command(uow, self.keys[unit], *arguments, **options)

    def write(self, index, number, satang, source):
        activity = _pick(self.plans[PROVINCE].parts(self._project(index).uid, Activity), number)
        self._change(PROVINCE, activity, money=(Money(year=YEAR, satang=satang, source=source),))

    def write_total(self, index, satang, source):
        """Replace a project's yearly amounts with a total that has no year."""
        project = self._project(index)
        for activity in self.plans[PROVINCE].parts(project.uid, Activity):
            self._change(PROVINCE, activity, money=())
        self._change(PROVINCE, project, stated_total=satang, typed=project.body.with_typed_text("source", source).typed)

    def remove(self, index):
        self._remove(PROVINCE, self._project(index).uid)

    def offer(self, index):
        self.run(PROVINCE, offer_projects, [self._project(index).uid], note=REASON)

    def withdraw(self, index):
        self.run(PROVINCE, withdraw, _pick(self.offers, index).current.row.id, REASON)

    def mark(self, index, funder):
        self.run(PROVINCE, settle, _pick(self.offers, index).current.row.id, Remedy(funder))

    def explain(self, index, unit):
        self.run(unit, acknowledge, _pick(self.offers, index).current.row.id, REASON)

    def complete_task(self):
        task = _pick(list(self.engine.tasks(element_id="settle_proposals")), 0)
        self.acting_unit = CLUSTER if task.candidate_groups[0].endswith(f"@{CLUSTER}") else PROVINCE
        self.engine.complete(task.id, {"reason": REASON}, self.actors[self.acting_unit])

    def answer(self, index, answer):
        proposal = _pick(self.offers, index)
        self._answer(CLUSTER, proposal, answer, "joint")
        is_repeated = proposal.current.state in {"taken", "merged"}  # It then keeps the cluster's edits.
        if answer in {"taken", "merged"} and not is_repeated:
            with self.engine.reading() as read:
                offered = offered_content(read.session, proposal.current.row)
                cluster = get_working_content(read.session, get_document(read.session, self.keys[CLUSTER]))
                target = read.session.get(Offer, proposal.current.row.id).into
            asked = money_by_funder(offered.subtree(None), "province")
            asked["cluster"] += asked.pop("province", 0)
            if answer == "taken" or any(offered.money().values()):
                copied = money_by_funder(self._copies(cluster.subtree(target), proposal), "cluster")
                assert copied == +asked, f"Accepting moves the money: {copied} != {asked}"

    def edit_copy(self, index, satang, source):
        activities = [item for item in self.plans[CLUSTER].every(Activity) if item.derived_from and item.body.money]
        activity = _pick(activities, index)
        (amount,) = activity.body.money
        source = amount.source if source is None else source
        self._change(CLUSTER, activity, money=(replace(amount, satang=satang, source=source),))

    def remove_copy(self, index):
        copies = [item for item in self.plans[CLUSTER].items.values() if item.derived_from]
        self._remove(CLUSTER, _pick(copies, index).uid)

    def office_proposes(self, name, baht):
        self.run(PROVINCE, propose_for_office, self.agency, [name], baht)

    def office_withdraws(self, index):
        self.run(PROVINCE, withdraw, _pick(self.proposals, index).current.row.id, REASON)

    def answer_office(self, index, answer):
        self._answer(PROVINCE, _pick(self.proposals, index), answer, "road")

    def check_totals(self, content):
        level = content.frame.level
        sums = {project.uid: money_by_funder(content.subtree(project.uid), level) for project in content.every(Project)}
        yearly = {uid: money for uid, money in sums.items() if any(content.money(uid).values())}
        totals = totals_by_funder(content)
        assert +Counter(totals.by_funder) == sum(yearly.values(), Counter()), "The source says who pays"
        assert totals.total == sum(content.money().values()), "The funders add up to the plan's total"
        assert totals.total + totals.without_year == sum(money.total() for money in sums.values()), "Nothing is lost"
        candidates = list_candidate_projects(content, Content(replace(content.frame, fiscal_year=YEAR), ()))
        due = {row.item.uid: row.satang for row in candidates if row.needs_money_this_year and not row.ministry}
        assert +Counter(due) == +Counter({uid: money[level] for uid, money in yearly.items()}), (
            "Own money can be picked"
        )

    def check_disagreements(self, proposal):
        province = self.plans[PROVINCE]
        listed = money_by_funder(province.subtree(proposal.uid) if proposal.uid in province.items else [], "province")
        requested = money_by_funder(self._copies(self.plans[CLUSTER].items.values(), proposal), "cluster")["cluster"]
        if proposal.is_settled and not proposal.is_undecided:
            assert listed["cluster"] <= requested, "Unfunded money is shown"
        is_twice = Disagreement.REQUESTED_TWICE in proposal.disagreements
        assert not is_twice or (listed["province"] and requested), "Only an overlap is requested twice"
        is_exceeded = listed["province"] + requested > sum(proposal.comparison.agreed.values())
        assert is_twice or not (listed["province"] and requested and is_exceeded), "An overlap is shown"

    def _copies(self, items, proposal):
        hashes = {revision.row.sha256 for revision in proposal.revisions}
        return [item for item in items if item.derived_from and item.derived_from.offer in hashes]

    def _answer(self, unit, proposal, answer, into):
        row = proposal.current.row
        reply = OfferReply(
            outcome={"merged bare": "merged", "to cluster": "referred"}.get(answer, answer),
            reason=REASON,
            turn=row.turn,
            into=into,
            with_parts=answer != "merged bare",
            takes_offered_amounts=True,
            due=ADOPTED + dt.timedelta(days=3_000),
            funder="กรมทางหลวง",
            to_cluster=answer == "to cluster",
        )
        self.run(unit, record_offer_answer, row.id, reply)

    def _project(self, index):
        return _pick(self.plans[PROVINCE].every(Project), index)

    def _change(self, unit, item, **fields):
        def change(uow, key):
            with edit_working_copy(uow, key) as copy:
                copy.change(item.uid, replace(item.body, **fields))

        self.run(unit, change)

    def _remove(self, unit, uid):
        def remove(uow, key):
            with edit_working_copy(uow, key) as copy:
                copy.remove(uid)

        self.run(unit, remove)

    def _records(self):
        return [[event.id for event in proposal.events] for proposal in (*self.offers, *self.proposals)]

    def _load(self):
        with self.engine.reading() as read:
            session = read.session
            documents = {unit: get_document(session, key) for unit, key in self.keys.items()}
            self.plans = {unit: get_working_content(session, plan) for unit, plan in documents.items()}
            self.offers = load_proposals(session, documents[CLUSTER])
            self.proposals = load_proposals(session, documents[PROVINCE])
            self.hashes = dict(session.execute(select(Offer.id, Offer.sha256)).all())
            self.changed = changed_since_offered(
                session, self.plans[PROVINCE], [offer.current for offer in self.offers]
            )
            running = select(ProposalTask.unit).where(ProposalTask.kind == "disagreement", ProposalTask.run != "")
            self.units_with_task = list(session.scalars(running))
