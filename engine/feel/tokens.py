"""Splits FEEL text into numbers, strings, words and symbols, skipping comments and whitespace."""

from __future__ import annotations

import re
from decimal import Decimal
from enum import IntEnum
from typing import Any, Final, NamedTuple

from saanphaen.engine.feel.errors import FeelSyntaxError
from saanphaen.engine.feel.limits import MAX_TEXT


class TokenKind(IntEnum):
    """The kind of a token. `SIGN` is an operator or a punctuation mark."""

    NUMBER = 1
    STRING = 2
    WORD = 3
    QUOTED = 4  # a name between back-ticks
    SIGN = 5
    END = 6


class Token(NamedTuple):
    """A token and its position. `value` is the parsed value of a literal, and otherwise the text."""

    kind: TokenKind
    text: str
    value: Any
    start: int
    end: int


KEYWORDS: Final = frozenset(
    {"and", "between", "else", "every", "false", "for", "function", "if", "in", "null", "or"}
    | {"return", "satisfies", "some", "then", "true"}
)

# The characters allowed in names (DMN 1.5, 10.3.1.2, rules 28 and 29), which include Thai letters and marks.
_NAME_START: Final = (
    "?A-Z_a-z\u00c0-\u00d6\u00d8-\u00f6\u00f8-\u02ff\u0370-\u037d\u037f-\u1fff\u200c-\u200d\u2070-\u218f"
    "\u2c00-\u2fef\u3001-\ud7ff\uf900-\ufdcf\ufdf0-\ufefe\uff00-\ufffd\U00010000-\U000effff"
)
_NAME_PART: Final = _NAME_START + "0-9\u00b7\u0300-\u036f\u203f-\u2040"
_SPACE: Final = "\\s\u0085\u00a0\u1680\u180e\u2000-\u200b\u2028\u2029\u202f\u205f\u3000\ufeff"
# Matches one token, such as `// a comment`, `"text"`, `1.5e3`, `total` or `>=`. The group "open" is the start of a
# comment that never ends, and "quoted" is a name in backticks.
_TOKEN: Final = re.compile(
    rf"""
    (?P<space>[{_SPACE}]+|//[^\n]*|/\*.*?\*/)
  | (?P<open>/\*)
  | (?P<string>"(?:[^"\\]|\\.)*")
  | (?P<number>(?:[0-9]+(?:\.[0-9]+)?|\.[0-9]+)(?:[eE][+-]?[0-9]+)?)
  | (?P<word>[{_NAME_START}][{_NAME_PART}]*(?:'[{_NAME_PART}]+)*)
  | (?P<quoted>`[^`]+`)
  | (?P<sign>\*\*|\.\.|<=|>=|!=|->|[-+*/<>=.,:()\[\]{{}}@])
    """,
    re.VERBOSE | re.DOTALL,
)
_NAME: Final = re.compile(rf"[{_NAME_START}][{_NAME_PART}{_SPACE}./\-'+*]*")
_ESCAPE: Final = re.compile(r"\\(?:u([0-9a-fA-F]{4})|U([0-9a-fA-F]{6})|(.))", re.DOTALL)
_SIMPLE_ESCAPES: Final = {"n": "\n", "r": "\r", "t": "\t", '"': '"', "'": "'", "\\": "\\"}
_MAX_EXPONENT: Final = 6_000
_MAX_DIGITS: Final = 400  # characters in a number literal


def tokenize(text: str) -> list[Token]:
    """Split a text into tokens, of which the last is always END.

    Raises:
        FeelSyntaxError: A character is not valid in FEEL, or a string is not terminated.
    """
    if len(text) > MAX_TEXT:
        raise FeelSyntaxError(f"Expected at most {MAX_TEXT} characters, but there are {len(text)}", MAX_TEXT + 1)
    tokens: list[Token] = []
    position = 0
    end = len(text)
    while position < end:
        match = _TOKEN.match(text, position)
        if match is None or match.lastgroup == "open":
            raise _invalid_token_error(text, position)
        if match.lastgroup != "space":
            tokens.append(_make_token(match, tokens))
            position = tokens[-1].end
        else:
            position = match.end()
    tokens.append(Token(TokenKind.END, "", None, end, end))
    return tokens


def normalize_whitespace(text: str) -> str:
    """Collapse whitespace to single spaces, which is the form in which names are compared."""
    return re.sub(rf"[{_SPACE}]+", " ", text).strip()


def is_name(text: str) -> bool:
    """Return whether a text is a valid name. A name can contain spaces and any of `. / - ' + *`."""
    return _NAME.fullmatch(text) is not None


def _make_token(match: re.Match[str], previous: list[Token]) -> Token:
    text = match[0]
    start = match.start()
    end = match.end()
    if match.lastgroup == "number":
        if text[0] == "." and previous and previous[-1].end == start and previous[-1].kind is not TokenKind.SIGN:
            return Token(TokenKind.SIGN, ".", ".", start, start + 1)  # member access, not a decimal point
        return Token(TokenKind.NUMBER, text, _parse_number(text, start), start, end)
    if match.lastgroup == "string":
        return Token(TokenKind.STRING, text, unescape(text[1:-1], start + 1), start, end)
    if match.lastgroup == "word":
        return Token(TokenKind.WORD, text, text, start, end)
    if match.lastgroup == "quoted":
        return Token(TokenKind.QUOTED, text, normalize_whitespace(text[1:-1]), start, end)
    return Token(TokenKind.SIGN, text, text, start, end)


def _parse_number(text: str, start: int) -> int | Decimal:
    if len(text) > _MAX_DIGITS:
        raise FeelSyntaxError(f"Expected a number of at most {_MAX_DIGITS} digits, but it is longer", start + 1)
    if text.isdigit():
        return int(text)
    number = Decimal(text)
    if abs(number.adjusted()) > _MAX_EXPONENT:
        raise FeelSyntaxError(f"Expected a number up to 1e{_MAX_EXPONENT}, but got {text}", start + 1)
    return number


def unescape(text: str, start: int) -> str:
    """Resolve the escapes of a string literal that begins at `start`.

    Raises:
        FeelSyntaxError: An escape does not denote a valid character.
    """
    if "\\" not in text:
        return text

    def resolve_escape(match: re.Match[str]) -> str:
        if match[3] is not None:
            return _SIMPLE_ESCAPES.get(match[3], match[0])
        code = int(match[1] or match[2], 16)
        if code > 0x10FFFF:  # noqa: PLR2004 - the highest Unicode code point
            raise FeelSyntaxError(f"Expected a character, but {match[0]} is none", start + match.start() + 1)
        return chr(code)

    unescaped = _ESCAPE.sub(resolve_escape, text)
    try:
        return unescaped.encode("utf-16", "surrogatepass").decode("utf-16")  # combines surrogate pairs
    except UnicodeDecodeError as error:
        raise FeelSyntaxError("Expected a pair of surrogates, but there is only half of one", start + 1) from error


def _invalid_token_error(text: str, position: int) -> FeelSyntaxError:
    if text[position] == '"':
        return FeelSyntaxError("Expected the string to end with a quotation mark, but it has no end", position + 1)
    if text[position] == "/":
        return FeelSyntaxError("Expected the comment to end with */, but it has no end", position + 1)
    if text[position] == "`":
        return FeelSyntaxError("Expected the name to end with a back-tick, but it has no end", position + 1)
    return FeelSyntaxError(f"Expected FEEL, but {text[position]!r} is none of its signs", position + 1)
