"""The record of one project that was read from a list."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from saanphaen.workflows.imports.readers.findings import RowLocation


@dataclass(frozen=True, slots=True, kw_only=True)
class ActivityLine:
    """An activity of a project. Its fields mean the same as those of the project."""

    at: RowLocation
    name: str
    place: str | None
    money: Mapping[int, int | None]
    total: int | None
    unit: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class ProjectLine:
    """One project from a list. Its texts are as typed, joined into one line."""

    at: RowLocation
    # the group of related projects to which it belongs
    set: str | None
    name: str
    """Empty if the list gives no name, which a finding reports."""
    programme: str | None
    issue: str | None
    indicator: str | None
    unit: str | None
    """The office that carries out the project."""
    place: str | None
    # the code of the province, district or subdistrict
    area: str | None
    money: Mapping[int, int | None]
    """Satang by fiscal year of the common era; None where nothing is written."""
    total: int | None
    """The total as the list states it."""
    # the source of funding
    source: str | None
    more: Mapping[str, str] = field(default_factory=dict)
    """The guideline, the coordinates and the texts of the brief, where the list has them."""
    activities: Sequence[ActivityLine] = field(default=(), compare=False)
    """The entries of its column of activities, as they are written."""
    parts: Sequence[ActivityLine] = field(default=(), compare=False)
    """The activities that divide its budget, from that column or from rows such as 1.1.

    A part has a place or an office only if the parts differ in it.
    """

    @property
    def satang(self) -> int:
        """The sum of the yearly amounts, or else the stated total."""
        return sum(filter(None, self.money.values())) or self.total or 0
