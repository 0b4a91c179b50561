"""The answer that a way most likely means, as the first one of its condition; condition-fields.js does the same."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from engine import ElementKind, Step, Way, walk_from
from web.processes.text.conditions import read_condition
from web.processes.text.known_values import KnownValue
from web.text.names import translated


def first_answer(value: KnownValue, way: Way | None, steps: Sequence[Step]) -> str:
    """Return the answer by which a way is called, of a way back one that is against; none that a way beside has."""
    is_yes_no = value.kind == "yes-no"
    likely = ["true", "false"] if is_yes_no else [code for code, _words in value.choices]
    source = next((step for step in steps if way in step.ways), None)
    if way is None or source is None:
        return likely[0]
    if _leads_back(source, way, {step.id: step for step in steps}):
        likely = [*(["false"] if is_yes_no else value.against), *likely]
    likely = [*(code for code, words in value.choices if words == translated(way.name.strip())), *likely]
    beside = filter(None, (read_condition(other.condition) for other in source.ways if other != way))
    asked = (clause for condition in beside for clause in condition.clauses)
    taken = {clause.value for clause in asked if (clause.variable, clause.comparison) == (value.name, "=")}
    return next((one for one in likely if one not in taken), likely[0])


def _leads_back(source: Step, way: Way, steps: Mapping[str, Step]) -> bool:
    """Tell whether a way comes to its beginning again: by a step done before, or by steps that lead nowhere else."""

    def following(name: str) -> list[str]:
        return [one.target for one in steps[name].ways] if name in steps and name != source.id else []

    def up_to_it(*first: str) -> set[str]:
        return steps.keys() & walk_from(first, following)

    ahead = up_to_it(way.target)
    done = up_to_it(*(step.id for step in steps.values() if step.kind is ElementKind.START_EVENT))
    return source.id in ahead and (way.target in done or all(steps[name].ways for name in ahead))
