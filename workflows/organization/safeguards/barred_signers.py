"""Finds people who may not sign a plan because they wrote it. The plans package supplies the authors."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.organization.roles import split_group

SIGNERS: Final = frozenset({"governor", "cluster_head", "province_committee", "cluster_committee"})
"""The roles that sign, or pass resolutions on, plans that others have written."""

FindPlanAuthors = Callable[[Session, str, Collection[str]], Mapping[str, str]]
"""Returns which of the given people wrote a unit's plan in progress, each with the plan's title."""

PLAN_AUTHORS: Final = Hook[FindPlanAuthors]("plan authors")


def includes_signer(positions: Collection[str]) -> bool:
    """Return whether any of these positions signs what others have written."""
    return any(split_group(position)[0] in SIGNERS for position in positions)


def find_barred_signers(session: Session, position: str, people: Collection[str]) -> Mapping[str, str]:
    """Return the given people who may not sign every plan in a position, each with the plan that they wrote."""
    find_authors = PLAN_AUTHORS.find()
    if find_authors is None or not people or not includes_signer([position]):
        return {}
    return find_authors(session, split_group(position)[1], people)
