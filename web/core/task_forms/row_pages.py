"""Divides a long table to which users add rows into pages. Each page sends the other rows as hidden inputs.

The names of the page's button and of its hidden number lack the prefix of answers, so no draft stores them.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final, Protocol

from saanphaen.web.core.inputs import Action, ByKey
from saanphaen.web.core.pagination import Page, offset_page

if TYPE_CHECKING:
    from saanphaen.web.core.task_forms.schema import Field

PAGE_SIZE: Final = 200
PAGE_BUTTON: Final = "list_page:"  # The list's name follows.


class PagedControl(Protocol):
    """What paging reads of a bound form's control, which is a table, a row or a cell."""

    @property
    def field(self) -> Field:
        """The field in the form's schema."""

    @property
    def children(self) -> Sequence[PagedControl]:
        """The rows of a table, or the cells of a row."""

    @property
    def error(self) -> str:
        """The message about a wrong answer."""

    @property
    def first_input_id(self) -> str:
        """The HTML ID to which an error links."""


class SentPages(Action):
    """The page whose button was pressed, and the pages that the form showed, by the names of their tables."""

    asked = ByKey(PAGE_BUTTON)
    seen = ByKey("seen_list_page:")


@dataclass(frozen=True, slots=True)
class RowPage:
    """The rows on one page of a table, and those before and after it."""

    page: Page
    before: Sequence[PagedControl]
    rows: Sequence[PagedControl]
    after: Sequence[PagedControl]

    @property
    def absent_ids(self) -> list[str]:
        """The HTML IDs of the cells on other pages, to which an error cannot link."""
        return [cell.first_input_id for row in (*self.before, *self.after) for cell in row.children]


def row_page(table: PagedControl) -> RowPage | None:
    """Return the page that the user has asked for, else the first with an error, else the one that they have sent.

    Return None for a short list, and for one whose rows are fixed, moved or answered together.
    """
    field, rows = table.field, table.children
    if len(rows) <= PAGE_SIZE or not field.table or field.fixed_rows or field.ordered or field.several:
        return None
    button = PAGE_BUTTON + field.name
    wrong = (str(index // PAGE_SIZE + 1) for index, row in enumerate(rows) if _has_error(row.children))
    sent = SentPages()
    number = sent.asked.get(field.name) or next(wrong, "") or sent.seen.get(field.name, "")
    page = offset_page(button, len(rows), size=PAGE_SIZE, values={button: number})
    return RowPage(page, rows[: page.offset], page.slice(rows), rows[page.offset + page.size :])


def _has_error(cells: Iterable[PagedControl]) -> bool:
    return any(cell.error for cell in cells)
