"""A trial that goes on by itself: everybody answers at noon of the last day, with examples and the first choice."""

from __future__ import annotations

import dataclasses

from web.processes.trials.forms import answered, task_form
from web.text.formatting import bangkok_date
from workflows.trials.playing import MOST_MOVES, Hindrance, MoveRefused, Trial, noon_of
from workflows.trials.script import Answer, LastDay, Message, Move
from workflows.trials.stand_ins import MESSAGES


def go_on(trial: Trial) -> None:
    """Play on until the run has ended, or waits for something that only a person can say.

    Raises:
        MoveRefused: It cannot go on as it stands.
    """
    for _move in range(MOST_MOVES):
        move = None if trial.is_over else _next(trial)
        if move is None:
            return
        trial.do(move)


def _next(trial: Trial) -> Move | None:
    """Return what happens next when everybody takes the time there is, None where nothing does."""
    if waiting := trial.tasks:
        answer, task = min(waiting, key=lambda each: each[1].due_at or trial.now)
        if task.due_at is not None and noon_of(task.due_at) > trial.now:
            return LastDay(element_id=answer.element_id, place=answer.place)
        return _by_example(trial, answer)
    if expected := trial.expected:
        first = expected[0]
        values = MESSAGES.get(first.name, {})
        return Message(name=first.name, key=first.correlation_key, values=values, signal=first.kind == "signal")
    following = trial.next_move
    return following[1] if following else None


def _by_example(trial: Trial, answer: Answer) -> Answer:
    task = trial.task(answer)
    bound = answered(task_form(trial, task), task.variables, None, bangkok_date(trial.now))
    if bound.errors:
        raise MoveRefused(Hindrance.OWN_ANSWER)
    outcome = str(bound.outcome.value) if bound.outcome else None
    return dataclasses.replace(answer, values=dict(bound.values), outcome=outcome)
