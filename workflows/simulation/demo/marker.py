"""Recognises a database that the demo created, without loading the demo's scripts."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.models import Setting

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

DEMO_SETTING: Final = "demo"


class DemoRefused(DomainError):
    """Expected an empty database or one that the demo made, but this one holds real work."""

    code = "demo_refused"


def is_demo(engine: ProcessEngine) -> bool:
    """Return whether this database was created by the demo."""
    with engine.reading() as read:
        return read.session.get(Setting, DEMO_SETTING) is not None
