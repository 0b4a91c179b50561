"""Keeps the indentation of templates out of the pages, so that readable templates cost no bytes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from jinja2.ext import Extension
from jinja2.lexer import TOKEN_DATA, Token, TokenStream
from typing_extensions import override

_TAG_BOUNDARY: Final = re.compile(r"(</?[a-zA-Z][\w-]*|/?>)")
_INDENTATION: Final = re.compile(r" *\n[ \n]*| {2,}")
_LEADING_BREAK: Final = re.compile(r"\A *\n[ \n]*")
_TRAILING_BREAK: Final = re.compile(r"(?: *\n[ \n]*| {2,})\Z")
_VOID_TAGS: Final = frozenset({"<br", "<col", "<hr", "<img", "<input", "<link", "<meta", "<wbr"})
_LITERAL_TAGS: Final = frozenset({"<pre", "<textarea", "<script", "<style"})


class TrimIndentation(Extension):
    """Trims the white space of HTML templates when they are compiled. Values that they print are never changed.

    A line break after a start tag or before an end tag disappears with its indentation. Any other becomes one
    space. The content of `pre`, `textarea`, `script` and `style` stays as it is written.
    """

    @override
    def filter_stream(self, stream: TokenStream) -> Iterator[Token]:
        is_html = (stream.name or "").endswith(".html")
        trimmer = _Trimmer()
        for token in stream:
            if is_html and token.type == TOKEN_DATA:
                yield token._replace(value="".join(trimmer.trim(token.value)))
            else:
                yield token


class _Trimmer:
    """Remembers the current tag, because Jinja's expressions divide a tag into several pieces of text."""

    def __init__(self) -> None:
        self._tag = ""
        self._is_inside_tag = False

    def trim(self, markup: str) -> Iterator[str]:
        pieces = _TAG_BOUNDARY.split(markup)
        follows_start_tag = False
        for text, boundary in zip(pieces[::2], [*pieces[1::2], ""], strict=True):
            yield self._trim_text(text, trims_start=follows_start_tag, trims_end=boundary.startswith("</"))
            yield boundary
            opens_element = not self._tag.startswith("</") and self._tag not in _VOID_TAGS
            follows_start_tag = boundary == ">" and self._is_inside_tag and opens_element
            is_literal = self._tag in _LITERAL_TAGS and not self._is_inside_tag
            if boundary and (not is_literal or boundary == f"</{self._tag[1:]}"):
                self._is_inside_tag = boundary.startswith("<")
                self._tag = boundary if self._is_inside_tag else self._tag

    def _trim_text(self, text: str, *, trims_start: bool, trims_end: bool) -> str:
        if self._is_inside_tag:
            return _INDENTATION.sub(" ", text)
        if self._tag in _LITERAL_TAGS:
            return text
        if trims_start:
            text = _LEADING_BREAK.sub("", text)
        if trims_end:
            text = _TRAILING_BREAK.sub("", text)
        return _INDENTATION.sub(" ", text)
