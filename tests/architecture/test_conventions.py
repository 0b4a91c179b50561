"""The source and the tests follow the conventions that import rules cannot express."""

from __future__ import annotations

import ast
import re
import subprocess
from collections.abc import Iterable
from graphlib import TopologicalSorter
from pathlib import Path

import grimp
import pytest
import waitress

from tests.support.environment.repository import PACKAGES, ROOT, SOURCES
from tests.support.speedups.longest_first import LONGEST_FIRST

TESTS = sorted((ROOT / "tests").rglob("*.py"))


def _calls(tree: ast.AST) -> list[tuple[str, int]]:
    found = []
    for node in ast.walk(tree):
        if isinstance(node, ast.Call):
            target = node.func
            name = target.attr if isinstance(target, ast.Attribute) else getattr(target, "id", "")
            found.append((name, node.lineno))
    return found


@pytest.fixture(scope="module")
def sources() -> dict[str, str]:
    return {str(path.relative_to(ROOT)): path.read_text("utf-8") for path in SOURCES}


def test_only_the_unit_of_work_commits(sources: dict[str, str]) -> None:
    suspects = {path: ast.parse(text) for path, text in sources.items() if "commit" in text}

    committing = [path for path, tree in suspects.items() if any(name == "commit" for name, _ in _calls(tree))]

    assert committing == ["engine/unit_of_work.py"]


def test_every_module_has_a_docstring_and_no_todo_marker(sources: dict[str, str]) -> None:
    assert [path for path, text in sources.items() if not ast.get_docstring(ast.parse(text))] == [], "what is it for?"
    assert [path for path, text in sources.items() if re.search(r"\b(TODO|FIXME|XXX)\b", text)] == []


def test_every_test_function_is_collected() -> None:
    lost = [
        str(path.relative_to(ROOT))
        for path in TESTS
        if not (path.name.startswith("test_") or path.name == "conftest.py")
        for node in ast.walk(ast.parse(path.read_text("utf-8")))
        if isinstance(node, ast.FunctionDef) and node.name.startswith("test_")
    ]

    assert not lost, "a file with tests is named test_*.py"


def test_no_test_listens_to_all_databases_of_its_process() -> None:
    """SQLAlchemy never forgets it: every later test of the process would take another way than the product does."""
    mutants = ROOT / "tests" / "soak" / "harness" / "mutants.py"  # in processes of their own
    listens = re.compile(r'\b(listen|listens_for)\(Engine\b|\bEngine,\s*"(before|after)_')
    listening = [path for path in TESTS if listens.search(path.read_text("utf-8"))]

    assert listening == [mutants]


def test_no_browser_test_waits_for_text_that_the_content_policy_refuses() -> None:
    """Playwright's `wait_for_function` evaluates its text at each look; only the first look may do so on our pages."""
    waiting = [
        f"{path.relative_to(ROOT)}:{line}"
        for path in TESTS
        if "wait_for_function" in (text := path.read_text("utf-8"))
        for name, line in _calls(ast.parse(text))
        if name == "wait_for_function"
    ]

    assert not waiting, "tests.support.pages.browser.wait_until waits within the page"


def test_test_names_are_unique_in_their_module() -> None:
    doubled = []
    for path in TESTS:
        names = [n.name for n in ast.parse(path.read_text("utf-8")).body if isinstance(n, ast.FunctionDef)]
        doubled += [f"{path.name}:{name}" for name in set(names) if names.count(name) > 1]

    assert not doubled, "the later one hides the earlier"


def test_nothing_of_a_workshop_is_named() -> None:
    """Locks carry no registry address, files no path of a machine."""
    listed = (
        subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, check=True).stdout.decode().split("\0")
    )
    pattern = re.compile(r"/(?:work|root|farm)/|\"resolved\": *\"http|--index-url|--find-links", re.IGNORECASE)
    allowed = {"tests/architecture/test_conventions.py", "Makefile"}
    bad = []
    for name in listed:
        path = ROOT / name
        if not name or name in allowed or not path.is_file() or path.suffix in {".woff2", ".png", ".docx", ".pdf"}:
            continue
        if pattern.search(path.read_text("utf-8", errors="ignore")):
            bad.append(name)

    assert not bad


def test_what_runs_first_is_there() -> None:
    assert [path for path in LONGEST_FIRST if not (ROOT / path).exists()] == []


def test_no_files_import_each_other_in_a_circle() -> None:
    """The contract `no cycles` compares siblings: it does not see a circle through the `__init__.py` above them."""
    graph = grimp.build_graph(*PACKAGES, cache_dir=None)

    TopologicalSorter({name: graph.find_modules_directly_imported_by(name) for name in graph.modules}).prepare()


def test_serving_uses_no_private_member_of_waitress(sources: dict[str, str]) -> None:
    def private(texts: Iterable[str]) -> set[str]:
        return {name for text in texts for name in re.findall(r"(?:\.|def |import )(_[a-z]\w*)", text)}

    theirs = private(path.read_text("utf-8") for path in Path(waitress.__file__).parent.glob("*.py"))
    ours = private(text for path, text in sources.items() if path.startswith("web/cli/serve/"))

    assert ("_flush_some" in theirs, "_accept_balanced" in ours) == (True, True)
    assert ours & theirs == set()


def product_lines(pattern):
    """Return the places outside the engine, the migrations and the tests that match a pattern."""
    paths = (path for package in ("workflows", "web") for path in (ROOT / package).rglob("*.py"))
    return [
        f"{path.relative_to(ROOT)}: {found}" for path in paths for found in re.findall(pattern, path.read_text("utf-8"))
    ]


def test_no_file_outside_the_engine_fetches_an_engine_table_by_its_name():
    assert product_lines(r"""tables\[["']bpm_\w+""") == [], "Use `engine.EngineTables`."


def test_every_reason_has_the_same_maximum_length():
    assert product_lines(r"reason = (?:Long)?Text\([^=]*limit=(?!MAX_REASON_LENGTH)\w+") == []
    assert product_lines(r"MAX_REASON\w*: Final") == ["workflows/core/form_values.py: MAX_REASON_LENGTH: Final"]


def test_every_why_not_function_says_whether_it_checks_permission(sources: dict[str, str]) -> None:
    silent = [
        f"{path}: {node.name}"
        for path, text in sources.items()
        if "def why_not" in text
        for node in ast.walk(ast.parse(text))
        if isinstance(node, ast.FunctionDef)
        and node.name.startswith("why_not")
        and not re.search(r"(checks|does\snot\scheck)\spermission", ast.get_docstring(node) or "")
    ]

    assert silent == []
