"""Decides the subject and the units of a table, which a user can correct once for all its values."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from functools import cache
from typing import Final

from workflows.core.thai import canonical
from workflows.data.imports.reader.context import Correction, FileContext, SheetContext, title_cell
from workflows.data.imports.reader.headings import MEASURE, UNIT
from workflows.data.imports.reader.layout import Layout
from workflows.data.imports.reader.measures import Title, read_titles, split_unit
from workflows.data.imports.reader.series import Run, Subject
from workflows.data.imports.reader.subjects import (
    is_quantity,
    name_with_subject,
    names_collection,
    names_subject,
    new_words,
    subject_of,
    subject_of_sheet,
)
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, Choice, Origin
from workflows.imports.readers.non_data_rows import is_note
from workflows.imports.readers.pipeline.validation import NONE
from workflows.imports.readers.tables import Table

_FULL_NAMES: Final = re.compile(r"ตัวชี้วัด|ตัวบ่งชี้|เครื่องชี้|ชื่อข้อมูล|indicator|measure|kpi|tablename", re.IGNORECASE)
"""The headings of a column whose cells name indicators in full."""
_MOST_UNITS: Final = 6  # that are offered for correction
_LONGEST_KEY: Final = 60  # letters of a name


class Description:
    """The choices of one table."""

    def __init__(self, table: Table, layout: Layout, title: Title, file: FileContext, sheet: SheetContext) -> None:
        self._table, self._layout, self._title, self._file = table, layout, title, file
        self._table_key, self._sheet_lines = sheet.key_of(table), sheet.sheet_lines
        self._is_titled = title.lines != sheet.sheet_lines or bool(read_titles(table.above).lines)
        self.keys: list[str] = []
        self.subject_key = ""
        """The key of the subject, if the file adds one to names that the rows or columns give."""

    def with_subject(self, runs: list[Run]) -> list[Run]:
        """Add the subject to the names that rows and columns give. Without such names, the subject is the name."""
        labels = {run.subject.label for run in runs} - {""}
        names = {run.subject.name or "" for run in runs}
        own = labels or names - {""}
        if not own:
            return runs  # The user is asked for a name.
        name = next(iter(names)) if len(names) == 1 else None
        is_plan = self._file.for_plan and self._layout.of(MEASURE)  # A plan matches its indicators by name.
        open_labels = {label for label in own if is_quantity(label) or not is_plan}
        groups = {run.subject.sections[1] for run in runs}
        group = groups.pop() if len(groups) == 1 and any(map(is_quantity, labels)) else ""
        lines = self._title_lines(own, are_labels=bool(labels))
        subject = self._subject([*lines, group], own)
        if self._has_full_names:
            specific = self._subject([line for line in (*lines, group) if not names_collection(line, own)], own)
            subject, open_labels = (specific, open_labels) if specific else (subject, set(filter(is_quantity, own)))
        if all(name_with_subject(label, subject) == label for label in open_labels):
            subject = ""
        if not subject and not labels and not name:
            return runs  # Heading rows give several names.
        if name and not subject and not (labels and is_quantity(name)):
            chosen = self._decide_subject(name, self._name_cell(name), runs).value
            return runs if chosen in (name, NONE) else _renamed(runs, {name: chosen})
        choice = self._decide_subject(subject, self._subject_cell(subject, own), runs)
        if choice.origin is not Origin.USER:
            self.subject_key = choice.key if subject else ""
        elif not subject:
            open_labels = own
        if choice.value == NONE or choice.key in self._file.without_subject:
            return runs
        renamed = {label: name_with_subject(label, choice.value) for label in open_labels}
        titled = self._title.measure or ""  # It names a column that is headed just จำนวน.
        if titled and titled in names - own and (added := new_words(choice.value, [titled])):
            renamed[titled] = name_with_subject(titled, added)
        return _renamed(runs, renamed)

    def _title_lines(self, own: Collection[str], *, are_labels: bool) -> list[str]:
        """Return the lines of the title that are not themselves the names of the series."""
        lines = self._title.lines
        if not self._is_titled or (not are_labels and len(own) > 1 and self._title.measure in own):
            return []  # In the second case, the title is only the first of the heading rows.
        return [line for line in lines if are_labels or line not in own]

    def _subject(self, lines: Iterable[str], own: Collection[str]) -> str:
        """Return what the title and the sheet's name add to the names of the series."""
        subject = subject_of(lines, own)
        subject = subject if len(own) > 1 or new_words(subject, own) else ""
        of_sheet = subject_of_sheet(self._sheet_lines, own, self._file.provinces)
        if self._has_full_names and names_collection(of_sheet, own):
            return subject
        is_program_name = of_sheet.isascii() and not of_sheet.isupper() and not all(map(str.isascii, own))  # export_1
        if of_sheet.isascii() and (subject or (is_program_name and not any(map(is_quantity, own)))):
            return subject
        titles = [*self._title.lines, *(text for text in self._table.above if not is_note([text]))]
        shared = [*(titles if self._is_titled else ()), *self._layout.names.values(), *(own if len(own) == 1 else ())]
        return f"{subject} {new_words(of_sheet, shared)}".strip()

    def with_units(self, runs: list[Run]) -> list[Run]:
        """Replace the units that the user has corrected. Values are not converted."""
        first: dict[str | None, Run] = {}
        for run in runs:
            first.setdefault(run.subject.unit, run)
        corrected: dict[str | None, str | None] = {}
        for unit, run in list(first.items())[:_MOST_UNITS]:
            choice = self._decide_unit(unit or NONE, unit or "", self._unit_cell(run) if unit else None)
            if choice.origin is Origin.USER:
                corrected[unit] = None if choice.value == NONE else choice.value
        own = self._units_by_name([run.subject for run in runs if not run.subject.unit]) if None in first else {}
        if not corrected and not own:
            return runs

        def unit_of(subject: Subject) -> str | None:
            unit = corrected.get(subject.unit, subject.unit)
            return unit if subject.unit else own.get(subject.label or subject.name, unit)

        return [Run(subject._replace(unit=unit_of(subject)), figures) for subject, figures in runs]

    def _units_by_name(self, unitless: Iterable[Subject]) -> dict[str | None, str | None]:
        """Let the user give each of a few measures its own unit, as for people beside households."""
        names = [name for name in dict.fromkeys(subject.label or subject.name for subject in unitless) if name]
        if not 1 < len(names) <= _MOST_UNITS:
            return {}
        choices = {name: self._decide_unit(f"{NONE}/{name[:_LONGEST_KEY]}", "", None) for name in names}
        chosen = {name: choice.value for name, choice in choices.items() if choice.origin is Origin.USER}
        return {name: None if unit == NONE else unit for name, unit in chosen.items()}

    def _decide_unit(self, stated: str, value: str, source: CellRef | None) -> Choice:
        """Decide a unit. Headings that name their measures identify a table without a title."""
        key = re.sub("[@=]", "", canonical(stated))
        headings = sorted({figures.measure for figures in self._layout.figures.values()})
        is_named = not self._layout.of(MEASURE) and all(map(names_subject, headings))
        lines = self._title.lines or (headings if is_named else ())
        basis = self._basis(lines, key)
        return self._decide(Aspect.UNIT, "/".join(filter(None, (self._table_key, key))), value, source, basis)

    def _decide_subject(self, value: str, source: CellRef | None, runs: Sequence[Run]) -> Choice:
        basis = self._basis(self._title.lines, value)
        return self._decide(Aspect.SUBJECT, self._table_key, value, source, basis, runs=runs)

    def _basis(self, lines: Sequence[str], value: str) -> str:
        of_sheet = subject_of_sheet(self._sheet_lines, (), self._file.provinces)
        return "|".join([*lines, of_sheet, value]) if lines else ""

    @property
    def _has_full_names(self) -> bool:
        """Whether the rows name indicators, to which the name of their collection adds nothing."""
        return any(_FULL_NAMES.search(self._layout.names[at]) for at in self._layout.of(MEASURE))

    def _decide(
        self, aspect: Aspect, subject: str, value: str, source: CellRef | None, basis: str, *, runs: Sequence[Run] = ()
    ) -> Choice:
        """Decide a choice. A correction of an earlier table applies too, unless that table has some of these `runs`."""
        is_stated = names_subject(value) if aspect is Aspect.SUBJECT else bool(value)
        proposal = Choice(
            aspect=aspect,
            subject=subject,
            sheet=self._table.sheet.name,
            value=value or NONE,
            origin=Origin.FILE if is_stated else Origin.ASSUMED,
            source=source,
            basis=basis,
        )
        self.keys.append(proposal.key)
        earlier = self._file.corrections.get((aspect, proposal.basis))
        if earlier and earlier.cells.isdisjoint(_cells(runs)):
            proposal = replace(proposal, value=earlier.value, origin=Origin.USER)
        choice = self._file.interpreter.decide(proposal)
        if choice.origin is Origin.USER and choice.basis:
            if not earlier or earlier.value != choice.value:
                earlier = self._file.corrections[aspect, choice.basis] = Correction(choice.value, set())
            earlier.cells.update(_cells(runs))
        return choice

    def _subject_cell(self, subject: str, labels: set[str]) -> CellRef | None:
        parts = ((text, subject_of(read_titles([text]).lines, labels)) for text in self._table.above)
        title = next((text for text, part in parts if part and part in subject), "")
        is_in_rows = not title and new_words(subject, self._sheet_lines)
        if is_in_rows and self._table.rows:
            return CellRef(self._table.sheet.name, self._table.rows[0].number)
        return title_cell(self._table, title) if subject else None

    def _name_cell(self, name: str) -> CellRef:
        if title := next((text for text in self._table.above if read_titles([text]).measure == name), ""):
            return title_cell(self._table, title)
        if name == self._title.measure:
            return CellRef(self._table.sheet.name)
        return self._table.heading_cell(next(iter([*self._layout.of(MEASURE), *self._layout.figures])))

    def _unit_cell(self, run: Run) -> CellRef:
        figure, unit = run.figures[0], run.subject.unit
        if self._layout.figures.get(figure.column) and self._layout.figures[figure.column].unit:
            return self._table.heading_cell(figure.column)
        if columns := self._layout.of(UNIT):
            return CellRef(figure.at.sheet, figure.at.row, columns[0])
        titles = (text for text in self._table.above if unit in (split_unit(canonical(text))[1], text))
        if title := next(titles, ""):
            return title_cell(self._table, title)
        return CellRef(figure.at.sheet) if unit == self._title.unit else CellRef(figure.at.sheet, figure.at.row)


def _cells(runs: Iterable[Run]) -> Iterable[object]:
    """Yield what, where and when each value is. Two tables that share one of these have different subjects."""
    return ((subject.measure, subject.location, figure.period) for subject, figures in runs for figure in figures)


def _renamed(runs: Sequence[Run], names: dict[str, str]) -> list[Run]:
    @cache
    def measure_of(measure: str, name: str) -> str:
        return measure.replace(name, names[name], 1) if name in measure else f"{names[name]} {measure}"

    def renamed(subject: Subject) -> Subject:
        name = subject.name
        if name is None or name not in names:
            return subject
        return subject._replace(name=names[name], measure=measure_of(subject.measure or name, name), label=name)

    return [Run(renamed(subject), figures) for subject, figures in runs]
