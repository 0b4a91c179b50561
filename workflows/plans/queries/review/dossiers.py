"""What a body has before it of each plan that it decides on; the same few questions for one plan as for all."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, partial
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.personal_data.masking import STAFF
from workflows.organization.bodies import Body, Outcome
from workflows.plans.access.edition_access import KNOWS_SPEAKERS, read_by, reader_of
from workflows.plans.access.partner_masking import veil_of
from workflows.plans.editions.duplicate_files import rival_books
from workflows.plans.editions.files import Upload, upload_of, with_successors
from workflows.plans.editions.generated_minutes import generated_minutes
from workflows.plans.editions.lifecycle import find_documents, signer_of
from workflows.plans.editions.printed_documents import stand_ins
from workflows.plans.editions.required_files import COMMITTEE, INVITING
from workflows.plans.editions.submission_package import asked_in_package, missing_of
from workflows.plans.models import (
    Cycle,
    Decision,
    Document,
    PlanFile,
    Sending,
)
from workflows.plans.queries.notice_period import MeetingNotice, notices_of
from workflows.plans.queries.omissions import Unconsulted, why_unconsulted
from workflows.plans.queries.registers import DecisionView, decision_views, last_word
from workflows.plans.queries.review.changes_since import Answer, LaterFile, answers_since, later_files
from workflows.plans.queries.review.custom_step_results import Check
from workflows.plans.queries.rounds import ANSWER_COUNTS
from workflows.plans.queries.skipped_decisions import (
    LeftOutView,
    RoundLeftOut,
    consultations_left_out,
    left_out_by_key,
    left_out_of_rounds,
)
from workflows.plans.records import DECISIONS, EDITIONS, FILES, ROUNDS, SENDINGS
from workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from workflows.plans.states import DocumentState, FileRole, Subject

MOST_OF_A_PLAN: Final = 500
"""At most this many decisions on the criteria of a cycle are read."""
_ONE_OF_A_KIND: Final = (FileRole.PLAN, FileRole.FORMS, FileRole.MINUTES, FileRole.SURVEY)
"""Where one file of such a kind went and one came, it was replaced, whatever they are called."""


@dataclass(frozen=True, slots=True)
class NamedFile:
    """A file by its name."""

    id: int
    role: str
    name: str
    sha256: str
    is_pdf: bool
    after_signature: bool
    superseded_by: tuple[Upload, ...]


@dataclass(frozen=True, slots=True)
class Changes:
    """In what an edition differs from that on which a body has decided before; files by their names."""

    body: str
    edition: int
    added: tuple[str, ...]
    exchanged: tuple[str, ...]
    removed: tuple[str, ...]
    replaced: tuple[tuple[str, str], ...] = ()  # the old name and the new one
    by_invitation: bool = False  # it was seen when the invitation to its consultation was signed
    step: str = ""  # the added step that has seen it, in the place of a body
    skipped: DecisionView | None = None  # nobody has looked at it: this stands instead


class _Look(NamedTuple):
    """One time that a body had an edition before it."""

    at: dt.datetime
    body: str
    edition: int
    by_invitation: bool
    step: str = ""
    skipped: DecisionView | None = None


@dataclass(frozen=True, slots=True)
class Heard:
    """What came of one round of consultation; `answers` counts its opinions by what became of them."""

    round: int
    held_on: dt.date | None
    summary: str
    came: int
    answers: Mapping[str | None, int]
    notice: MeetingNotice | None
    left_out: RoundLeftOut
    opened_at: dt.datetime
    paper_id: int | None = None


@dataclass(frozen=True, slots=True)
class Dossier:
    """One plan as it stands before a body."""

    plan_key: str
    title: str
    level: str
    instance_id: int | None
    edition: int
    files: tuple[NamedFile, ...]
    decisions: tuple[DecisionView, ...]  # those that stand, the oldest first
    checks: tuple[Check, ...]  # of added steps, the oldest first
    changes: Changes | None  # None: all before have decided on this edition
    later: tuple[LaterFile, ...]  # of the plan as a whole
    said: tuple[Answer, ...]  # with this edition, and with others since this body has last decided
    heard: tuple[Heard, ...]
    unheard: tuple[LeftOutView, ...]  # consultations that were skipped before any round had begun
    rival_books: tuple[str, ...]  # the names of its plan books, where one may have been meant to replace another
    find_missing: Callable[[], tuple[FileRole, ...]] = field(compare=False)
    unconsulted: Unconsulted  # says something only where there is no round

    @property
    def missing(self) -> tuple[FileRole, ...]:
        """The members of the package that the edition lacks. They are looked up at the first use."""
        return self.find_missing()

    @property
    def course(self) -> list[DecisionView | Check]:
        """What bodies and added steps have said, in its order."""
        checks = list(self.checks)
        found: list[DecisionView | Check] = []
        for decision in self.decisions:
            while checks and checks[0].at <= decision.at:
                found.append(checks.pop(0))
            found.append(decision)
        return [*found, *checks]

    @property
    def skipped(self) -> tuple[DecisionView, ...]:
        """The skips that no later decision of the same body has made up for."""
        last = {one.body: one for one in self.decisions}
        return tuple(one for one in self.decisions if one.outcome == Outcome.SKIPPED and last[one.body] is one)

    @property
    def is_objected(self) -> bool:
        """Whether the edition that was not approved is here again."""
        return any(one.outcome == Outcome.REJECT and one.edition == self.edition for one in self.decisions)


@dataclass(frozen=True, slots=True)
class Resolved:
    """A plan with the last word of cabinet on it."""

    plan_key: str
    title: str
    decision: DecisionView | None


def resolutions_on(session: Session, plan_keys: Collection[str]) -> list[Resolved]:
    """Return plans with what cabinet has decided on each."""
    documents = session.scalars(select(Document).where(Document.plan_key.in_(plan_keys)).order_by(Document.unit)).all()
    decisions = _decisions(session, [document.id for document in documents])
    return [
        Resolved(one.plan_key, one.title, last_word(_standing(decisions[one.id]), {Body.CABINET})) for one in documents
    ]


def dossiers_of(
    session: Session,
    editions: Mapping[str, int],
    body: str,
    checks: Mapping[str, Sequence[Check]],
    capacity: str | None = None,
) -> list[Dossier]:
    """Return the plans of which these editions stand before a body, with the files that are read in its capacity."""
    documents = sorted(find_documents(session, editions).values(), key=lambda document: document.id)
    ids = [document.id for document in documents]
    files, versions, heard = _files(session, ids), _decisions(session, ids), _heard(session, ids)
    sendings = SENDINGS.of_each(session, ids)
    unheard = consultations_left_out(session, [one.plan_key for one in documents if not heard[one.id]])
    without_rounds = [document for document in documents if not heard[document.id]]
    unconsulted = why_unconsulted(session, without_rounds) if without_rounds else {}
    left_out = _left_out(session, documents, versions)
    from_invitation = [one for one in documents if _begins_at_invitation(one, body, versions[one.id])]
    invited = _invited(session, from_invitation, body) if from_invitation else {}
    decided_files = [file for document in documents for file in files[document.id][editions[document.plan_key]]]
    also, minutes = cache(partial(stand_ins, session, decided_files)), generated_minutes(session, *ids)

    def missing_in(document: Document) -> tuple[FileRole, ...]:
        number, own = editions[document.plan_key], files[document.id]
        absent = missing_of(asked_in_package(session, document), [*own[number], *own[None]], also())
        return minutes.still_missing(absent, document.id, number)

    found = []
    for document in documents:
        number, own = editions[document.plan_key], files[document.id]
        read = defaultdict(list, {place: read_by(capacity, document, there) for place, there in own.items()})
        decisions = _standing(versions[document.id], left_out.get(document.id, ()))
        checked = tuple(checks.get(document.plan_key, ()))
        looks = [_Look(one.at, "", one.edition, by_invitation=False, step=one.name) for one in checked if one.edition]
        found.append(
            Dossier(
                plan_key=document.plan_key,
                title=document.title,
                level=document.level,
                instance_id=document.process_instance_id,
                edition=number,
                files=tuple(
                    _named(file, document, others) for file, others in with_successors([*read[number], *read[None]])
                ),
                decisions=decisions,
                checks=checked,
                changes=_changes(read, number, decisions, [*invited.get(document.id, ()), *looks], body),
                later=later_files(read[None], decisions, versions[document.id], body),
                said=answers_since(list(filter(_has_note, sendings[document.id])), decisions, number, body),
                heard=tuple(heard[document.id]),
                unheard=unheard.get(document.plan_key, ()),
                rival_books=rival_books(own[number]),
                find_missing=cache(partial(missing_in, document)),
                unconsulted=unconsulted.get(document.id, Unconsulted.NOT_YET),
            )
        )
        if capacity is not None and reader_of(capacity, document) not in KNOWS_SPEAKERS:
            found[-1] = veil_of(session, document.id).through(found[-1])
    return found


def criteria_decisions(session: Session, cycle_id: int) -> tuple[DecisionView, ...]:
    """Return what has been decided on the criteria of a cycle and stands, the oldest first."""
    wanted = select(Decision).where(Decision.cycle_id == cycle_id, Decision.subject == Subject.CRITERIA)
    return _standing(session.scalars(wanted.order_by(Decision.id).limit(MOST_OF_A_PLAN)).all())


def plan_in_force(session: Session, document: Document) -> Document | None:
    """Return the last development plan of the same unit that was announced; None where none was here."""
    earlier = (Document.unit == document.unit, Document.state == DocumentState.ANNOUNCED, Document.id != document.id)
    found = select(Document).join(Cycle, Cycle.id == Document.cycle_id).where(*earlier, DEVELOPMENT_CYCLE)
    return session.scalar(found.order_by(Cycle.fiscal_year.desc(), Document.id.desc()).limit(1))


def _named(file: PlanFile, document: Document, superseded_by: tuple[Upload, ...]) -> NamedFile:
    late = file.edition_id is None and upload_of(file).came_after(document.submitted_at)
    return NamedFile(
        file.id,
        file.role,
        file.name,
        file.sha256,
        file.media_type == "application/pdf",
        after_signature=late,
        superseded_by=superseded_by,
    )


def _has_note(sending: Sending) -> bool:
    """Tell whether a sending has a note. The committee's reason for missing files is shown with those files."""
    return bool(sending.reason) and not (sending.element_id == COMMITTEE and sending.missing)


def _files(session: Session, ids: Sequence[int]) -> dict[int, dict[int | None, list[PlanFile]]]:
    found: dict[int, dict[int | None, list[PlanFile]]] = defaultdict(lambda: defaultdict(list))
    editions = EDITIONS.of_each(session, ids)
    for plan_id, files in FILES.of_each(session, ids).items():
        numbers: dict[int | None, int] = {edition.id: edition.number for edition in editions[plan_id]}
        for file in files:
            found[plan_id][numbers.get(file.edition_id)].append(file)
    return found


def _decisions(session: Session, ids: Sequence[int]) -> dict[int | None, list[Decision]]:
    return {
        plan_id: [decision for decision in decisions if decision.subject == Subject.PLAN]
        for plan_id, decisions in DECISIONS.of_each(session, ids).items()
    }


def _standing(found: Sequence[Decision], left_out: tuple[LeftOutView, ...] = ()) -> tuple[DecisionView, ...]:
    return tuple(one for one in decision_views(found, left_out) if one.stands)


def _left_out(
    session: Session, documents: Sequence[Document], decisions: Mapping[int | None, Sequence[Decision]]
) -> dict[int, tuple[LeftOutView, ...]]:
    """Return by plan what it and its cycle have gone on without, where one of its decisions was skipped."""
    skipped = [one for one in documents if any(row.outcome == Outcome.SKIPPED for row in decisions[one.id])]
    cycles = {cycle: session.get_one(Cycle, cycle).code for cycle in {one.cycle_id for one in skipped}}
    found = left_out_by_key(session, [*cycles.values(), *(one.plan_key for one in skipped)])
    return {one.id: (*found.get(one.plan_key, ()), *found.get(cycles[one.cycle_id], ())) for one in skipped}


def _heard(session: Session, ids: Sequence[int]) -> dict[int, list[Heard]]:
    records = [record for records in ROUNDS.of_each(session, ids).values() for record in records]
    counts = ANSWER_COUNTS.of_each(session, [record.consultation.id for record in records if record.has_opinions])
    notices = notices_of(session, ids)
    found: dict[int, list[Heard]] = defaultdict(list)
    left_out = left_out_of_rounds(session, [record.consultation for record in records])
    for record in records:
        row = record.consultation
        heard = Heard(
            row.round,
            row.held_on,
            STAFF.mask(row.summary),
            record.came,
            {count.disposition: count.opinions for count in counts.get(row.id, ())},
            notices.get(row.id),
            left_out[row.id],
            row.opened_at,
            row.paper_id,
        )
        found[row.document_id].append(heard)
    return found


def _begins_at_invitation(document: Document, body: str, decisions: Sequence[Decision]) -> bool:
    """Tell who compares with what went to the consultation: its signer, and a committee that has seen no edition."""
    if body in {Body.PROVINCE_COMMITTEE, Body.CLUSTER_COMMITTEE}:
        return all(one.body != body or one.outcome == Outcome.SKIPPED for one in decisions)
    return body == signer_of(document)


def _invited(session: Session, documents: Sequence[Document], body: str) -> dict[int, list[_Look]]:
    """Return by plan the editions on which invitations were signed: that is no decision, but they were seen."""
    found: dict[int, list[_Look]] = defaultdict(list)
    for plan_id, records in ROUNDS.of_each(session, [document.id for document in documents]).items():
        left_out = left_out_of_rounds(session, [record.consultation for record in records])
        for round_, invited_at, *_figures in records:
            is_signed = all(skip.element_id != INVITING for skip in left_out[round_.id].steps)
            if is_signed and invited_at is not None and round_.edition_number is not None:
                found[plan_id].append(_Look(invited_at, body, round_.edition_number, by_invitation=True))
    return found


def _changes(
    files: Mapping[int | None, Sequence[PlanFile]],
    number: int,
    decisions: Sequence[DecisionView],
    looks: Sequence[_Look],
    body: str,
) -> Changes | None:
    """Compare with the other edition that this body saw last; where it saw none, with the last that any decided on."""
    decided = [
        _Look(
            one.at, one.body, one.edition, by_invitation=False, skipped=one if one.outcome == Outcome.SKIPPED else None
        )
        for one in decisions
        if one.edition is not None
    ]
    others = sorted((one for one in (*looks, *decided) if one.edition != number), key=lambda one: one.at)
    seen = [one for one in others if one.skipped is None]
    before = next(reversed([one for one in seen if one.body == body] or seen or others), None)
    if before is None:
        return None
    was, now = ({(file.role, file.name): file.sha256 for file in files[one]} for one in (before.edition, number))
    came, went = [key for key in now if key not in was], [key for key in was if key not in now]
    pairs = [[key for key in (*went, *came) if key[0] == role] for role in _ONE_OF_A_KIND]
    replaced = {pair[0]: pair[1] for pair in pairs if [key in was for key in pair] == [True, False]}
    return Changes(
        before.body,
        before.edition,
        added=tuple(key[1] for key in came if key not in replaced.values()),
        exchanged=tuple(key[1] for key in now if key in was and was[key] != now[key]),
        removed=tuple(key[1] for key in went if key not in replaced),
        replaced=tuple((old[1], new[1]) for old, new in replaced.items()),
        by_invitation=before.by_invitation,
        step=before.step,
        skipped=before.skipped,
    )
