"""Describes the differences between two versions of a diagram in sentences, for the person who approves them.

The engine reports each difference as a `Change`. Its `fact` is the name of the setting that changed, and its `source`
and `target` are set only for a sequence flow. A mapping copies a variable into or out of a step.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.engine import Change, ChangeKind
from saanphaen.web.processes.changes.approvals import describe_added_approval, is_told_by_approval
from saanphaen.web.processes.text.expressions.diagram_values import read_due, read_wait
from saanphaen.web.processes.text.versions import (
    LATE_SETTING,
    ROLES_SETTING,
    VersionDescriber,
    describe_setting_value,
    setting_label,
)

# Keyed by the kind of change and by whether it concerns a sequence flow.
_CHANGE_MESSAGES: Final = {
    (ChangeKind.ADDED, False): _l("New step “%(step)s”"),
    (ChangeKind.ADDED, True): _l("New path from “%(step)s” to “%(to)s”"),
    (ChangeKind.REMOVED, False): _l("“%(step)s” is removed"),
    (ChangeKind.REMOVED, True): _l("Path from “%(step)s” to “%(to)s” removed"),
    (ChangeKind.CHANGED, False): _l("“%(step)s”: %(what)s was %(before)s, is now %(after)s"),
    (ChangeKind.CHANGED, True): _l("From “%(step)s” to “%(to)s”: %(what)s was %(before)s, is now %(after)s"),
}
# Keyed by whether the duration became shorter.
_DURATION_MESSAGES: Final = {
    True: _l("Less time for “%(step)s”: %(after)s instead of %(before)s"),
    False: _l("More time for “%(step)s”: %(after)s instead of %(before)s"),
}
# Matches the setting name of one half of a mapping, such as `outputs.budget.source`.
_MAPPING: Final = re.compile(r"(?P<side>inputs|outputs|keeps)\.(?P<name>.+)\.(?P<half>source|target)", re.DOTALL)
# Keyed by whether the mapping is an input and by whether it is new.
_MAPPING_MESSAGES: Final = {
    (True, True): _l("“%(step)s” is also given “%(what)s”"),
    (True, False): _l("“%(step)s” is no longer given “%(what)s”"),
    (False, True): _l("“%(step)s” also passes “%(what)s” on to later steps"),
    (False, False): _l("“%(step)s” no longer passes “%(what)s” on to later steps"),
}
_LOOP_DETAIL: Final = re.compile(r"multi_instance\.(?!completion_condition)|outputs\.(?:approval|step)_")
_REROUTED_MESSAGE: Final = _l("The path from “%(step)s” to “%(to)s” now passes through “%(over)s”")


@dataclass(frozen=True, slots=True)
class ChangeDescription:
    """A sentence that describes one difference, and the element that it concerns."""

    kind: ChangeKind
    element_id: str  # Empty if the change concerns the whole process or a file.
    text: str
    nearest_step_id: str = ""  # A step that both versions have and from which a path leads to the change.


def describe_diagram_changes(
    changes: Sequence[Change], before: VersionDescriber, after: VersionDescriber
) -> list[ChangeDescription]:
    """Describe each change in one sentence, using the names from the version that it refers to.

    A new approval or conditional step is one change, which includes its gateways, its paths and its condition.
    """
    guard_parts = {
        part
        for guard in after.new_guards(before).values()
        for part in (*guard.element_ids, guard.applying_flow.id, guard.skipping_flow.id)
    }
    real_changes = (
        change
        for change in _with_late_choices(
            [*_without_loop_details(changes, before, after), *after.paths_of_new_steps(before)], before, after
        )
        if not _is_same_default_flow(change, before, after) and not is_told_by_approval(change, before, after)
        if change.kind is not ChangeKind.ADDED or change.element_id not in guard_parts
    )
    return [
        _describe_change(change, before, after)
        for change in real_changes
        if not _is_described_elsewhere(change, before, after)
    ]


def _with_late_choices(
    changes: Sequence[Change], before: VersionDescriber, after: VersionDescriber
) -> Iterator[Change]:
    """Report what happens to a late task as one setting of that task, also if a timer and an end are drawn for it."""
    drawn = {ChangeKind.REMOVED: before.lapse_parts(), ChangeKind.ADDED: after.lapse_parts()}
    for change in changes:
        if change.fact != LATE_SETTING and change.element_id not in drawn.get(change.kind, ()):
            yield change
    old_choices = before.late_choices()
    for step, choice in after.late_choices().items():
        if old_choices.get(step, choice) != choice:
            yield Change(ChangeKind.CHANGED, step, "userTask", LATE_SETTING, old_choices[step], choice)


def _without_loop_details(
    changes: Sequence[Change], before: VersionDescriber, after: VersionDescriber
) -> Iterator[Change]:
    """Report the loop of a step that several roles must answer as one change of who does it.

    The condition that ends the loop early is still reported, because it decides whether everybody is heard.
    """
    for change in changes:
        old_roles, new_roles = (version.everyone(change.element_id) for version in (before, after))
        if old_roles and new_roles and change.fact == "multi_instance.input_collection":
            yield replace(change, fact=ROLES_SETTING)
        elif bool(old_roles) == bool(new_roles) or not _LOOP_DETAIL.match(change.fact):
            yield change


def _is_described_elsewhere(change: Change, before: VersionDescriber, after: VersionDescriber) -> bool:
    """Return whether a change is a mapping's target, or an output added or removed together with its form field."""
    match = _MAPPING.fullmatch(change.fact)
    if match is None or match["half"] == "target":
        return match is not None
    if match["side"] != "outputs":
        return False
    old_fields, new_fields = (version.field_labels_of_step(change.element_id).keys() for version in (before, after))
    # An output that passes on a form field has the expression `=<field key>`.
    added, removed = (
        {(match["name"], f"={name}") for name in names} for names in (new_fields - old_fields, old_fields - new_fields)
    )
    return (change.before is None and (match["name"], change.after) in added) or (
        change.after is None and (match["name"], change.before) in removed
    )


def _describe_mapping(change: Change, before: VersionDescriber, after: VersionDescriber) -> str:
    """Describe a change to a step's input or output mapping. Return an empty string for any other change."""
    match = _MAPPING.fullmatch(change.fact)
    if match is None:
        return ""
    step = change.element_id
    name = match["name"]
    if name == "recipients" and before.notice(step) and after.notice(step):
        notices = {"what": setting_label("work.type"), "before": before.notice(step), "after": after.notice(step)}
        return str(_CHANGE_MESSAGES[ChangeKind.CHANGED, False]) % (notices | {"step": after.name(step)})
    label = after.field_labels_of_step(step).get(name) or before.field_labels_of_step(step).get(name) or name
    placeholders = {"step": after.name(step), "what": label}
    if change.before is None or change.after is None:
        message = str(_MAPPING_MESSAGES[match["side"] == "inputs", change.before is None]) % placeholders
        return (
            message
            if change.after in (None, f"={name}")
            else f"{message}: {describe_setting_value(change.after or '')}"
        )
    placeholders |= {"before": describe_setting_value(change.before), "after": describe_setting_value(change.after)}
    return str(_CHANGE_MESSAGES[ChangeKind.CHANGED, False]) % (
        placeholders | {"what": f"{setting_label(change.fact)} “{label}”"}
    )


def _is_same_default_flow(change: Change, before: VersionDescriber, after: VersionDescriber) -> bool:
    """Return whether a default flow has only changed its ID and still has the same target."""
    old_target = before.target(change.before) if change.fact == "default_flow" else ""
    return old_target != "" and old_target == after.target(change.after)


def _describe_change(change: Change, before: VersionDescriber, after: VersionDescriber) -> ChangeDescription:
    """Describe one change. A flow into which steps were inserted is described as rerouted, not as removed."""
    nearest_step_id = _nearest_common_step(change, before, after)
    if (
        change.kind is ChangeKind.REMOVED
        and change.target
        and (inserted_step := after.first_inserted_step(change.source, change.target, before))
    ):
        names = {
            "step": before.name(change.source),
            "to": before.name(change.target),
            "over": after.name_in_path(inserted_step, before),
        }
        return ChangeDescription(ChangeKind.CHANGED, change.element_id, str(_REROUTED_MESSAGE) % names, nearest_step_id)
    element_id = "" if change.element_kind == "process" else change.element_id
    return ChangeDescription(
        change.kind,
        element_id,
        _describe_mapping(change, before, after) or _change_text(change, before, after),
        nearest_step_id,
    )


def _nearest_common_step(change: Change, before: VersionDescriber, after: VersionDescriber) -> str:
    element_id = change.source or change.element_id
    return (
        before.nearest_shared_step(element_id, after)
        if change.kind is ChangeKind.REMOVED
        else after.nearest_shared_step(element_id, before)
    )


def _change_text(change: Change, before: VersionDescriber, after: VersionDescriber) -> str:
    """Return the sentence for a change of duration, a change of another setting, or an added or removed element."""
    version = before if change.kind is ChangeKind.REMOVED else after
    element_id = change.source or change.element_id
    step = version.name_in_path(element_id, before)
    old_duration = _parse_duration(change.before or "")
    new_duration = _parse_duration(change.after or "")
    if old_duration and new_duration:
        old_length, *old_unit = old_duration
        new_length, *new_unit = new_duration
        if old_unit == new_unit and old_length != new_length:
            is_shorter = new_length < old_length
            return str(_DURATION_MESSAGES[is_shorter]) % {
                "step": step,
                "before": old_length,
                "after": describe_setting_value(change.after or ""),
            }
    placeholders = {"step": step, "to": version.name_in_path(change.target, before)}
    if change.fact:
        placeholders |= {
            "what": setting_label(change.fact),
            "before": before.value(change.fact, change.before, element_id),
            "after": after.value(change.fact, change.after, element_id),
        }
        if (
            placeholders["before"] == placeholders["after"]
        ):  # Both values have the same description, so show their raw text.
            placeholders |= {"before": f"“{change.before}”", "after": f"“{change.after}”"}
    message = str(_CHANGE_MESSAGES[change.kind, bool(change.target)]) % placeholders
    if change.kind is not ChangeKind.ADDED:
        return message
    details = version.describe_path_condition(change.element_id) if change.target else version.task(element_id)
    guard = after.new_guards(before).get(change.element_id)
    condition = after.describe_path_condition(guard.applying_flow.id) if guard else ""
    approval = after.added_approvals(before).get(change.element_id)
    message, powers = describe_added_approval(approval, after) if approval else (message, "")
    return " · ".join(filter(None, [message, details, condition, powers]))


def _parse_duration(text: str) -> tuple[int, str, str] | None:
    """Return a duration's length and two values that identify its unit, or None if the text is no duration."""
    if wait := read_wait(text):
        return wait[0], "wait", str(wait[1])
    due = read_due(text)
    return (int(due.value), due.kind, due.calendar_unit) if due.kind.endswith("-days") else None
