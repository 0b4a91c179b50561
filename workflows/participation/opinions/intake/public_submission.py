"""What a member of the public does with an opinion: send, correct and withdraw it."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import bindparam, exists, select
from sqlalchemy.orm import Session

from engine import Prepared
from workflows.core.personal_data.masking import SCREENING
from workflows.core.personal_data.patterns import THREAT
from workflows.imports.readers.values.opinion_hashes import digest_of
from workflows.participation.opinions import contacts
from workflows.participation.opinions.answers.groups import regroup
from workflows.participation.opinions.errors import RoundNotOpen
from workflows.participation.opinions.intake import rate_limits, receipts
from workflows.participation.opinions.intake.rate_limits import Doubt, Source
from workflows.participation.opinions.models import Receipt
from workflows.participation.opinions.public_queries import find_plan, public_unit
from workflows.participation.opinions.register import NewOpinion, carry_in, enter
from workflows.participation.opinions.rounds import Round, lock, round_of
from workflows.plans.errors import PlanNotFound
from workflows.plans.models import Opinion
from workflows.plans.states import FINAL_STATES, OpinionState

_KNOWN: Final = Prepared(
    select(
        exists().where(Receipt.code_hash == bindparam("code")).label("was_sent"),
        exists().where(Opinion.consultation_id == bindparam("round"), Opinion.once == bindparam("form")).label("used"),
    )
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Envelope:
    """What is known of a sending beside what it says."""

    code: str  # of its receipt; the same when it is sent again
    source: Source
    doubt: Doubt | None
    grace: dt.timedelta
    may_wait: bool  # its sender agrees that it goes to the next round
    contact: contacts.Sealed | None


def send(session: Session, round_: Round, new: NewOpinion, envelope: Envelope) -> None:
    """Keep an opinion with its receipt, unless it is there already; `once` names the work that was done for it.

    Raises:
        RoundNotOpen: It is too late, and was not meant for the next round.
        IntegrityError: The same form was sent at the same moment; another try sees that one.
    """
    asked, now = {"code": receipts.hashed(envelope.code), "round": round_.id, "form": new.once}, new.given_at
    known = _KNOWN.row(session.connection(), asked)
    assert known is not None
    if known["was_sent"]:
        return
    is_late = not is_in_time(round_, now - envelope.grace)
    if is_late and not envelope.may_wait:
        raise RoundNotOpen(round=round_.key)
    words = f"{round_.id}/{new.about}/{new.passage}/{digest_of(new.text)}"
    doubt = Doubt.REPLAYED if known["used"] else envelope.doubt
    counted = rate_limits.count(session, envelope.source, words=words, doubt=doubt, now=now)
    held_for = " ".join(filter(None, [counted.doubt, *SCREENING.kinds_in(new.text)]))
    state = OpinionState.NEXT if is_late else OpinionState.HELD if held_for else OpinionState.IN
    burst, once = counted.label if counted.doubt else "", None if doubt else new.once
    (opinion,) = enter(session, round_, [replace(new, state=state, held_for=held_for, burst=burst, once=once)])
    receipts.issue(session, opinion, envelope.code, counter=None if held_for else counted.label)
    if envelope.contact:
        contacts.keep(session, opinion, envelope.contact, now=now)
    if counted.shows_flood:
        rate_limits.hold_beginning(session, counted.label)
    if is_late:
        _hand_to_open_round(session, round_, now)


def is_in_time(round_: Round, moment: dt.datetime) -> bool:
    """Tell whether a round still takes what the public has written at a moment."""
    closes = round_.consultation.window_closes_at
    return bool(closes and moment < closes and round_.takes_opinions and round_.document.state not in FINAL_STATES)


def get_own(session: Session, code: str, *, locked: bool = False) -> tuple[Round, Opinion]:
    """Return the opinion of a receipt with its round; whoever changes it asks for it locked.

    Raises:
        PlanNotFound: No receipt has this code.
    """
    opinion = receipts.find_opinion(session, code)
    if opinion is None:
        raise PlanNotFound("Expected the code of a receipt, but there is none such.")
    round_ = round_of(session, opinion.consultation_id)
    if locked:
        lock(session, round_)
        session.refresh(opinion, with_for_update=True)
    is_carried_on = opinion.consultation_id != round_.id
    return get_own(session, code, locked=locked) if is_carried_on else (round_, opinion)


def may_correct(round_: Round, opinion: Opinion, moment: dt.datetime) -> bool:
    """Tell whether the sender may change a text at a moment."""
    if opinion.state == OpinionState.WITHDRAWN or _is_evidence(opinion):
        return False
    return opinion.state == OpinionState.NEXT or is_in_time(round_, moment)


def correct(session: Session, round_: Round, opinion: Opinion, text: str, *, moment: dt.datetime) -> None:
    """Give a locked opinion other words: neither release nor answer of the earlier ones holds for them.

    Raises:
        RoundNotOpen: It cannot be changed any more.
    """
    if text == opinion.text:
        return
    if not may_correct(round_, opinion, moment):
        raise RoundNotOpen(round=round_.key)
    doubts = [one for one in Doubt if one in opinion.held_for.split() and opinion.state != OpinionState.IN]
    doubts += [Doubt.CORRECTED] if opinion.state == OpinionState.WITHHELD else []
    regroup(session, round_, None, Opinion.id == opinion.id)
    opinion.text, opinion.digest, opinion.alike, opinion.public_text = text, digest_of(text), "", None
    opinion.held_for, opinion.ground, opinion.ground_note = (
        " ".join(dict.fromkeys([*doubts, *SCREENING.kinds_in(text)])),
        "",
        "",
    )
    opinion.burst = opinion.burst if doubts else ""
    if opinion.state != OpinionState.NEXT:
        opinion.state = OpinionState.HELD if opinion.held_for else OpinionState.IN


def withdraw(session: Session, round_: Round, opinion: Opinion) -> None:
    """Take a locked opinion back, at any time: that there was one stays, and its words only where they are evidence."""
    if opinion.state == OpinionState.WITHDRAWN:
        return
    regroup(session, round_, None, Opinion.id == opinion.id)
    contacts.forget(session, opinion)
    if not _is_evidence(opinion):
        opinion.text = opinion.digest = opinion.alike = opinion.speaker = opinion.sector = opinion.area = ""
    opinion.state, opinion.public_text = OpinionState.WITHDRAWN, None


def _is_evidence(opinion: Opinion) -> bool:
    """Tell whether a person has taken it for a threat, or has still to say."""
    is_unread = opinion.state in {OpinionState.HELD, OpinionState.NEXT}
    return opinion.ground == THREAT or (is_unread and THREAT in opinion.held_for.split())


def _hand_to_open_round(session: Session, round_: Round, now: dt.datetime) -> None:
    """See to what was sent by an old link: the next round may have begun already."""
    plan = find_plan(session, public_unit(session, round_.document.unit), None, now=now)
    if plan and (following := plan.open_round):
        lock(session, following, shared=True)
        if following.takes_opinions:
            carry_in(session, following)
