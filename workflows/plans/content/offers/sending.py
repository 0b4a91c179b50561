"""The sender's acts: a province proposes to its cluster, or an office to its province, and revises or withdraws.

Each offered project is sealed, which means stored as a read-only file. After the cluster's cut-off date, offers are
sent as an addendum. If the cluster uses another installation, the province's own plan holds the offers.

A withdrawn proposal can be sent again unchanged. An office needs a new invitation for that only if the call for
projects has closed and the proposal is neither accepted nor referred.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy import update

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.errors import NothingToChange
from saanphaen.workflows.core.places.geography import cluster_of, province_of, provinces_overlapping
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.models import Offer, ProposalEvent
from saanphaen.workflows.plans.content.new_plan.copying import detach_with_parts
from saanphaen.workflows.plans.content.objects.funders import paid_by
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rows import file_of_items, read_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.errors import (
    JointBenefitMissing,
    NothingOffered,
    OfferChanged,
    OfferedProjectUnnamed,
    TooManyOffers,
)
from saanphaen.workflows.plans.content.offers.events import POSITION_ACTIONS, ProposalAction, Scope, Side
from saanphaen.workflows.plans.content.offers.follow_up import get_locked_proposal, reconcile
from saanphaen.workflows.plans.content.offers.permissions import acting_side, may_withdraw
from saanphaen.workflows.plans.content.offers.queries import (
    ACCEPTED_OFFER_STATES,
    OfferState,
    OfferWithState,
    get_offer_holder,
    input_texts,
    offers_sent_by,
)
from saanphaen.workflows.plans.content.offers.record import Position, Proposal, load_proposals
from saanphaen.workflows.plans.content.offers.recording import add_event
from saanphaen.workflows.plans.content.offers.texts import clean_offer_text
from saanphaen.workflows.plans.content.projects.project_index import store_and_index
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.offer_notifications import notify_of_offers, position_of
from saanphaen.workflows.plans.content.storage.sealing import intact_files
from saanphaen.workflows.plans.content.storage.working_copy import POLICY, get_writable_plan
from saanphaen.workflows.plans.data_requests.inputs import (
    ADDENDUM_MESSAGE,
    add_addendum,
    save_offers_as_input,
    takes_only_addenda,
)
from saanphaen.workflows.plans.editions.lifecycle import ensure_plan_in_progress, get_document, latest_edition_status
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.engine import UnitOfWork

MAX_OFFERS: Final = 500
"""The limit for one sender and one plan, including offers that were sent again."""
OFFER_ENTRY: Final = "cluster_offer"


def offer_projects(
    uow: UnitOfWork, plan_key: str, uids: Sequence[str], *, note: str, provinces: Collection[str] = (), issue: str = ""
) -> list[Offer]:
    """Offer projects in their current state, and return the new offers.

    The offers serve the sender's province and `provinces`. An open offer of the same project is replaced. An unchanged
    project that awaits an answer or is in the cluster's plan is not sent again. With an empty note, a revision keeps
    its earlier note and provinces. `issue` is the name of one of the cluster's development issues. Without it, a
    revision keeps its earlier issue.

    Raises:
        NotAuthorized: The actor is not a writer of the plan.
        PlanNotFound: The plan has no such project, or no cluster.
        NothingOffered: No project is named.
        OfferedProjectUnnamed: A project has no name.
        JointBenefitMissing: The note, which explains how the provinces benefit together, is empty.
        TooManyOffers: The province would exceed `MAX_OFFERS`.
        NothingToChange: Nothing is sent again, so a new note would be lost.
    """
    session = uow.session
    province = get_writable_plan(uow, plan_key)
    cluster = _locked_holder(uow, province)
    content = get_working_content(session, province)
    _ensure_projects(content, uids)
    note = clean_offer_text(note, field="note")
    served = {province.unit} | (set(provinces) & set(member_provinces(cluster)))
    proposals = {
        proposal.uid: proposal for proposal in load_proposals(session, cluster, Offer.province == province.unit)
    }
    edition = _next_edition(session, province)
    changed = changed_since_offered(session, content, [proposals[uid].current for uid in uids if uid in proposals])
    terms_by_uid = {}
    for uid in dict.fromkeys(uids):
        proposal = proposals.get(uid)
        terms = _terms(proposal, note, served)
        has_new_issue = proposal is not None and proposal.awaits_answer and issue not in ("", proposal.issue_name)
        if proposal is None or has_new_issue or uid in changed or not _is_already_offered(proposal, *terms):
            terms_by_uid[uid] = terms
    new_offers = create_offers(uow, cluster, [OfferedProject(content, uid, edition) for uid in terms_by_uid])
    for row in new_offers:
        row.note, row.provinces = terms_by_uid[row.uid]
    _store_revisions(uow, new_offers, proposals, issue=issue)
    reconcile(uow, cluster)
    if note and not new_offers and any(proposals[uid].current.row.note != note for uid in uids):
        raise NothingToChange
    if not new_offers or cluster is province:  # An external cluster learns of them from a file.
        return new_offers
    if not takes_only_addenda(cluster):
        _update_cluster_input(uow, province, cluster)
    elif _send_as_addendum(uow, province, cluster, new_offers):
        return new_offers
    notify_of_offers(session, cluster, new_offers, now=uow.now)
    return new_offers


def propose_to_province(
    uow: UnitOfWork, plan_key: str, source: Content, uids_by_office: Mapping[str, Sequence[str]], *, note: str = ""
) -> list[Offer]:
    """Propose or revise offices' projects, and return the new revisions. Unchanged projects are skipped.

    The caller checks that the plan takes proposals and that each office owns its projects in `source`. The planners
    are notified of what an office sends, and an office of what the planners enter for it.

    Raises:
        NotAuthorized: The actor is neither in the office nor a writer of the plan, who enters paper proposals.
        PlanNotFound: There is no such project, or no such office in the province.
    """
    session = uow.session
    plan = get_document(session, plan_key)
    session.flush()
    session.refresh(plan, with_for_update=True)
    ensure_plan_in_progress(plan)
    positions = POLICY.positions(session, uow.actor, uow.now)
    note = clean_offer_text(note, field="note")
    edition = _next_edition(session, plan)
    earlier = load_proposals(session, plan, Offer.province.in_(uids_by_office))
    revisions = []
    for office, uids in uids_by_office.items():
        if office == plan.unit or province_of(office) != plan.unit:
            raise PlanNotFound(f"Expected an office in {plan.unit}, but got {office!r}.")
        if is_on_paper := position_of(session, office) not in positions:
            get_writable_plan(uow, plan_key)
        _ensure_projects(source, uids)
        proposals = {proposal.uid: proposal for proposal in earlier if proposal.sender == office}
        rows = []
        projects = [OfferedProject(source, uid, edition) for uid in dict.fromkeys(uids)]
        for row in create_offers(uow, plan, projects, office=office):
            proposal = proposals.get(row.uid)
            row.note = note or (proposal.current.row.note if proposal else "")
            is_changed = proposal is not None and proposal.current.row.sha256 != row.sha256
            if proposal is None or is_changed or not _is_already_offered(proposal, row.note, row.provinces):
                rows.append(row)
        events = _store_revisions(uow, rows, proposals, Scope.PAPER if is_on_paper else Scope.WHOLE)
        if rows and is_on_paper:
            notify_of_offers(session, plan, rows, now=uow.now, event=events[0], to_office=True)
        elif rows:
            notify_of_offers(session, plan, rows, now=uow.now)
        revisions += rows
    reconcile(uow, plan)
    return revisions


def withdraw(uow: UnitOfWork, plan_key: str, offer_id: int, reason: str = "") -> None:
    """Withdraw a whole proposal, even after an answer. The receiver's plan does not change.

    Raises:
        NotAuthorized: The actor does not speak for the sender.
        PlanNotFound: There is no such proposal.
        OfferChanged: The proposal has been revised. Without a reason, it must not have been answered either.
    """
    province = get_document(uow.session, plan_key)
    proposal = get_locked_proposal(uow.session, province, offer_id)
    side = acting_side(uow, province, proposal, uow.actor)
    if not may_withdraw(proposal, side):
        raise NotAuthorized("Expected the sender of the proposal, but got somebody else.", act="write_content")
    if proposal.position is Position.WITHDRAWN:
        return
    cluster = proposal.holder
    offered = proposal.current
    row = offered.row
    reason = clean_offer_text(reason, field="reason")
    if row.id != offer_id or (row.state != OfferState.OPEN and not reason):
        raise OfferChanged(state=row.state)
    scope = Scope.WHOLE if side is Side.SENDER else Scope.PAPER
    event = add_event(uow, row, Side.SENDER, ProposalAction.WITHDRAW, reason=reason, scope=scope)
    row.turn += 1
    note_withdrawal(uow, OFFER_ENTRY, row.id, reason)
    reconcile(uow, cluster)
    if proposal.receiver == cluster.unit:
        notify_of_offers(uow.session, cluster, [row], now=uow.now, event=event)
    if scope is Scope.PAPER:
        notify_of_offers(uow.session, cluster, [row], now=uow.now, event=event, to_office=True)
    if cluster is province:
        return
    if offered.addendum is not None:
        remaining_offers = offers_sent_by(uow.session, cluster, province.unit, Offer.input_id == row.input_id)
        offered.addendum.projects = input_texts(remaining_offers)["projects"]
    else:
        _update_cluster_input(uow, province, cluster)


class OfferedProject(NamedTuple):
    """A project in its sender's content, and the number of the edition that it is offered from."""

    source: Content
    uid: str
    edition: int


def create_offers(
    uow: UnitOfWork, cluster: Document, projects: Sequence[OfferedProject], *, office: str = ""
) -> list[Offer]:
    """Seal projects of a province or `office`, and return an open offer for each, which is not stored yet."""
    files = [_offer_file(project.source, project.uid, keeps_links=bool(office)) for project in projects]
    sealed = zip(projects, store_and_index(uow.session, files), strict=True)
    return [_open_offer(uow, cluster, project, sha256, office) for project, sha256 in sealed]


def _open_offer(uow: UnitOfWork, cluster: Document, project: OfferedProject, sha256: str, office: str) -> Offer:
    source, uid, edition = project
    return Offer(
        document_id=cluster.id,
        province=office or source.frame.unit,
        uid=uid,
        edition=edition,
        sha256=sha256,
        name=" ".join(source.items[uid].body.name.split()),
        note="",
        provinces="" if office else source.frame.unit,
        sent_at=uow.now,
        state=OfferState.OPEN,
        turn=0,
        reason="",
        into="",
        into_name="",
    )


def offer_hash(content: Content, uid: str, *, keeps_links: bool = False) -> str:
    """Return the hash with which a project would be offered now. An office's proposal keeps its links."""
    return hashlib.sha256(_offer_file(content, uid, keeps_links=keeps_links)).hexdigest()


def changed_since_offered(session: Session, content: Content, offers: Iterable[OfferWithState]) -> set[str]:
    """Return the uids of a province's projects that differ from their offers, apart from who of the two units pays."""
    rows = [offer.row for offer in offers if offer.row.uid in content.items]
    uids = {row.sha256: row.uid for row in rows if offer_hash(content, row.uid) != row.sha256}
    changed = set(uids.values())
    for sha256, body in intact_files(session, list(uids)) if uids else ():
        uid = uids[sha256]
        offered = paid_by(read_file(body.encode()).subtree(uid), Funder.CLUSTER)
        current = paid_by(detach_with_parts(content, uid), Funder.CLUSTER)
        if file_of_items(content.frame, offered) == file_of_items(content.frame, current):
            changed.remove(uid)
    return changed


def member_provinces(holder: Document) -> list[str]:
    """Return the provinces that the offers in a plan can serve."""
    return provinces_overlapping(cluster_of(holder.unit) or holder.unit)


def _locked_holder(uow: UnitOfWork, province: Document) -> Document:
    """Lock and return the plan that holds the offers, so that its cut-off, answers and other offers must wait."""
    holder = get_offer_holder(uow.session, province, uow.now)
    uow.session.refresh(holder, with_for_update=True)
    return holder


def _ensure_projects(content: Content, uids: Sequence[str]) -> None:
    if not uids:
        raise NothingOffered(field="uid")
    for uid in uids:
        if uid not in content.items or not isinstance(content.items[uid].body, Project):
            raise PlanNotFound(f"Expected a project {uid!r} in {content.frame.plan}, but there is none.", uid=uid)
        if not content.items[uid].body.name.strip():
            raise OfferedProjectUnnamed(uid=uid)


def _next_edition(session: Session, plan: Document) -> int:
    latest_number, is_draft = latest_edition_status(session, plan)
    return latest_number if is_draft else latest_number + 1


def _terms(proposal: Proposal | None, note: str, served: set[str]) -> tuple[str, str]:
    """Return the note and the provinces of a new revision."""
    if proposal and not note:
        note = proposal.current.row.note
        served = served | set(proposal.current.row.provinces.split())
    if not note:
        raise JointBenefitMissing(field="note")
    return note, " ".join(sorted(served))


def _store_revisions(
    uow: UnitOfWork,
    rows: Sequence[Offer],
    proposals: Mapping[str, Proposal],
    scope: Scope = Scope.WHOLE,
    *,
    issue: str = "",
) -> list[ProposalEvent]:
    """Store one sender's new revisions, and return their events. `proposals` are its earlier ones, by uid."""
    if sum(len(proposal.revisions) for proposal in proposals.values()) + len(rows) > MAX_OFFERS:
        raise TooManyOffers(most=MAX_OFFERS)
    for row in rows:
        row.sent_by = uow.actor.id
    uow.session.add_all(rows)
    uow.session.flush()
    events = []
    for row in rows:
        is_revision = row.uid in proposals and proposals[row.uid].last(Side.SENDER, *POSITION_ACTIONS)
        issue_name = issue or (proposals[row.uid].issue_name if is_revision else "")
        act = ProposalAction.REVISE if is_revision else ProposalAction.PROPOSE
        events.append(add_event(uow, row, Side.SENDER, act, scope=scope, target_name=issue_name))
    return events


def _is_already_offered(proposal: Proposal, note: str, served_provinces: str) -> bool:
    row = proposal.current.row
    if proposal.position is Position.WITHDRAWN or proposal.needs_revision:
        return False
    if proposal.state in {OfferState.OPEN, OfferState.LATE}:
        return (row.note, row.provinces) == (note, served_provinces)
    return proposal.state in {*ACCEPTED_OFFER_STATES, OfferState.GONE}


def _update_cluster_input(uow: UnitOfWork, province: Document, cluster: Document) -> None:
    offers = offers_sent_by(uow.session, cluster, province.unit)
    save_offers_as_input(uow.session, province, **input_texts(offers), actor=uow.actor, now=uow.now)


def _send_as_addendum(uow: UnitOfWork, province: Document, cluster: Document, new_offers: Sequence[Offer]) -> bool:
    """Record offers as their province's addendum, and return whether the cluster gets a task for it."""
    addendum, message = add_addendum(uow.session, province, **input_texts(new_offers), actor=uow.actor, now=uow.now)
    for row in new_offers:
        row.input_id = addendum.id
    uow.session.flush()
    if message is not None:
        with uow.as_system():
            uow.messages.correlate(ADDENDUM_MESSAGE, cluster.plan_key, message)
    return message is not None


def _offer_file(content: Content, uid: str, *, keeps_links: bool) -> bytes:
    return file_of_items(content.frame, detach_with_parts(content, uid, keeps_links=keeps_links))


def detach_offers(session: Session, input_id: int) -> None:
    """Unlink offers from their addendum, so that they count as ordinary offers when a cluster's plan starts again."""
    session.execute(update(Offer).filter_by(input_id=input_id).values(input_id=None))
