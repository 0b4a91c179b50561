"""Compares what a plan's audit report prints with the plan's history, which is its audit log.

The report is built from ordinary tables, whereas the history is protected by hashes and signatures, so a difference can
reveal tampering. The comparison also finds "unfounded" decisions and signatures, for which the history has no action of
the responsible body (committee or authority). Earlier releases let a repair, which is an administrator's manual change
to a running process, write such records.

Comments and meeting dates are not compared, nor are decisions that concern no edition or that an older release stored
without an audit entry. If a task that a repair moved past is deleted from the skipped steps, only the list of repairs
still shows it.

An edition is a numbered version of the plan, and a capacity is the position (role@unit) in which a person acted. A
decision's `word` is the label of the chosen outcome.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, HistoryEntry, HistoryFilter, RepairAct
from saanphaen.web.administration.audit.histories import describe_entries
from saanphaen.web.administration.audit.history_entries import load_entries
from saanphaen.web.administration.audit.paper_records import check_paper_records
from saanphaen.web.administration.audit.search_results import AuditSearchResult
from saanphaen.web.administration.audit.signatures import files_at_signature
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.display.signers import decision_skipped_by
from saanphaen.web.core.display.skipped_tasks import repair_authors, skipped_outcome_label
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import date_time
from saanphaen.workflows.core.files.integrity import Damage, find_damage
from saanphaen.workflows.core.form_values import day, mapping, rows, text
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.content.storage.images import find_content_or_image_damage
from saanphaen.workflows.plans.editions.required_files import SIGN_INVITATION_STEP, SIGNING_STEP_IDS
from saanphaen.workflows.plans.models import Document, PlanStep, SkippedPlanStep
from saanphaen.workflows.plans.queries import PlanPage, SkippedDecisionView
from saanphaen.workflows.plans.queries.registers import DecisionView
from saanphaen.workflows.plans.rules.registry_numbers import LETTER_NUMBERED, with_numbers
from saanphaen.workflows.plans.signing.document_evidence import EDITION_DECIDED, EDITION_SENT, SUPERSEDED_BY
from saanphaen.workflows.plans.states import (
    GENERATED_FILE_ROLES,
    DecisionSubject,
    DocumentState,
    EditionState,
    StepState,
)

_SIGN_UNCHANGED_STEP: Final = "sign_unchanged"
_MOVING_REPAIRS: Final = frozenset({RepairAct.SKIP, RepairAct.MOVE, RepairAct.REPEAT})
_MAX_STEPS: Final = 10_000

_REPAIRED: Final = "instance_repaired"
_MANUAL_KINDS: Final = (_REPAIRED, "variables_set", "instance_migrated", "migration_undone")


def unfounded_decisions(
    session: Session,
    document: Document,
    page: PlanPage,
    completions: Sequence[HistoryEntry],
    manual_changes: Sequence[HistoryEntry],
) -> Iterator[DecisionView]:
    """Yield the decisions that cannot be matched to a completed task of their body. Each task counts once.

    A decision is normally recorded together with its task. It is recorded later only if the first attempt failed, and
    then it must have the task's outcome.
    """
    roles = _roles_by_task(session, document)
    repair_times = {
        entry.at
        for entry in manual_changes
        for step in rows(entry.details.get("steps"))
        if step.get("act") in _MOVING_REPAIRS
    }
    unmatched = [entry for entry in completions if entry.element_id not in (SIGN_INVITATION_STEP, _SIGN_UNCHANGED_STEP)]
    for decision in page.decisions:
        if not _needs_a_task(decision) or decision.paper_id is not None:
            continue
        body_entries = [
            entry
            for entry in unmatched
            if decision.body in (_role(entry.capacity), roles.get(text(entry.details, "task")))
        ]
        matches = [entry for entry in body_entries if (entry.at, entry.actor) == (decision.at, decision.actor)]
        earlier = [
            entry
            for entry in body_entries
            if entry.at <= decision.at and _task_outcome(entry, document.plan_key) == decision.outcome
        ]
        if not matches and decision.at not in repair_times:
            matches = earlier
        if matches:
            unmatched.remove(matches[-1])
        else:
            yield decision


def find_unreported_paper_decisions(
    page: PlanPage, completions: Sequence[HistoryEntry], papers: Mapping[str, int]
) -> Iterator[DecisionView]:
    """Yield the decisions recorded from paper that no completed task reported.

    `papers` maps task IDs to the paper records that the audit log proves.
    """
    roles = {step.task_id: _role(step.groups[0]) for step in page.steps if step.groups}
    reported = set()
    for entry in completions:
        if (task := text(entry.details, "task")) in papers:
            task_decision = {
                "body": roles.get(task),
                "outcome": _task_outcome(entry, page.summary.plan_key) or DecisionOutcome.SIGN,
            }
            decision_rows = rows(mapping(entry.details.get("variables")).get("decisions")) or [task_decision]
            reported |= {(papers[task], text(row, "body"), text(row, "outcome")) for row in decision_rows}
    for decision in filter(_needs_a_task, page.decisions):
        if decision.paper_id is not None and (decision.paper_id, decision.body, decision.outcome) not in reported:
            yield decision


def unsigned_letters(document: Document, page: PlanPage, completions: Sequence[HistoryEntry]) -> list[str]:
    """Return the numbers of the unsigned letters: invitations, and the notice that the plan is unchanged."""
    signed = (entry for entry in completions if entry.details.get("outcome") != DecisionOutcome.RETURN)
    numbers = {text(mapping(entry.details.get("variables")), "document_number") for entry in signed}
    letters = [consultation.letter_number for consultation in page.consultations]
    if document.state == DocumentState.UNCHANGED:
        letters.append(document.submission_number or "")
    return [number for number in letters if number and number not in numbers]


def _needs_a_task(decision: DecisionView) -> bool:
    """Return whether a decision needs a task. Skips, corrections and notes of an unchanged plan do not."""
    is_noted = (decision.body, decision.subject) == (DecisionBody.CENTRAL_TEAM, DecisionSubject.REVIEW)
    return not (decision.outcome == DecisionOutcome.SKIPPED or decision.correction or is_noted)


def _task_outcome(entry: HistoryEntry, plan_key: str) -> str:
    """Return a completed task's outcome for one plan. A task may decide on several plans."""
    variables = mapping(entry.details.get("variables"))
    if "outcomes" in variables:
        return next(
            (text(row, "decision") for row in rows(variables["outcomes"]) if row.get("plan_key") == plan_key), ""
        )
    return text(variables, "outcome") or text(entry.details, "outcome")


def _role(position: str) -> str:
    return position.partition("@")[0]


def _roles_by_task(session: Session, document: Document) -> Mapping[str, str]:
    """Return the role of each completed task of a plan and its cycle, by task ID.

    The audit entry alone is not enough, because a script acts without a capacity.
    """
    is_plan_or_cycle = (PlanStep.document_id == document.id) | PlanStep.document_id.is_(None)
    query = select(PlanStep.task_id, PlanStep.groups).where(
        PlanStep.cycle_id == document.cycle_id, PlanStep.state == StepState.DONE
    )
    return {task: _role(groups) for task, groups in session.execute(query.where(is_plan_or_cycle).limit(_MAX_STEPS))}


@dataclass(frozen=True, slots=True)
class SubmissionLetter:
    """The official letter with which a plan was submitted, as its signer entered it."""

    number: str
    dated: dt.date | None
    at: dt.datetime
    actor: str
    capacity: str
    paper_id: int | None = None


@dataclass(frozen=True, slots=True)
class ReportComparison:
    """The facts that the audit log adds to the report, and the differences between the two."""

    differences: Sequence[str]  # a description of every difference
    differing_decision_ids: Collection[int]
    unproved_decisions: Collection[int]  # decisions without an audit entry, being too old or about no edition
    unfounded: Sequence[str]  # descriptions of decisions and letters with no logged action of their body
    unfounded_decisions: Collection[int]
    earlier_skips: Sequence[str]  # descriptions of skips that are too old to be in the list of skips
    skips_differ: bool
    damaged: Mapping[str, str]  # a description of the damage, by file hash
    repairs: Sequence[AuditSearchResult]
    letters: Sequence[SubmissionLetter]
    decision_entries: Sequence[HistoryEntry]  # the audit entries of decisions on the plan
    task_completions: Sequence[HistoryEntry]  # the audit entries of the plan's completed tasks


def compare_report_with_history(read: Reading, document: Document, page: PlanPage) -> ReportComparison:
    """Compare the decisions, skips and files of a plan with its history and with the stored bytes."""
    key = document.plan_key
    cycle = page.summary.cycle
    candidates = load_entries(read, (EDITION_DECIDED,), {key: "", cycle: json.dumps(key, ensure_ascii=False)})
    decision_entries = [entry for entry in candidates if entry.details.get("plan") == key]
    by_id = {
        decision_id: entry
        for entry in decision_entries
        if isinstance(decision_id := entry.details.get("decision"), int)
    }
    wrong_decisions = dict(_decision_differences(read, page.decisions, by_id))
    plan_changes = load_entries(read, _MANUAL_KINDS, {key: ""})
    manual_changes = [
        entry for entry in (*plan_changes, *_cycle_manual_changes(read, document, cycle)) if entry.actor != SYSTEM.id
    ]
    manual_changes.sort(key=lambda entry: entry.at)
    repairs = describe_entries(read, manual_changes)
    skip_differences, earlier_skips = _compare_skips(
        read, page.skips, list(zip(manual_changes, repairs, strict=True)), plan_changes
    )
    files = [*(file for edition in page.editions for file in edition.files), *page.files]
    # `GENERATED_FILE_ROLES` holds the roles of files whose content was written in the application instead of uploaded.
    damaged = dict(
        _find_damaged_files(read, page, {file.sha256 for file in files if file.role not in GENERATED_FILE_ROLES})
    )
    damaged_files = dict.fromkeys(f"{file.name}: {damaged[file.sha256]}" for file in files if file.sha256 in damaged)
    completions = with_numbers(load_entries(read, ("task_completed", LETTER_NUMBERED), {key: ""}))
    all_completions = [*completions, *load_entries(read, ("task_completed",), {cycle: ""})]
    papers = check_paper_records(read, document, page)
    unfounded = [
        *unfounded_decisions(read.session, document, page, all_completions, manual_changes),
        *find_unreported_paper_decisions(page, completions, papers.proved_record_by_task),
    ]
    return ReportComparison(
        differences=[
            *wrong_decisions.values(),
            *skip_differences,
            *_edition_differences(page, decision_entries),
            *_signature_differences(page, decision_entries),
            *damaged_files,
            *papers.differences,
        ],
        differing_decision_ids=wrong_decisions.keys(),
        unproved_decisions={decision.id for decision in page.decisions} - by_id.keys() - wrong_decisions.keys(),
        unfounded=[
            *(
                _describe_decision(decision.body, decision.outcome, decision.word, decision.edition, decision.at)
                for decision in unfounded
            ),
            *(_("Letter %(number)s", number=number) for number in unsigned_letters(document, page, completions)),
        ],
        unfounded_decisions={decision.id for decision in unfounded},
        earlier_skips=earlier_skips,
        skips_differ=bool(skip_differences),
        damaged=damaged,
        repairs=repairs,
        letters=list(_submission_letters(completions, papers.proved_record_by_task)),
        decision_entries=decision_entries,
        task_completions=completions,
    )


def _cycle_manual_changes(read: Reading, document: Document, cycle: str) -> list[HistoryEntry]:
    """Return the manual changes to the cycle's instances, except skips that concern only other plans."""
    entries = load_entries(read, _MANUAL_KINDS, {cycle: ""})
    plans = select(Document.plan_key).where(Document.cycle_id == document.cycle_id)
    skips = select(SkippedPlanStep.business_key, SkippedPlanStep.instance_id, SkippedPlanStep.at)
    skip_rows = read.session.execute(skips.where(SkippedPlanStep.business_key.in_(plans))).all() if entries else ()
    plan_skips = {(str(instance_id), at) for key, instance_id, at in skip_rows if key == document.plan_key}
    other_skips = {(str(instance_id), at) for _key, instance_id, at in skip_rows} - plan_skips
    return [entry for entry in entries if (entry.instance_id, entry.at) not in other_skips]


def _is_too_old(read: Reading, at: dt.datetime) -> bool:
    """Return whether a time precedes this installation's first audit entry about a submitted or decided edition."""
    return not read.history.search(
        HistoryFilter(kinds=(EDITION_SENT, EDITION_DECIDED), until=at + dt.timedelta(seconds=1)), limit=1
    )


def _decision_differences(
    read: Reading, printed: Sequence[DecisionView], entries: Mapping[int, HistoryEntry]
) -> Iterator[tuple[int, str]]:
    """Yield the ID and a message for each decision on which the report and the audit log disagree."""
    replaced = {entry.details.get("corrects") for entry in entries.values()}
    for decision in printed:
        description = _describe_decision(
            decision.body,
            decision.outcome,
            decision_skipped_by(decision) or decision.word,
            decision.edition,
            decision.at,
        )
        if (entry := entries.get(decision.id)) is None:
            follows_logged = any(decision_id < decision.id for decision_id in entries)
            if decision.edition is not None and (follows_logged or not _is_too_old(read, decision.at)):
                yield decision.id, _only_printed(description)
            continue
        logged = [entry.details.get(name) for name in ("body", "outcome", "edition", "hash")]
        reported = [
            decision.body,
            decision.outcome,
            decision.edition,
            decision.hash,
            decision.word,
            decision.actor,
            decision.capacity,
            decision.is_replaced,
        ]
        logged += [entry.details.get("word", decision.word), entry.actor, entry.capacity, decision.id in replaced]
        if logged != reported:
            message = _(
                "The report and the history differ in outcome, edition or recorder. "
                "Report: %(report)s. History: %(history)s.",
                report=description,
                history=_describe_logged_decision(read, entry),
            )
            yield decision.id, message
    for decision_id in sorted(entries.keys() - {decision.id for decision in printed}):
        yield decision_id, _only_in_history(_describe_logged_decision(read, entries[decision_id]))


def _describe_decision(body: str, outcome: str, chosen_label: str, edition: object, at: dt.datetime) -> str:
    outcome_label = labels.word_of(body, outcome, chosen_label)
    edition_label = _("on edition %(number)s", number=edition) if edition else ""
    return " · ".join(
        filter(None, [f"{labels.label(labels.BODIES, body)} {outcome_label}", edition_label, date_time(at)])
    )


def _describe_logged_decision(read: Reading, entry: HistoryEntry) -> str:
    body, outcome, word = (text(entry.details, name) for name in ("body", "outcome", "word"))
    description = _describe_decision(
        body, outcome, skipped_outcome_label(read, entry) or word, entry.details.get("edition"), entry.at
    )
    return f"{description} ({_('Chain %(chain)s, entry %(line)s', chain=entry.instance_id, line=entry.seq)})"


def _compare_skips(
    read: Reading,
    printed: Sequence[SkippedDecisionView],
    repairs: Sequence[tuple[HistoryEntry, AuditSearchResult]],
    plan_changes: Sequence[HistoryEntry],
) -> tuple[list[str], list[str]]:
    """Compare the report's skipped steps with the audit log.

    Return the differences, and the logged skips that are too old to be in the report's list.
    """
    proved: list[SkippedDecisionView] = []
    differing: list[str] = []
    earlier: list[str] = []
    for entry, result in repairs:
        for step in rows(entry.details.get("steps")):
            matches = [skip for skip in printed if _is_same_skip(skip, entry, step)]
            proved += matches
            ends_a_task = (
                step.get("act") in {RepairAct.SKIP, RepairAct.DROP}
                and entry in plan_changes
                and _ended_user_task(entry, step)
            )
            description = f"{result.action} · {result.actor_name} · {date_time(entry.at)}"
            if not matches and ends_a_task and _is_too_old(read, entry.at):
                earlier.append(description)
            elif not matches and (ends_a_task or step.get("act") == RepairAct.LEAVE_OUT):
                differing.append(_only_in_history(description))
    unproved = (skip for skip in printed if skip not in proved)
    differing += [_only_printed(f"{_('Skipped')}: {skip.name} · {date_time(skip.at)}") for skip in unproved]
    return differing, earlier


def _is_same_skip(skip: SkippedDecisionView, entry: HistoryEntry, step: Mapping[str, object]) -> bool:
    same = (skip.at, skip.people, skip.legal_basis) == (entry.at, repair_authors(entry), text(step, "basis"))
    # In a repair's step, "at" lists the IDs of the affected elements.
    return same and skip.element_id in _as_list(step.get("at"))


def _ended_user_task(entry: HistoryEntry, step: Mapping[str, object]) -> bool:
    """Return whether a step of a repair ended a user task."""
    # "before" lists what the instance was waiting for. Each wait starts with its kind and element ID.
    ended = [_as_list(wait)[:2] for wait in _as_list(entry.details.get("before"))]
    return any(["user_task", element_id] in ended for element_id in _as_list(step.get("at")))


def _as_list(value: object) -> list[object]:
    return list(value) if isinstance(value, list | tuple) else []


def _only_printed(description: str) -> str:
    return str(_("In the report, but missing or different in the history: %(what)s", what=description))


def _only_in_history(description: str) -> str:
    return str(_("In the history, but missing or different in the report: %(what)s", what=description))


def _edition_differences(page: PlanPage, decision_entries: Sequence[HistoryEntry]) -> Iterator[str]:
    """Yield a message for each edition whose files differ from those logged with its latest decision."""
    latest_details = {
        entry.details.get("edition"): entry.details for entry in decision_entries if "decision" in entry.details
    }
    for edition in page.editions:
        if edition.number in latest_details:
            logged_hashes = sorted(text(file, "sha256") for file in rows(latest_details[edition.number].get("files")))
            if logged_hashes != sorted(file.sha256 for file in edition.files):
                yield _("Edition %(number)s lists different files from the history.", number=edition.number)


def _signature_differences(page: PlanPage, decision_entries: Sequence[HistoryEntry]) -> Iterator[str]:
    """Yield a message for each signature whose plan-level files differ between the report and the audit log."""
    for entry in decision_entries:
        if entry.details.get("outcome") != DecisionOutcome.SIGN:
            continue
        signed = files_at_signature(page, None, entry.at)
        # "kept" lists the files that belong to the plan as a whole instead of to an edition.
        logged_files = rows(entry.details.get("kept"))
        reported_hashes = sorted(file.sha256 for file in (*signed.files, *signed.superseded))
        logged_hashes = sorted(text(file, "sha256") for file in logged_files)
        # Older entries do not record which files were superseded.
        logged_superseded = {text(file, "sha256") for file in logged_files if SUPERSEDED_BY in file}
        if reported_hashes != logged_hashes or logged_superseded - {file.sha256 for file in signed.superseded}:
            yield _("The signature of %(when)s lists different files from the history.", when=date_time(entry.at))


def _find_damaged_files(read: Reading, page: PlanPage, uploaded: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield the hash and a message for each damaged upload or content file. Drafts have no content file yet."""
    messages = {
        Damage.ALTERED: _("The stored file does not match its hash."),
        Damage.GONE: _("The stored file is missing, or cannot be read."),
    }
    sealed = (file for edition in page.editions if edition.state != EditionState.DRAFT for file in edition.files)
    damage_by_hash = {sha256: find_damage(composition().files, sha256) for sha256 in uploaded}
    damage_by_hash |= {
        file.sha256: find_content_or_image_damage(read.session, composition().files, file.sha256)
        for file in sealed
        if file.role in GENERATED_FILE_ROLES
    }
    yield from ((sha256, messages[damage]) for sha256, damage in damage_by_hash.items() if damage)


def _submission_letters(completions: Sequence[HistoryEntry], papers: Mapping[str, int]) -> Iterator[SubmissionLetter]:
    for entry in completions:
        variables = mapping(entry.details.get("variables"))
        if entry.element_id in SIGNING_STEP_IDS and DecisionOutcome.RETURN not in (
            entry.details.get("outcome"),
            variables.get("outcome"),
        ):
            paper_id = papers.get(text(entry.details, "task"))
            yield SubmissionLetter(
                number=text(variables, "document_number"),
                dated=day(variables, "document_date"),
                at=entry.at,
                actor=entry.actor,
                capacity=entry.capacity,
                paper_id=paper_id,
            )
