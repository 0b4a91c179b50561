"""Display names for the steps of a diagram. Unnamed steps are described by their type and position."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from saanphaen.engine import walk_from


@dataclass(frozen=True, slots=True)
class DiagramStep:
    """A step with the label of its type and the IDs of its neighbours."""

    name: str
    kind: str
    host: str = ""  # The step to which a boundary event is attached.
    # The ID of the process or sub-process that contains the step.
    scope: str = ""
    before: Sequence[str] = ()
    after: Sequence[str] = ()


def step_display_names(steps: Mapping[str, DiagramStep]) -> dict[str, str]:
    """Return the display name of each step. An unnamed step gets its type and the nearest named steps."""
    names: dict[str, str] = {}
    name_counts: Counter[str] = Counter()
    for key, step in steps.items():
        names[key] = step.name or _name_by_position(key, steps)
        if not step.name:
            name_counts[names[key]] += 1
            if (number := name_counts[names[key]]) > 1:
                names[key] = f"{names[key]} ({number})"
    return names


def _name_by_position(key: str, steps: Mapping[str, DiagramStep]) -> str:
    step = steps[key]
    host, container = (steps[step_id].name if step_id in steps else "" for step_id in (step.host, step.scope))
    before = _nearest_name(key, steps, backwards=True)
    after = _nearest_name(key, steps, backwards=False)
    placeholders = {"kind": step.kind, "before": before, "after": after}
    if host:
        return str(_("%(kind)s (at %(host)s)", host=host, **placeholders))
    if before and after:
        return str(_("%(kind)s (between %(before)s and %(after)s)", **placeholders))
    if before:
        return str(_("%(kind)s (after %(before)s)", **placeholders))
    if after:
        return str(_("%(kind)s (before %(after)s)", **placeholders))
    return str(_("%(kind)s (in %(around)s)", around=container, **placeholders)) if container else step.kind


def _nearest_name(start: str, steps: Mapping[str, DiagramStep], *, backwards: bool) -> str:
    """Return the name of the nearest named step before or after `start`, or "" if there is none."""

    def neighbours(key: str) -> Iterable[str]:
        if key not in steps:
            return ()
        return steps[key].before if backwards else steps[key].after

    names = (steps[key].name for key in walk_from([start], neighbours) if key != start and key in steps)
    return next(filter(None, names), "")
