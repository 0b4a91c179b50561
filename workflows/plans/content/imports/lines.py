"""The types that describe the rows of an imported list, and each row's outcome.

A list is a spreadsheet of projects or indicators. It is either an office's own file or a workbook that was exported
from the plan and edited.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from enum import StrEnum
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.findings import ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation
from saanphaen.workflows.imports.readers.sheets import normalize_full_width
from saanphaen.workflows.plans.content.objects.codec import clean_content_text, to_plain
from saanphaen.workflows.plans.content.objects.kinds import Body
from saanphaen.workflows.plans.content.objects.name_matching import matching_key
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Typed

Value = str | int | Decimal | None
"""A cell's value. Money is in satang, a figure is a decimal, and an unreadable value is the typed text."""

ACTIVITIES: Final = "activities"  # describes the activities that an office's list gives for a project
MONEY = "money"
VALUES = "values"
TARGETS = "targets"
TOTAL = "total"
"""The first three fields have one cell for each year, such as `money.2028`."""
REMOVE: Final = "remove"
"""The cell of an exported workbook in which a word from `REMOVAL_WORDS` removes the row's object."""
REMOVAL_WORDS: Final = ("ลบ", "delete", "remove")


class ListKind(StrEnum):
    """The kind of object that a row describes."""

    PROJECTS = "projects"
    INDICATORS = "indicators"
    ACTIVITIES = "activities"  # only in an exported workbook, where they belong to the projects


FILE_KINDS: Final = (ListKind.PROJECTS, ListKind.INDICATORS)
"""The kinds of list that a file can be read as."""


class ImportOutcomeState(StrEnum):
    """The effect of an import on a row or a cell."""

    NEW = "new"
    CHANGED = "changed"
    UNCHANGED = "unchanged"
    DOUBTFUL = "doubtful"  # a cell that is imported as far as possible and needs review
    LEFT = "left"  # not imported
    CONFLICT = "conflict"  # a workbook row that is skipped because the same cells changed in the plan
    REMOVED = "removed"  # a workbook row whose object is removed


class Doubt(StrEnum):
    """The reason why a cell needs review. Cells with NO_POINT or a later member are not imported."""

    KEPT_AS_TYPED = "kept_as_typed"  # nothing of that name is in the plan, the register or the province
    GUESSED = "guessed"  # kept as typed until somebody confirms the match with a similar name
    UNREADABLE = "unreadable"  # not an amount or figure, so it is kept as typed
    # possibly in millions; imported as baht, or as typed if that would lose digits
    SMALL_AMOUNT = "small_amount"
    RENAMED = "renamed"  # the row may be an object that the list lacks, and the user has not said whether it is
    NO_POINT = "no_point"  # not a latitude and longitude
    NO_STRATEGY = "no_strategy"  # a part of the cell is not the number or name of a national strategy
    DIVIDED = "divided"  # the plan has this money in several parts, and the list does not say which changes
    INCOMPLETE = "incomplete"  # the cell lacks an unreadable amount, so the plan keeps the money that it has
    CONFLICT = "conflict"  # the cell has also changed in the plan since the workbook was exported
    GONE = "gone"  # the object does not exist in the plan
    EDITED = "edited"  # somebody edited the value in the plan after it was imported
    REMOVED = "removed"  # somebody removed the project from the plan
    NAMELESS = "nameless"
    NO_PROJECT = "no_project"  # an activity names no project, or a name that several have
    OTHER_SHEET = "other_sheet"  # the file changes the project's activities to another value
    NO_REMOVAL = "no_removal"  # the word does not mean removal, or the row has no object
    NOT_YOURS = "not_yours"  # outside the share that the importing office may change
    OTHER_SET = "other_set"  # the project's set is outside that share, so the project is imported without it


MANUAL_EDIT_DOUBTS: Final = frozenset({Doubt.EDITED, Doubt.REMOVED, Doubt.DIVIDED})
"""Cells with these doubts are imported only if the user chooses to override the manual edit."""
DOUBTS_NEEDING_NO_FIX: Final = MANUAL_EDIT_DOUBTS | {Doubt.OTHER_SET}
"""These doubts are not errors in the list, so their rows are not returned for correction."""
SKIPPING_DOUBTS: Final = DOUBTS_NEEDING_NO_FIX | {
    Doubt.NO_POINT,
    Doubt.NO_STRATEGY,
    Doubt.INCOMPLETE,
    Doubt.CONFLICT,
    Doubt.GONE,
    Doubt.NAMELESS,
    Doubt.NO_REMOVAL,
    Doubt.NOT_YOURS,
    Doubt.NO_PROJECT,
    Doubt.OTHER_SHEET,
}


@dataclass(frozen=True, slots=True, kw_only=True)
class ListRow:
    """One row of a list. An empty text cell changes nothing, but an empty yearly cell clears that year."""

    kind: ListKind
    at: RowLocation
    cells: Mapping[str, Value]
    area: str | None = None  # as the list reader found or guessed it
    # the years with provisional values; None if the list does not say
    provisional: Collection[int] | None = None
    uid: str | None = None  # the object's ID, in an exported workbook
    # a digest of the cells as they were exported
    stamp: str = ""
    written: Mapping[str, str] = field(default_factory=dict)  # the amounts and figures before parsing
    same_as: str | None = None  # the uid of the object that the user paired it with, or `DIFFERENT`
    overwrites: bool = False  # the user lets the row overwrite what was changed or divided in the plan
    incomplete: Collection[str] = ()  # the yearly cells that lack an amount because it is unreadable
    activities: Sequence[ListRow] = ()  # the rows that the cell `ACTIVITIES` describes
    next_uid: str | None = None  # in an exported sheet of activities, the ID in the next row that has one

    @property
    def is_exported(self) -> bool:
        """Whether the row has figures from a workbook that this application wrote."""
        return bool(self.written)

    def text(self, name: str) -> str:
        """Return a cell as text, or an empty string if the row lacks it."""
        return clean_content_text(str(self.cells.get(name) or "")).strip()

    @property
    def requests_removal(self) -> bool:
        """Whether the row asks for its object to be removed."""
        return self.text(REMOVE).casefold() in REMOVAL_WORDS

    def cells_by_year(self, name: str) -> dict[int, Value]:
        """Return the cells of a yearly field, by year."""
        return {int(key.partition(".")[2]): value for key, value in self.cells.items() if key.startswith(f"{name}.")}


@dataclass(frozen=True, slots=True)
class ParsedList:
    """The rows of a file, and the problems that its reader found."""

    lines: Sequence[ListRow]
    findings: Sequence[ReaderFinding] = ()
    confirmed: Collection[str] = frozenset()  # the keys of the guesses that the user confirmed
    answers: Choices = field(default_factory=dict)  # to the proposal's questions about figures
    interpretation: Interpretation = field(default_factory=Interpretation, compare=False)


@dataclass(frozen=True, slots=True)
class Guess:
    """An object or area that a typed name resembles."""

    field: str
    typed: str
    meant: str  # the uid of an object, or the code of an area
    name: str  # the object's name, or the area's code

    @property
    def key(self) -> str:
        """The guess's identifier in forms and commands. It ignores the name's spacing and numbering."""
        return hashlib.sha256(f"{self.field} {matching_key(self.typed)} {self.meant}".encode()).hexdigest()[:10]


@dataclass(slots=True)
class RowOutcome:
    """A row's effect on the plan: the resulting objects, parents first, and the changed and doubtful fields."""

    uid: str
    # the plan's current values, by cell
    before: Mapping[str, Value] = field(default_factory=dict)
    items: list[Item[Body]] = field(default_factory=list)
    changed: set[str] = field(default_factory=set)
    # each with the guessed name or the editor's name
    doubts: dict[str, tuple[Doubt, str]] = field(default_factory=dict)
    removes: bool = False
    removed_parts: list[str] = field(default_factory=list)  # the project's activities that the list no longer has
    inserted_before: dict[str, str] = field(default_factory=dict)  # the activity that follows a new one, by uid
    guesses: list[Guess] = field(default_factory=list)

    def adds_to(self, content: Content) -> bool:
        """Return whether the row adds an object to a plan."""
        return bool(self.items) and self.uid not in content.items

    def accepts(self, guess: Guess, confirmed: Collection[str]) -> bool:
        """Record a guess and return whether it is confirmed. An unconfirmed guess makes its cell doubtful."""
        self.guesses.append(guess)
        if guess.key not in confirmed:
            self.doubts.setdefault(guess.field, (Doubt.GUESSED, guess.name))
        return guess.key in confirmed

    def keep_typed(self, typed: tuple[Typed, ...], name: str, text: str | None) -> tuple[Typed, ...]:
        """Return an object's unparsed texts with one field's text replaced, or removed if `text` is empty."""
        replacement = [Typed(field=name, text=clean_content_text(text))] if text else []
        if [entry for entry in typed if entry.field == name] == replacement:
            return typed
        self.changed.add(name)
        return (*(entry for entry in typed if entry.field != name), *replacement)


def comparable_text(value: Value) -> str:
    """Normalise a cell's value so that a round trip through a spreadsheet does not change it."""
    return "" if value is None else canonical(normalize_full_width(clean_content_text(str(to_plain(value)))))
