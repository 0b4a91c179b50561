"""Knows the columns of a table of projects, and reads the texts and the money of one row."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Final

from workflows.core.thai import canonical
from workflows.imports.readers.cells.ticks import are_marks, several_answers, ticked
from workflows.imports.readers.columns import IGNORE
from workflows.imports.readers.figures import NUMBER, OF_PROVINCE, YEAR, Cells, Rows
from workflows.imports.readers.findings import Finding
from workflows.imports.readers.interpretation.choices import Aspect
from workflows.imports.readers.sheets import letters, shown
from workflows.imports.readers.tables import OF_YEAR, Column, plain_heading
from workflows.imports.readers.values.amounts import read_number, says_nothing
from workflows.imports.readers.values.areas import is_province
from workflows.imports.readers.values.years import split_years
from workflows.plans.content.project_reader import headings as heads
from workflows.plans.content.project_reader.budgets import Money, one_amount, several_amounts
from workflows.plans.content.project_reader.money_columns import select_money_columns
from workflows.plans.content.project_reader.suggested_choices import KEEP, Proposals

_NUMBER: Final = re.compile(r"(?:โครงการที่ ?)?\(?(\d{1,6}(?:[.\-/]\d{1,4}){0,5})[.)]?(?: ?\(ต่อ\)|\*+)?")
_NUMBER_IN_NAME: Final = re.compile(r"(?:โครงการที่ ?)?(\d{1,4}(?:\.\d{1,3}){0,5})(?:[.)](?!\d)|(?<=\.\d) | (?=โครงการ))")
_WITHOUT_BUDGET: Final = re.compile(r"\(?ไม่(?:ใช้|มี|ได้ใช้) ?งบ(?:ประมาณ|ฯ)?\)?|\(?บาท\)?|\((?:งบ|เงิน|อบ[ตจ]|อุดหนุน)\D*\)")
_TICKED: Final = (heads.SOURCE, heads.ISSUE, heads.PROGRAMME, heads.UNIT)


class Layout:
    """The meaning of the columns, from their headings and their cells."""

    def __init__(self, proposals: Proposals, rows: Rows) -> None:
        self.proposals, self._rows = proposals, rows
        self.money = select_money_columns(proposals)
        self.money_columns = [one for same in self.money.amounts.values() for one in same]
        self.year_at = {one.at: year for year, same in self.money.amounts.items() for one in same}
        """The year of each money column."""
        self._ticks = self._tick_columns()
        marks = {one.at for same in self._ticks.values() for one in same}
        figures = {*self.year_at, *self.money.ticks, *marks}
        visible = [one for one in proposals.table.columns if not one.is_hidden and one.at not in figures]
        fields = (*heads.LABELS, NUMBER, YEAR)
        self.columns = {one.field: one.at for one in reversed(visible) if one.field and one.field in fields}
        self._find_name(visible)
        self.name = self.columns.get(heads.NAME, -1)
        self.province = self.columns.get(OF_PROVINCE, self._column_of_provinces(visible))
        self.texts = {field: at for field, at in self.columns.items() if field in heads.TEXTS}
        used = {at: field for field, at in self.columns.items() if field != heads.ACTIVITY}
        self.taken = {*used, *figures, *(one.at for one in self.money.schedule)}
        self._record_meanings(used, marks)

    @property
    def has_names(self) -> bool:
        """False for a summary such as form ผ.01, whose column of projects only counts them."""
        cells = self.proposals.sample(self.name)
        return self.name >= 0 and 2 * sum(read_number(cell) is not None for cell in cells) <= len(cells)

    def _record_meanings(self, used: Mapping[int, str], marks: set[int]) -> None:
        meanings = {one.at: IGNORE for one in self.money.ignored if one.at not in marks} | dict(used)
        for column in self.money_columns:
            year = self.year_at[column.at]
            undated = heads.TOTAL if column.field == heads.TOTAL else heads.MONEY
            meanings[column.at] = f"{OF_YEAR}{year}" if year else undated
        self.proposals.refine(meanings)

    def _tick_columns(self) -> dict[str, list[Column]]:
        """Return the columns whose own heading is the answer, such as each funder below แหล่งงบประมาณ."""
        below: defaultdict[str, list[Column]] = defaultdict(list)
        for column in self.proposals.table.columns:
            field = heads.field_of(plain_heading(column.levels[0])) if len(column.levels) > 1 else None
            if field and field in _TICKED and not column.is_hidden and not column.is_chosen:
                below[field].append(column)
        return {
            field: same
            for field, same in below.items()
            if len(same) > 1
            and are_marks(cell for one in same for cell in self.proposals.sample(one.at) if not read_number(cell))
        }

    def _find_name(self, visible: Sequence[Column]) -> None:
        names = [one for one in visible if one.field == heads.NAME]
        detail = next((one for one in visible if one.field == heads.ACTIVITY), None)
        if len(names) > 1 and "สำคัญ" in names[0].heading:  # A flagship project is a set of those beside it.
            self.columns = {heads.SET: names[0].at, **self.columns, heads.NAME: names[1].at}
        elif detail and not names:
            self.columns[heads.NAME] = self.columns.pop(heads.ACTIVITY)
        elif detail and self._is_umbrella(names[0], detail):
            options = {letters(one.at): one for one in (detail, names[0])}
            value = self.proposals.ask(
                "repeated_project_names", Aspect.NAME_COLUMN, letters(detail.at), self.proposals.heading_of(names[0]),
                options=options, text=names[0].heading, other=detail.heading,
            )  # fmt: skip
            if options[value] is detail:
                self.columns.setdefault(heads.SET, names[0].at)
                self.columns[heads.NAME] = self.columns.pop(heads.ACTIVITY)

    def _is_umbrella(self, name: Column, detail: Column) -> bool:
        """Tell whether a few names repeat, while another column tells the rows apart."""
        names, details = self.proposals.sample(name.at), self.proposals.sample(detail.at)
        return 0 < 3 * len({*names}) <= 2 * min(len(names), len({*details})) and not name.is_chosen

    def _column_of_provinces(self, visible: Sequence[Column]) -> int:
        for column in (one for one in visible if one.field in (None, heads.UNIT)):
            cells = self.proposals.sample(column.at)
            if 2 * sum(is_province(cell.removeprefix("จังหวัด")) for cell in cells) > len(cells):
                return column.at
        return -1

    def number(self, cells: Cells) -> str | None:
        """Return a row's running number, such as `2` or `2.1`. Without a column for it, it may begin the name."""
        if NUMBER not in self.columns:
            return self.number_in_name(cells)
        text = cells.texts.get(self.columns[NUMBER])
        found = _NUMBER.fullmatch(canonical(text)) if text else None
        return found[1].removesuffix(".00").removesuffix(".0") if found else None

    def number_in_name(self, cells: Cells) -> str | None:
        """Return the running number that begins a row's name."""
        found = _NUMBER_IN_NAME.match(canonical(cells.texts.get(self.name, "")[:30]))
        return found[1].removesuffix(".0") if found else None

    def read_texts(self, cells: Cells, findings: list[Finding]) -> dict[str, str]:
        """Return the texts of a data row by field, including those of merged cells and tick columns."""
        texts = {
            name: self._rows.text(cells, at, name, in_lines=name in heads.BRIEF) for name, at in self.texts.items()
        }
        for field, columns in self._ticks.items():
            answers = ticked({one.levels[-1]: cells.texts.get(one.at, "") for one in columns})
            if len(answers) > 1:
                if answer := self.proposals.correction(cells.at.row, columns[0].at, (*answers, KEEP)):
                    texts[field] = answer
                else:
                    self.proposals.doubt("several_ticks", cells, columns[0].at, (*answers, KEEP))
                    findings.append(several_answers(cells.at, field, answers))
            elif answers:
                texts[field] = answers[0]
        return {field: text for field, text in texts.items() if text}

    def read_money(self, cells: Cells, scales: Mapping[int, int]) -> Money:
        """Return the amounts in a row's own cells, so that a merged amount counts once."""
        money = Money(dict.fromkeys(year for year in self.money.amounts if year is not None))
        for at, year in self.year_at.items():
            value = cells.values.get(at)
            if says_nothing(value):
                continue
            if (amount := one_amount(value, scales[at])) is not None:
                if year is None:
                    money.total = (money.total or 0) + amount
                else:
                    money.years[year] = (money.years[year] or 0) + amount
            elif year is None and (several := several_amounts(shown(value), scales[at])) is not None:
                money.years |= {k: v for k, v in several.years.items() if money.years.get(k) is None}
                money.add(Money(total=several.total))
            elif not _WITHOUT_BUDGET.fullmatch(cells.texts[at]):
                money.unreadable["total" if year is None else f"money.{year}"] = cells.texts[at]
        return money

    def read_years(self, cells: Cells, money: Money) -> list[int]:
        """Return the years that a data row names or ticks. An unreadable year is added to `money`."""
        if YEAR in self.columns and (text := self._rows.text(cells, self.columns[YEAR], YEAR)):
            if not (years := split_years(text)[0]):
                money.unreadable[YEAR] = text
            return years
        marks = {str(year): cells.texts[at] for at, year in self.money.ticks.items() if at in cells.texts}
        return [int(year) for year in ticked(marks)] if marks else []
