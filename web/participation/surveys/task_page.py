"""Fills in the plan's survey task from the unit's current surveys, and attaches their report."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

import structlog
from flask import flash
from flask_babel import gettext as _
from werkzeug.exceptions import HTTPException

from saanphaen.engine import EngineError, Task
from saanphaen.web.core.composition import Reading, composition, current_access, reading, transact
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.participation.surveys.score_panel import score_slots
from saanphaen.web.plans.documents.printed_downloads import REPORT, keep_hash
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.kinds import KIND_OF_TYPE, PDF
from saanphaen.workflows.core.form_values import mapping, number, text
from saanphaen.workflows.participation.documents.surveys import results_report, summary_report
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.plan_input import answered_results, task_answers
from saanphaen.workflows.participation.surveys.queries import current_surveys, held_batches
from saanphaen.workflows.plans.commands import attach_file
from saanphaen.workflows.plans.documents.reports.model import PrintableReport
from saanphaen.workflows.plans.editions.lifecycle import find_document, get_document
from saanphaen.workflows.plans.editions.submission_package import plan_level_files
from saanphaen.workflows.plans.states import FileRole
from saanphaen.workflows.processes.tasks.answers import MAX_COMPLETIONS_READ

log = structlog.get_logger(__name__)
_STEP: Final = ("provincial-plan", "survey")
_REPORT_FILE_NAME: Final = "รายงานผลการสำรวจจากระบบ.pdf"


def install_panels(panels: Panels) -> None:
    """Register the task's links, proposed answers and report, and the panel of the task about scores."""
    panels.contribute(_slots, order=10, details=[])
    panels.contribute(score_slots, order=10, details=[])
    panels.add_live_variables(*_STEP, _proposed_answers)
    panels.add_follow_up(*_STEP, _attach_report)


def _readable_unit(task: Task) -> str:
    """Return the unit of an open survey task if the user may read its surveys, or else an empty string."""
    unit = (task.business_key or "").partition("/")[2]
    is_open = (task.process_id, task.element_id) == _STEP and not task.ended_at
    return unit if is_open and current_access(ParticipationAccess).may_read(unit) else ""


def _slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that links to the surveys and warns if their results can still change."""
    if not (unit := _readable_unit(task)):
        return None
    surveys = _surveys(read, task)
    context = {
        "unit": unit,
        "surveys": {survey.id: survey.title for survey in surveys},
        "may_change": any(survey.is_open(read.now) or held_batches(read.session, survey) for survey in surveys),
    }
    return Contribution("surveys/slots/survey.html", context)


def _surveys(read: Reading, task: Task) -> Sequence[Survey]:
    plan = find_document(read.session, task.business_key or "")
    return current_surveys(read.session, plan, read.now) if plan else ()


def _proposed_answers(read: Reading, task: Task) -> Mapping[str, object]:
    surveys = _surveys(read, task) if _readable_unit(task) else ()
    return task_answers(read.session, surveys) if surveys else {}


def _build_report(read: Reading, task: Task, plan_title: str) -> PrintableReport | None:
    """Return the report of the unit's surveys, or else of the task's answers. Without respondents there is none."""
    if surveys := _surveys(read, task):
        return results_report(plan_title, answered_results(read.session, surveys), day_of(read.now))
    completions = read.history.latest(task.instance_id, limit=MAX_COMPLETIONS_READ, kinds=("task_completed",))
    recorded = (entry.details.get("variables") for entry in completions if entry.element_id == task.element_id)
    answers = mapping(next(recorded, None))
    if not (respondents := number(answers, "respondents")):
        return None
    return summary_report(plan_title, respondents, text(answers, "summary"), day_of(read.now))


def _attach_report(task: Task) -> None:
    """Attach the results to the plan, unless the office has attached its own report."""
    from saanphaen.workflows.plans.documents.reports.printing import print_report

    key = task.business_key or ""
    with reading() as read:
        plan = get_document(read.session, key)
        if any(
            file.role == FileRole.SURVEY and file.name != _REPORT_FILE_NAME
            for file in plan_level_files(read.session, plan)
        ):
            return
        if (report := _build_report(read, task, plan.title)) is None:
            return
    try:
        with heavy_computation():
            pdf = print_report(report, "pdf")
        keep_hash(pdf, REPORT)
        stored = composition().files.put_generated(pdf, KIND_OF_TYPE[PDF])
        transact(
            lambda uow: attach_file(uow, key, stored, name=_REPORT_FILE_NAME, role=FileRole.SURVEY, to_edition=False)
        )
    except (DomainError, EngineError, HTTPException) as error:
        log.warning("survey_report_not_attached", task_id=task.id, code=error.code)
        flash(
            _("The survey report could not be attached. Download the survey's results and attach them to the plan."),
            # the warning style
            "due",
        )
