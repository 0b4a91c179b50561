"""Decides the subject and the units of an imported table, which a user can correct for all its values.

A table's subject is the topic from its title that completes vague labels, such as "rice" for a column headed "yield".
It differs from a row's `subject`, which holds the row's measure, unit and area. Each decision is recorded as a choice
with a key, under which the user can override it. `NONE` is the choice value for no subject or no unit.

A corrected subject also applies to later tables with the same title and subject, unless they have values for the same
areas and periods.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from functools import cache
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.figures import unused_row
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import (
    WHOLE_NAME_PREFIX,
    Aspect,
    ChoiceOrigin,
    InterpretationChoice,
)
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.kinds.statistics.context import FileContext, TitleCorrection
from saanphaen.workflows.imports.readers.kinds.statistics.headings import MEASURE, UNIT
from saanphaen.workflows.imports.readers.kinds.statistics.layout import Layout
from saanphaen.workflows.imports.readers.kinds.statistics.measures import Title, read_titles, split_unit
from saanphaen.workflows.imports.readers.kinds.statistics.periods import is_only_dates
from saanphaen.workflows.imports.readers.kinds.statistics.series import ValueRow, ValueSubject
from saanphaen.workflows.imports.readers.kinds.statistics.sheet_context import SheetContext, title_cell
from saanphaen.workflows.imports.readers.kinds.statistics.statuses import Remark
from saanphaen.workflows.imports.readers.kinds.statistics.subjects import (
    is_quantity,
    is_sibling,
    name_with_subject,
    names_collection,
    names_subject,
    subject_of,
    subject_of_sheet,
    words_not_in,
)
from saanphaen.workflows.imports.readers.kinds.statistics.unit_clues import (
    MAX_NAME_LENGTH_IN_KEY,
    rival_units,
    units_in,
)
from saanphaen.workflows.imports.readers.non_data_rows import is_note
from saanphaen.workflows.imports.readers.pipeline.validation import NONE
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetTable

_FULL_NAMES: Final = re.compile(r"ตัวชี้วัด|ตัวบ่งชี้|เครื่องชี้|ชื่อข้อมูล|indicator|measure|kpi|tablename", re.IGNORECASE)
"""The headings of a column whose cells name indicators in full."""
_NOTE_LABEL: Final = re.compile(r"(?:หมายเหตุ|notes?|remarks?|[\s:*])*", re.IGNORECASE)
_MAX_CORRECTABLE_UNITS: Final = 6


class TableDescription:
    """Proposes the subject and the units of one table, and applies the user's corrections."""

    def __init__(
        self, table: SheetTable, layout: Layout, title: Title, file: FileContext, sheet: SheetContext, *, is_alone: bool
    ) -> None:
        self._is_alone = is_alone  # whether the file has no other table, apart from further pages of this one
        self._table = table
        self._layout = layout
        self._title = title
        self._file = file
        self._table_key = sheet.table_key(table)
        self._sheet_lines = sheet.sheet_lines
        self._is_titled = title.lines != sheet.sheet_lines or bool(read_titles(table.title_texts).lines)
        self.choice_keys: list[str] = []
        self.findings: list[ReaderFinding] = []
        self.subject_key = ""
        """The key of the subject choice, if the file adds a subject to the names from rows or columns."""

    def with_subject(self, rows: list[ValueRow]) -> list[ValueRow]:
        """Add the subject to the names that rows and columns give. Without such names, the subject is the name."""
        labels = {row.subject.label for row in rows} - {""}
        names = {row.subject.name or "" for row in rows}
        series_names = labels or names - {""}
        if not series_names:
            return rows  # The user is asked for a name.
        name = next(iter(names)) if len(names) == 1 else None
        is_plan = self._file.for_plan and self._layout.columns_of(MEASURE)  # A plan matches its indicators by name.
        labels_to_extend = {label for label in series_names if is_quantity(label) or not is_plan}
        # A heading row above all rows of the table counts as a further line of the title.
        groups = {row.subject.sections[1] for row in rows}
        group = groups.pop() if len(groups) == 1 and any(map(is_quantity, labels)) else ""
        lines = self._title_lines(series_names, are_labels=bool(labels))
        subject = self._subject([*lines, group], series_names)
        if self._has_full_names:
            specific = self._subject(
                [line for line in (*lines, group) if not names_collection(line, series_names)], series_names
            )
            subject = specific or subject
            labels_to_extend = labels_to_extend if specific else set(filter(is_quantity, series_names))
        if all(name_with_subject(label, subject) == label for label in labels_to_extend):
            subject = ""
        if not subject and not labels and not name:
            return rows  # Heading rows give several names.
        if name and not subject and not (labels and is_quantity(name)):
            chosen = self._decide_subject(name, self._name_cell(name), rows).value.removeprefix(WHOLE_NAME_PREFIX)
            return rows if chosen in (name, NONE) else _rename_measures(rows, {name: chosen})
        if name and not labels and (lines_as_names := self._rival_names(name)):
            return self._with_chosen_name(rows, name, subject, lines_as_names)
        choice = self._decide_addition(subject, series_names, labels, rows)
        return self._with_addition(rows, choice, series_names, labels_to_extend, is_proposed=bool(subject))

    def _with_addition(
        self,
        rows: list[ValueRow],
        choice: InterpretationChoice,
        series_names: Collection[str],
        labels_to_extend: Collection[str],
        *,
        is_proposed: bool,
    ) -> list[ValueRow]:
        """Add the chosen subject to some names, or to all of them if only the user has given one."""
        if choice.origin is not ChoiceOrigin.USER:
            self.subject_key = choice.key if is_proposed else ""
        elif not is_proposed:
            labels_to_extend = series_names
        if choice.value == NONE or choice.key in self._file.omitted_subject_keys:
            return rows
        subject = choice.value.removeprefix(WHOLE_NAME_PREFIX)
        renamed = {label: name_with_subject(label, subject) for label in labels_to_extend}
        title_measure = self._title.measure or ""  # The title names a column that is headed just จำนวน (count).
        if (
            title_measure
            and title_measure not in series_names
            and any(row.subject.name == title_measure for row in rows)
            and (added := words_not_in(subject, [title_measure]))
        ):
            renamed[title_measure] = name_with_subject(title_measure, added)
        return _rename_measures(rows, renamed)

    def _rival_names(self, name: str) -> list[Clue]:
        """Return the lines of a title that could each name the measure, if there are several.

        In a file with several tables, a further line is usually the name of the report, and is only reported.
        """
        if not self._is_alone or name != self._title.measure:
            return []
        lines = ((read_titles([text]).measure, cell, text) for cell, text in self._table.titles)
        clues = [
            Clue(line, cell, text)
            for line, cell, text in lines
            if line and line in self._title.lines and not is_only_dates(line)
        ]
        return clues if len({clue.value for clue in clues}) > 1 else []

    def _with_chosen_name(self, rows: list[ValueRow], name: str, subject: str, lines: Sequence[Clue]) -> list[ValueRow]:
        """Ask which line of the title names the measure. An answer without the prefix completes `name` instead."""
        choice = self._decide(
            Aspect.SUBJECT,
            self._table_key,
            f"{WHOLE_NAME_PREFIX}{name_with_subject(name, subject)}",
            lines[0].source,
            self._basis(self._title.lines, subject),
            rows=rows,
            clues=[replace(line, value=f"{WHOLE_NAME_PREFIX}{line.value}") for line in lines],
        )
        if choice.origin is not ChoiceOrigin.USER and subject:
            self.subject_key = choice.key
        if choice.value == NONE or choice.key in self._file.omitted_subject_keys:
            return rows
        chosen = choice.value.removeprefix(WHOLE_NAME_PREFIX)
        return _rename_measures(rows, {name: name_with_subject(name, chosen) if chosen == choice.value else chosen})

    def _decide_addition(
        self, subject: str, series_names: set[str], labels: Collection[str], rows: Sequence[ValueRow]
    ) -> InterpretationChoice:
        """Decide the subject that completes the names, and report the words in it that may be a comment instead.

        These are the words of a title with several lines, those that follow names which are already complete, and those
        that may contradict the only name. The only table of a file needs no sheet's name to tell it from others, so
        that name is a rival of its title.
        """
        parts = self._subject_parts(subject, series_names)
        lines = [part for part in parts if part.source.row]
        source = self._subject_cell(subject, series_names)
        if self._is_alone and lines and lines != parts:
            return self._decide_subject(subject, source, rows, parts)
        is_complete = not labels or (self._has_full_names and not any(map(is_quantity, labels)))
        has_sibling = len(labels) == 1 and is_sibling(subject, min(labels))
        doubtful = lines if is_complete or has_sibling or len(lines) > 1 else []
        choice = self._decide_subject(subject, source, rows, is_assumed=bool(doubtful))
        if choice.origin is not ChoiceOrigin.USER and choice.key not in self._file.omitted_subject_keys:
            self.findings += (
                unused_row(RowLocation(part.source.sheet, part.source.row or 1), [part.value], Code.TITLE_IN_NAMES)
                for part in doubtful
            )
        return choice

    def _subject_parts(self, subject: str, series_names: Collection[str]) -> list[Clue]:
        """Return the words that each line of the title and the sheet's name contribute to a subject."""
        parts = {
            part: Clue(part, cell, text)
            for cell, text in self._table.titles
            if (part := subject_of(read_titles([text]).lines, series_names)) and part in subject
        }
        sheet = self._table.sheet.name
        words = words_not_in(subject_of_sheet(self._sheet_lines, series_names, self._file.provinces), parts)
        if words and subject.endswith(words) and words_not_in(words, self._title.lines):
            parts[words] = Clue(words, CellRef(sheet), sheet or "")
        return list(parts.values())

    def _title_lines(self, series_names: Collection[str], *, are_labels: bool) -> list[str]:
        """Return the lines of the title that are not themselves the names of the series."""
        lines = self._title.lines
        if not self._is_titled or (not are_labels and len(series_names) > 1 and self._title.measure in series_names):
            return []  # In the second case, the title is only the first of the heading rows.
        return [line for line in lines if are_labels or line not in series_names]

    def _subject(self, lines: Iterable[str], series_names: Collection[str]) -> str:
        """Return what the title and the sheet's name add to the names of the series."""
        subject = subject_of(lines, series_names)
        subject = subject if len(series_names) > 1 or words_not_in(subject, series_names) else ""
        sheet_subject = subject_of_sheet(self._sheet_lines, series_names, self._file.provinces)
        if self._has_full_names and names_collection(sheet_subject, series_names):
            return subject
        # A sheet name that a program generated, such as export_1, is not a subject.
        is_program_name = (
            sheet_subject.isascii() and not sheet_subject.isupper() and not all(map(str.isascii, series_names))
        )
        if sheet_subject.isascii() and (subject or (is_program_name and not any(map(is_quantity, series_names)))):
            return subject
        titles = [*self._title.lines, *(text for text in self._table.title_texts if not is_note([text]))]
        shared = [
            *(titles if self._is_titled else ()),
            *self._layout.column_names.values(),
            *(series_names if len(series_names) == 1 else ()),
        ]
        return f"{subject} {words_not_in(sheet_subject, shared)}".strip()

    def with_units(self, rows: list[ValueRow], notes: Iterable[Remark]) -> list[ValueRow]:
        """Decide each unit from all cells that state one, or take the user's. Values are not converted."""
        first_row_by_unit: dict[str | None, ValueRow] = {}
        for row in rows:
            first_row_by_unit.setdefault(row.subject.unit, row)
        stated = self._stated_units(rows, notes)
        corrected: dict[str | None, str | None] = {}
        for unit, row in list(first_row_by_unit.items())[:_MAX_CORRECTABLE_UNITS]:
            source = self._unit_cell(row) if unit else None
            clues = []
            if unit and source and (rivals := rival_units(unit, stated, first_row_by_unit)):
                own = next((clue for clue in stated if clue.value == unit), Clue(unit, source, unit))
                clues = [own, *rivals]
            choice = self._decide_unit(unit or NONE, unit or "", source, clues)
            if choice.origin is ChoiceOrigin.USER:
                corrected[unit] = None if choice.value == NONE else choice.value
        units_by_name = (
            self._units_by_name([row.subject for row in rows if not row.subject.unit])
            if None in first_row_by_unit
            else {}
        )
        if not corrected and not units_by_name:
            return rows

        def unit_of(subject: ValueSubject) -> str | None:
            unit = corrected.get(subject.unit, subject.unit)
            return unit if subject.unit else units_by_name.get(subject.label or subject.name, unit)

        return [ValueRow(subject._replace(unit=unit_of(subject)), figures) for subject, figures in rows]

    def _stated_units(self, rows: Sequence[ValueRow], notes: Iterable[Remark]) -> list[Clue]:
        """Return the units of titles, of notes that only state one, and of rows whose column has another."""
        sheet = self._table.sheet.name
        titles = [(cell, text) for cell, text in self._table.titles if not is_note([text])]
        declarations = [note for note in notes if _NOTE_LABEL.fullmatch(split_unit(canonical(note.text))[0])]
        lines = [*titles, *declarations, *([(CellRef(sheet), sheet or "")] if self._is_alone else [])]
        clues = [
            replace(clue, kind="note" if is_note([text]) else "title")
            for source, text in lines
            for clue in units_in(text, source)
        ]
        column = next(iter(self._layout.columns_of(UNIT, MEASURE)[::-1]), None)
        overruled = {
            row.subject.row_unit: row.at.row for row in reversed(rows) if row.subject.row_unit != row.subject.unit
        }
        return [*clues, *(Clue(unit, CellRef(sheet, row, column), unit) for unit, row in overruled.items() if unit)]

    def _units_by_name(self, unitless: Iterable[ValueSubject]) -> dict[str | None, str | None]:
        """Let the user give each of a few measures its own unit, as for people beside households."""
        names = [name for name in dict.fromkeys(subject.label or subject.name for subject in unitless) if name]
        if not 1 < len(names) <= _MAX_CORRECTABLE_UNITS:
            return {}
        choices = {name: self._decide_unit(f"{NONE}/{name[:MAX_NAME_LENGTH_IN_KEY]}", "", None) for name in names}
        chosen = {name: choice.value for name, choice in choices.items() if choice.origin is ChoiceOrigin.USER}
        return {name: None if unit == NONE else unit for name, unit in chosen.items()}

    def _decide_unit(
        self, stated: str, value: str, source: CellRef | None, clues: Sequence[Clue] = ()
    ) -> InterpretationChoice:
        """Decide a unit. Headings that name their measures identify a table without a title."""
        key = re.sub("[@=]", "", canonical(stated))
        headings = sorted({figures.measure for figures in self._layout.value_headings.values()})
        is_named = not self._layout.columns_of(MEASURE) and all(map(names_subject, headings))
        lines = self._title.lines or (headings if is_named else ())
        basis = self._basis(lines, key)
        return self._decide(
            Aspect.UNIT, "/".join(filter(None, (self._table_key, key))), value, source, basis, clues=clues
        )

    def _decide_subject(
        self,
        value: str,
        source: CellRef | None,
        rows: Sequence[ValueRow],
        clues: Sequence[Clue] = (),
        *,
        is_assumed: bool = False,
    ) -> InterpretationChoice:
        basis = self._basis(self._title.lines, value)
        return self._decide(
            Aspect.SUBJECT, self._table_key, value, source, basis, rows=rows, clues=clues, is_assumed=is_assumed
        )

    def _basis(self, lines: Sequence[str], value: str) -> str:
        """Return the text by which a correction is matched to other tables with the same title."""
        sheet_subject = subject_of_sheet(self._sheet_lines, (), self._file.provinces)
        return "|".join([*lines, sheet_subject, value]) if lines else ""

    @property
    def _has_full_names(self) -> bool:
        """Whether the rows name indicators, to which the name of their collection adds nothing."""
        return any(
            _FULL_NAMES.search(self._layout.column_names[position]) for position in self._layout.columns_of(MEASURE)
        )

    def _decide(
        self,
        aspect: Aspect,
        choice_subject: str,
        value: str,
        source: CellRef | None,
        basis: str,
        *,
        rows: Sequence[ValueRow] = (),
        clues: Sequence[Clue] = (),
        is_assumed: bool = False,
    ) -> InterpretationChoice:
        """Resolve a choice, which is a question if it has conflicting `clues`.

        An earlier table's correction applies too, unless its values overlap `rows`.
        """
        is_stated = not is_assumed and (names_subject(value) if aspect is Aspect.SUBJECT else bool(value))
        proposal = InterpretationChoice(
            aspect=aspect,
            subject=choice_subject,
            sheet=self._table.sheet.name,
            value=value or NONE,
            origin=ChoiceOrigin.FILE if is_stated else ChoiceOrigin.ASSUMED,
            source=source,
            basis=basis,
        )
        self.choice_keys.append(proposal.key)
        earlier = self._file.corrections.get((aspect, proposal.basis))
        if earlier and earlier.value_keys.isdisjoint(_value_keys(rows)):
            proposal = replace(proposal, value=earlier.value, origin=ChoiceOrigin.USER)
        interpreter = self._file.interpreter
        is_open = clues and proposal.origin is not ChoiceOrigin.USER
        choice = interpreter.weigh(proposal, clues) if is_open else interpreter.decide(proposal)
        if choice.origin is ChoiceOrigin.USER and choice.basis:
            if not earlier or earlier.value != choice.value:
                earlier = self._file.corrections[aspect, choice.basis] = TitleCorrection(choice.value, set())
            earlier.value_keys.update(_value_keys(rows))
        return choice

    def _subject_cell(self, subject: str, labels: set[str]) -> CellRef | None:
        """Return the cell from which the subject was read."""
        parts = ((text, subject_of(read_titles([text]).lines, labels)) for text in self._table.title_texts)
        title = next((text for text, part in parts if part and part in subject), "")
        is_in_rows = not title and words_not_in(subject, self._sheet_lines)
        if is_in_rows and self._table.rows:
            return CellRef(self._table.sheet.name, self._table.rows[0].number)
        return title_cell(self._table, title) if subject else None

    def _name_cell(self, name: str) -> CellRef:
        """Return the cell from which the name of the measure was read."""
        if title := next((text for text in self._table.title_texts if read_titles([text]).measure == name), ""):
            return title_cell(self._table, title)
        if name == self._title.measure:
            return CellRef(self._table.sheet.name)
        return self._table.heading_cell(next(iter([*self._layout.columns_of(MEASURE), *self._layout.value_headings])))

    def _unit_cell(self, row: ValueRow) -> CellRef:
        """Return the cell from which a row's unit was read."""
        figure = row.figures[0]
        unit = row.subject.unit
        if self._layout.value_headings.get(figure.column) and self._layout.value_headings[figure.column].unit:
            return self._table.heading_cell(figure.column)
        if columns := self._layout.columns_of(UNIT):
            return CellRef(figure.at.sheet, figure.at.row, columns[0])
        titles = (text for text in self._table.title_texts if unit in (split_unit(canonical(text))[1], text))
        if title := next(titles, ""):
            return title_cell(self._table, title)
        return CellRef(figure.at.sheet) if unit == self._title.unit else CellRef(figure.at.sheet, figure.at.row)


def _value_keys(rows: Iterable[ValueRow]) -> Iterable[object]:
    """Yield the measure, area and period of each value. Tables that share such a key differ in subject."""
    return ((subject.measure, subject.location, figure.period) for subject, figures in rows for figure in figures)


def _rename_measures(rows: Sequence[ValueRow], names: dict[str, str]) -> list[ValueRow]:
    @cache
    def measure_of(measure: str, name: str) -> str:
        return measure.replace(name, names[name], 1) if name in measure else f"{names[name]} {measure}"

    def renamed(subject: ValueSubject) -> ValueSubject:
        name = subject.name
        if name is None or name not in names:
            return subject
        return subject._replace(name=names[name], measure=measure_of(subject.measure or name, name), label=name)

    return [ValueRow(renamed(subject), figures) for subject, figures in rows]
