"""The forms of the calendar: a holiday, its removal, working hours, and the period that is announced."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import asdict
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import Parameter
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.record_forms import Choice, EditForm, Form, LongText, PastDay, PlannedDay, Text, TimeOfDay
from saanphaen.web.core.record_forms.field_set import DisplayText
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.labels import HOLIDAY_KINDS
from saanphaen.workflows.core.calendar import DEFAULT_HOURS, CalendarChange, HolidayKind, Hours, SeedHoliday
from saanphaen.workflows.core.calendar.commands import announced_until_now
from saanphaen.workflows.core.calendar.queries import StoredHoliday, holidays_between
from saanphaen.workflows.core.errors import NothingToChange
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration

MAX_TEXT_LENGTH: Final = 200
# A date over 30 years away is refused, and one over 5 years away must be confirmed.
_DATE_LIMITS: Final = {
    "earliest": [limit_years_from_today(-30), limit_years_from_today(-5, ask=True)],
    "latest": [limit_years_from_today(30), limit_years_from_today(5, ask=True)],
}


def _note(label: DisplayText, *, required: bool = True) -> LongText:
    hint = _l("It appears in the history of every due date that moves.")
    return LongText(label, limit=1000, required=required, hint=hint, stored=False)


class PreviewedForm(Form):
    """A form whose change is saved from a preview, which is valid for one revision of the calendar."""

    # The HTML inputs have the same name prefix as those of task forms.
    name_prefix = "v:"

    # The submit button that was pressed.
    act = Parameter(str)
    previewed_revision = Parameter(int, default=0, name="seen")

    @property
    def is_confirmed(self) -> bool:
        """Whether the user saves the change, instead of asking for a preview."""
        return self.act == "confirm"


class HolidayForm(PreviewedForm):
    """Adds a holiday, optionally replacing an existing one."""

    date = PlannedDay(_l("Day"), within=_DATE_LIMITS)
    name = Text(_l("Name"), limit=MAX_TEXT_LENGTH)
    kind = Choice(_l("Kind"), {str(kind): HOLIDAY_KINDS[kind] for kind in HolidayKind if kind != HolidayKind.AWAITED})
    area = Choice[str](_l("Where"))
    source = Text(
        _l("Resolution or announcement"),
        limit=MAX_TEXT_LENGTH,
        required=False,
        hint=_l("With its number and date. Leave it empty where it is not known."),
    )
    announced_on = PastDay(_l("Announced on"), required=False)
    note = _note(_l("Reason for this change"), required=False)

    def __init__(self, existing: StoredHoliday | None = None, *, name: str = "") -> None:
        initial: dict[str, object] = {"kind": str(HolidayKind.SPECIAL), "area": NATION, "name": name}
        if existing is not None:
            initial = {
                "kind": str(HolidayKind.ANNUAL),
                "area": existing.area,
                "name": existing.name,
                "source": existing.source,
            }
            # An awaited holiday is a placeholder whose date has not been announced.
            if existing.kind is not HolidayKind.AWAITED:
                initial |= {"kind": str(existing.kind), "date": existing.date, "announced_on": existing.announced_on}
        super().__init__(initial)
        self._existing = existing
        self.replaced = [existing.id] if existing else []
        self.change("announced_on", stored_days=[existing.announced_on] if existing else [])
        self.change("area", choices=dict(served_area_choices()))

    def holiday(self) -> SeedHoliday:
        """Return the holiday that was typed."""
        return SeedHoliday(
            self.date,
            " ".join(self.name.split()),
            HolidayKind(self.kind),
            area=self.area,
            source=self.source or None,
            announced_on=self.announced_on,
        )

    @property
    def is_unchanged(self) -> bool:
        """Whether the typed holiday equals the one that it would replace."""
        typed = asdict(self.holiday())
        return self._existing is not None and typed.items() <= asdict(self._existing).items()

    def calendar_change(self) -> CalendarChange:
        """Return the calendar change that adds the holiday and withdraws the one that it replaces."""
        return CalendarChange(add=[self.holiday()], withdraw=self.replaced)

    def reason(self) -> str:
        """Return the note, or else the holiday's name and date."""
        return self.note or f"{self.holiday().name} {short_date(self.date)}"

    def is_duplicate(self, read: Reading) -> bool:
        """Return whether the calendar already has this holiday."""
        on_that_day = holidays_between(read.session, self.date, self.date, [self.area])
        return any(
            existing.name == self.holiday().name and existing.id not in self.replaced for existing in on_that_day
        )

    @override
    def check(self, read: Reading, /) -> None:
        if self.is_duplicate(read):
            self.add_error("name", _("This holiday is already in the calendar."))
        elif self.is_unchanged and self.note:
            self.add_error("note", _(NothingToChange.user_message))


class WithdrawalForm(PreviewedForm):
    """Makes a holiday a working day."""

    note = _note(_l("Reason for cancelling the holiday"))


class HoursForm(PreviewedForm):
    """Sets the working hours of one of `areas` from a day on."""

    area = Choice[str](_l("Where"))
    valid_from = PlannedDay(_l("From"), within=_DATE_LIMITS)
    opens = TimeOfDay(_l("Opening time"))
    closes = TimeOfDay(_l("Closing time"))
    due_at = Choice(
        _l("On the due date, work is on time"), {"day": _l("until midnight"), "business": _l("until the offices close")}
    )
    note = _note(_l("Authorising order or announcement"))

    def __init__(self, areas: Mapping[str, str]) -> None:
        super().__init__(
            {"area": NATION, "opens": DEFAULT_HOURS.opens, "closes": DEFAULT_HOURS.closes, "due_at": "day"}
        )
        self.change("area", choices=areas)

    def calendar_change(self) -> CalendarChange:
        """Return the change that sets the hours."""
        due_at = self.closes if self.due_at == "business" else DEFAULT_HOURS.due_at
        hours = Hours(area=self.area, valid_from=self.valid_from, opens=self.opens, closes=self.closes, due_at=due_at)
        return CalendarChange(hours=[hours])

    @override
    def check(self, _read: Reading, /) -> None:
        if self.closes <= self.opens:
            self.add_error("closes", _("The closing time must be after the opening time."))


class AnnouncedForm(EditForm[dt.date]):
    """Changes the day until which all holidays are announced."""

    name_prefix = "v:"
    # Any concurrent edit is a conflict.
    merges = False

    until = PlannedDay(_l("All holidays are announced until"), within=_DATE_LIMITS)
    note = _note(_l("Resolution or announcement"))

    def __init__(self, read: Reading) -> None:
        super().__init__(announced_until_now(read.session), {"until": None})

    def command(self) -> ChangeCalendar:
        """Return the command for a valid form."""
        return ChangeCalendar(CalendarChange(announced_until=self.until), self.note)

    @override
    def values_of(self, until: dt.date, /) -> Mapping[str, object]:
        return {"until": until}

    @override
    def lock(self, uow: UnitOfWork) -> dt.date:
        lock_administration(uow.session)
        return announced_until_now(uow.session)
