"""Checks that a database is empty, because example data must never be mixed with real work."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

from sqlalchemy import func, select

from saanphaen.workflows import install
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.simulation.replay.people import seed_invented_people
from saanphaen.workflows.simulation.replay.plan_content import seed_references

if TYPE_CHECKING:
    from saanphaen.engine import Clock, ProcessEngine


class NotFresh(DomainError):
    """Expected a fresh database, but this one holds work already; name another one.

    A replay needs a database that contains no work.
    """

    code = "not_fresh"


def holds_work(engine: ProcessEngine) -> bool:
    """Return whether the database contains any process instance or planning cycle."""
    with engine.reading() as read:
        return bool(read.instances.find(limit=1) or read.session.scalar(select(func.count()).select_from(Cycle)))


@contextmanager
def fresh_installation(url: str, clock: Clock, files: Path | None) -> Iterator[tuple[ProcessEngine, DirectoryStore]]:
    """Set up an empty database with invented staff, or raise `NotFresh`. Without `files`, uploads are temporary."""
    with closing(install.open_engine(url, clock=clock)) as engine:
        if holds_work(engine):
            raise NotFresh
        install.deploy_definitions(engine)
        with engine.unit_of_work() as uow:
            seed_invented_people(uow.session, uow.now)
            seed_references(uow.session, uow.now)
        with tempfile.TemporaryDirectory(prefix="saanphaen-replay-") as folder:
            yield engine, DirectoryStore(files or Path(folder))
