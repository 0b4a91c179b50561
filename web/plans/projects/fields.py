"""Converts a project and its activities to form fields, and normalises entered text to the same format.

A list field has one entry on each line. An activity's fields are named `<uid>:<field>`. Empty fields are omitted.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Final

from saanphaen.web.core.text.plan_content import SCHEMES
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.core.typed_values.years import parse_year
from saanphaen.workflows.imports.readers.kinds.projects.headings import BRIEF_FIELDS
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell
from saanphaen.workflows.plans.content.editing.form_fields import TICKED
from saanphaen.workflows.plans.content.imports.lines import MONEY, TOTAL
from saanphaen.workflows.plans.content.imports.project_money import EXPENSE, SOURCE
from saanphaen.workflows.plans.content.objects.codec import clean_content_text
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import YEARS, Code, Kind, Link, Part, Party, Place, Stage
from saanphaen.workflows.plans.content.projects.coordinates import format_coordinates, read_point

# The long text fields of a project's brief, such as its reason and objectives.
LONG_TEXT_FIELDS: Final = BRIEF_FIELDS
PERIOD: Final = ("first_year", "last_year")
# The kinds of plan objects that a project can support.
LINK_KINDS: Final = (Kind.GUIDELINE, Kind.INDICATOR, Kind.ISSUE, Kind.PROGRAMME)
PARTIES: Final = {"unit": Part.LEADS, "partners": Part.TAKES_PART}
# A project's identifiers in other systems, one field for each scheme.
CODES: Final = {f"code.{scheme}": scheme for scheme in SCHEMES}
PLACE = "place"
SET = "set"
SERVED_PROVINCE_PREFIX: Final = "province."
"""The prefix of a province's checkbox, which is ticked if a cluster's project serves that province."""
FUNDING_FIELDS: Final = (SOURCE, EXPENSE)
"""The fields that are entered once and apply to all amounts that an activity requests."""
EXPENSES: Final = ("งบดำเนินงาน", "งบลงทุน", "งบเงินอุดหนุน", "งบรายจ่ายอื่น", "งบบุคลากร")
"""The expense categories of the national budget. Users may also enter another."""
UNMATCHED_LINK_PREFIX: Final = "?"
"""The prefix of a link's name if the link has no target yet."""

_ENTRY_SEPARATOR: Final = " @ "
_COMMON_FIELDS: Final = ("name", PLACE, *PARTIES)
_PROJECT_FIELDS: Final = frozenset({*_COMMON_FIELDS, *LONG_TEXT_FIELDS, *PERIOD, *LINK_KINDS, *CODES, SET, TOTAL})
_ACTIVITY_FIELD_PATTERN: Final = re.compile(
    rf"[\w-]{{1,64}}:(?:{'|'.join(_COMMON_FIELDS + FUNDING_FIELDS)}|{MONEY}\.(?P<year>[0-9]{{4}}))"
)


def project_form_fields(content: Content, project: Item[Project], *, blank: str = "") -> dict[str, str]:
    """Return the text of all fields of a project.

    Imported amounts that could not be parsed go to the first activity, or to the UID `blank` if there is none.
    """
    body = project.body
    fields = {name: getattr(body, name) for name in LONG_TEXT_FIELDS} | _common_fields(body)
    fields |= {name: str(to_buddhist_year(year)) for name in PERIOD if (year := getattr(body, name))}
    fields |= {
        str(kind): _join_unique_lines(format_link_entry(link) for link in body.links if link.kind is kind)
        for kind in LINK_KINDS
    }
    fields |= {
        name: _join_unique_lines(format_code_entry(code) for code in body.codes if code.scheme == scheme)
        for name, scheme in CODES.items()
    }
    fields |= {SERVED_PROVINCE_PREFIX + code: TICKED for code in body.provinces}
    fields |= {SET: project.parent or "", TOTAL: format_baht(body.stated_total)}
    activities = content.parts(project.uid, Activity)
    for activity in activities:
        fields |= {f"{activity.uid}:{name}": text for name, text in _activity_fields(activity.body).items()}
    first_activity_uid = activities[0].uid if activities else blank
    for unparsed in body.typed:
        field_name = unparsed.field if unparsed.field in _PROJECT_FIELDS else f"{first_activity_uid}:{unparsed.field}"
        fields[field_name] = unparsed.text
    return {
        name: normalise_field_text(name, text.split("\n")) for name, text in fields.items() if text and is_field(name)
    }


def is_field(name: str) -> bool:
    """Return whether a project or an activity has a field of this name."""
    if name.startswith(SERVED_PROVINCE_PREFIX):
        return name.removeprefix(SERVED_PROVINCE_PREFIX) in provinces()
    match = _ACTIVITY_FIELD_PATTERN.fullmatch(name)
    return name in _PROJECT_FIELDS or (match is not None and (not match["year"] or int(match["year"]) in YEARS))


def normalise_field_text(name: str, entries: Iterable[str]) -> str:
    """Return entered text in its standard form, with money in baht and years in the Buddhist Era."""
    field = name.rpartition(":")[2]
    texts = [entry and clean_content_text(entry) for entry in entries]
    if field in LONG_TEXT_FIELDS or not any(texts):
        return "\n".join(texts).strip()
    texts = [" ".join(text.split()) for text in texts]
    if field == TOTAL or field.startswith(MONEY):
        amounts = ["" if is_blank_cell(text) else format_baht(parse_baht(text)) or text for text in texts]
        return "\n".join(amount or "0" for amount in amounts) if any(amounts) else ""
    if field in PERIOD:
        return _join_unique_lines(str(to_buddhist_year(year)) if (year := parse_year(text)) else text for text in texts)
    if field in CODES:
        return _join_unique_lines(
            format_code_entry(parse_code_entry(CODES[field], text)) if is_valid_code_entry(text) else text
            for text in texts
        )
    if field == PLACE:
        return _join_unique_lines(format_place_entry(parse_place_entry(text)) for text in texts if text)
    return " ".join(filter(None, texts)) if field in ("name", *FUNDING_FIELDS) else _join_unique_lines(texts)


def format_link_entry(link: Link) -> str:
    """Return the form entry of a link: its target's UID, or its name with a prefix if it has no target."""
    return link.uid or UNMATCHED_LINK_PREFIX + " ".join(link.typed.split())


def format_office_entry(party: Party) -> str:
    """Return the form entry of an office."""
    return " ".join((party.name or party.unit or "").split())


def format_place_entry(place: Place) -> str:
    """Return the form entry of a place: its name followed by its coordinates."""
    name = " ".join((place.text or thai_area_name(place.area or "")).split())
    return join_entry(name, format_coordinates(place)).strip()


def format_code_entry(code: Code) -> str:
    """Return the form entry of a code: its value followed by its date."""
    day = code.since
    return join_entry(code.value, f"{day.day}/{day.month}/{to_buddhist_year(day.year)}" if day else "")


def parse_code_entry(scheme: str, line: str) -> Code:
    """Parse the entry of a code. A date that cannot be parsed is omitted."""
    value, day = split_entry(line)
    return Code(scheme=scheme, value=canonical(value), since=read_date(day))


def is_valid_code_entry(line: str) -> bool:
    """Return whether a code's entry has either no date, or both a code and a valid date."""
    value, day = split_entry(line)
    return not day or bool(value and read_date(day))


def join_entry(first: str, second: str) -> str:
    """Return the entry of a place or a code from its two inputs."""
    return f"{first}{_ENTRY_SEPARATOR}{second}" if second.strip() else first


def split_entry(line: str) -> tuple[str, str]:
    """Split an entry into a place's name and coordinates, or into a code and its date."""
    name, _at, point = f" {line}".partition(_ENTRY_SEPARATOR)
    return name.strip(), point


def parse_place_entry(line: str) -> Place:
    """Parse the entry of a place, without resolving its area. Invalid coordinates stay in the text."""
    name, point = split_entry(line)
    coordinates = read_point(point)
    return Place(text=name, latitude=coordinates[0], longitude=coordinates[1]) if coordinates else Place(text=line)


def _common_fields(body: Project | Activity) -> dict[str, str]:
    """Return the fields that both projects and activities have."""
    parties = {
        name: _join_unique_lines(format_office_entry(party) for party in body.parties if party.part is part)
        for name, part in PARTIES.items()
    }
    return {"name": body.name, PLACE: _join_unique_lines(map(format_place_entry, body.places)), **parties}


def _activity_fields(body: Activity) -> Mapping[str, str]:
    requested = [amount for amount in body.money if amount.stage is Stage.ASKED]
    money: dict[str, str] = {}
    for year in dict.fromkeys(amount.year for amount in requested):
        money[f"{MONEY}.{year}"] = "\n".join(format_baht(amount.satang) for amount in requested if amount.year == year)
    funding: dict[str, str] = {}
    for name in FUNDING_FIELDS:
        texts = (getattr(amount, name) for amount in requested)
        funding[name] = " · ".join(dict.fromkeys(filter(None, texts)))
    return _common_fields(body) | money | funding | {unparsed.field: unparsed.text for unparsed in body.typed}


def _join_unique_lines(entries: Iterable[str]) -> str:
    return "\n".join(dict.fromkeys(filter(None, entries)))
