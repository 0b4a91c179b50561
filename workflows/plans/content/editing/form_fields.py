"""Converts a plan object's fields to and from form texts. Unparsable text is kept as typed.

A key is a field name such as `name`, a yearly figure such as `targets.2028`, or `link.<ID>` for the checkbox of a link
to another object.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Mapping
from dataclasses import replace
from decimal import Decimal
from typing import Any, Final

from saanphaen.engine import mended
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.core.typed_values.numbers import parse_bare_number, parse_indicator_value
from saanphaen.workflows.core.typed_values.years import parse_year
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell
from saanphaen.workflows.plans.content.imports.lines import TARGETS, VALUES
from saanphaen.workflows.plans.content.objects.citations import without_source
from saanphaen.workflows.plans.content.objects.codec import clean_content_text, from_plain, is_storable_number, to_plain
from saanphaen.workflows.plans.content.objects.issue_numbers import without_number
from saanphaen.workflows.plans.content.objects.kinds import Body, Indicator, Need
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher
from saanphaen.workflows.plans.content.objects.values import Baseline, Kind, Link, Party, YearValue

BLOCKS: Final = "blocks"
BASELINE_FIELDS: Final = ("baseline", "baseline_year", "baseline_provisional")
FIELDS_BY_KIND: Final[Mapping[Kind, tuple[str, ...]]] = {
    Kind.SECTION: ("name", BLOCKS),
    Kind.NEED: ("name", "place", "urgency", "who_can_act", "source"),
    Kind.TARGET: ("name", "horizon"),
    Kind.ISSUE: ("name", "objectives"),
    Kind.GUIDELINE: ("name",),
    Kind.PROGRAMME: ("name",),
    Kind.INDICATOR: ("name", "unit", "direction", *BASELINE_FIELDS, "source", "owner", "place", "formula"),
}
"""The kinds of object that these forms edit, with their fields other than yearly values and links."""
LINKS_TO: Final = {Kind.NEED: Kind.ISSUE, Kind.ISSUE: Kind.NEED}
MULTILINE_FIELDS: Final = frozenset({"objectives", "formula"})
TICKED: Final = "1"

_YEARLY_FIELD: Final = re.compile(rf"({TARGETS}|{VALUES})\.(19|20|21)[0-9][0-9]")
_LINK_PREFIX: Final = "link."
_URGENCY_RANKS: Final = range(1, 10_000)


def is_field(body: Body, key: str) -> bool:
    """Return whether an object's form has a field with this key."""
    if key.startswith(_LINK_PREFIX):
        return body.kind in LINKS_TO
    return key in FIELDS_BY_KIND.get(body.kind, ()) or (
        isinstance(body, Indicator) and _YEARLY_FIELD.fullmatch(key) is not None
    )


def link_key(link: Link) -> str:
    """Return the key of the checkbox that represents a link."""
    return _LINK_PREFIX + (link.uid or hashlib.sha256(link.typed.encode()).hexdigest()[:16])


def normalize_input(key: str, text: str) -> str:
    """Normalise typed text for display: `๒,๕๐๐` becomes `2,500`, and `-` in a number field becomes empty."""
    if key in MULTILINE_FIELDS:
        return mended(clean_content_text(text)).strip()
    text = tidy(clean_content_text(text))
    if key.startswith(_LINK_PREFIX) or key == "baseline_provisional":
        return TICKED if text else ""
    if key not in {"urgency", *BASELINE_FIELDS} and not _YEARLY_FIELD.fullmatch(key):
        return text
    if is_blank_cell(text):
        return ""
    return (_year_text(parse_year(text)) if key == "baseline_year" else figure_text(_storable_figure(text))) or text


def without_unit(key: str, text: str, unit: str) -> str:
    """Return a figure without the unit of its indicator before or behind it: `15000 ไร่`, `ร้อยละ 5`, `2 แสนไร่`."""
    if not (key == "baseline" or _YEARLY_FIELD.fullmatch(key)):
        return text
    number = parse_indicator_value(clean_content_text(text), unit)
    return figure_text(number) if number is not None and is_storable_number(number) else text


def format_field(body: Body, key: str) -> str:
    """Return the text that a form shows for a field."""
    typed = next((entry.text for entry in body.typed if entry.field == key and key != "source"), None)
    if typed is not None:
        return typed
    if key.startswith(_LINK_PREFIX):
        return TICKED if any(link_key(link) == key for link in body.links) else ""
    if isinstance(body, Indicator) and key in BASELINE_FIELDS:
        texts = ("", "", "")
        if baseline := body.baseline:
            texts = (figure_text(baseline.value), _year_text(baseline.year), TICKED if baseline.provisional else "")
        return texts[BASELINE_FIELDS.index(key)]
    if isinstance(body, Indicator) and _YEARLY_FIELD.fullmatch(key):
        row, value = _find_year_value(body, key)
        return figure_text(value.target if row == TARGETS else value.actual)
    field_value: Any = without_number(body.name) if (body.kind, key) == (Kind.ISSUE, "name") else getattr(body, key)
    if field_value is not None and key == "place":
        return str(field_value.text or thai_area_name(field_value.area or ""))
    return str(field_value.name or field_value.unit or "") if isinstance(field_value, Party) else str(field_value or "")


def apply_field(body: Body, key: str, text: str, load_matcher: Callable[[], OfficeAndAreaMatcher]) -> Body:
    """Return a copy of an object with one field set from normalised text.

    Raises:
        ContentRefused: The field is a choice, and the text is none of its values.
    """
    if key.startswith(_LINK_PREFIX):
        added = (Link(kind=LINKS_TO[body.kind], uid=key.removeprefix(_LINK_PREFIX)),) if text else ()
        return replace(body, links=(*(link for link in body.links if link_key(link) != key), *added))
    if isinstance(body, Indicator) and key in BASELINE_FIELDS:
        return _with_baseline(body, {name: format_field(body, name) for name in BASELINE_FIELDS} | {key: text})
    if isinstance(body, Indicator) and _YEARLY_FIELD.fullmatch(key):
        return _with_figure(body, key, text)
    if isinstance(body, Need) and key == "urgency":
        figure = _storable_figure(text)
        rank = int(figure) if figure is not None and figure == int(figure) and int(figure) in _URGENCY_RANKS else None
        return replace(body, urgency=rank).with_typed_text(key, text if rank is None else "")
    value: object = text
    if text and key == "place":
        value = load_matcher().place_if_certain(text)
    elif text and key == "owner":
        value = Party(name=text, unit=load_matcher().office(text))
    others = {name: field_value for name, field_value in to_plain(body).items() if name != key}
    return from_plain(type(body), {**others, key: to_plain(value)} if text else others)


def figure_text(figure: Decimal | None) -> str:
    """Return a number as a field shows it."""
    return "" if figure is None else format_trimmed(figure)


def _with_baseline(body: Indicator, texts: Mapping[str, str]) -> Indicator:
    value, year, provisional = (texts[name] for name in BASELINE_FIELDS)
    figure = _storable_figure(value)
    if body.citation:
        body = without_source(body, body.citation)
    baseline = None if figure is None else Baseline(value=figure, year=parse_year(year), provisional=bool(provisional))
    body = replace(body, baseline=baseline).with_typed_text("baseline", "" if baseline else value)
    return body.with_typed_text("baseline_year", "" if baseline and baseline.year else year)


def _with_figure(body: Indicator, key: str, text: str) -> Indicator:
    row, value = _find_year_value(body, key)
    figure = _storable_figure(text)
    value = replace(value, target=figure) if row == TARGETS else replace(value, actual=figure)
    updated = () if value.target is None and value.actual is None else (value,)
    values = (*(yearly for yearly in body.values if yearly.year != value.year), *updated)
    return replace(body, values=values).with_typed_text(key, text if figure is None else "")


def _find_year_value(body: Indicator, key: str) -> tuple[str, YearValue]:
    row, _, year = key.partition(".")
    return row, next((yearly for yearly in body.values if yearly.year == int(year)), YearValue(year=int(year)))


def _storable_figure(text: str) -> Decimal | None:
    number = parse_bare_number(text)
    return number if number is not None and is_storable_number(number) else None


def _year_text(year: int | None) -> str:
    return "" if year is None else str(to_buddhist_year(year))
