"""Messages for spreadsheet imports: why a file cannot be read, how to fix it, and the findings about its rows.

A finding is a problem or assumption that the file reader reports. Its `code` selects the message, and its `kind` or
`field` can select a more specific variant.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.imports.interpretation_labels import COLUMNS, COLUMNS_BY_KIND
from saanphaen.web.core.text.imports.missing_tables import MISSING_TABLES, TABLE_GAPS
from saanphaen.web.core.text.imports.size_limits import TOO_LARGE, describe_exceeded_limit
from saanphaen.web.core.text.imports.spending import spending_message
from saanphaen.web.core.text.years import reader_year, with_era, year_label
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.personal_data.numbers import PersonalNumberKind
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.model import TableGap
from saanphaen.workflows.imports.readers.owners.report import EMPTY_NAME

_SAVE_AS_XLSX: Final = _l("Open it in Excel or LibreOffice, save it as “Excel Workbook (.xlsx)”, and send that file.")
_REASONS: Final[Mapping[UnreadableReason, tuple[LazyString, LazyString]]] = {
    UnreadableReason.EMPTY: (
        _l("“%(file)s” is empty."),
        _l("Check that it was saved completely, and upload it again."),
    ),
    UnreadableReason.OLD_FORMAT: (
        _l("“%(file)s” is in an old format that cannot be read, such as .doc, .xlsb or XML Spreadsheet 2003."),
        _l("Save it as .xlsx in Excel or as .docx in Word, and send that file."),
    ),
    UnreadableReason.ENCRYPTED: (
        _l("“%(file)s” is locked with a password."),
        _l("Open it in Excel, save a copy without a password, and send that file."),
    ),
    UnreadableReason.NOT_A_LIST: (
        _l("“%(file)s” is not a spreadsheet, but a document, a picture or a program's own file."),
        _l("Copy the list into an Excel workbook, save it as .xlsx, and send that file."),
    ),
    UnreadableReason.BROKEN: (_l("“%(file)s” is damaged and cannot be read completely."), _SAVE_AS_XLSX),
    UnreadableReason.GARBLED: (
        _l("The text in “%(file)s” is garbled: it contains control characters."),
        _l("Export the list again from its source, as Excel (.xlsx) if there is a choice, and send that file."),
    ),
    UnreadableReason.TOO_LARGE: (
        TOO_LARGE,
        _l("Copy the list alone into a new workbook, in several files if need be, and send those."),
    ),
    UnreadableReason.NO_DATA: (
        _l("“%(file)s” has no data for %(unit)s. It lists: %(text)s."),
        _l("Check that it is the right file and volume, or choose whose rows to take."),
    ),
    UnreadableReason.AMBIGUOUS_UNIT: (
        _l("In “%(file)s”, the name “%(text)s” is ambiguous: it fits %(unit)s and another unit."),
        _l("Take those rows if all of them are yours. Otherwise add the cluster's number to them in the file."),
    ),
    UnreadableReason.SPENDING_REPORT: (
        _l("“%(file)s” is the Comptroller General's spending report for all provinces."),
        _l("Open a fiscal year, choose “Comptroller General's figures” under “More”, and import it there."),
    ),
    UnreadableReason.INVALID_SPENDING: (
        _l("“%(file)s” cannot be used as the Comptroller General's spending report."),
        _l("Use the weekly workbook as it was published, without changes."),
    ),
    UnreadableReason.NO_TABLE: (
        _l("No people were found in “%(file)s”."),
        _l("Check that people appear below headings such as name, position, office and email, and send it again."),
    ),
}
_LIST_KIND_LABELS: Final[Mapping[str, LazyString]] = {
    "projects": _l("a list of projects"),
    "indicators": _l("a list of indicators"),
    "projects or indicators": _l("a list of projects or indicators"),
    "budget": _l("a budget file (import it under Budget, or preview it with “saanphaen read budget”)"),
    "staff": _l("a staff list"),
}
FIELDS: Final[Mapping[str, LazyString]] = {
    "name": _l("Name"),
    "position": _l("Position"),
    "unit": _l("Office"),
    "email": _l("Email"),
    "from": _l("From"),
    "to": _l("To"),
}
"""The columns of a list of staff."""
FIELDS_OF_PLANS: Final[Mapping[str, LazyString]] = {
    "set": _l("Project set"),
    "programme": _l("Programme of work"),
    "asked_funder": _l("Body that is asked to pay"),
    "guideline": _l("Development guideline"),
    "reason": _l("Rationale"),
    "objectives": _l("Objectives"),
    "output": _l("Outputs"),
    "outcome": _l("Expected outcomes"),
    "target_group": _l("Target group"),
    "allotted": _l("Allotted"),
    "committed": _l("Committed, including what is paid"),
    "open_orders": _l("Committed, not yet paid"),
    "paid": _l("Paid"),
    "satang": _l("Satang of the amount on the left"),
    "on_behalf": _l("Paid by another office on its behalf"),
    "standby": _l("Y2: on standby"),
    "progress": _l("Per cent of work done"),
    "expected_end": _l("Expected end"),
    "note": _l("Note"),
    "issue": _l("Development issue"),
    "indicator": _l("Indicator"),
    "measure": _l("Indicator"),
    "place": _l("Project location"),
    "point": _l("Coordinates"),
    "strategy": _l("National strategy"),
    "area": _l("Area code"),
    "year": _l("Year"),
    "quarter": _l("Quarter"),
    "month": _l("Month"),
    "total": _l("Total (baht)"),
    "source": _l("Funding source"),
}
"""Further columns of lists of projects and indicators."""
FIELDS_OF_OPINIONS: Final[Mapping[str, LazyString]] = {
    "received": _l("Date of receipt"),
    "sector": _l("Sector"),
    "about": _l("Part of the draft"),
    "text": _l("Opinion or suggestion"),
    "way": _l("Received via"),
}
_PERSONAL_DATA_KINDS: Final[Mapping[str, LazyString]] = {
    "name": _l("names of persons"),
    "contact": _l("addresses of persons"),
    PersonalNumberKind.ID_NUMBER: _l("ID numbers"),
    PersonalNumberKind.PHONE: _l("telephone numbers"),
}
_FINDINGS: Final[Mapping[Code, LazyString]] = {
    Code.AREA_GUESSED: _l("“%(text)s” was matched to the area with the nearest name; please check it."),
    Code.ASSUMED: _l("The file does not state the area of its values, so %(text)s was assumed."),
    Code.CHOICE_UNUSED: _l("The choice %(text)s had no effect on this file. Correct it or remove it."),
    Code.QUESTION: _l("A question about the file must be answered before the import."),
    Code.ROWS_EXCLUDED: _l("Your choices exclude these rows: %(text)s."),
    Code.SHEET_SKIPPED: _l("This sheet was skipped, as you chose."),
    Code.BESIDE_YEAR: _l(
        "“%(text)s” in column %(column)s was left out, and the values were read as ordinary ones of their year; "
        "please check them."
    ),
    Code.MARK_UNUSED: _l(
        "Values with a footnote mark were read as final: “%(text)s”. If they are not, change “Status of values”."
    ),
    Code.NOTE_UNUSED: _l("The note “%(text)s” was not applied to any value. Check which values it describes."),
    Code.TITLE_IN_NAMES: _l(
        "“%(text)s” was added to the names of the measures. If it is not part of them, change “Subject of the table”."
    ),
    Code.CODE_RESTORED: _l("Excel dropped the last zero of this code. It was read as %(text)s."),
    Code.CODES_NUMBERED: _l(
        "Goals without a unique code were numbered, beginning with %(text)s. Keep their order in later files."
    ),
    Code.PARENT_MISSING: _l("The file has no goal %(text)s, so this goal is at the top level."),
    Code.COLUMN_UNUSED: _l("Nothing was imported from column %(column)s (%(text)s)."),
    Code.DUPLICATE: _l("The same person appears here and in %(other)s."),
    Code.COLUMNS_COMBINED: _l(
        "The headings in %(text)s are equal, so their columns were read as one. If they differ, change their meanings."
    ),
    Code.EQUAL_HEADING: _l("Column %(column)s has the same heading as another. It was read separately (%(text)s)."),
    Code.HEADING_GUESSED: _l(
        "“%(text)s” was read as the heading of the rows below it; if it is a line of the list, fill in its other cells."
    ),
    Code.HIDDEN: _l("Column %(column)s is hidden; it was left out. The upload form can include it."),
    Code.HIDDEN_ROWS: _l("Rows %(text)s are hidden, perhaps by a filter; they were read, too."),
    Code.HIDDEN_SHEET: _l(
        "The sheet “%(sheet)s” is hidden and was left out; if it belongs to the list, include it on the upload form."
    ),
    Code.HIDDEN_TEXT: _l("Invisible text in %(text)s was skipped."),
    Code.INCOMPLETE_YEAR: _l("These years are incomplete, so no sum or mean was imported for them: %(text)s."),
    Code.JOINED: _l("This row was read as a part of the project in %(other)s."),
    Code.INCREASE: _l("“%(field)s” is %(text)s, at least ten times the amount in the plan. Check its zeros."),
    Code.JUMP: _l("“%(field)s” is %(text)s, many times more or less than the years beside it; check its digits."),
    Code.MISSING: _l("“%(field)s” is missing."),
    Code.NO_MONEY: _l("This project has no budget in any year."),
    Code.ODD_NUMBER: _l("“%(text)s” is written unlike the other numbers in column %(column)s."),
    Code.OTHER_AREAS: _l(
        "A plan stores only its own area's values. Other provinces and larger areas left out: %(text)s."
    ),
    Code.OTHER_CATALOGUE: _l("This table is about another province: %(text)s. Check that it is the right file."),
    Code.OTHER_PROVINCE: _l(
        "This list mostly names places or offices in %(text)s, outside this plan's area. "
        "Check that it is the right file."
    ),
    Code.LATE: _l("The expected end has passed, but the work is not complete."),
    Code.OVERSPENT: _l("More has been paid than was allotted."),
    Code.WENT_BACK: _l("“%(field)s” is lower than in the period before."),
    Code.OTHER_UNITS: _l("The rows of these provinces or budget units were left out: %(text)s."),
    Code.OTHER_YEARS: _l("These rows belong to other fiscal years and were left out: %(text)s."),
    Code.PART_OF_AREA: _l(
        "The districts in this table leave out local governments that have their own rows. "
        "Their figures are marked “%(text)s”, and are not stored as those of the whole area."
    ),
    Code.PERIOD_REVERSED: _l("The last day is before the first."),
    Code.PERSONAL_DATA: _l("Column %(column)s contains %(numbers)s; it was left out."),
    Code.POSSIBLE_TOTAL: _l(
        "Cell %(text)s looks like a total, but its row was counted as an item. If it is a total, mark the row as one."
    ),
    Code.RATINGS_ONLY: _l("These rows have only ratings and no written opinion, so they were skipped: %(text)s."),
    Code.REPEATED_SHEET: _l("All rows on this sheet also appear on other sheets, so it was skipped."),
    Code.ROW_UNUSED: _l("This row was not taken as a line of the list: %(text)s"),
    Code.SEVERAL_ANSWERS: _l("This row has several answers where one is expected, so none was used: %(text)s."),
    Code.SHARED_EMAIL: _l("This person and the one in %(other)s have the same email address."),
    Code.SHEET_UNUSED: _l("No list of this kind was found on this sheet; it was left out."),
    Code.NO_YEAR: _l("The amount of %(text)s baht has no year, so the yearly totals leave it out."),
    Code.TINY_AMOUNT: _l("The amount is below 1,000 baht. If millions are meant, type ล้าน after it."),
    Code.MONEY_LOST: _l("The cells hold %(difference)s baht that would not be imported."),
    Code.SMALL_AMOUNTS: _l(
        "The amounts were read as baht, but are very small; if they are millions, say so above them."
    ),
    Code.STRUCK_OUT: _l("Struck-out text in %(text)s was skipped."),
    Code.SUM_MISMATCH: _l("The total differs from the sum of the years by %(difference)s baht."),
    Code.OTHER_REGION: _l(
        "In this table, “%(text)s” covers other provinces than the planning region, so it is stored as a separate area."
    ),
    Code.REPEATED_LABEL: _l(
        "The labels of %(other)s recur with another number. Such rows are stored separately as “%(text)s”. "
        "Check the labels with the source."
    ),
    Code.SUSPECT_ZERO: _l("The 0 in “%(field)s” may mean no data (such years: %(text)s). If so, clear these cells."),
    Code.TOTAL_MISMATCH: _l("This total differs from the sum of its rows by %(difference)s baht."),
    Code.UNCOMPUTED: _l(
        "The formulas in %(text)s were saved without their values and read as empty. "
        "Open the file in Excel, save it, and send it again."
    ),
    Code.UNKNOWN_AREA: _l(
        "It is not clear which district or sub-district “%(text)s” is; check its name and the province."
    ),
    Code.UNLISTED_YEAR: _l("The plan has %(text)s baht for %(field)s."),
    Code.UNREADABLE: _l("“%(field)s” cannot be understood: %(text)s"),
    Code.YEARLY_TOTAL_USED: _l(
        "A plan stores yearly values, so the file's yearly values were used instead of its months or quarters."
    ),
    Code.VACANT: _l("Nobody is named for this position: %(text)s"),
}
_DUPLICATE_MESSAGES: Final[Mapping[str | None, LazyString]] = {
    "project": _l("The same project seems to appear here and in %(other)s."),
    "indicator": _l("The same indicator, area and year appear here and in %(other)s."),
    "indicators": _l(
        "%(text)s rows repeat an indicator, area and year, first here and in %(other)s. "
        "Check for a repeated sheet, or a column or heading that was not read."
    ),
}
_STRUCK_OUT: Final[Mapping[str | None, LazyString]] = {
    "skip_row": _l("This row is struck out and was skipped."),
    "read": _l("The text in %(text)s is struck out, but it was read."),
}
_ASSUMED_BAHT: Final = _l("The file does not state a unit of money, so the amounts were read as baht.")
_COLUMN_TOTAL_MISMATCH: Final = _l("The total of “%(field)s” differs from the sum of its rows by %(text)s.")
_PARTIAL_TOTAL_MISMATCH: Final = _l(
    "This total differs from the sum of its rows by %(difference)s baht; "
    "amounts of unclear number or unit are not in that sum."
)
_IN_MEASURE: Final = _l(
    "“%(text)s” beside the year in column %(column)s was read as the name of an indicator, or a part of it; if that "
    "is wrong, remove it from the heading."
)
_IN_TITLE: Final = _l(
    "The title of this list names %(text)s, which is outside this plan's area. Check that it is the right file."
)
_OPINION_MESSAGES: Final[Mapping[Code, LazyString]] = {
    Code.PERSONAL_DATA: _l("The text seems to contain %(numbers)s; it will be reviewed before it is published."),
    Code.JOINED: _l("This row was read as the rest of the opinion in %(other)s."),
}
_ONLY_OWN_AREA: Final = _l("Only the values of your own area were read. Other areas left out: %(text)s.")
_CONTINUED: Final = _l("This row was read as the continuation of %(other)s.")
_LONE_CELL: Final = _l(
    "“%(text)s” was left out. If it continues the row above, choose “Correct how the file is read” "
    "and mark it as “Part of the record above”."
)
_PERSONAL_DATA_IN_TEXT: Final = _l("“%(field)s” contained %(numbers)s; they were left out.")


def describe_unreadable_spreadsheet(error: FileUnreadable, file: str) -> list[str]:
    """Return sentences that explain why a file cannot be read, what to do, and that nothing has changed."""
    message, remedy = _REASONS[error.reason]
    if error.reason is UnreadableReason.NO_TABLE:
        message, remedy = MISSING_TABLES.get(error.facts.get("kind"), (message, remedy))
    if detected_kind := error.facts.get("looks_like"):
        return [
            describe_wrong_list_kind(file, str(error.facts["kind"]), str(detected_kind)),
            _("Nothing has been changed."),
        ]
    placeholders: dict[str, object] = {}
    if error.reason in (UnreadableReason.NO_DATA, UnreadableReason.AMBIGUOUS_UNIT):
        placeholders |= {"unit": area_name(str(error.facts["unit"])), "text": error.facts["text"]}
    remedies = [
        *_describe_found_table(error),
        *_describe_first_row(error),
        *map(_with_place, error.causes),
        str(remedy),
    ]
    if problem := error.facts.get("problem"):
        remedies.insert(0, spending_message(problem, error.facts["text"]))
    cause = describe_exceeded_limit(error, file) or str(message) % {"file": file, **placeholders}
    return [cause, *remedies, _("Nothing has been changed.")]


def _describe_first_row(error: FileUnreadable) -> list[str]:
    """Quote the first row of a file in which no headings were found, so that garbled text is plain to see."""
    if not error.first_row or (error.found_table and error.found_table.headings):
        return []
    return [_("The first row reads: %(text)s. If that looks garbled, export the file again.", text=error.first_row)]


def _describe_found_table(error: FileUnreadable) -> list[str]:
    """Say which table a refused file has, and what that table lacks."""
    table = error.found_table
    if table is None:
        return []
    place = describe_row_location(table.at)
    found = _("A table was found (%(place)s) with these headings: %(text)s.", place=place, text=table.headings or "–")
    labels = {**COLUMNS, **COLUMNS_BY_KIND.get(str(error.facts.get("kind")), {})}
    field = labels.get(table.required_field) or import_field_label(table.required_field)
    if table.headings and table.gap is TableGap.REQUIRED_COLUMN:
        found = f"{found} {_('If they look garbled, export the file again.')}"
    return [found, str(TABLE_GAPS[table.gap]) % {"field": field}]


def describe_wrong_list_kind(file: str, expected_kind: str, detected_kind: str) -> str:
    """Return the message for a file that holds a different kind of list than expected."""
    placeholders = {"file": file, "asked": _LIST_KIND_LABELS[expected_kind], "found": _LIST_KIND_LABELS[detected_kind]}
    return str(_("“%(file)s” does not look like %(asked)s, but like %(found)s.", **placeholders))


def _with_place(cause: ReaderFinding) -> str:
    return (
        f"{describe_row_location(cause.at)}: {describe_import_finding(cause)}"
        if cause.at
        else describe_import_finding(cause)
    )


def describe_import_finding(finding: ReaderFinding) -> str:
    """Describe a finding in one sentence, without its location."""
    text = finding.text.replace(EMPTY_NAME, _("(empty)")) if finding.code is Code.OTHER_UNITS else finding.text
    names_area = finding.kind == "area" and finding.code in (Code.ASSUMED, Code.OTHER_CATALOGUE)
    placeholders = {
        "other": describe_row_location(finding.other) if finding.other else "",
        "sheet": finding.sheet or "",
        "column": finding.column or "",
        "field": import_field_label(finding.field or ""),
        "difference": format_baht(finding.difference),
        "text": any_area_name(text) if names_area else text,
        "numbers": str(_PERSONAL_DATA_KINDS.get(finding.kind or "", "")),
    }
    if finding.code is Code.INCOMPLETE_YEAR:
        placeholders["text"] = with_era(finding.text)
    template = (
        _PERSONAL_DATA_IN_TEXT if finding.code is Code.PERSONAL_DATA and finding.field else _FINDINGS[finding.code]
    )
    # The field "text" holds the text of an opinion.
    if finding.field == "text":
        template = _OPINION_MESSAGES.get(finding.code, template)
    elif finding.code in (Code.ASSUMED, Code.DUPLICATE, Code.JOINED, Code.STRUCK_OUT):
        template = {**_DUPLICATE_MESSAGES, **_STRUCK_OUT, "money_unit": _ASSUMED_BAHT, "record": _CONTINUED}.get(
            finding.kind, template
        )
    elif finding.code is Code.TOTAL_MISMATCH and finding.field:
        template = _COLUMN_TOTAL_MISMATCH
    elif finding.code is Code.TOTAL_MISMATCH and finding.kind:
        template = _PARTIAL_TOTAL_MISMATCH
    elif finding.kind:
        templates_by_code = {
            Code.BESIDE_YEAR: _IN_MEASURE,
            Code.OTHER_AREAS: _ONLY_OWN_AREA,
            Code.OTHER_PROVINCE: _IN_TITLE,
            Code.ROW_UNUSED: _LONE_CELL,
        }
        template = templates_by_code.get(finding.code, template)
    # For a wrong total, append the stated and the calculated amount.
    if finding.stated:
        comparison = _("stated total %(stated)s, sum of the rows %(rows)s", stated=finding.stated, rows=finding.summed)
        return f"{str(template) % placeholders} ({comparison})"
    if finding.computed is None or finding.difference is None:
        return str(template) % placeholders
    stated = format_baht(finding.computed + finding.difference)
    computed = format_baht(finding.computed)
    if finding.code is Code.SUM_MISMATCH:
        comparison = _("stated total %(stated)s baht, sum of the years %(years)s baht", stated=stated, years=computed)
    else:
        comparison = _("stated total %(stated)s baht, sum of the rows %(rows)s baht", stated=stated, rows=computed)
    return f"{str(template) % placeholders} ({comparison})"


def any_area_name(code: str) -> str:
    """Return the name of any area, from the nation to a sub-district."""
    return thai_area_name(code) if code.isdecimal() else area_name(code)


def numeric_period_label(period: str) -> str:
    """Return a period such as `2022`, `2022-12` or `2022-Q4` in the reader's era."""
    year, *parts = period.split("-")
    if year.isdecimal() and not parts:
        return year_label(int(year))
    return "/".join([*reversed(parts), str(reader_year(int(year))) if year.isdecimal() else _("Year not stated")])


def import_field_label(field: str) -> str:
    """Return the label of a column."""
    year = field.partition(".")[2]  # For example, 2028 in money.2028.
    label = FIELDS.get(field) or FIELDS_OF_PLANS.get(field) or FIELDS_OF_OPINIONS.get(field, field)
    return numeric_period_label(year) if year.isdecimal() or field.startswith("values.") else str(label)


def describe_row_location(place: RowLocation) -> str:
    """Describe the location of a row, such as: sheet “บุคลากร”, row 12."""
    if place.sheet is None:
        return str(_("row %(row)s", row=place.row))
    return str(_("sheet “%(sheet)s”, row %(row)s", sheet=place.sheet, row=place.row))
