"""The view model of the import preview that shows the uploaded sheet and how it was read.

A choice is one decision of the reader, such as a column's meaning or the unit of money, and its aspect is its kind. The
user can correct any choice, and must answer the doubtful ones (questions). Choices from the office's earlier files are
remembered. The templates are `imports/_sheet*.html`.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Final
from urllib.parse import urlencode

from flask import request
from flask_babel import gettext as _

from saanphaen.web.core import inputs
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.imports.doubts import doubt_lines
from saanphaen.web.core.text.imports.figures import describe_difference, describe_reading
from saanphaen.web.core.text.imports.interpretation import question_text, value_label
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.imports.account import AccountForm, is_account_question
from saanphaen.web.imports.sheet_fields import ChoiceField, ChoiceFields, SubmittedChoices
from saanphaen.web.imports.sheet_grid import SheetGridCell, contains, lay_out_grid
from saanphaen.web.imports.sheet_measures import MeasureFields, measure_fields
from saanphaen.web.imports.sheet_owners import OwnerList
from saanphaen.web.imports.sheet_window import WINDOW_PARAMETERS, Query, Window
from saanphaen.workflows.imports.confirmed_layouts import LayoutStanding
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, Choices, choice_key
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, InterpretationQuestion, RowRole
from saanphaen.workflows.imports.readers.pipeline.found_tables import quote_first_row
from saanphaen.workflows.imports.readers.sheets import CellRef, OpenedFile
from saanphaen.workflows.imports.reading import REMEMBERED
from saanphaen.workflows.imports.remembered_choices import RecalledChoices, is_name_or_year

_MAX_DESCRIBED_CHOICES: Final = 12
_MAX_TABS: Final = 12
_LONG_TEXT: Final = 28
# Choice values that are not worth showing: no value, or the usual decimal point.
_DEFAULT_VALUES: Final = ("", "none", "point")
_SHOWN_IN_GRID: Final = (Aspect.SHEET, Aspect.RANGE, Aspect.HEADER_ROWS, Aspect.RECORD_START)


class SheetQuery(inputs.Query):
    """The part of the sheet to show, and whether to show its controls."""

    sheet = inputs.Parameter(str)
    sheet_role = inputs.Parameter(str)
    sheet_rows = inputs.Parameter(str)
    sheet_columns = inputs.Parameter(str)
    sheet_cell = inputs.Parameter(str)
    sheet_edit = inputs.Button()
    shows_account = inputs.Button(name="account")

    def window(self) -> dict[str, str]:
        """Return the arguments that select the window."""
        return {name: value for name in WINDOW_PARAMETERS if (value := getattr(self, name)) is not None}


@dataclass(frozen=True, slots=True)
class GridRow:
    """A row of the page."""

    number: int
    role: ChoiceField
    style: str
    cells: Sequence[SheetGridCell]
    # The first header has no control of its own, because the setting for header rows changes it.
    is_editable: bool


@dataclass(frozen=True, kw_only=True)
class SheetPreview:
    """A file with its interpretation, as one request shows it."""

    opened: OpenedFile
    interpretation: Interpretation
    choices: Choices
    # The kind of table, such as "projects" or "staff".
    kind: str
    url: str
    # The URL to which corrections are posted.
    action: str
    year: int
    """The current year. A column can be assigned to the years around it."""
    province: str = ""
    hidden_fields: Mapping[str, str] = field(default_factory=dict)
    recalled: RecalledChoices = field(default_factory=RecalledChoices)
    submitted: SubmittedChoices | None = None
    """The form that was refused, to show again with its errors."""

    standing: LayoutStanding | None = None
    """What the office has confirmed of the file, if its preview has an account."""
    further_meanings: Sequence[str] = ()
    """The meanings of columns that the account offers although they belong to another kind of table."""

    @cached_property
    def account(self) -> AccountForm | None:
        """The account of the file's numbers, unless another question or a correction comes first."""
        if self.standing is None or self.question or self.is_editing:
            return None
        return AccountForm(self.fields, self.standing, self.further_meanings, is_requested=SheetQuery().shows_account)

    @property
    def withholds_amounts(self) -> bool:
        """Whether the preview omits its totals and its warnings about amounts, because their unit is in question."""
        return self.account is not None and self.account.is_unit_open

    @property
    def sentence(self) -> str:
        """How many records and how much money were read."""
        return describe_reading(self.interpretation, self.kind)

    @cached_property
    def differences(self) -> list[tuple[CellRef, str]]:
        """The counts and totals of the file that differ from what was read, unless the account asks about them."""
        asked = {question.choice.source for question in self.interpretation.questions} if self.account else ()
        failed = (check for check in self.interpretation.checks if not check.agrees and check.source not in asked)
        return [(check.source, describe_difference(check)) for check in failed]

    @cached_property
    def owners(self) -> OwnerList:
        """The provinces and budget units whose rows can be taken."""
        return OwnerList(self.interpretation, self.kind, self.question)

    @cached_property
    def window(self) -> Window:
        """The part of the file to show."""
        query = self.submitted.window if self.submitted else SheetQuery().window()
        return Window(self.opened, self.interpretation, query)

    @cached_property
    def fields(self) -> ChoiceFields:
        """The form fields of all choices."""
        return ChoiceFields(self.interpretation, self.choices, self.remembered, self.kind, self.year, self.submitted)

    @property
    def is_editing(self) -> bool:
        """Whether the sheet shows its controls."""
        if self.submitted:
            return self.submitted.is_correction
        return SheetQuery().sheet_edit or self.is_unrecognised

    @property
    def shows_cells(self) -> bool:
        """Whether the sheet is unfolded. An account stands in for it, but other previews show it after any doubt."""
        if self.account:
            return bool(request.query_string) and not SheetQuery().shows_account
        has_doubts = self.question or self.rejected or self.differences
        return bool(has_doubts or self.choices or self.submitted or self.is_editing or SheetQuery().window())

    @property
    def shows_rows(self) -> bool:
        """Whether the user has followed a link in the importer's own list of rows, which then stays open."""
        return bool(request.query_string) and SheetQuery().sheet is None

    @property
    def is_unrecognised(self) -> bool:
        """Whether no sheet has a table that the reader knows."""
        if self.interpretation.owners:
            return False
        has_table = any(
            choice.aspect is Aspect.SHEET and choice.value == "read" for choice in self.interpretation.choices
        )
        return not self.interpretation.outcome.count and (self.question is not None or not has_table)

    @property
    def first_row(self) -> str:
        """The quoted cells of the file's first row, which reveal garbled text."""
        return quote_first_row(self.opened)

    @property
    def assumed(self) -> list[str]:
        """The areas and units of money that no cell states, once no question is open. An account has its own unit."""
        aspects = () if self.question else (Aspect.AREA,) if self.account else (Aspect.AREA, Aspect.MONEY_UNIT)
        areas_and_units = (
            choice
            for choice in self.interpretation.choices
            if choice.aspect in aspects and choice.origin is ChoiceOrigin.ASSUMED
        )
        return list(dict.fromkeys(self.fields.describe(choice.aspect, choice.value) for choice in areas_and_units))

    @cached_property
    def rejected(self) -> list[RowLocation]:
        """The rejected rows of all sheets."""
        return [place for place, role in self.interpretation.roles.items() if role is RowRole.REJECTED]

    @property
    def rejected_url(self) -> str:
        """The URL of the first rejected rows."""
        return self.url_of({"sheet": self._sheet_number(self.rejected[0].sheet), "sheet_role": RowRole.REJECTED})

    @property
    def period_url(self) -> str:
        """The URL of the first field that sets a missing period, if there is one."""
        for choice in self.interpretation.choices:
            # An empty value or "none" means that the period is missing.
            if choice.aspect is Aspect.PERIOD and choice.value in _DEFAULT_VALUES:
                query: Query = {
                    "sheet": self._sheet_number(choice.sheet),
                    "sheet_cell": choice.subject,
                    "sheet_edit": 1,
                }
                return self.url_of(query, ChoiceField.id_of(choice.key))
        return ""

    @property
    def entries(self) -> Mapping[str, str]:
        """The user's entries in a form that was rejected."""
        return self.submitted.entries if self.submitted else {}

    @property
    def errors(self) -> list[FormError]:
        """The entries of the error summary."""
        if self.account:
            return self.account.errors
        errors = self.submitted.errors if self.submitted else {}
        if self.is_editing:
            return [FormError(ChoiceField.id_of(key), error) for key, error in errors.items()]
        return [FormError("answer", error) for error in errors.values() if "question" in self.entries]

    @property
    def remembered(self) -> Choices:
        """The remembered choices that are in use."""
        known = {**self.recalled.offered, **self.recalled.applied}
        return {
            key: value
            for key, value in known.items()
            if self.choices.get(key) == value and not is_name_or_year(key, value)
        }

    @property
    def offered(self) -> Choices:
        """The remembered choices that await the user's confirmation, unless a question already offers them."""
        asked_keys = (
            question.choice.key for question in self.interpretation.questions if question.reason == REMEMBERED
        )
        excluded = {*self.choices, *asked_keys}
        offers = self.recalled.offered.items()
        return {key: value for key, value in offers if key not in excluded and not is_name_or_year(key, value)}

    def describe(self, choices: Choices) -> str:
        """Return some choices in one line."""
        texts = list(dict.fromkeys(self.fields.describe(key, value) for key, value in choices.items()))
        return " · ".join(texts[:_MAX_DESCRIBED_CHOICES]) + (" …" if texts[_MAX_DESCRIBED_CHOICES:] else "")

    @cached_property
    def questions(self) -> list[InterpretationQuestion]:
        """The open questions that the account does not ask."""
        interpretation = self.interpretation
        return [
            question
            for question in interpretation.questions
            if self.standing is None or not is_account_question(question, interpretation)
        ]

    @property
    def question(self) -> InterpretationQuestion | None:
        """The next of these questions. Its answer may settle the others."""
        return next(iter(self.questions), None)

    @property
    def question_text(self) -> str:
        """The wording of the next question."""
        return question_text(self.questions[0], self.kind)

    @staticmethod
    def doubt_lines(question: InterpretationQuestion) -> list[str]:
        """Return the doubtful rows that a question covers, with their figures."""
        return doubt_lines(question.findings)

    @cached_property
    def answer_field(self) -> ChoiceField:
        """The field of the next question."""
        answer = self.fields.field_for(self.questions[0].choice)
        return replace(answer, id="answer", error="" if self.is_editing else answer.error)

    @property
    def tabs(self) -> list[tuple[int, str | None, bool]]:
        """The number and name of the sheets near the current one, and whether they have data."""
        sheets_with_data = {place.sheet for place, role in self.interpretation.roles.items() if role is RowRole.DATA}
        tabs = [
            (number, sheet.name, sheet.name in sheets_with_data) for number, sheet in enumerate(self.opened.sheets, 1)
        ]
        return [tab for tab in tabs if abs(tab[0] - self.window.number) < _MAX_TABS or tab[0] in (1, len(tabs))]

    @cached_property
    def settings(self) -> list[ChoiceField]:
        """The choices of the current sheet, except those of its columns and rows."""
        return self.fields.settings(self.window, can_skip=len(self.opened.sheets) > 1)

    @cached_property
    def layout(self) -> ChoiceField | None:
        """The choice between the flat and the printed reading of the current sheet."""
        return next((setting for setting in self.settings if setting.choice.aspect is Aspect.LAYOUT), None)

    @cached_property
    def listed_settings(self) -> list[ChoiceField]:
        """The settings that are listed outside edit mode: all that were chosen or inferred, except the layout."""
        return [
            setting
            for setting in self.settings
            if setting is not self.layout
            and (
                setting.is_chosen
                or setting.choice.origin is ChoiceOrigin.CHECKED
                or setting.choice.value not in _DEFAULT_VALUES
            )
        ]

    def edit_url(self, setting: ChoiceField) -> str:
        """Return the URL of the control that changes a choice."""
        choice = setting.choice
        if any(setting.id == shown.id for shown in self.settings):
            return self.link(setting.id, sheet_edit=1)
        query: Query = {"sheet": self._sheet_number(choice.sheet), "sheet_cell": choice.subject, "sheet_edit": 1}
        return self.url_of(query, setting.id)

    def correction(self, cell: SheetGridCell) -> str:
        """Return the text that the user has typed for a cell, if any."""
        if not self.choices:
            return ""
        place = CellRef(self.window.sheet.name, cell.area.first_row, cell.area.first_column)
        text = self.choices.get(choice_key(Aspect.CELL, place.address, place.sheet), "")
        return "" if text == "keep" else text

    @property
    def columns(self) -> list[ChoiceField]:
        """The meaning of each column on the page."""
        return [self.fields.column(self.window, column) for column in self.window.columns]

    @property
    def rows(self) -> list[GridRow]:
        """The rows on the page."""
        window = self.window
        rows = []
        first_header = window.tables[0].header_rows if window.tables else ()
        continued = set(self.interpretation.continued_rows)
        grid = lay_out_grid(window.sheet, window.rows, window.columns, buddhist=language() == "th")
        for row, cells in zip(window.rows, grid, strict=True):
            role = self.fields.row(window, row.number)
            style = ""
            if row.number in window.header_rows:
                role = replace(role, text=_("Header row"))
                style = "is-header"
            elif RowLocation(window.sheet.name, row.number) in continued:
                role = replace(role, text=f"↳ {_('Continued')}")
                style = "is-continued"
            rows.append(GridRow(row.number, role, style, cells, role.is_chosen or row.number not in first_header))
        return rows

    def measures(self, new_names: Collection[str]) -> list[MeasureFields]:
        """Return the fields for the name and unit of each measure."""
        return measure_fields(self.fields, new_names)

    def role_label(self, role: RowRole) -> str:
        """Return the name of a row's role."""
        return value_label(Aspect.ROW, role, self.kind)

    def cell_attributes(self, cell: SheetGridCell) -> dict[str, str | int | None]:
        """Return the HTML attributes of a cell."""
        styles = {
            "number": cell.is_number,
            "is-long": len(cell.text) > _LONG_TEXT,
            "is-outside": not self.window.is_in_table(cell.area),
            "is-source": _covers_any(cell, self._sources),
        }
        return {
            "class": " ".join(name for name, applies in styles.items() if applies) or None,
            "translate": "no",
            "rowspan": cell.rowspan if cell.rowspan > 1 else None,
            "colspan": cell.colspan if cell.colspan > 1 else None,
            **({"id": "sheet-cell", "tabindex": -1} if _covers_any(cell, [self.window.target]) else {}),
        }

    @cached_property
    def _sources(self) -> list[CellRef]:
        sources = (
            setting.choice.source for setting in self.listed_settings if setting.choice.aspect not in _SHOWN_IN_GRID
        )
        return [source for source in sources if source and source.sheet == self.window.sheet.name]

    def cell_label(self, cell: CellRef) -> str:
        """Return the text of a link to a cell, a row or a sheet."""
        if not cell.address:
            return str(_("sheet “%(name)s”", name=cell.sheet or ""))
        label = _("row %(row)s", row=cell.row) if cell.column is None else _("cell %(cell)s", cell=cell.address)
        return f"{cell.sheet}: {label}" if len(self.opened.sheets) > 1 else str(label)

    def cell_url(self, cell: CellRef) -> str:
        """Return the URL of the page that shows a cell."""
        query: Query = {"sheet": self._sheet_number(cell.sheet), "sheet_cell": cell.address}
        return self.url_of(query, "sheet-cell" if cell.row else "sheet")

    def _sheet_number(self, name: str | None) -> int | None:
        return next((number for number, sheet in enumerate(self.opened.sheets, 1) if sheet.name == name), None)

    def link(self, anchor: str = "sheet", **changes: str | int) -> str:
        """Return the URL of the current window with some parameters changed."""
        return self.url_of(self.window.query_with(changes), anchor)

    def url_of(self, query: Query, anchor: str = "sheet") -> str:
        """Return the URL of the preview with a query."""
        separator = "&" if "?" in self.url else "?"
        fragment = f"#{anchor}" if anchor else ""
        return f"{self.url}{separator}{_encoded(query)}{fragment}"

    @property
    def encoded_window(self) -> str:
        """The current window as the value of a hidden field."""
        return _encoded(self.window.query_with({}))


def _covers_any(cell: SheetGridCell, refs: Iterable[CellRef]) -> bool:
    return any(ref.row and ref.column is not None and contains(cell.area, ref.row, ref.column) for ref in refs)


def _encoded(query: Query) -> str:
    return urlencode({name: value for name, value in query.items() if value})
