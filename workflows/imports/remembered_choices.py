"""Remembers how an office corrected the reading of an imported file, for its next similar file.

A choice is one such correction, and its aspect is its kind, such as a column's meaning. Choices are stored under a hash
of the table's headings (its layout), or of its title if the choice has a `basis` in that title.

A choice that describes the layout is applied, unless the new file contradicts it. A choice that can differ between two
files with one layout, such as the area, is only offered. A unit of money is applied once the office has confirmed the
layout (see `confirmed_layouts`), as long as the amounts keep their magnitude.

Names and years belong to one file, so they are neither applied nor suggested. An earlier correction of one only makes
the import ask again. The one exception is the year of a column, which is applied to the same heading in a sheet that
states the same years. Whose rows were taken is not stored.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

from sqlalchemy import delete, select
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.confirmed_layouts import (
    CONFIRMED,
    EarlierVersion,
    confirmed_units,
    earlier_versions,
    has_similar_amounts,
    magnitude_of,
)
from saanphaen.workflows.imports.layouts import HeaderLayout, header_candidates, header_layouts, undated_layouts
from saanphaen.workflows.imports.models import RememberedChoice
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    choice_key,
    split_key,
)
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, RowRole
from saanphaen.workflows.imports.readers.pipeline.validation import NONE, parse_rows
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX
from saanphaen.workflows.imports.readers.values.scales import MONEY_UNITS

Interpret = Callable[[Choices], Interpretation]
_Layouts = Mapping[str | None, HeaderLayout]
_EarlierVersions = Callable[[Iterable[HeaderLayout]], Mapping[str, EarlierVersion]]

_APPLIED_ASPECTS: Final = (Aspect.RECORD_START, Aspect.DATE_ORDER, Aspect.MONEY_COLUMNS)
_OFFERED_ASPECTS: Final = (Aspect.AREA, Aspect.DECIMAL_MARK, Aspect.MONEY_UNIT, Aspect.SUBJECT, Aspect.UNIT)
_STATED_ASPECTS: Final = (Aspect.AREA, Aspect.MONEY_UNIT, Aspect.PERIOD)
_ANY_LAYOUT: Final = ""
_MAX_RECALLED: Final = 1_000


@dataclass(frozen=True, slots=True)
class RecalledChoices:
    """The remembered choices that fit a file."""

    applied: Choices = field(default_factory=dict)
    offered: Choices = field(default_factory=dict)
    """These take effect only if the user confirms them. A name or year among them only causes a question."""
    doubted_units: Choices = field(default_factory=dict)
    """The confirmed units of money that do not fit the file's amounts. Each causes a question."""


def is_name_or_year(key: str, value: str) -> bool:
    """Return whether a choice describes one file's content, so that the layout alone cannot carry it over."""
    aspect = split_key(key)[0]
    return aspect in (Aspect.SUBJECT, Aspect.PERIOD) or (
        aspect is Aspect.COLUMN and value.startswith(YEAR_FIELD_PREFIX)
    )


def remember_choices(
    session: Session,
    office: str,
    kind: str,
    opened: OpenedFile,
    interpretation: Interpretation,
    *,
    now: dt.datetime,
    import_id: int | None = None,
) -> None:
    """Store the user's choices for a file's layouts, replacing those that were remembered before."""
    layouts = header_layouts(opened, interpretation)
    values: dict[tuple[str, str, str], set[str]] = {}
    for choice in (candidate for candidate in interpretation.choices if candidate.origin is ChoiceOrigin.USER):
        for key, heading, value in _entries(choice, opened, layouts):
            values.setdefault((key, choice.aspect.value, heading), set()).add(value)
    original_import_ids = {
        (row.layout, row.aspect, row.heading, row.value): row.import_id
        for row in _load_remembered(session, office, kind)
    }
    delete_for_office = (
        delete(RememberedChoice).filter_by(office=office, kind=kind).where(RememberedChoice.aspect != CONFIRMED)
    )
    session.execute(
        delete_for_office.where(RememberedChoice.layout.in_(_layout_keys(layouts) | _title_keys(interpretation)))
    )
    shared = {"office": office, "kind": kind, "magnitude": magnitude_of(interpretation), "changed_at": now}
    rows = [
        {
            "layout": key,
            "aspect": aspect,
            "heading": heading,
            "value": value,
            "import_id": original_import_ids.get((key, aspect, heading, value), import_id),
            **shared,
        }
        for (key, aspect, heading), chosen in sorted(values.items())
        if len(chosen) == 1  # Otherwise it depends on the sheet, not on the layout.
        for value in chosen
    ]
    if rows:  # A colleague may be importing the same form into another target.
        dialect = sqlite if session.connection().dialect.name == "sqlite" else postgresql
        session.execute(dialect.insert(RememberedChoice).on_conflict_do_nothing(), rows)


def forget_choices(
    session: Session, office: str, kind: str, opened: OpenedFile, interpretation: Interpretation
) -> None:
    """Delete the choices that an office would be given for a file, and its confirmation of the layout."""
    layouts = header_layouts(opened, interpretation)
    headers = _find_remembered_headers(_load_remembered(session, office, kind), opened)
    keys = _layout_keys(layouts).union(*map(_recalled_title_keys, interpretation.choices))
    keys |= {layout.key for _table, layout in undated_layouts(opened, interpretation)}
    same_layout = RememberedChoice.layout.in_(keys | {row.layout for _first, row in headers.values()})
    same_heading = RememberedChoice.heading.in_(
        {key for layout in layouts.values() for key in layout.headings.values()}
    )
    matches = same_layout | (same_heading & (RememberedChoice.layout == _ANY_LAYOUT))
    session.execute(delete(RememberedChoice).filter_by(office=office, kind=kind).where(matches))


def recall_choices(
    session: Session, office: str, kind: str, opened: OpenedFile, interpret: Interpret
) -> RecalledChoices:
    """Return the remembered choices for a file. `interpret` reads the file with the given choices."""
    rows = _load_remembered(session, office, kind)
    versions = partial(earlier_versions, session, office, kind)
    recalled = _recall_corrections(rows, versions, opened, interpret) if rows else RecalledChoices()
    current = interpret(recalled.applied)
    confirmed = [
        (choice, row)
        for choice, row in confirmed_units(session, office, kind, opened, current)
        if row.value in MONEY_UNITS
    ]
    units = {choice.key: row.value for choice, row in confirmed}
    recalled = replace(recalled, offered={key: value for key, value in recalled.offered.items() if key not in units})
    asked_keys = {question.choice.key for question in current.questions}
    # Where the reader assumes the confirmed unit anyway, the file need not be read again.
    changes = {
        choice.key: row.value for choice, row in confirmed if choice.value != row.value or choice.key in asked_keys
    }
    trial = interpret({**recalled.applied, **changes}) if changes else current
    if all(has_similar_amounts(trial, row) for _choice, row in confirmed) and not (
        changes and _is_worse(trial, current)
    ):
        return replace(recalled, applied={**recalled.applied, **changes})
    return replace(recalled, doubted_units=units)


def _recall_corrections(
    rows: Sequence[RememberedChoice], versions: _EarlierVersions, opened: OpenedFile, interpret: Interpret
) -> RecalledChoices:
    proposal = interpret({})
    switched = _recall_flat_or_printed(rows, opened, proposal, interpret)
    trial = interpret(switched) if switched else proposal
    if switched and (_is_worse(trial, proposal) or _ignores_statements(trial, proposal)):
        recalled = _recall_within_tables(rows, versions, opened, proposal, interpret)
        return RecalledChoices(recalled.applied, {**switched, **recalled.offered})
    recalled = _recall_within_tables(rows, versions, opened, trial, lambda choices: interpret({**switched, **choices}))
    return RecalledChoices({**switched, **recalled.applied}, recalled.offered)


def _recall_flat_or_printed(
    rows: Sequence[RememberedChoice], opened: OpenedFile, proposal: Interpretation, interpret: Interpret
) -> dict[str, str]:
    """Return the remembered reading of each sheet. Its headings are compared as that reading finds them."""
    known = {row.layout: row.value for row in rows if row.aspect == Aspect.LAYOUT}
    proposed = {choice.sheet: choice.value for choice in proposal.choices if choice.aspect is Aspect.LAYOUT}
    choices = {}
    for value in sorted(set(known.values())):
        trial = proposal if set(proposed.values()) <= {value} else interpret({Aspect.LAYOUT: value})
        for sheet, layout in header_layouts(opened, trial).items():
            if known.get(layout.key) == value:
                choices[choice_key(Aspect.LAYOUT, sheet=sheet)] = value
    return choices


def _ignores_statements(trial: Interpretation, before: Interpretation) -> bool:
    """Return whether a trial reads a total as a record, or loses a unit, year or area that is stated for a sheet."""
    values = {choice.key: choice.value for choice in trial.choices}
    stated = (
        choice
        for choice in before.choices
        if choice.aspect in _STATED_ASPECTS and choice.origin is ChoiceOrigin.FILE and not choice.subject
    )
    totals = (place for place, role in before.roles.items() if role is RowRole.TOTAL)
    adds_total = any(trial.roles.get(place) is RowRole.DATA for place in totals)
    return adds_total or any(values.get(choice.key) != choice.value for choice in stated)


def _recall_within_tables(
    rows: Sequence[RememberedChoice],
    versions: _EarlierVersions,
    opened: OpenedFile,
    current: Interpretation,
    interpret: Interpret,
) -> RecalledChoices:
    """Return the remembered header rows, columns and other choices that fit the `current` interpretation."""
    headers = _find_remembered_headers(rows, opened)
    applied = {
        choice_key(Aspect.HEADER_ROWS, sheet=sheet): _format_row_range(first, int(row.value))
        for sheet, (first, row) in headers.items()
    }
    with_headers = interpret(applied) if applied else current
    layouts = header_layouts(opened, with_headers)
    earlier = versions(layout.undated for layout in layouts.values() if layout.undated)
    columns, is_safe = _recall_column_meanings(rows, layouts, earlier, with_headers)
    same_years = _recall_same_years(rows, layouts, earlier)
    years = {key: value for key, value in columns.items() if is_name_or_year(key, value) and key not in same_years}
    applied |= {key: value for key, value in columns.items() if key not in years} | same_years
    data_rows = (place for place, role in current.roles.items() if role is RowRole.DATA and place.sheet in headers)
    drops_rows = any(place.row < headers[place.sheet][0] for place in data_rows)
    if applied:
        if drops_rows or not is_safe or _is_worse(trial := interpret(applied), current):
            return RecalledChoices(offered=applied | years)
        current = trial
    # None stands for the corrections that were remembered by title.
    for aspect in (*_APPLIED_ASPECTS, None):
        remembered = _recall_aspect(aspect, rows, layouts, current) if aspect else _sure_corrections(rows, current)
        if not remembered:
            continue
        choices = applied | {key: row.value for key, row in remembered.items()}
        trial = interpret(choices)
        if not _is_worse(trial, current):
            applied = choices
            current = trial
    titled = _title_corrections(rows, current)
    offered = years | {choice.key: row.value for choice, row in titled if is_name_or_year(choice.key, row.value)}
    for aspect in _OFFERED_ASPECTS:
        remembered = _recall_aspect(aspect, rows, layouts, current)
        choices = {key: row.value for key, row in remembered.items()}
        if remembered and aspect is Aspect.MONEY_UNIT:
            trial = interpret(applied | choices)
            if _is_worse(trial, current) or not all(has_similar_amounts(trial, row) for row in remembered.values()):
                continue
        offered |= choices
    return RecalledChoices(applied, offered)


def _load_remembered(session: Session, office: str, kind: str) -> Sequence[RememberedChoice]:
    query = select(RememberedChoice).filter_by(office=office, kind=kind).where(RememberedChoice.aspect != CONFIRMED)
    return session.scalars(query.order_by(RememberedChoice.changed_at.desc()).limit(_MAX_RECALLED)).all()


def _layout_keys(layouts: _Layouts) -> set[str]:
    undated = {layout.undated.key for layout in layouts.values() if layout.undated}
    dated = {
        layout.key_with_years(layout.undated.key) for layout in layouts.values() if layout.undated and layout.years
    }
    return {key for layout in layouts.values() for key in (layout.key, layout.exact_key)} | undated | dated


def _title_key(choice: InterpretationChoice) -> str:
    """Return a key based on a table's title, because tables on different subjects share their headings."""
    basis = "|".join([choice.basis, *choice.conflict])
    return hashlib.sha256(f"{choice.aspect}|{canonical(basis)}".encode()).hexdigest()


def _recalled_title_keys(choice: InterpretationChoice) -> tuple[str, ...]:
    """Return the key of an answer to the same conflict, followed by that of any correction of the same title."""
    return (_title_key(choice), _title_key(replace(choice, conflict=()))) if choice.basis else ()


def _title_keys(interpretation: Interpretation) -> set[str]:
    return {_title_key(choice) for choice in interpretation.choices if choice.basis}


def _title_corrections(
    rows: Sequence[RememberedChoice], current: Interpretation
) -> list[tuple[InterpretationChoice, RememberedChoice]]:
    """Return the corrections that were made to tables with the same titles."""
    known = {row.layout: row for row in rows}
    matches = ((choice, [key for key in _recalled_title_keys(choice) if key in known]) for choice in current.choices)
    return [(choice, known[keys[0]]) for choice, keys in matches if keys]


def _sure_corrections(rows: Sequence[RememberedChoice], current: Interpretation) -> dict[str, RememberedChoice]:
    """Return the corrections by title that can be applied without confirmation."""
    titled = _title_corrections(rows, current)
    return {choice.key: row for choice, row in titled if not is_name_or_year(choice.key, row.value)}


def _entries(choice: InterpretationChoice, opened: OpenedFile, layouts: _Layouts) -> Iterator[tuple[str, str, str]]:
    """Yield the layout, heading and value to store. Header rows are stored by their text, with their count."""
    if choice.basis:
        yield _title_key(choice), "", choice.value
        return
    for layout in _layouts_of(choice.sheet, layouts):
        heading = layout.headings.get(choice.subject) if choice.subject else ""
        heading = choice.subject if choice.aspect is Aspect.UNIT and choice.subject.startswith(NONE) else heading
        if choice.aspect is Aspect.HEADER_ROWS and (numbers := parse_rows(choice.value)):
            sheet = next(candidate for candidate in opened.sheets if candidate.name == choice.sheet)
            if text := header_candidates(sheet, len(numbers)).get(numbers[0]):
                yield layout.key, text, str(len(numbers))
        elif heading is not None and choice.aspect in (
            Aspect.LAYOUT,
            Aspect.COLUMN,
            *_APPLIED_ASPECTS,
            *_OFFERED_ASPECTS,
        ):
            yield layout.key, heading, choice.value
            if choice.aspect is Aspect.COLUMN:
                yield layout.exact_key, heading, choice.value
            if choice.aspect is Aspect.COLUMN and layout.undated:
                if not is_name_or_year(choice.key, choice.value):
                    yield layout.undated.key, layout.undated.headings.get(choice.subject, heading), choice.value
                elif layout.years:
                    yield layout.key_with_years(layout.undated.key), heading, choice.value


def _find_remembered_headers(
    rows: Sequence[RememberedChoice], opened: OpenedFile
) -> dict[str | None, tuple[int, RememberedChoice]]:
    """Return the sheets that have a remembered header, each with the row where it begins. The latest one wins."""
    headers = [row for row in rows if row.aspect == Aspect.HEADER_ROWS]
    headers_by_sheet = {}
    for sheet in opened.sheets:
        blocks = {height: header_candidates(sheet, int(height)) for height in {row.value for row in headers}}
        matches = ((first, row) for row in headers for first, text in blocks[row.value].items() if text == row.heading)
        if match := next(matches, None):
            headers_by_sheet[sheet.name] = match
    return headers_by_sheet


def _format_row_range(first: int, height: int) -> str:
    return f"{first}-{first + height - 1}" if height > 1 else str(first)


def _recall_column_meanings(
    rows: Sequence[RememberedChoice], layouts: _Layouts, earlier: Mapping[str, EarlierVersion], proposal: Interpretation
) -> tuple[dict[str, str], bool]:
    """Return the remembered meanings of columns, and whether they can be applied without confirmation."""
    known = {(row.layout, row.heading): row.value for row in rows if row.aspect == Aspect.COLUMN}
    latest = {heading: value for (_layout, heading), value in reversed(known.items())}
    proposed = {choice.key: choice.value for choice in proposal.choices}
    choices = {}
    is_safe = True
    for sheet, layout in layouts.items():
        inherited = _inherited_meanings(known, layout.undated or layout, earlier, sheet, proposed)
        for column, heading in layout.headings.items():
            key = choice_key(Aspect.COLUMN, column, sheet)
            states_name_or_year = is_name_or_year(key, proposed.get(key, ""))
            of_same_layout = known.get((layout.exact_key, heading))
            exact = of_same_layout or known.get((_ANY_LAYOUT, heading))
            value = of_same_layout or known.get((layout.key, heading)) or exact
            if value is None and layout.undated and not states_name_or_year:
                value = known.get((layout.undated.key, layout.undated.headings[column])) or inherited.get(column)
            if value is None and not proposal.outcome.count and heading in latest:
                # An unreadable file may be a variant of a known form.
                value = latest[heading]
                is_safe = False
            if value is None:
                continue
            choices[key] = value
            overrides_name_or_year = states_name_or_year and not is_name_or_year(key, value)
            if overrides_name_or_year and value != exact:
                is_safe = False
    return choices, is_safe


def _inherited_meanings(
    known: Mapping[tuple[str, str], str],
    undated: HeaderLayout,
    earlier: Mapping[str, EarlierVersion],
    sheet: str | None,
    proposed: Choices,
) -> dict[str, str]:
    """Return the meanings that columns had in an earlier version of their layout, by their letters.

    A meaning that the heading of a new column claims is not inherited, because it would displace that column unasked.
    """
    if (version := earlier.get(undated.key)) is None:
        return {}
    claimants = {
        proposed.get(choice_key(Aspect.COLUMN, column, sheet)): column
        for column, heading in undated.headings.items()
        if heading not in version.headings
    }
    meanings = {column: known.get((version.key, heading)) for column, heading in undated.headings.items()}
    return {
        column: meaning
        for column, meaning in meanings.items()
        if meaning and (meaning == IGNORE or claimants.get(meaning, column) == column)
    }


def _recall_same_years(
    rows: Sequence[RememberedChoice], layouts: _Layouts, earlier: Mapping[str, EarlierVersion]
) -> dict[str, str]:
    """Return the years that were given to columns with the very same headings, in sheets that stated the same years.

    A heading such as "this year" means another year in next year's file, and only the stated years reveal that.
    """
    known = {(row.layout, row.heading): row.value for row in rows if row.aspect == Aspect.COLUMN}
    years = {}
    for sheet, layout in layouts.items():
        if layout.undated and layout.years:
            key = layout.key_with_years(earlier.get(layout.undated.key, layout.undated).key)
            for column, heading in layout.headings.items():
                if year := known.get((key, heading)):
                    years[choice_key(Aspect.COLUMN, column, sheet)] = year
    return years


def _recall_aspect(
    aspect: Aspect, rows: Sequence[RememberedChoice], layouts: _Layouts, current: Interpretation
) -> dict[str, RememberedChoice]:
    """Return the remembered values for the choices of one aspect that the file leaves open."""
    known = {(row.layout, row.heading): row for row in rows if row.aspect == aspect}
    # No cell states where a record starts; the reader only infers it from one.
    origins = (ChoiceOrigin.ASSUMED, ChoiceOrigin.FILE) if aspect is Aspect.RECORD_START else (ChoiceOrigin.ASSUMED,)
    remembered = {}
    for choice in current.choices:
        if choice.aspect is aspect and choice.origin in origins and not choice.basis:
            matches = {
                known.get((layout.key, layout.headings.get(choice.subject, choice.subject)))
                for layout in _layouts_of(choice.sheet, layouts)
            }
            if len(matches) == 1 and (row := matches.pop()) is not None:
                remembered[choice.key] = row
    return remembered


def _layouts_of(sheet: str | None, layouts: _Layouts) -> list[HeaderLayout]:
    """Return the layouts that a choice applies to. A choice without a sheet applies to all of them."""
    if sheet is None:
        return list(layouts.values())
    return [layouts[sheet]] if sheet in layouts else []


def _is_worse(trial: Interpretation, before: Interpretation) -> bool:
    """Return whether a trial reads nothing, or fails a check that passed before."""
    matched = {check.source for check in trial.checks if check.agrees}
    return not trial.outcome.count or any(check.agrees and check.source not in matched for check in before.checks)
