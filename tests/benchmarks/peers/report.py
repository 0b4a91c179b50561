"""Writes the rounds' figures as a Markdown table, and names the rows that Saanphaen loses."""

from __future__ import annotations

import statistics
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from tests.benchmarks.peers.workload import Figures


class Row(NamedTuple):
    label: str
    our_key: str
    peer_key: str
    is_rate: bool = False


# A peer has one task query and runs its clients as threads, so two of our rows can share a peer's figure.
ROWS = (
    Row("Start a case, median", "start median", "start median"),
    Row("Start a case, p95", "start p95", "start p95"),
    Row("Complete a task, median", "complete median", "complete median"),
    Row("Complete a task, p95", "complete p95", "complete p95"),
    Row("List an inbox (`inbox.page`), median", "inbox median", "inbox median"),
    Row("List an inbox (`inbox.page`), p95", "inbox p95", "inbox p95"),
    Row("List an inbox (`tasks.find`), median", "query median", "inbox median"),
    Row("List an inbox (`tasks.find`), p95", "query p95", "inbox p95"),
    Row("Completions by four clients, ours as processes", "processes", "threads", is_rate=True),
    Row("Completions by four clients, ours as threads", "threads", "threads", is_rate=True),
)
_LEGEND = (
    "Each figure is the median of the rounds. A ratio is Saanphaen's time for the same work divided by the peer's time"
    " in the same round, so Saanphaen is faster below 1. The ratios' range over the rounds is in brackets. A peer's four"
    " clients are always threads of one JVM."
)


def markdown(ours: Sequence[Figures], peers: Mapping[str, Sequence[Figures]]) -> str:
    """Return the table, its legend and the lost rows. The arguments have the figures of each round."""
    header = ["Operation", "Saanphaen", *peers, *(f"Ratio to {name}" for name in peers)]
    table = [header, ["---", *["---:"] * (len(header) - 1)]]
    losses = []
    for row in ROWS:
        cells = [row.label, _figure(row, row.our_key, ours)]
        cells += [_figure(row, row.peer_key, rounds) for rounds in peers.values()]
        winners = []
        for name, rounds in peers.items():
            ratios = _time_ratios(row, ours, rounds)
            cells.append(f"{statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")
            if statistics.median(ratios) > 1:
                winners.append(name)
        table.append(cells)
        if winners:
            losses.append(f"- {row.label}: slower than {' and '.join(winners)}.")
    verdict = ["Saanphaen loses these rows:", "", *losses] if losses else ["Saanphaen loses no row."]
    return "\n".join([*(f"| {' | '.join(cells)} |" for cells in table), "", _LEGEND, "", *verdict])


def _figure(row: Row, key: str, rounds: Sequence[Figures]) -> str:
    median = statistics.median(figures[key] for figures in rounds)
    return f"{median:,.0f}/s" if row.is_rate else f"{median:.2f} ms"


def _time_ratios(row: Row, ours: Sequence[Figures], theirs: Sequence[Figures]) -> list[float]:
    ratios = [our[row.our_key] / their[row.peer_key] for our, their in zip(ours, theirs, strict=True)]
    return [1 / ratio for ratio in ratios] if row.is_rate else ratios
