"""Records that an office has checked the account of a layout, so that its next such file needs no second check.

The account lists what an import does with each column of numbers. A confirmation stores the meaning of each of these
columns and the unit of money, under hashes of the headings without their dates. Only a person who was shown the whole
account confirms it. The rows are remembered choices of the import, so withdrawing that import deletes them.

A layout that gains or loses a column must be confirmed anew, but starts from the answers of the earlier one.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.workflows.imports.layouts import HeaderLayout, layout_of_headings, undated_layouts
from saanphaen.workflows.imports.models import RememberedChoice
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.interpretation.account import Fate
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation
from saanphaen.workflows.imports.readers.sheets import OpenedFile, column_to_letters
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX

CONFIRMED: Final = "confirmed"
"""The aspect of the remembered choices that make up a confirmation."""
_KEY_COLUMNS: Final = ("office", "kind", "layout", "aspect", "heading")
_UNIT_PREFIX: Final = "unit/"
_MAX_COMPARED_ROWS: Final = 1_000
_MIN_SHARED_COLUMNS: Final = 0.75
"""The share of a confirmed layout's columns of numbers that a later version of it still has."""
_PROVEN_ORIGINS: Final = (ChoiceOrigin.FILE, ChoiceOrigin.CHECKED)

_Place = tuple[str, str]
"""The key of a layout, and one of its headings."""


@dataclass(frozen=True, slots=True)
class LayoutStanding:
    """What an office has confirmed of a file's account."""

    is_known: bool = False
    """Whether the file is read just as the office has confirmed, or is one of our own templates."""
    confirmed_at: dt.datetime | None = None
    """When the office last confirmed the layout or an earlier version of it, even if this file departs from that."""
    new_columns: Collection[str] = ()
    """The keys of the columns that held no numbers when the layout was confirmed."""


@dataclass(frozen=True, slots=True)
class EarlierVersion:
    """A confirmed layout whose answers a similar one inherits."""

    key: str
    headings: Collection[str]
    """The headings of its columns of numbers."""


def confirm_layout(
    session: Session,
    office: str,
    kind: str,
    opened: OpenedFile,
    interpretation: Interpretation,
    *,
    now: dt.datetime,
    import_id: int,
) -> None:
    """Store the account that a person has checked. Confirmed columns that hold no numbers now keep their meaning."""
    layouts = _Layouts(opened, interpretation)
    entries = _by_place([*layouts.meanings(), *layouts.units()])
    if not entries:
        return
    shared = {"magnitude": magnitude_of(interpretation), "changed_at": now, "import_id": import_id}
    rows = [
        {"office": office, "kind": kind, "layout": key, "aspect": CONFIRMED, "heading": heading, "value": value}
        | shared
        for (key, heading), value in sorted(entries.items())
    ]
    insert = (sqlite if session.connection().dialect.name == "sqlite" else postgresql).insert(RememberedChoice)
    replaced = {name: insert.excluded[name] for name in ("value", *shared)}
    session.execute(insert.on_conflict_do_update(index_elements=_KEY_COLUMNS, set_=replaced), rows)


def layout_standing(
    session: Session,
    office: str,
    kind: str,
    opened: OpenedFile,
    interpretation: Interpretation,
    *,
    templates: Iterable[Sequence[str]] = (),
) -> LayoutStanding:
    """Compare a file's account with what the office has confirmed. `templates` has the headings of our own sheets."""
    layouts = _Layouts(opened, interpretation)
    meanings = list(layouts.meanings())
    if not meanings:
        return LayoutStanding()
    is_settled = not any(
        question.choice.aspect in (Aspect.COLUMN, Aspect.MONEY_UNIT) for question in interpretation.questions
    )
    own_keys = {layout_of_headings(headings).key for headings in templates}
    if all(key in own_keys and choice.origin is not ChoiceOrigin.USER for (key, _heading), _value, choice in meanings):
        return LayoutStanding(is_known=is_settled)
    confirmed = _load_confirmed(session, office, kind, layouts.by_key)
    open_units = [entry for entry in layouts.units() if entry[2].origin not in _PROVEN_ORIGINS]
    is_unchanged = all(
        place in confirmed and confirmed[place].value == value
        for place, value in _by_place([*meanings, *open_units]).items()
    )
    inherited = layouts.load_inherited(session, office, kind)
    known_keys = {key for key, _heading in inherited}
    return LayoutStanding(
        is_known=is_settled
        and is_unchanged
        and all(has_similar_amounts(interpretation, confirmed[place]) for place, _value, _choice in open_units),
        confirmed_at=max((row.changed_at for row in inherited.values()), default=None),
        new_columns={
            choice.key for place, _value, choice in meanings if place[0] in known_keys and place not in inherited
        },
    )


def confirmed_units(
    session: Session, office: str, kind: str, opened: OpenedFile, interpretation: Interpretation
) -> list[tuple[InterpretationChoice, RememberedChoice]]:
    """Return each unit of money that the file leaves open, with the one that the office confirmed for its place."""
    layouts = _Layouts(opened, interpretation)
    assumed = [(place, choice) for place, _value, choice in layouts.units() if choice.origin is ChoiceOrigin.ASSUMED]
    confirmed = layouts.load_inherited(session, office, kind) if assumed else {}
    return [(choice, confirmed[place]) for place, choice in assumed if place in confirmed]


def earlier_versions(
    session: Session, office: str, kind: str, layouts: Iterable[HeaderLayout]
) -> dict[str, EarlierVersion]:
    """Return, by the key of each unconfirmed undated layout, the confirmed one that it most resembles."""
    query = (
        select(RememberedChoice.layout, RememberedChoice.heading)
        .filter_by(office=office, kind=kind, aspect=CONFIRMED)
        .where(~RememberedChoice.heading.startswith(_UNIT_PREFIX))
        .order_by(RememberedChoice.changed_at.desc())
        .limit(_MAX_COMPARED_ROWS)
    )
    confirmed: defaultdict[str, set[str]] = defaultdict(set)
    for key, heading in session.execute(query):
        confirmed[key].add(heading)
    versions = {}
    for key, headings in {layout.key: set(layout.headings.values()) for layout in layouts}.items():
        shared = {
            earlier: len(columns & headings)
            for earlier, columns in confirmed.items()
            if len(columns & headings) >= _MIN_SHARED_COLUMNS * len(columns)
        }
        if shared and key not in confirmed:
            closest = max(shared, key=shared.__getitem__)  # Of equals, this is the latest.
            versions[key] = EarlierVersion(closest, confirmed[closest])
    return versions


def magnitude_of(interpretation: Interpretation) -> int | None:
    """Return the order of magnitude of the average amount per record."""
    outcome = interpretation.outcome
    return (outcome.baht / outcome.count).adjusted() if outcome.baht and outcome.count else None


def has_similar_amounts(interpretation: Interpretation, row: RememberedChoice) -> bool:
    """Return whether the amounts have about the same magnitude as those of the file that a choice was made for.

    Units differ by three powers of ten, so amounts in another unit would be far off.
    """
    magnitude = magnitude_of(interpretation)
    if magnitude is None or row.magnitude is None:
        return magnitude == row.magnitude
    return abs(magnitude - row.magnitude) <= 1


class _Layouts:
    """Finds the layout and heading to which each column and each unit of a file belongs."""

    def __init__(self, opened: OpenedFile, interpretation: Interpretation) -> None:
        self._interpretation = interpretation
        self._column_places: dict[str, _Place] = {}
        self._first_of_sheet: dict[str | None, HeaderLayout] = {}
        self.by_key: dict[str, HeaderLayout] = {}
        for table, layout in undated_layouts(opened, interpretation):
            self.by_key[layout.key] = layout
            self._first_of_sheet.setdefault(table.sheet, layout)
            for column, choice in table.columns.items():
                letters = column_to_letters(column)
                self._column_places.setdefault(choice.key, (layout.key, layout.headings.get(letters, letters)))

    def load_inherited(self, session: Session, office: str, kind: str) -> dict[_Place, RememberedChoice]:
        """Return what the office has confirmed for each place, in its layout or else in an earlier version of that."""
        versions = earlier_versions(session, office, kind, self.by_key.values())
        sources = {key: versions[key].key if key in versions else key for key in self.by_key}
        confirmed = _load_confirmed(session, office, kind, set(sources.values()))
        return {
            (key, heading): row
            for key, source in sources.items()
            for (layout, heading), row in confirmed.items()
            if layout == source
        }

    def meanings(self) -> Iterator[tuple[_Place, str, InterpretationChoice]]:
        """Yield the place of each column of numbers, with its meaning. All years count as one meaning."""
        for column in self._interpretation.account:
            choice = column.choice
            meaning = YEAR_FIELD_PREFIX if choice.value.startswith(YEAR_FIELD_PREFIX) else choice.value
            if place := self._column_places.get(choice.key):
                yield place, meaning if column.fate is Fate.IMPORTED else IGNORE, choice

    def units(self) -> Iterator[tuple[_Place, str, InterpretationChoice]]:
        """Yield the place of each unit of money, with its value."""
        for choice in self._interpretation.choices:
            if choice.aspect is Aspect.MONEY_UNIT and (layout := self._first_of_sheet.get(choice.sheet)):
                heading = layout.headings.get(choice.subject, choice.subject)
                yield (layout.key, _UNIT_PREFIX + heading), choice.value, choice


def _by_place(entries: Iterable[tuple[_Place, str, InterpretationChoice]]) -> dict[_Place, str]:
    """Return one value for each place. If sheets with one layout are read differently, it lists all their values."""
    values: defaultdict[_Place, set[str]] = defaultdict(set)
    for place, value, _choice in entries:
        values[place].add(value)
    return {place: ",".join(sorted(found)) for place, found in values.items()}


def _load_confirmed(
    session: Session, office: str, kind: str, keys: Collection[str]
) -> Mapping[_Place, RememberedChoice]:
    if not keys:
        return {}
    query = select(RememberedChoice).filter_by(office=office, kind=kind, aspect=CONFIRMED)
    return {
        (row.layout, row.heading): row for row in session.scalars(query.where(RememberedChoice.layout.in_(list(keys))))
    }
