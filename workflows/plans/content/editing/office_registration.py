"""Adds the offices that a plan's projects name to the register, while their names are matched."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.office_listener import announce_offices
from saanphaen.workflows.organization.structure.office_names import province_named, read_office
from saanphaen.workflows.organization.structure.similar_offices import similar_offices
from saanphaen.workflows.plans.content.editing.name_resolution import (
    find_certain_matches,
    match_candidates,
    resolve_names,
)
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.unmatched_names import OFFICE_FIELD, list_unmatched_names
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

REGISTER: Final = "register"
"""The choice that adds a typed office to the register."""
OFFICE_REGISTRAR: Final = Hook[Callable[["UnitOfWork", str, str, Sequence[str]], Mapping[str, str]]]("office registrar")
"""Registers offices, given the plan's unit, a province and their names.

The hook checks the permission, and returns the offices' codes by name.
"""
_SEVERAL_OFFICES: Final = re.compile(r"[/,;\n]|(?:\s|และ|ร่วมกับ)(?:สำนักงาน|สนง\.|องค์การบริหาร|เทศบาล|อบต\.)")
_MAX_NAME_LENGTH: Final = 200


@dataclass(frozen=True, slots=True)
class MissingOffice:
    """An office that projects name and the register lacks."""

    name: str
    province: str
    similar_office: str | None  # the code of a registered office that it may be
    is_clear: bool  # its kind is known and it resembles no other office, so it needs no decision of its own


def missing_offices(session: Session, content: Content) -> dict[str, MissingOffice]:
    """Return the offices that can be registered, by the key of their typed name."""
    names = [typed for typed in list_unmatched_names(content) if typed.field == OFFICE_FIELD]
    if not names:
        return {}
    provinces = provinces_overlapping(content.frame.unit)
    registered = match_candidates(session, content, OFFICE_FIELD)
    known = find_certain_matches(session, content, names)
    missing: dict[str, MissingOffice] = {}
    for typed in names:
        province = content.frame.unit if content.frame.unit in provinces else province_named([typed.text]) or ""
        if typed.key in known or province not in provinces or len(typed.text) > _MAX_NAME_LENGTH:
            continue
        office = read_office(typed.text, province)
        if (
            office.other_province
            or office.kind in {UnitKind.PROVINCE, UnitKind.CLUSTER}
            or _SEVERAL_OFFICES.search(office.name)
        ):
            continue
        similar = next(iter(similar_offices(office.name, registered, province)), None)
        earlier = {key: other.name for key, other in missing.items()}
        is_clear = bool(office.kind) and not similar and not similar_offices(office.name, earlier, province)
        missing[typed.key] = MissingOffice(office.name, province, similar, is_clear)
    return missing


def register_and_match(uow: UnitOfWork, plan_key: str, chosen: Mapping[str, str]) -> tuple[int, int]:
    """Register the offices for which `REGISTER` was chosen, then match all names as `resolve_names` does."""
    if REGISTER not in chosen.values():
        return resolve_names(uow, plan_key, chosen)
    document = get_writable_plan(uow, plan_key)
    missing = missing_offices(uow.session, get_working_content(uow.session, document))
    to_register = {key: office for key, office in missing.items() if chosen.get(key) == REGISTER}
    provinces = sorted({office.province for office in to_register.values()})
    choices = dict(chosen)
    for province in provinces:
        names = {key: office.name for key, office in to_register.items() if office.province == province}
        codes = OFFICE_REGISTRAR.get()(uow, document.unit, province, list(names.values()))
        choices |= {key: codes[name] for key, name in names.items() if name in codes}
    counts = resolve_names(uow, plan_key, choices)
    for province in provinces:
        announce_offices(uow, province)
    return counts
