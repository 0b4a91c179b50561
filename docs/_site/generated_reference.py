"""Generate the reference pages from the `--help` texts, the engine's docstrings, the routes and the error classes.

A page requests its content with a comment such as `<!-- generated: commands -->`.
"""

from __future__ import annotations

import inspect
import re
import sys
from collections.abc import Iterator
from enum import Enum
from pathlib import Path

import click
from sphinx.application import Sphinx
from sphinx.pycode import ModuleAnalyzer

from saanphaen import engine
from saanphaen.web.cli import cli
from saanphaen.web.release.reference.pages import LONG_TABLES, long_table

_MARKER = re.compile(r"^<!-- generated: ([\w-]+) -->$", re.MULTILINE)
_MODULES_OF_PAGE = {
    "process-engine": ("process_engine", "job_executor", "rehearsal", "config"),
    "unit-of-work": ("unit_of_work",),
    "ports": ("ports", "clock", "execution"),
    "results": ("views", "states", "migration", "purge", "repair"),
    "diagrams": ("bpmn", "validation", "problems", "decisions", "feel"),
}
"""The subpackages of `engine` that each page documents. All other public names go to the page `utilities`."""


def _commands(command: click.Command, name: str, parent: click.Context | None = None) -> Iterator[str]:
    context = click.Context(command, parent, name, terminal_width=84, **command.context_settings)
    level = "####" if parent and parent.parent else "###"
    yield f"{level} {context.command_path}\n\n```text\n{command.get_help(context)}\n```\n"
    if isinstance(command, click.Group):
        for child_name in command.list_commands(context):
            child = command.get_command(context, child_name)
            if child is not None and not child.hidden:
                yield from _commands(child, child_name, context)


def _is_error(value: object) -> bool:
    return inspect.isclass(value) and issubclass(value, engine.EngineError)


def _page_of(value: object) -> str:
    if _is_error(value):
        return "errors"
    package = getattr(value, "__module__", "").removeprefix("saanphaen.engine.").partition(".")[0]
    return next((page for page, packages in _MODULES_OF_PAGE.items() if package in packages), "utilities")


def _class(path: str, value: type) -> str:
    if _is_error(value):
        return f".. autoexception:: {path}\n   :members:\n   :show-inheritance:\n   :class-doc-from: class\n"
    if any(base.__module__.startswith("sqlalchemy") for base in value.__mro__):
        return f".. autoclass:: {path}()\n   :class-doc-from: class\n"
    if issubclass(value, Enum):
        return f".. autoclass:: {path}()\n   :members:\n   :undoc-members:\n"
    foreign = ", ".join(base.__name__ for base in value.__mro__ if not base.__module__.startswith("saanphaen.engine."))
    call = "   :special-members: __call__\n" if "__call__" in vars(value) else ""
    return f".. autoclass:: {path}\n   :members:\n{call}   :inherited-members: {foreign}\n"


def _constant(name: str) -> str:
    """Document a constant under its public name; autodoc finds its docstring only in the module that defines it."""
    value = getattr(engine, name)
    for path, module in sorted(sys.modules.items()):
        if not path.startswith("saanphaen.engine."):
            continue
        aliases = [key for key, held in vars(module).items() if held is value]
        for alias in [name] if name in aliases else aliases:
            if lines := ModuleAnalyzer.for_module(path).find_attr_docs().get(("", alias)):
                return "\n   ".join([f".. py:data:: {name}", ":module: saanphaen.engine", "", *lines]) + "\n"
    raise LookupError(f"saanphaen.engine.{name} is public but has no docstring; add one below its assignment.")


def _public_names(page: str) -> Iterator[str]:
    for name in sorted(engine.__all__, key=lambda name: name != "ProcessEngine"):
        value = getattr(engine, name)
        if inspect.ismodule(value) or _page_of(value) != page:
            continue
        if inspect.isclass(value):
            yield _class(f"saanphaen.engine.{name}", value)
        elif inspect.isfunction(inspect.unwrap(value)):
            yield f".. autofunction:: saanphaen.engine.{name}\n"
        else:
            yield _constant(name)


def _rst(text: str) -> str:
    return f"```{{eval-rst}}\n{text}\n```\n"


def _services() -> Iterator[str]:
    """Document the services of a unit of work. They are created on first use, so this opens an in-memory engine."""
    process_engine = engine.ProcessEngine.open()
    with process_engine.reading() as uow:
        for name, member in sorted(vars(engine.UnitOfWork).items()):
            if type(member) is type(vars(engine.UnitOfWork)["tasks"]):
                service = type(getattr(uow, name))
                yield f"## uow.{name}\n"
                yield _rst(_class(f"{service.__module__}.{service.__name__}()", service))
    process_engine.close()


def _content(app: Sphinx, page: str) -> str:
    if page in LONG_TABLES:
        app.env.note_reread()  # almost any source file can change them
        return long_table(page)
    for path in Path(app.srcdir, "web/cli" if page == "commands" else "engine").rglob("*.py"):
        app.env.note_dependency(path)
    app.env.note_dependency(__file__)
    if page == "commands":
        return "\n".join(_commands(cli, "saanphaen"))
    if page == "events":
        return _rst(".. automodule:: saanphaen.engine.events\n   :members:\n   :show-inheritance:")
    if page == "unit-of-work":
        return "\n".join([_rst(".. autoclass:: saanphaen.engine.UnitOfWork()\n   :members:"), *_services()])
    return _rst("\n".join(_public_names(page)))


def _fill_page(app: Sphinx, _page: str, source: list[str]) -> None:
    source[0] = _MARKER.sub(lambda found: _content(app, found[1]), source[0])


def _describe_error(_app: Sphinx, _kind: str, _name: str, value: object, _options: object, lines: list[str]) -> None:
    """Show an error's code in place of the first docstring line, which is its default message at run time."""
    if inspect.isclass(value) and issubclass(value, engine.EngineError):
        lines[:] = [*(lines[2:] or lines), "", f"The error code is `{value.code}`.", ""]


def setup(app: Sphinx) -> None:
    """Register the extension."""
    app.connect("source-read", _fill_page)
    app.connect("autodoc-process-docstring", _describe_error)
