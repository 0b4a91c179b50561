"""What a list leaves open: asked once for all lines that say the same, and answered where it is asked."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

LEAVE: Final = "leave"
"""The answer that leaves the lines out; they come back with the others."""
NOBODY: Final = "nobody"
"""The answer that leaves a position vacant."""


class Asked(StrEnum):
    """What is asked."""

    OFFICE = "office"  # which office the words mean, or what kind of office is to be made
    ROLE = "role"  # what somebody of the provincial office does for the plan
    PERSON = "person"  # whether it is somebody who is known already
    HOLDER = "holder"  # who holds a position that one person has at a time
    PLANNER = "planner"  # who plans for an office that would have nobody
    SECRETARY = "secretary"  # who the secretary of the provincial committee is
    RETURN = "return"  # whether somebody is there again whose time was ended
    WHOLE = "whole"  # whether the list names everybody in the positions that it speaks of
    REMARK = "remark"  # whether a day in a remark is the last one
    SPELLING = "spelling"  # whether the register or the list writes a name, an address or a job right


@dataclass(frozen=True, slots=True)
class Question:
    """One question.

    Answers: `new:agency` (an office of this kind is made), `same:สำนักงาน…` (another way to write this office),
    `role:province_strategy`, `own` (in the provincial office, without a part in planning), `person:ID` (it is this
    one), `other` (somebody else of that name), `in_turn` (each until the next one comes), `line:12` (this one alone),
    `again`, `keep:…` and `take:…` (the register's way to write it, or the list's),
    `whole` and `part`, `until:2027-09-30` and `no_end`, `nobody`, and `leave`.
    """

    key: str
    asked: Asked
    words: str
    """Of the list, that it is about."""
    lines: Sequence[int]
    """Which lines wait for it, counted from 0."""
    options: Sequence[str]
    answer: str = ""
    """What was answered, else what is taken unless somebody says otherwise; empty: nothing is taken yet."""
    held_by: Sequence[str] = ()
    """Who holds the position that it is about, by id; or who is there and not in the list."""
    last_day: dt.date | None = None
    """Of whoever may be there again."""


def grant(number: int) -> dict[str, str]:
    """Return the answer that gives the person of a line the planning role, whatever the job title says."""
    return {f"duty:{number}": "yes"}
