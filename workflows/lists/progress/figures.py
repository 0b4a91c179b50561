"""Reads the amounts and percentages of one table."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from workflows.lists.context import titles_of
from workflows.lists.figures import Cells
from workflows.lists.findings import Code, Finding
from workflows.lists.interpretation.choices import Aspect, CellRef
from workflows.lists.personal_numbers import find_number
from workflows.lists.progress.headings import ALLOTTED, COMMITTED, MONEY, ON_BEHALF, ORDERS, PAID, PROGRESS, STANDBY
from workflows.lists.progress.records import added
from workflows.lists.projects.proposals import Proposals
from workflows.lists.projects.units import IMPOSSIBLE_BAHT, decide_scales
from workflows.lists.tables import Column, plain_heading
from workflows.lists.values.amounts import SATANG, declared_scale, read_money, read_number, says_nothing

COMPLETE: Final = 100
_TOTAL: Final = "รวม|ทั้งสิ้น|ทั้งหมด|total"
_PREFERRED: Final = {
    ALLOTTED: ("สุทธิ|หลังโอน|net", "จัดสรร|ได้รับ|allo|y1", _TOTAL),
    PAID: ("เบิก", "สะสม|cumulative", _TOTAL),
    PROGRESS: ("ร้อยละ",),
}
_STATUS: Final = {COMPLETE: "(?:ดำเนินการ)?(?:แล้วเสร็จ|เสร็จ(?:สิ้น|แล้ว)*)", 0: "ยังไม่(?:ได้|เริ่ม|ดำเนินการ)+"}
_CONVINCING: Final = 10  # rows for one reading against each row for the other


class Figures:
    """Decides which columns count, their unit, and whether commitments include payments."""

    def __init__(
        self, proposals: Proposals, rows: Sequence[Cells], notes: Sequence[str], findings: list[Finding]
    ) -> None:
        self._proposals, self._findings, table = proposals, findings, proposals.table
        self._summed: set[str] = set()
        self.columns = {name: self._choose(name) for name in (*MONEY, PROGRESS)}
        if any(re.search(_TOTAL, one.heading) for one in self.columns[PAID]):
            self.columns[ON_BEHALF] = []
        titles = [*titles_of(table), *((text, CellRef(table.sheet.name)) for text in notes)]
        declared = next(((scale, cell) for text, cell in titles if (scale := declared_scale(text))), None)
        money = [one for name in MONEY for one in self.columns[name]]
        self.scales = decide_scales(money, rows, declared, table.key_suffix, proposals)
        self.includes_paid = not self.columns[ORDERS] and self._includes_paid(rows)
        self._percent = self._percent_factor(rows)

    def amount(self, cells: Cells, name: str) -> int | None:
        """Return a row's satang of one kind."""
        amounts = [amount for one in self.columns[name] if (amount := self._money(cells, one)) is not None]
        return added(*(amounts if name in self._summed else amounts[-1:]))

    def progress(self, cells: Cells) -> float | None:
        """Return the per cent of the work that is done."""
        texts = [cells.texts[one.at] for one in self.columns[PROGRESS] if not says_nothing(cells.texts.get(one.at))]
        if not texts:
            return None
        number = read_number(texts[-1].removeprefix("ร้อยละ").strip())
        if number is not None and 0 <= number * self._percent <= COMPLETE:
            return round(float(number * self._percent), 2)
        named = next((value for value, words in _STATUS.items() if re.fullmatch(words, plain_heading(texts[-1]))), None)
        if named is None:
            self._findings.append(Finding(code=Code.UNREADABLE, at=cells.at, field=PROGRESS, text=_quoted(texts[-1])))
        return named

    def report_unreadable(self, cells: Cells) -> None:
        """Ask about the amounts of a row that cannot be used."""
        for one in (one for name in MONEY for one in self.columns[name]):
            if self._money(cells, one) is None and not says_nothing(cells.values.get(one.at)):
                text = _quoted(cells.texts[one.at])
                self._findings.append(Finding(code=Code.UNREADABLE, at=cells.at, field=one.field, text=text))
                self._proposals.doubt("unreadable_amount", cells, one.at)

    def _money(self, cells: Cells, column: Column) -> int | None:
        value = cells.values.get(column.at)
        if isinstance(value, str) and re.fullmatch(r"[\d,]+\.\d\d-", value.strip()):  # GFMIS puts the minus last.
            value = f"-{value.strip()[:-1]}"
        amount, most = read_money(value, scale=self.scales[column.at]), IMPOSSIBLE_BAHT * SATANG * 10
        least = 0 if column.field in (ALLOTTED, STANDBY) else -most
        return amount if amount is not None and least <= amount < most else None

    def _choose(self, name: str) -> list[Column]:
        proposals = self._proposals
        every = [one for one in proposals.table.columns if one.field == name and not one.is_hidden]
        every = [one for one in every if proposals.sample(one.at)]
        columns = [one for one in every if one.is_chosen] or every
        columns = [one for one in columns if re.search(r"\d", "".join(proposals.sample(one.at)))] or columns
        for words in _PREFERRED.get(name, (_TOTAL,)):
            columns = [one for one in columns if re.search(words, plain_heading(one.heading))] or columns
        if columns[1:] and name != PROGRESS:
            value = proposals.ask(
                "several_figure_columns", Aspect.MONEY_COLUMNS, "last", proposals.heading_of(columns[-1]),
                subject=proposals.table.subject(columns[0].at), options=("first", "last", "sum"),
                text=", ".join(one.heading for one in columns),
            )  # fmt: skip
            columns = columns[:1] if value == "first" else columns
            self._summed |= {name} if value == "sum" else set()
        proposals.refine({one.at: "ignore" for one in every if one not in columns})
        return columns

    def _includes_paid(self, rows: Sequence[Cells]) -> bool:
        """Payments above the commitment show that it is the open part. A sum above the budget shows the reverse."""
        column = next(iter(self.columns[COMMITTED]), None)
        if column is None or column.is_chosen or re.search("สัญญา|รวม(?:ที่)?เบิก", column.heading.replace("ไม่รวม", "")):
            return True
        amounts = ([self.amount(row, name) or 0 for name in (ALLOTTED, COMMITTED, PAID)] for row in rows)
        both = [(budget, held, paid) for budget, held, paid in amounts if held > 0 < paid <= (budget or paid)]
        apart = sum(paid > held for _budget, held, paid in both)
        within = sum(0 < budget < (held + paid) * 99 // 100 for budget, held, paid in both)
        fills = sum(budget == held + paid for budget, held, paid in both)
        if not both or within > apart * _CONVINCING or (not apart + fills and len(both) >= _CONVINCING):
            return True
        if not within and 3 * apart >= len(both):
            self._proposals.refine({column.at: ORDERS})
            return False
        self._ask_meaning("commitment_meaning", column, (COMMITTED, ORDERS))
        return True

    def _percent_factor(self, rows: Sequence[Cells]) -> int:
        """A column that has lost its per cent format holds fractions of 1."""
        cells = [(row, one.at) for one in self.columns[PROGRESS] for row in rows if one.at in row.texts]
        numbers = [number for row, at in cells if (number := read_number(row.values[at]))]
        if not numbers or max(numbers) > 1 or any("%" in row.texts[at] for row, at in cells):
            return 1
        cell = self._proposals.heading_of(self.columns[PROGRESS][0])
        value = self._proposals.ask(
            "progress_scale", Aspect.CONTEXT, "100", cell, subject=PROGRESS, options=("100", "1")
        )
        return COMPLETE // int(value)

    def _ask_meaning(self, reason: str, column: Column, options: Sequence[str]) -> None:
        cell, subject = self._proposals.heading_of(column), self._proposals.table.subject(column.at)
        self._proposals.ask(
            reason, Aspect.COLUMN, options[0], cell, subject=subject, options=options, text=column.heading
        )


def _quoted(text: str) -> str:
    return "…" if find_number(text) else text[:80]
