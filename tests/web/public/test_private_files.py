"""A plan's file reaches the public only when it is known to hold no citizen number, and its planners get a task."""

import hashlib
import io
from contextlib import closing

import pytest
from lxml import html

from saanphaen.engine import DatabaseUnavailable, NotAuthorized
from saanphaen.web.administration.backups.upload_names import describe_uploads
from saanphaen.web.plans.attachments.personal_data import describe_hold
from saanphaen.web.public.output_masking import masked, public_on_purpose
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.core.personal_data.documents import DocumentCheck
from saanphaen.workflows.plans.commands import attach_file
from saanphaen.workflows.plans.content.publication.decisions import withdraw_decision
from saanphaen.workflows.plans.content.publication.queries import unused_as_copies
from saanphaen.workflows.plans.content.publication.rule import Hold, find_check, why_private
from saanphaen.workflows.plans.content.publication.worker import PublicationChecker
from saanphaen.workflows.plans.states import FileRole
from tests.support.command import Command
from tests.support.files import word_files
from tests.support.files.hostile_files import PDF as SCAN
from tests.support.files.images import illustrated, picture
from tests.support.organization.demo_people import browser_of
from tests.support.participation.opinions import write_draft
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.registration import PLANNER, by_command, filled, send, upload
from tests.support.product import Product
from tests.upgrades.schema import downgrade_schema

PHONE, NUMBER = "080-000-0123", "1-2345-67890-12-1"
MATCH = "เลขที่ลงท้ายด้วย\u00a00121"
LEAKING = word_files.document(word_files.p(f"โทร {PHONE} เลขบัตร {NUMBER}"))
CLEAN = word_files.document(word_files.p("จังหวัดมีฝาย 12 แห่ง"))
REGISTERED = "FY2566-REG1/TH-52"
PAGE = f"/plans/{REGISTERED}/publication"
BOOK_URL = "/p/TH-52/FY2566-REG1/book/1"
DRAFT = "/p/TH-52/FY2571-NEW/1/draft"


@pytest.fixture
def product(database_url, tmp_path, monkeypatch):
    monkeypatch.setattr("saanphaen.web.plans.attachments.personal_data.WAIT_SECONDS", 60)
    with closing(Product(database_url, tmp_path)) as product:
        product.cli = Command(database_url, tmp_path)
        yield product


def register(product, book, name="book.docx", **options):
    path = product.files.parent / name
    path.write_bytes(book)
    result = by_command(product.cli, book=path, **options)
    assert result.exit_code == 0, result.output
    return result.stderr


def work(product):
    checker = PublicationChecker(product.engine, DirectoryStore(product.files))
    checker.search_files()
    checker.update_tasks()


def tasks(product):
    return product.engine.tasks(process_id="publication-check")


def served(product, url=BOOK_URL):
    """Return what a visitor downloads, or None if a page says that the file is private."""
    answer = product.app.test_client().get(url, buffered=True)
    if answer.status_code == 200:
        return answer.data
    assert (answer.status_code, "data-private-file" in answer.text) == (404, True)
    return None


def form_on(browser, url, field):
    (form, *_older) = html.fromstring(browser.get(url).text).xpath(f"//form[.//*[@name='{field}']]")
    return dict(form.form_values())


def submit(browser, url, field, value=None):
    return browser.post(url, form_on(browser, url, field) | ({} if value is None else {field: value}))


def replace(browser, book, name):
    (url,) = html.fromstring(browser.get(PAGE).text).xpath("//*[@data-book]//a[contains(@class, 'btn')]/@href")
    return submit(browser, url, "copy", upload(book, name))


def assert_downgrade_is_refused(product, plan):
    with pytest.raises(DatabaseUnavailable, match=f"kept private in these plans: {plan}"):
        downgrade_schema(product.cli.url, "20270104_0900")


@pytest.mark.both_databases
@pytest.mark.parametrize(("book", "name"), [(LEAKING, "book.docx"), (SCAN, "scan.pdf")], ids=["match", "scan"])
def test_a_downgrade_waits_until_no_book_is_private(product, book, name):
    register(product, book, name)
    assert_downgrade_is_refused(product, REGISTERED)
    assert served(product) is None

    submit(browser_of(product, PLANNER), PAGE, "reason", "อ่านครบทุกหน้า")

    assert product.cli("db", "downgrade", "20270104_0900", "--yes").exit_code == 0


def test_a_clean_book_is_public_at_once(product):
    said = register(product, CLEAN)
    assert (served(product), tasks(product), "book.docx" in said) == (CLEAN, [], True)


@pytest.mark.both_databases
def test_a_book_with_a_citizen_number_is_private_until_a_clean_copy_replaces_it(product):
    said = register(product, LEAKING)
    planner = browser_of(product, PLANNER)
    (task,) = tasks(product)
    assert ("a number ending in 0121" in said, NUMBER in said, served(product)) == (True, False, None)
    assert "/book/" not in product.app.test_client().get("/p/TH-52").text
    assert all(text in planner.get(f"/tasks/{task.id}").text for text in (MATCH, PAGE))
    stale = form_on(planner, PAGE, "reason") | {"reason": "รหัสครุภัณฑ์"}

    assert replace(planner, LEAKING, "same.docx").status_code == 422
    assert replace(planner, word_files.document(word_files.p(NUMBER)), "again.docx").status_code == 303
    page = planner.get(PAGE).text
    assert ("ยังไม่เผยแพร่ไฟล์ใหม่นี้" in page, "สำหรับเผยแพร่แล้ว" in page, "ใช้เผยแพร่แทน" in page) == (
        True,
        False,
        False,
    )
    refused = planner.post(PAGE, stale)
    assert (refused.status_code, "รหัสครุภัณฑ์" in refused.text) == (409, True)
    assert (served(product), tasks(product)) == (None, [task])

    assert replace(planner, CLEAN, "right.docx").status_code == 303
    assert "“again.docx” สำหรับเผยแพร่แล้ว" in planner.get(PAGE).text
    with product.engine.reading() as read:
        assert unused_as_copies(read.session, [hashlib.sha256(CLEAN).hexdigest(), "other"]) == {"other"}
        assert "right.docx" in str(describe_uploads(read.session.connection(), [hashlib.sha256(CLEAN).hexdigest()]))
    assert (served(product), tasks(product)) == (CLEAN, [])
    assert planner.get(f"{PAGE}/1/file", buffered=True).data == CLEAN

    assert submit(planner, PAGE, "withdraws").status_code == 303
    assert (served(product), len(tasks(product))) == (None, 1)


@pytest.mark.parametrize(("book", "name"), [(LEAKING, "book.docx"), (SCAN, "scan.pdf")], ids=["match", "scan"])
def test_a_planner_releases_a_book_on_record_and_can_take_that_back(product, book, name):
    register(product, book, name)
    planner = browser_of(product, PLANNER)
    assert submit(planner, PAGE, "reason", "").status_code == 422
    assert browser_of(product, "governor@TH-52").get(PAGE).status_code == 403
    assert submit(planner, PAGE, "reason", "อ่านครบทุกหน้า").status_code == 303
    assert (served(product), tasks(product)) == (book, [])

    with (
        pytest.raises(NotAuthorized),
        product.engine.unit_of_work(product.holder("province_strategy@TH-50").actor) as uow,
    ):
        withdraw_decision(uow, REGISTERED, 1)
    submit(planner, PAGE, "withdraws")
    assert (served(product), len(tasks(product))) == (None, 1)
    auditor = browser_of(product, "auditor@TH")
    for kind in ("publication_decided", "publication_decision_withdrawn"):
        assert "อ่านครบทุกหน้า" in auditor.get(f"/audit?v:act={kind}").text
    assert 'id="differences"' not in auditor.get(f"/audit/plans/{REGISTERED}").text


@pytest.mark.parametrize("place", ["release", "task"])
def test_a_reason_with_a_citizen_number_is_refused_at_its_field(product, place):
    register(product, SCAN, "scan.pdf")
    planner = browser_of(product, PLANNER)
    url, name = (PAGE, "reason") if place == "release" else (f"/tasks/{tasks(product)[0].id}", "v:reason")
    typed = f"read it, {NUMBER} is absent"

    def give(reason, page):
        (form,) = html.fromstring(page.text).xpath(f"//form[.//*[@name='{name}']]")
        values = dict(form.form_values()) | {name: reason}
        values.pop("check_answers", None)  # The user has confirmed.
        return planner.post(form.action or url, values)

    refused = give(typed, planner.get(url))

    (field,) = html.fromstring(refused.text).xpath(f"//*[@name='{name}'][@aria-invalid='true']")
    assert (refused.status_code, field.value.strip(), len(tasks(product))) == (422, typed, 1)
    assert "เหตุผลมีเลขประจำตัวประชาชน" in refused.text
    give("read it, 0121 is absent", refused)
    assert tasks(product) == []


@pytest.mark.parametrize(("pages", "words"), [((1,), "on page\u00a01 cannot"), ((1, 4), "on pages\u00a01, 4 cannot")])
def test_unsearchable_pages_are_named_as_pages(pages, words):
    assert words in describe_hold("scan.pdf", DocumentCheck(unread_pages=pages), Hold.UNSEARCHABLE)


def test_a_restore_keeps_a_withdrawn_ruling_and_backups_need_the_public_copy(product, tmp_path):
    register(product, SCAN, "scan.pdf")
    planner = browser_of(product, PLANNER)
    submit(planner, PAGE, "reason", "อ่านครบทุกหน้า")
    assert product.cli("backup", str(tmp_path / "monday.backup")).exit_code == 0
    submit(planner, PAGE, "withdraws")
    replace(planner, CLEAN, "right.docx")
    DirectoryStore(product.files).path_of(hashlib.sha256(CLEAN).hexdigest()).unlink()
    failed = product.cli("backup", str(tmp_path / "tuesday.backup"))
    assert (failed.exit_code, "right.docx" in failed.stderr) == (1, True)
    product.engine.close()

    restored = product.cli("restore", str(tmp_path / "monday.backup"), "--force")

    assert restored.exit_code == 0, restored.output
    with closing(Product(product.cli.url, tmp_path)) as reopened:
        assert (served(reopened), len(tasks(reopened))) == (None, 1)


def test_clearing_the_matches_does_not_confirm_what_could_not_be_searched(product):
    register(product, word_files.document(word_files.p(NUMBER), related={"scan": picture(size=(800, 500))}))
    planner = browser_of(product, PLANNER)
    submit(planner, PAGE, "reason", "รหัสครุภัณฑ์")
    assert (served(product), len(tasks(product))) == (None, 1)
    submit(planner, PAGE, "reason", "ภาพแผนที่")
    assert served(product)


@pytest.mark.parametrize("way", ["withhold", "supersede", "explain"])
def test_the_task_ends_and_stays_away_when_the_book_is_no_longer_meant_for_the_public(product, way):
    register(product, LEAKING)
    if way == "withhold":
        browser_of(product, PLANNER).post(f"/plans/{REGISTERED}/files/1/partners", {"reason": "มีเลขบัตร"})
    elif way == "supersede":
        register(product, CLEAN, supersedes=REGISTERED)
    else:
        product.engine.complete(tasks(product)[0].id, {"reason": "ไม่มีต้นฉบับ"}, product.holder(PLANNER).actor)
    assert tasks(product) == []
    work(product)
    assert (tasks(product), product.app.test_client().get(BOOK_URL).status_code) == ([], 404)


def test_a_book_that_is_registered_on_the_page_is_private_too(product):
    sent = send(browser_of(product, PLANNER), filled(book=upload(LEAKING, "book.docx")))
    head = browser_of(product, "province_office_head@TH-52")
    assert MATCH in html.fromstring(head.get(sent.location).text).xpath("string(//*[@data-book-private])")
    head.post(f"{sent.location}/confirm")
    assert served(product) is None
    work(product)
    assert len(tasks(product)) == 1


@pytest.mark.both_databases
@pytest.mark.parametrize(("book", "public"), [(LEAKING, None), (CLEAN, CLEAN)], ids=["leaking", "clean"])
def test_the_upgrade_searches_what_is_already_public_and_waits_for_a_missing_file(product, book, public):
    product.cli.environment["SAANPHAEN_PUBLIC_SITE"] = "0"  # The book is not searched, as in earlier releases.
    register(product, book)
    del product.cli.environment["SAANPHAEN_PUBLIC_SITE"]
    (path,) = DirectoryStore(product.files).stored_paths()
    path.unlink()
    assert REGISTERED in product.cli("db", "upgrade").stderr
    path.write_bytes(book)
    assert served(product) is None

    for _run in range(2):
        assert (REGISTERED in product.cli("db", "upgrade").stderr) == (public is None)
        assert (served(product), len(tasks(product))) == (public, int(public is None))


def test_the_worker_searches_a_copy_that_takes_too_long_for_the_request(product, monkeypatch):
    register(product, LEAKING)
    monkeypatch.setattr("saanphaen.web.plans.attachments.personal_data.WAIT_SECONDS", 0)
    assert replace(browser_of(product, PLANNER), CLEAN, "right.docx").status_code == 303
    assert served(product) is None
    work(product)
    assert (served(product), tasks(product)) == (CLEAN, [])


def prepare_invitation(product, *books):
    for name, content in books:
        stored = DirectoryStore(product.files).put(io.BytesIO(content))
        with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
            attach_file(uow, LAMPANG, stored, name=name, role=FileRole.PLAN)
    product.act(LAMPANG, "draft", {"edition": 1})
    invited = product.engine.task(product.task(LAMPANG, "plan_meeting").id).variables["suggested"]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(LAMPANG, "plan_meeting", meeting)


def test_a_book_that_cannot_be_read_holds_up_no_other(product):
    write_draft(product)
    prepare_invitation(product, ("lost.docx", LEAKING))
    product.cli.environment["SAANPHAEN_PUBLIC_SITE"] = "0"  # The book is left for the worker.
    register(product, CLEAN)
    for path in DirectoryStore(product.files).stored_paths():
        if path.read_bytes() == LEAKING:
            path.unlink()

    work(product)

    with product.engine.reading() as read:
        checks = [find_check(read.session, hashlib.sha256(book).hexdigest()) for book in (LEAKING, CLEAN)]
    assert [why_private(check) for check in checks] == [Hold.WAITING, None]


def test_a_consultation_publishes_only_clean_books_and_its_signer_is_told(product):
    write_draft(product)
    prepare_invitation(product, ("book.docx", LEAKING), ("scan.pdf", SCAN), ("annex.docx", CLEAN))
    work(product)
    assert tasks(product) == []
    signer = browser_of(product, "governor@TH-52")
    page = html.fromstring(signer.get(f"/tasks/{product.task(LAMPANG, 'sign_invitation').id}").text)
    assert len(page.xpath("//*[@data-book-private]")) == 2
    assert PHONE in page.xpath("string(//*[@data-book-findings])")

    product.act(LAMPANG, "sign_invitation", {}, "sign")
    links = html.fromstring(product.app.test_client().get(DRAFT).text).xpath("//a[contains(@href, '/book/')]/@href")
    assert [served(product, link) for link in links] == [CLEAN]

    planner = browser_of(product, PLANNER)
    for name, book in (("book.docx", CLEAN), ("scan.pdf", SCAN + b"\n")):
        planner.post(f"/plans/{LAMPANG}/files", {"file": upload(book, name), "role": "plan"})
    work(product)
    assert len(tasks(product)) == 1, "The open consultation still lacks the books of its own edition."
    product.clock.advance(days=90)
    work(product)
    assert tasks(product) == []


def test_the_pictures_of_a_chapter_are_private_until_a_planner_confirms_them(product):
    write_draft(product)
    uid, image = illustrated(product)
    prepare_invitation(product)
    product.act(LAMPANG, "sign_invitation", {}, "sign")
    work(product)
    url = DRAFT.replace("draft", f"images/{image.sha256}")
    chapter = product.app.test_client().get(f"{DRAFT}?about={uid}").text
    assert (served(product, url), len(tasks(product)), "data-private-picture" in chapter) == (None, 1, True)
    assert_downgrade_is_refused(product, LAMPANG)

    planner, page = browser_of(product, PLANNER), f"/plans/{LAMPANG}/publication"
    assert submit(planner, page, "picture").status_code == 422
    assert submit(planner, page, "picture", image.sha256).status_code == 303
    assert served(product, url)
    assert tasks(product) == []


@pytest.mark.parametrize("field", ["released_opinion", "forum_notes", "survey_options"])
def test_a_text_that_may_show_a_phone_number_never_shows_a_citizen_number(product, field):
    with product.app.test_request_context():
        text = masked(public_on_purpose(f"โทร {PHONE} เลขบัตร {NUMBER}", field))
    assert (PHONE in text, NUMBER in text) == (True, False)
