"""Edits the JSON of a form in place, preserving everything that the editor does not know."""

from __future__ import annotations

import copy
import hashlib
import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

from saanphaen.web.core.task_forms import FormSchemaError

Component = dict[str, Any]
GROUP: Final = "group"
LIST: Final = "dynamiclist"
_MAX_DEPTH: Final = 20
"""Pages cannot show components that are nested deeper, and validation rejects them."""


@dataclass(frozen=True, slots=True)
class PlacedComponent:
    """A component and its position. `inside` is the ID of the enclosing group or list, or empty at the top level."""

    id: str
    component: Component
    inside: str
    depth: int
    is_first: bool
    is_last: bool


class FormDocument:
    """An editable form-js file in which every component has an ID."""

    def __init__(self, content: bytes) -> None:
        """Read a file.

        Raises:
            FormSchemaError: The file is not a form. A form that pages cannot show can still be edited.
        """
        try:
            root = json.loads(content)
        except (ValueError, RecursionError) as error:
            raise FormSchemaError(f"Expected JSON, but {error}.") from error
        if not isinstance(root, dict) or not isinstance(root.get("components"), list):
            raise FormSchemaError("Expected an object with a list `components`, but there is none.")
        self.root: Component = root
        self._assign_missing_ids()
        self._before = copy.deepcopy(root)

    @property
    def changed(self) -> bool:
        """Whether the form has changed since it was read."""
        return self.root != self._before

    def written(self) -> bytes:
        """Serialise the form as JSON."""
        return f"{json.dumps(self.root, ensure_ascii=False, indent=2)}\n".encode()

    def parts(self) -> list[PlacedComponent]:
        """Return all components in order, with each group or list before its children."""
        return list(self._walk(self.root["components"], "", 0))

    def part(self, part_id: str) -> PlacedComponent | None:
        """Return a component by its id."""
        return next((part for part in self.parts() if part.id == part_id), None)

    def subtree_ids(self, part: PlacedComponent) -> set[str]:
        """Return the IDs of a component and all its descendants."""
        children = part.component.get("components")
        descendants = self._walk(children, part.id, part.depth + 1) if isinstance(children, list) else ()
        return {part.id, *(descendant.id for descendant in descendants)}

    def add(self, component: Component, inside: str = "") -> str:
        """Append a new component to the form, or to a group or list, and return its ID."""
        taken = {part.id for part in self.parts()}
        new_component = {"id": _unused_id(taken), **component}
        for child in new_component.get("components", ()):
            child["id"] = _unused_id(taken | {new_component["id"]})
        self._children_of(inside).append(new_component)
        return str(new_component["id"])

    def move(self, part: PlacedComponent, offset: int) -> None:
        """Swap a component with the previous (-1) or next (1) one, if there is one."""
        siblings = self._children_of(part.inside)
        indexes = [index for index, sibling in enumerate(siblings) if isinstance(sibling, dict)]
        current = next(index for index in indexes if siblings[index] is part.component)
        target = indexes.index(current) + offset
        if 0 <= target < len(indexes):
            siblings[current], siblings[indexes[target]] = siblings[indexes[target]], siblings[current]

    def move_into(self, part: PlacedComponent, inside: str) -> None:
        """Move a component to the end of another group or list, or of the form."""
        self.remove(part)
        self._children_of(inside).append(part.component)

    def remove(self, part: PlacedComponent) -> None:
        """Remove a component and its descendants."""
        siblings = self._children_of(part.inside)
        siblings[:] = [sibling for sibling in siblings if sibling is not part.component]

    def _children_of(self, inside: str) -> list[Any]:
        parent = self.part(inside) if inside else None
        component = self.root if parent is None else parent.component
        children: list[Any] = component.setdefault("components", [])
        return children

    def _walk(self, components: list[Any], inside: str, depth: int) -> Iterator[PlacedComponent]:
        siblings = [entry for entry in components if isinstance(entry, dict)] if depth < _MAX_DEPTH else []
        for index, component in enumerate(siblings):
            part_id = str(component.get("id") or "")
            yield PlacedComponent(
                id=part_id,
                component=component,
                inside=inside,
                depth=depth,
                is_first=index == 0,
                is_last=index == len(siblings) - 1,
            )
            if isinstance(component.get("components"), list):
                yield from self._walk(component["components"], part_id, depth + 1)

    def _assign_missing_ids(self) -> None:
        """Give an ID to every component that has no unique one."""
        taken: set[str] = set()
        unnamed = []
        for part in self._walk(self.root["components"], "", 0):
            component_id = part.component.get("id")
            if isinstance(component_id, str) and component_id and component_id not in taken:
                taken.add(component_id)
            else:
                unnamed.append(part.component)
        for component in unnamed:
            component["id"] = _unused_id(taken)
            taken.add(component["id"])


def extension_settings(component: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the `saanphaen` settings of a form or component, which other tools leave untouched."""
    extension = component.get("saanphaen")
    return extension if isinstance(extension, dict) else {}


def component_hash(component: Mapping[str, Any]) -> str:
    """Return a hash of a component without its children, with which a page detects later changes."""
    attributes = {name: value for name, value in component.items() if name != "components"}
    return hashlib.sha256(json.dumps(attributes, sort_keys=True).encode()).hexdigest()[:16]


def _unused_id(taken: set[str]) -> str:
    number = len(taken) + 1
    while f"field_{number}" in taken:
        number += 1
    return f"field_{number}"
