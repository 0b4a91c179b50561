"""Describes what a chart shows. Texts are already translated, and a value of None means that there is no data."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from decimal import Decimal
from functools import cache
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.charts.svg import Colour

if TYPE_CHECKING:
    from cattrs import Converter


@dataclass(frozen=True, slots=True)
class Point:
    """The value of the period that begins on `at`. The table shows the note and links the value to the URL."""

    at: dt.date
    label: str
    value: Decimal | None
    provisional: bool = False
    note: str = ""
    url: str = ""


@dataclass(frozen=True, slots=True)
class Line:
    """A series of measured values or of targets."""

    name: str
    points: tuple[Point, ...]
    target: bool = False


@dataclass(frozen=True, slots=True)
class Break:
    """A change of method; `at` is the first period under the new one."""

    at: dt.date
    label: str


@dataclass(frozen=True, slots=True)
class LineChart:
    """Values over time. The first line is the main one."""

    title: str
    lines: tuple[Line, ...]
    unit: str = ""
    breaks: tuple[Break, ...] = ()


@dataclass(frozen=True, slots=True)
class Sparkline:
    """A trend without axes that fits in a table row. A dashed line leads on to later `targets`."""

    title: str
    points: tuple[Point, ...]
    targets: tuple[Point, ...] = ()


@dataclass(frozen=True, slots=True)
class Bar:
    """One row of a bar chart."""

    label: str
    value: Decimal | None
    highlighted: bool = False
    note: str = ""
    url: str = ""


@dataclass(frozen=True, slots=True)
class BarChart:
    """Bars from zero, in the given order. `heading` names the column of labels."""

    title: str
    bars: tuple[Bar, ...]
    unit: str = ""
    heading: str = ""


@dataclass(frozen=True, slots=True)
class Progress:
    """A value against its target."""

    title: str
    value: Decimal | None
    target: Decimal
    unit: str = ""
    baseline: Decimal | None = None
    lower_is_better: bool = False


@dataclass(frozen=True, slots=True)
class Area:
    """A province (`TH-52`) or a district (`5201` or `TH-52-5201`) on a map."""

    code: str
    label: str
    value: Decimal | None
    highlighted: bool = False
    note: str = ""
    url: str = ""
    category: str = ""  # the key of a Category, if the map has them


@dataclass(frozen=True, slots=True)
class Category:
    """A class of a map. The level, from 0 to 4, selects the pattern and the strength of the colour."""

    key: str
    label: str
    level: int
    colour: Colour = "brand"


@dataclass(frozen=True, slots=True)
class AreaMap:
    """The provinces, or the districts of `province`. Without categories, the values form up to five classes."""

    title: str
    areas: tuple[Area, ...]
    unit: str = ""
    province: str = ""
    categories: tuple[Category, ...] = ()


Chart = LineChart | Sparkline | BarChart | Progress | AreaMap

_KINDS: Final[Mapping[str, type[Chart]]] = {
    "line": LineChart,
    "sparkline": Sparkline,
    "bars": BarChart,
    "progress": Progress,
    "map": AreaMap,
}


def to_json(chart: Chart) -> str:
    """Return a chart as JSON, with exact decimals and dates as text."""
    kind = next(name for name, cls in _KINDS.items() if isinstance(chart, cls))
    return json.dumps({"kind": kind, **asdict(chart)}, default=str, ensure_ascii=False)


def from_json(text: str) -> Chart:
    """Rebuild a chart that `to_json` wrote."""
    fields = json.loads(text)
    chart: Chart = _converter().structure(fields, _KINDS[fields["kind"]])
    return chart


@cache
def _converter() -> Converter:
    from cattrs import Converter

    converter = Converter()
    converter.register_structure_hook(Decimal, lambda value, _type: Decimal(value))
    converter.register_structure_hook(dt.date, lambda value, _type: dt.date.fromisoformat(value))
    return converter
