"""Importing lists of projects, chapters and goals, and withdrawing an import."""

import json

from tests.benchmarks.growth.visitor import csv_file
from tests.support.files.word_files import document, p

PLANNER = "demo-th58-planner"
PLAN_KEY = "FY2571-NEW/TH-58"
PLAN = f"/plans/{PLAN_KEY}"
MAX_PROJECTS = 4_990
_HEADINGS = ("ลำดับ", "ชื่อโครงการ", "หน่วยงาน", "งบประมาณ 2571 (บาท)", "งบประมาณ 2572 (บาท)")
_WORKS = ("ขุดลอกคลอง", "ก่อสร้างฝาย", "ปรับปรุงถนน", "ส่งเสริมอาชีพ", "พัฒนาแหล่งท่องเที่ยว", "ฟื้นฟูป่าชุมชน")
_OFFICES = ("สำนักงานเกษตรจังหวัด", "โครงการชลประทาน", "สำนักงานพัฒนาชุมชนจังหวัด")


def invented_projects(trial, count):
    """Return the name and the office of each project."""
    choose = trial.random.choice
    return [(f"โครงการ{choose(_WORKS)}บ้าน{place}", choose(_OFFICES)) for place in trial.places(count)]


def project_list(trial, projects):
    """Return a file of the projects, with new amounts each time."""
    amounts = range(2_000_000, 9_000_000, 100)  # A tenfold change would raise a question.
    rows = [(number, *project, *trial.random.sample(amounts, 2)) for number, project in enumerate(projects, 1)]
    return csv_file(_HEADINGS, rows)


def import_projects(trial, planner, projects, plan=PLAN):
    """Import a list without measuring it, and return the result page."""
    preview = planner.upload(f"{plan}/import", project_list(trial, projects))
    if preview.forms("same-"):
        preview = planner.send(preview.form("seen"), {"act": "others"})
    result = planner.send(preview.form("seen"), {"act": "all"})
    assert result.links("/undo"), result.text[:1000]
    return result


def _measure_import(trial, planner, projects, name):
    file = project_list(trial, projects)
    with trial.measure(f"Preview {name}"):
        preview = planner.upload(f"{PLAN}/import", file)
    if preview.forms("same-"):
        preview = planner.send(preview.form("seen"), {"act": "others"})
    form = preview.form("seen")
    with trial.measure(f"Import {name}"):
        result = planner.send(form, {"act": "all"})
    assert result.links("/undo"), result.text[:1000]
    return result


def _measure_withdrawal(trial, planner, result, name):
    (url,) = result.links("/undo")
    with trial.measure(f"Preview the withdrawal of {name}"):
        page = planner.get(url)
    form = page.form("reason")
    with trial.measure(f"Withdraw {name}"):
        page = planner.send(form, {"reason": "ไฟล์ผิด"})
    assert "The import is withdrawn." in page.text, page.text[:1000]


def grow_corrected_list(trial):
    planner = trial.visitor(PLANNER)
    projects = invented_projects(trial, trial.size(150, limit=MAX_PROJECTS))
    first = _measure_import(trial, planner, projects, "a new project list")
    corrected = _measure_import(trial, planner, projects, "a project list with new amounts")
    _measure_withdrawal(trial, planner, corrected, "a project list with new amounts")
    _measure_withdrawal(trial, planner, first, "a new project list")


def grow_long_history(trial):
    """The list keeps its size, and only the plan and its log grow."""
    planner = trial.visitor(PLANNER)
    projects = invented_projects(trial, trial.size(150))
    for _version in range(5):
        import_projects(trial, planner, projects)
    _measure_import(trial, planner, projects[:100], "100 corrected rows into a plan with a long history")


def grow_second_list(trial):
    planner = trial.visitor(PLANNER)
    count = trial.size(150, limit=4_900)  # A plan holds 20,000 objects, and each row adds two.
    projects = invented_projects(trial, 2 * count)
    import_projects(trial, planner, projects[:count])
    _measure_import(trial, planner, projects[count:], "a second list into a full plan")


def grow_renamed_list(trial):
    planner = trial.visitor(PLANNER)
    projects = invented_projects(trial, trial.size(150, limit=MAX_PROJECTS))
    first, with_new_amounts = project_list(trial, projects), project_list(trial, projects)
    assert planner.send(planner.upload(f"{PLAN}/import", first).form("seen"), {"act": "all"}).links("/undo")
    for action, (name, content) in (("names and amounts", with_new_amounts), ("names", first)):
        file = name, content.decode().replace("บ้าน", "หมู่บ้าน").encode()
        with trial.measure(f"Preview a list whose {action} all changed"):
            preview = planner.upload(f"{PLAN}/import", file)
        assert preview.forms("pair-new")
    form = preview.form("same-")
    answers = {radio.name: radio.get("value") for radio in preview.root.xpath("//*[starts-with(@name, 'same-')]")[::2]}
    with trial.measure("Answer one page of its pair questions"):
        preview = planner.send(form, answers | {"act": "answer"})
    assert preview.root.xpath("//*[starts-with(@name, 'same-')]")[0].name not in answers


def grow_list_command(trial):
    projects = invented_projects(trial, trial.size(150, limit=MAX_PROJECTS))
    path = trial.folder / "projects.csv"
    for name, state in (("a new project list", "new"), ("a project list with new amounts", "changed")):
        path.write_bytes(project_list(trial, projects)[1])
        with trial.measure(f"Import {name}", through="command"):
            output = trial.command("content", "import", path, "--plan", PLAN_KEY, "--same", "all=new", "--json")
        assert [line["state"] for line in json.loads(output)["lines"]] == [state] * len(projects)


def grow_word_document(trial):
    planner = trial.visitor(PLANNER)
    places = trial.places(trial.size(1_000, limit=19_000))
    for name, word in (("a Word document", "ต้องการ"), ("a corrected Word document", "ยังต้องการ")):
        paragraphs = []
        for number, place in enumerate(places):
            if number % 50 == 0:
                paragraphs.append(p(f"สภาพทั่วไปของบ้าน{place}", style="Heading1"))
            paragraphs.append(p(f"ประชาชนในบ้าน{place} {'ต้องการ' if number % 5 else word}แหล่งน้ำสำหรับการเกษตร " * 3))
        file = ("plan.docx", document(*paragraphs))
        with trial.measure(f"Preview {name}"):
            preview = planner.upload(f"{PLAN}/import/text", file)
        form = preview.form("seen_into")
        with trial.measure(f"Import {name}"):
            result = planner.send(form, {"act": "all"})
        assert result.links("/undo"), result.text[:1000]


def grow_goals(trial):
    admin = trial.visitor("demo-th-system-admin")
    places = trial.places(trial.size(500, limit=19_000))
    rows = [
        (f"{index // 20 + 1}.{index % 20}".removesuffix(".0"), f"เป้าหมาย{place}") for index, place in enumerate(places)
    ]
    heading = {"tree": "nesd", "title": "แผนสมมติ", "source": "ตัวอย่าง", "year": "2571"}
    file = csv_file(("รหัส", "ชื่อ"), rows)
    with trial.measure("Preview national goals"):
        preview = admin.upload("/references/import", file, heading)
    form = preview.form("import_id")
    with trial.measure("Import national goals"):
        result = admin.send(form, {"act": "confirm"})
    assert result.links("/undo"), result.text[:1000]
