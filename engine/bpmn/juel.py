"""Translates values and conditions in the Unified Expression Language (`${…}`, `#{…}`) to FEEL.

Java process engines use this language under the name JUEL. FEEL is the expression language of this engine.

The grammar is that of JSR-341, chapter 1, without lambdas and assignments. The common methods `equals`, `size` and
`isEmpty` become FEEL operators and functions. Anything else that needs Java (methods, functions, the other engine's
objects) has no FEEL equivalent and is rejected with a reason.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from saanphaen.engine.bpmn.vocabulary import FEEL_KEYWORDS

_OPENING: Final = re.compile(r"\\?[$#]\{")
# Matches one token, such as `1.5e3`, `'text'`, `amount` or `&&`.
_TOKEN: Final = re.compile(
    r"\s*(?:(?P<number>\d+(?:\.\d*)?(?:[eE][+-]?\d+)?|\.\d+(?:[eE][+-]?\d+)?)"
    r"|(?P<string>'(?:[^'\\]|\\.)*'|\"(?:[^\"\\]|\\.)*\")"
    r"|(?P<name>[^\W\d]\w*)"
    r"|(?P<sign>&&|\|\||==|!=|<=|>=|[-+*/%<>!?:.,()\[\]]))",
    re.DOTALL,
)
_VARIABLE: Final = re.compile(r"[^\W\d]\w*")
_MAX_LENGTH: Final = 10_000  # characters
_MAX_DEPTH: Final = 50  # levels of nested brackets

_REASON_NOT_SIMPLE: Final = "it is not a simple value or condition"
_REASON_CALL: Final = "it calls a method or function"
_REASON_ENGINE_OBJECT: Final = "it uses an object of the other engine"
_REASON_RESERVED_NAME: Final = "it uses a name that no variable can have"

# The objects that other engines offer to expressions in addition to the variables.
_ENGINE_OBJECTS: Final = frozenset(
    {"execution", "task", "authenticatedUserId", "delegateTask", "caseExecution", "connector"}
)
# The Java engines' names for the multi-instance counters. Their `loopCounter` also differs: it starts at zero.
_COUNTERS: Final = {
    "nrOfInstances": "numberOfInstances",
    "nrOfActiveInstances": "numberOfActiveInstances",
    "nrOfCompletedInstances": "numberOfCompletedInstances",
}
_WORD_OPERATORS: Final = {
    "and": "&&",
    "or": "||",
    "not": "!",
    "eq": "==",
    "ne": "!=",
    "lt": "<",
    "gt": ">",
    "le": "<=",
    "ge": ">=",
    "div": "/",
    "mod": "%",
    "empty": "empty",
    "instanceof": "instanceof",
}
_ESCAPES: Final = {"\\": "\\\\", '"': '\\"', "\n": "\\n", "\r": "\\r", "\t": "\\t"}

_IF, _OR, _AND, _COMPARISON, _SUM, _PRODUCT, _UNARY, _ATOM = range(8)  # FEEL precedence, lowest first
_BINARY: Final[dict[str, tuple[int, str]]] = {
    "||": (_OR, "or"),
    "&&": (_AND, "and"),
    "==": (_COMPARISON, "="),
    "!=": (_COMPARISON, "!="),
    "<": (_COMPARISON, "<"),
    ">": (_COMPARISON, ">"),
    "<=": (_COMPARISON, "<="),
    ">=": (_COMPARISON, ">="),
    "+": (_SUM, "+"),
    "-": (_SUM, "-"),
    "*": (_PRODUCT, "*"),
    "/": (_PRODUCT, "/"),
}


# Raised when an expression has no FEEL equivalent. `reason` is shown to the diagram's author.
class Untranslatable(ValueError):
    """Expected a value or condition without calls, but got another expression; the reason is shown to users."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason


def is_juel(text: str) -> bool:
    """Return whether a text contains an expression in `${…}` or `#{…}`."""
    return "${" in text or "#{" in text


def to_feel(text: str) -> str:
    """Translate a single expression, or a text with embedded expressions, which becomes a concatenation.

    Raises:
        Untranslatable: The text calls Java or is not a valid expression.
    """
    if len(text) > _MAX_LENGTH:
        raise Untranslatable(_REASON_NOT_SIMPLE)
    parts = _split_template(text.strip())
    if len(parts) == 1 and parts[0].is_expression:
        return _translate(parts[0].text)
    return " + ".join(
        f"string({_translate(part.text)})" if part.is_expression else feel_string(part.text) for part in parts
    )


@lru_cache(maxsize=1_024)
def comma_list_to_feel(text: str) -> tuple[tuple[str, ...], ...]:
    """Split a translatable text at the commas outside its expressions, and return the FEEL of each entry's parts."""
    entries: list[list[_TemplatePart]] = [[]]
    for part in _split_template(text.strip()):
        first, *others = [part.text] if part.is_expression else re.split(r"\s*,\s*", part.text)
        entries[-1].append(_TemplatePart(first, part.is_expression))
        entries += [[_TemplatePart(other, is_expression=False)] for other in others]
    return tuple(
        tuple(_translate(part.text) if part.is_expression else feel_string(part.text) for part in entry if part.text)
        for entry in entries
    )


def feel_string(text: str) -> str:
    """Return a text as a FEEL string."""
    return f'"{"".join(_ESCAPES.get(character, character) for character in text)}"'


@dataclass(frozen=True, slots=True)
class _TemplatePart:
    text: str
    is_expression: bool


def _split_template(text: str) -> list[_TemplatePart]:
    """Split a text into literal parts and expressions."""
    parts: list[_TemplatePart] = []
    literal = ""
    position = 0
    while opening := _OPENING.search(text, position):
        literal += text[position : opening.start()]
        if opening[0].startswith("\\"):
            literal += opening[0][1:]
            position = opening.end()
            continue
        end = _find_closing_brace(text, opening.end())
        if literal:
            parts.append(_TemplatePart(literal, is_expression=False))
            literal = ""
        parts.append(_TemplatePart(text[opening.end() : end], is_expression=True))
        position = end + 1
    literal += text[position:]
    if literal:
        parts.append(_TemplatePart(literal, is_expression=False))
    return parts


def _find_closing_brace(text: str, position: int) -> int:
    """Return the position of the brace that ends an expression, ignoring braces in strings."""
    quote = ""
    while position < len(text):
        character = text[position]
        if quote:
            if character == "\\":
                position += 1
            elif character == quote:
                quote = ""
        elif character in "'\"":
            quote = character
        elif character == "}":
            return position
        position += 1
    raise Untranslatable(_REASON_NOT_SIMPLE)


def _translate(text: str) -> str:
    return _JuelParser(_tokenize(text)).parse()


def _tokenize(text: str) -> list[tuple[str, str]]:
    """Split an expression into (kind, text) pairs. Operators and punctuation have the kind "sign"."""
    tokens: list[tuple[str, str]] = []
    position = 0
    end = len(text.rstrip())
    while position < end:
        match = _TOKEN.match(text, position)
        if match is None:
            raise Untranslatable(_REASON_NOT_SIMPLE)
        kind = str(match.lastgroup)
        word = match[kind]
        after_a_dot = bool(tokens) and tokens[-1] == ("sign", ".")
        if kind == "name" and word in _WORD_OPERATORS and not after_a_dot:
            kind = "sign"
            word = _WORD_OPERATORS[word]
        tokens.append((kind, word))
        position = match.end()
    return tokens


@dataclass(frozen=True, slots=True)
class _FeelFragment:
    """A piece of FEEL text, with the precedence of its outermost operator."""

    text: str
    precedence: int

    def as_operand(self, level: int) -> str:
        """Return the text, in parentheses if its precedence is lower than `level`."""
        return self.text if self.precedence >= level else f"({self.text})"


class _JuelParser:
    """A recursive descent parser that produces FEEL from the tokens of one expression."""

    def __init__(self, tokens: list[tuple[str, str]]) -> None:
        self._tokens = tokens
        self._position = 0
        self._depth = 0

    def parse(self) -> str:
        """Return the FEEL of all tokens."""
        fragment = self._parse_ternary()
        if self._position < len(self._tokens):
            raise Untranslatable(_REASON_NOT_SIMPLE)
        return fragment.text

    def _accept(self, *operators: str) -> str | None:
        """Consume and return the next token if it is one of the operators."""
        if self._position < len(self._tokens):
            kind, word = self._tokens[self._position]
            if kind == "sign" and word in operators:
                self._position += 1
                return word
        return None

    def _expect(self, operator: str) -> None:
        if self._accept(operator) is None:
            raise Untranslatable(_REASON_NOT_SIMPLE)

    def _parse_ternary(self) -> _FeelFragment:
        self._depth += 1
        if self._depth > _MAX_DEPTH:
            raise Untranslatable(_REASON_NOT_SIMPLE)
        fragment = self._parse_binary(self._parse_and, "||")
        if self._accept("?") is not None:
            if_true = self._parse_ternary()
            self._expect(":")
            if_false = self._parse_ternary()
            fragment = _FeelFragment(
                f"if {fragment.text} then {if_true.as_operand(_OR)} else {if_false.as_operand(_OR)}", _IF
            )
        self._depth -= 1
        return fragment

    def _parse_and(self) -> _FeelFragment:
        return self._parse_binary(self._parse_equality, "&&")

    def _parse_equality(self) -> _FeelFragment:
        return self._parse_binary(self._parse_comparison, "==", "!=")

    def _parse_comparison(self) -> _FeelFragment:
        return self._parse_binary(self._parse_sum, "<", ">", "<=", ">=")

    def _parse_sum(self) -> _FeelFragment:
        return self._parse_binary(self._parse_product, "+", "-")

    def _parse_binary(self, parse_operand: Callable[[], _FeelFragment], *operators: str) -> _FeelFragment:
        left = parse_operand()
        while (operator := self._accept(*operators)) is not None:
            right = parse_operand()
            level, feel_operator = _BINARY[operator]
            left_level = level + 1 if level == _COMPARISON else level  # FEEL comparisons cannot be chained
            left = _FeelFragment(f"{left.as_operand(left_level)} {feel_operator} {right.as_operand(level + 1)}", level)
        return left

    def _parse_product(self) -> _FeelFragment:
        left = self._parse_unary()
        while (operator := self._accept("*", "/", "%")) is not None:
            right = self._parse_unary()
            if operator == "%":
                left = _FeelFragment(f"modulo({left.text}, {right.text})", _ATOM)
            else:
                left = _FeelFragment(f"{left.as_operand(_PRODUCT)} {operator} {right.as_operand(_UNARY)}", _PRODUCT)
        return left

    def _parse_unary(self) -> _FeelFragment:
        prefixes: list[str] = []
        while (operator := self._accept("-", "!", "empty")) is not None:
            prefixes.append(operator)
        fragment = self._parse_postfix()
        for operator in reversed(prefixes):
            if operator == "-":
                fragment = _FeelFragment(f"-{fragment.as_operand(_ATOM)}", _UNARY)
            elif operator == "!":
                fragment = _FeelFragment(f"not({fragment.text})", _ATOM)
            else:
                fragment = _is_empty_fragment(fragment)
        return fragment

    def _parse_postfix(self) -> _FeelFragment:
        fragment = self._parse_primary()
        while (operator := self._accept(".", "[", "(")) is not None:
            if operator == "(":
                raise Untranslatable(_REASON_CALL)
            fragment = self._parse_member(fragment) if operator == "." else self._parse_subscript(fragment)
        return fragment

    def _parse_member(self, owner: _FeelFragment) -> _FeelFragment:
        kind, word = self._next_token()
        if kind != "name":
            raise Untranslatable(_REASON_NOT_SIMPLE)
        if self._accept("(") is not None:
            return self._parse_method_call(owner, word)
        return _FeelFragment(f"{owner.as_operand(_ATOM)}.{_require_valid_name(word)}", _ATOM)

    def _parse_method_call(self, owner: _FeelFragment, word: str) -> _FeelFragment:
        if word == "equals":
            other = self._parse_ternary()
            self._expect(")")
            return _FeelFragment(f"{owner.as_operand(_SUM)} = {other.as_operand(_SUM)}", _COMPARISON)
        if word in ("size", "isEmpty") and self._accept(")") is not None:
            return _FeelFragment(f"count({owner.text})", _ATOM) if word == "size" else _is_empty_fragment(owner)
        raise Untranslatable(_REASON_CALL)

    def _parse_subscript(self, owner: _FeelFragment) -> _FeelFragment:
        kind, word = self._tokens[self._position] if self._position < len(self._tokens) else ("", "")
        inner = self._parse_ternary()
        self._expect("]")
        if kind == "string" and inner.text == feel_string(_unquoted(word)):
            return _FeelFragment(f"get value({owner.text}, {inner.text})", _ATOM)
        if kind == "number" and inner.text.isdigit():
            return _FeelFragment(f"{owner.as_operand(_ATOM)}[{int(inner.text) + 1}]", _ATOM)  # FEEL counts from one
        raise Untranslatable(_REASON_NOT_SIMPLE)  # only the run-time value tells an index from a key

    def _parse_primary(self) -> _FeelFragment:
        if self._accept("(") is not None:
            return self._parse_parenthesized()
        kind, word = self._next_token()
        if kind == "number":
            return _FeelFragment(word.rstrip(".") if word.endswith(".") else word, _ATOM)
        if kind == "string":
            return _FeelFragment(feel_string(_unquoted(word)), _ATOM)
        if kind != "name":
            raise Untranslatable(_REASON_NOT_SIMPLE)
        if word in ("true", "false", "null"):
            return _FeelFragment(word, _ATOM)
        is_called = self._position < len(self._tokens) and self._tokens[self._position][1] in ("(", ":")
        if is_called and self._is_function():
            raise Untranslatable(_REASON_CALL)
        if word in _ENGINE_OBJECTS:
            return self._parse_get_variable()
        is_loop_counter = word == "loopCounter"
        return (
            _FeelFragment("loopCounter - 1", _SUM)
            if is_loop_counter
            else _FeelFragment(_COUNTERS.get(word) or _require_valid_name(word), _ATOM)
        )

    def _parse_get_variable(self) -> _FeelFragment:
        """Translate `execution.getVariable('name')` to the variable's name."""
        call = self._tokens[self._position : self._position + 5]
        call_syntax = [word for kind, word in call if kind != "string"]
        name = _unquoted(call[3][1]) if call_syntax == [".", "getVariable", "(", ")"] and call[3][0] == "string" else ""
        if not _VARIABLE.fullmatch(name):
            raise Untranslatable(_REASON_ENGINE_OBJECT)
        self._position += len(call)
        return _FeelFragment(_require_valid_name(name), _ATOM)

    def _parse_parenthesized(self) -> _FeelFragment:
        inner = self._parse_ternary()
        self._expect(")")
        return inner

    def _is_function(self) -> bool:
        """Return whether a call `f(…)` or `p:f(…)` follows, rather than the colon of a ternary."""
        rest = self._tokens[self._position : self._position + 3]
        return rest[0] == ("sign", "(") or (
            len(rest) == 3 and rest[0] == ("sign", ":") and rest[1][0] == "name" and rest[2] == ("sign", "(")  # noqa: PLR2004
        )

    def _next_token(self) -> tuple[str, str]:
        if self._position >= len(self._tokens):
            raise Untranslatable(_REASON_NOT_SIMPLE)
        self._position += 1
        return self._tokens[self._position - 1]


def _is_empty_fragment(value: _FeelFragment) -> _FeelFragment:
    return _FeelFragment(f'list contains([null, "", [], {{}}], {value.text})', _ATOM)


def _require_valid_name(word: str) -> str:
    if word in FEEL_KEYWORDS:
        raise Untranslatable(_REASON_RESERVED_NAME)
    return word


def _unquoted(word: str) -> str:
    return re.sub(r"\\(.)", r"\1", word[1:-1], flags=re.DOTALL)
