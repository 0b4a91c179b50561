"""Marks on the whole process what a draft adds, changes and removes."""

from __future__ import annotations

from collections.abc import Sequence

from saanphaen.engine import Bundle, Process
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.whole_process import ProcessMap, process_map
from saanphaen.web.processes.text.step_conditions import name_conditions
from saanphaen.workflows.processes.whole_process.changes import changed_steps


def map_of_draft(read: Reading, process: Process, bundles: Sequence[Bundle]) -> ProcessMap:
    """Return the map of one process of a draft, compared with the version in force if there is one."""
    draft_map = process_map(read, process, (bundle.process for bundle in bundles))
    name_conditions(read, draft_map, drafted=bundles)
    newest = read.deployments.find(process_id=process.id, limit=1)
    if not newest:
        return draft_map
    in_force = read.deployments.process(newest[0].id)
    changed = changed_steps(in_force, process, {card.step.own_id for card in draft_map.cards})
    for card in draft_map.cards:
        if card.step.own_id in changed:
            card.state = "changed" if card.step.own_id in in_force.elements else "added"
    if in_force.elements.keys() - process.elements.keys():
        earlier_map = process_map(read, in_force)
        name_conditions(read, earlier_map)
        _show_removed_steps(draft_map, earlier_map)
    return draft_map


def _show_removed_steps(draft_map: ProcessMap, earlier_map: ProcessMap) -> None:
    """Put each removed step back after the one that it followed. A removed stage's steps join the stage before it."""
    columns = {column.code: column for column in draft_map.columns}
    column = draft_map.columns[0]
    for earlier_column in earlier_map.columns:
        column = columns.get(earlier_column.code, column)
        place = 0 if earlier_column.code == column.code else len(column.cards)
        for card in earlier_column.cards:
            if card.step.own_id not in draft_map.process.elements:
                card.state = "removed"
                column.cards.insert(place, card)
            same_step = (index for index, other in enumerate(column.cards) if other.step.own_id == card.step.own_id)
            place = max(same_step, default=place - 1) + 1
