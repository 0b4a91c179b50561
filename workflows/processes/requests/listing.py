"""Finds the requests that a list shows, each with its state, in a fixed number of queries."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import Select, and_, or_, select

from saanphaen.engine import EngineTables
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.custom_cases import subject_and_unit
from saanphaen.workflows.organization.requests.models import RequestRow
from saanphaen.workflows.organization.requests.readers import Request
from saanphaen.workflows.processes.requests.results import RequestState, request_states

if TYPE_CHECKING:
    from saanphaen.engine import Instance, Task, UnitOfWork

MAX_LISTED: Final = 200
_REQUEST: Final = RequestRow.__table__.c
_ROOT: Final = EngineTables.instances
_PART: Final = EngineTables.instances.alias("part")
_VERSION: Final = EngineTables.definitions.c
_REQUESTS: Final = select(
    RequestRow.__table__, _ROOT.c.business_key, _VERSION.name, _VERSION.key.label("process_id")
).where(_ROOT.c.id == _REQUEST.id, _VERSION.id == _ROOT.c.definition_id)


class ListedRequest(NamedTuple):
    """A request with its subject and state."""

    request: Request
    subject: str
    state: RequestState


def requests_of(read: UnitOfWork, records: Collection[Task | Instance]) -> dict[str, ListedRequest]:
    """Return the requests to which tasks or instances belong, by instance ID. Shipped processes cost no query."""
    own = (record for record in records if record.process_id not in SHIPPED)
    instance_ids = {int(getattr(record, "instance_id", record.id)) for record in own}
    if not instance_ids:
        return {}
    query = _REQUESTS.add_columns(_PART.c.id.label("key"))
    return _load(read, query.where(_PART.c.root_id == _REQUEST.id, _PART.c.id.in_(instance_ids)))


def own_requests(read: UnitOfWork, person: str, groups: Collection[str], *, ended: bool) -> list[ListedRequest]:
    """Return the latest running or ended requests that a person made, or that belong to one of their positions."""
    has_state = _ROOT.c.ended_at.is_not(None) if ended else _ROOT.c.ended_at.is_(None)
    return list(_load(read, _select_own(person, groups).where(has_state)).values())


def own_stuck_requests(read: UnitOfWork, person: str, groups: Collection[str]) -> list[ListedRequest]:
    """Return those of a person's `own_requests` that an incident stops."""
    stuck = select(_PART.c.id).where(_PART.c.root_id == _REQUEST.id, _PART.c.incidents > 0, _PART.c.ended_at.is_(None))
    return list(_load(read, _select_own(person, groups).where(_ROOT.c.ended_at.is_(None), stuck.exists())).values())


def _select_own(person: str, groups: Collection[str]) -> Select[Any]:
    is_own = or_(_REQUEST.requester == person, and_(~_REQUEST.is_personal, _REQUEST.position.in_(groups)))
    return _REQUESTS.add_columns(_REQUEST.id.label("key")).where(is_own).order_by(_REQUEST.id.desc()).limit(MAX_LISTED)


def _load(read: UnitOfWork, query: Select[Any]) -> dict[str, ListedRequest]:
    rows = read.session.execute(query).all()
    states = request_states(read, {str(row.id) for row in rows})
    return {
        str(row.key): ListedRequest(
            Request(str(row.id), row.requester, row.position, bool(row.is_personal)),
            subject_and_unit(row.business_key, row.name or row.process_id)[0],
            states[str(row.id)],
        )
        for row in rows
    }
