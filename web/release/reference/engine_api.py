"""Describes the engine's names that `engine_names.toml` selects, from their signatures and docstrings."""

from __future__ import annotations

import ast
import inspect
import re
import sys
import tomllib
from collections.abc import Iterator, Mapping
from contextlib import closing
from dataclasses import dataclass
from enum import Enum
from functools import cache
from operator import attrgetter
from pathlib import Path
from typing import Any, Final

from saanphaen import engine
from saanphaen.web.release.reference.docstrings import as_markdown, attribute_docstring, own_docstring
from saanphaen.web.release.reference.members import (
    ENGINE_MODULES,
    Member,
    declared_name,
    function_declaration,
    is_decorated,
    module_statements,
    public_members,
)
from saanphaen.web.release.reference.tables import code, table

_SELECTION: Final = Path(__file__).with_name("engine_names.toml")
_SERVICE: Final = "uow."


@dataclass(frozen=True)
class ShownName:
    """A name of the reference, such as "Task", "events.TaskCreated" or "uow.tasks", with the members that it shows."""

    name: str
    value: Any
    members: Mapping[str, Member]


@cache
def shown_names() -> dict[str, list[ShownName]]:
    """Return the names of each page.

    Raises:
        KeyError: The selection lists a member that its class lacks.
    """
    pages = tomllib.loads(_SELECTION.read_text("utf-8"))
    with closing(engine.ProcessEngine.open()) as opened, opened.reading() as uow:
        return {page: [_shown_name(uow, name, chosen=names[name]) for name in names] for page, names in pages.items()}


def markdown_by_page() -> dict[str, str]:
    """Return the generated part of each page in docs/reference/api."""
    return {page: "\n\n".join(filter(None, _page(names))) for page, names in shown_names().items()}


def _shown_name(uow: engine.UnitOfWork, name: str, *, chosen: bool | list[str]) -> ShownName:
    value = type(getattr(uow, name.removeprefix(_SERVICE))) if name.startswith(_SERVICE) else attrgetter(name)(engine)
    members = public_members(value) if inspect.isclass(value) else {}
    return ShownName(name, value, {key: members[key] for key in chosen} if isinstance(chosen, list) else members)


def _page(names: list[ShownName]) -> Iterator[str]:
    for shown in names:
        yield f"## {shown.name}"
        if inspect.isclass(shown.value):
            yield from _class(shown)
        elif inspect.isfunction(inspect.unwrap(shown.value)):
            yield from _call(shown.name, function_declaration(shown.value))
        else:
            yield from _constant(shown)


def _class(shown: ShownName) -> Iterator[str]:
    description = own_docstring(shown.value)
    fields = {name: member for name, member in shown.members.items() if not member.method}
    if issubclass(shown.value, engine.EngineError):
        default_message, _, meaning = description.partition("\n\n")
        description = f"{meaning or default_message}\n\nIts code is `{shown.value.code}`."
        if shown.value is not engine.EngineError:
            fields = {name: member for name, member in fields.items() if not hasattr(engine.EngineError, name)}
    yield _markdown(description)
    if parents := [code(name) for base in shown.value.__bases__ if (name := _public_names().get(base.__name__))]:
        yield f"It is a subclass of {' and '.join(parents)}."
    if fields:
        yield _field_table(fields, "Value" if issubclass(shown.value, Enum) else "Type")
    for name, member in shown.members.items():
        if member.method:
            title = shown.name if name == "__init__" else f"{shown.name}.{name}"
            yield f"### {title}()"
            yield from _call(title.rpartition(".")[2], member.method)


def _field_table(fields: Mapping[str, Member], type_heading: str) -> str:
    rows = [
        (code(name), code(_type_and_default(name, member)), _meaning(name, member)) for name, member in fields.items()
    ]
    columns = 3 if any(meaning for *_, meaning in rows) else 2
    return table(("Member", type_heading, "Meaning")[:columns], (row[:columns] for row in rows))


def _type_and_default(name: str, member: Member) -> str:
    match member.declaration:
        case ast.FunctionDef(returns=ast.expr() as kind):
            return ast.unparse(kind)
        case ast.AnnAssign(ast.Name(), kind, ast.expr() as default) if not ast.unparse(default).startswith("field("):
            return f"{ast.unparse(kind)} = {ast.unparse(default)}"
        case ast.AnnAssign(annotation=kind):
            return ast.unparse(kind)
    return repr(member.owner[name].value) if issubclass(member.owner, Enum) else ""


def _meaning(name: str, member: Member) -> str:
    if isinstance(member.declaration, ast.FunctionDef):
        return _markdown(ast.get_docstring(member.declaration) or "").replace("Raises:\n\n- ", "Raises ")
    return _markdown(attribute_docstring(member.owner.__module__, member.owner.__name__, name))


def _call(name: str, function: ast.FunctionDef) -> Iterator[str]:
    parameters = re.sub(r"^(self|cls)\b(, )?", "", ast.unparse(function.args)).replace("=", " = ")
    parameters = re.sub(r"= _\w+", "= ...", parameters)  # The name of a private default tells the reader nothing.
    result = f" -> {ast.unparse(function.returns)}" if function.returns and function.name != "__init__" else ""
    if is_decorated(function, "contextmanager"):
        result = result.replace("Iterator", "AbstractContextManager")
    yield code(f"{name}({parameters}){result}")
    yield _markdown(ast.get_docstring(function) or "")


def _constant(shown: ShownName) -> Iterator[str]:
    """Yield the docstring of a constant, or the definition and docstring of a type alias."""
    for path, module in sorted(sys.modules.items()):
        holds_it = path.startswith(ENGINE_MODULES) and vars(module).get(shown.name) is shown.value
        if holds_it and (docstring := attribute_docstring(path, "", shown.name)):
            if not shown.name.isupper():
                assignment = next(each for each in module_statements(path) if declared_name(each) == shown.name)
                yield code(ast.unparse(assignment))
            yield _markdown(docstring)
            return
    raise LookupError(f"{shown.name} has no docstring. Add one below its assignment.")


def _markdown(docstring: str) -> str:
    return as_markdown(docstring, _public_names())


@cache
def _public_names() -> dict[str, str]:
    """Return the reference's name for each shown class, such as "uow.tasks" for "Tasks"."""
    names = (shown for page in shown_names().values() for shown in page)
    return {shown.value.__name__: shown.name for shown in names if inspect.isclass(shown.value)}
