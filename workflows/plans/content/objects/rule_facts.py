"""The facts that a proposer declares about a project, for the decision tables of an action plan."""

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
    handouts: bool = False
    routine_equipment: bool = False
    own_premises: bool = False
    travel_abroad: bool = False
    priority_purpose: bool = False
    continues: bool = False


FLAGS: Final = ("handouts", "routine_equipment", "own_premises", "travel_abroad", "priority_purpose", "continues")
