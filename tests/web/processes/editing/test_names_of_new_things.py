"""New drafts and unlabelled fields get descriptive default names."""

from __future__ import annotations

from saanphaen.web.processes.editor.building_blocks import STEPS
from saanphaen.web.processes.editor.forms.document import FormDocument
from saanphaen.web.processes.editor.forms.field_types import add_component
from tests.support.core.conversions import run_conversion
from tests.support.web import Office


def test_a_draft_says_of_which_version_it_is_one(office: Office) -> None:
    with office.engine.reading() as read:
        version = read.deployments.latest("plan")

    admin = office.browser("admin")
    first, second = (admin.post("/processes/drafts", {"definition": version.id}, follow_redirects=True) for _ in "12")

    with office.engine.reading() as read:
        assert [draft.title for draft in read.drafts.find()] == [
            "จัดทำแผน (ร่างแก้ไขจากรุ่น 1 ชุดที่ 2)",
            "จัดทำแผน (ร่างแก้ไขจากรุ่น 1)",
        ]
    assert "มีร่างของกระบวนการนี้ค้างอยู่" not in first.text
    assert "ท่านมีร่างของกระบวนการนี้ค้างอยู่ คือ “จัดทำแผน (ร่างแก้ไขจากรุ่น 1)”" in second.text


def test_a_draft_begun_in_english_has_its_title_in_each_readers_language(office: Office) -> None:
    with office.engine.reading() as read:
        version = read.deployments.latest("plan")
    admin = office.browser("admin")
    admin.post("/preferences/language", {"language": "en"})

    english = admin.post("/processes/drafts", {"definition": version.id}, follow_redirects=True)
    admin.post("/preferences/language", {"language": "th"})

    assert " (draft from version 1)" in english.text
    assert "จัดทำแผน (ร่างแก้ไขจากรุ่น 1)" in admin.get("/processes/drafts").text


def test_the_upgrade_puts_generated_english_titles_into_thai(office: Office) -> None:
    titles = {
        "Make a plan (draft from version 1)": "จัดทำแผน (ร่างแก้ไขจากรุ่น 1)",
        "Make a plan (draft from version 1, set 2) (copy)": "จัดทำแผน (ร่างแก้ไขจากรุ่น 1 ชุดที่ 2) (สำเนา)",
        "จัดทำแผน: back to version 1": "จัดทำแผน: กลับไปใช้รุ่นที่ 1",
        "My own title": "My own title",
    }
    with office.engine.unit_of_work() as uow:
        drafts = [uow.drafts.begin_from(uow.deployments.latest("plan").id, title=title).id for title in titles]

    run_conversion(office.engine, "draft_titles")

    with office.engine.reading() as read:
        assert [read.drafts.get(draft).title for draft in drafts] == list(titles.values())


def test_a_field_without_a_label_is_called_by_its_kind(office: Office) -> None:
    document = FormDocument(b'{"type": "default", "id": "new", "components": []}')

    with office.app.test_request_context():
        add_component(document, "datetime", "", "")
        offered = [str(piece.label) for piece in STEPS.values()]

    (field,) = document.root["components"]
    assert (field["dateLabel"], field["key"]) == ("วันที่", "วันที่")
    assert len(set(offered)) == len(offered), "no two kinds of steps are offered by the same words"
