"""The pages on which a second administrator lists, reviews and answers change requests.

The review tries the request, to show the approver what it changes or why it can no longer be approved. It builds the
before-and-after tables for one page at a time.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from http import HTTPStatus
from itertools import groupby
from typing import Any, Final, NamedTuple

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.datastructures import MultiDict
from werkzeug.wrappers import Response

from engine import ConcurrentUpdate, DatabaseUnavailable, EngineError
from web.administration.operations.views import blueprint
from web.core.composition import Reading, directory, reading, transact, trying
from web.core.error_pages.field_errors import refusal_of
from web.core.forms.change_commands import (
    Overview,
    Row,
    Section,
    action_of,
    overview_of,
    presentation_of,
    title_of,
    translate_rows,
)
from web.core.forms.repair_fields import reason_problem
from web.core.pagination import Page, cursor_page, int_cursor, offset_page
from web.core.permissions.approvals import may_approve_repair, waiting_proposals, waiting_repairs
from web.core.permissions.route_guards import opens, oversees, requires_role
from workflows.core.errors import DomainError
from workflows.core.thai import tidy
from workflows.organization.approvals import changes
from workflows.organization.approvals.change_queries import find_changes, get_change
from workflows.organization.approvals.changes import DifferencesNotSeen, approve, close
from workflows.organization.approvals.commands import ChangeCommand, command_of
from workflows.organization.approvals.differences import Difference, fingerprint, read_differences
from workflows.organization.approvals.lifecycle import RequestAnswered, RequestOutdated
from workflows.organization.approvals.models import ChangeRequest, RequestState
from workflows.organization.roles import ADMINISTRATOR
from workflows.organization.search_index import LONGEST
from workflows.plans.content.diff.word_diff import Piece, redline

ROWS_OF_PAGE: Final = 500
_MAX_OPEN_ROUTINE_ROWS: Final = 5

MAX_RECHECKED_ROWS: Final = 500
"""A larger request is checked only on approval, because its dry run would block other writers on every page view."""

ACTS_OF_PAGE: Final = 25


class MarkedRow(NamedTuple):
    """A translated row in which the words that differ are marked. An addition has no `before`."""

    item: str
    before: Sequence[Piece]
    after: Sequence[Piece]


class Table(NamedTuple):
    """The rows of one section that are on this page."""

    section: Section
    rows: Sequence[MarkedRow]
    is_open: bool


def tables_of(read: Reading, overview: Overview) -> tuple[list[Table], Page]:
    """Return the tables of the requested page. Long routine sections start collapsed on the first page."""
    everything = [(section, row) for section, rows in overview.sections.items() for row in rows]
    page = offset_page("page", len(everything), size=ROWS_OF_PAGE)
    tables = []
    for section, pairs in groupby(page.slice(everything), key=lambda pair: pair[0]):
        rows = [row for _section, row in pairs]
        marked = [_mark(row, words) for row, words in zip(rows, translate_rows(read, rows), strict=True)]
        is_collapsed = section.routine and page.number == 1 and len(rows) > _MAX_OPEN_ROUTINE_ROWS
        tables.append(Table(section, marked, not is_collapsed))
    return tables, page


def _mark(row: Difference, words: Row) -> MarkedRow:
    if row.before and row.after:
        return MarkedRow(words.item, *redline(words.before, words.after))
    return MarkedRow(words.item, [(words.before, True)] if row.before else [], [(words.after, False)])


@dataclass(slots=True)
class Review:
    """What the page of a request shows."""

    command: ChangeCommand[Any] | None  # None for a form from an earlier release that is closed or no longer valid
    rows: Sequence[Difference]
    outdated: str = ""  # why it cannot be approved
    is_unchecked: bool = False  # it waits, but is too large to check for a page view


def review(asked: ChangeRequest) -> Review:
    """Return the before and after of a request. A waiting request is tried in a transaction that is rolled back."""
    found = Review(command_of(asked) if asked.kind else None, read_differences(asked.differences))
    found.is_unchecked = asked.is_waiting and len(found.rows) > MAX_RECHECKED_ROWS
    if asked.is_waiting and not found.is_unchecked:
        try:
            with trying() as trial:
                found.command, found.rows = changes.review(trial, asked)
                changes.rehearse(trial, found.command, asked)
        except (DomainError, EngineError) as error:
            found.outdated = why_outdated(found.command, error)
    return found


def why_outdated(command: ChangeCommand[Any] | None, error: DomainError | EngineError) -> str:
    """Return the message for an error that prevents approval. A temporary database error is raised again."""
    if isinstance(error, ConcurrentUpdate | DatabaseUnavailable):
        raise error
    own = presentation_of(command.kind).refusal if command is not None else None
    is_general = isinstance(error, RequestOutdated | changes.RequesterNotAuthorized)
    words = own(error) if own is not None and isinstance(error, DomainError) and not is_general else ""
    return str(words or refusal_of(error, HTTPStatus.CONFLICT).words)


@blueprint.get("/approvals")
@oversees
def asked_acts() -> str:
    """List what was asked for, the newest first."""
    return _list(request.args, "")


@blueprint.post("/approvals")
@oversees
def found_acts() -> str:
    """List what has some words; sent as a form, because names do not belong into an address."""
    return _list(request.form, tidy(request.form.get("text", ""))[:LONGEST])


@blueprint.get("/approvals/<int:number>")
@oversees
def asked_act(number: int) -> str:
    """Show what somebody asks for."""
    return _show(number)


@blueprint.post("/approvals/<int:number>/<any(approved, refused, withdrawn):answer>")
@requires_role(ADMINISTRATOR)
def answer_act(number: int, answer: str) -> str | Response | tuple[str, int]:
    """Do what was asked for, refuse it with a reason, or take it back."""
    state, note = RequestState(answer), request.form.get("note", "").strip()
    with reading() as read:
        asked = get_change(read.session, number)
        may = may_approve_repair(read, asked.asked_by)
    outdated = review(asked).outdated if state is RequestState.REFUSED and request.form.get("outdated") else ""
    if state is RequestState.REFUSED and asked.is_waiting and not outdated and (problem := reason_problem(note)):
        return _show(number, note=note, problem=problem), 422
    if state is RequestState.APPROVED and not may:
        return _show(
            number, problem=_("You cannot approve your own request. Another administrator must approve it.")
        ), 403
    try:
        if state is RequestState.APPROVED:
            return _approve(asked)
        if outdated:
            return _close_outdated(number, outdated)
        transact(lambda uow: close(uow, number, state, note=note))
    except RequestAnswered:
        flash(_("Someone else has already acted on this. Check the current status."), "due")
        return redirect(url_for("operations.asked_act", number=number), code=303)
    flash(
        _("Rejected. The requester has been notified.") if state is RequestState.REFUSED else _("Request withdrawn."),
        "done",
    )
    return redirect(url_for("operations.asked_acts"), code=303)


def _list(asked: MultiDict[str, str], text: str) -> str:
    every, before = asked.get("all") == "1", int_cursor("before", asked)
    with reading() as read:
        found = find_changes(read.session, waiting=not every, text=text, before=before, limit=ACTS_OF_PAGE + 1)
        shown, pagination = cursor_page("before", found, ACTS_OF_PAGE, lambda one: one.id)
        return render_template(
            "operations/asked_acts.html",
            found=shown,
            pagination=pagination,
            repairs=[] if text or before else waiting_repairs(read),
            proposals=[] if text or before else waiting_proposals(read),
            every=every,
            text=text,
            longest=LONGEST,
            names=directory().names_then(
                read.session, {who or "" for one in found for who in (one.asked_by, one.answered_by)}
            ),
            action_of=action_of,
        )


def _approve(asked: ChangeRequest) -> str | Response | tuple[str, int]:
    """Apply a request, or close it as outdated. A result that is shown only once, such as a slip, is the response."""
    number, command = asked.id, command_of(asked) if asked.kind else review(asked).command
    page = url_for("operations.asked_act", number=number)
    presentation = presentation_of(command.kind if command is not None else "")
    if asked.is_waiting and presentation.needs_proof and not current_user.confirmed:
        flash(_("Nothing has changed yet. Confirm your identity, then approve it again."), "due")
        return redirect(url_for("own_password.confirm", next=page), code=303)
    try:
        outcome = transact(lambda uow: approve(uow, number, seen=request.form.get("seen", "")))
    except RequestAnswered:
        raise
    except DifferencesNotSeen as error:
        return _show(number, problem=why_outdated(None, error)), 409
    except (DomainError, EngineError) as error:
        return _close_outdated(number, why_outdated(command, error))
    if presentation.done is None:
        flash(_("Approved and applied."), "done")
        return redirect(page, code=303)
    return presentation.done(command, outcome.result) or redirect(page, code=303)


def _close_outdated(number: int, why: str) -> Response:
    transact(lambda uow: close(uow, number, RequestState.OUTDATED, note=why))
    flash(
        _(
            "The request is out of date, so nothing was changed. The requester has been notified and can submit "
            "it again."
        ),
        "late",
    )
    return redirect(url_for("operations.asked_act", number=number), code=303)


def _show(number: int, *, note: str = "", problem: str = "") -> str:
    with reading() as read:
        asked = get_change(read.session, number)
    found = review(asked)
    overview = overview_of(found.command, found.rows)
    with reading() as read:
        tables, page = tables_of(read, overview)
        return render_template(
            "operations/asked_act.html",
            page=page,
            may_answer=opens("operations.answer_act"),
            outdated=found.outdated,
            asked=asked,
            title=action_of(asked),
            heading=title_of(read, found.command, found.rows) if found.command else asked.says.partition("\n")[0],
            overview=overview,
            tables=tables,
            is_unchecked=found.is_unchecked,
            reason=getattr(found.command, "reason", ""),
            seen=fingerprint(found.rows),
            names=directory().names_then(read.session, {asked.asked_by, asked.answered_by or ""}),
            may_approve=may_approve_repair(read, asked.asked_by),
            is_own=asked.asked_by == current_user.person_id,
            note=note,
            problem=problem,
        )
