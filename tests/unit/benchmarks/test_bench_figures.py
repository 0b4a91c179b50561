"""The benchmark calculations: interleaved measurement, percentiles, targets and output rows."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial

import pytest

from tests.benchmarks.rows import Measurement, Target, find_target
from tests.benchmarks.timing import Timings, Work, alternate, percentile


def work(name: str, count: int, done: list[str]) -> Work:
    for _ in range(count):
        yield partial(done.append, name)


def test_sides_take_turns_slice_by_slice_until_both_are_done() -> None:
    done: list[str] = []

    times = alternate({"a": work("a", 5, done), "b": work("b", 3, done)}, slice_size=2)

    assert "".join(done) == "aabbaaba"
    assert (len(times["a"].wall), len(times["b"].wall)) == (5, 3)


def test_what_warms_up_is_done_and_not_counted() -> None:
    done: list[str] = []

    times = alternate({"a": work("a", 5, done)}, slice_size=10, warm_up=2)

    assert done == ["a"] * 5
    assert len(times["a"].wall) == 3


def test_preparing_an_act_is_not_in_its_time() -> None:
    clock = iter(range(0, 1_000_000_000, 1_000_000)).__next__
    times = Timings(clock=clock)

    def acts() -> Iterator[partial[int]]:
        for _ in range(3):
            clock()  # the preparation uses a millisecond
            yield partial(clock)

    for act in acts():
        times.time_call(act)

    assert times.cpu == [2, 2, 2]  # of the act itself, and of looking at the clock after it


def test_a_profile_is_around_the_acts_of_its_side_only() -> None:
    done: list[str] = []

    @contextmanager
    def marked() -> Iterator[None]:
        done.append("(")
        yield
        done.append(")")

    alternate({"a": work("a", 1, done), "b": work("b", 1, done)}, slice_size=1, around={"a": marked})

    assert "".join(done) == "(a)b"


@pytest.mark.parametrize(("share", "value"), [(0.5, 50), (0.95, 95), (1, 100), (0, 0)])
def test_percentiles_are_values_that_were_measured(share: float, value: int) -> None:
    assert percentile([float(number) for number in range(100, -1, -1)], share) == value


@pytest.mark.parametrize(
    ("ratio", "reached", "full"),
    [(3, "goal", False), (3.01, "must", False), (8, "must", False), (8.01, "short", True)],
)
def test_a_bar_is_reached_up_to_its_edge(ratio: float, reached: str, full: bool) -> None:
    bar = find_target(Measurement("multi-instance", "sqlite", ratio, "ms", 1, ratio))

    assert bar is not None
    assert bar.level_reached(ratio) == reached
    assert (bar.share(ratio) > 1) is full


def test_the_stores_have_bars_of_their_own_and_rates_are_better_when_higher() -> None:
    assert find_target(Measurement("multi-instance", "postgresql", 1, "ms", 1, 1)) == Target(4, 2)
    rate = Target(0.65, 0.8, higher_is_better=True)

    assert [rate.level_reached(ratio) for ratio in (0.64, 0.65, 0.8)] == ["short", "must", "goal"]
    assert rate.share(0.4) > 1 > rate.share(0.9)


def test_every_page_of_the_inbox_has_the_bar_and_processor_times_have_none() -> None:
    page = find_target(Measurement("inbox/waiting/overdue", "sqlite", 41, "ms", 1, 41))

    assert page is not None
    assert page.measured(Measurement("inbox/waiting/overdue", "sqlite", 41, "ms", 1, 2)) == 41
    assert find_target(Measurement("inbox/cpu", "sqlite", 41, "ms", 1, 41)) is None
    assert find_target(Measurement("growth/10", "sqlite", 41, "ms", 1, 41)) is None


def test_a_row_for_machines_has_six_fields_and_four_digits() -> None:
    row = Measurement("http", "sqlite", 123.456789, "1/s", 3.0, 41.152263)

    assert row.as_json() == {
        "name": "http",
        "store": "sqlite",
        "value": 123.5,
        "unit": "1/s",
        "floor": 3.0,
        "ratio": 41.15,
    }
