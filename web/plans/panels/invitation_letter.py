"""Shows the invitation letter and its recipients to its signer and to the staff who send it.

The letter invites organisations to the meeting of a consultation round on a draft plan. Partners are outside
organisations with limited access to the plan.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from functools import partial
from typing import Final

from flask import render_template, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import select

from saanphaen.engine import Task, TaskState
from saanphaen.web.core.composition import Reading, current_or_new_reading, directory, reading
from saanphaen.web.core.display.provenance import describe_provenance_for_staff
from saanphaen.web.core.display.signers import SignatureBlock, build_signature_block
from saanphaen.web.core.display.skipped_tasks import skipped_tasks
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.partner_masking import is_partner
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.documents.letter_page import readable_letters
from saanphaen.web.plans.panels.round_query import RoundQuery
from saanphaen.web.plans.plan_page.page import visible_document
from saanphaen.web.plans.views import blueprint
from saanphaen.workflows.core.form_values import day, rows, text
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.positions.signature_blocks import printed_signature_lines
from saanphaen.workflows.plans.access.edition_access import Reader, classify_reader
from saanphaen.workflows.plans.documents.official_letters.context import LetterContext
from saanphaen.workflows.plans.documents.official_letters.facts import printed_number
from saanphaen.workflows.plans.documents.official_letters.printing import letters_of_task, preview_letter
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.editions.lifecycle import find_document, get_document
from saanphaen.workflows.plans.editions.required_files import HOLD_MEETING_STEP, PLAN_MEETING_STEP, SIGN_INVITATION_STEP
from saanphaen.workflows.plans.models import Document, PlanStep
from saanphaen.workflows.plans.queries.letters import (
    InvitationDetails,
    find_invitation_signing_task,
    read_invitation_details,
)
from saanphaen.workflows.plans.queries.rounds import ConsultationView
from saanphaen.workflows.plans.rules.paper_source import is_before_adoption
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import Sector
from saanphaen.workflows.processes.tasks.answers import submitted_variables

_SIGNING: Final = (PLAN_MEETING_STEP.process_id, SIGN_INVITATION_STEP)
_LETTER_LOCALE: Final = "th"  # regardless of the user's language


@blueprint.get("/<cycle>/<unit>/invitation")
@signed_in
@describe_route(_l("The signed invitation to a plan's consultation"), expect.PLAN_VIEWERS)
def invitation(cycle: str, unit: str) -> str:
    """Show the signed invitation of a round, by default the latest. Partners do not see the recipients."""
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        task = find_invitation_signing_task(read, document, RoundQuery().number)
        panel = invitation_letter_panel(read, task) if task is not None else None
        # An invitation that was signed on paper has no PDF or Word file.
        has_files = task is not None and any(
            letter.task.id == task.id for letter in readable_letters(read, document, LetterKind.INVITATION)
        )
        facts = {"document": document, "cycle": cycle, "unit": unit, "panel": panel, "has_files": has_files}
        return render_template("plans/invitation.html", **facts)


@blueprint.app_template_global()
def invitation_of(round_: ConsultationView) -> InvitationDetails | None:
    """Return the details of a round's invitation, or None until it has been sent."""
    if round_.instance_id is None or round_.meeting_date is None or round_.paper_id is not None:
        return None
    with current_or_new_reading() as read:
        return read_invitation_details(read, round_.instance_id)


@blueprint.app_template_global()
def invitation_number(key: str, round_: ConsultationView) -> str:
    """Return the number of a round's letter as it is printed."""
    if not round_.letter_number:
        return ""
    with current_or_new_reading() as read:
        document = get_document(read.session, key)
        task = find_invitation_signing_task(read, document, round_.round)
        at = task.ended_at if task is not None and task.ended_at else round_.opened_at
        return printed_number(read.session, document, LetterKind.INVITATION, round_.letter_number, at)


def invitation_letter_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the invitation to sign or, after the task, the invitation as the signer saw it."""
    applies = (task.process_id, task.element_id) == _SIGNING
    document = find_document(read.session, task.business_key or "") if applies else None
    if document is None:
        return None
    details = read_invitation_details(
        read, task.instance_id, until=task.id if task.state is TaskState.COMPLETED else None
    )
    meeting_answers = details.meeting_answers
    # No letter exists for a meeting that was held before the unit began to use the application.
    if not meeting_answers or (task.completed_by and is_before_adoption(read.session, task.id)):
        return None
    invited: dict[str, str] = {}
    for row in rows(meeting_answers.get("invitations")):
        if name := text(row, "name"):
            invited.setdefault(name, text(row, "sector"))  # A name that is listed twice is invited once.
    context = {
        "hides_names": is_partner(document),
        "count": len(invited),
        "note": text(meeting_answers, "comment"),
        "day": day(meeting_answers, "meeting_date"),
        "time": details.time,
        "place": text(meeting_answers, "place"),
        "channel": text(meeting_answers, "channel"),
    }
    load = partial(_letter, read, task, document, details, invited)
    return Contribution("plans/slots/letter.html", context, str(_("Invitation letter")), load)


def _letter(
    read: Reading, task: Task, document: Document, details: InvitationDetails, invited: dict[str, str]
) -> dict[str, object]:
    """Return the context of `plans/_letter.html`."""
    signed_letter = next((letter for letter in letters_of_task(read, document, task) if letter.is_signed_online), None)
    signer_answers = signed_letter.form_values if signed_letter else submitted_variables(read, task) or {}
    signer_answers = {} if signer_answers.get("outcome") == DecisionOutcome.RETURN else signer_answers
    with force_locale(_LETTER_LOCALE):
        signature = _signature(read, task)
    at = task.ended_at or read.now
    letter_context = LetterContext(
        kind=LetterKind.INVITATION, document=document, task=task, form_values=signer_answers, by=None, at=at
    )
    # The fields have Thai names: number, sending office, responsible office, contact and coordinator.
    fields, blocks = preview_letter(read, letter_context)
    return {
        # The language of the letter.
        "spoken": _LETTER_LOCALE,
        "number": fields["เลขที่"] if text(signer_answers, "document_number") else "",
        "dated": details.dated if signer_answers else None,
        "sender": fields["ส่วนราชการ"],
        "blocks": blocks,
        "foot": [fields[name] for name in ("เจ้าของเรื่อง", "ติดต่อ", "ผู้ประสานงาน") if fields[name]],
        "signature": signature,
        "signed_at": signed_letter.at if signed_letter else None,
        "signing_task_id": task.id if signed_letter else None,
        "hides_names": is_partner(document),
        "count": len(invited),
        "sectors": {
            sector: [name for name, invitee_sector in invited.items() if invitee_sector == sector] for sector in Sector
        },
    }


def send_invitation_panel(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that links to the signed letter from the open minutes task, so that somebody sends it."""
    applies = (task.process_id, task.element_id) == HOLD_MEETING_STEP and task.ended_at is None
    document = find_document(read.session, task.business_key or "") if applies else None
    if document is None or classify_reader(current_user.actor.capacity, document) is not Reader.OWN:
        return None
    cycle, _slash, unit = document.plan_key.partition("/")
    context = {"address": url_for("plans.invitation", cycle=cycle, unit=unit)}
    return Contribution("plans/slots/posting.html", context)


def _signature(read: Reading, task: Task) -> SignatureBlock:
    """Return the signature block, naming who signed and in what position, who skipped it, or who is to sign."""
    if skipped := skipped_tasks(read, [task]):
        return SignatureBlock(skipped[task.id])
    step = read.session.scalar(select(PlanStep).where(PlanStep.task_id == task.id)) if task.completed_by else None
    if step is not None and step.paper_id is not None:
        return SignatureBlock(describe_provenance_for_staff(read, step.paper_id))
    signed = None
    is_mine = task.ended_at is None and task.assignee in {None, current_user.person_id}
    if step is not None and step.outcome != DecisionOutcome.RETURN:
        signed = _printed_block(read, step.actor or "", step.capacity or "", step.done_at or read.now)
    elif is_mine and not current_user.actor.groups.isdisjoint(task.candidate_groups):
        signed = _printed_block(read, current_user.person_id, current_user.actor.capacity, read.now)
    if signed is not None and signed.posts:
        return signed
    return SignatureBlock("", list(directory().group_titles(read.session, task.candidate_groups[:1]).values()))


def _printed_block(read: Reading, person: str, capacity: str, at: dt.datetime) -> SignatureBlock:
    """Return a signature block with the lines that the letter's PDF has."""
    block = build_signature_block(read.session, person, capacity, at)
    return replace(block, posts=printed_signature_lines(read.session, capacity, at))
