"""The form that chooses a change to apply to several projects of the grid at once.

It can scale their amounts, shift them by a year, or move them to another issue, set or office. `is_office` is true for
an office that edits only its assigned part of the plan.
"""

from __future__ import annotations

from typing import Final

from flask import request
from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.web.core.inputs import Action, Button, Code, Many
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.bulk_changes import CHANGES
from saanphaen.web.core.text.value_messages import invalid_number_message
from saanphaen.web.core.text.years import year_label
from saanphaen.web.plans.projects.grid.listing import NONE
from saanphaen.workflows.core.typed_values.numbers import parse_percent
from saanphaen.workflows.plans.content.editing.name_resolution import match_candidates
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Issue, ProjectSet
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.unmatched_names import OFFICE_FIELD
from saanphaen.workflows.plans.content.objects.values import Party
from saanphaen.workflows.plans.content.projects.bulk_changes import (
    Change,
    MoveToIssue,
    MoveToSet,
    Reassign,
    ScaleAmounts,
    Shift,
)

_MAX_RAISE_PERCENT: Final = 999
_PERCENT_PLACES: Final = 4
_MAX_CUT_PERCENT: Final = 100


class BulkSelection(Action):
    """The ticked projects, or those that a preview showed together with its token."""

    ticked = Many(str, name="uid")
    previewed = Code(name="selected")
    token = Code()
    page = Code(name="rows")  # the page of the preview that the user asked for
    goes_back = Button(name="back")


class BulkForm:
    """The options of each field, and the change that the submitted values describe."""

    def __init__(self, session: Session, content: Content, *, is_office: bool) -> None:
        issues = {issue.uid: item_label(content, issue) or _("Development issue") for issue in content.every(Issue)}
        sets = (
            {}
            if is_office
            else {
                project_set.uid: project_set.body.name or _("Project set") for project_set in content.every(ProjectSet)
            }
        )
        self.options: dict[str, dict[str, str]] = {
            "year": {"": _("Every year"), **{str(year): year_label(year) for year in content.frame.years}},
            # The rounding step for scaled amounts, in satang.
            "step": {"1": _("the nearest satang"), "100": _("the nearest baht"), "10000": _("the nearest 100 baht")},
            "to_issue": issues,
            "to_set": {**sets, NONE: _("Not in a set")} if sets else {},
            "to_office": {} if is_office else match_candidates(session, content, OFFICE_FIELD),
        }
        self.options["change"] = {name: str(title) for name, title in CHANGES.items() if self.options.get(name, True)}
        self.values = {name: request.form.get(name, "") for name in (*self.options, "percent")}
        self.values["step"] = self.values["step"] or "1"

    def label(self, name: str) -> str:
        """Return the text of the option that is chosen in a field."""
        return self.options[name][self.values[name]]

    def change(self) -> Change | FormError:
        """Return the chosen change, or the first field that needs correcting."""
        kind = self.values["change"]
        for name in ("change", "year", "step", kind):
            if name in self.options and self.values[name] not in self.options[name]:
                return FormError(f"bulk-{name}", _("Choose an option from the list."))
        match kind:
            case "later" | "earlier":
                return Shift(1 if kind == "later" else -1)
            case "to_issue":
                return MoveToIssue(self.values[kind])
            case "to_set":
                return MoveToSet(None if self.values[kind] == NONE else self.values[kind])
            case "to_office":
                return Reassign(Party(name=self.label(kind), unit=self.values[kind]))
        return self._scale(is_cut=kind == "cut")

    def _scale(self, *, is_cut: bool) -> ScaleAmounts | FormError:
        percent = parse_percent(self.values["percent"])
        if percent is None:
            return FormError("bulk-percent", invalid_number_message())
        limit = _MAX_CUT_PERCENT if is_cut else _MAX_RAISE_PERCENT
        if not 0 < percent <= limit or percent != round(percent, _PERCENT_PLACES):
            message = _(
                "Enter a percentage above 0, such as 10 or 2.5. The limit is 100 for a cut and 999 for a raise."
            )
            return FormError("bulk-percent", message)
        year = self.values["year"]
        return ScaleAmounts(-percent if is_cut else percent, int(self.values["step"]), int(year) if year else None)
