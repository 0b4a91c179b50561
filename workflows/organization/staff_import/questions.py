"""The questions that a staff import asks. Each is asked once for all lines with the same text."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

SKIP_LINES: Final = "leave"
"""The answer that skips the lines. They are returned with the other rejected lines."""
LEAVE_VACANT: Final = "nobody"
"""The answer that leaves a position vacant."""


class QuestionKind(StrEnum):
    """The topic of a question."""

    UNIT = "unit"  # to which province, cluster or national body an office in a list of the whole country belongs
    OFFICE = "office"  # which office a name means, or what kind of office to create
    ROLE = "role"  # which planning role a member of the provincial office has
    PERSON = "person"  # whether the person is already in the register
    HOLDER = "holder"  # who holds a position that allows only one holder
    PLANNER = "planner"  # who plans for an office that would have nobody
    SECRETARY = "secretary"  # who the secretary of the provincial committee is
    RETURN = "return"  # whether a person whose appointment was ended has returned
    WHOLE = "whole"  # whether the list names all holders of the positions that it covers
    REMARK = "remark"  # whether a date in a remark is the person's last day
    SPELLING = "spelling"  # whether the register or the list has the right name, email address or job title


@dataclass(frozen=True, slots=True)
class StaffImportQuestion:
    """A question to the user who imports a staff list.

    An office question is answered with `new:agency` (create an office of this kind) or `same:สำนักงาน…` (another
    spelling of this office). A role question is answered with `role:province_strategy`, or `own` (in the provincial
    office, without planning duties).

    A person is identified with `person:ID`, or `other` (a namesake). Holders are chosen with `in_turn` (each until the
    next one starts), `line:12` (only this person) or `nobody`.

    The other answers are `again` (the person has returned), `keep:…` or `take:…` (the register's or the list's value),
    `whole` or `part`, `until:2027-09-30` or `no_end`, and `leave` (skip the lines).
    """

    key: str
    asked: QuestionKind
    words: str
    """The text or position that the question is about."""
    lines: Sequence[int]
    """The zero-based numbers of the lines that wait for the answer."""
    options: Sequence[str]
    answer: str = ""
    """The user's answer, or else the default. While it is empty, the lines that wait for it are not imported."""
    held_by: Sequence[str] = ()
    """The ids of the position's holders, or of the holders who are missing from the list."""
    last_day: dt.date | None = None
    """The recorded last day of a person who may have returned."""
    unchecked_emails: Sequence[str] = ()
    """The addresses of the suggested people whom a unit invited without an administrator."""


def grant_role_answer(number: int) -> dict[str, str]:
    """Return the answer that gives the person of a line the planning role, whatever the job title says.

    It belongs to no question: the user selects the person in the preview or with `--planner`. The role is that of the
    position matched to the line, or `province_strategy` while the line's role question is unanswered.
    """
    return {f"duty:{number}": "yes"}


def secretary_only_answer(number: int) -> dict[str, str]:
    """Return the answer that imports the person of a line as the committee's secretary, with no other role."""
    return {f"duty:{number}": "secretary"}
