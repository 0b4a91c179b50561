"""Submits change commands for the signed-in user, and shows the old and new values in their language.

A change command is an administrative change, such as an appointment. Depending on the two-person approval policy, it is
applied at once or stored as a `ChangeRequest` for an administrator. Its "rows" are the differences that it makes.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache, partial
from typing import Any, Final, NamedTuple, TypeVar, cast

from flask import Flask, flash, redirect, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import ConcurrentUpdate, EngineError, UnitOfWork
from saanphaen.web.core.composition import Reading, directory, reading, transact, trying
from saanphaen.web.core.display.people import all_with_positions
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.escalation import role_display_name
from saanphaen.web.core.text.formatting import long_date
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.imports.garbage_collection import collector_paused
from saanphaen.workflows.organization.approvals import changes, commands
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue
from saanphaen.workflows.organization.approvals.models import ChangeRequest
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.safeguards.two_person_rule import HEAD_ACTIONS, waits_for_approval

Result = TypeVar("Result")
C = TypeVar("C", bound=ChangeCommand[Any])

ACTION_LABELS: Final[Mapping[str, LazyString]] = {
    "repair": _l("Repeat, skip, move or end a step"),
    "set_variables": _l("Correct data"),
    "retry_incident": _l("Retry failed work"),
    "cancel": _l("End a plan permanently"),
    "appoint": _l("Appoint or extend a term, outside your own office or as an administrator"),
    "dismiss": _l(
        "End or shorten a term outside your own office or as an administrator, or close the account of a holder"
    ),
    "account_access": _l("Grant access to an account that is in use"),
    "unchecked_address": _l("Give a signer's or head's powers to an account with an unchecked address"),
    "reopen_account": _l("Reopen the account of somebody who has left or is leaving"),
    "outside_staff": _l("Appoint or dismiss somebody who has a position in another unit"),
    "acting_order": _l("Let somebody act for another without an order of that person or their superior"),
    "reminders": _l("Remove reminders"),
    "days_off": _l("Change holidays of more than one province"),
    "texts": _l("Change message templates"),
    "enclosures": _l("Change a step's required files"),
    "findings": _l("Change which findings block a step"),
    "forms": _l("Put a new version of the forms in force"),
    "substitutes": _l("Change who may act for whom"),
    "service_account": _l("Add a service account"),
    "seal_certificate": _l("Register or withdraw a seal certificate"),
    "lower_rule": _l("Reduce two-person approval requirements"),
}
"""The labels of the actions that can require two-person approval, by their names in the policy."""


class WaitsForAnother(Exception):
    """Expected to apply a command now, but an administrator must approve it first."""

    def __init__(self, change_request: ChangeRequest, back: str) -> None:
        super().__init__(change_request.id)
        self.asked = change_request
        self.back = back


class TranslatedDifference(NamedTuple):
    """An `ApprovalDifference` in the reader's language."""

    item: str
    before: str
    after: str


@dataclass(frozen=True, slots=True, eq=False)
class RequestSection:
    """A group of rows on the page of a request."""

    title: LazyString | None = None
    routine: bool = False  # whether a long table may start collapsed


class RequestOverview(NamedTuple):
    """All rows of a request by section, and the lines of text above them."""

    sections: Mapping[RequestSection, Sequence[ApprovalDifference]]
    facts: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class Presentation:
    """How the approval pages treat one kind of command. `register_change_command` explains the fields."""

    title: Callable[[Reading, Any], str] | None = None
    subject: Callable[[Reading, Any], str] | None = None
    overview: Callable[[Any, Sequence[ApprovalDifference]], RequestOverview] | None = None
    done: Callable[[Any, Any], str | None] | None = None
    refusal: Callable[[DomainError], str] | None = None
    needs_proof: bool = False
    action: LazyString | None = None


_PRESENTATIONS: Final[dict[str, Presentation]] = {}
_VALUE_KINDS: Final[dict[str, Callable[[Reading, str], object]]] = {
    "text": lambda _read, text: text,
    "day": lambda _read, date: long_date(dt.date.fromisoformat(date)),
    "area": lambda _read, area: area_name(area),
    "role": lambda _read, role: role_display_name(role),
    "action": lambda _read, action: ACTION_LABELS[action],
}


def register_change_command(
    command: type[C],
    *,
    title: Callable[[Reading, C], str] | None = None,
    subject: Callable[[Reading, C], str] | None = None,
    overview: Callable[[C, Sequence[ApprovalDifference]], RequestOverview] | None = None,
    done: Callable[[C, Any], str | None] | None = None,
    refusal: Callable[[DomainError], str] | None = None,
    needs_proof: bool = False,
    action: LazyString | None = None,
) -> None:
    """Register a command, and say how the approval pages treat it.

    Args:
        command: The class of the command.
        action: Replaces the label of the action that requires approval, where that would mislead.
        title: Returns a heading that names the action. The default is the label of the action and the subject.
        subject: Returns what the command changes. The default is the item of the first row.
        overview: Groups the rows into sections. The default is one table.
        done: Gets the command and its result after an approval is committed. It may return a page to show.
        refusal: Returns the message for an error of the command, or an empty string for the usual one.
        needs_proof: Whether the approver must have confirmed their identity recently.
    """
    commands.register(command)
    _PRESENTATIONS[command.kind] = Presentation(
        title=title,
        subject=subject,
        overview=overview,
        done=done,
        refusal=refusal,
        needs_proof=needs_proof,
        action=action,
    )


def presentation_of(kind: str) -> Presentation:
    """Return how the approval pages treat a kind of command."""
    return _PRESENTATIONS.get(kind, Presentation())


def register_value_kind(kind: str, translate: Callable[[Reading, str], object]) -> None:
    """Register the function that translates the codes of one kind of `CodedValue`."""
    _VALUE_KINDS[kind] = translate


def translate_rows(read: Reading, rows: Sequence[ApprovalDifference]) -> list[TranslatedDifference]:
    """Translate the items and the old and new values of some differences into the reader's language."""
    values = {value for row in rows for cell in row for value in cell}
    people = [value.code for value in values if value.kind == "person"]
    positions = [value.code for value in values if value.kind == "position"]
    holders = [value.code for value in values if value.kind == "person_with_positions"]
    names = {
        "person_with_positions": all_with_positions(read, holders),
        "person": directory().names_of(read.session, people),
        "position": directory().group_titles(read.session, positions),
    }

    @cache
    def translate_value(value: CodedValue) -> str:
        if value.kind in names:
            return names[value.kind].get(value.code, value.code)
        return str(_VALUE_KINDS[value.kind](read, value.code))

    return [
        TranslatedDifference(*(" · ".join(filter(None, map(translate_value, cell))) or "–" for cell in row))
        for row in rows
    ]


def request_action_label(change_request: ChangeRequest) -> str:
    """Return the kind of change that a request asks for."""
    return str(presentation_of(change_request.kind).action or ACTION_LABELS[change_request.act])


def command_title(read: Reading, command: ChangeCommand[Any], rows: Sequence[ApprovalDifference]) -> str:
    """Return the heading of a command in the reader's language. The inbox and notifications also show it."""
    presentation = presentation_of(command.kind)
    if presentation.title is not None:
        return str(presentation.title(read, command))
    # `covers` lists the policy actions that the command performs.
    action = str(ACTION_LABELS[command.covers[0]])
    if presentation.subject is not None:
        return f"{action}: {presentation.subject(read, command)}"
    return f"{action}: {translate_rows(read, rows[:1])[0].item}" if rows else action


def command_overview(command: ChangeCommand[Any] | None, rows: Sequence[ApprovalDifference]) -> RequestOverview:
    """Return the rows of a command in the sections that its page shows."""
    overview = presentation_of(command.kind).overview if command is not None else None
    return overview(command, rows) if overview is not None else RequestOverview({RequestSection(): rows})


@collector_paused()
def submit_change(
    command: ChangeCommand[Result] | Callable[[UnitOfWork], ChangeCommand[Result]], *, back: str = ""
) -> Result:
    """Submit a command in its own transaction, and return its result if it is applied at once.

    A command that has to wait is tried first, so that the requester sees its errors. An edit form passes a function
    that builds the command in the transaction, because its values are only final there.

    Raises:
        WaitsForAnother: The response leads to the request. Heads of offices go to `back`, or to the form's URL.
    """

    def build(uow: UnitOfWork) -> ChangeCommand[Result]:
        if isinstance(command, ChangeCommand):
            return command
        # Commands take this lock first, so it must precede the lock on the form's record.
        lock_administration(uow.session)
        return command(uow)

    if isinstance(command, ChangeCommand):
        prepare_change(command)
    # a write conflict does not make the command invalid
    with suppress(ConcurrentUpdate), trying() as test_run:
        trial_command = build(test_run)
        if trial_command.needs_rehearsal and changes.needs_approval(test_run, trial_command):
            changes.rehearse(test_run, trial_command)
    outcome = transact(lambda uow: submit_change_in(uow, build(uow)))
    if outcome.request is not None and outcome.waits:
        raise WaitsForAnother(outcome.request, back)
    return cast("Result", outcome.result)


@collector_paused()
def prepare_change(command: ChangeCommand[Any], change_request: ChangeRequest | None = None) -> None:
    """Do the slow work of a bulk command before the transaction that submits it, or that approves its request.

    Nothing is changed, and any error is left for that transaction to raise.
    """
    if not command.is_bulk:
        return
    with suppress(DomainError, EngineError):
        with reading() as read, read.acting_as(current_user.actor):
            changes.prepare(read, command, change_request)
        for step in (changes.check_ahead, changes.assess_ahead, changes.compare_ahead):
            with trying() as test_run:
                step(test_run, command, change_request)


def submit_change_in(uow: UnitOfWork, command: ChangeCommand[Result]) -> changes.ChangeOutcome[Result]:
    """Submit a command in an open transaction."""
    return changes.submit(uow, command, summarize=partial(_summary, uow, command))


def would_need_approval(command: ChangeCommand[Any]) -> bool:
    """Return whether a command of the signed-in user would wait for approval."""
    with trying() as test_run:
        return changes.needs_approval(test_run, command)


def done_alone(*actions: str, outside: bool = False) -> bool:
    """Return whether the signed-in user would do all of these actions without a second person's approval.

    `outside` means that the form fills a position that the head of an office may not fill alone.
    """
    head_actions = {"account_access", *(HEAD_ACTIONS if outside else ())}
    # Users who are not administrators are heads of offices here.
    relevant_actions = actions if administers(current_user.actor.groups) else head_actions.intersection(actions)
    if not relevant_actions:
        return False
    with reading() as read:
        return not waits_for_approval(read.session, current_user.actor, relevant_actions)


def who_is_asked(read: Reading, change_request: ChangeRequest) -> str:
    """Return a sentence that tells the head of an office who can approve their waiting request."""
    colleagues = changes.unit_approvers(read.session, change_request, read.now)
    if not colleagues:
        return f"{_('An administrator has been asked to approve it.')} {operator_advice(read, change_request)}".strip()
    names = sorted(directory().names_of(read.session, colleagues).values())
    return str(_("One of these colleagues can approve it from their inbox: %(names)s", names=", ".join(names)))


def operator_advice(read: Reading, change_request: ChangeRequest) -> str:
    """Return what to do if nobody who could approve a waiting request can sign in, or else an empty string."""
    login = changes.locked_out_approver(read.session, change_request, read.now) if change_request.is_waiting else ""
    if not login:
        return ""
    advice = _(
        "Nobody who could approve it can sign in until their two-factor authentication is reset. Ask the operator of"
        " the server to run: %(command)s",
        command=f"saanphaen users reset-totp {login}",
    )
    return str(advice)


def register(app: Flask) -> None:
    """Redirect requesters to their waiting request."""
    app.register_error_handler(WaitsForAnother, _redirect_to_pending_request)
    app.jinja_env.globals["done_alone"] = done_alone
    app.jinja_env.globals["request_action_label"] = request_action_label


def _summary(read: Reading, command: ChangeCommand[Any], rows: Sequence[ApprovalDifference]) -> str:
    lines = [f"{row.item}: {row.before} → {row.after}" for row in translate_rows(read, rows)]
    if reason := getattr(command, "reason", ""):
        lines.append(_("Reason: %(reason)s", reason=reason))
    return "\n".join([command_title(read, command, rows), *lines])


def _redirect_to_pending_request(pending: WaitsForAnother) -> Response:
    """Redirect to the request, or back to the form, with a notice in the warning style ("due")."""
    if not administers(current_user.actor.groups):  # the head of an office, or an absent signer
        with reading() as read:
            flash(f"{_('Nothing has changed yet.')} {who_is_asked(read, pending.asked)}", "due")
        return redirect(pending.back or request.script_root + request.path, code=303)
    flash(_("Nothing has changed yet. Another administrator has been asked to approve it."), "due")
    return redirect(url_for("operations.approval_request_page", number=pending.asked.id), code=303)
