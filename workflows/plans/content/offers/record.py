"""Works out where a proposal stands: its answer, who funds it, and whether the two sides' plans disagree.

An office proposes a project to its province, or a province to its cluster. Nothing here is stored. `Proposal` derives
it from these records:

- A revision is one sealed version of the project, stored as an `Offer`.
- An event is one action. The sender's is a position (propose, revise or withdraw), and the receiver's is an answer.
  An event's `reference` is its ID in exchanged files, and is empty if the event was only inferred from a partner's list
  or edition. Its `basis` identifies what it responds to, and an answer's `target` is the receiver's project.
- A relay is the event with which a province notes the cluster's answer to an office's project that it passed on. Its
  `basis` is that project's uid, its `target` an `OfferState`, and its `target_name` a `Funding`.
- A statement is what one side's plan requests for the project in each year.

Only the order of events within each side matters, so two installations agree once they hold the same events. The
holder is the plan that stores a proposal: the receiver's, or the sender's if the receiver uses another installation.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import cached_property
from typing import Final

from sqlalchemy import ColumnElement, exists, or_, select
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.core.places.geography import cluster_of
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.models import Offer, ProposalEvent
from saanphaen.workflows.plans.content.objects.funders import CLUSTER_SOURCE, FundedAmount
from saanphaen.workflows.plans.content.offers.earlier_reports import (
    confirms_report,
    new_reports,
    reported_basis,
    reported_statement,
)
from saanphaen.workflows.plans.content.offers.events import (
    ACCEPTING_ACTIONS,
    ANSWER_ACTIONS,
    POSITION_ACTIONS,
    Disagreement,
    ProposalAction,
    Requested,
    Scope,
    Side,
    basis_of,
)
from saanphaen.workflows.plans.content.offers.queries import OfferState, OfferWithState, is_from_office, offers_to
from saanphaen.workflows.plans.content.offers.statements import Comparison, Stated, Statement, Terms, by_year, compare
from saanphaen.workflows.plans.content.offers.stored_statements import load_statements, revision_amounts
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.states import VOID_STATES


class Position(StrEnum):
    """Where the sender stands."""

    PROPOSED = "proposed"
    REVISED = "revised"
    WITHDRAWN = "withdrawn"
    COPIED = "copied"  # the receiver copied the project from an edition, and the sender never proposed it


class Funding(StrEnum):
    """Whose plan requests the money."""

    SENDER = "sender"
    RECEIVER = "receiver"
    THIRD_PARTY = "third_party"
    CLUSTER = "cluster"  # the province has passed an office's project on
    AWAITING_CLUSTER = "awaiting_cluster"
    BOTH = "both"
    NOBODY = "nobody"
    UNKNOWN = "unknown"


STATE_BY_ANSWER: Final[dict[str, OfferState]] = {
    ProposalAction.ACCEPT: OfferState.TAKEN,
    ProposalAction.MERGE: OfferState.MERGED,
    ProposalAction.RETURN: OfferState.RETURNED,
    ProposalAction.REFER: OfferState.REFERRED,
    ProposalAction.DECLINE: OfferState.DECLINED,
    ProposalAction.DEFER: OfferState.KEPT,
}
_POSITION_BY_ACTION: Final[dict[str, Position]] = {
    ProposalAction.PROPOSE: Position.PROPOSED,
    ProposalAction.REVISE: Position.REVISED,
    ProposalAction.WITHDRAW: Position.WITHDRAWN,
}


@dataclass(frozen=True, eq=False)
class Proposal:
    """One project of one sender, with its sealed revisions and its events, the earliest first."""

    holder: Document
    revisions: list[OfferWithState]
    events: list[ProposalEvent]
    statements: Mapping[Side, Stated] = field(default_factory=dict)
    offered_amounts: Sequence[FundedAmount] = ()  # those of the revision that a cluster accepted last

    @property
    def key(self) -> tuple[str, str]:
        """The sender and the project's uid."""
        return self.revisions[0].key

    @property
    def sender(self) -> str:
        """The code of the province or office that has the project."""
        return self.key[0]

    @property
    def uid(self) -> str:
        """The project's uid at the sender."""
        return self.key[1]

    @property
    def receiver(self) -> str:
        """The code of the cluster or province that answers."""
        return (cluster_of(self.sender) or "") if self.sender == self.holder.unit else self.holder.unit

    @property
    def name(self) -> str:
        """The project's name in the current revision."""
        return self.current.row.name

    @property
    def is_from_office(self) -> bool:
        """Whether the sender is an office, which has no plan of its own."""
        return is_from_office(self.holder, self.sender)

    @property
    def is_on_paper(self) -> bool:
        """Whether a planner entered the current revision for the sender."""
        sent = self.last(Side.SENDER, ProposalAction.PROPOSE, ProposalAction.REVISE)
        return sent is not None and sent.scope == Scope.PAPER

    @property
    def issue_name(self) -> str:
        """The development issue that the sender chose from the cluster's call, if any."""
        sent = self.last(Side.SENDER, ProposalAction.PROPOSE, ProposalAction.REVISE)
        return sent.target_name if sent else ""

    def unit_of(self, side: Side) -> str:
        """Return the code of a side's unit."""
        return self.sender if side is Side.SENDER else self.receiver

    def plan_key_of(self, side: Side) -> str:
        """Return the key of the plan in which a side works. An office works in its province's plan."""
        cycle = self.holder.plan_key.partition("/")[0]
        return self.holder.plan_key if self.is_from_office else f"{cycle}/{self.unit_of(side)}"

    def events_of(self, side: Side) -> list[ProposalEvent]:
        """Return a side's events. Those that it has sent itself replace any that were inferred before."""
        return self._events_by_side[side]

    @cached_property
    def _events_by_side(self) -> dict[str, list[ProposalEvent]]:
        by_side: dict[str, list[ProposalEvent]] = {side: [] for side in Side}
        for event in self.events:
            events = by_side[event.side]
            while event.reference and events and not events[-1].reference:
                events.pop()
            events.append(event)
        return by_side

    @cached_property
    def restated(self) -> dict[ProposalEvent, ProposalEvent]:
        """The received events that only repeat an inferred one, each with the event that it repeats.

        Version 1 of the exchange format has no events, so positions and answers are inferred from such a file.
        """
        inferred: dict[tuple[object, ...], ProposalEvent] = {}
        restated = {}
        for event in self.events:
            if event.act not in (*POSITION_ACTIONS, *ANSWER_ACTIONS):
                continue
            facts = _version_1_facts(event)
            if not event.reference:
                inferred.setdefault(facts, event)
            elif facts in inferred:
                restated[event] = inferred.pop(facts)
        return restated

    def file_of(self, event: ProposalEvent) -> str:
        """Return the letter number of the file that first brought an event, if it is known."""
        return self.restated.get(event, event).file

    def last(self, side: Side, *actions: ProposalAction) -> ProposalEvent | None:
        """Return a side's latest event with one of these acts."""
        return next((event for event in reversed(self.events_of(side)) if event.act in actions), None)

    def revision_of(self, event: ProposalEvent) -> OfferWithState:
        """Return the revision that an event concerns."""
        return next(revision for revision in self.revisions if revision.row.id == event.offer_id)

    def is_repeat(self, revision: OfferWithState) -> bool:
        """Return whether a revision has the same project, note and provinces as the one before it."""
        terms = [(listed.row.sha256, listed.row.note, listed.row.provinces) for listed in self.revisions]
        index = self.revisions.index(revision)
        return index > 0 and terms[index] == terms[index - 1]

    @cached_property
    def _last_position(self) -> ProposalEvent | None:
        """The sender's latest position, unless the receiver knew it and then copied the project from an edition."""
        position = self.last(Side.SENDER, *POSITION_ACTIONS)
        if position is None:
            return None
        for copy in filter(self._is_copy_from_edition, self.events_of(Side.RECEIVER)):
            knew_position = copy.basis == position.reference if copy.basis else copy.offer_id > position.offer_id
            if knew_position:
                return None
        return position

    def _is_copy_from_edition(self, event: ProposalEvent) -> bool:
        """Return whether the receiver accepted a revision that it took from an edition, and that nobody sent."""
        return event.act == ProposalAction.ACCEPT and self.revision_of(event).row.sent_by is None

    @cached_property
    def current(self) -> OfferWithState:
        """The revision that the receiver is to answer, or has answered."""
        event = self._last_position or self.answer
        return self.revision_of(event) if event else self.revisions[-1]

    @property
    def position(self) -> Position:
        """The sender's position."""
        if self._last_position:
            return _POSITION_BY_ACTION[self._last_position.act]
        return Position.COPIED if self.current.row.sent_by is None else Position.PROPOSED

    @cached_property
    def answer(self) -> ProposalEvent | None:
        """The receiver's latest answer, which may concern an earlier revision."""
        return self.last(Side.RECEIVER, *ANSWER_ACTIONS)

    @property
    def current_answer(self) -> ProposalEvent | None:
        """The answer to the current revision. A return no longer counts once the sender has replied to it."""
        answer = self.answer
        if answer is None or answer.offer_id != self.current.row.id:
            return None
        reply = self.last(Side.SENDER, ProposalAction.KEEP)
        return None if reply and reply.basis == basis_of(answer) else answer

    @cached_property
    def acceptance(self) -> ProposalEvent | None:
        """The acceptance or merge that is in force. A return leaves it in force."""
        for event in reversed(self.events_of(Side.RECEIVER)):
            if event.act in ACCEPTING_ACTIONS:
                return event
            if ends_acceptance(event):
                break
        return None

    @property
    def referral(self) -> ProposalEvent | None:
        """The referral of an office's proposal that is in force. A return leaves it in force."""
        decision = self.last(Side.RECEIVER, *ACCEPTING_ACTIONS, ProposalAction.REFER, ProposalAction.DECLINE)
        return decision if decision and decision.act == ProposalAction.REFER and self.is_from_office else None

    @property
    def linked_uid(self) -> str:
        """The uid of the project that the province has proposed to its cluster by referring this proposal."""
        referral = self.referral
        return referral.target if referral and referral.target_name == CLUSTER_SOURCE else ""

    @property
    def listed_uid(self) -> str:
        """The uid of the project into which a province's answer has put an office's proposal."""
        listing = self.acceptance or self.referral
        return listing.target if listing and self.is_from_office else ""

    @property
    def copy_uid(self) -> str:
        """The uid of a province's copy of an office's project. The cluster knows it by this uid, so it is reused."""
        copied = self.last(Side.RECEIVER, ProposalAction.ACCEPT, ProposalAction.REFER)
        return copied.target if copied and self.is_from_office else ""

    @property
    def relay(self) -> ProposalEvent | None:
        """The cluster's latest answer, if the province has passed this proposal on."""
        relay = self.last(Side.RECEIVER, ProposalAction.RELAY)
        return relay if relay and relay.basis == self.listed_uid else None

    @property
    def declined_merge(self) -> ProposalEvent | None:
        """The merge that put an office's activities into another project, if the province has since declined them."""
        listing = self.last(Side.RECEIVER, *ACCEPTING_ACTIONS, ProposalAction.REFER)
        is_merge = listing is not None and (listing.act, listing.scope) == (ProposalAction.MERGE, Scope.WHOLE)
        return listing if is_merge and self.is_from_office and not self.listed_uid else None

    @property
    def relay_after_decline(self) -> ProposalEvent | None:
        """The cluster's latest answer about a proposal that the province passed on and has since declined."""
        relay = self.last(Side.RECEIVER, ProposalAction.RELAY)
        if relay is None or self.listed_uid:
            return None
        merge = self.declined_merge
        return relay if relay.basis == self.copy_uid or (merge and relay.basis == merge.target) else None

    @property
    def followed_uid(self) -> str:
        """The uid of the project whose answers are relayed. The cluster may still fund a declined one."""
        return self.relay_after_decline.basis if self.relay_after_decline else self.listed_uid

    @property
    def cluster_answer(self) -> OfferState | None:
        """What the cluster has decided about an office's project that the province passed on, if anything."""
        state = OfferState(self.relay.target) if self.relay else None
        return state if state in (*STATE_BY_ANSWER.values(), OfferState.GONE) else None

    @property
    def is_with_cluster(self) -> bool:
        """Whether the cluster funds an office's project, or still considers it."""
        return self.relay is not None and self.relay.target_name in (Funding.CLUSTER, Funding.AWAITING_CLUSTER)

    @property
    def is_accepted_without_money(self) -> bool:
        """Whether the cluster's plan has the whole project, which was offered without any amount."""
        is_empty = self.requested_by(Side.RECEIVER) is Requested.NOTHING and not self.offered_amounts
        return is_empty and self.acceptance is not None and self.acceptance.scope == Scope.WHOLE

    @property
    def has_unaccepted_revision(self) -> bool:
        """Whether the plan has an earlier version than the one proposed now. Declining keeps that version."""
        if self.acceptance is None or self.is_removed or self.position is Position.WITHDRAWN:
            return False
        accepted = self.revision_of(self.acceptance).row
        is_cut = self.comparison.cluster not in (None, self.terms.offered) and not self.is_from_office
        return accepted.sha256 != self.current.row.sha256 or (is_cut and accepted is not self.current.row)

    @property
    def is_removed(self) -> bool:
        """Whether the receiver has removed the project that it accepted, without answering again or passing it on."""
        is_absent = self.requested_by(Side.RECEIVER) is Requested.ABSENT
        return self.acceptance is not None and is_absent and not self.is_with_cluster

    @cached_property
    def state(self) -> OfferState:
        """The one current answer, or the reason why there is none."""
        answer = self.current_answer
        is_withdrawn = self.position is Position.WITHDRAWN
        is_returned = answer is not None and answer.act == ProposalAction.RETURN
        if is_withdrawn and (self.acceptance or is_returned):
            answer = self.acceptance  # A withdrawal ends a return, but an acceptance stands until the receiver answers.
        if answer and answer.act != ProposalAction.DEFER:
            return OfferState.GONE if answer is self.acceptance and self.is_removed else STATE_BY_ANSWER[answer.act]
        if is_withdrawn:
            return OfferState.WITHDRAWN
        is_receiver_elsewhere = self.sender == self.holder.unit
        if answer and is_receiver_elsewhere:  # Only a deferral is left.
            return OfferState.KEPT
        return self.current.state if self.current.state in {OfferState.LATE, OfferState.KEPT} else OfferState.OPEN

    @property
    def reason(self) -> str:
        """The receiver's reason for the current state. Neither a removal nor a withdrawal has one."""
        has_lapsed = self.state is OfferState.GONE or self.position is Position.WITHDRAWN
        return self.current_answer.reason if self.current_answer and not has_lapsed else ""

    @property
    def open_return(self) -> ProposalEvent | None:
        """The return to which the sender has yet to reply."""
        return self.answer if self.state is OfferState.RETURNED else None

    @property
    def awaits_answer(self) -> bool:
        """Whether the receiver has yet to answer, which includes a withdrawn proposal that is still in its plan."""
        if self.position is not Position.WITHDRAWN:
            return self.state in {OfferState.OPEN, OfferState.LATE, OfferState.GONE}
        is_in_a_plan = self.is_with_cluster or self.requested_by(Side.RECEIVER) is not Requested.ABSENT
        return (self.acceptance is not None and not self.is_removed) or (self.referral is not None and is_in_a_plan)

    @property
    def is_undecided(self) -> bool:
        """Whether the current revision has had no final answer: it is waiting, returned or kept for later."""
        return self.state in {OfferState.OPEN, OfferState.LATE, OfferState.RETURNED, OfferState.KEPT}

    @property
    def is_requested_by_cluster(self) -> bool:
        """Whether a province's project is in the cluster's plan, with money from the cluster's budget."""
        return not self.is_from_office and self.requested_by(Side.RECEIVER) is Requested.OWN

    def statement_of(self, side: Side) -> Statement | None:
        """Return what a side states, whether its plan is here or a file has told it, or None if it has told nothing."""
        return self.statements[side].statement if side in self.statements else reported_statement(self, side)

    def with_statement(self, side: Side, statement: Statement, *, is_confirmed: bool = True) -> Proposal:
        """Return the record as it would be with another statement."""
        changed_at = self.statements[side].changed_at if side in self.statements else None
        return replace(self, statements={**self.statements, side: Stated(statement, is_confirmed, changed_at)})

    def requested_by(self, side: Side) -> Requested | None:
        """Return what a side's plan requests, or None if that side has not told."""
        statement = self.statement_of(side)
        return statement.requested if statement else None

    @cached_property
    def funding(self) -> Funding:
        """Who requests the money, according to the plans."""
        sender = self.requested_by(Side.SENDER)
        receiver = self.requested_by(Side.RECEIVER)
        if receiver is Requested.OWN:
            return Funding.BOTH if sender is Requested.OWN else Funding.RECEIVER
        if sender is Requested.OWN:
            return Funding.SENDER
        if self.relay:
            return Funding(self.relay.target_name)
        if self.relay_after_decline and self.relay_after_decline.target_name == Funding.CLUSTER:
            return Funding.CLUSTER
        if Requested.OTHER in (sender, receiver):
            return Funding.THIRD_PARTY
        is_unknown = None in (sender, receiver) or self.state is OfferState.REFERRED
        return Funding.UNKNOWN if is_unknown else Funding.NOBODY

    @cached_property
    def terms(self) -> Terms:
        """What the answers say about the money. Neither a withdrawn offer nor a merge without parts agrees on any."""
        acceptance = self.acceptance
        is_standing = self.position is not Position.WITHDRAWN
        is_taken_on = is_standing and acceptance is not None and acceptance.scope == Scope.WHOLE
        is_considered = self.is_awaiting_first_answer or (self.is_requested_by_cluster and self.is_undecided)
        return Terms(
            offered=by_year(self.offered_amounts, Funder.PROVINCE, Funder.CLUSTER) if is_standing else {},
            basis=basis_of(acceptance) if is_taken_on else "",
            is_declined=acceptance is None and self.last(Side.RECEIVER, *ACCEPTING_ACTIONS) is not None,
            is_pending=is_considered and self.state is not OfferState.KEPT,
        )

    @cached_property
    def comparison(self) -> Comparison:
        """The agreed amount beside the two requests. An office has no plan that could disagree."""
        if self.is_from_office:
            return Comparison({}, {}, {}, {}, ())
        return compare(self.terms, self.statement_of(Side.SENDER), self.statement_of(Side.RECEIVER))

    @property
    def disagreements(self) -> list[Disagreement]:
        """The disagreements, including those that were acknowledged."""
        return list(self.comparison.disagreements)

    @property
    def is_confirmed(self) -> bool:
        """Whether a partner on another installation has confirmed the position in its latest file."""
        return all(stated.is_confirmed for stated in self.statements.values())

    @property
    def is_settled(self) -> bool:
        """Whether both sides' amounts are known and confirmed, and add up to what was agreed."""
        comparison = self.comparison
        return comparison.is_known and self.is_confirmed and not (comparison.disagreements or comparison.is_suspended)

    @property
    def settlers(self) -> list[Side]:
        """The sides that are to settle the disagreements: the one whose request is wrong, or else one with a draft."""
        province, cluster = (self.statement_of(side) for side in Side)
        if not self.disagreements or province is None or cluster is None:
            return []
        if not self.terms.basis:
            is_wrong = {
                Side.SENDER: Disagreement.NOT_FUNDED in self.disagreements,
                Side.RECEIVER: cluster.requested is Requested.OWN,
            }
            return [side for side in Side if is_wrong[side]]
        if not province.edition:
            return [Side.SENDER]
        return list(Side) if cluster.edition else [Side.RECEIVER]

    @property
    def needs_revision(self) -> bool:
        """Whether the cluster funds less than was agreed, so that even an unchanged project can be sent."""
        return self.is_requested_by_cluster and Disagreement.NOT_FUNDED in self.disagreements

    @property
    def is_awaiting_first_answer(self) -> bool:
        """Whether the receiver is still considering a project that it has never accepted."""
        return self.is_undecided and self.last(Side.RECEIVER, *ACCEPTING_ACTIONS) is None

    @property
    def latest_actions(self) -> tuple[ProposalEvent | None, ...]:
        """The latest position, answer and relayed answer."""
        return self._last_position, self.answer, self.relay

    @cached_property
    def basis(self) -> str:
        """A hash of the current facts. An acknowledgement lapses when they change."""
        figures = self.comparison.cluster, self.comparison.province, self.comparison.listed
        facts = [basis_of(*self.latest_actions), *(sorted((yearly or {}).items()) for yearly in figures)]
        return hashlib.sha256(repr(facts).encode()).hexdigest()[:32]

    def open_disagreements(self, side: Side) -> list[Disagreement]:
        """Return the disagreements that a side has not acknowledged."""
        explained = {
            event.target
            for event in self.events_of(side)
            if event.act == ProposalAction.ACKNOWLEDGE and _is_still_explained(self, event)
        }
        return [kind for kind in self.disagreements if kind not in explained]


@dataclass(frozen=True, slots=True)
class OpenDisagreement:
    """A disagreement that a plan, which is on `side`, has neither settled nor explained."""

    proposal: Proposal
    kind: Disagreement
    side: Side


def with_offered_amounts(session: Session, proposals: Sequence[Proposal]) -> list[Proposal]:
    """Return the proposals with the amounts of the revisions that a cluster accepted last."""
    hashes = {
        proposal.key: proposal.revision_of(accepted).row.sha256
        for proposal in proposals
        if not proposal.is_from_office and (accepted := proposal.last(Side.RECEIVER, *ACCEPTING_ACTIONS))
    }
    amounts = revision_amounts(session, set(hashes.values()))
    return [replace(proposal, offered_amounts=amounts.get(hashes.get(proposal.key, ""), ())) for proposal in proposals]


def _is_still_explained(proposal: Proposal, acknowledgement: ProposalEvent) -> bool:
    """Return whether the acknowledged facts stand, although the partner's events may have replaced inferred ones.

    Only the installation that inferred the events can recognise such an acknowledgement.
    """
    if acknowledgement.basis == proposal.basis:
        return True
    earlier = replace(proposal, events=proposal.events[: proposal.events.index(acknowledgement)])
    pairs = zip(earlier.latest_actions, proposal.latest_actions, strict=True)
    has_same_actions = all(new is old or (new and proposal.restated.get(new, new) is old) for old, new in pairs)
    if has_same_actions and acknowledgement.basis == earlier.basis:
        return True
    if any(stated.changed_at for stated in proposal.statements.values()):
        return False
    return acknowledgement.basis == reported_basis(proposal) or (
        has_same_actions
        and acknowledgement.basis == reported_basis(earlier)
        and all(confirms_report(proposal, side, next(reversed(new_reports(earlier, side)), None)) for side in Side)
    )


def _version_1_facts(event: ProposalEvent) -> tuple[object, ...]:
    """Return what a file of version 1 tells about a position or an answer."""
    if event.act in POSITION_ACTIONS:
        return event.offer_id, event.act == ProposalAction.WITHDRAW
    return event.offer_id, event.act, event.reason, event.target if event.act == ProposalAction.MERGE else ""


def ends_acceptance(event: ProposalEvent) -> bool:
    """Return whether an answer reverses every earlier acceptance."""
    return event.act in (ProposalAction.DECLINE, ProposalAction.REFER) and event.scope != Scope.REVISION_ONLY


def load_proposals(session: Session, holder: Document, *conditions: ColumnElement[bool]) -> list[Proposal]:
    """Return a plan's proposals, the earliest first. The conditions on `Offer` must select whole proposals."""
    proposals: dict[tuple[str, str], Proposal] = {}
    by_revision = {}
    for revision in offers_to(session, holder, *conditions):
        proposal = proposals.setdefault(revision.key, Proposal(holder, [], []))
        proposal.revisions.append(revision)
        by_revision[revision.row.id] = proposal
    events = select(ProposalEvent).join(Offer).where(Offer.document_id == holder.id, *conditions)
    events = events.where(ProposalEvent.forgotten_in == "")
    for event in session.scalars(events.order_by(ProposalEvent.id)) if proposals else ():
        if event.offer_id in by_revision:  # Another transaction may have added a revision between the two queries.
            by_revision[event.offer_id].events.append(event)
    statements = load_statements(session, holder, proposals) if proposals else {}
    stated = [replace(proposal, statements=statements[key]) for key, proposal in proposals.items()]
    return with_offered_amounts(session, stated)


def get_proposal(session: Session, plan: Document, offer_id: int) -> Proposal:
    """Return the proposal that has a revision. Raise `PlanNotFound` unless the plan receives or sends it."""
    query = select(Offer, Document).join(Document).where(Offer.id == offer_id, Document.cycle_id == plan.cycle_id)
    found = session.execute(query.where(or_(Document.id == plan.id, Offer.province == plan.unit))).first()
    if found is None:
        raise PlanNotFound(f"Expected an offer {offer_id} of {plan.plan_key}, but there is none.")
    offer, holder = found
    return load_proposals(session, holder, Offer.province == offer.province, Offer.uid == offer.uid)[0]


def holds_proposals_of(unit: str) -> ColumnElement[bool]:
    """Return the condition that a `Document` holds proposals that a province or cluster receives or sends."""
    return exists().where(Offer.document_id == Document.id, or_(Document.unit == unit, Offer.province == unit))


def holders_in_period(session: Session, plan: Document) -> Sequence[Document]:
    """Return the plans that hold a unit's proposals of this plan's cycle, and of earlier cycles of its period."""
    if plan.is_action_plan:
        return []
    own_cycle = aliased(Cycle)
    year = select(own_cycle.fiscal_year).where(own_cycle.id == plan.cycle_id).scalar_subquery()
    is_earlier = (Cycle.fiscal_year <= year) & (Cycle.plan_to >= year) & Document.state.not_in(sorted(VOID_STATES))
    holders = (
        select(Document)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .where(holds_proposals_of(plan.unit), or_(Cycle.id == plan.cycle_id, is_earlier))
    )
    return session.scalars(holders.order_by(Document.id)).all()


def proposals_in_period(session: Session, plan: Document) -> Iterator[tuple[Proposal, Side]]:
    """Yield a plan's proposals with its side, including those from earlier cycles of its period."""
    for holder in holders_in_period(session, plan):
        conditions = () if holder.unit == plan.unit else (Offer.province == plan.unit,)
        for proposal in load_proposals(session, holder, *conditions):
            yield proposal, Side.SENDER if proposal.sender == plan.unit else Side.RECEIVER


def open_disagreements(session: Session, plan: Document) -> list[OpenDisagreement]:
    """Return a plan's open disagreements, including those from earlier cycles of its period."""
    return [
        OpenDisagreement(proposal, kind, side)
        for proposal, side in proposals_in_period(session, plan)
        for kind in proposal.open_disagreements(side)
    ]
