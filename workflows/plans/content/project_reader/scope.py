"""Completes the projects of a table with their year, office and area.

A draft's `context` holds the values that titles and the sheet's name state. `guesses.decide` records a guess, and
`guesses.ask` also makes it a question. Both return the user's choice instead, if there is one.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Mapping, Sequence

from workflows.core.money import SATANG_PER_BAHT
from workflows.imports.readers.figures import YEAR
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, ChoiceOrigin
from workflows.imports.readers.pipeline.validation import NONE
from workflows.imports.readers.values.years import read_year_cell, split_years
from workflows.plans.content.project_reader import headings
from workflows.plans.content.project_reader.context import year_in
from workflows.plans.content.project_reader.drafts import ProjectDraft, TitleValue
from workflows.plans.content.project_reader.layout import Layout

# Keys of a draft's context.
AREA = "area"
SHEET_YEAR = "sheet year"
# The options for one amount that covers several years.
UNDIVIDED = "undivided"
EVENLY = "evenly"
REPEATED = "repeated"


def title_year(draft: ProjectDraft) -> str | None:
    """Return the year of the nearest title above a project."""
    return draft.context[YEAR][0] if YEAR in draft.context else None


def assign_years(drafts: Sequence[ProjectDraft], layout: Layout, sections: Mapping[Hashable, str]) -> None:
    """Give each amount without a year the year that is ticked in its row, named in a title or chosen.

    `sections` maps each title's year to the key under which the choice for that part of the sheet is stored.
    """
    undated = [draft for draft in drafts if not draft.money.sum_of_years and draft.money.unreadable.keys() <= {"total"}]
    has_years = any(draft.money.sum_of_years or draft.years for draft in drafts)
    for draft in (draft for draft in undated if len(draft.years) == 1):
        draft.money.years[draft.years[0]] = draft.money.total
    _divide_among_years([draft for draft in undated if len(draft.years) > 1 and draft.money.total], layout)
    by_title: defaultdict[TitleValue | None, list[ProjectDraft]] = defaultdict(list)
    scheduled = _year_in_headings(layout)
    for draft in (draft for draft in undated if not draft.years and (draft.money.total or not draft.money.years)):
        stated = draft.context.get(YEAR) or draft.context.get(SHEET_YEAR) or scheduled
        by_title[None if has_years and draft.money.years else stated].append(draft)
    for stated, title_drafts in by_title.items():
        section = sections[title_year(title_drafts[0])]
        if year := read_year_cell(_choose_year(stated, title_drafts, layout, section, has_years=has_years)[:4]):
            for draft in title_drafts:
                draft.money.years[year] = draft.money.total


def _choose_year(
    stated: TitleValue | None, drafts: Sequence[ProjectDraft], layout: Layout, section: str, *, has_years: bool
) -> str:
    """Return the year to use for projects without one, asking the user if it is in doubt.

    If other projects have their own years, one answer is unlikely to fit the rest. The user is then not asked, and
    findings report the projects instead.
    """
    guesses = layout.guesses
    first_with_money = next((draft for draft in drafts if draft.money.total), None)
    if stated is not None:
        sheet_year = drafts[0].context.get(SHEET_YEAR, stated)
        if first_with_money and sheet_year[0] != stated[0]:
            return guesses.ask(
                "two_budget_years", Aspect.PERIOD, *sheet_year, subject=section, origin=ChoiceOrigin.FILE
            )
        return guesses.decide(Aspect.PERIOD, *stated, subject=section)
    if first_with_money is None:
        return NONE
    source = _money_cell(first_with_money, layout)
    if has_years:
        return guesses.decide(Aspect.PERIOD, NONE, source, subject=section)
    return guesses.ask("no_budget_year", Aspect.PERIOD, NONE, source, subject=section)


def _year_in_headings(layout: Layout) -> TitleValue | None:
    """Return the fiscal year that the column headings name, with its cell.

    The months of an action plan run from October to September, so the later year is the fiscal year.

    A single heading with a year and no cells below it is a caption beside the table.
    """
    guesses = layout.guesses
    captions = [column for column in guesses.table.columns if year_in(column.heading) and not guesses.sample(column.at)]
    has_year_columns = sum(year is not None for year in layout.money.amounts) > 1
    columns = layout.money.schedule or (captions if len(captions) == 1 and not has_year_columns else ())
    years = {year: column for column in columns for year in split_years(column.heading)[0]}
    if not years or max(years) - min(years) > 1:
        return None
    return str(max(years)), guesses.heading_of(years[max(years)])


def _divide_among_years(drafts: Sequence[ProjectDraft], layout: Layout) -> None:
    """Ask how a single amount applies to several years, and divide it. The first year gets any remainder."""
    if not drafts:
        return
    source = _money_cell(drafts[0], layout)
    options = (UNDIVIDED, EVENLY, REPEATED)
    rule = layout.guesses.ask("one_amount_several_years", Aspect.SEVERAL_YEARS, UNDIVIDED, source, options=options)
    if rule == UNDIVIDED:
        return
    for draft in drafts:
        money = draft.money
        years = draft.years
        money.total = money.amount * (len(years) if rule == REPEATED else 1)
        step = 1 if money.total % len(years) == 0 else SATANG_PER_BAHT
        share = money.total // (len(years) * step) * step
        money.years |= dict.fromkeys(years, share) | {years[0]: money.total - share * (len(years) - 1)}


def _money_cell(draft: ProjectDraft, layout: Layout) -> CellRef:
    filled = (column for column in layout.year_by_money_column if column in draft.entries[0].cells.texts)
    return CellRef(draft.at.sheet, draft.at.row, next(filled, None))


def assign_context(drafts: Sequence[ProjectDraft], layout: Layout) -> None:
    """Apply the office, issue and district that only a title or the sheet's name states."""
    for field in (headings.OFFICE, headings.ISSUE, AREA):
        by_title: defaultdict[TitleValue | None, list[ProjectDraft]] = defaultdict(list)
        for draft in (draft for draft in drafts if field not in draft.texts and field not in layout.columns):
            by_title[draft.context.get(field)].append(draft)
        aspect, subject = (Aspect.AREA, "") if field == AREA else (Aspect.CONTEXT, field)
        for stated, title_drafts in by_title.items():
            if stated is None and not layout.guesses.is_chosen_by_user(aspect, subject):
                continue
            value = layout.guesses.decide(aspect, *(stated or (NONE, None)), subject=subject)
            for draft in title_drafts:
                if field == AREA:
                    draft.district = value if value.isdecimal() else None
                elif value != NONE:
                    draft.texts[field] = value
