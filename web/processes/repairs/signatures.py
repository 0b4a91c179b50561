"""Warnings before a repair skips a signature: who could sign instead, and what is submitted unsigned.

An acting order is an official order that lets a substitute do the work of a position. An edition is a numbered version
of a plan.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import Instance
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text import labels
from saanphaen.workflows.organization.bodies import SIGNERS
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.staffing.rules import POLICY
from saanphaen.workflows.plans.editions.lifecycle import find_document, find_edition
from saanphaen.workflows.plans.editions.required_files import (
    SIGN_SUBMISSION_STEP,
    SIGNING_STEP_IDS,
    missing_files_at_step,
    signing_step_for,
)
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number

_MAX_TASKS: Final = 100


@dataclass(frozen=True, slots=True)
class Signer:
    """A position whose signature an instance awaits.

    `order_url` is empty if the user may not enter an acting order for the position.
    """

    title: str
    order_url: str


def awaited_signers(read: Reading, instance_id: str) -> list[Signer]:
    """Return the awaited signers, for whom a substitute could sign under an acting order."""
    tasks = read.tasks.open_in(instance_id, limit=_MAX_TASKS)
    groups = {group for task in tasks for group in task.candidate_groups if split_group(group)[0] in SIGNERS}
    if not groups:
        return []
    may_delegate = POLICY.staffing_predicate(read.session, current_user.actor, read.now, delegating=True)
    return [
        Signer(title, url_for("staffing.show", position=group, order=1, _anchor="order") if may_delegate(group) else "")
        for group, title in sorted(directory().group_titles(read.session, groups).items())
    ]


def describe_unsigned_submission(read: Reading, instance: Instance, skipped: Collection[str]) -> list[str]:
    """Describe what the national level receives if these steps are skipped.

    The list is empty if none of the steps submits a plan.
    """
    document = (
        None if SIGNING_STEP_IDS.isdisjoint(skipped) else find_document(read.session, instance.business_key or "")
    )
    if document is None:
        return []
    number = last_submitted_number(read.session, document) if SIGN_SUBMISSION_STEP in skipped else None
    if number is None:
        return [_("It goes to the national level immediately, unsigned and without a letter of submission.")]
    edition = find_edition(read.session, document, number)
    # The files that the plan's signing step requires and that the edition lacks.
    missing = missing_files_at_step(read.session, signing_step_for(document), document, edition)
    names = labels.file_roles(missing, document.level)
    return [
        _(
            "Edition %(number)s goes to the national level immediately, unsigned and without a letter of submission.",
            number=number,
        ),
        *([_("These papers are missing, and it goes without them: %(names)s", names=names)] if names else []),
    ]
