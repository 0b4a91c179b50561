"""Decides the subject and the units of a table, which a user can correct once for all its values."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from typing import Final

from workflows.core.thai import canonical
from workflows.data.imports.reader.context import FileContext, title_cell
from workflows.data.imports.reader.headings import MEASURE, UNIT
from workflows.data.imports.reader.layout import Layout
from workflows.data.imports.reader.measures import Title, read_titles, split_unit
from workflows.data.imports.reader.series import Run, Subject
from workflows.data.imports.reader.subjects import is_quantity, name_with_subject, subject_of
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, Choice, Origin
from workflows.imports.readers.pipeline.validation import NONE
from workflows.imports.readers.tables import Table

_FULL_NAMES: Final = re.compile(r"ตัวชี้วัด|ตัวบ่งชี้|เครื่องชี้|ชื่อข้อมูล|indicator|measure|kpi|tablename", re.IGNORECASE)
"""The headings of a column whose cells name indicators in full."""
_MOST_UNITS: Final = 6  # that are offered for correction


class Description:
    """The choices of one table."""

    def __init__(self, table: Table, layout: Layout, title: Title, file: FileContext, table_key: str) -> None:
        self._table, self._layout, self._title, self._file, self._table_key = table, layout, title, file, table_key
        self.keys: list[str] = []
        self.subject_key = ""
        """The key of the subject, if the file adds one to names that the rows or columns give."""

    def with_subject(self, runs: list[Run], of_sheet: Title) -> list[Run]:
        """Add the subject to the names that rows and columns give. Without such names, the subject is the name."""
        labels = {run.subject.label for run in runs} - {""}
        names = {run.subject.name for run in runs}
        name = next(iter(names)) if len(names) == 1 else None
        if not labels and not name:
            return runs  # The user is asked for a name, or heading rows give several.
        own = labels or {name or ""}
        open_labels = {label for label in own if is_quantity(label) or not self._has_full_names}
        lines = [line for line in self._title.lines if labels or line != name]
        groups = {run.subject.sections[1] for run in runs}
        group = groups.pop() if len(groups) == 1 and any(map(is_quantity, labels)) else ""
        is_titled = self._title.lines != of_sheet.lines
        subject = subject_of([*(lines if is_titled else ()), group], own) if open_labels else ""
        if not subject and any(map(is_quantity, own)):
            subject = subject_of([line for line in of_sheet.lines if line != name], own)
        if all(name_with_subject(label, subject) == label for label in open_labels):
            subject = ""
        if name and not subject and not (labels and is_quantity(name)):
            chosen = self._decide(Aspect.SUBJECT, self._table_key, name, self._name_cell(name)).value
            return runs if chosen in (name, NONE) else _renamed(runs, {name: chosen})
        choice = self._decide(Aspect.SUBJECT, self._table_key, subject, self._subject_cell(subject, own))
        if choice.origin is not Origin.USER:
            self.subject_key = choice.key if subject else ""
        elif not subject:
            open_labels = own
        if choice.value == NONE or choice.key in self._file.without_subject:
            return runs
        return _renamed(runs, {label: name_with_subject(label, choice.value) for label in open_labels})

    def with_units(self, runs: list[Run]) -> list[Run]:
        """Replace the units that the user has corrected. Values are not converted."""
        first: dict[str | None, Run] = {}
        for run in runs:
            first.setdefault(run.subject.unit, run)
        corrected = {}
        for unit, run in list(first.items())[:_MOST_UNITS]:
            subject = "/".join(filter(None, (self._table_key, re.sub("[@=]", "", canonical(unit or NONE)))))
            choice = self._decide(Aspect.UNIT, subject, unit or "", self._unit_cell(run) if unit else None)
            if choice.origin is Origin.USER:
                corrected[unit] = None if choice.value == NONE else choice.value
        if not corrected:
            return runs
        return [Run(one._replace(unit=corrected.get(one.unit, one.unit)), figures) for one, figures in runs]

    @property
    def _has_full_names(self) -> bool:
        """Whether the rows name indicators, whose title only names their collection. In a plan, all rows do."""
        headings = [self._layout.names[at] for at in self._layout.of(MEASURE)]
        return any(self._file.for_plan or _FULL_NAMES.search(heading) for heading in headings)

    def _decide(self, aspect: Aspect, subject: str, value: str, source: CellRef | None) -> Choice:
        proposal = Choice(
            aspect=aspect,
            subject=subject,
            sheet=self._table.sheet.name,
            value=value or NONE,
            source=source,
            basis="|".join([*self._title.lines, value]) if self._title.lines else "",
        )
        self.keys.append(proposal.key)
        if earlier := self._file.corrections.get((aspect, proposal.basis)):
            proposal = replace(proposal, value=earlier, origin=Origin.USER)
        elif not value:
            proposal = replace(proposal, origin=Origin.ASSUMED)
        choice = self._file.interpreter.decide(proposal)
        if choice.origin is Origin.USER and choice.basis:
            self._file.corrections[aspect, choice.basis] = choice.value
        return choice

    def _subject_cell(self, subject: str, labels: set[str]) -> CellRef | None:
        parts = ((text, subject_of(read_titles([text]).lines, labels)) for text in self._table.above)
        title = next((text for text, part in parts if part and part in subject), "")
        is_in_rows = not title and subject not in (self._table.sheet.name or "")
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
