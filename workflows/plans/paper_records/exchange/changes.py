"""Compares a partner's file with the record of proposals. The preview shows the result, and the import stores it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.models import Offer, ProposalEvent
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rows import content_from_file, read_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.errors import TooManyOffers
from saanphaen.workflows.plans.content.offers.events import POSITION_ACTS, Act, Side, new_event
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.partner_events import add_partner_events
from saanphaen.workflows.plans.content.offers.queries import OfferState, OfferWithState, offered_content
from saanphaen.workflows.plans.content.offers.record import Position, Proposal
from saanphaen.workflows.plans.content.offers.sending import MAX_OFFERS, create_offer, offer_hash
from saanphaen.workflows.plans.content.projects.budget_totals import project_budget
from saanphaen.workflows.plans.content.publication.editions import find_public_content
from saanphaen.workflows.plans.models import Document, PackageKind
from saanphaen.workflows.plans.paper_records.exchange.entries import own_side, revision_key, shared_proposals
from saanphaen.workflows.plans.paper_records.exchange.package import (
    AnswerEntry,
    EventEntry,
    ExchangePackage,
    RevisionKey,
)
from saanphaen.workflows.plans.paper_records.exchange.version_1 import infer_answer, infer_position

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_FIRST_UNSAVED_ID: Final = 2**63
"""Unsaved revisions are numbered from here, so that they sort after all stored ones."""


@dataclass(frozen=True, slots=True)
class ProposalChange:
    """A proposal before and after an import, and the events that the import adds."""

    before: Proposal | None
    after: Proposal
    events: list[ProposalEvent]

    def is_news(self, event: ProposalEvent) -> bool:
        """Return whether the import adds an event that no earlier file has reported."""
        return event in self.events and event not in self.after.restated


class FileChanges:
    """What a file would add to a plan's record. Nothing is written before `store`.

    `unlisted` are the answered proposals that a file of version 1 no longer lists. They count as withdrawn, unless
    their uids are in `still_offered`.
    """

    def __init__(
        self, session: Session, plan: Document, package: ExchangePackage, still_offered: Collection[str] = ()
    ) -> None:
        self._session = session
        self._plan = plan
        self._package = package
        self._still_offered = still_offered
        self._side = Side.SENDER if own_side(plan) is Side.RECEIVER else Side.RECEIVER
        self._issued_at = package.issuer.time.astimezone(dt.UTC)
        stored = {proposal.uid: proposal for proposal in shared_proposals(session, plan, package.sender)}
        self._proposals = dict(stored)
        self._rows = {revision_key(item.row): item.row for proposal in stored.values() for item in proposal.revisions}
        self._unsaved: dict[Offer, Content] = {}
        self._successors: dict[RevisionKey, Offer] = {}
        self._entries: dict[str, list[EventEntry]] = {}
        for entry in package.events:
            self._entries.setdefault(entry.uid, []).append(entry)
        self._edition_requests = None
        if package.edition and self._side is Side.SENDER:
            self._edition_requests = PlanRequests(content_from_file(package.edition.content.encode()))
        self._add_offered_revisions()
        self._add_copied_revisions()
        self.unlisted: list[Proposal] = []
        self.changes = [
            ProposalChange(stored.get(uid), replace(proposal, events=[*proposal.events, *events]), events)
            for uid, proposal in self._proposals.items()
            if (events := self._new_events(proposal))
        ]

    @property
    def new_offers(self) -> list[Offer]:
        """The unsaved revisions that the cluster is to answer."""
        standing = (change.after for change in self.changes if change.after.position is not Position.WITHDRAWN)
        rows = (proposal.current.row for proposal in standing)
        return [row for row in rows if row in self._unsaved and row.sent_by]

    @property
    def unknown_answers(self) -> list[AnswerEntry]:
        """The answers to offers that the province does not have, for example after it restored a backup."""
        return [answer for answer in self._package.current_answers if answer.key not in self._rows]

    def satang(self, row: Offer) -> int:
        """Return the budget of a stored or unsaved revision."""
        content = self._unsaved[row] if row in self._unsaved else offered_content(self._session, row)
        return project_budget(content, row.uid)

    def store(self, uow: UnitOfWork) -> list[Offer]:
        """Store the changes and return the stored `new_offers`. Raises `TooManyOffers`."""
        if sum(bool(key.reference) for key in self._rows) > MAX_OFFERS:
            raise TooManyOffers(most=MAX_OFFERS)
        saved = {}
        for draft, content in self._unsaved.items():
            row = create_offer(uow, self._plan, content, draft.uid, previous_offer=None, edition=draft.edition)
            if draft.sent_by:
                row.reference = draft.reference
                row.note = draft.note
                row.provinces = draft.provinces
                row.sent_by = uow.actor.id
            saved[draft.id] = row
        uow.session.add_all(saved.values())
        uow.session.flush()
        new_offers = [saved[draft.id] for draft in self.new_offers]
        events = [event for change in self.changes for event in change.events]
        for event in events:
            event.file = self._package.letter_number
            if event.offer_id in saved:
                event.offer_id = saved[event.offer_id].id
        if events:
            add_partner_events(uow, self._plan, events)
        return new_offers

    def _add_offered_revisions(self) -> None:
        """Add the unknown revisions, except those that a revision from a file of version 1 has already replaced."""
        next_stored: dict[str, Offer] = {}
        for entry in reversed(self._package.offers):
            if entry.key in self._rows:
                next_stored[entry.uid] = self._rows[entry.key]
            elif entry.uid in next_stored:
                self._successors[entry.key] = next_stored[entry.uid]
        for entry in self._package.offers:
            if entry.key not in self._rows and entry.key not in self._successors:
                row = self._add_revision(entry.key, read_file(entry.content.encode()))
                row.note = entry.note
                row.provinces = " ".join(sorted({self._package.sender, *entry.provinces}))
                row.sent_by = self._package.sender

    def _add_copied_revisions(self) -> None:
        """Add the projects that the cluster has copied from the province's editions."""
        for answer in self._package.answers:
            if answer.reference or answer.key in self._rows:
                continue
            content = find_public_content(self._session, self._plan, answer.edition)
            if content is not None and answer.uid in {project.uid for project in content.every(Project)}:
                self._add_revision(answer.key, content)

    def _add_revision(self, key: RevisionKey, content: Content) -> Offer:
        row = Offer(
            id=_FIRST_UNSAVED_ID + len(self._unsaved),
            province=content.frame.unit,
            name=content.items[key.uid].body.name,
            sha256=offer_hash(content, key.uid),
            **key._asdict(),
        )
        self._rows[key] = row
        self._unsaved[row] = content
        proposal = self._proposals.get(key.uid, Proposal(self._plan, [], []))
        revision = OfferWithState(row, OfferState.OPEN, None)
        self._proposals[key.uid] = replace(proposal, revisions=[*proposal.revisions, revision])
        return row

    def _new_events(self, proposal: Proposal) -> list[ProposalEvent]:
        package = self._package
        if package.version > 1 or package.edition:
            return list(self._unknown_events(proposal))
        if package.kind is PackageKind.ANSWERS:
            answers = (entry for entry in package.answers if entry.uid == proposal.uid and entry.key in self._rows)
            return infer_answer(proposal, [(self._rows[entry.key], entry) for entry in answers], self._issued_at)
        listed = next((self._rows[entry.key] for entry in package.offers if entry.uid == proposal.uid), None)
        events = infer_position(proposal, listed, self._issued_at)
        if events and listed is None and proposal.answer:
            self.unlisted.append(proposal)
            return [] if proposal.uid in self._still_offered else events
        return events

    def _unknown_events(self, proposal: Proposal) -> Iterator[ProposalEvent]:
        """Yield the events that the record lacks. A report concerns the whole proposal, so any revision can hold it."""
        known = {event.reference for event in proposal.events if event.side == self._side}
        for entry in self._entries.get(proposal.uid, ()):
            row = self._rows.get(entry.key)
            if row is None and entry.act not in POSITION_ACTS:
                row = proposal.current.row if entry.act is Act.REPORT else self._successors.get(entry.key)
            if row is None or entry.reference in known:
                continue
            yield new_event(
                row,
                self._side,
                entry.act,
                at=entry.time.astimezone(dt.UTC),
                reference=entry.reference,
                reason=entry.reason,
                due=entry.due,
                target=entry.target,
                target_name=entry.target_name,
                scope=entry.scope,
                basis=entry.basis,
            )
