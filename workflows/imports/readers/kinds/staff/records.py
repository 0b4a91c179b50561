"""The record that the staff reader produces for each person and position."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field

from saanphaen.workflows.imports.readers.findings import RowLocation


@dataclass(frozen=True, slots=True, kw_only=True)
class StaffLine:
    """One person in one position."""

    at: RowLocation
    title: str | None
    """The personal title in full, such as นาย, นางสาว, ว่าที่ร้อยตรี or ดร. None if the list gives none."""
    name: str
    """The first and last name, without the title. If the list has none, it is empty and a finding says so."""
    position: str | None
    unit: str | None
    email: str | None
    """The email address in lower case."""
    start: dt.date | None
    end: dt.date | None
    """The last day, or None if the person is still in the position."""
    cells: Mapping[str, str]
    """The cells as typed, by heading, for returning a rejected row. Hidden columns and personal numbers are omitted."""
    area: str = ""
    """In a list of the whole country, the province or cluster that the line's column or heading gives, as typed."""
    told: Mapping[str, str] = field(default_factory=dict)
    """The `from` and `to` dates with the precision that the list gives, such as 2023-10 without a day."""
