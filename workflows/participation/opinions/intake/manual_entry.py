"""Lets officials enter and correct opinions on behalf of their senders, and issue paper receipts."""

from __future__ import annotations

import datetime as dt
import hmac
import secrets
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import Select, delete, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import OFFICE_OPENS, day_of, moment_of
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, ensure_recorded_date
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER, SCREENING
from saanphaen.workflows.core.personal_data.patterns import NAME, THREAT
from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of
from saanphaen.workflows.participation.opinions.answers.groups import regroup
from saanphaen.workflows.participation.opinions.errors import ManualEntryRefused, OpinionRefused, RoundNotOpen
from saanphaen.workflows.participation.opinions.intake import receipts
from saanphaen.workflows.participation.opinions.intake.subjects import SubjectMatcher
from saanphaen.workflows.participation.opinions.models import Receipt
from saanphaen.workflows.participation.opinions.register import MAX_OPINION_LENGTH, NewOpinion, add_opinions
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter, lock_round, record_action
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import OpinionChannel, OpinionState, Sector

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# The values of `Opinion.channel` for opinions that were typed in and that were imported from a list.
TYPED_CHANNEL = "keyed"
IMPORTED_CHANNEL = "list"
MANUAL_ENTRY_CHANNELS: Final = (
    OpinionChannel.PAPER,
    OpinionChannel.MEETING,
    OpinionChannel.LINE,
    OpinionChannel.AGENCY,
    OpinionChannel.INVITED,
)
_MAX_AGE: Final = dt.timedelta(days=731)


@dataclass(frozen=True, slots=True, kw_only=True)
class EnteredOpinion:
    """An opinion as an official enters it.

    `day` is the day on which it was received, `way` the channel through which it came, and `on_what` its subject.
    """

    text: str
    way: str
    day: dt.date | None
    sector: str = ""
    on_what: str = ""
    office: str = ""

    @classmethod
    def of(cls, opinion: Opinion) -> EnteredOpinion:
        """Return the entry for a stored opinion."""
        day = day_of(opinion.given_at)
        return cls(
            text=opinion.text,
            way=opinion.way,
            day=day,
            sector=opinion.sector,
            on_what=opinion.on_what,
            office=opinion.speaker,
        )

    @property
    def content_hash(self) -> str:
        """A hash that changes when any field changes."""
        return hmac.digest(b"", ascii(self).encode(), "sha256").hex()[:24]


def lock_round_for_entry(uow: UnitOfWork, round_: Round) -> None:
    """Lock a round for one of its drafters, so that no opinion is entered twice.

    Raises:
        NotAuthorized: The actor is not a drafter.
        RoundNotOpen: The round's answers are closed.
    """
    check_drafter(uow, round_)
    lock_round(uow.session, round_)
    ensure_open(round_)


def ensure_open(round_: Round) -> None:
    """Raise `RoundNotOpen` if the round no longer accepts opinions."""
    if not round_.takes_opinions:
        raise RoundNotOpen(round=round_.key)


def screening_flags(text: str) -> list[str]:
    """Return the kinds of sensitive content that a moderator must check before a text is released."""
    return list(dict.fromkeys([*SCREENING.kinds_in(text), *([NAME] if NAME_PLACEHOLDER in text else [])]))


def build_new_opinion(
    uow: UnitOfWork,
    entry: EnteredOpinion,
    *,
    channel: str,
    about: str | None,
    once: str | None,
    flags: Sequence[str] | None = None,
) -> NewOpinion:
    """Convert an entry into a new opinion.

    An official vouches for the entry, so screening flags are only recorded. A threat is still held for moderation.

    `channel` says whether the opinion was typed or imported, `about` is the UID of the part of the plan that it
    concerns, and `once` is its idempotency key. `flags` are its `screening_flags`, if the caller has them.
    """
    flags = screening_flags(entry.text) if flags is None else flags
    received_at = moment_of(entry.day, OFFICE_OPENS) if entry.day and entry.day != day_of(uow.now) else uow.now
    return NewOpinion(
        text=entry.text,
        way=OpinionChannel(entry.way),
        channel=channel,
        given_at=received_at,
        sector=entry.sector,
        speaker=entry.office,
        on_what=entry.on_what,
        about=about,
        once=once,
        held_for=" ".join(flags),
        entered_by=uow.actor.id,
        state=OpinionState.HELD if THREAT in flags else OpinionState.IN,
    )


def enter_manually(uow: UnitOfWork, round_: Round, entry: EnteredOpinion, *, form: str = "") -> Opinion:
    """Store an opinion. `form` is the token of its form, by which `find_entered` finds it.

    The errors of `lock_round_for_entry` can also be raised.

    Raises:
        OpinionRefused: The text is empty or too long.
        ManualEntryRefused: The channel, sector or day is invalid.
    """
    lock_round_for_entry(uow, round_)
    key = f"{_key_prefix(entry, form)}{secrets.token_hex(8)}"
    return add_opinions(uow.session, round_, [replace(_validate_entry(uow, round_, entry), once=key)])[0]


def find_entered(session: Session, round_: Round, entry: EnteredOpinion, *, form: str) -> Opinion | None:
    """Return the opinion that this form stored with these values, unless it has been withdrawn."""
    return session.scalar(staff_entered_query(round_).where(Opinion.once.startswith(_key_prefix(entry, form))).limit(1))


def _key_prefix(entry: EnteredOpinion, form: str) -> str:
    return f"{TYPED_CHANNEL}:{digest_of(form)}:{entry.content_hash}:"


def staff_entered_query(round_: Round) -> Select[Opinion]:
    """Return the query for the opinions that officials typed in or imported, except withheld and withdrawn ones."""
    is_active = Opinion.state.in_([OpinionState.IN, OpinionState.HELD])
    return select(Opinion).where(
        Opinion.consultation_id == round_.id, is_active, Opinion.channel.in_([TYPED_CHANNEL, IMPORTED_CHANNEL])
    )


def get_staff_entered(session: Session, round_: Round, opinion_id: int) -> Opinion:
    """Return an opinion that an official typed in or imported.

    Raises:
        PlanNotFound: There is no such opinion. Officials cannot edit opinions that senders wrote themselves.
    """
    opinion = session.scalar(staff_entered_query(round_).where(Opinion.id == opinion_id))
    if opinion is None:
        raise PlanNotFound(
            f"Expected a manually entered or imported opinion {opinion_id} in {round_.key}, but there is none."
        )
    return opinion


def correct(uow: UnitOfWork, round_: Round, opinion_id: int, entry: EnteredOpinion) -> bool:
    """Correct an entry. If the text changes, the opinion loses its group, its answer and its public text.

    Return whether anything changed.

    The errors of `enter_manually` can also be raised.
    """
    lock_round_for_entry(uow, round_)
    opinion = get_staff_entered(uow.session, round_, opinion_id)
    if entry == (before := EnteredOpinion.of(opinion)):
        return False
    corrected = _validate_entry(uow, round_, entry, before)
    if corrected.text != opinion.text:
        regroup(uow.session, round_, None, Opinion.id == opinion.id)
        opinion.text = corrected.text
        opinion.digest = digest_of(corrected.text)
        opinion.public_text = None
        opinion.state = corrected.state
        opinion.held_for = corrected.held_for
        # Clear the near-duplicate label, so that the new text is compared again.
        opinion.alike = ""
    opinion.way = corrected.way
    opinion.sector = corrected.sector
    opinion.speaker = corrected.speaker
    opinion.given_at = corrected.given_at
    opinion.on_what = corrected.on_what
    opinion.about = corrected.about
    record_action(uow, round_, "corrected", count=1, text=str(opinion.id))
    return True


def issue_paper_receipts(uow: UnitOfWork, round_: Round, opinions: Sequence[Opinion], secret: str) -> None:
    """Issue receipts for the opinions that have none. The actor must be a drafter.

    The action is recorded in the history, because anyone with a receipt can withdraw its opinion.
    """
    check_drafter(uow, round_)
    lock_round(uow.session, round_)
    if without_receipt := [opinion for opinion in opinions if paper_receipt_of(uow.session, opinion, secret) is None]:
        for opinion in without_receipt:
            receipts.issue(uow.session, opinion, _receipt_code(opinion, secret))
        record_action(
            uow,
            round_,
            "receipts",
            count=len(without_receipt),
            text=" ".join(str(opinion.id) for opinion in without_receipt),
        )


def paper_receipt_of(session: Session, opinion: Opinion, secret: str) -> str | None:
    """Return the code of an opinion's paper receipt, if one was issued with this secret key."""
    code = _receipt_code(opinion, secret)
    return code if receipts.find_opinion(session, code) else None


def revoke_paper_receipts(session: Session) -> int:
    """Revoke all paper receipts, because a stolen secret key gives their codes. Return their number."""
    staff_entered = select(Opinion.id).where(Opinion.channel.in_([TYPED_CHANNEL, IMPORTED_CHANNEL]))
    statement = delete(Receipt).where(Receipt.opinion_id.in_(staff_entered))
    return len(session.scalars(statement.returning(Receipt.id)).all())


def _receipt_code(opinion: Opinion, secret: str) -> str:
    return receipts.code_from(hmac.digest(secret.encode(), f"slip {opinion.id} {opinion.once}".encode(), "sha256"))


def _validate_entry(
    uow: UnitOfWork, round_: Round, entry: EnteredOpinion, before: EnteredOpinion | None = None
) -> NewOpinion:
    if not entry.text.strip() or len(entry.text) > MAX_OPINION_LENGTH:
        raise OpinionRefused(field="text")
    today = day_of(uow.now)
    validity = {
        "way": entry.way in MANUAL_ENTRY_CHANNELS,
        "sector": entry.sector in {"", *Sector},
        "day": entry.day is not None,
    }
    for field, is_valid in validity.items():
        if not is_valid and (before is None or getattr(before, field) != getattr(entry, field)):
            raise ManualEntryRefused(field=field)
    if entry.day is not None:
        oldest = EventDay(today - _MAX_AGE, N_("the last two years"))
        ensure_recorded_date(entry.day, today, oldest, field="day", stored=before.day if before else None)
    return build_new_opinion(
        uow, entry, channel=TYPED_CHANNEL, about=SubjectMatcher(uow.session, round_).find(entry.on_what), once=None
    )
