"""The result of a purge, and the reasons for which it leaves an instance."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from saanphaen.engine.errors import PurgeRefused


class PurgeObstacle(StrEnum):
    """The reasons why a purge leaves an instance."""

    RUNNING = "running"  #: The instance, or one that it called, is active or suspended.
    CALLED = "called"  #: A call activity started the instance, so it can only go with its top-level instance.
    REFERENCED = "referenced"  #: A row of the application has a foreign key to the instance or to one of its rows.
    AUDIT_DAMAGED = "audit_damaged"  #: An audit chain fails verification, and a purge would destroy the evidence.
    NOT_AUTHORIZED = "not_authorized"  #: The permission policy does not let the actor purge this instance.
    OFFICIAL_RECORDS = "official_records"  #: The database is the planning application's.


@dataclass(frozen=True, slots=True)
class LeftInstance:
    """A top-level instance that a purge has left, together with the instances that it called."""

    instance_id: str
    reason: PurgeObstacle
    message: str  #: An English explanation with the remedy.

    def as_error(self) -> PurgeRefused:
        """Return the error that `purge_instance` raises for this instance."""
        return PurgeRefused(self.message, reason=str(self.reason), instance_id=self.instance_id)


@dataclass(frozen=True, slots=True)
class PurgeReport:
    """What one call has deleted and left. It does not count what another purge deleted meanwhile."""

    deleted: int = 0  #: The number of deleted instances, including the called ones.
    trees: int = 0  #: The number of deleted top-level instances.
    left: tuple[LeftInstance, ...] = ()  #: The instances that were old enough but remain, up to `page_limit`.
    left_count: int = 0  #: The number of all such instances.
