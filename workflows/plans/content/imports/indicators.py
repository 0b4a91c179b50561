"""Indicators as lines of a list: which one a line means, its cells, and what the line does to it."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection
from dataclasses import replace
from decimal import Decimal
from typing import Final

from workflows.imports.readers.findings import Code
from workflows.plans.content.imports.lines import TARGETS, VALUES, Doubt, Guess, Line, Outcome, Value, compared
from workflows.plans.content.imports.projects import place_name
from workflows.plans.content.linking.issues import find_issue, placed_under_issue
from workflows.plans.content.objects.codec import is_figure
from workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project
from workflows.plans.content.objects.name_matching import Surroundings, key_of
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Baseline, Kind, Link, Place, YearValue
from workflows.plans.content.storage.working_copy import new_uid

_AREA: Final = re.compile(r"TH-\d\d|\d{4}|\d{6}")


def indicator_cells(indicator: Item[Indicator]) -> dict[str, Value]:
    """Return an indicator as the cells of its line; what could not be read stands as typed."""
    body = indicator.body
    cells: dict[str, Value] = {"measure": body.name, "unit": body.unit, "place": place_name(body.place or Place())}
    cells |= {f"{VALUES}.{one.year}": one.actual for one in body.values if one.actual is not None}
    cells |= {f"{TARGETS}.{one.year}": one.target for one in body.values if one.target is not None}
    return cells | {one.field: one.text for one in body.typed if one.field.partition(".")[0] in (VALUES, TARGETS)}


class IndicatorLines:
    """Lays lines beside the indicators of a plan; one that it does not have yet becomes one of its data."""

    def __init__(self, content: Content, around: Surroundings, confirmed: Collection[str] = ()) -> None:
        self._confirmed = confirmed
        self._frame = content.frame
        self._around = around
        self._content = content
        self._named: defaultdict[tuple[str, str], list[Item[Indicator]]] = defaultdict(list)
        for one in content.every(Indicator):
            above = content.above(one)
            if above is None or not isinstance(above.body, Project | Activity):
                self._named[key_of(one.body.name), self._where(one.body.place)].append(one)

    def meant(self, line: Line) -> list[Item[Indicator]]:
        """Return the indicators that a line may be: of its name and area, and in no other unit."""
        unit = key_of(line.text("unit"))
        place, guess = self._place(line)
        wheres = [guess.meant] if guess and guess.key in self._confirmed else []
        named = (one for at in (*wheres, self._where(place)) for one in self._named[key_of(line.text("measure")), at])
        return [one for one in named if not (unit and one.body.unit) or key_of(one.body.unit) == unit]

    def outcome(self, line: Line, known: Item[Indicator] | None) -> Outcome:
        """Return what a line does to an indicator, or makes as a new one."""
        indicator = known or Item(uid=new_uid(), body=Indicator())
        outcome = Outcome(indicator.uid, indicator_cells(known) if known else {})
        body = indicator.body
        for name in ("measure", "unit"):
            if (text := line.text(name)) and compared(text) != compared(outcome.before.get(name)):
                body = replace(body, name=text) if name == "measure" else replace(body, unit=text)
                outcome.changed.add(name)
        if line.text("place"):
            body = self._placed(line, body, outcome)
        if body.place is not None and body.place.area is None:
            outcome.doubts.setdefault("place", (Doubt.KEPT_AS_TYPED, ""))
        body = _with_values(line, body, outcome)
        if body.values != indicator.body.values:
            body = self._with_baseline(body, indicator.body)
        outcome.items.append(self._with_issue(line, replace(indicator, body=body), outcome))
        return outcome

    def _with_issue(self, line: Line, indicator: Item[Indicator], outcome: Outcome) -> Item[Body]:
        """Give an indicator that has no issue yet the one that its line names."""
        name = line.text("issue")
        body = indicator.body
        if not name or indicator.parent or any(link.kind is Kind.ISSUE for link in body.links):
            return indicator
        issue = find_issue(self._content, name)
        link = Link(kind=Kind.ISSUE, uid=issue.uid if issue else None, typed=name)
        outcome.changed.add("issue")
        return placed_under_issue(replace(indicator, body=replace(body, links=(*body.links, link))))

    def _placed(self, line: Line, body: Indicator, outcome: Outcome) -> Indicator:
        place, guess = self._place(line)
        is_same = compared(line.text("place")) == compared(outcome.before.get("place"))
        if is_same and (guess is None or body.place is None or body.place.area):
            return body
        if guess and outcome.accepts(guess, self._confirmed):
            place = None if guess.meant == self._frame.unit else Place(area=guess.meant)
        if self._where(place) == self._where(body.place):
            return body
        outcome.changed.add("place")
        return replace(body, place=place)

    def _place(self, line: Line) -> tuple[Place | None, Guess | None]:
        """Return the place of a line as far as it is sure, and the area that its name resembles."""
        text = line.text("place")
        if not text or text == self._frame.unit:
            return None, None
        if _AREA.fullmatch(text) and self._around.areas.is_own(text if text.startswith("TH") else text[:2]):
            return Place(area=text), None
        is_read = line.provisional is not None  # the reader of lists leaves a text only where it is not sure
        place, doubt = (Place(text=text, area=line.area), Code.AREA_GUESSED) if is_read else self._around.place(text)
        if doubt is Code.AREA_GUESSED and place.area:
            return Place(text=text), Guess("place", text, place.area, place.area)
        return place, None

    def _where(self, place: Place | None) -> str:
        return self._frame.unit if place is None else place.area or key_of(place.text)

    def _with_baseline(self, body: Indicator, before: Indicator) -> Indicator:
        """Let the last value before the plan's years be the baseline, unless somebody has set another."""
        if before.baseline not in (None, self._last_known(before)):
            return body
        return replace(body, baseline=self._last_known(body))

    def _last_known(self, body: Indicator) -> Baseline | None:
        for one in reversed(body.values):
            if one.year < self._frame.first_year and one.actual is not None:
                return Baseline(value=one.actual, year=one.year, provisional=one.provisional)
        return None


def _with_values(line: Line, body: Indicator, outcome: Outcome) -> Indicator:
    years = {one.year: one for one in body.values}
    typed = body.typed
    for row in (VALUES, TARGETS):
        for year, value in line.of_years(row).items():
            name, had = f"{row}.{year}", years.get(year, YearValue(year=year))
            figure = value.normalize() if isinstance(value, Decimal) and is_figure(value) else None
            is_unreadable = figure is None and value is not None
            typed = outcome.keep_typed(typed, name, str(value) if is_unreadable else None)
            if is_unreadable:
                outcome.doubts[name] = (Doubt.UNREADABLE, "")
                continue
            now = replace(had, actual=figure) if row == VALUES else replace(had, target=figure)
            if row == VALUES and line.provisional is not None:
                now = replace(now, provisional=figure is not None and year in line.provisional)
            if now != had:
                years[year] = now
                outcome.changed.add(name)
    values = (one for year, one in sorted(years.items()) if one != YearValue(year=year) or one in body.values)
    return replace(body, values=tuple(values), typed=typed)
