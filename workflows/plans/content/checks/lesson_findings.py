"""Reports the lessons from evaluations that a draft plan has neither used nor declined."""

from __future__ import annotations

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.checks.finding_types import ContentFinding, Gap
from saanphaen.workflows.plans.content.new_plan.previous_results import open_lessons, results_chapter
from saanphaen.workflows.plans.content.objects.tree import Content


def lesson_findings(session: Session, content: Content) -> list[ContentFinding]:
    """Return one finding with the number of open lessons.

    The finding omits the lessons' texts, because dismissing it stores its text in the submitted plan.
    """
    if not content.items or not (count := open_lessons(session, content.frame.plan)):
        return []
    item = results_chapter(content) or next(iter(content.non_project_objects or content.items.values()))
    return [ContentFinding(Gap.LESSONS_UNANSWERED, item.uid, text=str(count))]
