"""What people call the steps of a diagram: by their names, else by what they are and where they stand."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _

from engine import walk_from


@dataclass(frozen=True, slots=True)
class Placed:
    """A step with what it is, in words, and the ids of those beside it."""

    name: str
    kind: str
    host: str = ""  # of a boundary event
    scope: str = ""
    before: Sequence[str] = ()
    after: Sequence[str] = ()


def placed_names(steps: Mapping[str, Placed]) -> dict[str, str]:
    """Return what each step is called: without a name what it is, and between which steps that have one."""
    names: dict[str, str] = {}
    alike: Counter[str] = Counter()
    for key, step in steps.items():
        names[key] = step.name or _by_place(key, steps)
        if not step.name:
            alike[names[key]] += 1
            if (number := alike[names[key]]) > 1:
                names[key] = f"{names[key]} ({number})"
    return names


def _by_place(key: str, steps: Mapping[str, Placed]) -> str:
    step = steps[key]
    host, around = (steps[one].name if one in steps else "" for one in (step.host, step.scope))
    before, after = _nearest(key, steps, ahead=True), _nearest(key, steps, ahead=False)
    facts = {"kind": step.kind, "before": before, "after": after}
    if host:
        return str(_("%(kind)s (at %(host)s)", host=host, **facts))
    if before and after:
        return str(_("%(kind)s (between %(before)s and %(after)s)", **facts))
    if before:
        return str(_("%(kind)s (after %(before)s)", **facts))
    if after:
        return str(_("%(kind)s (before %(after)s)", **facts))
    return str(_("%(kind)s (in %(around)s)", around=around, **facts)) if around else step.kind


def _nearest(start: str, steps: Mapping[str, Placed], *, ahead: bool) -> str:
    """Return the name of the nearest step with one, against the ways or along them; empty where there is none."""

    def next_to(key: str) -> Iterable[str]:
        return () if key not in steps else steps[key].before if ahead else steps[key].after

    names = (steps[key].name for key in walk_from([start], next_to) if key != start and key in steps)
    return next(filter(None, names), "")
