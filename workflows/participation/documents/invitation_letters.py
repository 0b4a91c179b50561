"""Prints the signed invitation once for each invitee, with their name and QR code. These copies are never stored."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import TYPE_CHECKING, Final, NamedTuple

from workflows.core.calendar import day_of
from workflows.participation.opinions.rounds import Round
from workflows.plans.documents.official_letters.context import weekday_words, when_words
from workflows.plans.documents.official_letters.printing import letters_of_task, order_of
from workflows.plans.documents.print_data import in_first_of
from workflows.plans.documents.rendering.filled_forms import NOTHING, Forms, Imprint
from workflows.plans.documents.rendering.letter_kinds import LetterKind
from workflows.plans.documents.rendering.letter_layout import Block, Letter, letter_of
from workflows.plans.documents.rendering.line_breaks import marked
from workflows.plans.documents.rendering.pdf import as_pdf_copies, letter_blocks, qr_code
from workflows.plans.documents.rendering.style import Style
from workflows.plans.queries.letters import invitation_of, invitation_signed_in

if TYPE_CHECKING:
    from engine import UnitOfWork

_TO: Final = "เรียน"
_ONLINE: Final = "สแกนเพื่อตอบรับ แจ้งชื่อผู้แทน อ่านร่างแผน และให้ความเห็น "
_AT_THE_DOOR: Final = "โปรดแสดงรหัสนี้เมื่อลงทะเบียนเข้าประชุม รหัสนี้ใช้เฉพาะท่านหรือผู้แทนของท่าน"


class Recipient(NamedTuple):
    """An invitee's name and the content of their QR code."""

    name: str
    address: str


@dataclass(frozen=True, slots=True)
class Original:
    """The letter that is copied for each invitee. Printing it needs no database session."""

    letter: Letter
    style: Style

    def print_for(self, recipients: Sequence[Recipient], *, online: bool) -> bytes:
        """Return one PDF with all copies, or raise `NotPrinted`. Without `online`, the code only checks people in."""
        blocks = letter_blocks(self.letter)
        note = marked(_ONLINE + _AT_THE_DOOR if online else _AT_THE_DOOR)
        to_label = marked(_TO)
        copies = []
        for recipient, address in recipients:
            name = marked(recipient, places=True)
            personal_blocks = [
                replace(block, text=name) if isinstance(block, Block) and block.label == to_label else block
                for block in blocks
            ]
            copies.append(
                {
                    "blocks": personal_blocks,
                    "name": name,
                    "note": note,
                    "address": address,
                    "qr": list(qr_code(address)),
                }
            )
        return as_pdf_copies(self.letter, copies, self.style)


def original_of(read: UnitOfWork, round_: Round, site: str) -> Original:
    """Return the signed invitation. If it was signed by hand, return a sheet to enclose with that letter."""
    document = round_.document
    consultation = round_.consultation
    task = invitation_signed_in(read, document, consultation.round)
    for occasion in letters_of_task(read, document, task) if task else ():
        if occasion.kind is LetterKind.INVITATION:
            order = order_of(read, occasion, site=site)
            return Original(*in_first_of(order.styles, partial(letter_of, order.facts)))
    title = "เอกสารแนบหนังสือเชิญประชุมปรึกษาหารือ"
    time = invitation_of(read, consultation).time
    when = when_words(consultation.meeting_date, time) if time else weekday_words(consultation.meeting_date)
    heading = f"{title}\nร่าง{document.title}\n{when}\nณ {consultation.place}"
    imprint = Imprint(title=title, unit="", edition=0, day=day_of(read.now), code=NOTHING)
    forms = Forms(imprint=imprint, foot=[""], summary=[], briefs=[])
    return Original(Letter(forms, [Block("title", heading), Block("line", "", _TO)], b""), Style())
