"""Reads an annual action plan: its basis (the plan-level fields), and what each project requests.

Amounts are in satang (1/100 baht).
"""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.core.typed_values.funding_sources import Funder, funder_of
from saanphaen.workflows.plans.content.objects.annual_values import BASIS_UID, Evidence, Request
from saanphaen.workflows.plans.content.objects.kinds import Activity, AnnualBasis, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Money, Stage

_DEFAULT_REQUEST: Final = Request()


def basis_of(content: Content) -> AnnualBasis | None:
    """Return an action plan's basis, or None for a development plan."""
    item = content.items.get(BASIS_UID)
    return item.body if item and isinstance(item.body, AnnualBasis) else None


def request_of(project: Project) -> Request:
    """Return a project's request, with defaults if nobody has filled it in."""
    return project.request or _DEFAULT_REQUEST


def requested_funder(frame: PlanFrame, project: Project) -> Funder:
    """Return whose budget a project asks for: a ministry's if the request names one, or else the unit's own."""
    return funder_of("", frame.level, asks_ministry=bool(request_of(project).ministry))


def is_requested(frame: PlanFrame, project: Project, amount: Money) -> bool:
    """Return whether an amount is for the plan's fiscal year, and comes from the budget that the project asks for."""
    funder = funder_of(
        amount.source, frame.level, stored=amount.funder, asks_ministry=bool(request_of(project).ministry)
    )
    is_due = amount.stage is Stage.ASKED and amount.year == frame.fiscal_year
    return is_due and funder is requested_funder(frame, project)


def requested_by_activity(content: Content, project: Item[Project]) -> dict[str, int]:
    """Return the satang that each activity of a project requests."""
    return {
        activity.uid: sum(
            amount.satang for amount in activity.body.money if is_requested(content.frame, project.body, amount)
        )
        for activity in content.parts(project.uid, Activity)
    }


def requested_amount(content: Content, project: Item[Project]) -> int:
    """Return the satang that a project requests. `content.map_projects(requested_amount)` caches it for all."""
    return sum(requested_by_activity(content, project).values())


def evidence_files(content: Content) -> dict[str, Evidence]:
    """Return the evidence that has a file, by the file's hash."""
    requests = (request_of(project.body) for project in content.every(Project))
    return {evidence.sha256: evidence for request in requests for evidence in request.evidence if evidence.sha256}
