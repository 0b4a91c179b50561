"""The server and the quick commands do not load the parts of the program that they do not use."""

import os
import subprocess
import sys
from pathlib import Path

from saanphaen.web.core.config.settings_file import without_installation

RELEASE = Path(__file__).parents[2] / "fixtures" / "releases" / "c1dc1fab1"
RUN_COMMAND = "from saanphaen.web.cli import cli; cli.main(standalone_mode=False)"
RARE_MODULES = {
    "saanphaen.engine.bpmn.merging",
    "saanphaen.web.administration.privacy.inventory",
    "saanphaen.web.processes.editor.forms.page",
    "saanphaen.workflows.imports.readers.formats.xlsx",
    "saanphaen.workflows.plans.documents.rendering.word",
    "saanphaen.workflows.processes.step_edits",
}


def output_and_modules(script, *arguments, **settings):
    result = subprocess.run(
        [sys.executable, "-c", f"{script}; import sys; print(*sys.modules)", *map(str, arguments)],
        env=without_installation(os.environ) | settings,
        capture_output=True,
        encoding="utf-8",
        check=True,
    )
    return result.stdout, set(result.stdout.splitlines()[-1].split())


def test_the_areas_load_their_rare_parts_on_first_use():
    _, modules = output_and_modules(
        "import saanphaen.web, saanphaen.workflows.install; saanphaen.web.installed_areas()"
    )

    assert modules & RARE_MODULES == set()


def test_reading_a_list_loads_neither_the_interpreter_nor_the_plans():
    file = RELEASE.parents[1] / "interface" / "inputs" / "staff.xlsx"

    output, modules = output_and_modules(RUN_COMMAND, "read", "staff", file, "--province", "TH-52", "--json")

    assert '"outcome": "read"' in output
    assert modules & {"saanphaen.engine.interpreter", "saanphaen.workflows.plans.models"} == set()


def test_two_threads_can_be_the_first_to_use_the_statistics_reader():
    script = """
import sys, threading, time
from concurrent.futures import ThreadPoolExecutor
package = "saanphaen.workflows.imports.readers.kinds.statistics"
is_loading = threading.Event()
class SlowFinder:
    def find_spec(self, name, *_):
        if name == package:
            is_loading.set()
            time.sleep(0.1)
sys.meta_path.insert(0, SlowFinder())
loading = ThreadPoolExecutor().submit(exec, f"from {package} import read_indicators", {})
is_loading.wait()
from saanphaen.workflows.imports.readers.kinds.statistics.periods import split_period
loading.result()"""

    _, modules = output_and_modules(script)

    assert "saanphaen.workflows.imports.readers.kinds.statistics.reader" in modules


def test_a_seal_is_checked_without_the_areas(sqlite_url):
    file = RELEASE / "sealed" / "sqlite" / "edition.pdf"

    output, modules = output_and_modules(RUN_COMMAND, "documents", "verify", file, SAANPHAEN_DATABASE_URL=sqlite_url)

    assert output.startswith("Not valid (")
    assert "saanphaen.workflows.install" not in modules
