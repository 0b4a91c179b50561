"""The service tasks of a consultation, and the handlers that undo their work.

The tasks store the opinions of invited offices, and those in the minutes, in the register. The process instance gets
only ids and counts.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import BpmnError, HandlerContext, Inverse, TaskHandler
from workflows.core.errors import DomainError
from workflows.core.form_values import code, day, mapping, number, rows, text
from workflows.participation.opinions.comment_period import open_until, open_window
from workflows.participation.opinions.early_closing import restore_advertised_date
from workflows.participation.opinions.errors import OpinionsUnanswered, WindowOpen
from workflows.participation.opinions.process import legacy_answers_form
from workflows.participation.opinions.process.closing import close_answers, publish_answers
from workflows.participation.opinions.process.unanswered_check import tally
from workflows.participation.opinions.process.waivers import goes_unpublished
from workflows.participation.opinions.register import NewOpinion, enter
from workflows.participation.opinions.rounds import Round, lock, round_of
from workflows.plans.consultation import consultations
from workflows.plans.consultation.answer_notifications import tell_answered, withdraw_answered
from workflows.plans.consultation.consultations import BEFORE, MEETING
from workflows.plans.consultation.parties import Parties
from workflows.plans.editions import lifecycle
from workflows.plans.handover.seal_on_send import has_newer_draft
from workflows.plans.models import Opinion
from workflows.plans.process.handlers import Answer
from workflows.plans.process.undo_handlers import only_reads
from workflows.plans.review.decision_sources import ensure_once, has_invited
from workflows.plans.states import EditionState, OpinionState, Sector, Way

_IN_ONE_FORM: Final = "consultation.keep_answers"  # only diagrams from before the register have it
_TAKEN_BACK: Final = "minutes taken back:"


class ConsultationHandlers:
    """The handlers of a consultation; `table` gives them their names."""

    def __init__(self, parties: Parties, on_invited: Callable[[Session, Round, dt.datetime], None]) -> None:
        self._parties, self._on_invited = parties, on_invited

    def table(self) -> dict[str, TaskHandler]:
        """Return every handler by the type that diagrams use."""
        return {
            "consultation.open": self.open_consultation,
            "consultation.invite": self.invite,
            "consultation.keep_opinions": _keep_opinions,
            "consultation.keep_minutes": _keep_minutes,
            "consultation.count_opinions": _count_opinions,
            _IN_ONE_FORM: _keep_answers,
            "consultation.close_answers": _close_answers,
            "consultation.publish": _publish,
            "consultation.close": _close,
        }

    def open_consultation(self, context: HandlerContext) -> Answer:
        """Open a round on an edition, which does not change any more, and propose whom to invite."""
        document = lifecycle.get_document(context.session, text(context.variables, "plan_key"))
        wanted = number(context.variables, "edition")
        if wanted is not None:
            edition = lifecycle.get_edition(context.session, document, wanted)
            lifecycle.seal(context.session, edition, EditionState.SUBMITTED, now=context.now)
        opened = consultations.open_consultation(
            context.session, document, edition=wanted, instance_id=context.instance_id, now=context.now
        )
        parties = self._parties.of_consultation(context.session, document.unit, context.now)
        return {
            "consultation": opened.id,
            "suggested": [{"sector": party.sector, "name": party.name} for party in parties],
        }

    def invite(self, context: HandlerContext) -> Answer:
        """Invite; who has an inbox here may give opinions before the meeting."""
        round_ = _locked(context)
        consultation, document = round_.consultation, round_.document
        ensure_once(context, document, partial(has_invited, context.session))
        known = [party.row() for party in self._parties.of_consultation(context.session, document.unit, context.now)]
        invited = consultations.invite(
            context.session,
            consultation,
            context.variables.get("meeting"),
            context.variables.get("invitation"),
            known=known,
            now=context.now,
        )
        if context.headers.get("public") == "window" and consultation.paper_id is None:
            last_day = day(mapping(context.variables.get("meeting")), "last_day")
            open_window(context.session, round_, last_day, now=context.now)
        self._on_invited(context.session, round_, context.now)
        return {
            "participants": [
                {"unit": row.unit, "role": row.role, "name": row.name, "sector": row.sector}
                for row in invited
                if row.unit and row.role
            ],
            "invited": [consultations.attendance_row(row) for row in invited],
        }


def _keep_opinions(context: HandlerContext) -> Answer:
    given, party = mapping(context.variables.get("given")), mapping(context.variables.get("participant"))
    keep_written(context.session, _locked(context), given.get("opinions"), party, context.now)
    return None


def _keep_minutes(context: HandlerContext) -> Answer:
    """Keep the minutes, and hand them back without their opinions."""
    round_, minutes = _locked(context), dict(mapping(context.variables.get("minutes")))
    consultations.keep_minutes(context.session, round_.consultation, minutes)
    keep_spoken(context.session, round_, minutes.pop("opinions", None), context.now)
    kept = {"minutes": minutes}
    if context.headers.get("opinions") == "register":
        return kept
    return {**kept, "unanswered": legacy_answers_form.rows_to_answer(context.session, round_)}


def _count_opinions(context: HandlerContext) -> Answer:
    round_ = _locked(context)
    found = tally(context.session, round_)
    return {
        "open_until": open_until(round_, context.now),
        "opinion_count": found.to_account_for,
        "unanswered": found.held + found.unanswered,
    }


def _keep_answers(context: HandlerContext) -> Answer:
    round_, session = _locked(context), context.session
    legacy_answers_form.keep_rows(
        session, round_, context.variables.get("answers"), by=context.actor.id, now=context.now
    )
    closed = _close_answers(context)
    tell_answered(session, round_.consultation, round_.document, now=context.now)
    return closed


def _close_answers(context: HandlerContext) -> Answer:
    """Close the answers; the draft is sent anew where they ask for it, or where a newer one would stay behind."""
    round_, session = _locked(context), context.session
    with _or_back_to_the_task(context):
        close_answers(session, round_, context.now)
    found, heard = tally(session, round_), round_.consultation.edition_number
    was_on_paper = round_.consultation.paper_id is not None  # its opinions are in the minutes, not in the register
    must_amend = bool(found.taken) or was_on_paper or has_newer_draft(session, round_.document, heard)
    return {"must_amend": must_amend, "opinion_count": found.to_account_for}


def _publish(context: HandlerContext) -> Answer:
    round_, edition = _locked(context), number(context.variables, "edition")
    if not goes_unpublished(context.session, round_):
        with _or_back_to_the_task(context):
            publish_answers(context.session, round_, edition, actor=context.actor, now=context.now)
    return None


def _close(context: HandlerContext) -> Answer:
    """Close a round, an empty one with its report; one that owes something stays at work, and holds its plan up."""
    round_, session, edition = _locked(context), context.session, number(context.variables, "edition")
    held = round_.consultation
    if not held.published_at:  # Published effects are checked against the edition that they were published with.
        held.amended_number = edition if edition != held.edition_number else None
    try:
        close_answers(session, round_, context.now)
    except (OpinionsUnanswered, WindowOpen):
        return None
    is_public = held.window_opens_at is not None
    is_owed = not held.published_at and (is_public or not _has_one_form(context))
    is_owed = is_owed and not goes_unpublished(session, round_)
    if is_owed and tally(session, round_).to_account_for:
        return None
    if is_owed and is_public:
        publish_answers(session, round_, edition, actor=context.actor, now=context.now)
    held.closed_at = context.now
    return None


def _drop_minutes(context: HandlerContext) -> None:
    round_ = _locked(context)
    consultations.drop_minutes(context.session, round_.consultation)
    drop_spoken(context.session, round_)
    restore_advertised_date(context.session, round_, context.now)


def _drop_answers(context: HandlerContext) -> None:
    round_ = _locked(context)
    withdraw_answered(context.session, round_.consultation, now=context.now)
    legacy_answers_form.drop_rows(context.session, round_, context.variables.get("answers"))
    _answer_again(context)


def _answer_again(context: HandlerContext) -> None:
    _locked(context).consultation.answered_at = None


def _consult_again(context: HandlerContext) -> None:
    round_ = _locked(context)
    round_.consultation.closed_at = None
    if not tally(context.session, round_).to_account_for:  # its report has told nobody anything
        round_.consultation.published_at = None
    if not round_.consultation.published_at:
        round_.consultation.amended_number = None


def _locked(context: HandlerContext) -> Round:
    round_ = round_of(context.session, number(context.variables, "consultation") or 0)
    lock(context.session, round_)
    return round_


def _has_one_form(context: HandlerContext) -> bool:
    steps = context.process.elements.values() if context.process is not None else ()
    return any(one.work is not None and one.work.type.text == _IN_ONE_FORM for one in steps)


@contextmanager
def _or_back_to_the_task(context: HandlerContext) -> Iterator[None]:
    """Let a refusal take the way that the diagram has for it."""
    try:
        yield
    except DomainError as refused:
        if context.process is None or not context.process.elements[context.element_id].boundary:
            raise
        raise BpmnError("round_unsettled", str(refused)) from refused


CONSULTATION_INVERSES: Final[Mapping[str, Inverse]] = {
    "consultation.keep_minutes": _drop_minutes,
    "consultation.count_opinions": only_reads,
    _IN_ONE_FORM: _drop_answers,
    "consultation.close_answers": _answer_again,
    "consultation.close": _consult_again,
}
"""Publishing has none: people have been told."""


def keep_written(
    session: Session, round_: Round, opinions: object, party: Mapping[str, object], now: dt.datetime
) -> None:
    """Keep what an invited office has written."""
    who = {"speaker": party.get("name"), "sector": party.get("sector")}
    said = [_read({**row, **who}, Way.INVITED, BEFORE, now) for row in rows(opinions) if text(row, "text")]
    enter(session, round_, said)


def keep_spoken(session: Session, round_: Round, opinions: object, now: dt.datetime) -> None:
    """Keep what was said in the meeting; words that minutes had before they were taken back keep group and answer."""
    earlier: dict[str, list[Opinion]] = {}
    for one in _spoken(session, round_):
        if (one.once or "").startswith(_TAKEN_BACK):
            earlier.setdefault(one.text, []).append(one)
    new = []
    for said in (_read(row, Way.MEETING, MEETING, now) for row in rows(opinions) if text(row, "text")):
        if same := earlier.get(said.text):
            kept = same.pop(0)
            kept.sector, kept.speaker, kept.on_what, kept.once = said.sector, said.speaker, said.on_what, None
        else:
            new.append(said)
    enter(session, round_, new)
    for struck in (one for same in earlier.values() for one in same):
        session.delete(struck)


def drop_spoken(session: Session, round_: Round) -> None:
    """Forget the opinions of minutes that are taken back; those that were worked on wait for the next minutes."""
    for one in _spoken(session, round_):
        if one.group_id is None and one.public_text is None and one.state == OpinionState.IN:
            session.delete(one)
        else:
            one.once = f"{_TAKEN_BACK}{one.id}"


def _spoken(session: Session, round_: Round) -> Collection[Opinion]:
    wanted = select(Opinion).where(Opinion.consultation_id == round_.id, Opinion.channel == MEETING)
    return session.scalars(wanted.order_by(Opinion.id)).all()


def _read(row: Mapping[str, object], way: Way, channel: str, now: dt.datetime) -> NewOpinion:
    return NewOpinion(
        text=text(row, "text"),
        way=way,
        channel=channel,
        given_at=now,
        sector=code(Sector, row.get("sector")),
        speaker=text(row, "speaker"),
        on_what=text(row, "on_what"),
    )
