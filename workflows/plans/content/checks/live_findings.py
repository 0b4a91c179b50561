"""Finds live blocks that a submitted (sealed) edition would not show as the editor does.

A live block is a chart or table that is generated from the plan or from a measure in the statistics catalogue. The
editor shows a measure's current values, but an edition shows only those that were released to the public.
"""

from __future__ import annotations

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.richtext.blocks import Live
from saanphaen.workflows.plans.content.checks.finding_types import ContentFinding, Gap
from saanphaen.workflows.plans.content.live.building import UNAVAILABLE, period_text
from saanphaen.workflows.plans.content.live.datasets import CitedMeasure, cited_measures
from saanphaen.workflows.plans.content.live.plan_blocks import PLAN_QUERIES, has_lost_issue
from saanphaen.workflows.plans.content.live.resolving import queried_measure_id, released_result
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content


def live_findings(session: Session, content: Content, *, sealed: bool = False) -> list[ContentFinding]:
    """Return one finding for each chapter and measure. A sealed edition has only those that its writers explained."""
    chapters = content.every(Section)
    if sealed:
        answers = (
            (item.uid, answer) for item in chapters for answer in item.body.answers if answer.code == Gap.LIVE_BEHIND
        )
        return [ContentFinding(Gap.LIVE_BEHIND, uid, answer.field, answer.about) for uid, answer in answers]
    queries = [(item.uid, block.live) for item in chapters for block in item.body.blocks if block.live]
    cited = cited_measures(session, content.frame.unit, {queried_measure_id(live) for _uid, live in queries})
    findings = []
    for uid, live in queries:
        cited_measure = cited.get(queried_measure_id(live))
        if gap := live_gap(session, content, live, cited_measure):
            findings.append(
                ContentFinding(gap, uid, "blocks", _describe_measure(gap, cited_measure) if cited_measure else "")
            )
    return list(dict.fromkeys(findings))


def live_gap(session: Session, content: Content, live: Live, cited: CitedMeasure | None) -> Gap | None:
    """Return the kind of finding for one live query, or None if the query has no problem."""
    if live.query in PLAN_QUERIES:
        return Gap.LIVE_BROKEN if has_lost_issue(content, live) else None
    if cited is None:
        return Gap.LIVE_BROKEN
    if released_result(session, content.frame.unit, live, cited) is UNAVAILABLE:
        return Gap.LIVE_BROKEN if cited.is_current or cited.measure.archived_at else Gap.LIVE_UNRELEASED
    return None if cited.is_current else Gap.LIVE_BEHIND


def _describe_measure(gap: Gap, cited: CitedMeasure) -> str:
    """Name the measure. The time of its last change makes a dismissed finding return after the next change."""
    if gap is not Gap.LIVE_BEHIND or cited.release is None:
        return cited.measure.name
    changed = cited.measure.updated_at.astimezone(BANGKOK)
    return f"{cited.release.title} ({period_text(changed.date().isoformat())} {changed:%H:%M})"
