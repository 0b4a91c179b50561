"""The import name `saanphaen` in an editable installation. tests/web/cli/server/test_demo.py covers the wheel."""

import re
import subprocess
import sys

import pytest

from tests.support.engine.host_program import run_host

SAME = """
import engine.store.base
from engine.errors import NotFound
from sqlalchemy import inspect
from workflows.organization import models
own = [name for name in engine.__all__ if getattr(saanphaen, name) is not getattr(engine, name)]
assert own == ["ProcessEngine", "Rehearsal", "upgrade"] and issubclass(saanphaen.ProcessEngine, engine.ProcessEngine)
for package in (saanphaen, engine):
    with package.ProcessEngine.open() as opened, opened.reading() as read:
        assert inspect(read.session.connection()).has_table("org_unit") is (package is engine)
    database = package.open_database("sqlite://")
    package.upgrade(database)
    assert inspect(database).has_table("org_unit") is (package is engine)
    database.dispose()
assert saanphaen.NotFound is NotFound and saanphaen.Base is engine.store.base.Base
assert "org_unit" in saanphaen.Base.metadata.tables
"""
TYPED = """\
from saanphaen import BpmnError, Job, ProcessEngine, Worker, events
from engine import OWN
with ProcessEngine.open() as opened, opened.unit_of_work() as uow:
    reveal_type(opened.start("p").id)
    reveal_type(uow.jobs.get(OWN).retries)
    reveal_type(BpmnError("a").code)
    opened.start(OWN)
@Worker(opened).job("a")
def work(job: Job) -> dict[str, int]:
    return {"id": job.id}
"""


@pytest.mark.parametrize("order", ["before", "after"])
def test_a_host_keeps_its_own_modules(tmp_path, order):
    run_host(sys.executable, tmp_path, order)


@pytest.mark.parametrize("names", ["engine, saanphaen", "saanphaen, engine"])
def test_both_names_differ_only_in_the_tables_they_create(tmp_path, names):
    subprocess.run([sys.executable, "-W", "error", "-c", f"import {names}{SAME}"], cwd=tmp_path, check=True)


def test_a_type_checker_sees_the_engine_and_the_hosts_module(tmp_path):
    (tmp_path / "engine.py").write_text("OWN = 1")
    (tmp_path / "host.py").write_text(TYPED)
    (tmp_path / "mypy.ini").write_text("[mypy]\nstrict = True\n[mypy-sqlalchemy.*,alembic.*]\nfollow_imports = skip")

    output = subprocess.run(
        [sys.executable, "-m", "mypy", "host.py"], cwd=tmp_path, capture_output=True, text=True, check=False
    ).stdout

    assert re.findall(r'Revealed type is "(?:builtins\.)?(.+)"', output) == ["str", "int", "str"], output
    assert re.findall(r"(\d+): error: .*\[(.+)\]", output) == [("7", "arg-type")], output


def test_an_embedding_program_loads_only_what_it_uses(tmp_path):
    program = """
import sys, saanphaen
assert not {"sqlalchemy", "SpiffWorkflow"} & set(sys.modules)
saanphaen.ProcessEngine.open().tasks()
unwanted = "web workflows flask werkzeug jinja2 typst pyhanko pypdf pypdfium2 PIL openpyxl python_calamine docx"
print([name for name in [*unwanted.split(), "saanphaen.engine.migration.service"] if name in sys.modules])
"""
    printed = subprocess.run([sys.executable, "-c", program], cwd=tmp_path, capture_output=True, text=True, check=True)

    assert printed.stdout == "[]\n"
