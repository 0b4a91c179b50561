"""Reads the edition of an action plan that was submitted last."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.action_plans.screening.errors import NotSubmitted
from saanphaen.workflows.plans.access.edition_access import EditionAccessStage, PlanMilestones
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.annual.requests import requested_by_activity
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.sealing import editions_with_content, read_content_bytes
from saanphaen.workflows.plans.models import Document, Edition


class RequestedActivity(NamedTuple):
    """An activity that requests money."""

    uid: str
    name: str
    satang: int
    # The project's name.
    project: str

    @property
    def label(self) -> str:
        """The names of the project and the activity, without repetition."""
        return " · ".join(dict.fromkeys(filter(None, (self.project, self.name))))


class RequestedProject(NamedTuple):
    """A project of the ranked list. The administration budget has no rank."""

    uid: str
    rank: int | None
    name: str
    satang: int
    activities: Sequence[RequestedActivity]


@dataclass(frozen=True)
class SubmittedActionPlan:
    """A submitted edition with its content."""

    edition: Edition
    content: Content

    @cached_property
    def projects(self) -> list[RequestedProject]:
        """The projects that request money from the unit's own budget, in rank order."""
        ranked = ranked_list(self.content)
        projects = []
        for row in (*ranked.rows, *ranked.administration):
            name = row.item.body.name
            activities = [
                RequestedActivity(uid, self.content.items[uid].body.name, satang, name)
                for uid, satang in requested_by_activity(self.content, row.item).items()
                if satang
            ]
            if activities:
                projects.append(RequestedProject(row.uid, row.rank, name, row.satang, activities))
        return projects

    @cached_property
    def activities(self) -> dict[str, RequestedActivity]:
        """The activities of all `projects`, by uid."""
        return {activity.uid: activity for project in self.projects for activity in project.activities}


def find_submission(session: Session, document: Document) -> SubmittedActionPlan | None:
    """Return the last submission of an action plan, if there is one."""
    milestones = PlanMilestones(None, document.submitted_at)
    for edition, file in reversed(editions_with_content(session, document) if document.is_action_plan else []):
        if milestones.stage_of(edition) is EditionAccessStage.SUBMITTED:
            return SubmittedActionPlan(edition, content_from_file(read_content_bytes(session, file)))
    return None


def get_submission(session: Session, document: Document, number: int | None = None) -> SubmittedActionPlan:
    """Return the last submission. Raise `NotSubmitted` if there is none, or if it is not the given edition."""
    submission = find_submission(session, document)
    if submission is None or number not in (None, submission.edition.number):
        raise NotSubmitted
    return submission
