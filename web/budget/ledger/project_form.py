"""The form that corrects a project's owner, district, issue and external codes."""

from __future__ import annotations

from collections.abc import Mapping

from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.record_forms import Choice, EditForm, Text
from saanphaen.web.core.text.plan_content import SCHEMES
from saanphaen.workflows.budget.ledger.command_support import writable_year
from saanphaen.workflows.budget.ledger.corrections import ProjectDetails, issue_uids_by_name, possible_districts
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.data.measures import possible_owners


class ProjectForm(EditForm[YearProject]):
    """The details of a project that the planning office may correct."""

    # The inputs are named as in task forms.
    name_prefix = "v:"

    owner = Choice[str](_l("Responsible office"), required=False, empty="")
    typed_owner = Text(_l("Name of the office, if it is not in the list"), limit=2000, required=False)
    district = Choice[str](_l("District"), required=False, empty="")
    issue = Choice[str](_l("Development issue"), required=False, empty="")
    new_issue = Text(_l("Development issue, if it is not listed"), limit=300, required=False, stored=False)

    def __init__(self, read: Reading, year: BudgetYear, project: YearProject) -> None:
        super().__init__(project)
        owners = {office.code: office.name_th for office in possible_owners(read.session, year.unit)}
        options = {
            "owner": {project.owner: project.owner_name} | owners,
            "district": {project.district: thai_area_name(project.district)} | possible_districts(year.unit),
            "issue": {name: name for name in issue_uids_by_name(read.session, year.id)},
        }
        for key, names in options.items():
            if choices := {code: name or code for code, name in names.items() if code}:
                self.change(key, choices=choices)
            else:
                self.omit(key)
        # One field for the project's code in each external system.
        for scheme, name in SCHEMES.items():
            self.add(scheme, Text(name, limit=300, required=False))

    @override
    def values_of(self, project: YearProject, /) -> Mapping[str, object]:
        return {
            "typed_owner": "" if project.registered_owner else project.typed_owner,
            "issue": project.issue_name,
            **{scheme: project.codes.get(scheme, "") for scheme in SCHEMES},
        }

    @override
    def state_of(self, project: YearProject, /) -> object:
        return project.issue_name  # A typed issue replaces this value even if the choice is unchanged.

    @override
    def lock(self, uow: UnitOfWork) -> YearProject:
        writable_year(uow, self.record.year_id)
        return super().lock(uow)

    def details(self) -> ProjectDetails:
        """Return the details for the command."""
        codes = self.record.codes | {scheme: self.values[scheme] for scheme in SCHEMES}
        return ProjectDetails(
            owner=self.owner,
            typed_owner=self.typed_owner,
            issue_name=self.new_issue or self.issue,
            district=self.district,
            codes={scheme: code for scheme, code in codes.items() if code},
        )
