"""Lets the features of a fiscal year add history entries, actions and facts to a project's page."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from saanphaen.engine import NotAuthorized
from saanphaen.web.budget.layout import YearFrame
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.withdrawals.notes import ShownNote
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.core.errors import DomainError


class ProjectLink(NamedTuple):
    """An action in a menu or a row, with the domain's refusal if it is not possible now."""

    label: str
    url: str
    refusal: DomainError | NotAuthorized | None = None
    is_dangerous: bool = False


class Thumbnail(NamedTuple):
    """A small photograph."""

    url: str
    caption: str


@dataclass(frozen=True, slots=True)
class HistoryEntry:
    """Something that happened to a project. `kind` names the feature that recorded it."""

    kind: str
    day: dt.date
    title: str
    source: str = ""  # Who or what states it, or a short fact.
    url: str = ""
    lines: Sequence[tuple[str, str]] = ()  # Texts, each with a label that may be empty.
    status: tuple[str, str] | None = None  # A label and its tone.
    thumbnails: Sequence[Thumbnail] = ()
    actions: Sequence[ProjectLink] = ()
    is_withdrawn: bool = False
    withdrawal_notes: Sequence[ShownNote] = ()


@dataclass(frozen=True, slots=True)
class ProjectSection:
    """What one feature adds. `history` is oldest first, `actions` go under More, and the template reads `facts`."""

    history: Sequence[HistoryEntry] = ()
    actions: Sequence[ProjectLink] = ()
    facts: Mapping[str, object] = field(default_factory=dict)


Loader = Callable[[Reading, YearFrame, YearProject], ProjectSection]
# The order of the actions, and of the history entries of one day.
_ORDER: Final = ("contracts", "visits", "changes", "leftover", "reports", "partners")
_LOADERS: Final[dict[str, Loader]] = {}


def add_project_section(name: str, load: Loader) -> None:
    """Register the loader of one feature."""
    _LOADERS[name] = load


def project_sections(read: Reading, frame: YearFrame, project: YearProject) -> dict[str, ProjectSection]:
    """Return what each feature adds, by its name."""
    return {name: _LOADERS[name](read, frame, project) for name in _ORDER}
