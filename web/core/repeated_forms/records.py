"""Stores and finds the records of forms that were saved."""

from __future__ import annotations

import datetime as dt
import secrets
from contextlib import suppress
from dataclasses import dataclass
from typing import Final, NamedTuple
from urllib.parse import urlsplit

from flask import g
from flask.sessions import session_json_serializer
from sqlalchemy import ColumnElement, bindparam, delete, exists, insert, select, update
from sqlalchemy.exc import IntegrityError

from saanphaen.engine import SYSTEM, Actor, Prepared, UnitOfWork
from saanphaen.web.core.composition import WRITE_OBSERVER, Reading
from saanphaen.web.core.encryption import SealBroken, SecretCipher
from saanphaen.web.core.http.models import ReceivedForm
from saanphaen.web.core.repeated_forms.fingerprints import Fingerprint, keyed_digest

LIFETIME: Final = dt.timedelta(days=7)
_PURPOSE: Final = "answer to a form"
_WITHDRAWAL: Final = "withdrawal"  # the place of a withdrawal, whose effects may show on any page
_MOMENT: Final = dt.timedelta(seconds=10)  # within which a repeat is a double tap or a reload
_FIND: Final = Prepared(
    select(ReceivedForm.id, ReceivedForm.is_entry, ReceivedForm.answer, ReceivedForm.created_at).where(
        ReceivedForm.content == bindparam("content")
    )
)


class Answer(NamedTuple):
    """Where the response to a form led, and the category and text of each of its messages."""

    location: str
    messages: list[tuple[str, str]]


class EarlierSubmission(NamedTuple):
    """The record of an equal submission. It has no answer while its request is still running."""

    id: int
    is_entry: bool
    answer: Answer | None
    received_at: dt.datetime


class ArrivedTwice(Exception):
    """Expected a new submission, but an equal one was saved at the same moment; nothing was done."""


@dataclass(slots=True)
class Submission:
    """This request's form. It is recorded in the first transaction that the request commits."""

    fingerprint: Fingerprint
    is_entry: bool = False  # whether it enters a record, and is not a button or an edit
    is_withdrawal: bool = False
    replaces: int | None = None  # the record of an equal submission that no longer counts
    is_saved: bool = False

    def is_saved_by(self, actor: Actor) -> bool:
        """Return whether this actor's transactions save the form. On staff pages, the system's are housekeeping."""
        return actor is not SYSTEM or not self.fingerprint.sender

    def begin(self, uow: UnitOfWork) -> None:
        """Record the submission. The unique key makes an equal one wait here for this transaction.

        Raises:
            ArrivedTwice: An equal submission was committed first.
        """
        if self.is_saved:
            return
        connection = uow.session.connection()
        digests = self.fingerprint
        if self.replaces is not None:
            connection.execute(delete(ReceivedForm).where(ReceivedForm.id == self.replaces))
        values = {"sender": digests.sender, "form": digests.form, "content": digests.content}
        try:
            connection.execute(insert(ReceivedForm), values | {"is_entry": self.is_entry, "created_at": uow.now})
        except IntegrityError as error:
            raise ArrivedTwice from error

    def committed(self) -> None:
        """Note that the record is stored."""
        self.is_saved = True


def current_submission() -> Submission | None:
    """Return this request's submission, if the rule applies to it."""
    submission: Submission | None = g.get(WRITE_OBSERVER)
    return submission


def classify_form(*, is_entry: bool) -> None:
    """Note whether this request's form enters a record, whose repeat is never stored without a question."""
    if submission := current_submission():
        submission.is_entry = is_entry


def mark_as_withdrawal() -> None:
    """Note that this request's form withdraws an entry, after which the entry's form can be sent again."""
    if submission := current_submission():
        submission.is_withdrawal = True


def find_earlier(read: Reading, fingerprint: Fingerprint) -> EarlierSubmission | None:
    """Return the record of an equal submission, if there is one."""
    row = _FIND.row(read.session.connection(), {"content": fingerprint.content})
    if row is None:
        return None
    return EarlierSubmission(row["id"], row["is_entry"], _unseal(row["answer"], fingerprint), row["created_at"])


def find_answer_to_other_content(read: Reading, fingerprint: Fingerprint) -> Answer | None:
    """Return the answer that this form got when it was first saved, if that was with other entries."""
    answers = select(ReceivedForm.answer).where(
        ReceivedForm.form == fingerprint.form, ReceivedForm.content != fingerprint.content
    )
    return _unseal(read.session.scalar(answers.order_by(ReceivedForm.id).limit(1)), fingerprint)


def has_saved_since(read: Reading, earlier: EarlierSubmission, sender: str) -> bool:
    """Return whether this sender has saved anything after the earlier submission."""
    return _exists(read, ReceivedForm.id > earlier.id, ReceivedForm.sender == sender)


def may_be_undone_by_colleague(read: Reading, earlier: EarlierSubmission) -> bool:
    """Return whether a member of staff has since saved a form that may have undone the earlier submission.

    In the first moments, that takes a withdrawal or work on the same page. Drafts that save themselves have no answer.
    """
    conditions = [ReceivedForm.id > earlier.id, ReceivedForm.sender != "", ReceivedForm.answer.is_not(None)]
    if earlier.answer and read.now - earlier.received_at < _MOMENT:
        conditions.append(ReceivedForm.place.in_([_place(earlier.answer.location), _WITHDRAWAL]))
    return _exists(read, *conditions)


def was_sent_with_other_content(uow: UnitOfWork) -> bool:
    """Return whether this request's form has already been saved with other answers."""
    submission = current_submission()
    if submission is None:
        return False
    digests = submission.fingerprint
    return _exists(uow, ReceivedForm.form == digests.form, ReceivedForm.content != digests.content)


def store_answer(uow: UnitOfWork, submission: Submission, answer: Answer) -> None:
    """Store the answer that a repeat gets. It is encrypted, because its URL may hold a receipt's code."""
    fingerprint = submission.fingerprint
    sealed = SecretCipher(fingerprint.answer_key).seal(session_json_serializer.dumps(list(answer)), purpose=_PURPOSE)
    place = _place(answer.location)
    if submission.is_withdrawal:
        _forget_only_entry(uow, fingerprint.sender, place)
        place = _WITHDRAWAL
    uow.session.execute(update(ReceivedForm).filter_by(content=fingerprint.content).values(answer=sealed, place=place))


def release(uow: UnitOfWork, fingerprint: Fingerprint) -> None:
    """Let a submission be sent again. Its record still shows that the sender has saved something."""
    uow.session.execute(
        update(ReceivedForm).filter_by(content=fingerprint.content).values(form="", content=secrets.token_hex())
    )


def forget_forms_leading_to(uow: UnitOfWork, url: str) -> None:
    """Let the public forms that led to this page be sent again. Call it when the page's entry is withdrawn."""
    uow.session.execute(delete(ReceivedForm).filter_by(place=_place(url)))


def _forget_only_entry(uow: UnitOfWork, sender: str, place: str) -> None:
    """Forget the form whose entry its sender has withdrawn. If several led to that page, it is unknown which."""
    entries = select(ReceivedForm.id).filter_by(sender=sender, place=place, is_entry=True)
    record_ids = uow.session.scalars(entries.limit(2)).all()
    if len(record_ids) == 1:
        uow.session.execute(delete(ReceivedForm).filter_by(id=record_ids[0]))


def _unseal(sealed: str | None, fingerprint: Fingerprint) -> Answer | None:
    with suppress(SealBroken):
        if sealed:
            text = SecretCipher(fingerprint.answer_key).unseal(sealed, purpose=_PURPOSE)
            return Answer(*session_json_serializer.loads(text))
    return None


def _exists(read: Reading, *conditions: ColumnElement[bool]) -> bool:
    return bool(read.session.scalar(select(exists().where(*conditions))))


def _place(url: str) -> str:
    return keyed_digest("place", urlsplit(url).path)
