"""Substitute rules apply from their effective date, and concurrent changes are detected."""

from __future__ import annotations

import datetime as dt
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from saanphaen.engine import SYSTEM, ProcessEngine
from saanphaen.workflows.organization.positions.substitute_rules import (
    DEFAULT_SUBSTITUTES,
    Substitutes,
    SubstitutesChanged,
    change_substitute_rule,
    substitutes_at,
)
from tests.integration.organization.conftest import NOW

DAY = dt.timedelta(days=1)


@pytest.mark.both_databases
def test_of_two_who_change_a_rule_at_the_same_moment_the_second_is_told(staffed_engine: ProcessEngine) -> None:
    start = threading.Barrier(2)

    def change(other: str) -> str:
        start.wait()
        try:
            with staffed_engine.unit_of_work(SYSTEM) as uow:
                able = Substitutes((other,))
                change_substitute_rule(
                    uow.session, "governor", able, start=NOW, seen=0, reason="x", actor=SYSTEM, now=uow.now
                )
        except SubstitutesChanged:
            return "told"
        return other

    with ThreadPoolExecutor(2) as both:
        found = sorted(both.map(change, ("deputy_governor", "province_office_head")))

    assert found[1] == "told"
    with staffed_engine.reading() as read:
        assert substitutes_at(read.session, ["governor"], NOW) == {"governor": Substitutes((found[0],))}


def test_the_rule_of_the_day_counts_whenever_it_was_written(staffed_engine: ProcessEngine) -> None:
    seen = 0
    for days, other in ((9, "province_strategy"), (3, "province_committee")):
        with staffed_engine.unit_of_work(SYSTEM) as uow:
            seen = change_substitute_rule(
                uow.session,
                "governor",
                Substitutes((other,)),
                start=NOW + days * DAY,
                seen=seen,
                reason="x",
                actor=SYSTEM,
                now=uow.now,
            ).id

    with staffed_engine.reading() as read:
        found = [substitutes_at(read.session, ["governor"], NOW + days * DAY)["governor"] for days in (0, 3, 8, 9)]
    committee, strategy = Substitutes(("province_committee",)), Substitutes(("province_strategy",))
    assert found == [DEFAULT_SUBSTITUTES["governor"], committee, committee, strategy]
