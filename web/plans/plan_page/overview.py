"""Prepares the overview on a plan's page: one edition, its book and its unnumbered letters.

The book is the whole plan as one document. An official letter gets its number after it is signed, so the page reminds
the planners of letters that still lack one.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator

from flask import url_for
from sqlalchemy.orm import Session

from saanphaen.web.core.composition import current_access
from saanphaen.web.core.text.years import reader_year
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.content.baselines.catalogue import catalogues_for
from saanphaen.workflows.plans.content.baselines.trends import build_trend_charts
from saanphaen.workflows.plans.content.overview import find_overview
from saanphaen.workflows.plans.documents.annual_editions import AnnualDocument
from saanphaen.workflows.plans.documents.forms import BookFormat
from saanphaen.workflows.plans.editions.generated_minutes import CommitteeMeeting, committee_meetings
from saanphaen.workflows.plans.editions.required_files import SIGN_INVITATION_STEP, SIGNING_STEP_IDS
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.wet_signatures import secretary_of
from saanphaen.workflows.plans.queries import PlanPage, StepView
from saanphaen.workflows.plans.queries.registers import EditionView, FileView
from saanphaen.workflows.plans.states import EditionState, FileRole, StepState


def find_file(edition: EditionView | None, role: FileRole) -> FileView | None:
    """Return an edition's first file of a kind."""
    return next((file for file in edition.files if file.role == role), None) if edition else None


def edition_values(
    session: Session, document: Document, edition: EditionView | None, *, with_trends: bool
) -> dict[str, object]:
    """Return the template values for the edition that the page shows."""
    content = find_file(edition, FileRole.CONTENT)
    overview = find_overview(session, content.id, content.sha256) if content else None
    indicators = [indicator for indicator, _target in overview.indicators] if overview and with_trends else []
    readable = filter(current_access(DataAccess).may_read, catalogues_for(document.unit))
    return {
        "shown_edition": edition,
        "content_file": content,
        "overview": overview,
        "trends": build_trend_charts(session, indicators, list(readable), reader_year),
    }


def committee_meeting_on(session: Session, document: Document, page: PlanPage, day: dt.date) -> CommitteeMeeting | None:
    """Return the meeting that has been called for a day and has an open task of the plan on its agenda."""
    task_ids = {step.task_id for step in page.waiting if secretary_of(document) in step.groups}
    meetings = committee_meetings(session, [document.id]) if task_ids else ()
    called = (meeting for meeting in meetings if meeting.is_called and meeting.day == day)
    return next((meeting for meeting in called if meeting.task_id in task_ids), None)


def unnumbered_letters(page: PlanPage) -> Iterator[StepView]:
    """Yield the signatures of the current invitation and the last submission if their letters have no number."""
    signed = {
        step.element_id: step
        for step in page.steps
        if not step.is_discarded
        if step.outcome == DecisionOutcome.SKIPPED
        or (step.state == StepState.DONE and step.outcome != DecisionOutcome.RETURN)
    }
    unnumbered_step_ids = [] if page.submission_number or page.announced_on else list(SIGNING_STEP_IDS)
    if any(round_.meeting_date and not (round_.letter_number or round_.held_on) for round_ in page.rounds[-1:]):
        unnumbered_step_ids.append(SIGN_INVITATION_STEP)
    for element_id in unnumbered_step_ids:
        step = signed.get(element_id)
        if step is not None and step.paper_id is None and step.outcome != DecisionOutcome.SKIPPED:
            yield step


def book_url(document: Document, edition: EditionView) -> str:
    """Return the URL of an edition's uploaded or generated book, or an empty string if it has none."""
    cycle, unit = document.plan_key.split("/", 1)
    if uploaded := find_file(edition, FileRole.PLAN):
        return url_for("plans.files.download", cycle=cycle, unit=unit, file_id=uploaded.id, show=1)
    content = find_file(edition, FileRole.CONTENT)
    if content is None:
        return ""
    # A draft's stored book may be out of date, and this page warns of that.
    if edition.state == EditionState.DRAFT:
        return url_for("documents.show", cycle=cycle, unit=unit, file_id=content.id)
    form = AnnualDocument.BOOK if document.is_action_plan else BookFormat.PDF
    return url_for("documents.download", cycle=cycle, unit=unit, file_id=content.id, form=form, show=1)
