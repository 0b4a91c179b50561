"""Structured logging whose fields are readable even if the host has configured no formatter for them."""

from __future__ import annotations

import logging
from collections.abc import MutableMapping
from typing import Any

from typing_extensions import override


class EventLog(logging.LoggerAdapter[logging.Logger]):
    """Logs messages such as `job_failed job_id=7 code=no_flow`.

    The log record also has each field as an attribute, and the event's name as `event`.
    """

    def __init__(self, name: str) -> None:
        super().__init__(logging.getLogger(name))

    @override
    def process(self, msg: Any, kwargs: MutableMapping[str, Any]) -> tuple[Any, MutableMapping[str, Any]]:
        fields = kwargs.get("extra") or {}
        message = " ".join([msg, *(f"{name}={value}" for name, value in fields.items() if value is not None)])
        return message, {**kwargs, "extra": {**fields, "event": msg}}
