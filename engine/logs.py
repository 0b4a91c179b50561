"""Structured logging whose fields are readable even if the host has configured no formatter for them."""

from __future__ import annotations

import logging
import sys
from collections.abc import MutableMapping
from typing import Any

from typing_extensions import override


class EventLog(logging.LoggerAdapter[logging.Logger]):
    """Logs messages such as `job_failed job_id=7 code=no_flow`.

    The log record also has each field as an attribute, and the event's name as `event`. An exception is logged
    with its type, stack frames and causes. Its message is omitted, because it may quote process variables.
    """

    def __init__(self, name: str) -> None:
        super().__init__(logging.getLogger(name))

    @override
    def process(self, msg: Any, kwargs: MutableMapping[str, Any]) -> tuple[Any, MutableMapping[str, Any]]:
        fields = kwargs.get("extra") or {}
        message = " ".join([msg, *(f"{name}={value}" for name, value in fields.items() if value is not None)])
        if exc_info := kwargs.get("exc_info"):
            error = exc_info if isinstance(exc_info, BaseException) else sys.exception()
            kwargs = {**kwargs, "exc_info": None if error is None else _without_messages(error, {})}
        return message, {**kwargs, "extra": {**fields, "event": msg}}


def _without_messages(error: BaseException, copies: dict[int, BaseException]) -> BaseException:
    """Return a copy of an exception that has only its type's name, its traceback and copies of its causes.

    The copy has a class of its own, because the original class may require arguments or format its own message. The
    host's formatter can treat it as any other exception. `copies` has the exceptions that were already copied, by ID.
    """
    if id(error) in copies:
        return copies[id(error)]
    kind = type(error)
    names = {"__module__": kind.__module__, "__qualname__": kind.__qualname__}
    copy_class: type[BaseException]
    if isinstance(error, BaseExceptionGroup):
        members = [_without_messages(member, copies) for member in error.exceptions]
        copy_class = type(kind.__name__, (ExceptionGroup,), names)
        copy = copy_class("", members)
    else:
        copy_class = type(kind.__name__, (Exception,), names)
        copy = copy_class()
    copies[id(error)] = copy
    if error.__cause__ is not None:
        copy.__cause__ = _without_messages(error.__cause__, copies)
    elif error.__context__ is not None and not error.__suppress_context__:
        copy.__context__ = _without_messages(error.__context__, copies)
    return copy.with_traceback(error.__traceback__)
