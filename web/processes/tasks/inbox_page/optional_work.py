"""Lists optional work in the inbox of its assignees, or of administrators if the diagram names none."""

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
    """An ad-hoc sub-process in which the user can choose work."""

    instance_id: str
    about: str
    choice: AdHocChoice
    seen: str


@dataclass(frozen=True, slots=True)
class OptionalPage:
    """A page of optional work. `next` is the ID of the instance after which the next page begins."""

    lines: Sequence[OptionalLine] = ()
    next: str | None = None


def optional_work(read: Reading, user: SignedIn, *, after: str) -> OptionalPage:
    """Return the work that the user may start or end in their current position, newest instances first."""
    groups = user.actor.groups
    is_relevant = partial(can_be_asked_to_choose, groups)
    last_id = int(after) if _AN_ID.fullmatch(after) else None
    instance_ids = read.optional_work.reached(is_relevant, limit=RUNS_OF_PAGE + 1, after=last_id)
    rows = [row for instance_id in instance_ids[:RUNS_OF_PAGE] for row in _lines(read, instance_id, groups)]
    return OptionalPage(rows, instance_ids[RUNS_OF_PAGE - 1] if len(instance_ids) > RUNS_OF_PAGE else None)


def _lines(read: Reading, instance_id: str, groups: frozenset[str]) -> Iterator[OptionalLine]:
    open_choices = [
        choice for choice in read.optional_work.choices(instance_id) if choice.elements or choice.may_conclude
    ]
    if not open_choices:
        return
    instance = read.instances.get(instance_id)
    process = read.deployments.process(instance.definition_id)
    for choice in open_choices:
        if is_asked_to_choose(groups, process, choice.element_id, instance.variables):
            yield OptionalLine(instance.id, _about(read, instance), choice, latest_line(read, instance.id))


def _about(read: Reading, instance: Instance) -> str:
    key = instance.business_key
    subject = composition().panels.subjects(read, [key], linked=False).get(key) if key else None
    return " · ".join(filter(None, (subject.title, subject.unit))) if subject else run_title(read, instance)
