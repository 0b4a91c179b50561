"""Looks up who holds each seat of a committee on a given day.

A seat can refer to a post, which is a position in the staff register or an organisation in the stakeholder register.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.names.abbreviations import expand_abbreviations
from saanphaen.workflows.core.thai import canonical, comparison_key
from saanphaen.workflows.participation.committees.models import Committee, Seat
from saanphaen.workflows.participation.stakeholders.office_holders import Post, posts_at


class HeldSeat(NamedTuple):
    """A seat with its holder, and the code of the position or organisation that it refers to."""

    title: str
    holder: str
    reference: str
    is_from_register: bool


def held_seats(session: Session, committee: Committee, day: dt.date) -> list[HeldSeat]:
    """Return the seats as they are held at the end of a day.

    An ex officio seat always takes its holder from the register. Any other seat keeps the name that was typed for it.
    If it has none, it takes the register's name where that is unambiguous.
    """
    posts = _posts_of(
        committee.seats, posts_at(session, committee.unit, dt.datetime.combine(day, dt.time.max, BANGKOK))
    )
    seats_per_post = Counter(posts)
    seats = []
    for seat, post in zip(committee.seats, posts, strict=True):
        if post and len(post.names) == seats_per_post[post] == 1 and (post.is_ex_officio or not seat.holder):
            seats.append(HeldSeat(seat.title, post.names[0], post.code, is_from_register=True))
        else:
            seats.append(HeldSeat(seat.title, seat.holder, post.code if post else "", is_from_register=False))
    return seats


def _posts_of(seats: Sequence[Seat], posts: Sequence[Post]) -> list[Post | None]:
    """Find each seat's post by its reference, or else by its title. A title that two posts share matches neither."""
    by_code = {post.code: post for post in posts}
    by_title: dict[str, Post | None] = {}
    for post in posts:
        for key in {_normalise_title(post.title), _normalise_title(post.short_title)}:
            by_title[key] = None if key in by_title else post
    return [by_code.get(seat.reference or "") or by_title.get(_normalise_title(seat.title)) for seat in seats]


def _normalise_title(title: str) -> str:
    return comparison_key(expand_abbreviations(canonical(title)))
