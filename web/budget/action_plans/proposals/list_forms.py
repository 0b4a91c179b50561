"""The filters and forms of the lists in which projects are ticked."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import ByKey, Code, Many, Parameter, Query, SearchText
from saanphaen.web.core.record_forms import Form, PlannedDay, Text
from saanphaen.web.core.task_forms.date_limits import TODAY
from saanphaen.workflows.budget.action_plans.proposals.answers import decline_proposals, return_proposals
from saanphaen.workflows.budget.action_plans.proposals.editing import (
    MAX_MINISTRY_LENGTH,
    MAX_NOTE_LENGTH,
    RequestEdit,
    edit_requests,
    withdraw_proposals,
)
from saanphaen.workflows.plans.content.objects.annual_values import Evidence, Request

_BULK_CHANGES: Final[Mapping[str, Mapping[str, object]]] = {
    "part_1": {"part": 1},
    "part_2": {"part": 2},
    "flagship": {"flagship": True},
    "no_flagship": {"flagship": False},
    "own_budget": {"ministry": ""},
}
_EVIDENCE_PREFIX: Final = "evidence."


class ProposalsQuery(Query):
    """The filters of the proposals, and of the projects that can be picked."""

    search = SearchText(name="q")
    scope = Code()
    page = Parameter(int)


class TickedProjectsForm(Form):
    """At least one ticked project."""

    uids = Many(str, name="uid")

    @property
    @override
    def html_id(self) -> str:
        return "candidates"

    @override
    def check(self, _read: Reading, /) -> None:
        if not self.uids:
            self.add_error("uids", _("Tick at least one project."))


class BulkChangeForm(TickedProjectsForm):
    """Applies one change to the ticked proposals, or answers or withdraws them. The action `take_back` asks first."""

    action = Code(name="change")
    shown_ministries = ByKey("was:")  # They reveal a colleague's change.
    text = Text(
        _l("Ministry, evidence note or reason, if needed"),
        limit=MAX_NOTE_LENGTH,
        required=False,
        one_of=True,
        attributes={"list": "ministries"},
    )
    due = PlannedDay(
        _l("Due date, if you return them"),
        required=False,
        one_of=True,
        within={"earliest": TODAY, "latest": limit_years_from_today(2)},
    )

    def __init__(self) -> None:
        super().__init__()
        if self.action == "ministry":
            self.change("text", limit=MAX_MINISTRY_LENGTH)

    @property
    @override
    def html_id(self) -> str:
        return "proposals"

    @override
    def check(self, read: Reading, /) -> None:
        super().check(read)
        needs_text = self.action == "ministry" or self.action.startswith(_EVIDENCE_PREFIX)
        if needs_text and not self.text:
            self.add_error("text", _("Enter the ministry's name or the note."))
        if self.action in {"return", "decline"} and not self.text:
            self.add_error("text", _("Enter the reason that the office will read."))
        if self.action == "return" and not self.due:
            self.add_error("due", _("Enter the date by which the office must revise them."))
        if not needs_text and self.action not in {*_BULK_CHANGES, "return", "decline", "withdraw", "take_back"}:
            self.add_error("action", _("Choose what to do with the ticked projects."))

    def apply(self, uow: UnitOfWork, plan_key: str) -> int:
        """Call the command of the chosen action, and return the number of proposals on which it acted."""
        if self.action == "withdraw":
            return withdraw_proposals(uow, plan_key, self.uids)
        if self.action == "decline":
            return decline_proposals(uow, plan_key, self.uids, reason=self.text)
        if self.action == "return" and self.due:
            return return_proposals(uow, plan_key, self.uids, reason=self.text, due=self.due)
        shown = {uid: Request(ministry=name) for uid, name in self.shown_ministries.items() if uid in self.uids}
        return edit_requests(uow, plan_key, self.uids, replace(self._edit(), shown_requests=shown))

    def _edit(self) -> RequestEdit:
        if self.action in _BULK_CHANGES:
            return RequestEdit(_BULK_CHANGES[self.action])
        if self.action == "ministry":
            return RequestEdit({"ministry": " ".join(self.text.split())})
        return RequestEdit(added_evidence=[Evidence(topic=self.action.removeprefix(_EVIDENCE_PREFIX), note=self.text)])
