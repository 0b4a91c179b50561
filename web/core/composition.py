"""Where the parts meet: the engine with what the domain plugs into it, and the units of work that views open."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import TypeAlias, TypeVar

from flask import Flask, Response, abort, g, has_request_context, request
from flask_babel import gettext as _
from flask_login import current_user

from engine import SYSTEM, Actor, ConcurrentUpdate, EngineError, ExpressionError, ProcessEngine, UnitOfWork
from web.core.config.settings import Settings
from web.core.runtime.context_locals import present_app, present_globals
from web.core.runtime.logs import note_instances
from web.core.task_forms.process_variables import UnreadableValue
from web.core.task_panels.registry import Panels
from web.core.users.current_user import SignedIn
from web.core.users.directory_port import Directory
from workflows.core.files.kinds import chosen_kinds
from workflows.core.files.limits import Limits
from workflows.core.files.store import DirectoryStore
from workflows.core.files.virus_scan import scanner_at
from workflows.deadlines.analytics import PAGE_BATCHES, refresh
from workflows.organization.permissions import Access

EXTENSION = "saanphaen"
PREFETCH_HEADER = "X-Saanphaen-Prefetch"  # sent by hover-prefetch.js
_Policy = TypeVar("_Policy", bound=Access)
_HANDED_ON = "saanphaen_reading"
_AT_HAND = "saanphaen_readings_open"
_SAVED = "saanphaen_saved"
Result = TypeVar("Result")

Reading: TypeAlias = UnitOfWork  # the same services; a reading can change nothing


@dataclass(frozen=True, slots=True)
class Composition:
    """The parts of one application."""

    settings: Settings
    engine: ProcessEngine
    directory: Directory
    files: DirectoryStore
    panels: Panels = field(default_factory=Panels)


def compose(app: Flask, settings: Settings, engine: ProcessEngine, people: Directory) -> Composition:
    """Give an application its parts."""
    parts = Composition(settings, engine, people, file_store(settings))
    app.extensions[EXTENSION] = parts
    app.teardown_request(_close_handed_on)
    return parts


def file_store(settings: Settings) -> DirectoryStore:
    """Return where uploaded files are kept: outside of everything that is served."""
    return DirectoryStore(
        settings.data_dir / "files",
        limits=Limits(file_bytes=settings.largest_file),
        kinds=chosen_kinds(settings.upload_types),
        scanner=scanner_at(settings.virus_scanner),
    )


def composition() -> Composition:
    """Return the parts of the present application."""
    parts: Composition = present_app().extensions[EXTENSION]
    return parts


def present_user() -> SignedIn:
    """Return who `current_user` stands for: through that, each attribute costs as much as finding them."""
    user: SignedIn = present_globals().get("_login_user") or current_user._get_current_object()  # noqa: SLF001
    return user


def current_access(policy: type[_Policy]) -> _Policy:
    """Return what a feature's policy allows the user in their current position."""
    return policy(present_user().actor.groups)


def directory() -> Directory:
    """Return who knows the people."""
    return composition().directory


def is_prefetch() -> bool:
    """Tell whether this request asks for a page that nobody has opened yet."""
    return has_request_context() and PREFETCH_HEADER in request.headers


@contextmanager
def unit_of_work(actor: Actor | None = None, *, idempotency_key: str | None = None) -> Iterator[UnitOfWork]:
    """Open a transaction in the name of the signed-in person (or of `actor`); it is committed on leaving.

    A prefetch ends here with an empty answer, because nobody has opened the page and no read may be recorded.
    """
    actor = actor or present_user().actor
    if actor != SYSTEM and is_prefetch():
        abort(Response(status=HTTPStatus.NO_CONTENT))
    _close_handed_on()
    with composition().engine.unit_of_work(actor, idempotency_key=idempotency_key) as uow:
        try:
            yield uow
        finally:
            note_instances(uow.locked)
    if actor != SYSTEM:
        setattr(g, _SAVED, True)


def update_analytics(*, batches: int | None = PAGE_BATCHES) -> bool:
    """Add recent history to the analytics, and tell whether they are complete. Call it before `reading()`."""
    _close_handed_on()  # An open reading would not see the new rows.
    return refresh(composition().engine, batches=batches)


def has_saved() -> bool:
    """Tell whether this request has committed something in a person's name: what fails afterwards undoes nothing."""
    return bool(g.get(_SAVED))


@contextmanager
def trying() -> Iterator[UnitOfWork]:
    """Open a transaction of the signed-in person in which all can be done, and nothing of it stays."""
    _close_handed_on()
    with composition().engine.trying(current_user.actor) as uow:
        yield uow


@contextmanager
def reading(*, hand_on: bool = False) -> Iterator[Reading]:
    """Open a reading: the same services, nothing can be changed.

    Args:
        hand_on: Leave it open for the next reading of this request, which saves the database a transaction; whatever
            writes closes it first, and so does the end of the request.
    """
    opened: AbstractContextManager[Reading]
    read: Reading
    kept = present_globals()
    opened, read = kept.pop(_HANDED_ON, None) or _opened()
    at_hand: list[Reading] = kept.setdefault(_AT_HAND, [])
    at_hand.append(read)
    try:
        yield read
    except BaseException:
        if not opened.__exit__(*sys.exc_info()):
            raise
    else:
        if hand_on:
            setattr(kept, _HANDED_ON, (opened, read))
        else:
            opened.__exit__(None, None, None)
    finally:
        at_hand.remove(read)


def reading_at_hand() -> AbstractContextManager[Reading]:
    """Return the reading within which a template is rendered, else a new one: a request holds one connection."""
    at_hand: list[Reading] = g.get(_AT_HAND, [])
    return nullcontext(at_hand[-1]) if at_hand else reading()


def _opened() -> tuple[AbstractContextManager[Reading], Reading]:
    opened = composition().engine.reading()
    return opened, opened.__enter__()


def _close_handed_on(_error: BaseException | None = None) -> None:
    opened, _read = present_globals().pop(_HANDED_ON, None) or (None, None)
    if opened is not None:
        with suppress(EngineError):  # it has answered; that the database went away is found by whoever asks next
            opened.__exit__(None, None, None)


def transact(
    act: Callable[[UnitOfWork], Result], *, actor: Actor | None = None, idempotency_key: str | None = None
) -> Result:
    """Do an act in one transaction of the signed-in person (or of `actor`); a race lost in the database is run again.

    Raises:
        ConcurrentUpdate: It was lost several times.
    """
    attempts = composition().engine.config.attempts
    while True:
        attempts -= 1
        try:
            with unit_of_work(actor, idempotency_key=idempotency_key) as uow:
                return act(uow)
        except ConcurrentUpdate:
            if attempts <= 0:
                raise


def typed_feel(text: str) -> object:
    """Return the value that somebody has written in FEEL.

    Raises:
        UnreadableValue: It is none; the message says so to the person.
    """
    try:
        return composition().engine.evaluate(text, {})
    except ExpressionError as error:
        raise UnreadableValue(_("This is not valid FEEL: %(error)s", error=error.message)) from error


def evaluate(text: str, scope: Mapping[str, object]) -> object:
    """Evaluate a FEEL expression of a form; one that fails answers None, as the language's null."""
    try:
        return composition().engine.evaluate(text, scope)
    except EngineError:
        return None
