"""Defines how an area declares a kind of entry that can be taken back."""

from __future__ import annotations

from collections.abc import Callable, Collection, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final, NamedTuple

from flask import Flask, abort, current_app, url_for
from sqlalchemy.orm import Session

from saanphaen.engine import EngineError, UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.withdrawals.notes import shown_notes
from saanphaen.workflows.core.errors import DomainError

_EXTENSION: Final = "withdrawable_kinds"


@dataclass(frozen=True, slots=True)
class Refusal:
    """Why an entry cannot be taken back, with the label and URL of each thing that the user can do instead."""

    reason: str
    links: Sequence[tuple[str, str]] = ()


class RepeatQuestion(NamedTuple):
    """Asks whether a figure stands that a later entry repeats. `key` is also the name of its input."""

    key: str
    text: str


class Repeats(NamedTuple):
    """The questions about an entry, and its command, which also takes the keys of the figures that do not stand."""

    questions: Sequence[RepeatQuestion]
    withdraw: Callable[[UnitOfWork, str, Collection[str]], object]


@dataclass(frozen=True, slots=True, kw_only=True)
class Entry:
    """An entry as the page shows and withdraws it.

    Attributes:
        action: The heading and the button, such as "Withdraw this report".
        name: Says which entry this is.
        url: The page that shows the entry, to which the user returns.
        done: The message after the withdrawal.
        withdraw: Calls the domain's command with the reason. The command locks the entry, checks the author and the
            dependent work, records the note and brings the tasks up to date. The preview runs it too and rolls it
            back, so it must change nothing outside the database.
        consequences: Sentences about what changes, apart from the figures and tasks.
        figures: Reads formatted figures by their labels. The preview lists those that the withdrawal changes.
        dependents: Reads a sentence about each other entry that could be withdrawn with this one, under a key that
            changes with that entry. The preview lists the sentences whose keys the withdrawal removes.
        repeats: What the user must answer if later entries repeat this one's figures.
        is_in_effect: False if there is nothing left to take back, for a command that accepts being repeated.
        hidden_inputs: The names and values that select the entry, if its ID is not enough.
        advice: What the user can do instead if it is too late.
        done_url: The page that follows the withdrawal, if it is not `url`.
        submit: Submits a withdrawal that needs a further confirmation or a second person's approval. `withdraw`
            then serves only the preview.
        approval_actions: The actions of the two-person rule that the withdrawal counts as.
        explain: Words a conflict or a missing permission that the engine reports.
        describe_error: Words an error of the domain, or returns an empty string for the usual message.
    """

    action: str
    name: str
    url: str
    done: str
    withdraw: Callable[[UnitOfWork, str], object]
    consequences: Sequence[str] = ()
    figures: Callable[[Session], Mapping[str, str]] = lambda _session: {}
    dependents: Callable[[Session], Mapping[Hashable, str]] | None = None
    repeats: Repeats | None = None
    is_in_effect: bool = True
    hidden_inputs: Sequence[tuple[str, str]] = ()
    advice: str = ""
    done_url: str = ""
    submit: Callable[[str], None] | None = None
    approval_actions: Sequence[str] = ()
    explain: Callable[[EngineError], Refusal] | None = None
    describe_error: Callable[[DomainError], str] = lambda _error: ""

    def with_answers(self, wrong_repeats: Collection[str]) -> Entry:
        """Return the entry whose withdrawal includes the repeated figures with these keys."""
        if (repeats := self.repeats) is None:
            return self
        return replace(self, withdraw=lambda uow, reason: repeats.withdraw(uow, reason, wrong_repeats))


@dataclass(frozen=True, slots=True)
class Withdrawable:
    """A kind of entry. `load` finds one by its ID, and raises a not-found error unless the user may read it."""

    name: str
    load: Callable[[Reading, int], Entry]


def install_withdrawable_kinds(app: Flask, kinds: Iterable[Withdrawable]) -> None:
    """Register the kinds of all areas, and let templates link to the page and show notes and refusals."""
    app.extensions[_EXTENSION] = {kind.name: kind for kind in kinds}
    app.jinja_env.globals.update(withdrawal_url=withdrawal_url, shown_notes=shown_notes)


def withdrawable_kinds(app: Flask) -> Mapping[str, Withdrawable]:
    """Return the registered kinds by their names."""
    kinds: Mapping[str, Withdrawable] = app.extensions[_EXTENSION]
    return kinds


def load_entry(read: Reading, kind: str, entry_id: int) -> Entry:
    """Return an entry that the user may read, or respond with 404."""
    kinds = withdrawable_kinds(current_app)
    if kind not in kinds:
        abort(404)
    return kinds[kind].load(read, entry_id)


def withdrawal_url(kind: str, entry_id: int) -> str:
    """Return the URL of the page that takes an entry back."""
    return url_for("withdrawals.ask", entry_kind=kind, entry_id=entry_id)
