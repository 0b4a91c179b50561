"""The questions that the user is asked when an imported file is ambiguous, by their reason code.

The placeholders are filled with the question's facts, and with `cell`, `subject`, `label` and `value`.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

QUESTIONS: Final[Mapping[str, LazyString]] = {
    "amounts_too_large": _l(
        "What unit are the amounts in? A typical project would cost %(text)s baht, which is unusually high."
    ),
    "amounts_too_small": _l(
        "What unit are the amounts in? If they are in “%(value)s”, a typical project costs only %(text)s baht."
    ),
    "area_unstated": _l(
        "The file names no area for the values at %(cell)s, and they may not be yours. Which area are they for?"
    ),
    "areas_differ": _l("The file names both %(text)s and %(other)s for one table. Which area are the values for?"),
    "clues_differ": _l("%(label)s: the file can be read in more than one way: %(clues)s. What is right?"),
    "codes_differ": _l(
        "Column %(subject)s has the code of %(area)s in the row that names “%(text)s”. "
        "If the codes are not imported, the names decide. What does the column contain?"
    ),
    "code_or_value": _l(
        "Column %(subject)s has whole numbers (%(text)s) that may be codes. As values, they would be stored as "
        "the measure “%(measure)s”. As a breakdown, they become part of the other names. What does the column contain?"
    ),
    "codes_unknown": _l(
        "The numbers in column %(subject)s are not all official area codes, and no column names the areas. "
        "What does the column contain?"
    ),
    "check_differs": _l("%(label)s: which option is right? The file says %(stated)s at %(cell)s; we read %(read)s."),
    "budget_amount": _l("The amount at %(cell)s is negative or unreadable. Correct it, or its row is left out."),
    "line_or_subtotal": _l("Row %(subject)s differs from the sum of the rows below it. Is it data or their heading?"),
    "place_or_total": _l(
        "“%(text)s” in row %(subject)s begins like a total, but is not the sum of the other rows. "
        "Is it the data of a place, or a total?"
    ),
    "page_header": _l(
        "Row %(subject)s repeats most headings, so its numbers may be years. Is it data, or only a note to skip?"
    ),
    "subtotals": _l(
        "Are the rows numbered %(text)s subtotals or separate items? Each equals the sum of the rows next to it."
    ),
    "subtotals_differ": _l(
        "These rows are written like subtotals, but differ from the sum of the rows next to them: %(text)s. "
        "Are they subtotals or separate items?"
    ),
    "names_elsewhere": _l("The column of names holds only numbers. Does column %(subject)s contain “%(value)s”?"),
    "payments_or_shares": _l("“%(text)s” holds no number above 100. Are these amounts paid, and not percentages?"),
    "other_unit_codes": _l(
        "Some budget codes (%(count)s), such as %(text)s, belong to another province or cluster. "
        "Should their rows be read?"
    ),
    "two_progress_periods": _l("The file gives different periods. Which one is right?"),
    "other_budget_sheet": _l("The sheet “%(text)s” may be another version or year. Should its amounts be added?"),
    "other_budget_year": _l(
        "The file seems to be for fiscal year %(text)s, not %(other)s. "
        "If it is the right file, choose the year to read."
    ),
    "other_progress_year": _l(
        "Which fiscal year is this sheet for? Its rows are left out unless you choose %(other)s."
    ),
    "commitment_meaning": _l("Does “%(text)s” include what has already been paid?"),
    "spending_meaning": _l("Does “%(text)s” hold only payments, or payments and commitments together?"),
    "period_payments": _l("“%(text)s” seems to cover only part of the year. Does it hold all payments so far?"),
    "monthly_payments": _l(
        "Projects have a row for each month. Is the last payment cumulative, or must they be added?"
    ),
    "payment_rows": _l(
        "Some rows, such as row %(text)s, hold only a payment for the project above them. "
        "Should they be added, is the last one the total, or should they be skipped?"
    ),
    "progress_scale": _l("No progress figure is above 1. Which number means that the work is complete: 1 or 100?"),
    "several_figure_columns": _l("Several columns hold the same kind of amount: %(text)s. What is the total so far?"),
    "several_budget_years": _l("The file has amounts for several fiscal years. Which year should be read?"),
    "date_order": _l("Does the day or the month come first in the dates of column %(column)s, such as %(text)s?"),
    "sheet_office": _l("The sheet “%(value)s” has no column for the office. Which office do its people work in?"),
    "short_years": _l("The date at %(cell)s is in %(text)s. Was it typed with a two-digit Buddhist year?"),
    "swapped_dates": _l("Excel may have swapped day and month in dates such as the one at %(cell)s. Swap them back?"),
    "tree_cycle": _l(
        "The goal %(text)s would be below itself. Enter its parent code for %(cell)s, or 0 if it has none."
    ),
    "tree_depth": _l("Cell %(cell)s has no level number. Enter one, such as 2."),
    "tree_duplicate": _l(
        "The code %(text)s is in both %(other)s and %(cell)s. Excel can turn 1.10 into 1.1. What should %(cell)s say?"
    ),
    "tree_incomplete": _l(
        "Row %(subject)s lacks a code or a name: “%(text)s”. Leave it out, or complete the file and upload it again."
    ),
    "tree_no_parent": _l(
        "The parent %(text)s in %(cell)s is not in the file. Enter the right code, or 0 if there is none."
    ),
    "tree_unusable": _l(
        "“%(text)s” in %(cell)s is too long or looks like a date, a phone number or an error. What should it say?"
    ),
    "tree_which_parent": _l("Excel stores %(text)s and %(other)s as the same number. Which is the parent in %(cell)s?"),
    "tree_yes_no": _l("Cell %(cell)s says “%(text)s”. Can plans link to this goal? Enter yes or no."),
    "masked_column": _l(
        "Column %(column)s may identify people and was not stored. "
        "Ignore it, or use the template's heading and upload again."
    ),
    "decimal_mark": _l("Is the decimal mark a point or a comma in numbers such as %(text)s at %(cell)s?"),
    "holiday_area": _l("The title or sheet name leaves the area in doubt. Where do these holidays apply?"),
    "holiday_january": _l("Row %(row)s has a January date after a December date, and no year. Which year is it in?"),
    "holiday_year": _l("The dates have no year, and the title does not give exactly one. Which year are they in?"),
    "huge_amount": _l(
        "Row %(subject)s has %(text)s baht, which is implausible for a province. Should this row be imported?"
    ),
    "measure_unstated": _l("The file does not name the indicator at %(cell)s. What is it called?"),
    "mismatch": _l(
        "Are the right rows and columns being read? The file says %(stated)s at %(cell)s; we read %(read)s."
    ),
    "missing_column": _l("The headings were not recognised. Does column %(subject)s contain “%(value)s”?"),
    "other_headings_unknown": _l(
        "Is this the table to read? Column %(subject)s contains “%(value)s”, but too few other headings are known. "
        "Confirm this column, then say what the others contain."
    ),
    "doubtful_cells": _l(
        "%(count)s cells, such as %(cell)s, are unclear. Correct the file, or continue and correct the projects later."
    ),
    "doubt_duplicate": _l("Some rows seem to repeat others. Should they all be imported?"),
    "doubt_increase": _l("Some amounts are at least ten times those in the plan. Are they right?"),
    "doubt_jump": _l("Some figures are many times larger or smaller than the years beside them. Are they right?"),
    "doubt_odd_number": _l(
        "In some numbers, a point or comma may separate either thousands or decimals. "
        "They are read as written, so 236.000 is 236. Is that right?"
    ),
    "doubt_money_lost": _l("Some rows hold money that would not be imported. Is that right?"),
    "doubt_other_province": _l("This file seems to be about another province. Are its rows right for this area?"),
    "doubt_possible_total": _l("Some rows look like totals, but are counted as items. Are they items?"),
    "doubt_small_amounts": _l("The file states no unit, and its amounts are very small. Are they really baht?"),
    "doubt_sum_mismatch": _l("In some rows, the years do not add up to the total. Are the years right?"),
    "doubt_tiny_amount": _l("Some projects would cost under 1,000 baht. Are their amounts right?"),
    "doubt_total_mismatch": _l("Some totals are not the sum of their rows. Are the rows right?"),
    "doubt_uncomputed": _l("Some formulas were saved without their values. Should the file be imported without them?"),
    "doubt_unlisted_year": _l(
        "The file changes the budget of some projects, but has no column for other years in which they have money. "
        "What should happen to that money?"
    ),
    "missing_numbers": _l(
        "Is every record being read? The numbering has a gap before %(cell)s "
        "and implies %(stated)s records; we read %(read)s."
    ),
    "numbered_row_unused": _l(
        "Row %(subject)s has a number and %(text)s baht, but was not read as a project. What is it?"
    ),
    "several_ticks": _l("The row of %(cell)s has several ticks where one is expected. Which one applies?"),
    "similar_sheets": _l("Most projects on the sheet “%(text)s” are also on another sheet. Should this sheet be read?"),
    "summary_rows": _l(
        "The rows from row %(subject)s have the same total as all others, so they may be a summary. Read them?"
    ),
    "unexplained_column": _l(
        "Column %(column)s, “%(text)s”, is not imported. Its numbers add up to %(sum)s. What does it contain?"
    ),
    "other_budget": _l(
        "Is column %(column)s, “%(text)s”, the budget? "
        "It is not imported, but the balance in column %(balance)s equals %(formula)s in every row."
    ),
    "unread_sheet": _l(
        "The sheet “%(text)s” has a table of figures, but its headings were not recognised. Should it be read?"
    ),
    "summary_sheet": _l(
        "The sheet “%(text)s” has the same total as all others together, so it may be a summary. Should it be read?"
    ),
    "unreadable_amount": _l(
        "The amount at %(cell)s cannot be read. Enter it in the column's unit, or leave it and correct it later."
    ),
    "no_budget_year": _l(
        "The file gives no year for amounts such as the one at %(cell)s. Which fiscal year are they for?"
    ),
    "one_amount_several_years": _l(
        "The project at %(cell)s has one amount for several years. What does that amount mean?"
    ),
    "other_magnitude": _l(
        "The file states no unit, and its amounts are of another size than those that your office confirmed. "
        "In which unit are they?"
    ),
    "other_provinces": _l(
        "Whose rows should be taken? Rows that name another province or unit, or none: %(count)s. Should they be read?"
    ),
    "other_list": _l(
        "Row %(subject)s has words where the rows above have figures, so another table may begin there. "
        "Should its rows, such as %(text)s, be part of the list?"
    ),
    "other_table": _l("A table with other headings begins in row %(subject)s. Should its rows be part of the list?"),
    "equal_heading": _l("What is the measure in column %(column)s called? Another column has the same heading."),
    "measure_or_area_group": _l(
        "Does column %(subject)s name the measures? Its texts, such as “%(text)s”, may only describe the areas."
    ),
    "label_or_note": _l(
        "Column %(subject)s has texts such as “%(text)s” for some periods only. As a breakdown, they divide the "
        "series. Footnotes should not be imported. What does the column contain?"
    ),
    "period_doubtful": _l("The file mentions both %(text)s and %(other)s. Which period are the values for?"),
    "status_of_years": _l("The file does not say clearly which values are final. What is the status for %(text)s?"),
    "unexplained_mark": _l("The file does not explain “%(text)s”. What is the status of the values that have it?"),
    "status_or_name": _l(
        "Does “%(text)s” in %(cell)s give the status of the values? Choose “Final values” if it is part of the name."
    ),
    "unit_or_name": _l(
        "Is “%(text)s” in %(cell)s a unit? Other headings continue their names in that row. "
        "Choose “None” if it is part of the name."
    ),
    "corrected_before": _l(
        "%(label)s: what is right for this file? "
        "Your office corrected this in a similar file, and names and years are never carried over."
    ),
    "remembered": _l(
        "%(label)s: your office entered “%(text)s” for an earlier table like this one, but this file does not say so. "
        "What is right for this file?"
    ),
    "unit_ambiguous": _l(
        "The file states no unit, and the publisher's description is ambiguous: %(text)s. What unit are the values in?"
    ),
    "older_name": _l(
        "The catalogue has the measure “%(other)s”, whose name does not say what it is about. "
        "Is it the same as “%(text)s” in this file?"
    ),
    "stored_figures": _l(
        "Are the name, area and unit of “%(text)s” right? "
        "Most figures are far from those in the catalogue, such as %(read)s instead of %(stated)s."
    ),
    "period_unstated": _l("The table at %(cell)s states no year. Which year or month are its values for?"),
    "project_start": _l(
        "“%(text)s” at %(cell)s could be a new project or part of the one above it. Where does a project begin?"
    ),
    "repeated_names": _l(
        "“%(text)s” appears in %(count)s rows, beside activities such as %(other)s. "
        "Are these rows activities of one project, or separate projects with that name?"
    ),
    "repeated_labels": _l(
        "Is every column that tells the rows apart being read? "
        "Most rows repeat the labels of another row, first at %(cell)s."
    ),
    "repeated_project_names": _l(
        "The names under “%(text)s” repeat (%(names)s), while those under “%(other)s” differ (%(details)s). "
        "Which column names the projects?"
    ),
    "several_money_columns": _l("Several columns have amounts for the same year: %(text)s. Which one is the budget?"),
    "struck_name": _l("Cell %(cell)s is struck out, but the rest of its row is not. How should such cells be read?"),
    "title_describes_rows": _l(
        "A title begins like the name of an office, but seems to describe the rows. "
        "Which office is responsible for the projects below it?"
    ),
    "title_office": _l("Is “%(value)s” the office that is responsible for the projects below it?"),
    "first_budget_year": _l(
        "The file gives different years. Which is the table's first fiscal year? Its later years follow your answer."
    ),
    "last_year": _l(
        "The file gives different years. Which is the table's last year? Its earlier years follow your answer."
    ),
    "two_budget_years": _l("The file gives different years. Which fiscal year is right?"),
    "yearly_value": _l(
        "A plan stores one value per year, but “%(measure)s” has shorter periods. Which value should a year get?"
    ),
    "yearly_value_unnamed": _l(
        "A plan stores one value per year, but row %(cell)s has shorter periods. Which value should a year get?"
    ),
    "unknown_meaning": _l("This kind of list has no column “%(text)s”. What does column %(subject)s contain?"),
}
NUMBERING_QUESTIONS: Final[Mapping[str, LazyString]] = {
    "check_differs": _l(
        "%(label)s: which option is right? The running numbers imply %(stated)s records; we read %(read)s."
    ),
    "mismatch": _l(
        "Are the right rows read as records? The running numbers imply %(stated)s records; we read %(read)s."
    ),
}
"""The wording for a count that is derived from running numbers, which no cell states."""
