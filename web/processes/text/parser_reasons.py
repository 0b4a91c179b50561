"""Translates a parser's reason for rejecting an expression or a file."""

from __future__ import annotations

import re
from functools import cache
from typing import Final

from flask_babel import gettext as _

REASONS: Final = (
    # FEEL
    "{reason} (at position {position})",
    "Expected at most {limit} characters, but there are {size}",
    "Expected at most {limit} levels of nesting",
    "Expected less nesting",
    "Expected a number of at most {limit} digits, but it is longer",
    "Expected a character, but {found} is none",
    "Expected a pair of surrogates, but there is only half of one",
    "Expected the string to end with a quotation mark, but it has no end",
    "Expected the comment to end with */, but it has no end",
    "Expected the name to end with a back-tick, but it has no end",
    "Expected FEEL, but {found} is none of its signs",
    "Expected {expected}, but the expression ends",
    "Expected {expected}, but got {found}",
    "a value",
    "a name",
    "a type",
    "a name and {sign}",
    "a number up to {limit}",
    "a date, time or duration after '@'",
    'a date, time or duration between quotation marks after "@"',
    "an operator or the end",
    "the end of the type",
    "the name of a parameter",
    "arguments that are all named, or none",
    "']', ')' or '[' at the end of the range",
    "at most {limit} operators of different kinds in a row",
    "at most {limit} steps of a path",
    # XML: the engine's messages, and those of libxml2 for typing errors and truncated files
    "bytes that are not {encoding}",
    "its XML declaration is invalid",
    "Document is empty",
    "Start tag expected, '<' not found",
    "Premature end of data in tag {tag} line {line}",
    "Couldn't find end of Start Tag {tag} line {line}",
    "Opening and ending tag mismatch: {tag} line {line} and {found}",
    "Extra content at the end of the document",
    "StartTag: invalid element name",
    "expected '>'",
    "Attribute {name} redefined",
    "attributes construct error",
    "Specification mandates value for attribute {name}",
    "AttValue: {sign} expected",
    "Unescaped '<' not allowed in attributes values",
    "Entity '{name}' not defined",
    "xmlParseEntityRef: no name",
    "EntityRef: expecting ';'",
    "Namespace prefix {prefix} for {name} on {tag} is not defined",
    "Namespace prefix {prefix} on {tag} is not defined",
    "Comment not terminated",
    # JSON
    "{reason}: line {line} column {column} (char {position})",
    "Expecting value",
    "Expecting {sign} delimiter",
    "Expecting property name enclosed in double quotes",
    "Unterminated string starting at",
    "Extra data",
)
"""The parsers' exact messages, with placeholders in braces. The first match is used."""

# Other placeholders hold the file's text or numbers.
_NESTED_MESSAGES: Final = frozenset({"reason", "expected"})
_PLACEHOLDER: Final = re.compile(r"\\\{(\w+)\\\}")  # in an escaped text


def translate_parser_reason(message: str) -> str:
    """Translate a parser's message. An unknown message is returned unchanged."""
    for reason in REASONS:
        if match := _pattern(reason).fullmatch(message):
            facts = match.groupdict()
            facts.update({name: translate_parser_reason(facts[name]) for name in _NESTED_MESSAGES & facts.keys()})
            return str(_(reason)).format(**facts)
    return message


@cache
def _pattern(reason: str) -> re.Pattern[str]:
    return re.compile(_PLACEHOLDER.sub(r"(?P<\1>.+?)", re.escape(reason)), re.DOTALL)
