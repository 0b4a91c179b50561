"""Whatever three people do with the same tasks, no text is lost, no task is stranded and no email is false."""

from contextlib import closing

import pytest

from tests.support.processes.random_office import RandomOffices
from tests.support.random_actions import Action
from tests.support.speedups.sampling import rounds

DECISION = [("complete", "chief", 0)]
HISTORIES = {
    "work returns from a deputy with a standing order": [
        *DECISION,
        ("claim", "chief", 0),
        ("go_away", "governor>deputy", 0, 1),
        ("come_back", "governor"),
    ],
    "a take-back keeps the slower colleague's text": [
        ("type", "chief", 0, "comment"),
        ("complete", "chief", 0),
        ("type", "deputy", 1, "comment"),
        ("take_back", "chief", 0),
    ],
    "a substitute's typing keeps the absent person's draft": [
        *DECISION,
        ("type", "chief", 0, "comment"),
        ("go_away", "governor>deputy", 0, 1),
        ("type", "deputy", 0, "comment"),
    ],
    "a queued late notice is dropped when time is given": [
        ("toggle_mail_outage",),
        ("wait", 4),
        ("give_time", 0, 9),
    ],
    "a page from before a migration keeps what is typed": [
        ("type", "chief", 0, "comment"),
        ("migrate", 0),
        ("type", "chief", 0, "note"),
    ],
    "so does such a page after the task has ended": [
        ("migrate", 0),
        ("complete", "chief", 0),
        ("type", "deputy", 1, "note"),
    ],
    "a page without a field that a migration brought back keeps its text": [
        ("type", "chief", 0, "note"),
        ("migrate", 0),
        ("open_page", "chief", 0),
        ("migrate", 0),
        ("type", "chief", 0, "comment"),
    ],
    "late input from a second page keeps that of the first": [
        ("claim", "chief", 0),
        ("type", "deputy", 0, "comment"),
        ("release", 0),
        ("open_page", "deputy", 0),
        ("claim", "chief", 0),
        ("type", "deputy", 0, "note"),
    ],
}


@pytest.fixture
def offices(tmp_path):
    with closing(RandomOffices(tmp_path)) as offices:
        yield offices


@pytest.mark.parametrize("history", HISTORIES)
def test_a_known_history_keeps_the_rules(offices, history):
    actions = [Action(name, tuple(arguments)) for name, *arguments in HISTORIES[history]]

    offices.play(actions)

    assert all(offices.accepted[action.name] for action in actions), offices.accepted


def test_random_histories_keep_the_rules(offices):
    for seed in range(rounds(4, 40)):
        offices.search(seed)
