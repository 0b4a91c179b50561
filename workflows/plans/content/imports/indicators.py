"""Converts indicators to list rows, matches imported rows to indicators, and calculates the changes.

The cell `measure` holds the indicator's name. A guess is an uncertain match of a place name, which is applied only if
its key is in `confirmed`. A `Doubt` marks a cell that needs review.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator
from dataclasses import replace
from decimal import Decimal
from typing import Final

from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.plans.content.imports.lines import (
    TARGETS,
    VALUES,
    Doubt,
    Guess,
    ListRow,
    RowOutcome,
    Value,
    comparable_text,
)
from saanphaen.workflows.plans.content.imports.projects import place_name
from saanphaen.workflows.plans.content.linking.issues import find_issue, placed_under_issue
from saanphaen.workflows.plans.content.objects.codec import is_storable_number
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher, matching_key
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Baseline, Kind, Link, Place, YearValue
from saanphaen.workflows.plans.content.storage.working_copy import new_uid

# the code of a province, district or subdistrict
_AREA: Final = re.compile(r"TH-\d\d|\d{4}|\d{6}")


def indicator_cells(indicator: Item[Indicator]) -> dict[str, Value]:
    """Return an indicator as the cells of its row. Unreadable values appear as they were typed."""
    body = indicator.body
    cells: dict[str, Value] = {"measure": body.name, "unit": body.unit, "place": place_name(body.place or Place())}
    cells |= {f"{VALUES}.{yearly.year}": yearly.actual for yearly in body.values if yearly.actual is not None}
    cells |= {f"{TARGETS}.{yearly.year}": yearly.target for yearly in body.values if yearly.target is not None}
    return cells | {
        entry.field: entry.text for entry in body.typed if entry.field.partition(".")[0] in (VALUES, TARGETS)
    }


def listable_indicators(content: Content) -> Iterator[Item[Indicator]]:
    """Yield the indicators that a list can name. Those of a project or an activity are not among them."""
    for indicator in content.every(Indicator):
        parent = content.parent_of(indicator)
        if parent is None or not isinstance(parent.body, Project | Activity):
            yield indicator


class IndicatorRowMatcher:
    """Compares rows with a plan's indicators. An unknown indicator is added as background data."""

    def __init__(self, content: Content, area_matcher: OfficeAndAreaMatcher, confirmed: Collection[str] = ()) -> None:
        self._confirmed = confirmed
        self._frame = content.frame
        self._area_matcher = area_matcher
        self._content = content
        self._by_name_and_area: defaultdict[tuple[str, str], list[Item[Indicator]]] = defaultdict(list)
        for indicator in listable_indicators(content):
            key = matching_key(indicator.body.name), self._place_key(indicator.body.place)
            self._by_name_and_area[key].append(indicator)

    def matching_items(self, row: ListRow) -> list[Item[Indicator]]:
        """Return the indicators that have a row's name and area, unless their unit of measure differs."""
        unit = matching_key(row.text("unit"))
        place, guess = self._place(row)
        confirmed_areas = [guess.meant] if guess and guess.key in self._confirmed else []
        named = (
            indicator
            for area in (*confirmed_areas, self._place_key(place))
            for indicator in self._by_name_and_area[matching_key(row.text("measure")), area]
        )
        return [
            indicator
            for indicator in named
            if not (unit and indicator.body.unit) or matching_key(indicator.body.unit) == unit
        ]

    def outcome(self, row: ListRow, existing: Item[Indicator] | None) -> RowOutcome:
        """Return a row's changes to an existing indicator, or the new indicator that it adds."""
        indicator = existing or Item(uid=new_uid(), body=Indicator())
        outcome = RowOutcome(indicator.uid, indicator_cells(existing) if existing else {})
        body = indicator.body
        for name in ("measure", "unit"):
            if (text := row.text(name)) and comparable_text(text) != comparable_text(outcome.before.get(name)):
                body = replace(body, name=text) if name == "measure" else replace(body, unit=text)
                outcome.changed.add(name)
        if row.text("place"):
            body = self._with_place(row, body, outcome)
        if body.place is not None and body.place.area is None:
            outcome.doubts.setdefault("place", (Doubt.KEPT_AS_TYPED, ""))
        body = _with_values(row, body, outcome)
        if body.values != indicator.body.values:
            body = self._with_baseline(body, indicator.body)
        outcome.items.append(self._with_issue(row, replace(indicator, body=body), outcome))
        return outcome

    def _with_issue(self, row: ListRow, indicator: Item[Indicator], outcome: RowOutcome) -> Item[Body]:
        """Link an indicator that has no issue yet to the issue that its row names."""
        name = row.text("issue")
        body = indicator.body
        if not name or indicator.parent or any(link.kind is Kind.ISSUE for link in body.links):
            return indicator
        issue = find_issue(self._content, name)
        link = Link(kind=Kind.ISSUE, uid=issue.uid if issue else None, typed=name)
        outcome.changed.add("issue")
        return placed_under_issue(replace(indicator, body=replace(body, links=(*body.links, link))))

    def _with_place(self, row: ListRow, body: Indicator, outcome: RowOutcome) -> Indicator:
        place, guess = self._place(row)
        is_same = comparable_text(row.text("place")) == comparable_text(outcome.before.get("place"))
        if is_same and (guess is None or body.place is None or body.place.area):
            return body
        if guess and outcome.accepts(guess, self._confirmed):
            place = None if guess.meant == self._frame.unit else Place(area=guess.meant)
        if self._place_key(place) == self._place_key(body.place):
            return body
        outcome.changed.add("place")
        return replace(body, place=place)

    def _place(self, row: ListRow) -> tuple[Place | None, Guess | None]:
        """Return a row's place as far as it is certain, and a guess at the area if it is not."""
        text = row.text("place")
        if not text or text == self._frame.unit:
            return None, None
        if _AREA.fullmatch(text) and self._area_matcher.areas.covers_province(
            text if text.startswith("TH") else text[:2]
        ):
            return Place(area=text), None
        # Only the list reader sets `provisional`, and it leaves a place as text only if it is unsure.
        is_from_reader = row.provisional is not None
        place, doubt = (
            (Place(text=text, area=row.area), Code.AREA_GUESSED) if is_from_reader else self._area_matcher.place(text)
        )
        if doubt is Code.AREA_GUESSED and place.area:
            return Place(text=text), Guess("place", text, place.area, place.area)
        return place, None

    def _place_key(self, place: Place | None) -> str:
        return self._frame.unit if place is None else place.area or matching_key(place.text)

    def _with_baseline(self, body: Indicator, before: Indicator) -> Indicator:
        """Use the last value before the plan's period as the baseline, unless somebody has set another."""
        if before.baseline not in (None, self._last_known(before)):
            return body
        return replace(body, baseline=self._last_known(body))

    def _last_known(self, body: Indicator) -> Baseline | None:
        for yearly in reversed(body.values):
            if yearly.year < self._frame.first_year and yearly.actual is not None:
                return Baseline(value=yearly.actual, year=yearly.year, provisional=yearly.provisional)
        return None


def _with_values(row: ListRow, body: Indicator, outcome: RowOutcome) -> Indicator:
    years = {yearly.year: yearly for yearly in body.values}
    typed = body.typed
    for prefix in (VALUES, TARGETS):
        for year, value in row.cells_by_year(prefix).items():
            name = f"{prefix}.{year}"
            old = years.get(year, YearValue(year=year))
            figure = value.normalize() if isinstance(value, Decimal) and is_storable_number(value) else None
            is_unreadable = figure is None and value is not None
            typed = outcome.keep_typed(typed, name, str(value) if is_unreadable else None)
            if is_unreadable:
                outcome.doubts[name] = (Doubt.UNREADABLE, "")
                continue
            new = replace(old, actual=figure) if prefix == VALUES else replace(old, target=figure)
            if prefix == VALUES and row.provisional is not None:
                new = replace(new, provisional=figure is not None and year in row.provisional)
            if new != old:
                years[year] = new
                outcome.changed.add(name)
    values = (
        yearly for year, yearly in sorted(years.items()) if yearly != YearValue(year=year) or yearly in body.values
    )
    return replace(body, values=tuple(values), typed=typed)
