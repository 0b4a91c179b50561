"""Who could not sign in a position what waits there or will, having written it; the room of plans knows that."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import Final

from sqlalchemy.orm import Session

from workflows.core.hooks import Hook
from workflows.organization.roles import split_group

SIGNERS: Final = frozenset({"governor", "cluster_head", "province_committee", "cluster_committee"})
"""The roles whose tasks in a plan are signatures and resolutions on what others have written."""

Authors = Callable[[Session, str, Collection[str]], Mapping[str, str]]
"""Tells who of some people has written a running plan of a unit, each with its title."""

PLAN_AUTHORS: Final = Hook[Authors]("plan authors")


def signs(positions: Collection[str]) -> bool:
    """Tell whether one of some positions signs what others have written."""
    return any(split_group(position)[0] in SIGNERS for position in positions)


def barred_among(session: Session, position: str, people: Collection[str]) -> Mapping[str, str]:
    """Return those of some people who could not sign everything in a position, each with what they have written."""
    find_authors = PLAN_AUTHORS.find()
    if find_authors is None or not people or not signs([position]):
        return {}
    return find_authors(session, split_group(position)[1], people)
