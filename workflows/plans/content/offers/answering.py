"""A cluster takes, merges or declines an offer; what it copies from a sealed edition is an offer that it takes."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from workflows.plans.access.edition_access import Reader, readable
from workflows.plans.content.models import Offer
from workflows.plans.content.new_plan.copying import bring, copies_in
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.tree import Content, Origin
from workflows.plans.content.offers.errors import (
    NoAnswerChosen,
    NothingToMergeInto,
    OfferChanged,
    OfferInThePlan,
    OfferNotAdmitted,
)
from workflows.plans.content.offers.merged import (
    left_in,
    parts_from,
    province_behind,
    speaking_for,
    strays_of,
    take_out,
)
from workflows.plans.content.offers.queries import (
    ANSWERS,
    IN_THE_PLAN,
    VOID,
    Offered,
    State,
    counting,
    homes_in,
    offers_of,
    offers_to,
    sealed_with,
    with_its_others,
)
from workflows.plans.content.offers.received_editions import received_edition
from workflows.plans.content.offers.sending import said_in, sealed_offer
from workflows.plans.content.queries import edition_content
from workflows.plans.content.storage.offer_notifications import province_of, source_key, tell_of_offers
from workflows.plans.content.storage.working_copy import WorkingCopy, writing
from workflows.plans.data_requests.inputs import find_cluster, is_signed
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.errors import InputTooLate, PlanNotFound, ReasonRequired
from workflows.plans.models import Document
from workflows.plans.states import Level

if TYPE_CHECKING:
    from engine import UnitOfWork


@dataclass(frozen=True, slots=True, kw_only=True)
class Reply:
    """What a cluster says to an offer."""

    outcome: str  # one of `ANSWERS`
    reason: str
    turn: int = 0  # of the offer as it was shown
    into: str = ""  # the uid of the project into which it is merged
    with_parts: bool = True  # its activities and their money go into that too


def answer(uow: UnitOfWork, plan_key: str, offer_id: int, reply: Reply) -> str:
    """Answer an offer, or answer it anew, and tell its province.

    What a merge has brought and the new answer does not bring leaves, where it is unchanged and the plan is not signed.
    Returns the uid of the project in which something of that stays. The same answer again changes only its reason.

    Raises:
        NotAuthorized: The actor is none of the writers of the cluster's plan.
        PlanNotFound: It has no such offer.
        OfferChanged: The offer was answered, withdrawn or sent anew since it was shown.
        NoAnswerChosen: The outcome is none of `ANSWERS`.
        ReasonRequired: The reason is empty.
        InputTooLate: It is to go into a plan that is signed.
        OfferNotAdmitted: It is to go into the plan, and its addendum is not taken in.
        OfferInThePlan: It is to be merged, or declined after all, and the project that was made of it still stands.
        NothingToMergeInto: The plan has no such project.
    """
    with writing(uow, plan_key) as copy:
        offered, every = with_its_others(uow.session, copy.document, offer_id)
        row, content = offered.row, copy.content()
        if offered.state in VOID or counting(every)[offered.key] is not offered or row.turn != reply.turn:
            raise OfferChanged(state=row.state)
        if reply.outcome not in ANSWERS:
            raise NoAnswerChosen(field="outcome")
        if not (reason := said_in(reply.reason, field="reason")):
            raise ReasonRequired
        made = copies_in(content).get(offered.key)
        into = {State.TAKEN: made.uid if made else None, State.MERGED: reply.into}.get(State(reply.outcome))
        if made and reply.outcome != State.TAKEN and (reply.outcome == State.MERGED or offered.state is State.TAKEN):
            raise OfferInThePlan(uid=made.uid)
        before = next((one.row for one in reversed(every) if one.state in IN_THE_PLAN), None)
        with_parts, repeats = reply.with_parts or reply.outcome == State.TAKEN, False
        left = before.into if before is not None and (before.into != into or not with_parts) else ""
        around = [*every, *offers_to(uow.session, copy.document, Offer.into == before.into)] if before else every
        if reply.outcome != State.DECLINED:
            if is_signed(copy.document):
                raise InputTooLate
            if not offered.is_admitted:
                raise OfferNotAdmitted
            repeats = _repeats(uow, content, offered, every, replace(reply, into=into or ""))
        # To decline a later offer leaves the earlier one as it is; its parts in the same project are replaced in place.
        is_undone = not repeats and (before is row or bool(left and reply.outcome != State.DECLINED))
        if before and before.state == State.MERGED and is_undone and not is_signed(copy.document):
            take_out(uow.session, copy, before, around)
        if reply.outcome != State.DECLINED and not repeats:
            origin = Origin(plan=source_key(copy.document, row), edition=row.edition, uid=row.uid, offer=row.sha256)
            into = _work_in(uow, copy, row, origin, every, into=into, with_parts=with_parts)
        is_bare = (
            into is not None and reply.outcome == State.MERGED and not parts_from(copy.part(into), into, row, every)
        )
        _keep(uow, copy, row, State(reply.outcome), reason=reason, into=into, is_bare=is_bare, repeats=repeats)
        return left if left and any(left_in(copy.part(left), left, row, around)) else ""


def _repeats(uow: UnitOfWork, content: Content, offered: Offered, every: Sequence[Offered], reply: Reply) -> bool:
    """Tell whether the plan has an offer as a reply would put it there, whatever was written in it since."""
    row = offered.row
    if (offered.state, row.into) != (reply.outcome, reply.into):
        return False
    strays = strays_of(uow.session, content, every).get(row.into, [])
    parts = (one for one in parts_from(content, row.into, row, every) if one not in strays)
    has = {one.derived_from.uid for one in parts if one.derived_from}
    wanted = {one.uid for one in sealed_with(uow.session, row).within(row.uid)[1:] if reply.with_parts}
    return offered.state is State.TAKEN or has == wanted


def derive(uow: UnitOfWork, plan_key: str, origin: Origin) -> str:
    """Take a project of a province's sealed edition unasked; returns the uid of its one copy, or of what holds it.

    Raises:
        PlanNotFound: The plan is not that of the province's cluster, does not read that edition, or it has no such
            project.
    """
    with writing(uow, plan_key) as copy:
        source = _read_by(uow, copy.document, origin)
        key = source.frame.unit, origin.uid
        earlier = offers_of(uow.session, copy.document, key)
        if (home := homes_in(copy.content(), earlier).get(key)) is not None:
            return home
        before = counting(earlier).get(key)
        row = sealed_offer(uow, copy.document, source, origin.uid, before=before, edition=origin.edition)
        row.provinces = before.row.provinces if before is not None else row.provinces
        uow.session.add(row)
        into = _work_in(uow, copy, row, origin, earlier, into=None, with_parts=True)
        _keep(uow, copy, row, State.TAKEN, reason="", into=into)
    return into


def _work_in(
    uow: UnitOfWork, copy: WorkingCopy, row: Offer, origin: Origin, every: Sequence[Offered], *, into: str | None,
    with_parts: bool,
) -> str:  # fmt: skip
    """Make a project of an offer, or add its parts to one; that serves the provinces of the offer from now on."""
    if into is not None and not isinstance(getattr(copy.find(into), "body", None), Project):
        raise NothingToMergeInto(field="into")
    top, *parts = sealed_with(uow.session, row).within(row.uid)
    if into is None:
        into = bring(copy, [top, *parts], origin)
    elif with_parts:
        bring(copy, [top, *(speaking_for(top.body, one) for one in parts)], origin, into=into)
        _drop_outdated(copy, row, every, into, kept={one.uid for one in parts})
    body = copy.part(into).items[into].body
    assert isinstance(body, Project)
    copy.change(into, replace(body, provinces=tuple(sorted({*body.provinces, *row.provinces.split()}))))
    return into


def _drop_outdated(
    copy: WorkingCopy, row: Offer, every: Sequence[Offered], into: str, *, kept: Collection[str]
) -> None:
    """Remove the parts that came with the same project before and that it has no more: they would count twice."""
    hashes, (project, *parts) = {one.row.sha256 for one in every}, copy.part(into).within(into)
    for part in reversed(parts):
        came = part.derived_from
        is_its = came is not None and (came.offer in hashes or replace(came, uid=row.uid) == project.derived_from)
        if came is not None and is_its and came.uid not in kept:
            copy.remove(part.uid)


def _keep(
    uow: UnitOfWork,
    copy: WorkingCopy,
    row: Offer,
    outcome: State,
    *,
    reason: str,
    into: str | None,
    is_bare: bool = False,
    repeats: bool = False,
) -> None:
    project = copy.find(into) if into is not None else None
    row.state, row.reason, row.turn = outcome, reason, row.turn + 1
    row.into, row.into_name = (project.uid, " ".join(project.body.name.split())) if project else ("", "")
    if not repeats:  # by this moment it is known what the answer has brought, and into which edition
        row.answered_at, row.answered_by = uow.now, uow.actor.id
    uow.session.flush()
    copy.leaving.forget()
    if (readers := province_of(uow.session, copy.document, row)) is None:
        return
    into_from = province_behind(project, copy.document) if project and outcome is State.MERGED else ""
    tell_of_offers(uow.session, readers, [row], now=uow.now, is_bare=is_bare, into_from=into_from)


def _read_by(uow: UnitOfWork, cluster: Document, origin: Origin) -> Content:
    source = _readable_edition(uow, cluster, origin)
    if source is not None and origin.uid in source.items and isinstance(source.items[origin.uid].body, Project):
        return source
    raise PlanNotFound(f"Expected {origin.uid} in an edition that {cluster.unit} reads, but it is in none.")


def _readable_edition(uow: UnitOfWork, cluster: Document, origin: Origin) -> Content | None:
    province = find_document(uow.session, origin.plan)
    if province is None:
        file, content = received_edition(uow.session, cluster, origin.unit)
        is_named = (content.frame.plan, file.edition) == (origin.plan, origin.edition)
        return content if is_named and cluster.level == Level.CLUSTER and not cluster.is_action_plan else None
    is_member = find_cluster(uow.session, province) is cluster
    if is_member and origin.edition in readable(uow.session, province, Reader.PARTNER, tuple).editions.values():
        return edition_content(uow, origin.plan, origin.edition).content
    return None
