"""The interface through which plans look up the agencies, local governments and partners to consult."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Protocol

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.states import Sector


@dataclass(frozen=True, slots=True)
class Party:
    """An organisation with an inbox that is asked for data or invited to a consultation."""

    unit: str
    role: str
    name: str
    sector: Sector

    def row(self) -> dict[str, str]:
        """Return the party as a dictionary for use in process variables."""
        return {"unit": self.unit, "role": self.role, "name": self.name, "sector": self.sector}


class Parties(Protocol):
    """Looks up the parties of a province or cluster at a given time."""

    def owing_data(self, session: Session, unit: str, at: dt.datetime) -> Sequence[Party]:
        """Return the agencies and local governments that send data to the plan of a province."""
        ...

    def of_consultation(self, session: Session, unit: str, at: dt.datetime) -> Sequence[Party]:
        """Return all who must be invited to the consultative meeting of a province or cluster."""
        ...
