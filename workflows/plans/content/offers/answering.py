"""The receiver's acts: accepting, merging, returning, referring and declining proposals.

Accepting (taking) a proposal creates a project, and merging it adds its parts, such as activities, to the project whose
uid is `into`. A late offer belongs to an addendum, which the cluster must accept first.

A project that the cluster copies from a province's submitted (sealed) edition is recorded as a taken offer.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final, NamedTuple

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import NothingToChange
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.access.edition_access import Reader, find_readable_editions
from saanphaen.workflows.plans.content.models import Offer, ProposalEvent
from saanphaen.workflows.plans.content.new_plan.copying import copies_by_origin
from saanphaen.workflows.plans.content.objects.funders import CLUSTER_SOURCE
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content, ObjectOrigin
from saanphaen.workflows.plans.content.offers.copies import add_revision, is_unedited, update_project_fields
from saanphaen.workflows.plans.content.offers.errors import (
    FunderMissing,
    NoAnswerChosen,
    NothingToAnswer,
    OfferChanged,
    OfferInThePlan,
    OfferNotAdmitted,
    PartOfClusterOffer,
    ReturnDateMissing,
)
from saanphaen.workflows.plans.content.offers.events import (
    NO_POSITION,
    POSITION_ACTIONS,
    ProposalAction,
    Requested,
    Scope,
    Side,
)
from saanphaen.workflows.plans.content.offers.follow_up import reconcile
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.issues import link_to_named_issue
from saanphaen.workflows.plans.content.offers.merged import (
    parts_from_offers,
    remnants_of_offer,
    source_province,
    stray_parts_by_project,
    undo_merge,
)
from saanphaen.workflows.plans.content.offers.permissions import may_withdraw
from saanphaen.workflows.plans.content.offers.queries import (
    OfferState,
    OfferWithState,
    cluster_project_uids,
    filter_current_offers,
    find_offer_holder,
    offered_content,
    offers_of_project,
    offers_to,
)
from saanphaen.workflows.plans.content.offers.received_editions import received_edition
from saanphaen.workflows.plans.content.offers.record import STATE_BY_ANSWER, Position, Proposal, load_proposals
from saanphaen.workflows.plans.content.offers.recording import add_event, record_statement
from saanphaen.workflows.plans.content.offers.sending import OfferedProject, create_offers, offer_projects, withdraw
from saanphaen.workflows.plans.content.offers.shares import copied_activities, keep_cut, set_share
from saanphaen.workflows.plans.content.offers.stored_statements import SealedRevisions
from saanphaen.workflows.plans.content.offers.texts import clean_offer_text, required_reason
from saanphaen.workflows.plans.content.queries import edition_content
from saanphaen.workflows.plans.content.storage.offer_notifications import (
    OfferNotices,
    find_source_plan,
    notify_of_offers,
    source_plan_key,
)
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy
from saanphaen.workflows.plans.data_requests.inputs import find_cluster, is_signed
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.errors import InputTooLate, PlanNotFound
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


MAX_FUNDER_LENGTH: Final = 200
_ACTION_BY_OUTCOME: Final[Mapping[str, ProposalAction]] = {
    state: ProposalAction(act) for act, state in STATE_BY_ANSWER.items() if act != ProposalAction.DEFER
}


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferReply:
    """An answer to a proposal."""

    outcome: str  # the `OfferState` to which it leads
    reason: str
    turn: int = 0  # the offer's change counter when it was shown, which detects concurrent changes
    into: str = ""  # the uid of the project into which the offer is merged
    with_parts: bool = True  # whether the offer's activities and their money are merged too
    takes_offered_amounts: bool = False  # whether a revision's amounts replace those that a cluster has changed
    due: dt.date | None = None  # when a returned proposal is expected back
    funder: str = ""  # to whom the proposal is referred
    to_cluster: bool = False  # whether a province refers it to its cluster, which starts a linked proposal


class AnswerOutcome(NamedTuple):
    """What the answer to one offer did."""

    remnant_uid: str  # The project in which some of an earlier answer remains, or an empty string.
    is_sender_notified: bool


def record_offer_answer(uow: UnitOfWork, plan_key: str, offer_id: int, reply: OfferReply) -> AnswerOutcome:
    """Answer one proposal as `answer_together` does."""
    return answer_together(uow, plan_key, {offer_id: reply.turn}, reply)[offer_id]


def answer_together(
    uow: UnitOfWork, plan_key: str, turns: Mapping[int, int], reply: OfferReply
) -> dict[int, AnswerOutcome]:
    """Give all these proposals the same answer, and notify their senders. `turns` has each offer's `turn` by its ID.

    Whatever an earlier answer added and the new one does not is removed, unless its text was edited or the plan is
    signed. A cluster then requests none of a merged offer's money, and it keeps its cuts when it accepts a revision.
    Return the outcomes by the offers' IDs. A return changes nothing in the plan, and neither does declining a revision
    of an accepted proposal. Repeating an answer changes only its reason.

    Raises:
        NotAuthorized: The actor is not a writer of the plan.
        PlanNotFound: The plan has received no such offer.
        OfferChanged: An offer was answered, withdrawn or sent again since it was shown.
        NoAnswerChosen: The outcome is not an answer.
        ReasonRequired: The reason is empty.
        InputTooLate: An offer is to go into the plan, but the plan is signed.
        OfferNotAdmitted: An offer is to go into the plan, but its addendum has not been accepted.
        OfferInThePlan: An offer's copy would have to go, but it was edited or has another offer merged into it.
        PartOfClusterOffer: A merged proposal would move, although the cluster has it in the project it was merged into.
        NothingToMergeInto: The plan has no such project.
    """
    with edit_working_copy(uow, plan_key) as copy:
        plan = copy.document
        proposals = _proposals_to_answer(uow, plan, turns, reply)
        reply = _checked_reply(uow, plan, reply)
        content = copy.content()
        copy_uids = {key: item.uid for key, item in copies_by_origin(content).items()}
        sealed = SealedRevisions(uow.session, [proposal.current.row for proposal in proposals])
        events = []
        for proposal in proposals:
            into = _change_plan(
                uow, copy, content, proposal, reply, sealed=sealed, copy_uid=copy_uids.get(proposal.key)
            )
            events.append(_record_answer(uow, copy, proposal, reply, into))
        copy.offer_removals.forget()
    reconcile(uow, plan)
    answered = list(zip(proposals, events, strict=True))
    notified_ids = _notify_senders(uow, copy, [(proposal.current.row, event) for proposal, event in answered])
    outcomes = {
        event.offer_id: AnswerOutcome(
            _project_with_remnants(uow, copy, proposal, event), event.offer_id in notified_ids
        )
        for proposal, event in answered
    }
    if plan.level == PlanLevel.PROVINCE:
        _update_linked_proposals(uow, plan, proposals, events, reply)
    return outcomes


def _proposals_to_answer(
    uow: UnitOfWork, plan: Document, turns: Mapping[int, int], reply: OfferReply
) -> list[Proposal]:
    if not turns:
        raise NothingToAnswer(field="uid")
    received = load_proposals(uow.session, plan, Offer.province != plan.unit)
    by_offer = {revision.row.id: proposal for proposal in received for revision in proposal.revisions}
    for offer_id, turn in turns.items():
        if (proposal := by_offer.get(offer_id)) is None:
            raise PlanNotFound(f"Expected an offer {offer_id} to {plan.plan_key}, but there is none.")
        row = proposal.current.row
        is_closed = proposal.position is Position.WITHDRAWN and reply.outcome not in possible_outcomes(proposal)
        if is_closed or (row.id, row.turn) != (offer_id, turn):
            raise OfferChanged(state=row.state)
    return [by_offer[offer_id] for offer_id in turns]


def possible_outcomes(proposal: Proposal) -> list[str]:
    """Return the answers that a proposal can get now. A withdrawn one can only be taken out of the plan."""
    if proposal.position is Position.WITHDRAWN:
        is_listed = proposal.is_with_cluster or proposal.requested_by(Side.RECEIVER) is not Requested.ABSENT
        return [OfferState.DECLINED] if proposal.acceptance or is_listed else []
    if proposal.current.is_admitted and not is_signed(proposal.holder):
        return list(_ACTION_BY_OUTCOME)
    return [OfferState.DECLINED] if proposal.current.is_deferred else [OfferState.RETURNED, OfferState.DECLINED]


def joint_outcomes(proposal: Proposal) -> list[str]:
    """Return the answers that a proposal can share with others.

    A merge needs choices of its own. A withdrawn proposal is answered alone, because most answers would fail for it.
    """
    if proposal.position is Position.WITHDRAWN:
        return []
    return [outcome for outcome in possible_outcomes(proposal) if outcome != OfferState.MERGED]


def _checked_reply(uow: UnitOfWork, plan: Document, reply: OfferReply) -> OfferReply:
    """Return the reply with cleaned texts, and without the values that belong to other outcomes."""
    if reply.outcome not in _ACTION_BY_OUTCOME:
        raise NoAnswerChosen(field="outcome")
    checked = replace(reply, reason=required_reason(reply.reason), due=None, funder="", to_cluster=False)
    if reply.outcome == OfferState.RETURNED:
        if reply.due is None or reply.due < day_of(uow.now):
            raise ReturnDateMissing(field="due")
        return replace(checked, due=reply.due)
    if reply.outcome != OfferState.REFERRED:
        return checked
    if reply.to_cluster and plan.level == PlanLevel.PROVINCE:
        return replace(checked, funder=CLUSTER_SOURCE, to_cluster=True)
    if not (funder := " ".join(clean_offer_text(reply.funder, field="funder").split())):
        raise FunderMissing(field="funder")
    return replace(checked, funder=funder)


def _declines_only_revision(proposal: Proposal, reply: OfferReply) -> bool:
    return reply.outcome == OfferState.DECLINED and proposal.has_unaccepted_revision


def _change_plan(
    uow: UnitOfWork,
    copy: WorkingCopy,
    content: Content,
    proposal: Proposal,
    reply: OfferReply,
    *,
    sealed: SealedRevisions,
    copy_uid: str | None,
) -> str | None:
    """Make the plan agree with an answer, and return the uid of the project that now has the proposal."""
    if reply.outcome == OfferState.RETURNED or _declines_only_revision(proposal, reply):
        return None
    offered = proposal.current
    row = offered.row
    is_merge = reply.outcome == OfferState.MERGED
    has_own_copy = reply.outcome == OfferState.TAKEN or (bool(reply.funder) and proposal.is_from_office)
    into = copy_uid if has_own_copy else None
    if is_merge:
        into = reply.into
    if is_merge or has_own_copy:
        _ensure_may_enter(proposal, into)
        gives_up_changes = reply.takes_offered_amounts and proposal.state != reply.outcome
        if not (reply.funder or gives_up_changes) and _repeats_answer(
            uow, content, offered, proposal.revisions, replace(reply, into=into or "")
        ):
            return into
    with_parts = reply.with_parts or has_own_copy
    if not is_signed(copy.document):
        if copy_uid and not has_own_copy:
            _remove_copy(uow, copy, proposal, copy_uid, into)
        _undo_earlier_merge(uow, copy, proposal, into if with_parts else None)
    # This time identifies what the answer added, and to which edition.
    row.answered_at = uow.now
    row.answered_by = uow.actor.id
    if not (is_merge or has_own_copy):
        return None
    if (
        has_own_copy
        and copy_uid
        and (earlier := proposal.last(Side.RECEIVER, ProposalAction.ACCEPT, ProposalAction.REFER))
    ):
        update_project_fields(uow.session, copy, copy_uid, proposal.revision_of(earlier).row, row)
    origin = ObjectOrigin(plan=source_plan_key(copy.document, row), edition=row.edition, uid=row.uid, offer=row.sha256)
    uid = add_revision(
        copy,
        row,
        sealed.content(row),
        origin,
        proposal.revisions,
        into=into,
        with_parts=with_parts,
        funder=reply.funder,
        former_uid=proposal.copy_uid,
    )
    _keep_cut(copy, content, proposal, replace(reply, into=uid, with_parts=with_parts), sealed)
    if has_own_copy:
        link_to_named_issue(copy, content, proposal, uid)
    return uid


def _keep_cut(
    copy: WorkingCopy, before: Content, proposal: Proposal, reply: OfferReply, sealed: SealedRevisions
) -> None:
    """Keep a cluster's changes to the amounts, unless it gives them up or repeats its answer to restore parts."""
    row = proposal.current.row
    is_repeated = (proposal.current.state, row.into) == (reply.outcome, reply.into)
    if reply.with_parts and not proposal.is_from_office:
        revised = sealed.amounts.get(row.sha256, ())
        keep_cut(
            copy, before, proposal, revised, into=reply.into, is_given_up=is_repeated or reply.takes_offered_amounts
        )


def _ensure_may_enter(proposal: Proposal, into: str | None) -> None:
    if is_signed(proposal.holder):
        raise InputTooLate
    if not proposal.current.is_admitted:
        raise OfferNotAdmitted
    merge = proposal.acceptance
    is_offered = proposal.is_with_cluster and proposal.relay and proposal.relay.target != OfferState.WITHDRAWN
    if (
        is_offered
        and merge
        and (merge.act, merge.scope) == (ProposalAction.MERGE, Scope.WHOLE)
        and merge.target != into
    ):
        raise PartOfClusterOffer


def _remove_copy(uow: UnitOfWork, copy: WorkingCopy, proposal: Proposal, uid: str, into: str | None) -> None:
    """Remove a proposal's own project. Declining leaves one that was carried over from an earlier cycle."""
    if into is None and proposal.last(Side.RECEIVER, ProposalAction.ACCEPT, ProposalAction.REFER) is None:
        return
    if into == uid or not is_unedited(uow.session, copy, uid, proposal):
        raise OfferInThePlan(uid=uid)
    copy.remove(uid)


def _undo_earlier_merge(uow: UnitOfWork, copy: WorkingCopy, proposal: Proposal, into: str | None) -> None:
    """Undo a merge, unless a later revision replaces its parts in place in the project `into`."""
    merge = proposal.acceptance
    if merge is None or merge.act != ProposalAction.MERGE or copy.find(merge.target) is None:
        return
    if merge.target != into or merge.offer_id == proposal.current.row.id:
        related = [*proposal.revisions, *offers_to(uow.session, copy.document, Offer.into == merge.target)]
        undo_merge(uow.session, copy, proposal.revision_of(merge).row, related, merge.target)
        if not proposal.is_from_office:
            set_share(copy, "", copied_activities(copy.content(), proposal), {Funder.CLUSTER: {}})


def _project_with_remnants(uow: UnitOfWork, copy: WorkingCopy, before: Proposal, answer: ProposalEvent) -> str:
    former = before.acceptance.target if before.acceptance else ""
    stays = answer.act == ProposalAction.RETURN or answer.scope == Scope.REVISION_ONLY
    if stays or copy.find(former) is None or (answer.target == former and answer.scope == Scope.WHOLE):
        return ""
    related = [*before.revisions, *offers_to(uow.session, copy.document, Offer.into == former)]
    return former if any(remnants_of_offer(copy.subtree_content(former), former, before.current.row, related)) else ""


def _update_linked_proposals(
    uow: UnitOfWork, plan: Document, before: Sequence[Proposal], answers: Sequence[ProposalEvent], reply: OfferReply
) -> None:
    """Propose to the cluster what was referred to it, and withdraw the offers that the new answer contradicts."""
    if reply.to_cluster:
        with suppress(NothingToChange):  # The answer itself stores the reason.
            offer_projects(uow, plan.plan_key, [answer.target for answer in answers], note=reply.reason)
        return
    if reply.outcome == OfferState.RETURNED or (holder := find_offer_holder(uow.session, plan, uow.now)) is None:
        return
    uids = [
        proposal.linked_uid if answer.act == ProposalAction.ACCEPT else proposal.copy_uid
        for proposal, answer in zip(before, answers, strict=True)
        if answer.scope != Scope.REVISION_ONLY
    ]
    for linked in load_proposals(uow.session, holder, Offer.province == plan.unit, Offer.uid.in_(uids)):
        if may_withdraw(linked, Side.SENDER):
            withdraw(uow, plan.plan_key, linked.current.row.id, reply.reason)
    if holder is not plan:
        reconcile(uow, holder)


def _repeats_answer(
    uow: UnitOfWork,
    content: Content,
    offered: OfferWithState,
    project_offers: Sequence[OfferWithState],
    reply: OfferReply,
) -> bool:
    """Return whether the plan already contains an offer as the reply would add it, ignoring later edits."""
    row = offered.row
    if (offered.state, row.into) != (reply.outcome, reply.into):
        return False
    strays = stray_parts_by_project(uow.session, content, project_offers).get(row.into, [])
    parts = (part for part in parts_from_offers(content, row.into, row, project_offers) if part not in strays)
    present_uids = {part.derived_from.uid for part in parts if part.derived_from}
    expected_uids = {part.uid for part in offered_content(uow.session, row).subtree(row.uid)[1:] if reply.with_parts}
    return offered.state is OfferState.TAKEN or present_uids == expected_uids


def take_from_edition(uow: UnitOfWork, plan_key: str, origin: ObjectOrigin) -> tuple[str, bool]:
    """Copy a project from a province's sealed edition, without an offer from the province.

    A project is copied only once. Return the uid of its copy, or of the project into which it was merged, and
    whether the copy is new.

    Raises:
        PlanNotFound: The plan does not belong to the province's cluster, the cluster may not read the edition, or the
            edition has no such project.
    """
    with edit_working_copy(uow, plan_key) as copy:
        source = _source_content(uow, copy.document, origin)
        key = source.frame.unit, origin.uid
        earlier_offers = offers_of_project(uow.session, copy.document, key)
        if (existing_uid := cluster_project_uids(copy.content(), earlier_offers).get(key)) is not None:
            return existing_uid, False
        previous_offer = filter_current_offers(earlier_offers).get(key)
        (row,) = create_offers(uow, copy.document, [OfferedProject(source, origin.uid, origin.edition)])
        if previous_offer is not None and previous_offer.row.state == OfferState.OPEN:
            previous_offer.row.state = OfferState.REPLACED
        row.provinces = previous_offer.row.provinces if previous_offer is not None else row.provinces
        uow.session.add(row)
        uow.session.flush()
        into = add_revision(copy, row, offered_content(uow.session, row), origin, earlier_offers, into=None)
        (proposal,) = load_proposals(uow.session, copy.document, Offer.province == key[0], Offer.uid == key[1])
        position = proposal.last(Side.SENDER, *POSITION_ACTIONS)
        basis = position.reference if position else NO_POSITION
        event = add_event(
            uow, row, Side.RECEIVER, ProposalAction.ACCEPT, target=into, target_name=row.name, basis=basis
        )
        if proposal.requested_by(Side.SENDER) is None and find_source_plan(uow.session, copy.document, row) is None:
            statement = PlanRequests(source, origin.edition).statement(proposal, Side.SENDER)
            record_statement(uow, proposal, Side.SENDER, statement, is_confirmed=False)
        row.turn += 1
        row.answered_at = uow.now
        row.answered_by = uow.actor.id
        copy.offer_removals.forget()
    reconcile(uow, copy.document)
    _notify_senders(uow, copy, [(row, event)])
    return into, True


def _record_answer(
    uow: UnitOfWork, copy: WorkingCopy, proposal: Proposal, reply: OfferReply, into: str | None
) -> ProposalEvent:
    row = proposal.current.row
    row.turn += 1
    project = copy.find(into) if into else None
    scope = Scope.REVISION_ONLY if _declines_only_revision(proposal, reply) else Scope.WHOLE
    if reply.outcome == OfferState.MERGED and not reply.with_parts:
        scope = Scope.WITHOUT_PARTS
    return add_event(
        uow,
        row,
        Side.RECEIVER,
        _ACTION_BY_OUTCOME[reply.outcome],
        reason=reply.reason,
        due=reply.due,
        target=into or "",
        target_name=reply.funder or (" ".join(project.body.name.split()) if project else ""),
        scope=scope,
    )


def _notify_senders(uow: UnitOfWork, copy: WorkingCopy, answers: Sequence[tuple[Offer, ProposalEvent]]) -> set[int]:
    """Notify the senders of their answers, and return the IDs of the offers about which somebody was notified."""
    by_sender = {row.province: row for row, _answer in answers}
    plans = {sender: find_source_plan(uow.session, copy.document, row) for sender, row in by_sender.items()}
    notices = OfferNotices(uow.session, uow.now)
    notified_ids = set()
    for row, answer in answers:
        if (plan := plans[row.province]) is None:
            continue
        host = copy.find(answer.target) if answer.act == ProposalAction.MERGE else None
        if notify_of_offers(
            uow.session,
            plan,
            [row],
            now=uow.now,
            event=answer,
            merged_without_parts=answer.scope == Scope.WITHOUT_PARTS,
            into_from=source_province(host, copy.document) if host else "",
            batch=notices,
        ):
            notified_ids.add(row.id)
    notices.send()
    return notified_ids


def _source_content(uow: UnitOfWork, cluster: Document, origin: ObjectOrigin) -> Content:
    """Return the content of the edition that has the project `origin`, if the cluster may read it."""
    source = _readable_edition(uow, cluster, origin)
    if source is not None and origin.uid in source.items and isinstance(source.items[origin.uid].body, Project):
        return source
    raise PlanNotFound(f"Expected {origin.uid} in an edition that {cluster.unit} reads, but it is in none.")


def _readable_edition(uow: UnitOfWork, cluster: Document, origin: ObjectOrigin) -> Content | None:
    province = find_document(uow.session, origin.plan)
    if province is None:
        file, content = received_edition(uow.session, cluster, origin.unit)
        is_named = (content.frame.plan, file.edition) == (origin.plan, origin.edition)
        return content if is_named and cluster.level == PlanLevel.CLUSTER and not cluster.is_action_plan else None
    is_member = find_cluster(uow.session, province) is cluster
    # `tuple` serves as a callback that returns nothing, so that open tasks give no additional access.
    if (
        is_member
        and origin.edition in find_readable_editions(uow.session, province, Reader.PARTNER, tuple).editions.values()
    ):
        return edition_content(uow, origin.plan, origin.edition).content
    return None
