"""Finds the inputs of POST requests that a view declares but no page sends, such as a name that lacks its prefix.

The check goes by names. An input counts as sent if any template or script has its name, if a form of the same area has
a field of that name, or if Python code takes the name from the declaration, as in `SomeForm.key.name`.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Final, NamedTuple

_INPUT_CLASSES: Final = frozenset({"Button", "Code", "Flag", "Many", "OneOf", "Parameter", "RecordId", "SearchText"})
_QUERY_CLASS: Final = re.compile(r"Query|Filter")  # such as FilterForm; users can type the arguments of a URL
_QUOTED_NAME: Final = re.compile(r"""["']([\w:-]+)(?=["'])""")  # such as name="v:note"
_HIDDEN_INPUTS: Final = re.compile(r"\bhidden\((.*?)\}\}", re.DOTALL)  # such as {{ hidden(ticket=ticket, at=2) }}
_KEYWORD: Final = re.compile(r"(\w+)=")
_OBJECT_KEY: Final = re.compile(r"[{,]\s*(\w+)\s*(?=[:,}])")  # such as { uid, spot } or { winner: "own" }
_DECLARED_NAME: Final = re.compile(r"\b([A-Z]\w*\.\w+)\.name\b")  # such as SomeForm.key.name


class Declaration(NamedTuple):
    """An input or a form field, which is a class attribute that is assigned the result of a call."""

    path: Path
    line: int
    attribute: str  # such as SomeForm.key
    name: str  # the name in the request
    is_input: bool


def check_inputs(web: Path) -> Iterator[str]:
    """Yield a problem for each input in the folder `web` that nothing sends."""
    sources = {path: path.read_text("utf-8") for path in sorted(web.rglob("*.py")) if _area(path, web) != "frontend"}
    declarations = list(_declarations(sources))
    in_pages = _names_in_pages(web)
    in_python = {attribute for source in sources.values() for attribute in _DECLARED_NAME.findall(source)}
    fields = {(_area(field.path, web), field.name) for field in declarations if not field.is_input}
    for declared in declarations:
        is_field = (_area(declared.path, web), declared.name) in fields
        if not (is_field or declared.name in in_pages or declared.attribute in in_python):
            yield (
                f"{declared.path.relative_to(web.parent).as_posix()}:{declared.line}: no page sends `{declared.name}`. "
                "Correct the name, or remove the input."
            )


def _area(path: Path, web: Path) -> str:
    return path.relative_to(web).parts[0]


def _names_in_pages(web: Path) -> set[str]:
    templates = "\n".join(path.read_text("utf-8") for path in (web / "templates").rglob("*.html"))
    scripts = "\n".join(path.read_text("utf-8") for path in (web / "frontend" / "src").rglob("*.js"))
    hidden_inputs = _KEYWORD.findall(" ".join(_HIDDEN_INPUTS.findall(templates)))
    return {*_QUOTED_NAME.findall(templates + scripts), *hidden_inputs, *_OBJECT_KEY.findall(scripts)}


def _declarations(sources: Mapping[Path, str]) -> Iterator[Declaration]:
    classes = [
        (path, node)
        for path, source in sources.items()
        for node in ast.parse(source).body
        if isinstance(node, ast.ClassDef) and not any(_QUERY_CLASS.search(ast.unparse(base)) for base in node.bases)
    ]
    classes_by_name = {owner.name: owner for _path, owner in classes}
    for path, owner in classes:
        for statement in owner.body:
            match statement:
                case ast.Assign(targets=[ast.Name(id=key)], value=ast.Call() as call):
                    is_input = ast.unparse(call.func).partition("[")[0] in _INPUT_CLASSES
                    name = _input_name(call, key) if is_input else _name_prefix(owner, classes_by_name) + key
                    if name:
                        yield Declaration(path, statement.lineno, f"{owner.name}.{key}", name, is_input)


def _input_name(call: ast.Call, key: str) -> str:
    """Return the input's name, or an empty string if it is computed, because a page can then use the same value."""
    name = next((keyword.value for keyword in call.keywords if keyword.arg == "name"), ast.Constant(key))
    return str(name.value) if isinstance(name, ast.Constant) else ""


def _name_prefix(form: ast.ClassDef, classes_by_name: Mapping[str, ast.ClassDef]) -> str:
    """Return the prefix that a form declares or inherits for the names of its fields."""
    for statement in form.body:
        match statement:
            case ast.Assign(targets=[ast.Name(id="name_prefix")], value=ast.Constant(value=str(prefix))):
                return prefix
    bases = [
        classes_by_name[name] for name in map(ast.unparse, form.bases) if name in classes_by_name and name != form.name
    ]
    return next(filter(None, (_name_prefix(base, classes_by_name) for base in bases)), "")
