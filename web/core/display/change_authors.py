"""Names the authors of changes for history pages, including the approver in a two-person approval."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import directory
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.workflows.organization.approvals.authors import RecordOrigin, authors_of_records
from saanphaen.workflows.organization.positions.term_history import import_operators_at


def with_approver(names: HistoricalNames, author: str, approver: str, at: dt.datetime | None) -> str:
    """Return the author's name, followed by the approver's if that is another person."""
    name = names.shown(author, at)
    return name if approver in {"", author} else f"{name} · {_('Approved by')}: {names.shown(approver, at)}"


def describe_command_line_author(operator: str) -> str:
    """Describe an operator who made a change on the command line."""
    return str(_("The operator, by command, as “%(name)s”", name=operator))


def describe_authors(
    session: Session, actions: Collection[str], records: Iterable[RecordOrigin]
) -> dict[RecordOrigin, str]:
    """Describe the author of each record. `actions` are the actions that can create these records.

    A `RecordOrigin` is a tuple of the record's actor, its time and the ID of its change request.
    """
    record_list = list(records)
    writers = authors_of_records(session, [(record, actions) for record in record_list])
    names = directory().names_then(session, set[str]().union(*writers) - {""})
    descriptions: dict[RecordOrigin, str] = {}
    for record, (author, approver) in zip(record_list, writers, strict=True):
        descriptions[record] = with_approver(names, author, approver, record[1])
    system_times = [at for actor, at, _request in record_list if actor == SYSTEM.id and at is not None]
    operators = import_operators_at(session, system_times)
    for record in record_list:
        actor, at, _request = record
        if actor == SYSTEM.id and at in operators:
            descriptions[record] = describe_command_line_author(operators[at])
    return descriptions
