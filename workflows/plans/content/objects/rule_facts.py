"""The facts that a proposer declares about a project in an annual action plan.

Decision tables use them to determine whether the project is eligible and which evidence it needs.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import Final


class Works(StrEnum):
    """The kind of work that most of a project's money pays for."""

    CONSTRUCTION = "construction"
    EQUIPMENT = "equipment"
    TRAINING = "training"
    STUDY = "study"
    OTHER = "other"


@dataclass(frozen=True, slots=True, kw_only=True)
class Facts:
    """The answers about one project. They count as unanswered until `works` is chosen."""

    works: Works | None = None
    # buys goods to give away
    handouts: bool = False
    # buys equipment for routine work
    routine_equipment: bool = False
    # builds or repairs an office's own buildings
    own_premises: bool = False
    travel_abroad: bool = False
    # serves livelihoods, security or another priority
    priority_purpose: bool = False
    # continues from the previous year
    continues: bool = False


FLAGS: Final = ("handouts", "routine_equipment", "own_premises", "travel_abroad", "priority_purpose", "continues")
