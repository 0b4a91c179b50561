"""A chapter with every type of block and format."""

from __future__ import annotations

from decimal import Decimal
from typing import Any

from saanphaen.workflows.core.charts.specs import Bar, BarChart, to_json
from saanphaen.workflows.core.richtext.blocks import Align, Block, BlockKind, Image, Live, NumberFormat, Run
from saanphaen.workflows.core.richtext.grid import build_cell, build_table

MAP = Image(sha256="ab" * 32, pixel_width=800, pixel_height=600, width=60, alt="แผนที่แสดงเขต 13 อำเภอ")


def paragraph(text: str, block_id: str = "", **more: Any) -> Block:
    return Block(id=block_id, runs=(Run(text=text),), **more)


def numbered(text: str, block_id: str = "", **more: Any) -> Block:
    return paragraph(text, block_id, kind=BlockKind.NUMBERED, **more)


def budget_table() -> Block:
    """Nine columns, two header rows, a list and a footnote in cells, and one amount merged over two years."""
    tall = [build_cell(text, rowspan=2) for text in ("ที่", "โครงการ", "กิจกรรม", "หน่วยงาน")]
    activities = build_cell([numbered("สำรวจพื้นที่"), numbered("ขุดลอกอ่างเก็บน้ำ")])
    office = build_cell([Block(runs=(Run(text="โครงการชลประทาน"), Run(footnote="ร่วมกับท้องถิ่น")))], rowspan=2)
    merged = build_cell([paragraph("5,000,000", align=Align.RIGHT)], colspan=2)
    table = build_table(
        [
            [*tall[:3], build_cell("งบประมาณ (บาท)", colspan=5), tall[3]],
            ["2571", "2572", "2573", "2574", "2575"],
            ["1", "พัฒนาแหล่งน้ำ", activities, merged, "1,200,000", "", "", office],
            ["2", "ฝายชะลอน้ำ", "ก่อสร้างฝาย", "800,000", "850,000", "900,000", "950,000", "990,000"],
        ],
        header_rows=2,
        widths=[40, 180, 180, 100, 100, 100, 100, 100, 140],
    )
    return Block(id="budget", kind=BlockKind.TABLE, table=table, caption="งบประมาณรายปี", source="สำนักงานจังหวัด")


def rich_blocks(image: Image | None = MAP) -> tuple[Block, ...]:
    """Everything that a person can type. Pass an image that is in the store, or None for a chapter without one."""
    runs = (
        Run(text="จังหวัด", bold=True),
        Run(text="มีพื้นที่ 12,534 กม."),
        Run(text="2", superscript=True),
        Run(footnote="ข้อมูล ณ สิ้นปีงบประมาณ"),
        Run(text=" และฝุ่น PM", italic=True),
        Run(text="2.5", subscript=True),
        Run(text=" เกินมาตรฐาน ", underline=True),
        Run(text="ดูรายงาน", link="https://example.org/report"),
    )
    thai = NumberFormat.THAI_DIGITS
    figure = Block(id="map", kind=BlockKind.IMAGE, image=image, caption="แผนที่จังหวัด", source="ที่ทำการปกครอง")
    return (
        paragraph("สภาพทั่วไป", "h1", kind=BlockKind.HEADING),
        Block(id="intro", runs=runs, align=Align.JUSTIFY),
        *([figure] if image else []),
        paragraph("แนวทางการพัฒนา", "h2", kind=BlockKind.HEADING, level=1),
        numbered("ด้านเศรษฐกิจ", "n1", number_format=thai),
        numbered("เกษตรปลอดภัย", "n2", number_format=thai, level=1, pattern="%1.%2"),
        numbered("ข้าวอินทรีย์", "n3", number_format=NumberFormat.THAI_LETTERS, level=2, pattern="(%3)"),
        paragraph("ตลาดชุมชน", "b1", kind=BlockKind.BULLET, level=1),
        numbered("ด้านสังคม", "n4", number_format=thai),
        Block(id="wide", kind=BlockKind.SECTION_BREAK, landscape=True),
        budget_table(),
        Block(id="upright", kind=BlockKind.SECTION_BREAK),
        paragraph("จังหวัดทบทวนแผนทุกปี", "end"),
    )


def frozen_blocks() -> tuple[Block, Block]:
    """A live chart and a live table as a sealed edition holds them."""
    chart = to_json(BarChart("ประชากร", (Bar("เมือง", Decimal(220_000)), Bar("เถิน", Decimal(58_000))), unit="คน"))
    table = build_table([["ประเด็น", "บาท"], ["เกษตร", "7,500,000"]], header_rows=1)
    return (
        Block(id="chart", kind=BlockKind.LIVE, live=Live(query="measure", view="bars"), chart=chart, caption="ประชากร"),
        Block(id="money", kind=BlockKind.LIVE, live=Live(query="money"), table=table, caption="งบประมาณตามประเด็น"),
    )
