"""Measures evaluations per second of precompiled FEEL expressions.

`feel` is a typical condition in a diagram. The baseline is the same condition in Python, precompiled and passed to
`eval`. The ratio is product to baseline, so higher is better.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Any, Final

from saanphaen.engine import compile_expression
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Work, alternate

_CALLS_PER_SAMPLE: Final = 500
_NOW: Final = dt.datetime(2026, 10, 1, 8, 30, tzinfo=dt.UTC)
_PLANS: Final = [{"state": "late" if number % 4 == 0 else "done", "days": number} for number in range(76)]
_VARIABLES: Final[Mapping[str, Any]] = {
    "outcome": "return",
    "days": 12,
    "amount": 750,
    "plan": {"state": "late", "due": dt.date(2026, 9, 30)},
    "plans": _PLANS,
}
# Each entry has the result's name, a FEEL expression and its Python equivalent.
_CONDITIONS: Final = (
    ("feel", 'outcome = "return" and days > 10', 'outcome == "return" and days > 10'),
    (
        "feel/path",
        'plan.state = "late" and amount * 1.07 >= 500 and days in [1..30]',
        'plan["state"] == "late" and amount * RATE >= 500 and 1 <= days <= 30',
    ),
    ("feel/date", 'plan.due < date("2026-10-01")', 'plan["due"] < date.fromisoformat("2026-10-01")'),
    (
        "feel/list-76",
        'count(plans[state = "late" and days > 10]) > 3',
        'len([p for p in plans if p["state"] == "late" and p["days"] > 10]) > 3',
    ),
)


class Differs(Exception):
    """Expected both sides to give the same result, but they do not."""


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Compare each condition with its baseline. No database is used, so only the SQLite run reports this."""
    if run.store.name != "sqlite":
        return
    for name, feel, python in _CONDITIONS:
        product = _feel_evaluator(feel)
        baseline = _python_evaluator(python)
        if product() is not baseline():
            raise Differs(name)
        yield measure_call_rate(
            run, name, product, baseline, _CALLS_PER_SAMPLE if name != "feel/list-76" else _CALLS_PER_SAMPLE // 10
        )


def measure_call_rate(
    run: BenchmarkRun, name: str, product: Callable[[], Any], baseline: Callable[[], Any], calls_per_sample: int
) -> Measurement:
    """Measure the calls per second of the product and the baseline ("floor")."""
    count = run.full_or_quick(60, 3)
    sides: dict[str, Work] = {
        "product": iter([partial(_repeat, product, calls_per_sample)] * count),
        "floor": iter([partial(_repeat, baseline, calls_per_sample)] * count),
    }
    times = alternate(sides, slice_size=3, warm_up=1, around={"product": run.profiled})
    rates = [calls_per_sample * 1_000 / times[side].median for side in ("product", "floor")]
    return run.row(name, rates[0], rates[1], "1/s")


def _feel_evaluator(text: str) -> Callable[[], Any]:
    return lambda: compile_expression(text).evaluate(_VARIABLES, now=_NOW, zone=dt.UTC)


def _python_evaluator(text: str) -> Callable[[], Any]:
    from decimal import Decimal

    code = compile(text, "<test>", "eval")
    names = {"date": dt.date, "RATE": Decimal("1.07")}
    return lambda: eval(code, names, _VARIABLES)


def _repeat(action: Callable[[], Any], count: int) -> None:
    for _ in range(count):
        action()
