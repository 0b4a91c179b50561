"""Reads the docstrings of Python objects and attributes as Markdown."""

from __future__ import annotations

import inspect
import re
import textwrap
from collections.abc import Mapping
from typing import Final

from sphinx.pycode import ModuleAnalyzer

# Matches ":meth:`.Tasks.complete`", with "Tasks" as the owner, and ":class:`Task`", without one.
_REFERENCE: Final = re.compile(r":\w+:`[~.]*(?:(?P<owner>\w+)\.)?(?P<name>[\w.]+)`")
# Matches "Raises:" with the indented lines below it.
_SECTION: Final = re.compile(
    r"^(?P<heading>Args|Attributes|Raises|Returns|Yields):\n(?P<body>(?: +.*\n?)+)", re.MULTILINE
)
# Matches "url: " at the start of an entry of such a section.
_ENTRY_NAME: Final = re.compile(r"^(\*{0,2}[\w.]+): ")


def as_markdown(docstring: str, public_names: Mapping[str, str]) -> str:
    """Convert a docstring. `public_names` says how a program reaches a class, such as "uow.tasks" for "Tasks"."""

    def reference(found: re.Match[str]) -> str:
        owner = public_names.get(found["owner"], found["owner"])
        return f"`{owner}.{found['name']}`" if owner else f"`{found['name']}`"

    return _SECTION.sub(_section, _REFERENCE.sub(reference, docstring)).strip()


def own_docstring(value: object) -> str:
    """Return the docstring that somebody wrote for this object, and not one that it inherits."""
    return inspect.cleandoc(value.__doc__ or "")


def attribute_docstring(module: str, owner: str, name: str) -> str:
    """Return the `#:` comment or the docstring of an attribute. The owner of a module's constant is ""."""
    return "\n".join(ModuleAnalyzer.for_module(module).find_attr_docs().get((owner, name), ())).strip()


def _section(found: re.Match[str]) -> str:
    entries = re.split(r"\n(?=\S)", textwrap.dedent(found["body"]).strip())
    if found["heading"] in {"Returns", "Yields"}:
        return f"{found['heading']}: {' '.join(found['body'].split())}\n"
    items = (_ENTRY_NAME.sub(r"`\1`: ", " ".join(entry.split())) for entry in entries)
    heading = found["heading"].replace("Args", "Arguments")
    return f"{heading}:\n\n" + "".join(f"- {item}\n" for item in items)
