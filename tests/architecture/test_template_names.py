"""No template macro shadows a variable that a view passes to the template."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

WEB = Path(__file__).parents[2] / "web"
_IMPORTED = re.compile(r'^\{%-? from "[^"]+" import (.+?)(?: with context)? -?%\}', re.MULTILINE)
_DEFINED = re.compile(r'^\{%-? (?:macro|import "[^"]+" as) (\w+)', re.MULTILINE)
_FRAME = re.compile(r'\{% extends "([^"]+)" %\}')


def _macros_of(template: str) -> set[str]:
    text = (WEB / "templates" / template).read_text()
    imported = {name.split()[-1] for names in _IMPORTED.findall(text) for name in names.split(",")}
    return imported.union(_DEFINED.findall(text), *map(_macros_of, _FRAME.findall(text)))


def _handed() -> Iterator[tuple[str, str]]:
    for text in (file.read_text() for file in WEB.rglob("*.py")):
        for call in ast.walk(ast.parse(text)) if "render_template(" in text else ():
            match call:
                case ast.Call(func=ast.Name(id="render_template"), args=[ast.Constant(value=str(template))]):
                    yield from ((template, word.arg) for word in call.keywords if word.arg)


def test_no_macro_hides_a_value_of_a_view() -> None:
    handed = set(_handed())
    macros = {template: _macros_of(template) for template in {template for template, _name in handed}}

    assert ("processes/condition.html", "line") in handed
    assert "hidden" in macros["processes/condition.html"]
    assert sorted((template, name) for template, name in handed if name in macros[template]) == []
