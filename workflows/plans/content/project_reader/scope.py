"""Completes the projects of a table with their year, office and area, and finds those of other provinces."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Mapping, Sequence
from typing import Final

from workflows.core.money import SATANG_PER_BAHT
from workflows.imports.readers.figures import OF_PROVINCE, YEAR
from workflows.imports.readers.findings import Place
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, Origin
from workflows.imports.readers.pipeline.validation import NONE
from workflows.imports.readers.values.areas import PROVINCE, Areas
from workflows.imports.readers.values.years import read_typed_year, split_years
from workflows.plans.content.project_reader import headings as heads
from workflows.plans.content.project_reader.context import year_in
from workflows.plans.content.project_reader.drafts import Draft, Stated
from workflows.plans.content.project_reader.layout import Layout

AREA, SHEET_YEAR = "area", "sheet year"
UNDIVIDED, EVENLY, REPEATED = "undivided", "evenly", "repeated"
_SKIP: Final = "skip"


def title_year(draft: Draft) -> str | None:
    """Return the year of the nearest title above a project."""
    return draft.context[YEAR][0] if YEAR in draft.context else None


def assign_years(drafts: Sequence[Draft], layout: Layout, sections: Mapping[Hashable, str]) -> None:
    """Give each amount without a year the year of its ticks, its title or the user's answer."""
    undated = [one for one in drafts if not one.money.of_years and one.money.unreadable.keys() <= {"total"}]
    has_years = any(one.money.of_years or one.years for one in drafts)
    for draft in (one for one in undated if len(one.years) == 1):
        draft.money.years[draft.years[0]] = draft.money.total
    _divide([one for one in undated if len(one.years) > 1 and one.money.total], layout)
    by_title: defaultdict[Stated | None, list[Draft]] = defaultdict(list)
    scheduled = _year_in_headings(layout)
    for draft in (one for one in undated if not one.years and (one.money.total or not one.money.years)):
        stated = draft.context.get(YEAR) or draft.context.get(SHEET_YEAR) or scheduled
        by_title[None if has_years and draft.money.years else stated].append(draft)
    for stated, same in by_title.items():
        section = sections[title_year(same[0])]
        if year := read_typed_year(_period(stated, same, layout, section, has_years=has_years)[:4]):
            for draft in same:
                draft.money.years[year] = draft.money.total


def _period(stated: Stated | None, drafts: Sequence[Draft], layout: Layout, section: str, *, has_years: bool) -> str:
    """If other projects have their own years, one answer is unlikely to fit the rest. Findings name those instead."""
    proposals = layout.proposals
    paid = next((one for one in drafts if one.money.total), None)
    if stated is not None:
        named = drafts[0].context.get(SHEET_YEAR, stated)
        if paid and named[0] != stated[0]:
            return proposals.ask("two_budget_years", Aspect.PERIOD, *named, subject=section, origin=Origin.FILE)
        return proposals.decide(Aspect.PERIOD, *stated, subject=section)
    if paid is None:
        return NONE
    source = _money_cell(paid, layout)
    if has_years:
        return proposals.decide(Aspect.PERIOD, NONE, source, subject=section)
    return proposals.ask("no_budget_year", Aspect.PERIOD, NONE, source, subject=section)


def _year_in_headings(layout: Layout) -> Stated | None:
    """The months of an action plan run from October to September, so the later year is the fiscal year.

    A single heading with a year and no cells below it is a caption beside the table.
    """
    proposals = layout.proposals
    captions = [one for one in proposals.table.columns if year_in(one.heading) and not proposals.sample(one.at)]
    has_year_columns = sum(year is not None for year in layout.money.amounts) > 1
    columns = layout.money.schedule or (captions if len(captions) == 1 and not has_year_columns else ())
    years = {year: one for one in columns for year in split_years(one.heading)[0]}
    if not years or max(years) - min(years) > 1:
        return None
    return str(max(years)), proposals.heading_of(years[max(years)])


def _divide(drafts: Sequence[Draft], layout: Layout) -> None:
    if not drafts:
        return
    source, options = _money_cell(drafts[0], layout), (UNDIVIDED, EVENLY, REPEATED)
    rule = layout.proposals.ask("one_amount_several_years", Aspect.SEVERAL_YEARS, UNDIVIDED, source, options=options)
    for draft in () if rule == UNDIVIDED else drafts:
        money, years = draft.money, draft.years
        money.total = money.amount * (len(years) if rule == REPEATED else 1)
        step = 1 if money.total % len(years) == 0 else SATANG_PER_BAHT
        share = money.total // (len(years) * step) * step
        money.years |= dict.fromkeys(years, share) | {years[0]: money.total - share * (len(years) - 1)}


def _money_cell(draft: Draft, layout: Layout) -> CellRef:
    filled = (at for at in layout.year_at if at in draft.entries[0].cells.texts)
    return CellRef(draft.at.sheet, draft.at.row, next(filled, None))


def assign_context(drafts: Sequence[Draft], layout: Layout) -> None:
    """Apply the office, issue and district that only a title or the sheet's name states."""
    for field in (heads.UNIT, heads.ISSUE, AREA):
        by_title: defaultdict[Stated | None, list[Draft]] = defaultdict(list)
        for draft in (one for one in drafts if field not in one.texts and field not in layout.columns):
            by_title[draft.context.get(field)].append(draft)
        aspect, subject = (Aspect.AREA, "") if field == AREA else (Aspect.CONTEXT, field)
        for stated, same in by_title.items():
            if stated is None and not layout.proposals.is_given(aspect, subject):
                continue
            value = layout.proposals.decide(aspect, *(stated or (NONE, None)), subject=subject)
            for draft in same:
                if field == AREA:
                    draft.district = value if value.isdecimal() else None
                elif value != NONE:
                    draft.texts[field] = value


def other_provinces(drafts: Sequence[Draft], layout: Layout, areas: Areas) -> Mapping[Place, str]:
    """Return the projects to skip because a column assigns them to another province or cluster, with its name."""
    if layout.province < 0:
        return {}
    owners = {one.at: one.texts.get(OF_PROVINCE) or one.entries[0].cells.texts.get(layout.province) for one in drafts}
    foreign = {at: name for at, name in owners.items() if name and _is_foreign(name, areas)}
    if not foreign:
        return {}
    at, name = next(iter(foreign.items()))
    value = layout.proposals.ask(
        "other_provinces", Aspect.OTHER_PROVINCES, _SKIP if len(foreign) < len(drafts) else "read",
        CellRef(at.sheet, at.row, layout.province), options=(_SKIP, "read"), text=name, count=f"{len(foreign):,}",
    )  # fmt: skip
    return foreign if value == _SKIP else {}


def _is_foreign(name: str, areas: Areas) -> bool:
    if name.startswith("กลุ่มจังหวัด"):
        return areas.whole.startswith("TH-")
    area = areas.by_name(name, (PROVINCE,)).area
    return area is not None and area.startswith("TH-") and not areas.is_own(area)
