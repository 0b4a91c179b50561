"""One save of a form: what somebody has changed since their page was made goes into what stands now."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from typing import TYPE_CHECKING, Any, Final, TypeVar

import orjson

from workflows.plans.content.editing import chapter_text, form_fields
from workflows.plans.content.editing.form_fields import BLOCKS
from workflows.plans.content.errors import ContentRefused
from workflows.plans.content.objects.citations import reconciled
from workflows.plans.content.objects.issue_numbers import without_number
from workflows.plans.content.objects.kinds import Body, Indicator, Section
from workflows.plans.content.objects.merging import Clash, merge
from workflows.plans.content.objects.name_matching import Surroundings
from workflows.plans.content.objects.text_merge import merge_text
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.storage.working_copy import WorkingCopy, writing_parts

if TYPE_CHECKING:
    from engine import UnitOfWork

T = TypeVar("T")
LINES: Final = "lines"
"""The plain field that stands for the editor."""


@dataclass(frozen=True, slots=True)
class Sent:
    """What a form says, what it began with, and which versions were chosen."""

    values: Mapping[str, str]
    base: Mapping[str, str]
    chosen: Collection[str]

    @classmethod
    def of(cls, form: Mapping[str, str]) -> Sent:
        """Read a form; its fields are those that it began with.

        Raises:
            ContentRefused: It does not say what it began with.
        """
        try:
            base = orjson.loads(form.get("base") or "{}")
        except orjson.JSONDecodeError:
            base = None
        if not isinstance(base, dict) or not all(isinstance(one, str) for one in base.values()):
            raise ContentRefused("Expected the texts that the form began with, but got others.", field="base")
        values = {key: form.get(key, "") for key in base}
        if BLOCKS in base and BLOCKS not in form:
            began = chapter_text.from_json(base[BLOCKS])
            values[BLOCKS] = chapter_text.as_json(
                chapter_text.from_lines(form[LINES], began) if LINES in form else began
            )
        return cls(values, base, {form.get("choose", "")})


@dataclass(slots=True)
class Outcome:
    """How a form goes on. Where both have changed, it keeps its text and its old base, until one is chosen."""

    uid: str
    kind: Kind
    revision: int = 0
    values: dict[str, str] = field(default_factory=dict)
    base: dict[str, str] = field(default_factory=dict)
    behind: dict[str, str] = field(default_factory=dict)  # the base of a field that goes on with what it sent
    clashes: list[Clash[Any]] = field(default_factory=list)


def save(uow: UnitOfWork, plan_key: str, uid: str, sent: Sent) -> Outcome | None:
    """Save all that nobody else has changed otherwise; None where the object has been removed.

    Raises:
        ContentRefused: The form has a field or a value that the object cannot have.
    """
    with writing_parts(uow, plan_key) as copy:
        item = copy.find(uid)
        if item is None:
            return None
        for key in sent.base:
            if not form_fields.is_field(item.body, key):
                raise ContentRefused(f"Expected a field of a {item.body.kind}, but got {key[:60]!r}.", field="base")
        outcome = Outcome(uid, item.body.kind)
        body = _with_fields(uow, copy, item.body, sent, outcome)
        if isinstance(body, Section) and BLOCKS in sent.base:
            body = _with_text(body, sent, outcome)
        copy.change(uid, body)
        outcome.revision = copy.revision(uid)
    return outcome


def _with_fields(uow: UnitOfWork, copy: WorkingCopy, body: Body, sent: Sent, outcome: Outcome) -> Body:
    keys = [key for key in sent.base if key != BLOCKS]
    unit = form_fields.normal("unit", sent.values.get("unit", body.unit)) if isinstance(body, Indicator) else ""
    base = {key: form_fields.normal(key, sent.base[key]) for key in keys}
    yours = {key: form_fields.normal(key, form_fields.without_unit(key, sent.values[key], unit)) for key in keys}
    theirs = {key: form_fields.normal(key, form_fields.shown(body, key)) for key in keys}
    if body.kind is Kind.ISSUE and "name" in keys:  # its position numbers it
        base["name"] = without_number(base["name"])
        yours["name"] = without_number(yours["name"])
    merged = merge(base, yours, theirs, sent.chosen)
    around = cache(lambda: Surroundings.of(uow.session, copy.frame.unit))
    for key, text in merged.kept.items():
        if text != theirs[key]:
            body = form_fields.taken(body, key, text, around)
    if isinstance(body, Indicator) and "source" in keys:  # the form must show that a cited source was removed
        merged.kept["source"] = form_fields.normal("source", reconciled(body).source)
    outcome.values |= but(merged.kept, yours, merged.clashes)
    outcome.base |= but(merged.kept, base, merged.clashes)
    outcome.behind |= but(yours, base, merged.clashes)
    outcome.clashes += merged.clashes
    return body


def _with_text(body: Section, sent: Sent, outcome: Outcome) -> Section:
    base, yours = (chapter_text.from_json(side[BLOCKS]) for side in (sent.base, sent.values))
    theirs = tuple(chapter_text.tidied(body.blocks))
    merged = merge_text(base, yours, theirs, sent.chosen)
    shown = outcome.values[BLOCKS] = chapter_text.as_json(merged.shown)
    for side, blocks in ((outcome.base, merged.base), (outcome.behind, merged.behind)):
        side[BLOCKS] = shown if blocks == merged.shown else chapter_text.as_json(blocks)
    outcome.clashes += merged.clashes
    return body if merged.kept == theirs else replace(body, blocks=merged.kept)


def but(usual: Mapping[str, T], instead: Mapping[str, T], clashes: Sequence[Clash[T]]) -> dict[str, T]:
    """Return one side, with the other where they clash."""
    keys = {one.key for one in clashes}
    return {key: one for key, one in usual.items() if key not in keys} | {k: instead[k] for k in keys if k in instead}
