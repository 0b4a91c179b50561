"""Stores survey replies, and holds those that look like a flood of spam for staff to review.

A held reply has its flood's label in `held`, and is not counted in the results.
"""

from __future__ import annotations

import datetime as dt
import secrets
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from typing import Final

from sqlalchemy import ColumnElement, delete, func, insert, select, update

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.personal_data.masking import PUBLIC
from saanphaen.workflows.participation.opinions.intake import rate_limits
from saanphaen.workflows.participation.surveys.commands import lock_survey
from saanphaen.workflows.participation.surveys.errors import HeldRepliesChanged, SurveyClosed
from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply, WrittenAnswer
from saanphaen.workflows.participation.surveys.questions import Answer

TEXT_RETENTION: Final = dt.timedelta(days=5 * 365)
"""Written answers are deleted after one plan period. The counts stay."""
_KEYS_PER_QUERY: Final = 30_000  # An operating system's SQLite may accept only 32,766 values, and a file has more rows.


@dataclass(frozen=True, slots=True)
class NewReply:
    """A reply with its answers by question key."""

    key: str
    answers: Mapping[int, Answer]
    district: str = ""
    sector: str = ""


def store_replies(
    uow: UnitOfWork,
    survey: Survey,
    replies: Sequence[NewReply],
    *,
    invited: bool = False,
    held: str = "",
    import_id: int | None = None,
) -> None:
    """Store new replies, with personal data masked in their texts."""
    if not replies:
        return
    shared = {"survey_id": survey.id, "invited": invited, "held": held, "import_id": import_id, "recorded_at": uow.now}
    rows = [
        shared
        | {"key": reply.key, "district": reply.district, "sector": reply.sector, "choices": encode_choices(reply)}
        for reply in replies
    ]
    uow.session.execute(insert(SurveyReply), rows)  # Returning every id would double the cost of a large import.
    written = [
        (reply.key, question, answer.text)
        for reply in replies
        for question, answer in reply.answers.items()
        if answer.text
    ]
    if not written:
        return
    keys = list({key for key, _question, _text in written})
    stored = select(SurveyReply.key, SurveyReply.id).filter_by(survey_id=survey.id)
    ids = {
        row.key: row.id
        for start in range(0, len(keys), _KEYS_PER_QUERY)
        for row in uow.session.execute(stored.where(SurveyReply.key.in_(keys[start : start + _KEYS_PER_QUERY])))
    }
    mask = cache(PUBLIC.mask)
    texts = [
        {"reply_id": ids[key], "question": question, "text": mask(text), "recorded_at": uow.now}
        for key, question, text in written
    ]
    uow.session.execute(insert(WrittenAnswer), texts)


def require_open(survey: Survey, now: dt.datetime) -> None:
    """Raise `SurveyClosed` unless a survey takes replies. It has no grace period, so its count is final."""
    if not survey.is_open(now):
        raise SurveyClosed


def send_reply(
    uow: UnitOfWork,
    survey: Survey,
    reply: NewReply,
    source: rate_limits.SubmissionSource,
    *,
    has_ticket: bool,
) -> None:
    """Store a reply from the public to a locked survey.

    `has_ticket` says whether the request had a valid form token.

    Identical replies are not treated as a flood, because many people choose the same options.
    """
    require_open(survey, uow.now)
    reply = replace(reply, key=secrets.token_hex(16))
    doubt = None if has_ticket else rate_limits.Doubt.NO_FORM
    verdict = rate_limits.count_submission(uow.session, source, text_key=reply.key, doubt=doubt, now=uow.now)
    store_replies(uow, survey, [reply], held=verdict.label if verdict.doubt else "")


def review_held(uow: UnitOfWork, survey_id: int, label: str, *, accept: bool, shown: int | None = None) -> int:
    """Accept or delete the replies of a suspected flood, unless their number differs from the one `shown`.

    Return their number, which is 0 if somebody has already decided on them.
    """
    batch = (
        (SurveyReply.survey_id == lock_survey(uow, survey_id).id)
        & (SurveyReply.held == label)
        & (SurveyReply.held != "")
    )
    count = uow.session.execute(select(func.count()).where(batch)).scalar_one()
    if shown is not None and count not in {0, shown}:
        raise HeldRepliesChanged
    if accept:
        uow.session.execute(update(SurveyReply).where(batch).values(held=""))
    else:
        delete_replies(uow, batch)
    return count


def delete_replies(uow: UnitOfWork, condition: ColumnElement[bool]) -> None:
    """Delete replies with their texts."""
    uow.session.execute(
        delete(WrittenAnswer).where(WrittenAnswer.reply_id.in_(select(SurveyReply.id).where(condition)))
    )
    uow.session.execute(delete(SurveyReply).where(condition))


def encode_choices(reply: NewReply) -> str:
    """Return the answered questions and chosen options as they are stored, such as "3 3.1 3.4"."""
    return " ".join(
        " ".join([str(key), *(f"{key}.{option}" for option in answer.options)]) for key, answer in reply.answers.items()
    )
