"""Charts show what their tables say, on pages and in documents."""

from __future__ import annotations

import datetime as dt
import gzip
import math
import random
import re
from decimal import Decimal
from importlib.resources import files
from itertools import combinations

import pytest
import typst
from flask import Flask, render_template_string
from flask_babel import Babel
from lxml import etree, html

from saanphaen.web.core.display.charts import install_charts
from saanphaen.workflows.core.charts import (
    Area,
    AreaMap,
    Bar,
    BarChart,
    Break,
    Line,
    LineChart,
    Point,
    Progress,
    Sparkline,
    from_json,
    render,
    standalone_svg,
    to_json,
)
from saanphaen.workflows.core.charts.geometry import district_seats, province_outlines
from saanphaen.workflows.core.charts.labels import text_width, wrap_text
from saanphaen.workflows.core.charts.numbers import class_ranges, label_text
from saanphaen.workflows.core.charts.svg import PRINT_COLOURS
from saanphaen.workflows.core.charts.texts import THAI
from saanphaen.workflows.core.numbers import format_trimmed as number_text
from saanphaen.workflows.core.places.geography import provinces
from tests.support.core.charts import LONG_NAME, district_map, line_of, line_runs, map_classes, number, samples, yearly

SAMPLES = samples()


@pytest.fixture(scope="module")
def page():
    app = Flask("saanphaen.web")
    Babel(app, default_locale="th")
    install_charts(app)

    def rendered(spec):
        with app.test_request_context():
            return render_template_string('{% from "macros/charts.html" import chart %}{{ chart(spec) }}', spec=spec)

    return rendered


def table(markup):
    rows = html.fromstring(markup).xpath("//tbody/tr")
    return [[cell.xpath("string(.//text()[normalize-space()])").strip() for cell in row] for row in rows]


EXTREMES = [
    line_of(0, 0),
    line_of(-5, -5),
    line_of("1E30", "3E30"),
    line_of("1E-15", "4E-15"),
    line_of("1E12", "1000000000000.01"),
]


@pytest.mark.parametrize("chart", [*(one for one in SAMPLES.values() if isinstance(one, LineChart)), *EXTREMES])
def test_the_table_can_be_read_back_from_the_lines(page, chart):
    rows = table(page(chart))

    for drawing in render(chart).drawings:
        periods = {one.text: float(one.get("x")) for one in html.fromstring(drawing.svg).find_class("chart-period")}
        assert rows[-1][0] in periods
        for column, line in enumerate(chart.lines, 1):
            runs, unit = line_runs(drawing.svg, line.name)
            listed = [(row[0], number(row[column])) for row in rows if row[column][-1].isdigit()]
            for (x, drawn), (period, value) in zip((point for run in runs for point in run), listed, strict=True):
                assert abs(drawn - value) <= unit / 10
                assert periods.get(period, x) == x


@pytest.mark.parametrize(
    ("chart", "lengths"),
    [
        (line_of(1, 0, 3), [3]),
        (line_of(1, None, 3), [1, 1]),
        (line_of(1, 2, 3, step=2), [3]),
        (LineChart("", (Line("a", yearly(3, first=2023) + yearly(1, 2)),)), [2, 1]),
        (SAMPLES["targets"], [3, 1, 2]),
        (SAMPLES["months"], [500]),
    ],
)
def test_a_line_stops_at_missing_values_skipped_periods_and_method_breaks(chart, lengths):
    runs, _unit = line_runs(render(chart).drawings[0].svg, chart.lines[0].name)

    assert [len(run) for run in runs] == lengths


def test_distances_are_proportional_to_time():
    chart = LineChart("", (Line("a", yearly(1, 2) + yearly(3, first=2023)),))

    ((first, second), (last,)), _unit = line_runs(render(chart).drawings[0].svg, "a")

    assert (last[0] - second[0]) / (second[0] - first[0]) == pytest.approx(4, abs=0.01)


def test_legend_and_table_explain_the_marks():
    figure = render(SAMPLES["targets"], "en")

    assert [label for _symbol, label in figure.legend] == ["เชียงใหม่", "เป้าหมาย", "Preliminary", "No data", "ใช้เกณฑ์ใหม่"]
    assert [row.heading.text for row in figure.rows if row.heading.note] == ["2564"]
    assert [row.heading.text for row in figure.rows if row.cells[0].note == "Preliminary"] == ["2567"]


def test_a_seventh_line_is_only_in_the_table():
    figure = render(LineChart("", tuple(Line(name, yearly(1, 2)) for name in "abcdefg")), "en")

    assert (figure.notes, figure.headings[-1]) == (["Only in the table: g"], "g")


def test_bars_begin_at_zero_and_a_missing_value_has_none(page):
    markup = page(SAMPLES["bars"])

    bars = [(bar.get("x"), bar.get("width")) for bar in html.fromstring(markup).iter("rect")]

    assert [row[1] for row in table(markup)] == ["1,200", "600", "-300", "0", "ไม่มีข้อมูล"]
    assert bars == [("20.00%", "80.00%"), ("20.00%", "40.00%"), ("0.00%", "20.00%"), ("20.00%", "0.00%")]


@pytest.mark.parametrize(
    ("value", "lower", "note"),
    [
        (30, False, "Distance to the target: 10"),
        (50, True, "Distance to the target: 10"),
        (40, False, "The target is met."),
        (0, True, "The target is met."),
    ],
)
def test_progress_follows_the_direction_of_the_target(value, lower, note):
    figure = render(Progress("", Decimal(value), Decimal(40), baseline=Decimal(100), lower_is_better=lower), "en")

    drawing = html.fromstring(figure.drawings[0].svg)
    assert drawing.xpath("rect[2]/@width | line[1]/@x1") == [f"{value}.00%", "40.00%"]
    assert figure.notes == [note]


@pytest.mark.parametrize("chart", [SAMPLES["country"], district_map("TH-52")])
def test_the_table_can_be_read_back_from_the_map(page, chart):
    markup = page(chart)
    classes, listed = map_classes(markup), {name: number(value) for name, value in table(markup)}

    for area in chart.areas:
        bounds = classes.pop(area.code).split(" ถึง ")
        assert number(bounds[0]) <= listed[area.label] <= number(bounds[-1])
    assert not any(classes.values())
    assert list(listed.values()) == sorted(listed.values(), reverse=True)


def test_a_map_tells_zero_from_no_data(page):
    classes = map_classes(page(AreaMap("", (Area("TH-52", "a", Decimal(0)), Area("TH-50", "b", None)))))

    assert (classes["TH-52"], classes["TH-50"]) == ("0", None)


def test_every_value_is_in_one_class_and_ties_do_not_waste_classes():
    chance = random.Random(1)
    for size in range(80):
        values = [Decimal(chance.choice([0, 9, chance.randrange(10)])) for _ in range(size)]
        ranges = class_ranges(values)
        assert len(ranges) == min(5, len(set(values)))
        assert all(sum(low <= value <= high for low, high in ranges) == 1 for value in values)


def test_every_district_has_its_own_circle_or_is_named_below_the_map():
    drawn = set()
    for province in provinces():
        chart = district_map(province)
        figure = render(chart)
        circles = {
            one.get("data-area"): one[1] for one in html.fromstring(figure.drawings[0].svg).xpath("//*[@data-area]")
        }
        assert all(area.code in circles or area.label in figure.notes[-3] for area in chart.areas)
        for pair in combinations(circles.values(), 2):
            assert math.dist(*((float(one.get("cx")), float(one.get("cy"))) for one in pair)) >= 2 * int(
                pair[0].get("r")
            )
        drawn |= {area.code[-4:] for area in chart.areas if area.code in circles}
    assert drawn == set(district_seats())
    assert set(province_outlines()) == {*provinces(), "TH-10"}


@pytest.mark.parametrize("chart", SAMPLES.values(), ids=SAMPLES)
def test_a_chart_is_small_has_no_inline_style_and_survives_json(page, chart):
    markup = page(chart)

    assert len(gzip.compress(markup.encode(), 6)) <= 30_000
    assert not re.search("style|script", markup)
    assert from_json(to_json(chart)) == chart


@pytest.mark.parametrize(
    "chart", [line_of(), line_of(None), BarChart("", ()), AreaMap("", ()), Progress("", None, Decimal(0))]
)
def test_an_empty_chart_says_so(page, chart):
    assert "ไม่มีข้อมูล" in page(chart)
    assert "ไม่มีข้อมูล" in standalone_svg(chart)


def test_text_stays_text(page):
    typed, url, one = '"><b>&\x0b', "javascript:alert(1)", Decimal(1)
    points = tuple(Point(dt.date(year, 1, 1), typed, one, note=typed, url=url) for year in (2020, 2021))
    for chart in (
        LineChart(typed, (Line(typed, points),), typed, (Break(points[1].at, typed),)),
        Sparkline(typed, points),
        BarChart(typed, (Bar(typed, one, note=typed, url=url),), typed, typed),
        Progress(typed, one, one, typed),
        AreaMap(typed, (Area("TH-52", typed, one, highlighted=True, url=url), Area(typed, typed, one)), typed),
    ):
        assert not re.search("<b>|javascript", page(chart) + standalone_svg(chart))
        assert etree.fromstring(standalone_svg(chart))[0].text == '"><b>& '


@pytest.mark.parametrize(
    ("value", "exact", "label"),
    [
        ("1200.50", "1,200.5", "1,200.5"),
        ("-0.0", "0", "0"),
        ("108464000000.25", "108,464,000,000.25", "~108,464 ล้าน"),
        ("1E3", "1,000", "1,000"),
        ("33.33333", "33.33333", "~33.33"),
        ("0.00012", "0.00012", "0.00012"),
    ],
)
def test_numbers_are_exact_unless_marked(value, exact, label):
    assert (number_text(Decimal(value)), label_text(Decimal(value), THAI)) == (exact, label)


def test_wrapping_keeps_thai_marks_with_their_letters():
    for width in range(60, 400, 7):
        lines = wrap_text(LONG_NAME, width)
        assert "".join(lines) == LONG_NAME
        assert all(text_width(line[0]) and text_width(line) <= width for line in lines)


def test_a_standalone_chart_spells_sara_am_in_two_parts():
    assert ">น\u0e4d\u0e49าล\u0e4dาปาง<" in standalone_svg(BarChart("", (Bar("น้ำลำปาง", None),)))


def test_print_colours_are_those_of_the_light_theme():
    light = files("saanphaen.web.frontend").joinpath("src/css/tokens.css").read_text("utf-8").partition("@media")[0]

    assert PRINT_COLOURS.items() <= set(re.findall(r"--sp-(\w+): (#\w+)", light))


@pytest.mark.parametrize("name", ["targets", "bars", "progress", "phuket"])
def test_typst_embeds_a_chart_in_the_thai_font(name):
    svg, fonts = standalone_svg(SAMPLES[name]), str(files("saanphaen.workflows.plans.documents.rendering") / "fonts")

    pdf = typst.compile(
        b"#image(bytes(sys.inputs.svg))", sys_inputs={"svg": svg}, font_paths=[fonts], ignore_system_fonts=True
    )

    assert "var(" not in svg
    assert b"Sarabun" in pdf


@pytest.mark.parametrize(("unit", "text"), [("บาท", "6,800,000.50"), ("baht", "6,800,000.50"), ("ไร่", "6,800,000.5")])
def test_baht_have_both_digits_of_their_satang(unit, text):
    assert render(BarChart("", (Bar("", Decimal("6800000.5")),), unit)).rows[0].cells[0].text == text
