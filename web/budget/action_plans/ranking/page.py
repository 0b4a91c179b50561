"""Prepares an action plan's ranked list of projects for its page, the projector and task pages.

The envelope is the budget that the unit can expect. A sealed edition is a submitted, read-only version of the plan.
Requests to ministries form a separate list.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import Final, NamedTuple

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.pagination import Page, offset_page
from saanphaen.web.core.permissions.partner_masking import mask_for_partner
from saanphaen.workflows.budget.action_plans.rules.checks import edition_checks
from saanphaen.workflows.budget.action_plans.rules.envelope import envelope_range
from saanphaen.workflows.budget.action_plans.rules.results import ProjectCheck
from saanphaen.workflows.budget.ledger.origins import LedgerEntry, ledger_entries
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.plans.content.annual.ranked_list import RankedList, RankedProject, ranked_list
from saanphaen.workflows.plans.content.annual.requests import basis_of, request_of, requested_by_activity
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.lead_offices import office_name, project_lead_offices
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.models import Document

_PAGE_SIZE: Final = 200  # A province's usual list fits on one page.


def ranking_page(ranking: RankedList, uid: str) -> Page:
    """Return the page that the project `uid` is on. If the list has no such project, return the requested page."""
    rank = next((row.rank for row in ranking.rows if row.uid == uid), None)
    values = None if rank is None else {"page": str((rank - 1) // _PAGE_SIZE + 1)}
    return offset_page("page", len(ranking.rows), size=_PAGE_SIZE, values=values)


class ThresholdLine(NamedTuple):
    """A line across the ranked list that marks an amount, below the last project that the amount covers."""

    label: str
    satang: int
    # The number of projects above the line.
    after: int


def threshold_lines(
    read: Reading, document: Document, content: Content, ranking: RankedList, sealed_edition: int | None = None
) -> dict[str, ThresholdLine]:
    """Return the known thresholds (`envelope`, `least` and `most`) in ascending order of amount."""
    basis = basis_of(content)
    if basis is None or not basis.envelope:
        return {}
    amounts = [("envelope", _("Provisional envelope") if basis.envelope_provisional else _("Envelope"), basis.envelope)]
    if advised := envelope_range(read.session, document, basis.envelope, edition=sealed_edition):
        amounts += [("least", _("Advised minimum"), advised.minimum), ("most", _("Advised maximum"), advised.maximum)]
    return {
        code: ThresholdLine(label, satang, ranking.count_within(satang))
        for code, label, satang in sorted(amounts, key=lambda threshold: threshold[2])
    }


class RankedListView:
    """A ranked list of the working copy, or of the sealed edition whose number is `sealed`."""

    def __init__(
        self, read: Reading, document: Document, content: Content, sealed: int | None, *, ministries: bool = False
    ) -> None:
        self._read = read
        self._content = content
        self.document = document
        self.sealed = sealed
        self.ministries = ministries
        self.ranking = ranked_list(content, ministries=ministries)
        self.lines = {} if ministries else threshold_lines(read, document, content, self.ranking, sealed)

    @property
    def has_ministry_requests(self) -> bool:
        """Whether any project asks a ministry for its money."""
        return any(request_of(project.body).ministry for project in self._content.every(Project))

    @cached_property
    def checks(self) -> Mapping[str, ProjectCheck]:
        """The results of the decision tables by project."""
        checks = edition_checks(self._read.session, self.document, self._content, edition=self.sealed)
        return mask_for_partner(self._read, self.document, dict(checks))

    @cached_property
    def ledger(self) -> Mapping[str, list[LedgerEntry]]:
        """The projects that the user may open in the budget year."""
        return ledger_entries(self._read.session, self.document, current_access(BudgetAccess), self._content)

    def office(self, row: RankedProject) -> str:
        """Return the names of the offices in charge."""
        return ", ".join(map(office_name, project_lead_offices(row.item.body, self._content.parts(row.uid, Activity))))

    def activities(self, row: RankedProject) -> list[tuple[str, str, int]]:
        """Return the ID, name and requested satang of each activity."""
        amounts = requested_by_activity(self._content, row.item)
        return [(uid, self._content.items[uid].body.name, satang) for uid, satang in amounts.items()]
