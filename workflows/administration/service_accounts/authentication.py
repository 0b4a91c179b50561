"""Finds the service account behind a token or an actor, and the units that it sees.

A service account is another system's access to the API. It belongs to one unit (an area or an office), and its scopes
name the kinds of operation that it may perform.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import Row, bindparam, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from saanphaen.workflows.core.places.geography import NATION, clusters, province_of, provinces_overlapping
from saanphaen.workflows.organization.models import Unit

SCOPES: Final = ("read", "start", "jobs", "messages", "tasks", "operate", "deploy", "plans", "submit")
ACTOR_PREFIX: Final = "service:"
TOKEN_PREFIX: Final = "spn_"  # noqa: S105 (it lets secret scanners recognise a token)

_COLUMNS: Final = ServiceAccount.__table__.c
_ACTIVE: Final = select(ServiceAccount.__table__).where(
    _COLUMNS.revoked_at.is_(None), _COLUMNS.suspended_at.is_(None), _COLUMNS.expires_at > bindparam("at")
)
_BY_ID: Final = _ACTIVE.where(_COLUMNS.id == bindparam("id"))
_BY_HASH: Final = _ACTIVE.where(_COLUMNS.token_hash == bindparam("hash"))


@dataclass(frozen=True, slots=True)
class Caller:
    """An active service account. An empty list of processes, job types or messages adds no restriction."""

    id: int
    name: str
    unit: str
    scopes: frozenset[str]
    processes: frozenset[str]
    job_types: frozenset[str]
    messages: frozenset[str]
    # whom to contact about the account, as free text
    responsible: str
    expires_at: dt.datetime

    @property
    def actor(self) -> Actor:
        """The actor under which history records the account's work."""
        return Actor(f"{ACTOR_PREFIX}{self.id}")

    @property
    def is_national(self) -> bool:
        """Whether the account sees every unit."""
        return self.unit == NATION

    def require(self, *scopes: str) -> None:
        """Raise `NotAuthorized` unless the account has one of these scopes."""
        if self.scopes.isdisjoint(scopes):
            needed = " or ".join(map(repr, scopes))
            raise NotAuthorized(f"This needs the scope {needed}. Ask an administrator for an account that has it.")


def is_service(actor_id: str) -> bool:
    """Return whether an actor is a service account."""
    return actor_id.startswith(ACTOR_PREFIX)


def account_id_of(actor_id: str) -> int | None:
    """Return the id of the account that an actor stands for, or None for any other actor."""
    digits = actor_id.removeprefix(ACTOR_PREFIX)
    # More than 18 digits might not fit into a 64-bit ID.
    return int(digits) if is_service(actor_id) and digits.isdecimal() and not digits[18:] else None


def hash_service_token(token: str) -> str:
    """Return the stored form of a token. A token has 256 random bits, so it needs no slow hash."""
    return hashlib.sha256(token.encode(errors="replace")).hexdigest()


def find_caller(session: Session, token_hash: str, at: dt.datetime) -> Caller | None:
    """Return the active account that has a token with this hash."""
    row = session.connection().execute(_BY_HASH, {"hash": token_hash, "at": at}).first()
    return _caller_from_row(row) if row else None


def require_caller(session: Session, actor: Actor, at: dt.datetime) -> Caller:
    """Return an actor's account, or raise `NotAuthorized` if it is unknown, expired or revoked."""
    row = session.connection().execute(_BY_ID, {"id": account_id_of(actor.id), "at": at}).first()
    if row is None:
        raise NotAuthorized("The service account has expired or was revoked. Ask an administrator for a new one.")
    return _caller_from_row(row)


def units_visible_to_caller(session: Session, caller: Caller) -> frozenset[str] | None:
    """Return the account's unit and all units below it, or None if it sees everything."""
    if caller.is_national:
        return None
    areas = {caller.unit}
    # The account's unit is above the provinces: a cluster or a region.
    if province_of(caller.unit) is None:
        areas.update(provinces_overlapping(caller.unit))
        areas.update(code for code, cluster in clusters().items() if cluster.region == caller.unit)
    return frozenset(session.scalars(select(Unit.code).where(or_(Unit.code.in_(areas), Unit.parent.in_(areas)))))


def can_see_unit(session: Session, caller: Caller, unit: str | None) -> bool:
    """Return whether an account sees a unit's records. Only national accounts see records without a unit."""
    return unit == caller.unit or (units := units_visible_to_caller(session, caller)) is None or unit in units


def _caller_from_row(row: Row[Any]) -> Caller:
    return Caller(
        id=row.id,
        name=row.name,
        unit=row.unit,
        scopes=frozenset(row.scopes.splitlines()),
        processes=frozenset(row.processes.splitlines()),
        job_types=frozenset(row.job_types.splitlines()),
        messages=frozenset(row.messages.splitlines()),
        responsible=row.responsible,
        expires_at=row.expires_at,
    )
