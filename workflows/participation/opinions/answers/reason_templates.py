"""Manages the opening phrases that drafters can use when they give the reason for an answer.

An answer to an opinion consists of a disposition (such as accepted or declined) and a reason. There are built-in
templates, and each province or cluster can add its own.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.values.opinion_hashes import comparable_text
from saanphaen.workflows.participation.opinions.models import ReasonTemplate
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter
from saanphaen.workflows.plans.states import Disposition

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

BUILT_IN_TEMPLATES: Final = {
    "เห็นด้วย และแก้ร่างแผนตามที่เสนอ โดย": Disposition.ACCEPTED,
    "รับไว้บางส่วน ส่วนที่ทำได้ในแผนนี้คือ": Disposition.PARTLY,
    "เรื่องนี้มีหน่วยงานดูแลโดยตรง จึงส่งเรื่องไปเพื่อให้": Disposition.PASSED_ON,
    "ยังทำไม่ได้ในแผนนี้ เพราะ": Disposition.DECLINED,
    "เรื่องนี้มีโครงการรองรับอยู่แล้ว คือ": Disposition.DECLINED,
    "ขอบคุณสำหรับความเห็น จะนำไปใช้ประกอบ": Disposition.NOTED,
}
MAX_TEMPLATES: Final = 30
MAX_TEMPLATE_LENGTH: Final = 500
_MIN_ADDED_LETTERS: Final = 4
# Matches a text that consists only of stock words such as "noted", "agreed" and "thank you".
_ONLY_A_DISPOSITION: Final = re.compile(
    "(?:ไม่|รับ|ทราบ|บางส่วน|เห็นด้วย|เห็นชอบ|ส่งต่อ|หน่วยงาน|ขอบคุณ|ไว้|พิจารณา|แล้ว|ครับ|ค่ะ|ok)+"
)


class TemplateRefused(DomainError):
    """Expected at most 500 characters and 30 templates, but a limit is not met; correct the text or remove one."""

    code = "reason_template_refused"
    user_message = N_(
        "A template can have at most 500 characters, and a unit at most 30 templates. Shorten it or remove one."
    )


class OnlyATemplate(DomainError):
    """Expected a reason about these opinions, but got only a template; add your own words."""

    code = "only_a_template"
    user_message = N_("A template or the name of the result is not enough. Give the reason in your own words.")


def unit_templates(session: Session, round_: Round) -> list[str]:
    """Return the templates of the round's unit, which apply to all of that unit's rounds."""
    query = select(ReasonTemplate.text).filter_by(unit=round_.document.unit)
    return list(session.scalars(query.order_by(ReasonTemplate.id)))


def add_template(uow: UnitOfWork, round_: Round, text: str) -> bool:
    """Store a template for the unit. Return false if it exists already. The actor must be a drafter.

    Raises:
        TemplateRefused: The text has no letters or is too long, or the unit has the maximum number of templates.
    """
    check_drafter(uow, round_)
    text = tidy(text)
    templates = unit_templates(uow.session, round_)
    if text in templates or text in BUILT_IN_TEMPLATES:
        return False
    if not any(map(str.isalpha, text)) or len(text) > MAX_TEMPLATE_LENGTH or len(templates) >= MAX_TEMPLATES:
        raise TemplateRefused(field="text")
    uow.session.add(ReasonTemplate(unit=round_.document.unit, text=text))
    return True


def remove_template(uow: UnitOfWork, round_: Round, text: str) -> bool:
    """Delete a unit's template, without changing the reasons that use it. The actor must be a drafter.

    Return whether the template still existed.
    """
    check_drafter(uow, round_)
    removal = delete(ReasonTemplate).filter_by(unit=round_.document.unit, text=text)
    return uow.session.scalar(removal.returning(ReasonTemplate.text)) is not None


def ensure_specific_reason(session: Session, round_: Round, reason: str) -> None:
    """Check that a reason contains more than templates and the name of a disposition.

    Raises:
        OnlyATemplate: The reason adds nothing to them.
    """
    remainder = normalised = comparable_text(reason)
    for template in sorted(
        map(comparable_text, [*BUILT_IN_TEMPLATES, *unit_templates(session, round_)]), key=len, reverse=True
    ):
        remainder = remainder.replace(template, "")
    if _ONLY_A_DISPOSITION.fullmatch(remainder) or (
        remainder != normalised and sum(map(str.isalpha, remainder)) < _MIN_ADDED_LETTERS
    ):
        raise OnlyATemplate(field="reason")
