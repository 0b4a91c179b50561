"""Parses a regular expression (XPath 3.1, 5.6.1) into a syntax tree."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from engine.feel.patterns import characters
from engine.feel.patterns.characters import ESCAPES, SINGLE, CharacterSet, PatternError

_MAX_REPEAT: Final = 1_000
_MAX_DEPTH: Final = 50


@dataclass(frozen=True, slots=True)
class Part:
    """A node in the syntax tree of a pattern."""


@dataclass(frozen=True, slots=True)
class Character(Part):
    """One character of a set."""

    among: CharacterSet


@dataclass(frozen=True, slots=True)
class Sequence(Part):
    """Parts that must match in order."""

    parts: tuple[Part, ...]


@dataclass(frozen=True, slots=True)
class Choice(Part):
    """Alternatives, of which the first that matches is used."""

    branches: tuple[Part, ...]


@dataclass(frozen=True, slots=True)
class Repeat(Part):
    """A repeated part. `most` is None if there is no upper bound."""

    part: Part
    least: int
    most: int | None
    greedy: bool


@dataclass(frozen=True, slots=True)
class Group(Part):
    """A numbered capturing group."""

    part: Part
    number: int


@dataclass(frozen=True, slots=True)
class Anchor(Part):
    """`^` or `$`. If `lines` is set, the anchor matches at the start or end of every line."""

    sign: str
    lines: bool


@dataclass(frozen=True, slots=True)
class Backreference(Part):
    """A match of the text that an earlier group captured."""

    number: int
    any_case: bool


class Reader:
    """A recursive descent parser for patterns."""

    def __init__(self, text: str, flags: str) -> None:
        self._text = _without_blanks(text) if "x" in flags else text
        self._any_case = "i" in flags
        self._dot_all = "s" in flags
        self._lines = "m" in flags
        self._at = 0
        self._depth = 0
        self.groups = 0
        self._open: set[int] = set()

    def pattern(self) -> Part:
        """Parse the whole pattern.

        Raises:
            PatternError: The pattern is invalid.
        """
        tree = self._choice()
        if self._at < len(self._text):
            raise PatternError(f"Expected the end of the pattern, but got {self._text[self._at]!r}.")
        return tree

    def _peek(self, ahead: int = 0) -> str:
        return self._text[self._at + ahead : self._at + ahead + 1]

    def _take(self) -> str:
        character = self._peek()
        if not character:
            raise PatternError("Expected more of the pattern, but it ends.")
        self._at += 1
        return character

    def _accept(self, text: str) -> bool:
        matches = self._text.startswith(text, self._at)
        if matches:
            self._at += len(text)
        return matches

    def _choice(self) -> Part:
        self._depth += 1
        if self._depth > _MAX_DEPTH:
            raise PatternError(f"Expected at most {_MAX_DEPTH} groups within each other.")
        branches = [self._branch()]
        while self._accept("|"):
            branches.append(self._branch())
        self._depth -= 1
        return branches[0] if len(branches) == 1 else Choice(tuple(branches))

    def _branch(self) -> Part:
        parts: list[Part] = []
        while self._peek() not in ("", "|", ")"):
            parts.append(self._repeated(self._atom()))
        return Sequence(tuple(parts))

    def _repeated(self, part: Part) -> Part:
        character = self._peek()
        bounds: tuple[int, int | None] | None = {"?": (0, 1), "*": (0, None), "+": (1, None)}.get(character)
        if bounds is not None:
            self._at += 1
        elif character == "{":
            bounds = self._bounds()
        if bounds is None:
            return part
        greedy = not self._accept("?")
        if self._peek() in ("?", "*", "+", "{") and self._peek():
            raise PatternError("Expected one repetition, but got two.")
        return Repeat(part, bounds[0], bounds[1], greedy)

    def _bounds(self) -> tuple[int, int | None]:
        end = self._text.find("}", self._at)
        min_text, comma, max_text = self._text[self._at + 1 : end].partition(",")
        if end < 0 or not _is_count(min_text) or (max_text and not _is_count(max_text)):
            raise PatternError("Expected a number of repetitions such as {2} or {1,3}.")
        self._at = end + 1
        low = int(min_text)
        high: int | None = low
        if comma:
            high = int(max_text) if max_text else None
        if low > _MAX_REPEAT or (high is not None and not low <= high <= _MAX_REPEAT):
            raise PatternError(f"Expected at most {_MAX_REPEAT} repetitions, the smaller number first.")
        return low, high

    def _atom(self) -> Part:
        character = self._take()
        if character == "(":
            return self._group()
        if character == "[":
            return Character(self._class())
        if character == "\\":
            return self._escape()
        if character == ".":
            return Character(characters.anything if self._dot_all else characters.any_but_line_end)
        if character in "^$":
            return Anchor(character, self._lines)
        if character in "?*+{}]":
            raise PatternError(f"Expected a character, but got {character!r}.")
        return Character(characters.one(character, any_case=self._any_case))

    def _group(self) -> Part:
        number = 0
        if not self._accept("?:"):
            self.groups += 1
            number = self.groups
            self._open.add(number)
        inner = self._choice()
        if not self._accept(")"):
            raise PatternError("Expected the group to end with ')', but it has no end.")
        self._open.discard(number)
        return Group(inner, number) if number else inner

    def _escape(self) -> Part:
        if self._peek().isascii() and self._peek().isdigit():
            return self._backreference()
        return Character(self._escaped())

    def _backreference(self) -> Part:
        number = int(self._take())
        while self._peek().isascii() and self._peek().isdigit() and number * 10 + int(self._peek()) <= self.groups:
            number = number * 10 + int(self._take())
        if not 1 <= number <= self.groups or number in self._open:
            raise PatternError(f"Expected a group that ends before it is referred to, but there is no group {number}.")
        return Backreference(number, self._any_case)

    def _escaped(self) -> CharacterSet:
        character = self._take()
        if character in SINGLE:
            return characters.one(SINGLE[character], any_case=self._any_case)
        if character in ESCAPES:
            return ESCAPES[character]
        if character in "pP" and self._accept("{"):
            end = self._text.find("}", self._at)
            if end < 0:
                raise PatternError("Expected a category of Unicode between braces.")
            category = characters.category(self._text[self._at : end])
            self._at = end + 1
            return category if character == "p" else characters.outside(category)
        raise PatternError(f"Expected an escape of XPath, but got \\{character}.")

    # -- character classes --------------------------------------------------------------------------------------------

    def _class(self) -> CharacterSet:
        self._depth += 1
        if self._depth > _MAX_DEPTH:
            raise PatternError(f"Expected at most {_MAX_DEPTH} classes within each other.")
        negated = self._accept("^")
        parts: list[CharacterSet] = []
        removed: CharacterSet | None = None
        while not self._accept("]"):
            if parts and self._accept("-["):
                removed = self._class()
                if not self._accept("]"):
                    raise PatternError("Expected ']' after what is taken away from a class.")
                break
            parts.append(self._member(is_first=not parts))
        if not parts:
            raise PatternError("Expected characters between brackets, but there are none.")
        self._depth -= 1
        included = characters.outside(characters.union(parts)) if negated else characters.union(parts)
        return included if removed is None else characters.without(included, removed)

    def _member(self, *, is_first: bool) -> CharacterSet:
        first = self._single(is_first=is_first)
        if not isinstance(first, str):
            return first
        if self._peek() == "-" and self._peek(1) not in ("]", "["):
            self._at += 1
            last = self._single(is_first=False)
            if not isinstance(last, str):
                raise PatternError("Expected a character at the end of a range.")
            return characters.between(first, last, any_case=self._any_case)
        return characters.one(first, any_case=self._any_case)

    def _single(self, *, is_first: bool) -> str | CharacterSet:
        """Read one character of a class, or an escape that means a set."""
        character = self._take()
        if character == "\\":
            if self._peek() in SINGLE and self._peek():
                return SINGLE[self._take()]
            return self._escaped()
        if character == "[" or (character == "-" and not is_first and self._peek() != "]"):
            raise PatternError(f"Expected a character in a class, but got {character!r}.")
        return character


def _is_count(text: str) -> bool:
    return text.isascii() and text.isdigit() and len(text) < 6  # noqa: PLR2004 - larger counts exceed the limit


def _without_blanks(text: str) -> str:
    """Remove whitespace outside character classes, for the flag `x`."""
    output: list[str] = []
    depth = 0
    escaped = False
    for character in text:
        if character in " \t\n\r" and depth == 0:
            continue
        if not escaped:
            depth += {"[": 1, "]": -1}.get(character, 0)
        escaped = character == "\\" and not escaped
        output.append(character)
    return "".join(output)
