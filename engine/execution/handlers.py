"""Calls the application's service task handlers in the engine's transaction, so they roll back with the step."""

from __future__ import annotations

from asyncio import CancelledError
from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager
from dataclasses import replace
from types import TracebackType
from typing import Any

from sqlalchemy.exc import DBAPIError

from saanphaen.engine import codec
from saanphaen.engine.errors import AsyncCallback, InvalidVariables
from saanphaen.engine.execution.signal_exits import raised_by_signal_handler
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.interpreter.contract import StepFailed, Variables
from saanphaen.engine.logs import EventLog
from saanphaen.engine.ports import BpmnError, CallAgain, HandlerContext, TaskHandler
from saanphaen.engine.store.errors import describe_missing_object

log = EventLog(__name__)


class HandlerCalls:
    """Calls the handlers of one step. As a context manager, it rolls back their writes if the step fails.

    `facts` has the instance's IDs, business key and diagram for the handlers. `refusal` returns the reason why the
    instance may not use a job type, or an empty string.
    """

    def __init__(self, tx: Transaction, facts: Mapping[str, Any], refusal: Callable[[str], str] | None = None) -> None:
        self._refusal = refusal
        self._tx = tx
        self._facts = facts
        self._uses_savepoint = False
        self._savepoint: AbstractContextManager[None] | None = None
        self._completed_calls: list[tuple[str, HandlerContext]] = []

    def __enter__(self) -> None:
        self._uses_savepoint = True

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if self._savepoint is not None:
            self._savepoint.__exit__(kind, error, trace)
        if error is None:
            self._tx.handler_calls += self._completed_calls

    def has_handler(self, work_type: str) -> bool:
        """Return whether the application has a handler for a job type."""
        return work_type in self._tx.ports.handlers

    def call(
        self, element_id: str, work_type: str, headers: Mapping[str, str], variables: Variables
    ) -> Variables | None:
        """Call the handler for a job type and return its variables, or None if there is no handler.

        Calling `sys.exit` or raising `CancelledError` in the handler counts as a failure, like any other exception.

        Raises:
            StepFailed: The handler failed or returned an invalid result. Its writes will be rolled back.
            BpmnError: The handler threw a business error.
            CallAgain: The handler has more to do. Its writes are kept.
        """
        handler = self._tx.ports.handlers.get(work_type)
        if handler is None:
            return None
        if self._refusal is not None and (refusal := self._refusal(work_type)):
            raise StepFailed(element_id, "job_type_reserved", refusal)
        if self._uses_savepoint and self._savepoint is None:
            savepoint = self._tx.savepoint()
            savepoint.__enter__()
            self._savepoint = savepoint
        element = self._facts["process"].elements.get(element_id)
        context = HandlerContext(
            session=self._tx.session,
            now=self._tx.now,
            actor=self._tx.actor,
            instance_id=self._facts["instance_id"],
            process_id=self._facts["process_id"],
            business_key=self._facts["business_key"],
            element_id=element_id,
            element_name=element.name if element is not None else None,
            variables=variables,
            headers=headers,
            after=self._tx.finished_task,
            process=self._facts["process"],
            process_of=self._tx.process_of,
        )
        try:
            result = self._call_and_flush(handler, context)
        except BpmnError as error:
            _expect_storable(element_id, work_type, error.variables)
            raise
        except (StepFailed, CallAgain):
            raise
        except DBAPIError as error:
            if error.connection_invalidated:
                raise
            raise _handler_failure(element_id, work_type, error) from error
        except (Exception, CancelledError, SystemExit) as error:  # the host's code may fail in any way
            if isinstance(error, SystemExit) and raised_by_signal_handler(error):
                raise
            raise _handler_failure(element_id, work_type, error) from error
        result_variables = _validate_result(element_id, work_type, result)
        self._completed_calls.append((work_type, replace(context, variables={**variables, **result_variables})))
        return result_variables

    def _call_and_flush(self, handler: TaskHandler, context: HandlerContext) -> object:
        try:
            result = self._tx.work(handler, context)
        except CallAgain:
            self._tx.session.flush()
            raise
        self._tx.session.flush()
        return result


def _validate_result(element_id: str, work_type: str, result: object) -> Variables:
    """Return a handler's result as variables, or raise `StepFailed` if it is not a storable mapping or None."""
    if result is None:
        return {}
    if isinstance(result, Mapping):
        variables = dict(result)
        _expect_storable(element_id, work_type, variables)
        return variables
    message = (
        f"Expected the handler of {work_type!r} to return a mapping or None, but it returned {type(result).__name__}; "
        "return the variables by their names."
    )
    raise StepFailed(element_id, "handler_unfit", message)


def _expect_storable(element_id: str, work_type: str, variables: Variables) -> None:
    """Fail the element if its variables cannot be stored. A later check could name only the whole instance."""
    try:
        codec.dumps_variables(variables)
    except InvalidVariables as error:
        raise StepFailed(
            element_id, error.code, f"{error.message} The handler of {work_type!r} caused this."
        ) from error


def _handler_failure(element_id: str, work_type: str, error: BaseException) -> StepFailed:
    if isinstance(error, AsyncCallback):
        return StepFailed(element_id, "handler_unfit", error.message)
    log.warning("handler_failed", extra={"element_id": element_id, "work_type": work_type}, exc_info=error)
    return StepFailed(element_id, "handler_error", describe_failure(error))


def describe_failure(error: BaseException) -> str:
    """Describe an error for an incident.

    For a database error, the text says only what is missing, because the original message may quote stored values.
    """
    detail = describe_missing_object(error) if isinstance(error, DBAPIError) else str(error)
    return type(error).__name__ if detail is None else f"{type(error).__name__}: {detail}"
