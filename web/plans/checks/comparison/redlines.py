"""Compares two versions of a content object, its texts word by word and its figures year by year.

A content object is a part of a plan, such as a chapter or project. The result is a redline, which marks what was
removed and added.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from flask_babel import gettext as _

from saanphaen.web.core.text.formatting import number
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.editions.block_labels import titled_differences
from saanphaen.web.plans.editions.object_descriptions import describe_object, name_of, yearly_figures
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.core.richtext.blocks import Image
from saanphaen.workflows.core.richtext.word_diff import Edit, inline_diff
from saanphaen.workflows.plans.content.diff.comparison import period_shift_years
from saanphaen.workflows.plans.content.new_plan.copying import shift_years
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project, Section
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction


class TextDifference(NamedTuple):
    """A text that differs, under its heading."""

    title: str
    segments: Sequence[tuple[str, Edit]]
    images: Sequence[tuple[Edit, str, Image]] = ()  # each with the key of its plan


class FigureDifference(NamedTuple):
    """One year of an amount or an indicator. A missing value is an empty string."""

    year: str
    old: str
    new: str
    difference: str


@dataclass(frozen=True, slots=True)
class Redline:
    """All differences in one object, excluding its parts."""

    uid: str
    kind: str
    name: str
    action: ChangeAction
    lines: Sequence[TextDifference]
    figures: Sequence[tuple[str, Sequence[FigureDifference]]]


def redlines(old: Content, new: Content, uid: str, *, with_parts: bool = False) -> list[Redline]:
    """Return the redlines of an object and, for a project or if `with_parts` is set, of its parts that differ."""
    sides = [side for side in (new, old) if uid in side.items]
    includes_parts = with_parts or any(isinstance(side.items[uid].body, Project) for side in sides)

    def objects_in(content: Content) -> dict[str, Item[Body]]:
        if content not in sides:
            return {}
        parts = content.subtree(uid) if includes_parts else [content.items[uid]]
        return {part.uid: part for part in parts}

    old_objects = objects_in(old)
    new_objects = objects_in(new)
    candidates = (
        _redline(old, old_objects.get(key), new, new_objects.get(key)) for key in {**new_objects, **old_objects}
    )
    return [redline for redline in candidates if redline.lines or redline.figures]


def _redline(old: Content, old_object: Item[Body] | None, new: Content, new_object: Item[Body] | None) -> Redline:
    content_object = new_object or old_object
    assert content_object is not None
    if old_object is None:
        action = ChangeAction.ADDED
    elif new_object is None:
        action = ChangeAction.REMOVED
    else:
        action = ChangeAction.CHANGED
    redline = Redline(content_object.uid, str(KINDS[content_object.body.kind]), name_of(content_object), action, (), ())
    if old_object is not None and new_object is not None:
        if (old_object.parent, old_object.body) == (new_object.parent, new_object.body):
            return redline
        # Plans for different periods are compared by the year's position in the period.
        if year_shift := period_shift_years(old, new):
            old_object = replace(old_object, body=shift_years(old_object.body, year_shift))
    before = _texts_by_label(old, old_object)
    after = _texts_by_label(new, new_object)
    if old_object is None or new_object is None or old_object.parent == new_object.parent:
        for side in (before, after):
            side.pop(_("Location in the plan"), None)
    pairs = [(title, before.get(title, ""), after.get(title, "")) for title in {**after, **before}]
    lines = [
        TextDifference(title, inline_diff(old_text, new_text))
        for title, old_text, new_text in pairs
        if old_text != new_text
    ]
    if old_object and new_object and _project_rank(old_object.body) != _project_rank(new_object.body):
        lines.append(TextDifference(_("Ranking"), inline_diff("", _("moved elsewhere"))))
    lines += _chapter_lines(old, old_object, new, new_object)
    differing = [line for line in lines if any(edit is not Edit.KEPT for _text, edit in line.segments)]
    return replace(redline, lines=differing, figures=list(_figure_differences(old_object, new_object)))


def _project_rank(body: Body) -> int | None:
    return body.request.order if isinstance(body, Project) and body.request else None


def _texts_by_label(content: Content, content_object: Item[Body] | None) -> dict[str, str]:
    if content_object is None:
        return {}
    description = describe_object(content, content_object, with_parts=False)
    body = content_object.body
    texts: defaultdict[str, list[str]] = defaultdict(list)
    texts[_("Name")].append(body.name)
    texts[_("Location in the plan")].append(description.parent_name or _("at the top level of the plan"))
    for title, text in description.facts:
        texts[str(title)].append(text)
    for place in body.places if isinstance(body, Project | Activity) else ():
        if place.latitude is not None:
            texts[_("Coordinates")].append(f"{without_exponent(place.latitude)}, {without_exponent(place.longitude)}")
    return {title: "\n".join(lines) for title, lines in texts.items()}


def _chapter_lines(
    old: Content, old_object: Item[Body] | None, new: Content, new_object: Item[Body] | None
) -> Iterator[TextDifference]:
    blocks = (
        version.body.blocks if version and isinstance(version.body, Section) else ()
        for version in (old_object, new_object)
    )
    for title, difference in titled_differences(*blocks):
        sides = zip((Edit.REMOVED, Edit.ADDED), (old, new), difference.images, strict=True)
        images = [(edit, content.frame.plan, image) for edit, content, side_images in sides for image in side_images]
        whole_texts = [
            (text, edit) for text, edit in ((difference.old, Edit.REMOVED), (difference.new, Edit.ADDED)) if text
        ]
        yield TextDifference(
            title,
            whole_texts
            if difference.aspect in {"image", "link", "span"}
            else inline_diff(difference.old, difference.new),
            images,
        )


def _figure_differences(
    old_object: Item[Body] | None, new_object: Item[Body] | None
) -> Iterator[tuple[str, list[FigureDifference]]]:
    """Yield the title of each series of yearly figures that has changed, with the years that differ."""
    before, after = (dict(yearly_figures(version.body)) if version else {} for version in (old_object, new_object))
    latest = new_object or old_object
    is_money = latest is not None and isinstance(latest.body, Activity)
    for title in {**after, **before}:
        old = before.get(title, {})
        new = after.get(title, {})
        rows = []
        for year in sorted({*old, *new}):
            old_value, old_text = old.get(year, (None, ""))
            new_value, new_text = new.get(year, (None, ""))
            if old_text == new_text:
                continue
            # A missing amount of money is zero, but another missing figure is unknown.
            is_comparable = is_money or None not in (old_value, new_value)
            difference = (new_value or 0) - (old_value or 0) if is_comparable else 0
            sign = "+" if difference > 0 else ""
            change = f"{sign}{number(difference)}" if difference else ""
            rows.append(FigureDifference(year_label(year), old_text, new_text, change))
        if rows:
            yield title, rows
