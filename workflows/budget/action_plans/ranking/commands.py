"""The commands that change the ranked list, and the errors with which they refuse a change.

The ranked list orders the projects of an annual action plan by priority, until the committee's resolution seals
(freezes) it. Each command locks the plan, and refuses a page whose `version` of the list is outdated.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from http import HTTPStatus
from typing import TYPE_CHECKING, Final, NamedTuple

from saanphaen.engine import Actor, TaskFilter
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.plans.content.annual.ranked_list import RankedList, RankedProject, ranked_list
from saanphaen.workflows.plans.content.annual.requests import is_requested, request_of
from saanphaen.workflows.plans.content.history import undo as content_undo
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import AMOUNTS, Money
from saanphaen.workflows.plans.content.projects.amounts import apportion, with_stated_total
from saanphaen.workflows.plans.content.projects.batches import ProjectBatch, SavedStep
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan
from saanphaen.workflows.plans.editions.lifecycle import latest_edition_status
from saanphaen.workflows.plans.errors import PlanNotFound

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

RANKING_STEPS: Final = frozenset({"rank", "correct", "committee_resolution"})
# The distance between new order keys. It is large so that a move usually writes one project.
_ORDER_KEY_GAP: Final = 2**32
_MAX_TASKS: Final = 200


class RankingChanged(DomainError):
    """Expected the list that the page showed, but it has changed; review it and try again."""

    code = "ranking_changed"
    status = HTTPStatus.CONFLICT
    user_message = N_("The list has changed in the meantime. Review it and try again.")


class RankingSealed(DomainError):
    """Expected a list that is being ranked, but it is sealed; it can change if the plan is returned."""

    code = "ranking_sealed"
    status = HTTPStatus.CONFLICT
    user_message = N_("The resolution has frozen this list. You can change it if the plan is returned.")


class RankInvalid(DomainError):
    """Expected a rank within the list, but got another; the fact `count` is the last one."""

    code = "rank_invalid"
    user_message = N_("Enter a whole number between 1 and the last rank.")


class RankingAmountInvalid(DomainError):
    """Expected an amount of zero or more, but got something else; the fact `field` names the activity."""

    code = "ranking_amount_invalid"
    user_message = N_(
        "Enter an amount in baht, such as 1,250,000.50, with at most two decimal places and up to one trillion."
    )


class MoveResult(NamedTuple):
    """The list after a move, and the project's row before the move."""

    ranking: RankedList
    before: RankedProject


def ensure_may_rank(uow: UnitOfWork, plan_key: str, *, actor: Actor | None = None, lock: bool = False) -> None:
    """Check that the actor may change the ranked list.

    In addition to the errors of `get_writable_plan`, this raises `RankingSealed` if the list is sealed and the plan has
    not been returned.
    """
    document = get_writable_plan(uow, plan_key, lock=lock, actor=actor)
    if not document.is_action_plan:
        raise PlanNotFound(f"Expected an action plan, but {plan_key} is a development plan.", plan=plan_key)
    last_edition, is_draft = latest_edition_status(uow.session, document)
    if last_edition and not is_draft:
        tasks = uow.tasks.find(TaskFilter(business_key=plan_key), limit=_MAX_TASKS)
        if not any(task.element_id in RANKING_STEPS for task in tasks):
            raise RankingSealed


def move_project(uow: UnitOfWork, plan_key: str, uid: str, rank: int, *, version: str | None = None) -> MoveResult:
    """Give a project a rank in its own list. Moving it to its former rank undoes that."""
    batch, ranking, row = _lock_ranking(uow, plan_key, uid, version)
    if row.rank is None or not 1 <= rank <= len(ranking.rows):
        raise RankInvalid(field="rank", count=len(ranking.rows))
    if rank == row.rank:
        return MoveResult(ranking, row)
    order = [other_row for other_row in ranking.rows if other_row is not row]
    order.insert(rank - 1, row)
    changed: dict[str, Item[Body]] = {
        moved_row.uid: replace(
            moved_row.item, body=replace(moved_row.item.body, request=replace(moved_row.request, order=key))
        )
        for moved_row, key in _new_order_keys(order, rank - 1)
    }
    batch.write(changed.values())
    return MoveResult(ranked_list(batch.content.with_replaced(changed), ministries=bool(row.request.ministry)), row)


def set_amounts(
    uow: UnitOfWork, plan_key: str, uid: str, amounts: Mapping[str, int | None], *, version: str | None = None
) -> SavedStep | None:
    """Set the satang that a project's activities request. Other years and other funders' money stay unchanged."""
    batch, _ranking, row = _lock_ranking(uow, plan_key, uid, version)
    before = batch.content.parts(uid, Activity)
    after = {activity_item.uid: activity_item for activity_item in before}
    for activity, satang in amounts.items():
        if activity not in after:
            raise RankingChanged
        if satang is None or satang not in AMOUNTS:
            raise RankingAmountInvalid(field=f"amount-{activity}")
        after[activity] = _with_amount(batch.content, row.item, after[activity], satang)
    project = replace(row.item, body=with_stated_total(row.item.body, before, list(after.values())))
    return batch.write([project, *after.values()])


def drop_project(uow: UnitOfWork, plan_key: str, uid: str, *, version: str | None = None) -> SavedStep:
    """Remove a project from the action plan."""
    return _lock_ranking(uow, plan_key, uid, version)[0].remove(uid)


def undo(uow: UnitOfWork, plan_key: str, step: SavedStep) -> None:
    """Undo a `set_amounts` or `drop_project`, unless somebody has changed the same values since."""
    ensure_may_rank(uow, plan_key, lock=True)
    if content_undo.undo(uow, plan_key, step.first, step.last) is not True:
        raise RankingChanged


def _lock_ranking(
    uow: UnitOfWork, plan_key: str, uid: str, version: str | None
) -> tuple[ProjectBatch, RankedList, RankedProject]:
    """Lock the plan, check the list's version, and return a write batch, the list and the project's row."""
    ensure_may_rank(uow, plan_key, lock=True)
    batch = ProjectBatch(uow, plan_key)
    item = batch.content.items.get(uid)
    if item is None or not isinstance(item.body, Project):
        raise RankingChanged
    ranking = ranked_list(batch.content, ministries=bool(request_of(item.body).ministry))
    if version is not None and version != ranking.version:
        raise RankingChanged
    return batch, ranking, next(row for row in (*ranking.administration, *ranking.rows) if row.item is item)


def _new_order_keys(order: Sequence[RankedProject], index: int) -> list[tuple[RankedProject, int]]:
    """Return the order keys that put the moved project at `index`. Projects above it that lack a key get one."""
    start = next((position for position in range(index) if order[position].request.order is None), index)
    above = order[start - 1].request.order if start else None
    below = order[index + 1].request.order if index + 1 < len(order) else None
    if below is None:
        return [(row, (above or 0) + step * _ORDER_KEY_GAP) for step, row in enumerate(order[start : index + 1], 1)]
    if above is None:
        return [(order[index], below - _ORDER_KEY_GAP)]
    if below - above > 1:
        return [(order[index], (above + below) // 2)]
    # No key is free between the neighbours, so the whole list is renumbered.
    return [(row, step * _ORDER_KEY_GAP) for step, row in enumerate(order, 1)]


def _with_amount(content: Content, project: Item[Project], activity: Item[Activity], satang: int) -> Item[Activity]:
    """Return the activity with a new requested total, divided in proportion to its present amounts."""
    money = list(activity.body.money)
    requested_by_index = {
        index: amount.satang for index, amount in enumerate(money) if is_requested(content.frame, project.body, amount)
    }
    if satang == sum(requested_by_index.values()):
        return activity
    if requested_by_index:
        # A total in whole baht is divided into whole baht.
        shares = apportion(
            satang, list(requested_by_index.values()), 1 if satang % SATANG_PER_BAHT else SATANG_PER_BAHT
        )
        for index, share in zip(requested_by_index, shares, strict=True):
            money[index] = replace(money[index], satang=share)
    else:
        money.append(Money(year=content.frame.fiscal_year, satang=satang))
    return replace(activity, body=replace(activity.body, money=tuple(money)))
