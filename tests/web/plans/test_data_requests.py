"""The planner requests measures, an office answers in a grid or a workbook, and the answers become values."""

import io
import json
from decimal import Decimal

import pytest
from openpyxl import load_workbook

from saanphaen.engine import SYSTEM
from saanphaen.workflows.data.decisions import withdraw_series
from saanphaen.workflows.data.errors import UnconfirmedJump
from saanphaen.workflows.data.models import Batch, SeriesValue
from saanphaen.workflows.plans.data_requests.errors import InvalidAnswer, InvalidSelection, UnconfirmedAnswer
from saanphaen.workflows.plans.data_requests.models import DataRequest
from saanphaen.workflows.plans.models import DataReturn
from saanphaen.workflows.processes import definitions
from tests.support.core.task_forms import date_fields
from tests.support.files.letters import docx_text
from tests.support.imports.list_files import workbook, workbook_bytes
from tests.support.plans.data_requests import PLANNER, WORK, Province, fields_of, texts_at_xpath
from tests.support.plans.plan_pages import A_PDF
from tests.support.product import Product

A24, A25, B24, B25 = (f"v:figures:S{series}:{year}" for series in (1, 2) for year in (2024, 2025))
SOURCE = {"v:source": "ทะเบียนเกษตรกร"}
WORDS = {f"v:{key}": text for key, text in WORK.items()}
CELLS = "//table[@class='figure-grid']//input"


@pytest.fixture
def province(database_url, tmp_path):
    product = Product(database_url, tmp_path / "files")
    yield Province(product)
    product.close()


@pytest.fixture
def task(province):
    province.start()
    return province.fill().ask()


def send(browser, task, fields, **options):
    shown = fields_of(browser.get(f"/tasks/{task.id}"))
    return browser.post(f"/tasks/{task.id}/complete", shown | fields, **options)


def confirm(browser, task, response):
    if response.status_code != 303:
        assert browser.post(f"/tasks/{task.id}/complete", fields_of(response)).status_code == 303


def test_owners_are_proposed_and_the_next_plan_repeats_the_choice(province):
    planning, planner = province.start(), province.browser(PLANNER)
    assert texts_at_xpath(planner.get(f"/tasks/{planning.id}"), "//*[@data-no-measures]/a/@href") == [
        "/data?unit=TH-51"
    ]
    province.fill().add("ขยะ", {"2023": 7})
    ticked = "//*[@data-measure-choice]//input[@checked]/@id"
    assert texts_at_xpath(planner.get(f"/tasks/{planning.id}"), ticked) == ["measure-1", "measure-2"]

    choice = WORDS | {"v:requested_measures:1:office": "", "v:requested_measures:3:office": "ไม่มีหน่วยงานนี้"}
    assert texts_at_xpath(send(planner, planning, choice), "//input[@aria-invalid]/@id") == ["measure-3"]
    named = {"v:requested_measures:3:office": province.offices[province.office]}
    confirm(planner, planning, send(planner, planning, named))
    assert province.rows(DataRequest.office, DataRequest.measure_ids) == [(province.office, [2, 3])]
    province.answer(province.reply_task(), rest="unchanged")
    assert province.numbers(3) == {"2023": 7, "2024": 7, "2025": 7}

    page = planner.get(f"/tasks/{province.start(2572).id}")
    assert texts_at_xpath(page, ticked) == ["measure-2", "measure-3"]
    assert texts_at_xpath(page, "//*[@data-measure-choice]//input[@type='checkbox']/@id")[-1] == "measure-1"


def test_answers_become_values_with_source_and_person(province, task):
    agency = province.browser(province.agency)
    page = agency.get(f"/tasks/{task.id}")
    assert texts_at_xpath(page, f"{CELLS}/@name") == [A24, A25, B24, B25]
    assert texts_at_xpath(page, f"{CELLS}/@value") == []
    assert texts_at_xpath(page, "//td[@class='figure-last']") == ["1,000 (2566)", "50 (2566)"]

    cells = {A24: "๑,๒๕๐.๕", A25: "คงเดิม", B24: "ไม่ได้จัดเก็บ", B25: "คาดว่าจะมี 31 ธ.ค. 2570"}
    assert send(agency, task, cells | SOURCE | {"v:needs": "ขาดน้ำ"}).status_code == 303

    assert province.numbers(1)["2024"] == province.numbers(1)["2025"] == Decimal("1250.5")
    person = province.product.holder(province.agency).actor.id
    assert ("request", SOURCE["v:source"], person) in province.rows(Batch.channel, Batch.source, Batch.recorded_by)
    assert ("ขาดน้ำ",) in province.rows(DataReturn.needs)
    assert "๑,๒๕๐.๕" in texts_at_xpath(agency.get(f"/tasks/{task.id}"), "//dd")
    answers = texts_at_xpath(province.browser(PLANNER).get("/data/requests/1"), "//*[@data-answer]")
    assert answers[:2] == ["1,250.5", "1,250.5"]
    assert "31 ธันวาคม 2570" in answers[3]
    assert province.browser("province_strategy@TH-52").get("/data/requests/1").status_code == 404


def test_a_slip_is_asked_and_a_late_answer_is_marked(province, task):
    province.product.clock.advance(days=(task.due_at - province.product.clock.now()).days + 3)
    agency, planner = province.browser(province.agency), province.browser(PLANNER)
    assert "อย่างน้อยหนึ่งช่อง" in send(agency, task, SOURCE).text
    refused = send(agency, task, {A24: "1,000,000", B24: "1,5"})
    assert texts_at_xpath(refused, f"{CELLS}[@aria-invalid]/@name") == [B24]

    asked = send(agency, task, {B24: ""})
    assert "เกินสิบเท่า" in asked.text
    changed = agency.post(f"/tasks/{task.id}/complete", fields_of(asked) | {A24: "2,000,000"})
    assert "2024" not in province.numbers(1), "a confirmation covers only the number that was shown"
    confirm(agency, task, changed)

    assert ("2024", 2_000_000, True) in province.rows(SeriesValue.period, SeriesValue.number, SeriesValue.late)
    assert len(texts_at_xpath(planner.get("/data/requests/1"), "//td[@class='figure-missing']")) == 3
    assert texts_at_xpath(planner.get("/data/requests"), "//*[@data-late]")
    tab = planner.get(f"/plans/{province.key}?tab=data")
    assert texts_at_xpath(tab, "//a[@href='/data/requests/1']") == ["ตอบแล้ว 1 จาก 4 ช่อง"]
    closing = planner.get(f"/tasks/{province.product.task(province.key, 'close_collection').id}?detail=all")
    assert texts_at_xpath(closing, "//*[@data-figures-answered]") == ["ตอบแล้ว 1 จาก 4 ช่อง"]


def test_drafts_of_two_windows_are_merged_by_cell(province, task):
    agency = province.browser(province.agency)
    shown = fields_of(agency.get(f"/tasks/{task.id}"))
    for cell in ({A24: "11"}, {A25: "<b>"}):
        agency.post(f"/tasks/{task.id}/draft", shown | cell)
    assert texts_at_xpath(agency.get(f"/tasks/{task.id}"), f"{CELLS}/@value") == ["11", "<b>"]


def test_a_workbook_fills_the_grid_and_keeps_what_was_typed(province, task):
    agency = province.browser(province.agency)
    book = load_workbook(io.BytesIO(agency.get("/data/requests/1/grid.xlsx").data))
    sheet = book.active
    assert (sheet.protection.sheet, sheet["A2"].protection.locked, sheet["F2"].protection.locked) == (True, True, False)
    sheet["F2"], sheet["G3"], sheet["G4"] = 1100, "คงเดิม", 5

    def load(content):
        fields = {"figures_file": (io.BytesIO(content), "ตาราง.xlsx"), "figures_load": "1", A25: "1200"}
        return send(agency, task, fields | SOURCE, content_type="multipart/form-data")

    for wrong in (A_PDF, b"a,b\n1,2\n"):
        assert texts_at_xpath(page := load(wrong), "//*[@data-not-loaded]")
        assert texts_at_xpath(page, f"{CELLS}/@value") == ["1200"]
    assert texts_at_xpath(load(workbook_bytes(book)), "//*[@data-not-loaded]")[0].endswith(": G4")
    assert "2024" not in province.numbers(1)
    assert send(agency, task, {"v:figures:all:rest": "not collected"}).status_code == 303
    assert province.numbers(1)["2024"] == 1100
    assert province.numbers(2) == {"2023": 50, "2024": None, "2025": 50}


def test_the_planner_records_a_letter_that_was_dated_in_time(province, task):
    dated = province.product.day()
    province.product.clock.advance(days=(task.due_at - province.product.clock.now()).days + 3)
    planner = province.browser(PLANNER)
    (url,) = texts_at_xpath(planner.get("/data/requests/1"), "//a[contains(@href, 'from-paper')]/@href")
    assert len(texts_at_xpath(planner.get(url), CELLS)) == 4
    letter = {
        "v:document_number": "ลพ 0009/1",
        "scan": (io.BytesIO(A_PDF), "a.pdf"),
        **date_fields("document_date", dated),
    }
    large = {f"v:figures:S9:{number}": "" for number in range(1_500)}
    fields = letter | large | SOURCE | {A24: "1100", "v:figures:all:rest": "คงเดิม"}
    assert planner.post(url, fields, content_type="multipart/form-data").status_code == 303
    assert province.numbers(1)["2025"] == 1100
    assert ("ลพ 0009/1", PLANNER) in province.rows(Batch.note, Batch.capacity)
    assert province.rows(DataRequest.late) == [(False,)]


def test_a_program_sends_only_words_or_valid_figures(province, task):
    for cells in ({"S9:2024": 1}, {"S1:2024": "many"}, ["1"]):
        with pytest.raises(InvalidAnswer):
            province.answer(task, cells=cells)
    with pytest.raises(UnconfirmedJump):
        province.answer(task, cells={"S1:2024": 1})
    sent = province.browser(province.agency).post(f"/tasks/{task.id}/complete", SOURCE | {"v:summary": "ตามแนบ"})
    assert sent.status_code == 303
    assert province.rows(DataRequest.answered, DataRequest.asked) == [(0, 4)]


def test_only_own_measures_and_asked_offices_can_be_chosen(province):
    planning, actor = province.fill().start(), province.product.holder(PLANNER).actor
    for choice in ({"9": province.office}, {"1": "TH-52"}, [1]):
        with pytest.raises(InvalidSelection):
            province.engine.complete(planning.id, {**WORK, "requested_measures": choice}, actor)


def test_a_plan_with_the_older_forms_keeps_them(province):
    files = definitions.bundle("provincial-plan")
    for name in ("plan-work-plan.form", "plan-data-return.form"):
        form = json.loads(files[name])
        form["components"] = [one for one in form["components"] if "saanphaen" not in one]
        files[name] = json.dumps(form).encode()
    province.engine.deploy(files)
    planning, planner = province.start(), province.fill().browser(PLANNER)
    confirm(planner, planning, send(planner, planning, WORDS))
    page = province.browser(province.agency).get(f"/tasks/{province.reply_task().id}")
    assert [name for name in fields_of(page) if name.startswith("v:")] == ["v:summary", "v:needs", "v:source"]


def test_an_owner_corrects_a_number_and_another_office_disputes_one(province):
    province.start()
    for name in ("ผู้บาดเจ็บ", "ผู้เสียชีวิต"):
        province.add(name, {"2025": 69}, owner=province.office)
    task = province.ask()
    province.edit(2, owner="TH-51")
    province.answer(task, rest="75")
    province.add("ผู้บาดเจ็บ", {"2025": 69})

    assert (province.numbers(1), province.numbers(2)) == ({"2025": 75}, {"2025": 69})
    planner = province.browser(PLANNER)
    page = planner.get("/data/requests/1")
    assert texts_at_xpath(page, "//td//@data-note") == ["corrected", "disputed"]
    assert all("69" in note for note in texts_at_xpath(page, "//td//*[@data-note]"))
    assert planner.get(texts_at_xpath(page, "//*[@data-note]/a/@href")[0]).status_code == 200

    province.add("ผู้บาดเจ็บ", {"2025": 57}, by_owner=True)
    (correction,) = texts_at_xpath(planner.get("/data/requests/1"), "//*[@data-note='revised']")
    assert "57" in correction


def test_unusual_numbers_are_judged_by_history_and_marked(province):
    province.add("เข้าพัก", {"2023": 77}, unit="ร้อยละ")
    province.add("วันพัก", {"2023": 4})
    province.add("เติบโต", {"2022": -20, "2023": 120}, unit="ร้อยละ")
    for name, total in (("ผู้มาเยือน", 10), ("ค่าเฉลี่ย", 5)):
        for part, number in (("รวม", total), ("ไทย", 4), ("ต่างชาติ", 6)):
            province.add(name, {"2023": number}, dimensions={"สัญชาติ": part}, is_total=part == "รวม")
    (task,), planner = province.expiry_tasks(), province.browser(PLANNER)
    cells = {f"S{at}:2025": text for at, text in enumerate(["177.5", "-7", "130", "11", "6", "7", "6", "6", "7"], 1)}
    cells |= {"S3:2024": "-30", "S1:2024": "คงเดิม"}
    with pytest.raises(UnconfirmedAnswer):
        province.answer(task, cells=cells)

    asked = send(planner, task, SOURCE | {f"v:figures:{key}": text for key, text in cells.items()})
    assert len(texts_at_xpath(asked, "//*[@data-questions]//li")) == 4, "three numbers and the empty cells"
    confirm(planner, task, asked)
    assert texts_at_xpath(planner.get("/data/requests/1"), "//td//@data-note") == [
        "repeated",
        "over_100",
        "negative",
        "parts",
    ]


def test_each_mistake_has_its_own_line(province, task):
    page = send(province.browser(province.agency), task, SOURCE | {A24: "x", B25: "y", "v:figures:all:rest": "z"})
    assert texts_at_xpath(page, "//*[@data-error-summary]//li/a/@href") == [
        "#cell-S1:2024",
        "#figures-rest",
        "#cell-S2:2025",
    ]


def test_an_attached_workbook_fills_the_empty_cells_once(province, task):
    agency = province.browser(province.agency)
    for rows in ([("รหัส", "[2024]", "[2025]"), ("S1", 1100, 1200)], [("อื่น", 1)]):
        file = {"file": (io.BytesIO(workbook(*rows)), "ตาราง.xlsx")}
        agency.post(f"/plans/data/{task.id}/attach", file, content_type="multipart/form-data")
    assert texts_at_xpath(send(agency, task, SOURCE | {A25: "1250"}), f"{CELLS}/@value") == ["1100", "1250"]
    confirm(agency, task, send(agency, task, {A24: ""}))
    assert province.numbers(1) == {"2022": 900, "2023": 1000, "2025": 1250}


def test_the_letter_lists_the_measures_and_the_grid_omits_a_withdrawn_series(province):
    province.start()
    province.fill().add("ผลผลิตข้าว", {"2023": 7}, dimensions={"แถว": "ผิด"})
    with province.engine.unit_of_work() as uow:
        assert withdraw_series(uow.session, 2, 3, actor=SYSTEM, now=uow.now) == 1
    task = province.ask()

    assert texts_at_xpath(province.browser(province.agency).get(f"/tasks/{task.id}"), f"{CELLS}/@name") == [
        A24,
        A25,
        B24,
        B25,
    ]
    with province.browser(PLANNER).get(f"/plans/{province.key}/letters/data-request.docx") as letter:
        assert f"ผลผลิตลำไย ({province.offices[province.office]})" in docx_text(letter.data)


def test_the_planner_learns_which_office_has_reopened_the_last_reply(province, task):
    product = province.product
    for other in product.engine.tasks(instance_id=task.instance_id, element_id=task.element_id):
        if other.id != task.id:
            with product.engine.unit_of_work(product.holder(other.candidate_groups[0]).actor) as uow:
                uow.tasks.complete(other.id, {"summary": "ข้อมูล", "source": "ทะเบียน"})
    agency = province.browser(province.agency)
    confirm(agency, task, send(agency, task, {"v:summary": "ข้าว"} | SOURCE))
    analysis = product.task(province.key, "analysis")

    assert agency.post(f"/withdraw/task/{task.id}", {"reason": "พิมพ์ผิด"}).status_code == 303

    page = province.browser(PLANNER).get(f"/tasks/{analysis.id}").text
    assert f"{product.holder(province.agency).name} ถอนงาน" in page


def test_an_office_corrects_its_reply_until_the_collection_closes(province, task):
    agency = province.browser(province.agency)
    reason = {"reason": "พิมพ์ผิด"}
    confirm(agency, task, send(agency, task, {A24: "1100", B24: "51"} | SOURCE))
    assert province.browser(PLANNER).post(f"/withdraw/task/{task.id}", reason).status_code in {403, 404}

    for number in (1010, 1020):
        statuses = [agency.post(f"/withdraw/task/{task.id}", reason).status_code for _attempt in range(2)]
        assert statuses == [303, 409]
        task = province.reply_task()
        assert fields_of(agency.get(f"/tasks/{task.id}")).items() >= ({B24: "51"} | SOURCE).items()
        confirm(agency, task, send(agency, task, {A24: str(number)}))
        assert province.numbers(1)["2024"] == number

    province.product.act(province.key, "close_collection", {"comment": "ปิดรับ"})
    refused = agency.post(f"/withdraw/task/{task.id}", reason)
    assert (refused.status_code, "/corrections/" in refused.text) == (409, True)

    agency.post(f"/corrections/completed_task/{task.id}", {"correction": "ที่ถูกคือสองร้อย"})
    analysis = province.product.task(province.key, "analysis")
    for url in (f"/tasks/{analysis.id}", f"/plans/{province.key}?tab=data", "/data/requests/1"):
        assert "ที่ถูกคือสองร้อย" in province.browser(PLANNER).get(url).text, url
