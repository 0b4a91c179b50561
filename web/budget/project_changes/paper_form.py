"""The form that records a resolution or a signed order from paper: the task's own form with a scan."""

from __future__ import annotations

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.error_pages.refusals import refusal_text
from saanphaen.web.core.task_forms import told
from saanphaen.web.core.task_panels.briefing import Concern, Severity
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.organization.approvals.descriptions import CommandDescription, describes
from saanphaen.web.plans.paper_records import task_letter_form
from saanphaen.workflows.budget.project_changes.decisions import CHANGE
from saanphaen.workflows.budget.project_changes.obstacles import why_not_move_money
from saanphaen.workflows.budget.project_changes.paper_resolution import RecordChangeDecision, RecordSignedOrder
from saanphaen.workflows.budget.project_changes.values import ChangeState
from saanphaen.workflows.core.money import format_baht


def paper_record_form(read: Reading, task: Task, kind: type[RecordChangeDecision]) -> task_letter_form.TaskLetterForm:
    """Return the form for a task that decides on a project change."""
    return task_letter_form.TaskLetterForm(read, task, kind)


def _describe(read: Reading, command: RecordChangeDecision) -> CommandDescription:
    """Describe the recorded resolution, with the form's labelled answers, to the person who must confirm it."""
    task = read.tasks.get(command.task_id)
    change = CHANGE.record_of_task(read.session, task)
    assert change is not None
    answered = task_letter_form.task_form(read, task, RecordChangeDecision).answered(command.variables)
    projects = "\n".join(difference.after.brief.name for difference in change.proposal.projects)
    moved = [(_("Amount moved (baht)"), format_baht(change.proposal.moved))] if change.proposal.moved else []
    is_pending = change.state == ChangeState.PENDING
    obstacle = why_not_move_money(read.session, change, command.letter.dated) if is_pending else None
    effect = _("When you confirm, the task is completed from this letter.")
    if command.is_order_signed:
        effect = _("When you confirm, this step is recorded although the money is not available. The shortfall stays.")
    return CommandDescription(
        [(_("Task"), translated(task.name)), (_("Project name"), projects), *moved, *told(answered, recorded=True)],
        effect,
        result_url=url_for("project_changes.show", change_id=change.id),
        form_url=url_for("project_changes.record", change_id=change.id, signed=1 if command.is_order_signed else None),
        warnings=[Concern(Severity.WARNING, refusal_text(obstacle), "", "money-obstacle")] if obstacle else (),
    )


describes(RecordChangeDecision, _l("A resolution on a project change"), _describe)
describes(RecordSignedOrder, _l("A transfer order that is already signed"), _describe)
