"""The one-page summary of an edition (a version of a plan) for the person who signs it.

It shows the budget, changes, targets, findings of the automatic checks and reviewers' remarks. It also shows where the
handling of the edition fell short of the rules, in the same words as the plan's page.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from flask import make_response, render_template, request, url_for
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.skipped_tasks import skipped_decision_label
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.partner_masking import mask_for_partner
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.plans.attachments.files import log_file_access, respond_to_damaged_file
from saanphaen.web.plans.attachments.read_permissions import readable_content
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.checks.causes import causes_of
from saanphaen.web.plans.checks.comparison.changes import (
    MAX_SUMMARY_ROWS,
    describe_differences,
    remarks_on_unchanged_objects,
    returns_before,
)
from saanphaen.web.plans.checks.comparison.earlier_editions import BaselineFinder
from saanphaen.web.plans.checks.comparison.substance_changes import assess_edition
from saanphaen.web.plans.checks.display import build_finding_views, counted_twice, is_own_plan
from saanphaen.web.plans.checks.edition_context import DecisionTask, deciding_on, replacing
from saanphaen.web.plans.editions.object_descriptions import mark_unmatched, name_of
from saanphaen.web.plans.plan_page.edition_panel import (
    find_unconsulted_sectors,
    sendings_with_missing_files,
    short_notices,
    was_signature_skipped,
)
from saanphaen.web.plans.plan_page.page import sender_positions
from saanphaen.workflows.plans.access.read_log import FileAccessMethod
from saanphaen.workflows.plans.content.checks.blocking_rules import check_content_file, filter_blocking, rules_at
from saanphaen.workflows.plans.content.checks.signer_concerns import is_missing_part
from saanphaen.workflows.plans.content.diff.file_comparison import compare_content_files
from saanphaen.workflows.plans.content.diff.substance import is_plan_level
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.funders import totals_by_funder
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Project, Target
from saanphaen.workflows.plans.content.projects.budget_totals import money_by_issues, unread_amounts
from saanphaen.workflows.plans.content.storage.outdated_books import find_outdated_books
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.editions.edition_status import signature_on
from saanphaen.workflows.plans.editions.required_files import SIGN_SUBMISSION_STEP, signing_step_for
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.queries.notice_period import MeetingNotice
from saanphaen.workflows.plans.queries.registers import SendingView, decisions_of, editions_of, sendings_of
from saanphaen.workflows.plans.queries.remarks import remarks_for_plans
from saanphaen.workflows.plans.queries.rounds import consultations_of
from saanphaen.workflows.plans.states import FileRole, Sector


class Shortfalls(NamedTuple):
    """The ways in which an edition's handling fell short of the rules. Empty fields mean no shortfall."""

    # Consultation meetings that were called at too short notice.
    short_notices: Sequence[MeetingNotice]
    # By consultation round.
    unconsulted_sectors: Mapping[int, Sequence[Sector]]
    # submissions without required files, each with its sender's positions
    incomplete_submissions: Sequence[tuple[SendingView, str]]
    missing_when_unsigned: Sequence[FileRole]  # the files that were missing when the edition went ahead unsigned
    missing_files: Sequence[FileRole]  # the files that are missing while the user is asked to sign


def shortfalls_of(read: Reading, document: Document, number: int, deciding: DecisionTask | None) -> Shortfalls:
    """Return the shortfalls of an edition that the signed-in person may read."""
    session = read.session
    rounds = consultations_of(session, document)
    waived = mask_for_partner(read, document, sendings_with_missing_files(sendings_of(session, document), number))
    is_unsigned = was_signature_skipped(decisions_of(session, document), number)
    signs = deciding is not None and deciding.task.element_id == SIGN_SUBMISSION_STEP
    editions = editions_of(session, document) if is_unsigned or signs else ()
    missing = next((edition.missing for edition in editions if edition.number == number), ())
    return Shortfalls(
        short_notices=short_notices(rounds, number),
        unconsulted_sectors=find_unconsulted_sectors(rounds, number),
        incomplete_submissions=[(submission, sender_positions(read, submission)) for submission in waived],
        missing_when_unsigned=missing if is_unsigned else (),
        missing_files=missing if signs else (),
    )


@blueprint.get("/plans/<cycle>/<unit>/files/<int:file_id>/content/summary")
@signed_in
@describe_route(_l("View an edition summary"), expect.EDITION_READERS, trace=_l("File access is logged."))
def summary(cycle: str, unit: str, file_id: int) -> Response:
    """Show an edition on one page, to whoever may download its content."""
    with reading() as read:
        document, file = readable_content(read, cycle, unit, file_id)
        edition = read.session.get_one(Edition, file.edition_id)
        try:
            content_bytes = read_content_bytes(read.session, file)
        except SealBroken:
            return respond_to_damaged_file(file)
        content, findings = check_content_file(read.session, file, content_bytes)
        baseline = BaselineFinder(read, document, edition, file).find_baseline()
        money = dict.fromkeys(content.frame.years, 0) | content.money()
        compared = (
            compare_content_files(baseline.content_bytes, content_bytes, new_content=content) if baseline else None
        )
        changes = describe_differences(read, document, compared, file.id) if compared else None
        signature = signature_on(read.session, document, edition.number)
        deciding = deciding_on(document, edition)
        blocked = set(
            filter_blocking(findings, rules_at(read.session, signing_step_for(document)))
            if is_own_plan(document)
            else ()
        )
        open_warnings = [
            finding
            for finding in findings
            if finding.is_open and (finding.bears_on_decision or is_missing_part(finding)) and finding not in blocked
        ]
        remarks = remarks_for_plans(read.session, [document.plan_key])[0].unanswered if is_own_plan(document) else []
        indicators = [indicator.body for indicator in content.every(Indicator) if is_plan_level(content, indicator)]
        targeted = [indicator for indicator in indicators if any(year.target is not None for year in indicator.values)]
        page = render_template(
            "findings/summary.html",
            document=document,
            edition=edition,
            file=file,
            max_rows=MAX_SUMMARY_ROWS,
            baseline=baseline,
            content_url=url_for("plans.content.show", cycle=cycle, unit=unit, file_id=file_id),
            name_of=name_of,
            project_count=len(content.every(Project)),
            total_satang=sum(money.values()),
            funders=totals_by_funder(content),
            kinds=KINDS,
            by_year=sorted(money.items()),
            by_issue=money_by_issues(content, mark_unmatched),
            targets=content.every(Target),
            all_changes=url_for("findings.compare", cycle=cycle, unit=unit, file_id=file_id),
            changes=changes,
            outdated_books=find_outdated_books(read.session, file),
            blocks=len(causes_of(blocked)) if is_own_plan(document) else None,
            untouched=remarks_on_unchanged_objects(document, edition.number),
            skipped_signature=skipped_decision_label(read, signature.id) if signature else "",
            decision_task=deciding,
            unreadable_amount_count=unread_amounts(content),
            confirmed_duplicates=counted_twice(content, findings),
            substance_assessment=None if replacing(document, edition) else assess_edition(read, document, edition),
            returns=returns_before(read, document, edition.number),
            shortfalls=shortfalls_of(read, document, edition.number, deciding),
            indicators=targeted,
            untargeted_count=len(indicators) - len(targeted),
            open_causes=[*causes_of(blocked), *causes_of(open_warnings)],
            dismissed_findings=build_finding_views(
                read, content, [finding for finding in findings if not finding.is_open]
            ),
            remarks=remarks,
        )
    log_file_access(file, FileAccessMethod.SHOWN, is_continuation=bool(request.query_string))
    return make_response(page)
