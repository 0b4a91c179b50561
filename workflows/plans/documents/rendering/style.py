"""How a version of the forms looks: its layout, the template of its PDF, font, digits and unit of money."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, field
from decimal import ROUND_HALF_UP, Decimal
from enum import StrEnum
from pathlib import Path
from typing import Final

from workflows.core.fiscal_years import to_buddhist_year
from workflows.core.money import SATANG_PER_BAHT, to_baht, to_fixed_baht, to_million_baht
from workflows.core.numbers import format_number
from workflows.core.richtext.digits import text_in_digits
from workflows.core.thai import MONTHS

SHIPPED: Final = "2571.12"
"""The version that comes with the product; it changes with its layouts, `forms.typ` and what the forms say."""
BUNDLED_FONT: Final = "Sarabun"
_THAI: Final = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")


class Digits(StrEnum):
    """In which digits numbers and dates are printed. Only a book also converts typed texts."""

    THAI = "thai"
    ARABIC = "arabic"


class MoneyUnit(StrEnum):
    """What amounts are printed in."""

    BAHT = "baht"
    MILLIONS = "millions"


def shipped_source() -> str:
    """Return the template of the PDF that comes with the product."""
    return Path(__file__).with_name("forms.typ").read_text("utf-8")


def shipped_layout() -> str:
    """Return the layout that comes with the product."""
    return Path(__file__).with_name("layout.txt").read_text("utf-8") + shipped_book()


def shipped_book() -> str:
    """Return its part about the plan book, which also holds where another layout says nothing of that."""
    return Path(__file__).with_name("book.txt").read_text("utf-8")


def shipped_letters() -> str:
    """Return the layout of letters and minutes that comes with the product."""
    return Path(__file__).with_name("letters.txt").read_text("utf-8")


@dataclass(frozen=True, slots=True, kw_only=True)
class Style:
    """One version of the forms."""

    version: str = SHIPPED
    layout: str = field(default_factory=shipped_layout, repr=False)
    letters: str = field(default_factory=shipped_letters, repr=False)
    source: str = field(default_factory=shipped_source, repr=False)
    digits: Digits = Digits.THAI
    money: MoneyUnit = MoneyUnit.BAHT
    font: str = BUNDLED_FONT
    font_files: tuple[bytes, ...] = field(default=(), repr=False)

    @property
    def sets_books(self) -> bool:
        """Whether its template knows the plan book; else the one of the product sets that."""
        return "forms.book" in self.source

    @property
    def sets_rich_books(self) -> bool:
        """Whether its template also prints the tables, figures and footnotes of content schema 2."""
        return self.sets_books and "book.lists" in self.source

    @property
    def sets_letters(self) -> bool:
        """The same of letters."""
        return "forms.letter" in self.source

    @property
    def money_word(self) -> str:
        """What stands behind an amount."""
        return "บาท" if self.money is MoneyUnit.BAHT else "ล้านบาท"

    def number(self, value: object) -> str:
        """Return a number, or a text of ours with numbers in it, in the digits of the form."""
        text = format_number(value) if isinstance(value, Decimal) else str(value)
        return text.translate(_THAI) if self.digits is Digits.THAI else text

    def text(self, typed: str) -> str:
        """Return a typed text in the digits of the form, except for its addresses, hashes and codes."""
        return text_in_digits(typed, thai=self.digits is Digits.THAI)

    def year(self, year: int) -> str:
        """Return a year of the common era as one of the Buddhist era."""
        return self.number(to_buddhist_year(year))

    def day(self, day: dt.date) -> str:
        """Return a day as letters have it."""
        return f"{self.number(day.day)} {MONTHS[day.month - 1]} {self.year(day.year)}"

    def amount(self, satang: int) -> Decimal:
        """Return satang in the unit of the form: baht with satang only where there are some, millions to 4 places."""
        if self.money is MoneyUnit.MILLIONS:
            return to_million_baht(satang).quantize(Decimal("0.0001"), ROUND_HALF_UP)
        return to_fixed_baht(satang) if satang % SATANG_PER_BAHT else to_baht(satang)


def points_of(font: str) -> float:
    """Return the size of a font's text: the national fonts (TH …) are as large at 16 points as others at 10.5."""
    return 16 if font.upper().startswith("TH") else 10.5
