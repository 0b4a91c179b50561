"""The engine's log shows the types and stack frames of exceptions without their messages."""

from __future__ import annotations

import pytest

from saanphaen.engine.logs import EventLog


def _failing_handler(variables: dict[str, str]) -> None:
    try:
        int(variables["name"])
    except ValueError as cause:
        error = LookupError(variables["name"])
        error.add_note(variables["name"])
        raise error from cause


def _failing_tasks(variables: dict[str, str]) -> None:
    try:
        _failing_handler(variables)
    except LookupError as error:
        raise ExceptionGroup(variables["name"], [error]) from None


@pytest.mark.parametrize("handler", [_failing_handler, _failing_tasks])
@pytest.mark.parametrize("passes_error", [True, False])
def test_a_logged_exception_has_types_and_frames_but_no_messages(
    caplog: pytest.LogCaptureFixture, handler, passes_error: bool
) -> None:
    variables = {"name": "Somchai"}
    try:
        handler(variables)
    except (LookupError, ExceptionGroup) as error:
        EventLog("engine.test").warning("handler_failed", exc_info=error if passes_error else True)
        original_message = str(error)

    assert "Somchai" in original_message, "The incident still needs the original message."
    assert "Somchai" not in caplog.text
    assert "Somchai" not in repr(caplog.records[0].exc_info)
    for expected in ("ValueError\n", "LookupError\n", "in _failing_handler"):
        assert expected in caplog.text


def test_an_exception_that_is_its_own_cause_is_logged(caplog: pytest.LogCaptureFixture) -> None:
    error = ValueError("Somchai")
    error.__cause__ = error

    EventLog("engine.test").warning("handler_failed", exc_info=error)

    assert caplog.text.endswith("handler_failed\nValueError\n")
