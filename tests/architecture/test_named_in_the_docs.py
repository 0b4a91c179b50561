"""The files, folders, modules and link targets that the manual names all exist."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGES = {
    path: path.read_text("utf-8")
    for path in (ROOT / "README.md", ROOT / "CONTRIBUTING.md", *sorted((ROOT / "docs").rglob("*.md")))
}
BUILT = ("web/static/dist", "web/prebuilt")


def _is_module(name: str) -> bool:
    """Tell whether a dotted name is a module, or a name that stands in one."""
    path = ROOT
    for part in name.split("."):
        if (path / part / "__init__.py").exists():
            path /= part
        elif (path / f"{part}.py").exists():
            path /= f"{part}.py"
        else:
            return re.search(rf"\b{part}\b", (path if path.is_file() else path / "__init__.py").read_text()) is not None
    return True


def test_every_path_is_there() -> None:
    named = {
        (page.name, path)
        for page, text in PAGES.items()
        for path in re.findall(r"`((?:engine|workflows|web|tests|migrations)/[\w./-]*)`", text)
    }

    assert len(named) > 50
    assert {(page, path) for page, path in named if not (ROOT / path).exists() and not path.startswith(BUILT)} == set()


def test_every_module_of_the_recipes_is_there() -> None:
    recipes = " ".join(text for page, text in PAGES.items() if page.parent.name == "recipes")
    named = set(re.findall(r"(?:`|-m )saanphaen\.((?:workflows|web)(?:\.\w+)+)", recipes))

    assert named
    assert {name for name in named if not _is_module(name)} == set()


def test_the_architecture_names_every_area_and_entry_point() -> None:
    page = PAGES[ROOT / "docs" / "architecture.md"]
    names = set(re.findall(r"^\| \*\*(\w+)\*\* \|", page, re.MULTILINE))

    assert {path.parent.name for path in (ROOT / "workflows").glob("*/__init__.py")} == names
    assert [
        path.parent.name
        for path in (ROOT / "web").glob("*/__init__.py")
        if path.parent.name not in names and f"`web/{path.parent.name}/" not in page
    ] == []


def test_the_architecture_names_every_package_of_the_engine_and_no_other() -> None:
    page = PAGES[ROOT / "docs" / "architecture.md"]
    (listing,) = re.findall(r"^## `engine/`.*?```text\n(.*?)```", page, re.MULTILINE | re.DOTALL)
    names = {line.split()[0].rstrip("/") for line in listing.splitlines()}
    packages = {path.parent.name for path in (ROOT / "engine").glob("*/__init__.py")}

    assert [name for name in names if not (ROOT / "engine" / name).exists()] == []
    assert packages - names == set()


def test_every_link_leads_to_a_file() -> None:
    links = {(page, to) for page, text in PAGES.items() for to in re.findall(r"\]\((?!\w+:)([^)#\s]+)", text)}

    assert {(page.name, to) for page, to in links if not (page.parent / to).exists()} == set()
