"""The audit entries for the creation and revocation of service accounts."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, Final

from flask import url_for
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from sqlalchemy import or_, select
from sqlalchemy.orm import QueryableAttribute

from web.audit.forms import Asked
from web.audit.results import Found, moment_at, ticks_of
from web.core.composition import Reading, directory
from web.core.display.change_authors import by_command
from web.service_accounts.words import FIELDS, scope_label, unit_label
from workflows.approvals.models import ChangeRequest
from workflows.service_accounts.models import ServiceAccount
from workflows.service_accounts.queries import OPERATOR_PREFIX

_Column = QueryableAttribute[Any]
_EVENTS: Final[Sequence[tuple[LazyString, _Column, _Column, _Column | None]]] = (
    (_l("Add a service account"), ServiceAccount.created_at, ServiceAccount.created_by, ChangeRequest.answered_by),
    (_l("Revoke a service account"), ServiceAccount.revoked_at, ServiceAccount.revoked_by, None),
)


def account_entries(
    read: Reading, asked: Asked, place: Sequence[int] | None, limit: int, *, first_rank: int
) -> Iterator[Found]:
    """Yield up to `limit` entries of each kind before `place`, which is a time, a kind's rank and an id."""
    for rank, (label, when, by, approver) in enumerate(_EVENTS, first_rank):
        people = [by] if approver is None else [by, approver]
        query = select(ServiceAccount, when, *people).where(when.is_not(None), *asked.days(when))
        query = query.outerjoin(ChangeRequest, ChangeRequest.id == ServiceAccount.request_id)
        if asked.person:
            query = query.where(or_(*(column == asked.person for column in people)))
        if place:
            moment = moment_at(place[0])
            query = query.where(when < moment if rank > place[1] else when <= moment)
            query = query.where(or_(when < moment, ServiceAccount.id < place[2])) if rank == place[1] else query
        rows = read.session.execute(query.order_by(when.desc(), ServiceAccount.id.desc()).limit(limit)).all()
        names = directory().names_then(read.session, {person for row in rows for person in row[2:] if person})
        for account, at, author, *second in rows:
            if author.startswith(OPERATOR_PREFIX):
                who = by_command(author.removeprefix(OPERATOR_PREFIX))
            else:
                who = names.both(author, second[0], at) if any(second) else names.shown(author, at)
            yield Found(
                place=f"{ticks_of(at)}-{rank}-{account.id}",
                at=at,
                act=str(label),
                who=who,
                about=account.name,
                url=url_for("service_accounts.index", before=account.id + 1),
                facts=[
                    unit_label(read, account.unit),
                    f"{FIELDS['responsible']}: {account.responsible}",
                    *map(scope_label, account.scopes.splitlines()),
                ],
            )
