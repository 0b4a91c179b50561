"""Adds site visits to a project's history, and the checks after its completion to its details."""

from __future__ import annotations

from collections.abc import Sequence

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select
from sqlalchemy.orm import joinedload

from saanphaen.web.budget.layout import YearFrame
from saanphaen.web.budget.monitoring.visits.labels import VERDICTS
from saanphaen.web.budget.project_sections import HistoryEntry, ProjectLink, ProjectSection, Thumbnail
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.withdrawals.notes import ShownNote, shown_notes
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.monitoring.visits.checks import checks_from_visits
from saanphaen.workflows.budget.monitoring.visits.commands import Site
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.core.calendar import day_of


def load_project_section(read: Reading, frame: YearFrame, project: YearProject) -> ProjectSection:
    """Return a project's visits and checks."""
    query = select(Visit).filter_by(project_id=project.id).options(joinedload(Visit.photos))
    visits = read.session.scalars(query.order_by(Visit.id)).unique().all()
    in_force = [visit for visit in visits if not visit.withdrawn]
    notes = shown_notes("visit", [visit.id for visit in visits if visit.withdrawn])
    history = [_entry(frame, visit) for visit in in_force if visit.photos or not visit.is_from_report]
    history += [_withdrawn_entry(visit, notes[visit.id]) for visit in visits if visit.id in notes]
    actions = []
    if Site(frame.year, project, frame.access).may_edit():
        url = url_for("visits.new", year_id=frame.year.id, project_id=project.id)
        actions.append(ProjectLink(_("Record a site visit"), url))
    checks = checks_from_visits(project, frame.progress(read).get(project.id), in_force[::-1])
    return ProjectSection(history, actions, {"checks": checks, "today": day_of(read.now)})


def _entry(frame: YearFrame, visit: Visit) -> HistoryEntry:
    finding = " · ".join(filter(None, (str(VERDICTS.get(visit.verdict, "")), visit.finding)))
    status = None
    if visit.follow_up:
        is_done = visit.follow_up_result is not None
        status = (_("Follow-up done"), "done") if is_done else (_("Follow-up not done"), "due")
    thumbnails = [
        Thumbnail(
            url_for("visits.photo", year_id=frame.year.id, visit_id=visit.id, site_photo_id=photo.id, small=1),
            photo.caption or _("Photograph %(number)s", number=number),
        )
        for number, photo in enumerate(visit.photos, 1)
    ]
    return HistoryEntry(
        "visit",
        visit.visited_on,
        _("Photographs") if visit.is_from_report else _("Site visit"),
        _("Sent with a progress report") if visit.is_from_report else visit.visitors,
        url_for("visits.show", year_id=frame.year.id, visit_id=visit.id),
        lines=[("", finding)] if finding else [],
        status=status,
        thumbnails=thumbnails,
    )


def _withdrawn_entry(visit: Visit, notes: Sequence[ShownNote]) -> HistoryEntry:
    return HistoryEntry("visit", visit.visited_on, _("Site visit"), is_withdrawn=True, withdrawal_notes=notes)
