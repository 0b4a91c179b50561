"""A cluster with its own installation imports its registers."""

from contextlib import closing

import pytest

from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.participation.stakeholders.queries import list_stakeholders
from tests.support.command import Command
from tests.support.imports.list_files import workbook
from tests.support.organization.staff_list_pages import send
from tests.support.plans.exchange import texts
from tests.support.plans.paper_records import LoneOffice
from tests.support.plans.writing import form_in

STAKEHOLDERS = "/participation/NU2/stakeholders"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path, "NU2")) as made:
        yield made


def register(office):
    with office.engine.reading() as read:
        return {entry.name: (entry.province, entry.email) for entry in list_stakeholders(read.session, "NU2", read.now)}


def test_one_stakeholder_list_covers_all_provinces_and_can_be_undone(office):
    planner = office.browser("planner")
    before = register(office)
    file = workbook(
        ["ที่", "หน่วยงาน", "จังหวัด", "อำเภอ", "อีเมล"],
        [1, "สมาคมกาแฟ", "พะเยา", "เมือง"],
        [2, "สำนักงานจังหวัดแพร่"],
        [3, "อบต.อวน", None, "ปัว"],
        [4, "มูลนิธิล้านนา"],
        [5, "สำนักงานเกษตรจังหวัดน่าน", None, None, "changed@example.org"],
        [None, "จังหวัดแพร่"],
        [6, "สมาคมไม้สัก"],
    )
    assert f"{STAKEHOLDERS}/import" in planner.get(STAKEHOLDERS).text
    url = send(planner, file, address=f"{STAKEHOLDERS}/import").location
    preview = planner.get(url)
    assert "not_editable" in texts(preview, "//@data-status")
    action = f"{STAKEHOLDERS}/import/{url.rpartition('/')[2]}"

    assert planner.post(action, form_in(preview, action) | {"sector": "civil"}).status_code == 303

    assert register(office) == before | {
        "สมาคมกาแฟ": ("TH-56", ""),
        "สำนักงานจังหวัดแพร่": ("TH-54", ""),
        "องค์การบริหารส่วนตำบลอวน": ("TH-55", ""),
        "มูลนิธิล้านนา": ("TH-57", ""),
        "สมาคมไม้สัก": ("TH-54", ""),
    }
    planner.post(f"{url}/undo", form_in(planner.get(f"{url}/undo"), "/undo") | {"reason": "ผิดไฟล์"})
    assert register(office) == before
    assert planner.get("/participation/TH-55/stakeholders/import").status_code in (403, 404)


def test_a_staff_list_fills_only_the_clusters_positions(office, database_url, tmp_path):
    file = tmp_path / "staff.xlsx"
    file.write_bytes(
        workbook(
            ["ชื่อ-สกุล", "ตำแหน่ง", "หน่วยงาน"],
            ["นายก้อง สมมติ", "นักวิเคราะห์นโยบายและแผน", "กลุ่มงานยุทธศาสตร์"],
            ["นางบุญ ทดลอง", "นักวิเคราะห์นโยบายและแผน", "กลุ่มงานบริหารยุทธศาสตร์กลุ่มจังหวัด"],
            ["นายปลา ตัวอย่าง", "นักวิชาการประมง", "สำนักงานประมงจังหวัดเชียงราย"],
            ["นายใหญ่ เมืองน่าน", "ผู้ว่าราชการจังหวัดน่าน", "จังหวัดน่าน"],
        )
    )
    admin = office.browser("admin")
    assert "/people/import/NU2" in admin.get("/first-steps").text
    preview = admin.get(send(admin, file.read_bytes(), address="/people/import/NU2").location).text
    assert "ก.บ.จ." not in preview
    assert "ไม่ได้สังกัดสำนักงานของกลุ่มจังหวัด" in preview
    assert office.browser("planner").get("/people/import/NU2").status_code == 403
    run = Command(database_url, tmp_path)

    result = run("people", "import", "--province", "TH-99", str(file))
    assert result.exit_code == 2
    result = run("people", "import", "--province", "NU1", "--secretary", "นางบุญ ทดลอง", str(file))

    added = office.rows(PositionAppointment, PositionAppointment.position.endswith("@NU1"))
    assert sorted(term.position for term in added) == ["cluster_committee@NU1", *["cluster_office@NU1"] * 2], (
        result.output
    )
    assert run("imports", "undo", "2").exit_code == 0
