"""Starts and withdraws cases, which are instances of custom processes. A case has a unit and a subject."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.core.places.geography import NATION, clusters, province_of, provinces, regions
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.assignees import (
    OFFICE_VARIABLE,
    PLANNING_PROCESSES,
    UNIT_VARIABLE,
    first_positions,
    is_standalone,
    roles_at_variables,
    unit_kinds_of,
)
from saanphaen.workflows.organization.authority import may_start
from saanphaen.workflows.organization.errors import CaseNotRunning, SubjectRefused, UnitNotSuitable
from saanphaen.workflows.organization.instance_trees import cancel_tree, lock_active_tree
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.requests.readers import find_request, may_cancel_request
from saanphaen.workflows.organization.roles import UnitKind, group, role_of, split_group

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.engine import Actor, Instance, Process, UnitOfWork

MAX_SUBJECT_LENGTH: Final = 120
MAX_OFFICES: Final = 2_000  # of one kind in one province
_MAX_UNIT_NAME_LENGTH: Final = 120  # The subject and the unit's name form the business key.
_KEY_SEPARATOR: Final = " · "


@dataclass(frozen=True, slots=True)
class NewCase:
    """A case to start: its process, its subject, its area, and optionally an office in that area."""

    process_id: str
    subject: str
    unit: str
    office: str = ""


def areas_for(process: Process, groups: Collection[str]) -> list[str]:
    """Return the areas for which somebody in these positions may start a process."""
    if not is_standalone(process):
        return []
    areas_by_kind: dict[UnitKind, Collection[str]] = {
        UnitKind.PROVINCE: provinces(),
        UnitKind.CLUSTER: clusters(),
        UnitKind.REGION: regions(),
    }
    kind = unit_kinds_of(process)[UNIT_VARIABLE]
    own_units = {split_group(position)[1] for position in groups}

    def may_start_in(area: str) -> bool:
        offices = [unit for unit in own_units if province_of(unit) == area]
        return any(
            may_start(groups, process, {UNIT_VARIABLE: area, OFFICE_VARIABLE: office}) for office in (None, *offices)
        )

    areas: Collection[str] = areas_by_kind[kind] if kind else (NATION,)
    return [area for area in areas if may_start_in(area)]


def starters_area(process: Process, groups: Collection[str]) -> str:
    """Return the area of a case whose positions are all fixed: the one where its starter does the first task."""
    units = (split_group(position)[1] for position in first_positions(process, {}).intersection(groups))
    areas = {province_of(unit) or (unit if unit in clusters() or unit in regions() else NATION) for unit in units}
    return areas.pop() if len(areas) == 1 and not any(roles_at_variables(process)) else NATION


def offices_for(session: Session, process: Process, groups: Collection[str], area: str) -> list[Unit] | None:
    """Return the offices of an area for which these positions may start a process.

    Return None if the process is not about an office.
    """
    kind = unit_kinds_of(process)[OFFICE_VARIABLE]
    if kind is None:
        return None
    query = select(Unit).where(Unit.parent == area, Unit.kind == kind, Unit.closed_at.is_(None))
    offices = session.scalars(query.order_by(Unit.name_order).limit(MAX_OFFICES))
    return [
        office for office in offices if may_start(groups, process, {UNIT_VARIABLE: area, OFFICE_VARIABLE: office.code})
    ]


def why_not_start(session: Session, process: Process, variables: Mapping[str, object]) -> UnitNotSuitable | None:
    """Refuse a `unit` or an `office` at which the roles of an office's own process do not exist.

    Their tasks would go to positions that nobody can hold. A variable that no role reads may have any value, and one
    that is missing may be set by a later step. It does not check permission.
    """
    if process.id in SHIPPED:
        return None
    roles = [(variable, role_of(role).level) for _element, role, variable in roles_at_variables(process)]
    for name in (UNIT_VARIABLE, OFFICE_VARIABLE):
        kinds = {kind for variable, kind in roles if variable == name}
        code = variables.get(name)
        if kinds and code is not None and _kind_of_open_unit(session, code) not in kinds:
            listed = " or ".join(sorted(kinds))
            message = f"Expected another `{name}`, but got {code!r}: the roles of {process.id} are at a {listed}."
            return UnitNotSuitable(message, field=name)
    return None


def start_case(
    uow: UnitOfWork,
    new_case: NewCase,
    *,
    idempotency_key: str | None = None,
    values: Mapping[str, object] | None = None,
) -> Instance:
    """Start a case with the variables that its roles need, in addition to `values`.

    A repeated call with the same idempotency key does not start a second case.

    Raises:
        NotAuthorized: The actor may not start the process.
        SubjectRefused: The subject is empty or too long.
        UnitNotSuitable: The unit or the office does not exist, or does not suit the process.
    """
    subject = " ".join(new_case.subject.split())
    if not 0 < len(subject) <= MAX_SUBJECT_LENGTH:
        raise SubjectRefused(f"Expected 1 to {MAX_SUBJECT_LENGTH} characters, but got {len(subject)}.", field="subject")
    unit = new_case.unit
    if unit == NATION:
        process = uow.deployments.process(uow.deployments.latest(new_case.process_id).id)
        unit = starters_area(process, Directory().groups_of(uow.session, uow.actor, uow.now))
    area = uow.session.get(Unit, unit)
    if area is None:
        raise UnitNotSuitable(f"Expected the code of a unit, but got {unit!r}.", field=UNIT_VARIABLE)
    owner = uow.session.get(Unit, new_case.office) if new_case.office else area
    if owner is None or area.code not in {owner.code, owner.parent}:
        raise UnitNotSuitable(f"Expected an office of {unit}, but got {new_case.office!r}.", field=OFFICE_VARIABLE)
    # Diagrams read the subject of the case from the variable "matter".
    variables: dict[str, object] = {
        **(values or {}),
        "matter": subject,
        UNIT_VARIABLE: area.code,
        "unit_name": area.name_th,
    }
    if new_case.office:
        variables[OFFICE_VARIABLE] = new_case.office
    if area.kind in (UnitKind.PROVINCE, UnitKind.CLUSTER):
        head, secretariat = (
            ("governor", "province_strategy") if area.kind == UnitKind.PROVINCE else ("cluster_head", "cluster_office")
        )
        variables |= {
            "level": area.kind,
            "convener": group(head, area.code),
            "secretariat": group(secretariat, area.code),
        }
    business_key = case_business_key(subject, owner.name_th)
    return uow.instances.start(new_case.process_id, variables, business_key, idempotency_key=idempotency_key)


def may_cancel_case(read: UnitOfWork, instance_id: str, actor: Actor) -> bool:
    """Return whether an instance is a request that a person may cancel in their capacity."""
    request = find_request(read.session, instance_id)
    if request is None or request.id != instance_id:
        return False
    groups = Directory().groups_of(read.session, actor, read.now)
    return may_cancel_request(read.session, request, actor.id, groups, read.now)


def withdraw_case(uow: UnitOfWork, instance_id: str, reason: str) -> None:
    """Cancel a request for its requester, its position or an administrator. Its completed steps stay on record.

    Raises:
        NotAuthorized: The instance is not a request that the actor may cancel.
        CaseNotRunning: The case is paused or has ended.
    """
    if not may_cancel_case(uow, instance_id, uow.actor):
        raise NotAuthorized("Expected the person or position to whom this request belongs, but the actor is neither.")
    tree = lock_active_tree(uow, instance_id)
    if not tree:
        raise CaseNotRunning
    cancel_tree(uow, tree, reason)


def case_business_key(subject: str, unit_name: str) -> str:
    """Return the business key under which lists show a subject with the name of its unit."""
    short_name = unit_name if len(unit_name) <= _MAX_UNIT_NAME_LENGTH else f"{unit_name[:_MAX_UNIT_NAME_LENGTH]}…"
    return f"{subject}{_KEY_SEPARATOR}{short_name}"


def is_custom_case(process_id: str, business_key: str | None) -> bool:
    """Return whether an instance is a case that was started with a subject, or is part of such a case."""
    return process_id not in PLANNING_PROCESSES and parse_case_key(business_key or "") is not None


def is_multi_instance_step(process: Process, step: str) -> bool:
    """Return whether a step runs once per item of a list, so that a later answer does not replace an earlier one."""
    element = process.elements.get(step)
    return element is not None and (
        element.multi_instance is not None or is_multi_instance_step(process, element.scope)
    )


def parse_case_key(business_key: str) -> tuple[str, str] | None:
    """Return the subject and the unit's name from a case's business key, or None for any other key."""
    subject, separator, unit = business_key.rpartition(_KEY_SEPARATOR)
    return (subject, unit) if separator else None


def subject_and_unit(business_key: str | None, process_name: str) -> tuple[str, str]:
    """Return what a request is called. One that was started without a subject has the name of its process."""
    return parse_case_key(business_key or "") or (business_key or process_name, "")


def _kind_of_open_unit(session: Session, code: object) -> str | None:
    if not isinstance(code, str) or not code.isprintable():
        return None
    if code in provinces():  # The usual case needs no query.
        return UnitKind.PROVINCE
    unit = session.get(Unit, code)
    return unit.kind if unit and unit.closed_at is None else None
