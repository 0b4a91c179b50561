"""The rule of the second person: which acts nobody does without another's approval."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from enum import IntEnum
from typing import TYPE_CHECKING, Final
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, select
from sqlalchemy.orm import Session

from engine import SYSTEM, Actor, NotAuthorized
from workflows.core.database.running_command import running_actions
from workflows.organization.models import SecondPersonRule
from workflows.organization.safeguards.last_administrator import administrators, stands_alone, take_turns

if TYPE_CHECKING:
    from engine import ProcessEngine

FOR_TWO: Final = {
    "repair": True,  # tokens are moved, skipped, repeated or dropped
    "set_variables": True,
    "retry_incident": False,  # it does nothing but what the plan does anyway
    "cancel": True,
    "appoint": True,  # administrators, and anybody to a position outside one's own office
    "dismiss": True,  # the end of such a position or order, or fewer days; closing the account of whoever holds one
    "account_access": True,  # a way into an account that is in use: a slip, another address, no second step, reopening
    "acting_order": True,  # by somebody who is neither its holder nor their superior
    "reminders": True,  # taken out of a ladder
    "days_off": True,  # of more than one province
    "texts": True,  # of messages
    "enclosures": True,  # which files a step asks for
    "findings": True,  # which of them block a step
    "forms": True,  # a new version of the official forms
    "substitutes": True,  # who may act for whom
}
"""The table of acts for which a second person can be asked, each with whether the product asks one by itself.

The first four are those of the engine, as the policy is asked about them.
"""

ALWAYS: Final = frozenset({"leave_out", "lower_rule", "service_account", "seal_certificate"})
"""What no rule leaves to one person: skipping a body's decision, relaxing the rule, and trusting other systems."""

_BY_ITSELF: Final = frozenset(act for act, asks in FOR_TWO.items() if asks)
OF_HEADS: Final = frozenset({"appoint", "acting_order", "dismiss"})
"""The actions for which the head of an office needs approval only if the installation has two administrators."""

_SINGLE_ADMINISTRATOR: Final[WeakKeyDictionary[Engine, bool]] = WeakKeyDictionary()


class Mode(IntEnum):
    """How many people an action takes. A higher value is stricter."""

    FREE = 0  # the rule of this installation leaves it to one person
    ALONE = 1  # the rule asks for two, but there is no second person to ask
    TWO = 2


class SecondPersonNeeded(NotAuthorized):
    """Expected another person to approve this first, as the rule of this installation says."""

    code = "second_person_needed"


def set_single_administrator(engine: ProcessEngine, *, enabled: bool) -> None:
    """Pass on the operator's setting that lets people act alone although there are other administrators."""
    with engine.reading() as read:
        _SINGLE_ADMINISTRATOR[read.session.connection().engine] = enabled


def acts_alone(session: Session, person_id: str) -> bool:
    """Tell whether a person needs no approval, because of the operator's setting or as the only administrator."""
    is_set = _SINGLE_ADMINISTRATOR.get(session.connection().engine, False)
    return is_set or stands_alone(session, person_id, session.info.get("now"))


def mode_of(session: Session, action: str, actor: Actor) -> Mode:
    """Decide whether somebody needs a second person for an action."""
    if actor.id == SYSTEM.id or action not in ALWAYS | acts_for_two(session):
        return Mode.FREE
    if action in OF_HEADS and len(administrators(session, session.info.get("now"))) <= 1:
        return Mode.ALONE
    return Mode.ALONE if acts_alone(session, actor.id) else Mode.TWO


def guard(session: Session, actor: Actor, *actions: str) -> None:
    """Refuse a write that needs a second person, unless a command that covers one of its actions is being applied.

    Raises:
        SecondPersonNeeded: The actor must submit a command instead.
    """
    if running_actions().isdisjoint(actions):
        for action in actions:
            if mode_of(session, action, actor) is Mode.TWO:
                raise SecondPersonNeeded(act=action)


def acts_for_two(session: Session) -> frozenset[str]:
    """Return the acts for which a second person is asked, the same of everybody.

    What one has added holds at once; what one has taken out holds for nobody until another has saved the rule without
    it, too. Where the register knows no administrator who can sign in, the host decides: then only what a rule says
    counts.
    """
    saved = session.scalars(select(SecondPersonRule).order_by(SecondPersonRule.id.desc())).all()
    found: frozenset[str] = frozenset()
    for rule in saved:
        found |= _of(rule, session)
        if rule.saved_by == SYSTEM.id or rule.saved_by != saved[0].saved_by:
            return found
    return found | _by_itself(session)


def not_agreed(session: Session) -> frozenset[str]:
    """Return the acts that one has taken out of the rule, and that are for two until another agrees."""
    newest = rules(session, limit=1)
    return acts_for_two(session) - _of(newest[0], session) if newest else frozenset()


def lowered(session: Session) -> frozenset[str]:
    """Return the acts for which the product would ask a second person and this installation does not."""
    return _BY_ITSELF - acts_for_two(session) if administrators(session, session.info.get("now")) else frozenset()


def rules(session: Session, *, limit: int) -> Sequence[SecondPersonRule]:
    """Return the rule as it was saved, the newest first."""
    return session.scalars(select(SecondPersonRule).order_by(SecondPersonRule.id.desc()).limit(limit)).all()


def save_rule(session: Session, acts: Collection[str], *, reason: str, actor: Actor, now: dt.datetime) -> bool:
    """Say for which acts a second person is asked from now on; False when that says nothing new."""
    take_turns(session)
    wanted = frozenset(acts) & frozenset(FOR_TWO)
    newest = next(iter(rules(session, limit=1)), None)
    is_said = newest is None or _of(newest, session) == wanted
    if is_said and (wanted == acts_for_two(session) or (newest is not None and newest.saved_by == actor.id)):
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
    later = _BY_ITSELF - frozenset(rule.known.split())
    return frozenset(rule.acts.split()) | (later and later & _by_itself(session))


def _by_itself(session: Session) -> frozenset[str]:
    return _BY_ITSELF if administrators(session, session.info.get("now")) else frozenset()
