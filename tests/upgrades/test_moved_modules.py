"""Module paths of earlier releases keep importing, and give the same module as today's path."""

import importlib
import importlib.util
import subprocess
import sys
from pathlib import Path

import pytest

import workflows

ROOT = Path(workflows.__file__).parents[1]
LINES = (ROOT / "workflows" / "moved_modules.txt").read_text("utf-8").splitlines()
MOVED = dict(line.split() for line in LINES if not line.startswith("#"))


def has_source(name):
    path = ROOT.joinpath(*name.split("."))
    return path.with_suffix(".py").is_file() or (path / "__init__.py").is_file()


def test_every_old_path_gives_the_present_module():
    moved = {old: new for old, new in MOVED.items() if new != "-"}

    wrong = [old for old, new in moved.items() if importlib.import_module(old) is not importlib.import_module(new)]

    assert len(moved) > 1000
    assert wrong == []


def test_no_line_hides_a_module_that_exists():
    """A new module must not take an old path, nor the old name of a module within its moved package."""
    hidden = []
    for old, new in MOVED.items():
        package, _, module = old.rpartition(".")
        present = f"{importlib.import_module(package).__name__}.{module}"
        if present != new and has_source(present):
            hidden.append(present)

    assert hidden == []


def test_each_form_of_import_works_in_a_new_process_and_loads_a_module_once():
    program = """
import sys
import web.text.areas
from workflows.content import log
from workflows.budget.models import YearProject
from workflows.undo import holidays
import workflows.budget.ledger.models
assert YearProject is workflows.budget.ledger.models.YearProject
assert web.text.areas.__name__.startswith("web.core.")
assert log.__name__.startswith("workflows.plans.content.")
modules = {id(module): module for name, module in sys.modules.items() if name.startswith(("web.", "workflows."))}
files = [module.__file__ for module in modules.values() if getattr(module, "__file__", None)]
assert len(files) == len(set(files))
"""

    subprocess.run([sys.executable, "-W", "error", "-c", program], cwd=ROOT, check=True)


def test_importing_old_paths_replaces_no_name_of_a_package():
    program = f"""
import importlib, sys
moved = {{old: new for old, new in {MOVED!r}.items() if new != "-"}}
for new in moved.values():
    importlib.import_module(new)
packages = [module for name, module in sys.modules.items() if name.startswith(("web", "workflows")) and hasattr(module, "__path__")]
before = [(package, name, value) for package in packages for name, value in vars(package).items()]
for old, new in moved.items():
    importlib.import_module(old)
    for name in [name for name in sys.modules if name.rpartition(".")[0] == new]:
        if (child := old + name.removeprefix(new)) not in moved:
            importlib.import_module(child)
replaced = [(package.__name__, name) for package, name, value in before if getattr(package, name) is not value]
assert replaced == [], replaced
"""

    subprocess.run([sys.executable, "-"], input=program, text=True, cwd=ROOT, check=True)


def test_threads_that_import_an_old_path_together_get_the_whole_module():
    program = """
import importlib, time
from concurrent.futures import ThreadPoolExecutor
def late_import(delay):
    time.sleep(delay)
    return importlib.__import__("workflows.budget.statements", fromlist=["NewLine"]).NewLine
with ThreadPoolExecutor(3) as pool:
    assert len(set(pool.map(late_import, [0, 0.02, 0.05]))) == 1
"""

    subprocess.run([sys.executable, "-c", program], cwd=ROOT, check=True)


def test_python_runs_a_module_by_its_old_path():
    command = [sys.executable, "-m", "web.cli.serve.floor", "--help"]

    assert "--workers" in subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout


@pytest.mark.parametrize("name", ["workflows.nothing", "workflows.content.nothing", "workflows.undo.nothing"])
def test_a_path_that_never_existed_is_not_found(name):
    assert importlib.util.find_spec(name) is None
    with pytest.raises(ModuleNotFoundError, match=name):
        importlib.import_module(name)


def test_our_own_code_uses_only_present_paths():
    files = subprocess.run(["git", "ls-files", "*.py"], cwd=ROOT, capture_output=True, text=True, check=True).stdout
    outdated = [
        f"{name}: {line.strip()}"
        for name in files.split()
        if name != "tests/upgrades/test_moved_modules.py" and (ROOT / name).exists()
        for line in (ROOT / name).read_text("utf-8").splitlines()
        if line.lstrip().startswith(("from web.", "from workflows.")) and not has_source(line.split()[1])
    ]

    assert outdated == []
