"""Run every Python example of the manual exactly as it is printed."""

import re
import subprocess
import sys
from code import InteractiveConsole
from importlib import metadata
from itertools import pairwise
from pathlib import Path

import pytest

from saanphaen.engine import InvalidArgument, ProcessEngine
from tests.support.environment.manual import PAGES, ROOT, blocks, example_files, is_python, python_examples

TESTED_SEPARATELY = {
    "docs/api/v2.md": (1, "tests/web/api/test_v2_sdk.py"),
    "docs/engine/asyncio.md": (4, "tests/integration/engine/embedding/test_asyncio_example.py"),
    "docs/recipes/add-a-form.md": (1, "tests/web/core/test_documented_form.py"),
}
"""Pages whose examples need special set-up: the number of examples and the test module that runs them."""
DIAGRAMS = {"approval.bpmn": "docs/engine/tutorial.md", "order.bpmn": "docs/engine/embedding.md"}
SHOP_FILES = example_files("docs/engine/embedding.md")
"""The files of the complete example, which run as a program of their own."""


@pytest.mark.parametrize("page", [page for page in PAGES if python_examples(page) and page not in TESTED_SEPARATELY])
def test_the_examples_of_a_page_print_what_it_shows(page, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    for name, source in DIAGRAMS.items():
        (xml,) = (block.content for block in blocks(source) if block.info == "xml")
        Path(name).write_text(xml, "utf-8")
    names = {"__name__": __name__}

    try:
        for block, following in pairwise([*blocks(page), None]):
            if is_python(block) and block.content not in SHOP_FILES.values():
                exec(compile("\n" * (block.map[0] + 1) + block.content, ROOT / page, "exec"), names)
                expected = following.content if following and following.info == "text" else ""
                assert capsys.readouterr().out == expected
    finally:
        if "engine" in names:
            names["engine"].close()


def test_the_tutorial_works_when_typed_at_the_prompt(tmp_path, monkeypatch, capsys):
    """Unlike a script, the prompt echoes results and needs an empty line after a loop."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "displayhook", lambda value: value is None or print(repr(value)))
    console = InteractiveConsole()

    for block, following in pairwise(blocks("docs/engine/tutorial.md")):
        if block.info == "xml":
            Path("approval.bpmn").write_text(block.content, "utf-8")
        elif is_python(block):
            for line in block.content.splitlines():
                console.push(line)
            assert capsys.readouterr() == (following.content if following.info == "text" else "", "")


def test_the_package_reports_its_version():
    import saanphaen

    assert saanphaen.__version__ == metadata.version("saanphaen")


@pytest.mark.parametrize("url", ["approvals.db", "", "postgresql://user:secret/name"])
def test_a_malformed_url_is_refused_with_an_example(url):
    with pytest.raises(InvalidArgument, match="sqlite:///file") as refusal:
        ProcessEngine.open(url)

    assert "secret" not in str(refusal.value)


@pytest.mark.parametrize("page", TESTED_SEPARATELY)
def test_a_separately_tested_page_has_no_new_examples(page):
    count, module = TESTED_SEPARATELY[page]

    assert len(python_examples(page)) == count, f"Run the new example in {module}, then update the count."
    assert Path(page).name in (ROOT / module).read_text("utf-8")


def test_every_code_block_names_its_language():
    """A Python example without a language would not be run."""
    code = [(page, block) for page in PAGES for block in blocks(page) if block.type in {"fence", "code_block"}]

    assert sum(is_python(block) for _, block in code) > 10
    assert [f"{page}:{block.map[0] + 1}" for page, block in code if not block.info] == []


def test_the_whole_program_passes_its_own_tests(tmp_path):
    assert list(SHOP_FILES) == ["order.bpmn", "shop.py", "test_shop.py"]
    for name, content in SHOP_FILES.items():
        (tmp_path / name).write_text(content, "utf-8")
    for name in ("engine", "workflows", "web", "migrations"):
        (tmp_path / f"{name}.py").write_text("raise SystemExit('these are of the host')")
    pytest_ = [sys.executable, "-m", "pytest", "-q", "--disable-plugin-autoload", "-p", "no:cacheprovider"]

    said = subprocess.run(pytest_, cwd=tmp_path, capture_output=True, text=True, check=False).stdout

    assert re.search(r"^5 passed", said, re.MULTILINE), said
    subprocess.run([sys.executable, "shop.py", "release"], cwd=tmp_path, check=True)
    assert "ORDER-1" in subprocess.check_output([sys.executable, "shop.py"], cwd=tmp_path, text=True)
