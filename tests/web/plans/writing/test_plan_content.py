"""Plan content through the CLI and the pages: import, export, permissions and its file in the edition."""

from __future__ import annotations

import hashlib
import json
import re
from pathlib import Path

from lxml import html
from sqlalchemy import select, text, update

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.web.administration.backups.stores import referenced_upload_hashes
from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.checks.blocking_rules import change_rule
from saanphaen.workflows.plans.content.checks.findings import Gap
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.kinds import Project, Section
from saanphaen.workflows.plans.content.objects.values import Block, Run
from saanphaen.workflows.plans.editions.required_files import Demand, SendingStep
from saanphaen.workflows.plans.models import FileRead
from saanphaen.workflows.plans.signing.authorship import is_author_of_task_plan
from tests.support.administration.audit import SAME, report
from tests.support.command import Command
from tests.support.files.word_files import document, p
from tests.support.files.word_text import TEXT, bold
from tests.support.imports.list_files import workbook
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import words
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG, fetch, files_of, send
from tests.support.product import Product

LIST = (("ชื่อโครงการ", "หน่วยงาน", "ปี 2571", "รวม"), ("สร้างฝาย", "ชมรมชาวนา", "2.5 ล้านบาท", 2_600_000))


def accepting_options(command: Command, file: Path) -> list[str]:
    """Return the printed option that accepts the one doubt at which the import of a file stops."""
    stopped = command("content", "import", str(file), "--plan", PLAN)
    (option,) = re.findall(r"--choose doubt:\S+=accept", stopped.stderr)
    assert stopped.exit_code == 1
    return option.split()


def test_the_command_imports_a_typed_outline_and_says_that_nobody_confirmed_it(
    drafting: Product, tmp_path: Path
) -> None:
    command = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)
    file = tmp_path / "plan.docx"
    arguments = ("content", "import", str(file), "--plan", PLAN, "--language", "en")
    file.write_bytes(document(p("1. น้ำ", style=1), TEXT))
    assert json.loads(command(*arguments, "--json", "--dry-run").stdout)["text_findings"] == []
    file.write_bytes(document(bold("1. น้ำ"), TEXT, bold("2. ป่า"), TEXT))

    result = json.loads(command(*arguments, "--json").stdout)

    assert (result["done"], [finding["code"] for finding in result["text_findings"]]) == (True, ["outline_unconfirmed"])
    assert "consistent heading styles" in command(*arguments).stdout


def test_the_command_stores_no_text_until_a_section_without_its_chapter_has_a_level(drafting, tmp_path) -> None:
    command = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)
    file = tmp_path / "plan.docx"
    file.write_bytes(document(p("บทที่ 1 น้ำ", style=1), *(p(line, style=2) for line in ("1.1 ฝน", "2.1 ป่า", "2.2 ดิน"))))
    arguments = ("content", "import", str(file), "--plan", PLAN, "--json")

    stopped = command(*arguments)

    result = json.loads(stopped.stdout)
    kinds = [finding["kind"] for finding in result["text_findings"] if finding["code"] == "question"]
    assert (stopped.exit_code, result["done"], kinds) == (1, False, ["missing_parent"])
    result = json.loads(command(*arguments, "--heading", "3=1").stdout)
    assert (result["done"], result["counts"]["new"]) == (True, 4)


def test_the_command_prints_the_account_and_stores_nothing_while_a_column_is_unexplained(drafting, tmp_path) -> None:
    command = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)
    file = tmp_path / "list.csv"
    file.write_text("ชื่อโครงการ,ปี 2571,ก\nสร้างฝาย,400000,90000\n", "utf-8")
    arguments = ("content", "import", str(file), "--plan", PLAN, "--language", "en")

    stopped = command(*arguments)

    assert (stopped.exit_code, "--column C=ignore" in stopped.stderr) == (1, True)
    assert "B “ปี 2571”: 400,000 · imported as “B.E. 2571”" in stopped.stdout
    done = json.loads(command(*arguments, "--json", "--column", "C=ignore").stdout)
    assert (done["counts"]["new"], done["interpretation"]["account"][1]["fate"]) == (1, "left_out")
    again = json.loads(command(*arguments, "--json").stdout)  # A script's answer is not remembered.
    assert (again["done"], again["interpretation"]["account"][1]["fate"]) == (False, "unexplained")


def test_a_list_comes_in_once_is_shown_and_goes_out_again(drafting: Product, tmp_path: Path) -> None:
    command = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)
    given, out = tmp_path / "list.xlsx", tmp_path / "out"
    given.write_bytes(workbook(*LIST))

    def imported(file: Path, *more: str) -> dict[str, int]:
        said = json.loads(command("content", "import", str(file), "--plan", PLAN, "--json", *more).stdout)
        return {state: count for state, count in said["counts"].items() if count}

    assert imported(given, "--dry-run") == {"new": 1, "doubtful": 2}
    accepted = accepting_options(command, given)
    assert "but it has none" in command("content", "show", PLAN).stderr
    assert imported(given, *accepted) == {"new": 1, "doubtful": 2}
    shown = json.loads(command("content", "show", PLAN, "--edition", "1", "--json").stdout)
    assert [one["kind"] for one in shown["content"]["objects"]] == ["project", "activity"]
    assert [one["difference"] for one in shown["findings"] if one["code"] == "sum_mismatch"] == [10_000_000]
    assert imported(given, *accepted) == {"unchanged": 1, "doubtful": 2}
    command("content", "export", PLAN, "--format", "xlsx", str(out))
    assert imported(out) == {"unchanged": 1}
    command("content", "export", PLAN, "--format", "json", str(out))
    assert hashlib.sha256(out.read_bytes()).hexdigest() == shown["sha256"]

    given.write_bytes(workbook(LIST[0], (*LIST[1][:2], 2_600_000, 2_600_000), (None, None, 5_000, 5_000)))
    answer = command("content", "import", str(given), "--plan", PLAN, "--language", "th", "--choose", "mismatch=accept")
    assert (answer.exit_code, "พ.ศ. 2571: 2,500,000 → 2,600,000" in answer.stdout) == (1, True)
    assert "2,600,000" in command("content", "show", PLAN, "--language", "th").stdout
    given.write_bytes(workbook(("ชื่อโครงการ", "พื้นที่", "ปี 2571 (บาท)"), ("ขุดสระ", "อ.แจ้หม", 5_000)))
    told = command("content", "import", str(given), "--plan", PLAN, "--language", "en").stdout
    (code,) = (line.split()[0] for line in told.splitlines() if "“อ.แจ้หม” → “อ.แจ้ห่ม” · in 1 row" in line)
    assert ("--confirm CODE" in told, imported(given)) == (True, {"unchanged": 1, "doubtful": 1})
    assert imported(given, "--confirm", "all", "--dry-run") == imported(given, "--confirm", code) == {"changed": 1}
    given.write_bytes(b"%PDF-1.7")
    for status, told, *arguments in (
        (1, "Nothing has been changed", "import", str(given), "--plan", PLAN, "--language", "en"),
        (1, "Expected a plan 'none'", "import", str(given), "--plan", "none"),
        (1, "Expected edition 9", "show", PLAN, "--edition", "9"),
        (1, "has begun it", "carry-over", PLAN),
        (2, "CYCLE/UNIT", "show", "\udcff"),
        (2, "'json', 'xlsx'", "export", PLAN, "--format", "odt", str(out)),
    ):
        answer = command("content", *arguments)
        assert (answer.exit_code, told in answer.stderr) == (status, True), answer.output


def test_only_its_writers_change_it_and_only_its_unit_reads_the_working_copy(drafting: Product) -> None:
    def may(office: str, verb, *arguments: object) -> bool:
        try:
            with drafting.engine.unit_of_work(drafting.holder(office).actor) as uow:
                verb(uow, PLAN, *arguments)
        except NotAuthorized:
            return False
        return True

    offices = ("province_strategy@TH-52", "governor@TH-52", "province_strategy@TH-51", "nesdc@TH", "system_admin@TH")

    assert [may(office, commands.add, Project()) for office in offices] == [True, False, False, False, False]
    for query in (queries.working_copy, queries.edition_content):
        assert [may(office, query) for office in offices] == [True, True, False, False, False]


def test_its_file_stands_among_the_others_and_nobody_uploads_it(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    send(planner)
    colleague = Actor(drafting.holder("province_strategy@TH-51").actor.id, "province_strategy@TH-52")
    with drafting.engine.unit_of_work() as uow:
        moved = (
            update(PositionAppointment)
            .where(PositionAppointment.person_id == colleague.id)
            .values(position=colleague.capacity)
        )
        uow.session.execute(moved)
    for actor in (colleague, drafting.holder("province_strategy@TH-52").actor):
        with drafting.engine.unit_of_work(Actor(actor.id) if actor is colleague else actor) as uow:
            commands.add(uow, PLAN, Project(name="ฝาย"))
    book, content = files_of(drafting)

    page = html.fromstring(planner.get(f"{LAMPANG}?tab=documents").text)
    (row,) = page.xpath("//li[.//*[@data-written]]")
    assert ("อ่านเนื้อหาแผน" in row.text_content(), row.xpath(".//form")) == (True, [])
    assert "content" not in page.xpath("//select[@id='upload-role']//@value")
    assert page.xpath("//select[@id='upload-replaces']//option/@value") == ["", str(book.id)]
    assert send(planner, role="content").status_code == 422
    send(planner, name="อื่น.pdf", replaces=str(content.id))
    planner.post(f"{LAMPANG}/files/{content.id}/remove", {})
    assert [file.sha256 for file in files_of(drafting)] == [book.sha256, content.sha256]
    assert hashlib.sha256(fetch(planner, content).data).hexdigest() == content.sha256
    assert SAME in report(drafting)["proof"]

    with drafting.engine.unit_of_work() as uow:  # as the erasure of a name does
        uow.session.execute(update(ContentObject).values(body='{"name":"อ่าง"}'))
    drafting.act(PLAN, "draft", {"edition": 1})
    meeting = {"meeting_date": drafting.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    drafting.act(PLAN, "plan_meeting", meeting)
    answer = fetch(planner, content)
    assert (hashlib.sha256(answer.data).hexdigest(), "อ่าง" in answer.text) == (files_of(drafting)[1].sha256, True)
    assert SAME in report(drafting)["proof"]
    signing = drafting.task(PLAN, "sign_invitation")
    with drafting.engine.unit_of_work() as uow:
        assert referenced_upload_hashes(uow.session.connection()) == {book.sha256}, (
            "a backup has the content in its database"
        )
        assert [
            is_author_of_task_plan(uow.session, signing, one, changed_by=queries.changed_by)
            for one in (colleague.id, "x")
        ] == [True, False]
        uow.session.execute(text("DROP TRIGGER content_file_no_update"))
        uow.session.execute(text("UPDATE content_file SET body = '{}'"))
    assert [fetch(planner, content, query=page).status_code for page in ("", "/content")] == [409, 409]
    assert "เนื้อหาแผน.json: ไฟล์ที่เก็บไว้ไม่ตรงกับรหัสตรวจสอบ" in report(drafting)["differences"]


def test_who_signs_reads_it_on_a_page_with_its_sums_and_findings(drafting: Product, tmp_path: Path) -> None:
    planner, governor = drafting.browser(PLANNER), drafting.browser(drafting.holder("governor@TH-52").actor.id)
    given = tmp_path / "list.xlsx"
    heads = ("ชุดโครงการ", "ประเด็นการพัฒนา", "ชื่อโครงการ", "หน่วยงาน", "ปี 2571", "ปี 2572", "รวม")
    weir = ("น้ำ", "เกษตร", "สร้างฝาย <b>ใหม่</b>", "ชมรมชาวนา", 2_500_000, 400_000, 3_000_000)
    roads = [("ถนน", "คมนาคม", f"ถนนสาย {number}", "แขวง", 100_000, 150_000, 250_000) for number in range(50)]
    given.write_bytes(workbook(heads, *roads, weir))
    send(planner)
    command = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)
    command("content", "import", str(given), "--plan", PLAN, *accepting_options(command, given))
    with drafting.engine.unit_of_work(drafting.holder("province_strategy@TH-52").actor) as uow:
        commands.add(uow, PLAN, Section(name="บทนำ", blocks=(Block(id="a", runs=(Run(text="<i>ลำปาง</i>"),)),)))
    book, content = files_of(drafting)
    address, holds = f"{LAMPANG}/files/{content.id}/content", "51 โครงการ รวม 15,400,000 บาท"

    def said(page: html.HtmlElement, path: str) -> list[str]:
        return [" ".join(" ".join(one.itertext()).split()) for one in page.xpath(path)]

    assert holds in words(planner.get(f"{LAMPANG}?tab=documents").text)
    assert "ร่างที่กำลังจัดทำ" in words(planner.get(address).text)
    assert fetch(planner, book, query="/content").status_code == 404
    with drafting.engine.unit_of_work() as uow:
        only_warns = (SendingStep("provincial-plan", "draft"), Gap.SUM_MISMATCH, Demand.FREE)
        change_rule(uow.session, *only_warns, seen=None, actor=uow.actor, now=uow.now)
    drafting.act(PLAN, "draft", {"edition": 1})
    meeting = {"meeting_date": drafting.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    drafting.act(PLAN, "plan_meeting", meeting)
    task = html.fromstring(governor.get(f"/tasks/{drafting.task(PLAN, 'sign_invitation').id}").text)
    assert said(task, f"//a[@href='{address}']") == [f"อ่านเนื้อหาแผน: {holds}"]

    page = html.fromstring(governor.get(address).text)
    assert (said(page, "//*[@data-holds]"), "แก้ไขไม่ได้อีก" in said(page, "//*[@data-state]")[0]) == ([holds], True)
    assert said(page, "//*[@id='by_year']//td") == ["7,500,000", "7,900,000", "0", "0", "0", "15,400,000"]
    assert said(page, "//*[@id='by_set']//tbody/tr") == ["ถนน 12,500,000", "น้ำ 2,900,000"]
    assert said(page, "//*[@id='by_issue']//tbody/tr") == [
        "คมนาคม (เป็นเพียงชื่อที่พิมพ์ไว้) 12,500,000",
        "เกษตร (เป็นเพียงชื่อที่พิมพ์ไว้) 2,900,000",
    ]
    assert said(page, "//*[@id='chapters']//p") == ["<i>ลำปาง</i>"]
    both = "ยอดรวมที่ระบุ 3,000,000 บาท ผลรวมรายปี 2,900,000 บาท"
    assert said(page, "//*[@id='findings']//li")[0] == f"ยอดรวมไม่เท่ากับผลรวมรายปี · {both} · ต่างกัน 100,000 บาท {weir[2]}"
    further, anchor = page.xpath("//*[@id='findings']//li//@href")[0].split("#")
    assert page.xpath(f"//*[@id='{anchor}']") == [], "it stands on the second page"
    (project,) = said(html.fromstring(governor.get(further).text), f"//*[@id='{anchor}']")
    for part in (f"{weir[2]} ชมรมชาวนา 2,900,000 บาท", "3,000,000", "พ.ศ. 2571 2,500,000 พ.ศ. 2572 400,000"):
        assert part in project
    with drafting.engine.reading() as read:
        readings = read.session.execute(select(FileRead.capacity, FileRead.way).order_by(FileRead.id)).all()
    assert readings == [("province_strategy@TH-52", "shown"), ("governor@TH-52", "shown")]
