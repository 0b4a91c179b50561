"""Finds names that contain operators or keywords, such as `pre-bureau risk` or `profit and loss`.

`a-b` is a subtraction unless a variable is called `a-b`, and the variables are known only at evaluation. The candidates
for such names are therefore found once and looked up at each evaluation. Only those that exist change how the text is
parsed.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from saanphaen.engine.feel.limits import MAX_NAME_TOKENS
from saanphaen.engine.feel.tokens import KEYWORDS, Token, TokenKind, normalize_whitespace, tokenize

NAME_SYMBOLS: Final = frozenset("+-*/.")
# The texts of a name's tokens.
Spelling = tuple[str, ...]


@dataclass(frozen=True, slots=True)
class NameCandidate:
    """A sequence of words and operators that could be a single name.

    `bases` are the paths of the variables whose members are in scope at that position.
    """

    spelling: Spelling
    # variants to look up: as in the text, and without and with spaces around operators
    variants: tuple[str, ...]
    bases: tuple[tuple[str, ...], ...]
    # Whether the name follows a dot.
    is_member: bool


def spelling_of(name: str) -> Spelling:
    """Return the texts of a name's tokens, so that names can be compared regardless of whitespace."""
    return tuple(token.text for token in tokenize(name)[:-1])


def has_operator_or_keyword(spelling: Sequence[str]) -> bool:
    """Return whether a name contains an operator or keyword, so that the parser must be given it."""
    return any(part in NAME_SYMBOLS or part in KEYWORDS for part in spelling)


def find_candidates(text: str, tokens: Sequence[Token]) -> list[NameCandidate]:
    """Find the token sequences that could be single names, once for each spelling and set of bases."""
    unique_candidates: dict[tuple[Spelling, tuple[tuple[str, ...], ...]], NameCandidate] = {}
    for first, token in enumerate(tokens):
        if token.kind is not TokenKind.WORD or token.text in KEYWORDS or _follows_name_word(tokens, first):
            continue
        for last in _possible_name_ends(tokens, first):
            spelling = tuple(part.text for part in tokens[first : last + 1])
            bases, is_member = _find_base_paths(tokens, first)
            source_text = normalize_whitespace(text[token.start : tokens[last].end])
            variants = tuple(
                dict.fromkeys((source_text, _join_without_operator_spaces(spelling), _join_with_spaces(spelling)))
            )
            unique_candidates.setdefault((spelling, bases), NameCandidate(spelling, variants, bases, is_member))
    return list(unique_candidates.values())


def resolve_candidates(
    candidates_: Sequence[NameCandidate], variables: Mapping[str, Any]
) -> frozenset[tuple[Spelling, str]]:
    """Return the spellings of the candidates that exist in scope, each with its actual name."""
    known_names = set()
    for candidate in candidates_:
        for variant in candidate.variants:
            if not candidate.is_member and variant in variables:
                known_names.add((candidate.spelling, variant))
                break
            if candidate.bases and any(
                variant in members for members in _contexts_at_paths(candidate.bases, variables)
            ):
                known_names.add((candidate.spelling, variant))
                break
    return frozenset(known_names)


def _follows_name_word(tokens: Sequence[Token], index: int) -> bool:
    return index > 0 and tokens[index - 1].kind is TokenKind.WORD and tokens[index - 1].text not in KEYWORDS


def _possible_name_ends(tokens: Sequence[Token], first: int) -> Iterator[int]:
    """Yield each index at which a name with an operator or keyword can end, if it starts at `first`."""
    special = False
    for index in range(first + 1, min(first + MAX_NAME_TOKENS, len(tokens))):
        token = tokens[index]
        if token.kind is TokenKind.SIGN:
            if token.text not in NAME_SYMBOLS:
                return
            special = True
        elif token.kind in (TokenKind.WORD, TokenKind.NUMBER):
            special = special or token.text in KEYWORDS
            next_token = tokens[index + 1]
            at_boundary = next_token.kind is not TokenKind.WORD or next_token.text in KEYWORDS
            if special and at_boundary and token.text not in KEYWORDS:
                yield index
        else:
            return


def _find_base_paths(tokens: Sequence[Token], index: int) -> tuple[tuple[tuple[str, ...], ...], bool]:
    """Return the paths whose members are in scope at a token, and whether the token follows a dot.

    After a dot, this is the path before the dot. Otherwise, these are the paths of the enclosing filters.
    """
    if index > 0 and tokens[index - 1].text == ".":
        path = _path_before(tokens, index - 1)
        return ((path,) if path else ()), True
    filtered_paths = []
    depth = 0
    for earlier_index in range(index - 1, -1, -1):
        text = tokens[earlier_index].text if tokens[earlier_index].kind is TokenKind.SIGN else ""
        if text in ("]", ")", "}"):
            depth += 1
        elif text in ("[", "(", "{"):
            if depth == 0 and text == "[" and (path := _path_before(tokens, earlier_index)):
                filtered_paths.append(path)
            depth = max(0, depth - 1)
    return tuple(filtered_paths), False


def _path_before(tokens: Sequence[Token], end: int) -> tuple[str, ...]:
    """Return the path of plain names that ends before the token `end`, such as ("a", "b c") for `a.b c`."""
    path: list[str] = []
    index = end - 1
    while index >= 0 and tokens[index].kind is TokenKind.WORD and tokens[index].text not in KEYWORDS:
        words = [tokens[index].text]
        while index > 0 and tokens[index - 1].kind is TokenKind.WORD and tokens[index - 1].text not in KEYWORDS:
            index -= 1
            words.insert(0, tokens[index].text)
        path.insert(0, " ".join(words))
        if index < 2 or tokens[index - 1].text != ".":  # noqa: PLR2004 - a name and a full stop
            return tuple(path)
        index -= 2
    return ()


def _contexts_at_paths(bases: Sequence[tuple[str, ...]], variables: Mapping[str, Any]) -> Iterator[Mapping[str, Any]]:
    """Yield the context at each path. A list is represented by the first context in it."""
    for path in bases:
        value: Any = variables
        for name in path:
            value = value[name] if isinstance(value, Mapping) and name in value else None
            if isinstance(value, list | tuple):
                value = next((item for item in value if isinstance(item, Mapping)), None)
        if isinstance(value, Mapping):
            yield value


def _join_without_operator_spaces(spelling: Spelling) -> str:
    name = ""
    for part in spelling:
        needs_space = name and part not in NAME_SYMBOLS and name[-1] not in NAME_SYMBOLS
        name += f" {part}" if needs_space else part
    return name


def _join_with_spaces(spelling: Spelling) -> str:
    return " ".join(spelling)
