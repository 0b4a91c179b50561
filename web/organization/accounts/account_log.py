"""What is done with the accounts of others, on a page or by a command, stays on record for auditors."""

from __future__ import annotations

import datetime as dt
import os
import pwd
from collections.abc import Collection
from contextlib import suppress
from enum import StrEnum
from typing import Final

from sqlalchemy import Select, select

from engine import SYSTEM, UnitOfWork
from web.organization.accounts.models import Account, AccountAct, OneTimeLink
from workflows.notifications.kinds import WayIn
from workflows.organization.approvals.change_queries import approver_of

LONGEST_REASON: Final = 1_000


class Deed(StrEnum):
    """What is kept beside the ways in, of which owners are told, too."""

    MADE = "made"  # with a password that somebody else knows
    ADMINISTRATOR = "administrator"  # by the operator, past the second person
    INVITED = "invited"  # by mail
    INVITED_BY_SLIP = "invited_by_slip"  # whoever made it has seen the link
    SIGNED_OUT = "signed_out"
    LINK_SENT = "link_sent"  # by mail, to the address in the register
    SLIP_USED = "slip_used"  # under the names of those who made the slip: nobody knows who has typed its code
    INVITATION_USED = "invitation_used"  # the same of a slip with a first invitation
    READDRESSED = "readdressed"  # before anybody has used the account: its invitation goes elsewhere
    READDRESSED_USED = "readdressed_used"  # under the names of those who changed the address


USE_OF: Final[dict[str, Deed]] = {WayIn.SLIP: Deed.SLIP_USED, Deed.INVITED_BY_SLIP: Deed.INVITATION_USED}
FIRST_WAYS: Final = (Deed.INVITATION_USED, Deed.MADE, Deed.READDRESSED, Deed.READDRESSED_USED)
"""The ways into an account that nobody had used."""
_OPENING: Final = (*FIRST_WAYS, Deed.SLIP_USED, WayIn.PASSWORD, WayIn.ADDRESS, WayIn.SECOND_STEP, WayIn.OFFICE_ACCOUNT)


def keep_acts(uow: UnitOfWork, persons: Collection[str], what: WayIn | Deed, *, by: str, reason: str = "") -> None:
    """Keep who has done what with the accounts of people, and who approved it."""
    approver = approver_of(uow.session) or uow.actor.id
    operator = operator_name() if by == SYSTEM.id else ""
    uow.session.add_all(
        AccountAct(
            person_id=one, kind=what, actor=by, approved_by=approver, operator=operator, reason=reason, at=uow.now
        )
        for one in sorted(set(persons))
    )


def keep_use(uow: UnitOfWork, account: Account, link_id: int) -> None:
    """Keep that a link was used, where it stood on a slip or went to a changed address: its own row goes in time."""
    made_at = select(OneTimeLink.created_at).where(OneTimeLink.id == link_id).scalar_subquery()
    last = select(AccountAct).where(AccountAct.person_id == account.person_id).order_by(AccountAct.id.desc()).limit(1)
    sent = AccountAct.kind.in_([*USE_OF, Deed.INVITED, Deed.LINK_SENT])
    made = uow.session.scalar(last.where(AccountAct.at == made_at, sent))
    if made is not None and made.kind in USE_OF:
        _keep_sequel(uow, made, USE_OF[made.kind])
        return
    before = uow.session.scalar(last.where(AccountAct.kind.in_([*FIRST_WAYS, Deed.SLIP_USED, WayIn.ADDRESS])))
    if before is not None and before.kind == Deed.READDRESSED:
        _keep_sequel(uow, before, Deed.READDRESSED_USED)


def _keep_sequel(uow: UnitOfWork, act: AccountAct, what: Deed) -> None:
    by = {"actor": act.actor, "approved_by": act.approved_by, "operator": act.operator}
    uow.session.add(AccountAct(person_id=act.person_id, kind=what, reason="", at=uow.now, **by))


def opened_by_others() -> Select[str, str, str, str, dt.datetime]:
    """Return the question for the acts by which somebody else than its owner could have got into an account."""
    acts = select(AccountAct.person_id, AccountAct.kind, AccountAct.actor, AccountAct.approved_by, AccountAct.at)
    by_another = (AccountAct.actor != AccountAct.person_id) | (AccountAct.approved_by != AccountAct.person_id)
    return acts.where(AccountAct.kind.in_(_OPENING), by_another)


def operator_name() -> str:
    """Return who has signed in to the machine, also behind sudo; else the account under which the command runs."""
    with suppress(OSError):
        return os.getlogin()
    with suppress(KeyError):
        return pwd.getpwuid(os.getuid()).pw_name
    return f"uid {os.getuid()}"
