"""Builds the dossiers of the plans on which a body decides.

A body is a committee or official, and a dossier is the briefing that it reads about one edition (version) of a plan:
the files, earlier decisions, changes and public consultation. A custom step is a check that an administrator added to
the process. The same few queries serve one plan or many.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, partial
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.personal_data.masking import STAFF
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.access.edition_access import SPEAKER_NAME_READERS, classify_reader, filter_readable_files
from saanphaen.workflows.plans.access.partner_masking import load_partner_mask
from saanphaen.workflows.plans.editions.duplicate_files import multiple_book_names
from saanphaen.workflows.plans.editions.files import Upload, upload_of, with_successors
from saanphaen.workflows.plans.editions.generated_minutes import generated_minutes
from saanphaen.workflows.plans.editions.lifecycle import find_documents, signer_of
from saanphaen.workflows.plans.editions.printed_documents import find_substituted_roles
from saanphaen.workflows.plans.editions.required_files import COMMITTEE_STEP, SIGN_INVITATION_STEP
from saanphaen.workflows.plans.editions.submission_package import find_missing_roles, required_package_roles
from saanphaen.workflows.plans.models import (
    Cycle,
    Decision,
    Document,
    PlanFile,
    Sending,
)
from saanphaen.workflows.plans.queries.notice_period import MeetingNotice, meeting_notices_by_round
from saanphaen.workflows.plans.queries.omissions import Unconsulted, why_unconsulted
from saanphaen.workflows.plans.queries.registers import DecisionView, decision_views, latest_valid_decision
from saanphaen.workflows.plans.queries.review.changes_since import (
    LaterFile,
    SubmissionNote,
    later_files,
    submission_notes_since,
)
from saanphaen.workflows.plans.queries.review.custom_step_results import CustomStepResult
from saanphaen.workflows.plans.queries.rounds import ANSWER_COUNTS
from saanphaen.workflows.plans.queries.skipped_decisions import (
    RoundSkips,
    SkippedDecisionView,
    find_skipped_consultations,
    group_skips_by_key,
    skips_of_rounds,
)
from saanphaen.workflows.plans.records import DECISIONS, EDITIONS, FILES, ROUNDS, SENDINGS
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import DecisionSubject, DocumentState, FileRole

MAX_CRITERIA_DECISIONS: Final = 500
"""At most this many decisions on the criteria of a cycle are read."""
_SINGLE_FILE_ROLES: Final = (FileRole.PLAN, FileRole.FORMS, FileRole.MINUTES, FileRole.SURVEY)
"""If one file of such a role was removed and one added, that is a replacement even if the names differ."""


@dataclass(frozen=True, slots=True)
class DossierFile:
    """A file as a dossier lists it."""

    id: int
    role: str
    name: str
    sha256: str
    is_pdf: bool
    uploaded_after_submission: bool
    superseded_by: tuple[Upload, ...]


@dataclass(frozen=True, slots=True)
class EditionFileChanges:
    """The names of the files that differ between an edition and one that was reviewed earlier."""

    # The body and the edition of the earlier review.
    body: str
    edition: int
    added: tuple[str, ...]
    # Files with the same name but different content.
    modified: tuple[str, ...]
    removed: tuple[str, ...]
    replaced: tuple[tuple[str, str], ...] = ()  # the old name and the new one
    by_invitation: bool = False  # the earlier edition is the one for which a consultation invitation was signed
    step: str = ""  # the name of the custom step, if a step instead of a body reviewed the earlier edition
    skipped: DecisionView | None = None  # the skipped decision, if nobody reviewed the earlier edition


class _EditionReview(NamedTuple):
    """An occasion on which an edition was presented to a body or a custom step."""

    at: dt.datetime
    body: str
    edition: int
    by_invitation: bool
    step: str = ""
    skipped: DecisionView | None = None


@dataclass(frozen=True, slots=True)
class ConsultationResult:
    """The result of one consultation round. `answers` counts the round's opinions by kind of answer."""

    round: int
    held_on: dt.date | None
    summary: str
    attended: int
    answers: Mapping[str | None, int]
    notice: MeetingNotice | None
    skips: RoundSkips
    opened_at: dt.datetime
    # Set if the round was recorded from paper.
    paper_id: int | None = None


@dataclass(frozen=True, slots=True)
class Dossier:
    """The information that a body needs to decide on one plan."""

    plan_key: str
    title: str
    level: str
    instance_id: int | None
    edition: int
    files: tuple[DossierFile, ...]
    decisions: tuple[DecisionView, ...]  # neither corrected nor withdrawn, oldest first
    custom_step_results: tuple[CustomStepResult, ...]  # Oldest first.
    changes: EditionFileChanges | None  # None if all earlier decisions were on this edition
    unseen_files: tuple[LaterFile, ...]  # plan-level files that some bodies have not seen
    edition_notes: tuple[SubmissionNote, ...]  # notes on this edition and on others since the body last decided
    consultation_results: tuple[ConsultationResult, ...]
    skipped_consultations: tuple[SkippedDecisionView, ...]  # consultations that were skipped before any round had begun
    competing_book_names: tuple[str, ...]  # names of plan books of which one may have been meant to replace another
    find_missing: Callable[[], tuple[FileRole, ...]] = field(compare=False)
    no_consultation_reason: Unconsulted  # meaningful only if the plan has no consultation round

    @property
    def missing(self) -> tuple[FileRole, ...]:
        """The required files that the edition lacks. They are looked up on first use."""
        return self.find_missing()

    @property
    def timeline(self) -> list[DecisionView | CustomStepResult]:
        """The decisions and the results of custom steps in chronological order."""
        checks = list(self.custom_step_results)
        timeline: list[DecisionView | CustomStepResult] = []
        for decision in self.decisions:
            while checks and checks[0].at <= decision.at:
                timeline.append(checks.pop(0))
            timeline.append(decision)
        return [*timeline, *checks]

    @property
    def latest_step_results(self) -> list[CustomStepResult]:
        """The results of custom steps since the last decision, oldest first. A return ends the round before it."""
        results: list[CustomStepResult] = []
        for entry in reversed(self.timeline):
            if not isinstance(entry, CustomStepResult) or (results and (entry.is_return or results[0].is_return)):
                break
            results.insert(0, entry)
        return results

    @property
    def skipped_decisions(self) -> tuple[DecisionView, ...]:
        """The skips that no later decision of the same body has made up for."""
        latest_by_body = {decision.body: decision for decision in self.decisions}
        return tuple(
            decision
            for decision in self.decisions
            if decision.outcome == DecisionOutcome.SKIPPED and latest_by_body[decision.body] is decision
        )

    @property
    def is_resubmitted_after_rejection(self) -> bool:
        """Whether this edition was rejected and has been submitted again."""
        return any(
            decision.outcome == DecisionOutcome.REJECT and decision.edition == self.edition
            for decision in self.decisions
        )


@dataclass(frozen=True, slots=True)
class CabinetResolution:
    """A plan with the Cabinet's latest decision on it."""

    plan_key: str
    title: str
    decision: DecisionView | None


def latest_cabinet_resolutions(session: Session, plan_keys: Collection[str]) -> list[CabinetResolution]:
    """Return the plans with the Cabinet's latest decision on each."""
    documents = session.scalars(select(Document).where(Document.plan_key.in_(plan_keys)).order_by(Document.unit)).all()
    decisions = _decisions_by_plan(session, [document.id for document in documents])
    return [
        CabinetResolution(
            document.plan_key,
            document.title,
            latest_valid_decision(_valid_decision_views(decisions[document.id]), {DecisionBody.CABINET}),
        )
        for document in documents
    ]


def build_dossiers(
    session: Session,
    editions: Mapping[str, int],
    body: str,
    checks: Mapping[str, Sequence[CustomStepResult]],
    capacity: str | None = None,
) -> list[Dossier]:
    """Return a body's dossiers, with only the files that a user in the position `capacity` may read.

    `editions` maps plan keys to edition numbers, and `checks` maps them to the results of custom steps.
    """
    documents = sorted(find_documents(session, editions).values(), key=lambda document: document.id)
    ids = [document.id for document in documents]
    files = _files_by_plan(session, ids)
    decisions_by_plan = _decisions_by_plan(session, ids)
    consultations = _consultation_results(session, ids)
    sendings = SENDINGS.of_each(session, ids)
    skipped_consultations = find_skipped_consultations(
        session, [document.plan_key for document in documents if not consultations[document.id]]
    )
    without_rounds = [document for document in documents if not consultations[document.id]]
    unconsulted = why_unconsulted(session, without_rounds) if without_rounds else {}
    skips = _skips_by_plan(session, documents, decisions_by_plan)
    compared_with_consultation = [
        document
        for document in documents
        if _compares_with_consulted_edition(document, body, decisions_by_plan[document.id])
    ]
    invitation_reviews = (
        _invitation_reviews(session, compared_with_consultation, body) if compared_with_consultation else {}
    )
    decided_files = [file for document in documents for file in files[document.id][editions[document.plan_key]]]
    find_substitutes = cache(partial(find_substituted_roles, session, decided_files))
    minutes = generated_minutes(session, *ids)

    def missing_in(document: Document) -> tuple[FileRole, ...]:
        number = editions[document.plan_key]
        files_by_edition = files[document.id]
        absent = find_missing_roles(
            required_package_roles(session, document),
            [*files_by_edition[number], *files_by_edition[None]],
            find_substitutes(),
        )
        return minutes.still_missing(absent, document.id, number)

    dossiers = []
    for document in documents:
        number = editions[document.plan_key]
        files_by_edition = files[document.id]
        readable_files = defaultdict(
            list,
            {
                edition_number: filter_readable_files(capacity, document, edition_files)
                for edition_number, edition_files in files_by_edition.items()
            },
        )
        decisions = _valid_decision_views(decisions_by_plan[document.id], skips.get(document.id, ()))
        step_results = tuple(checks.get(document.plan_key, ()))
        step_reviews = [
            _EditionReview(result.at, "", result.edition, by_invitation=False, step=result.name)
            for result in step_results
            if result.edition
        ]
        dossiers.append(
            Dossier(
                plan_key=document.plan_key,
                title=document.title,
                level=document.level,
                instance_id=document.process_instance_id,
                edition=number,
                files=tuple(
                    _describe_file(file, document, successors)
                    for file, successors in with_successors([*readable_files[number], *readable_files[None]])
                ),
                decisions=decisions,
                custom_step_results=step_results,
                changes=_compare_with_reviewed_edition(
                    readable_files, number, decisions, [*invitation_reviews.get(document.id, ()), *step_reviews], body
                ),
                unseen_files=later_files(readable_files[None], decisions, decisions_by_plan[document.id], body),
                edition_notes=submission_notes_since(
                    list(filter(_has_note, sendings[document.id])), decisions, number, body
                ),
                consultation_results=tuple(consultations[document.id]),
                skipped_consultations=skipped_consultations.get(document.plan_key, ()),
                competing_book_names=multiple_book_names(files_by_edition[number]),
                find_missing=cache(partial(missing_in, document)),
                no_consultation_reason=unconsulted.get(document.id, Unconsulted.NOT_YET),
            )
        )
        if capacity is not None and classify_reader(capacity, document) not in SPEAKER_NAME_READERS:
            dossiers[-1] = load_partner_mask(session, document.id).mask_view(dossiers[-1])
    return dossiers


def criteria_decisions(session: Session, cycle_id: int) -> tuple[DecisionView, ...]:
    """Return the valid decisions on a cycle's criteria, oldest first."""
    query = select(Decision).where(Decision.cycle_id == cycle_id, Decision.subject == DecisionSubject.CRITERIA)
    return _valid_decision_views(session.scalars(query.order_by(Decision.id).limit(MAX_CRITERIA_DECISIONS)).all())


def plan_in_force(session: Session, document: Document) -> Document | None:
    """Return the unit's latest other announced development plan, or None if this installation has none."""
    conditions = (Document.unit == document.unit, Document.state == DocumentState.ANNOUNCED, Document.id != document.id)
    query = select(Document).join(Cycle, Cycle.id == Document.cycle_id).where(*conditions, DEVELOPMENT_CYCLE)
    return session.scalar(query.order_by(Cycle.fiscal_year.desc(), Document.id.desc()).limit(1))


def _describe_file(file: PlanFile, document: Document, superseded_by: tuple[Upload, ...]) -> DossierFile:
    late = file.edition_id is None and upload_of(file).came_after(document.submitted_at)
    return DossierFile(
        id=file.id,
        role=file.role,
        name=file.name,
        sha256=file.sha256,
        is_pdf=file.media_type == "application/pdf",
        uploaded_after_submission=late,
        superseded_by=superseded_by,
    )


def _has_note(sending: Sending) -> bool:
    """Return whether a submission has a note.

    The committee's reason for missing files does not count, because it is shown with those files.
    """
    return bool(sending.reason) and not (sending.element_id == COMMITTEE_STEP and sending.missing)


def _files_by_plan(session: Session, ids: Sequence[int]) -> dict[int, dict[int | None, list[PlanFile]]]:
    """Return files by plan id and edition number. Plan-level files have the number None."""
    files_by_plan: dict[int, dict[int | None, list[PlanFile]]] = defaultdict(lambda: defaultdict(list))
    editions = EDITIONS.of_each(session, ids)
    for plan_id, files in FILES.of_each(session, ids).items():
        numbers: dict[int | None, int] = {edition.id: edition.number for edition in editions[plan_id]}
        for file in files:
            files_by_plan[plan_id][numbers.get(file.edition_id)].append(file)
    return files_by_plan


def _decisions_by_plan(session: Session, ids: Sequence[int]) -> dict[int | None, list[Decision]]:
    return {
        plan_id: [decision for decision in decisions if decision.subject == DecisionSubject.PLAN]
        for plan_id, decisions in DECISIONS.of_each(session, ids).items()
    }


def _valid_decision_views(
    decisions: Sequence[Decision], skips: tuple[SkippedDecisionView, ...] = ()
) -> tuple[DecisionView, ...]:
    """Return the views of the decisions that were neither corrected nor withdrawn."""
    return tuple(decision for decision in decision_views(decisions, skips) if decision.stands)


def _skips_by_plan(
    session: Session, documents: Sequence[Document], decisions: Mapping[int | None, Sequence[Decision]]
) -> dict[int, tuple[SkippedDecisionView, ...]]:
    """Return the skipped steps of the plan and of its cycle, for each plan with a skipped decision."""
    plans_with_skips = [
        plan for plan in documents if any(row.outcome == DecisionOutcome.SKIPPED for row in decisions[plan.id])
    ]
    cycle_codes = {
        cycle_id: session.get_one(Cycle, cycle_id).code for cycle_id in {plan.cycle_id for plan in plans_with_skips}
    }
    skips = group_skips_by_key(session, [*cycle_codes.values(), *(plan.plan_key for plan in plans_with_skips)])
    return {
        plan.id: (*skips.get(plan.plan_key, ()), *skips.get(cycle_codes[plan.cycle_id], ()))
        for plan in plans_with_skips
    }


def _consultation_results(session: Session, ids: Sequence[int]) -> dict[int, list[ConsultationResult]]:
    records = [record for records in ROUNDS.of_each(session, ids).values() for record in records]
    counts = ANSWER_COUNTS.of_each(session, [record.consultation.id for record in records if record.has_opinions])
    notices = meeting_notices_by_round(session, ids)
    results: dict[int, list[ConsultationResult]] = defaultdict(list)
    skips_by_round = skips_of_rounds(session, [record.consultation for record in records])
    for record in records:
        row = record.consultation
        result = ConsultationResult(
            round=row.round,
            held_on=row.held_on,
            summary=STAFF.mask(row.summary),
            attended=record.came,
            answers={count.disposition: count.opinions for count in counts.get(row.id, ())},
            notice=notices.get(row.id),
            skips=skips_by_round[row.id],
            opened_at=row.opened_at,
            paper_id=row.paper_id,
        )
        results[row.document_id].append(result)
    return results


def _compares_with_consulted_edition(document: Document, body: str, decisions: Sequence[Decision]) -> bool:
    """Return whether the body compares the plan with the edition that went to consultation.

    This applies to the plan's signer, and to a committee that has not yet seen any edition.
    """
    if body in {DecisionBody.PROVINCE_COMMITTEE, DecisionBody.CLUSTER_COMMITTEE}:
        return all(decision.body != body or decision.outcome == DecisionOutcome.SKIPPED for decision in decisions)
    return body == signer_of(document)


def _invitation_reviews(session: Session, documents: Sequence[Document], body: str) -> dict[int, list[_EditionReview]]:
    """Return by plan id the editions for which consultation invitations were signed.

    Signing an invitation is not a decision, but the edition counts as seen.
    """
    reviews: dict[int, list[_EditionReview]] = defaultdict(list)
    for plan_id, records in ROUNDS.of_each(session, [document.id for document in documents]).items():
        skips_by_round = skips_of_rounds(session, [record.consultation for record in records])
        for round_, invited_at, *_figures in records:
            is_signed = all(skip.element_id != SIGN_INVITATION_STEP for skip in skips_by_round[round_.id].steps)
            if is_signed and invited_at is not None and round_.edition_number is not None:
                reviews[plan_id].append(_EditionReview(invited_at, body, round_.edition_number, by_invitation=True))
    return reviews


def _compare_with_reviewed_edition(
    files: Mapping[int | None, Sequence[PlanFile]],
    number: int,
    decisions: Sequence[DecisionView],
    reviews: Sequence[_EditionReview],
    body: str,
) -> EditionFileChanges | None:
    """Compare an edition's files with those of the last other edition that this body saw.

    If the body saw none, use the last one that anyone reviewed, or else the last one whose review was skipped.
    """
    decision_reviews = [
        _EditionReview(
            decision.at,
            decision.body,
            decision.edition,
            by_invitation=False,
            skipped=decision if decision.outcome == DecisionOutcome.SKIPPED else None,
        )
        for decision in decisions
        if decision.edition is not None
    ]
    other_reviews = sorted(
        (review for review in (*reviews, *decision_reviews) if review.edition != number), key=lambda review: review.at
    )
    seen = [review for review in other_reviews if review.skipped is None]
    seen_by_body = [review for review in seen if review.body == body]
    baseline = next(reversed(seen_by_body or seen or other_reviews), None)
    if baseline is None:
        return None
    old_hashes = {(file.role, file.name): file.sha256 for file in files[baseline.edition]}
    new_hashes = {(file.role, file.name): file.sha256 for file in files[number]}
    added_keys = [key for key in new_hashes if key not in old_hashes]
    removed_keys = [key for key in old_hashes if key not in new_hashes]
    replaced: dict[tuple[str, str], tuple[str, str]] = {}
    for role in _SINGLE_FILE_ROLES:
        removed_in_role = [key for key in removed_keys if key[0] == role]
        added_in_role = [key for key in added_keys if key[0] == role]
        if len(removed_in_role) == 1 and len(added_in_role) == 1:
            replaced[removed_in_role[0]] = added_in_role[0]
    return EditionFileChanges(
        baseline.body,
        baseline.edition,
        added=tuple(key[1] for key in added_keys if key not in replaced.values()),
        modified=tuple(key[1] for key in new_hashes if key in old_hashes and old_hashes[key] != new_hashes[key]),
        removed=tuple(key[1] for key in removed_keys if key not in replaced),
        replaced=tuple((old[1], new[1]) for old, new in replaced.items()),
        by_invitation=baseline.by_invitation,
        step=baseline.step,
        skipped=baseline.skipped,
    )
