"""A multi-process server accepts many simultaneous sign-ins while it throttles password guessing."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.benchmarks.application.sign_ins import serve_office, sign_in_at_once
from tests.benchmarks.served import Browser

pytestmark = pytest.mark.usefixtures("warm_starts")
GUESSES = 20


@pytest.mark.both_databases
def test_all_colleagues_are_let_in_at_once_and_of_many_guesses_no_more_than_may_be(database_url: str) -> None:
    with serve_office(database_url, 12) as there:
        assert len(sign_in_at_once(there)) == 12  # else somebody was refused
        browsers = [Browser(there.server.port) for _ in range(GUESSES)]
        for browser in browsers:
            browser.read_token("/sign-in")

        def guess(browser: Browser) -> int:
            return browser.post("/sign-in", {"login": "nobody", "password": "wrong"}).status

        with ThreadPoolExecutor(GUESSES) as people:
            answers = sorted(people.map(guess, browsers))
        for browser in browsers:
            browser.close()

    assert answers == [422] * 8 + [429] * (GUESSES - 8)
