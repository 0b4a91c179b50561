"""Stores the minimum numbers of consultation invitees for each sector and kind of organisation.

The defaults are provisional, because section 53/1 of the State Administration Act states no numbers.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.stakeholders.classification import KINDS
from saanphaen.workflows.participation.stakeholders.errors import InvalidStakeholder
from saanphaen.workflows.participation.stakeholders.models import InviteeQuota
from saanphaen.workflows.participation.stakeholders.permissions import access_of

MAX_QUOTA: Final = 999
DEFAULTS: Final = {
    **dict.fromkeys(("civil", "business", *(kind for kind in KINDS if kind != "other")), 0),
    **dict.fromkeys(("civil", "business", "women", "youth", "older", "disabled", "farmers"), 1),
}


_UNIT_QUOTAS: Final = select(InviteeQuota).where(InviteeQuota.unit == bindparam("unit"))


def quotas_of(session: Session, unit: str) -> dict[str, int]:
    """Return a unit's quotas by sector or kind."""
    return DEFAULTS | {quota.key: quota.minimum for quota in session.scalars(_UNIT_QUOTAS, {"unit": unit})}


def lock_quotas(uow: Context, unit: str) -> dict[str, int]:
    """Lock and return a unit's quotas, for somebody who may change them."""
    access_of(uow).require_write(unit)
    uow.session.get(Unit, unit, with_for_update={"key_share": True})
    return quotas_of(uow.session, unit)


def set_quotas(uow: Context, unit: str, quotas: Mapping[str, int]) -> None:
    """Store a unit's quotas. A quota of zero is disabled."""
    lock_quotas(uow, unit)
    for key, minimum in quotas.items():
        if key not in DEFAULTS or not 0 <= minimum <= MAX_QUOTA:
            raise InvalidStakeholder(field=key)
        uow.session.merge(InviteeQuota(unit=unit, key=key, minimum=minimum))
