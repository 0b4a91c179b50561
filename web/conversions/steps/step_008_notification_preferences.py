"""Stores the notification choices that people made before two settings of their own existed."""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Preference
from saanphaen.workflows.notifications.preferences import NewTaskTiming

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _people_with_preferences(read: UnitOfWork) -> Iterable[str]:
    return read.session.scalars(select(Preference.person_id))


def _complete_preferences(uow: UnitOfWork, person_id: str, _installation: Installation) -> None:
    """Let `not_migrated` use the channels of `proposal_decided`, and new tasks the timing of other messages."""
    row = uow.session.get_one(Preference, person_id)
    choices = json.loads(row.choices)
    if MessageKind.PROPOSAL_DECIDED in choices and MessageKind.NOT_MIGRATED not in choices:
        choices[str(MessageKind.NOT_MIGRATED)] = choices[MessageKind.PROPOSAL_DECIDED]
        row.choices = json.dumps(choices, sort_keys=True)
    if not row.new_tasks:
        row.new_tasks = str(NewTaskTiming.MORNING if row.digest else NewTaskTiming.AT_ONCE)


CONVERSION: Final = Conversion("Completing the notification settings", _people_with_preferences, _complete_preferences)
