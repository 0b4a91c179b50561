"""Reads a partner's statement from its latest file, and decides whether that file confirms each project.

A file confirms a project if it states the amounts, and if they rest on the partner's last act in this plan's record.
It need not acknowledge this plan's own last file, so an agreement takes no further file.
"""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.offers.earlier_reports import reported_statement
from saanphaen.workflows.plans.content.offers.events import Requested, Side
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.content.offers.recording import record_statement
from saanphaen.workflows.plans.content.offers.statements import Stated, Statement
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.exchange.entries import last_act, partner_side, shared_proposals
from saanphaen.workflows.plans.paper_records.exchange.forgotten import is_forgotten_copy
from saanphaen.workflows.plans.paper_records.exchange.package import ExchangePackage
from saanphaen.workflows.plans.paper_records.exchange.queries import latest_stating_file, received_package

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_NO_PROJECT: Final = Statement(Requested.ABSENT, {})


class PartnerStatements:
    """What a partner states once a file is imported. An import of another kind that was issued later still counts."""

    def __init__(self, session: Session, plan: Document, package: ExchangePackage) -> None:
        self._package = package
        self._side = partner_side(plan)
        imported = latest_stating_file(session, plan, package.sender)
        is_overtaken = imported is not None and (imported.issued_at, imported.serial) > package.order
        self._latest = received_package(session, imported) if imported and is_overtaken else package
        self._entries = {entry.uid: entry for entry in self._latest.statement}

    def about(self, proposal: Proposal) -> Stated | None:
        """Return the statement to store for a record that has the file's events, or None to store none."""
        if not self._latest.states_amounts:
            return self._from_older_version(proposal)
        if entry := self._entries.get(proposal.uid):
            return Stated(entry.statement, is_confirmed=entry.last_act == last_act(proposal, self._side))
        if self._side is Side.RECEIVER and is_forgotten_copy(proposal, self._latest):
            return Stated(_NO_PROJECT)
        earlier = proposal.statement_of(self._side)
        return Stated(earlier, is_confirmed=False) if earlier else None

    def _from_older_version(self, proposal: Proposal) -> Stated | None:
        """Without a stored statement, the events say all that versions 1 and 2 can, which is no amounts."""
        has_sent_events = any(event.reference for event in proposal.events_of(self._side))
        if self._side is Side.SENDER and not has_sent_events and self._edition_requests:
            return Stated(self._edition_requests.statement(proposal, self._side), is_confirmed=False)
        if (stored := proposal.statements.get(self._side)) is None:
            return None
        has_reports = has_sent_events if self._side is Side.SENDER else bool(self._package.answers)
        reported = reported_statement(proposal, self._side) if has_reports else None
        return Stated(reported) if reported else Stated(stored.statement, is_confirmed=False)

    @cached_property
    def _edition_requests(self) -> PlanRequests | None:
        if (edition := self._package.edition) is None:
            return None
        return PlanRequests(content_from_file(edition.content.encode()), edition.number if edition.signer else None)


def await_confirmation(uow: UnitOfWork, province: Document, cluster: str) -> None:
    """Leave the offers that a province has put into a file unconfirmed, until the cluster says what it requests."""
    for proposal in shared_proposals(uow.session, province, cluster):
        if Side.RECEIVER not in proposal.statements and not proposal.events_of(Side.RECEIVER):
            record_statement(uow, proposal, Side.RECEIVER, _NO_PROJECT, is_confirmed=False)
