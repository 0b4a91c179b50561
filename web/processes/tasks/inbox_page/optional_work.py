"""Optional work in the inbox: with those who would do it, and with administrators where the diagram names nobody."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Final

from engine import AdHocChoice, Instance
from web.core.composition import Reading, composition
from web.core.display.instance_labels import run_title
from web.core.http.double_submit import latest_line
from web.core.users.current_user import SignedIn
from workflows.organization.authority import can_be_asked_to_choose, is_asked_to_choose

RUNS_OF_PAGE: Final = 100
_AN_ID: Final = re.compile(r"[0-9]{1,18}")


@dataclass(frozen=True, slots=True)
class OptionalLine:
    """One ad-hoc sub-process in which somebody may choose."""

    instance_id: str
    about: str
    choice: AdHocChoice
    seen: str


@dataclass(frozen=True, slots=True)
class OptionalPage:
    """The lines of some runs, and after which run the next ones begin."""

    lines: Sequence[OptionalLine] = ()
    next: str | None = None


def optional_work(read: Reading, user: SignedIn, *, after: str) -> OptionalPage:
    """Return what somebody may begin or end in the present capacity, the newest runs first."""
    groups = user.actor.groups
    wanted = partial(can_be_asked_to_choose, groups)
    last = int(after) if _AN_ID.fullmatch(after) else None
    runs = read.optional_work.reached(wanted, limit=RUNS_OF_PAGE + 1, after=last)
    lines = [line for run in runs[:RUNS_OF_PAGE] for line in _lines(read, run, groups)]
    return OptionalPage(lines, runs[RUNS_OF_PAGE - 1] if len(runs) > RUNS_OF_PAGE else None)


def _lines(read: Reading, instance_id: str, groups: frozenset[str]) -> Iterator[OptionalLine]:
    open_ones = [one for one in read.optional_work.choices(instance_id) if one.elements or one.may_conclude]
    if not open_ones:
        return
    run = read.instances.get(instance_id)
    process = read.deployments.process(run.definition_id)
    for choice in open_ones:
        if is_asked_to_choose(groups, process, choice.element_id, run.variables):
            yield OptionalLine(run.id, _about(read, run), choice, latest_line(read, run.id))


def _about(read: Reading, run: Instance) -> str:
    key = run.business_key
    subject = composition().panels.subjects(read, [key], linked=False).get(key) if key else None
    return " · ".join(filter(None, (subject.title, subject.unit))) if subject else run_title(read, run)
