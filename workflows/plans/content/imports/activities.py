"""Converts activities to rows of an exported workbook, and edited rows to changes in the plan.

An activity is a part of a project, and holds its amounts. A `Doubt` marks a cell that needs review, and an object's
`typed` entries hold text that could not be parsed.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.plans.content.imports.lines import (
    MONEY,
    TOTAL,
    Doubt,
    ListKind,
    ListRow,
    RowOutcome,
    Value,
    comparable_text,
)
from saanphaen.workflows.plans.content.imports.project_money import (
    EXPENSE,
    money_cells,
    overwrite_divided_money,
    with_money,
)
from saanphaen.workflows.plans.content.imports.projects import ProjectRowMatcher, place_name
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.lead_offices import lead_offices_in, office_name
from saanphaen.workflows.plans.content.objects.name_matching import matching_key
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Stage
from saanphaen.workflows.plans.content.projects.amounts import requested_amounts, requested_total
from saanphaen.workflows.plans.content.storage.working_copy import new_uid

PROJECT: Final = "project"


def activity_cells(content: Content, activity: Item[Activity]) -> dict[str, Value]:
    """Return an activity as the cells of its row."""
    body = activity.body
    expenses = [amount.expense for amount in requested_amounts([activity])] or [
        entry.text for entry in body.typed if entry.field == EXPENSE
    ]
    money = money_cells(Project(typed=body.typed), [activity])
    del money[TOTAL]
    return {
        PROJECT: content.items[activity.parent or ""].body.name,
        "name": body.name,
        "unit": "\n".join(map(office_name, lead_offices_in(body))),
        "place": "\n".join(map(place_name, body.places)),
        EXPENSE: "\n".join(dict.fromkeys(filter(None, expenses))),
        **money,
    }


class ActivityRowMatcher:
    """Compares rows with the activities of a plan."""

    def __init__(
        self, content: Content, projects: ProjectRowMatcher, rows: Sequence[ListRow], original_rows: Sequence[ListRow]
    ) -> None:
        """Take all `rows` of the file, and the `original_rows` whose ID was not copied from another row."""
        self._content = content
        self._projects = projects
        self._copied_from = {
            row.at: content.items[row.uid].parent for row in rows if row.uid and row.uid in content.items
        }
        self._projects_by_name: defaultdict[str, set[str]] = defaultdict(set)
        for project in content.every(Project):
            self._projects_by_name[matching_key(project.body.name)].add(project.uid)
        uids = {item.uid for item in content.every(Project)}
        existing_project_rows = {
            row.at: row for row in original_rows if row.kind is ListKind.PROJECTS and row.uid in uids
        }
        for row in existing_project_rows.values():  # the file may rename a project
            self._projects_by_name[matching_key(row.text("name"))].add(row.uid or "")
        self._new_project_names = {
            matching_key(row.text("name"))
            for row in rows
            if row.kind is ListKind.PROJECTS and row.at not in existing_project_rows
        }
        self._ambiguous_names = self._new_project_names & {
            matching_key(row.text("name")) for row in existing_project_rows.values()
        }

    def is_of_new_project(self, row: ListRow) -> bool:
        """Return whether a row names a project that the same file adds."""
        key = matching_key(row.text(PROJECT))
        return key in self._new_project_names and not self._projects_by_name[key]

    def matching_items(self, row: ListRow) -> list[Item[Activity]]:
        """Return the activities that have the row's project and name."""
        siblings = self._content.parts(self._project_of(row) or "", Activity)
        return [
            activity
            for activity in siblings
            if comparable_text(activity.body.name) == comparable_text(row.text("name"))
        ]

    def outcome(self, row: ListRow, existing: Item[Activity] | None) -> RowOutcome:
        """Return a row's changes to an existing activity, or the new activity that it adds."""
        item = existing or Item(uid=new_uid(), body=Activity())
        outcome = RowOutcome(item.uid, activity_cells(self._content, existing) if existing else {})
        if (parent := self._project_of(row)) is None:
            return RowOutcome(
                existing.uid if existing else "", outcome.before, doubts={PROJECT: (Doubt.NO_PROJECT, "")}
            )
        if parent != item.parent:
            outcome.changed.add(PROJECT)
        body = self._projects.with_office_and_place(row, item.body, outcome)
        if row.text("name") and comparable_text(row.text("name")) != comparable_text(body.name):
            body = replace(body, name=row.text("name"))
            outcome.changed.add("name")
        # The money import works on projects, so a temporary project carries the unparsed amounts.
        shared = overwrite_divided_money(row, [replace(item, body=body)], outcome)
        temporary_project, body = with_money(row, Project(typed=body.typed), shared, outcome)
        body = _with_expense(row, replace(body, typed=temporary_project.typed), outcome)
        outcome.items.append(replace(item, body=body, parent=parent))
        if existing is None and row.next_uid:
            outcome.inserted_before[item.uid] = row.next_uid
        return outcome

    def _project_of(self, row: ListRow) -> str | None:
        key = matching_key(row.text(PROJECT))
        original_parent = self._copied_from.get(row.at)
        named = self._projects_by_name[key]
        if original_parent in named or (row.uid and not key):
            return original_parent
        return next(iter(named)) if key and len(named) == 1 and key not in self._ambiguous_names else None


def non_activity_rows(rows: Sequence[ListRow]) -> Iterator[ListRow]:
    """Yield all rows except activity rows. A new project's amounts may come from its activity rows."""
    detailed = {matching_key(row.text(PROJECT)) for row in rows if row.kind is ListKind.ACTIVITIES}
    for row in rows:
        if row.kind is ListKind.PROJECTS and not row.uid and matching_key(row.text("name")) in detailed:
            cells = {name: cell for name, cell in row.cells.items() if cell is not None or not name.startswith(MONEY)}
            yield replace(row, cells=cells)
        elif row.kind is not ListKind.ACTIVITIES:
            yield row


def unallocated_budgets(budgets: Collection[Item[Activity]], content: Content) -> Iterator[Item[Activity]]:
    """Yield new projects' budgets minus their listed activities, so that no amount counts twice."""
    for budget in budgets:
        listed = content.parts(budget.parent, Activity)
        left = (
            replace(amount, satang=amount.satang - requested_total(listed, amount.year)) for amount in budget.body.money
        )
        if money := tuple(amount for amount in left if amount.satang > 0 or not listed):
            yield replace(budget, body=replace(budget.body, money=money))


def _with_expense(row: ListRow, body: Activity, outcome: RowOutcome) -> Activity:
    before = str(outcome.before.get(EXPENSE) or "")
    text = row.text(EXPENSE) or before
    kinds = {amount.expense for amount in body.money if amount.stage is Stage.ASKED}
    differs = comparable_text(text) != comparable_text(before)
    if len(kinds) > 1 and not (differs and row.overwrites):
        if differs:
            outcome.doubts[EXPENSE] = (Doubt.DIVIDED, "")
        return body
    if differs:
        outcome.changed.add(EXPENSE)
    money = tuple(replace(amount, expense=text) if amount.stage is Stage.ASKED else amount for amount in body.money)
    return replace(body, money=money, typed=outcome.keep_typed(body.typed, EXPENSE, None if kinds else text))
