"""The letter of invitation with all who get it: before whoever signs it, and for those who send it out."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import dropwhile
from typing import Final

from flask import render_template, request, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import select

from engine import NotAuthorized, Task, TaskState
from web.core.composition import Reading, directory, reading
from web.core.panels import Panel
from web.core.route_guards import signed_in
from web.core.signers import Signature, signature_of
from web.core.skipped_tasks import skipped_tasks
from web.plans.page import visible_document
from web.plans.views import blueprint
from web.tasks.kept import given_in
from web.text.formatting import bangkok_date
from workflows.plans.concerning import editions_before
from workflows.plans.cycles import plan_key
from workflows.plans.documents import find_document
from workflows.plans.enclosures import INVITING, MEETING
from workflows.plans.models import Step
from workflows.plans.queries.letters import invitation_signed_in
from workflows.plans.reach import Reader, reader_of
from workflows.plans.states import Outcome, Sector
from workflows.plans.values import day, mapping, number, rows, text

_SIGNING: Final = (MEETING.process_id, INVITING)
_MINUTES: Final = (MEETING.process_id, "hold_meeting")
_WRITTEN_IN: Final = "th"  # whatever the language of whoever signs or prints it
_LATEST: Final = 1_000  # finished steps of a round, among which the planning of its meeting is sought


@blueprint.get("/<cycle>/<unit>/invitation")
@signed_in
def invitation(cycle: str, unit: str) -> str:
    """Show the signed letter of a round, or of the last one, to the people of the plan's unit."""
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        if reader_of(current_user.actor.capacity, document) is not Reader.OWN:
            raise NotAuthorized
        task = invitation_signed_in(read, document, request.args.get("round", type=int))
        panel = letter_panel(read, task) if task is not None else None
        return render_template("plans/invitation.html", document=document, cycle=cycle, unit=unit, panel=panel)


def letter_panel(read: Reading, task: Task) -> Panel | None:
    """The invitation that is to be signed, above the form; afterwards as it lay there."""
    is_asked = (task.process_id, task.element_id) == _SIGNING
    document = find_document(read.session, task.business_key or "") if is_asked else None
    if document is None:
        return None
    planned = _planned(read, task)
    meeting, edition = mapping(task.variables.get("meeting")), number(task.variables, "edition")
    if task.ended_at is not None:  # the meeting may have been planned anew since
        meeting = {**planned, "date": planned.get("meeting_date")} if planned else {}
        edition = editions_before(read.session, task).get(document.plan_key)
    if not meeting:
        return None
    invited: dict[str, str] = {}
    for row in rows(meeting.get("invitations")):
        if name := text(row, "name"):
            invited.setdefault(name, text(row, "sector"))  # who stands there twice is invited once
    signed = given_in(read, task) or {}
    signed = {} if signed.get("outcome") == Outcome.RETURN else signed
    signed_on = bangkok_date(task.ended_at) if task.ended_at and signed.get("outcome") == Outcome.SIGN else None
    with force_locale(_WRITTEN_IN):
        signature = _signature(read, task)
    context = {
        "spoken": _WRITTEN_IN,
        "number": text(signed, "document_number"),
        "dated": day(signed, "document_date") or signed_on,
        "plan": document.title,
        "edition": edition,
        "date": day(meeting, "date"),
        "place": text(meeting, "place"),
        "channel": text(meeting, "channel"),
        "signature": signature,
        "count": len(invited),
        "sectors": {sector: [name for name, its in invited.items() if its == sector] for sector in Sector},
        "note": text(planned, "comment"),
    }
    return Panel("letter", str(_("The letter of invitation")), "plans/_panel_letter.html", context, first=True)


def posting_panel(read: Reading, task: Task) -> Panel | None:
    """The way to the signed letter, above the minutes that are still to be written: somebody must send it out."""
    is_asked = (task.process_id, task.element_id) == _MINUTES and task.ended_at is None
    document = find_document(read.session, task.business_key or "") if is_asked else None
    if document is None or reader_of(current_user.actor.capacity, document) is not Reader.OWN:
        return None
    cycle, _slash, unit = document.plan_key.partition("/")
    context = {"address": url_for("plans.invitation", cycle=cycle, unit=unit)}
    return Panel("posting", str(_("The letter of invitation")), "plans/_panel_posting.html", context, first=True)


def _signature(read: Reading, task: Task) -> Signature:
    """Return what stands under the letter: who has signed and as what, who has skipped that, or who is to sign."""
    if skipped := skipped_tasks(read, [task]):
        return Signature(skipped[task.id])
    step = read.session.scalar(select(Step).where(Step.task_id == task.id)) if task.completed_by else None
    signed, is_mine = None, task.ended_at is None and task.assignee == current_user.person_id
    if step is not None and step.outcome != Outcome.RETURN:
        signed = signature_of(read.session, step.actor or "", step.capacity or "", step.done_at or read.now)
    elif is_mine and not current_user.actor.groups.isdisjoint(task.candidate_groups):
        signed = signature_of(read.session, current_user.person_id, current_user.actor.capacity, read.now)
    if signed is not None and signed.posts:
        return signed
    return Signature("", list(directory().group_titles(read.session, task.candidate_groups[:1]).values()))


def _planned(read: Reading, task: Task) -> Mapping[str, object]:
    """Return what those who planned the meeting had entered when the task came."""
    finished = read.history.latest(task.instance_id, limit=_LATEST, kinds=("task_completed",))
    if task.state is TaskState.COMPLETED:
        finished = list(dropwhile(lambda entry: entry.details.get("task") != task.id, finished))
    planned = next((entry.details for entry in finished if entry.element_id == MEETING.element_id), {})
    return mapping(planned.get("variables"))
