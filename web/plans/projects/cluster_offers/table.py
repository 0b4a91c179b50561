"""Builds the table of proposals and the record of one, for either side."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from flask_babel import get_locale
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.plans.working_copy import Workspace
from saanphaen.workflows.organization.units import unit_names
from saanphaen.workflows.plans.content.models import ProposalEvent
from saanphaen.workflows.plans.content.objects.kinds import Issue
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.offers.answering import joint_outcomes
from saanphaen.workflows.plans.content.offers.events import ProposalAction, Side
from saanphaen.workflows.plans.content.offers.funding import PlanRequests
from saanphaen.workflows.plans.content.offers.issues import issues_by_proposal
from saanphaen.workflows.plans.content.offers.partner_events import forgotten_events
from saanphaen.workflows.plans.content.offers.queries import OfferWithState, indexed_projects
from saanphaen.workflows.plans.content.offers.record import Funding, Position, Proposal
from saanphaen.workflows.plans.content.projects.budget_totals import count_omitted_from_budget, project_budget
from saanphaen.workflows.plans.content.storage.sealing import intact_files
from saanphaen.workflows.plans.data_requests.inputs import is_signed

ROWS_PER_PAGE: Final = 150
GROUP_LABELS: Final = {
    "disagreement": _l("Disagreements"),
    "waiting": _l("Awaiting a decision"),
    "returned": _l("Returned for revision"),
    "explained": _l("Explained, but not settled"),
    "unconfirmed": _l("Not confirmed by the other side"),
    "settled": _l("Settled proposals"),
}


class TableQuery(Query):
    """The filters of the table."""

    name = Code()
    sender = Code()
    group = Code()
    issue = Code()  # an issue's uid, or "none"

    def matches(self, sender: str, name: str) -> bool:
        """Return whether a project passes the filters for its sender and its name."""
        return self.sender in ("", sender) and all(word in name.casefold() for word in self.name.casefold().split())


@dataclass(frozen=True, slots=True)
class Budget:
    """A revision's money, and the number of its amounts that could not be read."""

    satang: int = 0
    unread: int = 0


def table_context(
    read: Reading, workspace: Workspace, proposals: Sequence[Proposal], side: Side, unlisted_uids: Collection[str] = ()
) -> dict[str, Any]:
    """Return a page of proposals in their groups, with the totals of all that match the filters.

    The proposals with `unlisted_uids` count in the totals, but get no row.
    """
    query = TableQuery()
    groups = {proposal: _group_of(proposal, side) for proposal in proposals}
    matching = [
        proposal
        for group in GROUP_LABELS
        for proposal in sorted(proposals, key=lambda proposal: proposal.sender)
        if groups[proposal] == group and query.group in ("", group) and query.matches(proposal.sender, proposal.name)
    ]
    if query.issue:
        issues = issues_by_proposal(read.session, workspace.content, matching)
        matching = [proposal for proposal in matching if query.issue in (issues[proposal] or {"none"})]
    listed = [proposal for proposal in matching if proposal.uid not in unlisted_uids]
    page = offset_page("offers" if side is Side.SENDER else "page", len(listed), size=ROWS_PER_PAGE)
    shown = page.slice(listed)
    indexed = indexed_projects(read.session, [proposal.current for proposal in proposals])
    budgets = {sha256: Budget(project.satang) for sha256, project in indexed.items() if project.satang}
    unindexed = [proposal.current for proposal in matching if proposal.current.row.sha256 not in budgets]
    budgets |= _read_budgets(read, [*unindexed, *(revision for proposal in shown for revision in proposal.revisions)])
    names = _unit_names(read, proposals)
    requests = _own_requests(read, workspace)
    standing = [proposal for proposal in matching if proposal.position is not Position.WITHDRAWN]
    rows_by_group: dict[str, list[Proposal]] = {}
    for proposal in shown:
        rows_by_group.setdefault(groups[proposal], []).append(proposal)
    may_answer = side is Side.RECEIVER and workspace.may_write
    outcomes = {proposal: joint_outcomes(proposal) for proposal in shown if may_answer}
    return {
        "side": side,
        "may_answer": may_answer,
        "tickable": {proposal for proposal, codes in outcomes.items() if codes},
        "joint_outcomes": {code for codes in outcomes.values() for code in codes},
        "filters": query,
        "issues": {issue.uid: issue.body.name for issue in workspace.content.every(Issue)},
        "rows": shown,
        "row_page": page,
        "rows_by_group": rows_by_group,
        "group_labels": GROUP_LABELS,
        "group_counts": Counter(groups[proposal] for proposal in listed),
        "proposal_count": len(proposals),
        "indexed": indexed,
        "amounts": budgets,
        "unit_titles": names,
        "senders": sorted(
            {(proposal.sender, names[proposal.sender]) for proposal in proposals}, key=lambda pair: pair[1]
        ),
        "total": sum(budgets[proposal.current.row.sha256].satang for proposal in standing),
        "total_in_plan": sum(requests.satang(proposal, side) for proposal in matching),
    }


def record_context(read: Reading, proposal: Proposal, side: Side) -> dict[str, Any]:
    """Return one proposal's positions, funding and history."""
    return {
        "side": side,
        "amounts": _read_budgets(read, proposal.revisions),
        "unit_titles": _unit_names(read, [proposal]),
        "record": _record(read, proposal, side),
    }


def _group_of(proposal: Proposal, side: Side) -> str:
    if proposal.open_disagreements(side):
        return "disagreement"
    if proposal.open_return:
        return "returned"
    if proposal.awaits_answer or proposal.funding is Funding.AWAITING_CLUSTER:
        return "waiting"
    if proposal.disagreements:
        return "explained"
    return "settled" if proposal.is_settled else "unconfirmed"


def _own_requests(read: Reading, workspace: Workspace) -> PlanRequests:
    if workspace.content.items and is_signed(workspace.document):
        return PlanRequests.of(read.session, workspace.document)
    return PlanRequests(workspace.content)


def _record(read: Reading, proposal: Proposal, side: Side) -> dict[str, Any]:
    """Only the people of the reader's own side are named."""
    authors = {event.author for event in proposal.events_of(side) if event.author}
    forgotten = () if proposal.is_from_office else forgotten_events(read.session, proposal)
    return {
        "proposal": proposal,
        "sides": list(Side),
        "history": sorted([*_history(proposal), *forgotten], key=lambda event: event.id),
        "authors": directory().names_of(read.session, authors),
    }


def _history(proposal: Proposal) -> list[ProposalEvent]:
    """Return the events as they became known, without the reports that only repeat the act or report before them."""
    shown = set()
    for side in Side:
        events = proposal.events_of(side)
        requested = ""
        for previous, event in zip([None, *events], events, strict=False):
            follows_action = previous is not None and previous.act != ProposalAction.REPORT and previous.at == event.at
            if event.act != ProposalAction.REPORT or not (follows_action or event.target == requested):
                shown.add(event)
            requested = event.target if event.act == ProposalAction.REPORT else requested
    return [event for event in proposal.events if event in shown]


def _unit_names(read: Reading, proposals: Collection[Proposal]) -> Mapping[str, str]:
    codes = {proposal.unit_of(side) for proposal in proposals for side in Side}
    is_english = str(get_locale()) == "en"
    return {code: code for code in codes} | {
        code: names.name_en if is_english and names.name_en else names.name_th
        for code, names in unit_names(read.session, codes).items()
    }


def _read_budgets(read: Reading, revisions: Sequence[OfferWithState]) -> dict[str, Budget]:
    """Read the money of revisions from their sealed files, by hash. A damaged file counts as an unreadable amount."""
    uids = {revision.row.sha256: revision.row.uid for revision in revisions}
    budgets = dict.fromkeys(uids, Budget(unread=1))
    for sha256, body in intact_files(read.session, list(uids)) if uids else ():
        content = read_file(body.encode())
        budgets[sha256] = Budget(
            project_budget(content, uids[sha256]), count_omitted_from_budget(content, uids[sha256])
        )
    return budgets
