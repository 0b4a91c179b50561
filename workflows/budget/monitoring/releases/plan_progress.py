"""Finds the published progress of a public plan's projects.

A budget year is released when a planner publishes a snapshot of it. This module reads only those snapshots, and never
the ledger's current state.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.origins import match_projects
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus
from saanphaen.workflows.budget.monitoring.releases import snapshot
from saanphaen.workflows.budget.monitoring.releases.queries import find_published_year, released_years
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.models import Document


@dataclass(slots=True)
class ReleasedProgress:
    """A planned project in the released years that list it. Years are in the Buddhist era."""

    planned_years: list[int]
    years: dict[int, snapshot.ReleasedProject] = field(default_factory=dict)

    @property
    def is_finished(self) -> bool:
        """Whether the project's latest year is finished, no year is running, and no later year is planned."""
        last = self.years.get(max([*self.years, *self.planned_years]))
        is_running = any(project.status.is_running for project in self.years.values())
        return last is not None and last.status == ProjectStatus.FINISHED and not is_running


def released_progress(session: Session, document: Document, content: Content) -> dict[str, ReleasedProgress]:
    """Return the progress within a plan's years, by the uid that a project has in the plan."""
    frame = content.frame
    years = [frame.fiscal_year] if document.is_action_plan else range(frame.first_year, frame.last_year + 1)
    names = {project.uid: project.body.name for project in content.every(Project)}
    progress: dict[str, ReleasedProgress] = {}
    for year in sorted(set(map(to_buddhist_year, years)) & set(released_years(session, document.unit))):
        release = find_published_year(session, document.unit, year)
        projects = release.snapshot.projects if release else ()
        uids = match_projects({project.uid: project.name for project in projects}, names)
        for project in projects:
            if uid := uids.get(project.uid):
                planned_years = [to_buddhist_year(planned) for planned, satang in content.money(uid).items() if satang]
                progress.setdefault(uid, ReleasedProgress(planned_years)).years[year] = project
    return progress
