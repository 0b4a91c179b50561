"""The national review: plans go from the central team to the regions, to ก.น.บ. and to cabinet.

`make_bundle`, `national_item` and `count_rest` serve reviews that began before bundles went side by side.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping, Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.form_values import code, mapping, number, rows, text
from workflows.organization.bodies import Body, Outcome
from workflows.organization.geography import NATION
from workflows.organization.structure.installation_scope import served
from workflows.plans.editions.edition_status import signature_on
from workflows.plans.editions.integrity import ensure_intact
from workflows.plans.editions.lifecycle import drafters_of, get_edition
from workflows.plans.editions.submission_package import SIGNED_LETTER
from workflows.plans.models import Cycle, Decision, Document, Edition
from workflows.plans.review.decisions import About, record
from workflows.plans.schedule.cycles import units_of
from workflows.plans.states import CONSENTING, FORWARD, NATIONAL, DocumentState, ReviewStage, Subject
from workflows.plans.tracking.decision_notifications import tell_meeting, tell_objected
from workflows.plans.tracking.plan_status import DEFERRED, REFUSED, WITH_SKIPS, standings_of
from workflows.plans.tracking.skipped_reviews import skipped_decisions

Answers = Callable[[Document], bool]
"""Tells whether the diagram of a plan lets its unit answer a rejection; on earlier versions a plan ends with it."""

_STATUS_NAMES = {
    ReviewStage.AWAITED: "ยังไม่ส่ง",
    ReviewStage.ARRIVED: "ส่งพิจารณาแล้ว รอกลั่นกรอง",
    ReviewStage.SCREENED: "ผ่านการกลั่นกรอง",
    ReviewStage.REGIONAL: "ผ่าน อ.ก.น.บ. ภาค",
    ReviewStage.POLICY: "ผ่าน ก.น.บ.",
    ReviewStage.FINAL: "พิจารณาเสร็จสิ้นแล้ว",
}
_STANDING_NAMES: Mapping[str, str] = {
    DocumentState.RETURNED: "ส่งแล้ว ถูกส่งกลับแก้ไข",
    REFUSED: "ไม่ได้รับความเห็นชอบ หน่วยงานยังไม่เสนอใหม่",
    DEFERRED: "เลื่อนการพิจารณา",
    **dict.fromkeys((Outcome.SKIPPED, *WITH_SKIPS.values()), "ข้ามขั้นตอนการพิจารณา"),
    DocumentState.REJECTED: "ไม่ได้รับความเห็นชอบ ยุติในรอบนี้",
    DocumentState.UNCHANGED: "ไม่ทบทวน ใช้แผนเดิม",
}
_AFTER = {
    Body.REGIONAL_SUBCOMMITTEE: ReviewStage.REGIONAL,
    Body.POLICY_COMMITTEE: ReviewStage.POLICY,
    Body.CABINET: ReviewStage.FINAL,
}
_WAITS_AT = {
    Body.REGIONAL_SUBCOMMITTEE: ReviewStage.SCREENED,
    Body.POLICY_COMMITTEE: ReviewStage.REGIONAL,
    Body.CABINET: ReviewStage.REGIONAL,  # what cabinet defers, ก.น.บ. presents again
}


def open_bundle(session: Session, cycle: Cycle) -> dict[str, object]:
    """Open the next bundle: which plans are still on their way, and which need no screening any more."""
    cycle.bundle += 1
    by_letter = served(session) != NATION
    cycle.gathering = 0 if by_letter else cycle.bundle
    awaited = [awaited_plan(one) for one in documents_of(session, cycle) if one.review_stage != ReviewStage.FINAL]
    session.flush()
    return {"bundle": cycle.bundle, "awaited": awaited, "by_letter": by_letter}


def awaited_plan(document: Document) -> dict[str, object]:
    """Return a plan as the review waits for it."""
    return {
        "plan_key": document.plan_key,
        "unit": document.unit,
        "name": document.title,
        "screened": document.review_stage not in (ReviewStage.AWAITED, ReviewStage.ARRIVED),
        "status": _status(document, document.state),
    }


def drop_bundle(session: Session, cycle: Cycle) -> None:
    """Let the bundle that was opened last never have been: what had closed the one before is taken back."""
    cycle.bundle -= 1
    session.flush()


def intake_now(session: Session, cycle: Cycle) -> list[dict[str, object]]:
    """Return every plan of a cycle with how far it has come by now, for whoever closes the intake."""
    documents = documents_of(session, cycle)
    standings = standings_of(session, documents)
    submitted = {one.id: one.submitted_at for one in documents if standings[one.id] == DocumentState.SUBMITTED}
    for skip in skipped_decisions(session, list(submitted)):
        if skip.document_id and skip.body in NATIONAL and skip.at >= (submitted[skip.document_id] or skip.at):
            standings[skip.document_id] = Outcome.SKIPPED
    return [{**awaited_plan(one), "status": _status(one, standings[one.id])} for one in documents]


def _came_unsigned(session: Session, document: Document, edition: int | None) -> bool:
    signature = signature_on(session, document, edition)
    return signature is not None and signature.outcome == Outcome.SKIPPED


def log_arrival(
    session: Session, cycle: Cycle, document: Document, submission: object, *, actor: Actor, now: dt.datetime
) -> dict[str, object]:
    """Log a plan that came in; one that stays unchanged is noted. It needs no further review, as one that ended."""
    values = mapping(submission)
    unchanged, ended = values.get("unchanged") is True, values.get("ended") is True
    document.review_stage = ReviewStage.FINAL if unchanged or ended else ReviewStage.ARRIVED
    if values.get("objection") is True:
        document.state = DocumentState.SUBMITTED
        tell_objected(session, document, text(values, "reason"), now=now)
    is_external = served(session) != NATION
    if unchanged and not is_external:
        about = About(cycle=cycle, body=Body.CENTRAL_TEAM, subject=Subject.REVIEW, document=document)
        record(session, about, {"outcome": Outcome.NOTE}, actor=actor, now=now)
    session.flush()
    named, edition = values.get("missing"), number(values, "edition")
    missing = list(named) if isinstance(named, Sequence) and not isinstance(named, str) else []
    if SIGNED_LETTER not in missing and _came_unsigned(session, document, edition):
        missing.insert(0, SIGNED_LETTER)
    return {
        "edition": edition,
        "missing": missing,
        "unchanged": unchanged or ended,  # reviews of earlier versions screen whatever is not
        "settled": unchanged or ended,
        "objection": values.get("objection") is True,
        "recorders": drafters_of(document) if is_external and not (unchanged or ended) else None,  # of the letters
    }


def record_screening(
    session: Session, cycle: Cycle, document: Document, arrival: object, decision: object, *, actor: Actor,
    now: dt.datetime,
) -> dict[str, object]:  # fmt: skip
    """Record the central team's result on one plan; what is returned to the plan's process is its message."""
    if text(mapping(decision), "outcome") in CONSENTING:
        ensure_intact(session, document, number(mapping(arrival), "edition"))
    about = About(
        cycle=cycle,
        body=Body.CENTRAL_TEAM,
        document=document,
        edition=_edition(session, document, number(mapping(arrival), "edition")),
    )
    kept = record(session, about, decision, actor=actor, now=now)
    document.review_stage = ReviewStage.AWAITED if kept.outcome == Outcome.RETURN else ReviewStage.SCREENED
    session.flush()
    return message_of(kept, final=False)


def make_bundle(session: Session, cycle: Cycle) -> dict[str, object]:
    """Sort the screened plans by region; plans that are missing in a region are named there."""
    homes = {unit.unit: unit.region for unit in units_of(session, cycle)}
    regions: dict[str, dict[str, list[object]]] = {}
    for document in documents_of(session, cycle):
        region = regions.setdefault(homes[document.unit], {"plans": [], "missing": []})
        if document.review_stage == ReviewStage.SCREENED:
            region["plans"].append(_item(session, document, Outcome.APPROVE_WITH_OBSERVATIONS))
        elif document.review_stage in (ReviewStage.AWAITED, ReviewStage.ARRIVED):
            region["missing"].append(document.title)
    found = [{"unit": region, **parts} for region, parts in sorted(regions.items()) if parts["plans"]]
    return {"regions": found, "more": True}


def national_item(session: Session, cycle: Cycle) -> dict[str, object]:
    """Return all plans that passed their region, as the one item of ก.น.บ."""
    return {"plans": _items(session, cycle, ReviewStage.REGIONAL, Outcome.APPROVE_WITH_OBSERVATIONS)}


def record_outcomes(
    session: Session, cycle: Cycle, body: Body, decision: object, *, answers: Answers, actor: Actor, now: dt.datetime
) -> dict[str, object]:
    """Record an outcome for each plan; returns what each plan is told, and what goes on to cabinet."""
    values = mapping(decision)
    told: list[dict[str, object]] = []
    decided: list[tuple[Document, Decision]] = []
    documents = {document.plan_key: document for document in documents_of(session, cycle)}
    for row in rows(values.get("plans")):
        document = documents[text(row, "plan_key")]
        about = About(cycle=cycle, body=body, document=document, edition=screened_edition(session, document))
        if row.get("decision") == Outcome.REJECT and not answers(document):
            document.state = DocumentState.REJECTED
        kept = _record_one(session, about, row, values, actor=actor, now=now)
        decided.append((document, kept))
        final = body is Body.CABINET and kept.outcome in FORWARD
        plan = {"plan_key": document.plan_key, "unit": document.unit, "name": document.title}
        told.append({**plan, "review": message_of(kept, final=final)})
    session.flush()
    tell_meeting(session, cycle, decided)
    answer: dict[str, object] = {"told": told}
    if body is Body.POLICY_COMMITTEE:
        answer["forwarded"] = _items(session, cycle, ReviewStage.POLICY, code(Outcome, cycle.cabinet_verb))
    return answer


def count_rest(session: Session, cycle: Cycle) -> dict[str, object]:
    """Tell whether a further bundle is needed: whoever closed the intake, plans that are left are taken later."""
    return {"more": any(document.review_stage != ReviewStage.FINAL for document in documents_of(session, cycle))}


def documents_of(session: Session, cycle: Cycle) -> Sequence[Document]:
    """Return the plans of a cycle."""
    return session.scalars(select(Document).where(Document.cycle_id == cycle.id).order_by(Document.unit)).all()


def _record_one(
    session: Session,
    about: About,
    row: Mapping[str, object],
    meeting: Mapping[str, object],
    *,
    actor: Actor,
    now: dt.datetime,
) -> Decision:
    decision = {
        "outcome": row.get("decision"),
        "comment": row.get("comment"),
        "observations": row.get("observations"),
        **{name: meeting.get(name) for name in ("meeting_no", "meeting_date", "fix_by", "task_id", "words")},
    }
    kept = record(session, about, decision, actor=actor, now=now, of_agenda=True)
    document = about.document
    assert document is not None
    if kept.outcome in FORWARD:
        document.review_stage = _AFTER[about.body]
    elif document.state == DocumentState.REJECTED:
        document.review_stage = ReviewStage.FINAL
    elif kept.outcome in {Outcome.RETURN, Outcome.REJECT}:  # the unit corrects it, objects, or lets it end
        document.review_stage = ReviewStage.AWAITED
    else:
        document.review_stage = _WAITS_AT[about.body]
    return kept


def _status(document: Document, standing: str) -> str:
    """Return how far a plan has come, in the words of the desk: only one that was never handed in is not sent."""
    is_on_its_way = standing == DocumentState.SUBMITTED and document.review_stage == ReviewStage.AWAITED
    stage = ReviewStage.ARRIVED if is_on_its_way else ReviewStage(document.review_stage)
    return _STANDING_NAMES.get(standing, _STATUS_NAMES[stage])


def message_of(decision: Decision, *, final: bool) -> dict[str, object]:
    """Return a decision as the process of its plan hears it; a postponement `asks` with remarks, or with a date."""
    said = {"body": decision.body, "outcome": decision.outcome, "comment": decision.comment or None}
    asks = decision.outcome == Outcome.DEFER and bool(decision.remarks or decision.fix_by)
    return {**said, "final": final, "fix_by": decision.fix_by, "asks": asks}


def agenda_items(session: Session, documents: Iterable[Document], usual: Outcome) -> list[dict[str, object]]:
    """Return plans as the agenda of a body shows them."""
    return [_item(session, document, usual) for document in documents]


def _items(session: Session, cycle: Cycle, stage: ReviewStage, usual: Outcome) -> list[dict[str, object]]:
    return agenda_items(session, (one for one in documents_of(session, cycle) if one.review_stage == stage), usual)


def _item(session: Session, document: Document, usual: Outcome) -> dict[str, object]:
    edition = screened_edition(session, document)
    return {
        "plan_key": document.plan_key,
        "unit": document.unit,
        "name": document.title,
        "edition": edition.number if edition is not None else None,
        "usual": usual,
    }


def _edition(session: Session, document: Document, edition: int | None) -> Edition | None:
    return get_edition(session, document, edition) if edition is not None else None


def screened_edition(session: Session, document: Document) -> Edition | None:
    """Return the edition that the central team screened last: the one the higher bodies decide on."""
    screened = session.scalar(
        select(Decision.edition_number)
        .where(Decision.document_id == document.id, Decision.body.in_(NATIONAL))
        .where((Decision.body == Body.CENTRAL_TEAM) | Decision.paper_id.is_not(None))  # a letter may omit the screening
        .order_by(Decision.id.desc())
        .limit(1)
    )
    return _edition(session, document, screened)
