"""A BPMN process engine: `from saanphaen import ProcessEngine`.

Most programs need only these names:

- `ProcessEngine` deploys diagrams, starts instances and completes tasks, and `Actor` says who does it.
- `EngineConfig` holds its settings, and `Ports` your handlers, listeners and permission checks.
- `Worker` runs timers and your job functions, which receive a `Job` and may raise `BpmnError`.
- `Instance` and `Task` are the results, and `EngineError` is the base class of all errors.
- `Rehearsal` runs a diagram in a test, with a simulated clock.

The subpackages `workflows` and `web` hold the planning application, which the distribution `saanphaen-engine` leaves
out. Everything loads on first use.
"""

from __future__ import annotations

from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any

_FOLDER = Path(__file__).resolve().parent
if _FOLDER.name == "top-level":  # In a checkout, the subpackages are the folders at its root.
    __path__ = [str(_FOLDER.parents[1])]

if TYPE_CHECKING:
    from saanphaen.engine import *  # noqa: F403

    __version__: str
else:

    def __getattr__(name: str) -> Any:
        if name == "__version__":
            distribution = import_module("saanphaen.engine.installed").distribution_name()
            return import_module("importlib.metadata").version(distribution)
        engine = import_module("saanphaen.engine")
        if name != "__all__" and name not in engine.__all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(engine, name)

    def __dir__() -> list[str]:
        return sorted(import_module("saanphaen.engine").__all__)
