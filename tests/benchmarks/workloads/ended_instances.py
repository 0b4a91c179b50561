"""An engine with a little open work and any number of ended instances, and the everyday operations on it.

An instance of the process waits at a user task with a timer, then for an external job, and then for a message.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator
from functools import partial
from typing import Final

from sqlalchemy import text

from saanphaen.engine import Actor, Condition, InboxFilter, ProcessEngine, Query, TaskFilter, TaskList, UnitOfWork
from saanphaen.engine.store import HistoryRow, InstanceRow, JobRow, MessageRow, SubjectRow, TaskRow

_DIAGRAM: Final = b"""<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
    xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" id="orders" targetNamespace="https://saanphaen.org/bench">
  <message id="payment" name="paid">
    <extensionElements><zeebe:subscription correlationKey="=order"/></extensionElements>
  </message>
  <process id="order" isExecutable="true">
    <startEvent id="start"/>
    <userTask id="approve" name="Approve">
      <extensionElements>
        <zeebe:userTask/>
        <zeebe:assignmentDefinition candidateGroups="clerks"/>
        <zeebe:taskSchedule dueDate='=now() + duration("P3D")'/>
      </extensionElements>
    </userTask>
    <boundaryEvent id="expired" attachedToRef="approve">
      <timerEventDefinition><timeDuration>P30D</timeDuration></timerEventDefinition>
    </boundaryEvent>
    <serviceTask id="ship"><extensionElements><zeebe:taskDefinition type="ship"/></extensionElements></serviceTask>
    <receiveTask id="pay" messageRef="payment"/>
    <endEvent id="end"/>
    <sequenceFlow id="to_approve" sourceRef="start" targetRef="approve"/>
    <sequenceFlow id="to_ship" sourceRef="approve" targetRef="ship"/>
    <sequenceFlow id="to_pay" sourceRef="ship" targetRef="pay"/>
    <sequenceFlow id="to_end" sourceRef="pay" targetRef="end"/>
    <sequenceFlow id="to_expiry" sourceRef="expired" targetRef="end"/>
  </process>
</definitions>"""
CLERK: Final = Actor("mali", groups=frozenset({"clerks"}))
_COLLEAGUE: Final = Actor("niran", groups=frozenset({"clerks"}))
_OPEN_INSTANCES: Final = 50
_ENDED_INSTANCE: Final = 1  # The first instance, which is the model of all ended ones.
_FIRST_COPY: Final = 10_000  # Higher than any ID that the engine has issued by then.
_NUMBER: Final = f"({_FIRST_COPY} + copy.number)"
_KEY: Final = f"'order-' || {_NUMBER}"
# For each table, the condition of the model's rows and the columns in which a copy differs.
_COPIES: Final = {
    InstanceRow: (f"id = {_ENDED_INSTANCE}", {"id": _NUMBER, "root_id": _NUMBER, "business_key": _KEY}),
    SubjectRow: ("key = 'order-0'", {"id": _NUMBER, "key": _KEY, "words": _KEY}),
    TaskRow: (f"instance_id = {_ENDED_INSTANCE}", {"id": _NUMBER, "instance_id": _NUMBER, "business_key": _KEY}),
    JobRow: (f"instance_id = {_ENDED_INSTANCE}", {"id": f"{_NUMBER} * 10 + id", "instance_id": _NUMBER}),
    MessageRow: (f"instance_id = {_ENDED_INSTANCE}", {"id": _NUMBER, "instance_id": _NUMBER, "correlation_key": _KEY}),
    HistoryRow: (f"instance_id = {_ENDED_INSTANCE}", {"instance_id": _NUMBER}),
}

Operation = Callable[[UnitOfWork], object]


class Orders:
    """Fills an engine's database, and provides the operations whose cost must not grow with its ended instances."""

    def __init__(self, engine: ProcessEngine) -> None:
        self.engine = engine
        self._started = 0
        engine.deploy({"order.bpmn": _DIAGRAM})
        for _name, operation in self.life_of_an_order():
            with engine.unit_of_work(CLERK) as uow:
                operation(uow)
        with engine.unit_of_work(_COLLEAGUE) as uow:
            self._waiting = [self._start(uow) for _ in range(_OPEN_INSTANCES)]
        tasks = engine.tasks()
        for task in tasks[:5]:
            engine.claim(task.id, CLERK)
        self._cursor = tasks[-5]

    def analyse(self) -> None:
        """Let the database collect statistics, which go out of date when ended instances are added."""
        with self.engine.unit_of_work() as uow:
            uow.session.execute(text("ANALYZE"))

    def add_ended(self, count: int, *, with_history: bool = True) -> None:
        """Copy the rows of the ended instance, which is much faster than running as many. Call this once."""
        numbers = (
            f"WITH RECURSIVE copy(number) AS (SELECT 1 UNION ALL SELECT number + 1 FROM copy WHERE number < {count})"
        )
        with self.engine.unit_of_work() as uow:
            for row_class, (is_model, changes) in _COPIES.items():
                if row_class is HistoryRow and not with_history:
                    continue
                table = row_class.__table__
                names = table.c.keys()
                values = ", ".join(changes.get(name, name) for name in names)
                model = f"(SELECT * FROM {table} WHERE {is_model} LIMIT 100) model"
                copies = f"{numbers} SELECT {values} FROM copy CROSS JOIN {model}"
                uow.session.execute(text(f"INSERT INTO {table} ({', '.join(names)}) {copies}"))
                if "id" in names and uow.session.connection().dialect.name == "postgresql":
                    uow.session.execute(text(f"SELECT setval('{table}_id_seq', max(id)) FROM {table}"))

    def life_of_an_order(self) -> Iterator[tuple[str, Operation]]:
        """Yield the commands that take a new instance to its end. Commit each before you ask for the next."""
        yield "start", self._start
        key = f"order-{self._started - 1}"
        (task,) = self.engine.tasks(business_key=key)
        yield "complete", lambda uow: uow.tasks.complete(task.id, {"approved": True})
        jobs = []
        yield "fetch-job", lambda uow: jobs.extend(uow.jobs.fetch("ship"))
        yield "finish-job", lambda uow: uow.jobs.finish(jobs[0].id)
        yield "message", lambda uow: uow.messages.correlate("paid", key)

    def lists(self) -> dict[str, Operation]:
        """Return the queries about open work by name. The clerk has completed the task of every ended instance."""
        instance = self._waiting[-1]
        next_week = instance.started_at + dt.timedelta(days=7)
        task_filters = {
            "all": TaskFilter(),
            "actor": TaskFilter(actor=CLERK),
            "group": TaskFilter(candidate_groups=["clerks"], unassigned=True),
            "assignee": TaskFilter(assignee=CLERK.id),
            "unassigned": TaskFilter(state="created"),
            "without-candidates": TaskFilter(without_candidates=True),
            "step": TaskFilter(process_id="order", element_id="approve"),
            "due": TaskFilter(due_before=next_week),
            "instance": TaskFilter(instance_id=instance.id),
            "instances": TaskFilter(instance_ids=[waiting.id for waiting in self._waiting[:5]]),
            "root": TaskFilter(root_id=instance.id),
            "key": TaskFilter(business_key=instance.business_key),
        }
        instance_filters = {
            "active": {"state": "active"},
            "suspended": {"state": "suspended"},
            "process": {"state": "active", "process_id": "order"},
            "version": {"state": "active", "definition_id": instance.definition_id},
            "next-page": {"state": "active", "after": instance.id},
            "key": {"business_key": instance.business_key, "limit": 1},
            "children": {"parent_id": instance.id, "limit": 1},
            "root": {"root_id": instance.id, "limit": 1},
            "incident": {"state": "active", "with_incident": True},
        }
        inbox = InboxFilter(person=CLERK.id, groups=CLERK.groups)
        open_lists = (TaskList.TO_DO, TaskList.MINE, TaskList.TAKEABLE, TaskList.WAITING)
        operations: dict[str, Operation] = {
            "tasks-next-page": partial(_find_tasks, TaskFilter(), after=self._cursor),
            "tasks-of-key-newest": lambda uow: uow.tasks.open_for(instance.business_key, limit=1),
            "tasks-completed-in-instance": partial(
                _find_tasks, TaskFilter(instance_id="1", state="completed"), limit=1
            ),
            "inbox-counts": lambda uow: uow.inbox.counts(dict.fromkeys(open_lists, 99), inbox),
            "inbox-counts-by-due": lambda uow: uow.inbox.count_by_due(TaskList.TO_DO, inbox, [next_week]),
            "search-tasks": lambda uow: uow.queries.tasks(Query([Condition("state", ["created", "assigned"])])),
            "search-instances": lambda uow: uow.queries.instances(Query([Condition("state", ["active"])])),
            "search-tasks-newest": lambda uow: uow.queries.tasks(
                Query([Condition("state", ["created"])], ["-created_at"])
            ),
            "search-instances-newest": lambda uow: uow.queries.instances(
                Query([Condition("state", ["active"])], ["-started_at"])
            ),
            "standings": lambda uow: uow.standings.count(instance.definition_id),
            "overview": lambda uow: uow.standings.overview(instance.definition_id).total(),
            "jobs": lambda uow: uow.jobs.find(),
            "jobs-of-instance": lambda uow: uow.jobs.find(instance_id=instance.id, limit=1),
            "jobs-troubled": lambda uow: uow.jobs.find(troubled=True),
            "timers-due": lambda uow: (uow.jobs.due(100), uow.jobs.count_due(), uow.jobs.earliest_due()),
            "incidents": lambda uow: uow.incidents.find(process_id="order"),
        }
        for name, wanted in task_filters.items():
            operations[f"tasks-{name}"] = partial(_find_tasks, wanted)
            operations[f"tasks-{name}-by-due"] = partial(_find_tasks, wanted, order="due")
            operations[f"tasks-{name}-count"] = lambda uow, wanted=wanted: uow.tasks.count(wanted)
        for name, criteria in instance_filters.items():
            operations[f"instances-{name}"] = lambda uow, criteria=criteria: uow.instances.find(**criteria)
        for which in open_lists:
            operations[f"inbox-{which}"] = lambda uow, which=which: uow.inbox.page(which, inbox, limit=50)
        return operations

    def _start(self, uow: UnitOfWork):
        key = f"order-{self._started}"
        self._started += 1
        return uow.instances.start("order", {"order": key}, key)


def _find_tasks(wanted: TaskFilter, uow: UnitOfWork, **options) -> object:
    return uow.tasks.find(wanted, **options)
