"""Corrects the details of a project that need no approved change."""

from __future__ import annotations

from dataclasses import asdict, dataclass, replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import checked_text, log_year_event, writable_year
from saanphaen.workflows.budget.ledger.errors import InvalidEntry
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.permissions import budget_access_of, readable_project
from saanphaen.workflows.budget.ledger.states import LedgerAction
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.places.districts import districts_of
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.core.search.indexing import queue_record
from saanphaen.workflows.data.measures import possible_owners


@dataclass(frozen=True, slots=True)
class ProjectDetails:
    """The correctable fields of a `YearProject`."""

    owner: str
    issue_name: str
    district: str
    codes: dict[str, str]
    typed_owner: str = ""  # An empty name keeps the stored one.


def possible_districts(unit: str) -> dict[str, str]:
    """Return the names of a unit's districts by code."""
    offices = (office for province in provinces_overlapping(unit) for office in districts_of(province))
    return {code: thai_area_name(code) for code in (office.code.rpartition("-")[2] for office in offices)}


def issue_uids_by_name(session: Session, year_id: int) -> dict[str, str]:
    """Return the uids of the issues that a year's projects serve, by name."""
    query = select(YearProject.issue_name, YearProject.issue_uid).where(YearProject.year_id == year_id).distinct()
    return {name: uid for name, uid in sorted(session.execute(query)) if name}


def correct_project(uow: UnitOfWork, year_id: int, project_id: int, details: ProjectDetails) -> bool:
    """Save corrected details. Later submissions of the action plan do not overwrite them.

    Return whether anything changed.
    """
    session = uow.session
    year = writable_year(uow, year_id)
    project = readable_project(session, year, project_id, budget_access_of(uow))
    session.refresh(project)
    for text in (details.issue_name, details.typed_owner, *details.codes.values()):
        checked_text(text, "details")
    details = replace(details, typed_owner=details.typed_owner or project.typed_owner)
    changes = {name: value for name, value in asdict(details).items() if value != getattr(project, name)}
    if not changes:
        return False
    owners = {office.code: office.name_th for office in possible_owners(session, year.unit)}
    for name, allowed_codes in (("owner", owners), ("district", possible_districts(year.unit))):
        if changes.get(name) and changes[name] not in allowed_codes:
            raise InvalidEntry(field=name)
    if "issue_name" in changes:
        changes["issue_uid"] = issue_uids_by_name(session, year_id).get(details.issue_name, "")
    before = _details_for_log(project)
    for name, value in changes.items():
        setattr(project, name, value)
    owner_fields = {"owner", "owner_name"} if changes.keys() & {"owner", "typed_owner"} else set()
    project.corrected = sorted({*project.corrected, *changes, *owner_fields} - {"typed_owner"})
    project.revision += 1
    queue_record(session, "budget", project.id)
    session.flush()
    pairs = (
        f"{old or '–'} → {new or '–'}" for old, new in zip(before, _details_for_log(project), strict=True) if old != new
    )
    log_year_event(uow, year_id, LedgerAction.PROJECT_CORRECTED, f"{project.name}: {'; '.join(pairs)}")
    return True


def _details_for_log(project: YearProject) -> tuple[str, ...]:
    codes = ", ".join(f"{scheme} {code}" for scheme, code in sorted(project.codes.items()))
    owner = " / ".join(dict.fromkeys(filter(None, (project.owner_name, project.typed_owner))))
    return owner, project.issue_name, thai_area_name(project.district), codes
