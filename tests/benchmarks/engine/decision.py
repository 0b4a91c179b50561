"""Measures evaluations per second of a decision table with 20 rules and three inputs.

The sixteenth rule matches. The baseline evaluates the same conditions, precompiled, with Python's `eval`. The ratio is
product to baseline, so higher is better. `decision/compile` compares reading and validating the file with only parsing
its XML.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from functools import partial
from typing import Any, Final

from lxml import etree

from saanphaen.engine import Limits, decide, read_decisions
from tests.benchmarks.engine.feel import measure_call_rate
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Work, alternate

_CALLS_PER_SAMPLE: Final = 50
_RULES: Final = 20
_INPUTS: Final = {"kind": "road", "amount": 1_550, "region": "NORTH"}
_NOW: Final = dt.datetime(2026, 10, 1, 8, 30, tzinfo=dt.UTC)
_PARSER: Final = etree.XMLParser(resolve_entities=False, no_network=True)
_HEAD: Final = '<definitions xmlns="https://www.omg.org/spec/DMN/20230324/MODEL/" name="m" namespace="urn:bench">'


class Undecided(Exception):
    """Expected the decision of the benchmark to be made, but it is not."""


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Alternate between the product and the baseline. No database is used, so only the SQLite run reports this."""
    if run.store.name != "sqlite":
        return
    content = _build_dmn_file()
    files = read_decisions({"bench.dmn": content}, Limits())
    element = files.files["bench.dmn"].decidable("grade")
    if element is None or files.problems:
        raise Undecided(str(files.problems))

    def product() -> Any:
        return decide(element, files.files.values(), _INPUTS, now=_NOW, zone=dt.UTC).value

    rules = [
        (
            compile(
                f'kind in ("road", "water") and {100 * index} <= amount < {100 * index + 100} and region == "NORTH"',
                "r",
                "eval",
            ),
            index,
        )
        for index in range(_RULES)
    ]

    def baseline() -> Any:
        # the baseline is Python's eval
        matched = [index for code, index in rules if eval(code, {}, _INPUTS)]
        return matched[0] if len(matched) == 1 else None

    if product() != baseline():
        raise Undecided(f"{product()} is not {baseline()}")
    yield measure_call_rate(run, "decision", product, baseline, _CALLS_PER_SAMPLE)
    # "floor" is the key of the baseline.
    sides: dict[str, Work] = {
        "product": iter([partial(read_decisions, {"bench.dmn": content}, Limits())] * run.full_or_quick(30, 2)),
        "floor": iter([partial(etree.fromstring, content, _PARSER)] * run.full_or_quick(30, 2)),
    }
    times = alternate(sides, slice_size=2, warm_up=1, around={"product": run.profiled})
    yield run.row("decision/compile", times["product"].median, times["floor"].median)


def _build_dmn_file() -> bytes:
    inputs = "".join(f"<input><inputExpression><text>{name}</text></inputExpression></input>" for name in _INPUTS)
    rules = "".join(
        "<rule>"
        + "".join(
            f"<inputEntry><text>{cell}</text></inputEntry>"
            for cell in ('"road", "water"', f"[{100 * number}..{100 * number + 100})", '"NORTH"')
        )
        + f"<outputEntry><text>{number}</text></outputEntry></rule>"
        for number in range(_RULES)
    )
    table = f'<decisionTable hitPolicy="UNIQUE">{inputs}<output name="grade"/>{rules}</decisionTable>'
    return f'{_HEAD}<decision id="grade" name="grade">{table}</decision></definitions>'.encode()
