"""Suggests the next action for a plan's consultation or committee meeting, for the plan's page."""

from __future__ import annotations

from flask import url_for
from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.participation.opinions.task_panels import register_of
from saanphaen.web.plans.plan_page.next_action import NextAction
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.committees.process import HOLD, MEETING
from saanphaen.workflows.participation.committees.task_items import undecided_item_of_task
from saanphaen.workflows.participation.invitations.queries import list_invitees
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.plans.editions.required_files import HOLD_MEETING_STEP
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.wet_signatures import secretary_of
from saanphaen.workflows.plans.queries import PlanPage, StepView
from saanphaen.workflows.plans.queries.rounds import RoundView
from saanphaen.workflows.plans.tracking.plan_status import COMMENT_PERIOD_STEP
from saanphaen.workflows.processes.bindings.waiting import load_waiting_states


def meeting_action(read: Reading, document: Document, page: PlanPage, step: StepView | None) -> NextAction | None:
    """Return the work that comes before a task, or that can be done while the public may still comment."""
    if step is None:
        # `COMMENT_PERIOD_STEP` is the wait for the end of the public comment period.
        is_window_open = any(pending.step == COMMENT_PERIOD_STEP for pending in page.pending)
        return _answers_action(read, document, page.rounds[-1]) if is_window_open else None
    if (step.process_id, step.element_id) == HOLD_MEETING_STEP and page.rounds:
        return _invitations_action(read, document, page.rounds[-1])
    return _committee_action(read, document, step) if secretary_of(document) in step.groups else None


def _invitations_action(read: Reading, document: Document, round_: RoundView) -> NextAction | None:
    if round_.meeting_date is None or round_.meeting_date <= day_of(read.now):
        return None
    unreached = sum(
        not (invitee.participation.reply or (invitee.contact and invitee.contact.sent_at))
        for invitee in list_invitees(read.session, round_.id)
    )
    url = url_for("invitations.show", unit=document.unit, round_id=round_.id)
    date = _("The meeting is on %(date)s.", date=long_date(round_.meeting_date))
    if not unreached:
        return _meeting_link_action(document, _("Prepare for the meeting"), date, url)
    count = _("Invitees who have neither been emailed nor replied: %(count)s.", count=unreached)
    return _meeting_link_action(document, _("Send the invitations and collect the replies"), f"{date} {count}", url)


def _answers_action(read: Reading, document: Document, round_: RoundView) -> NextAction | None:
    if (register := register_of(document.plan_key, round_.round)) is None:
        return None
    opinions = tally_opinions(read.session, register.round)
    if not (count := opinions.held + opinions.unanswered):
        return None
    text = _("Opinions without an answer: %(count)s. You can answer them while more arrive.", count=count)
    # "desk" is the overview page of the round's opinion register.
    url = register.url("desk") if register.may_edit_round else ""
    return NextAction(_("Answer the opinions received"), text, url, _("Open the register"))


def _committee_action(read: Reading, document: Document, step: StepView) -> NextAction | None:
    if (item := undecided_item_of_task(read.session, step.task_id)) is None:
        return None
    meeting = read.session.get_one(Meeting, item.meeting_id)
    url = url_for("committees.show", meeting_id=meeting.id)
    date = _("The meeting is on %(date)s.", date=long_date(meeting.day))
    for waiting in load_waiting_states(read, MEETING, [meeting])[0].steps:
        if waiting.action != HOLD:
            due = _("This step is due on %(date)s.", date=long_date(waiting.due_at)) if waiting.due_at else ""
            return _meeting_link_action(document, translated(waiting.name), f"{due} {date}".strip(), url)
    return (
        _meeting_link_action(document, _("Prepare for the meeting"), date, url)
        if meeting.day > day_of(read.now)
        else None
    )


def _meeting_link_action(document: Document, title: str, text: str, url: str) -> NextAction:
    may_act = current_access(ParticipationAccess).may_write(document.unit)
    return NextAction(title, text, url if may_act else "", _("Open the meeting"))
