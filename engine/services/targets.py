"""Describes what a command acts on, so that a permission policy can check more than the action.

For example, a policy can allow an external system to start only certain processes, and only in its own tenant.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import TYPE_CHECKING, Any, Final, Protocol, cast

from sqlalchemy import bindparam, select

from saanphaen.engine.execution.tenants import has_restricted_author
from saanphaen.engine.store import DefinitionRow, InstanceRow, SubscriptionRow

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.engine.bpmn.model import Process
    from saanphaen.engine.execution.transaction import Transaction
    from saanphaen.engine.ports import Actor

_DEFINITION: Final = DefinitionRow.__table__.c
_INSTANCE_COLUMNS: Final = InstanceRow.__table__.c
_SUBSCRIPTION: Final = SubscriptionRow.__table__.c
_SELECT_INSTANCE: Final = select(
    _INSTANCE_COLUMNS.definition_id,
    _INSTANCE_COLUMNS.parent_id,
    _INSTANCE_COLUMNS.tenant,
    _INSTANCE_COLUMNS.isolated,
    _INSTANCE_COLUMNS.business_key,
).where(_INSTANCE_COLUMNS.id == bindparam("id"))
_VERSIONS: Final = select(_DEFINITION.id).where(_DEFINITION.key.in_(bindparam("keys", expanding=True)))
_STARTS: Final = select(_SUBSCRIPTION.definition_id).where(
    _SUBSCRIPTION.kind == bindparam("kind"),
    _SUBSCRIPTION.name == bindparam("name"),
    _SUBSCRIPTION.instance_id.is_(None),
)
_EVENT_KIND_BY_ACTION: Final = {"correlate": "message", "broadcast": "signal"}


@dataclass(frozen=True, slots=True)
class CommandTarget:
    """The target of a command. A field that does not apply to the command is empty."""

    versions: Callable[[Collection[str]], Sequence[Process]]  #: Returns all deployed versions of some process IDs.
    # The deployed or started processes, or an instance's process and its callers.
    processes: Sequence[Process] = ()
    decisions: Collection[str] = ()  #: The IDs of the decisions that are deployed.
    tenants: Collection[str | None] | None = None  #: The tenants that the command reaches, or None for all.
    process_ids: Collection[str] | None = None  #: The processes whose jobs are fetched, or None for all.
    name: str = ""  #: The name of the message or signal, or the job type.
    element_id: str = ""  #: The element of the task or job, or the start event of a message or signal.
    business_key: str | None = None  #: The business key of the new or existing instance.
    isolated: bool = True  #: False for an instance whose calls `Tenancy` does not restrict.
    variables: Mapping[str, object] = field(default_factory=dict)  #: The variables that the command writes.
    starts: bool = False  #: Whether the command, which may be a message or a signal, starts the one process.


class TargetPolicy(Protocol):
    """An optional extension of `AuthorityPolicy` that also checks what a command acts on."""

    def restricts(self, actor: Actor) -> bool:
        """Return whether to call `check_target` for this actor. Other actors' commands read nothing extra."""
        ...

    def check_target(self, session: Session, act: str, actor: Actor, at: dt.datetime, target: CommandTarget) -> None:
        """Check the target of an operation that the actor may perform in general."""
        ...


def check_target(tx: Transaction, action: str, *, instance_id: int | str | None = None, **facts: Any) -> None:
    """Ask a `TargetPolicy` about a command. `facts` are fields of `CommandTarget`."""
    policy = cast("TargetPolicy", tx.ports.authority)
    if not hasattr(policy, "restricts") or not policy.restricts(tx.actor):
        return
    definitions: list[int] = []
    if action in _EVENT_KIND_BY_ACTION and "processes" not in facts:
        definitions += tx.connection.scalars(_STARTS, {"kind": _EVENT_KIND_BY_ACTION[action], "name": facts["name"]})
    # Walk up from the instance through its callers to the root instance.
    while instance_id is not None:
        row = tx.connection.execute(_SELECT_INSTANCE, {"id": int(instance_id)}).one()
        facts.setdefault("tenants", [row.tenant])
        facts.setdefault("business_key", row.business_key)
        # The root's value wins.
        facts["isolated"] = row.isolated or has_restricted_author(tx, row.definition_id)
        definitions.append(row.definition_id)
        instance_id = row.parent_id
    facts.setdefault(
        "processes", [tx.models.get(tx.connection, definition_id).process for definition_id in definitions]
    )
    policy.check_target(tx.session, action, tx.actor, tx.now, CommandTarget(partial(_versions, tx), **facts))


def _versions(tx: Transaction, process_ids: Collection[str]) -> list[Process]:
    definition_ids = tx.connection.scalars(_VERSIONS, {"keys": list(process_ids)}).all()
    return [tx.models.get(tx.connection, definition_id).process for definition_id in definition_ids]
