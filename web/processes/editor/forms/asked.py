"""Whether diagrams and tables ask for an answer of a form: then it keeps its name."""

from __future__ import annotations

import html
import re
from collections.abc import Iterator
from typing import Final

from web.processes.drafts.parts import Files
from web.processes.editor.forms.names import asks, spelled

_EXPRESSIONS: Final = re.compile(r""""=([^"]*)"|'=([^']*)'|>\s*=([^<]*)<|<(?:\w+:)?text>([^<]*)<""")
"""Where BPMN and DMN have expressions: attributes and texts that begin with `=`, and the cells of tables."""


def is_asked_for(files: Files, name: str) -> bool:
    """Tell whether a diagram or table of a draft asks for an answer by its name; a step that lists it does not ask."""
    answer = spelled(name)
    listed = re.compile(rf'<[^<>]*output\s+source="={re.escape(answer)}"\s+target="{re.escape(answer)}"[^<>]*>')
    return any(asks(expression, name) for text in _texts(files) for expression in _in(listed.sub("", text)))


def _texts(files: Files) -> Iterator[str]:
    return (data.decode("utf-8", "replace") for name, data in files.items() if name.lower().endswith((".bpmn", ".dmn")))


def _in(text: str) -> Iterator[str]:
    return (html.unescape("".join(part or "" for part in found)) for found in _EXPRESSIONS.findall(text))
