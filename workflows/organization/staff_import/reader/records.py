"""What a list says of one person in one position."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass, field

from workflows.imports.readers.findings import Place


@dataclass(frozen=True, slots=True, kw_only=True)
class StaffLine:
    """One person in one position."""

    at: Place
    title: str | None
    """In full: นาย, นางสาว, ว่าที่ร้อยตรี, ดร.; None where the list gives none."""
    name: str
    """First and last name, without the title; empty where the list has none (then a finding says so)."""
    position: str | None
    unit: str | None
    email: str | None
    """In small letters."""
    start: dt.date | None
    end: dt.date | None
    """The last day; None: still there."""
    cells: Mapping[str, str]
    """The line as typed, by heading, for giving it back; without hidden columns and numbers of persons."""
    told: Mapping[str, str] = field(default_factory=dict)
    """`from` and `to` as precisely as the list tells them: 2023-10 where it gives no day."""
