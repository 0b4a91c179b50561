"""What a list says of one project."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from workflows.imports.readers.findings import Place


@dataclass(frozen=True, slots=True, kw_only=True)
class ProjectLine:
    """One project; texts are as typed, in one line."""

    at: Place
    set: str | None
    name: str
    """Empty where the list has none (then a finding says so)."""
    programme: str | None
    issue: str | None
    indicator: str | None
    unit: str | None
    """Who carries it out."""
    place: str | None
    area: str | None
    money: Mapping[int, int | None]
    """Satang by fiscal year of the common era; None where nothing is written."""
    total: int | None
    """As written."""
    source: str | None
    more: Mapping[str, str] = field(default_factory=dict)
    """Its guideline, coordinates and the texts of its brief, where the list has them."""

    @property
    def satang(self) -> int:
        """The sum of its years, or else its written total."""
        return sum(filter(None, self.money.values())) or self.total or 0
