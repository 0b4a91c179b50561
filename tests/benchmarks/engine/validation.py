"""Measures the parsing and validation of diagrams with 50, 500 and 5,000 elements in sequence.

`validation` is the time for the largest. The cost per element must not grow with the size, so `validation/5000-to-500`
reports the ratio of the times per element. The baseline only parses the XML.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from typing import Final

from lxml import etree

from saanphaen.engine import validate
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Work, alternate
from tests.benchmarks.workloads.automatic import build_chain_diagram

_SIZES: Final = (50, 500, 5_000)
_PARSER: Final = etree.XMLParser(resolve_entities=False, no_network=True)


class Refused(Exception):
    """Expected the benchmark's diagram to be deployable, but it fails validation."""


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Compare each size with its baseline. No database is used, so only the SQLite run reports this."""
    if run.store.name != "sqlite":
        return
    medians: dict[int, tuple[float, float]] = {}
    for size in _SIZES:
        content = build_chain_diagram(size)
        count = run.full_or_quick(5_000 // size + 9, 2)
        copies = [content + b"\n" * number for number in range(count)]  # distinct bytes avoid the parse cache
        # "floor" is the key of the baseline.
        sides: dict[str, Work] = {
            "product": (partial(_validate_diagram, copy) for copy in copies),
            "floor": iter([partial(etree.fromstring, content, _PARSER)] * count),
        }
        times = alternate(sides, slice_size=2, warm_up=1, around={"product": run.profiled})
        medians[size] = times["product"].median, times["floor"].median
        yield run.row(f"validation/{size}", *medians[size])
    large = _SIZES[-1]
    small = _SIZES[-2]
    yield run.row("validation", *medians[large])
    growth, baseline_growth = (medians[large][side] / large / (medians[small][side] / small) for side in (0, 1))
    yield run.row(f"validation/{large}-to-{small}", growth, baseline_growth, "x")


def _validate_diagram(content: bytes) -> None:
    result = validate({"chain.bpmn": content})
    if not result.deployable:
        raise Refused(str(result.errors[0]))
