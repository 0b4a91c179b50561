"""Reads the opinions from invited offices and from the meeting, a page at a time.

An opinion is a comment on a draft plan in a consultation round. Everyone who can see the plan may read these opinions,
but partners (outside organisations) do not see who gave them, nor a text that a moderator has decided not to show. They
read a comment from a personal link only once it is published, because anybody who holds the link can write one.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.form_values import blank_if_dash
from saanphaen.workflows.core.personal_data.masking import STAFF, mask_around
from saanphaen.workflows.plans.consultation.consultations import BEFORE, LINK_COMMENT_PREFIX, MEETING
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion, OpinionGroup

PAGE: Final = 100
FROM_TASKS: Final = Opinion.channel.in_((BEFORE, MEETING))
"""The SQL condition for opinions given in tasks. Public, paper and imported opinions appear in the register."""
AWAITS_RELEASE: Final = func.coalesce(Opinion.once, "").startswith(LINK_COMMENT_PREFIX) & Opinion.public_text.is_(None)
"""The SQL condition for comments from personal links on whose public text no moderator has decided."""
NOT_RELEASED: Final = "[ข้อความรอเจ้าหน้าที่ตรวจ]"
"""The placeholder, "the text awaits review", that partners read instead of such a comment."""


@dataclass(frozen=True, slots=True)
class OpinionView:
    """One opinion and its answer."""

    id: int
    sector: str
    speaker: str
    # The part of the plan that the opinion is about.
    on_what: str
    text: str
    channel: str
    given_at: dt.datetime
    # The kind of answer, such as accepted or declined.
    disposition: str | None
    reason: str
    office: str  # the position of the invited office that gave the opinion, if it has an inbox
    passed_to: str
    office_phones: tuple[str, ...]  # the numbers in the answer that are not masked
    corrected_at: dt.datetime | None
    outside_words: tuple[str, str]  # the text and the subject for partners
    is_own: bool = False  # marks a partner's own opinion, because partners do not see speakers


def list_round_opinions(
    session: Session,
    consultation_id: int,
    offices: Mapping[str, str],
    *conditions: ColumnElement[bool],
    limit: int = PAGE,
    masked: bool = True,
) -> tuple[OpinionView, ...]:
    """Return the first matching opinions of a round. `offices` maps invited offices' names to their positions."""
    query = select(Opinion, OpinionGroup, AWAITS_RELEASE).outerjoin(OpinionGroup)
    query = query.where(Opinion.consultation_id == consultation_id, IS_ADMITTED, *conditions)
    # Masking hides personal data.
    mask: Callable[[str], str] = STAFF.mask if masked else str

    def view_of(opinion: Opinion, group: OpinionGroup | None, *, awaits_release: bool) -> OpinionView:
        phones = tuple(group.office_phones) if group else ()
        text, on_what = mask(opinion.text), mask(blank_if_dash(opinion.on_what))
        outside_text, outside_subject = (NOT_RELEASED, "") if awaits_release else opinion.outside_words
        return OpinionView(
            id=opinion.id,
            sector=opinion.sector,
            speaker=mask(blank_if_dash(opinion.speaker)),
            on_what=on_what,
            text=text,
            channel=opinion.channel,
            given_at=opinion.given_at,
            disposition=opinion.disposition,
            reason=mask_around(opinion.reason, phones, mask),
            office=offices.get(opinion.speaker, ""),
            passed_to=mask_around(group.passed_to, phones, mask) if group else "",
            office_phones=phones,
            corrected_at=opinion.corrected_at,
            outside_words=(text if outside_text == opinion.text else mask(outside_text), outside_subject and on_what),
        )

    rows = session.execute(query.order_by(Opinion.id).limit(limit))
    return tuple(view_of(opinion, group, awaits_release=awaits_release) for opinion, group, awaits_release in rows)


def redact_for_partner(opinions: Iterable[OpinionView], position: str, *, is_answered: bool) -> tuple[OpinionView, ...]:
    """Return opinions as a partner sees them: its own marked, and no speakers, hidden texts or unfinished answers."""
    visible_opinions = (
        opinion if is_answered else replace(opinion, disposition=None, reason="", passed_to="", office_phones=())
        for opinion in opinions
    )
    return tuple(
        replace(opinion, speaker="", is_own=True)
        if position and opinion.office == position
        else replace(opinion, speaker="", office="", text=opinion.outside_words[0], on_what=opinion.outside_words[1])
        for opinion in visible_opinions
    )
