"""Sorts the opinions of a consultation round into groups, and answers the groups.

An answer is a disposition (such as accepted or declined) with a reason, and is copied to each opinion of the group.
Only admitted opinions, which have passed moderation, are sorted. A group's `revision` increases with each new answer or
member, so that a stale form is detected.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.participation.opinions.answers.reason_templates import ensure_specific_reason
from saanphaen.workflows.participation.opinions.errors import AnswerRefused, AnswersFinal, GroupChanged, GroupRefused
from saanphaen.workflows.participation.opinions.rounds import (
    Round,
    check_drafter,
    lock_round,
    lock_round_for_editing,
    record_action,
)
from saanphaen.workflows.plans.content.storage.working_copy import POLICY
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import Disposition

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_NAME_LENGTH: Final = 300
_NO_ANSWER: Final[Mapping[str, object]] = {"disposition": None, "reason": "", "answered_at": None, "answered_by": None}


@dataclass(frozen=True, slots=True)
class GroupAnswer:
    """The answer to a group of opinions. `passed_to` names the office to which the group is forwarded."""

    disposition: Disposition
    reason: str
    passed_to: str = ""


def get_group(session: Session, round_: Round, group_id: int) -> OpinionGroup:
    """Return a group of a round, reloaded from the database.

    Raises:
        PlanNotFound: The round has no such group.
    """
    group = session.get(OpinionGroup, group_id, populate_existing=True) if is_valid_id(group_id) else None
    if group is None or group.consultation_id != round_.id:
        raise PlanNotFound(f"Expected a group {group_id} in {round_.key}, but there is none.")
    return group


def validate_topic(topic: str) -> str:
    """Return the name of a group, cleaned for storage.

    Raises:
        GroupRefused: The name is empty or too long.
    """
    if not 0 < len(name := tidy(topic)) <= MAX_NAME_LENGTH:
        raise GroupRefused(field="topic")
    return name


def get_or_create_group(uow: UnitOfWork, round_: Round, topic: str, *, about: str | None = None) -> OpinionGroup:
    """Return the group with this name and content object, and create it if necessary.

    The errors of `lock_round_for_editing` and `validate_topic` can be raised.
    """
    lock_round_for_editing(uow, round_)
    fields = {"consultation_id": round_.id, "topic": validate_topic(topic), "about": about}
    group = uow.session.scalar(select(OpinionGroup).filter_by(**fields).limit(1)) or OpinionGroup(**fields)
    uow.session.add(group)
    uow.session.flush()
    return group


def move_to_group(uow: UnitOfWork, round_: Round, group_id: int | None, *conditions: ColumnElement[bool]) -> int:
    """Move admitted opinions into a group, or out of their groups, and return how many moved.

    The errors of `lock_round_for_editing` can be raised.
    """
    lock_round_for_editing(uow, round_)
    group = None if group_id is None else get_group(uow.session, round_, group_id)
    if moved := regroup(uow.session, round_, group, IS_ADMITTED, *conditions):
        record_action(uow, round_, "sorted" if group else "taken_out", count=moved, group_id=group_id)
    return moved


def regroup(session: Session, round_: Round, group: OpinionGroup | None, *conditions: ColumnElement[bool]) -> int:
    """Set or clear the group and the answer of opinions, and return how many moved.

    The caller must have checked the permission and locked the round.
    """
    group_id = group.id if group else None
    moving = (Opinion.consultation_id == round_.id, Opinion.group_id.is_distinct_from(group_id), *conditions)
    moved = _update_opinions(
        session, {"group_id": group_id, **(_answer_columns(group) if group else _NO_ANSWER)}, *moving
    )
    if moved and group:
        group.revision += 1
        session.flush()
    return moved


def answer_group(
    uow: UnitOfWork, round_: Round, group_id: int, answer: GroupAnswer, *, revision: int | None = None
) -> int:
    """Answer a group, and return the number of opinions that received the answer.

    Raises:
        NotAuthorized: The actor is not a drafter. The assigned office may also answer until the answers are closed.
        AnswersFinal: The round has ended.
        AnswerRefused: The reason, or the office to which the group is forwarded, is missing or too long.
        GroupChanged: The group has received another answer or more opinions since `revision`.
    """
    lock_round(uow.session, round_)
    group = get_group(uow.session, round_, group_id)
    # `owner` is the position at the office to which the group is assigned.
    if not round_.takes_opinions or group.owner not in POLICY.positions(uow.session, uow.actor, uow.now):
        check_drafter(uow, round_)
    if round_.is_final:
        raise AnswersFinal
    answer = validate_answer(answer)
    is_new = not has_answer(group, answer)
    if is_new:
        if revision not in {None, group.revision}:
            raise GroupChanged
        write_answer(uow, round_, group, answer)
    opinion_count = copy_answer_to_members(uow.session, group)
    if is_new:
        record_action(uow, round_, answer.disposition, count=opinion_count, text=answer.reason, group_id=group.id)
    uow.session.flush()
    return opinion_count


def validate_answer(answer: GroupAnswer) -> GroupAnswer:
    """Return an answer, cleaned for storage, or raise `AnswerRefused`."""
    is_passed_on = answer.disposition == Disposition.PASSED_ON
    reason = answer.reason.strip()
    passed_to = tidy(answer.passed_to) if is_passed_on else ""
    if not any(map(str.isalpha, reason)) or len(reason) > MAX_REASON_LENGTH:
        raise AnswerRefused(field="reason")
    if is_passed_on and not 0 < len(passed_to) <= MAX_NAME_LENGTH:
        raise AnswerRefused(field="passed_to")
    return GroupAnswer(answer.disposition, reason, passed_to)


def has_answer(group: OpinionGroup, answer: GroupAnswer) -> bool:
    """Return whether a group has this validated answer already."""
    return (group.disposition, group.reason, group.passed_to) == (answer.disposition, answer.reason, answer.passed_to)


def write_answer(uow: UnitOfWork, round_: Round, group: OpinionGroup, answer: GroupAnswer) -> None:
    """Give a group of a locked round a validated answer, or raise `OnlyATemplate`."""
    ensure_specific_reason(uow.session, round_, answer.reason)
    if answer.passed_to != group.passed_to:
        group.reply = ""  # The reply came from another office. It remains in the history.
    group.disposition = answer.disposition
    group.reason = answer.reason
    group.passed_to = answer.passed_to
    group.answered_at = uow.now
    group.answered_by = uow.actor.id
    group.revision += 1


def copy_answer_to_members(session: Session, group: OpinionGroup) -> int:
    """Copy a group's answer to its opinions, and return their number."""
    return _update_opinions(session, _answer_columns(group), Opinion.group_id == group.id)


def _answer_columns(group: OpinionGroup) -> dict[str, object]:
    return {name: getattr(group, name) for name in _NO_ANSWER}


def _update_opinions(session: Session, values: dict[str, object], *conditions: ColumnElement[bool]) -> int:
    statement = update(Opinion).where(*conditions).values(values).returning(Opinion.id)
    return len(session.execute(statement, execution_options={"synchronize_session": "fetch"}).all())
