"""Lists the error codes, each with its message for users or else the last paragraph of its class's docstring."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from typing import Final

from saanphaen.web.core.error_pages.user_messages import ENGINE_MESSAGES
from saanphaen.web.release.reference.sources import meanings, source_texts
from saanphaen.web.release.reference.tables import code, table

_CLASS_CODE: Final = re.compile(r"""\n    code(?:: ClassVar\[str\])? = ["'](\w+)""")
_API_CODE: Final = re.compile(r'ApiProblem\(\s*[\w.]+,\s*"(\w+)"')


def markdown() -> str:
    """Return the table of error codes."""
    errors = dict(_error_classes())
    errors |= ENGINE_MESSAGES
    api_codes = {name for text in source_texts() for name in _API_CODE.findall(text)}
    errors |= meanings("api_errors", api_codes - set(errors))
    return table(("Code", "Message or meaning"), ((code(name), text) for name, text in sorted(errors.items())))


def _error_classes() -> Iterator[tuple[str, str]]:
    for text in filter(_CLASS_CODE.search, source_texts()):
        for node in ast.parse(text).body:
            if isinstance(node, ast.ClassDef) and (declared := _CLASS_CODE.search(ast.unparse(node))):
                yield declared[1], _message_or_meaning(node)


def _message_or_meaning(error_class: ast.ClassDef) -> str:
    for statement in error_class.body:
        match statement:
            case ast.Assign([ast.Name("user_message")], ast.Call(args=[ast.Constant(str(message))])):
                return re.sub(r"%\((\w+)\)s", r"*\1*", message)
    return (ast.get_docstring(error_class) or "").rpartition("\n\n")[2]
