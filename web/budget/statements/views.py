"""The pages that import, compare and match statements, and that divide a budget line among activities.

A statement is a dated list of budget lines, such as the budget act. A share is one activity's part of a line, and the
remainder is not assigned yet. The flash category "due" is the style of a warning.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.budget.layout import load_readable_year, load_writable_year
from saanphaen.web.budget.statements import labels
from saanphaen.web.budget.statements.comparison import StatementComparison, statement_label
from saanphaen.web.budget.statements.importer import BudgetImporter
from saanphaen.web.budget.statements.matching_page import (
    MATCHED_KINDS,
    MatchingQuery,
    matching_page,
    sent_matches,
    sent_versions,
)
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.forms.confirmations import confirm_count, confirm_edit, confirm_outcome
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, Code, RecordId
from saanphaen.web.core.pagination import int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form, Text
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.account_answers import answer_account
from saanphaen.workflows.budget.ledger.command_support import MAX_TEXT
from saanphaen.workflows.budget.ledger.errors import BudgetChanged
from saanphaen.workflows.budget.ledger.imports import latest_totals, stage_of, stage_statements, total_lines
from saanphaen.workflows.budget.ledger.lines import AssignedLine, Portion, load_statement_lines
from saanphaen.workflows.budget.ledger.matching.commands import (
    add_project_for_line,
    confirm_matches,
    statement_containing_line,
)
from saanphaen.workflows.budget.ledger.matching.suggestions import ActivityMatcher, MatchTarget, load_match_targets
from saanphaen.workflows.budget.ledger.shares import confirm_shares
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.imports.readers.budget_names import folded
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell
from saanphaen.workflows.imports.store import outcome_of

_MAX_OTHER_ACTIVITIES: Final = 30

blueprint: Final = Blueprint("budget_statements", __name__, url_prefix="/budget/<int:year_id>")
set_access_heading(blueprint, "budget")


class SplitAction(Action):
    """The pressed button, and the version of the line's shares that the page showed."""

    action = Code()
    version = RecordId()


class LineProjectForm(Form):
    """Names the project for a budget line that the action plan does not have."""

    name = Text(_l("Project name"), limit=MAX_TEXT)


class SplitForm:
    """The form that divides a budget line among activities, with its errors and the line's remainder."""

    def __init__(
        self,
        assigned: AssignedLine,
        lines: Sequence[AssignedLine],
        targets: Sequence[MatchTarget],
        form_data: Mapping[str, str] | None,
    ) -> None:
        from saanphaen.workflows.budget.ledger.matching.groups import proposed_shares

        self.assigned = assigned
        self._targets = {target.activity.id: target for target in targets}
        # The evidence for each suggested activity, by activity id.
        self.reasons: dict[int, Sequence[str]] = {}
        if form_data is None:
            matcher = ActivityMatcher(targets)
            self.reasons = {
                suggestion.target.activity.id: suggestion.reasons for suggestion in matcher.suggest(assigned.line)
            }
            form_data = {
                f"share-{key}": format_baht(satang) for key, satang in proposed_shares(assigned, lines, targets).items()
            }
        self.share_texts = {
            key: text for key in self._targets if not is_blank_cell(text := form_data.get(f"share-{key}", ""))
        }
        self.query = form_data.get("q", "")[:100]
        self.version = form_data.get("version", str(assigned.version))
        amounts = {key: _parse_share(text, assigned.line.amount) for key, text in self.share_texts.items()}
        # The form does not show what an activity has committed and paid, so saving keeps those figures.
        self.shares = {
            key: assigned.portions.get(key, Portion(0))._replace(amount=satang)
            for key, satang in amounts.items()
            if satang is not None and (satang or assigned.shares.get(key) == 0 or not assigned.line.amount)
        }
        total = sum(share.amount for share in self.shares.values())
        self.remainder = assigned.line.amount - total
        self.excess = max(0, abs(total) - abs(assigned.line.amount))
        invalid_message = str(INVALID_AMOUNT)
        self.errors = {key: invalid_message for key, satang in amounts.items() if satang is None}
        if self.excess:
            excess = _("The shares exceed the line by %(amount)s baht. Reduce them.", amount=format_baht(self.excess))
            self.errors[max(self.shares, key=lambda key: abs(self.shares[key].amount))] = excess

    def rows(self) -> tuple[list[MatchTarget], int]:
        """Return the activities to list, and the number of further matches that are omitted.

        The filled and suggested activities come first, followed by others that match the search.
        """
        leading_ids = dict.fromkeys([*self.share_texts, *self.assigned.shares, *self.assigned.previous, *self.reasons])
        search_terms = [folded(word) for word in self.query.split()]
        others = [
            target
            for key, target in self._targets.items()
            if key not in leading_ids and _matches_search(target, search_terms)
        ]
        others.sort(key=lambda target: (not target.open, not target.is_planned))
        listed = [*(self._targets[key] for key in leading_ids if key in self._targets), *others[:_MAX_OTHER_ACTIVITIES]]
        return listed, len(others[_MAX_OTHER_ACTIVITIES:])


def _matches_search(target: MatchTarget, search_terms: Sequence[str]) -> bool:
    project = target.project
    text = folded(f"{target.activity.name} {project.name} {project.code} {project.owner_name}") if search_terms else ""
    return all(word in text for word in search_terms)


def _parse_share(text: str, line_amount: int) -> int | None:
    """Parse a share in satang, or return None if it is invalid.

    The shares of a reversal are always negative, even if typed without a minus sign. Other shares cannot be.
    """
    satang = parse_baht(text, signed=line_amount < 0)
    if satang is None:
        return None
    return -abs(satang) if line_amount < 0 else satang


@blueprint.get("/import")
@signed_in
@describe_route(_l("Import a budget file"), expect.UNIT_PLANNERS)
def upload(year_id: int) -> str:
    """Ask for a budget file."""
    return pages.upload_page(_importer(year_id))


@blueprint.post("/import")
@signed_in
@takes_files
@describe_route(_l("Preview file"), expect.UNIT_PLANNERS.checked)
def read_file(year_id: int) -> Response | tuple[str, int]:
    """Read an uploaded file."""
    return flow.upload(_importer(year_id))


@blueprint.post("/import/<int:import_id>")
@signed_in
@describe_route(_l("Import the budget lines"), expect.UNIT_PLANNERS.checked)
def apply(year_id: int, import_id: int) -> Response | tuple[str, int]:
    """Record a previewed file in the ledger, and redirect to its unmatched lines."""
    importer = _importer(year_id)
    answer_account(importer, import_id)
    with reading() as read:
        stored = importer.find(read, import_id)
        was_preview = stored.is_preview
        is_valid = not (was_preview and stored.content) or importer.accepts_details(read, stored)
    if not is_valid:
        return pages.import_page(importer, import_id), 422
    result = flow.apply(importer, import_id)
    with reading() as read:
        stored = importer.find(read, import_id)
        statement = latest_totals(read.session, year_id, stage_of(stored))
        if stored.is_preview or statement is None or statement.file_sha256 != stored.sha256:
            return result
        if not any(line.remainder for line in load_statement_lines(read.session, statement)):
            return result
        if was_preview:
            confirm_outcome(
                outcome_of(stored)["created"],
                _("The file has been imported. Confirm which activities its lines pay for."),
                otherwise=_("The ledger already has these lines."),
            )
        return _redirect_to_matching(year_id, statement.kind)


@blueprint.get("/comparison")
@signed_in
@describe_route(_l("Compare budgets"), expect.UNIT_READERS)
def comparison(year_id: int) -> str:
    """Compare two statements, by default the last two."""
    with reading() as read:
        frame = load_readable_year(read, year_id)
        compared = None
        statements = stage_statements(read.session, year_id)
        pair = [
            next((statement for statement in statements if statement.id == int_cursor(name)), default)
            for name, default in zip(("before", "after"), statements[-2:], strict=False)
        ]
        if pair[1:]:
            before, after = (total_lines(read.session, statement) for statement in pair)
            compared = StatementComparison(
                before, after, is_instalment=pair[0].kind != pair[1].kind == StatementKind.ALLOTMENT
            )
        return render_template(
            "budget/statements/comparison.html",
            frame=frame,
            tab=request.endpoint,
            words=labels,
            compared=compared,
            pair=pair,
            names={statement.id: statement_label(statement) for statement in statements},
        )


@blueprint.get("/matching")
@signed_in
@describe_route(_l("Match lines"), expect.UNIT_READERS)
def matching(year_id: int) -> str:
    """List a statement's lines with their activities, unmatched ones first."""
    return matching_page(year_id)


@blueprint.post("/matching")
@signed_in
@describe_route(_l("Confirm the selected matches"), expect.UNIT_PLANNERS)
def confirm(year_id: int) -> Response | tuple[str, int]:
    """Confirm the selected suggestions."""
    with reading() as read:
        load_writable_year(read, year_id)
    matches = sent_matches()
    try:
        count = transact(lambda uow: confirm_matches(uow, year_id, matches, sent_versions()))
    except BudgetChanged:
        flash(_("Someone changed these lines in the meantime. Check your selection and confirm it again."), "due")
        return matching_page(year_id), 409
    except DomainError as error:
        status = http_status_for_error(error)
        flash(describe_form_refusal(error, status), "due")
        return matching_page(year_id), status
    if matches:
        confirm_count(count, sum(map(len, matches)), _("Matches confirmed: %(count)s.", count=count))
    else:
        flash(_("Matches confirmed: %(count)s.", count=0), "due")
    return _redirect_to_matching(year_id, MatchingQuery().kind)


@blueprint.get("/lines/<int:line_id>")
@signed_in
@describe_route(_l("Choose activities"), expect.UNIT_PLANNERS)
def split(year_id: int, line_id: int) -> str:
    """Ask which activities a line pays for."""
    return _split_page(year_id, line_id, None)


@blueprint.post("/lines/<int:line_id>")
@signed_in
@describe_route(_l("Save the shares"), expect.UNIT_PLANNERS)
def save_split(year_id: int, line_id: int) -> Response | str | tuple[str, int]:
    """Save a line's shares. Searching and recalculating keep the typed amounts and store nothing."""
    if SplitAction().action != "save":
        return _split_page(year_id, line_id, request.form)
    with reading() as read:
        load_writable_year(read, year_id)
        form, kind = _split_form(read, year_id, line_id, request.form)
    if form.errors:
        return _split_page(year_id, line_id, request.form), 422
    versions = {line_id: SplitAction().version or 0}
    try:
        count = transact(lambda uow: confirm_shares(uow, year_id, {line_id: form.shares}, versions=versions))
    except BudgetChanged:
        flash(_("Someone changed this line in the meantime. Compare the saved shares with yours."), "due")
        return _split_page(year_id, line_id, {key: text for key, text in request.form.items() if key != "version"}), 409
    except DomainError as error:
        status = http_status_for_error(error)
        flash(describe_form_refusal(error, status), "due")
        return _split_page(year_id, line_id, request.form), status
    confirm_edit(count, _("The shares have been saved."))
    return _redirect_to_matching(year_id, kind)


@blueprint.post("/lines/<int:line_id>/project")
@signed_in
@describe_route(_l("Add as a project"), expect.UNIT_PLANNERS.conflict)
def add_project(year_id: int, line_id: int) -> Response | tuple[str, int]:
    """Create a project for a budget line that the action plan does not have."""
    with reading() as read:
        load_writable_year(read, year_id)
        statement, lines = statement_containing_line(read.session, year_id, line_id)
        kind = statement.kind
    form = LineProjectForm()
    # Correcting the name would not help if the line has no money left.
    if lines[line_id].remainder <= 0 and not form.validate():
        raise BudgetChanged
    if not form.submit(lambda uow: add_project_for_line(uow, year_id, line_id, form.name)):
        return _split_page(year_id, line_id, None, form), form.status
    flash(_("The project has been added. Enter its responsible office on its page."), "done")
    return _redirect_to_matching(year_id, kind)


def _split_form(
    read: Reading, year_id: int, line_id: int, form_data: Mapping[str, str] | None
) -> tuple[SplitForm, str]:
    """Return the form of a line, and the kind of its statement."""
    statement, by_id = statement_containing_line(read.session, year_id, line_id)
    lines = list(by_id.values())
    return SplitForm(by_id[line_id], lines, load_match_targets(read.session, year_id, lines), form_data), statement.kind


def _split_page(
    year_id: int, line_id: int, form_data: Mapping[str, str] | None, project_form: LineProjectForm | None = None
) -> str:
    with reading() as read:
        frame = load_writable_year(read, year_id)
        form, kind = _split_form(read, year_id, line_id, form_data)
        return render_template(
            "budget/statements/split.html",
            frame=frame,
            tab="budget_statements.matching",
            words=labels,
            form=form,
            kind=kind,
            is_submitted=form_data is not None,
            project_form=project_form or LineProjectForm({"name": form.assigned.line.text}),
        )


def _redirect_to_matching(year_id: int, kind: str) -> Response:
    return redirect(url_for(".matching", year_id=year_id, kind=kind if kind in MATCHED_KINDS else None), code=303)


def _importer(year_id: int) -> BudgetImporter:
    with reading(hand_on=True) as read:
        return BudgetImporter(read, year_id)
