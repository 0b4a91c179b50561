"""Records a hand-signed order to shorten a public comment period.

The committee's secretary enters the scan. This is a two-person approval command: `check` validates the request, and
`apply` carries it out once it is confirmed.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from typing_extensions import override

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, ensure_recorded_date
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment, Command
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.participation.opinions.early_closing import ClosingOrder, check_order, shorten_comment_period
from saanphaen.workflows.participation.opinions.rounds import Round, get_round
from saanphaen.workflows.plans.models import PaperRecordKind
from saanphaen.workflows.plans.paper_records import recording
from saanphaen.workflows.plans.paper_records.errors import WetSignaturesOff
from saanphaen.workflows.plans.paper_records.recording import LETTER_DATE_FIELD, Letter
from saanphaen.workflows.plans.paper_records.wet_signatures import secretary_of, wet_signatures_allowed
from saanphaen.workflows.plans.tracking.deputy_notifications import notify_paper_order

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_TITLE: Final = "ลงนามคำสั่งย่นระยะเวลารับความเห็น"


@dataclass(frozen=True)
class RecordClosingOrder(Command):
    """The command that records a signed order to end the public comment period on an earlier day."""

    kind = "closing_order"

    round_key: str
    letter: Letter
    last_day: dt.date
    reason: str

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        round_ = get_round(uow.session, self.round_key)
        document = round_.document
        recording.ensure_position(uow, secretary_of(document))
        if not wet_signatures_allowed(uow.session, document, uow.now):
            raise WetSignaturesOff
        check_order(round_, self._order, uow.now)
        opened = EventDay(day_of(round_.consultation.window_opens_at or uow.now), N_("the first day for opinions"))
        ensure_recorded_date(self.letter.dated, day_of(uow.now), opened, field=LETTER_DATE_FIELD)
        recording.ensure_new_letter(
            uow, document, self.letter, kind=PaperRecordKind.WET_SIGNATURE, sender=document.unit
        )
        return ApprovalTarget(document.unit, closing_order_subject(round_), document.title)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        round_ = get_round(uow.session, self.round_key)
        letter = self.letter
        paper = recording.store(
            uow,
            request,
            round_.document,
            kind=PaperRecordKind.WET_SIGNATURE,
            stage="consultation",
            sender=request.unit,
            reference=letter.number,
            dated=letter.dated,
            scan=letter.scan,
        )
        shorten_comment_period(uow, round_, self._order, paper=paper)
        notify_paper_order(uow.session, round_.document, paper, title=_TITLE, reason=self.reason)

    @override
    def replaces(self, uow: UnitOfWork, /) -> Sequence[str]:
        return [str(get_round(uow.session, self.round_key).consultation.window_closes_at)]

    @override
    def attachments(self) -> Sequence[Attachment]:
        return [self.letter.scan]

    @property
    def _order(self) -> ClosingOrder:
        return ClosingOrder(self.last_day, self.letter.number, self.reason)


def closing_order_subject(round_: Round) -> str:
    """Return the subject of approval requests about the closing date of a round."""
    return f"closing-order:{round_.key}"
