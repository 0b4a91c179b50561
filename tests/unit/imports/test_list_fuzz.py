"""Damaged lists: each is read or refused with a reason, in time; no file ends in another error.

300 of them run with all tests; `make fuzz` runs 20,000 (FUZZ_RUNS=n any other number, FUZZ_SEED=n others).
"""

from __future__ import annotations

import io
import random
import time
from contextlib import suppress
from zipfile import ZIP_DEFLATED, ZipFile

import pytest

from saanphaen.web.core.text.areas import find_area
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.kinds.budget.progress.reader import read_progress
from saanphaen.workflows.imports.readers.kinds.budget.spending.reader import read_spending
from saanphaen.workflows.imports.readers.kinds.budget.statements.reader import read_budget
from saanphaen.workflows.imports.readers.kinds.holidays.reader import decode, read_lines
from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions
from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.imports.readers.kinds.staff import read_staff
from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
from tests.support.budget.budget_files import EXTRACT, PRINTED
from tests.support.budget.progress_files import FIRST
from tests.support.budget.spending import report_file, report_rows
from tests.support.files.fuzzing import LONGEST, RUNS, SEED, damaged
from tests.support.imports.formatted_files import FORMATTED, STRAY_QUOTES
from tests.support.imports.list_files import (
    HEADS,
    INDICATORS,
    PEOPLE,
    PROJECT_HEADS,
    PROJECTS,
    delimited_text,
    open_document,
    strict,
    web_page,
    workbook,
)

BLOCKS = 3
ROWS = [
    ("บัญชีรายชื่อ",),
    ("ลำดับ", "ชื่อ - สกุล", "ตำแหน่ง", "สังกัด", "อีเมล", "ระยะเวลา", None, "โทรศัพท์"),
    (None, None, None, None, None, "ตั้งแต่", "ถึง"),
    ("สำนักงานจังหวัด",),
    *((*person, "080-000-0001") for person in PEOPLE),
    ("รวม 2 คน",),
]
PLANNED = [
    ("บัญชีโครงการ (หน่วย: พันบาท)",),
    (*PROJECT_HEADS[:5], "งบประมาณ"),
    (*[None] * 5, *PROJECT_HEADS[5:]),
    ("ประเด็นการพัฒนาที่ 1 น้ำ",),
    *PROJECTS,
    (None, None, "กิจกรรมที่ 1", None, "ต.ผาปัง", None, None, "รวม 5 ปี 71: 1 ปี 72-73 ปีละ 2"),
    ("รวม", *[None] * 6, 3_700_000),
]
MEASURED = [
    ("ตารางที่ 1 ข้อมูลพื้นฐาน จังหวัดลำปาง",),
    *INDICATORS,
    (None, None, "รวม", "70*", 136.1),
    ("หมายเหตุ: * ข้อมูลเบื้องต้น",),
]
HEARD = [
    ("ความคิดเห็นจากเวทีประชุม วันที่ 14 พ.ย. 2569",),
    ("ที่", "ชื่อ - สกุล", "วันที่", "ภาคส่วน", "ข้อเสนอแนะ"),
    ("ประเด็นที่ 1 น้ำ",),
    (1, "นายมานะ ใจดี", "12/10/69", "อปท.", "ผมมานะ ใจดี ขอฝาย 080-000-0001"),
    (None, None, None, None, "และถนน"),
    (2, None, None, "เอกชน", "ขอไฟถนน"),
    ("รวม", 2),
]
PACKED = (
    workbook(*report_rows(count=4)),
    workbook(*FIRST),
    workbook(*PRINTED, more={"รายการ": EXTRACT}),
    workbook(*HEARD, merged=["A3:E3", "C4:C6"], hidden="B"),
    workbook(*PLANNED, merged=["A2:A3", "F2:H2", "B5:B6"], more={"ตัวชี้วัด": MEASURED}),
    workbook(*ROWS, merged=["A2:A3", "F2:G2", "A4:H4"], hidden="D", more={"อื่น": [HEADS, *PEOPLE]}),
    strict(workbook(HEADS, *PEOPLE)),
    open_document(*ROWS),
    FORMATTED["xlsx"],
    FORMATTED["ods"],
)
PLAIN = (
    report_file(count=4),
    delimited_text(*FIRST).encode(),
    delimited_text(*EXTRACT).encode(),
    delimited_text(*PRINTED).encode(),
    delimited_text(*HEARD).encode(),
    delimited_text(*PLANNED).encode(),
    delimited_text(*MEASURED, by=";").encode("cp874"),
    web_page(*ROWS),
    FORMATTED["html"],
    STRAY_QUOTES.encode(),
    delimited_text(*ROWS).encode(),
    delimited_text(*ROWS, by=";").encode("cp874"),
    delimited_text(*ROWS, by="\t").encode("utf-16"),
    "วันที่;ชื่อวันหยุด\n13-15 เม.ย. 2570;วันสงกรานต์\n".encode(),
    b"BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART:20270413\nRRULE:FREQ=YEARLY\nSUMMARY:a\nEND:VEVENT\nEND:VCALENDAR\n",
)


def damaged_file(chance: random.Random) -> bytes:
    """Return a damaged file: its bytes, or one of its parts packed anew."""
    if chance.random() < 0.4:
        return damaged(chance.choice(PLAIN), chance)
    content = chance.choice(PACKED)
    if chance.random() < 0.1:
        return damaged(content, chance)
    written = io.BytesIO()
    with ZipFile(io.BytesIO(content)) as old, ZipFile(written, "w", ZIP_DEFLATED) as new:
        unlucky = chance.choice(old.namelist())
        for name in old.namelist():
            new.writestr(name, damaged(old.read(name), chance) if name == unlucky else old.read(name))
    return written.getvalue()


@pytest.mark.parametrize("block", range(BLOCKS))
def test_a_damaged_list_is_read_or_refused_in_time(block: int) -> None:
    for number in range(block, RUNS, BLOCKS):
        content = damaged_file(random.Random(f"{SEED}:{number}"))
        began = time.process_time()
        try:
            for read in (read_staff, read_projects, read_indicators, read_progress, read_budget):
                with suppress(FileUnreadable):
                    assert read(content, province="TH-52").lines
            with suppress(FileUnreadable):
                assert read_spending(content).lines
            with suppress(FileUnreadable):
                assert read_opinions(content).lines
            with suppress(FileUnreadable):
                read_lines(decode(content), area_of=find_area)
        except Exception as fault:
            raise AssertionError(f"list {SEED}:{number}: {fault!r}") from fault
        assert time.process_time() - began < LONGEST, number
