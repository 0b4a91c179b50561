"""What a migration needs to know about one process version: its paths, conditions, callees and forecasts."""

from __future__ import annotations

from collections.abc import Callable

from saanphaen.engine.bpmn.model import Element, Process
from saanphaen.engine.migration.forecast import Forecast
from saanphaen.engine.migration.paths import Paths
from saanphaen.engine.migration.positions import TokenPosition
from saanphaen.engine.migration.settled_conditions import Evaluate, SettledConditions
from saanphaen.engine.ports import Reserved


class VersionAnalysis:
    """Creates and caches the forecasts of one process version. Instances at the same positions share one."""

    def __init__(
        self,
        process: Process,
        form: Callable[[str], bytes],
        called: Callable[[Element], VersionAnalysis | None],
        reserved: Reserved | None = None,
    ) -> None:
        """Prepare the analysis of a process version.

        `form` reads a form by its ID, and `called` finds the version that a call activity would start.
        """
        self.process = process
        self.find_callee = called
        self.paths = Paths(process, {})
        self._conditions = SettledConditions(self.paths, form, reserved)
        self._forecasts: dict[object, Forecast] = {}

    def forecast(self, positions: frozenset[TokenPosition], evaluate: Evaluate | None = None) -> Forecast:
        """Return the forecast for an instance. Without `evaluate`, every condition can be true or false."""
        settled = self._conditions.at(positions, evaluate) if evaluate else {}
        key = positions, tuple(settled.items())
        if key not in self._forecasts:
            paths = Paths(self.process, settled) if settled else self.paths
            self._forecasts[key] = Forecast(self.paths, paths, positions)
        return self._forecasts[key]

    def open_paths(self, positions: frozenset[TokenPosition], evaluate: Evaluate) -> Paths:
        """Return the paths that an instance's variables leave open."""
        return Paths(self.process, self._conditions.at(positions, evaluate))

    def declared_results(self, element_id: str) -> frozenset[str]:
        """Return the variables that an element's form or settings say it writes."""
        return self._conditions.written_by(element_id)[0]

    def from_start(self) -> Forecast:
        """Return the forecast for an instance that a call activity starts."""
        starts = [self.process.elements[start_id] for start_id in self.paths.starts(self.process.id)]
        return self.forecast(
            frozenset(TokenPosition(start.id) for start in starts if not (start.events or start.instantiate))
        )
