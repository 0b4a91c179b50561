"""Describes the staffing commands on the approval pages, with their headings, differences and errors.

A difference is one row of the approver's before-and-after table, and its cells hold coded values. `register_value_kind`
registers how one kind of value becomes text, and `register_change_command` registers the texts of a command. The rows
of a staff import are grouped, with ending terms and senior positions first.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final, TypeVar

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.people import with_positions
from saanphaen.web.core.forms.change_commands import (
    RequestOverview,
    RequestSection,
    register_change_command,
    register_value_kind,
)
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import long_date, number
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.organization.staffing import confirmations
from saanphaen.web.organization.staffing.absence_command import RecordAbsence
from saanphaen.web.organization.staffing.confirmations import name_of, title_of
from saanphaen.web.organization.staffing.edit_conflicts import changed_since_request
from saanphaen.web.organization.staffing.forms import staffing_field_error
from saanphaen.web.organization.staffing.staff_import.command import ImportStaffList
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference
from saanphaen.workflows.organization.errors import (
    AbsenceRefused,
    AdministratorNeeded,
    OfficeRefused,
    OrderRefused,
    PeriodRefused,
    PositionTaken,
    StaffingRefused,
)
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.positions.appointments import get_appointment
from saanphaen.workflows.organization.positions.titles import acting_title, unit_name
from saanphaen.workflows.organization.roles import PROTECTED_ROLES, split_group
from saanphaen.workflows.organization.staffing.appointments import (
    AddMember,
    AppointPerson,
    IssueActingOrder,
    NameSuccessor,
)
from saanphaen.workflows.organization.staffing.conflicts import ChangedMeanwhile
from saanphaen.workflows.organization.staffing.people import CorrectPerson, RecordDeparture, UndoDeparture
from saanphaen.workflows.organization.staffing.preview import Cell, StaffingCommand, staff_label
from saanphaen.workflows.organization.staffing.term_commands import (
    AppointmentCommand,
    CloseOffice,
    CorrectTerm,
    EndTerm,
    TransferPerson,
    UndoAppointment,
    UndoEnd,
)

_ENDINGS: Final = RequestSection(_l("Terms and service that end or are shortened"))
_SENIOR: Final = RequestSection(_l("Heads, deputies and committee secretaries"))
_CHANGES: Final = RequestSection(_l("Other changes to existing records"))
_OFFICES: Final = RequestSection(_l("Offices added"), routine=True)
_APPOINTMENTS: Final = RequestSection(_l("Other appointments"), routine=True)
_NAMESAKES: Final = RequestSection(_l("New people who share a name"))
_NEW_PERSON: Final = staff_label("new_person")

C = TypeVar("C", bound=StaffingCommand[Any])

_LABELS: Final[Mapping[str, LazyString]] = {
    "office": _l("Office"),
    "open": _l("In operation"),
    "closed": _l("Closed down"),
    "owes_data": _l("Ask this office for data for the provincial plan"),
    "new_person": _l("New person in the register"),
    "name": _l("Name"),
    "email": _l("Email address, which receives sign-in links"),
    "service": _l("Period of service"),
    "account_ends": _l("The account and invitation links then stop working"),
    "absence": _l("Absence"),
    "substitute": _l("Substitute"),
    "starts_today": _l("Starts on the day of the change"),
    "no_end": _l("No last day"),
    "ends_now": _l("Ends immediately"),
    "ends_with_term": _l("Ends when the change of position takes effect"),
    "cancelled": _l("Cancelled from the first day"),
    "same_name": _l("Already in the register with the same name"),
    "check_identity": _l("A head supplied this address. Check that it is this person's own"),
    "same_email": _l("Others who use this email address"),
    "cannot_sign": _l("Helped to write this plan, and cannot sign it"),
}


def import_overview(command: ImportStaffList, rows: Sequence[ApprovalDifference]) -> RequestOverview:
    """Return the file name, the number of new people and every row in its section."""
    order = (_ENDINGS, _SENIOR, _CHANGES, _OFFICES, _APPOINTMENTS, _NAMESAKES)
    sections: dict[RequestSection, list[ApprovalDifference]] = {section: [] for section in order}
    for row in _merge_new_people(rows):
        sections[_section_of(row)].append(row)
    facts = [_("Imported file: %(name)s", name=command.file_name)] if command.file_name else []
    if people := sum(row.item[0] == _NEW_PERSON for row in rows):
        facts.append(_("New people: %(count)s", count=number(people)))
    return RequestOverview({section: section_rows for section, section_rows in sections.items() if section_rows}, facts)


def _merge_new_people(rows: Sequence[ApprovalDifference]) -> list[ApprovalDifference]:
    """Show a new person's email address in the rows of their terms. Rows link by name, so namesakes stay separate."""
    people = [row.after for row in rows if row.item[0] == _NEW_PERSON]
    counts = Counter(person[0] for person in people)
    appointed = {row.item[0] for row in rows}
    details = {name: (_NEW_PERSON, *email) for name, *email in people if counts[name] == 1 and name in appointed}
    return [
        row._replace(after=(*row.after, *details.get(row.item[0], ())))
        for row in rows
        if row.item[0] != _NEW_PERSON or row.after[0] not in details
    ]


def _section_of(row: ApprovalDifference) -> RequestSection:
    if row.before and _last_day(row.after) < _last_day(row.before):
        return _ENDINGS
    if any(value.kind == "position" and split_group(value.code)[0] in PROTECTED_ROLES for value in row.item):
        return _SENIOR
    if row.item[0] == staff_label("check_identity"):
        return _CHANGES
    if row.before or any(value.kind == "person_with_positions" for value in row.item):
        return _CHANGES
    return {staff_label("office"): _OFFICES, _NEW_PERSON: _NAMESAKES}.get(row.item[0], _APPOINTMENTS)


def _last_day(cell: Cell) -> dt.date:
    if any(staff_label(code) in cell for code in ("ends_now", "ends_with_term", "cancelled")):
        return dt.date.min
    return next((dt.date.fromisoformat(value.code) for value in cell if value.kind == "last_day"), dt.date.max)


def _day(code: str) -> str:
    return long_date(dt.date.fromisoformat(code))


def _acting(read: Reading, code: str) -> str:
    kind, _colon, position = code.partition(":")
    return acting_title(ActingKind(kind), title_of(read, position), language=language())


def _order(_read: Reading, code: str) -> str:
    dated, _colon, number = code.partition(":")
    return str(_("Order %(number)s of %(date)s", number=number, date=_day(dated)))


def _succeeds(read: Reading, appointment_id: str) -> str:
    predecessor = get_appointment(read.session, int(appointment_id)).person_id
    return str(_("Takes over the open work of %(name)s", name=name_of(read, predecessor)))


def _invited(_read: Reading, sector: str) -> str:
    invited = _("Invite to consultations as")
    return f"{invited}: {labels.label(labels.SECTORS, sector)}"


register_value_kind("succeeds", _succeeds)
register_value_kind("invited_sector", _invited)
register_value_kind("staff_label", lambda _read, code: _LABELS[code])
register_value_kind("office_kind", lambda _read, code: labels.label(labels.UNIT_KINDS, code))
register_value_kind("first_day", lambda _read, code: _("First day: %(date)s", date=_day(code)))
register_value_kind("last_day", lambda _read, code: _("Last day: %(date)s", date=_day(code)))
register_value_kind(
    "left_position", lambda read, code: _("Position being left: %(position)s", position=title_of(read, code))
)
register_value_kind(
    "ending_order", lambda read, code: _("This order ends with it: %(order)s", order=name_of(read, code))
)
register_value_kind("acting", _acting)
register_value_kind("order", _order)


def _appointment_title(read: Reading, command: AppointPerson | AddMember | NameSuccessor | TransferPerson) -> str:
    if isinstance(command, AddMember | NameSuccessor):
        name = name_of(read, command.candidate.person) or command.candidate.name
    else:
        name = name_of(
            read, command.person if isinstance(command, AppointPerson) else command.row(read.session).person_id
        )
    return str(_("Appoint %(name)s: %(position)s", name=name, position=title_of(read, command.position)))


def _order_title(read: Reading, command: IssueActingOrder) -> str:
    position = acting_title(command.acting, title_of(read, command.position), language=language())
    return str(_("Record an order for %(name)s: %(position)s", name=name_of(read, command.person), position=position))


def _absence_title(read: Reading, command: RecordAbsence) -> str:
    names = {"substitute": name_of(read, command.substitute), "name": name_of(read, command.person)}
    return str(_("Let %(substitute)s cover the absence of %(name)s", **names))


def _term_title(action: LazyString) -> Callable[[Reading, EndTerm | AppointmentCommand[Any]], str]:
    def title(read: Reading, command: EndTerm | AppointmentCommand[Any]) -> str:
        row = command.row(read.session)
        return f"{action}: {name_of(read, row.person_id)} · {title_of(read, row.position)}"

    return title


def _departure_title(read: Reading, command: RecordDeparture | UndoDeparture) -> str:
    action = _("Leaves the service") if isinstance(command, RecordDeparture) else _("Withdraw the departure")
    return f"{action}: {with_positions(read, command.person)}"


def _correction_title(read: Reading, command: CorrectPerson) -> str:
    title = str(_("Correct the name or email address of %(name)s", name=with_positions(read, command.person)))
    return (
        title
        if command.name in {name_of(read, command.person), command.shown.get("name")}
        else f"{title} → {command.name}"
    )


def _closing_title(read: Reading, command: CloseOffice) -> str:
    action = _("Close the office")
    return f"{action}: {unit_name(read.session.get_one(Unit, command.unit), language=language())}"


def _import_title(_read: Reading, command: ImportStaffList) -> str:
    return str(_("Import the staff list of %(province)s", province=area_name(command.province)))


def _refusal(error: DomainError) -> str:
    """Return the message for an approver, who has filled in no form."""
    from saanphaen.workflows.organization.staff_import.applying import ListChanged, StaffPairsOpen

    if isinstance(error, ChangedMeanwhile) and "closed_at" not in error.changed_values:
        return changed_since_request(error)
    if isinstance(error, ChangedMeanwhile | ListChanged | StaffPairsOpen | PeriodRefused | AbsenceRefused):
        return str(_("Someone has changed this item since the request was made."))
    has_message = AdministratorNeeded | OfficeRefused | OrderRefused | PositionTaken | StaffingRefused
    return staffing_field_error(error)[1] if isinstance(error, has_message) else ""


def _present(command: type[C], title: Callable[[Reading, C], str], done: Callable[[C, Any], None]) -> None:
    register_change_command(command, title=title, done=done, refusal=_refusal)


_present(AppointPerson, _appointment_title, confirmations.appointed)
_present(AddMember, _appointment_title, confirmations.appointed)
_present(NameSuccessor, _appointment_title, confirmations.appointed)
_present(TransferPerson, _appointment_title, confirmations.appointed)
_present(IssueActingOrder, _order_title, confirmations.order_issued)
_present(RecordAbsence, _absence_title, confirmations.absence_recorded)
_present(EndTerm, _term_title(_l("Ends immediately")), confirmations.term_ended)
_present(CorrectTerm, _term_title(_l("Term dates changed")), confirmations.term_corrected)
_present(UndoEnd, _term_title(_l("Withdraw the end of term")), confirmations.end_undone)
_present(UndoAppointment, _term_title(_l("Withdraw the appointment")), confirmations.appointment_undone)
_present(CorrectPerson, _correction_title, confirmations.person_corrected)
_present(RecordDeparture, _departure_title, confirmations.departure_recorded)
_present(UndoDeparture, _departure_title, confirmations.departure_undone)
_present(CloseOffice, _closing_title, confirmations.office_closed)
register_change_command(
    ImportStaffList,
    title=_import_title,
    overview=import_overview,
    done=confirmations.accounts_updated,
    refusal=_refusal,
)
