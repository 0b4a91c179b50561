"""A planning story with reviewing bodies, and what each office reads about a plan's status."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.workflows.notifications.messages import NotificationMessage, list_notifications, mark_read
from tests.support.pages.inbox_rows import strip_markup
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import NESDC, Product

PLANNERS = "province_strategy@TH-52"
GOVERNOR = "governor@TH-52"
HEAD = "province_office_head@TH-52"
FARMS = "agency@TH-52-AGRI"


@pytest.fixture
def story(sqlite_url: str, tmp_path: Path) -> Iterator[ReviewStory]:
    product = Product(sqlite_url, tmp_path)
    yield ReviewStory(product, tmp_path / "files")
    product.close()


def news(story: ReviewStory, *offices: str) -> list[list[NotificationMessage]]:
    """Return what each of these has not read, and let them read it."""
    story.engine.run_due()
    people = [story.product.holder(office).actor.id for office in offices]
    with story.engine.unit_of_work() as uow:
        found = [list_notifications(uow.session, person, unread=True) for person in people]
        for person, messages in zip(people, found, strict=True):
            for message in messages:
                mark_read(uow.session, person, message.id, now=uow.now)
    story.clock.advance(seconds=1)
    return found


def part(story: ReviewStory, address: str, pattern: str, office: str = NESDC) -> str:
    """Return the words of a part of a page."""
    found = re.search(pattern, story.browser(office).get(address).text, re.DOTALL)
    assert found, (address, pattern)
    return strip_markup(found[0])
