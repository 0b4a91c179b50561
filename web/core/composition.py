"""Holds the application's engine, user directory and file store, and opens transactions for views.

A "unit of work" is a transaction that may write, and a "reading" is a read-only transaction.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import TypeAlias, TypeVar

from flask import Flask, Response, abort, current_app, g, has_request_context, request
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import SYSTEM, Actor, ConcurrentUpdate, EngineError, ExpressionError, ProcessEngine, UnitOfWork
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.runtime.logs import add_instances_to_log
from saanphaen.web.core.task_forms.process_variables import UnreadableValue
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.web.core.users.directory_port import Directory
from saanphaen.workflows.core.files.kinds import chosen_kinds
from saanphaen.workflows.core.files.layout import uploads_root
from saanphaen.workflows.core.files.limits import Limits
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.core.files.virus_scan import scanner_at
from saanphaen.workflows.deadlines.analytics import PAGE_BATCHES, refresh
from saanphaen.workflows.organization.permissions import Access

EXTENSION = "saanphaen"
PREFETCH_HEADER = "X-Saanphaen-Prefetch"  # sent by hover-prefetch.js
WRITE_OBSERVER = "saanphaen_submission"  # in `g`, the form that `web.core.repeated_forms` records
_Policy = TypeVar("_Policy", bound=Access)
_REUSABLE_READING_KEY = "saanphaen_reading"
_OPEN_READINGS_KEY = "saanphaen_readings_open"
_SAVED_KEY = "saanphaen_saved"
Result = TypeVar("Result")

Reading: TypeAlias = UnitOfWork  # a read-only transaction, with the same services


@dataclass(frozen=True, slots=True)
class Composition:
    """The components of one application."""

    settings: Settings
    engine: ProcessEngine
    directory: Directory
    files: DirectoryStore
    panels: Panels = field(default_factory=Panels)


def compose(app: Flask, settings: Settings, engine: ProcessEngine, people: Directory) -> Composition:
    """Create the components and attach them to a Flask application."""
    parts = Composition(settings, engine, people, file_store(settings))
    app.extensions[EXTENSION] = parts
    app.teardown_request(_close_reusable_reading)
    return parts


def file_store(settings: Settings) -> DirectoryStore:
    """Return the store for uploaded files, which is outside all served directories."""
    return DirectoryStore(
        uploads_root(settings.data_dir),
        limits=Limits(file_bytes=settings.largest_file),
        kinds=chosen_kinds(settings.upload_types),
        scanner=scanner_at(settings.virus_scanner),
    )


def composition() -> Composition:
    """Return the components of the current application."""
    parts: Composition = current_app.extensions[EXTENSION]
    return parts


def present_user() -> SignedIn:
    """Return the user behind the `current_user` proxy, which repeats the lookup for every attribute."""
    user: SignedIn = g.get("_login_user") or current_user._get_current_object()  # noqa: SLF001
    return user


def current_access(policy: type[_Policy]) -> _Policy:
    """Return what a feature's policy allows the user in their current position."""
    return policy(present_user().actor.groups)


def directory() -> Directory:
    """Return the user directory."""
    return composition().directory


def is_prefetch() -> bool:
    """Return whether this request prefetches a page that the user has not opened yet."""
    return has_request_context() and PREFETCH_HEADER in request.headers


@contextmanager
def unit_of_work(actor: Actor | None = None, *, idempotency_key: str | None = None) -> Iterator[UnitOfWork]:
    """Open a transaction as the signed-in user, or as `actor`. It is committed when the block ends.

    A prefetch ends here with an empty response, because nobody has opened the page and no read may be recorded.
    """
    actor = actor or present_user().actor
    if actor is not SYSTEM and is_prefetch():
        abort(Response(status=HTTPStatus.NO_CONTENT))
    _close_reusable_reading()
    submission = g.get(WRITE_OBSERVER)
    saves_form = submission is not None and submission.is_saved_by(actor)
    with composition().engine.unit_of_work(actor, idempotency_key=idempotency_key) as uow:
        if saves_form:
            submission.begin(uow)
        try:
            yield uow
        finally:
            # Add the IDs of the process instances that the transaction locked to the request's log entry.
            add_instances_to_log(uow.locked)
    if saves_form:
        submission.committed()
    if actor is not SYSTEM:
        setattr(g, _SAVED_KEY, True)


def update_analytics(*, batches: int | None = PAGE_BATCHES) -> bool:
    """Add recent history to the analytics, and return whether they are complete. Call it before `reading()`."""
    _close_reusable_reading()  # An open reading would not see the new rows.
    return refresh(composition().engine, batches=batches)


def has_saved() -> bool:
    """Return whether this request has committed a user's change, which a later failure does not undo."""
    return bool(g.get(_SAVED_KEY))


@contextmanager
def trying() -> Iterator[UnitOfWork]:
    """Open a transaction as the signed-in user that allows changes but is always rolled back."""
    _close_reusable_reading()
    with composition().engine.trying(current_user.actor) as uow:
        yield uow


@contextmanager
def reading(*, hand_on: bool = False) -> Iterator[Reading]:
    """Open a read-only transaction, which has the same services as a unit of work.

    Args:
        hand_on: Keep the transaction open for the next `reading` of this request, which saves starting another. It is
            closed before any write and at the end of the request.
    """
    manager: AbstractContextManager[Reading]
    read: Reading
    manager, read = g.pop(_REUSABLE_READING_KEY, None) or _open_reading()
    open_readings: list[Reading] = g.setdefault(_OPEN_READINGS_KEY, [])
    open_readings.append(read)
    try:
        yield read
    except BaseException:
        if not manager.__exit__(*sys.exc_info()):
            raise
    else:
        if hand_on:
            setattr(g, _REUSABLE_READING_KEY, (manager, read))
        else:
            manager.__exit__(None, None, None)
    finally:
        open_readings.remove(read)


def current_or_new_reading() -> AbstractContextManager[Reading]:
    """Reuse the open read-only transaction, or open one, so that a request holds only one connection."""
    open_readings: list[Reading] = g.get(_OPEN_READINGS_KEY, [])
    return nullcontext(open_readings[-1]) if open_readings else reading()


def _open_reading() -> tuple[AbstractContextManager[Reading], Reading]:
    manager = composition().engine.reading()
    return manager, manager.__enter__()


def _close_reusable_reading(_error: BaseException | None = None) -> None:
    manager, _read = g.pop(_REUSABLE_READING_KEY, None) or (None, None)
    if manager is not None:
        with suppress(EngineError):  # its reads are done, and the next query will detect a lost connection
            manager.__exit__(None, None, None)


def transact(
    action: Callable[[UnitOfWork], Result], *, actor: Actor | None = None, idempotency_key: str | None = None
) -> Result:
    """Run an action in one transaction as the signed-in user or `actor`, and retry after a write conflict.

    Raises:
        ConcurrentUpdate: Every attempt conflicted with another transaction.
    """
    attempts = composition().engine.config.attempts
    while True:
        attempts -= 1
        try:
            with unit_of_work(actor, idempotency_key=idempotency_key) as uow:
                return action(uow)
        except ConcurrentUpdate:
            if attempts <= 0:
                raise


def evaluate_typed_feel(text: str) -> object:
    """Evaluate a value that a user typed in FEEL, the expression language of process diagrams.

    Raises:
        UnreadableValue: The text is not valid FEEL. The message is meant for the user.
    """
    try:
        return composition().engine.evaluate(text, {})
    except ExpressionError as error:
        raise UnreadableValue(_("This is not valid FEEL: %(error)s", error=error.message)) from error


def evaluate(text: str, scope: Mapping[str, object]) -> object:
    """Evaluate a form's FEEL expression. A failure returns None, which is FEEL's null."""
    try:
        return composition().engine.evaluate(text, scope)
    except EngineError:
        return None
