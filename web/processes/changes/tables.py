"""What a decision decides otherwise than before, in sentences, rule by rule."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from flask_babel import gettext as _

from engine import DecisionGrids, DeploymentRejected, Grid, GridRule
from web.core.text.labels import HIT_POLICIES, label
from web.core.text.translated_names import translated
from web.processes.text.expressions.known_values import Known
from web.processes.text.tables.cells import told_cells


def table_sentences(name: str, before: bytes | None, after: bytes | None, known: Callable[[str], Known]) -> list[str]:
    """Return what changes in the tables of a decision file, which is None where there is none.

    `known` answers the values that a decision can look at.
    """
    try:
        old, new = ({grid.id: grid for grid in _grids(name, content)} for content in (before, after))
    except DeploymentRejected:
        return []
    names = {key: translated(grid.name) for key, grid in (old | new).items()}
    found = [_("Table “%(name)s” is new", name=names[key]) for key in new if key not in old]
    found += [_("Table “%(name)s” is removed", name=names[key]) for key in old if key not in new]
    for key, grid in new.items():
        if key in old:
            found += [
                _("Table “%(name)s”: %(what)s", name=names[key], what=what)
                for what in _differences(old[key], grid, known(key))
            ]
    return found


def _grids(name: str, content: bytes | None) -> Sequence[Grid]:
    return () if content is None else DecisionGrids(content, name).grids()


def _differences(old: Grid, new: Grid, known: Known) -> Iterator[str]:
    policies = [f"{grid.hit_policy} {grid.aggregation}".strip() for grid in (old, new)]
    if policies[0] != policies[1]:
        yield _("when several rules match, now: %(policy)s", policy=label(HIT_POLICIES, policies[1]))
    columns, present = ([one.text for one in (*grid.inputs, *grid.outputs)] for grid in (old, new))
    if more := [text for text in present if text not in columns]:
        yield _("new column %(columns)s", columns=", ".join(more))
    if less := [text for text in columns if text not in present]:
        yield _("column %(columns)s is removed", columns=", ".join(less))
    before, after = (told_cells(grid.outputs, [one.otherwise for one in grid.outputs]) for grid in (old, new))
    if before != after:
        yield _("when no rule matches, now: %(result)s", result=" · ".join(after))
    yield from _rule_differences(old, new, known)


def _rule_differences(old: Grid, new: Grid, known: Known) -> Iterator[str]:
    rules = {rule.id: (number, rule) for number, rule in enumerate(old.rules, start=1)}
    for number, rule in enumerate(new.rules, start=1):
        if rule.id not in rules:
            yield _("rule %(number)s is new: %(rule)s", number=number, rule=_told(new, rule, known))
        elif _told(old, rules[rule.id][1], known) != _told(new, rule, known):
            facts = {"number": number, "before": _told(old, rules[rule.id][1], known), "after": _told(new, rule, known)}
            yield _("rule %(number)s was “%(before)s”, is now “%(after)s”", **facts)
    kept = {rule.id for rule in new.rules}
    for number, rule in rules.values():
        if rule.id not in kept:
            yield _("rule %(number)s is removed: %(rule)s", number=number, rule=_told(old, rule, known))
    order = [rule.id for rule in old.rules if rule.id in kept]
    if order != [rule.id for rule in new.rules if rule.id in rules]:
        yield _("the rules were reordered")


def _told(grid: Grid, rule: GridRule, known: Known) -> str:
    """Return a rule as people read it: what it asks, and what comes of it."""
    asked, made = told_cells(grid.inputs, rule.inputs, known), told_cells(grid.outputs, rule.outputs)
    return f"{' · '.join(asked)} → {' · '.join(made)}"
