"""Reads the reports that earlier releases wrote instead of statements."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Protocol

from saanphaen.workflows.plans.content.models import ProposalEvent
from saanphaen.workflows.plans.content.offers.events import ProposalAction, Requested, Scope, Share, Side, basis_of
from saanphaen.workflows.plans.content.offers.statements import Statement


class _ProposalFacts(Protocol):
    """What this module reads from a `Proposal`."""

    @property
    def acceptance(self) -> ProposalEvent | None: ...
    @property
    def is_from_office(self) -> bool: ...
    @property
    def latest_actions(self) -> Sequence[ProposalEvent | None]: ...
    def events_of(self, side: Side) -> Sequence[ProposalEvent]: ...
    def last(self, side: Side, *actions: ProposalAction) -> ProposalEvent | None: ...
    def requested_by(self, side: Side) -> Requested | None: ...


def reported_statement(proposal: _ProposalFacts, side: Side) -> Statement | None:
    """Return what a side's events imply without a statement. The reports of earlier releases tell no amounts."""
    acceptance = proposal.acceptance
    if (report := proposal.last(side, ProposalAction.REPORT)) is None:
        has_no_project = proposal.is_from_office if side is Side.SENDER else acceptance is None
        return Statement(Requested.ABSENT, {}) if has_no_project else None
    requested = Requested(report.target)
    is_bare_merge = acceptance is not None and acceptance.scope == Scope.WITHOUT_PARTS and not proposal.is_from_office
    if side is Side.RECEIVER and is_bare_merge and requested is Requested.OWN:
        requested = Requested.NOTHING  # The report counted the money of the project that absorbed the offer.
    share = report.target_name
    if share and not (acceptance and report.basis == basis_of(acceptance)):
        share = Share.SAME if side is Side.SENDER else ""
    return Statement(requested, share=str(share))


def new_reports(proposal: _ProposalFacts, side: Side) -> list[ProposalEvent]:
    """Return a side's reports, without those that only add a share to a report of release 1.0.0."""
    reports = [event for event in proposal.events_of(side) if event.act == ProposalAction.REPORT]
    return [
        report
        for previous, report in zip([None, *reports], reports, strict=False)
        if previous is None
        or (previous.target, previous.target_name, report.target_name) != (report.target, "", Share.SAME)
    ]


def reported_basis(proposal: _ProposalFacts) -> str:
    """Return the `basis` as earlier releases computed it from their reports."""
    return basis_of(*proposal.latest_actions, *(report for side in Side for report in new_reports(proposal, side)[-1:]))


def confirms_report(proposal: _ProposalFacts, side: Side, known: ProposalEvent | None) -> bool:
    """Return whether a side's request is unchanged since a report. Its first report is not a change."""
    reports = new_reports(proposal, side)
    if known is None:
        return len(reports) <= 1
    if known in reports:
        return known is reports[-1]
    later = {report.target for report in reports if report.at > known.at}
    return {*later, proposal.requested_by(side)} == {known.target}
