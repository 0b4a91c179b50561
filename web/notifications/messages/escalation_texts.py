"""Describes a late task in the email to a superior: the delay, what is asked, who has the task, and what follows.

These facts are read when the email is written. The notification stores none of them, so it keeps no copy of a note.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import replace
from itertools import groupby
from typing import Any, Final, NamedTuple

from flask_babel import gettext as _
from flask_babel import ngettext
from sqlalchemy import Row
from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, directory, present_user
from saanphaen.web.core.permissions.partner_masking import hidden_office_label, hides_opinion_author, partner_mask_for
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import bangkok_date, describe_received_overdue, join_with_and, long_date
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.notifications.messages.sentences import due_of
from saanphaen.web.notifications.messages.template_language import TemplatePart
from saanphaen.workflows.core.calendar import read_calendar, was_overdue_on_arrival
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.form_values import number, text
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.deadlines.conversation.models import CaseNote
from saanphaen.workflows.deadlines.conversation.permissions import participant_in
from saanphaen.workflows.deadlines.conversation.queries import find_delay
from saanphaen.workflows.deadlines.conversation.time_rules import find_safe_date
from saanphaen.workflows.deadlines.due_dates import DeadlineState, OrganizationPositions
from saanphaen.workflows.deadlines.due_dates.escalation_forecast import next_escalation
from saanphaen.workflows.deadlines.due_dates.queries import deadline_rows
from saanphaen.workflows.deadlines.due_dates.task_holders import TaskHolder, present_holders
from saanphaen.workflows.deadlines.overview.models import ARRIVED_OVERDUE_CAUSE, DelayCause
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.organization.custom_cases import is_custom_case
from saanphaen.workflows.organization.directory.position_holders import CachedPositions
from saanphaen.workflows.organization.roles import unit_of
from saanphaen.workflows.organization.supervision import first_positions_of
from saanphaen.workflows.organization.units import unit_names

_MAX_NAMED: Final = 3


class Escalation(NamedTuple):
    """The texts of an escalation email, in the order in which they are read."""

    subject: str
    headline: str  # The office, the delay and the task.
    delay: str  # The words of the headline that are highlighted.
    context: str  # The plan or case, and the due date.
    request: str  # What is asked of the reader.
    cause: str
    holder: str  # Who has the task, and since when.
    button: str
    outlook: str  # The effect on the planning cycle, and who is told next.

    @property
    def status(self) -> str:
        """What a summary or an office's own template says after its sentence about the delay."""
        return " ".join(filter(None, (self.request, self.cause, self.holder, self.outlook)))

    def parts(self, why: str) -> list[TemplatePart]:
        """Return the body of the email. `why` explains why the reader gets it."""
        parts = (
            TemplatePart(self.headline, style="headline"),
            TemplatePart(self.context, style="context"),
            TemplatePart(self.request),
            TemplatePart(self.cause, style="quote"),
            TemplatePart(self.holder),
            TemplatePart(block="link"),
            TemplatePart(self.outlook),
            TemplatePart(why, style="footnote"),
        )
        return [part for part in parts if part.words or part.block]


def with_late_office(read: Reading, message: NotificationMessage) -> NotificationMessage:
    """Add to an escalation the office that has the task. National work is named by its position."""
    deadline = _running_deadline(read, message)
    if deadline is None:
        return message
    task = _load_task(read.session, read, deadline.task_id)
    people = [task.assignee] if task.assignee else task.candidate_users
    groups = task.candidate_groups or first_positions_of(read.session, people, read.now)
    unit = unit_of(groups)
    if hides_opinion_author(task):
        office = hidden_office_label()
    elif unit != NATION and (names := unit_names(read.session, {unit}).get(unit)):
        office = names.name_th if language() == "th" else names.name_en or translated(names.name_th)
    else:
        office = ", ".join(directory().group_titles(read.session, groups[:_MAX_NAMED]).values())
    return replace(message, facts={**message.facts, "office": office})


def describe_escalation(read: Reading, message: NotificationMessage, subject: TaskSubject | None) -> Escalation | None:
    """Return an escalation's texts for the signed-in recipient, or None if its deadline no longer runs."""
    deadline = _running_deadline(read, message)
    if deadline is None:
        return None
    task = _load_task(read.session, read, deadline.task_id)
    positions = CachedPositions(
        OrganizationPositions(), read.session, read.now, task.candidate_groups, task_ids=[task.id]
    )
    notes = find_delay(read.session, task.id)
    until = notes.open_request.until if notes.open_request else None
    names = {"task": text(message.facts, "name"), "office": text(message.facts, "office") or deadline.unit}
    days = number(message.facts, "working_days_late") or 0
    if message.facts.get("came_late"):
        delay = describe_received_overdue(days)
        headline = _("“%(task)s” of %(office)s: %(delay)s.", delay=delay, **names)
    else:
        delay = ngettext("%(num)d working day late", "%(num)d working days late", max(days, 1))
        headline = _("%(office)s is %(delay)s with “%(task)s”.", delay=delay, **names)
    due = _("due %(date)s", date=due_of(message.facts))
    outlook = (_describe_risk(read, task, until), _describe_next(read, deadline, positions))
    return Escalation(
        subject=f"{delay[:1].upper()}{delay[1:]}: {names['task']} – {names['office']}",
        headline=headline,
        delay=delay,
        context=" · ".join(filter(None, (subject.title if subject else "", due))),
        request=_describe_request(read, task, notes.open_request),
        cause=_describe_cause(read, task, deadline, notes.explanation),
        holder=_describe_holders(read, task, positions),
        button=_("Open the request") if until else _("Open the task"),
        outlook=" ".join(filter(None, outlook)),
    )


def _running_deadline(read: Reading, message: NotificationMessage) -> Row[Any] | None:
    if message.kind is not MessageKind.OVERDUE_BELOW or "clock" not in message.facts:
        return None
    deadline = next(iter(deadline_rows(read.session, [message.facts["clock"]]).values()), None)
    return deadline if deadline is not None and deadline.state == DeadlineState.RUNNING else None


@once_per_reading
def _load_task(_session: Session, read: Reading, task_id: int) -> Task:
    return read.tasks.get(str(task_id))


def _describe_request(read: Reading, task: Task, request: CaseNote | None) -> str:
    if request is None or request.until is None:
        return ""
    name = directory().names_of(read.session, [request.author]).get(request.author, "")
    who = hidden_office_label() if hides_opinion_author(task) else name
    asked = _("%(who)s asks for time until %(date)s.", who=who, date=long_date(request.until))
    unanswered = _("Nobody has answered.")
    return f"{asked} {unanswered}"


def _describe_holders(read: Reading, task: Task, positions: CachedPositions) -> str:
    """Say who has the task, in one sentence for each day on which somebody got it."""
    holders = present_holders(read, task, positions)
    if not holders:
        titles = ", ".join(directory().group_titles(read.session, task.candidate_groups[:_MAX_NAMED]).values())
        has_candidates = task.candidate_users or any(map(positions.holders_of, task.candidate_groups))
        nobody = _("Nobody in this position may answer") if has_candidates else _("Nobody holds this position")
        return f"{nobody}: {titles}." if titles and not hides_opinion_author(task) else f"{nobody}."
    if hides_opinion_author(task):
        return _describe_tenure(read, task, hidden_office_label(), bangkok_date(holders[0].since))
    sentences = [_("Nobody has claimed the task.")] if len(holders) > 1 else []
    for day, same_day in groupby(holders, lambda holder: bangkok_date(holder.since)):
        sentences.append(_describe_tenure(read, task, _name_holders(read, list(same_day)), day))
    return " ".join(sentences)


def _name_holders(read: Reading, holders: Sequence[TaskHolder]) -> str:
    named = holders[:_MAX_NAMED]
    names = list(directory().names_of(read.session, [holder.person for holder in named]).values())
    if len(holders) > _MAX_NAMED:
        names.append(ngettext("and %(num)d more", "and %(num)d more", len(holders) - _MAX_NAMED))
    positions = sorted({holder.position for holder in named if holder.position})
    titles = ", ".join(directory().group_titles(read.session, positions).values())
    return ", ".join(names) + (f" ({titles})" if titles else "")


def _describe_tenure(read: Reading, task: Task, who: str, since: dt.date) -> str:
    today = bangkok_date(read.now)
    if since >= today:
        return str(_("The task has been with %(who)s only since today.", who=who))
    days_off = read_calendar(read.session, areas_of(read.session, unit_of(task.candidate_groups))).non_working_days
    return str(
        ngettext(
            "The task has been with %(who)s for %(num)d working day, since %(date)s.",
            "The task has been with %(who)s for %(num)d working days, since %(date)s.",
            days_off.between(since, today),
            who=who,
            date=long_date(since),
        )
    )


def _describe_cause(read: Reading, task: Task, deadline: Row[Any], explanation: CaseNote | None) -> str:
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
    safe = None if is_custom_case(task.process_id, task.business_key) else find_safe_date(read, task)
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


def _describe_next(read: Reading, deadline: Row[Any], positions: CachedPositions) -> str:
    upcoming = next_escalation(
        read.session, deadline, positions=positions, areas_of=areas_of, besides=present_user().person_id
    )
    if upcoming is None:
        return ""
    at, groups = upcoming
    titles = join_with_and(list(directory().group_titles(read.session, groups).values()))
    return str(_("If it is still late on %(date)s, %(who)s will be told.", who=titles, date=long_date(at)))
