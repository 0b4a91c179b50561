"""Lists the events that the code logs."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.web.release.reference.sources import meanings, source_texts
from saanphaen.web.release.reference.tables import code, table

_LOGGED: Final = re.compile(r'log\.(?:info|warning|error|exception)\(\s*"(\w+)"')
_JOB_EVENT: Final = re.compile(r'(?:failure|offline)_event\b[^=\n]*= "(\w+)"')
_SECURITY_EVENT: Final = re.compile(r' (?:note|warn)\(\s*"(\w+)"')


def markdown() -> str:
    """Return the table of log events."""
    logged: set[str] = set()
    for text in source_texts():
        logged.update(_LOGGED.findall(text), _JOB_EVENT.findall(text))
        if "security_log import" in text:
            logged.update(_SECURITY_EVENT.findall(text))
    events = sorted(meanings("log_events", logged).items())
    return table(("Event", "Meaning"), ((code(event), meaning) for event, meaning in events))
