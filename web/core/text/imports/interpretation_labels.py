"""Labels for the choices that determine how an imported spreadsheet is read, and for their values.

An aspect is what a choice is about, such as the header rows, and its origin is how the value was determined.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin

Labels = Mapping[str, LazyString]

ASPECTS: Final[Labels] = {
    Aspect.SHEET: _l("Use of this sheet"),
    Aspect.RANGE: _l("Table range"),
    Aspect.HEADER_ROWS: _l("Header rows"),
    Aspect.COLUMN: _l("Column"),
    Aspect.ROW: _l("Row"),
    Aspect.CELL: _l("Cell"),
    Aspect.OTHER_TABLE: _l("Table with other headings"),
    Aspect.SUBTOTALS: _l("Possible subtotals"),
    Aspect.LAYOUT: _l("Table layout"),
    Aspect.RECORD_START: _l("Where a record begins"),
    Aspect.MONEY_UNIT: _l("Unit of money"),
    Aspect.MONEY_COLUMNS: _l("Budget column"),
    Aspect.REPEATED_NAMES: _l("Rows with the same project name"),
    Aspect.SEVERAL_YEARS: _l("One amount for several years"),
    Aspect.NAME_COLUMN: _l("Column of project names"),
    Aspect.ROWS_OF: _l("Whose rows are taken"),
    Aspect.OTHER_PROVINCES: _l("Rows of other provinces"),
    Aspect.DECIMAL_MARK: _l("Decimal mark"),
    Aspect.AREA: _l("Area"),
    Aspect.PERIOD: _l("Year or period"),
    Aspect.SUBJECT: _l("Subject of the table"),
    Aspect.UNIT: _l("Unit of measure"),
    Aspect.VALUE_STATUS: _l("Status of values"),
    Aspect.EMPTY_CELLS: _l("Empty cells"),
    Aspect.MEASURE_NAME: _l("Name of the measure"),
    Aspect.MEASURE_UNIT: _l("Unit of measure"),
    Aspect.OLDER_NAME: _l("Measure with an older name"),
    Aspect.STORED_FIGURES: _l("Difference from the stored figures"),
    Aspect.YEARLY_VALUE: _l("Yearly value"),
    Aspect.DATE_ORDER: _l("Date order"),
    Aspect.SHORT_YEARS: _l("Years before 2000"),
    Aspect.SWAPPED_DATES: _l("Cells stored as dates"),
    Aspect.CONTEXT: _l("For all rows"),
    Aspect.STRUCK_OUT: _l("Struck-out text"),
    Aspect.HIDDEN_TEXT: _l("Invisible text"),
    Aspect.HIDDEN_CONTENT: _l("Include hidden sheets and columns"),
    Aspect.HIDDEN_ROWS: _l("Hidden rows"),
    Aspect.MISMATCH: _l("Difference from the file's total"),
    Aspect.DOUBT: _l("Doubtful figures"),
}
ORIGINS: Final[Labels] = {
    ChoiceOrigin.FILE: _l("from the file"),
    ChoiceOrigin.CHECKED: _l("confirmed by the file's totals"),
    ChoiceOrigin.ASSUMED: _l("assumed"),
    ChoiceOrigin.USER: _l("your choice"),
}
COMMON_VALUES: Final[Labels] = {
    "read": _l("Include"),
    "skip": _l("Skip"),
    "skip_row": _l("Skip the whole row"),
    "none": _l("None"),
    "accept": _l("The rows are right"),
}
VALUES: Final[Mapping[Aspect, Labels]] = {
    Aspect.ROW: {
        "record": _l("A record of its own"),
        "continued": _l("Part of the record above"),
        "data": _l("Data"),
        "heading": _l("Heading"),
        "total": _l("Total"),
        "note": _l("Note"),
        "rejected": _l("Not imported"),
    },
    Aspect.CELL: {"keep": _l("Continue without a correction")},
    Aspect.DOUBT: {
        "accept": _l("Right as written"),
        "empty": _l("Import without these values"),
        "keep": _l("Keep this money in the plan"),
        "clear": _l("Clear this money from the plan"),
    },
    Aspect.STRUCK_OUT: {"skip": _l("Leave out the struck-out text"), "read": _l("Read the struck-out text")},
    Aspect.SUBTOTALS: {"skip": _l("Subtotals: do not add them"), "read": _l("Separate items: add them")},
    Aspect.LAYOUT: {
        "flat": _l("Plain table: every row is a record"),
        "printed": _l("Printed layout: with titles, totals or continued rows"),
    },
    Aspect.RECORD_START: {
        "row": _l("In every row"),
        "number": _l("At each running number"),
        "amount": _l("At each amount"),
    },
    Aspect.MONEY_UNIT: {
        "baht": _l("Baht"),
        "thousand": _l("Thousand baht"),
        "million": _l("Million baht"),
    },
    Aspect.MONEY_COLUMNS: {
        "first": _l("The first column"),
        "last": _l("The last column"),
        "sum": _l("The sum of the columns"),
    },
    Aspect.REPEATED_NAMES: {"activities": _l("Activities of one project"), "projects": _l("Separate projects")},
    Aspect.SEVERAL_YEARS: {
        "undivided": _l("A total without yearly amounts"),
        "evenly": _l("A total to divide evenly"),
        "repeated": _l("The amount of each year"),
    },
    Aspect.DECIMAL_MARK: {
        "point": _l("Point (1,234.5)"),
        "comma": _l("Comma (1.234,5)"),
    },
    Aspect.VALUE_STATUS: {
        "final": _l("Final values"),
        "provisional": _l("Preliminary values"),
        "estimate": _l("Estimates or forecasts"),
    },
    Aspect.EMPTY_CELLS: {"above": _l("Repeat the cell above"), "empty": _l("Leave empty")},
    Aspect.OLDER_NAME: {"same": _l("Add the values to the stored measure"), "new": _l("Create a new measure")},
    Aspect.YEARLY_VALUE: {
        "sum": _l("The sum of the year"),
        "mean": _l("The mean of the year"),
        "last": _l("The last value of the year"),
    },
    Aspect.SHORT_YEARS: {"buddhist": _l("Read 1970 as 2027 (B.E. 2570)"), "keep": _l("Keep the dates as they are")},
    Aspect.SWAPPED_DATES: {"swap": _l("Swap day and month"), "keep": _l("Keep the dates as they are")},
    Aspect.DATE_ORDER: {
        "dmy": _l("Day/month/year"),
        "mdy": _l("Month/day/year"),
    },
}
# The meanings that a column can have. `COLUMNS_BY_KIND` overrides them for one kind of list.
COLUMNS: Final[Labels] = {
    "ignore": _l("Not imported"),
    "number": _l("Running number"),
    "remark": _l("Note"),
    "money": _l("Budget"),
    "total": _l("Total of all years"),
    "activity": _l("Project activity"),
    "village": _l("Village"),
    "tambon": _l("Sub-district"),
    "district": _l("District"),
    "province": _l("Province"),
    "region": _l("Region"),
    "local_government": _l("Local government"),
    "area_code": _l("Area code"),
    "dimension": _l("Breakdown, such as sex or type"),
    "value": _l("Value"),
    "amounts": _l("Counts and amounts"),
    "payment_rows": _l("Extra payment rows"),
    "rates": _l("Rates and averages"),
    "month": _l("Month"),
    "status": _l("Status"),
    "first": _l("First name"),
    "last": _l("Last name"),
    "title": _l("Title before the name"),
    "name_position": _l("Name and position"),
    "position_unit": _l("Position and office"),
    "level": _l("Level"),
    "group": _l("Division within the office"),
    "period": _l("Start and end dates"),
    "rating": _l("Rating"),
    "contact": _l("Contact details"),
    "mark": _l("Reference number"),
    "count": _l("Count"),
    "other": _l("Other"),
    "date": _l("Date"),
    "end": _l("Last day"),
    "weekday": _l("Day of the week"),
    "sentence": _l("Name and date in one sentence"),
    "entry": _l("Number of the iCalendar entry"),
    "kind": _l("Type"),
    "announced_on": _l("Announced on"),
    "start_time": _l("Start time"),
    "end_time": _l("End time"),
}
COLUMNS_BY_KIND: Final[Mapping[str, Labels]] = {
    "stakeholders": {
        "name": _l("Organisation"),
        "kind": _l("Kind of organisation"),
        "district": _l("District"),
        "province": _l("Province"),
        "address": _l("Postal address"),
        "contact": _l("Contact person"),
        "phone": _l("Phone"),
    },
    "progress": {
        "name": _l("Project name"),
        "code": _l("Project code"),
        "category": _l("Expense category"),
        "quarter": _l("Quarter"),
        "rank": _l("Rank"),
        "result": _l("Screening result"),
        "flagship": _l("Flagship"),
    },
    "screening": {
        "name": _l("Project name"),
        "remark": _l("Reason"),
        "result": _l("Screening result"),
        "requested": _l("Requested"),
        "supported": _l("Supported amount"),
        "funded": _l("Y1: within the envelope"),
        "reserve": _l("Y2: on standby"),
        "unsupported": _l("Cut or unsupported"),
    },
    "projects": {
        "name": _l("Project name"),
        "code": _l("Project code"),
        "rank": _l("Rank"),
        "result": _l("Screening result"),
        "flagship": _l("Flagship"),
    },
    "indicators": {
        "unit": _l("Unit of measure"),
        "place": _l("Area"),
        "source": _l("Data source"),
        "month": _l("Month or quarter"),
    },
    "references": {
        "tree_code": _l("Code"),
        "name": _l("Name of the goal"),
        "parent": _l("Parent code"),
        "depth": _l("Level number"),
        "tree_level": _l("Goals of one level"),
        "kpi": _l("Indicator"),
        "selectable": _l("Can be selected"),
        "detail": _l("Note"),
    },
    "budget": {
        "text": _l("Budget line"),
        "project": _l("Umbrella project"),
        "category": _l("Expense category"),
        "category_money": _l("Amount of one expense category"),
        "code": _l("Budget code"),
        "budget_unit": _l("Budget unit"),
    },
    "holidays": {
        "area": _l("Area"),
        "source": _l("Source"),
    },
}
