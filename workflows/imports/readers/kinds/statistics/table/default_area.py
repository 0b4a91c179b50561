"""Gives an area to the values of a file whose tables state none.

The default is the importing unit, but it is a question if the file looks national or mentions another province. A row's
`subject` holds its measure, unit of measurement and area.
"""

from __future__ import annotations

import re
from dataclasses import replace
from math import inf
from typing import Final

from saanphaen.workflows.core.places.province_table import NATION
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.kinds.statistics.context import FileContext
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    Location,
    LocationLevel,
    area_in_title,
    combined_area,
    locate_code,
)
from saanphaen.workflows.imports.readers.kinds.statistics.measures import unit_multiplier
from saanphaen.workflows.imports.readers.kinds.statistics.series import ValueRow
from saanphaen.workflows.imports.readers.sheets import CellRef

UNSTATED_AREA: Final = Location(place="?")
"""The area of values until the whole file has been read, if their table names none."""
_NATIONAL: Final = re.compile(
    r"(?:ทั่ว|ทั้ง)ประเทศ|ราชอาณาจักร|(?<!แห่ง)ประเทศไทย|มวลรวมในประเทศ|\bgdp\b|whole kingdom|nationwide", re.IGNORECASE
)
_NATIONAL_PUBLICATION_HINTS: Final = (
    re.compile(r"^(?:ตาราง(?:ที่)?|table) ?(?:\d+\.\d|$)", re.IGNORECASE),
    re.compile(r"(?:สถิติ|สังคม)แห่งชาติ|ธนาคารแห่งประเทศไทย|สศช|สภาพัฒน|\b(?:nesd[bc]|nso)\b|national stat", re.IGNORECASE),
    re.compile(r"ประมวลผลโดย|compiled by", re.IGNORECASE),
)
"""Hints that a table comes from a national publication: a chapter number, a source and a compiler."""
_PROVINCIAL: Final = re.compile(r"จังหวัด|provinc|\bgpp\b", re.IGNORECASE)
_RESIDENTS: Final = re.compile(
    r"(?:จำนวน)?(?:ประชากร|คน(?:ยาก)?จน|ผู้สูงอายุ|(?:กำลัง)?แรงงาน|ผู้มีงานทำ|นักเรียน|ครัวเรือน|population)", re.IGNORECASE
)
_MAX_PROVINCE_RESIDENTS: Final = 3e6
_PROVINCE_LIMITS: Final = {"บาท": 2e11, "baht": 2e11, "ครัวเรือน": 2e6, "คน": 4e7, "persons": 4e7, "ไร่": 1.3e7}
"""For each unit of measurement, a value so large that few provinces reach it."""


def with_default_area(file: FileContext, rows: list[ValueRow]) -> list[ValueRow]:
    """Give an area to the values without one.

    The default is the importing unit. The user is asked if anything in the file suggests another area.
    """
    unstated = [row for row in rows if lacks_area(row)]
    if not unstated:
        return rows
    code = _area_to_confirm(file, rows, unstated)
    first = unstated[0].figures[0]
    proposal = InterpretationChoice(
        aspect=Aspect.AREA,
        value=code or file.unit,
        origin=ChoiceOrigin.ASSUMED,
        source=CellRef(first.at.sheet, first.at.row, first.column),
    )
    default = file.interpreter.ask(proposal, "area_unstated") if code else file.interpreter.decide(proposal)
    by_sheet = {}
    for sheet in dict.fromkeys(figures[0].at.sheet for _subject, figures in unstated):
        sheet_proposal = replace(proposal, sheet=sheet)
        choice = (
            file.interpreter.decide(sheet_proposal) if sheet_proposal.key in file.interpreter.user_choices else default
        )
        by_sheet[sheet] = file.location(choice.value)
    return [assign_area(row, by_sheet[row.at.sheet]) if lacks_area(row) else row for row in rows]


def _area_to_confirm(file: FileContext, rows: list[ValueRow], unstated: list[ValueRow]) -> str | None:
    """Return the most likely area, or None if there is no reason to doubt the importing unit."""
    row_areas = {subject.location for subject, _ in rows}
    notes = [*file.notes, *{subject.source for subject, _ in unstated if subject.source}]
    note_areas = [location for note in notes if (location := area_in_title(note, file.provinces)) and location.province]
    if others := [*filter(file.is_elsewhere, row_areas)] or [*filter(file.is_elsewhere, note_areas)]:
        return (combined_area(others) or locate_code(NATION)).area
    texts = [*file.notes, *{subject.measure or "" for subject, _ in unstated}]
    is_provincial = any(map(_PROVINCIAL.search, (*texts, *notes, *file.titles)))
    if not note_areas and any(map(_NATIONAL.search, texts)):
        return file.unit if is_provincial else NATION
    if any(_is_too_large(row, len(file.provinces)) for row in unstated):
        return NATION
    hint_count = sum(any(map(hint.search, (*file.titles, *file.notes))) for hint in _NATIONAL_PUBLICATION_HINTS)
    if not hint_count or note_areas or any(map(file.is_in_importing_unit, row_areas)):
        return None
    if any(map(_PROVINCIAL.search, {*texts, *file.titles}.difference(file.notes))):
        return None
    return NATION if hint_count > 1 else file.unit


def lacks_area(row: ValueRow) -> bool:
    """Return whether a row still needs an area.

    A local government needs a province too, because the same names occur all over the country.
    """
    stated = row.subject.location
    return stated == UNSTATED_AREA or (
        stated.level is LocationLevel.LOCAL_GOVERNMENT and not (stated.area or stated.within)
    )


def assign_area(row: ValueRow, default: Location) -> ValueRow:
    """Give a row the default area, or place its local government within that area."""
    stated = row.subject.location
    location = default if stated == UNSTATED_AREA else stated._replace(within=default.area)
    return ValueRow(row.subject._replace(location=location), row.figures)


def _is_too_large(row: ValueRow, province_count: int) -> bool:
    """Return whether a row has a value that is implausibly large for this number of provinces."""
    if _PROVINCIAL.search(row.subject.measure or ""):
        return False
    unit = (row.subject.unit or "").lower()
    limit = next((limit for name, limit in _PROVINCE_LIMITS.items() if unit.endswith(name)), inf)
    if _RESIDENTS.match(row.subject.measure or "") and (not unit or unit.endswith(("คน", "persons"))):
        limit = _MAX_PROVINCE_RESIDENTS
    return any(figure.value and figure.value * unit_multiplier(unit) > limit * province_count for figure in row.figures)
