"""Background threads, spreadsheets and downloads each have one implementation."""

import re

from tests.support.environment.repository import ROOT, SOURCES


def modules_with(pattern, *, outside=()):
    found = {path.relative_to(ROOT).as_posix() for path in SOURCES if re.search(pattern, path.read_text("utf-8"))}
    return {name for name in found if not name.startswith(outside)}


def test_features_start_no_threads_of_their_own():
    exempt = ("engine/", "web/cli/", "workflows/core/jobs/")
    found = modules_with(r"\b(Thread|ThreadPoolExecutor)\(", outside=exempt)

    watcher = "web/api/v2/waiting.py"  # it wakes its own process's long polls, which the worker cannot do
    in_memory = {"web/participation/opinions/report_files.py"}
    assert found == {*in_memory, watcher}, "See docs/development/conventions.md."


def test_the_worker_runs_every_kind_of_queued_job():
    source = "\n".join(path.read_text("utf-8") for path in SOURCES)
    kinds = re.findall(r"class (\w+)\(QueueRunner\[", source)
    runners = [name for kind in kinds for name in re.findall(rf"class (\w+)\({kind}\)", source) or [kind]]
    worker = (ROOT / "web/cli/worker.py").read_text("utf-8")

    assert runners
    assert [name for name in runners if not re.search(rf"{name}\(\s*engine", worker)] == []


def test_one_module_writes_spreadsheets():
    assert modules_with(r"csv\.(writer|DictWriter)|openpyxl import .*Workbook|xlsxwriter") == {
        "workflows/core/spreadsheets.py",
        "workflows/plans/documents/rendering/excel.py",  # lays out the official forms, and fills cells with write_cell
        "workflows/imports/readers/kinds/holidays/reader.py",  # converts an upload to text for the importer
        "workflows/data/subscriptions/ckan.py",  # converts DataStore records to text for the importer
    }


def test_one_module_builds_downloads():
    assert modules_with(r'"Content-Disposition"|as_attachment') == {"web/core/http/downloads.py"}
