"""Lets members of the public send, correct and withdraw opinions.

An opinion is admitted (`IN`), held for a moderator (`HELD`) or, if it is late, kept for the next round (`NEXT`). It is
held if its text looks sensitive or if there is a `Doubt`, which is a suspicion of automated or bulk sending. `held_for`
lists these reasons, and the opinions of one flood share a `burst` label. The sender gets a secret receipt code with
which to find the opinion again.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from saanphaen.engine import Prepared
from saanphaen.workflows.core.personal_data.masking import SCREENING
from saanphaen.workflows.core.personal_data.patterns import THREAT
from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of
from saanphaen.workflows.participation.opinions import contacts
from saanphaen.workflows.participation.opinions.answers.groups import regroup
from saanphaen.workflows.participation.opinions.errors import RoundNotOpen
from saanphaen.workflows.participation.opinions.intake import rate_limits, receipts
from saanphaen.workflows.participation.opinions.intake.rate_limits import Doubt, SubmissionSource
from saanphaen.workflows.participation.opinions.models import Contact
from saanphaen.workflows.participation.opinions.public_queries import find_plan, public_unit
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions, carry_over_late_opinions
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round, round_of
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import FINAL_STATES, OpinionState

_USED_PROOF: Final = Prepared(
    select(Opinion.id).where(Opinion.consultation_id == bindparam("round"), Opinion.once == bindparam("proof"))
)


@dataclass(frozen=True, slots=True, kw_only=True)
class SubmissionContext:
    """The details of a submission other than the opinion itself."""

    code: str  # the receipt's code
    source: SubmissionSource
    doubt: Doubt | None
    # how long after the closing time an opinion still counts as on time
    grace: dt.timedelta
    may_wait: bool  # the sender agrees that a late opinion goes to the next round
    contact: contacts.EncryptedContact | None


def submit_opinion(session: Session, round_: Round, new_opinion: NewOpinion, context: SubmissionContext) -> None:
    """Store an opinion with its receipt.

    `new_opinion.once` identifies the form's proof of work, so that a proof that is used again is detected.

    Raises:
        RoundNotOpen: The opinion is late, and its sender has not agreed to the next round.
        IntegrityError: The same proof was used concurrently. A retry finds the other submission.
    """
    now = new_opinion.given_at
    is_late = not is_in_time(round_, now - context.grace)
    if is_late and not context.may_wait:
        raise RoundNotOpen(round=round_.key)
    text_key = f"{round_.id}/{new_opinion.about}/{new_opinion.passage}/{digest_of(new_opinion.text)}"
    is_proof_used = _USED_PROOF.row(session.connection(), {"round": round_.id, "proof": new_opinion.once})
    doubt = Doubt.REPLAYED if is_proof_used else context.doubt
    verdict = rate_limits.count_submission(session, context.source, text_key=text_key, doubt=doubt, now=now)
    held_for = " ".join(filter(None, [verdict.doubt, *SCREENING.kinds_in(new_opinion.text)]))
    if is_late:
        state = OpinionState.NEXT
    elif held_for:
        state = OpinionState.HELD
    else:
        state = OpinionState.IN
    burst = verdict.label if verdict.doubt else ""
    once = None if doubt else new_opinion.once
    (opinion,) = add_opinions(
        session, round_, [replace(new_opinion, state=state, held_for=held_for, burst=burst, once=once)]
    )
    receipts.issue(session, opinion, context.code, counter=None if held_for else verdict.label)
    if context.contact:
        contacts.store_contact(session, opinion, context.contact, now=now)
    if verdict.shows_flood:
        rate_limits.hold_start_of_flood(session, verdict.label)
    if is_late:
        _carry_to_open_round(session, round_, now)


def add_details(session: Session, new_opinion: NewOpinion, context: SubmissionContext) -> bool:
    """Add a sector, an area or an email address to the opinion that has this receipt, if it has none.

    Nothing is replaced or removed, because the next user of a shared device may have gone Back to the form.

    Returns:
        False if nothing was stored, because a detail contradicts a stored one or the opinion can no longer change.
    """
    round_, opinion = get_by_receipt(session, context.code, locked=True)
    contact = session.get(Contact, opinion.id)
    stored_and_sent = (
        (opinion.sector, new_opinion.sector),
        (opinion.area, new_opinion.area),
        (contact and contact.mailbox, context.contact and context.contact.mailbox),
    )
    is_contradicted = any(stored and stored != sent for stored, sent in stored_and_sent)
    if is_contradicted or not may_correct(round_, opinion, new_opinion.given_at - context.grace):
        return False
    opinion.sector = new_opinion.sector
    opinion.area = new_opinion.area
    if context.contact:
        contacts.store_contact(session, opinion, context.contact, now=new_opinion.given_at)
    return True


def is_in_time(round_: Round, moment: dt.datetime) -> bool:
    """Return whether a round accepts a public opinion that was written at this moment."""
    closes = round_.consultation.window_closes_at
    return bool(closes and moment < closes and round_.takes_opinions and round_.document.state not in FINAL_STATES)


def get_by_receipt(session: Session, code: str, *, locked: bool = False) -> tuple[Round, Opinion]:
    """Return the round and the opinion of a receipt. A caller that changes the opinion must pass `locked`.

    Raises:
        PlanNotFound: No receipt has this code.
    """
    opinion = receipts.find_opinion(session, code)
    if opinion is None:
        raise PlanNotFound("Expected a receipt code, but no receipt has this one.")
    round_ = round_of(session, opinion.consultation_id)
    if locked:
        lock_round(session, round_)
        session.refresh(opinion, with_for_update=True)
    has_changed_round = opinion.consultation_id != round_.id
    return get_by_receipt(session, code, locked=locked) if has_changed_round else (round_, opinion)


def may_correct(round_: Round, opinion: Opinion, moment: dt.datetime) -> bool:
    """Return whether the sender may change the opinion's text at this moment."""
    if opinion.state == OpinionState.WITHDRAWN or _is_evidence(opinion):
        return False
    return opinion.state == OpinionState.NEXT or is_in_time(round_, moment)


def correct(session: Session, round_: Round, opinion: Opinion, text: str, *, moment: dt.datetime) -> None:
    """Replace the text of a locked opinion. The opinion loses its public text and its answer.

    Raises:
        RoundNotOpen: The opinion can no longer be changed.
    """
    if text == opinion.text:
        return
    if not may_correct(round_, opinion, moment):
        raise RoundNotOpen(round=round_.key)
    doubts = [doubt for doubt in Doubt if doubt in opinion.held_for.split() and opinion.state != OpinionState.IN]
    if opinion.state == OpinionState.WITHHELD:
        doubts.append(Doubt.CORRECTED)
    regroup(session, round_, None, Opinion.id == opinion.id)
    opinion.text = text
    opinion.digest = digest_of(text)
    # Clear the near-duplicate label, so that the new text is compared again.
    opinion.alike = ""
    opinion.public_text = None
    opinion.held_for = " ".join(dict.fromkeys([*doubts, *SCREENING.kinds_in(text)]))
    # The moderator's ground for withholding applied to the old text.
    opinion.ground = ""
    opinion.ground_note = ""
    opinion.burst = opinion.burst if doubts else ""
    if opinion.state != OpinionState.NEXT:
        opinion.state = OpinionState.HELD if opinion.held_for else OpinionState.IN


def withdraw(session: Session, round_: Round, opinion: Opinion) -> None:
    """Withdraw a locked opinion, which is possible at any time.

    The row remains, but its text is erased unless it is evidence of a threat.
    """
    if opinion.state == OpinionState.WITHDRAWN:
        return
    regroup(session, round_, None, Opinion.id == opinion.id)
    contacts.delete_contact(session, opinion)
    if not _is_evidence(opinion):
        opinion.text = opinion.digest = opinion.alike = opinion.speaker = opinion.sector = opinion.area = ""
    opinion.state = OpinionState.WITHDRAWN
    opinion.public_text = None


def _is_evidence(opinion: Opinion) -> bool:
    """Return whether a moderator has judged an opinion to be a threat, or has yet to review a suspected one."""
    is_unread = opinion.state in {OpinionState.HELD, OpinionState.NEXT}
    return opinion.ground == THREAT or (is_unread and THREAT in opinion.held_for.split())


def _carry_to_open_round(session: Session, round_: Round, now: dt.datetime) -> None:
    """Move late opinions into the next round if it has already begun, as can happen with an old link."""
    plan = find_plan(session, public_unit(session, round_.document.unit), None, now=now)
    if plan and (next_round := plan.open_round):
        lock_round(session, next_round, shared=True)
        if next_round.takes_opinions:
            carry_over_late_opinions(session, next_round)
