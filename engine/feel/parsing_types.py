"""Parses types such as `list<string>`, `context<a: number>` and `function<number> -> string`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from saanphaen.engine.feel.cursor import BUILTINS_WITH_KEYWORDS, Cursor
from saanphaen.engine.feel.tokens import KEYWORDS, TokenKind
from saanphaen.engine.feel.types import SIMPLE_TYPES
from saanphaen.engine.feel.values import FeelType

_GENERIC: Final = ("list", "range", "context", "function")


class TypeParser(Cursor):
    """The part of the parser that reads types. `types` holds the named types of the host application."""

    types: Mapping[str, FeelType] = SIMPLE_TYPES

    def type(self) -> FeelType:
        """Parse a type."""
        with self.nesting_level():
            name = self._parse_type_name()
            if name not in _GENERIC or not self.accept("<"):
                return self.types.get(name) or FeelType(name)
            if name == "context":
                return FeelType(name, members=self._parse_member_types())
            return FeelType(name, inner=self._parse_type_arguments(name))

    def _parse_type_name(self) -> str:
        for spelling, builtin_name in BUILTINS_WITH_KEYWORDS.items():
            if self._matches_spelling(spelling):
                for _ in spelling:
                    self.advance()
                return builtin_name
        token = self.token
        if token.kind is TokenKind.QUOTED:
            return str(self.advance().value)
        if token.kind is not TokenKind.WORD or (token.text in KEYWORDS and token.text not in ("function", "null")):
            raise self.syntax_error("a type")
        words = [self.advance().text]
        while self._next_token_continues_name():
            words.append(self.advance().text)
        name = " ".join(words)
        while self.at_symbol(".") and self.ahead().kind is TokenKind.WORD:  # a type from an imported model
            self.advance()
            name = f"{name}.{self.advance().text}"
        return name

    def _parse_member_types(self) -> tuple[tuple[str, FeelType], ...]:
        members: list[tuple[str, FeelType]] = []
        while not self.accept(">"):
            if members:
                self.expect(",")
            member = self.read_name_until(":")
            if member is None:
                raise self.syntax_error("a name and ':'")
            self.advance()
            members.append((member[1], self.type()))
        return tuple(members)

    def _parse_type_arguments(self, name: str) -> tuple[FeelType, ...]:
        inner: list[FeelType] = []
        while not self.accept(">"):
            if inner:
                self.expect(",")
            inner.append(self.type())
        if name == "function" and self.accept("->"):
            inner.append(self.type())
        return tuple(inner)
