"""The printable audit report of one plan, written for a senior official.

It lists the decisions in order, with their files and remarks, and with what the unit and the national reviewers did
between them. It also says who read the files and whether the record is intact.

An edition is a numbered version of the plan, a resolution is a committee's formal decision, and a capacity is the
position in which a person acted.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from typing import Final

from flask import render_template
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import case, func, select

from saanphaen.web.administration.audit.verification_status import load_verification_status
from saanphaen.web.administration.audit.views import blueprint
from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.plans.plan_page.edition_panel import (
    committee_skipped,
    edition_sent_without_resolution,
    last_unskipped_resolution,
)
from saanphaen.web.plans.plan_page.history import PlanEvent, events_between_decisions
from saanphaen.web.plans.plan_page.page import PlanView, visible_document
from saanphaen.web.plans.plan_page.rejections import read_step_answers
from saanphaen.workflows.organization.authority import AUDITOR
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.access.read_log import editions_containing_files
from saanphaen.workflows.plans.editions.required_files import SIGN_INVITATION_STEP
from saanphaen.workflows.plans.models import FileRead, PlanFile
from saanphaen.workflows.plans.queries import PlanPage, RemarkView
from saanphaen.workflows.plans.queries.registers import DecisionView
from saanphaen.workflows.plans.registration.audit import matches_trail
from saanphaen.workflows.plans.schedule.cycles import plan_key

MAX_READERS: Final = 1_000
_IS_SAME_FILE: Final = (PlanFile.id == FileRead.file_id) & (PlanFile.sha256 == FileRead.sha256)


@dataclass(frozen=True, slots=True)
class DecisionSection:
    """One decision in the report, with its remarks and the events up to the next decision."""

    decision: DecisionView
    remarks: Sequence[tuple[str, RemarkView | None]]  # each with its entry in the register, where it has one
    following_events: Sequence[PlanEvent]


def decision_sections(read: Reading, page: PlanPage) -> list[DecisionSection]:
    """Return the decisions on a plan, oldest first."""
    from saanphaen.web.administration.audit.national_review import circulars_with_recorders

    events = events_between_decisions(page, circulars_with_recorders(read, page), read_step_answers(read, page))
    sections = []
    for decision in reversed(page.decisions):
        sections.append(
            DecisionSection(decision, _remarks(page, decision), [event for event in events if event.at >= decision.at])
        )
        events = [event for event in events if event.at < decision.at]
    return sections[::-1]


def _remarks(page: PlanPage, decision: DecisionView) -> list[tuple[str, RemarkView | None]]:
    registered = {remark.text: remark for remark in page.registered_remarks if remark.decision_id == decision.id}
    return [(text, registered.get(text)) for text in dict.fromkeys((*decision.remarks, *registered))]


@blueprint.get("/plans/<cycle>/<unit>")
@requires_role(AUDITOR)
@describe_route(_l("Audit report of the plan"), expect.PLAN_AUDITORS)
def report(cycle: str, unit: str) -> str:
    """Show the printable audit report of a plan."""
    from saanphaen.web.administration.audit.national_review import (
        is_accepted,
        last_acceptance,
        last_signature,
        missed_intake,
        signature_before,
        still_unsigned,
        unsigned_submissions,
    )
    from saanphaen.web.administration.audit.paper_records import paper_record_confirmations
    from saanphaen.web.administration.audit.report_comparison import compare_report_with_history
    from saanphaen.web.administration.audit.signatures import (
        decided_before,
        files_at_signature,
        find_committee_bypass,
        load_signing_rights,
        people_named_in_rights,
        rights_to_skip,
    )

    with reading() as read:
        document = visible_document(read, current_user, plan_key(cycle, unit))
        # The upload time of a file that belongs to the plan as a whole instead of to an edition.
        kept_at = case((PlanFile.edition_id.is_(None), PlanFile.uploaded_at)).label("kept_at")
        group_columns = (FileRead.person_id, FileRead.capacity, FileRead.name, FileRead.sha256, PlanFile.role, kept_at)
        first = func.min(FileRead.at).label("first")
        last = func.max(FileRead.at).label("last")
        query = select(*group_columns, func.count().label("times"), first, last).where(
            FileRead.document_id == document.id
        )
        query = query.outerjoin_from(FileRead, PlanFile, _IS_SAME_FILE)
        readers = read.session.execute(
            query.group_by(*group_columns).order_by(first, *group_columns).limit(MAX_READERS + 1)
        ).all()
        view = PlanView(read, current_user, document)
        # A registered plan was approved outside the application, so it gets a shorter report.
        if document.is_registered:
            return render_template(
                "registration/report.html",
                view=view,
                matches=matches_trail(read, document.plan_key),
                differences=compare_report_with_history(read, document, view.page).differences,
                proof=load_verification_status(read),
            )
        rescheduled_by = {change.actor for due in view.dates for change in due.reschedulings}
        sections = decision_sections(read, view.page)
        event_actors = {event.actor for section in sections for event in section.following_events if event.actor}
        unsigned = unsigned_submissions(read, view.page)
        comparison = compare_report_with_history(read, document, view.page)
        edition_without_resolution = edition_sent_without_resolution(view.page)
        invitations = [
            step
            for step in view.page.steps
            if step.element_id == SIGN_INVITATION_STEP and step.outcome == DecisionOutcome.SIGN
        ]
        decisions = [
            decision
            for decision in view.page.decisions
            if decision.outcome != DecisionOutcome.SKIPPED and not decision.is_receipt
        ]
        # Each decision and signature is shown with evidence that the person had the authority for it.
        actions = [(decision.actor, decision.capacity, decision.at) for decision in decisions]
        actions += [(letter.actor, letter.capacity, letter.at) for letter in comparison.letters]
        actions += [(step.actor or "", step.capacity or "", step.done_at) for step in invitations if step.done_at]
        confirmations = paper_record_confirmations(read, document)
        rights = load_signing_rights(read, [*actions, *confirmations.values()], comparison.decision_entries)
        skip_rights = rights_to_skip(read, view.page.skips)
        person_ids = {current_user.person_id, *(reader.person_id for reader in readers), *rescheduled_by, *event_actors}
        person_ids |= people_named_in_rights([*rights.values(), *skip_rights.values()]) | {
            person_id for person_id, _at in skip_rights
        }
        person_ids |= {person_id for person_id, _capacity, _at in confirmations.values()}
        return render_template(
            "audit/report.html",
            view=view,
            sections=sections,
            unsigned=unsigned,
            still_unsigned=still_unsigned(view.page, unsigned),
            last_signature=last_signature(view.page),
            signature_before=partial(signature_before, view.page),
            last_acceptance=last_acceptance(view.page),
            is_accepted=partial(is_accepted, view.page),
            decided_before=partial(decided_before, view.page),
            missed_intake=missed_intake(read, document, view.page),
            edition_without_resolution=edition_without_resolution,
            committee_bypass=find_committee_bypass(view.page, edition_without_resolution, comparison.task_completions),
            invitations=invitations,
            compared=comparison,
            rights=rights,
            confirmations=confirmations,
            skip_rights=skip_rights,
            # The template collects here the details that it has shown, so that it does not repeat them.
            said_of=[],
            committee_skipped=committee_skipped(view.page.decisions, edition_without_resolution),
            last_resolution=last_unskipped_resolution(view.page.decisions),
            signed_at=partial(files_at_signature, view.page),
            document=document,
            editions=editions_containing_files(read.session, [document.id]),
            readers=readers[:MAX_READERS],
            has_more=len(readers) > MAX_READERS,
            names=directory().names_then(read.session, person_ids),
            proof=load_verification_status(read),
        )
