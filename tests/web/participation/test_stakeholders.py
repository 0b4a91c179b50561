"""A lone province keeps its stakeholder register and chooses a consultation's invitees from it."""

import datetime as dt
from contextlib import closing
from io import BytesIO

import pytest
from lxml import html
from sqlalchemy import select
from werkzeug.datastructures import MultiDict

from saanphaen.engine import SYSTEM, NotAuthorized, NotFound, TaskFilter
from saanphaen.web.participation.stakeholders.labels import KINDS
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.kinds.participation.stakeholders import mask_except_phones, read_stakeholders
from saanphaen.workflows.organization.directory.vacancies import count_vacancies
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.structure.offices import close_office
from saanphaen.workflows.participation.stakeholders import commands
from saanphaen.workflows.participation.stakeholders.classification import district_names
from saanphaen.workflows.participation.stakeholders.errors import OfficeManaged
from saanphaen.workflows.participation.stakeholders.models import Profile
from saanphaen.workflows.participation.stakeholders.queries import has_unused_contact, list_stakeholders
from saanphaen.workflows.plans.models import Consultation, Cycle, Document, Invitation
from tests.support.command import Command
from tests.support.files.word_files import document, p, table
from tests.support.imports.list_files import csv_text, open_document, workbook
from tests.support.pages.edit_forms import assert_keeps_a_colleagues_value
from tests.support.participation.stakeholders import HEAD, NAN_LIST, fill_register
from tests.support.plans.paper_records import LoneOffice, ago

NAN, URL = "TH-55", "/participation/TH-55/stakeholders"
AGRICULTURE, YOUTH = "สำนักงานเกษตรจังหวัดน่าน", "สภาเด็กและเยาวชนจังหวัดน่าน"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as made:
        made.client = made.browser("planner")
        yield made


def entries(office):
    with office.engine.reading() as read:
        return {one.name: one for one in list_stakeholders(read.session, NAN, read.now)}


def query(office, statement):
    with office.engine.reading() as read:
        return read.session.execute(statement).all()


def page(office, url):
    return html.fromstring(office.client.get(url).text)


def submit(office, url, action=URL, /, **changes):
    form = next(one for one in page(office, url).forms if action in (one.action or ""))
    return office.client.post(form.action, dict(form.form_values()) | changes)


def upload(office, content):
    return office.client.post(f"{URL}/import", {"file": (BytesIO(content), "list.xlsx")}).location


def imported(office, content, **changes):
    url = upload(office, content)
    assert submit(office, url, **changes).status_code == 303
    return url


def word_table(rows):
    return document(p(rows[0][0]), table(*(tuple(str(value or "") for value in row) for row in rows[1:])))


def test_every_format_gives_the_same_rows():
    def rows(content):
        found = read_stakeholders(content)
        assert not found.interpretation.questions
        return [(one.name, one.group, one.district, one.phone, one.email) for one in found.lines]

    expected, texts = rows(workbook(*NAN_LIST)), [[value or "" for value in row] for row in NAN_LIST]
    assert len(expected) == 9
    for content in (word_table(NAN_LIST), open_document(*NAN_LIST), csv_text(*texts, by=";").encode("cp874")):
        assert rows(content) == expected


@pytest.mark.parametrize(
    ("rows", "expected"),
    [
        (
            [["หน่วยงาน"], ["ภาคเอกชน"], ["1. ร้านกาแฟ"], ["อปท."], ["๒) อบต.บ่อ"]],
            [("ร้านกาแฟ", "ภาคเอกชน", ""), ("อบต.บ่อ", "อปท.", "")],
        ),
        (
            [["ที่", "ตำแหน่ง"], ["อปท."], [None, "อำเภอปัว"], [1, "อบต.อวน"], [2, "อำเภอปัว"]],
            [("อบต.อวน", "อปท.", "อำเภอปัว"), ("อำเภอปัว", "อปท.", "อำเภอปัว")],
        ),
        (
            [["ภาคส่วน", "หน่วยงาน", "อำเภอ"], ["อปท.", "อบต.อวน", "ปัว"], ["อปท.", "อบต.สกาด", '"']],
            [("อบต.อวน", "", "ปัว"), ("อบต.สกาด", "", "ปัว")],
        ),
        (
            [["ที่", "หน่วยงาน"], ["ส่วนราชการ"], [1, "สนง.คลัง"], [2, "รวมใจพัฒนา"], ["หมายเหตุ ข้อมูลปี 2569"]],
            [("สนง.คลัง", "ส่วนราชการ", ""), ("รวมใจพัฒนา", "ส่วนราชการ", "")],
        ),
    ],
    ids=["one column", "district headings", "sector column", "group below the header"],
)
def test_layouts(rows, expected):
    assert [(one.name, one.group, one.district) for one in read_stakeholders(workbook(*rows)).lines] == expected


def test_a_split_name_is_joined_and_every_phone_number_is_kept():
    rows = [
        ["ที่", "ประเภท อปท.", "ชื่อ อปท.", "โทร"],
        [1, "อบต", "อวน", "054–710000-2, 081.000.0000"],
        [None, None, None, 890000000],
        [2, "เทศบาลตำบล", "ทต.ปัว", "1101700203451"],
    ]
    found = [(one.name, one.phone) for one in read_stakeholders(workbook(*rows)).lines]
    assert found == [("อบต.อวน", "054-710000-2, 081.000.0000, 0890000000"), ("ทต.ปัว", "")]


@pytest.mark.parametrize(
    ("cell", "email", "fields"),
    [
        ("081-000-0000 a@x.go.th LINE@lampang", "a@x.go.th", []),
        ("081-000-0000 LINE@lampang", "", []),
        ("081-000-0000 a.@x.go.th", "", ["phone"]),
        ("a@moi.go th", "", ["phone"]),
    ],
)
def test_an_address_in_a_phone_cell_is_read_or_reported(cell, email, fields):
    file = workbook(HEAD, [1, "ฮักบ้านเกิด", "ประชาสังคม", None, cell])
    for content in (file, mask_except_phones(open_file(file))):
        found = read_stakeholders(content)
        assert ([line.email for line in found.lines], [finding.field for finding in found.findings]) == (
            [email],
            fields,
        )


def test_an_agency_owes_data_from_its_first_staff_import_until_that_is_undone(office, database_url, tmp_path):
    name, run, file = "สำนักงานประมงจังหวัดน่าน", Command(database_url, tmp_path), tmp_path / "staff.xlsx"
    with office.engine.unit_of_work() as uow:
        commands.find_or_add(uow, NAN, name)
    file.write_bytes(workbook(["ชื่อ-สกุล", "ตำแหน่ง", "หน่วยงาน"], ["นายสมมติ รักปลา", "นักวิชาการประมง", name]))
    importing = ("people", "import", "--province", NAN, str(file))
    for command, owes in ((importing, True), (("imports", "undo", "1"), False), (importing, True)):
        result = run(*command)
        assert result.exit_code == 0, result.output
        assert query(office, select(Unit.owes_data, Unit.closed_at).filter_by(name_th=name)) == [(owes, None)]


@pytest.mark.parametrize("name", [AGRICULTURE, "หอการค้าจังหวัดน่าน"])
def test_a_repeated_row_supplies_the_contact_details_that_the_first_lacks(office, name):
    rows = ([name, "054-710246", "info@"], [name, "054-000000", "info@example.org"], [name, "", "late@example.org"])
    imported(office, workbook(["หน่วยงาน", "โทรศัพท์", "อีเมล"], *rows))
    entry = entries(office)[name]
    assert (entry.phone, entry.email) == ("054-710246", "info@example.org")


def test_a_missing_row_is_a_question():
    assert read_stakeholders(workbook(*NAN_LIST[:4], *NAN_LIST[5:])).interpretation.questions


@pytest.mark.both_databases
def test_a_list_extends_the_offices_once_and_can_be_undone(office):
    before, file = entries(office), workbook(*NAN_LIST)
    first = imported(office, file)
    after = entries(office)
    assert {name: (one.sector, one.kind, district_names(NAN).get(one.district)) for name, one in after.items()} == {
        AGRICULTURE: ("regional", "", None),
        "ที่ว่าการอำเภอปัว": ("regional", "", "ปัว"),
        "การไฟฟ้าส่วนภูมิภาคจังหวัดน่าน": ("state", "", "เมืองน่าน"),
        "องค์การบริหารส่วนตำบลสถาน อำเภอนาน้อย": ("local", "", "นาน้อย"),
        "องค์การบริหารส่วนตำบลสถาน อำเภอปัว": ("local", "", "ปัว"),
        "เทศบาลตำบลศิลาแลง": ("local", "", "ปัว"),
        "หอการค้าจังหวัดน่าน": ("business", "trade", None),
        YOUTH: ("civil", "youth", None),
    }
    assert (after[AGRICULTURE].code, after[AGRICULTURE].email) == (before[AGRICULTURE].code, "kaset@example.org")
    assert {one.phone for one in after.values()} == {"", "0 5471 0000 ต่อ 12", "0810000000"}
    imported(office, file)
    assert entries(office) == after
    assert submit(office, f"{first}/undo", "/undo", reason="ผิดไฟล์").status_code == 303
    assert entries(office) == before
    imported(office, file)
    assert entries(office) == after


@pytest.mark.parametrize("form", ["xlsx", "csv"])
def test_an_export_restores_the_details(office, form):
    with office.engine.unit_of_work() as uow:
        fill_register(uow, NAN, 6)
        for kind in KINDS:
            commands.find_or_add(uow, NAN, f"=กลุ่ม {kind}", kind=kind, phone="+66 81 000 0000", contact="นายสมมติ")
    before, file = entries(office), office.client.get(f"{URL}.{form}").data
    with office.engine.unit_of_work() as uow:
        for one in uow.session.scalars(select(Profile)):
            one.kind = one.district = one.contact = one.phone = one.email = ""
    imported(office, file)
    assert entries(office) == before
    governor = office.browser("governor")
    assert "o1@example" in office.client.get(URL).text
    assert "o1@example" not in governor.get(URL).text + governor.get(f"{URL}.csv").text


def test_an_unknown_sector_is_asked_and_id_numbers_are_not_stored(office):
    url = upload(office, workbook(HEAD, [1, "ฮักบ้านเกิด", "ไม่มีจริง", None, "081-000-0000, 1-1017-00203-45-0"]))
    assert "00203" not in str(query(office, select(StoredImport.source, StoredImport.content)))
    assert submit(office, url).status_code == 422
    submit(office, url, sector="civil", fingerprint="older")
    assert "ฮักบ้านเกิด" not in entries(office)
    assert submit(office, url, sector="civil").status_code == 303
    assert entries(office)["ฮักบ้านเกิด"].phone == "081-000-0000"
    office.start_after("draft")
    office.do("planner", "plan_meeting", meeting_date=ago(-14), invitations=[{"sector": "civil", "name": "ฮักบ้านเกิด"}])
    office.do("governor", "sign_invitation", "sign")
    assert office.client.post(f"{url}/undo", {}).status_code == 409


def test_add_edit_remove_and_list_again(office):
    refused = submit(office, f"{URL}/new", name=YOUTH, sector="civil", email="no address")
    assert (refused.status_code, YOUTH in refused.text) == (422, True)
    submit(office, f"{URL}/new", name="สภาเด็ก", sector="civil", phone="0810000000")
    entry = f"{URL}/entries/{entries(office)['สภาเด็ก'].code}"
    submit(office, entry, name=YOUTH)
    assert submit(office, f"{URL}/new", name="สภาเด็กและเยาวชน จ.น่าน", sector="civil").status_code == 422
    assert page(office, f"{URL}?kind=youth").xpath("//*[@data-register]//a/text()") == [YOUTH]
    submit(office, entry, "/remove", reason="ก" * MAX_REASON_LENGTH)
    assert YOUTH not in entries(office)
    assert YOUTH in office.client.get(f"{URL}?removed=1").text
    submit(office, entry, sector="civil")
    assert entries(office)[YOUTH].phone == ""


@pytest.mark.both_databases
def test_commands_protect_offices(office):
    with office.engine.unit_of_work(office.actor("governor")) as uow, pytest.raises(NotAuthorized):
        commands.find_or_add(uow, NAN, YOUTH)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        entry = commands.find_or_add(uow, NAN, "สนง.เกษตร จ.น่าน")
        assert entry.name == AGRICULTURE
        with pytest.raises(NotFound):
            commands.find_or_add(uow, "TH-52", YOUTH)
        with pytest.raises(OfficeManaged):
            commands.edit(uow, NAN, entry.code, {"name": "อื่น"})
        commands.edit(uow, NAN, entry.code, {"contact": "ก"})
    assert not query(office, select(Profile.unit).where(has_unused_contact()))
    with office.engine.unit_of_work() as uow:
        with pytest.raises(NotFound):
            commands.remove(uow, "NU2", entry.code, reason="ของจังหวัด")
        close_office(uow.session, entry.code, reason="ยุบ", actor=SYSTEM, now=uow.now)
    assert len(query(office, select(Profile.unit).where(has_unused_contact()))) == 1


def add_last_year(session, *names):
    def copy(model, **changes):
        row = session.scalars(select(model)).first()
        session.add(
            new := model(**{one.key: getattr(row, one.key) for one in model.__table__.c} | {"id": None} | changes)
        )
        session.flush()
        return new

    cycle = copy(Cycle, code="old", fiscal_year=2560)
    plan = copy(Document, cycle_id=cycle.id, plan_key="old/TH-55", process_instance_id=None)
    held = copy(Consultation, document_id=plan.id, held_on=dt.date(2016, 1, 5), process_instance_id=None)
    session.add_all(
        Invitation(consultation_id=held.id, sector="civil", name=one, invited_at=held.opened_at) for one in names
    )


def test_planning_names_who_is_missing_and_creates_no_work_for_invitees_without_accounts(office):
    office.start_after("draft")
    with office.engine.unit_of_work() as uow:
        vacant = count_vacancies(uow.session, None, uow.now)
        added = fill_register(uow, NAN, 30)
        assert count_vacancies(uow.session, None, uow.now) == vacant
        add_last_year(uow.session, "ชมรมเก่า", "อบต.สมมติ 1")
    submit(office, f"{URL}/quotas", women="๖", youth="0", older="", disabled="0", farmers="0")
    task = f"/tasks/{office.task('plan_meeting').id}"
    assert added[-1].name in office.client.get(task).text
    url = page(office, task).xpath("//a[contains(@href, '/invitees/')]/@href")[0]
    assert submit(office, url, office=[one.code for one in added], none="state").status_code == 303
    missing = {one.get("data-missing"): one[0].tail.strip() for one in page(office, url).xpath("//*[@data-missing]")}
    assert set(missing.pop("required").split(", ")) == {AGRICULTURE, *(one.name for one in added[3::6])}
    assert missing == {"sectors": "หน่วยงานอื่นของรัฐ", "dropped": "ชมรมเก่า", "quotas": "สตรี 5/6"}
    assert submit(office, url, draft_version="0").status_code == 409
    assert page(office, task).xpath("//*[@data-missing-required]")

    office.do(
        "planner",
        "plan_meeting",
        meeting_date=ago(-14),
        invitations=[{"sector": one.sector, "name": one.name} for one in added],
    )
    assert "data-missing-required" in office.browser("governor").get(f"/tasks/{office.task('sign_invitation').id}").text
    assert office.client.post(url, {}).status_code == 409
    office.do("governor", "sign_invitation", "sign")
    with office.engine.reading() as read:
        assert not read.tasks.find(TaskFilter(element_id="give_opinion"))


def test_the_choice_of_invitees_keeps_the_ticks_of_its_other_pages(office, monkeypatch):
    monkeypatch.setattr("saanphaen.web.participation.stakeholders.invitees._PAGE_SIZE", 10)
    office.start_after("draft")
    with office.engine.unit_of_work() as uow:
        fill_register(uow, NAN, 12)
    task = f"/tasks/{office.task('plan_meeting').id}"
    url = page(office, task).xpath("//a[contains(@href, '/invitees/')]/@href")[0]

    def untick_first(shown, **button):
        (form,) = shown.xpath("//form[.//*[@name='office']]")
        box = form.xpath(".//input[@type='checkbox']")[0]
        box.checked = False
        sent = MultiDict(form.form_values()).to_dict(flat=False) | button
        return box.get("value"), office.client.post(form.action, sent)

    def chosen():
        return set(page(office, url).xpath("//input[@name='office'][@checked or @type='hidden']/@value"))

    everybody = chosen()
    first, second_page = untick_first(page(office, url), page="2")
    assert (len(page(office, url).xpath("//input[@name='office'][@type='checkbox']")), chosen()) == (10, everybody)
    second, saved = untick_first(html.fromstring(second_page.text))

    assert (saved.status_code, len({first, second})) == (303, 2)
    assert chosen() == everybody - {first, second}


def test_a_name_that_states_its_place_is_one_office_with_all_its_email_addresses(office):
    names = ["สนง.ประมงจังหวัดน่าน", "หอการค้า จ.น่าน", "สภาเกษตรกรจังหวัดน่าน", "อบต.ดงพญา", "สภ.ปัว", "โรงเรียนบ้านใหม่"]
    rows = [[name, district, "a@example.org; b@example.org"] for district in ("ปัว", "เวียงสา") for name in names]
    before = set(entries(office))
    for listed in (rows, rows[::-1]):
        imported(office, workbook(["หน่วยงาน", "อำเภอ", "อีเมล"], *listed))
        added = {name: one for name, one in entries(office).items() if name not in before}
        assert sorted(name for name in added if "อำเภอ" in name) == [
            "โรงเรียนบ้านใหม่ อำเภอปัว",
            "โรงเรียนบ้านใหม่ อำเภอเวียงสา",
        ]
    police = added["สถานีตำรวจภูธรปัว"]
    assert (police.sector, police.email) == ("regional", "a@example.org, b@example.org")


@pytest.mark.parametrize(
    "rows",
    [
        [["รายชื่อ"], [AGRICULTURE]],
        [["ที่", "รายชื่อ"], ["ส่วนราชการ"], [1, AGRICULTURE]],
        [["ที่", "รายชื่อ", "อำเภอ"], [None, "ส่วนราชการ"], [1, AGRICULTURE, "ปัว"]],
        [["รายชื่อ"], ["ที่", "หน่วยงาน"], [1, AGRICULTURE]],
        [["รายชื่อ"], ["ที่", "รายชื่อ"], [1, AGRICULTURE]],
        [["รายชื่อ", "หน่วยงาน"], ["สมชาย", AGRICULTURE]],
        [["ชื่อ", "อำเภอ"], [AGRICULTURE, "ปัว"]],
        [["ที่", "รายชื่อผู้เข้าร่วมประชุม"], [1, AGRICULTURE]],
        [["รายชื่อ", "หน่วยงาน"], ["นายสมชาย ใจดี", AGRICULTURE]],
        [["ที่", "รายชื่อ", "ตำแหน่ง"], [1, "นายสมชาย ใจดี", AGRICULTURE]],
    ],
)
def test_a_general_name_heading_counts_unless_another_column_names_the_organisation(rows):
    found = read_stakeholders(workbook(*rows))
    assert ([one.name for one in found.lines], list(found.interpretation.questions)) == ([AGRICULTURE], [])


@pytest.mark.both_databases
def test_older_forms_of_the_register_keep_a_colleagues_values(office):
    office.client.post(f"{URL}/new", {"name": YOUTH, "sector": "civil"})
    entry = f"{URL}/entries/{entries(office)[YOUTH].code}"

    assert_keeps_a_colleagues_value(office.client, entry, "contact", "คุณมาลี", "คุณสมชาย")
    assert_keeps_a_colleagues_value(office.client, f"{URL}/quotas", "women", "3", "4")
