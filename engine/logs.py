"""The engine's log: an event with its facts, also where the host has set up no formatter that knows them."""

from __future__ import annotations

import logging
from collections.abc import MutableMapping
from typing import Any

from typing_extensions import override


class EventLog(logging.LoggerAdapter[logging.Logger]):
    """Writes `job_failed job_id=7 code=no_flow`; the record has each fact, and the bare name as `event`."""

    def __init__(self, name: str) -> None:
        super().__init__(logging.getLogger(name))

    @override
    def process(self, msg: Any, kwargs: MutableMapping[str, Any]) -> tuple[Any, MutableMapping[str, Any]]:
        facts = kwargs.get("extra") or {}
        line = " ".join([msg, *(f"{name}={value}" for name, value in facts.items() if value is not None)])
        return line, {**kwargs, "extra": {**facts, "event": msg}}
