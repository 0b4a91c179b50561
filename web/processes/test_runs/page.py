"""Builds the page of a test run: its position, open tasks, outgoing messages and the moves so far.

A test run (`DraftTestRun`) simulates a process draft by replaying the tester's moves. A move answers a task, delivers a
message, starts optional work or advances the simulated time.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen import engine
from saanphaen.engine import AdHocChoice, Awaited, Draft, Instance, Task
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.diagrams import InstancePosition, Step, find_instance_position, steps_of
from saanphaen.web.core.display.due_date_explanations import due_rule_context
from saanphaen.web.core.display.instance_labels import (
    INCIDENT_MESSAGES,
    describe_incident,
    element_names,
    stuck_elements,
)
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.escalation import describe_audience, describe_timing, role_display_name
from saanphaen.web.core.text.formatting import weekday_date
from saanphaen.web.core.text.labels import PROCESS_MESSAGES, label
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.tasks.assignees import describe_task_holders
from saanphaen.web.processes.test_runs.coverage import UnreachedSteps, tested_bundle, unreached_steps
from saanphaen.web.processes.test_runs.forms import (
    AdvanceTimeForm,
    ScenarioForm,
)
from saanphaen.web.processes.text.expressions.instance_data import DescribedData, describe_instance_data
from saanphaen.web.processes.text.expressions.known_values import KnownValues
from saanphaen.web.processes.text.tables.cells import column_heading, format_result
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.due_dates import explain_period_rule
from saanphaen.workflows.organization.roles import split_group, unit_of
from saanphaen.workflows.simulation.test_runs.coverage import unreached_elements, untaken_flows
from saanphaen.workflows.simulation.test_runs.criteria import TableResult
from saanphaen.workflows.simulation.test_runs.reminders import reminders
from saanphaen.workflows.simulation.test_runs.runner import AppliedMove, DraftTestRun, MoveRefused, RefusalReason
from saanphaen.workflows.simulation.test_runs.scenarios import outcome_of
from saanphaen.workflows.simulation.test_runs.script import AdvanceToLastDay, MessageMove, OptionalStepMove, TaskAnswer
from saanphaen.workflows.simulation.test_runs.storage import StoredTestRun

MAX_MESSAGES_SHOWN: Final = 100
REFUSAL_MESSAGES: Final[dict[RefusalReason, LazyString]] = {
    RefusalReason.NO_TASK: _l("This task is no longer open."),
    RefusalReason.NO_RECEIVER: _l("Nothing is waiting for this message any more."),
    RefusalReason.PAST: _l("Time only moves forward: choose a later day, or go back a step."),
    RefusalReason.TOO_FAR: _l("A test run can cover at most ten years."),
    RefusalReason.TOO_MANY: _l("A test run has two hundred steps at most."),
    RefusalReason.TOO_LONG: _l("This is taking too long. The process may be in a loop."),
    RefusalReason.NO_CHOICE: _l("This step cannot be started any more."),
    RefusalReason.OWN_ANSWER: _l("No example fits the next form: answer it yourself, then continue."),
    RefusalReason.CRITERIA: _l(
        "The draft's tables block the sample project, so the committee cannot approve the list. Change the start "
        "settings or the tables."
    ),
    RefusalReason.REFUSED: _l("The process cannot handle this."),
}


@dataclass(frozen=True, slots=True)
class DraftTestTaskRow:
    """A task that would appear in a user's inbox."""

    key: str
    task: Task
    holder: str
    working_days: int | None
    due: Mapping[str, object]
    """The explanation of the due date, for due_sum.html."""


@dataclass(frozen=True, slots=True)
class OutgoingMessage:
    """A reminder or message that would be sent."""

    at: dt.datetime
    text: str
    recipient_names: str


@dataclass(frozen=True, slots=True)
class MoveRow:
    """A move that the tester has made."""

    at: dt.datetime
    text: str
    outcome: str


@dataclass(frozen=True, slots=True)
class AutomaticStepRow:
    """An automatic step with the data that it returned."""

    element_id: str
    name: str
    data: DescribedData
    is_chosen: bool  # The tester chose the data instead of using the example.


@dataclass(frozen=True, slots=True)
class DraftTestPage:
    """Everything that the page of a test run shows."""

    draft: Draft
    now: dt.datetime
    instance: Instance | None
    is_over: bool
    is_changed: bool  # The draft was edited after the test run began.
    current_position: InstancePosition
    steps: Sequence[Step]
    unreached: UnreachedSteps
    dashed_ids: Sequence[str]  # The elements and flows that a finished run has left out.
    tasks: Sequence[DraftTestTaskRow]
    choices: Sequence[AdHocChoice]  # The optional work that can be started.
    automatic_steps: Sequence[AutomaticStepRow]
    table_rows: Sequence[tuple[str, Sequence[str]]]  # The name of each table that no step calls, with its results.
    # The messages for which the process is waiting.
    awaited: Sequence[Awaited]
    incident_rows: Sequence[tuple[str, str]]  # Each incident's step and error.
    # The next time to which the test run can advance.
    next_moment: dt.datetime | None
    outgoing_messages: Sequence[OutgoingMessage]
    applied_moves: Sequence[MoveRow]
    unreplayed_count: int  # The number of moves that could not be replayed.
    # Why a move could not be made.
    refused: str
    day: AdvanceTimeForm
    scenario: ScenarioForm


def build_test_run_page(
    read: Reading,
    draft: Draft,
    stored_run: StoredTestRun,
    test_run: DraftTestRun,
    *,
    day: AdvanceTimeForm | None = None,
    scenario: ScenarioForm | None = None,
) -> DraftTestPage:
    """Describe the state of a test run. `read` reads the installation's database, not the test run's."""
    instance = test_run.instance
    incidents = test_run.incidents
    progress = InstancePosition([], frozenset(), [], {})
    steps: Sequence[Step] = ()
    if instance is not None:
        with test_run.reading() as test_run_read:
            progress = find_instance_position(test_run_read, instance.id, late=stuck_elements(incidents))
            steps = steps_of(test_run_read.deployments.xml(instance.definition_id), instance.process_id)
    names = {element: name for process in test_run.processes for element, name in element_names(process).items()}
    known_values = KnownValues(test_run.processes, read.drafts.files(draft.id), include_all_fields=True).of_all_steps()
    waiting = test_run.tasks
    next_move = test_run.next_clock_move
    holders = describe_task_holders(read, [task for _answer, task in waiting])
    bundle = tested_bundle(draft, read.drafts.bundles(draft.id))
    outcome = outcome_of(test_run, stored_run.script)
    dashed_ids = []
    if bundle is not None and test_run.is_over:
        dashed_ids = [element.id for element in unreached_elements(bundle.process, [outcome])]
        dashed_ids += untaken_flows(bundle.process, outcome)
    return DraftTestPage(
        draft=draft,
        now=test_run.now,
        instance=instance,
        is_over=test_run.is_over,
        is_changed=read.drafts.is_edited_since(draft.id, stored_run.revision),
        current_position=progress,
        steps=steps,
        unreached=unreached_steps(read, bundle, [outcome]),
        dashed_ids=dashed_ids,
        tasks=[_task_row(read, test_run, answer, task, holders[task.id]) for answer, task in waiting],
        choices=[choice for _instance, choice in test_run.choices],
        automatic_steps=[
            AutomaticStepRow(
                element,
                names.get(element, element),
                describe_instance_data(values, known_values),
                element in stored_run.script.answers,
            )
            for element, values in test_run.stub_results.items()
        ],
        table_rows=[_table_row(result) for result in test_run.table_results],
        awaited=test_run.awaited_events,
        incident_rows=[
            (names.get(incident.element_id or "", incident.element_id or ""), describe_incident(incident))
            for incident in incidents
        ],
        next_moment=next_move[0] if next_move else None,
        outgoing_messages=outgoing_messages(read, test_run)[-MAX_MESSAGES_SHOWN:],
        applied_moves=[_move_row(applied) for applied in test_run.applied_moves],
        unreplayed_count=len(stored_run.script.moves) - len(test_run.applied_moves),
        refused=explain_refused_move(test_run.refused) if test_run.refused else "",
        day=day or AdvanceTimeForm(test_run),
        scenario=scenario or ScenarioForm(instance="scenario"),
    )


def _table_row(result: TableResult) -> tuple[str, list[str]]:
    grid = result.table.grid
    if grid is None or result.rows is None:
        return translated(grid.name) if grid else result.table.key, [str(INCIDENT_MESSAGES["decision_error"])]
    lines = [
        " · ".join(f"{column_heading(column)}: {format_result(row.get(column.text))}" for column in grid.outputs)
        for row in result.rows
    ]
    return translated(grid.name), lines or [_("No rule matches.")]


def task_url_key(answer: TaskAnswer) -> str:
    """Return the key that identifies an open task in a URL. `place` distinguishes several tasks of one step."""
    return f"{answer.place}:{answer.element_id}"


def parse_task_url_key(text: str) -> TaskAnswer:
    """Return an empty answer for the task that a key identifies."""
    place, _separator, element = text.partition(":")
    return TaskAnswer(element_id=element, place=int(place) if place.isdecimal() and len(place) <= len("999") else 0)


def explain_refused_move(refused: MoveRefused) -> str:
    """Explain why a move cannot be made."""
    return str(INCIDENT_MESSAGES.get(refused.code, REFUSAL_MESSAGES[refused.why]))


def outgoing_messages(read: Reading, test_run: DraftTestRun) -> list[OutgoingMessage]:
    """Return the reminders, notices and messages to other processes that would have been sent by now."""
    events = test_run.recorded_events
    messages = []
    for task_id, task in events.tasks.items():
        for reminder in reminders(read.session, task, min(test_run.now, events.ended.get(task_id, test_run.now))):
            recipients = ", ".join(describe_audience(audience) for audience in reminder.audiences)
            text = _("Reminder of “%(task)s”, %(when)s", task=reminder.task, when=describe_timing(reminder.days))
            messages.append(OutgoingMessage(reminder.at, str(text), recipients))
    for notice in test_run.notices:
        roles = (role_display_name(split_group(position)[0]) for position in notice.positions)
        messages.append(OutgoingMessage(notice.at, notice.text, ", ".join(roles)))
    for message in test_run.sent_messages:
        text = _("Message “%(name)s”", name=label(PROCESS_MESSAGES, message.name))
        messages.append(
            OutgoingMessage(message.at, str(text), str(_("another process (%(key)s)", key=message.correlation_key)))
        )
    return sorted(messages, key=lambda message: message.at)


def _task_row(read: Reading, test_run: DraftTestRun, answer: TaskAnswer, task: Task, holder: str) -> DraftTestTaskRow:
    return DraftTestTaskRow(
        key=task_url_key(answer),
        task=task,
        holder=holder,
        working_days=directory().day_counter(read.session, test_run.now)(task.due_at),
        due=_due_facts(read, task, test_run.recorded_events.tasks[task.id]) if task.due_at else {},
    )


def _due_facts(read: Reading, task: Task, created: engine.events.TaskCreated) -> dict[str, object]:
    rule = created.due_date
    calculation = explain_period_rule(
        read.session, rule, day_of(created.at), unit_of(created.candidate_groups), areas_of
    )
    # A test run's deadline has no history and no page of its own.
    deadline = {"state": "running", "due": task.due_at, "task_id": ""}
    return {
        **due_rule_context(rule if isinstance(rule, str) else "", calculation),
        "deadline": deadline,
        "moves": [],
        "names": {},
    }


def _move_row(applied: AppliedMove) -> MoveRow:
    move = applied.move
    if isinstance(move, TaskAnswer):
        outcome = labels.label(labels.OUTCOMES, move.outcome) if move.outcome else ""
        return MoveRow(applied.at, str(_("“%(step)s” is done", step=applied.step)), outcome)
    if isinstance(move, MessageMove):
        return MoveRow(
            applied.at, str(_("Message “%(name)s” has arrived", name=label(PROCESS_MESSAGES, move.name))), ""
        )
    if isinstance(move, OptionalStepMove) and not move.chosen:
        return MoveRow(applied.at, str(_("“%(step)s” is done", step=applied.step)), "")
    if isinstance(move, OptionalStepMove):
        return MoveRow(applied.at, str(_("“%(step)s” was started by choice", step=applied.step)), "")
    if isinstance(move, AdvanceToLastDay):
        return MoveRow(applied.at, str(_("Time advanced to the last day of “%(step)s”", step=applied.step)), "")
    return MoveRow(applied.at, str(_("Time advanced to %(day)s", day=weekday_date(move.until))), "")
