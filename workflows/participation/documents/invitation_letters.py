"""Prints the signed invitation once for each invitee, with their name and QR code. These copies are never stored."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import TYPE_CHECKING, Final, NamedTuple

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.richtext.line_breaks import mark_word_boundaries
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.documents.official_letters.context import format_date_with_weekday, format_meeting_time
from saanphaen.workflows.plans.documents.official_letters.printing import build_letter_order, letters_of_task
from saanphaen.workflows.plans.documents.print_data import render_with_fallback
from saanphaen.workflows.plans.documents.rendering.filled_forms import EMPTY_DASH, Forms, Imprint
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import Letter, LetterBlock, build_letter
from saanphaen.workflows.plans.documents.rendering.pdf import as_pdf_copies, letter_blocks, qr_code
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.queries.letters import find_invitation_signing_task, invitation_of

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# The label of the addressee's line ("To").
_TO: Final = "เรียน"
_ONLINE_NOTE: Final = "สแกนเพื่อตอบรับ แจ้งชื่อผู้แทน อ่านร่างแผน และให้ความเห็น "
_CHECK_IN_NOTE: Final = "โปรดแสดงรหัสนี้เมื่อลงทะเบียนเข้าประชุม รหัสนี้ใช้เฉพาะท่านหรือผู้แทนของท่าน"


class Recipient(NamedTuple):
    """An invitee's name and the content of their QR code."""

    name: str
    qr_content: str


@dataclass(frozen=True, slots=True)
class MasterLetter:
    """The letter that is copied for each invitee. Printing it needs no database session."""

    letter: Letter
    style: DocumentStyle

    def print_for(self, recipients: Sequence[Recipient], *, online: bool) -> bytes:
        """Return one PDF with all copies, or raise `NotPrinted`. Without `online`, the code only checks people in."""
        blocks = letter_blocks(self.letter)
        note = mark_word_boundaries(_ONLINE_NOTE + _CHECK_IN_NOTE if online else _CHECK_IN_NOTE)
        to_label = mark_word_boundaries(_TO)
        copies = []
        for recipient, qr_content in recipients:
            name = mark_word_boundaries(recipient, places=True)
            personal_blocks = [
                replace(block, text=name) if isinstance(block, LetterBlock) and block.label == to_label else block
                for block in blocks
            ]
            copies.append(
                {
                    "blocks": personal_blocks,
                    "name": name,
                    "note": note,
                    "address": qr_content,
                    "qr": list(qr_code(qr_content)),
                }
            )
        return as_pdf_copies(self.letter, copies, self.style)


def build_master_letter(read: UnitOfWork, round_: Round, site: str) -> MasterLetter:
    """Return the signed invitation. If it was signed by hand, return a sheet to enclose with that letter."""
    document = round_.document
    consultation = round_.consultation
    task = find_invitation_signing_task(read, document, consultation.round)
    for occasion in letters_of_task(read, document, task) if task else ():
        if occasion.kind is LetterKind.INVITATION:
            order = build_letter_order(read, occasion, site=site)
            return MasterLetter(*render_with_fallback(order.styles, partial(build_letter, order.facts)))
    title = "เอกสารแนบหนังสือเชิญประชุมปรึกษาหารือ"
    time = invitation_of(read, consultation).time
    when = (
        format_meeting_time(consultation.meeting_date, time)
        if time
        else format_date_with_weekday(consultation.meeting_date)
    )
    heading = f"{title}\nร่าง{document.title}\n{when}\nณ {consultation.place}"
    imprint = Imprint(title=title, unit="", edition=0, day=day_of(read.now), code=EMPTY_DASH)
    forms = Forms(imprint=imprint, foot=[""], summary=[], briefs=[])
    return MasterLetter(
        Letter(forms, [LetterBlock("title", heading), LetterBlock("line", "", _TO)], b""), DocumentStyle()
    )
