"""Checks permissions with the policy of the host, which is the application that embeds the engine.

If the host has no policy, a task is open to its assignee, its candidates and the engine itself (`SYSTEM`).
"""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Any

from saanphaen.engine.errors import NotAuthorized, TaskAlreadyClaimed
from saanphaen.engine.execution.reserved import expect_ordinary_task
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.ports import SYSTEM, Actor, AsksAhead, ChoicePolicy, StartPolicy, Variables
from saanphaen.engine.services.targets import check_target
from saanphaen.engine.views import Instance, Task

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.engine.ports import IdentityProvider


class DefaultPolicy:
    """The task policy for hosts without their own. It trusts the actor that the caller passes.

    Without `strict_groups`, an actor who has no groups is not checked, unless the host has an identity provider.
    """

    def __init__(self, identity: IdentityProvider | None, *, strict_groups: bool) -> None:
        self._identity = identity
        self._strict_groups = strict_groups

    def check_task(self, session: Session | None, action: str, task: Task, actor: Actor, at: dt.datetime) -> None:
        """Check whether the actor may perform an action on a task.

        Raises:
            TaskAlreadyClaimed: The action is a claim, and the task is assigned to another person.
            NotAuthorized: The actor is neither the assignee nor a candidate.
        """
        if actor is SYSTEM:
            return
        if actor.id == task.assignee:
            if actor.id == SYSTEM.id:  # The engine itself may have claimed the task, and not this namesake.
                self._check_candidate(session, action, task, actor, at)
            return
        if task.assignee is not None:
            if action == "claim":
                raise TaskAlreadyClaimed(task_id=task.id, by=task.assignee, at=task.claimed_at)
            raise NotAuthorized(
                f"Expected {task.assignee!r}, who has the task, to {action} it, but {actor.id!r} tried.",
                act=action,
                task_id=task.id,
                assignee=task.assignee,
            )
        if action == "release":
            return  # the task is unassigned, which the task service reports
        self._check_candidate(session, action, task, actor, at)

    def _check_candidate(self, session: Session | None, action: str, task: Task, actor: Actor, at: dt.datetime) -> None:
        if not task.candidate_groups and not task.candidate_users:
            return
        if actor.id in task.candidate_users:
            return
        if self._identity is None and not actor.groups and not self._strict_groups:
            return
        groups = actor.groups
        if self._identity is not None and session is not None:
            groups = groups.union(self._identity.groups_of(session, actor, at))
        if groups.isdisjoint(task.candidate_groups):
            raise NotAuthorized(
                f"Expected a candidate of the task to {action} it, but {actor.id!r} is not one.",
                act=action,
                task_id=task.id,
                candidate_groups=task.candidate_groups,
            )


def prefetch_groups(tx: Transaction) -> None:
    """Let the host fetch the actor's groups with the next query, to save a round trip to the database server."""
    identity: Any = tx.ports.identity
    # `locks_rows` is true on PostgreSQL.
    if tx.locks_rows and hasattr(identity, AsksAhead.ask_ahead.__name__):
        identity.ask_ahead(tx.session, tx.actor, tx.now)


def check_task(
    tx: Transaction, action: str, task: Task, *, assignee: str | None = None, actor: Actor | None = None, **facts: Any
) -> None:
    """Check an action on a task with the host's policy, or else with the default policy.

    `assignee` is the person who would receive the task. `actor` overrides the transaction's actor.
    """
    actor = actor or tx.actor
    # The engine itself may not complete or reopen a protected decision step, such as an approval.
    if actor is SYSTEM and action in {"complete", "reopen"}:
        expect_ordinary_task(tx, task.definition_id, task.element_id)
    if tx.ports.authority is not None:
        tx.ports.authority.check_task(tx.session, action, task, actor, tx.now, assignee=assignee)
        check_target(tx, action, instance_id=task.instance_id, element_id=task.element_id, **facts)
        return
    session = tx.session if tx.ports.identity is not None else None
    policy = DefaultPolicy(tx.ports.identity, strict_groups=tx.config.strict_groups)
    policy.check_task(session, action, task, actor, tx.now)


def check_permission(tx: Transaction, action: str, instance: Instance | None = None, **facts: Any) -> None:
    """Check any other action with the host's policy. Without a policy, the host must check before calling.

    An action that results from approving another person's request is checked as `approve`. `facts` describe the target
    to a `TargetPolicy`.
    """
    if tx.actor is SYSTEM:
        return
    action = "approve" if tx.approves else action
    if tx.ports.authority is not None:
        tx.ports.authority.check(tx.session, action, tx.actor, tx.now, instance)
        if instance is not None or facts:
            check_target(tx, action, instance_id=instance.id if instance else None, **facts)


def check_start(
    tx: Transaction,
    definition_id: int,
    variables: Variables,
    tenant: str | None = None,
    key: str | None = None,
    *,
    action: str = "start",
    start_event: str = "",
) -> None:
    """Check that the actor may start a process version, and that the host accepts its variables.

    `action` is the command that causes the start, such as `correlate`, and `start_event` the event that it triggers.
    """
    policy: object = tx.ports.authority
    if tx.actor is SYSTEM or tx.approves or not isinstance(policy, StartPolicy):
        check_permission(tx, "start")
    else:
        process = tx.models.get(tx.connection, definition_id).model.process
        policy.check_start(tx.session, process, variables, tx.actor, tx.now)
        facts: dict[str, Any] = {
            "processes": [process],
            "tenants": [tenant],
            "variables": variables,
            "business_key": key,
        }
        check_target(tx, action, starts=True, element_id=start_event, **facts)
    if refusal := start_refusal(tx, definition_id, variables):
        raise refusal


def start_refusal(tx: Transaction, definition_id: int, variables: Variables) -> Exception | None:
    """Return the host's reason against starting a process version with these variables, if it has one."""
    refusal = tx.ports.start_refusal
    return refusal and refusal(tx.session, tx.models.get(tx.connection, definition_id).model.process, variables)


def check_ad_hoc_permission(tx: Transaction, instance: Instance, element_id: str) -> None:
    """Check with the host's policy whether the actor may control an ad-hoc sub-process."""
    policy: object = tx.ports.authority
    if tx.actor is SYSTEM or tx.approves or not isinstance(policy, ChoicePolicy):
        check_permission(tx, "activate", instance)
        return
    process = tx.models.get(tx.connection, instance.definition_id).process
    policy.check_choice(tx.session, process, instance, tx.actor, tx.now, element_id=element_id)


def check_self_approval(tx: Transaction, *authors: str | None, allow_self_approval: bool) -> bool:
    """Return whether the actor is approving their own request.

    `allow_self_approval` is meant for installations that have only one administrator.

    Raises:
        NotAuthorized: The actor is an author, and self-approval is not allowed.
    """
    alone = tx.actor.id in authors
    if alone and not allow_self_approval:
        raise NotAuthorized(
            "Expected someone other than the author to approve this, but they are the same.", act="approve"
        )
    return alone
