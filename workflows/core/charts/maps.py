"""Draws values by province as shaded outlines, and values by district as shaded circles inside their province.

A province has a code such as `TH-52`, and its districts have codes such as `5201`. A district's circle is placed at its
seat, the main town. Colours such as "edge", "ink" and "surface" are names from the page's theme.
"""

from __future__ import annotations

import re
import zlib
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final, NamedTuple

from saanphaen.workflows.core.charts.figure import Drawing, Figure, FigureTableCell, Row, safe_url, value_cell
from saanphaen.workflows.core.charts.geometry import (
    coarse_outline,
    district_seats,
    province_outlines,
    province_polygons,
    separate_circles,
)
from saanphaen.workflows.core.charts.labels import Labels, label_layer, text_width
from saanphaen.workflows.core.charts.numbers import MAX_MAP_CLASSES, class_ranges, label_text
from saanphaen.workflows.core.charts.specs import Area, AreaMap, Category
from saanphaen.workflows.core.charts.svg import canvas, element, swatch, text, theme_colour, tooltip
from saanphaen.workflows.core.charts.texts import ChartTexts

_WIDTH = 360
_COUNTRY_HEIGHT = 652
_PROVINCE_HEIGHT = 520
_MARGIN = 30
# The map of the country simplifies outlines to cells of this many steps of the outlines' grid.
_OUTLINE_CELL_SIZE = 4
_COUNTRY_SCALE = 0.5
_FEW_DISTRICTS: Final = 10
# The opacity and the hatching (SVG path data) of the fill for each `Category.level`.
_TINTS: Final = (0.2, 0.35, 0.52, 0.76, 1.0)
_TEXTURES: Final = ("", "M2.5 3h1.2", "M0 6L6 0M-1 1L1-1M5 7L7 5", "M0 3H6M3 0V6", "")


class _Layout(NamedTuple):
    shapes: Mapping[str, str]  # by code; a district map includes its province
    labels: str
    height: float
    notes: Sequence[str] = ()


def map_figure(chart: AreaMap, texts: ChartTexts) -> Figure:
    """Return a map with its legend, and a table that begins with the highest value."""
    category_labels = {category.key: category.label for category in chart.categories}
    rows = [
        Row(
            FigureTableCell(area.label, url=safe_url(area.url)),
            [_area_cell(area, category_labels, texts)],
            area.highlighted,
        )
        for area in sorted(chart.areas, key=lambda area: (area.value is None, -(area.value or 0)))
    ]
    headings = [texts.area, chart.unit or texts.value]
    codes = (
        [code for code in district_seats() if f"TH-{code[:2]}" == chart.province]
        if chart.province
        else list(province_outlines())
    )
    areas_by_code = {area.code.rpartition("-")[2] if chart.province else area.code: area for area in chart.areas}
    undrawable_names = ", ".join(str(area.label) for code, area in areas_by_code.items() if code not in codes)
    notes = [texts.not_drawn.format(undrawable_names)] if undrawable_names else []
    if not codes:
        return Figure("map", headings, rows, notes=notes)
    areas = {code: areas_by_code.get(code) or Area(code, "", None) for code in codes}
    categories: Sequence[Category]
    if category_labels:
        categories = chart.categories
    else:
        categories, areas = _classify_areas(areas, texts)

    prefix = f"map-{zlib.crc32(repr(chart).encode()):x}"  # several maps on a page need different pattern IDs
    pattern_ids = {category.key: f"{prefix}-{index}" for index, category in enumerate(categories)}
    shapes, overlay, height, district_notes = (
        _lay_out_districts(chart.province, areas) if chart.province else _lay_out_provinces(areas)
    )
    scale = 1 if chart.province else _COUNTRY_SCALE
    shaded = []
    for code, area in sorted(
        areas.items(), key=lambda pair: (pair[1].highlighted, pair[1].category not in pattern_ids)
    ):
        if area.highlighted:  # the frame lies under the area, so that a small one keeps its colour
            shaded.append(_draw_highlight_frame(shapes[code], 5 / scale))
        shaded.append(_draw_area(area, shapes[code], pattern_ids, _area_cell(area, category_labels, texts)))
    svg = canvas(
        _WIDTH,
        height,
        element("defs", *(_fill_pattern(category, pattern_ids[category.key], 1 / scale) for category in categories)),
        element(
            "g",
            shapes.get(chart.province, ""),
            *shaded,
            overlay,
            stroke=theme_colour("edge"),
            stroke_width=0.8 / scale,
            stroke_linejoin="round",
            transform=None if chart.province else f"translate(5 5) scale({scale})",
            aria_hidden="true",
        ),
        role="group",
        aria_label=chart.title,
    )
    legend = [(_legend_symbol(category, f"{pattern_ids[category.key]}-key"), category.label) for category in categories]
    if any(area.category not in pattern_ids for area in areas.values()):
        legend.append(
            (
                swatch(_legend_box(theme_colour("surface"), stroke=theme_colour("edge"), stroke_dasharray="3 2")),
                texts.no_data,
            )
        )
    frame = swatch(_legend_box("none", stroke=theme_colour("ink"), stroke_width=2))
    legend += [(frame, area.label) for area in areas.values() if area.highlighted]
    unit = [texts.unit.format(chart.unit)] if chart.unit and not category_labels else []
    sources = [texts.seats, texts.outlines] if chart.province else [texts.outlines]
    return Figure(
        "map",
        headings,
        rows,
        drawings=[Drawing(svg, _WIDTH, height)],
        legend=legend,
        notes=[*unit, *district_notes, *notes, *sources],
    )


def _area_cell(area: Area, category_labels: Mapping[str, str], texts: ChartTexts) -> FigureTableCell:
    return value_cell(area.value, texts, area.note or category_labels.get(area.category, ""))


def _classify_areas(areas: Mapping[str, Area], texts: ChartTexts) -> tuple[Sequence[Category], dict[str, Area]]:
    """Create a category for each range of values, and assign the areas to these categories."""
    ranges = class_ranges([area.value for area in areas.values() if area.value is not None])
    categories = []
    classified = dict(areas)
    for index, (low, high) in enumerate(ranges):
        label = (
            label_text(low, texts)
            if low == high
            else texts.range.format(label_text(low, texts), label_text(high, texts))
        )
        level = round(index * (MAX_MAP_CLASSES - 1) / (len(ranges) - 1)) if len(ranges) > 1 else MAX_MAP_CLASSES // 2
        categories.append(Category(str(index), label, level))
        for code, area in areas.items():
            if area.value is not None and low <= area.value <= high:
                classified[code] = replace(area, category=str(index))
    return categories, classified


def _lay_out_provinces(areas: Mapping[str, Area]) -> _Layout:
    shapes = {code: element("path", d=coarse_outline(code, _OUTLINE_CELL_SIZE)) for code in areas}
    highlighted_codes = [code for code, area in areas.items() if area.highlighted]
    labels = Labels((0, 0, _WIDTH - 10, _COUNTRY_HEIGHT - 10))
    names = []
    for code in highlighted_codes:  # the name helps to find a small province
        mainland = max(province_polygons(code), key=len)
        xs = [corner[0] * _COUNTRY_SCALE / _OUTLINE_CELL_SIZE for corner in mainland]
        ys = [corner[1] * _COUNTRY_SCALE / _OUTLINE_CELL_SIZE for corner in mainland]
        x = (min(xs) + max(xs)) / 2
        names.append(labels.place(areas[code].label, [(x, max(ys) + 13), (x, min(ys) - 13)], bold=True))
    label_group = element("g", label_layer(names), transform=f"scale({1 / _COUNTRY_SCALE:g})")
    return _Layout(shapes, label_group, _COUNTRY_HEIGHT)


def _lay_out_districts(province: str, areas: Mapping[str, Area]) -> _Layout:
    """Place a circle for each district. Where its name has no space, it gets a number that a note explains."""
    positions = [district_seats()[code] for code in areas]
    xs, ys = zip(*positions, *(corner for ring in province_polygons(province) for corner in ring), strict=True)
    grid_width = max(xs) - min(xs)
    grid_height = max(ys) - min(ys)
    has_few_districts = len(areas) <= _FEW_DISTRICTS
    scale = min(
        (_WIDTH - 2 * _MARGIN) / grid_width,
        ((_WIDTH if has_few_districts else _PROVINCE_HEIGHT) - 2 * _MARGIN) / grid_height,
    )
    left = (_WIDTH - grid_width * scale) / 2 - min(xs) * scale
    top = _MARGIN - min(ys) * scale
    height = round(grid_height * scale) + 2 * _MARGIN
    radius = 16 if has_few_districts else 11
    centres = separate_circles([(left + x * scale, top + y * scale) for x, y in positions], [radius + 1] * len(areas))
    shapes = {
        province: element(
            "path",
            d=province_outlines()[province],
            transform=f"translate({left:.1f} {top:.1f}) scale({scale:.5f})",
            fill=theme_colour("edge"),
            fill_opacity=0.08,
            stroke_width=1 / scale,
        )
    }
    labels = Labels((0, 0, _WIDTH, height))
    names = []
    for code, (x, y) in zip(areas, centres, strict=True):
        shapes[code] = element("circle", cx=x, cy=y, r=radius)
        labels.avoid(x, y, radius)
    numbered: list[str] = []
    for area, (x, y) in sorted(zip(areas.values(), centres, strict=True), key=lambda pair: not pair[0].highlighted):
        # The label omits the word "district", in Thai or in English.
        if name := re.sub(r"^อำเภอ\s*| District$", "", str(area.label)):
            dx = radius + text_width(name) / 2 + 2.5
            dy = radius + 10
            names.append(
                labels.place(name, [(x, y + dy), (x, y - dy), (x + dx, y), (x - dx, y)], bold=area.highlighted)
            )
            if not names[-1]:
                numbered.append(f"({len(numbered) + 1})\u00a0{name}")
                names.append(text(str(len(numbered)), x, y + 5))
    return _Layout(shapes, label_layer(names), height, [" ".join(numbered)] if numbered else [])


def _draw_area(area: Area, shape: str, pattern_ids: Mapping[str, str], cell: FigureTableCell) -> str:
    """Return an area with its tooltip. Keyboard users follow its link from the table."""
    pattern = pattern_ids.get(area.category)
    url = safe_url(area.url)
    return element(
        "a" if url else "g",
        tooltip(f"{area.label}: {cell.text}" if area.label else cell.text),
        shape,
        data_area=area.code,
        href=url or None,
        tabindex=-1 if url else None,
        fill=f"url(#{pattern})" if pattern else theme_colour("surface"),
        stroke=theme_colour("surface") if pattern and area.code in province_outlines() else None,
        stroke_dasharray=None if pattern else "3 2",
    )


def _draw_highlight_frame(shape: str, width: float) -> str:
    halo = element("g", shape, stroke=theme_colour("surface"), stroke_width=1.5 * width)
    return element("g", halo, shape, fill="none", stroke=theme_colour("ink"), stroke_width=width)


def _fill_pattern(category: Category, name: str, scale: float = 1) -> str:
    colour = theme_colour(category.colour)
    parts = [
        element("rect", width=6, height=6, fill=theme_colour("surface")),
        element("rect", width=6, height=6, fill=colour, fill_opacity=_TINTS[category.level]),
    ]
    if texture := _TEXTURES[category.level]:
        parts.append(element("path", d=texture, stroke=colour))
    return element(
        "pattern",
        *parts,
        id=name,
        width=6,
        height=6,
        patternUnits="userSpaceOnUse",
        patternTransform=f"scale({scale:g})",
    )


def _legend_symbol(category: Category, name: str) -> str:
    return swatch(_fill_pattern(category, name), _legend_box(f"url(#{name})", stroke=theme_colour("edge")))


def _legend_box(fill: str, **attributes: str | float) -> str:
    return element("rect", x=1, y=1, width=26, height=14, fill=fill, **attributes)
