"""Official forms are generated for drafts and sealed editions, can be verified, and have versioned templates."""

from __future__ import annotations

import hashlib
import io
import zipfile
from pathlib import Path
from urllib.parse import quote

import pytest
from lxml import html
from sqlalchemy import func, select, update

from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.documents import print_data
from saanphaen.workflows.plans.documents.errors import NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.form_versions import render_sample, styles_for
from saanphaen.workflows.plans.documents.models import Template
from saanphaen.workflows.plans.documents.rendering.style import shipped_layout, shipped_source
from saanphaen.workflows.plans.documents.requested_forms import RequestedFormRenderer
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Edition
from tests.support.command import Command
from tests.support.organization.approvals import approve
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.flashed import DONE_THEN_NOT, tone
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG, files_of, send
from tests.support.plans.printing import FONT
from tests.support.product import Product
from tests.web.organization.approvals.conftest import SECOND


def test_forms_are_awaited_when_sealed_and_checked_by_anybody(drafting: Product, tmp_path: Path) -> None:
    planner, anybody = drafting.browser(PLANNER), drafting.app.test_client()
    send(planner)
    with drafting.engine.unit_of_work() as uow:
        commands.add(uow, PLAN, Project(name="ฝายลับ"))
    content = files_of(drafting)[1]
    papers, check = f"{LAMPANG}/files/{content.id}/papers", f"/check/{content.sha256[:20]}"
    assert f"{papers}#forms" in planner.get(f"{LAMPANG}?tab=documents").text
    assert (anybody.get(check).status_code, planner.get(f"{papers}/odt").status_code) == (404, 404)

    drafting.act(PLAN, "draft", {"edition": 1})
    meeting = {"meeting_date": drafting.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    drafting.act(PLAN, "plan_meeting", meeting)
    task = drafting.task(PLAN, "sign_invitation")
    signer = drafting.holder(task.candidate_groups[0]).actor
    waiting = html.fromstring(drafting.browser(signer.id, signer.capacity).get(f"/tasks/{task.id}").text)
    assert set(waiting.xpath("//*[@data-papers='waiting']/@hx-get")) == {f"{papers}/progress"}
    assert "บันทึกผลการพิจารณาได้เมื่อ" in waiting.text_content()
    assert waiting.xpath("//button[@name='v:outcome'][not(@disabled)]/@value") == ["return"]
    assert planner.get(f"{papers}/pdf").location == f"{papers}#forms"
    assert planner.post(papers, {"act": "waive"}).status_code == 422

    planner.post(papers, {})

    assert "hx-get" not in planner.get(f"{papers}/progress").text
    with planner.get(f"{papers}/pdf") as answer:
        paper = answer.data
    shown = anybody.get(check).text
    assert (hashlib.sha256(paper).hexdigest() in shown, "ลำปาง" in shown, "ฝายลับ" in shown) == (True, True, False)
    assert hashlib.sha256(paper).hexdigest() in planner.get(f"{LAMPANG}?tab=proof", follow_redirects=True).text
    with drafting.engine.reading() as read:
        of_edition = read.session.get_one(Edition, content.edition_id).hash
    thai = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")
    for typed in (of_edition, content.sha256.upper(), check[7:].translate(thai), f" https://plans.example{check} "):
        found = anybody.get("/check", query_string={"code": typed}, follow_redirects=True).text
        assert html.fromstring(found).xpath("//*[@data-code or @data-holds]/text()") == [
            check[7:],
            "1 โครงการ รวม 0 บาท",
        ]
    unknown = ("/check", "/check/", "/check?code=%00ก", check[:-1], f"{check}{'0' * 44}", f"/check/{'_' * 20}")
    assert [(one.status_code, 'name="code"' in one.text) for one in map(anybody.get, unknown)] == [(200, True)] * 2 + [
        (404, True)
    ] * 4
    command = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)
    command("content", "export", PLAN, "--format", "pdf", str(tmp_path / "out"))
    assert (tmp_path / "out").read_bytes() == paper
    for asked, form in (("docx", "docx"), ("form-xlsx", "xlsx"), ("form-pdf", "pdf")):
        command("content", "export", PLAN, "--format", asked, str(tmp_path / form))
        assert hashlib.sha256((tmp_path / form).read_bytes()).hexdigest() in shown
    assert f"{papers}/form-pdf" in planner.get(f"{papers}/progress").text
    with planner.get(f"{papers}/form-pdf") as alone:
        assert (alone.data, alone.mimetype) == ((tmp_path / "pdf").read_bytes(), "application/pdf")
        assert quote("แบบ จ.1 (ฉบับที่ 1).pdf") in alone.headers["Content-Disposition"]


@pytest.mark.both_databases
def test_the_forms_of_a_working_copy_are_printed_by_the_worker_and_never_served_outdated(
    drafting: Product, monkeypatch
) -> None:
    planner, worker = drafting.browser(PLANNER), RequestedFormRenderer(drafting.engine, site="")
    send(planner)

    def add_project(name):
        with drafting.engine.unit_of_work() as uow:
            commands.add(uow, PLAN, Project(name=name))

    def render(form, file, *_style):
        if form == "pdf":
            raise NotPrinted(PrintProblem.MEMORY, "")
        if len(progress) < 3:
            progress.extend(shown("//progress/@value"))
        return f"{form} {'ถนน' in file.decode()}".encode()

    def shown(path):
        return html.fromstring(planner.get(f"{papers}/forms/progress").text).xpath(path)

    def press_the_button():
        (form,) = html.fromstring(planner.get(papers).text).xpath("//*[@data-requested-forms]//form")
        assert planner.post(form.action, dict(form.form_values())).location == f"{papers}#forms"

    progress = []
    monkeypatch.setattr(print_data, "render_forms", render)
    add_project("ฝาย")
    papers = f"{LAMPANG}/files/{files_of(drafting)[1].id}/papers"
    assert (planner.get(f"{papers}/docx").location, worker.print_due()) == (f"{papers}#forms", 0)

    press_the_button()
    planner.post(f"{papers}/forms", {})
    assert shown("//*[@data-requested-forms='waiting']/@hx-get") == [f"{papers}/forms/progress"]
    assert (worker.print_due(), progress) == (1, ["2", "3", "4"])
    assert shown("//a[@download]/@href") == [f"{papers}/{form}" for form in ("form-pdf", "docx", "xlsx")]
    assert (len(shown("//*[@data-trouble]")), shown("//@hx-get")) == (1, [])
    with planner.get(f"{papers}/docx") as draft:
        assert (draft.data, quote("ร่างฉบับที่ 1") in draft.headers["Content-Disposition"]) == (b"docx False", True)

    add_project("ถนน")
    assert (planner.get(f"{papers}/docx").status_code, shown("//a"), len(shown("//@data-older"))) == (303, [], 1)
    press_the_button()
    worker.print_due()
    with planner.get(f"{papers}/docx") as draft:
        assert draft.data == b"docx True"

    # An anonymisation rewrites the rows, and leaves the draft's hash as it is.
    erased = update(ContentObject).values(body=func.replace(ContentObject.body, "ถนน", "…"))
    with drafting.engine.unit_of_work() as uow:
        uow.session.execute(erased)
    assert planner.get(f"{papers}/docx").status_code == 303
    press_the_button()
    assert shown("//button/@value") == ["now"]
    planner.post(f"{papers}/forms", {"act": "now"})
    with planner.get(f"{papers}/docx") as draft:
        assert draft.data == b"docx False"

    (settings,) = html.fromstring(planner.get(papers).text).xpath("//a[@data-digits]/@href")
    OpenForm(planner, settings.partition("#")[0], "book_digits").send({"book_digits": "arabic"})
    assert planner.get(f"{papers}/docx").status_code == 303

    drafting.act(PLAN, "draft", {"edition": 1})
    planner.post(f"{papers}/forms", {})
    assert (planner.get(f"{papers}/docx").status_code, worker.print_due()) == (303, 0)


def test_a_version_is_tried_and_approved_first_and_prints_in_the_font_of_an_office(drafting: Product) -> None:
    admin = drafting.browser(drafting.holder("system_admin@TH").actor.id)
    font = FONT.read_bytes()
    for encoding in ("ascii", "utf-16-be"):
        font = font.replace("Sarabun".encode(encoding), "TH Test".encode(encoding))

    def upload(body):
        return admin.post("/forms/fonts", {"file": (io.BytesIO(body), "a.ttf")}, content_type="multipart/form-data")

    assert upload(b"no font").status_code == 422
    assert [tone(admin, upload(font)) for _time in range(2)] == DONE_THEN_NOT
    form = {"unit": "TH-52", "from_year": "๒๕๗๑", "digits": "arabic", "money": "baht", "font": "TH Test"}
    form |= {"note": "ใช้แบบอักษรของจังหวัด", "source": shipped_source()}
    form["layout"] = shipped_layout() + "[หน้าโครงการ]\nแถว = 12. รหัส | {รหัส}"

    refused = admin.post("/forms", form | {"layout": "[หน้าโครงการ]\r\nแถว = ก | {ผิด}"})
    assert (refused.status_code, "รูปแบบบรรทัดที่ 2" in refused.text, refused.text.count("| {ผิด}")) == (422, True, 2)
    assert refused.text.count("“{ผิด}”") == 2, "the summary and the field's error name the placeholder"
    with zipfile.ZipFile(io.BytesIO(admin.post("/forms", form | {"sample": "docx"}).data)) as word:
        assert ("12. รหัส" in word.read("word/document.xml").decode(), b"TH Test" in word.read("word/styles.xml")) == (
            True,
            True,
        )
    drafting.for_two()
    assert admin.post("/forms", form).status_code == 303
    asked = approve(drafting, drafting.browser(SECOND), "forms")
    assert ("TH Test" in asked, "แถว = 12. รหัส" in asked) == (True, True)

    with drafting.engine.reading() as read:
        assert read.session.scalars(select(Template.source)).all() == [""]
        own, _shipped = styles_for(read.session, get_document(read.session, PLAN))
    assert own.layout == form["layout"]
    assert b"Test" in render_sample(own, drafting.day(), sealed=True)
    assert "TH Test" in admin.get("/forms").text


def test_a_new_version_waits_until_a_colleagues_version_is_seen(drafting: Product) -> None:
    admin = drafting.browser(drafting.holder("system_admin@TH").actor.id)
    older = OpenForm(admin, "/forms", "layout")
    with drafting.engine.unit_of_work() as uow:
        looks = {"digits": "arabic", "money": "baht", "font": older["font"], "source": ""}
        by = {"actor": "colleague", "capacity": "system_admin@TH", "at": uow.now}
        uow.session.add(Template(unit="", from_year=2571, note="เลขอารบิก", **looks, **by))

    refused = older.send({"note": "แก้ถ้อยคำ"})

    assert (refused.status_code, "เลขอารบิก" in refused.text) == (409, True)
    again = OpenForm(admin, refused, "layout")
    assert again["note"].strip() == "แก้ถ้อยคำ"
    assert again.send().status_code == 303
