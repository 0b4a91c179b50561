"""Invented stakeholders, as register entries and as an office's list."""

from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.participation.stakeholders.classification import district_names
from saanphaen.workflows.participation.stakeholders.imports import ListReader, locked_registers
from tests.support.imports.list_files import workbook

HEAD = ["ที่", "ชื่อหน่วยงาน/องค์กร", "อำเภอ", "ผู้ประสานงาน", "เบอร์โทร", "E-mail"]
NAN_LIST = [
    ["บัญชีรายชื่อผู้เข้าร่วมประชุมปรึกษาหารือ จังหวัดน่าน"],
    HEAD,
    ["๑. หัวหน้าส่วนราชการ (3 แห่ง)"],
    [1, "สนง.เกษตร จ.น่าน", None, "นางสมมติ ใจดี", "0 5471 0000 ต่อ 12", "Kaset@example.org"],
    [2, "นายอำเภอปัว"],
    [3, "การไฟฟ้าส่วนภูมิภาคจังหวัดน่าน", "เมือง"],
    [None, "องค์กรปกครองส่วนท้องถิ่น"],
    [1, "อบต.สถาน", "อ.นาน้อย", None, 810000000],
    [2, "นายก อบต.สถาน", "ปัว"],
    HEAD,
    [3, "นายกเทศมนตรีตำบลศิลาแลง", "ปัว", "-", "-", "ไม่ทราบ"],
    ["ภาคเอกชนและภาคประชาสังคม"],
    [1, "ประธานหอการค้าจังหวัดน่าน"],
    [2, "สภาเด็กและเยาวชนจังหวัดน่าน"],
    [3, "หอการค้า จ.น่าน"],
    [None, "รวมทั้งสิ้น 9 แห่ง"],
]
_NAMES = {
    "local": "องค์การบริหารส่วนตำบล",
    "regional": "สำนักงาน",
    "central": "ศูนย์วิจัย",
    "state": "วิทยาลัย",
    "civil": "เครือข่ายสตรี",
    "business": "สมาคมธุรกิจ",
}


def fill_register(uow, unit, count=200):
    """Add organisations without accounts from six sectors and all districts, and return their entries."""
    (register,) = locked_registers(uow, unit)
    districts = list(district_names(unit))
    entries = []
    for number in range(count):
        sector = list(_NAMES)[number % len(_NAMES)]
        office = register.add(uow, f"{_NAMES[sector]}สมมติ {number + 1}", sector, added_for=unit)
        register.write(uow, office, {"district": districts[number % len(districts)], "email": f"o{number}@example.org"})
        entries.append(register.entry(office))
    uow.session.flush()
    return entries


def previewed_list(uow, unit):
    """Store the list as a preview, and return its id."""
    parsed = read_table(uow.session, ListReader(unit), open_file(workbook(*NAN_LIST)), {})
    return add_import(uow, ImportKind.STAKEHOLDERS, unit, "list.xlsx", parsed).id
