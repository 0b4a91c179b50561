"""Lets a cluster take, merge or decline an offer.

An offer is a project that a province proposes for its cluster's plan. Taking it creates a project, and merging it adds
its parts, such as activities, to the project whose uid is `into`. A late offer belongs to an addendum, which the
cluster must accept first.

A project that the cluster copies from a province's submitted (sealed) edition is recorded as a taken offer.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from workflows.plans.access.edition_access import Reader, find_readable_editions
from workflows.plans.content.models import Offer
from workflows.plans.content.new_plan.copying import add_detached, copies_by_origin
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.tree import Content, ObjectOrigin
from workflows.plans.content.offers.errors import (
    NoAnswerChosen,
    NothingToMergeInto,
    OfferChanged,
    OfferInThePlan,
    OfferNotAdmitted,
)
from workflows.plans.content.offers.merged import (
    parts_from_offers,
    remnants_of_offer,
    source_province,
    stray_parts_by_project,
    undo_merge,
    with_project_defaults,
)
from workflows.plans.content.offers.queries import (
    ACCEPTED_OFFER_STATES,
    ANSWERED_OFFER_STATES,
    VOID_OFFER_STATES,
    OfferState,
    OfferWithState,
    cluster_project_uids,
    filter_current_offers,
    get_offer_with_history,
    offered_content,
    offers_of_project,
    offers_to,
)
from workflows.plans.content.offers.received_editions import received_edition
from workflows.plans.content.offers.sending import clean_offer_text, create_offer
from workflows.plans.content.queries import edition_content
from workflows.plans.content.storage.offer_notifications import find_source_plan, notify_of_offers, source_plan_key
from workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy
from workflows.plans.data_requests.inputs import find_cluster, is_signed
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.errors import InputTooLate, PlanNotFound, ReasonRequired
from workflows.plans.models import Document
from workflows.plans.states import PlanLevel

if TYPE_CHECKING:
    from engine import UnitOfWork


@dataclass(frozen=True, slots=True, kw_only=True)
class OfferReply:
    """A cluster's answer to an offer."""

    outcome: str  # one of `ANSWERED_OFFER_STATES`
    reason: str
    turn: int = 0  # the offer's change counter when it was shown, which detects concurrent changes
    into: str = ""  # the uid of the project into which the offer is merged
    with_parts: bool = True  # whether the offer's activities and their money are merged too


def record_offer_answer(uow: UnitOfWork, plan_key: str, offer_id: int, reply: OfferReply) -> str:
    """Answer an offer or change the answer, and notify the province.

    Whatever an earlier merge added and the new answer does not is removed, unless it was edited or the plan is signed.
    Return the uid of the project in which some of it remains, or an empty string. Repeating an answer changes only its
    reason.

    Raises:
        NotAuthorized: The actor is not a writer of the cluster's plan.
        PlanNotFound: The plan has no such offer.
        OfferChanged: The offer was answered, withdrawn or sent again since it was shown.
        NoAnswerChosen: The outcome is not in `ANSWERED_OFFER_STATES`.
        ReasonRequired: The reason is empty.
        InputTooLate: The offer is to be taken or merged, but the plan is signed.
        OfferNotAdmitted: The offer is to be taken or merged, but its addendum has not been accepted.
        OfferInThePlan: The offer is to be merged, or declined after being taken, but its copy is still in the plan.
        NothingToMergeInto: The plan has no such project.
    """
    with edit_working_copy(uow, plan_key) as copy:
        offered, project_offers = get_offer_with_history(uow.session, copy.document, offer_id)
        row = offered.row
        content = copy.content()
        if (
            offered.state in VOID_OFFER_STATES
            or filter_current_offers(project_offers)[offered.key] is not offered
            or row.turn != reply.turn
        ):
            raise OfferChanged(state=row.state)
        if reply.outcome not in ANSWERED_OFFER_STATES:
            raise NoAnswerChosen(field="outcome")
        if not (reason := clean_offer_text(reply.reason, field="reason")):
            raise ReasonRequired
        copied_project = copies_by_origin(content).get(offered.key)
        project_by_outcome = {
            OfferState.TAKEN: copied_project.uid if copied_project else None,
            OfferState.MERGED: reply.into,
        }
        into = project_by_outcome.get(OfferState(reply.outcome))
        if (
            copied_project
            and reply.outcome != OfferState.TAKEN
            and (reply.outcome == OfferState.MERGED or offered.state is OfferState.TAKEN)
        ):
            raise OfferInThePlan(uid=copied_project.uid)
        accepted_row = next(
            (offer.row for offer in reversed(project_offers) if offer.state in ACCEPTED_OFFER_STATES), None
        )
        with_parts = reply.with_parts or reply.outcome == OfferState.TAKEN
        is_repeat = False
        # The project that received the offer earlier, if the new answer no longer puts the offer's parts there.
        former_project = (
            accepted_row.into if accepted_row is not None and (accepted_row.into != into or not with_parts) else ""
        )
        related_offers = (
            [*project_offers, *offers_to(uow.session, copy.document, Offer.into == accepted_row.into)]
            if accepted_row
            else project_offers
        )
        if reply.outcome != OfferState.DECLINED:
            if is_signed(copy.document):
                raise InputTooLate
            if not offered.is_admitted:
                raise OfferNotAdmitted
            is_repeat = _repeats_answer(uow, content, offered, project_offers, replace(reply, into=into or ""))
        # Declining a later offer leaves the earlier one untouched. If the target project stays the same, the earlier
        # offer's parts are replaced in place.
        is_undone = not is_repeat and (
            accepted_row is row or bool(former_project and reply.outcome != OfferState.DECLINED)
        )
        if accepted_row and accepted_row.state == OfferState.MERGED and is_undone and not is_signed(copy.document):
            undo_merge(uow.session, copy, accepted_row, related_offers)
        if reply.outcome != OfferState.DECLINED and not is_repeat:
            origin = ObjectOrigin(
                plan=source_plan_key(copy.document, row), edition=row.edition, uid=row.uid, offer=row.sha256
            )
            into = _add_offer_to_plan(uow, copy, row, origin, project_offers, into=into, with_parts=with_parts)
        merged_without_parts = (
            into is not None
            and reply.outcome == OfferState.MERGED
            and not parts_from_offers(copy.subtree_content(into), into, row, project_offers)
        )
        _record_answer(
            uow,
            copy,
            row,
            OfferState(reply.outcome),
            reason=reason,
            into=into,
            merged_without_parts=merged_without_parts,
            is_repeat=is_repeat,
        )
        has_remnants = former_project and any(
            remnants_of_offer(copy.subtree_content(former_project), former_project, row, related_offers)
        )
        return former_project if has_remnants else ""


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


def take_from_edition(uow: UnitOfWork, plan_key: str, origin: ObjectOrigin) -> str:
    """Copy a project from a province's sealed edition, without an offer from the province.

    A project is copied only once. Return the uid of its copy, or of the project into which it was merged.

    Raises:
        PlanNotFound: The plan does not belong to the province's cluster, the cluster may not read the edition, or the
            edition has no such project.
    """
    with edit_working_copy(uow, plan_key) as copy:
        source = _source_content(uow, copy.document, origin)
        key = source.frame.unit, origin.uid
        earlier_offers = offers_of_project(uow.session, copy.document, key)
        if (existing_uid := cluster_project_uids(copy.content(), earlier_offers).get(key)) is not None:
            return existing_uid
        previous_offer = filter_current_offers(earlier_offers).get(key)
        row = create_offer(
            uow, copy.document, source, origin.uid, previous_offer=previous_offer, edition=origin.edition
        )
        row.provinces = previous_offer.row.provinces if previous_offer is not None else row.provinces
        uow.session.add(row)
        into = _add_offer_to_plan(uow, copy, row, origin, earlier_offers, into=None, with_parts=True)
        _record_answer(uow, copy, row, OfferState.TAKEN, reason="", into=into)
    return into


def _add_offer_to_plan(
    uow: UnitOfWork,
    copy: WorkingCopy,
    row: Offer,
    origin: ObjectOrigin,
    project_offers: Sequence[OfferWithState],
    *,
    into: str | None,
    with_parts: bool,
) -> str:
    """Create a project from an offer, or add the offer's parts to the project `into`, and return its uid.

    The offer's provinces are added to those that the project serves.
    """
    if into is not None and not isinstance(getattr(copy.find(into), "body", None), Project):
        raise NothingToMergeInto(field="into")
    project, *parts = offered_content(uow.session, row).subtree(row.uid)
    if into is None:
        into = add_detached(copy, [project, *parts], origin)
    elif with_parts:
        add_detached(copy, [project, *(with_project_defaults(project.body, part) for part in parts)], origin, into=into)
        _drop_outdated(copy, row, project_offers, into, current_uids={part.uid for part in parts})
    body = copy.subtree_content(into).items[into].body
    assert isinstance(body, Project)
    copy.change(into, replace(body, provinces=tuple(sorted({*body.provinces, *row.provinces.split()}))))
    return into


def _drop_outdated(
    copy: WorkingCopy, row: Offer, project_offers: Sequence[OfferWithState], into: str, *, current_uids: Collection[str]
) -> None:
    """Remove the parts of earlier offers that the offered project no longer has, because they would count twice."""
    hashes = {offer.row.sha256 for offer in project_offers}
    project, *parts = copy.subtree_content(into).subtree(into)
    for part in reversed(parts):
        origin = part.derived_from
        is_from_same_project = origin is not None and (
            origin.offer in hashes or replace(origin, uid=row.uid) == project.derived_from
        )
        if origin is not None and is_from_same_project and origin.uid not in current_uids:
            copy.remove(part.uid)


def _record_answer(
    uow: UnitOfWork,
    copy: WorkingCopy,
    row: Offer,
    outcome: OfferState,
    *,
    reason: str,
    into: str | None,
    merged_without_parts: bool = False,
    is_repeat: bool = False,
) -> None:
    """Store the answer and notify the province."""
    project = copy.find(into) if into is not None else None
    row.state = outcome
    row.reason = reason
    row.turn += 1
    row.into = project.uid if project else ""
    row.into_name = " ".join(project.body.name.split()) if project else ""
    if not is_repeat:  # The original time identifies what the answer added, and to which edition.
        row.answered_at = uow.now
        row.answered_by = uow.actor.id
    uow.session.flush()
    copy.offer_removals.forget()
    if (province_plan := find_source_plan(uow.session, copy.document, row)) is None:
        return
    target_province = source_province(project, copy.document) if project and outcome is OfferState.MERGED else ""
    notify_of_offers(
        uow.session,
        province_plan,
        [row],
        now=uow.now,
        merged_without_parts=merged_without_parts,
        into_from=target_province,
    )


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
