"""A form while it is edited: its JSON, changed one thing at a time; what the editor does not know stays as it is."""

from __future__ import annotations

import copy
import hashlib
import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

from web.core.task_forms import FormSchemaError

Component = dict[str, Any]
GROUP: Final = "group"
LIST: Final = "dynamiclist"
_DEEPEST: Final = 20
"""What is nested deeper no page can show, and the gate refuses it."""


@dataclass(frozen=True, slots=True)
class Part:
    """A component with its place; `inside` is the id of the group or list around it, empty at the top."""

    id: str
    component: Component
    inside: str
    depth: int
    is_first: bool
    is_last: bool


class FormDocument:
    """A form-js file whose components each have an id; `changed` tells whether it still says what it said."""

    def __init__(self, content: bytes) -> None:
        """Read a file.

        Raises:
            FormSchemaError: It is no form at all; one that pages cannot show can be edited all the same.
        """
        try:
            root = json.loads(content)
        except (ValueError, RecursionError) as error:
            raise FormSchemaError(f"Expected JSON, but {error}.") from error
        if not isinstance(root, dict) or not isinstance(root.get("components"), list):
            raise FormSchemaError("Expected an object with a list `components`, but there is none.")
        self.root: Component = root
        self._name_parts()
        self._before = copy.deepcopy(root)

    @property
    def changed(self) -> bool:
        """Tell whether it says something else than when it was read."""
        return self.root != self._before

    def written(self) -> bytes:
        """Return the file."""
        return f"{json.dumps(self.root, ensure_ascii=False, indent=2)}\n".encode()

    def parts(self) -> list[Part]:
        """Return all components in their order, groups and lists before what they hold."""
        return list(self._walk(self.root["components"], "", 0))

    def part(self, part_id: str) -> Part | None:
        """Return a component by its id."""
        return next((part for part in self.parts() if part.id == part_id), None)

    def holds(self, part: Part) -> set[str]:
        """Return the ids of a component and of all that it holds."""
        inner = part.component.get("components")
        found = self._walk(inner, part.id, part.depth + 1) if isinstance(inner, list) else ()
        return {part.id, *(one.id for one in found)}

    def add(self, component: Component, inside: str = "") -> str:
        """Put a new component last, at the top or into a group or list, and return its id."""
        taken = {part.id for part in self.parts()}
        made = {"id": _fresh(taken), **component}
        for inner in made.get("components", ()):
            inner["id"] = _fresh(taken | {made["id"]})
        self._held_by(inside).append(made)
        return str(made["id"])

    def move(self, part: Part, by: int) -> None:
        """Let a component change places with the one before it (-1) or behind it (1); the outermost stays."""
        around = self._held_by(part.inside)
        places = [place for place, one in enumerate(around) if isinstance(one, dict)]
        here = next(place for place in places if around[place] is part.component)
        at = places.index(here) + by
        if 0 <= at < len(places):
            around[here], around[places[at]] = around[places[at]], around[here]

    def put_into(self, part: Part, inside: str) -> None:
        """Put a component last into another group or list, or at the top."""
        self.remove(part)
        self._held_by(inside).append(part.component)

    def remove(self, part: Part) -> None:
        """Take a component out, with all that it holds."""
        around = self._held_by(part.inside)
        around[:] = [one for one in around if one is not part.component]

    def _held_by(self, inside: str) -> list[Any]:
        holder = self.part(inside) if inside else None
        component = self.root if holder is None else holder.component
        held: list[Any] = component.setdefault("components", [])
        return held

    def _walk(self, components: list[Any], inside: str, depth: int) -> Iterator[Part]:
        known = [one for one in components if isinstance(one, dict)] if depth < _DEEPEST else []
        for place, component in enumerate(known):
            part_id = str(component.get("id") or "")
            yield Part(part_id, component, inside, depth, place == 0, place == len(known) - 1)
            if isinstance(component.get("components"), list):
                yield from self._walk(component["components"], part_id, depth + 1)

    def _name_parts(self) -> None:
        """Give an id to every component that has none of its own."""
        taken: set[str] = set()
        unnamed = []
        for part in self._walk(self.root["components"], "", 0):
            own = part.component.get("id")
            if isinstance(own, str) and own and own not in taken:
                taken.add(own)
            else:
                unnamed.append(part.component)
        for component in unnamed:
            component["id"] = _fresh(taken)
            taken.add(component["id"])


def own_part(holder: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return what a form or component says to this product only; other tools leave it as it is."""
    found = holder.get("saanphaen")
    return found if isinstance(found, dict) else {}


def mark_of(component: Mapping[str, Any]) -> str:
    """Return by what a page tells later whether a component is still as it was shown; what it holds does not count."""
    own = {name: value for name, value in component.items() if name != "components"}
    return hashlib.sha256(json.dumps(own, sort_keys=True).encode()).hexdigest()[:16]


def _fresh(taken: set[str]) -> str:
    number = len(taken) + 1
    while f"field_{number}" in taken:
        number += 1
    return f"field_{number}"
