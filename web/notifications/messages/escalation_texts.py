"""Describes a late task in the email to a superior: who has it, why it is late and what follows.

These facts are read when the email is written. The notification stores none of them, so it keeps no copy of a note.
"""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import ngettext

from engine import Task
from web.core.composition import Reading, directory, present_user
from web.core.permissions.partner_masking import hidden_office_label, hides_opinion_author, partner_mask_for
from web.core.text import labels
from web.core.text.formatting import bangkok_date, join_with_and, long_date
from web.core.text.translated_names import translated
from workflows.core.calendar import was_overdue_on_arrival
from workflows.deadlines.conversation.models import CaseNote
from workflows.deadlines.conversation.permissions import participant_in
from workflows.deadlines.conversation.queries import find_delay
from workflows.deadlines.conversation.time_rules import find_safe_date
from workflows.deadlines.due_dates import DeadlineState, OrganizationPositions
from workflows.deadlines.due_dates.escalation_forecast import next_escalation
from workflows.deadlines.due_dates.models import TaskDeadline
from workflows.deadlines.overview.models import ARRIVED_OVERDUE_CAUSE, DelayCause
from workflows.notifications.kinds import MessageKind
from workflows.notifications.messages import NotificationMessage
from workflows.organization.directory.position_holders import CachedPositions
from workflows.organization.safeguards.excluded_people import (
    excluded_people,
)
from workflows.organization.structure.calendar_areas import areas_of

_MAX_NAMED: Final = 3


def escalation_facts(read: Reading, message: NotificationMessage) -> list[tuple[str, str]]:
    """Return an escalation's labelled facts for the signed-in recipient, or none if its deadline no longer runs."""
    if message.kind is not MessageKind.OVERDUE_BELOW or "clock" not in message.facts:
        return []
    deadline = read.session.get(TaskDeadline, message.facts["clock"])
    if deadline is None or deadline.state != DeadlineState.RUNNING:
        return []
    task = read.tasks.get(str(deadline.task_id))
    positions = CachedPositions(OrganizationPositions(), read.session, read.now, task.candidate_groups)
    delay = find_delay(read.session, task.id)
    facts = [
        (_("Who has it"), _describe_holder(read, task, positions)),
        (_("Waiting since"), long_date(task.claimed_at if task.assignee and task.claimed_at else task.created_at)),
        (_("Cause"), _describe_cause(read, task, deadline, delay.explanation)),
    ]
    if delay.open_request is not None:
        facts.append(
            (_("Time requested"), _("Until %(date)s, not answered yet", date=long_date(delay.open_request.until)))
        )
    facts.append((_("Effect of the delay"), _describe_effect(read, task)))
    facts.append((_("Told next"), _describe_next(read, deadline.id, positions)))
    return facts


def _describe_holder(read: Reading, task: Task, positions: CachedPositions) -> str:
    if hides_opinion_author(task):
        return hidden_office_label()
    holders = {group: [holder.person for holder in positions.holders_of(group)] for group in task.candidate_groups}
    candidates = [*task.candidate_users, *(person for group in holders.values() for person in group)]
    excluded = excluded_people(read.session, task)
    people = (
        [task.assignee] if task.assignee else [person for person in dict.fromkeys(candidates) if person not in excluded]
    )
    groups = [group for group in holders if not set(people).isdisjoint(holders[group])] or list(holders)
    titles = ", ".join(directory().group_titles(read.session, groups[:_MAX_NAMED]).values())
    names = list(directory().names_of(read.session, people[:_MAX_NAMED]).values())
    if len(people) > _MAX_NAMED:
        names.append(ngettext("and %(num)d more", "and %(num)d more", len(people) - _MAX_NAMED))
    nobody = _("Nobody in this position may answer") if candidates else _("Nobody holds this position")
    who = ", ".join(names) if people else nobody
    return " · ".join(filter(None, (who, titles)))


def _describe_cause(read: Reading, task: Task, deadline: TaskDeadline, explanation: CaseNote | None) -> str:
    recorded = read.session.get(DelayCause, deadline.id)
    if recorded is None and was_overdue_on_arrival(deadline.due, deadline.started_at):
        return labels.label(labels.COUNTED_CAUSES, ARRIVED_OVERDUE_CAUSE)
    if recorded is None:
        return str(_("No cause given yet"))
    cause = labels.label(labels.DELAY_CAUSES, recorded.cause)
    if explanation is None or not explanation.text or explanation.cause != recorded.cause:
        return cause
    reader = present_user()
    if not participant_in(read, task, reader.person_id, reader.actor.groups).may_read(explanation):
        return cause
    mask = partner_mask_for(read, task.business_key)
    return f"{cause}: “{mask.mask_text(explanation.text) if mask else explanation.text}”"


def _describe_effect(read: Reading, task: Task) -> str:
    safe = find_safe_date(read, task)
    if safe is None:
        return str(_("No date of a planning cycle depends directly on this task."))
    date = long_date(safe.latest)
    target = {"milestone": translated(safe.milestone_name), "deadline": long_date(safe.deadline)}
    today = bangkok_date(read.now)
    if safe.latest >= today:
        return str(_("Finish by %(date)s at the latest to reach “%(milestone)s” by %(deadline)s.", date=date, **target))
    if safe.deadline < today:
        consequence = _("“%(milestone)s” was due on %(deadline)s.", **target)
    else:
        consequence = _("To reach “%(milestone)s” by %(deadline)s, later steps must finish early.", **target)
    passed = _("The latest safe date, %(date)s, has passed.", date=date)
    return f"{passed} {consequence}"


def _describe_next(read: Reading, deadline_id: int, positions: CachedPositions) -> str:
    upcoming = next_escalation(
        read.session, deadline_id, positions=positions, areas_of=areas_of, besides=present_user().person_id
    )
    if upcoming is None:
        return str(_("Nobody else will be told."))
    at, groups = upcoming
    return f"{join_with_and(list(directory().group_titles(read.session, groups).values()))} · {long_date(at)}"
