"""Stakeholders and their invitation, opinions and their topics, and survey replies."""

from saanphaen.workflows.participation.opinions.classification.comparison_job import Comparer
from tests.benchmarks.growth.visitor import csv_file
from tests.support.participation.surveys import form_rows

STAKEHOLDERS = "/participation/TH-52/stakeholders"
STAKEHOLDER_HEADINGS = ("ชื่อองค์กร", "ภาคส่วน", "อำเภอ", "โทรศัพท์", "อีเมล")
ROUND = "/plans/FY2571-NEW/TH-50/opinions/1"
OPINION_HEADINGS = ("ความคิดเห็น", "ภาคส่วน")
PETITION = "ขอให้จังหวัดเร่งซ่อมถนนสายหลักที่เป็นหลุมเป็นบ่อ และติดไฟส่องสว่างตลอดเส้นทางก่อนฤดูฝน เพราะนักเรียนใช้เดินทางทุกวัน"


def grow_stakeholders(trial):
    planner = trial.visitor("demo-th52-planner")
    districts = ("เมืองลำปาง", "งาว", "เถิน", "แจ้ห่ม")
    rows = [
        [f"กลุ่มแม่บ้าน{place}", "ภาคประชาสังคม", trial.random.choice(districts), f"081000{n:04}", f"g{n}@example.org"]
        for n, place in enumerate(trial.places(trial.size(99, limit=990)))
    ]
    corrected = [[name, "ภาคเอกชน", district, phone, f"new.{email}"] for name, _, district, phone, email in rows]
    for what, listed in (("stakeholders", rows), ("corrected stakeholders", corrected)):
        with trial.measure(f"Preview {what}"):
            preview = planner.upload(f"{STAKEHOLDERS}/import", csv_file(STAKEHOLDER_HEADINGS, listed))
        form = preview.form("fingerprint")
        with trial.measure(f"Import {what}"):
            result = planner.send(form)
        assert result.links("/undo")
    _open(trial, planner, "List the stakeholders", STAKEHOLDERS)
    form = _open(trial, planner, "Open the choice of invitees", f"{STAKEHOLDERS}/invitees/7").form("office")
    with trial.measure("Invite all stakeholders"):
        page = planner.send(form, {"all": "business"})
    task = _open(trial, planner, "Open the meeting's form", page.links(r"/tasks/\d+$")[0])
    form = task.form("v:meeting_date")
    with trial.measure("Submit the invitation"):
        _complete(planner, form)
    signer, task = _signing_task(trial)
    signing = _open(trial, signer, "Open the invitation for signing", f"/tasks/{task.id}")
    form = signing.form("once")
    boxes = {box.name: box.get("value", "on") for box in signing.root.xpath("//main//form//input[@type='checkbox']")}
    choice = signing.root.xpath("//main//form//*[@name='outcome' or @name='v:outcome']")[0]
    with trial.measure("Sign the invitation"):
        _complete(signer, form, boxes | {choice.get("name"): choice.get("value")})
    assert trial.engine.task(task.id).ended_at
    meeting = "/participation/TH-52/invitations/7"
    _open(trial, planner, "List the invitees", meeting)
    _open(trial, planner, "Open the invitees' check-in list", f"{meeting}/list")


def grow_opinions(trial):
    planner = trial.visitor("demo-th50-planner")
    rows = _opinions(trial)
    with trial.measure("Preview opinions"):
        preview = planner.upload(f"{ROUND}/import", csv_file(OPINION_HEADINGS, rows))
    (form,) = (form for form in preview.forms("revision") if form.action == preview.url)
    with trial.measure("Import opinions"):
        result = planner.send(form)
    assert result.links("/undo")
    with trial.measure("Compare opinions", through="worker"):
        trial.run_worker(Comparer)
    _open(trial, planner, "Open the opinions desk", ROUND)
    _open(trial, planner, "List the opinions", f"{ROUND}/register")
    _open(trial, planner, "Open the sorting of opinions", f"{ROUND}/sort")
    form = _open(trial, planner, "Open the near-copies", f"{ROUND}/copies").form("set")
    assert int(form.values["set-size"][0]) > len(rows) / 4
    with trial.measure("Put near-copies into a topic"):
        planner.send(form, {f"topic-{form.values['set'][0]}": "ถนนสายหลัก", "rest": " ".join(form.values["wording"])})
    (topic,) = planner.get(ROUND).root.xpath("//a[contains(., 'ถนนสายหลัก')]/@href")[:1]
    form = _open(trial, planner, "Open a large topic", topic).form("disposition")
    assert int(form.values["size"][0]) > len(rows) / 4
    with trial.measure("Answer a large topic"):
        answered = planner.send(
            form, {"disposition": "noted", "reason": "แขวงทางหลวงชนบทจะสำรวจถนนสายนี้ในเดือนมีนาคม และซ่อมจุดที่ชำรุดก่อนฤดูฝน"}
        )
    assert "The answer is saved" in answered.text, answered.text[:800]
    _open(trial, planner, "Open the release of opinions", f"{ROUND}/release")
    _open(trial, planner, "Open the report of opinions", f"{ROUND}/report")
    _open(trial, planner, "Export opinions", f"{ROUND}/export")


def grow_opinions_command(trial):
    rows = _opinions(trial)
    file = trial.folder / "opinions.csv"
    file.write_bytes(csv_file(OPINION_HEADINGS, rows)[1])
    with trial.measure("Import opinions", through="command"):
        output = trial.command("opinions", "import", file, "--round", "FY2571-NEW/TH-50/1", "--json")
    assert f'"new": {len(rows)}' in output


def grow_survey(trial):
    planner = trial.visitor("demo-th52-planner")
    headings, *rows = form_rows(trial.size(1_000, limit=19_999))
    trial.random.shuffle(rows)
    with trial.measure("Preview survey replies"):
        preview = planner.upload("/participation/TH-52/surveys/import", csv_file(headings, rows))
    form = preview.form("use-")
    with trial.measure("Import survey replies"):
        result = planner.send(form)
    (survey,) = result.links(r"/surveys/\d+\?")
    results = _open(trial, planner, "Open a survey's results", survey)
    _open(trial, planner, "Open a survey's written answers", results.links(r"/results/\d+")[-1])
    _open(trial, planner, "Export a survey's results", survey.replace("?", "/results.xlsx?"))


def _opinions(trial):
    """Return opinions of which every second one is a near-copy of a petition."""
    places = trial.places(trial.size(500, limit=19_999))
    return [
        [f"{PETITION} บ้าน{place}" if n % 2 else " ".join([place, *trial.random.sample(places, 5)]), "ภาคประชาสังคม"]
        for n, place in enumerate(places)
    ]


def _open(trial, visitor, action, url):
    with trial.measure(action):
        page = visitor.get(url)
    assert page.status == 200, action
    return page


def _complete(visitor, form, typed=None):
    """Submit a task's form, and confirm the answers if the page asks for that."""
    page = visitor.send(form, typed)
    if page.url.endswith("/complete"):
        page = visitor.send(page.form("once"), typed)
    assert not page.url.endswith("/complete"), page.text[-1500:]


def _signing_task(trial):
    (task,) = trial.engine.tasks(element_id="sign_invitation", business_key="FY2571-NEW/TH-52")
    return trial.visitor(task.assignee or "demo-th52-governor"), task
