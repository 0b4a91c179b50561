"""The style of a version of the forms: layout, PDF template, font, digits and unit of money.

The forms are the official project forms that are generated from a plan. The application ships one version, and
administrators can add their own. Amounts arrive in satang, the hundredth of a baht.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, field
from decimal import ROUND_HALF_UP, Decimal
from enum import StrEnum
from pathlib import Path
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import SATANG_PER_BAHT, to_baht, to_fixed_baht, to_million_baht
from saanphaen.workflows.core.numbers import format_number
from saanphaen.workflows.core.thai import MONTHS

BUILTIN_FORMS_VERSION: Final = "2571.13"
"""The built-in version. It must change whenever the layouts, `forms.typ` or the forms' wording change."""
BUNDLED_FONT: Final = "Sarabun"
_TO_THAI_DIGITS: Final = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")


class Digits(StrEnum):
    """The digits in which numbers and dates are printed. Only books also convert text that users typed."""

    THAI = "thai"
    ARABIC = "arabic"


class MoneyUnit(StrEnum):
    """The unit in which amounts are printed."""

    BAHT = "baht"
    MILLIONS = "millions"


def shipped_source() -> str:
    """Return the built-in Typst template for PDFs."""
    return Path(__file__).with_name("forms.typ").read_text("utf-8")


def shipped_layout() -> str:
    """Return the built-in layout of the forms and the plan book."""
    return Path(__file__).with_name("layout.txt").read_text("utf-8") + shipped_book()


def shipped_book() -> str:
    """Return the built-in layout of the plan book, which also applies if a custom layout omits the book."""
    return Path(__file__).with_name("book.txt").read_text("utf-8")


def shipped_letters() -> str:
    """Return the built-in layout of letters and minutes."""
    return Path(__file__).with_name("letters.txt").read_text("utf-8")


@dataclass(frozen=True, slots=True, kw_only=True)
class DocumentStyle:
    """The layouts, template and formatting options of one version of the forms."""

    version: str = BUILTIN_FORMS_VERSION
    layout: str = field(default_factory=shipped_layout, repr=False)
    # The layout of letters and minutes.
    letters: str = field(default_factory=shipped_letters, repr=False)
    # The Typst template.
    source: str = field(default_factory=shipped_source, repr=False)
    digits: Digits = Digits.THAI
    money: MoneyUnit = MoneyUnit.BAHT
    font: str = BUNDLED_FONT
    font_files: tuple[bytes, ...] = field(default=(), repr=False)

    @property
    def has_builtin_template(self) -> bool:
        """Whether the Typst template is the one that is shipped."""
        return self.source == shipped_source()

    @property
    def supports_books(self) -> bool:
        """Whether the template can typeset the plan book. If not, the built-in template is used for the book."""
        return "forms.book" in self.source

    @property
    def supports_rich_books(self) -> bool:
        """Whether the template also prints the tables, figures and footnotes of content schema 2."""
        return self.supports_books and "book.lists" in self.source

    @property
    def supports_letters(self) -> bool:
        """Whether the template can typeset letters. If not, the built-in template is used for letters."""
        return "forms.letter" in self.source

    @property
    def money_unit_name(self) -> str:
        """The name of the unit that is printed after an amount."""
        return "บาท" if self.money is MoneyUnit.BAHT else "ล้านบาท"

    def number(self, value: object) -> str:
        """Format a number, or a generated text that contains numbers, in the style's digits."""
        text = format_number(value) if isinstance(value, Decimal) else str(value)
        return text.translate(_TO_THAI_DIGITS) if self.digits is Digits.THAI else text

    def text(self, typed: str) -> str:
        """Convert text that a user typed to the style's digits, except in URLs, hashes and codes."""
        from saanphaen.workflows.core.richtext.digits import text_in_digits

        return text_in_digits(typed, thai=self.digits is Digits.THAI)

    def year(self, year: int) -> str:
        """Format a Common Era year as a Buddhist Era year."""
        return self.number(to_buddhist_year(year))

    def day(self, day: dt.date) -> str:
        """Format a date as official letters write it: day, month name and Buddhist Era year."""
        return f"{self.number(day.day)} {MONTHS[day.month - 1]} {self.year(day.year)}"

    def amount(self, satang: int) -> Decimal:
        """Convert satang to the style's unit of money.

        Baht have decimals only if the amount is not whole. Millions are rounded to four decimal places.
        """
        if self.money is MoneyUnit.MILLIONS:
            return to_million_baht(satang).quantize(Decimal("0.0001"), ROUND_HALF_UP)
        return to_fixed_baht(satang) if satang % SATANG_PER_BAHT else to_baht(satang)


def font_size_in_points(font: str) -> float:
    """Return the body text size for a font.

    The Thai national fonts, whose names begin with TH, look as large at 16 points as other fonts at 10.5.
    """
    return 16 if font.upper().startswith("TH") else 10.5
