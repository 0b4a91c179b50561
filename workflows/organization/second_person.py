"""The rule of the second person: which acts nobody does without another's approval."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from engine import Actor, NotAuthorized
from workflows.organization.last_administrator import administrators, take_turns
from workflows.organization.models import SecondPersonRule

FOR_TWO: Final = {
    "repair": True,  # tokens are moved, skipped, repeated or dropped
    "set_variables": True,
    "retry_incident": False,  # it does nothing but what the plan does anyway
    "cancel": True,
    "appoint": True,  # administrators, and anybody to a position outside one's own office
    "dismiss": True,  # the end of such a position or order; closing the account of another administrator
    "account_access": True,  # a way into an account that is in use: a slip, another address, no second step
    "acting_order": True,  # by somebody who is neither its holder nor their superior
    "reminders": True,  # taken out of a ladder
    "days_off": True,  # of more than one province
    "texts": True,  # of messages
    "enclosures": True,  # which files a step asks for
    "substitutes": True,  # who may act for whom
}
"""The table of acts for which a second person can be asked, each with whether the product asks one by itself.

The first four are those of the engine, as the policy is asked about them.
"""

ALWAYS: Final = frozenset({"leave_out"})
"""What no rule leaves to one person: a plan goes on without the decision of a body."""

_BY_ITSELF: Final = frozenset(act for act, asks in FOR_TWO.items() if asks)


class SecondPersonNeeded(NotAuthorized):
    """Expected another person to approve this first, as the rule of this installation says."""

    code = "second_person_needed"


def acts_for_two(session: Session, *, by: str | None = None) -> frozenset[str]:
    """Return the acts for which a second person is asked, of everybody or of one.

    Nobody frees themselves: who has taken an act out is asked on, until another person has saved the rule. Where the
    register knows no administrator who can sign in, the host decides: then only what a rule says counts.
    """
    saved = select(SecondPersonRule).order_by(SecondPersonRule.id)
    if by is None:
        newest = rules(session, limit=1)
        return _of(newest[0], session) if newest else _by_itself(session)
    latest = session.scalar(select(func.max(SecondPersonRule.id)).where(SecondPersonRule.saved_by != by))
    since = session.scalars(saved.where(SecondPersonRule.id >= (latest or 0))).all()
    found = frozenset(act for rule in since for act in _of(rule, session))
    return found if latest is not None else found | _by_itself(session)


def lowered(session: Session) -> frozenset[str]:
    """Return the acts for which the product would ask a second person and this installation does not."""
    return _BY_ITSELF - acts_for_two(session) if administrators(session, session.info.get("now")) else frozenset()


def rules(session: Session, *, limit: int) -> Sequence[SecondPersonRule]:
    """Return the rule as it was saved, the newest first."""
    return session.scalars(select(SecondPersonRule).order_by(SecondPersonRule.id.desc()).limit(limit)).all()


def save_rule(session: Session, acts: Collection[str], *, reason: str, actor: Actor, now: dt.datetime) -> bool:
    """Say for which acts a second person is asked from now on; False when it is so already, for everybody."""
    take_turns(session)
    wanted = frozenset(acts) & frozenset(FOR_TWO)
    newest = next(iter(rules(session, limit=1)), None)
    confirms = (
        newest is not None and newest.saved_by != actor.id and acts_for_two(session, by=newest.saved_by) != wanted
    )
    if wanted == acts_for_two(session) and not confirms:
        return False
    row = SecondPersonRule(
        acts=" ".join(act for act in FOR_TWO if act in wanted),
        known=" ".join(FOR_TWO),
        saved_at=now,
        saved_by=actor.id,
        capacity=actor.capacity,
        reason=reason,
    )
    session.add(row)
    session.flush()
    return True


def _of(rule: SecondPersonRule, session: Session) -> frozenset[str]:
    return frozenset(rule.acts.split()) | (_by_itself(session) - frozenset(rule.known.split()))


def _by_itself(session: Session) -> frozenset[str]:
    return _BY_ITSELF if administrators(session, session.info.get("now")) else frozenset()
