"""Duration forecasts are checked against censored synthetic histories with known distributions."""

from __future__ import annotations

import datetime as dt
import math
import random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from saanphaen.workflows.core.calendar import DaysOff
from saanphaen.workflows.deadlines.overview.duration_estimates import Durations
from saanphaen.workflows.deadlines.overview.forecast_dates import MIN_FORECAST_CASES, outlook_of_path, outlook_of_step

MONDAY = dt.date(2026, 3, 2)
WEEKDAYS = DaysOff()


def geometric(chance: random.Random, mean: float) -> int:
    """Draw whole days with this mean: memoryless, so that what remains does not depend on what was waited."""
    return int(math.log(1 - chance.random()) / math.log(1 - 1 / (mean + 1)))


def history(chance: random.Random, mean: float, cases: int, *, patience: float) -> Durations:
    """Return what is learnt of cases that were watched for a while only."""
    ended, still_open = [], []
    for _ in range(cases):
        days, watched = geometric(chance, mean), geometric(chance, patience)
        (ended if days <= watched else still_open).append(min(days, watched))
    return Durations.estimate(ended, still_open)


def test_without_open_cases_it_is_the_plain_share_of_the_past() -> None:
    learnt = Durations.estimate([1, 2, 2, 3, 10])

    assert [learnt.quantile(share) for share in (0.2, 0.5, 0.6, 0.8, 1.0)] == [1, 2, 2, 3, 10]
    assert learnt.quantile(0.5, waited=4) == 10
    assert learnt.quantile(0.5, waited=11) is None


def test_the_estimate_is_that_of_the_textbook() -> None:
    # Remission times in weeks of Freireich et al. (1963), treated group: S(10) = 0.753, S(16) = 0.627, S(23) = 0.448.
    learnt = Durations.estimate([6, 6, 6, 7, 10, 13, 16, 22, 23], [6, 9, 10, 11, 17, 19, 20, 25, 32, 32, 34, 35])
    surviving = {day: round(1 - share, 3) for day, share in zip(learnt.days, learnt.ended, strict=True)}

    assert surviving == {6: 0.857, 7: 0.807, 10: 0.753, 13: 0.690, 16: 0.627, 22: 0.538, 23: 0.448}
    assert learnt.quantile(0.5) == 23
    assert learnt.quantile(0.8) is None  # so many never ended: nothing is claimed


@pytest.mark.parametrize("waited", [0, 5, 20])
def test_cases_that_are_still_open_do_not_make_the_forecast_too_early(waited: int) -> None:
    learnt = history(random.Random(7), 15, 4_000, patience=25)
    truth = [waited + math.log(1 - share) / math.log(1 - 1 / 16) for share in (0.5, 0.8)]

    found = [learnt.quantile(share, waited=waited) for share in (0.5, 0.8)]

    assert found == pytest.approx(truth, abs=2.5)


def test_four_of_five_plans_end_by_the_safe_day() -> None:
    chance, means = random.Random(11), (6, 12, 3, 20)
    path = [history(chance, mean, 800, patience=80) for mean in means]

    outlook = outlook_of_path(path, MONDAY, MONDAY, WEEKDAYS, seed=1)

    real = [sum(geometric(chance, mean) for mean in means) for _ in range(4_000)]
    assert outlook.likely is not None
    assert outlook.safe is not None
    for day, share in ((outlook.likely, 0.5), (outlook.safe, 0.8)):
        within = WEEKDAYS.between(MONDAY, day)
        assert sum(days <= within for days in real) / len(real) == pytest.approx(share, abs=0.06)


def test_the_same_plan_on_the_same_day_gives_the_same_answer() -> None:
    path = [history(random.Random(3), 8, 50, patience=60) for _ in range(3)]

    first, second = (outlook_of_path(path, MONDAY, MONDAY, WEEKDAYS, seed=42) for _ in range(2))

    assert first == second


def test_too_few_cases_forecast_nothing_and_say_how_many_there_are() -> None:
    few, many = Durations.estimate([3] * (MIN_FORECAST_CASES - 1)), Durations.estimate([3] * 50)

    step = outlook_of_step(few, MONDAY, MONDAY, WEEKDAYS)
    plan = outlook_of_path([many, few], MONDAY, MONDAY, WEEKDAYS, seed=1)

    assert (step.likely, step.safe, step.has_enough_cases, step.cases) == (None, None, False, MIN_FORECAST_CASES - 1)
    assert (plan.has_enough_cases, plan.cases) == (False, MIN_FORECAST_CASES - 1)


@given(
    ended=st.lists(st.integers(0, 300), min_size=MIN_FORECAST_CASES, max_size=60),
    still_open=st.lists(st.integers(0, 300), max_size=60),
    waited=st.integers(0, 400),
)
def test_a_forecast_never_lies_in_the_past_nor_out_of_order(
    ended: list[int], still_open: list[int], waited: int
) -> None:
    learnt = Durations.estimate(ended, still_open)
    today = WEEKDAYS.shift(MONDAY, waited)

    outlook = outlook_of_step(learnt, MONDAY, today, WEEKDAYS)

    days = [day for day in (outlook.likely, outlook.safe) if day is not None]
    assert all(day >= today for day in days)
    assert days == sorted(days)
    assert outlook.likely is not None or outlook.safe is None
