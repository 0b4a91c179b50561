"""The first tab of a cycle: a row for each cluster, with a mark for each unit in its stage and the requested money."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass

from flask import render_template
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.stages import STAGE_LABELS
from saanphaen.web.core.inputs import Many, OneOf, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.text.funders import FUNDER_LABELS
from saanphaen.web.plans.cycles.board import MAX_COLLAPSED_GROUPS, ClusterGroup
from saanphaen.web.plans.cycles.board_status import describe_group, describe_unit
from saanphaen.web.plans.cycles.views import blueprint, board_context, read_board
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.projects.project_search import get_search_scope, money_by_unit
from saanphaen.workflows.plans.queries.stage_board import UnitPosition, board_columns, unit_position


class StageBoardQuery(Query):
    """The clusters whose units are listed, and the funder whose money the last column shows."""

    opened = Many(str, name="open")
    funder = OneOf(Funder)


@dataclass(frozen=True, slots=True)
class ClusterRow:
    """A cluster and those of its units that match the filter."""

    code: str
    name: str
    units: Sequence[UnitPosition]
    is_open: bool


@dataclass(frozen=True, slots=True)
class RequestedMoney:
    """The satang that each unit requests from each funder. A unit without a readable edition has no entry."""

    by_unit: Mapping[str, Counter[Funder]]

    def total(self, units: Iterable[UnitPosition], funder: Funder | None = None) -> int | None:
        """Return what some units request from one funder or from all, or None if none of them has an edition."""
        known = [self.by_unit[unit.row.unit] for unit in units if unit.row.unit in self.by_unit]
        return sum(money[funder] if funder else money.total() for money in known) if known else None


@blueprint.get("/<code>", endpoint="cycle")
@signed_in
@describe_route(_l("The board of a cycle"), expect.CYCLE_VIEWERS)
def show(code: str) -> str:
    """Show the stage of each unit, who is late, and what the plans request."""
    query = StageBoardQuery()
    with reading() as read:
        cycle_board = read_board(read, code)
        view, context = board_context(read, cycle_board)
        groups = [group for region in view.regions for group in region.clusters]
        known = {group.code for group in groups}
        opened = known.intersection(query.opened[:MAX_COLLAPSED_GROUPS])
        is_narrowed = len(groups) == 1 or bool(view.board_filter.status or view.board_filter.text)
        clusters = [_cluster_row(group, known if is_narrowed else opened) for group in groups]
        return render_template(
            "cycles/board.html",
            **context,
            columns=board_columns(cycle_board),
            stage_labels=STAGE_LABELS,
            describe_unit=describe_unit,
            describe_group=describe_group,
            clusters=clusters,
            units=[unit for cluster in clusters for unit in cluster.units],
            opened=sorted(opened),
            is_narrowed=is_narrowed,
            money=_requested_money(read, code),
            funder=query.funder,
            funder_labels=FUNDER_LABELS,
        )


def _cluster_row(group: ClusterGroup, opened: Collection[str]) -> ClusterRow:
    return ClusterRow(group.code, group.name, [unit_position(row) for row in group.rows], group.code in opened)


def _requested_money(read: Reading, code: str) -> RequestedMoney:
    scope = get_search_scope(read.session, user_visibility(), current_user.actor.capacity, cycle=code)
    return RequestedMoney(money_by_unit(read.session, scope.sources))
