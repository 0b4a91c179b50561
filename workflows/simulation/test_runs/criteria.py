"""Evaluates the tables that no step calls, because the application itself checks a plan's projects with them.

A test run has no plan, so its start data describes one sample project, which has no evidence and no override.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.processes.decision_tables.contracts import OutputRow, contracts_of
from saanphaen.workflows.processes.decision_tables.evaluation import CompiledDecisionTable, compile_decision_table


class TableResult(NamedTuple):
    """The results of a table for the sample. `rows` is None if the table fails."""

    table: CompiledDecisionTable
    rows: Sequence[OutputRow] | None

    @property
    def is_blocking(self) -> bool:
        """Whether the committee could not approve a list with this project."""
        return "blocks" in self.table.contract.outputs and (
            self.rows is None or any(row["blocks"] for row in self.rows)
        )


def table_results(
    process_id: str, files: Mapping[str, bytes], variables: Mapping[str, object]
) -> Iterator[TableResult]:
    """Yield the result of each such table of a process."""
    for key, contract in contracts_of(process_id).items():
        if contract.subject:
            table = compile_decision_table(key, bytes(files.get(f"{key}.dmn", b"")))
            samples = {name: variables.get(name, expected.typical) for name, expected in contract.inputs.items()}
            yield TableResult(table, table.rows(samples | dict(mapping(variables.get(contract.subject)))))
