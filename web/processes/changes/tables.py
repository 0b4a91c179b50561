"""Describes the differences between two versions of a DMN decision table (a `Grid`), rule by rule."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from flask_babel import gettext as _

from saanphaen.engine import DecisionGrids, DeploymentRejected, Grid, GridRule
from saanphaen.web.core.text.labels import HIT_POLICIES, label
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.expressions.known_values import KnownValuesByName
from saanphaen.web.processes.text.tables.cells import describe_cells


def describe_table_changes(
    name: str, before: bytes | None, after: bytes | None, variables_for_decision: Callable[[str], KnownValuesByName]
) -> list[str]:
    """Describe the changes to the tables in a decision file. The content is None where the file does not exist.

    `variables_for_decision` returns the variables that are available to a decision, given its ID.
    """
    try:
        old, new = ({grid.id: grid for grid in _grids(name, content)} for content in (before, after))
    except DeploymentRejected:
        return []
    names = {key: translated(grid.name) for key, grid in (old | new).items()}
    messages = [_("Table “%(name)s” is new", name=names[key]) for key in new if key not in old]
    messages += [_("Table “%(name)s” is removed", name=names[key]) for key in old if key not in new]
    for key, grid in new.items():
        if key in old:
            messages += [
                _("Table “%(name)s”: %(what)s", name=names[key], what=difference)
                for difference in _differences(old[key], grid, variables_for_decision(key))
            ]
    return messages


def _grids(name: str, content: bytes | None) -> Sequence[Grid]:
    return () if content is None else DecisionGrids(content, name).grids()


def _differences(old: Grid, new: Grid, variables: KnownValuesByName) -> Iterator[str]:
    policies = [f"{grid.hit_policy} {grid.aggregation}".strip() for grid in (old, new)]
    if policies[0] != policies[1]:
        yield _("when several rules match, now: %(policy)s", policy=label(HIT_POLICIES, policies[1]))
    old_columns, new_columns = ([column.text for column in (*grid.inputs, *grid.outputs)] for grid in (old, new))
    if added := [text for text in new_columns if text not in old_columns]:
        yield _("new column %(columns)s", columns=", ".join(added))
    if removed := [text for text in old_columns if text not in new_columns]:
        yield _("column %(columns)s is removed", columns=", ".join(removed))
    before, after = (describe_cells(grid.outputs, [column.otherwise for column in grid.outputs]) for grid in (old, new))
    if before != after:
        yield _("when no rule matches, now: %(result)s", result=" · ".join(after))
    yield from _rule_differences(old, new, variables)


def _rule_differences(old: Grid, new: Grid, variables: KnownValuesByName) -> Iterator[str]:
    old_rules = {rule.id: (number, rule) for number, rule in enumerate(old.rules, start=1)}
    for number, rule in enumerate(new.rules, start=1):
        if rule.id not in old_rules:
            yield _("rule %(number)s is new: %(rule)s", number=number, rule=_describe_rule(new, rule, variables))
        elif _describe_rule(old, old_rules[rule.id][1], variables) != _describe_rule(new, rule, variables):
            placeholders = {
                "number": number,
                "before": _describe_rule(old, old_rules[rule.id][1], variables),
                "after": _describe_rule(new, rule, variables),
            }
            yield _("rule %(number)s was “%(before)s”, is now “%(after)s”", **placeholders)
    new_ids = {rule.id for rule in new.rules}
    for number, rule in old_rules.values():
        if rule.id not in new_ids:
            yield _("rule %(number)s is removed: %(rule)s", number=number, rule=_describe_rule(old, rule, variables))
    old_order = [rule.id for rule in old.rules if rule.id in new_ids]
    if old_order != [rule.id for rule in new.rules if rule.id in old_rules]:
        yield _("the rules were reordered")


def _describe_rule(grid: Grid, rule: GridRule, variables: KnownValuesByName) -> str:
    """Return a rule's conditions and results as readable text."""
    conditions = describe_cells(grid.inputs, rule.inputs, variables)
    results = describe_cells(grid.outputs, rule.outputs)
    return f"{' · '.join(conditions)} → {' · '.join(results)}"
