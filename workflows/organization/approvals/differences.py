"""Describes the values before and after a change, independently of the reader's language."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from copy import copy
from typing import TYPE_CHECKING, NamedTuple

from saanphaen.workflows.core.database.running_command import applying_command
from saanphaen.workflows.organization.safeguards.two_person_rule import ALWAYS_TWO_PERSON, TWO_PERSON_DEFAULTS

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class CodedValue(NamedTuple):
    """A code, and the kind of thing that it names. The web layer translates each kind."""

    kind: str
    code: str


class ApprovalDifference(NamedTuple):
    """One row of the approver's table. An empty `before` is an addition, and an empty `after` is a removal."""

    item: tuple[CodedValue, ...]
    before: tuple[CodedValue, ...]
    after: tuple[CodedValue, ...]


def text(content: str) -> CodedValue:
    """Return a value that is shown as it was typed."""
    return CodedValue("text", content)


def day(date: dt.date) -> CodedValue:
    """Return a value that is shown as a date."""
    return CodedValue("day", date.isoformat())


def write_differences(rows: Sequence[ApprovalDifference]) -> str:
    """Return rows as JSON."""
    return json.dumps(list(rows), ensure_ascii=False, check_circular=False)


def read_differences(encoded: str) -> list[ApprovalDifference]:
    """Load the rows that `write_differences` wrote."""
    return [
        ApprovalDifference(*(tuple(CodedValue(*value) for value in cell) for cell in row))
        for row in json.loads(encoded)
    ]


@contextmanager
def dry_run(uow: UnitOfWork) -> Iterator[None]:
    """Run a block in a savepoint that is always rolled back, to find out what it would change.

    The block may make writes that normally need two-person approval. It must not run engine commands.
    """
    session = uow.session
    session.flush()
    # A rollback leaves its savepoint open, which slows later writes in SQLite. Releasing this outer one closes it.
    with session.connection().begin_nested():
        savepoint = session.begin_nested()
        saved_session_info = {
            key: copy(value) if isinstance(value, set | dict | list) else value for key, value in session.info.items()
        }
        try:
            session.connection(bind_arguments={})  # start the savepoint before a statement bypasses the session
            with applying_command({*TWO_PERSON_DEFAULTS, *ALWAYS_TWO_PERSON}, None):
                yield
        finally:
            savepoint.rollback()
            session.info.clear()
            session.info.update(saved_session_info)
