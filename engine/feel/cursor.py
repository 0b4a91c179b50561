"""The parser's position in the tokens of an expression, and the names that are known there.

A FEEL name can contain spaces, operators and keywords, as in `profit and loss`, so the parser must know such names in
advance. A name's spelling is the tuple of its tokens' texts.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager

from saanphaen.engine.feel.errors import FeelSyntaxError
from saanphaen.engine.feel.limits import MAX_DEPTH
from saanphaen.engine.feel.names import Spelling, has_operator_or_keyword
from saanphaen.engine.feel.tokens import KEYWORDS, Token, TokenKind, normalize_whitespace

# Built-in functions and types with a keyword in their name.
BUILTINS_WITH_KEYWORDS: dict[Spelling, str] = {
    ("date", "and", "time"): "date and time",
    ("years", "and", "months", "duration"): "years and months duration",
    ("days", "and", "time", "duration"): "days and time duration",
    ("get", "or", "else"): "get or else",
    ("working", "days", "between"): "working days between",
}


class Cursor:
    """Reads tokens one after the other."""

    def __init__(self, text: str, tokens: Sequence[Token], known: Iterable[tuple[Spelling, str]] = ()) -> None:
        self._text = text
        self._tokens = tokens
        self._position = 0
        self._depth = 0
        self._known_names: dict[Spelling, str] = dict(known)

    @property
    def token(self) -> Token:
        """The token that comes next."""
        return self._tokens[self._position]

    def ahead(self, distance: int = 1) -> Token:
        """Return the token `distance` positions after the next one, without consuming anything."""
        return self._tokens[min(self._position + distance, len(self._tokens) - 1)]

    def advance(self) -> Token:
        """Consume and return the next token."""
        token = self._tokens[self._position]
        if token.kind is not TokenKind.END:
            self._position += 1
        return token

    def at_symbol(self, *symbols: str) -> bool:
        """Return whether the next token is one of these operators or punctuation marks."""
        token = self._tokens[self._position]
        return token.kind is TokenKind.SIGN and token.text in symbols

    def at_word(self, word: str) -> bool:
        """Return whether the next token is this word."""
        token = self._tokens[self._position]
        return token.kind is TokenKind.WORD and token.text == word

    def accept(self, symbol: str) -> bool:
        """Consume the next token if it is this symbol, and return whether it was."""
        matches = self.at_symbol(symbol)
        if matches:
            self._position += 1
        return matches

    def accept_word(self, word: str) -> bool:
        """Consume the next token if it is this word, and return whether it was."""
        matches = self.at_word(word)
        if matches:
            self._position += 1
        return matches

    def expect(self, symbol: str) -> None:
        """Consume this symbol, or raise a syntax error if another token comes next."""
        if not self.accept(symbol):
            raise self.syntax_error(f"{symbol!r}")

    def expect_word(self, word: str) -> None:
        """Consume this word, or raise a syntax error if another token comes next."""
        if not self.accept_word(word):
            raise self.syntax_error(f"{word!r}")

    def syntax_error(self, expected: str) -> FeelSyntaxError:
        """Build the error for an unexpected token at the current position."""
        token = self.token
        actual = "the expression ends" if token.kind is TokenKind.END else f"got {token.text[:40]!r}"
        return FeelSyntaxError(f"Expected {expected}, but {actual}", token.start + 1)

    @contextmanager
    def nesting_level(self) -> Iterator[None]:
        """Enter one level of nesting, and raise a syntax error beyond `MAX_DEPTH`."""
        self._depth += 1
        if self._depth > MAX_DEPTH:
            raise FeelSyntaxError(f"Expected at most {MAX_DEPTH} levels of nesting", self.token.start + 1)
        yield
        self._depth -= 1

    # -- names ------------------------------------------------------------------------------------------------------

    @contextmanager
    def with_known_names(self, names: Mapping[Spelling, str]) -> Iterator[None]:
        """Recognise names that the expression itself defines, for the duration of the `with` block."""
        outer_names = self._known_names
        self._known_names = {
            **outer_names,
            **{spelling: name for spelling, name in names.items() if has_operator_or_keyword(spelling)},
        }
        yield
        self._known_names = outer_names

    def read_name_until(self, *terminators: str) -> tuple[Spelling, str] | None:
        """Consume a name made of any words and operators, up to one of the terminators.

        Return its spelling and its text, or None if no such name comes next.
        """
        first = self._position
        if self.token.kind is TokenKind.QUOTED and self.ahead().text in terminators:
            return (), str(self.advance().value)
        position = first
        while self._tokens[position].kind in (TokenKind.WORD, TokenKind.NUMBER) or self._tokens[position].text in (
            "+",
            "-",
            "*",
            "/",
            ".",
        ):
            if self._tokens[position].text in terminators:
                break
            position += 1
        if (
            position == first
            or self._tokens[position].text not in terminators
            or self._tokens[first].kind is not TokenKind.WORD
        ):
            return None
        self._position = position
        name = normalize_whitespace(self._text[self._tokens[first].start : self._tokens[position - 1].end])
        return tuple(token.text for token in self._tokens[first:position]), name

    def name(self) -> str:
        """Consume the longest known name or, failing that, a name made of all consecutive words."""
        token = self.token
        if token.kind is TokenKind.QUOTED:
            return str(self.advance().value)
        if token.kind is not TokenKind.WORD:
            raise self.syntax_error("a name")
        known_name = self._read_longest_known_name()
        if known_name is not None:
            return known_name
        words = [self.advance().text]
        while self._next_token_continues_name():
            words.append(self.advance().text)
        return " ".join(words)

    def _read_longest_known_name(self) -> str | None:
        best: tuple[int, str] | None = None
        for names, needs_call in ((self._known_names, False), (BUILTINS_WITH_KEYWORDS, True)):
            for spelling, name in names.items():
                length = len(spelling)
                if (best is None or length > best[0]) and self._matches_spelling(spelling, needs_call=needs_call):
                    best = (length, name)
        if best is None:
            return None
        self._position += best[0]
        return best[1]

    def _matches_spelling(self, spelling: Spelling, *, needs_call: bool = False) -> bool:
        """Return whether the next tokens spell this name and the name ends there."""
        if any(self.ahead(offset).text != part for offset, part in enumerate(spelling)):
            return False
        following_token = self.ahead(len(spelling))
        if needs_call:
            return following_token.text == "("
        return (
            following_token.kind is not TokenKind.WORD
            or following_token.text in KEYWORDS
            or self._is_instance_of(len(spelling))
        )

    def _next_token_continues_name(self) -> bool:
        token = self.token
        if token.kind is TokenKind.NUMBER:
            return token.text[0] != "."  # `decision 2.1` is one name, as a separate number cannot follow a name
        return token.kind is TokenKind.WORD and token.text not in KEYWORDS and not self._is_instance_of(0)

    def _is_instance_of(self, distance: int) -> bool:
        return self.ahead(distance).text == "instance" and self.ahead(distance + 1).text == "of"
