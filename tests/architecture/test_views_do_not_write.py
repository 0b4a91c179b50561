"""A module with routes changes data through commands, and never through the database session.

The check reads the source, so it cannot see an assignment to a model's attribute. Reviewers look for those.
"""

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
ROUTE = re.compile(r"^@\w+\.(route|get|post|put|patch|delete)\(", re.MULTILINE)
SESSION_WRITE = re.compile(r"(.+\.)?session\.(add|add_all|delete|merge|commit)")
WRITING_STATEMENTS = {"insert", "update", "delete"}


def is_write(node):
    if isinstance(node, ast.ImportFrom) and (node.module or "").startswith("sqlalchemy"):
        return any(alias.name in WRITING_STATEMENTS for alias in node.names)
    return isinstance(node, ast.Call) and SESSION_WRITE.fullmatch(ast.unparse(node.func)) is not None


def writing_lines(source):
    return [node.lineno for node in ast.walk(ast.parse(source)) if is_write(node)]


def test_no_view_module_writes_to_the_session():
    sources = {path.relative_to(ROOT): path.read_text("utf-8") for path in (ROOT / "web").rglob("*.py")}
    views = {path: source for path, source in sources.items() if ROUTE.search(source)}

    assert len(views) > 100
    assert [f"{path}:{line}" for path, source in views.items() for line in writing_lines(source)] == []


@pytest.mark.parametrize("source", ["uow.session.add(row)", "session.delete(row)", "from sqlalchemy import update"])
def test_a_write_is_found(source):
    assert writing_lines(source) == [1]
