"""The forms that begin a draft, propose a version, and act or comment on a draft."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final, TypedDict

from flask_babel import lazy_gettext as _l

from saanphaen.engine import Draft, DraftState
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import Flag, Many, Parameter
from saanphaen.web.core.record_forms import Choice, Form, LongText, PlannedDay, Text
from saanphaen.web.core.task_forms.date_limits import TODAY
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH

MAX_COMMENT_LENGTH: Final = 2000
NOTE_LABELS: Final = {
    "withdraw": _l("Why?"),
    "approve": _l("Note to the author (optional)"),
    "give_back": _l("What has to be fixed?"),
}


class ProposalDetails(TypedDict):
    """The details of a proposal, as keyword arguments for the engine."""

    note: str
    effective_at: dt.datetime | None
    version_tag: str | None
    # The legal change that allows the proposal, if one is needed.
    grounds: str


class NewDraftForm(Form):
    """Begins a draft of a version or of a new process. A draft without a name gets a default one."""

    title = Text(_l("Name of a new process"), limit=200, required=False, one_of=True, attributes={"required": ""})
    definition = Parameter(int)


class ProposalForm(Form):
    """Proposes a version. With `ask_legal_grounds`, it also asks for the legal change that allows the proposal."""

    name_prefix = "v:"

    grounds = LongText(
        _l("Legal change that allows this"),
        limit=1000,
        hint=_l("Cite the law or order, its section and its effective date. The approver confirms it."),
    )
    note = LongText(
        _l("What changes, and why"),
        limit=MAX_REASON_LENGTH,
        hint=_l("The approver reads this first. It is kept with the version permanently."),
    )
    effective = PlannedDay(
        _l("Effective date (leave empty to take effect on approval)"),
        required=False,
        within={"earliest": TODAY, "latest": [limit_years_from_today(10), limit_years_from_today(1, ask=True)]},
    )
    version_tag = Text(
        _l("Name of the version"),
        limit=60,
        required=False,
        hint=_l("For example 2571-1. Other diagrams can use this name to call this specific version."),
    )

    def __init__(self, initial: Mapping[str, object] | None = None, *, ask_legal_grounds: bool = False) -> None:
        super().__init__(initial)
        if not ask_legal_grounds:
            self.omit("grounds")

    def details(self) -> ProposalDetails:
        """Return the details from a valid form. A version takes effect when its day begins in Thailand."""
        day = self.effective
        return {
            "note": self.note,
            "effective_at": dt.datetime.combine(day, dt.time.min, BANGKOK) if day else None,
            "version_tag": self.version_tag or None,
            "grounds": self.grounds,
        }


class DraftActionForm(Form):
    """An action on a draft, with what the user confirms. The engine decides which actions need a note."""

    note = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, height=2, required=False, one_of=True)
    revision = Parameter(int, default=0)
    confirmed = Many(str)  # the legally required steps whose change the approver confirms
    has_read = Flag(name="read")

    def __init__(self, action: str) -> None:
        super().__init__(instance=action)
        if action in NOTE_LABELS:
            self.change("note", label=NOTE_LABELS[action])


class CommentForm(Form):
    """Pins a comment to a step."""

    step: Choice[str] = Choice(_l("Step to comment on"))
    text = LongText(_l("New comment"), limit=MAX_COMMENT_LENGTH, height=2)


class ReplyForm(Form):
    """Answers a comment."""

    text = LongText(_l("Your reply"), limit=MAX_COMMENT_LENGTH, height=2)


def last_proposal(read: Reading, draft: Draft) -> dict[str, object]:
    """Return the values of the proposal form for a draft that was withdrawn or returned."""
    if draft.proposed_by is None or draft.state is not DraftState.EDITING:
        return {}
    starts = draft.effective_at
    return {
        "note": draft.note,
        "effective": bangkok_date(starts).isoformat() if starts and starts > read.now else None,
        "version_tag": draft.version_tag,
        "grounds": read.proposals.grounds(draft.id),
    }
