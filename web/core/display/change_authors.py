"""Names the authors of changes for history pages, including the approver in a two-person approval."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from engine import SYSTEM
from web.core.composition import directory
from web.core.users.former_names import NamesThen
from workflows.organization.approvals.authors import Written, writers_of
from workflows.organization.positions.term_history import operators_at


def with_approver(names: NamesThen, author: str, approver: str, at: dt.datetime | None) -> str:
    """Return the author's name, followed by the approver's if that is another person."""
    name = names.shown(author, at)
    return name if approver in {"", author} else f"{name} · {_('Approved by')}: {names.shown(approver, at)}"


def by_command(operator: str) -> str:
    """Describe an operator who made a change on the command line."""
    return str(_("The operator, by command, as “%(name)s”", name=operator))


def who_did(session: Session, actions: Collection[str], records: Iterable[Written]) -> dict[Written, str]:
    """Describe the author of each record. `actions` are the actions that can create these records."""
    record_list = list(records)
    writers = writers_of(session, [(record, actions) for record in record_list])
    names = directory().names_then(session, set[str]().union(*writers) - {""})
    said = {one: with_approver(names, *both, one[1]) for one, both in zip(record_list, writers, strict=True)}
    operators = operators_at(session, [at for who, at, _request in record_list if who == SYSTEM.id and at is not None])
    by_operator = {one: operators[one[1]] for one in record_list if one[0] == SYSTEM.id and one[1] in operators}
    return said | {one: by_command(operator) for one, operator in by_operator.items()}
