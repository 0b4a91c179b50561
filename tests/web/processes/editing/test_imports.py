"""The editor's own exports come back whole, and a file that cannot be read is named."""

from __future__ import annotations

import codecs
import io
import json

from saanphaen.web.processes.drafts.archives import pack_archive
from tests.support.engine.camunda_modeler import DIAGRAM, FORM


def upload(client, files):
    sent = [(io.BytesIO(content), name) for name, content in files.items()]
    return client.post("/processes/drafts", {"files": sent}, follow_redirects=True)


def newest_files(office):
    with office.engine.reading() as read:
        return read.drafts.files(read.drafts.find()[0].id)


def without_diagrams(files):
    return {name: content for name, content in files.items() if not name.endswith(".bpmn")}


def test_a_bare_diagram_gets_the_other_files_of_the_version_in_force(admin, office):
    with office.engine.reading() as read:
        version = read.deployments.latest("plan")
        files = read.deployments.files(version.id)

    page = upload(admin, {"plan (1).bpmn": files[version.file]})

    assert without_diagrams(newest_files(office)) == without_diagrams(files) != {}
    assert "มาจากรุ่นที่ 1 แล้ว" in page.text


def test_an_export_gets_the_files_of_the_draft_with_the_same_steps(admin, office):
    exported = {"a.bpmn": DIAGRAM.encode(), "check.form": FORM.encode(), "overdue.th.txt": "ช้า".encode()}
    other_form = json.dumps({"id": "check", "type": "default", "components": []}).encode()
    upload(admin, exported)
    upload(admin, {"a.bpmn": DIAGRAM.replace("Activity_check", "other").encode(), "own.form": other_form})
    assert without_diagrams(newest_files(office)) == {"own.form": other_form}, "an uploaded form is never replaced"

    upload(admin, {"a.bpmn": DIAGRAM.encode()})

    assert newest_files(office) == exported


def test_a_colleagues_draft_lends_no_files(admin, office):
    with office.engine.unit_of_work() as uow:
        uow.drafts.create({"a.bpmn": DIAGRAM.encode(), "check.form": FORM.encode()})

    upload(admin, {"a.bpmn": DIAGRAM.encode()})

    assert list(newest_files(office)) == ["a.bpmn"]


def test_an_archive_from_macos_opens(admin, office):
    files = {"a.bpmn": DIAGRAM.encode(), "check.form": FORM.encode()}
    extras = {"__MACOSX/ร่าง/._a.bpmn": b"\0\5\26\7", "__MACOSX/._ร่าง": b"\0", "ร่าง/.DS_Store": b"\0"}

    upload(admin, {"ร่าง.zip": pack_archive({f"ร่าง/{name}": content for name, content in files.items()} | extras)})

    assert newest_files(office) == files
    assert ".zip" in admin.get("/processes/drafts").text.partition('accept="')[2].partition('"')[0]


def test_an_unreadable_diagram_in_an_archive_is_named(admin):
    page = upload(admin, {"all.zip": pack_archive({"a.bpmn": DIAGRAM.encode(), "empty.bpmn": b""})})

    assert page.status_code == 422
    assert "empty.bpmn: " in page.text


def test_files_as_windows_saves_them_give_the_same_forms_and_findings(admin, office):
    def opened(files):
        upload(admin, files)
        with office.engine.reading() as read:
            draft = read.drafts.find()[0].id
            forms = [file.form_id for file in read.drafts.bundles(draft)[0].files.values() if file.form_id]
            return forms, sorted(problem.rule for problem in read.drafts.problems(draft))

    form = json.dumps({"id": "check", "type": "default", "components": [{"type": "iframe"}]}).encode()

    from_windows = opened({"a.BPMN": DIAGRAM.encode(), "Check (2).FORM": codecs.BOM_UTF8 + form})

    assert from_windows == opened({"a.bpmn": DIAGRAM.encode(), "check.form": form})
    assert from_windows == opened({"a.bpmn": DIAGRAM.encode(), "check.json": form})
    assert from_windows[0] == ["check"]
