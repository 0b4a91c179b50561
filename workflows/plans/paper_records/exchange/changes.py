"""Compares a partner's file with the record of proposals. The preview shows the result, and the import stores it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.models import Offer, ProposalEvent
from saanphaen.workflows.plans.content.objects.funders import funded_amounts
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.errors import TooManyOffers
from saanphaen.workflows.plans.content.offers.events import (
    ACCEPTING_ACTIONS,
    POSITION_ACTIONS,
    ProposalAction,
    Side,
    new_event,
)
from saanphaen.workflows.plans.content.offers.partner_events import add_partner_events
from saanphaen.workflows.plans.content.offers.queries import OfferState, OfferWithState, offered_content
from saanphaen.workflows.plans.content.offers.record import Position, Proposal, with_offered_amounts
from saanphaen.workflows.plans.content.offers.sending import MAX_OFFERS, OfferedProject, create_offers, offer_hash
from saanphaen.workflows.plans.content.offers.statements import Stated
from saanphaen.workflows.plans.content.projects.budget_totals import project_budget
from saanphaen.workflows.plans.content.publication.editions import find_public_content
from saanphaen.workflows.plans.models import Document, PackageKind
from saanphaen.workflows.plans.paper_records.exchange.entries import partner_side, revision_key, shared_proposals
from saanphaen.workflows.plans.paper_records.exchange.forgotten import (
    forgotten_position,
    is_forgotten_copy,
    lapsed_events,
    lists_every_action,
    positions_to_regain,
)
from saanphaen.workflows.plans.paper_records.exchange.package import (
    AnswerEntry,
    EventEntry,
    ExchangePackage,
    OfferEntry,
    RevisionKey,
)
from saanphaen.workflows.plans.paper_records.exchange.partner_statements import PartnerStatements
from saanphaen.workflows.plans.paper_records.exchange.receipts import find_delivery, store_delivery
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
    stated: Stated | None  # the partner's statement, if the import replaces it
    forgotten: list[ProposalEvent]  # the partner's events that its file no longer has

    @property
    def regained(self) -> list[ProposalEvent]:
        """The positions that a restored province gets back from its cluster."""
        is_province = self.after.sender == self.after.holder.unit
        return [event for event in self.events if is_province and event.side == Side.SENDER]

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
        self.side = partner_side(plan)
        self.delivery = find_delivery(session, plan, package)
        self._issued_at = package.issuer.time.astimezone(dt.UTC)
        stored = {proposal.uid: proposal for proposal in shared_proposals(session, plan, package.sender)}
        self._proposals = dict(stored)
        self._rows = {revision_key(item.row): item.row for proposal in stored.values() for item in proposal.revisions}
        self._unsaved: dict[Offer, Content] = {}
        self._successors: dict[RevisionKey, Offer] = {}
        self._entries = _by_uid(package.events)
        self._held_positions = _by_uid(package.held_positions)
        self._statements = PartnerStatements(session, plan, package)
        self._add_offered_revisions()
        self._add_held_revisions()
        self._add_copied_revisions()
        self.unlisted: list[Proposal] = []
        changes = [] if package.call else [self._change(stored.get(uid), item) for uid, item in self._proposals.items()]
        self.changes = [change for change in changes if change.events or change.stated or change.forgotten]
        self._after_import = [change.after for change in changes]

    @property
    def needs_new_files(self) -> bool:
        """Whether a restore of either side leaves the two with shared projects to agree on again."""
        return self.has_forgotten_actions or (self.delivery.shows_restore and bool(self._proposals))

    @property
    def has_forgotten_actions(self) -> bool:
        """Whether either side had forgotten acts of its own."""
        return any(change.forgotten or change.regained for change in self.changes)

    @property
    def offers_to_answer_again(self) -> list[Proposal]:
        """The unanswered offers of a cluster that has forgotten a file. That file may have had answers to them."""
        is_restored_cluster = self.side is Side.SENDER and bool(self.delivery.unknown)
        return [proposal for proposal in self._after_import if is_restored_cluster and proposal.awaits_answer]

    @property
    def new_offers(self) -> list[Offer]:
        """The unsaved revisions that the cluster is to answer."""
        standing = (change.after for change in self.changes if change.after.position is not Position.WITHDRAWN)
        rows = (proposal.current.row for proposal in standing)
        return [row for row in rows if row in self._unsaved and row.sent_by and self.side is Side.SENDER]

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
        projects = [OfferedProject(content, draft.uid, draft.edition) for draft, content in self._unsaved.items()]
        for draft, row in zip(self._unsaved, create_offers(uow, self._plan, projects), strict=True):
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
        self._retire_forgotten_events(uow.session)
        store_delivery(uow, self._plan, self._package.sender, self.delivery, needs_new_files=self.needs_new_files)
        statements = {change.after.key: change.stated for change in self.changes if change.stated}
        add_partner_events(uow, self._plan, events, statements)
        return new_offers

    def _retire_forgotten_events(self, session: Session) -> None:
        for change in self.changes:
            for event in change.forgotten:
                if event not in change.after.events:
                    event.forgotten_in = self._package.letter_number
                    session.get_one(Offer, event.offer_id).turn += 1

    def _change(self, before: Proposal | None, proposal: Proposal) -> ProposalChange:
        lapsed, standing = self._forgotten_events(proposal)
        proposal = replace(proposal, events=[event for event in proposal.events if event not in lapsed])
        events = [*self._regained_events(proposal), *self._new_events(proposal)]
        after = replace(proposal, events=[*proposal.events, *events])
        stored = after.statements.get(self.side)
        stated = self._statements.about(after)
        if stated and stored and (stated.statement, stated.is_confirmed) == (stored.statement, stored.is_confirmed):
            stated = None
        if stated:
            after = after.with_statement(self.side, stated.statement, is_confirmed=stated.is_confirmed)
        return ProposalChange(before, self._with_amounts(after), events, stated, [*lapsed, *standing])

    def _with_amounts(self, proposal: Proposal) -> Proposal:
        """Return the record with the amounts of its accepted revision, which may not be stored yet."""
        accepted = proposal.last(Side.RECEIVER, *ACCEPTING_ACTIONS)
        if accepted and (row := proposal.revision_of(accepted).row) in self._unsaved:
            return replace(proposal, offered_amounts=self._unsaved[row].map_projects(funded_amounts)[row.uid])
        return with_offered_amounts(self._session, [proposal])[0]

    def _forgotten_events(self, proposal: Proposal) -> tuple[list[ProposalEvent], list[ProposalEvent]]:
        """Return the partner's forgotten events: those that no longer count, and those that stand."""
        if not lists_every_action(self._package):
            return [], []
        if self.side is Side.RECEIVER and is_forgotten_copy(proposal, self._package):
            return [], [proposal.acceptance] if proposal.acceptance and not proposal.is_removed else []
        entries = self._entries.get(proposal.uid, [])
        position = forgotten_position(proposal, entries) if self.side is Side.SENDER else None
        lapsed = lapsed_events(proposal, self.side, entries, is_latest=self.delivery.is_latest)
        return lapsed, [position] if position else []

    def _regained_events(self, proposal: Proposal) -> list[ProposalEvent]:
        entries = positions_to_regain(proposal, self._held_positions.get(proposal.uid, []))
        return [_event(self._rows[entry.key], Side.SENDER, entry) for entry in entries if entry.key in self._rows]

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
                self._add_offer(entry)

    def _add_held_revisions(self) -> None:
        """Add the province's own revisions that only the cluster still has."""
        for entry in self._package.held_offers:
            if entry.key not in self._rows:
                self._add_offer(entry)

    def _add_offer(self, entry: OfferEntry) -> None:
        row = self._add_revision(entry.key, read_file(entry.content.encode()))
        row.note = entry.note
        row.provinces = " ".join(sorted({row.province, *entry.provinces}))
        row.sent_by = row.province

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
        known = {event.reference for event in proposal.events if event.side == self.side}
        for entry in self._entries.get(proposal.uid, ()):
            row = self._rows.get(entry.key)
            if row is None and entry.act not in POSITION_ACTIONS:
                row = proposal.current.row if entry.act is ProposalAction.REPORT else self._successors.get(entry.key)
            if row is not None and entry.reference not in known:
                yield _event(row, self.side, entry)


def _by_uid(entries: Iterable[EventEntry]) -> dict[str, list[EventEntry]]:
    by_uid: dict[str, list[EventEntry]] = {}
    for entry in entries:
        by_uid.setdefault(entry.uid, []).append(entry)
    return by_uid


def _event(row: Offer, side: Side, entry: EventEntry) -> ProposalEvent:
    return new_event(
        row,
        side,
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
