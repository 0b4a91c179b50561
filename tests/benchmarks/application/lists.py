"""Reads workbooks with 1,000 and 10,000 rows of staff, projects and indicators.

The baseline ("floor") is openpyxl, which reads the cells of the same file without interpreting them.
"""

from __future__ import annotations

import io
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Final

from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from tests.benchmarks.rows import Measurement
from tests.benchmarks.run import BenchmarkRun
from tests.benchmarks.timing import Work, alternate

_FEW = 1_000
_MANY = 10_000
_YEARS: Final = range(2571, 2576)
_DISTRICTS: Final = ("งาว", "เถิน", "แม่พริก", "แจ้ห่ม", "วังเหนือ")

Cells = Iterator[Sequence[object]]


def measure(run: BenchmarkRun) -> Iterator[Measurement]:
    """Read each kind of list in both sizes, alternating with the baseline. No database is involved."""
    if run.store.name != "sqlite":
        return
    few, many = run.full_or_quick((_FEW, _MANY), (20, 200))
    for name, read, rows in (
        ("lists", read_staff, _staff),
        ("lists/projects", read_projects, _projects),
        ("lists/indicators", read_indicators, _indicators),
    ):
        small_times, large_times = (_time_reading(run, read, _workbook(rows(count))) for count in (few, many))
        yield run.row(f"{name}/{_FEW}", *small_times)
        yield run.row(name, *large_times)
        # The time per row of the large file relative to the small one, for the product and the baseline.
        growth = [large / small * few / many for large, small in zip(large_times, small_times, strict=True)]
        yield run.row(f"{name}/{_MANY}-to-{_FEW}", growth[0], growth[1], "x")


def _time_reading(run: BenchmarkRun, read: Callable[..., object], content: bytes) -> tuple[float, float]:
    """Return the median CPU time of the product and of the baseline, in milliseconds."""
    count = run.full_or_quick(7, 2)
    sides: dict[str, Work] = {
        "product": iter([partial(read, content, province="TH-52")] * count),
        "floor": iter([partial(_count_cells, content)] * count),
    }
    times = alternate(sides, slice_size=1, warm_up=1, around={"product": run.profiled})
    return times["product"].median_cpu, times["floor"].median_cpu


def _staff(count: int) -> Cells:
    yield "ลำดับ", "ชื่อ - สกุล", "ตำแหน่ง", "หน่วยงาน", "อีเมล", "ตั้งแต่วันที่", "ถึงวันที่"
    for number in range(1, count + 1):
        name = f"นางสาวสมมติ{number} ใจดี"
        office = f"สำนักงานเกษตรจังหวัด{number % 76}"
        address = f"sommut.{number}@office.example"
        yield number, name, "นักวิชาการเกษตรชำนาญการ", office, address, "1 ต.ค. 2566", "30/9/2570"


def _projects(count: int) -> Cells:
    yield "ลำดับ", "ชื่อโครงการ", "หน่วยดำเนินงาน", "อำเภอ", *(f"ปี {year} (บาท)" for year in _YEARS), "รวม (บาท)"
    for number in range(1, count + 1):
        money = [100_000 + number * 10 + year for year in _YEARS]
        office = f"สำนักงานเกษตรจังหวัด{number % 76}"
        yield number, f"ก่อสร้างฝายน้ำล้นแห่งที่ {number}", office, _DISTRICTS[number % len(_DISTRICTS)], *money, sum(money)
    yield None, f"รวม {count} โครงการ"


def _indicators(count: int) -> Cells:
    yield "ตัวชี้วัด", "หน่วยนับ", "อำเภอ", *_YEARS
    for number in range(count):
        group, district = divmod(number, len(_DISTRICTS))
        yield f"ผลผลิตพืชชนิด ก{group}", "ตัน", _DISTRICTS[district], *(number + year / 8 for year in _YEARS)


def _workbook(rows: Cells) -> bytes:
    from openpyxl import Workbook

    book = Workbook(write_only=True)
    sheet = book.create_sheet("ข้อมูล")
    for row in rows:
        sheet.append(row)
    buffer = io.BytesIO()
    book.save(buffer)
    return buffer.getvalue()


def _count_cells(content: bytes) -> int:
    from openpyxl import load_workbook

    book = load_workbook(io.BytesIO(content), read_only=True, data_only=True)
    return sum(len(row) for row in book.worksheets[0].iter_rows(values_only=True))
