"""Describes the steps of a plan's change log for the list of changes: who did what, and the difference in words."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text.bulk_changes import bulk_change_title
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.plans.editions.block_labels import titled_differences
from saanphaen.web.plans.editions.object_descriptions import describe_as_lines, name_of
from saanphaen.web.plans.working_copy import content_edit_url
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.richtext.blocks import Block
from saanphaen.workflows.core.richtext.word_diff import Edit, inline_diff
from saanphaen.workflows.plans.content.history.change_units import body_from_change_units
from saanphaen.workflows.plans.content.history.edit_steps import EditStep, TouchedObject
from saanphaen.workflows.plans.content.objects.codec import from_plain as read_value
from saanphaen.workflows.plans.content.objects.kinds import Body, Project
from saanphaen.workflows.plans.content.objects.rows import item_from_entry
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.ownership.budget_cuts import asked_by_year

_MAX_OBJECTS_SHOWN: Final = 3
# in characters
_CONTEXT_LENGTH: Final = 40
_EXCERPT_LENGTH: Final = 200
_MAX_DIFFERENCE_LENGTH: Final = 6_000

Segments = Sequence[tuple[str, Edit]]


@dataclass(frozen=True, slots=True)
class ChangeDescription:
    """What a step did to one object."""

    action: str
    name: str
    address: str = ""
    segments: Segments = ()  # the difference, or what an added or removed object holds

    @property
    def excerpt(self) -> Segments:
        """The start of a long difference, which stands for it until it is opened. A short one has none."""
        start = list(_cut(self.segments, _EXCERPT_LENGTH))
        return () if start == list(self.segments) else start


@dataclass(frozen=True, slots=True)
class EditRow:
    """A step with its texts."""

    step: EditStep
    author: str
    position: str
    title: str  # of a bulk change
    changes: Sequence[ChangeDescription]
    more: int  # the number of further objects


def describe_steps(
    read: Reading, steps: Sequence[EditStep], whole: Content, visible: Content, removed: Mapping[str, Item[Body]]
) -> Iterator[EditRow]:
    """Describe steps for a user who may see the part `visible` of a plan, and the objects in `removed`."""
    names = directory().names_then(read.session, {step.author.person for step in steps})
    titles = directory().group_titles(
        read.session, {step.author.position for step in steps if "@" in step.author.position}
    )
    known_names = {SYSTEM.id: _("System"), current_user.actor.id: _("You")}
    for step in steps:
        whole_objects = {change.uid for change in step.touched if change.snapshot}
        project_parts = [
            change
            for change in step.touched
            if change.snapshot
            and change.snapshot["kind"] == Kind.ACTIVITY
            and change.snapshot["parent"] in whole_objects
        ]
        shown = [change for change in step.touched if change not in project_parts][:_MAX_OBJECTS_SHOWN]
        shown_uids = {change.uid for change in shown}
        counted = shown_uids | {part.uid for part in project_parts if part.snapshot["parent"] in shown_uids}
        yield EditRow(
            step=step,
            author=known_names.get(step.author.person) or names.shown(step.author.person, step.at),
            position=titles.get(step.author.position, ""),
            title=bulk_change_title(step.label) if step.label and not step.is_undo else "",
            changes=[_describe_change(whole, visible, removed, step, change) for change in shown],
            more=step.object_count - len(counted),
        )


def _describe_change(
    whole: Content, visible: Content, removed: Mapping[str, Item[Body]], step: EditStep, change: TouchedObject
) -> ChangeDescription:
    item = visible.items.get(change.uid)
    logged = item_from_entry(change.snapshot) if change.snapshot else None
    subject = logged or item or removed.get(change.uid)
    if subject is None:
        return ChangeDescription(change.action, _("a part that is no longer here"))
    name = f"{KINDS[subject.body.kind]}: {name_of(subject)}" if subject.body.name.strip() else name_of(subject)
    project = visible.items.get(subject.parent or "")
    if project and isinstance(project.body, Project):
        project_name = f"{KINDS[Kind.PROJECT]}: {name_of(project)}"
        name = project_name if subject.body.name == project.body.name else f"{project_name} · {name}"
    if logged is None:
        segments = _with_short_context(inline_diff(*differing_text(visible, subject.body.kind, change.old, change.new)))
    elif isinstance(logged.body, Project):
        segments = [(budget, Edit.KEPT)] if (budget := _logged_budget(step, change.uid)) else []
    else:
        lines = [line for line in describe_as_lines(visible, logged.body) if line != f"{_('Name')}: {logged.body.name}"]
        segments = [("\n".join(lines), Edit.KEPT)] if lines else []
    url = content_edit_url(whole, change.uid) if item else ""
    return ChangeDescription(change.action, name, url, list(_cut(segments, _MAX_DIFFERENCE_LENGTH)))


def _logged_budget(step: EditStep, project_uid: str) -> str:
    """Return the budget of a project that a step added or removed, unless the step lists only some of its objects."""
    activities = [change.snapshot for change in step.touched if (change.snapshot or {}).get("parent") == project_uid]
    satang = sum(asked_by_year(activity["body"].get("money")).total() for activity in activities)
    is_complete = len({change.uid for change in step.touched}) == step.object_count
    return str(_("%(amount)s baht", amount=format_baht(satang))) if satang and is_complete else ""


def _with_short_context(segments: Segments) -> Segments:
    """Leave out the middle of each long unchanged passage."""
    return [
        (f"{text[:_CONTEXT_LENGTH]} … {text[-_CONTEXT_LENGTH:]}", edit)
        if edit is Edit.KEPT and len(text) > 3 * _CONTEXT_LENGTH
        else (text, edit)
        for text, edit in segments
    ]


def _cut(segments: Segments, length: int) -> Iterator[tuple[str, Edit]]:
    for text, edit in segments:
        if len(text) > length:
            yield f"{text[:length]}…", edit
            return
        length -= len(text)
        yield text, edit


def differing_text(content: Content, kind: Kind, old: Mapping[str, Any], new: Mapping[str, Any]) -> tuple[str, str]:
    """Return the texts of two versions of an object's fields, without the lines and cells that they share."""
    tables = [
        key for key in old if key.startswith("blocks/") and all("table" in (side.get(key) or ()) for side in (old, new))
    ]
    old_tables = [read_value(Block, old[key]) for key in tables]
    new_tables = [read_value(Block, new[key]) for key in tables]
    cells = list(titled_differences(old_tables, new_tables))
    if cells:
        old = {key: old[key] for key in old if key not in tables}
        new = {key: new[key] for key in new if key not in tables}
    old_lines = describe_as_lines(content, body_from_change_units(kind, old)) if old else []
    new_lines = describe_as_lines(content, body_from_change_units(kind, new)) if new else []
    shared_lines = set(old_lines) & set(new_lines)
    removed = [line for line in old_lines if line not in shared_lines]
    added = [line for line in new_lines if line not in shared_lines]
    removed += [f"{title}: {cell.old}" for title, cell in cells if cell.old]
    added += [f"{title}: {cell.new}" for title, cell in cells if cell.new]
    return "\n".join(removed), "\n".join(added)
