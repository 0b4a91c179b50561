"""What administrators must know before a signature is skipped: the lawful way, and what leaves the unit without it."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user

from engine import Instance
from web.core.composition import Reading, directory
from web.core.text import labels
from workflows.organization.bodies import SIGNERS
from workflows.organization.roles import split_group
from workflows.organization.staffing.rules import POLICY
from workflows.plans.editions.lifecycle import find_document, find_edition
from workflows.plans.editions.required_files import SIGNING, SIGNINGS, missing_at, signing_of
from workflows.plans.handover.seal_on_send import sent_last

_MOST_TASKS: Final = 100


@dataclass(frozen=True, slots=True)
class Signer:
    """A position for whose signature a run waits; `order_url` is empty for whoever may enter no order there."""

    title: str
    order_url: str


def awaited_signers(read: Reading, instance_id: str) -> list[Signer]:
    """Return those in whose place somebody could sign by an acting order."""
    tasks = read.tasks.open_in(instance_id, limit=_MOST_TASKS)
    groups = {group for task in tasks for group in task.candidate_groups if split_group(group)[0] in SIGNERS}
    if not groups:
        return []
    may = POLICY.staffing(read.session, current_user.actor, read.now, delegating=True)
    return [
        Signer(title, url_for("staffing.show", position=group, order=1, _anchor="order") if may(group) else "")
        for group, title in sorted(directory().group_titles(read.session, groups).items())
    ]


def goes_unsigned(read: Reading, run: Instance, skipped: Collection[str]) -> list[str]:
    """Return in words what the centre gets where these steps are skipped; nothing where none hands a plan in."""
    document = None if SIGNINGS.isdisjoint(skipped) else find_document(read.session, run.business_key or "")
    if document is None:
        return []
    number = sent_last(read.session, document) if SIGNING in skipped else None
    if number is None:
        return [_("It goes to the national level immediately, unsigned and without a letter of submission.")]
    edition = find_edition(read.session, document, number)
    missing = missing_at(read.session, signing_of(document), document, edition)
    names = labels.file_roles(missing, document.level)
    return [
        _(
            "Edition %(number)s goes to the national level immediately, unsigned and without a letter of submission.",
            number=number,
        ),
        *([_("These papers are missing, and it goes without them: %(names)s", names=names)] if names else []),
    ]
