"""A small file of each kind of table, with the page and the command that import it."""

from typing import NamedTuple

from tests.support.imports.list_files import workbook
from tests.support.organization.demo_people import PLANNER
from tests.support.participation.opinion_pages import DESK
from tests.support.participation.opinions import ROUND
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG

ADMIN = "demo-th-system-admin"
SECOND = "demo-th-second-admin"
JOB = "นักวิเคราะห์นโยบายและแผน"
OFFICE = "สำนักงานเกษตรจังหวัดลำปาง"


class ImportCase(NamedTuple):
    person: str
    url: str
    act: str
    command: tuple
    table: str
    columns: dict
    rows: tuple
    noun: str

    def file(self, *below, recognised=True):
        headings = self.columns if recognised else ("กก", "ขข", "คค")[: len(self.columns)]
        return workbook(("ลำดับ", *headings), *((number, *row) for number, row in enumerate(self.rows, 1)), *below)

    def doubtful(self):
        """Return the file with a count that its rows do not match."""
        return self.file((None, f"รวมทั้งสิ้น 9 {self.noun}"))


CASES = {
    "projects": ImportCase(
        PLANNER,
        f"{LAMPANG}/import",
        "all",
        ("content", "import", "--plan", PLAN),
        "content_object",
        {"ชื่อโครงการ": "name", "ปี 2571 (บาท)": "year:2028"},
        (("ขุดสระ", 900_000), ("ปลูกป่า", 700_000), ("อบรม", 300_000)),
        "โครงการ",
    ),
    "staff": ImportCase(
        ADMIN,
        "/people/import/TH-52",
        "take",
        ("people", "import", "--province", "TH-52"),
        "org_person",
        {"ชื่อ - สกุล": "name", "ตำแหน่ง": "position", "หน่วยงาน": "unit"},
        tuple((name, JOB, OFFICE) for name in ("นายก้อง สมมติ", "นางแก้ว ทดลอง", "นายขุน ตัวอย่าง")),
        "คน",
    ),
    "opinions": ImportCase(
        PLANNER,
        f"{DESK}/import",
        "",
        ("opinions", "import", "--round", ROUND),
        "plan_opinion",
        {"ความคิดเห็น": "text"},
        (("ขอฝาย",), ("ขอถนน",), ("ขอไฟ",)),
        "รายการ",
    ),
    "holidays": ImportCase(
        ADMIN,
        "/holidays/import",
        "confirm",
        ("calendar", "import", "--note", "มติ"),
        "cal_holiday",
        {"วันที่": "date", "ชื่อวันหยุด": "name"},
        tuple((f"{day} มี.ค. 2570", f"วันหยุดพิเศษ {day}") for day in (15, 16, 17)),
        "วัน",
    ),
}
