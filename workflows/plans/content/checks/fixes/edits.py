"""The edits that a bulk fix can make to one item. Each receives the entered text as its last argument.

A bulk fix is a table in which a writer corrects many findings of the automatic checks at once. An item is an object of
the plan, and its `typed` entries hold input that could not be parsed. Amounts are in satang.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from decimal import Decimal
from enum import StrEnum
from typing import TYPE_CHECKING, Any, TypeVar

from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.typed_values.numbers import parse_baht, parse_indicator_value
from saanphaen.workflows.core.typed_values.years import parse_year
from saanphaen.workflows.imports.readers.values.amounts import MIN_PROJECT_SATANG
from saanphaen.workflows.plans.content.checks.finding_responses import record_answer
from saanphaen.workflows.plans.content.checks.findings import ContentFinding
from saanphaen.workflows.plans.content.objects.codec import is_storable_number
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Activity, Body, Indicator, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import (
    YEARS,
    Baseline,
    Kind,
    Likeness,
    Link,
    Money,
    Party,
    Place,
    Stage,
    YearValue,
)
from saanphaen.workflows.plans.content.projects.coordinates import is_swapped
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, new_uid

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

B = TypeVar("B", bound=Body)


class FixAction(StrEnum):
    """A choice that is neither a year nor the id of an item, office or area."""

    REMOVE = "remove"
    SWAP = "swap"
    USE_SUM = "use_sum"
    SPREAD = "spread"
    FOLLOW_GUIDELINE = "follow_guideline"


class FixInputProblem(StrEnum):
    """The reason why an entered value is invalid."""

    AMOUNT = "invalid_amount"
    SMALL_AMOUNT = "small_amount"
    NUMBER = "invalid_number"
    YEAR = "invalid_year"
    CHOICE = "invalid_choice"
    REASON = "invalid_reason"
    LENGTH = "too_long"


class InvalidValue(ValueError):
    """An edit cannot use the entered text."""

    def __init__(self, problem: FixInputProblem) -> None:
        super().__init__(problem)
        self.problem = problem


@dataclass(frozen=True, slots=True)
class Editor:
    """One item of a locked working copy."""

    uow: UnitOfWork
    copy: WorkingCopy
    uid: str

    @property
    def item(self) -> Item[Body]:
        """The item, including the edits made so far."""
        item = self.copy.find(self.uid)
        assert item is not None
        return item

    def body(self, kind: type[B]) -> B:
        """Return the item's fields, for an edit that applies to one kind of item."""
        body = self.item.body
        assert isinstance(body, kind)
        return body

    def at(self, uid: str) -> Editor:
        """Return an editor for another item."""
        return replace(self, uid=uid)

    def change(self, *corrected: str, **fields: Any) -> None:
        """Set fields and drop the unreadable text of `corrected` ones. This does not count as reviewing the item."""
        item = self.item
        typed = tuple(entry for entry in item.body.typed if entry.field not in corrected)
        self.copy.change(self.uid, replace(item.body, typed=typed, **fields), reviewed=not item.unseen)


def set_text(field: str, editor: Editor, text: str) -> None:
    """Set a text field."""
    editor.change(**{field: text})


def add_part(kind: Kind, editor: Editor, name: str) -> None:
    """Add an item below this one."""
    editor.copy.add(Item(uid=new_uid(), parent=editor.uid, body=BODIES[kind](name=name)))


def set_link(replaced: frozenset[str | None], editor: Editor, choice: str) -> None:
    """Link to the chosen item, and remove the links to the `replaced` ones."""
    links = [link for link in editor.item.body.links if link.uid not in replaced]
    if choice != FixAction.REMOVE and all(link.uid != choice for link in links):
        links.append(Link(kind=editor.at(choice).item.body.kind, uid=choice))
    editor.change(links=tuple(links))


def assign_project(editor: Editor, project: str) -> None:
    """Move a project into this set, or link it to this guideline or indicator."""
    if editor.item.body.kind is Kind.PROJECT_SET:
        parent = editor.at(project).item.parent
        if parent and editor.at(parent).item.body.kind is Kind.PROJECT_SET:  # an earlier row has chosen it
            raise InvalidValue(FixInputProblem.CHOICE)
        editor.copy.move(project, editor.uid)
    else:
        set_link(frozenset(), editor.at(project), editor.uid)


def reconcile_issue(misplaced: frozenset[str], editor: Editor, choice: str) -> None:
    """Replace the misplaced guidelines, or put the project under the issues of its guidelines."""
    if choice != FixAction.FOLLOW_GUIDELINE:
        set_link(misplaced, editor, choice)
        return
    links = editor.item.body.links
    guidelines = (editor.copy.find(link.uid) for link in links if link.uid and link.kind is Kind.GUIDELINE)
    issues = {guideline.parent for guideline in guidelines if guideline and guideline.parent}
    others = frozenset(link.uid for link in links if link.uid and link.kind is Kind.ISSUE) - issues
    for issue in sorted(issues):
        set_link(others, editor, issue)


def add_place(editor: Editor, area: str) -> None:
    """Add a location to a project."""
    places = editor.body(Project).places
    if all(place.area != area for place in places):
        editor.change(places=(*places, Place(text=thai_area_name(area), area=area)))


def set_office(names: Mapping[str, str], editor: Editor, code: str) -> None:
    """Set a project's lead office."""
    editor.change(parties=(Party(name=names[code], unit=code),))


def swap_coordinates(editor: Editor, _choice: str) -> None:
    """Exchange latitude and longitude where they are swapped."""
    body = editor.item.body
    assert isinstance(body, Project | Activity)
    places = (
        replace(place, latitude=place.longitude, longitude=place.latitude) if is_swapped(place) else place
        for place in body.places
    )
    editor.change(places=tuple(places))


def swap_period(editor: Editor, _choice: str) -> None:
    """Exchange a project's first and last year."""
    body = editor.body(Project)
    editor.change(first_year=body.last_year, last_year=body.first_year)


def set_year(field: str, editor: Editor, text: str) -> None:
    """Set a project's first or last year, or the year of an existing baseline."""
    year = parse_year(text)
    body = editor.item.body
    if year is None or year not in YEARS:
        raise InvalidValue(FixInputProblem.YEAR)
    if isinstance(body, Indicator) and body.baseline:
        editor.change(field, baseline=replace(body.baseline, year=year))
    else:
        editor.change(field, **{field: year})


def set_baseline(editor: Editor, text: str) -> None:
    """Set a baseline, with the year that was entered for it earlier."""
    body = editor.body(Indicator)
    value = _parse_number(text, body.unit)
    editor.change("baseline", baseline=replace(body.baseline, value=value) if body.baseline else Baseline(value=value))
    for typed in body.typed:
        if typed.field == "baseline_year" and parse_year(typed.text) in YEARS:
            set_year(typed.field, editor, typed.text)


def set_figure(field: str, editor: Editor, text: str) -> None:
    """Set an indicator's target (`targets.YEAR`) or actual value (`values.YEAR`)."""
    _write_figure(field, editor, _parse_number(text, editor.body(Indicator).unit))


def remove_target(field: str, editor: Editor, _choice: str) -> None:
    """Remove an indicator's target for one year."""
    _write_figure(field, editor, None)


def set_total(editor: Editor, text: str) -> None:
    """Set a project's stated total."""
    editor.change("total", stated_total=_parse_amount(text))


def set_amount(year: int, editor: Editor, text: str) -> None:
    """Set one year's amount of an activity, or of a project that has at most one activity."""
    _write_amounts(editor, {year: _parse_amount(text)})


def reconcile_total(difference: int, editor: Editor, choice: str) -> None:
    """Make a total equal its years: drop it, or put the difference into one year or evenly into all."""
    if choice != FixAction.USE_SUM:
        years = list(editor.copy.frame.years) if choice == FixAction.SPREAD else [int(choice)]
        current_amounts = editor.copy.subtree_content(editor.uid).money(editor.uid)
        # Each year gets whole baht, and the first year also gets the remainder.
        share = difference // SATANG_PER_BAHT // len(years) * SATANG_PER_BAHT
        amounts = {year: current_amounts.get(year, 0) + share for year in years}
        amounts[years[0]] += difference - share * len(years)
        _write_amounts(editor, amounts)
    editor.change(stated_total=None)


def move_amounts(year: int, editor: Editor, choice: str) -> None:
    """Move what a project requests in one year to the chosen year, or remove it."""
    for activity in editor.copy.subtree_content(editor.uid).every(Activity):
        moving = [amount for amount in activity.body.money if (amount.year, amount.stage) == (year, Stage.ASKED)]
        other_amounts = [amount for amount in activity.body.money if amount not in moving]
        moved = [] if choice == FixAction.REMOVE else [replace(amount, year=int(choice)) for amount in moving]
        editor.at(activity.uid).change(money=(*other_amounts, *moved))


def classify_pair(finding: ContentFinding, editor: Editor, choice: str) -> None:
    """Record how two similar projects are related."""
    record_answer(editor.uow, editor.copy, finding, reason="", likeness=Likeness(choice))


def dismiss(finding: ContentFinding, editor: Editor, reason: str) -> None:
    """Dismiss a finding that the writers cannot repair."""
    if len(reason) > MAX_REASON_LENGTH or not any(map(str.isalnum, reason)):
        raise InvalidValue(FixInputProblem.REASON)
    record_answer(editor.uow, editor.copy, finding, reason=reason)


def _write_figure(field: str, editor: Editor, figure: Decimal | None) -> None:
    row, _, year = field.partition(".")
    values = {yearly.year: yearly for yearly in editor.body(Indicator).values}
    old = values.get(int(year), YearValue(year=int(year)))
    values[old.year] = replace(old, target=figure) if row == "targets" else replace(old, actual=figure)
    editor.change(
        field, values=tuple(yearly for yearly in values.values() if (yearly.target, yearly.actual) != (None, None))
    )


def _write_amounts(editor: Editor, amounts: Mapping[int, int]) -> None:
    """Set yearly amounts on a project's only activity, which is created if necessary."""
    if not editor.copy.subtree_content(editor.uid).every(Activity):
        add_part(Kind.ACTIVITY, editor, editor.item.body.name)
    (activity,) = editor.copy.subtree_content(editor.uid).every(Activity)
    requested = [amount for amount in activity.body.money if amount.stage is Stage.ASKED]
    # The source and the kind of expense are stored as plain text until the project has an amount.
    typed = {entry.field: entry.text for entry in (*editor.item.body.typed, *activity.body.typed)}
    blank = Money(year=min(amounts), satang=0, source=typed.get("source", ""), expense=typed.get("expense", ""))
    replaced = {amount.year: amount for amount in requested if amount.year in amounts}
    template = next(iter(requested), blank)
    money = [amount for amount in activity.body.money if amount not in replaced.values()]
    money += [replace(replaced.get(year, template), year=year, satang=satang) for year, satang in amounts.items()]
    corrected = ("source", "expense", *(f"money.{year}" for year in amounts))
    editor.at(activity.uid).change(*corrected, money=tuple(sorted(money, key=lambda amount: amount.year)))
    editor.change(*corrected)


def _parse_amount(text: str) -> int:
    satang = parse_baht(text)
    if satang is None:
        raise InvalidValue(FixInputProblem.AMOUNT)
    if 0 < satang < MIN_PROJECT_SATANG:
        raise InvalidValue(FixInputProblem.SMALL_AMOUNT)
    return satang


def _parse_number(text: str, unit: str) -> Decimal:
    number = parse_indicator_value(text, unit)
    if number is None or not is_storable_number(number):
        raise InvalidValue(FixInputProblem.NUMBER)
    return number
