"""Finds where a draft's diagrams and tables read an answer, and renames it in the conditions of paths."""

from __future__ import annotations

import html
import re
from collections.abc import Iterator
from typing import Final

from saanphaen.engine import form_ids
from saanphaen.web.processes.drafts.file_pages import Files
from saanphaen.web.processes.editor.forms.field_keys import CASE_VARIABLES, feel_name, refers_to, rename_in_expression
from saanphaen.workflows.processes import definitions

_EXPRESSIONS: Final = re.compile(r""""=([^"]*)"|'=([^']*)'|>\s*=([^<]*)<|<(?:\w+:)?text>([^<]*)<""")
"""Matches the expressions in BPMN and DMN: attributes and texts that begin with `=`, and table cells."""
_PATH_CONDITION: Final = re.compile(rb"(<(?:\w+:)?conditionExpression\b[^<>]*>\s*=)([^<]*)")


def is_answer_referenced(files: Files, name: str) -> bool:
    """Return whether a diagram or table refers to an answer. An output that only passes it on does not count."""
    return any(
        refers_to(expression, name)
        for text in diagram_and_table_texts(files)
        for expression in _expressions_in(_without_pass_through(text, name))
    )


def rename_in_conditions(files: Files, form: str, old: str, new: str) -> dict[str, bytes]:
    """Return the diagrams whose paths read an answer of `form`, with its new name.

    The result is empty if renaming could change a path: when the field is shipped, when anything else reads or sets
    the answer, or when the new name is in use.
    """
    if is_answer_referenced(files, new) or any(_has_other_source(files, form, name) for name in (old, new)):
        return {}

    def rename(match: re.Match[bytes]) -> bytes:
        condition = html.unescape(match[2].decode("utf-8", "replace"))
        renamed = rename_in_expression(condition, old, new)
        return match[0] if renamed == condition else match[1] + html.escape(renamed, quote=False).encode()

    diagrams = {
        name: _PATH_CONDITION.sub(rename, data) for name, data in files.items() if name.lower().endswith(".bpmn")
    }
    if is_answer_referenced({**files, **diagrams}, old):
        return {}
    return {name: data for name, data in diagrams.items() if data != files[name]}


def _has_other_source(files: Files, form: str, name: str) -> bool:
    """Return whether the application, another form or a step may set a variable."""
    forms = [definitions.form(form) or b"", *(files[file] for other, file in form_ids(files).items() if other != form)]
    field = re.compile(rf'"(?:key|path)"\s*:\s*"{re.escape(name)}[".]'.encode())
    result = re.compile(rf'(?:target|resultVariable|outputCollection|inputElement)="{re.escape(feel_name(name))}[".]')
    return (
        name in CASE_VARIABLES
        or any(field.search(content) for content in forms)
        or any(result.search(_without_pass_through(text, name)) for text in diagram_and_table_texts(files))
    )


def _without_pass_through(text: str, name: str) -> str:
    answer = re.escape(feel_name(name))
    return re.sub(rf'<[^<>]*output\s+source="={answer}"\s+target="{answer}"[^<>]*>', "", text)


def diagram_and_table_texts(files: Files) -> Iterator[str]:
    """Return the XML of a draft's diagrams and decision tables."""
    return (data.decode("utf-8", "replace") for name, data in files.items() if name.lower().endswith((".bpmn", ".dmn")))


def _expressions_in(text: str) -> Iterator[str]:
    return (html.unescape("".join(part or "" for part in groups)) for groups in _EXPRESSIONS.findall(text))
