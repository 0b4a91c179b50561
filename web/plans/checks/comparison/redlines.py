"""One object before and after: its texts word by word, its figures as old, new and difference."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from flask_babel import gettext as _

from web.core.text.formatting import number
from web.core.text.imports.spreadsheets import year_words
from web.core.text.plan_content import KINDS
from web.plans.editions.block_labels import titled_differences
from web.plans.editions.object_descriptions import figures_of, name_of, told
from workflows.core.numbers import without_exponent
from workflows.core.richtext.blocks import Image
from workflows.plans.content.diff.comparison import years_later
from workflows.plans.content.diff.word_diff import Edit, in_one
from workflows.plans.content.new_plan.copying import moved
from workflows.plans.content.objects.kinds import Activity, Body, Project, Section
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.storage.working_copy import Act


class Line(NamedTuple):
    """A text that differs, under its heading."""

    title: str
    pieces: Sequence[tuple[str, Edit]]
    images: Sequence[tuple[Edit, str, Image]] = ()  # each with the key of its plan


class Figure(NamedTuple):
    """A year of an amount or an indicator; what is not there is empty."""

    year: str
    old: str
    new: str
    difference: str


@dataclass(frozen=True, slots=True)
class Redline:
    """All in which one object differs, without its parts."""

    uid: str
    kind: str
    name: str
    act: Act
    lines: Sequence[Line]
    figures: Sequence[tuple[str, Sequence[Figure]]]


def redlines(old: Content, new: Content, uid: str, *, below: bool = False) -> list[Redline]:
    """Return an object, if it differs, and the parts of a project that do; with `below`, those of any object."""
    sides = [one for one in (new, old) if uid in one.items]
    is_whole = below or any(isinstance(one.items[uid].body, Project) for one in sides)
    was, now = (
        {one.uid: one for one in (side.within(uid) if is_whole else [side.items[uid]])} if side in sides else {}
        for side in (old, new)
    )
    found = (_redline(old, was.get(one), new, now.get(one)) for one in {**now, **was})
    return [one for one in found if one.lines or one.figures]


def _redline(old: Content, was: Item[Body] | None, new: Content, now: Item[Body] | None) -> Redline:
    item = now or was
    assert item is not None
    act = Act.ADDED if was is None else Act.REMOVED if now is None else Act.CHANGED
    found = Redline(item.uid, str(KINDS[item.body.kind]), name_of(item), act, (), ())
    if was is not None and now is not None:
        if (was.parent, was.body) == (now.parent, now.body):
            return found
        if later := years_later(old, new):
            was = replace(was, body=moved(was.body, later))
    before, after = _texts(old, was), _texts(new, now)
    if was is None or now is None or was.parent == now.parent:
        for side in (before, after):
            side.pop(_("Location in the plan"), None)
    pairs = [(title, before.get(title, ""), after.get(title, "")) for title in {**after, **before}]
    lines = [Line(title, in_one(one, other)) for title, one, other in pairs if one != other]
    if was and now and _order(was.body) != _order(now.body):
        lines.append(Line(_("Ranking"), in_one("", _("moved elsewhere"))))
    lines += _chapter_lines(old, was, new, now)
    differing = [line for line in lines if any(edit is not Edit.KEPT for _text, edit in line.pieces)]
    return replace(found, lines=differing, figures=list(_figures(was, now)))


def _order(body: Body) -> int | None:
    return body.request.order if isinstance(body, Project) and body.request else None


def _texts(content: Content, item: Item[Body] | None) -> dict[str, str]:
    if item is None:
        return {}
    said, body = told(content, item, with_parts=False), item.body
    texts: defaultdict[str, list[str]] = defaultdict(list)
    texts[_("Name")].append(body.name)
    texts[_("Location in the plan")].append(said.above or _("at the top level of the plan"))
    for title, text in said.facts:
        texts[str(title)].append(text)
    for place in body.places if isinstance(body, Project | Activity) else ():
        if place.latitude is not None:
            texts[_("Coordinates")].append(f"{without_exponent(place.latitude)}, {without_exponent(place.longitude)}")
    return {title: "\n".join(some) for title, some in texts.items()}


def _chapter_lines(old: Content, was: Item[Body] | None, new: Content, now: Item[Body] | None) -> Iterator[Line]:
    blocks = (one.body.blocks if one and isinstance(one.body, Section) else () for one in (was, now))
    for title, one in titled_differences(*blocks):
        sides = zip((Edit.REMOVED, Edit.ADDED), (old, new), one.images, strict=True)
        images = [(edit, content.frame.plan, image) for edit, content, some in sides for image in some]
        whole = [(text, edit) for text, edit in ((one.old, Edit.REMOVED), (one.new, Edit.ADDED)) if text]
        yield Line(title, whole if one.aspect in {"image", "link", "span"} else in_one(one.old, one.new), images)


def _figures(was: Item[Body] | None, now: Item[Body] | None) -> Iterator[tuple[str, list[Figure]]]:
    before, after = (dict(figures_of(one.body)) if one else {} for one in (was, now))
    for title in {**after, **before}:
        old, new, rows = before.get(title, {}), after.get(title, {}), []
        for year in sorted({*old, *new}):
            (one, said), (other, says) = old.get(year, (None, "")), new.get(year, (None, ""))
            if said != says:
                is_money = isinstance((now or was).body, Activity)  # type: ignore[union-attr]  # one has figures
                more = (other or 0) - (one or 0) if is_money or None not in (one, other) else 0
                rows.append(Figure(year_words(year), said, says, f"{'+' * (more > 0)}{number(more)}" if more else ""))
        if rows:
            yield title, rows
