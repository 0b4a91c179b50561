"""Compares every attribute of two versions of a process, ignoring changes to the drawing."""

from __future__ import annotations

import dataclasses
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from enum import Enum, StrEnum
from typing import Any, Final

from saanphaen.engine.bpmn.model import Element, Expression, Mapping_, Process, SequenceFlow

# These fields only locate an element in its file, or are derived from flows and keys, which are compared separately.
_IGNORED_FIELDS: Final = frozenset(
    {"broken_association", "id", "line", "incoming", "outgoing", "boundary", "written", "any_until"}
)


class ChangeKind(StrEnum):
    """Whether an element or sequence flow was added, removed or changed between two process versions."""

    ADDED = "added"
    REMOVED = "removed"
    CHANGED = "changed"


@dataclass(frozen=True, slots=True)
class Change:
    """One difference between two versions of a process.

    `fact` is the path of the changed attribute, such as `user_task.due_date`. It is empty if the whole element was
    added or removed.
    """

    kind: ChangeKind
    element_id: str
    element_kind: str  #: The element's BPMN tag, which can also be `sequenceFlow` or `process`.
    fact: str = ""
    before: str | None = None
    after: str | None = None
    source: str = ""  #: For a sequence flow, the ID of its source element.
    target: str = ""  #: For a sequence flow, the ID of its target element.


def differences(old: Process, new: Process) -> tuple[Change, ...]:
    """Compare two process versions. Changes are returned in the order of the new version, followed by removals."""
    changes = [*_compare_attributes("process", new.id, _process_attributes(old), _process_attributes(new))]
    for element_id, element in new.elements.items():
        before = old.elements.get(element_id)
        if before is None:
            changes.append(Change(ChangeKind.ADDED, element_id, str(element.kind)))
        else:
            changes += _compare_attributes(
                str(element.kind), element_id, _element_attributes(before), _element_attributes(element)
            )
    changes += [
        Change(ChangeKind.REMOVED, element.id, str(element.kind))
        for element in old.elements.values()
        if element.id not in new.elements
    ]
    return (*changes, *_compare_flows(old, new))


def _compare_flows(old: Process, new: Process) -> Iterator[Change]:
    """Compare the flows between steps that exist in both versions.

    The flows of an added or removed step are covered by the change to that step.
    """
    before = _flows_by_ends(old)
    after = _flows_by_ends(new)
    common_ids = old.elements.keys() & new.elements.keys()
    for ends, flow in after.items():
        if not common_ids.issuperset(ends[:2]):
            continue
        earlier = before.get(ends)
        if earlier is None:
            yield _flow_change(ChangeKind.ADDED, flow)
            continue
        for change in _compare_attributes(
            "sequenceFlow", flow.id, _element_attributes(earlier), _element_attributes(flow)
        ):
            yield dataclasses.replace(change, source=flow.source, target=flow.target)
    for ends, flow in before.items():
        if ends not in after and common_ids.issuperset(ends[:2]):
            yield _flow_change(ChangeKind.REMOVED, flow)


def _flow_change(kind: ChangeKind, flow: SequenceFlow) -> Change:
    return Change(kind, flow.id, "sequenceFlow", source=flow.source, target=flow.target)


def _flows_by_ends(process: Process) -> dict[tuple[str, str, int], SequenceFlow]:
    """Index the flows by source, target and a number that separates flows between the same two steps."""
    flows: dict[tuple[str, str, int], SequenceFlow] = {}
    counts = Counter[tuple[str, str]]()
    for flow in process.flows.values():
        flows[flow.source, flow.target, counts[flow.source, flow.target]] = flow
        counts[flow.source, flow.target] += 1
    return flows


def _compare_attributes(
    kind: str, element_id: str, before: Mapping[str, str], after: Mapping[str, str]
) -> Iterator[Change]:
    for attribute_path in dict.fromkeys((*after, *before)):
        if before.get(attribute_path) != after.get(attribute_path):
            yield Change(
                ChangeKind.CHANGED,
                element_id,
                kind,
                attribute_path,
                before.get(attribute_path),
                after.get(attribute_path),
            )


def _process_attributes(process: Process) -> dict[str, str]:
    field_names = ("name", "version_tag", "documentation", "data", "properties", "executable")
    return {path: text for name in field_names for path, text in _flatten(name, getattr(process, name))}


def _element_attributes(element: Element | SequenceFlow) -> dict[str, str]:
    return dict(_flatten("", element))


def _flatten(path: str, value: Any) -> Iterator[tuple[str, str]]:
    """Yield the path and the text of every simple value nested in a value, skipping unset values."""
    if value is None or value is False or value in ("", ()):
        return
    if isinstance(value, Expression):
        yield path, f"={value.text}" if value.is_feel else value.text
        return
    parts = _named_parts(value)
    if parts is None:
        yield path, str(value.value if isinstance(value, Enum) else value)
        return
    for name, part in parts:
        yield from _flatten(f"{path}.{name}".lstrip("."), part)


def _named_parts(value: Any) -> list[tuple[str, Any]] | None:
    """Return the named parts of a dataclass, mapping or tuple, or None for a simple value."""
    if dataclasses.is_dataclass(value):
        names = [field.name for field in dataclasses.fields(value) if field.name not in _IGNORED_FIELDS]
        return [(name, getattr(value, name)) for name in names]
    if isinstance(value, Mapping):
        return list(value.items())
    if isinstance(value, tuple):
        return [(item.target if isinstance(item, Mapping_) else str(index), item) for index, item in enumerate(value)]
    return None
