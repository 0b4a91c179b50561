"""Finds and ends the national reviews and other work that can outlive a cancelled cycle."""

from __future__ import annotations

from saanphaen.engine import Instance, UnitOfWork
from saanphaen.workflows.organization.instance_trees import cancel_tree, lock_running_tree
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS


def clear_cancelled_work(uow: UnitOfWork, cycle: Cycle, reason: str) -> None:
    """End the instances and undelivered messages that have outlived a cancelled cycle, before it starts again."""
    leftovers = [*lock_running_tree(uow, str(cycle.process_instance_id)), *lock_separate_reviews(uow, cycle)]
    cancel_tree(uow, leftovers, reason)
    uow.messages.expire_buffered(cycle.code)


def lock_separate_reviews(uow: UnitOfWork, cycle: Cycle) -> list[Instance]:
    """Lock the national reviews that were started for late plans, outside the cycle's process."""
    reviews = uow.instances.find(process_id=NATIONAL_REVIEW_PROCESS, business_key=cycle.code, roots_only=True)
    return [instance for review in reviews for instance in lock_running_tree(uow, review.id)]
