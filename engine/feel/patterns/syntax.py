"""Parses a regular expression (XPath 3.1, 5.6.1) into a syntax tree."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from saanphaen.engine.feel.patterns import characters
from saanphaen.engine.feel.patterns.characters import ESCAPES, SINGLE_CHARACTER_ESCAPES, CharacterSet, PatternError

_MAX_REPEAT: Final = 1_000
_MAX_DEPTH: Final = 50


@dataclass(frozen=True, slots=True)
class PatternNode:
    """A node in the syntax tree of a pattern."""


@dataclass(frozen=True, slots=True)
class Character(PatternNode):
    """One character of a set."""

    character_set: CharacterSet


@dataclass(frozen=True, slots=True)
class Sequence(PatternNode):
    """Parts that must match in order."""

    parts: tuple[PatternNode, ...]


@dataclass(frozen=True, slots=True)
class Alternation(PatternNode):
    """Alternatives, of which the first that matches is used."""

    branches: tuple[PatternNode, ...]


@dataclass(frozen=True, slots=True)
class Repeat(PatternNode):
    """A repeated part. `max_count` is None if there is no upper bound."""

    part: PatternNode
    min_count: int
    max_count: int | None
    greedy: bool


@dataclass(frozen=True, slots=True)
class CapturingGroup(PatternNode):
    """A numbered capturing group."""

    part: PatternNode
    number: int


@dataclass(frozen=True, slots=True)
class Anchor(PatternNode):
    """`^` or `$`. If `lines` is set, the anchor matches at the start or end of every line."""

    symbol: str
    lines: bool


@dataclass(frozen=True, slots=True)
class Backreference(PatternNode):
    """A match of the text that an earlier group captured."""

    number: int
    any_case: bool


class PatternParser:
    """A recursive descent parser for patterns."""

    def __init__(self, text: str, flags: str) -> None:
        self._text = _remove_whitespace(text) if "x" in flags else text
        self._any_case = "i" in flags
        self._dot_all = "s" in flags
        self._multiline = "m" in flags
        self._position = 0
        self._depth = 0
        self.groups = 0
        self._open_groups: set[int] = set()

    def pattern(self) -> PatternNode:
        """Parse the whole pattern.

        Raises:
            PatternError: The pattern is invalid.
        """
        tree = self._parse_choice()
        if self._position < len(self._text):
            raise PatternError(f"Expected the end of the pattern, but got {self._text[self._position]!r}.")
        return tree

    def _peek(self, ahead: int = 0) -> str:
        return self._text[self._position + ahead : self._position + ahead + 1]

    def _take(self) -> str:
        character = self._peek()
        if not character:
            raise PatternError("Expected more of the pattern, but it ends.")
        self._position += 1
        return character

    def _accept(self, text: str) -> bool:
        matches = self._text.startswith(text, self._position)
        if matches:
            self._position += len(text)
        return matches

    def _parse_choice(self) -> PatternNode:
        self._depth += 1
        if self._depth > _MAX_DEPTH:
            raise PatternError(f"Expected at most {_MAX_DEPTH} nested groups.")
        branches = [self._parse_branch()]
        while self._accept("|"):
            branches.append(self._parse_branch())
        self._depth -= 1
        return branches[0] if len(branches) == 1 else Alternation(tuple(branches))

    def _parse_branch(self) -> PatternNode:
        parts: list[PatternNode] = []
        while self._peek() not in ("", "|", ")"):
            parts.append(self._parse_quantifier(self._parse_atom()))
        return Sequence(tuple(parts))

    def _parse_quantifier(self, part: PatternNode) -> PatternNode:
        character = self._peek()
        bounds: tuple[int, int | None] | None = {"?": (0, 1), "*": (0, None), "+": (1, None)}.get(character)
        if bounds is not None:
            self._position += 1
        elif character == "{":
            bounds = self._parse_bounds()
        if bounds is None:
            return part
        greedy = not self._accept("?")
        if self._peek() in ("?", "*", "+", "{") and self._peek():
            raise PatternError("Expected one repetition, but got two.")
        return Repeat(part, bounds[0], bounds[1], greedy)

    def _parse_bounds(self) -> tuple[int, int | None]:
        end = self._text.find("}", self._position)
        min_text, comma, max_text = self._text[self._position + 1 : end].partition(",")
        if end < 0 or not _is_count(min_text) or (max_text and not _is_count(max_text)):
            raise PatternError("Expected a number of repetitions such as {2} or {1,3}.")
        self._position = end + 1
        low = int(min_text)
        high: int | None = low
        if comma:
            high = int(max_text) if max_text else None
        if low > _MAX_REPEAT or (high is not None and not low <= high <= _MAX_REPEAT):
            raise PatternError(f"Expected at most {_MAX_REPEAT} repetitions, the smaller number first.")
        return low, high

    def _parse_atom(self) -> PatternNode:
        character = self._take()
        if character == "(":
            return self._parse_group()
        if character == "[":
            return Character(self._parse_class())
        if character == "\\":
            return self._parse_escape()
        if character == ".":
            return Character(characters.any_character if self._dot_all else characters.any_but_line_end)
        if character in "^$":
            return Anchor(character, self._multiline)
        if character in "?*+{}]":
            raise PatternError(f"Expected a character, but got {character!r}.")
        return Character(characters.single_character(character, any_case=self._any_case))

    def _parse_group(self) -> PatternNode:
        number = 0
        if not self._accept("?:"):
            self.groups += 1
            number = self.groups
            self._open_groups.add(number)
        inner = self._parse_choice()
        if not self._accept(")"):
            raise PatternError("Expected the group to end with ')', but it has no end.")
        self._open_groups.discard(number)
        return CapturingGroup(inner, number) if number else inner

    def _parse_escape(self) -> PatternNode:
        if self._peek().isascii() and self._peek().isdigit():
            return self._parse_backreference()
        return Character(self._parse_character_escape())

    def _parse_backreference(self) -> PatternNode:
        number = int(self._take())
        while self._peek().isascii() and self._peek().isdigit() and number * 10 + int(self._peek()) <= self.groups:
            number = number * 10 + int(self._take())
        if not 1 <= number <= self.groups or number in self._open_groups:
            raise PatternError(f"Expected a group that ends before it is referred to, but there is no group {number}.")
        return Backreference(number, self._any_case)

    def _parse_character_escape(self) -> CharacterSet:
        character = self._take()
        if character in SINGLE_CHARACTER_ESCAPES:
            return characters.single_character(SINGLE_CHARACTER_ESCAPES[character], any_case=self._any_case)
        if character in ESCAPES:
            return ESCAPES[character]
        if character in "pP" and self._accept("{"):
            end = self._text.find("}", self._position)
            if end < 0:
                raise PatternError("Expected a category of Unicode between braces.")
            category = characters.category(self._text[self._position : end])
            self._position = end + 1
            return category if character == "p" else characters.complement(category)
        raise PatternError(f"Expected an escape of XPath, but got \\{character}.")

    # -- character classes --------------------------------------------------------------------------------------------

    def _parse_class(self) -> CharacterSet:
        self._depth += 1
        if self._depth > _MAX_DEPTH:
            raise PatternError(f"Expected at most {_MAX_DEPTH} nested classes.")
        negated = self._accept("^")
        parts: list[CharacterSet] = []
        removed: CharacterSet | None = None
        while not self._accept("]"):
            if parts and self._accept("-["):
                removed = self._parse_class()
                if not self._accept("]"):
                    raise PatternError("Expected ']' after a character class subtraction.")
                break
            parts.append(self._parse_class_member(is_first=not parts))
        if not parts:
            raise PatternError("Expected characters between brackets, but there are none.")
        self._depth -= 1
        included = characters.complement(characters.union(parts)) if negated else characters.union(parts)
        return included if removed is None else characters.difference(included, removed)

    def _parse_class_member(self, *, is_first: bool) -> CharacterSet:
        first = self._parse_class_character(is_first=is_first)
        if not isinstance(first, str):
            return first
        if self._peek() == "-" and self._peek(1) not in ("]", "["):
            self._position += 1
            last = self._parse_class_character(is_first=False)
            if not isinstance(last, str):
                raise PatternError("Expected a character at the end of a range.")
            return characters.character_range(first, last, any_case=self._any_case)
        return characters.single_character(first, any_case=self._any_case)

    def _parse_class_character(self, *, is_first: bool) -> str | CharacterSet:
        """Read one character of a class, or an escape that means a set."""
        character = self._take()
        if character == "\\":
            if self._peek() in SINGLE_CHARACTER_ESCAPES and self._peek():
                return SINGLE_CHARACTER_ESCAPES[self._take()]
            return self._parse_character_escape()
        if character == "[" or (character == "-" and not is_first and self._peek() != "]"):
            raise PatternError(f"Expected a character in a class, but got {character!r}.")
        return character


def _is_count(text: str) -> bool:
    return text.isascii() and text.isdigit() and len(text) < 6  # noqa: PLR2004 - larger counts exceed the limit


def _remove_whitespace(text: str) -> str:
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
