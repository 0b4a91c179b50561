"""The calendar, cycle dates and variables with which one schedule is calculated.

A schedule forecasts the dates of a process's steps without running it. A cycle is one round of planning, whose calendar
sets a date for each main step. A unit is the province or cluster of provinces that writes a plan.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from functools import partial
from itertools import chain, takewhile
from typing import Any, Final

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen import engine
from saanphaen.engine import Expression, Variables
from saanphaen.workflows.core.calendar import BANGKOK, DueDates, UnitCalendar, day_of, moment_of, read_calendar
from saanphaen.workflows.core.calendar.errors import PeriodTooLong
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import areas_or_nation, cluster_of
from saanphaen.workflows.deadlines.impact.results import NoScheduleReason, NotCalculable
from saanphaen.workflows.deadlines.impact.statutory import expected_results
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.records import CYCLE_DUES
from saanphaen.workflows.plans.rules.steps import calendar_steps_for
from saanphaen.workflows.plans.schedule.cycles import USUAL_NOTICE_DAYS, plan_key
from saanphaen.workflows.plans.schedule.due_dates import CycleDueDates
from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.processes.cycle_dates import CYCLE_DUE

CycleDays = Mapping[str, tuple[dt.date, bool]]
"""The date of each calendar step, and whether an order has changed it."""

UNKNOWN: Final = object()
"""The value of an expression that cannot be evaluated in advance."""
_NOON: Final = dt.time(12)
_AND: Final = re.compile(r"\s+and\s+(?!time\b)")
_PARENTHESES: Final = re.compile(r'\((?:[^()"]|"[^"\\]*")*\)')
_BINDS_LOOSER_THAN_AND: Final = re.compile(r"\b(or|if|satisfies|for|function)\b")


class CycleCalendars:
    """The dates of some cycles, read with one query."""

    def __init__(self, session: Session, cycle_ids: Collection[int]) -> None:
        self._days: dict[tuple[int, str], dict[str, tuple[dt.date, bool]]] = {}
        for row in chain.from_iterable(CYCLE_DUES.of_each(session, cycle_ids).values()):
            self._days.setdefault((row.cycle_id, row.unit), {})[row.step] = day_of(row.due), row.due != row.original_due

    def days_for_unit(self, cycle_id: int, unit: str) -> CycleDays:
        """Return the cycle's general dates (stored under the unit ""), overridden by the unit's own dates."""
        return self._days.get((cycle_id, ""), {}) | self._days.get((cycle_id, unit), {})


class _CachedDueDates(DueDates):
    """Counts each period from each day once, because many tasks of a schedule share their due date."""

    def __init__(self) -> None:
        super().__init__(areas_of)
        self._cache: dict[tuple[str, dt.datetime, str], dt.datetime] = {}

    @override
    def resolve(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> dt.datetime:
        if not isinstance(value, str):
            return super().resolve(session, value, now=now, variables=variables)
        key = (value, now, str(variables.get("unit") or ""))
        if key not in self._cache:
            self._cache[key] = super().resolve(session, value, now=now, variables=variables)
        return self._cache[key]


class _InMemoryCycleDueDates(CycleDueDates):
    """The due date rules of real tasks, applied to cycle dates that are already in memory."""

    def __init__(self, days: CycleDays) -> None:
        super().__init__(_CachedDueDates())
        self._days = days

    @override
    def _calendar_day(self, session: Session, step: str, variables: Variables) -> tuple[dt.date, bool] | None:
        return self._days.get(step)

    @override
    def _return_day(self, session: Session, plan_key: str) -> None:
        return None


class ScheduleContext:
    """Evaluates expressions and due dates for one unit in one cycle.

    `by_letter` means that the national review takes place outside this installation, by official letter.
    """

    def __init__(
        self, session: Session, unit: str, start: dt.date, days: CycleDays, cycle: Cycle | None, *, by_letter: bool
    ) -> None:
        self.unit = unit
        self.start = start
        self.calendar = read_calendar(session, areas_of(session, unit))
        self.days_off = self.calendar.non_working_days
        self.notice_days = cycle.notice_days if cycle else USUAL_NOTICE_DAYS
        self.expected_results = expected_results(by_letter=by_letter)
        self.depends_on_unit = False
        """Whether a choice or duration has read the unit, so that the dates do not apply to other units."""
        self._unit_variables = {"unit", "plan_key", "cluster_key"}
        self._unit_expressions: list[tuple[Expression, Variables, str]] = []
        self._session = session
        self._due_dates = _InMemoryCycleDueDates(days)
        unit_calendar = UnitCalendar(areas_or_nation)
        self._functions: dict[str, Callable[..., Any]] = {
            engine.ADD_WORKING_DAYS: partial(unit_calendar.add, session),
            engine.WORKING_DAYS_BETWEEN: partial(unit_calendar.between, session),
        }
        # Without a cycle, infer its kind: only annual action plans have a step that ranks projects.
        assumed_kind = CycleKind.ACTION_PLAN if "ranking" in days else CycleKind.NEW_PLAN
        code, kind = (cycle.code, cycle.kind) if cycle else ("", str(assumed_kind))
        self._cycle_variables = {"cycle": code, "kind": kind} if days else {}
        self.variables = self._start_variables(unit)
        self.deadlines = {step: day for step in days if (day := self.due(CYCLE_DUE + step, start, self.variables))}
        stages = (step.code for step in calendar_steps_for(kind) if days and step.code != "cluster_inputs")
        self.done_earlier = frozenset(takewhile(lambda stage: stage not in days, stages))
        """The stages that an office finished before it started a cycle halfway."""

    def _start_variables(self, unit: str) -> dict[str, object]:
        if not self._cycle_variables:
            return {"unit": unit}
        code = self._cycle_variables["cycle"]
        keys = {"plan_key": plan_key(code, unit), "cluster_key": plan_key(code, cluster_of(unit) or unit)}
        return {"unit": unit, **self._cycle_variables, **keys}

    def slack(self, day: dt.date, limit: dt.date) -> int:
        """Return the working days from a day to a limit. A later day gives a negative number, even on a weekend."""
        days = self.days_off.between(day, limit)
        return min(days, -1) if day > limit else days

    def track_unit_dependency(self, expression: Expression, variables: Variables, target: str = "") -> None:
        """Record whether an expression depends on the unit.

        If it does, the variable `target` that receives its value depends on the unit too. Without a target, the
        schedule does.
        """
        if expression.is_feel and any(name in expression.text for name in self._unit_variables):
            self._unit_expressions.append((expression, dict(variables), target))
            if target:
                self._unit_variables.add(target)
            else:
                self.depends_on_unit = True

    def choices_for(self, unit: str) -> list[object]:
        """Return the results that the choices and durations tracked so far would have in a unit.

        Units with equal results and calendars have the same schedule. A list only gives a number of instances.
        """
        own = self._start_variables(unit)
        results: list[object] = []
        for expression, variables, target in self._unit_expressions if self.depends_on_unit else ():
            scope = {**variables, **own}
            value = self.value(expression, scope, self.start)
            if target:
                own[target] = value
            else:
                results += [len(value) if isinstance(value, list) else value, self._is_ruled_out(expression, scope)]
        return results

    def value(self, expression: Expression, variables: Variables, day: dt.date) -> object:
        """Evaluate an expression on a day. As in the engine, a missing variable is null."""
        if not expression.is_feel:
            return expression.text
        with suppress(engine.FeelError):
            return engine.compile_expression(expression.text).evaluate(
                variables, now=moment_of(day, _NOON), zone=BANGKOK, functions=self._functions, names_are_variables=True
            )
        return None

    def evaluate_constant(self, expression: Expression, variables: Variables) -> object:
        """Evaluate an expression that needs neither the clock nor an unknown variable, or return `UNKNOWN`."""
        names = _variables_read(expression)
        if names is None or not names <= variables.keys():
            return False if self._is_ruled_out(expression, variables) else UNKNOWN
        return self.value(expression, variables, self.start)

    def _is_ruled_out(self, condition: Expression, variables: Variables) -> bool:
        """Return whether a condition joins tests with "and", of which a test of the unit is known to fail."""
        tests = [Expression(text, is_feel=True) for text in _AND.split(condition.text)]
        outer_text = _PARENTHESES.sub("()", condition.text)
        if len(tests) == 1 or _BINDS_LOOSER_THAN_AND.search(outer_text) or None in map(_variables_read, tests):
            return False
        unit_tests = (test for test in tests if self._unit_variables.intersection(_variables_read(test) or ()))
        return any(self.evaluate_constant(test, variables) is False for test in unit_tests)

    def due(self, value: object, day: dt.date, variables: Variables) -> dt.date | None:
        """Return the due date of a task that opens on a day, or None if the value is no due date."""
        try:
            now = moment_of(day, _NOON)
            return day_of(self._due_dates.resolve(self._session, value, now=now, variables=variables))
        except (ValueError, OverflowError) as error:
            if isinstance(error.__cause__ or error, PeriodTooLong | OverflowError):
                raise NotCalculable(NoScheduleReason.TOO_LARGE) from error
            return None


def _variables_read(expression: Expression) -> frozenset[str] | None:
    """Return the variables that an expression reads, or None if it is invalid or reads the clock."""
    if not expression.is_feel:
        return frozenset()
    try:
        compiled = engine.compile_expression(expression.text)
    except engine.FeelError:
        return None
    return None if compiled.may_read & {"now", "today"} else compiled.names | compiled.like_functions
