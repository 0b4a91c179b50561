"""Staff lists of 150 people in 50 offices, the pages of the register, and requests about personal data."""

import json

from sqlalchemy import insert

from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.positions.appointments import register_person
from tests.benchmarks.growth.visitor import csv_file

HEADINGS = ("คำนำหน้า", "ชื่อ-สกุล", "ตำแหน่ง", "หน่วยงาน", "อีเมล")
PROVINCE = "TH-58"
IMPORT = f"/people/import/{PROVINCE}"
TITLE = "นักวิเคราะห์นโยบายและแผน"


def grow_staff_list(trial):
    admin, approver = trial.visitor("demo-th-system-admin"), trial.visitor("demo-th-second-admin")
    rows = _staff(trial)
    with trial.measure("Preview a staff list"):
        preview = admin.upload(IMPORT, csv_file(HEADINGS, rows))
    _import(trial, admin, approver, preview, "a staff list")
    for action, url in (
        ("List a province's offices", f"/offices/{PROVINCE}"),
        ("List a province's staff", f"/offices/{PROVINCE}/people"),
        ("List a province's vacancies", f"/offices/{PROVINCE}/vacancies"),
        ("List the people to invite", f"/users/invite?unit={PROVINCE}"),
        ("List the requests for approval", "/approvals?all=1"),
    ):
        with trial.measure(action):
            page = admin.get(url)
        assert page.status == 200
    with trial.measure("Preview a corrected staff list"):
        preview = admin.upload(IMPORT, csv_file(HEADINGS, _corrected(rows)))
    _import(trial, admin, approver, preview, "a corrected staff list")


def grow_withdrawn_staff_list(trial):
    admin, approver = trial.visitor("demo-th-system-admin"), trial.visitor("demo-th-second-admin")
    preview = admin.upload(IMPORT, csv_file(HEADINGS, _staff(trial)))
    request = admin.send(_answered(admin, preview).form("reason"), {"act": "take"})
    approver.send(_approval(approver.get(request.url)))
    (undo,) = admin.get(preview.url).links("/undo")
    with trial.measure("Preview the withdrawal of a staff list"):
        page = admin.get(undo)
    form = page.form("reason")
    with trial.measure("Submit the withdrawal of a staff list"):
        request = admin.send(form, {"reason": "นำเข้าผิดไฟล์"})
    form = _approval(approver.get(request.url))
    with trial.measure("Approve the withdrawal of a staff list"):
        result = approver.send(form)
    assert "The import is withdrawn" in result.text


def grow_staff_command(trial):
    # Different numbers keep similar offices from raising questions.
    rows = [[*row[:3], row[3].replace("จังหวัด", f" {n // 3} จังหวัด"), row[4]] for n, row in enumerate(_staff(trial))]
    file = trial.folder / "staff.csv"
    file.write_bytes(csv_file(HEADINGS, rows)[1])
    with trial.measure("Import a staff list", through="command"):
        output = trial.command("people", "import", file, "--province", PROVINCE)
    assert f"new {len(rows)}" in output


def grow_privacy(trial):
    admin = trial.visitor("demo-th-system-admin")
    leaver = _leaver_among_notifications(trial)
    with trial.measure("Open a person's stored data"):
        page = admin.get(f"/privacy/{leaver}")
    export, anonymisation = page.forms("reason")
    with trial.measure("Export a person's data"):
        file = admin.send(export, {"reason": "คำขอของเจ้าของข้อมูล"})
    assert "somsri@example.go.th" in file.data.decode()
    form = admin.send(anonymisation, {"reason": "คำขอของเจ้าของข้อมูล"}).form("sure")
    with trial.measure("Anonymise a person"):
        result = admin.send(form)
    assert "has been anonymised" in result.text


def grow_privacy_commands(trial):
    leaver = _leaver_among_notifications(trial)
    with trial.measure("Export a person's data", through="command"):
        trial.command("privacy", "export", leaver, "--out", trial.folder / "person.json")
    assert "somsri@example.go.th" in (trial.folder / "person.json").read_text()
    with trial.measure("Anonymise a person", through="command"):
        trial.command("privacy", "anonymise", leaver, "--reason", "คำขอของเจ้าของข้อมูล", "--yes")


def _staff(trial):
    count = trial.size(150, limit=4_990)
    names = trial.places(2 * count)
    return [
        ["นาย", f"{names[count + n]} {names[n]}", TITLE, f"สำนักงาน{names[n // 3]}จังหวัดแม่ฮ่องสอน", f"p{n}@example.go.th"]
        for n in range(count)
    ]


def _corrected(rows):
    """Promote every second person, change every third address, and leave out every tenth person."""
    return [
        [prefix, name, f"{title}ชำนาญการ" if n % 2 else title, office, email if n % 3 else f"new.{email}"]
        for n, (prefix, name, title, office, email) in enumerate(rows)
        if n % 10
    ]


def _import(trial, admin, approver, preview, what):
    """Submit a previewed list, ending the terms of the missing people that it shows, and approve it."""
    preview = _answered(admin, preview)
    form = preview.form("reason")
    with trial.measure(f"Submit {what}"):
        request = admin.send(form, {"act": "take", "end": form.values.get("there", [])})
    with trial.measure(f"Open the request for {what}"):
        request = approver.get(request.url)
    form = _approval(request)
    with trial.measure(f"Approve {what}"):
        approver.send(form)
    assert "The list was imported" in admin.get(preview.url).text


def _answered(admin, preview):
    """Answer that offices with similar names are different ones, and that the list is complete."""
    while questions := preview.root.xpath("//*[@aria-labelledby='asked']//*[starts-with(@name, 'answer:')]/@name"):
        answers = {name: "new:agency" if name.startswith("answer:office") else "whole" for name in questions}
        answered = admin.send(preview.form("seen"), answers | {"act": "look"})
        assert answered.form("seen").values != preview.form("seen").values, questions
        preview = answered
    return preview


def _approval(request):
    (form,) = (form for form in request.forms("csrf_token") if form.action.endswith("/approved"))
    return form


def _leaver_among_notifications(trial):
    """Add somebody who has left, and many notifications of which every hundredth names them."""
    names = trial.places(500)
    with trial.engine.unit_of_work() as uow:
        leaver = register_person(uow.session, "นางสมศรี ลาออกแล้ว", email="somsri@example.go.th")
        facts = (
            {"by": trial.random.choice(names) if n % 100 else leaver.name, "name": "ตรวจร่างแผนพัฒนาจังหวัดแม่ฮ่องสอน"}
            for n in range(trial.size(10_000))
        )
        shared = {"person_id": "demo-th52-planner", "kind": "mention", "created_at": uow.now, "read_at": uow.now}
        rows = [
            shared | {"key": f"grown:{n}", "facts": json.dumps(fact, ensure_ascii=False)}
            for n, fact in enumerate(facts)
        ]
        uow.session.execute(insert(Notification), rows)
        return leaver.id
