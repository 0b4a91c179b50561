"""The sector of a pasted name that says by itself what it is: ทต.คลองขุด is a local government."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _

from web.task_forms.headings import field_headed
from web.task_forms.known_rows import JOINT, written_out
from web.task_forms.paste_report import Typed, Written
from web.task_forms.schema import Field
from workflows.organization.office_kinds import kind_of
from workflows.organization.offices import SECTORS
from workflows.organization.roles import UnitKind

_SURE: Final = frozenset({UnitKind.LOCAL, UnitKind.DISTRICT, UnitKind.BUSINESS})
"""An agency may be central, regional or an enterprise, and a club may be one of traders."""


def sectors_by_name(parent: Field, rows: Sequence[str], now: Typed, written: Written) -> list[str]:
    """Fill in the sector of those rows that have none and whose office tells it; returns what is to be said of it."""
    asked = [child for child in parent.children if child.has_value]
    sector, naming = field_headed("ภาคส่วน", asked), field_headed("หน่วยงาน", asked)
    if sector is None or naming is None:
        return []
    count = 0
    for row in rows:
        entry, name = sector.in_row(parent, row), "".join(now.get(naming.in_row(parent, row).name, ()))
        kinds = (kind_of(written_out(part)) for part in name.split(JOINT))
        told = {SECTORS[kind] for kind in kinds if kind is not None and kind in _SURE}
        if len(told) == 1 and not any(now.get(entry.name, ())) and (inputs := written(entry, told.pop())):
            now.update(inputs)
            count += 1
    facts = {"label": sector.label, "count": count, "list": naming.label}
    return [str(_("“%(label)s” of %(count)s rows is taken from “%(list)s”.", **facts))] if count else []
