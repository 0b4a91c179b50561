"""Loads a DMN decision table from a deployed version of its process, and evaluates it with the engine.

A table's `key` is its decision ID, its contract lists the inputs and outputs that the application expects, and its
`Grid` holds the text of its cells.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from decimal import Decimal
from functools import lru_cache
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.processes.decision_tables.contracts import CONTRACTS, OutputRow

if TYPE_CHECKING:
    from saanphaen.engine import Grid, GridRule

_DEFINITION: Final = engine.EngineTables.definitions.c
_FILE: Final = engine.EngineTables.bundle_files.c
_RESOURCE: Final = engine.EngineTables.resources.c
_TYPES: Final = {"string": (str,), "boolean": (bool,), "number": (int, Decimal)}
# Results are stored in read-only editions of a plan, so they must not depend on the time.
_NO_TIME: Final = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)
_TIME_FUNCTIONS: Final = frozenset({"now", "today"})


@dataclass(frozen=True, slots=True)
class DecisionTableHit:
    """A rule that matched, and its outputs. A table's default output has no rule."""

    rule: GridRule | None
    row: OutputRow


class CompiledDecisionTable:
    """A compiled table. If its file is missing or invalid, every evaluation fails."""

    def __init__(self, key: str, data: bytes) -> None:
        self.key = key
        self.data = data
        self.contract = CONTRACTS[key]
        self.sha256 = hashlib.sha256(data).hexdigest()
        decisions = engine.read_decisions({f"{key}.dmn": data}, engine.Limits())
        self.problems = decisions.problems
        self._files = list(decisions.files.values())
        self._decision = self._files[0].decidable(key) if self._files else None
        self.grid: Grid | None = None
        self.mentioned_inputs: set[str] = set()  # The inputs that the file names. No others can affect the results.
        with suppress(engine.DeploymentRejected):
            file = engine.DecisionGrids(data)
            self.grid = next((grid for grid in file.grids() if grid.id == key), None)
            text = file.written().decode()
            self.mentioned_inputs = {name for name in self.contract.inputs if name in text}
        self.names_by_rule = {rule.id: _names_in(self.grid, rule) for rule in self.grid.rules} if self.grid else {}

    def hits(self, inputs: Mapping[str, object]) -> list[DecisionTableHit] | None:
        """Return the results, or None if the evaluation fails or its results break the contract."""
        if self._decision is None or self.grid is None:
            return None
        try:
            outcome = engine.decide(self._decision, self._files, inputs, now=_NO_TIME, zone=BANGKOK)
        except engine.FeelError:
            return None
        if outcome.failures or not outcome.tables:
            return None
        matched = outcome.tables[-1].matched
        if self.contract.is_list and (matched or not outcome.value):
            hits = [DecisionTableHit(self.grid.rules[match.rule - 1], match.outputs) for match in matched]
        else:
            outputs = self.grid.outputs
            hits = [DecisionTableHit(None, {outputs[0].text: outcome.value} if len(outputs) == 1 else outcome.value)]
        return hits if all(self._is_valid(hit.row) for hit in hits) else None

    def rows(self, inputs: Mapping[str, object]) -> list[OutputRow] | None:
        """Return only the outputs of `hits`."""
        hits = self.hits(inputs)
        return None if hits is None else [hit.row for hit in hits]

    def _is_valid(self, row: object) -> bool:
        return (
            isinstance(row, Mapping)
            and all(type(row.get(name)) in _TYPES[kind] for name, kind in self.contract.outputs.items())
            and self.contract.accepts(row)
        )


compile_decision_table: Final = lru_cache(maxsize=32)(CompiledDecisionTable)


def latest_version(session: Session, process_id: str) -> int:
    """Return the number of a process's latest version, or 0 if it is not deployed."""
    return session.scalar(select(func.max(_DEFINITION.version)).where(_DEFINITION.key == process_id)) or 0


@once_per_reading
def load_decision_table(session: Session, key: str, version: int | None = None) -> CompiledDecisionTable:
    """Return a decision table from a version of its process, by default the latest."""
    process = CONTRACTS[key].process
    data = session.scalar(
        select(_RESOURCE.content).where(
            _DEFINITION.key == process,
            _DEFINITION.version == (latest_version(session, process) if version is None else version),
            _FILE.definition_id == _DEFINITION.id,
            _FILE.name == f"{key}.dmn",
            _RESOURCE.sha256 == _FILE.sha256,
        )
    )
    return compile_decision_table(key, bytes(data or b""))


def _names_in(grid: Grid, rule: GridRule) -> frozenset[str]:
    """Return the names on which a rule depends. The engine's validation reports cells that do not compile."""
    cells = [(engine.compile_expression, cell) for cell in rule.outputs]
    for column, cell in zip(grid.inputs, rule.inputs, strict=False):
        if cell.strip() not in {"", "-"}:
            cells += [(engine.compile_expression, column.text), (engine.compile_unary_tests, cell)]
    names: set[str] = set()
    for compile_text, text in cells:
        with suppress(engine.FeelError):
            expression = compile_text(text)
            names |= expression.names | (expression.may_read & _TIME_FUNCTIONS)
    return frozenset(names - {"?"})
