"""What is done with the accounts of others, on a page or by a command, stays on record for auditors."""

from __future__ import annotations

import os
import pwd
from collections.abc import Collection
from contextlib import suppress
from enum import StrEnum
from typing import Final

from engine import SYSTEM, UnitOfWork
from web.accounts.models import AccountAct
from workflows.notifications.kinds import WayIn

LONGEST_REASON: Final = 1_000


class Deed(StrEnum):
    """What is kept beside the ways in, of which owners are told, too."""

    MADE = "made"  # with a password that somebody else knows
    ADMINISTRATOR = "administrator"  # by the operator, past the second person
    INVITED = "invited"  # by mail
    INVITED_BY_SLIP = "invited_by_slip"  # whoever made it has seen the link
    SIGNED_OUT = "signed_out"
    LINK_SENT = "link_sent"  # by mail, to the address in the register


def keep_acts(uow: UnitOfWork, persons: Collection[str], what: WayIn | Deed, *, by: str, reason: str = "") -> None:
    """Keep who has done what with the accounts of people; the actor has approved it, or is that one."""
    operator = operator_name() if by == SYSTEM.id else ""
    uow.session.add_all(
        AccountAct(
            person_id=one, kind=what, actor=by, approved_by=uow.actor.id, operator=operator, reason=reason, at=uow.now
        )
        for one in sorted(set(persons))
    )


def operator_name() -> str:
    """Return who has signed in to the machine, also behind sudo; else the account under which the command runs."""
    with suppress(OSError):
        return os.getlogin()
    with suppress(KeyError):
        return pwd.getpwuid(os.getuid()).pw_name
    return f"uid {os.getuid()}"
