"""Shows findings and pinned remarks on the page of a task.

A finding is a problem that an automatic check found in an edition (version) of a plan. A pinned remark is a reviewer's
comment on one object. Blocking findings appear above the task's button, and reviewers see the dismissed findings. The
form asks once for confirmation if an approval ignores pinned remarks, or if an answer to a remark changed nothing.

A sealed edition is read-only, and is "broken" if its content no longer matches its hash. Callables in a panel's context
defer work until the template needs it.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache, partial
from typing import Final, NamedTuple

from flask import url_for
from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, composition, current_or_new_reading
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.task_forms.checks import QUESTIONS, field_warning
from saanphaen.web.core.task_forms.decisions import DECISION, PINNED
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.plan_content import describe_gap
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.attachments.integrity_alerts import report_broken_seal
from saanphaen.web.plans.attachments.read_permissions import readable_file
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.checks.causes import cause_lines
from saanphaen.web.plans.checks.comparison.changes import (
    compare_cached,
    describe_differences,
    differences_between,
    is_untouched,
    load_readable_content,
    remarks_on_unchanged_objects,
    summary_url,
)
from saanphaen.web.plans.checks.comparison.earlier_editions import LAST_SEEN_KEY, BaselineFinder
from saanphaen.web.plans.checks.comparison.substance_changes import assess_edition
from saanphaen.web.plans.checks.display import (
    FindingView,
    build_finding_views,
    count_blocking_signature,
    counted_twice,
    is_own_plan,
)
from saanphaen.web.plans.checks.pinned_remarks import pinning_body
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.web.plans.panels.review_dossiers import contents_seen_before
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.access.visibility import seen_plans
from saanphaen.workflows.plans.content.checks.blocking_rules import (
    check_content_file,
    comments_block,
    filter_blocking,
    rules_at,
)
from saanphaen.workflows.plans.content.checks.cited_baselines import part_year_indicators
from saanphaen.workflows.plans.content.checks.finding_types import Gap
from saanphaen.workflows.plans.content.checks.findings import PLAN_LEVEL_GAPS, ContentFinding
from saanphaen.workflows.plans.content.checks.funding_findings import disagreements_about_requests
from saanphaen.workflows.plans.content.checks.signer_concerns import concerns_signer, is_missing_part
from saanphaen.workflows.plans.content.editing.comments import open_comments
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.funders import totals_by_funder
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.offers.events import Disagreement
from saanphaen.workflows.plans.content.overview import overview_of
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts
from saanphaen.workflows.plans.content.queries import count_unreviewed_objects
from saanphaen.workflows.plans.content.storage.funder_answers import unconfirmed_sources
from saanphaen.workflows.plans.content.storage.images import filter_damaged_content
from saanphaen.workflows.plans.content.storage.outdated_books import find_outdated_books
from saanphaen.workflows.plans.content.storage.sealing import content_files_by_plan, read_content_bytes
from saanphaen.workflows.plans.editions.lifecycle import find_document, find_edition, has_content
from saanphaen.workflows.plans.editions.required_files import (
    GIVE_OPINION_STEP,
    SENDING_STEPS,
    SIGN_INVITATION_STEP,
    SIGN_SUBMISSION_STEP,
    STEPS_WITH_FILE_RULES,
    SendingStep,
    signing_step_for,
)
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.file_copies import last_announced_edition
from saanphaen.workflows.plans.handover.seal_on_send import stays_in_consultation
from saanphaen.workflows.plans.models import Document, Edition, PlanFile
from saanphaen.workflows.plans.queries.remarks import RemarkStatus, remarks_for_plans
from saanphaen.workflows.plans.records import ROUNDS
from saanphaen.workflows.plans.review.pinned_remarks import pending_pins_by_plan, plan_keys_with_pins
from saanphaen.workflows.plans.states import EditionState
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS

_UNCONDITIONAL_OUTCOMES: Final = (
    DecisionOutcome.APPROVE,
    DecisionOutcome.AGREE,
    DecisionOutcome.AGREE_IN_PRINCIPLE,
    DecisionOutcome.NOTE,
)


@dataclass(frozen=True, slots=True)
class SubmissionObstacles:
    """The findings and other problems that block an edition at a task's step, or that deserve a warning."""

    # the findings that block this step
    lines: Sequence[FindingView] = ()
    signature_blocker_count: int = 0  # further findings that will block the signature
    confirmed_duplicates: Sequence[FindingView] = ()  # pairs of projects confirmed as duplicates
    warnings: int = 0  # open findings that do not block
    plan_warnings: Sequence[str] = ()  # the warnings about the whole plan
    budget_warning_count: int = 0  # the warnings that can change the total
    possible_duplicate_count: int = 0  # the warnings about possible duplicate projects
    clerical_causes: Sequence[str] = ()  # one line for each cause that is not shown to the signer
    projects: int = 0
    # The total budget, in hundredths of a baht.
    satang: int = 0
    unreadable_amount_count: int = 0  # unreadable amounts, which `satang` omits
    unseen_part_count: int = 0  # parts of a draft that nobody has looked at
    is_sealed: bool = False
    is_broken: bool = False
    findings_url: str = ""  # the URL of the list of findings
    # Uploaded plan books that are older than the content.
    old_books: Sequence[str] = ()
    comments: int = 0  # the number of open comments
    comments_block: bool = False
    comments_url: str = ""
    unconfirmed_source_count: int = 0  # funding sources whose funder nobody has confirmed
    funders_url: str = ""


class _DecidedContent(NamedTuple):
    """The content of one plan on which a task decides."""

    document: Document
    file: PlanFile
    edition: int
    is_only: bool  # the task is about no other plan


def install_panels(panels: Panels) -> None:
    """Register this package's panels and form questions with the task page."""
    panels.contribute(content_slots, order=2, details=["proof", "remarks"])
    panels.contribute(content_links, order=2, details=["comparison", "documents"])
    for element in ("screen", "regional_review", "policy_resolution", "cabinet_resolution"):
        panels.add_live_variables(NATIONAL_REVIEW_PROCESS, element, pin_confirmations)
    for step in SENDING_STEPS:
        panels.add_live_variables(step.process_id, step.element_id, answer_confirmations)


@blueprint.app_template_global()
def findings_in_the_way(task: Task, number: int | None) -> SubmissionObstacles | None:
    """Return the obstacles for the edition that a task submits or signs, or None if it has no content."""
    step = SendingStep(task.process_id, task.element_id)
    if number is None or step not in STEPS_WITH_FILE_RULES or not task.business_key:
        return None
    with current_or_new_reading() as read:
        if not has_content(read.session, task.business_key):
            return None
        file = content_files_by_plan(read.session, {task.business_key: number}).get(task.business_key)
        document = find_document(read.session, task.business_key) if file is not None else None
        if file is None or document is None or not is_own_plan(document):
            return None
        edition = find_edition(read.session, document, number)
        if edition is None or stays_in_consultation(read.session, step, document, edition):
            return None
        try:
            content, findings = _check_content_cached(read.session, file)
        except SealBroken:
            report_broken_seal(file)
            return SubmissionObstacles(
                is_broken=step.element_id != SIGN_SUBMISSION_STEP
            )  # The signer sees this in the panel above.
        rules = rules_at(read.session, step)
        blockers = filter_blocking(findings, rules)
        blocked = set(blockers)
        warnings = [finding for finding in _findings_for_decision(findings) if finding not in blocked]
        is_sealed = edition.state != EditionState.DRAFT
        return SubmissionObstacles(
            lines=build_finding_views(read, content, blockers, rules),
            signature_blocker_count=len(
                set(filter_blocking(findings, rules_at(read.session, signing_step_for(document)))) - blocked
            ),
            confirmed_duplicates=counted_twice(content, findings),
            warnings=len(warnings),
            plan_warnings=[describe_gap(finding) for finding in warnings if finding.code in PLAN_LEVEL_GAPS],
            budget_warning_count=sum(finding.bears_on_total for finding in warnings),
            possible_duplicate_count=sum(finding.other is not None for finding in warnings),
            clerical_causes=cause_lines(
                finding
                for finding in findings
                if finding.is_reported and not finding.bears_on_decision and finding not in blocked
            )
            + cause_lines(finding for finding in warnings if not concerns_signer(finding)),
            projects=len(content.every(Project)),
            satang=sum(content.money().values()),
            unreadable_amount_count=unread_amounts(content),
            unseen_part_count=0 if is_sealed else count_unreviewed_objects(read, document.plan_key),
            is_sealed=is_sealed,
            findings_url=url_for("findings.index", **plan_url_arguments(document.plan_key)),
            old_books=find_outdated_books(read.session, file),
            comments=len(open_comments(read.session, document.id)) if comments_block(rules) or not is_sealed else 0,
            comments_block=comments_block(rules),
            unconfirmed_source_count=0 if is_sealed else len(unconfirmed_sources(read.session, content)),
            funders_url=url_for("findings.funders", **plan_url_arguments(document.plan_key)),
            comments_url=url_for("writing.comments", **plan_url_arguments(document.plan_key)),
        )


def content_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel above a decision form, with one plan's findings or with links to several plans."""
    contents = _decided_contents(read, task)
    body = pinning_body(task)
    if not contents:
        return None
    editions = {content.document.id: content.edition for content in contents}
    pins = pending_pins_by_plan(read.session, editions, body) if body else {}
    hashes = {content.file.sha256 for content in contents if not content.is_only}
    damaged = filter_damaged_content(read.session, composition().files, hashes) if hashes else set()
    plans = [
        {
            "title": translated(document.title),
            "summary": summary_url(document.plan_key, file.id),
            "old_books": find_outdated_books(read.session, file),
            "pinning": url_for("findings.pins", task_id=task.id, plan=document.plan_key) if body else "",
            "pins": pins.get(document.id, ()),
            "edition": number,
            "compared": partial(_comparison_context, read, task, document, file),
            "is_broken": False,
            "holds": None,
            **(
                _findings_context(read, task, document, file, number)
                if is_only
                else _integrity_context(file, is_broken=file.sha256 in damaged)
            ),
        }
        for document, file, number, is_only in contents
    ]
    return Contribution("findings/slots/content.html", {"plans": plans})


def content_links(read: Reading, task: Task) -> Contribution | None:
    """Return the panel that links to a task's content and compares it with an earlier edition."""
    seen_before = cache(partial(contents_seen_before, read, task))
    plans = [
        {
            "title": translated(document.title),
            "is_only": is_only,
            "summary": partial(summary_url, document.plan_key, file.id),
            "projects": partial(url_for, "project_search.index", **plan_url_arguments(document.plan_key), whose="all"),
            "compare": partial(url_for, "findings.compare", **plan_url_arguments(document.plan_key), file_id=file.id),
            "seen": partial(_edition_seen_before, seen_before, document),
            "compared": partial(_comparison_context, read, task, document, file),
            "since_seen": partial(_last_seen_baseline_key, read, document, file),
        }
        for document, file, _number, is_only in _decided_contents(read, task)
        if not (is_only and _is_broken(read, file))
    ]
    return Contribution("findings/slots/content_links.html", {"plans": plans}) if plans else None


def _decided_contents(read: Reading, task: Task) -> list[_DecidedContent]:
    """Return the contents of an open task that the user may read."""
    if task.ended_at is not None or not task.business_key or has_content(read.session, task.business_key) is False:
        return []
    editions = editions_for_task(read.session, task)
    files = content_files_by_plan(read.session, editions)
    # Prefetch the consultations and visibility of all plans, which the permission checks need.
    if len(files) > 1:
        ROUNDS.of_each(read.session, [file.document_id for file in files.values()])
        seen_plans(read.session, user_visibility(), files)
    contents = []
    for key, file in files.items():
        with suppress(PlanNotFound):
            document, _file = readable_file(read, key, file.id)
            contents.append(_DecidedContent(document, file, editions[key], is_only=len(editions) == 1))
    return contents


_check_content_cached = once_per_reading(check_content_file)


def _findings_for_decision(findings: Sequence[ContentFinding]) -> list[ContentFinding]:
    return [
        finding for finding in findings if finding.answer is None and finding.is_reported and finding.bears_on_decision
    ]


def _findings_context(read: Reading, task: Task, document: Document, file: PlanFile, number: int) -> dict[str, object]:
    try:
        content, findings = _check_content_cached(read.session, file)
    except SealBroken:
        report_broken_seal(file)
        return {"is_broken": True}
    decision_findings = (
        _findings_for_decision(findings) if (task.process_id, task.element_id) != GIVE_OPINION_STEP else []
    )
    dismissed = [finding for finding in findings if not finding.is_open]
    is_signature = task.element_id in {SIGN_INVITATION_STEP, SIGN_SUBMISSION_STEP}
    for_planner = [finding for finding in decision_findings if is_signature and not concerns_signer(finding)]
    decision_findings = [finding for finding in decision_findings if not is_signature or concerns_signer(finding)]
    missing = [finding for finding in findings if is_signature and is_missing_part(finding)]
    decision_findings = [finding for finding in decision_findings if finding not in missing]
    if task.element_id == SIGN_SUBMISSION_STEP and task.ended_at is None and is_own_plan(document):
        decision_findings = [
            finding for finding in decision_findings if not _is_shown_as_disagreement(read, document, finding)
        ]
    return {
        "missing_parts": cause_lines(finding for finding in missing if finding.code in PLAN_LEVEL_GAPS),
        "empty_chapters": [
            name_of(content.items[finding.uid]) for finding in missing if finding.code not in PLAN_LEVEL_GAPS
        ],
        "overview": overview_of(content) if is_signature and not document.is_action_plan else None,
        "for_planner": cause_lines(for_planner),
        # The number of projects, their total budget, and the number of unreadable amounts.
        "holds": (len(content.every(Project)), sum(content.money().values()), unread_amounts(content)),
        "funders": totals_by_funder(content),
        # Indicators whose baseline covers only part of a year.
        "part_year": [
            indicator.body for indicator in part_year_indicators(read.session, content) if not document.is_action_plan
        ],
        # The number of remarks whose objects are unchanged.
        "untouched": lambda: len(remarks_on_unchanged_objects(document, number)),
        "on_total": cause_lines(finding for finding in decision_findings if finding.bears_on_total),
        "causes": cause_lines(finding for finding in decision_findings if not finding.bears_on_total),
        "is_signed_here": task.element_id == SIGN_SUBMISSION_STEP,
        "blocks": partial(count_blocking_signature, read, document, findings),
        "aside": build_finding_views(read, content, dismissed),
        # Signers see these by the button.
        "twice": counted_twice(content, findings) if task.element_id != SIGN_SUBMISSION_STEP else (),
        "sha256": file.sha256,
    }


def _is_shown_as_disagreement(read: Reading, document: Document, finding: ContentFinding) -> bool:
    return finding.code == Gap.IN_CLUSTER_PLAN and any(
        disagreement.kind is Disagreement.REQUESTED_TWICE and uid == finding.uid
        for uid, disagreement in disagreements_about_requests(read.session, document)
    )


def _edition_seen_before(seen_before: Callable[[], Mapping[str, int]], document: Document) -> int | None:
    return seen_before().get(document.plan_key)


def _last_seen_baseline_key(read: Reading, document: Document, file: PlanFile) -> str:
    """Return the key of the comparison with what the user opened last, if that was another content."""
    last_access = BaselineFinder(read, document, read.session.get_one(Edition, file.edition_id), file).last_access
    return LAST_SEEN_KEY if last_access is not None and last_access.sha256 != file.sha256 else ""


def _comparison_context(read: Reading, task: Task, document: Document, file: PlanFile) -> dict[str, object]:
    """Compare an edition with the one that the body saw before, or else with the last announced plan."""
    edition = read.session.get_one(Edition, file.edition_id)
    finder = BaselineFinder(read, document, edition, file)
    seen = contents_seen_before(read, task).get(document.plan_key)
    # "proposed" is the automatic assessment of whether the change is substantive.
    context: dict[str, object] = {"proposed": assess_edition(read, document, edition), "seen": seen, "changes": None}
    if seen is not None:
        context["changes"] = differences_between(document.plan_key, seen, edition.number)
    elif (last_plan := finder.baseline_for_edition(last_announced_edition(read.session, document))) and (
        current := load_readable_content(read, edition)
    ):
        context |= {
            "last": last_plan,
            "changes": describe_differences(
                read, document, compare_cached(last_plan.content_bytes, current.file), file.id, ()
            ),
        }
    return context


def _is_broken(read: Reading, file: PlanFile) -> bool:
    try:
        read_content_bytes(read.session, file)
    except SealBroken:
        return True
    return False


def _integrity_context(file: PlanFile, *, is_broken: bool) -> dict[str, object]:
    if is_broken:
        report_broken_seal(file)
    return {"is_broken": is_broken}


def pin_confirmations(read: Reading, task: Task) -> dict[str, object]:
    """Return the plans with remarks pinned in a task, and the confirmations for approving them anyway."""
    plans = plan_keys_with_pins(read.session, task.id)
    if not plans:
        return {}
    warning = _(
        "Remarks are pinned to this plan. With this outcome the plan continues as it is, and the unit answers them "
        "only in next year's edition. To have them fixed now, return the plan. Otherwise, you can remove them."
    )
    # A screening task has one outcome, whereas a meeting has one for each plan.
    if task.variables.get("arrival"):
        questions = [field_warning("outcome", warning, outcome=outcome.value) for outcome in _UNCONDITIONAL_OUTCOMES]
    else:
        questions = [
            field_warning(DECISION, warning, plan_key=key, decision=outcome.value)
            for key in plans
            for outcome in _UNCONDITIONAL_OUTCOMES
        ]
    return {PINNED: plans, QUESTIONS: questions}


def answer_confirmations(read: Reading, task: Task) -> dict[str, object]:
    """Return the confirmations for marking a remark as answered although its object is unchanged."""
    key = task.business_key or ""
    plans = remarks_for_plans(read.session, [key]) if has_content(read.session, key) else ()
    warning = _(
        "The part this remark refers to is unchanged, and reviewers will see that. Change it first, or explain why "
        "not in your answer."
    )
    questions = [
        field_warning("how", warning, how=RemarkStatus.ANSWERED.value, id=str(remark.id))
        for plan in plans
        for remark in plan.that_are(RemarkStatus.OPEN)
        if is_untouched(remark, key)
    ]
    return {QUESTIONS: questions} if questions else {}
