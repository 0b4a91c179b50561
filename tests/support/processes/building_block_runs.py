"""Runs a process made of the editor's building blocks for three months, answering every task."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping

from sqlalchemy.orm import Session

from saanphaen.engine import DiagramSteps, ElementKind, InstanceState, Ports, Rehearsal

EVERYTHING = {"units": ["province_strategy", "deputy_governor"], "question": "ข้อมูลปี 2570", "comment": "เพราะ"}


class Weekdays:
    """A calendar without holidays."""

    def add(self, session: Session, day: dt.date, count: int, unit: str) -> dt.date:  # noqa: ARG002 - of the port
        while count:
            day += dt.timedelta(days=1)
            count -= day.weekday() < 5
        return day

    def between(self, session: Session, start: dt.date, end: dt.date, unit: str) -> int:
        raise NotImplementedError

    def resolve(
        self,
        session: Session,  # noqa: ARG002 - of the port
        value: object,
        *,
        now: dt.datetime,
        variables: Mapping[str, object],  # noqa: ARG002 - of the port
    ) -> dt.datetime:
        return now + dt.timedelta(days=int(str(value).removeprefix("working-days:")))


def play_pieces(files: Mapping[str, bytes], first: str = "approve") -> tuple[InstanceState, set[str]]:
    """Return the final state and the tasks that never opened.

    Each task gets the outcome `first` once, and is approved after that.
    """
    opened_steps: list[str] = []

    def answer(step: str, _variables: Mapping[str, object]) -> Mapping[str, object]:
        opened_steps.append(step)
        return {**EVERYTHING, "outcome": first if opened_steps.count(step) == 1 else "approve"}

    diagram = next(content for name, content in files.items() if name.endswith(".bpmn"))
    tasks = [step.id for step in DiagramSteps(diagram).steps() if step.kind is ElementKind.USER_TASK]
    answers = {task: lambda variables, task=task: answer(task, variables) for task in tasks}
    play = Rehearsal(files, answers=answers, ports=Ports(calendar=Weekdays(), working_days=Weekdays())).start(
        {"unit": "TH-52"}
    )
    for _month in range(3):
        play.forward(days=31)
    return play.state, set(tasks) - set(opened_steps)
