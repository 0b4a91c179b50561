"""Completes the projects of a table with their year, office and area.

A draft's `context` holds the clues in titles and the sheet's name. `guesses.weigh` makes a question of clues that
conflict. Like `guesses.decide` and `guesses.ask`, it returns the user's choice instead, if there is one.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Hashable, Mapping, Sequence

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.imports.readers.context import titles_of
from saanphaen.workflows.imports.readers.figures import YEAR
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.clues import CLUES_DIFFER, Clue
from saanphaen.workflows.imports.readers.kinds.projects import headings
from saanphaen.workflows.imports.readers.kinds.projects.context import names_fiscal_year, single_years_in, year_in
from saanphaen.workflows.imports.readers.kinds.projects.drafts import Clues, ProjectDraft
from saanphaen.workflows.imports.readers.kinds.projects.layout import Layout
from saanphaen.workflows.imports.readers.kinds.projects.offices import (
    AMONG_OTHER_WORDS,
    are_rivals,
    is_certain_name,
    office_clues,
)
from saanphaen.workflows.imports.readers.pipeline.validation import NONE
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.imports.readers.values.years import read_year_cell, short_year_of_sheet, split_years

# Keys of a draft's context.
AREA = "area"
SHEET_YEAR = "sheet year"
SHEET_OFFICE = "sheet office"
# The options for one amount that covers several years.
UNDIVIDED = "undivided"
EVENLY = "evenly"
REPEATED = "repeated"


def title_value(draft: ProjectDraft, field: str) -> str | None:
    """Return what the nearest title above a project gives for a field."""
    return draft.context[field][-1].value if field in draft.context else None


def assign_years(drafts: Sequence[ProjectDraft], layout: Layout, sections: Mapping[Hashable, str]) -> int:
    """Give each amount without a year the year that is ticked in its row, named in a title or chosen.

    `sections` maps each title's year to the key under which the choice for that part of the sheet is stored.
    Return the number of years by which the user has moved the table's own years.
    """
    undated = [draft for draft in drafts if not draft.money.sum_of_years and draft.money.unreadable.keys() <= {"total"}]
    has_years = any(draft.money.sum_of_years or draft.years for draft in drafts)
    for draft in (draft for draft in undated if len(draft.years) == 1):
        draft.money.years[draft.years[0]] = draft.money.total
    _divide_among_years([draft for draft in undated if len(draft.years) > 1 and draft.money.total], layout)
    shift = _check_year_columns(drafts, layout) or _check_row_years(drafts, layout)
    by_title: defaultdict[Clues, list[ProjectDraft]] = defaultdict(list)
    scheduled = _year_in_headings(layout)
    for draft in (draft for draft in undated if not draft.years and (draft.money.total or not draft.money.years)):
        by_title[() if has_years and draft.money.years else (*_year_clues(draft), *scheduled)].append(draft)
    for stated, title_drafts in by_title.items():
        section = sections[title_value(title_drafts[0], YEAR)]
        if year := read_year_cell(_choose_year(stated, title_drafts, layout, section, has_years=has_years)[:4]):
            for draft in title_drafts:
                draft.money.years[year] = draft.money.total
    return shift


def _year_clues(draft: ProjectDraft) -> Clues:
    titles = tuple(reversed(draft.context.get(YEAR, ())))
    if titles and (year := short_year_of_sheet(draft.at.sheet, int(titles[0].value), [clue.text for clue in titles])):
        return *titles, Clue(str(year), CellRef(draft.at.sheet), draft.at.sheet or "")
    return *draft.context.get(SHEET_YEAR, ()), *titles


def _contradicting_titles(drafts: Sequence[ProjectDraft], years: Collection[int]) -> list[Clue]:
    """Return the titles and the sheet's name that give a fiscal year, unless one of them mentions one of `years`."""
    with_own_titles = {id(draft.context): draft for draft in drafts}.values()
    named = dict.fromkeys(clue for draft in with_own_titles for clue in _year_clues(draft))
    mentioned = {int(clue.value) for clue in named}
    if len(years) > 1:  # The title of a plan gives its period beside the year of its revision.
        mentioned.update(year for clue in named for year in split_years(clue.text)[0])
    if not years or not mentioned.isdisjoint(years):
        return []
    return list({clue.value: clue for clue in named if names_fiscal_year(clue.text)}.values())


def _check_year_columns(drafts: Sequence[ProjectDraft], layout: Layout) -> int:
    """Ask about the year of the first money column if the titles give a fiscal year that no such column has."""
    columns = {year: column for column in layout.money_columns if (year := layout.year_by_money_column[column.at])}
    if any(column.is_chosen for column in columns.values()) or not (titles := _contradicting_titles(drafts, columns)):
        return 0
    year = min(columns)
    column = columns[year]
    clues = [Clue(str(year), layout.guesses.heading_of(column), column.heading), *titles]
    if len(columns) > 1:
        return _shift_years(drafts, layout, clues, "first_budget_year")
    meanings = [Clue(f"{YEAR_FIELD_PREFIX}{clue.value}", clue.source, clue.text) for clue in clues]
    layout.guesses.weigh(Aspect.COLUMN, meanings, subject=layout.guesses.table.subject(column.at))
    return 0


def _check_row_years(drafts: Sequence[ProjectDraft], layout: Layout) -> int:
    """Ask about the earliest year of the rows if the titles give a fiscal year that no row has."""
    if any(layout.year_by_money_column.values()) or not all(draft.years for draft in drafts if draft.money.total):
        return 0
    years = {year for draft in drafts for year in draft.years}
    titles = _contradicting_titles(drafts, years)
    earliest = [draft for draft in drafts if draft.years == [min(years)]] if titles else []
    if not earliest:
        return 0
    year = min(years)
    first = earliest[0].at
    cell = CellRef(first.sheet, first.row, layout.columns.get(YEAR))
    clues = [Clue(str(year), cell, str(to_buddhist_year(year))), *titles]
    return _shift_years(drafts, layout, clues, "first_budget_year" if len(years) > 1 else "two_budget_years")


def _shift_years(drafts: Sequence[ProjectDraft], layout: Layout, clues: Sequence[Clue], reason: str) -> int:
    """Ask whether the table's earliest year is that of the first clue. Another year shifts the later ones too."""
    options = [clue.value for clue in clues]
    shift = int(layout.guesses.weigh(Aspect.PERIOD, clues, reason, options=options)) - int(clues[0].value)
    amounts = [draft.money for draft in drafts] + [entry.money for draft in drafts for entry in draft.entries]
    for money in {id(money): money for money in amounts}.values():  # A project may share its only row's amounts.
        money.shift_years(shift)
    return shift


def _choose_year(
    stated: Clues, drafts: Sequence[ProjectDraft], layout: Layout, section: str, *, has_years: bool
) -> str:
    """Return the year to use for projects without one, asking the user if it is in doubt.

    If other projects have their own years, one answer is unlikely to fit the rest. The user is then not asked, and
    findings report the projects instead.
    """
    guesses = layout.guesses
    first_with_money = next((draft for draft in drafts if draft.money.total), None)
    if stated:  # Without money, the year changes nothing that is worth a question.
        clues = stated if first_with_money else stated[:1]
        return guesses.weigh(Aspect.PERIOD, clues, "two_budget_years", subject=section)
    if first_with_money is None:
        return NONE
    source = _money_cell(first_with_money, layout)
    if has_years:
        return guesses.decide(Aspect.PERIOD, NONE, source, subject=section)
    named = [Clue(str(year), cell, text) for text, cell in titles_of(guesses.table) for year in single_years_in(text)]
    if len({clue.value for clue in named}) > 1:
        return guesses.weigh(Aspect.PERIOD, named, "two_budget_years", subject=section)
    return guesses.ask("no_budget_year", Aspect.PERIOD, NONE, source, subject=section)


def _year_in_headings(layout: Layout) -> Clues:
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
        return ()
    column = years[max(years)]
    return (Clue(str(max(years)), guesses.heading_of(column), column.heading),)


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
    """Apply the issue and district that only a title or the sheet's name states."""
    for field in (headings.ISSUE, AREA):
        aspect, subject = (Aspect.AREA, "") if field == AREA else (Aspect.CONTEXT, field)
        for stated, title_drafts in _by_clues(drafts, layout, field).items():
            if not stated and not layout.guesses.is_chosen_by_user(aspect, subject):
                continue
            proposal, source = (stated[-1].value, stated[-1].source) if stated else (NONE, None)
            value = layout.guesses.decide(aspect, proposal, source, subject=subject)
            for draft in title_drafts:
                if field == AREA:
                    draft.district = value if value.isdecimal() else None
                elif value != NONE:
                    draft.texts[field] = value


def assign_offices(
    drafts: Sequence[ProjectDraft], layout: Layout, sections: Mapping[Hashable, str], areas: AreaLookup
) -> None:
    """Apply the office that only titles or the sheet's name state, and ask unless it is certain.

    `sections` maps each title's office to its part of the sheet. A choice for the whole sheet covers all parts. The
    sheet's name cannot contradict the titles if they give several offices.
    """
    if headings.OFFICE in layout.columns:
        _compare_titles_with_column(drafts, layout, sections, areas)
    guesses = layout.guesses
    is_chosen = guesses.is_chosen_by_user(Aspect.CONTEXT, headings.OFFICE)
    for titles, title_drafts in _by_clues(drafts, layout, headings.OFFICE).items():
        first = title_drafts[0]
        section = sections[title_value(first, headings.OFFICE)]
        subject = f"{headings.OFFICE}/{section}" if section and not is_chosen else headings.OFFICE
        stated = titles if titles and section else (*first.context.get(SHEET_OFFICE, ()), *titles)
        if not stated:
            office = guesses.decide(Aspect.CONTEXT, NONE, None, subject=subject) if is_chosen else NONE
        elif len(clues := office_clues(stated)) > 1 or _is_certain(clues[0], areas):
            reason = "title_describes_rows" if clues[0].value == NONE else CLUES_DIFFER
            office = guesses.weigh(Aspect.CONTEXT, clues, reason, subject=subject)
        else:
            office = guesses.ask_text("title_office", clues[0].value, clues[0].source, subject=subject)
        for draft in title_drafts if office != NONE else ():
            draft.texts[headings.OFFICE] = office


def _compare_titles_with_column(
    drafts: Sequence[ProjectDraft], layout: Layout, sections: Mapping[Hashable, str], areas: AreaLookup
) -> None:
    """Ask if a title names one office, and all projects below it another. Above several offices, it is the compiler."""
    by_titles: defaultdict[Clues, list[ProjectDraft]] = defaultdict(list)
    for draft in (draft for draft in drafts if headings.OFFICE in draft.context and headings.OFFICE in draft.texts):
        by_titles[draft.context[headings.OFFICE]].append(draft)
    for titles, title_drafts in by_titles.items():
        first, title = title_drafts[0], office_clues(titles)[0]
        office = first.texts[headings.OFFICE]
        is_only_office = all(draft.texts[headings.OFFICE] == office for draft in title_drafts)
        if is_only_office and _is_certain(title, areas) and are_rivals(office, title.value):
            cell = CellRef(first.at.sheet, first.at.row, layout.columns[headings.OFFICE])
            section = sections[title_value(first, headings.OFFICE)]
            subject = f"{headings.OFFICE}/{section}" if section else headings.OFFICE
            answer = layout.guesses.weigh(Aspect.CONTEXT, [Clue(office, cell, office), title], subject=subject)
            for draft in title_drafts if answer != NONE else ():
                draft.texts[headings.OFFICE] = answer


def _is_certain(office: Clue, areas: AreaLookup) -> bool:
    return office.kind != AMONG_OTHER_WORDS and is_certain_name(office.text, areas)


def _by_clues(drafts: Sequence[ProjectDraft], layout: Layout, field: str) -> Mapping[Clues, Sequence[ProjectDraft]]:
    """Group the projects that lack a field by the titles that give it. A column for the field leaves none."""
    groups: defaultdict[Clues, list[ProjectDraft]] = defaultdict(list)
    for draft in (draft for draft in drafts if field not in draft.texts and field not in layout.columns):
        groups[draft.context.get(field, ())].append(draft)
    return groups
