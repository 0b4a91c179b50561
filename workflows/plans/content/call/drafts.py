"""Lists the drafts of an intake, and sends them as the proposals of their offices."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.organization.units import units_below
from saanphaen.workflows.plans.content.call.errors import CallClosed, ProposedByAnother, SenderUnknown
from saanphaen.workflows.plans.content.call.invitations import SendingRights, sending_rights
from saanphaen.workflows.plans.content.models import ContentFile, Offer
from saanphaen.workflows.plans.content.new_plan.copying import detach_with_parts
from saanphaen.workflows.plans.content.objects.kinds import Body, Project
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Party
from saanphaen.workflows.plans.content.offers.queries import OfferState
from saanphaen.workflows.plans.content.offers.record import Position, Proposal, load_proposals
from saanphaen.workflows.plans.content.offers.sending import offer_hash, propose_to_province
from saanphaen.workflows.plans.content.ownership.assigned_parts import PROPOSER_ROLES
from saanphaen.workflows.plans.content.ownership.office_shares import proposing_office
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy_or_share
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import intake_key


@dataclass(frozen=True, slots=True)
class Draft:
    """A project in the intake, with the proposal that was made from it."""

    project: Item[Project]
    office: str  # the proposing office's code, or "" if no office of the province leads the project
    proposal: Proposal | None
    is_unsent: bool  # whether it is new, or has changed since it was last sent

    @property
    def is_proposed(self) -> bool:
        """Whether sending it would revise a proposal, and not make a new one."""
        return self.proposal is not None and _stands(self.proposal)

    @property
    def has_news(self) -> bool:
        """Whether sending it changes anything. A withdrawn proposal can be sent again as it is."""
        is_withdrawn = self.proposal is not None and self.proposal.position is Position.WITHDRAWN
        return self.is_unsent or is_withdrawn or not self.is_proposed


def why_not_send(draft: Draft, rights: SendingRights) -> CallClosed | None:
    """Return why an office cannot send a draft now. It checks permission only as far as `rights` states it."""
    proposal = draft.proposal
    is_withdrawn = proposal is not None and (proposal.sender, proposal.state) == (draft.office, OfferState.WITHDRAWN)
    return None if rights.may_add or draft.is_proposed or (rights.may_resend and is_withdrawn) else CallClosed()


def proposing_offices(session: Session, plan: Document) -> dict[str, str]:
    """Return the names of the offices in whose name a project can be proposed, by code."""
    offices = sorted(units_below(session, [plan.unit]), key=lambda office: office.name_order)
    return {office.code: office.name_th for office in offices if office.kind in PROPOSER_ROLES}


def list_drafts(session: Session, plan: Document, intake: Content, office: str = "") -> list[Draft]:
    """Return all drafts, or those of one office, with the unsent ones first."""
    offices = proposing_offices(session, plan)
    senders = Offer.province == office if office else Offer.province != plan.unit
    proposals = {proposal.uid: proposal for proposal in sorted(load_proposals(session, plan, senders), key=_stands)}
    changed = _changed_uids(session, intake, proposals.values())
    drafts = []
    for project in intake.every(Project):
        sender = proposing_office(project.body)
        if office in ("", sender):
            proposal = proposals.get(project.uid)
            is_unsent = proposal is None or project.uid in changed
            drafts.append(Draft(project, sender if sender in offices else "", proposal, is_unsent))
    return sorted(drafts, key=lambda draft: not draft.is_unsent)


def send_drafts(uow: UnitOfWork, plan_key: str, uids: Collection[str], *, default_office: str = "") -> int:
    """Propose or revise drafts, and return how many were new or changed.

    An office sends its own drafts. A planner sends any draft as its office's paper proposal, and `default_office` then
    takes the lead of those that have no office.

    Raises:
        PlanNotFound: There is no such draft, or it belongs to another office.
        CallClosed: An office sends a new proposal without an open task, or a withdrawn one after the call has closed.
        SenderUnknown: A draft has no office.
        ProposedByAnother: A draft has changed hands, and its former office's proposal still stands.
    """
    plan = get_document(uow.session, plan_key)
    uow.session.refresh(plan, with_for_update=True)  # The plan is always locked before its intake.
    uids_by_office: defaultdict[str, list[str]] = defaultdict(list)
    with edit_working_copy_or_share(uow, intake_key(plan_key)) as copy:
        drafts = {draft.project.uid: draft for draft in list_drafts(uow.session, plan, copy.content())}
        offices = {} if copy.share else proposing_offices(uow.session, plan)
        rights = sending_rights(uow, copy.document, min(copy.share.parts) if copy.share else "")
        for uid in dict.fromkeys(uids):
            if uid not in drafts or not copy.can_edit(uid):
                raise PlanNotFound(f"Expected a draft {uid!r} for {plan_key}, but there is none.", uid=uid)
            draft = drafts[uid]
            sender = draft.office or default_office
            if refusal := why_not_send(draft, rights):
                raise refusal
            if not draft.office:
                if sender not in offices:
                    raise SenderUnknown(field="default_office")
                body = draft.project.body
                copy.change(uid, replace(body, parties=(Party(name=offices[sender], unit=sender), *body.parties)))
            if draft.proposal and draft.is_proposed and draft.proposal.sender != sender:
                raise ProposedByAnother(uid=uid)
            if draft.has_news:
                uids_by_office[sender].append(uid)
    return len(propose_to_province(uow, plan_key, copy.content(), uids_by_office))


def _changed_uids(session: Session, intake: Content, proposals: Iterable[Proposal]) -> set[str]:
    """Return the drafts that differ from their last revision. A renamed issue of the plan is no difference."""
    rows = (proposal.current.row for proposal in proposals if proposal.uid in intake.items)
    uids = {row.sha256: row.uid for row in rows if row.sha256 != offer_hash(intake, row.uid, keeps_links=True)}
    files = session.scalars(select(ContentFile).where(ContentFile.sha256.in_(uids))).all() if uids else ()
    return {
        uids[file.sha256]
        for file in files
        if _without_link_names(read_file(file.body.encode()).items.values())
        != _without_link_names(detach_with_parts(intake, uids[file.sha256], keeps_links=True))
    }


def _without_link_names(items: Iterable[Item[Body]]) -> list[Body]:
    return [
        replace(item.body, links=tuple(replace(link, typed="") if link.uid else link for link in item.body.links))
        for item in items
    ]


def _stands(proposal: Proposal) -> bool:
    return proposal.acceptance is not None or proposal.state not in {OfferState.WITHDRAWN, OfferState.DECLINED}
