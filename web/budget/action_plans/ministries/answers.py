"""The Ministries tab of an action plan: the projects that ministries are asked to fund, with their answers."""

from __future__ import annotations

from flask import Blueprint, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.budget.action_plans.ministries.forms import (
    ANSWERS,
    AnswerForm,
    FormResponse,
    require_position,
    submit_or_render,
)
from saanphaen.web.budget.action_plans.overview.page import visible_action_plan
from saanphaen.web.core.composition import Reading, current_or_new_reading, reading
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.organization.approvals.descriptions import CommandDescription, describes
from saanphaen.web.plans.working_copy import reads_working_copy
from saanphaen.workflows.budget.action_plans.ministries.answers import (
    ACCEPTED,
    RecordAnswer,
    answers_for_project,
    latest_answers,
    submitted_request,
)
from saanphaen.workflows.budget.action_plans.ministries.models import MinistryAnswer
from saanphaen.workflows.budget.action_plans.screening.submission import find_submission
from saanphaen.workflows.core.charts import Bar, BarChart
from saanphaen.workflows.core.money import format_baht, to_baht
from saanphaen.workflows.organization.approvals.queries import may_read
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.editions.lifecycle import includes_planner_group, planner_group_of

blueprint = Blueprint("ministry_answers", __name__, url_prefix="/action-plans/<int:document_id>/answers")
set_access_heading(blueprint, "plans")


@blueprint.get("")
@signed_in
@describe_route(_l("Requests to ministries"), expect.ACTION_PLAN_VIEWERS)
def page(document_id: int) -> str:
    """List the submitted requests. Before submission, the plan's own unit sees the draft's requests."""
    with reading() as read:
        document = visible_action_plan(read, document_id)
        actor = current_user.actor
        submission = find_submission(read.session, document)
        content = None
        if submission:
            content = submission.content
        elif reads_working_copy(read, document):
            content = get_working_content(read.session, document)
        rows = ranked_list(content, ministries=True).rows if content else ()
        answers = latest_answers(read.session, document)
        granted = sum(answers[row.uid].satang or 0 for row in rows if row.uid in answers)
        bars = (
            Bar(_("Requested"), to_baht(sum(row.satang for row in rows))),
            Bar(str(ANSWERS[ACCEPTED]), to_baht(granted), highlighted=True),
        )
        return render_template(
            "action_plans/ministries/answers.html",
            document=document,
            rows=rows,
            answers=answers,
            words=ANSWERS,
            pagination=offset_page("page", len(rows)),
            is_submitted=bool(submission),
            edition=submission.edition.number if submission else None,
            is_planner=includes_planner_group(actor.groups, document.level, document.unit),
            reads_letters=may_read(actor.groups, document.unit),
            totals=BarChart(_("Requests to ministries"), bars, unit=_("Baht"), heading=_("Budget")),
        )


@blueprint.route("/<uid>", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(
    _l("Record the ministry's answer"), expect.ACTION_PLAN_DRAFTERS, post=expect.ACTION_PLAN_DRAFTERS.checked
)
def record(document_id: int, uid: str) -> FormResponse:
    """Record an answer, which replaces the earlier ones."""
    with reading() as read:
        document = visible_action_plan(read, document_id)
        require_position(planner_group_of(document))
        row = submitted_request(read.session, document, uid)
        form = AnswerForm(read, document, row)
    about = [row.item.body.name, row.request.ministry, _("%(amount)s baht", amount=format_baht(row.satang))]
    heading = _("Record the ministry's answer")
    return submit_or_render(
        document_id, form, form.command, heading=heading, about=about, earlier=form.record, words=ANSWERS
    )


@blueprint.app_template_global()
def ministry_outcomes(unit: str, uid: str) -> list[tuple[str, MinistryAnswer]]:
    """Return the ministries' answers about a referred project, each with its label."""
    with current_or_new_reading() as read:
        return [(str(ANSWERS[answer.answer]), answer) for answer in answers_for_project(read.session, unit, uid)]


def _describe(_read: Reading, command: RecordAnswer) -> CommandDescription:
    facts = {
        _("Ministry's answer"): ANSWERS[command.answer],
        _("Supported (baht)"): format_baht(command.satang),
        _("Fiscal year"): command.fiscal_year,
        _("Reason"): command.reason,
        _("Letter number"): command.letter,
        _("Letter date"): long_date(command.dated),
    }
    result_url = url_for("ministry_answers.page", document_id=command.document_id)
    return CommandDescription([(name, str(value)) for name, value in facts.items() if value], "", result_url)


# Registers how the command is shown on the page of its approval request.
describes(RecordAnswer, _l("Ministry's answer"), _describe)
