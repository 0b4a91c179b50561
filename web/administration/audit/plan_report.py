"""The printable audit report of one plan, written for a senior official.

It lists the decisions in order, with their files and remarks, and with what the unit and the desk did between them. It
also says who read the files and whether the record is intact.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from typing import Final

from flask import render_template
from flask_login import current_user
from sqlalchemy import case, func, select

from web.administration.audit.national_review import (
    circulars_by_whom,
    is_accepted,
    last_acceptance,
    last_signature,
    missed_intake,
    signature_before,
    still_unsigned,
    unsigned_submissions,
)
from web.administration.audit.paper_records import confirmations_of
from web.administration.audit.report_comparison import compare
from web.administration.audit.signatures import (
    decided_before,
    people_in,
    rights_of,
    rights_to_skip,
    shortcut_to,
    signed_at,
)
from web.administration.audit.verification_status import proof_of
from web.administration.audit.views import blueprint
from web.core.composition import Reading, directory, reading
from web.core.permissions.route_guards import requires_role
from web.plans.plan_page.edition_panel import committee_skipped, last_resolved, sent_unresolved
from web.plans.plan_page.history import Happening, between_decisions
from web.plans.plan_page.page import PlanView, visible_document
from web.plans.plan_page.rejections import said_in_steps
from workflows.organization.authority import AUDITOR
from workflows.organization.bodies import Outcome
from workflows.plans.access.read_log import editions_holding
from workflows.plans.editions.required_files import INVITING
from workflows.plans.models import FileRead, PlanFile
from workflows.plans.queries import ObservationView, PlanPage
from workflows.plans.queries.registers import DecisionView
from workflows.plans.registration.audit import matches_trail
from workflows.plans.schedule.cycles import plan_key

MOST_READERS: Final = 1_000
_STILL_THERE: Final = (PlanFile.id == FileRead.file_id) & (PlanFile.sha256 == FileRead.sha256)


@dataclass(frozen=True, slots=True)
class Turn:
    """One decision, and what followed it until the next."""

    decision: DecisionView
    remarks: Sequence[tuple[str, ObservationView | None]]  # each with its entry in the register, where it has one
    followed: Sequence[Happening]


def course_of(read: Reading, page: PlanPage) -> list[Turn]:
    """Return the decisions on a plan, oldest first."""
    between = between_decisions(page, circulars_by_whom(read, page), said_in_steps(read, page))
    turns = []
    for decision in reversed(page.decisions):
        turns.append(Turn(decision, _remarks(page, decision), [one for one in between if one.at >= decision.at]))
        between = [one for one in between if one.at < decision.at]
    return turns[::-1]


def _remarks(page: PlanPage, decision: DecisionView) -> list[tuple[str, ObservationView | None]]:
    kept = {one.text: one for one in page.observations if one.decision_id == decision.id}
    return [(text, kept.get(text)) for text in dict.fromkeys((*decision.remarks, *kept))]


@blueprint.get("/plans/<cycle>/<unit>")
@requires_role(AUDITOR)
def report(cycle: str, unit: str) -> str:
    """Show the report of a plan, made to be printed."""
    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        kept_at = case((PlanFile.edition_id.is_(None), PlanFile.uploaded_at)).label("kept_at")
        same = (FileRead.person_id, FileRead.capacity, FileRead.name, FileRead.sha256, PlanFile.role, kept_at)
        first, last = func.min(FileRead.at).label("first"), func.max(FileRead.at).label("last")
        wanted = select(*same, func.count().label("times"), first, last).where(FileRead.document_id == document.id)
        wanted = wanted.outerjoin_from(FileRead, PlanFile, _STILL_THERE)
        readers = read.session.execute(wanted.group_by(*same).order_by(first, *same).limit(MOST_READERS + 1)).all()
        view = PlanView(read, current_user, document)
        if document.is_registered:
            return render_template(
                "registration/report.html",
                view=view,
                matches=matches_trail(read, document.plan_key),
                differences=compare(read, document, view.page).differences,
                proof=proof_of(read),
            )
        moved_by = {change.actor for due in view.dates for change in due.reissues}
        course = course_of(read, view.page)
        between = {one.actor for turn in course for one in turn.followed if one.actor}
        unsigned = unsigned_submissions(read, view.page)
        compared, unresolved = compare(read, document, view.page), sent_unresolved(view.page)
        invitations = [one for one in view.page.steps if one.element_id == INVITING and one.outcome == Outcome.SIGN]
        decisions = [one for one in view.page.decisions if one.outcome != Outcome.SKIPPED and not one.is_receipt]
        acts = [(one.actor, one.capacity, one.at) for one in decisions]
        acts += [(one.actor, one.capacity, one.at) for one in compared.letters]
        acts += [(one.actor or "", one.capacity or "", one.done_at) for one in invitations if one.done_at]
        confirmations = confirmations_of(read, document)
        rights = rights_of(read, [*acts, *confirmations.values()], compared.decided)
        skippers = rights_to_skip(read, view.page.left_out)
        named = {current_user.person_id, *(one.person_id for one in readers), *moved_by, *between}
        named |= people_in([*rights.values(), *skippers.values()]) | {who for who, _at in skippers}
        named |= {who for who, _capacity, _at in confirmations.values()}
        return render_template(
            "audit/report.html",
            view=view,
            course=course,
            unsigned=unsigned,
            still_unsigned=still_unsigned(view.page, unsigned),
            last_signature=last_signature(view.page),
            signature_before=partial(signature_before, view.page),
            accepted=last_acceptance(view.page),
            is_accepted=partial(is_accepted, view.page),
            decided_before=partial(decided_before, view.page),
            missed=missed_intake(read, document, view.page),
            unresolved=unresolved,
            shortcut=shortcut_to(view.page, unresolved, compared.done),
            invitations=invitations,
            compared=compared,
            rights=rights,
            confirmations=confirmations,
            skippers=skippers,
            said_of=[],
            committee_skipped=committee_skipped(view.page.decisions, unresolved),
            last_resolved=last_resolved(view.page.decisions),
            signed_at=partial(signed_at, view.page),
            document=document,
            editions=editions_holding(read.session, [document.id]),
            readers=readers[:MOST_READERS],
            has_more=len(readers) > MOST_READERS,
            names=directory().names_then(read.session, named),
            proof=proof_of(read),
        )
