"""The import name `saanphaen` in an editable installation. tests/web/cli/server/test_demo.py covers the wheel."""

import subprocess
import sys

import pytest

import saanphaen
from saanphaen import engine
from tests.support.engine.host_program import run_host
from tests.support.environment.repository import ROOT


@pytest.mark.parametrize("order", ["before", "after"])
def test_a_host_keeps_its_own_modules(tmp_path, order):
    run_host(sys.executable, tmp_path, order)


def test_an_embedding_program_loads_only_what_it_uses(tmp_path):
    program = """
import sys, saanphaen
assert not {"sqlalchemy", "SpiffWorkflow"} & set(sys.modules)
saanphaen.ProcessEngine.open().tasks()
unwanted = "saanphaen.web saanphaen.workflows flask werkzeug jinja2 typst pyhanko pypdf pypdfium2 PIL openpyxl python_calamine docx"
print([name for name in [*unwanted.split(), "saanphaen.engine.migration.service"] if name in sys.modules])
"""
    printed = subprocess.run([sys.executable, "-c", program], cwd=tmp_path, capture_output=True, text=True, check=True)

    assert printed.stdout == "[]\n"


def test_the_top_level_offers_the_engines_own_objects():
    assert saanphaen.__all__ == engine.__all__
    assert [name for name in engine.__all__ if getattr(saanphaen, name) is not getattr(engine, name)] == []


@pytest.mark.parametrize("name", ["engine", "workflows.install", "web", "migrations"])
def test_the_lint_refuses_a_bare_import(name):
    lint = [sys.executable, "-m", "ruff", "check", "--select=TID251", "--stdin-filename=web/new.py"]

    report = subprocess.run(lint, input=f"import {name}\n", cwd=ROOT, capture_output=True, text=True, check=False)

    assert f"import saanphaen.{name.partition('.')[0]}," in report.stdout
