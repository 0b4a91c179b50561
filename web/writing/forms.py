"""The form of one object as a page gets it: all its fields, or those that stand on the page of its parent."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from web.plans.content_words import name_of
from workflows.content.codec import dumps
from workflows.content.editing import chapter_text, form_fields
from workflows.content.editing.form_fields import BLOCKS
from workflows.content.editing.merging_save import Outcome
from workflows.content.imports.lines import TARGETS, VALUES
from workflows.content.kinds import BODIES, Body, Indicator, Section
from workflows.content.merging import Clash
from workflows.content.tree import Content, Item
from workflows.content.values import Block, Link
from workflows.richtext.lines import as_lines

_YEARS_BEFORE: Final = 5


@dataclass(frozen=True, slots=True)
class Tick:
    """An object to which another may be linked."""

    key: str  # empty: the other one holds the link
    name: str  # empty: it has been removed
    uid: str = ""


@dataclass(frozen=True, slots=True)
class PartForm:
    """The fields of an object with their texts."""

    item: Item[Body]
    prefix: str  # of the ids of its fields; none for the object of the page
    values: Mapping[str, str]
    base: str
    ticks: Sequence[Tick]
    clashes: Sequence[Clash[Any]]

    @property
    def blocks(self) -> list[Block]:
        """The text of a chapter."""
        return chapter_text.from_json(self.values[BLOCKS])

    @property
    def lines(self) -> str:
        """The same in a plain field."""
        return as_lines(self.blocks)

    def years(self, row: str) -> list[tuple[str, int]]:
        """Return the fields of targets or of actual values, each with its year."""
        return sorted((key, int(key.partition(".")[2])) for key in self.values if key.startswith(f"{row}."))


def whole_form(content: Content, whole: Content, item: Item[Body], refused: Outcome | None) -> PartForm:
    """Return the form with all fields of an object; where a save has met another's, as that left it."""
    body, ticks = item.body, _ticks(content, whole, item)
    keys = [*form_fields.OWN[body.kind], *(one.key for one in ticks if one.key)]
    if isinstance(body, Indicator):
        last = content.frame.fiscal_year
        keys += [*_years(body, TARGETS, content.frame.years), *_years(body, VALUES, range(last - _YEARS_BEFORE, last))]
    return _form(item, "", keys, ticks, refused if refused and refused.uid == item.uid else None)


def short_form(content: Content, item: Item[Body]) -> PartForm:
    """Return the form that stands on the page above an object: the targets of an indicator, else the name."""
    body = item.body
    keys = _years(body, TARGETS, content.frame.years) if isinstance(body, Indicator) else ["name"]
    return _form(item, f"{item.uid}-", keys, (), None)


def _form(item: Item[Body], prefix: str, keys: Sequence[str], ticks: Sequence[Tick], left: Outcome | None) -> PartForm:
    said = {key: form_fields.shown(item.body, key) for key in keys if key != BLOCKS}
    if isinstance(item.body, Section) and BLOCKS in keys:
        said[BLOCKS] = chapter_text.as_json(chapter_text.tidied(item.body.blocks))
    values, base = ({key: side.get(key, said[key]) for key in said} for side in _sides(left))
    return PartForm(item, prefix, values, dumps(base), ticks, left.clashes if left else ())


def _sides(left: Outcome | None) -> tuple[Mapping[str, str], Mapping[str, str]]:
    return (left.values, left.base) if left else ({}, {})


def _years(body: Indicator, row: str, usual: range) -> list[str]:
    had = (one.year for one in body.values if (one.target if row == TARGETS else one.actual) is not None)
    typed = (
        one.field for one in body.typed if one.field.startswith(f"{row}.") and form_fields.is_field(body, one.field)
    )
    return sorted({*(f"{row}.{year}" for year in (*usual, *had)), *typed})


def _ticks(content: Content, whole: Content, item: Item[Body]) -> list[Tick]:
    """Return what the person may link an object to, then its links that lead nowhere."""
    kind = form_fields.LINKS_TO.get(item.body.kind)
    if kind is None:
        return []
    own = {link.uid for link in item.body.links}
    ticks = []
    for other in content.every(BODIES[kind]):
        is_theirs = other.uid not in own and any(link.uid == item.uid for link in other.body.links)
        key = "" if is_theirs else form_fields.link_key(Link(kind=kind, uid=other.uid))
        ticks.append(Tick(key, name_of(other), other.uid))
    return [
        *ticks,
        *(Tick(form_fields.link_key(one), one.typed) for one in item.body.links if whole.linked(one) is None),
    ]
