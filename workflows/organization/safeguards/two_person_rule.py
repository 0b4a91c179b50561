"""The two-person rule, which defines the actions that need a second person's approval.

Each saved version of the rule is a `TwoPersonRuleRow`. Its `acts` are the actions that need approval, and `known` lists
all actions that existed when it was saved.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from enum import IntEnum
from typing import TYPE_CHECKING, Final
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, NotAuthorized
from saanphaen.workflows.core.database.running_command import running_actions
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.organization.models import TwoPersonRuleRow
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.safeguards.account_status import units_manage_staff
from saanphaen.workflows.organization.safeguards.last_administrator import (
    administrators,
    is_only_administrator,
    lock_administration,
)

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

TWO_PERSON_DEFAULTS: Final = {
    "repair": True,  # moving, skipping, repeating or dropping steps of a running process
    "set_variables": True,
    "retry_incident": False,  # a retry does only what the plan would do anyway
    "cancel": True,
    "appoint": True,  # appointing administrators, or appointing anybody outside one's own office
    "dismiss": True,  # ending or shortening such an appointment or order; closing its holder's account
    # for an account in use: a printed link, a new email address, a two-factor reset, reopening
    "account_access": True,
    "acting_order": True,  # issued by somebody who is neither the position's holder nor their superior
    "reminders": True,  # removing reminders from an escalation policy
    "days_off": True,  # changing the holidays of more than one province
    "texts": True,  # changing the texts of messages
    "enclosures": True,  # changing which files a step requires
    "findings": True,  # changing which findings block a step
    "forms": True,  # a new version of the official forms
    "substitutes": True,  # changing who may substitute for whom
}
"""The actions that can require two-person approval, each with whether it does so by default.

The first four are engine actions, under the names that the engine passes to the permission policy.
"""

ALWAYS_TWO_PERSON: Final = frozenset({"leave_out", "lower_rule", "service_account", "seal_certificate"})
"""Actions that no rule can exempt: skipping a body's decision, relaxing the rule, and trusting other systems."""

ADMINISTRATOR_ACTIONS: Final = ("unchecked_address", "reopen_account", "outside_staff")
"""The results of a staff change that an administrator must approve for anybody else, whatever the rule and settings.

An account with an unchecked address gains a protected position, a shut account opens, or somebody from another unit
gains or loses an appointment.
"""

_REQUIRED_BY_DEFAULT: Final = frozenset(action for action, is_required in TWO_PERSON_DEFAULTS.items() if is_required)
HEAD_ACTIONS: Final = frozenset({"appoint", "acting_order", "dismiss"})
"""The actions for which the head of an office needs approval only if the installation has two administrators."""

_SINGLE_ADMINISTRATOR: Final[WeakKeyDictionary[Engine, bool]] = WeakKeyDictionary()


class ApprovalMode(IntEnum):
    """How many people an action takes. A higher value is stricter."""

    FREE = 0  # the rule of this installation leaves it to one person
    ALONE = 1  # the rule asks for two, but there is no second person to ask
    TWO = 2


class ApprovalNeeded(NotAuthorized):
    """Expected another person to approve this first, as the rule of this installation says."""

    code = "second_person_needed"
    user_message = N_("This takes effect only when a second person has approved it. Ask for their approval first.")


def set_single_administrator(engine: ProcessEngine, *, enabled: bool) -> None:
    """Store the operator's setting that lets people act alone although there are other administrators."""
    with engine.reading() as read:
        _SINGLE_ADMINISTRATOR[read.session.connection().engine] = enabled


def has_single_administrator(session: Session) -> bool:
    """Return whether the operator has set that people act alone."""
    return _SINGLE_ADMINISTRATOR.get(session.connection().engine, False)


def is_exempt_from_approval(session: Session, person_id: str) -> bool:
    """Return whether a person needs no approval, because of the operator's setting or as the only administrator."""
    return has_single_administrator(session) or is_only_administrator(session, person_id, session.info.get("now"))


def approval_mode_of(session: Session, action: str, actor: Actor) -> ApprovalMode:
    """Decide whether somebody needs a second person for an action.

    Where units manage their own staff, no administrator sees a head's invitations. A head then needs approval for new
    terms even if only one administrator or none can sign in, and for access to an account whatever the rule and the
    settings say.
    """
    if actor is SYSTEM:
        return ApprovalMode.FREE
    if action in ADMINISTRATOR_ACTIONS:
        return ApprovalMode.TWO
    invites_alone = ADMIN not in actor.groups and units_manage_staff(session)
    if invites_alone and action == "account_access":
        return ApprovalMode.TWO
    required = actions_needing_approval(session, always_defaults=invites_alone and action in HEAD_ACTIONS)
    if action not in ALWAYS_TWO_PERSON | required:
        return ApprovalMode.FREE
    head_actions = {"dismiss"} if invites_alone else HEAD_ACTIONS
    if action in head_actions and len(administrators(session, session.info.get("now"))) <= 1:
        return ApprovalMode.ALONE
    return ApprovalMode.ALONE if is_exempt_from_approval(session, actor.id) else ApprovalMode.TWO


def waits_for_approval(session: Session, actor: Actor, actions: Collection[str]) -> bool:
    """Return whether a change that counts as these actions waits for a second person. The strictest action decides."""
    return any(approval_mode_of(session, action, actor) is ApprovalMode.TWO for action in actions)


def enforce_two_person_rule(session: Session, actor: Actor, *actions: str) -> None:
    """Refuse a write that needs a second person, unless a command that covers one of its actions is being applied.

    Raises:
        ApprovalNeeded: The actor must submit a command instead.
    """
    if running_actions().isdisjoint(actions):
        for action in actions:
            if approval_mode_of(session, action, actor) is ApprovalMode.TWO:
                raise ApprovalNeeded(act=action)


def actions_needing_approval(session: Session, *, always_defaults: bool = False) -> frozenset[str]:
    """Return the actions that need two-person approval. They are the same for everybody.

    An added action applies at once. A removal takes effect only when a second person has also saved the rule without
    that action. If the register has no administrator who can sign in, the host application decides, so only saved rules
    count and the defaults do not, unless `always_defaults` is set.
    """
    saved_rules = session.scalars(select(TwoPersonRuleRow).order_by(TwoPersonRuleRow.id.desc())).all()
    actions: frozenset[str] = frozenset()
    for rule in saved_rules:
        actions |= _actions_of_rule(rule, session)
        # Go back until a version by somebody else: what only one person has removed still needs approval.
        if rule.saved_by == SYSTEM.id or rule.saved_by != saved_rules[0].saved_by:
            return actions
    return actions | (_REQUIRED_BY_DEFAULT if always_defaults else _default_actions(session))


def pending_rule_removals(session: Session) -> frozenset[str]:
    """Return the actions that one person has removed from the rule, but that need approval until another agrees."""
    newest = saved_rule_versions(session, limit=1)
    return actions_needing_approval(session) - _actions_of_rule(newest[0], session) if newest else frozenset()


def relaxed_actions(session: Session) -> frozenset[str]:
    """Return the actions that need approval by default, but not in this installation."""
    return (
        _REQUIRED_BY_DEFAULT - actions_needing_approval(session)
        if administrators(session, session.info.get("now"))
        else frozenset()
    )


def saved_rule_versions(session: Session, *, limit: int) -> Sequence[TwoPersonRuleRow]:
    """Return the saved versions of the rule, newest first."""
    return session.scalars(select(TwoPersonRuleRow).order_by(TwoPersonRuleRow.id.desc()).limit(limit)).all()


def save_rule(session: Session, actions: Collection[str], *, reason: str, actor: Actor, now: dt.datetime) -> bool:
    """Save which actions need two-person approval from now on. Return False if that changes nothing."""
    lock_administration(session)
    requested = frozenset(actions) & frozenset(TWO_PERSON_DEFAULTS)
    newest = next(iter(saved_rule_versions(session, limit=1)), None)
    matches_newest = newest is None or _actions_of_rule(newest, session) == requested
    if matches_newest and (
        requested == actions_needing_approval(session) or (newest is not None and newest.saved_by == actor.id)
    ):
        return False
    row = TwoPersonRuleRow(
        acts=" ".join(action for action in TWO_PERSON_DEFAULTS if action in requested),
        known=" ".join(TWO_PERSON_DEFAULTS),
        saved_at=now,
        saved_by=actor.id,
        capacity=actor.capacity,
        reason=reason,
    )
    session.add(row)
    session.flush()
    return True


def require_approval_again(session: Session, actions: Collection[str], *, reason: str, now: dt.datetime) -> int:
    """Add those actions to the rule that a restored backup lacks, and return their number. Adding needs no approval."""
    required = actions_needing_approval(session, always_defaults=True)
    if added := set(actions) - required:
        save_rule(session, required | added, reason=reason, actor=SYSTEM, now=now)
    return len(added)


def _actions_of_rule(rule: TwoPersonRuleRow, session: Session) -> frozenset[str]:
    """Return a saved rule's actions, plus the default actions that were introduced after it was saved."""
    newer_actions = _REQUIRED_BY_DEFAULT - frozenset(rule.known.split())
    actions = frozenset(rule.acts.split())
    if newer_actions:
        actions |= newer_actions & _default_actions(session)
    return actions


def _default_actions(session: Session) -> frozenset[str]:
    return _REQUIRED_BY_DEFAULT if administrators(session, session.info.get("now")) else frozenset()
