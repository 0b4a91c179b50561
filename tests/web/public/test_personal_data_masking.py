"""Personal data that is typed into any text field does not reach the public site."""

import io
import json
import re
from collections import Counter, deque
from contextlib import closing, contextmanager
from html import escape
from pathlib import Path
from urllib.parse import parse_qs, quote_plus, urljoin, urlsplit
from zipfile import ZipFile

import pytest
from flask import Flask, Response, render_template_string
from lxml import html
from sqlalchemy import event, select

from saanphaen.engine import Base, Cache
from saanphaen.web.administration.privacy.inventory import BY_TABLE
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind
from saanphaen.web.public import output_masking
from saanphaen.workflows.core.richtext.blocks import Block, Run
from saanphaen.workflows.plans.content.objects.kinds import Project, Section
from saanphaen.workflows.plans.content.storage import cache as content_cache
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.participation.opinions import (
    enter_opinions,
    group_opinions,
    open_hearing,
    publish_draft,
    write_draft,
)
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import add_content_object
from tests.support.product import Product
from tests.support.simulation.demo import demo_app

NAME, PHONE, ID_NUMBER = "สมมติ ทดลองดี", "080-000-0123", "0-0000-00000-00-1"
PLANTED = f" ของนาย{NAME} โทร {PHONE} เลขบัตร {ID_NUMBER}"
SECRETS = ("ทดลองดี", bare("ทดลองดี"), PHONE, ID_NUMBER)
THAI = re.compile("[ก-ฮ]")
DECLARED_COLUMNS = {
    "plan_opinion.public_text",
    *(f"opinion_forum.{column}" for column in ("for_whom", "joining", "assistance", "other_ways")),
}
JSON_OR_EMPTY = {"budget_project.brief"}
NOT_IN_THE_DEMO = {
    "plan_left_out.reason",
    "plan_publication_decision.name",
    "plan_publication_decision.reason",
}  # The demo skips no step.
NOT_CRAWLED = output_masking.STORED_FILES | {"public.receipt", "public.invitation", "public.invited_survey"}
NEEDS_WORKER = {"public.generated_book"}  # test_approved_plan.py prints and reads it.
PAGES_OF_A_KIND = 4
ROUND = "/p/TH-52/FY2571-NEW/1"
DRAFT = f"{ROUND}/draft"
REPORT_ENDPOINTS = {"public.hearing", "public.report", "public.report_file", "public.answer"}  # not in the demo


def planted(value):
    """Add the personal data to each Thai text and each URL. Codes and identifiers are never Thai."""
    if isinstance(value, dict):
        return {key: planted(item or "https://example.org" if key == "url" else item) for key, item in value.items()}
    if isinstance(value, list):
        return [planted(item) for item in value]
    if isinstance(value, str) and value.startswith("http"):
        return f"{value}/{PHONE}"
    return value + PLANTED if isinstance(value, str) and THAI.search(value) else value


def planted_cell(cell):
    if not isinstance(cell, str):
        return cell
    try:
        value = json.loads(cell) if cell.startswith(("{", "[")) else None
    except ValueError:
        value = None
    if value is None:
        return planted(cell)
    return cell if planted(value) == value else json.dumps(planted(value), ensure_ascii=False)


def planted_typed_cell(cell):
    """Plant in a cell of a typed column, even if it is empty or not Thai."""
    if cell is None or (isinstance(cell, str) and not cell.startswith(("{", "[", "http"))):
        return (cell or "") + PLANTED
    return planted_cell(cell)


def typed_columns(table):
    """Return the columns that people fill, as the privacy inventory lists them. A new column must be listed there."""
    columns = BY_TABLE[table].columns_of_kind(ColumnKind.TEXT, ColumnKind.NAME) if table in BY_TABLE else []
    return {column for column in columns if f"{table}.{column}" not in JSON_OR_EMPTY}


def plant_everywhere(engine):
    """Change every text column, including the released copies, so that only the gate protects the output."""
    with engine.unit_of_work() as uow:
        database = uow.session.connection().connection.driver_connection
        database.create_function("planted", 1, planted_cell)
        database.create_function("planted_typed", 1, planted_typed_cell)
        objects = database.execute("SELECT type, name FROM sqlite_master").fetchall()
        for name in (name for kind, name in objects if kind == "trigger"):
            database.execute(f'DROP TRIGGER "{name}"')
        for table in (name for _kind, name in objects if name in Base.metadata.tables and name != "content_file"):
            for _index, column, *_rest in database.execute(f'PRAGMA table_info("{table}")').fetchall():
                function = "planted_typed" if column in typed_columns(table) else "planted"
                if f"{table}.{column}" not in DECLARED_COLUMNS:
                    database.execute(f'UPDATE OR IGNORE "{table}" SET "{column}" = {function}("{column}")')


def unplanted_columns(engine, statements):
    """Return the typed columns that the statements read, but in which no row has the personal data."""
    read = set(re.findall(r"\w+\.\w+", " ".join(statements))) - DECLARED_COLUMNS
    with engine.reading() as reading:
        return {
            f"{name}.{column}"
            for name, table in Base.metadata.tables.items()
            for column in typed_columns(name)
            if f"{name}.{column}" in read
            and not any(PHONE in str(cell) for cell in reading.session.scalars(select(table.c[column])))
        }


@contextmanager
def recorded_statements(engine):
    statements = set()
    with engine.reading() as reading:
        database = reading.session.connection().engine

    def record(_connection, _cursor, statement, *_rest):
        statements.add(statement)

    event.listen(database, "before_cursor_execute", record)
    try:
        yield statements
    finally:
        event.remove(database, "before_cursor_execute", record)


def planted_edition(session, sha256):
    """Read a sealed edition with planted texts. Changing the stored one would break its seal."""
    return planted_cell(sealed_bytes(session, sha256).decode()).encode()


def text_of(answer):
    if answer.mimetype == "application/pdf":
        return bare_text_of(answer.data)
    if "spreadsheet" in answer.mimetype:
        with ZipFile(io.BytesIO(answer.data)) as workbook:
            return "".join(workbook.read(name).decode() for name in workbook.namelist())
    return answer.data.decode(errors="ignore")


def crawl(app, *addresses):
    """Yield the endpoint, address and text of some pages and files of each kind."""
    client, routes = app.test_client(), app.url_map.bind("")
    waiting, kinds = deque(addresses), Counter()
    known = set(waiting)
    while waiting:
        url = urlsplit(address := waiting.popleft())
        endpoint = routes.match(url.path)[0]
        kind = (endpoint, url.path.partition(".")[2], *parse_qs(url.query))
        kinds[kind] += 1
        if endpoint in NOT_CRAWLED or kinds[kind] > (1 if "pdf" in kind else PAGES_OF_A_KIND):
            continue
        answer = client.get(address, buffered=True)
        assert answer.status_code == 200, address
        yield endpoint, address, text_of(answer)
        if answer.mimetype == "text/html":
            links = (urljoin(address, one).partition("#")[0] for one in html.fromstring(answer.text).xpath("//a/@href"))
            new = [one for one in dict.fromkeys(links) if one.startswith("/p/") and one not in known]
            known.update(new)
            waiting.extend(new)


def leaks(output):
    return [address for _endpoint, address, text in output if any(one in text for one in SECRETS)]


def test_no_text_field_of_the_demo_leaks(tmp_path_factory, monkeypatch):
    monkeypatch.setattr(content_cache, "sealed_bytes", planted_edition)
    monkeypatch.setattr(content_cache, "_sealed", Cache(100))
    with demo_app(tmp_path_factory) as app:
        engine = app.extensions["saanphaen"].engine
        plant_everywhere(engine)
        with recorded_statements(engine) as statements:
            output = list(crawl(app, "/p/TH-52", "/p/", "/p/data/catalog.rdf"))
        unplanted = unplanted_columns(engine, statements)
        endpoints = {one.endpoint for one in app.url_map.iter_rules() if "GET" in one.methods}
    assert leaks(output) == []
    assert unplanted == NOT_IN_THE_DEMO
    public = {one for one in endpoints if one.startswith("public.")}
    assert public - NOT_CRAWLED - {endpoint for endpoint, _address, _text in output} <= REPORT_ENDPOINTS | NEEDS_WORKER
    assert [address for _endpoint, address, text in output if re.search(r"(?:080-000|0-0000)[\d-]*…", text)] == []
    with_masks = {endpoint for endpoint, _address, text in output if "[ไม่แสดงชื่อ]" in text}
    assert with_masks >= {"public.delivery_project", "public.dataset_csv", "public.survey", "public.draft"}
    assert "public.read_plan" in with_masks


def test_no_text_field_of_a_published_report_leaks(sqlite_url, tmp_path, monkeypatch):
    monkeypatch.setattr("saanphaen.web.participation.opinions.report_files.RENDER_TIMEOUT", 120)
    with closing(open_hearing(sqlite_url, tmp_path)) as product:
        group_opinions(product, "ถนน", enter_opinions(product, "ขอถนน"), "declined")
        product.act(LAMPANG, "hold_meeting", {"held_on": product.day(), "summary": "สรุป"})
        product.act(LAMPANG, "answer")
        product.act(LAMPANG, "publish_answers", {}, "publish")
        plant_everywhere(product.engine)
        output = list(crawl(product.app, ROUND))
    assert leaks(output) == []
    assert {endpoint for endpoint, _address, _text in output} >= REPORT_ENDPOINTS


def test_a_sealed_draft_is_masked_across_formatting_and_in_searches(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as product:
        write_draft(product)
        runs = (Run(text="ติดต่อ 080-"), Run(text="000", bold=True), Run(text="-0123"))
        section = add_content_object(product, Section(name="ผู้ประสานงาน", blocks=(Block(id="a", runs=runs),)))
        project = add_content_object(product, Project(name=f"โครงการสวน{PLANTED}", reason=f"น้ำท่วมแปลง{PLANTED}"))
        publish_draft(product)
        client = product.app.test_client()

        def shown(**query):
            return html.fromstring(client.get(DRAFT, query_string=query).text).text_content()

        assert "ติดต่อ [ไม่แสดงหมายเลข]" in shown(about=section)
        assert "น้ำท่วมแปลง ของ[ไม่แสดงชื่อ] โทร [ไม่แสดงหมายเลข] เลขบัตร [ไม่แสดงหมายเลข]" in shown(about=project)
        assert ["โครงการสวน" in shown(q=words) for words in ("น้ำท่วมแปลง", PHONE)] == [True, False]

        with product.app.test_request_context(DRAFT), pytest.raises(RuntimeError, match="masked"):
            output_masking.mask_response(Response(PHONE, mimetype="text/csv"))


@pytest.mark.parametrize(
    ("markup", "expected"),
    [
        (
            "<strong>ผู้รับผิดชอบ</strong> นายสมชาย ใจดี พื้นที่ 5 กม.<sup>2</sup> งบ 10<sup>6</sup>",
            "<strong>ผู้รับผิดชอบ</strong> [ไม่แสดงชื่อ] พื้นที่ 5 กม.<sup>2</sup> งบ 10<sup>6</sup>",
        ),
        ("<b>นายสมชาย ใจดี</b> &lt;ก&gt; <i>ข</i>", "<b>[ไม่แสดงชื่อ]</b> &lt;ก&gt; <i>ข</i>"),
        ("โทร 080-<b>000</b>-0123 <i>ก</i>", "โทร [ไม่แสดงหมายเลข]<b></b> <i>ก</i>"),
        ("เเปลง\u200b <b>ก</b> นายสมชาย ใจดี", "แปลง <b>ก</b> [ไม่แสดงชื่อ]"),
        ("<b>นายสมชาย ใจดี</b> ผู้ว่าราชการจังหวัด", "<b>นายสมชาย ใจดี</b> ผู้ว่าราชการจังหวัด"),
    ],
)
def test_a_masked_paragraph_keeps_its_formatting(markup, expected):
    with Flask(__name__).test_request_context():
        assert output_masking.mask_response(Response(f"<p>{markup}</p>")).get_data(as_text=True) == f"<p>{expected}</p>"


@pytest.mark.parametrize(
    ("url", "stays"),
    [
        (f"https://example.org/call/{PHONE}", False),
        ("https://example.org/66812345678", False),
        ("HTTPS://example.org/?a=1&id=1101700203450", False),
        ("https://example.org/?tel=%30%38%31%32%33%34%35%36%37%38", False),
        (f"https://example.org/?q={quote_plus('นาย' + NAME)}", False),
        ("https://example.org/2569/05/12/plan.pdf?page=3&size=20", True),
        ("https://example.org/dataset/abcdefab-081a-4bcd-8abc-a0812345678b", True),
    ],
)
def test_a_link_with_personal_data_is_left_out(url, stays):
    markup = f'<a href="{escape(url)}" rel="nofollow">ที่มา</a>'
    with Flask(__name__).test_request_context():
        shown = output_masking.mask_response(Response(markup)).get_data(as_text=True)
        assert shown == (markup if stays else '<a rel="nofollow">ที่มา</a>')
        assert output_masking.masked({"url": url}) == {"url": url if stays else ""}


def test_a_shortened_heading_shows_no_part_of_an_id_number():
    source = (Path(output_masking.__file__).parents[1] / "templates/public/delivery/project.html").read_text("utf-8")
    heading = source[source.index("{% set name") : source.index("</h1>")]
    app = Flask(__name__)
    app.add_template_filter(output_masking.masked)
    with app.test_request_context():
        name = f"{'ก' * 66} เลขบัตร 1 1017 00203 45 0 {'ข' * 40}"
        assert "1017" not in render_template_string(heading, project={"name": name})


@pytest.mark.parametrize("reference", ["ee8384850462556c", "ab0812345678cdef"])
def test_an_error_page_keeps_a_reference_that_looks_like_a_number(product, reference):
    page = product.app.test_client().get("/p/TH-52/no-such-page", headers={"X-Request-ID": reference})

    assert (page.status_code, reference in page.text) == (404, True)
