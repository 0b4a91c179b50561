"""Finds the plan-level files and submission notes that were added after bodies reviewed a plan.

A body is a committee or official who decides on an edition (version) of the plan. Plan-level files belong to no
edition. A `Sending` is one submission, and its `answers` is the ID of the decision that had returned the plan.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.files import Upload, upload_of
from saanphaen.workflows.plans.models import Decision, PlanFile, Sending
from saanphaen.workflows.plans.queries.registers import DecisionView


@dataclass(frozen=True, slots=True)
class LaterFile:
    """A plan-level file that some bodies have not seen. `seen_upload` is the version that they saw, if any."""

    role: str
    current_upload: Upload
    bodies: tuple[str, ...]
    seen_upload: Upload | None


@dataclass(frozen=True, slots=True)
class SubmissionNote:
    """The note that a unit wrote when it submitted an edition.

    In the first note after a return, `to` is the decision that returned the plan.
    """

    edition: int
    text: str
    to: DecisionView | None
    at: dt.datetime


def later_files(
    plan_files: Sequence[PlanFile],
    valid_decisions: Sequence[DecisionView],
    all_decisions: Sequence[Decision],
    reading_body: str,
) -> tuple[LaterFile, ...]:
    """Return the current files that were uploaded after a body's latest decision.

    The time of the original decision counts, even if the decision was corrected later.

    A file is omitted if `reading_body` already had it when it last decided.
    """
    files_by_id = {file.id: file for file in plan_files}
    decisions_by_id = {row.id: row for row in all_decisions}
    superseded = {file.supersedes for file in plan_files}
    reviewed_at_by_body = {
        decision.body: _original_decision_time(decisions_by_id[decision.id], decisions_by_id)
        for decision in valid_decisions
        if _has_reviewed_edition(decision)
    }
    unseen_files: list[LaterFile] = []
    for file in plan_files:
        if file.id in superseded:
            continue
        bodies_by_version: dict[Upload | None, list[str]] = defaultdict(list)
        for body, reviewed_at in reviewed_at_by_body.items():
            seen: PlanFile | None = file
            while seen is not None and seen.uploaded_at > reviewed_at:
                seen = files_by_id.get(seen.supersedes or 0)
            if seen is None or seen.sha256 != file.sha256:
                bodies_by_version[upload_of(seen) if seen is not None else None].append(body)
        if reading_body in reviewed_at_by_body and not any(
            reading_body in body_codes for body_codes in bodies_by_version.values()
        ):
            continue
        unseen_files += [
            LaterFile(file.role, upload_of(file), tuple(body_codes), seen_version)
            for seen_version, body_codes in bodies_by_version.items()
        ]
    return tuple(unseen_files)


def submission_notes_since(
    sendings: Sequence[Sending], valid_decisions: Sequence[DecisionView], edition: int, body: str
) -> tuple[SubmissionNote, ...]:
    """Return the notes submitted with this edition, and all others since the body's latest decision."""
    last_decision = next(
        (
            decision
            for decision in reversed(valid_decisions)
            if decision.body == body and _has_reviewed_edition(decision)
        ),
        None,
    )
    returns = {decision.id: decision for decision in valid_decisions}
    # A signer's note is already shown as the decision's comment.
    shown_texts = {(decision.edition, decision.comment) for decision in valid_decisions}
    notes = []
    for submission in sendings:
        is_new = last_decision is not None and (
            submission.at > last_decision.at or (submission.answers or 0) >= last_decision.id
        )
        note_key = (submission.edition_number, submission.reason)
        if (is_new or submission.edition_number == edition) and note_key not in shown_texts:
            shown_texts.add(note_key)
            notes.append(
                SubmissionNote(
                    submission.edition_number,
                    submission.reason,
                    returns.pop(submission.answers or 0, None),
                    submission.at,
                )
            )
    return tuple(notes)


def _has_reviewed_edition(decision: DecisionView) -> bool:
    return decision.edition is not None and decision.outcome != DecisionOutcome.SKIPPED


def _original_decision_time(decision: Decision, decisions_by_id: dict[int, Decision]) -> dt.datetime:
    while decision.corrects is not None and decision.corrects in decisions_by_id:
        decision = decisions_by_id[decision.corrects]
    return decision.at
