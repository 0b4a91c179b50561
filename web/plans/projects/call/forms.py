"""The forms that invite offices and send drafts."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import Button, Many
from saanphaen.web.core.record_forms import Checklist, Choice, Form, LongText, PlannedDay
from saanphaen.web.core.task_forms.date_limits import TODAY


class InvitationForm(Form):
    """Asks which offices propose projects, and by when. Those without an invitation are ticked."""

    due = PlannedDay(_l("Due date"), within={"earliest": TODAY, "latest": limit_years_from_today(2)})
    note = LongText(_l("Instructions for the office"), limit=2000, required=False)
    offices = Checklist[str](_l("Offices"))

    def __init__(self, offices: Mapping[str, str], invited: Collection[str]) -> None:
        super().__init__()
        self.change("offices", choices=offices)
        self.initial = {"offices": [position for position in offices if position not in invited]}


class SendingForm(Form):
    """The ticked drafts, and whether the office has nothing more to propose."""

    uids = Many(str, name="uid")
    finish = Button()
    default_office = Choice[str](_l("Office for ticked projects that name none"), required=False)

    def __init__(self, offices: Mapping[str, str]) -> None:
        super().__init__()
        self.change("default_office", choices=offices)

    @override
    def check(self, _read: Reading, /) -> None:
        if not (self.uids or self.finish):
            self.add_error("uids", _("Tick at least one project."))
