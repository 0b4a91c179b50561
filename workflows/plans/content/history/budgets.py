"""Treats a project's budget as a whole in undo.

Restoring single years would count money twice after it has moved. `ChangeUnits` holds an object's values under keys
such as `money/2028/asked/1`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Any, Final

from saanphaen.workflows.plans.content.history.change_units import (
    ChangeUnits,
    body_from_change_units,
    split_into_change_units,
)
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.codec import to_plain
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Stage
from saanphaen.workflows.plans.content.storage.change_log import Entry, Log
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction

# `typed` holds amounts that could not be parsed
_AMOUNT_FIELDS: Final = ("money", "typed")
_DEPENDENT_FIELDS: Final = ("stated_total", "first_year", "last_year")


def budget_of(fields: Mapping[str, Any]) -> ChangeUnits:
    """Return the requested amounts, including unreadable ones, with the stated total and the period."""
    return {
        key: value
        for key, value in split_into_change_units(fields).items()
        if key in _DEPENDENT_FIELDS
        or key.startswith("typed/money.")
        or (key.startswith("money/") and value.get("stage", Stage.ASKED) == Stage.ASKED)
    }


def with_budget(body: Body, budget: ChangeUnits) -> Body:
    """Return a project or an activity with another budget."""
    fields = to_plain(body)
    if (old := budget_of(fields)) == budget:
        return body
    return body_from_change_units(
        body.kind, budget | {key: piece for key, piece in split_into_change_units(fields).items() if key not in old}
    )


def conflicting_projects(content: Content, entries: Sequence[Entry]) -> dict[str, str]:
    """Return the projects whose amounts were changed again after these log entries.

    Each project's ID maps to the ID of one affected object.
    """
    changes: defaultdict[tuple[str, str], list[list[ChangeUnits]]] = defaultdict(list)
    for entry in entries:
        if entry.act is ChangeAction.CHANGED and entry.field in _AMOUNT_FIELDS and entry.uid in content.items:
            # `said` is the pair of an entry's old and new field values.
            changes[entry.uid, entry.field].append([budget_of(side) for side in entry.said])
    conflicts = {}
    for (uid, field), field_changes in changes.items():
        item = content.items[uid]
        old_budgets, new_budgets = zip(*field_changes, strict=True)
        if old_budgets != new_budgets and isinstance(item.body, Project | Activity):
            present = budget_of({field: to_plain(item.body).get(field)})
            # There is no conflict if the old budget is back, or if no other edit came between or after the entries.
            if present != old_budgets[0] and (*old_budgets[1:], present) != new_budgets:
                conflicts[uid if isinstance(item.body, Project) else item.parent or ""] = uid
    return conflicts


def budgets_before(log: Log, entry_id: int, bodies: Mapping[str, Body]) -> dict[str, ChangeUnits]:
    """Return the budgets that some objects had before an entry of the change log."""
    fields = {uid: dict(to_plain(body)) for uid, body in bodies.items()}
    is_relevant = ContentChange.uid.in_(fields) & ContentChange.field.in_(("", *_AMOUNT_FIELDS, *_DEPENDENT_FIELDS))
    for entry in log.latest(ContentChange.id >= entry_id, is_relevant):
        if entry.act is ChangeAction.CHANGED:
            fields[entry.uid][entry.field] = entry.old
        elif entry.act is not ChangeAction.MOVED:
            fields[entry.uid] = dict(entry.said[0])
    return {uid: budget_of(object_fields) for uid, object_fields in fields.items()}
