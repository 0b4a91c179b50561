"""The content of a plan from the command to the pages: who writes and reads it, and its file among the others."""

from __future__ import annotations

import hashlib
import json
from pathlib import Path

from lxml import html
from sqlalchemy import text, update

from engine import Actor, NotAuthorized
from tests.support.command import Command
from tests.support.drafting import LAMPANG as PLAN
from tests.support.list_files import workbook
from tests.support.product import Product
from tests.web.test_audit_report import SAME, report
from tests.web.test_plan_files import fetch, files_of, send
from tests.web.test_plan_pages import LAMPANG, PLANNER
from web.backups.stores import named_files
from web.core.composition import EXTENSION
from workflows.content import commands, queries
from workflows.content.kinds import Project
from workflows.content.models import ContentObject
from workflows.organization.models import Holding
from workflows.plans.authorship import wrote

LIST = (("ชื่อโครงการ", "หน่วยงาน", "ปี 2571", "รวม"), ("สร้างฝาย", "ชมรมชาวนา", "2.5 ล้านบาท", 2_600_000))


def test_a_list_comes_in_once_is_shown_and_goes_out_again(drafting: Product, tmp_path: Path) -> None:
    command = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)
    given, out = tmp_path / "list.xlsx", tmp_path / "out"
    given.write_bytes(workbook(*LIST))

    def imported(file: Path, *more: str) -> dict[str, int]:
        said = json.loads(command("content", "import", str(file), "--plan", PLAN, "--json", *more).stdout)
        return {state: count for state, count in said["counts"].items() if count}

    assert imported(given, "--dry-run") == {"new": 1, "doubtful": 2}
    assert "but it has none" in command("content", "show", PLAN).stderr
    assert imported(given) == {"new": 1, "doubtful": 2}
    shown = json.loads(command("content", "show", PLAN, "--edition", "1", "--json").stdout)
    assert [one["kind"] for one in shown["content"]["objects"]] == ["project", "activity"]
    assert [one["difference"] for one in shown["findings"] if one["code"] == "sum_mismatch"] == [10_000_000]
    assert imported(given) == {"unchanged": 1, "doubtful": 2}
    command("content", "export", PLAN, "--format", "xlsx", str(out))
    assert imported(out) == {"unchanged": 1}
    command("content", "export", PLAN, "--format", "json", str(out))
    assert hashlib.sha256(out.read_bytes()).hexdigest() == shown["sha256"]

    given.write_bytes(workbook(LIST[0], (*LIST[1][:2], 2_600_000, 2_600_000), (None, None, 5_000, 5_000)))
    answer = command("content", "import", str(given), "--plan", PLAN, "--language", "th")
    assert (answer.exit_code, "พ.ศ. 2571: 2,500,000 → 2,600,000" in answer.stdout) == (1, True)
    assert "2,600,000" in command("content", "show", PLAN, "--language", "th").stdout
    given.write_bytes(b"%PDF-1.7")
    for status, words, *arguments in (
        (1, "Nothing has been changed", "import", str(given), "--plan", PLAN, "--language", "en"),
        (1, "Expected a plan 'none'", "import", str(given), "--plan", "none"),
        (1, "Expected edition 9", "show", PLAN, "--edition", "9"),
        (1, "has begun it", "carry-over", PLAN),
        (2, "CYCLE/UNIT", "show", "\udcff"),
        (2, "'json', 'xlsx'", "export", PLAN, "--format", "pdf", str(out)),
    ):
        answer = command("content", *arguments)
        assert (answer.exit_code, words in answer.stderr) == (status, True), answer.output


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
    for query in (queries.working_copy, queries.edition_content, queries.changes):
        assert [may(office, query) for office in offices] == [True, True, False, False, False]


def test_its_file_stands_among_the_others_and_nobody_uploads_it(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    send(planner)
    colleague = Actor(drafting.holder("province_strategy@TH-51").actor.id, "province_strategy@TH-52")
    with drafting.engine.unit_of_work() as uow:
        moved = update(Holding).where(Holding.person_id == colleague.id).values(position=colleague.capacity)
        uow.session.execute(moved)
    for actor in (colleague, drafting.holder("province_strategy@TH-52").actor):
        with drafting.engine.unit_of_work(Actor(actor.id) if actor is colleague else actor) as uow:
            commands.add(uow, PLAN, Project(name="ฝาย"))
    book, content = files_of(drafting)

    page = html.fromstring(planner.get(f"{LAMPANG}?tab=documents").text)
    (row,) = page.xpath("//li[.//*[@data-written]]")
    assert ("เนื้อหาแผน.json" in row.text_content(), row.xpath(".//form")) == (True, [])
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
        assert named_files(uow.session.connection()) == {book.sha256}, "a backup has the content in its database"
        assert [wrote(uow.session, signing, one, changed_by=queries.changed_by) for one in (colleague.id, "x")] == [True, False]  # fmt: skip
        uow.session.execute(text("DROP TRIGGER content_file_no_update"))
        uow.session.execute(text("UPDATE content_file SET body = '{}'"))
    assert fetch(planner, content).status_code == 409
    assert "เนื้อหาแผน.json: ไฟล์ที่เก็บไว้ไม่ตรงกับรหัสตรวจสอบ" in report(drafting)["differences"]
