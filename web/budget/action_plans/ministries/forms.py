"""The forms for ministries' answers, agencies' plans and the governor's objections to those plans.

The prefix "v:" gives the inputs the same names as in task forms. A field that is not `stored` is no attribute of the
record being edited.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence
from typing import Final

from flask import abort
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.action_plans.overview.page import visible_action_plan
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.forms.date_ranges import RECENT_DATE_LIMITS
from saanphaen.web.core.record_forms import (
    Choice,
    EditForm,
    Form,
    LongText,
    Money,
    PastDay,
    PlannedDay,
    Text,
    Upload,
)
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.value_messages import INVALID_YEAR
from saanphaen.web.organization.approvals.forms import earlier_command, send_for_confirmation
from saanphaen.workflows.budget.action_plans.ministries.answers import RecordAnswer, answer_history
from saanphaen.workflows.budget.action_plans.ministries.models import MinistryAnswer
from saanphaen.workflows.budget.action_plans.ministries.objections import RecordObjection, RecordObjectionWithdrawal
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import EventDay
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.calendar_areas import proposed_due_day
from saanphaen.workflows.core.typed_values.years import parse_year
from saanphaen.workflows.organization.approvals.commands import Command
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.plans.content.annual.ranked_list import RankedProject
from saanphaen.workflows.plans.models import Document

ANSWERS: Final = {
    "accepted": _l("Accepted by the ministry"),
    "considering": _l("Under consideration"),
    "declined": _l("Declined by the ministry"),
}
REPLIES: Final = {
    "adjusted": _l("The agency adjusted its plan"),
    "explained": _l("The agency kept its plan and gave reasons"),
    "withdrawn": _l("The objection was withdrawn"),
}
FormResponse = Response | tuple[str, int]
_DEFAULT_REPLY_PERIOD: Final = dt.timedelta(days=15)
_IF_DIFFERENT: Final = _l("Only if it differs from the request.")


class AnswerForm(EditForm[Sequence[MinistryAnswer]]):
    """A ministry's answer. It replaces the earlier ones, so the user must have seen all of them."""

    name_prefix = "v:"

    answer = Choice(_l("Ministry's answer"), ANSWERS, radio=True, stored=False)
    amount = Money(_l("Supported (baht)"), required=False, hint=_IF_DIFFERENT, stored=False)
    year = Text(_l("Fiscal year"), limit=300, required=False, hint=_IF_DIFFERENT, stored=False)
    reason = Text(
        _l("Reason"), limit=MAX_REASON_LENGTH, required=False, hint=_l("Needed if the ministry declines."), stored=False
    )
    letter = Text(_l("Letter number"), limit=100, stored=False)
    dated = PastDay(_l("Letter date"), stored=False)
    scan = Upload(_l("Scan of the letter (optional)"), required=False)

    def __init__(self, read: Reading, document: Document, request: RankedProject) -> None:
        super().__init__(answer_history(read.session, document, request.uid))
        self._document_id = document.id
        self._project = request.uid
        self.change("amount", reference=request.satang)
        submitted_on = day_of(document.submitted_at) if document.submitted_at else None
        self.change("dated", usually_after=[EventDay(submitted_on, N_("the day on which the plan was submitted"))])

    @override
    def state_of(self, earlier: Sequence[MinistryAnswer], /) -> object:
        return [answer.id for answer in earlier]

    @override
    def lock(self, uow: UnitOfWork) -> Sequence[MinistryAnswer]:
        document = uow.session.get_one(Document, self._document_id, with_for_update={"key_share": True})
        return answer_history(uow.session, document, self._project)

    @override
    def check(self, _read: Reading, /) -> None:
        if self.year and parse_year(self.year) is None:
            self.add_error("year", str(INVALID_YEAR))

    def command(self) -> RecordAnswer:
        """Return the command of a valid form."""
        year = parse_year(self.year)
        return RecordAnswer(
            document_id=self._document_id,
            project=self._project,
            answer=self.answer,
            satang=self.amount,
            fiscal_year=to_buddhist_year(year) if year else None,
            reason=self.reason,
            letter=self.letter,
            dated=self.dated,
            scan=self.scan,
        )


class AgencyPlanForm(Form):
    """An agency's annual plan."""

    name_prefix = "v:"

    office = Choice[str](_l("Office"))
    reference = Text(
        _l("Title, letter number or link"), limit=300, required=False, hint=_l("Needed if you attach no file.")
    )
    file = Upload(_l("File"), required=False)

    def __init__(self, offices: Sequence[Unit]) -> None:
        super().__init__({"office": offices[0].code} if len(offices) == 1 else {})
        self.change("office", choices={office.code: translated(office.name_th) for office in offices})


class ObjectionForm(Form):
    """The governor's objection. A planner who records it from paper adds the letter."""

    name_prefix = "v:"

    reason = LongText(
        _l("What the agency should change, and why"),
        limit=MAX_REASON_LENGTH,
        hint=_l("The agency gets a task to reply. If it has no account, the planning office does."),
    )
    due_on = PlannedDay(_l("Reply due"))
    letter = Text(_l("Letter number"), limit=100)
    dated = PastDay(_l("Letter date"), within=RECENT_DATE_LIMITS)
    file = Upload(_l("Scan of the letter"))

    def __init__(self, read: Reading, unit: str, *, on_paper: bool) -> None:
        earlier = earlier_command(read, RecordObjection)
        super().__init__({"due_on": proposed_due_day(read.session, unit, read.now, _DEFAULT_REPLY_PERIOD)})
        if not on_paper:
            self.omit("letter", "dated", "file")
        if earlier:
            self.initial = {key: getattr(earlier, key) for key in self.fields}


class ReplyForm(Form):
    """The letter that settles an objection."""

    name_prefix = "v:"

    result = Choice(_l("Outcome"), REPLIES, radio=True)
    reason = LongText(_l("Summary of the letter"), limit=MAX_REASON_LENGTH)
    letter = Text(_l("Letter number"), limit=100)
    dated = PastDay(_l("Letter date"))
    file = Upload(
        _l("Scan of the letter"), required=False, hint=_l("Needed for a withdrawal, which a second person confirms.")
    )

    def __init__(self, read: Reading) -> None:
        super().__init__()
        if earlier := earlier_command(read, RecordObjectionWithdrawal):
            self.initial = {
                "result": earlier.outcome,
                "reason": earlier.reply,
                "letter": earlier.letter,
                "dated": earlier.dated,
                "file": earlier.file,
            }


def require_position(*positions: str) -> None:
    """Abort with 403 unless the user works in one of these positions."""
    if not any(position in current_user.actor.groups for position in positions):
        abort(403)


def submit_or_render(document_id: int, form: Form, command: Callable[[], Command], **context: object) -> FormResponse:
    """Send the command of a valid form, or else show the form."""
    if response := send_for_confirmation(form, command):
        return response
    with reading() as read:
        return form.render(
            "action_plans/ministries/form.html", document=visible_action_plan(read, document_id), **context
        )
