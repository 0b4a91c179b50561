"""The service tasks of a consultation, and the handlers that undo their work.

The tasks store the opinions of invited offices, and those in the minutes, in the opinion register. The process instance
gets only ids and counts. "Legacy" refers to older diagrams, which answer all opinions in one form.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import BpmnError, HandlerContext, Inverse, TaskHandler
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import code, day, mapping, number, rows, text
from saanphaen.workflows.participation.opinions.comment_period import open_comment_period, open_until
from saanphaen.workflows.participation.opinions.early_closing import restore_advertised_date
from saanphaen.workflows.participation.opinions.errors import OpinionsUnanswered, WindowOpen
from saanphaen.workflows.participation.opinions.process import legacy_answers_form
from saanphaen.workflows.participation.opinions.process.closing import close_answers, publish_answers
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.participation.opinions.process.waivers import is_publication_waived
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round, round_of
from saanphaen.workflows.plans.consultation import consultations
from saanphaen.workflows.plans.consultation.answer_notifications import (
    notify_opinions_answered,
    withdraw_answer_notifications,
)
from saanphaen.workflows.plans.consultation.consultations import BEFORE, MEETING
from saanphaen.workflows.plans.consultation.parties import Parties
from saanphaen.workflows.plans.declarations import HandlerResult, only_reads
from saanphaen.workflows.plans.editions import lifecycle
from saanphaen.workflows.plans.editions.required_files import PARTICIPANTS
from saanphaen.workflows.plans.handover.seal_on_send import has_newer_draft
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.review.decision_sources import ensure_authorised_once, has_invited
from saanphaen.workflows.plans.states import EditionState, OpinionChannel, OpinionState, Sector
from saanphaen.workflows.processes.final_steps import Dependent, built_on

_LEGACY_ANSWERS_HANDLER: Final = "consultation.keep_answers"  # used only by diagrams that predate the register
# Marks the idempotency key (`Opinion.once`) of an opinion that was kept from undone minutes.
_UNDONE_MINUTES_PREFIX: Final = "minutes taken back:"


class ConsultationHandlers:
    """The service task handlers of a consultation."""

    def __init__(self, parties: Parties, on_invited: Callable[[Session, Round, dt.datetime], None]) -> None:
        self._parties = parties
        self._on_invited = on_invited

    def table(self) -> dict[str, TaskHandler]:
        """Return every handler by the type that diagrams use."""
        return {
            "consultation.open": self.open_consultation,
            "consultation.invite": self.invite,
            "consultation.keep_opinions": _store_opinions,
            "consultation.keep_minutes": _store_minutes,
            "consultation.count_opinions": _count_opinions,
            _LEGACY_ANSWERS_HANDLER: _store_legacy_answers,
            "consultation.close_answers": _close_answers,
            "consultation.publish": _publish,
            "consultation.close": _close_round,
        }

    def open_consultation(self, context: HandlerContext) -> HandlerResult:
        """Make an edition read-only, open a round on it, and suggest whom to invite."""
        document = lifecycle.get_document(context.session, text(context.variables, "plan_key"))
        edition_number = number(context.variables, "edition")
        if edition_number is not None:
            edition = lifecycle.get_edition(context.session, document, edition_number)
            lifecycle.seal_edition(context.session, edition, EditionState.SUBMITTED, now=context.now)
        consultation = consultations.open_consultation(
            context.session, document, edition=edition_number, instance_id=context.instance_id, now=context.now
        )
        parties = self._parties.of_consultation(context.session, document.unit, context.now)
        return {
            "consultation": consultation.id,
            "suggested": [{"sector": party.sector, "name": party.name} for party in parties],
        }

    def invite(self, context: HandlerContext) -> HandlerResult:
        """Issue the invitations. Invitees with an inbox in the application can give opinions before the meeting."""
        round_ = _locked_round(context)
        consultation = round_.consultation
        document = round_.document
        ensure_authorised_once(context, document, partial(has_invited, context.session))
        parties = [party.row() for party in self._parties.of_consultation(context.session, document.unit, context.now)]
        invited = consultations.invite(
            context.session,
            consultation,
            context.variables.get("meeting"),
            context.variables.get("invitation"),
            known_parties=parties,
            now=context.now,
        )
        # The diagram asks for a public comment period with this header. A round held on paper has none.
        if context.headers.get("public") == "window" and consultation.paper_id is None:
            last_day = day(mapping(context.variables.get("meeting")), "last_day")
            open_comment_period(context.session, round_, last_day, now=context.now)
        self._on_invited(context.session, round_, context.now)
        return {
            PARTICIPANTS: [consultations.participant_row(row) for row in invited if row.unit and row.role],
            "invited": [consultations.attendance_row(row) for row in invited],
        }


def _store_opinions(context: HandlerContext) -> HandlerResult:
    form_answers = mapping(context.variables.get("given"))
    party = mapping(context.variables.get("participant"))
    store_written_opinions(context.session, _locked_round(context), form_answers.get("opinions"), party, context.now)
    return None


def _store_minutes(context: HandlerContext) -> HandlerResult:
    """Store the minutes, and return them to the process without their opinions."""
    round_ = _locked_round(context)
    minutes = dict(mapping(context.variables.get("minutes")))
    consultations.store_minutes(context.session, round_.consultation, minutes)
    store_meeting_opinions(context.session, round_, minutes.pop("opinions", None), context.now)
    variables = {"minutes": minutes}
    if context.headers.get("opinions") == "register":
        return variables
    return {**variables, "unanswered": legacy_answers_form.rows_to_answer(context.session, round_)}


def _count_opinions(context: HandlerContext) -> HandlerResult:
    round_ = _locked_round(context)
    counts = tally_opinions(context.session, round_)
    return {
        "open_until": open_until(round_, context.now),
        "opinion_count": counts.to_account_for,
        "unanswered": counts.held + counts.unanswered,
    }


def _store_legacy_answers(context: HandlerContext) -> HandlerResult:
    round_ = _locked_round(context)
    session = context.session
    legacy_answers_form.store_form_answers(
        session, round_, context.variables.get("answers"), by=context.actor.id, now=context.now
    )
    variables = _close_answers(context)
    notify_opinions_answered(session, round_.consultation, round_.document, now=context.now)
    return variables


def _close_answers(context: HandlerContext) -> HandlerResult:
    """Close the answers, and decide whether the draft must be submitted again.

    It must be if an opinion was accepted, the round was held on paper, or a newer draft exists.
    """
    round_ = _locked_round(context)
    session = context.session
    with _as_boundary_error(context):
        close_answers(session, round_, context.now)
    counts = tally_opinions(session, round_)
    consulted_edition = round_.consultation.edition_number
    was_on_paper = round_.consultation.paper_id is not None  # its opinions are in the minutes, not in the register
    must_amend = bool(counts.taken) or was_on_paper or has_newer_draft(session, round_.document, consulted_edition)
    return {"must_amend": must_amend, "opinion_count": counts.to_account_for}


def _publish(context: HandlerContext) -> HandlerResult:
    round_ = _locked_round(context)
    edition = number(context.variables, "edition")
    if not is_publication_waived(context.session, round_):
        with _as_boundary_error(context):
            publish_answers(context.session, round_, edition, actor=context.actor, now=context.now)
    return None


def _close_round(context: HandlerContext) -> HandlerResult:
    """Close a round. An empty public round is also published.

    A round with unanswered opinions or unpublished answers stays open and blocks its plan.
    """
    round_ = _locked_round(context)
    session = context.session
    edition = number(context.variables, "edition")
    consultation = round_.consultation
    if not consultation.published_at:  # Published effects are checked against their own edition.
        consultation.amended_number = edition if edition != consultation.edition_number else None
    try:
        close_answers(session, round_, context.now)
    except (OpinionsUnanswered, WindowOpen):
        return None
    is_public = consultation.window_opens_at is not None
    needs_publishing = not consultation.published_at and (is_public or not _uses_legacy_form(context))
    needs_publishing = needs_publishing and not is_publication_waived(session, round_)
    if needs_publishing and tally_opinions(session, round_).to_account_for:
        return None
    if needs_publishing and is_public:
        publish_answers(session, round_, edition, actor=context.actor, now=context.now)
    consultation.closed_at = context.now
    return None


def _undo_opinions(context: HandlerContext) -> None:
    discard_written_opinions(context.session, context.variables, mapping(context.variables.get("given")))


def _undo_minutes(context: HandlerContext) -> None:
    round_ = _locked_round(context)
    consultations.drop_minutes(context.session, round_.consultation)
    discard_meeting_opinions(context.session, round_)
    restore_advertised_date(context.session, round_, context.now)


def _undo_legacy_answers(context: HandlerContext) -> None:
    round_ = _locked_round(context)
    withdraw_answer_notifications(context.session, round_.consultation, now=context.now)
    legacy_answers_form.discard_form_answers(context.session, round_, context.variables.get("answers"))
    _reopen_answers(context)


def _reopen_answers(context: HandlerContext) -> None:
    _locked_round(context).consultation.answered_at = None


def _reopen_round(context: HandlerContext) -> None:
    round_ = _locked_round(context)
    round_.consultation.closed_at = None
    if not tally_opinions(context.session, round_).to_account_for:  # An empty report can safely be unpublished.
        round_.consultation.published_at = None
    if not round_.consultation.published_at:
        round_.consultation.amended_number = None


def _locked_round(context: HandlerContext) -> Round:
    round_ = round_of(context.session, number(context.variables, "consultation") or 0)
    lock_round(context.session, round_)
    return round_


def _uses_legacy_form(context: HandlerContext) -> bool:
    steps = context.process.elements.values() if context.process is not None else ()
    return any(step.work is not None and step.work.type.text == _LEGACY_ANSWERS_HANDLER for step in steps)


@contextmanager
def _as_boundary_error(context: HandlerContext) -> Iterator[None]:
    """Convert a domain error into a BPMN error if the step has a boundary event."""
    try:
        yield
    except DomainError as error:
        if context.process is None or not context.process.elements[context.element_id].boundary:
            raise
        raise BpmnError("round_unsettled", str(error)) from error


CONSULTATION_INVERSES: Final[Mapping[str, Inverse]] = {
    "consultation.keep_opinions": _undo_opinions,
    "consultation.keep_minutes": _undo_minutes,
    "consultation.count_opinions": only_reads,
    _LEGACY_ANSWERS_HANDLER: _undo_legacy_answers,
    "consultation.close_answers": _reopen_answers,
    "consultation.close": _reopen_round,
}
"""The handlers that undo the service tasks. Publishing cannot be undone, because people have been notified."""


def store_written_opinions(
    session: Session, round_: Round, opinions: object, party: Mapping[str, object], now: dt.datetime
) -> None:
    """Store the opinions that an invited office has written."""
    sender = {"speaker": party.get("name"), "sector": party.get("sector")}
    new_opinions = [
        _opinion_from_row({**row, **sender}, OpinionChannel.INVITED, BEFORE, now)
        for row in rows(opinions)
        if text(row, "text")
    ]
    add_opinions(session, round_, new_opinions)


def discard_written_opinions(session: Session, variables: Mapping[str, object], answers: Mapping[str, object]) -> None:
    """Delete the opinions in an office's answers, or raise `TaskFollowed` if staff have worked on them.

    `variables` are those of the office's step, which name the `consultation` and the `participant`.
    """
    round_ = round_of(session, number(variables, "consultation") or 0)
    lock_round(session, round_)
    count = sum(bool(text(row, "text")) for row in rows(answers.get("opinions")))
    office = text(mapping(variables.get("participant")), "name")
    # The office's comments through its personal link have an idempotency key, and stay.
    given = select(Opinion).filter_by(
        consultation_id=round_.id, way=OpinionChannel.INVITED, channel=BEFORE, speaker=office, once=None
    )
    opinions = session.scalars(given).all() if count else ()
    if len(opinions) != count or not all(map(_is_untouched, opinions)):
        raise built_on(Dependent.RECORD)
    for opinion in opinions:
        session.delete(opinion)


def store_meeting_opinions(session: Session, round_: Round, opinions: object, now: dt.datetime) -> None:
    """Store the opinions that were given in the meeting.

    An opinion with the same text as one in previously undone minutes keeps that opinion's group and answer.
    """
    earlier: dict[str, list[Opinion]] = {}
    for opinion in _meeting_opinions(session, round_):
        if (opinion.once or "").startswith(_UNDONE_MINUTES_PREFIX):
            earlier.setdefault(opinion.text, []).append(opinion)
    new_opinions = []
    for spoken in (
        _opinion_from_row(row, OpinionChannel.MEETING, MEETING, now) for row in rows(opinions) if text(row, "text")
    ):
        if same_text := earlier.get(spoken.text):
            existing = same_text.pop(0)
            existing.sector = spoken.sector
            existing.speaker = spoken.speaker
            existing.on_what = spoken.on_what
            existing.once = None
        else:
            new_opinions.append(spoken)
    add_opinions(session, round_, new_opinions)
    for obsolete in (opinion for same_text in earlier.values() for opinion in same_text):
        session.delete(obsolete)


def discard_meeting_opinions(session: Session, round_: Round) -> None:
    """Delete the opinions of undone minutes. Opinions that staff have worked on are kept for the next minutes."""
    for opinion in _meeting_opinions(session, round_):
        if _is_untouched(opinion):
            session.delete(opinion)
        else:
            opinion.once = f"{_UNDONE_MINUTES_PREFIX}{opinion.id}"


def _is_untouched(opinion: Opinion) -> bool:
    return opinion.group_id is None and opinion.public_text is None and opinion.state == OpinionState.IN


def _meeting_opinions(session: Session, round_: Round) -> Collection[Opinion]:
    query = select(Opinion).where(Opinion.consultation_id == round_.id, Opinion.channel == MEETING)
    return session.scalars(query.order_by(Opinion.id)).all()


def _opinion_from_row(row: Mapping[str, object], way: OpinionChannel, channel: str, now: dt.datetime) -> NewOpinion:
    return NewOpinion(
        text=text(row, "text"),
        way=way,
        channel=channel,
        given_at=now,
        sector=code(Sector, row.get("sector")),
        speaker=text(row, "speaker"),
        on_what=text(row, "on_what"),
    )
