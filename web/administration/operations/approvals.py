"""The pages on which a second person lists, reviews and answers change requests.

A change request is a change of rules or rights that needs two-person approval. The endpoint names call it an "asked
act". The review does a dry run of the request, to show the approver what it changes or why it can no longer be
approved. It builds the before-and-after tables for one page at a time.

The flash categories "done", "due" and "late" are the styles for success, warning and error.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from http import HTTPStatus
from itertools import groupby
from typing import Any, Final, NamedTuple

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import ConcurrentUpdate, DatabaseUnavailable, EngineError
from saanphaen.web.administration.operations.views import blueprint
from saanphaen.web.core.composition import Reading, directory, reading, transact, trying
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.forms.change_commands import (
    RequestOverview,
    RequestSection,
    TranslatedDifference,
    command_overview,
    command_title,
    operator_advice,
    prepare_change,
    presentation_of,
    request_action_label,
    translate_rows,
    who_is_asked,
)
from saanphaen.web.core.forms.repair_fields import reason_problem
from saanphaen.web.core.inputs import Flag, Parameter, QueryOrAction, RecordId, SearchText
from saanphaen.web.core.pagination import Page, cursor_page, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.approvals import may_approve_repair, waiting_proposals, waiting_repairs
from saanphaen.web.core.permissions.route_guards import opens, requires_admin_or_auditor, signed_in
from saanphaen.web.core.record_forms import Form, LongText
from saanphaen.web.core.task_forms import told
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.richtext.word_diff import DiffSegment, redline
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.garbage_collection import collector_paused
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.change_queries import find_changes, get_change
from saanphaen.workflows.organization.approvals.changes import approve, close
from saanphaen.workflows.organization.approvals.commands import ChangeCommand, command_of
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, read_differences
from saanphaen.workflows.organization.approvals.lifecycle import RequestAnswered, RequestOutdated
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.search_index import MAX_QUERY_LENGTH

ROWS_PER_PAGE: Final = 500
_MAX_OPEN_ROUTINE_ROWS: Final = 5

MAX_RECHECKED_ROWS: Final = 500
"""A larger request is checked only on approval, because its dry run would block other writers on every page view."""

REQUESTS_PER_PAGE: Final = 25


class RequestFilter(QueryOrAction):
    """Which change requests are listed."""

    show_all = Parameter(lambda text: text == "1", default=False, name="all")
    before = RecordId()
    text = SearchText(limit=MAX_QUERY_LENGTH)


class AnswerForm(Form):
    """The answer to a change request. Only a rejection needs a reason."""

    note = LongText(_l("Reason for rejection"), limit=MAX_REASON_LENGTH, required=False, one_of=True, height=2)
    outdated = Flag()


class MarkedRow(NamedTuple):
    """A translated row in which the words that differ are marked. An addition has no `before`."""

    item: str
    before: Sequence[DiffSegment]
    after: Sequence[DiffSegment]


class SectionTable(NamedTuple):
    """The rows of one section that are on this page."""

    section: RequestSection
    rows: Sequence[MarkedRow]
    is_open: bool


def difference_tables(read: Reading, overview: RequestOverview) -> tuple[list[SectionTable], Page]:
    """Return the tables of the requested page. Long routine sections start collapsed on the first page."""
    section_rows = [(section, row) for section, rows in overview.sections.items() for row in rows]
    page = offset_page("page", len(section_rows), size=ROWS_PER_PAGE)
    tables = []
    for section, pairs in groupby(page.slice(section_rows), key=lambda pair: pair[0]):
        rows = [row for _section, row in pairs]
        marked = [_mark(row, translated) for row, translated in zip(rows, translate_rows(read, rows), strict=True)]
        is_collapsed = section.routine and page.number == 1 and len(rows) > _MAX_OPEN_ROUTINE_ROWS
        tables.append(SectionTable(section, marked, not is_collapsed))
    return tables, page


def _mark(row: ApprovalDifference, translated: TranslatedDifference) -> MarkedRow:
    if row.before and row.after:
        return MarkedRow(translated.item, *redline(translated.before, translated.after))
    # A segment is a text and whether to highlight it.
    return MarkedRow(translated.item, [(translated.before, True)] if row.before else [], [(translated.after, False)])


@dataclass(slots=True)
class ChangeRequestReview:
    """The result of reviewing a change request, for display on its page."""

    command: ChangeCommand[Any] | None  # None for a request that was answered as a form of an earlier release
    rows: Sequence[ApprovalDifference]
    outdated_reason: str = ""  # why it cannot be approved
    is_unchecked: bool = False  # the request is pending, but too large to check on a page view


def review(change_request: ChangeRequest) -> ChangeRequestReview:
    """Return the before and after of a request. A waiting request is tried in a transaction that is rolled back."""
    result = ChangeRequestReview(
        command_of(change_request) if change_request.kind else None, read_differences(change_request.differences)
    )
    result.is_unchecked = change_request.is_waiting and len(result.rows) > MAX_RECHECKED_ROWS
    if change_request.is_waiting and not result.is_unchecked:
        try:
            with trying() as dry_run:
                result.command, result.rows = changes.review(dry_run, change_request)
                changes.rehearse(dry_run, result.command, change_request)
        except (DomainError, EngineError) as error:
            result.outdated_reason = why_outdated(result.command, error)
    return result


def why_outdated(command: ChangeCommand[Any] | None, error: DomainError | EngineError) -> str:
    """Return the message for an error that prevents approval. A temporary database error is raised again."""
    if isinstance(error, ConcurrentUpdate | DatabaseUnavailable):
        raise error
    custom_refusal = presentation_of(command.kind).refusal if command is not None else None
    is_general = isinstance(error, RequestOutdated | changes.RequesterNotAuthorized)
    message = (
        custom_refusal(error)
        if custom_refusal is not None and isinstance(error, DomainError) and not is_general
        else ""
    )
    return str(message or describe_form_refusal(error, HTTPStatus.CONFLICT))


@blueprint.get("/approvals")
@requires_admin_or_auditor
@describe_route(_l("List pending approvals"), expect.ADMINS_AND_AUDITORS)
def approval_requests() -> str:
    """List the change requests, newest first."""
    return _render_list("")


@blueprint.post("/approvals")
@requires_admin_or_auditor
@describe_route(_l("Search approval requests"), expect.ADMINS_AND_AUDITORS)
def search_approval_requests() -> str:
    """Search the change requests by text. This uses POST to keep people's names out of URLs."""
    return _render_list(tidy(RequestFilter().text))


@blueprint.get("/approvals/<int:number>")
@signed_in
@describe_route(_l("View an approval request"), expect.CHANGE_READERS)
def approval_request_page(number: int) -> str:
    """Show one change request."""
    return _render_request(number)


@blueprint.post("/approvals/<int:number>/<any(approved, refused, withdrawn):answer>")
@signed_in
@describe_route(_l("Approve, reject or withdraw a request"), expect.CHANGE_APPROVERS)
def answer_approval_request(number: int, answer: str) -> str | Response | tuple[str, int]:
    """Approve a change request, reject it with a reason, or withdraw it."""
    state = RequestState(answer)
    form = AnswerForm()
    with reading() as read:
        change_request, may_answer = _readable_request(read, number)
        if not may_answer and not (state is RequestState.WITHDRAWN and _is_own_as_head(change_request)):
            abort(403)
        may_approve = may_approve_repair(read, change_request.asked_by)
    outdated_reason = review(change_request).outdated_reason if state is RequestState.REFUSED and form.outdated else ""
    needs_reason = state is RequestState.REFUSED and change_request.is_waiting and not outdated_reason
    if form.validate() and needs_reason and (problem := reason_problem(form.note)):
        form.add_error("note", problem)
    if form.errors:
        return _render_request(number, form=form), form.status
    if state is RequestState.APPROVED and not may_approve:
        return _render_request(
            number, problem=_("You cannot approve your own request. Another administrator must approve it.")
        ), 403
    try:
        if state is RequestState.APPROVED:
            return _approve(change_request)
        if outdated_reason:
            return _close_outdated(number, outdated_reason)
        transact(lambda uow: close(uow, number, state, note=form.note))
    except RequestAnswered:
        return _report_earlier_answer(number, form)
    flash(
        _("Rejected. The requester has been notified.") if state is RequestState.REFUSED else _("Request withdrawn."),
        "done",
    )
    return redirect(
        url_for("operations.approval_requests" if opens("operations.approval_requests") else "tasks.inbox"), code=303
    )


def _readable_request(read: Reading, number: int) -> tuple[ChangeRequest, bool]:
    """Return a request, and whether the user may send an answer to it.

    Besides administrators and auditors, only the requester, the second people of their unit and whoever answered
    see it.
    """
    change_request = get_change(read.session, number) if is_valid_id(number) else abort(404)
    person = current_user.person_id
    has_answered = person == change_request.answered_by != change_request.asked_by
    may_answer = (
        administers(current_user.actor.groups)
        or person in changes.unit_approvers(read.session, change_request, read.now)
        or (has_answered and change_request.answered_capacity != ADMIN)
    )
    if not may_answer and not _is_own_as_head(change_request) and not opens("operations.approval_requests"):
        abort(403 if administers(current_user.all_groups) else 404)
    return change_request, may_answer


def _is_own_as_head(change_request: ChangeRequest) -> bool:
    """Return whether the user made a request other than as an administrator, whose requests need that capacity."""
    is_own: bool = change_request.asked_by == current_user.person_id
    return is_own and not administers([split_capacity(change_request.capacity)[0]])


def _render_list(text: str) -> str:
    filters = RequestFilter()
    show_all = filters.show_all
    before = filters.before
    with reading() as read:
        change_requests = find_changes(
            read.session, waiting=not show_all, text=text, before=before, limit=REQUESTS_PER_PAGE + 1
        )
        page_requests, pagination = cursor_page("before", change_requests, REQUESTS_PER_PAGE, lambda change: change.id)
        return render_template(
            "operations/approval_requests.html",
            found=page_requests,
            pagination=pagination,
            repairs=[] if text or before else waiting_repairs(read),
            proposals=[] if text or before else waiting_proposals(read),
            show_all=show_all,
            text=text,
            names=directory().names_then(
                read.session,
                {person_id or "" for change in change_requests for person_id in (change.asked_by, change.answered_by)},
            ),
            action_of=request_action_label,
        )


def _report_earlier_answer(number: int, form: AnswerForm) -> Response | tuple[str, int]:
    """Say that the request was already answered, and show a typed reason that could not be stored."""
    problem = _("Someone else has already acted on this. Check the current status.")
    with reading() as read:
        stored_note = _readable_request(read, number)[0].note
    if form.note not in {"", stored_note}:
        return _render_request(number, form=form, problem=problem), 409
    flash(problem, "due")
    return redirect(url_for("operations.approval_request_page", number=number), code=303)


@collector_paused()
def _approve(change_request: ChangeRequest) -> str | Response | tuple[str, int]:
    """Apply a request, or close it as outdated.

    If the command has a result that is shown only once, such as a printed sign-in link, that page is the response.
    """
    number = change_request.id
    command = command_of(change_request) if change_request.kind else None
    page_url = url_for("operations.approval_request_page", number=number)
    presentation = presentation_of(command.kind if command is not None else "")
    if change_request.is_waiting and presentation.needs_proof and not current_user.confirmed:
        flash(_("Nothing has changed yet. Confirm your identity, then approve it again."), "due")
        return redirect(url_for("own_password.confirm", next=page_url), code=303)
    if command is not None and change_request.is_waiting:
        prepare_change(command, change_request)
    try:
        outcome = transact(lambda uow: approve(uow, number, command))
    except RequestAnswered:
        raise
    except (DomainError, EngineError) as error:
        return _close_outdated(number, why_outdated(command, error))
    if presentation.done is None:
        flash(_("Approved and applied."), "done")
        return redirect(page_url, code=303)
    return presentation.done(command, outcome.result) or redirect(page_url, code=303)


def _close_outdated(number: int, reason: str) -> Response:
    transact(lambda uow: close(uow, number, RequestState.OUTDATED, note=reason))
    flash(
        _(
            "The request is out of date, so nothing was changed. The requester has been notified and can submit "
            "it again."
        ),
        "late",
    )
    return redirect(url_for("operations.approval_request_page", number=number), code=303)


def _render_request(number: int, *, form: AnswerForm | None = None, problem: str = "") -> str:
    with reading() as read:
        change_request, may_answer = _readable_request(read, number)
    result = review(change_request)
    overview = command_overview(result.command, result.rows)
    with reading() as read:
        tables, page = difference_tables(read, overview)
        return render_template(
            "operations/approval_request.html",
            page=page,
            may_answer=may_answer,
            outdated_reason=result.outdated_reason,
            change_request=change_request,
            title=request_action_label(change_request),
            # Without a command, the first line of the stored description (`says`) is the heading.
            heading=command_title(read, result.command, result.rows)
            if result.command
            else change_request.says.partition("\n")[0],
            overview=overview,
            tables=tables,
            is_unchecked=result.is_unchecked,
            reason=getattr(result.command, "reason", ""),
            names=directory().names_then(read.session, {change_request.asked_by, change_request.answered_by or ""}),
            may_approve=may_approve_repair(read, change_request.asked_by),
            is_own=change_request.asked_by == current_user.person_id,
            who_is_asked=who_is_asked(read, change_request)
            if change_request.is_waiting and _is_own_as_head(change_request)
            else "",
            operator_advice=operator_advice(read, change_request),
            form=form or AnswerForm(),
            unsaved_answers=told(form.bound) if form and not change_request.is_waiting else (),
            problem=problem,
        )
