"""The Screening tab of an action plan, with its grid.

National screening rates each activity as Y1 (supported within the envelope, which is the expected budget), Y2 (in
reserve) or unsupported. Saving writes only the rows that the user has edited, so colleagues can work at the same time.
The revision is the number of results that had been entered when the page was loaded.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final, NamedTuple

from flask import Blueprint, abort, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import Task
from saanphaen.web.budget.action_plans.overview.page import visible_action_plan
from saanphaen.web.budget.action_plans.screening import labels
from saanphaen.web.budget.action_plans.screening.imports import ScreeningImporter, may_record, plan_to_screen
from saanphaen.web.budget.action_plans.screening.labels import PROBLEMS
from saanphaen.web.core.composition import Reading, directory, reading, transact
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.http.request_limits import takes_files, takes_long_form
from saanphaen.web.core.inputs import Action, Button, Parameter
from saanphaen.web.core.pagination import PAGE_SIZE, int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT
from saanphaen.web.imports import flow, pages
from saanphaen.workflows.budget.action_plans.screening.commands import SCREENERS, record_results, recording_position
from saanphaen.workflows.budget.action_plans.screening.errors import InvalidResults, ScreeningProblem, SourceMissing
from saanphaen.workflows.budget.action_plans.screening.imports import results_sheet
from saanphaen.workflows.budget.action_plans.screening.letters import recorded_letter
from saanphaen.workflows.budget.action_plans.screening.results import (
    NO_RESULT,
    OUTCOMES,
    UNSUPPORTED,
    Y1,
    ScreeningResult,
    edition_results,
    find_result_problem,
    result_for_full_request,
    reusable_results,
    screening_history,
    screening_revision,
    totals_by_outcome,
)
from saanphaen.workflows.budget.action_plans.screening.submission import (
    RequestedActivity,
    SubmittedActionPlan,
    find_submission,
    get_submission,
)
from saanphaen.workflows.core.charts import Bar, BarChart
from saanphaen.workflows.core.errors import NothingToChange
from saanphaen.workflows.core.files.kinds import XLSX
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.core.money import format_baht, to_baht
from saanphaen.workflows.core.personal_data.masking import PLAN_TEXT
from saanphaen.workflows.core.spreadsheets import as_workbook
from saanphaen.workflows.core.typed_values.numbers import parse_baht, parse_number
from saanphaen.workflows.imports.undo import UNDO_REASON
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.content.annual.requests import basis_of
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.models import Document

_CELL_BY_PROBLEM: Final = {
    ScreeningProblem.AMOUNT: "amount",
    ScreeningProblem.TOO_MUCH: "amount",
    ScreeningProblem.UNSUPPORTED_AMOUNT: "amount",
    ScreeningProblem.REASON: "reason",
}

blueprint = Blueprint("screening", __name__, url_prefix="/action-plans/<int:document_id>/screening")
set_access_heading(blueprint, "plans")
_PROJECTS_PER_PAGE: Final = 150
_MAX_REVISION: Final = 2**31


class GridAction(Action):
    """The edition and revision that the grid showed, and whether to reuse an earlier edition's results."""

    edition = Parameter(int)
    revision = Parameter(int, default=0)
    reuse = Button()


class ActivityInputs(NamedTuple):
    """The inputs of one activity. An empty amount means "as requested"."""

    outcome: str
    amount: str
    reason: str


def activity_inputs(activity: RequestedActivity, results: Mapping[str, ScreeningResult]) -> ActivityInputs:
    """Return the inputs for an activity's stored result."""
    result = results.get(activity.uid, NO_RESULT)
    return ActivityInputs(
        result.outcome, "" if result.satang in (0, activity.satang) else format_baht(result.satang), result.reason
    )


class GridForm:
    """A submitted grid. An activity's own row overrides its project's row, which overrides the range of ranks."""

    def __init__(
        self, submission: SubmittedActionPlan, displayed_results: Mapping[str, ScreeningResult], form: Mapping[str, str]
    ) -> None:
        self._form = form
        self._displayed_results = displayed_results
        self.edited: dict[str, ActivityInputs] = {}
        self.results: dict[str, ScreeningResult] = {}
        self.errors: dict[str, str] = {}
        """The error messages, by the name of their input."""
        ranks = self._ranks(max((project.rank or 0 for project in submission.projects), default=0))
        for project in submission.projects:
            for activity in project.activities:
                in_range = (project.rank or 0) in ranks and ("replace" in form or activity.uid not in displayed_results)
                outcome = self._text(f"outcome-{project.uid}") or (self._text("range") if in_range else "")
                self._read_activity(activity, outcome, self._text(f"reason-{project.uid}"))

    def add_problem_errors(self, problems: Mapping[str, ScreeningProblem]) -> None:
        """Record each activity's problem as an error of the input that it concerns."""
        self.errors |= {
            f"{_CELL_BY_PROBLEM.get(problem, 'outcome')}-{uid}": str(PROBLEMS[problem])
            for uid, problem in problems.items()
        }

    def _text(self, name: str, default: str = "") -> str:
        return clean_text(self._form.get(name, default))

    def _ranks(self, max_rank: int) -> range:
        """Return the range of ranks that the user entered, which is empty if it is missing or invalid."""
        if not self._text("last"):
            return range(0)
        first, last = (parse_number(self._text(name)) or 0 for name in ("first", "last"))
        if 1 <= first <= last <= max_rank and not (first % 1 or last % 1) and self._text("range") in OUTCOMES:
            return range(int(first), int(last) + 1)
        self.errors["last"] = _("Enter ranks from 1 to %(most)s, the smaller number first.", most=max_rank)
        return range(0)

    def _read_activity(self, activity: RequestedActivity, shared_outcome: str, shared_reason: str) -> None:
        """Record an activity's result from its edited inputs, or else from the values shared with others."""
        before = ActivityInputs(*map(clean_text, activity_inputs(activity, self._displayed_results)))
        entered = ActivityInputs(
            *(self._text(f"{name}-{activity.uid}", value) for name, value in before._asdict().items())
        )
        if entered != before:
            self.edited[activity.uid] = entered
        elif not (shared_outcome or shared_reason):
            return
        outcome = entered.outcome if entered.outcome != before.outcome else shared_outcome or entered.outcome
        if entered.reason != before.reason:
            reason = entered.reason
        else:
            reason = shared_reason or (entered.reason if outcome else "")
        result = result_for_full_request(activity, outcome, reason)
        if entered.amount and (entered.amount != before.amount or outcome not in ("", UNSUPPORTED)):
            satang = parse_baht(entered.amount, signed=True)
            if satang is None:
                self.errors[f"amount-{activity.uid}"] = str(INVALID_AMOUNT)
                return
            result = ScreeningResult(outcome, satang, reason)
        self.results[activity.uid] = result
        if problem := find_result_problem(activity, result):
            self.add_problem_errors({activity.uid: problem})


@blueprint.get("")
@signed_in
@describe_route(_l("Screening results"), expect.ACTION_PLAN_VIEWERS)
def page(document_id: int) -> str:
    """Show the totals and the results. Users who may enter results get an editable grid."""
    return _render_screening(document_id)


@blueprint.post("")
@signed_in
@takes_long_form
@describe_route(_l("Enter screening results"), expect.SCREENERS)
def save(document_id: int) -> Response | tuple[str, int]:
    """Record the edited rows, or show the errors at their cells."""
    action = GridAction()
    revision = min(max(action.revision, 0), _MAX_REVISION)
    source = clean_text(request.form.get("source", ""))
    with reading() as read:
        document = plan_to_screen(read, document_id)
        submission = get_submission(read.session, document, action.edition)
        form = GridForm(submission, edition_results(read.session, submission.edition, revision), request.form)
        reused = reusable_results(read.session, document, submission) if action.reuse else {}
        results = reused | form.results
    if form.errors:
        return _render_screening(document_id, form, revision), 422
    try:
        count = transact(
            lambda uow: record_results(
                uow, document_id, results, source=source, edition=action.edition, revision=revision
            )
        )
    except InvalidResults as error:
        form.add_problem_errors(error.problems)
        return _render_screening(document_id, form), 409
    except (SourceMissing, NothingToChange) as error:
        form.errors["source"] = user_message(error)
        return _render_screening(document_id, form, revision), 422
    confirm_edit(count, _("Screening results saved: %(count)s.", count=f"{count:,}"))
    return redirect(url_for(".page", document_id=document_id, page=int_cursor("page")), code=303)


@blueprint.get("/history")
@signed_in
@describe_route(_l("Screening results"), expect.ACTION_PLAN_VIEWERS)
def changes(document_id: int) -> str:
    """List who entered and corrected each result."""
    with reading() as read:
        document = visible_action_plan(read, document_id)
        submission = find_submission(read.session, document)
        pagination = offset_page("page", screening_revision(read.session, submission.edition) if submission else 0)
        entries = (
            screening_history(read.session, submission.edition, offset=pagination.offset, limit=PAGE_SIZE)
            if submission
            else []
        )
        return render_template(
            "action_plans/screening/history.html",
            document=document,
            submission=submission,
            entries=entries,
            pagination=pagination,
            names=directory().names_of(read.session, {entry.actor for entry in entries}),
            words=labels,
        )


@blueprint.get("/results.xlsx")
@signed_in
@describe_route(_l("Screening sheet (Excel)"), expect.SCREENING_READERS)
def sheet(document_id: int) -> Response:
    """Download the results as a sheet that can be filled in and imported."""
    with reading() as read:
        document = visible_action_plan(read, document_id)
        if _is_partner(document):
            abort(403)
        submission = get_submission(read.session, document)
        table = results_sheet(submission, edition_results(read.session, submission.edition))
    return download(as_workbook([table]), f"{table.name}.xlsx", XLSX, ascii_name="screening.xlsx")


@blueprint.get("/import")
@signed_in
@describe_route(_l("Import screening results"), expect.SCREENERS)
def upload(document_id: int) -> str:
    """Ask for a file."""
    return pages.upload_page(_importer(document_id))


@blueprint.post("/import")
@signed_in
@takes_files
@describe_route(_l("Import screening results"), expect.SCREENERS.checked)
def read_file(document_id: int) -> Response | tuple[str, int]:
    """Read an uploaded file."""
    return flow.upload(_importer(document_id))


@blueprint.get("/import/<int:import_id>")
@signed_in
@describe_route(_l("Import screening results"), expect.SCREENERS)
def preview(document_id: int, import_id: int) -> str:
    """Show what a file would change, or what it has changed."""
    return pages.import_page(_importer(document_id), import_id)


@blueprint.post("/import/<int:import_id>")
@signed_in
@describe_route(_l("Import screening results"), expect.SCREENERS)
def apply(document_id: int, import_id: int) -> Response:
    """Record the results of a file."""
    return flow.apply(_importer(document_id), import_id)


@blueprint.app_template_filter()
def for_reader(user_text: str, document: Document) -> str:
    """Mask phone and ID numbers if the user belongs to a partner organisation with limited access to the plan."""
    return PLAN_TEXT.mask(user_text) if _is_partner(document) else user_text


def install_panels(panels: Panels) -> None:
    """Register the contribution to task pages."""
    panels.contribute(_screening_panel, order=6, details=[])


def _screening_panel(read: Reading, task: Task) -> Contribution | None:
    """Add a link to the grid to the tasks during which screening results arrive."""
    if task.element_id not in ("screen", "record_letter", "announce") or task.ended_at:
        return None
    key = text(mapping(task.variables.get("plan")), "plan_key") or task.business_key or ""
    document = find_document(read.session, key)
    submission = find_submission(read.session, document) if document else None
    if document is None or submission is None or not may_record(read, document):
        return None
    screened_count = len(edition_results(read.session, submission.edition))
    context = {"document_id": document.id, "done": screened_count, "count": len(submission.activities)}
    return Contribution("action_plans/screening/slots/results.html", context)


def _is_partner(document: Document) -> bool:
    return classify_reader(current_user.actor.capacity, document) is Reader.PARTNER


def _importer(document_id: int) -> ScreeningImporter:
    with reading(hand_on=True) as read:
        return ScreeningImporter(read, document_id)


def _render_screening(document_id: int, form: GridForm | None = None, revision: int | None = None) -> str:
    """Render the tab. A form with errors stays at its revision, so that a conflict is still detected later."""
    with reading() as read:
        session = read.session
        document = visible_action_plan(read, document_id)
        submission = find_submission(session, document)
        if submission is None:
            return render_template("action_plans/screening/page.html", document=document, submission=None)
        revision = screening_revision(session, submission.edition) if revision is None else revision
        results = edition_results(session, submission.edition, revision)
        basis = basis_of(submission.content)
        sums = totals_by_outcome(submission, results)
        envelope = basis.envelope if basis else None
        cells = {uid: activity_inputs(activity, results) for uid, activity in submission.activities.items()}
        sources = (
            entry.source
            for entry in screening_history(session, submission.edition, limit=1)
            if entry.source != UNDO_REASON
        )
        source = next(sources, "") or recorded_letter(session, document)
        return render_template(
            "action_plans/screening/page.html",
            document=document,
            submission=submission,
            results=results,
            words=labels,
            revision=revision,
            cells=cells | (form.edited if form else {}),
            errors=form.errors if form else {},
            pagination=offset_page("page", len(submission.projects), size=_PROJECTS_PER_PAGE),
            source=source,
            sent=request.form,
            page_number=int_cursor("page"),
            may_record=may_record(read, document),
            requires_letter=recording_position(read, document) != SCREENERS,
            reusable_count=0 if revision else len(reusable_results(session, document, submission)),
            totals=_chart(sums, envelope),
            satang_over_envelope=sums[Y1] - envelope if envelope else 0,
            is_partner=_is_partner(document),
        )


def _chart(sums: Mapping[str, int], envelope: int | None) -> BarChart:
    bars = (
        Bar(_("Requested"), to_baht(sum(sums.values()))),
        Bar(_("Envelope"), to_baht(envelope)),
        *(Bar(str(labels.TOTALS[key]), to_baht(satang), key == Y1) for key, satang in sums.items() if satang),
    )
    return BarChart(_("Screening results"), bars, unit=_("Baht"), heading=_("Budget"))
