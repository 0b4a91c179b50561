"""Who has changed something, as the pages that list changes say it: of an act for two both people."""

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
    """Return the name of whose act it is, and who has approved it where that was another."""
    name = names.shown(author, at)
    return name if approver in {"", author} else f"{name} · {_('Approved by')}: {names.shown(approver, at)}"


def by_command(operator: str) -> str:
    """Return who has done something by a command."""
    return str(_("The operator, by command, as “%(name)s”", name=operator))


def who_did(session: Session, acts: Collection[str], records: Iterable[Written]) -> dict[Written, str]:
    """Return in words who has written each of some records, which come about by one of these acts."""
    written = list(records)
    writers = writers_of(session, [(one, acts) for one in written])
    names = directory().names_then(session, set[str]().union(*writers) - {""})
    said = {one: with_approver(names, *both, one[1]) for one, both in zip(written, writers, strict=True)}
    operators = operators_at(session, [at for who, at, _request in written if who == SYSTEM.id and at is not None])
    by_operator = {one: operators[one[1]] for one in written if one[0] == SYSTEM.id and one[1] in operators}
    return said | {one: by_command(operator) for one, operator in by_operator.items()}
