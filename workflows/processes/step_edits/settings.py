"""The settings of a step, as the step dialog asks for them. They are stored only in the diagram."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.calendar.late_choice import FOLLOW_POLICY, LateChoice
from saanphaen.workflows.core.files.xml_characters import INVALID_IN_XML
from saanphaen.workflows.processes.step_conditions import Condition
from saanphaen.workflows.processes.step_edits.edit import StepEditRefused

MAX_NAME: Final = 255
MAX_DAYS: Final = 999
MAX_ROLES: Final = 10
MAX_NOTICE: Final = 2000
MAX_CONDITIONS: Final = 10
MAX_UNIT_DUES: Final = 20
DEFAULT_DUE: Final = "working-days:5"
KEEP_DUE: Final = "keep"
"""As `due`, this stands for the due date that the step already calculates."""


@dataclass(frozen=True, slots=True)
class UnitDue:
    """The due date of a step in some provinces or clusters."""

    units: tuple[str, ...]
    due: str


@dataclass(frozen=True, slots=True)
class NewStep:
    """The settings of a task, an approval or a notify step."""

    name: str
    role: str = ""  # Empty to use the selected step's role.
    due: str = DEFAULT_DUE  # a period such as `months:6`, `cycle:STEP`, `KEEP_DUE`, or empty for none
    approval: bool = False
    return_to: str = ""  # the ID of a task, `CORRECTION`, or empty for the recommended task
    other_roles: tuple[str, ...] = ()
    everyone: bool = False  # Whether each role gets its own task. A role that is listed twice needs two people.
    allow_requester: bool = False
    only_if: tuple[Condition, ...] = ()  # All of them must hold.
    unit_dues: tuple[UnitDue, ...] = ()
    notice: str | None = None  # The text of a notify step, which has only a name, roles and conditions besides.
    if_late: LateChoice = FOLLOW_POLICY  # It counts only if the step can be late.

    @property
    def can_be_late(self) -> bool:
        """Whether the step is a task that has a due date, at least in some units."""
        return self.notice is None and any((self.due, *(unit_due.due for unit_due in self.unit_dues)))

    @property
    def roles(self) -> tuple[str, ...]:
        """All roles of the step."""
        return (self.role, *self.other_roles)


def is_printable(text: str, longest: int) -> bool:
    """Return whether a text has 1 to `longest` characters, all of which a diagram can hold."""
    return 0 < len(text) <= longest and "\r" not in text and not INVALID_IN_XML.search(text)


def checked_name(name: str) -> str:
    """Return a step's name on one line, or raise `StepEditRefused`."""
    name = " ".join(name.split())
    if not is_printable(name, MAX_NAME):
        raise StepEditRefused(f"Expected a name of 1 to {MAX_NAME} printable characters.", field="name")
    return name


def checked_notice(notice: str) -> str:
    """Return the text of a notify step with plain line breaks, or raise `StepEditRefused`."""
    notice = "\n".join(notice.strip().splitlines())
    if not is_printable(notice, MAX_NOTICE):
        raise StepEditRefused(f"Expected a text of 1 to {MAX_NOTICE} printable characters.", field="notice")
    return notice
