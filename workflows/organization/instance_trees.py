"""Locks and cancels a process instance together with the instances that it called."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final

from saanphaen.engine import Instance, InstanceState, UnitOfWork

WITHDRAWN_AUDIT_KIND: Final = "instance_withdrawn"
_MAX_CALLED: Final = 1_000


def lock_running_tree(uow: UnitOfWork, instance_id: str) -> list[Instance]:
    """Lock and return the instances that have not ended, callers first. Nobody can then complete one of their tasks."""
    uow.instances.hold(instance_id)
    instance = uow.instances.get_many([instance_id])[instance_id]
    tree = [instance] if instance.ended_at is None else []
    for called in reversed(uow.instances.find(parent_id=instance_id, limit=_MAX_CALLED)):
        if called.ended_at is None:
            tree += lock_running_tree(uow, called.id)
    return tree


def lock_active_tree(uow: UnitOfWork, instance_id: str) -> list[Instance]:
    """Return `lock_running_tree`, or nothing if the instance has ended or an administrator has paused a part of it."""
    tree = lock_running_tree(uow, instance_id)
    return tree if is_active_tree(uow, instance_id) else []


def is_active_tree(read: UnitOfWork, instance_id: str) -> bool:
    """Return whether an instance is running, and neither it nor any instance below it is paused."""
    instance = read.instances.get_many([instance_id])[instance_id]
    if instance.state is not InstanceState.ACTIVE:
        return False
    paused = read.instances.find(root_id=instance.root_id, state=InstanceState.SUSPENDED, limit=_MAX_CALLED)
    caller_ids = _caller_ids(paused)
    while caller_ids and instance_id not in caller_ids:
        caller_ids = _caller_ids(read.instances.get_many(caller_ids).values())
    return not caller_ids


def _caller_ids(instances: Iterable[Instance]) -> set[str]:
    return {instance.parent_id for instance in instances if instance.parent_id is not None}


def cancel_tree(uow: UnitOfWork, tree: Sequence[Instance], reason: str) -> None:
    """Cancel locked instances in this transaction, and audit who asked for it. The caller checks the permission."""
    for instance in tree:
        uow.history.attest(instance.id, WITHDRAWN_AUDIT_KIND, {"reason": reason}, element_id=None)
        cancel = uow.instances.cancel if instance.parent_id is None else uow.instances.cancel_called
        with uow.as_system():
            cancel(instance.id, reason=reason)
