"""Finds the members of the engine's classes in their source, so that the reference shows types as they are written."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cache
from importlib import import_module
from typing import Final

from saanphaen import engine

ENGINE_MODULES: Final = "saanphaen.engine."

Declaration = ast.FunctionDef | ast.AnnAssign | ast.Assign


@dataclass(frozen=True)
class Member:
    """A method, field or property, as the class `owner` declares it."""

    owner: type
    declaration: Declaration

    @property
    def method(self) -> ast.FunctionDef | None:
        """The declaration, if a program calls this member."""
        if isinstance(self.declaration, ast.FunctionDef) and not is_decorated(self.declaration, "property"):
            return self.declaration
        return None


def public_members(kind: type) -> dict[str, Member]:
    """Return the members by name. An error or event has only its own, because its parent has an entry too."""
    is_error = issubclass(kind, engine.EngineError)
    owners = [kind] if is_error or issubclass(kind, engine.events.Event) else kind.__mro__[::-1]
    special = {"__call__"} if is_error else {"__call__", "__init__"}  # Only the engine creates its errors.
    return {
        name: Member(owner, declaration)
        for owner in owners
        if owner.__module__.startswith(ENGINE_MODULES)
        for name, declaration in _declarations(owner)
        if name in special or not name.startswith("_")
    }


def function_declaration(function: Callable[..., object]) -> ast.FunctionDef:
    """Return the declaration of a module's function."""
    functions = (each for each in module_statements(function.__module__) if isinstance(each, ast.FunctionDef))
    return next(each for each in functions if each.name == function.__name__)


def is_decorated(function: ast.FunctionDef, ending: str) -> bool:
    """Return whether the name of one of the function's decorators has this ending."""
    return any(ast.unparse(decorator).endswith(ending) for decorator in function.decorator_list)


def declared_name(statement: ast.AST) -> str:
    """Return the name that a statement defines, such as "engine" for `self.engine = …`, or "" if there is none."""
    match statement:
        case ast.FunctionDef(name):
            return name
        case ast.AnnAssign(target) | ast.Assign([target]):
            return ast.unparse(target).removeprefix("self.")
    return ""


@cache
def module_statements(module: str) -> list[ast.stmt]:
    """Return the top-level statements of a module."""
    return ast.parse(inspect.getsource(import_module(module))).body


def _declarations(owner: type) -> Iterator[tuple[str, Declaration]]:
    """Yield the attributes that `__init__` sets, and then what the class's body declares."""
    classes = (each for each in module_statements(owner.__module__) if isinstance(each, ast.ClassDef))
    body = next(each for each in classes if each.name == owner.__name__).body
    initialisers = (each for each in body if declared_name(each) == "__init__")
    attributes = [node for initialiser in initialisers for node in ast.walk(initialiser) if _sets_attribute(node)]
    for statement in (*attributes, *body):
        if isinstance(statement, Declaration):
            yield declared_name(statement), statement


def _sets_attribute(node: ast.AST) -> bool:
    match node:
        case ast.Assign([ast.Attribute(ast.Name("self"))]) | ast.AnnAssign(ast.Attribute(ast.Name("self"))):
            return True
    return False
