"""Gives a test run read-only access to the installation's calendars and deployed processes.

A test run tries out a draft of a process on a temporary database. The engine passes that database's session to the
calendars, so the classes here replace it with a session of the real database.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import EngineTables, Limits, Process, UnitOfWork, Variables, written_decisions
from saanphaen.workflows.core.calendar import DueDates, UnitCalendar
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.plans.schedule.due_dates import CycleDueDates


class InstallationDueDates:
    """Computes due dates from the installation's calendar and cycles, ignoring the test run's own session."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._calendar = CycleDueDates(DueDates(areas_of))

    def resolve(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> dt.datetime:  # noqa: ARG002
        """Return the due moment in UTC."""
        return self._calendar.resolve(self._session, value, now=now, variables=variables)

    def spell(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> object:  # noqa: ARG002
        """Return a due date together with the rule by which it was calculated."""
        return self._calendar.spell(self._session, value, now=now, variables=variables)


class InstallationWorkingDays:
    """Counts working days for FEEL expressions, using the installation's calendar."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._calendar = UnitCalendar(areas_or_nation)

    def add(self, session: Session, day: dt.date, count: int, unit: str) -> dt.date:  # noqa: ARG002
        """Add `count` working days of a unit to a date. A negative count goes backwards."""
        return self._calendar.add(self._session, day, count, unit)

    def between(self, session: Session, start: dt.date, end: dt.date, unit: str) -> int:  # noqa: ARG002
        """Count a unit's working days after `start`, up to and including `end`.

        The count is negative if `end` is earlier.
        """
        return self._calendar.between(self._session, start, end, unit)


@dataclass(frozen=True, slots=True)
class DraftEnvironment:
    """The files of a draft, with the called processes and calendars that they need from the installation."""

    files: Mapping[str, bytes]
    process_id: str
    """The process to run. If the files have no process with this ID, their first process runs."""
    # The files of each deployed process and decision that the draft calls.
    called: Sequence[Mapping[str, bytes]]
    due_dates: InstallationDueDates
    working_days: InstallationWorkingDays


def environment_for_draft(read: UnitOfWork, draft_id: int) -> DraftEnvironment:
    """Return the environment for a test run of a draft. It is valid only while `read` is open.

    Raises:
        DraftNotFound: There is no draft with this ID.
    """
    files = read.drafts.files(draft_id)
    process_id = read.drafts.get(draft_id).process_id
    decisions = deployed_decisions(read.session, (bundle.process for bundle in read.drafts.bundles(draft_id)), files)
    return _build_environment(read, files, process_id, [*read.drafts.called(draft_id), *decisions])


def environment_for_version(read: UnitOfWork, definition_id: int) -> DraftEnvironment:
    """Return the environment for a test run of a deployed version. It is valid only while `read` is open."""
    process = read.deployments.process(definition_id)
    files = read.deployments.files(definition_id)
    called = [*read.deployments.called_from([process]), *deployed_decisions(read.session, [process], files)]
    return _build_environment(read, files, process.id, called)


def deployed_decisions(
    session: Session, processes: Iterable[Process], files: Mapping[str, bytes]
) -> list[dict[str, bytes]]:
    """Return the files of the latest version of each decision that the processes call, but that `files` lack."""
    tables = (content for name, content in files.items() if name.lower().endswith(".dmn"))
    own = {decision.id for content in tables for decision in written_decisions(content, Limits())}
    steps = (step for process in processes for step in process.elements.values())
    versions, resources = EngineTables.decisions.c, EngineTables.resources.c
    file_sets = []
    for key in sorted({step.decision.decision_id.text for step in steps if step.decision} - own):
        latest = select(versions.files).where(versions.key == key).order_by(versions.version.desc()).limit(1)
        if hashes := session.scalar(latest):
            contents = {
                name: select(resources.content).where(resources.sha256 == sha)
                for name, sha in json.loads(hashes).items()
            }
            file_sets.append({name: bytes(session.scalars(query).one()) for name, query in contents.items()})
    return file_sets


def _build_environment(
    read: UnitOfWork, files: Mapping[str, bytes], process_id: str, called: Sequence[Mapping[str, bytes]]
) -> DraftEnvironment:
    return DraftEnvironment(
        files, process_id, called, InstallationDueDates(read.session), InstallationWorkingDays(read.session)
    )
