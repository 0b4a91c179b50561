"""The forms for an organisation in the register and for the quotas."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.record_forms import Choice, EditForm, Form, Text, WholeNumber
from saanphaen.web.core.text.labels import SECTORS
from saanphaen.web.participation.stakeholders.labels import FIELDS, GROUPS, KINDS, MERGED_RECORDS, options
from saanphaen.workflows.budget.ledger.owners import count_owned_projects
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.structure.similar_offices import similar_offices
from saanphaen.workflows.participation.office_merging import can_merge, merge_counts, possible_duplicates
from saanphaen.workflows.participation.stakeholders.commands import lock_entry, may_rename
from saanphaen.workflows.participation.stakeholders.errors import StakeholderExists
from saanphaen.workflows.participation.stakeholders.queries import Stakeholder, list_stakeholders
from saanphaen.workflows.participation.stakeholders.quotas import MAX_QUOTA, lock_quotas
from saanphaen.workflows.participation.stakeholders.register import MAX_LENGTH


class OrganisationFields(Form):
    """The fields of an organisation in the register."""

    name = Text(FIELDS["name"], limit=MAX_LENGTH)
    sector = Choice(FIELDS["sector"], SECTORS)
    kind = Choice(FIELDS["kind"], KINDS, required=False, empty="", hint=_l("Whom the organisation says it speaks for."))
    district = Choice(FIELDS["district"], required=False, empty="")
    contact = Text(
        FIELDS["contact"],
        limit=MAX_LENGTH,
        required=False,
        hint=_l("Only planners and committee secretaries see contact details."),
    )
    phone = Text(FIELDS["phone"], limit=MAX_LENGTH, required=False, attributes={"inputmode": "tel"})
    email = Text(FIELDS["email"], limit=MAX_LENGTH, required=False, attributes={"inputmode": "email"})

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, StakeholderExists):
            message = _(
                "This organisation is already registered as “%(name)s”. For a namesake, add its district to the name.",
                name=error.facts["name"],
            )
            self.add_error("name", message)
        else:
            super().show_refusal(error)


class NewOrganisationForm(OrganisationFields):
    """Adds an organisation in one of these provinces."""

    def __init__(self, provinces: Sequence[str]) -> None:
        super().__init__()
        self.change("district", choices=options(provinces)["district"])


class EditOrganisationForm(OrganisationFields, EditForm[Stakeholder]):
    """Changes an entry of a unit's register."""

    def __init__(self, read: Reading, unit: str, entry: Stakeholder) -> None:
        super().__init__(entry)
        self.unit = unit
        self.change("district", choices=options([entry.province])["district"])
        if not may_rename(read.session, entry):
            hint = _("The head of the provincial office can rename this office.")
            self.change("name", hint=hint, attributes={"readonly": ""})

    @override
    def lock(self, uow: UnitOfWork) -> Stakeholder:
        register, office = lock_entry(uow, self.unit, self.record.code)
        return register.entry(office)


class MergeForm(Form):
    """The form that selects a duplicate and its target. It preselects the office from which it was opened."""

    duplicate = Choice[str](
        _l("Duplicate entry"),
        hint=_l(
            "An office that has staff or is asked for data appears here "
            "once the head of the provincial office has closed it."
        ),
    )
    kept = Choice[str](_l("Entry that stays"))

    def __init__(self, read: Reading, unit: str, office: str) -> None:
        duplicates = possible_duplicates(read.session, unit, read.now)
        entries = {
            entry.code: entry for entry in list_stakeholders(read.session, unit, read.now) if entry.is_editable_by(unit)
        }
        names = {code: entry.name for code, entry in entries.items()}
        initial = {}
        if entry := entries.get(office):
            office_field, other_field = ("duplicate", "kept") if office in duplicates else ("kept", "duplicate")
            similar = similar_offices(entry.name, names if office in duplicates else duplicates, entry.province)
            initial = {office_field: office, other_field: next(iter(similar), "")}
        super().__init__(initial)
        self.change("duplicate", choices=duplicates)
        self.change("kept", choices=names)

    @override
    def questions(self, read: Reading, /) -> list[str]:
        """Preview the merge, unless the command is going to refuse it."""
        duplicate = read.session.get_one(Unit, self.duplicate)
        target = read.session.get_one(Unit, self.kept)
        if not can_merge(read.session, duplicate, target):
            return []
        counts = merge_counts(read.session, duplicate, target)
        counts["budget_project"] = count_owned_projects(read.session, duplicate.code)
        moved = [f"{label}: {counts[kind]:,}" for kind, label in MERGED_RECORDS.items() if counts.get(kind)]
        summary = _(
            "“%(duplicate)s” will be closed, and “%(kept)s” will replace it. You cannot undo this.",
            duplicate=duplicate.name_th,
            kept=target.name_th,
        )
        return [summary, *(moved or [_("No projects or other records will move.")])]


class QuotasForm(EditForm[Mapping[str, int]]):
    """The minimum number of invitees from each group. An empty field means no minimum."""

    def __init__(self, unit: str, quotas: Mapping[str, int]) -> None:
        super().__init__(quotas)
        self.unit = unit
        for key in quotas:
            self.add(key, WholeNumber(GROUPS[key], required=False, one_of=True, within=range(MAX_QUOTA + 1)))

    @override
    def values_of(self, quotas: Mapping[str, int], /) -> Mapping[str, object]:
        return quotas

    @override
    def lock(self, uow: UnitOfWork) -> Mapping[str, int]:
        return lock_quotas(uow, self.unit)

    def quotas(self) -> dict[str, int]:
        """Return the quotas for the command."""
        return {key: minimum or 0 for key, minimum in self.values.items()}


class RemovalForm(Form):
    """The reason for removing an organisation from the register."""

    reason = Text(_l("Reason"), limit=MAX_REASON_LENGTH)
