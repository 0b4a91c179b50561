"""Evaluates who may do a user task. An expression that names nobody must not open the task to everyone."""

from __future__ import annotations

from collections.abc import Iterator

from saanphaen.engine.bpmn.juel import comma_list_to_feel
from saanphaen.engine.bpmn.model import Expression, UserTaskSettings
from saanphaen.engine.interpreter.contract import StepContext, StepFailed, Wait
from saanphaen.engine.interpreter.expressions import (
    EXPRESSION_ERROR,
    as_whole_number,
    describe,
    evaluate_strictly,
)
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.search_text import storable


class Assignment:
    """Evaluates the assignment expressions of one task. Its methods raise `StepFailed` for an unusable value."""

    def __init__(self, scope: Scope, context: StepContext, element_id: str) -> None:
        self._scope = scope
        self._context = context
        self._element_id = element_id

    def assignee(self, expression: Expression | None) -> str | None:
        """Return the assignee, or None if the value is null or blank."""
        if expression is None or (value := self._evaluate(expression)) is None:
            return None
        name = self._require_text(value, expression, "an assignee")
        return name if name.strip() else None

    def candidates(self, expression: Expression | None) -> tuple[str, ...]:
        """Return the distinct names in a comma-separated text or in a list, which may be nested."""
        if expression is None:
            return ()
        # `written` is the original text of an expression that was translated from Java's `${…}` syntax.
        entries = comma_list_to_feel(expression.written) if expression.written else ()
        if sum(map(len, entries)) > 1:
            values = [self._evaluate_entry(parts) for parts in entries]
        else:
            evaluated = self._evaluate(expression)
            values = [] if evaluated is None else [evaluated]
        names = (name.strip() for value in values for name in self._flatten_names(value, expression))
        return tuple(dict.fromkeys(filter(None, names)))

    def ensure_restricted(self, settings: UserTaskSettings, wait: Wait) -> None:
        """Fail if the diagram restricts the task but the evaluated values do not.

        An assignee does not replace missing candidates, because releasing the task would open it to everyone.
        """
        if wait.candidate_groups or wait.candidate_users:
            return
        restriction = settings.candidate_groups or settings.candidate_users
        if restriction is None and not wait.assignee:
            restriction = settings.assignee
        if restriction is not None:
            raise self._failure("somebody who may do the task", restriction, self._evaluate(restriction))

    def _evaluate_entry(self, parts: tuple[str, ...]) -> object:
        """Evaluate one entry of `${offices},head_${unit}`. Only an expression that is the whole entry may be a list."""
        expressions = [Expression(part, is_feel=True) for part in parts]
        values = [self._evaluate(expression) for expression in expressions]
        if len(values) == 1 and isinstance(values[0], list):
            return values[0]
        return "".join(
            self._require_text(value, expression, "a name")
            for value, expression in zip(values, expressions, strict=True)
        )

    def _flatten_names(self, value: object, expression: Expression) -> Iterator[str]:
        pending: list[object] = [value.split(",") if isinstance(value, str) else value]
        while pending:
            entry = pending.pop()
            if isinstance(entry, list):
                pending += reversed(entry)
            elif isinstance(entry, str) and storable(entry):
                yield entry
            else:
                raise self._failure("a text or a list of texts", expression, value)

    def _require_text(self, value: object, expression: Expression, expected: str) -> str:
        if isinstance(value, str) and storable(value):
            return value
        if (number := as_whole_number(value)) is None:
            raise self._failure(expected, expression, value)
        return str(number)

    def _evaluate(self, expression: Expression) -> object:
        return evaluate_strictly(expression, self._scope, self._context, self._element_id)

    def _failure(self, expected: str, expression: Expression, value: object) -> StepFailed:
        actual = describe(value, expression, self._scope)
        return StepFailed(
            self._element_id, EXPRESSION_ERROR, f"Expected {expected} from {expression.text!r}, but got {actual}."
        )
