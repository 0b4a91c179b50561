"""What migrating to a draft would do to each running plan, checked one page at a time."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final

from flask import render_template, request, url_for

from engine import Draft, Instance, InstanceState, MigrationVerdict
from web.core.composition import Reading, reading
from web.core.display.instance_labels import element_names
from web.core.permissions.route_guards import requires_role
from web.processes.blueprint import blueprint
from web.processes.drafts.impact import under_way
from web.processes.migrations.labels import StepLine, reason, step_lines
from web.processes.text.instance_rows import RunLine, run_lines
from workflows.organization.roles import ADMINISTRATOR

AT_ONCE: Final = 25
"""Plans that one request tries out; the page asks on by itself until all are."""
_GOING: Final = (InstanceState.ACTIVE, InstanceState.SUSPENDED)


@dataclass(frozen=True, slots=True)
class HeldBack:
    """A plan that could not be migrated, or whose steps a migration would change."""

    run: RunLine
    reasons: Sequence[str]
    steps: Sequence[StepLine]


@dataclass(frozen=True, slots=True)
class Stretch:
    """What has been found so far, and the plans that the last stretch has found."""

    total: int
    tried: int
    count: int  # of those that could not go over, from the first stretch on
    plans: Sequence[HeldBack]
    next: str  # the address of the next stretch; empty when all are tried out


@blueprint.get("/processes/drafts/<int:draft_id>/held-back")
@requires_role(ADMINISTRATOR)
def held_back(draft_id: int) -> str:
    """Tell which running plans could not go over to a draft; nothing of them is changed."""
    with reading() as read:
        draft = read.drafts.get(draft_id)
        return render_template("processes/held_back.html", draft=draft, stretch=_stretch(read, draft))


def _stretch(read: Reading, draft: Draft) -> Stretch:
    """Try out the next plans; the address says where the one before has ended, and what was found until then."""
    migrations = read.drafts.migrations(draft.id)
    lists = [(migration, state) for migration in migrations for state in _GOING]
    place, last = max(0, request.args.get("list", 0, type=int)), request.args.get("after")
    tried, count = (max(0, request.args.get(name, 0, type=int)) for name in ("tried", "found"))
    found: list[HeldBack] = []
    room = AT_ONCE
    while place < len(lists) and room:
        migration, state = lists[place]
        runs = read.instances.find(process_id=migration.process.id, state=state, limit=room, after=last)
        verdicts = [(run, migration.try_out(run)) for run in runs]
        names = element_names(migration.process)
        found += _told(
            read,
            [(run, one) for run, one in verdicts if one.obstacles or one.changes or one.resumes_at or one.redirected],
            names,
        )
        tried += len(runs)
        is_full = len(runs) == room
        place, last = (place, runs[-1].id) if is_full else (place + 1, None)
        room -= len(runs)
    count += sum(bool(one.reasons) for one in found)
    goes_on: dict[str, Any] = {"list": place, "after": last, "tried": tried, "found": count}
    return Stretch(
        total=max(tried, sum(sum(under_way(read, one.process.id).values()) for one in migrations)),
        tried=tried,
        count=count,
        plans=found,
        next=url_for("processes.held_back", draft_id=draft.id, **goes_on) if place < len(lists) else "",
    )


def _told(read: Reading, tried: Sequence[tuple[Instance, MigrationVerdict]], new: dict[str, str]) -> list[HeldBack]:
    lines = run_lines(read, [run for run, _verdict in tried])
    found = []
    for line, (run, verdict) in zip(lines, tried, strict=True):
        old = element_names(read.deployments.process(run.definition_id))
        reasons = list(dict.fromkeys(reason(each, old, new) for each in verdict.obstacles))
        found.append(HeldBack(line, reasons, step_lines(verdict, old, new)))
    return found
