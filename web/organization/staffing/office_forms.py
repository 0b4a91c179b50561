"""The forms that add, correct, close and reopen an office."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask import abort
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, current_or_new_reading
from saanphaen.web.core.record_forms import (
    Checkbox,
    Choice,
    Form,
    Text,
)
from saanphaen.web.core.record_forms.versions import Merge
from saanphaen.web.core.text import labels
from saanphaen.web.organization.staffing.edit_conflicts import RegisterEditForm
from saanphaen.web.organization.staffing.forms import reason_field
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.errors import OfficeExists
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.corrections import last_corrected_by
from saanphaen.workflows.organization.roles import IN_PROVINCES, UnitKind
from saanphaen.workflows.organization.staffing.conflicts import ChangedMeanwhile, comparable_text
from saanphaen.workflows.organization.staffing.rules import POLICY
from saanphaen.workflows.organization.staffing.term_commands import CloseOffice
from saanphaen.workflows.organization.structure.office_listener import announce_offices
from saanphaen.workflows.organization.structure.offices import add_office, correct_office, reopen_office

NOT_INVITED: Final = "none"


class OfficeFields(Form):
    """The kind and the names of an office."""

    # Inputs are named `v:<field>`, like those of task forms.
    name_prefix = "v:"

    kind = Choice(
        _l("Office type"), {kind.value: labels.UNIT_KINDS[kind] for kind in IN_PROVINCES}, radio=True, stored=False
    )
    name_th = Text(_l("Name"), limit=200, hint=_l("In full, for example: สำนักงานสาธารณสุขจังหวัดลำปาง"))
    name_en = Text(_l("Name in English"), limit=200, required=False)

    @override
    def show_refusal(self, error: DomainError) -> None:
        self.add_error("name_th", _error_message(error))


class NewOfficeForm(OfficeFields):
    """Adds an office to a province."""

    def add_to(self, uow: UnitOfWork, province: str) -> str:
        """Add the office, and return its code."""
        require_head(uow, province)
        office = add_office(uow.session, province, kind=UnitKind(self.kind), name_th=self.name_th, name_en=self.name_en)
        announce_offices(uow, province)
        return office.code


class _OfficeEditForm(RegisterEditForm[Unit]):
    @override
    def lock_record(self, uow: UnitOfWork) -> Unit:
        return uow.session.get_one(Unit, self.record.code, with_for_update=True, populate_existing=True)

    @override
    def changed_by(self, read: Reading, key: str, /) -> str | None:
        return last_corrected_by(read.session, self.record, key)


class EditOfficeForm(OfficeFields, _OfficeEditForm):
    """Corrects an office."""

    owes_data = Checkbox(_l("Ask this office for data for the provincial plan"))
    sector = Choice(_l("Invite to consultations as"), {NOT_INVITED: _l("not invited"), **labels.SECTORS})
    reason = reason_field(required=False)

    def __init__(self, office: Unit) -> None:
        super().__init__(office)
        self.omit("kind")

    def correct(self, uow: UnitOfWork) -> bool:
        """Save the corrections to the office. Return whether anything changed."""
        require_head(uow, self.record.code)
        is_changed = correct_office(
            uow.session,
            self.record.code,
            name_th=self.name_th,
            name_en=self.name_en,
            sector="" if self.sector == NOT_INVITED else self.sector,
            owes_data=self.owes_data,
            reason=self.reason,
            actor=uow.actor,
            now=uow.now,
        )
        announce_offices(uow, self.record.code)
        return is_changed

    @override
    def values_of(self, office: Unit, /) -> Mapping[str, object]:
        english = office.name_en if office.name_en != office.name_th else ""
        return {"name_en": english, "sector": office.sector or NOT_INVITED}


class ClosingForm(_OfficeEditForm):
    """Closes an open office, or reopens a closed one. The form's state records which action the page offered."""

    reason = reason_field()

    def __init__(self, office: Unit) -> None:
        super().__init__(office, instance="close")

    def closing(self) -> CloseOffice:
        """Return the command that closes the office."""
        return CloseOffice(self.record.code, self.reason)

    def reopen(self, uow: UnitOfWork) -> None:
        """Open the office again."""
        require_head(uow, self.record.code)
        reopen_office(uow.session, self.record.code, reason=self.reason, actor=uow.actor, now=uow.now)

    @override
    def state_of(self, office: Unit, /) -> object:
        return comparable_text(office.closed_at)

    @override
    def show_refusal(self, error: DomainError) -> None:
        self.add_error(
            "reason", self._describe_conflict() if isinstance(error, ChangedMeanwhile) else _error_message(error)
        )

    @override
    def _show_conflicts(self, merge: Merge) -> None:
        super()._show_conflicts(merge)
        self.problems.clear()
        self.add_error("reason", self._describe_conflict())

    def _describe_conflict(self) -> str:
        with current_or_new_reading() as read:
            is_closed = read.session.get_one(Unit, self.record.code).closed_at is not None
        author = self.author_of("closed_at")
        if is_closed:
            return str(_("%(who)s has closed the office in the meantime.", who=author))
        return str(_("%(who)s has opened the office again.", who=author))


def require_head(read: Reading, unit: str) -> None:
    """Abort with 403 unless the signed-in user heads the unit."""
    if not POLICY.heads_unit(read.session, unit, current_user.actor, read.now):
        abort(403)


def _error_message(error: DomainError) -> str:
    if isinstance(error, OfficeExists):
        return str(_("The province has an office of this name already."))
    return str(_("This cannot be done: the office was changed in the meantime. Open its page again."))
