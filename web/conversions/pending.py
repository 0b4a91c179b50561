"""Finds the conversions that a database still needs. This runs at every start, so it imports none of them."""

from __future__ import annotations

import datetime as dt
import pkgutil
from collections.abc import Mapping
from functools import cache
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import DatabaseUnavailable, has_only_engine_tables, open_database
from saanphaen.web.conversions import steps
from saanphaen.workflows.core.models import DataConversion
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.models import Unit

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


@cache
def step_modules() -> Mapping[int, str]:
    """Return the module name of each conversion by its number, in order, such as `{2: "step_002_sealed_drafts"}`."""
    names = sorted(module.name for module in pkgutil.iter_modules(steps.__path__))
    modules = {int(name.split("_")[1]): name for name in names}
    assert len(modules) == len(names), f"Expected a different number for each conversion, but got {names}."
    return modules


def pending_conversions(session: Session) -> list[int]:
    """Return the numbers of the unfinished conversions. A database that was never used has nothing to convert."""
    finished = set(session.scalars(select(DataConversion.number).where(DataConversion.finished_at.is_not(None))))
    pending = [number for number in step_modules() if number not in finished]
    return pending if pending and session.get(Unit, NATION) is not None else []


def read_pending_conversions(url: str) -> list[int]:
    """Return the unfinished conversions of a database whose schema is up to date. An engine-only one has none."""
    database = open_database(url)
    try:
        with Session(database) as session:
            return [] if has_only_engine_tables(database) else pending_conversions(session)
    finally:
        database.dispose()


def require_converted(engine: ProcessEngine) -> None:
    """Refuse a database that still holds data in the shape of an earlier release.

    Raises:
        DatabaseUnavailable: A conversion has not finished.
    """
    with engine.reading() as read:
        pending = pending_conversions(read.session)
    if pending:
        raise DatabaseUnavailable(
            "Expected a fully upgraded database, but the data of an earlier version is not converted yet (pending"
            f" conversions: {', '.join(map(str, pending))}); upgrade it.",
            reason="outdated",
            conversions=pending,
        )


def record_all_as_finished(session: Session, now: dt.datetime) -> None:
    """Record that a new database needs no conversion."""
    for number in step_modules():
        session.merge(DataConversion(number=number, finished_at=now))
