"""A list of staff read from a workbook, of 1,000 and 10,000 people: its time grows no faster than its rows.

The floor is openpyxl, which takes the cells out of the same file and understands nothing of them.
"""

from __future__ import annotations

import io
from collections.abc import Iterator
from functools import partial
from typing import Final

from web.cli.bench.rows import Row
from web.cli.bench.run import Run
from web.cli.bench.timing import Work, alternate
from workflows.lists.staff import read_staff

_HEADS: Final = ("ลำดับ", "ชื่อ - สกุล", "ตำแหน่ง", "หน่วยงาน", "อีเมล", "ตั้งแต่วันที่", "ถึงวันที่")
_FEW, _MANY = 1_000, 10_000


def measure(run: Run) -> Iterator[Row]:
    """Read both lists, product and floor in turns; no store is asked, so that one of them tells it."""
    if run.store.name != "sqlite":
        return
    few, many = run.size((_FEW, _MANY), (20, 200))
    of_few, of_many = (_read(run, count) for count in (few, many))
    yield run.row(f"lists/{_FEW}", *of_few)
    yield run.row("lists", *of_many)
    growth = [large / small * few / many for large, small in zip(of_many, of_few, strict=True)]
    yield run.row(f"lists/{_MANY}-to-{_FEW}", growth[0], growth[1], "x")


def _read(run: Run, people: int) -> tuple[float, float]:
    """Return how many milliseconds of processor time product and floor take."""
    content, count = _workbook(people), run.size(7, 2)
    sides: dict[str, Work] = {
        "product": iter([partial(read_staff, content, province="TH-52")] * count),
        "floor": iter([partial(_cells, content)] * count),
    }
    times = alternate(sides, slice_of=1, warm_up=1, around={"product": run.profiled})
    return times["product"].median_cpu, times["floor"].median_cpu


def _workbook(people: int) -> bytes:
    from openpyxl import Workbook

    book = Workbook(write_only=True)
    sheet = book.create_sheet("บุคลากร")
    sheet.append(_HEADS)
    for number in range(1, people + 1):
        name, office = f"นางสาวสมมติ{number} ใจดี", f"สำนักงานเกษตรจังหวัด{number % 76}"
        address = f"sommut.{number}@office.example"
        sheet.append((number, name, "นักวิชาการเกษตรชำนาญการ", office, address, "1 ต.ค. 2566", "30/9/2570"))
    written = io.BytesIO()
    book.save(written)
    return written.getvalue()


def _cells(content: bytes) -> int:
    from openpyxl import load_workbook

    book = load_workbook(io.BytesIO(content), read_only=True, data_only=True)
    return sum(len(row) for row in book.worksheets[0].iter_rows(values_only=True))
