"""Sample charts, and readers that recover values from a drawing by using only its axes and legend."""

from __future__ import annotations

import datetime as dt
import random
from decimal import Decimal

from lxml import html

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
)
from saanphaen.workflows.core.places.districts import districts_of
from saanphaen.workflows.core.places.geography import provinces

LONG_NAME = "โครงการพัฒนาและส่งเสริมการท่องเที่ยวเชิงวัฒนธรรมและเชิงสุขภาพเพื่อยกระดับรายได้ของประชาชนในพื้นที่อย่างยั่งยืน"


def yearly(*values, first=2018, step=1, **options):
    years = range(first, first + step * len(values), step)
    return tuple(
        Point(dt.date(year, 1, 1), str(year + 543), None if value is None else Decimal(value), **options)
        for year, value in zip(years, values, strict=True)
    )


def line_of(*values, **options):
    return LineChart("แนวโน้ม", (Line("ลำปาง", yearly(*values, **options)),), "บาท")


def district_map(province):
    areas = (
        Area(district.code, district.name_th.removeprefix("ที่ว่าการ"), Decimal(index * 37 % 101), highlighted=not index)
        for index, district in enumerate(districts_of(province))
    )
    return AreaMap(province, tuple(areas), "แห่ง", province)


def samples():
    chance = random.Random(1)
    months = tuple(
        Point(
            dt.date(1980 + n // 12, n % 12 + 1, 1),
            f"{n % 12 + 1}/{2523 + n // 12}",
            Decimal(n * 9000 + chance.randrange(900_000)),
            url=f"/data?period={n}",
        )
        for n in range(500)
    )
    measured = Line("เชียงใหม่", yearly(85, 71, 52, 96, None, 74) + yearly(68, first=2024, provisional=True))
    targets = Line("เป้าหมาย", yearly(62, 56, 50, 45, first=2027), target=True)
    country = tuple(
        Area(
            code,
            province.name_th,
            Decimal(chance.randrange(1_500_000, 4_500_000)) / 100,
            code == "TH-83",
            url=f"/data?series={chance.getrandbits(128):x}",
        )
        for code, province in provinces().items()
    )
    several = (
        Line(f"จังหวัด {n}", yearly(*(20_000 + n * 2500 + chance.randrange(5000) for _ in range(8)))) for n in range(6)
    )
    bars = (
        Bar(LONG_NAME, Decimal(1200)),
        Bar("ลำปาง", Decimal(600), highlighted=True, url="/"),
        Bar("ลำพูน", Decimal(-300)),
        Bar("น่าน", Decimal(0)),
        Bar("แพร่", None),
    )
    return {
        "targets": LineChart("ฝุ่น", (measured, targets), "วัน", (Break(dt.date(2021, 1, 1), "ใช้เกณฑ์ใหม่"),)),
        "several": LineChart("รายได้", tuple(several), "บาท"),
        "months": LineChart("ผู้เยี่ยมเยือน", (Line("ภูเก็ต", months),), LONG_NAME),
        "single": line_of(7),
        "huge": line_of("-442891000000", 0, "108464000000.25", "388017000000"),
        "tiny": line_of("0.00012", "0.000154321", "0.00009"),
        "bars": BarChart("งบประมาณ", bars, "ล้านบาท"),
        "progress": Progress("ฝุ่น", Decimal(68), Decimal(40), "วัน", Decimal(96), lower_is_better=True),
        "sparkline": Sparkline("ฝุ่น", measured.points),
        "country": AreaMap("รายได้", country, "บาท"),
        "chiang mai": district_map("TH-50"),
        "phuket": district_map("TH-83"),
    }


def number(text):
    return Decimal(text.replace(",", "").replace(" ล้านล้าน", "E12").replace(" ล้าน", "E6"))


def line_runs(svg, name):
    """Return the connected parts of a line as (x, value), and the value of one unit of height."""
    root = html.fromstring(svg)
    ticks = [(Decimal(tick[0].get("y1")), number(tick[1].text)) for tick in root.find_class("chart-tick")]
    bottom, low = ticks[0]
    top, high = ticks[-1]
    unit = (high - low) / (bottom - top)
    (path,) = root.xpath("//g[@data-line=$name]/path[1]/@d", name=name)
    runs = [[corner.split(",") for corner in run.split()] for run in path.split("M")[1:]]
    return [[(float(x), low + (bottom - Decimal(y)) * unit) for x, y in run] for run in runs], unit


def map_classes(page):
    """Return the legend text that looks like each area of a map, or None for an area without a pattern."""
    root = html.fromstring(page)
    looks = {f"url(#{pattern.get('id')})": tuple(map(html.tostring, pattern)) for pattern in root.iter("pattern")}
    legend = {
        looks[entry.xpath("svg/rect/@fill")[0]]: entry.text_content() for entry in root.xpath("//li[svg/pattern]")
    }
    return {area.get("data-area"): legend.get(looks.get(area.get("fill"))) for area in root.xpath("//*[@data-area]")}
