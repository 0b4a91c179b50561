"""Describes the values and progress that another system submitted, for the planner who confirms them."""

from __future__ import annotations

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.monitoring.reports.labels import MILESTONES, TEXTS
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.briefing import Concern, Severity
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.periods import period_label
from saanphaen.web.data.labels import area_label, number_text, series_label, status_label, with_unit
from saanphaen.web.organization.approvals.descriptions import CommandDescription, describes
from saanphaen.workflows.administration.exchange.data_values import SubmitValues
from saanphaen.workflows.administration.exchange.progress_reports import ProgressEntry, SubmitProgress
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus, reported_statuses
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.data.models import Measure, Series
from saanphaen.workflows.data.observations import ObservationChange, RecordingOutcome


def describe_submissions() -> None:
    """Register the descriptions. They are needed even after the API has been turned off."""
    describes(SubmitValues, _l("Values from another system"), _describe_values)
    describes(SubmitProgress, _l("Progress from another system"), _describe_progress)


def _describe_values(read: Reading, command: SubmitValues) -> CommandDescription:
    session = read.session
    facts = []
    warnings = []
    try:
        changes = dict(enumerate(command.preview(read).items))
    except DomainError:  # A measure has changed since. The page must still open, so that the planner can refuse.
        changes = {}
    for index, entry in enumerate(command.entries):
        measure = session.get_one(Measure, entry.measure_id)
        area = (
            series_label(session.get_one(Series, entry.series_id)) if entry.series_id else area_label(measure.catalogue)
        )
        label = f"{measure.name} · {area} · {period_label(entry.period, entry.period_kind(session))}"
        lines = [f"{with_unit(entry.number, measure.unit)} · {status_label(entry.status)}"]
        if change := changes.get(index):
            if change.before is not None:
                lines.append(_("The catalogue now has %(number)s.", number=number_text(change.before)))
            warnings += [Concern(Severity.WARNING, f"{label}: {text}") for text in _warnings(change)]
        facts.append((label, "\n".join(lines)))
    url = url_for("data.measure", measure_id=command.entries[0].measure_id)
    effect = _("The values will be added to the catalogue in your name.")
    labels = [label for label, _text in facts]
    return CommandDescription([(_("Source"), command.source), *facts], effect, url, warnings=warnings, entries=labels)


def _warnings(change: ObservationChange) -> list[str]:
    warnings = []
    if change.jump_from is not None:
        warnings.append(_("This differs more than tenfold from %(number)s.", number=number_text(change.jump_from)))
    if change.outcome is RecordingOutcome.REVISED and change.before not in {None, change.observation.number}:
        warnings.append(_("This replaces the catalogue's number %(number)s.", number=number_text(change.before)))
    if change.outcome is RecordingOutcome.DISAGREES:
        warnings.append(_("Another source's number stays in use until someone chooses between them."))
    return warnings


def _describe_progress(read: Reading, command: SubmitProgress) -> CommandDescription:
    facts = []
    statuses = reported_statuses(read.session, [command.year_id], day_of(read.now))
    for entry in command.entries:
        lines = [_stage(entry)]
        if entry.expected_end:
            label = _("Expected or actual end")
            lines.append(f"{label}: {short_date(entry.expected_end)}")
        lines += [f"{TEXTS[name]}: {text or '–'}" for name in TEXTS if (text := getattr(entry, name)) is not None]
        if (status := statuses.get(entry.project_id)) and (stage := _stage(status)):
            lines.append(_("Currently recorded: %(stage)s, as of %(date)s", stage=stage, date=short_date(status.as_of)))
        facts.append((read.session.get_one(YearProject, entry.project_id).name, "\n".join(lines)))
    url = url_for("progress.index", year_id=command.year_id)
    effect = _("The progress will be recorded in your name.")
    labels = [label for label, _text in facts]
    return CommandDescription([(_("Date"), short_date(command.as_of)), *facts], effect, url, entries=labels)


def _stage(progress: ProgressEntry | ReportedStatus) -> str:
    parts = (
        str(MILESTONES.get(progress.milestone or "", "")),
        "" if progress.percent is None else f"{progress.percent}%",
    )
    return " · ".join(filter(None, parts))
