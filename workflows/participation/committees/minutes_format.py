"""Decides which digits and edition codes a meeting's minutes use, and whether they name the voters.

Final minutes keep the format in which they were signed. Digits are Thai or Arabic. An edition code is the short code
that is printed on a frozen edition of a plan to identify it.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.payloads import load_payload
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.plans.documents.form_versions import style_in_force
from saanphaen.workflows.plans.documents.official_letters.facts import code_on_letters
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.editions.lifecycle import find_document, find_edition
from saanphaen.workflows.plans.handover.shown_content import parse_shown_editions


@dataclass(frozen=True, slots=True)
class MinutesFormat:
    """How minutes are printed. The defaults apply to minutes that became final before formats were stored."""

    digits: Digits | None = None  # None prints Arabic numbers and leaves typed texts unchanged
    codes: dict[str, str] = field(default_factory=dict)  # the code on each frozen edition's book, by the edition's hash
    names_voters: bool = False  # False lists each seat once, as it was filled at the end

    @property
    def style(self) -> DocumentStyle | None:
        """The style that converts the digits, if any."""
        return DocumentStyle(digits=self.digits) if self.digits else None


def minutes_format_of(session: Session, meeting: Meeting) -> MinutesFormat:
    """Return the stored format of final minutes, or the current format of a draft."""
    # Only final minutes have a hash.
    return _stored_format(meeting) if meeting.sha256 else current_format(session, meeting)


def minutes_name_voters(meeting: Meeting) -> bool:
    """Return whether the minutes name voters and late arrivals. Those that an earlier release made final do not."""
    return not meeting.sha256 or _stored_format(meeting).names_voters


def _stored_format(meeting: Meeting) -> MinutesFormat:
    return load_payload(meeting.minutes_format, MinutesFormat) if meeting.minutes_format else MinutesFormat()


def current_format(session: Session, meeting: Meeting) -> MinutesFormat:
    """Return the format that the minutes would have now.

    It uses the same digits as the meeting's notice, and has a code for each edition that was sealed with the content
    that the committee saw.
    """
    codes = {}
    for item in meeting.items:
        for shown_edition in parse_shown_editions(item.shown):
            document = find_document(session, shown_edition.plan_key)
            edition = find_edition(session, document, shown_edition.edition) if document else None
            if edition is not None and edition.sealed_at is not None and edition.hash == shown_edition.hash:
                codes[shown_edition.hash] = code_on_letters(session, edition)
    return MinutesFormat(
        style_in_force(session, meeting.unit, fiscal_year(meeting.day)).digits, codes, names_voters=True
    )
