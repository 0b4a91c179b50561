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
    MOVE = "move"  # whether a person's new position replaces their registered one
    START = "start"  # whether the register's or the list's first day is right, if the list's conflicts with something
    HOLDER = "holder"  # who holds a position that allows only one holder
    PLANNER = "planner"  # who plans for an office that would have nobody
    SECRETARY = "secretary"  # who the secretary of the provincial committee is
    RETURN = "return"  # whether a person whose appointment was ended has returned
    WHOLE = "whole"  # whether the list names all holders of the positions that it covers
    REMARK = "remark"  # whether a date in a remark is the person's last day
    SPELLING = "spelling"  # whether the register or the list has the right name, email address or job title


DIFFERENCES: Final = frozenset({QuestionKind.SPELLING, QuestionKind.MOVE, QuestionKind.START})
"""The questions about a value in which the list and the register differ. Their answers are always shown."""


class StartConflict(StrEnum):
    """What conflicts with the first day that a list gives for a registered appointment."""

    CORRECTED = "corrected"  # Somebody has corrected the start in the register.
    WORKED = "worked"  # The person has signed or done other work in the position before the listed day.
    HANDOVER = "handover"  # The predecessor's last day would move with it.
    TAKEN = "taken"  # It would cover the whole of another appointment, so it cannot apply.
    EARLIER_POSITION = "earlier_position"  # The person held another position on the listed day.


@dataclass(frozen=True, slots=True)
class StaffImportQuestion:
    """A question to the user who imports a staff list.

    An office question is answered with `new:agency` (create an office of this kind), `same:สำนักงาน…` (another spelling
    of this office) or `rename:TH-55-A1` (this office, which gets the list's name). A role question is answered with
    `role:province_strategy`, or `own` (in the provincial office, without planning duties).

    A person is identified with `person:ID`, or `other` (somebody else). Holders are chosen with `in_turn` (each until
    the next one starts), `line:12` (only this person) or `nobody`. A new position is held `instead:<position>` of
    another, or the person holds `both`.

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
    paired_with: str = ""
    """The id of the registered person, or the code of the office, that the lines may be another version of."""
    conflict: StartConflict | None = None
    conflict_day: dt.date | None = None
    """The day of the work that conflicts with a listed start."""


def grant_role_answer(number: int) -> dict[str, str]:
    """Return the answer that gives the person of a line the planning role, whatever the job title says.

    It belongs to no question: the user selects the person in the preview or with `--planner`. The role is that of the
    position matched to the line, or `province_strategy` while the line's role question is unanswered.
    """
    return {f"duty:{number}": "yes"}


def secretary_only_answer(number: int) -> dict[str, str]:
    """Return the answer that imports the person of a line as the committee's secretary, with no other role."""
    return {f"duty:{number}": "secretary"}
