"""The docstring of each area is its map. A large package may have one too. A map is complete, and its paths exist."""

import ast
import re

import pytest

from tests.support.environment.repository import ROOT, SOURCES

# Matches the names that begin an entry, such as "- `money.py`, `numbers.py`: converting and formatting".
ENTRY = re.compile(r"^- ((?:`\w+(?:/|\.py)`(?:, )?)+):", re.MULTILINE)
# Matches "`files/`" and "`web/core/config/settings.py`", but not "`messages.notify`".
PATH = re.compile(r"`([\w./-]*/[\w./-]*|\w+\.py)`")
IN_EVERY_AREA = {"__init__.py", "area.py"}
AREAS = {path.parent.name for path in ROOT.glob("workflows/*/__init__.py")}
AREA_FOLDERS = {f"{side}/{area}" for side in ("workflows", "web") for area in AREAS}
FOLDERS_WITH_MAPS = AREA_FOLDERS | {
    path.parent.relative_to(ROOT).as_posix()
    for path in SOURCES
    if path.name == "__init__.py" and ENTRY.search(path.read_text("utf-8"))
}


def map_of(folder):
    return ast.get_docstring(ast.parse((ROOT / folder / "__init__.py").read_text("utf-8"))) or ""


@pytest.mark.parametrize("folder", sorted(FOLDERS_WITH_MAPS))
def test_a_map_lists_all_modules_and_names_only_paths_that_exist(folder):
    package, text = ROOT / folder, map_of(folder)
    modules = {path.name for path in package.glob("*.py")} - IN_EVERY_AREA
    subpackages = {f"{path.parent.name}/" for path in package.glob("*/__init__.py")}
    listed = {name for names in ENTRY.findall(text) for name in PATH.findall(names)}

    assert listed == modules | subpackages, f"Update the docstring of {folder}/__init__.py."
    assert [path for path in PATH.findall(text) if not (package / path).exists() and not (ROOT / path).exists()] == []


def test_the_architecture_links_to_the_map_of_every_area():
    page = (ROOT / "docs" / "architecture.md").read_text("utf-8")

    assert {folder for folder in AREA_FOLDERS if f"(../{folder}/__init__.py)" not in page} == set()
