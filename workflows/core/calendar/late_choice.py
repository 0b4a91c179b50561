"""What a diagram says should happen if a task is late.

A task names a role with `saanphaen:ifLate="tell:governor"` or `"pass:deputy_governor"`. A request lapses by a timer.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from typing_extensions import override

IF_LATE: Final = "saanphaen:ifLate"


class LateAction(StrEnum):
    """The ways to deal with a late task."""

    POLICY = ""  # The escalation policy decides.
    TELL = "tell"
    PASS = "pass"  # noqa: S105 (no password)
    LAPSE = "lapse"


ACTIONS_WITH_ROLE: Final = frozenset({LateAction.TELL, LateAction.PASS})


@dataclass(frozen=True, slots=True)
class LateChoice:
    """An action, and the role that is told or gets the task."""

    action: LateAction = LateAction.POLICY
    role: str = ""

    @override
    def __str__(self) -> str:
        return f"{self.action}:{self.role}" if self.role else str(self.action)


FOLLOW_POLICY: Final = LateChoice()
LAPSE: Final = LateChoice(LateAction.LAPSE)


def read_late_choice(text: str) -> LateChoice:
    """Read the value of `IF_LATE`. With any text that names no action and role, the escalation policy decides."""
    action, _colon, role = text.strip().partition(":")
    return LateChoice(LateAction(action), role) if action in ACTIONS_WITH_ROLE and role else FOLLOW_POLICY
