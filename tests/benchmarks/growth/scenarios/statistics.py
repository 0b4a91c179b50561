"""Tables of statistics with 3,900 values, and their release as open data."""

from saanphaen.workflows.core.places.districts import districts_of
from saanphaen.workflows.data.imports.jobs import ImportRunner
from tests.benchmarks.growth.visitor import csv_file

PROVINCE = "TH-52"
YEARS = range(2559, 2569)
HEADINGS = ("ปี", "อำเภอ", "ตัวชี้วัด", "ชนิดพืช", "หน่วย", "ค่าข้อมูล")


def grow_statistics(trial):
    planner = trial.visitor("demo-th52-planner")
    rows = _values(trial)
    revised = [[*row[:-1], row[-1] + 1] for row in rows]
    for what, listed in (("statistics", rows), ("revised statistics", revised)):
        with trial.measure(f"Preview {what}"):
            preview = planner.upload(f"/data/import?unit={PROVINCE}", csv_file(HEADINGS, listed))
        form = preview.form("seen")
        with trial.measure(f"Store {what}"):
            planner.send(form)
            ImportRunner(trial.engine).run_due()
            result = planner.get(preview.url)
        assert result.links("/undo"), result.text[:1500]
    (measure,) = result.links(r"/data/measures/\d+$")[:1]
    for action, url in (("Open the catalogue", f"/data?unit={PROVINCE}"), ("Open a large measure", measure)):
        with trial.measure(action):
            page = planner.get(url)
        assert page.status == 200
    form = planner.get(f"{measure}/release").form("v:")
    with trial.measure("Preview an open-data release"):
        preview = planner.send(form, {"v:contact_email": "data@example.go.th", "v:default_source": "สำนักงานเกษตร"})
    form, seen = preview.form("seen"), preview.root.xpath("//button[@name='seen']/@value")
    with trial.measure("Release open data"):
        result = planner.send(form, {"seen": seen})
    assert "The data is released" in result.text


def grow_statistics_command(trial):
    rows = _values(trial)
    file = trial.folder / "statistics.csv"
    file.write_bytes(csv_file(HEADINGS, rows)[1])
    with trial.measure("Store statistics", through="command"):
        output = trial.command("data", "import", file, "--province", PROVINCE, "--json")
    assert f'"new": {len(rows)}' in output, output[:1500]


def _values(trial):
    """Return ten years of two measures, for some kinds of crop in each district."""
    districts = [district.name_th for district in districts_of(PROVINCE)]
    crops = trial.places(trial.size(3_900, limit=49_000) // (2 * len(districts) * len(YEARS)))
    return [
        [year, district, name, f"พันธุ์{crop}", unit, trial.random.randint(1_000, 2_000)]
        for name, unit in (("เนื้อที่เพาะปลูกสมมติ", "ไร่"), ("ผลผลิตสมมติ", "ตัน"))
        for district in districts
        for crop in crops
        for year in YEARS
    ]
