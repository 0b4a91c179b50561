"""What is new in a draft is called what it is, until somebody names it."""

from __future__ import annotations

from tests.support.web import Office
from web.processes.editor.forms.document import FormDocument
from web.processes.editor.forms.kinds import add_component
from web.processes.editor.pieces import STEPS


def test_a_draft_says_of_which_version_it_is_one(office: Office) -> None:
    with office.engine.reading() as read:
        version = read.deployments.latest("plan")

    office.browser("admin").post("/processes/drafts", {"definition": version.id})

    with office.engine.reading() as read:
        assert [draft.title for draft in read.drafts.find()] == ["จัดทำแผน (ร่างแก้ไขจากรุ่น 1)"]


def test_a_field_without_a_label_is_called_by_its_kind(office: Office) -> None:
    document = FormDocument(b'{"type": "default", "id": "new", "components": []}')

    with office.app.test_request_context():
        add_component(document, "datetime", "", "")
        offered = [str(piece.label) for piece in STEPS.values()]

    (field,) = document.root["components"]
    assert (field["dateLabel"], field["key"]) == ("วันที่", "วันที่")
    assert len(set(offered)) == len(offered), "no two kinds of steps are offered by the same words"
