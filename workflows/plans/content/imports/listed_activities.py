"""Keeps the activities that an office's list gives for a project, such as its rows 1.1 and 1.2, apart in the plan.

The project's row has one cell that describes them all. The preview compares that cell, and a manual edit of any
activity protects it. The activities themselves are changed only while the row has the cell.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import replace

from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.imports.pairing import Record, pair_records
from saanphaen.workflows.imports.readers.kinds.projects import ProjectLine
from saanphaen.workflows.plans.content.imports.lines import (
    ACTIVITIES,
    MONEY,
    ListKind,
    ListRow,
    RowOutcome,
    Value,
    comparable_text,
)
from saanphaen.workflows.plans.content.imports.project_money import (
    SOURCE,
    money_cells,
    overwrite_divided_money,
    with_money,
)
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.name_matching import matching_key
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Stage
from saanphaen.workflows.plans.content.storage.working_copy import new_uid

_WithOfficeAndPlace = Callable[[ListRow, Activity, RowOutcome], Activity]


def with_activity_rows(row: ListRow, project: ProjectLine) -> ListRow:
    """Return a project's row with the activities that the reader has found below it."""
    budget = row.cells_by_year(MONEY)
    activities = [
        _activity_row(row, part.name, {year: part.money.get(year) for year in budget}, place=part.place, unit=part.unit)
        for part in project.parts
        # An action plan takes one year from a list of several.
        if not part.money or not budget.keys().isdisjoint(part.money)
    ]
    return with_activities(row, activities) if project.parts else row


def with_activities(row: ListRow, listed: Sequence[ListRow]) -> ListRow:
    """Return a project's row with its activities. What they leave of its budget becomes one more, with its name.

    The row stays as it is if an amount is unreadable, or if the activities exceed its budget.
    """
    budgets = [each.cells_by_year(MONEY) for each in (row, *listed)]
    if row.incomplete or any(isinstance(amount, str) for budget in budgets for amount in budget.values()):
        return row
    rest: dict[int, int | None] = {}
    for year in budgets[0]:
        whole, *parts = (int(budget.get(year) or 0) for budget in budgets)
        rest[year] = whole - sum(parts) or None
    if any(amount < 0 for amount in filter(None, rest.values())):
        return row
    activities = [*listed, _activity_row(row, row.text("name"), rest)] if any(rest.values()) else listed
    described = _describe((activity.text("name"), activity.text("place"), activity.cells) for activity in activities)
    return replace(row, cells={**row.cells, ACTIVITIES: described}, activities=activities) if activities else row


def own_activities(row: ListRow) -> list[ListRow]:
    """Return the activities that a row's list gave, without the one that `with_activities` made of the rest."""
    return [activity for activity in row.activities if "place" in activity.cells]


def apply_activity_rows(
    row: ListRow, existing: Sequence[Item[Activity]], outcome: RowOutcome, with_office_and_place: _WithOfficeAndPlace
) -> list[Item[Activity]]:
    """Return a project's activities as its row lists them, and record the changes in `outcome`.

    An activity that the list no longer has loses its money in the list's years, and is removed if it has no other.
    """
    described = ((item.body.name, _place_of(item.body), money_cells(Project(), [item])) for item in existing)
    outcome.before = {**outcome.before, ACTIVITIES: _describe(described)}
    years = row.cells_by_year(MONEY)
    activities = []
    paired = _pair(row, existing)
    for listed, old in zip(row.activities, paired, strict=True):
        item = old or Item(uid=new_uid(), body=Activity(), parent=outcome.uid)
        own = RowOutcome(item.uid, money_cells(Project(), [item]))
        # The row's cells decide, because those that somebody has edited in the plan were taken out of it.
        source = row.text(SOURCE) or own.before[SOURCE] or str(outcome.before.get(SOURCE) or "").partition("\n")[0]
        cells = {name: value for name, value in listed.cells.items() if name in row.cells or "." not in name}
        own_row = replace(listed, cells={**cells, SOURCE: source}, overwrites=row.overwrites)
        body = with_office_and_place(own_row, item.body, own)
        if comparable_text(body.name) != comparable_text(listed.text("name")):
            body = replace(body, name=listed.text("name"))
        shared = overwrite_divided_money(own_row, [replace(item, body=body)], own)
        _project, body = with_money(own_row, Project(), shared, own)
        outcome.doubts |= {name: doubt for name, doubt in own.doubts.items() if name.startswith(MONEY)}
        activities.append(replace(item, body=body))
    following: str | None = None
    for activity, old in zip(reversed(activities), reversed(paired), strict=True):
        if old:
            following = old.uid
        elif following:
            outcome.inserted_before[activity.uid] = following
    kept_uids = {item.uid for item in activities}
    for item in (item for item in existing if item.uid not in kept_uids):
        money = tuple(
            amount for amount in item.body.money if amount.stage is not Stage.ASKED or amount.year not in years
        )
        if money:
            activities.append(replace(item, body=replace(item.body, money=money)))
        else:
            outcome.removed_parts.append(item.uid)
    if {item.uid: item.body for item in activities} != {item.uid: item.body for item in existing}:
        after = money_cells(Project(), activities)
        budget_cells = (SOURCE, *(f"{MONEY}.{year}" for year in years))
        outcome.changed.update(
            name for name in budget_cells if (after.get(name) or 0) != (outcome.before.get(name) or 0)
        )
        outcome.changed.add(ACTIVITIES)
    return activities


def _activity_row(project: ListRow, name: str, money: Mapping[int, Value], **texts: str | None) -> ListRow:
    cells = {"name": name, **texts, **{f"{MONEY}.{year}": amount for year, amount in money.items()}}
    return ListRow(kind=ListKind.ACTIVITIES, at=project.at, cells=cells)


def _pair(project: ListRow, existing: Sequence[Item[Activity]]) -> list[Item[Activity] | None]:
    """Return the existing activity of each listed one: that with its name and place, or its name, or a similar one.

    An unrelated activity is never reused, because its office, its other years and its payments would pass to the row.
    """
    rows = project.activities
    if len(existing) == 1 and matching_key(existing[0].body.name) in ("", matching_key(project.text("name"))):
        return [existing[0], *[None] * len(rows[1:])]  # It holds a budget that was not divided so far.
    keys: Sequence[Callable[[str, str], Hashable]] = (
        lambda name, place: (matching_key(name), matching_key(place)),
        lambda name, _place: matching_key(name),
    )
    paired: list[Item[Activity] | None] = [None] * len(rows)
    for key_of in keys:
        taken = {item.uid for item in paired if item}
        free: defaultdict[Hashable, deque[Item[Activity]]] = defaultdict(deque)
        for item in (item for item in existing if item.uid not in taken):
            free[key_of(item.body.name, _place_of(item.body))].append(item)
        for index, row in enumerate(rows):
            if paired[index] is None and (candidates := free[key_of(row.text("name"), row.text("place"))]):
                paired[index] = candidates.popleft()
    taken = {item.uid for item in paired if item}
    gone = {item.uid: item for item in existing if item.uid not in taken}
    pairs = pair_records(
        [Record(uid, matching_key(item.body.name)) for uid, item in gone.items()],
        [Record(str(index), matching_key(row.text("name"))) for index, row in enumerate(rows) if not paired[index]],
        {},
    )
    for pair in pairs.values():
        paired[int(pair.new)] = gone[pair.gone]
    return paired


def _place_of(activity: Activity) -> str:
    return " ".join(place.text for place in activity.places)


def _describe(activities: Iterable[tuple[str, str, Mapping[str, Value]]]) -> str:
    """Return the names, places and budgets of activities as the text of one cell."""
    lines = []
    for name, place, cells in activities:
        amounts = [amount for cell, amount in cells.items() if cell.startswith(f"{MONEY}.") and isinstance(amount, int)]
        budget = f"({' + '.join(map(format_baht, amounts))})" if amounts else ""
        lines.append(" ".join(filter(None, (name, place, budget))))
    return "; ".join(lines)
