"""English readers see translated names, while stored data and typed text stay as they are."""

from __future__ import annotations

import datetime as dt
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import event

from saanphaen.engine import SYSTEM, Actor, NotAuthorized
from saanphaen.web.core.task_forms import TaskForm, parse_form
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.workflows.core.calendar.shipped_holidays import shipped_awaited, shipped_holidays
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.organization.translations.catalogue import SHIPPED_CATALOGUE, has_thai
from saanphaen.workflows.organization.translations.custom import check_translation, save_translations
from saanphaen.workflows.organization.translations.sources import source_texts
from saanphaen.workflows.plans.rules.steps import STAGE_NAMES
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES
from tests.support.notifications.sending import NotificationOffice
from tests.support.pages.edit_forms import OpenForm
from tests.support.plans.drafting import LAMPANG

PAGE = "/processes/translations"
ADMIN = Actor("admin", groups=frozenset({"system_admin@TH"}))


def in_english(browser):
    browser.post("/preferences/language", {"language": "en"})
    return browser


def planner_of(product):
    return product.browser("demo-th52-planner")


def filled(admin, source, english):
    """Return the fields of the translation page, with one of them changed."""
    (label,) = html.fromstring(admin.get(f"{PAGE}?all=1").text).xpath("//label[.=$text]", text=source)
    return {**dict(next(label.iterancestors("form")).form_values()), label.get("for"): english}


def test_every_shipped_text_has_a_translation_with_the_same_formulas(drafting):
    paths = (path for path in Path(definitions.__file__).parent.rglob("*") if path.suffix in {".bpmn", ".form", ".dmn"})
    texts = source_texts({str(path): path.read_bytes() for path in paths})
    assert len(texts) > 700
    texts += [*CALENDAR_NAMES.values(), *STAGE_NAMES.values()]
    texts += [text for day in (*shipped_holidays(), *shipped_awaited()) for text in (day.name, day.source) if text]
    with drafting.engine.reading() as read:
        texts += [policy.title for policy in read_escalation_policies(read.session).policies_by_name.values()]

    assert [text for text in texts if not SHIPPED_CATALOGUE.find(text)] == []
    for text in texts:
        check_translation(text, SHIPPED_CATALOGUE.find(text))


@pytest.mark.parametrize(
    ("thai", "english"),
    [
        ("กลั่นกรองแผนพัฒนาจังหวัดลำปาง พ.ศ. 2571–2575", "Screen the Lampang development plan B.E. 2571–2575"),
        (
            "กลั่นกรองแผนปฏิบัติราชการประจำปีของจังหวัดน่าน ปีงบประมาณ พ.ศ. 2571",
            "Screen the Nan action plan for fiscal year B.E. 2571",
        ),
        (
            "พิจารณาระดับภาค: ภาคเหนือ แผนพัฒนาจังหวัดน่าน และแผนอื่น (รวม 3 แผน)",
            "Regional review: North, Nan development plan and others (3 plans)",
        ),
        ("ผู้ว่าราชการจังหวัดลำพูน", "Governor of Lamphun"),
        ("ชดเชยวันปิยมหาราช", "Substitute for Chulalongkorn Day"),
        ("แผนพัฒนาหมู่บ้านของเรา", None),
        ("หัวหน้าสำนักงานเห็นชอบ", None),
        ("หัวหน้าสำรวจ", None),
        ("สำนักงานจังหวัดประกาศ", None),
        ("กลั่นกรองร่าง", None),
        ("ชดเชยงานอื่น", None),
    ],
)
def test_a_generated_name_is_translated_only_if_all_its_parts_are_known_and_of_the_right_kind(thai, english):
    assert SHIPPED_CATALOGUE.find(thai) == english


def test_pages_and_diagrams_follow_the_readers_language(drafting):
    planner, task = planner_of(drafting), f"/tasks/{drafting.task(LAMPANG, 'draft').id}"
    pages = ["/tasks", task, f"{task}/diagram.bpmn", f"/plans/{LAMPANG}"]
    for page in pages:
        assert "ยกร่างแผน" in planner.get(page).text

    in_english(planner)

    for page in pages:
        text = planner.get(page).text
        assert "Draft the plan" in text
        assert "ยกร่างแผน" not in text
        assert "แผนพัฒนาจังหวัดลำปาง" not in text
    assert "State Administration Act" in planner.get(task).text
    assert not any(map(has_thai, html.fromstring(planner.get(pages[2]).data).xpath("//@name")))


def test_typed_text_and_stored_outcomes_stay_thai(office, decided):
    office.engine.claim(decided.id, "wichai")
    governor, page = in_english(office.browser("wichai")), f"/tasks/{decided.id}"
    assert "Return for changes" in governor.get(page).text

    assert governor.post(f"{page}/complete", {"v:outcome": "return", "v:comment": "วางแผนงาน"}).status_code == 303

    shown = governor.get(page).text
    assert "วางแผนงาน" in shown
    assert SHIPPED_CATALOGUE.find("วางแผนงาน") not in shown
    with office.engine.reading() as read:
        stored = str([line.details for line in read.history.latest(decided.instance_id, kinds=("task_completed",))])
    assert "ส่งกลับแก้ไข" in stored
    assert "Return for changes" not in stored


def test_an_administrators_translation_is_shown_as_text(office, admin, decided):
    governor = in_english(office.browser("wichai"))
    assert "พิจารณาแผน</label>" in admin.get(PAGE).text

    assert admin.post(PAGE, filled(admin, "พิจารณาแผน", "<b>Review</b>")).status_code == 303

    assert "พิจารณาแผน</label>" not in admin.get(PAGE).text
    pages = ("/tasks", f"/tasks/{decided.id}", f"/tasks/{decided.id}/diagram.bpmn")
    for answer in (admin.get(PAGE), *map(governor.get, pages)):
        assert "&lt;b&gt;Review" in answer.text
        assert "<b>Review" not in answer.text


def test_a_stale_page_keeps_other_changes_and_an_empty_field_restores_the_default(office, admin):
    office.taken()
    planner, stale = in_english(office.browser("somchai")), filled(admin, "พิจารณาแผน", "Review")
    admin.post(PAGE, filled(admin, "ยกร่างแผน", "Write it"))
    admin.post(PAGE, stale)
    assert "Write it" in planner.get("/tasks").text

    admin.post(PAGE, filled(admin, "ยกร่างแผน", ""))

    assert "Draft the plan" in planner.get("/tasks").text


@pytest.mark.parametrize("english", ["Of {{budget}}", "=budget", "Of nobody", "{{unit_name}}" + "x" * 4000], ids=len)
def test_a_bad_translation_comes_back_at_its_field(admin, english):
    answer = admin.post(PAGE, filled(admin, "ร่างแผนของ {{unit_name}}", english))

    assert answer.status_code == 422
    assert html.fromstring(answer.text).xpath("//textarea[@aria-invalid]/text()") == [english]
    assert "{{unit_name}}</label>" in admin.get(PAGE).text


def test_untranslated_names_are_marked_as_thai_for_screen_readers(office, decided):
    governor, planner = (in_english(office.browser(person)) for person in ("wichai", "somchai"))
    form = planner.get(f"/tasks/{office.taken(key='plan:TH-51').id}").text

    assert html.fromstring(governor.get(f"/tasks/{decided.id}").text).xpath("//h1/*[@lang='th']/text()") == [
        "พิจารณาแผน"
    ]
    assert "ชื่อแผน" in html.fromstring(form).xpath("//label/span[@lang='th']/text()")


def test_only_administrators_translate(office):
    with pytest.raises(NotAuthorized), office.engine.unit_of_work(SYSTEM) as uow:
        save_translations(uow.session, {"แผน": "Plan"}, actor=Actor("somchai"), now=uow.now)


def test_translations_are_read_once_per_change_and_never_for_thai_pages(drafting):
    planner, reads = planner_of(drafting), []

    def count(_connection, _cursor, statement, *_rest):
        if "FROM name_translation" in statement:
            reads.append(statement)

    with drafting.engine.reading() as read:
        database = read.session.connection().engine
    event.listen(database, "before_cursor_execute", count)
    try:
        planner.get("/tasks")
        assert reads == []
        in_english(planner).get("/tasks")
        planner.get("/tasks")
        assert len(reads) == 1
        with drafting.engine.unit_of_work(SYSTEM) as uow:
            save_translations(uow.session, {"ยกร่างแผน": "Write it"}, actor=ADMIN, now=uow.now)
        assert "Write it" in planner.get("/tasks").text
        assert len(reads) == 2
    finally:
        event.remove(database, "before_cursor_execute", count)


def test_overdue_emails_use_shipped_and_custom_translations(sqlite_url, mail_server):
    mail_server.empty()
    sending = NotificationOffice(sqlite_url, smtp_url=mail_server.url)
    try:
        with sending.office.engine.unit_of_work(SYSTEM) as uow:
            save_translations(uow.session, {"ตรวจงบ": "Check the budget"}, actor=ADMIN, now=uow.now)
        sending.employ("somchai", language="en")
        sending.tell("somchai", "ยกร่างแผน", "ตรวจงบ")
        sending.courier.deliver(Channel.EMAIL)
    finally:
        sending.office.close()

    text = " ".join(one["Subject"] + one.get_body(("plain",)).get_content() for one in mail_server.messages())
    assert "“Draft the plan”" in text
    assert "“Check the budget”" in text
    assert "ยกร่างแผน" not in text


@pytest.mark.usefixtures("english")
def test_computed_options_are_translated_but_rows_keep_their_identity(office):
    schema = parse_form(definitions.form("review-cabinet"))
    variables = {"ends": True, "plans": [{"name": "แผนพัฒนาจังหวัดน่าน", "edition": 2}]}
    thai, english = (
        list(TaskForm(one, evaluate=office.engine.evaluate, today=dt.date(2026, 11, 24)).open(variables).walk())
        for one in (schema, translated_form(schema))
    )

    assert "Approve with remarks" in [option.label for cell in english for option in cell.options]
    assert [cell.text for cell in english if cell.field.shown] == ["Nan development plan", "Edition 2"]
    assert [cell.source_text for cell in english if cell.field.shown] == [
        cell.text for cell in thai if cell.field.shown
    ]


def test_a_stale_page_shows_a_colleagues_translation_of_the_same_text(office, admin):
    office.taken()
    planner = in_english(office.browser("somchai"))
    stale = filled(admin, "ยกร่างแผน", "Compose it")
    admin.post(PAGE, filled(admin, "ยกร่างแผน", "Write it"))

    refused = admin.post(PAGE, stale)

    assert (refused.status_code, "“Write it”" in refused.text) == (409, True)
    assert "Write it" in planner.get("/tasks").text
    assert OpenForm(admin, refused, "csrf_token", containing=PAGE).send().status_code == 303
    assert "Compose it" in planner.get("/tasks").text
