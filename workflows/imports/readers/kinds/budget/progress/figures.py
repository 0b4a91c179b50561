"""Reads the amounts and percentages of one table in an office's progress sheet.

Offices lay out their sheets freely, so the meaning of a column is inferred from its Thai heading and its values.
`TableGuesses` puts unclear cases to the user. `COMMITTED` is a contract's value including payments, `ORDERS` is only
its unpaid part, and `ON_BEHALF` is what another office paid. GFMIS is the government's accounting system.

Payments by another office are added to the payments, and negative rows are reversals.

The heading ก่อหนี้ผูกพัน can mean either `COMMITTED` or `ORDERS`, so the user is asked unless the figures decide.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.imports.readers.context import Title, titles_of
from saanphaen.workflows.imports.readers.figures import RowCells
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.kinds.budget.progress.headings import (
    ALLOTTED,
    COMMITTED,
    MONEY,
    ON_BEHALF,
    ORDERS,
    PAID,
    PAID_AND_ORDERED,
    PROGRESS,
    STANDBY,
)
from saanphaen.workflows.imports.readers.kinds.budget.progress.periods import in_time_order
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import sum_known_amounts
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.kinds.projects.units import IMPOSSIBLE_BAHT, decide_scales, unit_clues
from saanphaen.workflows.imports.readers.non_data_rows import SUM_WORD
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number
from saanphaen.workflows.imports.readers.tables import SheetColumn, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import (
    MIN_PROJECT_SATANG,
    is_blank_cell,
    read_amount,
    read_number,
)

COMPLETE: Final = 100
_NET: Final = "สุทธิ|หลังโอน|หลังปรับ|net"
# Matches the heading of a single period's amount, such as "brought forward" or "this month".
_PERIOD: Final = re.compile(
    "ยกมา|(?:เดือน|ไตรมาส|งวด|ครั้ง)(?:ก่อน|ที่แล้ว)|^(?!.*(?:สะสม|ถึง)).*(?:เดือน|ไตรมาส|งวด|ครั้ง|สัปดาห์)นี้"
)
# Matches the heading of a partial amount, such as own payments, one expense category or one instalment.
_PART: Final = re.compile(
    "เอง|ลงทุน|งบดำเนินงาน|(?:งบ|รายจ่าย)ประจำ(?!ปี)|อุดหนุน|รายจ่ายอื่น|^(?!.*(?:สะสม|ถึง|หลัง|ปรับ|รวม)).*(?:งวด|ครั้ง|รอบ)(?:ที่)?[0-9]"
)
# If a field has several columns, these heading patterns narrow the choice in order.
_PREFERRED: Final = {
    ALLOTTED: (_NET, "จัดสรร|ได้รับ|allo|y1", "^(?!.*ขอ(?!ง))", SUM_WORD),
    ORDERS: ("คง|ค้าง|ยังไม่", SUM_WORD),
    PAID: ("สะสม|cumulative", SUM_WORD),
    PROGRESS: ("ร้อยละ",),
}
# The percentages that the texts "finished" and "not started" stand for.
_STATUS: Final = {COMPLETE: "(?:ดำเนินการ)?(?:แล้วเสร็จ|เสร็จ(?:สิ้น|แล้ว)*)", 0: "ยังไม่(?:ได้|เริ่ม|ดำเนินการ)+"}
_DASH: Final = re.compile(r"[-–—−][-–—−\s]*")
_MIN_EVIDENCE_RATIO: Final = 10  # The rows needed for one interpretation per row that supports the other.


class Figures:
    """Decides which columns count, their unit, and whether commitments include payments."""

    def __init__(
        self, guesses: TableGuesses, rows: Sequence[RowCells], notes: Sequence[Title], findings: list[ReaderFinding]
    ) -> None:
        self._guesses = guesses
        self._findings = findings
        table = guesses.table
        self._rows = rows
        self._summed_fields: set[str] = set()
        self.columns = {name: self._choose_columns(name) for name in (*MONEY, PROGRESS)}
        # If the chosen payment column is a total, it already includes the payments by other offices. "เอง" marks own
        # payments.
        has_own_part = any(
            "เอง" in column.heading and column.field == PAID and column not in self.columns[PAID]
            for column in table.columns
        )
        if has_own_part or any(re.search(SUM_WORD, column.heading) for column in self.columns[PAID]):
            self.columns[ON_BEHALF] = []
        self._check_payments()
        money = [column for name in MONEY for column in self.columns[name]]
        self.scales = decide_scales(money, rows, unit_clues([*titles_of(table), *notes]), table.key_suffix, guesses)
        self.includes_paid = not self.columns[ORDERS] and self._includes_paid(rows)
        self._check_orders()
        self._check_shares()
        self._progress_multiplier = self._percent_factor(rows)

    def amount(self, cells: RowCells, name: str) -> int | None:
        """Return a row's amount for the field `name`, in satang.

        The amount is unknown if a cell that it needs is unreadable, because a part of a sum or an earlier month would
        lower the stored figure.
        """
        if name == PAID and not self.columns[PAID] and self.columns[ORDERS] and self._states_paid_plus_orders():
            used = self.amount(cells, COMMITTED)
            if self.is_unreadable(cells, ORDERS):
                return None
            orders = self.amount(cells, ORDERS) or 0
            return used - orders if used is not None and used >= orders else None
        amounts = self._needed_amounts(cells, name)
        return None if None in amounts else sum_known_amounts(*amounts)

    def is_unreadable(self, cells: RowCells, name: str) -> bool:
        """Return whether a cell that the field `name` needs is unreadable."""
        return None in self._needed_amounts(cells, name)

    def _needed_amounts(self, cells: RowCells, name: str) -> list[int | None]:
        """Return the amounts of the filled cells that give a field. An unreadable cell gives None."""
        amounts = [
            amount
            for column in self.columns[name]
            if (amount := self._read_amount(cells, column)) is not None
            or not is_blank_cell(cells.values.get(column.at))
        ]
        return amounts if name in self._summed_fields else amounts[-1:]

    def dashes(self, cells: RowCells) -> tuple[str, ...]:
        """Return the spending amounts that a row writes as a dash, even in a column that has only dashes."""
        dashed_fields = []
        for name, kinds in (("committed", (ORDERS, COMMITTED)), ("paid", (PAID,))):
            visible = [
                column for column in self._guesses.table.columns if column.field in kinds and not column.is_hidden
            ]
            columns = next((self.columns[kind] for kind in kinds if self.columns[kind]), None)
            columns = columns or [column for column in visible if not self._guesses.sample(column.at)]
            texts = [cells.texts[column.at] for column in columns if column.at in cells.texts]
            if texts and all(map(_DASH.fullmatch, texts)):
                dashed_fields.append(name)
        return tuple(dashed_fields)

    def progress(self, cells: RowCells) -> float | None:
        """Return the per cent of the work that is done."""
        texts = [
            cells.texts[column.at] for column in self.columns[PROGRESS] if not is_blank_cell(cells.texts.get(column.at))
        ]
        if not texts:
            return None
        number = read_number(texts[-1].removeprefix("ร้อยละ").strip())
        if number is not None and 0 <= number * self._progress_multiplier <= COMPLETE:
            return round(float(number * self._progress_multiplier), 2)
        status_percent = next(
            (percent for percent, pattern in _STATUS.items() if re.fullmatch(pattern, plain_heading(texts[-1]))), None
        )
        if status_percent is None:
            self._findings.append(
                ReaderFinding(code=Code.UNREADABLE, at=cells.at, field=PROGRESS, text=_safe_excerpt(texts[-1]))
            )
        return status_percent

    def report_unreadable(self, cells: RowCells) -> None:
        """Ask about the amounts of a row that cannot be used."""
        for column in (column for name in MONEY for column in self.columns[name]):
            if self._read_amount(cells, column) is None and not is_blank_cell(cells.values.get(column.at)):
                text = _safe_excerpt(cells.texts[column.at])
                self._findings.append(ReaderFinding(code=Code.UNREADABLE, at=cells.at, field=column.field, text=text))
                self._guesses.flag_cell("unreadable_amount", cells, column.at)

    def _read_amount(self, cells: RowCells, column: SheetColumn) -> int | None:
        amount = read_amount(cells.values.get(column.at), self.scales[column.at])
        maximum = IMPOSSIBLE_BAHT * SATANG_PER_BAHT * 10
        minimum = 0 if column.field in (ALLOTTED, STANDBY) else -maximum
        return amount if amount is not None and minimum <= amount < maximum else None

    def _choose_columns(self, name: str) -> list[SheetColumn]:
        """Return the columns that hold a field, and ask how to combine them if there are several."""
        guesses = self._guesses
        candidates = [column for column in guesses.table.columns if column.field == name and not column.is_hidden]
        candidates = [column for column in candidates if guesses.sample(column.at)]
        columns = [column for column in candidates if column.is_chosen] or candidates
        columns = [column for column in columns if re.search(r"\d", "".join(guesses.sample(column.at)))] or columns
        columns = [column for column in columns if not self._holds_order_numbers(column)]
        dated_columns = in_time_order(columns) if name in (PAID, COMMITTED, ORDERS) else []
        columns, are_parts = (dated_columns, False) if dated_columns else _preferred_columns(name, columns)
        if columns[1:] and name != PROGRESS:
            default = (
                "sum"
                if are_parts or (name == PAID and not dated_columns and self._often_decreases(columns))
                else "last"
            )
            answer = guesses.ask(
                "several_figure_columns",
                Aspect.MONEY_COLUMNS,
                default,
                guesses.heading_of(columns[-1]),
                subject=guesses.table.subject(columns[0].at),
                options=("first", "last", "sum"),
                text=", ".join(column.heading for column in columns),
            )
            columns = columns[:1] if answer == "first" else columns
            if answer == "sum":
                self._summed_fields.add(name)
        guesses.refine({column.at: "ignore" for column in candidates if column not in columns})
        return columns

    def _holds_order_numbers(self, column: SheetColumn) -> bool:
        """Return whether a column holds GFMIS purchase order numbers (ten digits) instead of amounts."""
        if column.field != ORDERS or column.is_chosen:
            return False
        numbers = [number for row in self._rows if (number := read_number(row.values.get(column.at)))]
        return bool(numbers) and all(re.fullmatch(r"[2-9]\d{9}", f"{order_number:.0f}") for order_number in numbers)

    def _check_orders(self) -> None:
        """Ask about orders that fit the budget only if they include the payments."""
        if (
            len(columns := self.columns[ORDERS]) != 1
            or columns[0].is_chosen
            or _matching_columns(columns, "คง|ค้าง|ยังไม่")
        ):
            return
        amounts = ([self.amount(row, name) or 0 for name in (ALLOTTED, ORDERS, PAID)] for row in self._rows)
        # The sum must exceed the budget by about 1%, and more than a third of the rows must show this.
        includes_payments = [
            paid <= ordered <= budget < (ordered + paid) * 99 // 100
            for budget, ordered, paid in amounts
            if ordered and paid
        ]
        if 3 * sum(includes_payments) > len(includes_payments):
            self._ask_meaning("commitment_meaning", columns[0], (ORDERS, COMMITTED))

    def _check_shares(self) -> None:
        """Ask about payments that look like percentages beside budgets in baht."""
        if len(columns := self.columns[PAID]) != 1 or columns[0].is_chosen or self.scales[columns[0].at] > 1:
            return
        paid_rows = [row for row in self._rows if self.amount(row, PAID)]
        if paid_rows[1:] and all(
            0 < (self.amount(row, PAID) or 0) <= COMPLETE * SATANG_PER_BAHT
            and (self.amount(row, ALLOTTED) or 0) >= 10 * MIN_PROJECT_SATANG
            for row in paid_rows
        ):
            self._ask_meaning("payments_or_shares", columns[0], (PAID, "ignore"))

    def _often_decreases(self, columns: Sequence[SheetColumn]) -> bool:
        """Return whether payments often fall from one column to the next, which cumulative ones do not."""
        rows = (
            [number for column in columns if (number := read_number(row.values.get(column.at)))] for row in self._rows
        )
        falls = [numbers != sorted(numbers) for numbers in rows if numbers[1:]]
        return 3 * sum(falls) > len(falls) and not _matching_columns(columns, "สะสม|วันที่")

    def _check_payments(self) -> None:
        """Ask about a single payment column that may not hold the payments since the start of the year."""
        if len(columns := self.columns[PAID]) != 1 or columns[0].is_chosen:
            return
        if _matching_columns(columns, _PERIOD):
            self._ask_meaning("period_payments", columns[0], (PAID, "ignore"))
        elif _matching_columns(columns, "^(?!.*เบิก).*ใช้จ่าย"):
            self._ask_meaning("spending_meaning", columns[0], (PAID, COMMITTED))

    def _states_paid_plus_orders(self) -> bool:
        """Return whether the commitment column's heading describes the payments plus the open orders."""
        texts = (
            column.heading if column.is_chosen else "".join(column.levels[-1:]) for column in self.columns[COMMITTED]
        )
        return any(re.search(f"ใช้จ่าย|{PAID_AND_ORDERED}", plain_heading(text)) for text in texts)

    def _includes_paid(self, rows: Sequence[RowCells]) -> bool:
        """Return whether the commitment column includes the payments, and ask if that is unclear.

        A payment above the commitment shows that the column holds only the unpaid part. If commitment and payment
        together exceed the budget, the column includes the payment.
        """
        column = next(iter(self.columns[COMMITTED]), None)
        if (
            column is None
            or column.is_chosen
            or self._states_paid_plus_orders()
            or re.search("สัญญา|รวม(?:ที่)?เบิก", column.heading.replace("ไม่รวม", ""))
        ):
            return True
        amounts = ([self.amount(row, name) or 0 for name in (ALLOTTED, COMMITTED, PAID)] for row in rows)
        samples = [
            (budget, committed, paid) for budget, committed, paid in amounts if committed > 0 < paid <= (budget or paid)
        ]
        separate_count = sum(paid > committed for _budget, committed, paid in samples)
        included_count = sum(0 < budget < (committed + paid) * 99 // 100 for budget, committed, paid in samples)
        exact_budget_count = sum(budget == committed + paid for budget, committed, paid in samples)
        if (
            not samples
            or included_count > separate_count * _MIN_EVIDENCE_RATIO
            or (not separate_count + exact_budget_count and len(samples) >= _MIN_EVIDENCE_RATIO)
        ):
            return True
        if not included_count and 3 * separate_count >= len(samples):
            self._guesses.refine({column.at: ORDERS})
            return False
        self._ask_meaning("commitment_meaning", column, (COMMITTED, ORDERS))
        return True

    def _percent_factor(self, rows: Sequence[RowCells]) -> int:
        """Return the factor that converts the progress values to percentages.

        A column that has lost its per cent format holds fractions of 1.
        """
        cells = [(row, column.at) for column in self.columns[PROGRESS] for row in rows if column.at in row.texts]
        numbers = [number for row, index in cells if (number := read_number(row.values[index]))]
        if not numbers or max(numbers) > 1 or any("%" in row.texts[index] for row, index in cells):
            return 1
        cell = self._guesses.heading_of(self.columns[PROGRESS][0])
        answer = self._guesses.ask(
            "progress_scale", Aspect.CONTEXT, "100", cell, subject=PROGRESS, options=("100", "1")
        )
        return COMPLETE // int(answer)

    def _ask_meaning(self, reason: str, column: SheetColumn, options: Sequence[str]) -> None:
        cell = self._guesses.heading_of(column)
        subject = self._guesses.table.subject(column.at)
        self._guesses.ask(
            reason, Aspect.COLUMN, options[0], cell, subject=subject, options=options, text=column.heading
        )


def _preferred_columns(name: str, columns: list[SheetColumn]) -> tuple[list[SheetColumn], bool]:
    """Return the columns that state an amount best, and whether they are parts of it."""
    if name == PAID:
        columns = _matching_columns(columns, "เบิก") or columns
        if not (cumulative_columns := [column for column in columns if not _matching_columns([column], _PERIOD)]):
            return columns, True
        columns = cumulative_columns
    if _matching_columns(columns, "เพิ่ม"):  # Only a total includes an additional allotment.
        if not (totals := _matching_columns(columns, f"{_NET}|{SUM_WORD}")):
            return columns, True
        columns = totals
    for pattern in _PREFERRED.get(name, (SUM_WORD,)):
        columns = _matching_columns(columns, pattern) or columns
    wholes = [column for column in columns if not _matching_columns([column], _PART)]
    return wholes or columns, not wholes


def _matching_columns(columns: Sequence[SheetColumn], pattern: str | re.Pattern[str]) -> list[SheetColumn]:
    return [column for column in columns if re.search(pattern, plain_heading(column.heading))]


def _safe_excerpt(text: str) -> str:
    """Return the start of a cell for a finding, or an ellipsis if it contains a personal number."""
    return "…" if find_personal_number(text) else text[:80]
