"""Commands with which a plan's drafters create, rename, merge and remove groups of opinions.

The opinions of a group share one answer, and the group's name is its `topic`. An unsorted opinion has no group yet.
`about` is the UID of the part of the plan (content object) that an opinion concerns, and `on_what` is its subject as
text. The module also records the reply of an office to which a group was forwarded.
"""

from __future__ import annotations

import hashlib
from collections import defaultdict
from typing import TYPE_CHECKING

from sqlalchemy import delete, select, update

from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.values.opinion_hashes import comparable_text
from saanphaen.workflows.participation.opinions.answers.agency_tasks import end_idle_tasks
from saanphaen.workflows.participation.opinions.answers.groups import (
    MAX_NAME_LENGTH,
    get_group,
    get_or_create_group,
    move_to_group,
    regroup,
    validate_topic,
)
from saanphaen.workflows.participation.opinions.errors import AnswerRefused, GroupChanged
from saanphaen.workflows.participation.opinions.listing import SUBJECT
from saanphaen.workflows.participation.opinions.register import MAX_OPINION_LENGTH
from saanphaen.workflows.participation.opinions.rounds import (
    Round,
    check_drafter,
    lock_round,
    lock_round_for_editing,
    record_action,
)
from saanphaen.workflows.plans.models import IS_ADMITTED, Effect, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import Disposition

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

UNGROUPED_WITH_SUBJECT = (IS_ADMITTED, Opinion.group_id.is_(None), SUBJECT != "")
"""The conditions that select admitted opinions that have a subject but no group yet."""


def proposed_topic(subject: str) -> str:
    """Return an opinion's subject as the name of a group. A long subject is shortened with an ellipsis."""
    name = tidy(subject)
    return name if len(name) <= MAX_NAME_LENGTH else f"{name[: MAX_NAME_LENGTH - 1]}…"


def get_or_create_named_group(uow: UnitOfWork, round_: Round, topic: str) -> OpinionGroup:
    """Return the newest group with this name, regardless of its content object, or create one.

    The errors of `get_or_create_group` can be raised.
    """
    lock_round_for_editing(uow, round_)
    named = select(OpinionGroup).filter_by(consultation_id=round_.id, topic=validate_topic(topic))
    return uow.session.scalar(named.order_by(OpinionGroup.id.desc()).limit(1)) or get_or_create_group(
        uow, round_, topic
    )


def group_by_object(uow: UnitOfWork, round_: Round) -> tuple[int, int]:
    """Group the unsorted opinions by their content object, or else by their typed subject.

    Return the number of opinions and the number of groups. No opinion joins an answered group, because nobody has
    checked that the answer fits it. The errors of `lock_round_for_editing` can be raised.
    """
    lock_round_for_editing(uow, round_)
    session = uow.session
    unanswered = session.scalars(select(OpinionGroup).filter_by(consultation_id=round_.id, disposition=None))
    groups = {group.about or comparable_text(group.topic): group for group in unanswered}
    opinion_ids_by_key: defaultdict[str, list[int]] = defaultdict(list)
    unsorted = select(Opinion.id, Opinion.about, Opinion.on_what).filter_by(consultation_id=round_.id)
    for opinion_id, about, subject in session.execute(
        unsorted.where(*UNGROUPED_WITH_SUBJECT).order_by(Opinion.id)
    ).all():
        topic = proposed_topic(subject)
        if (key := about or comparable_text(topic)) not in groups:
            groups[key] = OpinionGroup(consultation_id=round_.id, topic=topic, about=about, revision=0)
        opinion_ids_by_key[key].append(opinion_id)
    for key in opinion_ids_by_key:
        groups[key].revision += 1
        session.add(groups[key])
    session.flush()
    if moves := [
        {"id": opinion_id, "group_id": groups[key].id} for key, ids in opinion_ids_by_key.items() for opinion_id in ids
    ]:
        session.execute(update(Opinion), moves)
    for key, ids in opinion_ids_by_key.items():
        record_action(uow, round_, "sorted", count=len(ids), group_id=groups[key].id)
    return len(moves), len(opinion_ids_by_key)


def create_group_for_opinion(uow: UnitOfWork, round_: Round, opinion_id: int, topic: str) -> OpinionGroup:
    """Put an unsorted opinion into a new group, even if another group has the same name.

    The errors of `get_or_create_group` can also be raised.

    Raises:
        GroupChanged: The opinion has been grouped in the meantime, or is no longer admitted.
    """
    lock_round_for_editing(uow, round_)
    about = uow.session.scalar(select(Opinion.about).filter_by(id=opinion_id))
    group = OpinionGroup(consultation_id=round_.id, topic=validate_topic(topic), about=about)
    uow.session.add(group)
    uow.session.flush()
    if not move_to_group(uow, round_, group.id, Opinion.id == opinion_id, Opinion.group_id.is_(None)):
        raise GroupChanged
    return group


class TopicRenamed(GroupChanged):
    """Expected the name that the page showed, but a colleague has renamed the topic."""

    def __init__(self, name: str) -> None:
        super().__init__()
        self.name = name


def name_version(group: OpinionGroup) -> str:
    """Return a hash of a group's name, which a form sends back so that a concurrent rename is detected."""
    return hashlib.sha256(group.topic.encode()).hexdigest()[:12]


def rename_group(uow: UnitOfWork, round_: Round, group_id: int, topic: str, *, seen: str | None = None) -> bool:
    """Rename a group. Return false if it has this name already.

    Raise `TopicRenamed` if `seen` is not the current `name_version`. The errors of `get_or_create_group` can also be
    raised.
    """
    lock_round_for_editing(uow, round_)
    group = get_group(uow.session, round_, group_id)
    if (name := validate_topic(topic)) == group.topic:
        return False
    if seen not in {None, name_version(group)}:
        raise TopicRenamed(group.topic)
    group.topic = name
    record_action(uow, round_, "renamed", count=0, text=name, group_id=group.id)
    return True


def dissolve_group(uow: UnitOfWork, round_: Round, group_id: int, *, into: int | None, revision: int) -> int:
    """Delete a group with its answer and effects, and return how many opinions it had.

    The opinions move to the group `into`, or become unsorted. The errors of `lock_round_for_editing` can also be
    raised.

    Raises:
        GroupChanged: The group has changed since `revision`, or `into` is the group itself.
    """
    lock_round_for_editing(uow, round_)
    session = uow.session
    group = get_group(session, round_, group_id)
    if group.revision != revision or into == group.id:
        raise GroupChanged
    target = None if into is None else get_group(session, round_, into)
    moved = regroup(session, round_, target, Opinion.group_id == group.id)
    record_action(
        uow, round_, "merged" if target else "removed", count=moved, text=group.topic, group_id=into or group.id
    )
    session.execute(delete(Effect).filter_by(group_id=group.id))
    session.delete(group)
    end_idle_tasks(uow, round_)
    return moved


def record_reply(uow: UnitOfWork, round_: Round, group_id: int, reply: str, *, revision: int) -> bool:
    """Store the reply of the office to which a group was forwarded, even after the round has ended.

    Return whether the reply changed.

    Raises:
        NotAuthorized: The actor is not a drafter.
        AnswerRefused: The reply is too long.
        GroupChanged: The group was not forwarded, or has changed since `revision`.
    """
    check_drafter(uow, round_)
    lock_round(uow.session, round_)
    group = get_group(uow.session, round_, group_id)
    if len(reply := reply.strip()) > MAX_OPINION_LENGTH:
        raise AnswerRefused(field="reply")
    if reply == group.reply:
        return False
    if group.disposition != Disposition.PASSED_ON or group.revision != revision:
        raise GroupChanged
    group.reply = reply
    group.revision = revision + 1
    record_action(uow, round_, "replied", count=0, text=reply, group_id=group.id)
    return True
