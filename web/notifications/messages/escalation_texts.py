"""Describes a late task in the email to a superior: what is asked, or who has the task, and what follows.

These facts are read when the email is written. The notification stores none of them, so it keeps no copy of a note.
"""

from __future__ import annotations

import datetime as dt
from typing import Final, NamedTuple

from flask_babel import gettext as _
from flask_babel import ngettext

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, directory, present_user
from saanphaen.web.core.permissions.partner_masking import hidden_office_label, hides_opinion_author, partner_mask_for
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import bangkok_date, describe_received_overdue, join_with_and, long_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.notifications.messages.sentences import due_of
from saanphaen.workflows.core.calendar import was_overdue_on_arrival
from saanphaen.workflows.core.form_values import number, text
from saanphaen.workflows.deadlines.conversation.models import CaseNote
from saanphaen.workflows.deadlines.conversation.permissions import participant_in
from saanphaen.workflows.deadlines.conversation.queries import find_delay
from saanphaen.workflows.deadlines.conversation.time_rules import find_safe_date
from saanphaen.workflows.deadlines.due_dates import DeadlineState, OrganizationPositions
from saanphaen.workflows.deadlines.due_dates.escalation_forecast import next_escalation
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.overview.models import ARRIVED_OVERDUE_CAUSE, DelayCause
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.organization.directory.position_holders import CachedPositions
from saanphaen.workflows.organization.requests.exclusions import excluded_people
from saanphaen.workflows.organization.structure.calendar_areas import areas_of

_MAX_NAMED: Final = 3


class Escalation(NamedTuple):
    """The texts of an escalation email, in the order in which they are read."""

    subject: str
    opening: str  # What is asked of the reader, or else who has the task.
    button: str
    background: str  # Which task was due when.
    outlook: str  # The effect on the planning cycle, and who is told next.


def describe_escalation(read: Reading, message: NotificationMessage, subject: TaskSubject | None) -> Escalation | None:
    """Return an escalation's texts for the signed-in recipient, or None if its deadline no longer runs."""
    if message.kind is not MessageKind.OVERDUE_BELOW or "clock" not in message.facts:
        return None
    deadline = read.session.get(TaskDeadline, message.facts["clock"])
    if deadline is None or deadline.state != DeadlineState.RUNNING:
        return None
    task = read.tasks.get(str(deadline.task_id))
    positions = CachedPositions(OrganizationPositions(), read.session, read.now, task.candidate_groups)
    delay = find_delay(read.session, task.id)
    until = delay.open_request.until if delay.open_request else None
    cause = _describe_cause(read, task, deadline, delay.explanation)
    if delay.open_request and until:
        author = delay.open_request.author
        who = (
            hidden_office_label()
            if hides_opinion_author(task)
            else directory().names_of(read.session, [author]).get(author, "")
        )
        asked = _("%(who)s asks for time until %(date)s.", who=who, date=long_date(until))
        opening = [asked, cause, _("Nobody has answered.")]
    else:
        opening = [_describe_holder(read, task, positions), cause]
    name = translated(text(message.facts, "name"))
    unit = subject.unit if subject else ""
    background = _(
        "%(task)s was due on %(date)s.",
        task=f"“{name}”" + (f" ({subject.title})" if subject else ""),
        date=due_of(message.facts),
    )
    office = translated(text(message.facts, "office")) or " – ".join(filter(None, (name, unit)))
    days_late = max(number(message.facts, "working_days_late") or 0, 1)
    return Escalation(
        subject=f"{describe_received_overdue(0)}: {office}"
        if message.facts.get("came_late")
        else ngettext("%(num)d working day late: %(who)s", "%(num)d working days late: %(who)s", days_late, who=office),
        opening=" ".join(filter(None, opening)),
        button=_("Open the request") if until else _("Open the task"),
        background=background,
        outlook=" ".join(
            filter(None, (_describe_risk(read, task, until), _describe_next(read, deadline.id, positions)))
        ),
    )


def _describe_holder(read: Reading, task: Task, positions: CachedPositions) -> str:
    since = long_date(task.claimed_at if task.assignee and task.claimed_at else task.created_at)
    if hides_opinion_author(task):
        return str(_("The task has been with %(who)s since %(date)s.", who=hidden_office_label(), date=since))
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
    if not people:
        nobody = _("Nobody in this position may answer") if candidates else _("Nobody holds this position")
        return f"{nobody}: {titles}." if titles else f"{nobody}."
    who = ", ".join(names) + (f" ({titles})" if titles else "")
    return str(_("The task has been with %(who)s since %(date)s.", who=who, date=since))


def _describe_cause(read: Reading, task: Task, deadline: TaskDeadline, explanation: CaseNote | None) -> str:
    recorded = read.session.get(DelayCause, deadline.id)
    if recorded is not None:
        cause = labels.label(labels.DELAY_CAUSES, recorded.cause)
        if explanation and explanation.cause == recorded.cause and (words := _readable_text(read, task, explanation)):
            return f"{cause}: “{words}”"
    elif was_overdue_on_arrival(deadline.due, deadline.started_at):
        cause = labels.label(labels.COUNTED_CAUSES, ARRIVED_OVERDUE_CAUSE)
    else:
        return ""
    return str(_("Cause: %(cause)s.", cause=cause))


def _readable_text(read: Reading, task: Task, note: CaseNote) -> str:
    reader = present_user()
    if not note.text or not participant_in(read, task, reader.person_id, reader.actor.groups).may_read(note):
        return ""
    mask = partner_mask_for(read, task.business_key)
    return mask.mask_text(note.text) if mask else note.text


def _describe_risk(read: Reading, task: Task, requested: dt.date | None) -> str:
    """Return the effect on a date of the cycle, if the latest safe date has come or the request goes beyond it."""
    safe = find_safe_date(read, task)
    today = bangkok_date(read.now)
    if safe is None or (safe.latest > today and safe.latest >= (requested or today)):
        return ""
    date = long_date(safe.latest)
    target = {"milestone": translated(safe.milestone_name), "deadline": long_date(safe.deadline)}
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
        return ""
    at, groups = upcoming
    titles = join_with_and(list(directory().group_titles(read.session, groups).values()))
    return str(_("%(who)s will be told on %(date)s.", who=titles, date=long_date(at)))
