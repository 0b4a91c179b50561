"""Filters a cycle's board by the query string, and groups and counts its rows by region and cluster.

The board shows the progress of each plan in a planning cycle, with one row for each province or cluster (unit).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import groupby

from saanphaen.engine import fold
from saanphaen.web.core.inputs import Code, Many, OneOf, Query, SearchText
from saanphaen.web.core.text.areas import is_within
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.plans.queries import Board, BoardRow, CellState, UnitBoardStatus, count_by_status

MAX_COLLAPSED_GROUPS = 40
Namer = Callable[[str], str]
"""Names a region or cluster by its code."""


class BoardQuery(Query):
    """The arguments in the board's URL."""

    region = Code(limit=50)
    cluster = Code(limit=50)
    text = SearchText(name="q")
    state = OneOf(UnitBoardStatus)
    collapsed = Many(str, name="fold")


@dataclass(frozen=True, slots=True)
class BoardFilter:
    """The filters and collapsed groups in the URL. Invalid values are ignored."""

    region: str
    cluster: str
    text: str
    status: UnitBoardStatus | None
    collapsed_codes: tuple[str, ...]

    @classmethod
    def from_query(cls, query: BoardQuery) -> BoardFilter:
        """Read the filter from the query string."""
        region = query.region
        cluster = query.cluster if is_within(query.cluster, region) else ""
        return cls(
            region=region,
            cluster=cluster,
            text=query.text,
            status=query.state,
            collapsed_codes=tuple(sorted({code[:50] for code in query.collapsed[:MAX_COLLAPSED_GROUPS] if code})),
        )

    def query(self, **changes: str | Sequence[str] | None) -> dict[str, str | Sequence[str]]:
        """Return the query parameters for this filter, with `changes` applied."""
        parts: dict[str, str | Sequence[str] | None] = {
            "region": self.region,
            "cluster": self.cluster,
            "q": self.text,
            "state": self.status.value if self.status else None,
            "fold": self.collapsed_codes,
            **changes,
        }
        return {name: value for name, value in parts.items() if value}

    def toggle_collapsed(self, code: str) -> tuple[str, ...]:
        """Return the codes of the collapsed groups after toggling one."""
        return tuple(sorted(set(self.collapsed_codes) ^ {code}))

    @property
    def is_active(self) -> bool:
        """Whether any filter is active."""
        return bool(self.region or self.cluster or self.text or self.status)


@dataclass(frozen=True, slots=True)
class ClusterGroup:
    """The units of a cluster."""

    code: str
    name: str
    tally: Mapping[UnitBoardStatus, int]
    rows: tuple[BoardRow, ...]
    # Whether the group is collapsed.
    folded: bool


@dataclass(frozen=True, slots=True)
class RegionGroup:
    """The clusters of a region."""

    code: str
    name: str
    tally: Mapping[UnitBoardStatus, int]
    clusters: tuple[ClusterGroup, ...]
    folded: bool


@dataclass(frozen=True, slots=True)
class BoardView:
    """The board with its groups, and the choices of the filter."""

    board: Board
    board_filter: BoardFilter
    regions: tuple[RegionGroup, ...]
    total_counts: Mapping[UnitBoardStatus, int]  # counts for all visible units, regardless of the filter
    region_choices: tuple[tuple[str, str], ...]
    cluster_choices: tuple[tuple[str, str], ...]

    @property
    def units(self) -> int:
        """The number of units that the user can see."""
        return len(self.board.rows)


def build_board_view(board: Board, criteria: BoardFilter, *, region_name: Namer, cluster_name: Namer) -> BoardView:
    """Filter the rows, and group them by region and cluster."""
    board = _without_empty_columns(board)
    rows = [row for row in board.rows if _matches_filter(row, criteria, cluster_name)]
    regions = tuple(
        RegionGroup(
            code=code,
            name=region_name(code),
            tally=count_by_status(group_rows),
            clusters=tuple(_clusters(group_rows, criteria, cluster_name)),
            folded=code in criteria.collapsed_codes,
        )
        for code, group_rows in _group_rows(rows, lambda row: row.region)
    )
    cluster_regions = dict.fromkeys((row.cluster or "", row.region) for row in board.rows if row.cluster)
    return BoardView(
        board=board,
        board_filter=criteria,
        regions=regions,
        total_counts=count_by_status(board.rows),
        region_choices=tuple((code, region_name(code)) for code in dict.fromkeys(row.region for row in board.rows)),
        cluster_choices=tuple(
            (code, cluster_name(code))
            for code, region in cluster_regions
            if not criteria.region or region == criteria.region
        ),
    )


def _without_empty_columns(board: Board) -> Board:
    used = {cell.stage for row in board.rows for cell in row.cells if cell.state is not CellState.NONE}
    rows = (replace(row, cells=tuple(cell for cell in row.cells if cell.stage in used)) for row in board.rows)
    return replace(board, stages=tuple(stage for stage in board.stages if stage.code in used), rows=tuple(rows))


def _matches_filter(row: BoardRow, criteria: BoardFilter, cluster_name: Namer) -> bool:
    names = (row.name, translated(row.name), cluster_name(row.cluster or ""))
    return (
        (not criteria.region or row.region == criteria.region)
        and (not criteria.cluster or row.cluster == criteria.cluster)
        and (not criteria.text or any(fold(criteria.text) in fold(name) for name in names))
        and (criteria.status is None or row.overall_status is criteria.status)
    )


def _clusters(rows: Iterable[BoardRow], criteria: BoardFilter, cluster_name: Namer) -> Iterable[ClusterGroup]:
    for code, group_rows in _group_rows(rows, lambda row: row.cluster or ""):
        yield ClusterGroup(
            code, cluster_name(code), count_by_status(group_rows), tuple(group_rows), code in criteria.collapsed_codes
        )


def _group_rows(rows: Iterable[BoardRow], key: Callable[[BoardRow], str]) -> Iterable[tuple[str, list[BoardRow]]]:
    """Group rows that the board has already put in order."""
    for code, group_rows in groupby(rows, key):
        yield code, list(group_rows)
