"""Stores and replays scenarios, which are the regression tests of a process draft.

A scenario is a saved test run: a named script of user actions, with the outcome (path and dates) that somebody accepted
as correct. Replaying it after an edit shows whether the outcome has changed.
"""

from __future__ import annotations

import dataclasses
import datetime as dt
import hashlib
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import Row, delete, func, insert, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import Draft, DraftState, UnitOfWork
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.simulation.test_runs.environment import (
    DraftEnvironment,
    environment_for_draft,
    environment_for_version,
)
from saanphaen.workflows.simulation.test_runs.models import SavedScenario
from saanphaen.workflows.simulation.test_runs.outcomes import (
    DraftTestOutcome,
    OutcomeDifference,
    TaskDueDate,
    differences,
    read_outcome,
    serialize_outcome,
)
from saanphaen.workflows.simulation.test_runs.runner import TIMEOUT_SECONDS, DraftTestRun, play_script
from saanphaen.workflows.simulation.test_runs.script import Script, read_script, serialize_script

MAX_SCENARIOS: Final = 20
"""The limit for one draft. It is low, because all scenarios are replayed while a user waits."""
MAX_NAME_LENGTH: Final = 100
SET_ASIDE: Final = "set_aside"
"""The kind of entry in a draft's history that names the scenarios removed by a rollback."""
_MAX_DRAFTS_SEARCHED: Final = 20  # A draft that was uploaded as files may have no scenarios.
_ENTERED: Final = ("element_entered",)
_COLUMNS: Final = SavedScenario.__table__.c


@dataclass(frozen=True, slots=True)
class Scenario:
    """A scenario with its expected outcome and the outcome of its latest replay (`latest_outcome`)."""

    id: int
    name: str
    script: Script
    expected: DraftTestOutcome
    latest_outcome: DraftTestOutcome
    played_with: str
    """The hash of the files used in the latest replay."""

    @property
    def version(self) -> str:
        """A hash of the latest outcome, used to detect that a page shows an outdated one."""
        return hashlib.sha256(serialize_outcome(self.latest_outcome).encode()).hexdigest()[:16]

    @property
    def differences(self) -> list[OutcomeDifference]:
        """The differences between the latest outcome and the expected one."""
        return differences(self.expected, self.latest_outcome)


def hash_files(files: Mapping[str, bytes]) -> str:
    """Return a hash of the files, so that a scenario need not be replayed while they are unchanged."""
    parts = (f"{name}\0{hashlib.sha256(content).hexdigest()}" for name, content in sorted(files.items()))
    return hashlib.sha256("\0".join(parts).encode()).hexdigest()


def outcome_of(test_run: DraftTestRun, script: Script) -> DraftTestOutcome:
    """Return the outcome of a test run."""
    instance = test_run.instance
    path: list[tuple[str, str]] = []
    flows: set[str] = set()
    if instance is not None:
        with test_run.reading() as read:
            elements = read.deployments.process(instance.definition_id).elements
            entries = read.history.of_instance(instance.id, kinds=_ENTERED)
        path = [(str(entry.element_id), elements[str(entry.element_id)].name or "") for entry in entries]
        flows = {flow for entry in entries if isinstance(taken := entry.details.get("flows"), list) for flow in taken}
    tasks = test_run.recorded_events.tasks.values()
    return DraftTestOutcome(
        path=tuple(path),
        flows=tuple(sorted(flows)),
        dues=tuple(
            TaskDueDate(task.element_id, task.name, day_of(task.due_at) if task.due_at else None) for task in tasks
        ),
        ended=day_of(instance.ended_at) if instance is not None and instance.ended_at else None,
        # the moves that could not be applied
        undone=len(script.moves) - len(test_run.applied_moves),
    )


def play_scenarios(read: UnitOfWork, draft_id: int) -> dict[int, DraftTestOutcome]:
    """Replay all scenarios on the current draft, and return their outcomes by scenario ID.

    Raises:
        DeploymentRejected: The draft fails the deployment check.
    """
    return _replay_scenarios(environment_for_draft(read, draft_id), scenarios_of(read.session, draft_id))


def scenarios_changed_by_rollback(read: UnitOfWork, definition_id: int) -> list[Scenario]:
    """Return the scenarios whose outcome a rollback to this version would change, with the new outcomes.

    Raises:
        DeploymentRejected: The version no longer passes the deployment check.
    """
    version = read.deployments.get(definition_id)
    draft_ids = _scenario_source_drafts(read, version.key, back_to=version.deployment_id)
    inherited = [scenario for draft_id in reversed(draft_ids) for scenario in scenarios_of(read.session, draft_id)]
    scenarios = {scenario.name: scenario for scenario in inherited}  # For equal names, the first draft wins.
    outcomes = (
        _replay_scenarios(environment_for_version(read, definition_id), list(scenarios.values())) if scenarios else {}
    )
    replayed = (dataclasses.replace(scenario, latest_outcome=outcomes[scenario.id]) for scenario in scenarios.values())
    return sorted((scenario for scenario in replayed if scenario.differences), key=lambda scenario: scenario.name)


def scenarios_of(session: Session, draft_id: int) -> Sequence[Scenario]:
    """Return the scenarios of a draft, sorted by name."""
    rows = session.execute(select(SavedScenario.__table__).where(_COLUMNS.draft_id == draft_id).order_by(_COLUMNS.name))
    return [_scenario_from_row(row) for row in rows]


class ScenarioNameTaken(DomainError):
    """Expected a name that is free or the person's own, but somebody else saved a scenario under it."""

    code = "scenario_name_taken"
    fields = ("name",)
    user_message = N_("Somebody else has saved a scenario with this name. Choose another name.")


class TooManyScenarios(DomainError):
    """Expected room for another scenario, but the draft has twenty."""

    code = "too_many_scenarios"
    fields = ("name",)
    user_message = N_("A draft has twenty scenarios at most: remove one first.")


def save_scenario(
    session: Session,
    draft_id: int,
    name: str,
    script: Script,
    outcome: DraftTestOutcome,
    *,
    files_hash: str,
    person_id: str,
    now: dt.datetime,
) -> None:
    """Save a test run as a scenario, replacing the person's own scenario of the same name.

    Raises:
        ScenarioNameTaken: Somebody else saved or accepted the scenario of this name.
        TooManyScenarios: The draft has as many as it can have.
    """
    if session.scalar(
        select(_COLUMNS.id).where(_COLUMNS.draft_id == draft_id, _COLUMNS.name == name, _COLUMNS.saved_by != person_id)
    ):
        raise ScenarioNameTaken
    count_others = select(func.count()).where(_COLUMNS.draft_id == draft_id, _COLUMNS.name != name)
    if (session.scalar(count_others) or 0) >= MAX_SCENARIOS:
        raise TooManyScenarios
    session.execute(delete(SavedScenario).where(_COLUMNS.draft_id == draft_id, _COLUMNS.name == name))
    outcome_json = serialize_outcome(outcome)
    row = {
        "name": name,
        "script": serialize_script(script),
        "expected": outcome_json,
        "found": outcome_json,
        "played_with": files_hash,
    }
    session.execute(insert(SavedScenario).values(draft_id=draft_id, saved_by=person_id, saved_at=now, **row))


def store_outcomes(session: Session, outcomes: Mapping[int, DraftTestOutcome], files_hash: str) -> None:
    """Store the latest outcome of each scenario, and the hash of the files that produced it."""
    for scenario_id, outcome in outcomes.items():
        values = {"found": serialize_outcome(outcome), "played_with": files_hash}
        session.execute(update(SavedScenario).where(_COLUMNS.id == scenario_id).values(values))


def accept_outcome(
    session: Session,
    draft_id: int,
    scenario_id: int,
    *,
    person_id: str,
    now: dt.datetime,
    seen_version: str | None = None,
) -> bool:
    """Make a scenario's latest outcome the expected one. Return False if it is no longer `seen_version`."""
    conditions = (_COLUMNS.draft_id == draft_id, _COLUMNS.id == scenario_id)
    row = session.execute(select(SavedScenario.__table__).where(*conditions).with_for_update()).first()
    if row is None or seen_version not in {None, _scenario_from_row(row).version}:
        return False
    session.execute(
        update(SavedScenario).where(*conditions).values(expected=_COLUMNS.found, saved_by=person_id, saved_at=now)
    )
    return True


def remove_scenario(session: Session, draft_id: int, scenario_id: int) -> None:
    """Delete a scenario from a draft."""
    session.execute(delete(SavedScenario).where(_COLUMNS.draft_id == draft_id, _COLUMNS.id == scenario_id))


def inherit_scenarios(uow: UnitOfWork, draft: Draft, *, back_to: int | None = None) -> None:
    """Copy the scenarios of the process's latest deployed version to a new draft.

    Args:
        uow: The current transaction.
        draft: The new draft.
        back_to: The deployment that the draft restores, if it is a rollback. That deployment's scenarios and accepted
            outcomes take precedence. The current scenarios are added to show what the rollback would change.
    """
    for source in _scenario_source_drafts(uow, draft.process_id, back_to=back_to):
        copy_scenarios(uow.session, source, draft.id)


def remove_changed_scenarios(uow: UnitOfWork, draft_id: int) -> None:
    """Remove the scenarios whose outcome has changed, and record that in the draft's history.

    The scenarios stay with the version for which they were saved, and return if that version is restored.
    """
    changed = [scenario for scenario in scenarios_of(uow.session, draft_id) if scenario.differences]
    for scenario in changed:
        remove_scenario(uow.session, draft_id, scenario.id)
    if changed:
        uow.drafts.remark(draft_id, SET_ASIDE, ", ".join(scenario.name for scenario in changed))


def _scenario_source_drafts(read: UnitOfWork, process_id: str, *, back_to: int | None = None) -> list[int]:
    """Return the IDs of the drafts whose scenarios a new draft inherits, in order of precedence."""
    approval = read.drafts.approvals({back_to}).get(back_to) if back_to is not None else None
    draft_ids = [approval.draft_id] if approval is not None else []
    for deployed_draft in read.drafts.find(
        states=(DraftState.DEPLOYED,), process_id=process_id, limit=_MAX_DRAFTS_SEARCHED
    ):
        if scenarios_of(read.session, deployed_draft.id):
            return [*draft_ids, deployed_draft.id]
        if any(event.kind == SET_ASIDE for event in read.drafts.events(deployed_draft.id)):
            break  # A rollback removed this draft's scenarios, so those of older drafts no longer apply.
    return draft_ids


def _replay_scenarios(environment: DraftEnvironment, scenarios: Sequence[Scenario]) -> dict[int, DraftTestOutcome]:
    timeout_at = time.monotonic() + TIMEOUT_SECONDS
    outcomes: dict[int, DraftTestOutcome] = {}
    for scenario in scenarios:
        with play_script(environment, scenario.script, seconds=timeout_at - time.monotonic()) as test_run:
            outcomes[scenario.id] = outcome_of(test_run, scenario.script)
    return outcomes


def copy_scenarios(session: Session, source: int, target: int) -> None:
    """Copy a draft's scenarios to another draft, except those whose name the target already has."""
    column_names = [column.name for column in SavedScenario.__table__.columns if column.name not in {"id", "draft_id"}]
    rows = (
        session.execute(select(*(_COLUMNS[name] for name in column_names)).where(_COLUMNS.draft_id == source))
        .mappings()
        .all()
    )
    existing_names = set(session.scalars(select(_COLUMNS.name).where(_COLUMNS.draft_id == target)))
    new_rows = [{**row, "draft_id": target} for row in rows if row["name"] not in existing_names]
    if new_rows := new_rows[: MAX_SCENARIOS - len(existing_names)]:
        session.execute(insert(SavedScenario), new_rows)


def _scenario_from_row(row: Row[Any]) -> Scenario:
    return Scenario(
        id=row.id,
        name=row.name,
        script=read_script(row.script),
        expected=read_outcome(row.expected),
        latest_outcome=read_outcome(row.found),
        played_with=row.played_with,
    )
