"""Lists optional work in the inbox of its assignees, or of administrators if the diagram names none.

Optional work means the steps of a BPMN ad-hoc sub-process, which start only when a user chooses them.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

from saanphaen.engine import AdHocChoice, Instance
from saanphaen.web.core.composition import Reading, composition
from saanphaen.web.core.display.instance_labels import instance_title
from saanphaen.web.core.users.current_user import SignedIn
from saanphaen.workflows.organization.authority import can_be_asked_to_choose, is_asked_to_choose
from saanphaen.workflows.organization.requests.readers import is_case_hidden_from, positions_for_choice

INSTANCES_PER_PAGE: Final = 100
_ID_PATTERN: Final = re.compile(r"[0-9]{1,18}")


@dataclass(frozen=True, slots=True)
class OptionalWorkRow:
    """An ad-hoc sub-process in which the user can choose work."""

    instance_id: str
    subject_text: str
    choice: AdHocChoice


@dataclass(frozen=True, slots=True)
class OptionalPage:
    """A page of optional work. `next` is the ID of the instance after which the next page begins."""

    lines: Sequence[OptionalWorkRow] = ()
    next: str | None = None


def optional_work(read: Reading, user: SignedIn, *, after: str) -> OptionalPage:
    """Return the work that the user may start or end in their current position, newest instances first."""
    groups = user.actor.groups
    is_relevant = partial(can_be_asked_to_choose, groups)
    last_id = int(after) if _ID_PATTERN.fullmatch(after) else None
    instance_ids = read.optional_work.reached(is_relevant, limit=INSTANCES_PER_PAGE + 1, after=last_id)
    rows = [
        row for instance_id in instance_ids[:INSTANCES_PER_PAGE] for row in _rows_for_instance(read, instance_id, user)
    ]
    return OptionalPage(rows, instance_ids[INSTANCES_PER_PAGE - 1] if len(instance_ids) > INSTANCES_PER_PAGE else None)


def _rows_for_instance(read: Reading, instance_id: str, user: SignedIn) -> Iterator[OptionalWorkRow]:
    open_choices = [
        choice for choice in read.optional_work.choices(instance_id) if choice.elements or choice.may_conclude
    ]
    if not open_choices:
        return
    instance = read.instances.get(instance_id)
    process = read.deployments.process(instance.definition_id)
    groups = positions_for_choice(read.session, instance_id, user.person_id, user.actor.groups, read.now)
    for choice in open_choices:
        if is_asked_to_choose(groups, process, choice.element_id, instance.variables):
            yield OptionalWorkRow(instance.id, _describe_subject(read, instance, user), choice)


def _describe_subject(read: Reading, instance: Instance, user: SignedIn) -> str:
    # Optional work that a timer or a message began has no recorded readers until something else happens in its case.
    if is_case_hidden_from(read.session, instance.id, user.person_id, read.now):
        return instance_title(read, replace(instance, business_key=None))
    key = instance.business_key
    subject = composition().panels.subjects(read, [key], linked=False).get(key) if key else None
    return " · ".join(filter(None, (subject.title, subject.unit))) if subject else instance_title(read, instance)
