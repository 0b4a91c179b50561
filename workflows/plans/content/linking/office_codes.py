"""Decides which office a stored name and code mean after the register has changed."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.core.places.geography import province_of, provinces
from saanphaen.workflows.organization.models import RegisterCorrection, Unit
from saanphaen.workflows.organization.structure.office_names import unique_office_key
from saanphaen.workflows.organization.structure.undone_imports import is_undone_office
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher


class OfficeChanges(NamedTuple):
    """The new codes and the new names, by stored name and code. An empty code means no office."""

    codes: dict[tuple[str, str], str]
    names: dict[tuple[str, str], str]


def find_office_changes(session: Session, unit: str, links: Collection[tuple[str, str]]) -> OfficeChanges:
    """Return what has changed for pairs of an office's name and code.

    A renamed office keeps its links, unless the rename was undone or another office has the former name now.
    """
    undone, histories, merged = _corrections(session, {code for _name, code in links if code})
    changed = OfficeChanges({(name, code): merged[code] for name, code in links if code in merged}, {})
    doubtful = [(name, code) for name, code in links if name and (not code or code in undone or code in histories)]
    if not doubtful:
        return changed
    register = OfficeAndAreaMatcher.of(session, unit)
    for name, code in doubtful:
        current = register.current_office(name) or ""
        history = histories.get(code, [])
        if not (history or current) and (renamed := register.office(name)):
            changed.codes[name, code] = renamed
            changed.names[name, code] = session.get_one(Unit, renamed).name_th
        elif current != code and (not history or _has_lost_name(code, history, name, is_taken=bool(current))):
            changed.codes[name, code] = current
        elif history and name != history[-1] and (current != code or name in history):
            changed.names[name, code] = history[-1]
    return changed


def _corrections(session: Session, codes: Collection[str]) -> tuple[set[str], dict[str, list[str]], dict[str, str]]:
    """Return the offices of undone imports, each renamed office's names in order, and where duplicates were merged."""
    if not codes:
        return set(), {}, {}
    rename = aliased(RegisterCorrection)
    rows = session.execute(
        select(Unit.code, Unit.name_th, rename.before, is_undone_office(), Unit.merged_into)
        .outerjoin(rename, (rename.unit == Unit.code) & (rename.what == "name_th"))
        .where(Unit.code.in_(codes))
        .order_by(rename.id)
    )
    undone = set()
    merged = {}
    histories: defaultdict[str, list[str]] = defaultdict(list)
    for code, name, former_name, is_undone, merged_into in rows:
        if merged_into:
            merged[code] = merged_into
        elif is_undone:
            undone.add(code)
        elif former_name:
            histories[code] = [*histories[code][:-1], former_name, name]
    return undone, histories, merged


def _has_lost_name(code: str, history: Sequence[str], name: str, *, is_taken: bool) -> bool:
    """Return whether `name` is a former name that no longer refers to the office.

    `history` lists the office's names, the current one last. `is_taken` means that another office has `name` now.
    """
    if (province := province_of(code)) is None:
        return False
    keys = [unique_office_key(former, province=provinces()[province].name_th) for former in history]
    # If the office returned to an earlier name, the names in between were undone.
    lost = keys if is_taken else keys[keys.index(keys[-1]) :]
    former_names = {key: code for key in lost if key != keys[-1]}
    return OfficeAndAreaMatcher(province, {province: former_names}).office(name) == code
