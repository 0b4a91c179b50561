"""The process engine under a unique import name: `from saanphaen import ProcessEngine`.

Most programs need only these names:

- `ProcessEngine` deploys diagrams, starts instances and completes tasks, and `Actor` says who does it.
- `EngineConfig` holds its settings, and `Ports` your handlers, listeners and permission checks.
- `Worker` runs timers and your job functions, which receive a `Job` and may raise `BpmnError`.
- `Instance` and `Task` are the results, and `EngineError` is the base class of all errors.
- `Rehearsal` runs a diagram in a test, with a simulated clock.

This folder is installed as the package `saanphaen` (see setup.py). It has the same public API as `engine`, but
creates only the engine's tables in a new database. The database layer and the interpreter load on first use.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any, Final

from .loading import load_engine  # noqa: TID252 - the name `engine` may belong to the host

if TYPE_CHECKING:
    import engine as _engine
else:
    _engine = load_engine(__name__)

__all__ = list(_engine.__all__)

_ENGINE_ONLY: Final = frozenset({"ProcessEngine", "Rehearsal", "upgrade"})


def __getattr__(name: str) -> Any:
    if name == "__version__":
        return import_module("importlib.metadata").version("saanphaen")
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module(".engine_only", __name__) if name in _ENGINE_ONLY else _engine, name)


def __dir__() -> list[str]:
    return sorted(__all__)
