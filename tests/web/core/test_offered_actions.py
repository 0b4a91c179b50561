"""Every offered action is accepted or refused only for its input, and every offered link opens.

`TESTS_IN_FULL=1` walks further, with more seeds.
"""

import pytest

from tests.support.pages.random_office import RandomOffice
from tests.support.simulation.demo import demo_app
from tests.support.speedups.sampling import rounds

PEOPLE = (
    "demo-th52-planner",
    "demo-th52-head",
    "demo-th52-governor",
    "demo-th52-agency",
    "demo-th50-planner",
    "demo-th58-planner",
    "demo-th58-agency",
    "demo-nu1-office",
    "demo-th-nesdc",
    "demo-th-auditor",
    "demo-th-system-admin",
)


@pytest.mark.slow
@pytest.mark.usefixtures("blank_papers")
@pytest.mark.parametrize("seed", range(rounds(1, 4)))
def test_pages_offer_only_what_can_succeed(tmp_path_factory, seed):
    with demo_app(tmp_path_factory) as app:
        office = RandomOffice(app, PEOPLE, seed)
        office.walk(rounds(250, 1_200))

    assert office.faults == {}
    assert len(office.accepted) >= 25, office.counts
