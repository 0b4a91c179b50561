"""Saves a form by merging the user's changes since the page loaded into the current object.

`base` holds the values with which the page loaded, `yours` the submitted ones and `theirs` the stored ones. A clash is
a field that both sides changed differently.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from typing import TYPE_CHECKING, Any, Final, TypeVar

import orjson

from saanphaen.workflows.plans.content.editing import chapter_text, form_fields
from saanphaen.workflows.plans.content.editing.form_fields import BLOCKS
from saanphaen.workflows.plans.content.errors import ContentRefused
from saanphaen.workflows.plans.content.objects.citations import without_stale_citation
from saanphaen.workflows.plans.content.objects.issue_numbers import without_number
from saanphaen.workflows.plans.content.objects.kinds import Body, Indicator, Section
from saanphaen.workflows.plans.content.objects.merging import Clash, merge
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy_or_share

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

T = TypeVar("T")
LINES: Final = "lines"
"""The plain text field that is used in place of the rich text editor."""


@dataclass(frozen=True, slots=True)
class SubmittedForm:
    """A form's submitted values, its initial values (`base`), and the versions chosen in conflicts."""

    values: Mapping[str, str]
    base: Mapping[str, str]
    chosen: Collection[str]

    @classmethod
    def of(cls, form: Mapping[str, str]) -> SubmittedForm:
        """Read a form. Only the fields listed in its `base` are read.

        Raises:
            ContentRefused: The form's `base` is malformed.
        """
        try:
            base = orjson.loads(form.get("base") or "{}")
        except orjson.JSONDecodeError:
            base = None
        if not isinstance(base, dict) or not all(isinstance(text, str) for text in base.values()):
            raise ContentRefused("Expected the texts that the form began with, but got others.", field="base")
        values = {key: form.get(key, "") for key in base}
        if BLOCKS in base and BLOCKS not in form:
            base_blocks = chapter_text.from_json(base[BLOCKS])
            values[BLOCKS] = chapter_text.as_json(
                chapter_text.from_lines(form[LINES], base_blocks) if LINES in form else base_blocks
            )
        return cls(values, base, {form.get("choose", "")})


@dataclass(slots=True)
class SaveOutcome:
    """The state with which a form continues after a save.

    A field in conflict keeps the user's text and its old base until the user chooses a version.
    """

    uid: str
    kind: Kind
    revision: int = 0
    values: dict[str, str] = field(default_factory=dict)
    base: dict[str, str] = field(default_factory=dict)
    # the base to use if the field keeps its submitted text
    behind: dict[str, str] = field(default_factory=dict)
    clashes: list[Clash[Any]] = field(default_factory=list)


def save(uow: UnitOfWork, plan_key: str, uid: str, form: SubmittedForm) -> SaveOutcome | None:
    """Save all changes that do not conflict with another user's. Return None if the object was removed.

    Raises:
        ContentRefused: The form has a field or a value that the object cannot have.
    """
    with edit_working_copy_or_share(uow, plan_key) as copy:
        item = copy.find(uid)
        if item is None:
            return None
        for key in form.base:
            if not form_fields.is_field(item.body, key):
                raise ContentRefused(f"Expected a field of a {item.body.kind}, but got {key[:60]!r}.", field="base")
        outcome = SaveOutcome(uid, item.body.kind)
        body = _merge_fields(uow, copy, item.body, form, outcome)
        if isinstance(body, Section) and BLOCKS in form.base:
            body = _merge_chapter_text(body, form, outcome)
        copy.change(uid, body)
        outcome.revision = copy.revision(uid)
    return outcome


def _merge_fields(uow: UnitOfWork, copy: WorkingCopy, body: Body, form: SubmittedForm, outcome: SaveOutcome) -> Body:
    keys = [key for key in form.base if key != BLOCKS]
    unit = (
        form_fields.normalize_input("unit", form.values.get("unit", body.unit)) if isinstance(body, Indicator) else ""
    )
    base = {key: form_fields.normalize_input(key, form.base[key]) for key in keys}
    yours = {
        key: form_fields.normalize_input(key, form_fields.without_unit(key, form.values[key], unit)) for key in keys
    }
    theirs = {key: form_fields.normalize_input(key, form_fields.format_field(body, key)) for key in keys}
    if body.kind is Kind.ISSUE and "name" in keys:  # an issue's number comes from its position
        base["name"] = without_number(base["name"])
        yours["name"] = without_number(yours["name"])
    merged = merge(base, yours, theirs, form.chosen)
    load_matcher = cache(lambda: OfficeAndAreaMatcher.of(uow.session, copy.frame.unit))
    for key, text in merged.kept.items():
        if text != theirs[key]:
            body = form_fields.apply_field(body, key, text, load_matcher)
    if isinstance(body, Indicator) and "source" in keys:  # the form must show that a cited source was removed
        merged.kept["source"] = form_fields.normalize_input("source", without_stale_citation(body).source)
    outcome.values |= override_conflicts(merged.kept, yours, merged.clashes)
    outcome.base |= override_conflicts(merged.kept, base, merged.clashes)
    outcome.behind |= override_conflicts(yours, base, merged.clashes)
    outcome.clashes += merged.clashes
    return body


def _merge_chapter_text(body: Section, form: SubmittedForm, outcome: SaveOutcome) -> Section:
    from saanphaen.workflows.plans.content.objects.text_merge import merge_text

    base, yours = (chapter_text.from_json(side[BLOCKS]) for side in (form.base, form.values))
    theirs = tuple(chapter_text.tidied(body.blocks))
    merged = merge_text(base, yours, theirs, form.chosen)
    shown_json = outcome.values[BLOCKS] = chapter_text.as_json(merged.to_show)
    for side, blocks in ((outcome.base, merged.base), (outcome.behind, merged.base_if_not_refreshed)):
        side[BLOCKS] = shown_json if blocks == merged.to_show else chapter_text.as_json(blocks)
    outcome.clashes += merged.clashes
    return body if merged.kept == theirs else replace(body, blocks=merged.kept)


def override_conflicts(
    values: Mapping[str, T], overrides: Mapping[str, T], clashes: Sequence[Clash[T]]
) -> dict[str, T]:
    """Return `values` with the conflicting fields taken from `overrides`."""
    conflicting = {clash.key for clash in clashes}
    unaffected = {key: value for key, value in values.items() if key not in conflicting}
    return unaffected | {key: overrides[key] for key in conflicting if key in overrides}
