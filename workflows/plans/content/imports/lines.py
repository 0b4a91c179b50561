"""The lines of a list as cells by field, whoever made the file, and what would become of each."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from enum import StrEnum
from typing import Final

from workflows.core.thai import canonical
from workflows.imports.readers.findings import Finding, Place
from workflows.imports.readers.interpretation.model import Interpretation
from workflows.imports.readers.sheets import narrow
from workflows.plans.content.objects.codec import clean, plain
from workflows.plans.content.objects.kinds import Body
from workflows.plans.content.objects.name_matching import key_of
from workflows.plans.content.objects.tree import Item
from workflows.plans.content.objects.values import Typed

Value = str | int | Decimal | None
"""Money is satang, a figure a decimal; either is the text that was typed where it cannot be read."""

MONEY, VALUES, TARGETS, TOTAL = "money", "values", "targets", "total"
"""The first three have a cell a year: `money.2028`."""
REMOVE: Final = "remove"
"""The cell of a workbook of ours in which one of `REMOVING` takes its object out of the plan."""
REMOVING: Final = ("ลบ", "delete", "remove")


class ListKind(StrEnum):
    """What a line is."""

    PROJECTS = "projects"
    INDICATORS = "indicators"
    ACTIVITIES = "activities"  # only in an exported workbook, where they belong to the projects


FILE_KINDS: Final = (ListKind.PROJECTS, ListKind.INDICATORS)
"""What a file can be read as."""


class State(StrEnum):
    """What becomes of a line or a cell."""

    NEW = "new"
    CHANGED = "changed"
    UNCHANGED = "unchanged"
    DOUBTFUL = "doubtful"  # of a cell: it is taken as well as can be, and somebody should look at it
    LEFT = "left"  # it is not taken
    CONFLICT = "conflict"  # of a line of a workbook: it is not taken, since the plan has changed the same cells
    REMOVED = "removed"  # of a line of a workbook: its object is taken out


class Doubt(StrEnum):
    """Why a cell should be looked at; those from NO_POINT on are not taken."""

    KEPT_AS_TYPED = "kept_as_typed"  # nothing of that name is in the plan, the register or the province
    GUESSED = "guessed"  # it is kept as typed until somebody confirms that it is one spelt a little otherwise
    UNREADABLE = "unreadable"  # it is no amount or figure, and is kept as typed
    SMALL_AMOUNT = "small_amount"  # millions may be meant; it is taken as baht, or as typed where that would cut it
    NAMESAKE = "namesake"  # the plan has a project of this name elsewhere, which the list does not have
    RENAMED = "renamed"  # the list lacks a project of this place and office, with a like name or like money
    OTHER_YEAR = "other_year"  # the list lacks this year, to which money that it restores may have been shifted
    NO_POINT = "no_point"  # it is no latitude with a longitude
    DIVIDED = "divided"  # the plan has this money in several parts, and the list does not say which changes
    CONFLICT = "conflict"  # the plan has changed it, too, since the workbook was written
    GONE = "gone"  # the plan has no such object any more, or never had
    EDITED = "edited"  # somebody has changed it in the plan since a list wrote it
    REMOVED = "removed"  # somebody has taken the project out of the plan
    NAMELESS = "nameless"
    NO_PROJECT = "no_project"  # an activity names no project, or a name that several have
    OTHER_SHEET = "other_sheet"  # the file changes the project's activities to another value
    NO_REMOVAL = "no_removal"  # it is no word that removes, or its line is of no object
    NOT_YOURS = "not_yours"  # it lies outside of what the office that sends the list may change
    OTHER_SET = "other_set"  # so does its set; the project is taken without it


OF_PEOPLE: Final = frozenset({Doubt.EDITED, Doubt.REMOVED})
"""These are taken where the sender chooses so."""
NOT_TO_MEND: Final = OF_PEOPLE | {Doubt.OTHER_SET}
"""These are no fault of the list: their lines do not come back."""
NOT_TAKEN: Final = NOT_TO_MEND | {
    Doubt.NO_POINT, Doubt.DIVIDED, Doubt.CONFLICT, Doubt.GONE, Doubt.NAMELESS, Doubt.NO_REMOVAL, Doubt.NOT_YOURS,
    Doubt.NO_PROJECT, Doubt.OTHER_SHEET,
}  # fmt: skip


@dataclass(frozen=True, slots=True, kw_only=True)
class Line:
    """One project or indicator. An empty text says nothing; an empty cell of a year says that there is none."""

    kind: ListKind
    at: Place
    cells: Mapping[str, Value]
    area: str | None = None  # as the reader of lists has found it, or guessed it
    provisional: Collection[int] | None = None  # None: the list does not say
    uid: str | None = None  # of a workbook of ours, with the stamp of the cells as they were written
    stamp: str = ""
    written: Mapping[str, str] = field(default_factory=dict)  # its amounts and figures before they were read
    same_as: str | None = None  # the namesake that its sender has said it is; empty: none of them

    def text(self, name: str) -> str:
        """Return a cell of text, empty where the line has none."""
        return clean(str(self.cells.get(name) or "")).strip()

    @property
    def is_struck(self) -> bool:
        """Whether it asks that its object be removed."""
        return self.text(REMOVE).casefold() in REMOVING

    def of_years(self, name: str) -> dict[int, Value]:
        """Return the cells that there is one of a year."""
        return {int(key.partition(".")[2]): value for key, value in self.cells.items() if key.startswith(f"{name}.")}


@dataclass(frozen=True, slots=True)
class Listed:
    """What a file says, and what its reader has found odd."""

    lines: Sequence[Line]
    findings: Sequence[Finding] = ()
    confirmed: Collection[str] = frozenset()  # the keys of the guesses to which somebody has said yes
    interpretation: Interpretation = field(default_factory=Interpretation, compare=False)


@dataclass(frozen=True, slots=True)
class Guess:
    """What a typed name resembles."""

    field: str
    typed: str
    meant: str  # the uid of an object, or the code of an area
    name: str  # of that object, or that code

    @property
    def key(self) -> str:
        """What a form or a command calls it, however the name is spaced and numbered."""
        return hashlib.sha256(f"{self.field} {key_of(self.typed)} {self.meant}".encode()).hexdigest()[:10]


@dataclass(slots=True)
class Outcome:
    """What a line would do to the plan: the objects as they would be, parents first, and by field why."""

    uid: str
    before: Mapping[str, Value] = field(default_factory=dict)
    items: list[Item[Body]] = field(default_factory=list)
    changed: set[str] = field(default_factory=set)
    doubts: dict[str, tuple[Doubt, str]] = field(default_factory=dict)  # with what was guessed, or who did it
    removes: bool = False
    guesses: list[Guess] = field(default_factory=list)

    def accepts(self, guess: Guess, confirmed: Collection[str]) -> bool:
        """Note a guess, and tell whether it may enter the plan; until then its cell is doubtful."""
        self.guesses.append(guess)
        if guess.key not in confirmed:
            self.doubts.setdefault(guess.field, (Doubt.GUESSED, guess.name))
        return guess.key in confirmed

    def keep_typed(self, typed: tuple[Typed, ...], name: str, text: str | None) -> tuple[Typed, ...]:
        """Return what an object keeps as typed, with this text for a field, or without any for it."""
        wanted = [Typed(field=name, text=clean(text))] if text else []
        if [one for one in typed if one.field == name] == wanted:
            return typed
        self.changed.add(name)
        return (*(one for one in typed if one.field != name), *wanted)


def compared(value: Value) -> str:
    """Return a cell in the form in which it is the same before and after a spreadsheet has had it."""
    return "" if value is None else canonical(narrow(clean(str(plain(value)))))
