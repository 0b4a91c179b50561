"""Sample content, imprints and layouts for the tests of printed plan documents."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from pathlib import Path

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Run
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.plans.content.checks.findings import list_open_findings
from saanphaen.workflows.plans.content.objects import kinds
from saanphaen.workflows.plans.content.objects.codec import dumps, to_plain
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.documents.rendering import pdf
from saanphaen.workflows.plans.documents.rendering.filled_forms import Imprint
from saanphaen.workflows.plans.documents.rendering.pdf import qr_code
from tests.unit.plans.content.plans import plan

DRAFT = Imprint(title="แผนพัฒนาจังหวัดลำปาง", unit="จังหวัดลำปาง", edition=2, day=dt.date(2026, 12, 26))
SEALED = replace(DRAFT, code="ab12", address="https://plans.example/check/ab12")
ODD = '=1+1 #panic("x") <w:p> & $ 15'
FONT = Path(pdf.__file__).with_name("fonts") / "Sarabun-Bold.ttf"
LOOSE = (
    Item(uid="loose", body=kinds.Project(name=ODD)),
    Item(uid="late", parent="loose", body=kinds.Activity(money=(Money(year=2035, satang=250_000_000),))),
)
NEXT_YEAR = """[หน้าประเด็น]
แบบ = แบบ {จ}.2
กระดาษ = แนวตั้ง
ตาราง = โครงการ
ท้าย = ลงชื่อ <ผู้ว่า> & #x
[โครงการ]
คอลัมน์ = โครงการ | 3 | {ชื่อ}
คอลัมน์ = เงิน > ปี {ปี} | 1 | {งบรายปี}
คอลัมน์ = ที่ตั้ง | 2 | {พื้นที่}
รวม = รวม
[หน้าโครงการ]
แบบ = แบบ {จ}.2-1
กระดาษ = แนวนอน
หัวตาราง = ข้อ | ความ
แถว = 1. รหัส | {รหัส}
"""
PICTURE = qr_code("an emblem")


def blocks(*lines: str) -> tuple[Block, ...]:
    signs = {"#": BlockKind.HEADING, "-": BlockKind.BULLET, "+": BlockKind.NUMBERED}
    return tuple(
        Block(id=str(at), kind=signs.get(line[0], BlockKind.PARAGRAPH), runs=(Run(text=line.lstrip("#+-")),))
        for at, line in enumerate(lines)
    )


def findings(*blocks: Block) -> list[tuple[str, str]]:
    return [(finding.code, finding.text) for finding in list_open_findings(plan(chapter={"blocks": blocks}))]


def as_file(content: Content) -> bytes:
    objects = [
        {
            "uid": item.uid,
            "kind": item.body.kind,
            "parent": item.parent,
            "derived_from": None,
            "body": to_plain(item.body),
        }
        for item in content.items.values()
    ]
    return dumps({"schema": 1, "frame": to_plain(content.frame), "objects": objects}).encode()


FILE = as_file(plan(*LOOSE, set={"name": ODD}))


def texts(rows) -> list[list[str]]:
    return [[cell.text for cell in row] for row in rows]


def file_with(*blocks: Block, **changes) -> bytes:
    content = plan(chapter={"name": "บทที่ 7 ข้อมูล", "blocks": blocks}, **changes)
    return file_of_items(content.frame, content.items.values())


def table(rows, block_id="t", **more) -> Block:
    return Block(id=block_id, kind=BlockKind.TABLE, table=build_table(rows, header_rows=1), **more)
