"""Labels and messages for plan content: object kinds, findings, and the effect of an import on a cell.

A finding is a problem that an automatic check found in a plan, and `Gap` is its kind. A `Doubt` is a problem with one
cell of a list that is being imported into the plan.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from decimal import Decimal
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.formatting import join_with_and, number
from saanphaen.web.core.text.imports.spreadsheets import import_field_label
from saanphaen.web.core.text.years import uses_common_era
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.plans.content.checks.finding_types import CITATION_GAPS
from saanphaen.workflows.plans.content.checks.findings import ContentFinding, Gap
from saanphaen.workflows.plans.content.imports.lines import (
    ACTIVITIES,
    REMOVE,
    TARGETS,
    Doubt,
    Guess,
    ImportOutcomeState,
    ListKind,
    Value,
)
from saanphaen.workflows.plans.content.imports.preview import ProposedCell
from saanphaen.workflows.plans.content.objects.values import Kind, Likeness

SCHEMES: Final = {
    "emenscr": "eMENSCR",
    "ebudgeting": "e-Budgeting",
    "egp": "e-GP",
    "gfmis": "GFMIS",
    "thaiwaterplan": "Thai Water Plan",
}
"""The systems that give a project a code of their own."""
KINDS: Final[Mapping[str, LazyString]] = {
    Kind.SECTION: _l("Chapter"),
    Kind.NEED: _l("Problem or need"),
    Kind.TARGET: _l("Development target"),
    Kind.INDICATOR: _l("Indicator"),
    Kind.ISSUE: _l("Development issue"),
    Kind.GUIDELINE: _l("Development guideline"),
    Kind.PROGRAMME: _l("Programme of work"),
    Kind.PROJECT_SET: _l("Project set"),
    Kind.PROJECT: _l("Project"),
    Kind.ACTIVITY: _l("Main activity"),
    Kind.ANNUAL_BASIS: _l("Basis of the action plan"),
}
CHANGE_LABELS: Final[Mapping[str, LazyString]] = {
    "added": _l("new in the plan"),
    "removed": _l("deleted from the plan"),
    "moved": _l("moved elsewhere"),
    "changed": _l("altered"),
}
"""The labels for how an object changed between two editions."""
STATES: Final[Mapping[ImportOutcomeState, LazyString]] = {
    ImportOutcomeState.NEW: _l("new in the plan"),
    ImportOutcomeState.CHANGED: _l("changed by the list"),
    ImportOutcomeState.UNCHANGED: _l("as in the plan"),
    ImportOutcomeState.DOUBTFUL: _l("cells to check"),
    ImportOutcomeState.LEFT: _l("excluded from import"),
    ImportOutcomeState.CONFLICT: _l("in conflict with the plan"),
    ImportOutcomeState.REMOVED: _l("removed by the list"),
}
_DOUBTS: Final[Mapping[Doubt, LazyString]] = {
    Doubt.KEPT_AS_TYPED: _l("%(field)s: “%(new)s” is not known here; it is kept as typed."),
    Doubt.GUESSED: _l("%(field)s: “%(new)s” may be “%(other)s”. Unless that is confirmed, it is kept as typed."),
    Doubt.UNREADABLE: _l("%(field)s: “%(new)s” is not a valid number here; it is kept as typed."),
    Doubt.SMALL_AMOUNT: _l("%(field)s: “%(new)s” is below 1,000 baht. If millions are meant, type ล้าน after it."),
    Doubt.RENAMED: _l("This may be “%(other)s”, which the plan has and the file lacks."),
    Doubt.NO_POINT: _l("%(field)s: “%(new)s” is not imported. Write latitude and longitude, such as 18.29, 99.49."),
    Doubt.NO_STRATEGY: _l(
        "%(field)s: the cell is not imported, because “%(other)s” does not identify one strategy. Write numbers or "
        "names, such as 2, 5."
    ),
    Doubt.INCOMPLETE: _l("%(field)s: an amount in the file is unreadable, so the plan keeps “%(old)s”."),
    Doubt.DIVIDED: _l(
        "%(field)s: the plan has “%(old)s” in several parts. That stays; the list says “%(new)s”. "
        "If you overwrite it, the parts keep their proportions."
    ),
    Doubt.NO_PROJECT: _l(
        "“%(new)s” does not identify one project. Check the name, or copy a row of that project's activities."
    ),
    Doubt.OTHER_SHEET: _l("%(field)s: this row says “%(new)s”, but the activity sheet gives “%(old)s”. Correct one."),
    Doubt.CONFLICT: _l("%(field)s: the file says “%(new)s”, but the plan was changed to “%(old)s” since the export."),
    Doubt.EDITED: _l(
        "%(field)s: %(other)s has changed it to “%(old)s” in the plan. That stays; the list says “%(new)s”."
    ),
    Doubt.REMOVED: _l("%(other)s has removed “%(new)s” from the plan, so it is not added again."),
    Doubt.GONE: _l("“%(new)s” is not in this plan under its code. To add it as new, empty the last two cells."),
    Doubt.NOT_YOURS: _l(
        "%(field)s: “%(new)s” is outside what your office was given, so it is not imported. Add it on the page of "
        "your part, or send it to the plan's writers."
    ),
    Doubt.OTHER_SET: _l("Your office was not given the set “%(new)s”. The project is imported, but not put into it."),
    Doubt.NO_REMOVAL: _l(
        "To remove a row that came from the plan, write only ลบ in this cell. Otherwise leave it empty."
    ),
    Doubt.NAMELESS: _l("This row has no name. Fill it in, and send the file again."),
}
GAPS: Final[Mapping[Gap, LazyString]] = {
    Gap.NO_NAME: _l("It has no name."),
    Gap.UNREADABLE: _l("A number could not be read."),
    Gap.UNMATCHED: _l("A typed name is not matched yet."),
    Gap.LINK_BROKEN: _l("What it was linked to has been removed."),
    Gap.EMPTY_CHAPTER: _l("The chapter has no text yet."),
    Gap.TABLE_TOTAL: _l("A total in a chapter's table differs from the sum of its rows."),
    Gap.PERSONAL_DATA: _l("The chapter seems to contain phone or ID numbers, which the public draft would show."),
    Gap.STALE_MENTION: _l("The text may refer to a table or figure by the wrong number."),
    Gap.PLAN_WITHOUT_TARGET: _l("The plan has issues, but no development target."),
    Gap.PLAN_WITHOUT_ISSUE: _l("The plan has a development target, but no issue."),
    Gap.PLAN_ONLY_PROJECTS: _l("The plan has projects, but neither a development target nor an issue."),
    Gap.NEED_WITHOUT_ISSUE: _l("No development issue answers this need."),
    Gap.ISSUE_WITHOUT_NEED: _l("The issue answers no need."),
    Gap.ISSUE_WITHOUT_GUIDELINE: _l("The issue has no guideline."),
    Gap.ISSUE_WITHOUT_INDICATOR: _l("The issue has no indicator."),
    Gap.ISSUE_NOT_ALIGNED: _l("The issue is linked to no regional or national target."),
    Gap.ISSUE_NOT_REGIONAL: _l("The issue serves no target of the region."),
    Gap.ISSUE_NOT_NATIONAL: _l("The issue serves no national plan."),
    Gap.NODE_DROPPED: _l("The target that it serves is no longer in the current list."),
    Gap.NODE_UNKNOWN: _l("The code is not an available option in its list."),
    Gap.GUIDELINE_WITHOUT_PROJECT: _l("No project serves this guideline."),
    Gap.INDICATOR_WITHOUT_PROJECT: _l("No project serves this indicator."),
    Gap.NO_BASELINE: _l("The indicator has no baseline."),
    Gap.LIVE_UNRELEASED: _l("A chart or table uses data that is not released. Release the data, or remove the block."),
    Gap.LESSONS_UNANSWERED: _l("Lessons from earlier evaluations are neither used nor declined."),
    Gap.LIVE_BEHIND: _l(
        "The data changed after its release. Until it is released again, editions show the old numbers."
    ),
    Gap.LIVE_BROKEN: _l("The data of a chart or table is no longer available. Change or remove the block."),
    Gap.BASELINE_NEWER: _l("The data catalogue has a newer value than the baseline."),
    Gap.BASELINE_REVISED: _l("The baseline's value has been revised in the data catalogue."),
    Gap.BASELINE_WITHDRAWN: _l("The baseline's value has been withdrawn from the data catalogue."),
    Gap.BASELINE_PART_YEAR: _l("The baseline covers only part of a year, but the targets are yearly."),
    Gap.BASELINE_EXPIRED: _l("The baseline has expired. Update it, or give a reason for keeping it."),
    Gap.NO_SOURCE: _l("The indicator names no source of its data."),
    Gap.NO_TARGET: _l("The indicator has no target for a year of the plan."),
    Gap.TARGET_GOES_BACK: _l("The target is worse than that of the year before."),
    Gap.TARGET_SURPASSED: _l("The latest measured value is already better than the target."),
    Gap.GUIDELINE_OF_OTHER_ISSUE: _l("The project's guideline belongs to another development issue."),
    Gap.SET_WITHOUT_PROJECT: _l("The set has no project."),
    Gap.PROJECT_WITHOUT_ISSUE: _l("The project is not under any development issue."),
    Gap.PROJECT_WITHOUT_GUIDELINE: _l("The project serves no guideline of the plan."),
    Gap.PROJECT_WITHOUT_INDICATOR: _l("The project serves no indicator of the plan."),
    Gap.PROJECT_WITHOUT_ACTIVITY: _l("The project has no main activity."),
    Gap.BRIEF_INCOMPLETE: _l("The brief of the project is not complete."),
    Gap.NO_PLACE: _l("The project has no location."),
    Gap.POINT_SWAPPED: _l("Latitude and longitude seem to be swapped."),
    Gap.NO_OFFICE: _l("The project names no office."),
    Gap.ONE_PROVINCE: _l("The project of the cluster serves one province only."),
    Gap.NO_MONEY: _l("This project has no budget in any year."),
    Gap.SMALL_AMOUNT: _l("The amount is below 1,000 baht. If millions are meant, type ล้าน after it."),
    Gap.SUM_MISMATCH: _l("The total is not the sum of the years."),
    Gap.YEAR_OUTSIDE: _l("The year is outside the plan period."),
    Gap.PERIOD_REVERSED: _l("The last year is before the first."),
    Gap.DUPLICATE: _l("The project seems to repeat another."),
    Gap.ALIKE: _l("Another project nearby or with a similar name includes the same works."),
    Gap.LEFT_OF_OFFER: _l("It came from an offer whose answer has since changed, but it still counts in the plan."),
    Gap.IN_CLUSTER_PLAN: _l(
        "This project is in both the province's and the cluster's plan, so its budget would be requested twice."
    ),
    Gap.ABOVE_PLAN: _l("The request exceeds this year's amount in the development plan."),
    Gap.OPEN_COMMENT: _l("A comment on the content is not resolved yet."),
}
COUNTED_GAPS: Final[Mapping[Gap, LazyString]] = {
    **GAPS,
    Gap.TARGET_SURPASSED: _l("Indicators whose latest measured value is already better than a target"),
    Gap.GUIDELINE_OF_OTHER_ISSUE: _l("Projects whose guideline belongs to another development issue"),
    Gap.EMPTY_CHAPTER: _l("Chapters without text"),
    Gap.NEED_WITHOUT_ISSUE: _l("Needs that no development issue answers"),
    Gap.ISSUE_NOT_REGIONAL: _l("Issues that serve no target of the region"),
    Gap.ISSUE_NOT_NATIONAL: _l("Issues that serve no national plan"),
    Gap.NODE_UNKNOWN: _l("Codes that cannot be chosen in their list"),
    Gap.GUIDELINE_WITHOUT_PROJECT: _l("Guidelines that no project serves"),
    Gap.INDICATOR_WITHOUT_PROJECT: _l("Indicators that no project serves"),
    Gap.NO_MONEY: _l("Projects without budget in any year"),
    Gap.SMALL_AMOUNT: _l("Amounts below 1,000 baht, where millions may be meant"),
    Gap.DUPLICATE: _l("Projects that may repeat another, so that their budget counts twice"),
    Gap.LEFT_OF_OFFER: _l("Parts of offers that stay in the plan despite a changed answer"),
    Gap.IN_CLUSTER_PLAN: _l("Projects whose budget is requested twice"),
    Gap.ABOVE_PLAN: _l("Projects that request more than the development plan has for the year"),
    Gap.ALIKE: _l("Projects with the same works as another, nearby or with a similar name"),
}
"""The wording of findings that are shown with a count instead of beside an object."""
FINDINGS_AFFECTING_TOTAL: Final[Mapping[Code | Doubt, LazyString]] = {
    Doubt.SMALL_AMOUNT: COUNTED_GAPS[Gap.SMALL_AMOUNT],
    Doubt.UNREADABLE: COUNTED_GAPS[Gap.UNREADABLE],
    Code.NO_YEAR: _l("Amounts without a year"),
    Code.NO_MONEY: COUNTED_GAPS[Gap.NO_MONEY],
}
"""The findings in an imported project list that can affect the plan's total."""
_FIELDS: Final[Mapping[str, LazyString]] = {
    "urgency": _l("Urgency ranking"),
    "baseline": _l("Baseline"),
    "baseline_year": _l("Year of the baseline"),
    "first_year": _l("First fiscal year"),
    "last_year": _l("Last fiscal year"),
    "expense": _l("Kind of expense"),
    "provinces": _l("Provinces that it serves"),
    REMOVE: _l("Remove it from the plan"),
    **{f"code.{scheme}": _l("Date of the code in %(system)s", system=name) for scheme, name in SCHEMES.items()},
}
"""The labels of fields that appear in findings but not in imported lists."""
_INDICATOR_FIELDS: Final = {"unit": _l("Unit of measure"), "place": _l("Area concerned")}
# The ways in which two similar projects can be related.
_BUDDHIST_YEAR_FIELDS: Final = {
    "baseline_year": _l("Year of the baseline (B.E.)"),
    "first_year": _l("First fiscal year (B.E.)"),
    "last_year": _l("Last fiscal year (B.E.)"),
}
LIKENESSES: Final[Mapping[Likeness, LazyString]] = {
    Likeness.SAME: _l("the same project: keep one"),
    Likeness.SERIES: _l("a series: for one set of projects"),
    Likeness.NEIGHBOURS: _l("neighbours: each for its own place"),
    Likeness.DIFFERENT: _l("different projects"),
}


def describe_gap(finding: ContentFinding) -> str:
    """Return a finding in one line, with the year, the difference or the text that it is about."""
    concerns_number = finding.code in {Gap.UNREADABLE, Gap.SMALL_AMOUNT}
    # A field name with a dot includes a year or another qualifier, as in `money.2028`.
    details = [field_title(finding.field)] if "." in finding.field or concerns_number else []
    if finding.difference is not None:
        stated = format_baht(finding.computed + finding.difference)
        years = format_baht(finding.computed)
        details.append(_("stated total %(stated)s baht, sum of the years %(years)s baht", stated=stated, years=years))
        details.append(_("difference: %(baht)s baht", baht=format_baht(abs(finding.difference))))
    if finding.code is Gap.BRIEF_INCOMPLETE:
        details.append(", ".join(map(field_title, finding.text.split())))
    elif finding.code == Gap.TABLE_TOTAL and " ≠ " in finding.text:
        # The finding's text has the form "place: stated total ≠ sum of the rows".
        place, amounts = finding.text.rsplit(": ", 1)
        stated, _separator, row_sum = amounts.partition(" ≠ ")
        details.append(
            _("“%(place)s” states %(stated)s, but the rows add up to %(sum)s", place=place, stated=stated, sum=row_sum)
        )
    elif finding.text and finding.code not in {*CITATION_GAPS, Gap.LESSONS_UNANSWERED, Gap.ABOVE_PLAN}:
        details.append(f"“{finding.text}”")
    if finding.code is Gap.ALIKE and finding.likely is not None and finding.answer is None:
        details.append(_("likely %(kind)s", kind=LIKENESSES[finding.likely]))
    is_missing = finding.code is Gap.UNMATCHED and finding.field in KINDS
    message = (
        _("%(kind)s: the plan has none of this name.", kind=KINDS[finding.field]) if is_missing else GAPS[finding.code]
    )
    return " · ".join([str(message), *details])


def describe_import_cell(cell: ProposedCell, kind: ListKind) -> str:
    """Describe the problem with an imported cell, or else how its value changes."""
    field = cell_title(cell.field, kind)
    old = format_cell_value(cell.old)
    new = format_cell_value(cell.new)
    if cell.doubt is None:
        return f"{field}: {old} → {new}"
    if (cell.field, cell.doubt) == (REMOVE, Doubt.CONFLICT):
        return str(_("The file removes it, but it was changed in the plan since the export."))
    # `taken_for` is the suggested match, or the person who changed the value. `thai_area_name` expands an area code.
    other = thai_area_name(cell.taken_for) or _("An administrator")
    return str(_DOUBTS[cell.doubt]) % {"field": field, "old": old, "new": new, "other": other}


def describe_guess(guess: Guess, kind: ListKind) -> tuple[str, str, str]:
    """Return the column of a guess, what was typed, and what is proposed."""
    return cell_title(guess.field, kind), format_cell_value(guess.typed), format_cell_value(thai_area_name(guess.name))


def describe_missing_kinds(kinds: Sequence[Kind]) -> str:
    """Return the notice for a list that refers to kinds of objects which the plan does not have yet."""
    message = _(
        "The plan has none of these yet: %(kinds)s. "
        "Their names are kept as typed, and can be matched for all projects at once.",
        kinds=join_with_and([str(KINDS[kind]) for kind in kinds]),
    )
    return str(message)


def describe_unknown_names(field: str, kind: ListKind, row_count: int) -> str:
    """Return the notice for the rows of a list that have an unknown name in one column."""
    if (kind, field) == (ListKind.PROJECTS, "unit"):
        return str(_("In %(count)s rows the office is not in the register of offices.", count=number(row_count)))
    title = cell_title(field, kind)
    return str(
        _("In %(count)s rows the name under “%(field)s” is not known here.", count=number(row_count), field=title)
    )


def cell_title(field: str, kind: ListKind) -> str:
    """Return the title of a column in an imported list."""
    if kind == ListKind.ACTIVITIES and field in ("name", "project"):
        return str(KINDS[Kind.ACTIVITY if field == "name" else Kind.PROJECT])
    if field == ACTIVITIES:
        return str(KINDS[Kind.ACTIVITY])
    indicator_title = _INDICATOR_FIELDS.get(field) if kind == ListKind.INDICATORS else None
    return str(indicator_title or field_title(field))


def field_title(field: str) -> str:
    """Return the title of an object's field, including its year."""
    if field in _BUDDHIST_YEAR_FIELDS and not uses_common_era():
        return str(_BUDDHIST_YEAR_FIELDS[field])
    title = str(_FIELDS.get(field) or import_field_label(field))
    return str(_("Target for %(year)s", year=title)) if field.startswith(f"{TARGETS}.") else title


def format_cell_value(value: Value) -> str:
    """Format a cell's value on one line, with money in baht."""
    if isinstance(value, Decimal):
        return format_trimmed(value)
    return format_baht(value) if isinstance(value, int) else " ".join((value or "-").split())
