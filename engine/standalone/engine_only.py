"""The names in which `saanphaen` differs from `engine`: they create only the engine's own tables."""

from __future__ import annotations

from functools import partial, update_wrapper
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import engine as _engine
else:
    from . import _engine  # noqa: TID252 - the name `engine` may belong to the host

upgrade = update_wrapper(partial(_engine.upgrade, engine_only=True), _engine.upgrade)


class ProcessEngine(_engine.ProcessEngine):
    """A BPMN process engine that creates only its own tables. Create it with `open`."""

    _engine_only = True


class Rehearsal(_engine.Rehearsal):
    """Runs a diagram in a test, with a simulated clock and only the engine's tables."""

    _engine_class = ProcessEngine
