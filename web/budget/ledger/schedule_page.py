"""The page on which a planner links a project's years and sets its planned end."""

from __future__ import annotations

from flask import redirect, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.layout import load_writable_year
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Choice, EditForm, PlannedDay, Text
from saanphaen.web.core.text.years import format_year
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.permissions import readable_project
from saanphaen.workflows.budget.ledger.spans import Spans, load_spans
from saanphaen.workflows.budget.monitoring.schedule import (
    Schedule,
    lock_schedules,
    possible_predecessors,
    schedule_of,
    set_schedule,
    suggested_predecessor,
)
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH


class ScheduleForm(EditForm[Schedule]):
    """A project's earlier year, planned end and extension."""

    merges = False

    continues_id = Choice[int | None](_l("The same project in an earlier year"), required=False)
    planned_end = PlannedDay(
        _l("Planned end"),
        required=False,
        hint=_l("Only for work that spans years. Leave it empty for work that starts again every year."),
    )
    extended_end = PlannedDay(_l("End after the extension"), required=False)
    extension_letter = Text(_l("Number and date of the extension letter"), limit=300, required=False)
    reason = Text(_l("Reason, if you correct a date"), limit=MAX_REASON_LENGTH, required=False, stored=False)

    def __init__(self, read: Reading, spans: Spans, project: YearProject) -> None:
        suggested = suggested_predecessor(read.session, spans, project.id)
        super().__init__(schedule_of(spans, project.id), {"continues_id": suggested.id} if suggested else None)
        self._project = project
        if rows := possible_predecessors(spans, project.id):
            self.change(
                "continues_id", choices={row.id: f"{format_year(row.fiscal_year)} · {row.name}" for row in rows}
            )
        else:
            self.omit("continues_id")

    @override
    def lock(self, uow: UnitOfWork) -> Schedule:
        return schedule_of(lock_schedules(uow, self._project.year_id), self._project.id)

    def save(self, uow: UnitOfWork) -> bool:
        """Pass the entries to the command, and return whether anything changed."""
        entered = Schedule(self.continues_id, self.planned_end, self.extended_end, self.extension_letter)
        return set_schedule(uow, self._project.year_id, self._project.id, entered, self.reason)


@signed_in
@describe_route(_l("Years and planned end"), expect.UNIT_PLANNERS)
def schedule(year_id: int, project_id: int) -> ResponseReturnValue:
    """Show or save a project's schedule."""
    with reading() as read:
        frame = load_writable_year(read, year_id)
        project = readable_project(read.session, frame.year, project_id, frame.access)
        spans = load_spans(read.session, [year_id], all_links=True)
        form = ScheduleForm(read, spans, project)
    back = url_for(".project", year_id=year_id, project_id=project_id)
    if saved := form.submit(form.save):
        confirm_edit(saved.result, _("The project's details were saved."))
        return redirect(back, 303)
    return form.render("budget/schedule.html", project=project, span=spans.work.get(project_id), back=back)
