"""Records the JSON that a release's commands print, and runs the same command lines with later code.

The recording has each command line and its input files, so a change to this module affects only the next one.
"""

import gzip
import json
import socket
from contextlib import chdir
from shutil import copytree

from tests.support.budget import budget_files, progress_files, spending
from tests.support.command import Command
from tests.support.files import word_files
from tests.support.imports import list_files
from tests.support.organization import staff_list_pages
from tests.support.plans import registration
from tests.upgrades.http_apis import value_fields
from tests.upgrades.office import PLAN
from tests.upgrades.schema import upgrade_database

RECORDED = "json_output.json"
NOT_RECORDED = {
    "replay": "It needs an empty database, and simulates years of work, which takes too long for these tests.",
}
"""The commands with `--json` that cannot run on a release's data, with the reasons."""
_DATABASE_CHECKS = ("database", "migrations", "oldest_job", "stuck", "messages", "second_person", "office_key")
"""The checks of `doctor` whose facts are recorded. The facts of the others depend on the machine or the date."""
_ENVELOPE = "files/action-plan-1/saanphaen-envelope.dmn"
_COMMAND_LINES = {
    "province": (
        "analytics steps provincial-plan",
        "audit verify",
        "calendar list --year 2570",
        "clocks explain --start 2026-12-01 --days 15 --unit working",
        f"content show {PLAN}",
        "documents key list",
        "documents verify sealed/sqlite/submission.pdf",
        "feel 1+1",
        "opinions rounds",
        "scope",
        f"decide {_ENVELOPE} saanphaen-envelope --input inputs/decision.json",
        "validate inputs/unfinished.bpmn files/action-plan-1/action-plan.bpmn",
        "read budget inputs/budget.csv --province TH-52",
        "read documents inputs/chapter.docx",
        "read holidays inputs/holidays.csv --period 2570",
        "read indicators inputs/indicators.csv --province TH-52",
        "read opinions inputs/opinions.csv --province TH-55",
        "read progress inputs/progress.csv --province TH-55",
        "read projects inputs/projects.csv --province TH-52",
        "read spending inputs/spending.xlsx",
        "read staff inputs/staff.xlsx --province TH-55",
        "read staff inputs/unsupported.xls --province TH-55",
        f"content import inputs/projects.csv --plan {PLAN}",
        f"content import inputs/chapter.docx --plan {PLAN}",
        f"content diff {PLAN}@1 {PLAN}",
        f"opinions import inputs/opinions.csv --round {PLAN}",
        f"opinions export --round {PLAN}",
        "people import inputs/staff.xlsx",
        "data import inputs/statistics.csv --province TH-55",
        "data export",
        "imports list",
        "imports undo 5",
        (
            "plans register --unit TH-55 --period 2566-2570 --approved-on 2022-04-05 --letter 1112/2244"
            " --projects inputs/approved-projects.csv --indicators inputs/approved-indicators.csv"
        ),
        (
            "service-accounts add records --unit TH-55 --scopes read,start,jobs,messages --responsible admin"
            " --processes consultation --job-types archive --messages received"
        ),
        "service-accounts revoke records",
        "service-accounts list",
        "backup backup.zip",
        "doctor",
    ),
    "edited": ("migration preview committee-meeting 1 3",),
}
"""The command lines for each database. They run in this order, so an export shows what an import has added."""
_UPGRADE_STEPS = {
    f"content import inputs/projects.csv --plan {PLAN}": (
        "--choose doubt:sum_mismatch/1fe5e6c6=accept --choose doubt:other_province/ae8e2e78=accept"
    ),
}
"""The options that the changelog tells a script to add to these command lines."""


def record(release, interface, work_dir):
    """Write the input files into the folder `interface`, and record there the fields that the commands print."""
    _write_inputs(interface / "inputs")
    outputs = run_commands(release, interface, _COMMAND_LINES, work_dir)
    recorded = {"release": release.name, "outputs": outputs, "not_recorded": NOT_RECORDED}
    (interface / RECORDED).write_text(json.dumps(recorded, ensure_ascii=False, indent=1) + "\n", "utf-8")


def run_commands(release, interface, command_lines, work_dir):
    """Run command lines with `--json` on upgraded copies of a release's databases, and return their fields."""
    for folder in (interface / "inputs", release / "files", release / "sealed"):
        copytree(folder, work_dir / folder.name)
    outputs = {}
    with chdir(work_dir), socket.socket() as closed_port:
        closed_port.bind(("127.0.0.1", 0))  # `doctor` must not reach a web server that runs on this machine.
        for database, lines in command_lines.items():
            run = Command(_upgraded_copy(release, database, work_dir), work_dir / database)
            run.environment["SAANPHAEN_PORT"] = str(closed_port.getsockname()[1])
            run.environment["SAANPHAEN_SETTINGS"] = ""
            outputs[database] = {line: _fields(run, line) for line in lines}
    return outputs


def _upgraded_copy(release, database, work_dir):
    path = work_dir / f"{database}.db"
    path.write_bytes(gzip.decompress((release / f"{database}.db.gz").read_bytes()))
    url = f"sqlite:///{path}"
    upgrade_database(url)
    return url


def _fields(run, line):
    result = run(*line.split(), *_UPGRADE_STEPS.get(line, "").split(), "--json")
    assert result.stdout, f"{line}: {result.output}"
    output = json.loads(result.stdout)
    if line.startswith("backup "):
        output["counts"].clear()  # The keys are the names of tables, which a migration may change.
    if line == "doctor":
        for check in output["checks"]:
            if check["check"] not in _DATABASE_CHECKS:
                check["facts"].clear()
    return sorted(set(value_fields(output, "$")))


def _write_inputs(folder):
    csv_text = list_files.csv_text
    texts = {
        "approved-indicators.csv": csv_text(*registration.INDICATORS),
        "approved-projects.csv": registration.PROJECTS,
        "budget.csv": csv_text(*budget_files.PRINTED),
        "decision.json": '{"level": "province"}\n',
        "holidays.csv": "วันที่,ชื่อ\n13 เม.ย.,วันสงกรานต์\n",
        "indicators.csv": csv_text(*list_files.INDICATORS),
        "opinions.csv": csv_text(
            ("ชื่อ - สกุล", "โทรศัพท์", "วันที่", "ภาคส่วน", "เรื่อง", "ความคิดเห็น"),
            ("นายมานะ สมมติ", "0800000001", "24/11/2569", "ประชาชน", "สภาพทั่วไป", "ขอฝายเพิ่มอีกหนึ่งแห่ง"),
        ),
        "progress.csv": csv_text(*progress_files.FIRST),
        "projects.csv": csv_text(list_files.PROJECT_HEADS, (*list_files.PROJECTS[0][:7], "2,499,999.50")),
        "statistics.csv": "รายการ,หน่วย,2565,2566\nโรงแรม,แห่ง,120,130\n",
        "unfinished.bpmn": (
            '<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="urn:example">'
            '<process id="unfinished" isExecutable="true"><userTask id="check"/></process></definitions>\n'
        ),
        "unsupported.xls": '<Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet">\n',
    }
    files = {name: text.encode() for name, text in texts.items()}
    files["chapter.docx"] = word_files.document(
        word_files.p("สภาพทั่วไป", style=1),
        word_files.p("จังหวัดมีฝาย 14 แห่ง"),
        word_files.table(("อำเภอ", "ฝาย"), ("ปัว", "3")),
    )
    files["spending.xlsx"] = spending.report_file()
    files["staff.xlsx"] = staff_list_pages.workbook(*staff_list_pages.GOOD)
    folder.mkdir(parents=True)
    for name, content in files.items():
        (folder / name).write_bytes(content)
