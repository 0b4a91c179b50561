"""The pages of the manual and the code that they show."""

import re
from functools import cache
from pathlib import Path

from markdown_it import MarkdownIt

ROOT = Path(__file__).resolve().parents[3]
PAGES = sorted(
    path.relative_to(ROOT).as_posix()
    for pattern in ("*.md", "docs/**/*.md", "web/core/help/pages/**/*.md")
    for path in ROOT.glob(pattern)
)


@cache
def blocks(page):
    """Return the page's Markdown block tokens, including those inside lists and quotes."""
    return MarkdownIt().enable("table").disable("inline").parse((ROOT / page).read_text("utf-8"))


def is_python(block):
    return block.type == "fence" and block.info.strip().lower().startswith("py")


def python_examples(page):
    if "```" not in (text := (ROOT / page).read_text("utf-8")) and "~~~" not in text:
        return []
    return [block.content for block in blocks(page) if is_python(block)]


def example_files(page):
    """Return the files of an example that runs as a program of its own. Each has its name as a heading."""
    text = (ROOT / page).read_text("utf-8")
    return dict(re.findall(r"^### `(.+?)`\n.*?^```\w+\n(.*?)^```", text, re.MULTILINE | re.DOTALL))
