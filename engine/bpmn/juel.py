"""Translates values and conditions in the Unified Expression Language (`${…}`, `#{…}`) to FEEL.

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

from engine.bpmn.vocabulary import FEEL_WORDS

_OPENING: Final = re.compile(r"\\?[$#]\{")
_TOKEN: Final = re.compile(
    r"\s*(?:(?P<number>\d+(?:\.\d*)?(?:[eE][+-]?\d+)?|\.\d+(?:[eE][+-]?\d+)?)"
    r"|(?P<string>'(?:[^'\\]|\\.)*'|\"(?:[^\"\\]|\\.)*\")"
    r"|(?P<name>[^\W\d]\w*)"
    r"|(?P<sign>&&|\|\||==|!=|<=|>=|[-+*/%<>!?:.,()\[\]]))",
    re.DOTALL,
)
_VARIABLE: Final = re.compile(r"[^\W\d]\w*")
_LONGEST: Final = 10_000  # characters
_DEEPEST: Final = 50  # levels of nested brackets

_NO_VALUE: Final = "it is not a simple value or condition"
_CALL: Final = "it calls a method or function"
_OBJECT: Final = "it uses an object of the other engine"
_NAME: Final = "it uses a name that no variable can have"

# The objects that other engines offer to expressions in addition to the variables.
_OBJECTS: Final = frozenset({"execution", "task", "authenticatedUserId", "delegateTask", "caseExecution", "connector"})
# The Java engines' names for the multi-instance counters. Their `loopCounter` also differs: it starts at zero.
_COUNTERS: Final = {
    "nrOfInstances": "numberOfInstances",
    "nrOfActiveInstances": "numberOfActiveInstances",
    "nrOfCompletedInstances": "numberOfCompletedInstances",
}
_WORDS: Final = {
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

_IF, _OR, _AND, _COMPARISON, _SUM, _PRODUCT, _UNARY, _WHOLE = range(8)  # FEEL precedence, lowest first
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


class Untranslatable(ValueError):
    """Expected a value or condition without calls, but the expression is none; the reason is for people."""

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
    if len(text) > _LONGEST:
        raise Untranslatable(_NO_VALUE)
    parts = _parts(text.strip())
    if len(parts) == 1 and parts[0].is_expression:
        return _translate(parts[0].text)
    return " + ".join(f"string({_translate(part.text)})" if part.is_expression else quoted(part.text) for part in parts)


@lru_cache(maxsize=1_024)
def list_entries(text: str) -> tuple[tuple[str, ...], ...]:
    """Split a translatable text at the commas outside its expressions, and return the FEEL of each entry's parts."""
    entries: list[list[_Part]] = [[]]
    for part in _parts(text.strip()):
        first, *others = [part.text] if part.is_expression else re.split(r"\s*,\s*", part.text)
        entries[-1].append(_Part(first, part.is_expression))
        entries += [[_Part(other, is_expression=False)] for other in others]
    return tuple(
        tuple(_translate(part.text) if part.is_expression else quoted(part.text) for part in entry if part.text)
        for entry in entries
    )


def quoted(text: str) -> str:
    """Return a text as a FEEL string."""
    return f'"{"".join(_ESCAPES.get(character, character) for character in text)}"'


@dataclass(frozen=True, slots=True)
class _Part:
    text: str
    is_expression: bool


def _parts(text: str) -> list[_Part]:
    """Split a text into literal parts and expressions."""
    parts: list[_Part] = []
    literal = ""
    position = 0
    while opening := _OPENING.search(text, position):
        literal += text[position : opening.start()]
        if opening[0].startswith("\\"):
            literal += opening[0][1:]
            position = opening.end()
            continue
        end = _closing(text, opening.end())
        if literal:
            parts.append(_Part(literal, is_expression=False))
            literal = ""
        parts.append(_Part(text[opening.end() : end], is_expression=True))
        position = end + 1
    literal += text[position:]
    if literal:
        parts.append(_Part(literal, is_expression=False))
    return parts


def _closing(text: str, position: int) -> int:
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
    raise Untranslatable(_NO_VALUE)


def _translate(text: str) -> str:
    return _Reader(_tokens(text)).whole()


def _tokens(text: str) -> list[tuple[str, str]]:
    """Split an expression into (kind, text) pairs. Operators and punctuation have the kind "sign"."""
    tokens: list[tuple[str, str]] = []
    position = 0
    end = len(text.rstrip())
    while position < end:
        match = _TOKEN.match(text, position)
        if match is None:
            raise Untranslatable(_NO_VALUE)
        kind = str(match.lastgroup)
        word = match[kind]
        after_a_dot = bool(tokens) and tokens[-1] == ("sign", ".")
        if kind == "name" and word in _WORDS and not after_a_dot:
            kind = "sign"
            word = _WORDS[word]
        tokens.append((kind, word))
        position = match.end()
    return tokens


@dataclass(frozen=True, slots=True)
class _Feel:
    """A piece of FEEL text, with the precedence of its outermost operator."""

    text: str
    holds: int

    def within(self, level: int) -> str:
        """Return the text, in parentheses if its precedence is lower than `level`."""
        return self.text if self.holds >= level else f"({self.text})"


class _Reader:
    """A recursive descent parser that produces FEEL from the tokens of one expression."""

    def __init__(self, tokens: list[tuple[str, str]]) -> None:
        self._tokens = tokens
        self._place = 0
        self._depth = 0

    def whole(self) -> str:
        """Return the FEEL of all tokens."""
        fragment = self._choice()
        if self._place < len(self._tokens):
            raise Untranslatable(_NO_VALUE)
        return fragment.text

    def _take(self, *operators: str) -> str | None:
        """Consume and return the next token if it is one of the operators."""
        if self._place < len(self._tokens):
            kind, word = self._tokens[self._place]
            if kind == "sign" and word in operators:
                self._place += 1
                return word
        return None

    def _must(self, operator: str) -> None:
        if self._take(operator) is None:
            raise Untranslatable(_NO_VALUE)

    def _choice(self) -> _Feel:
        self._depth += 1
        if self._depth > _DEEPEST:
            raise Untranslatable(_NO_VALUE)
        fragment = self._row(self._and, "||")
        if self._take("?") is not None:
            if_true = self._choice()
            self._must(":")
            if_false = self._choice()
            fragment = _Feel(f"if {fragment.text} then {if_true.within(_OR)} else {if_false.within(_OR)}", _IF)
        self._depth -= 1
        return fragment

    def _and(self) -> _Feel:
        return self._row(self._equality, "&&")

    def _equality(self) -> _Feel:
        return self._row(self._order, "==", "!=")

    def _order(self) -> _Feel:
        return self._row(self._sum, "<", ">", "<=", ">=")

    def _sum(self) -> _Feel:
        return self._row(self._product, "+", "-")

    def _row(self, parse_operand: Callable[[], _Feel], *operators: str) -> _Feel:
        left = parse_operand()
        while (operator := self._take(*operators)) is not None:
            right = parse_operand()
            level, feel_operator = _BINARY[operator]
            left_level = level + 1 if level == _COMPARISON else level  # FEEL comparisons cannot be chained
            left = _Feel(f"{left.within(left_level)} {feel_operator} {right.within(level + 1)}", level)
        return left

    def _product(self) -> _Feel:
        left = self._unary()
        while (operator := self._take("*", "/", "%")) is not None:
            right = self._unary()
            if operator == "%":
                left = _Feel(f"modulo({left.text}, {right.text})", _WHOLE)
            else:
                left = _Feel(f"{left.within(_PRODUCT)} {operator} {right.within(_UNARY)}", _PRODUCT)
        return left

    def _unary(self) -> _Feel:
        prefixes: list[str] = []
        while (operator := self._take("-", "!", "empty")) is not None:
            prefixes.append(operator)
        fragment = self._value()
        for operator in reversed(prefixes):
            if operator == "-":
                fragment = _Feel(f"-{fragment.within(_WHOLE)}", _UNARY)
            elif operator == "!":
                fragment = _Feel(f"not({fragment.text})", _WHOLE)
            else:
                fragment = _emptiness(fragment)
        return fragment

    def _value(self) -> _Feel:
        fragment = self._primary()
        while (operator := self._take(".", "[", "(")) is not None:
            if operator == "(":
                raise Untranslatable(_CALL)
            fragment = self._member(fragment) if operator == "." else self._item(fragment)
        return fragment

    def _member(self, owner: _Feel) -> _Feel:
        kind, word = self._next()
        if kind != "name":
            raise Untranslatable(_NO_VALUE)
        if self._take("(") is not None:
            return self._method(owner, word)
        return _Feel(f"{owner.within(_WHOLE)}.{_name(word)}", _WHOLE)

    def _method(self, owner: _Feel, word: str) -> _Feel:
        if word == "equals":
            other = self._choice()
            self._must(")")
            return _Feel(f"{owner.within(_SUM)} = {other.within(_SUM)}", _COMPARISON)
        if word in ("size", "isEmpty") and self._take(")") is not None:
            return _Feel(f"count({owner.text})", _WHOLE) if word == "size" else _emptiness(owner)
        raise Untranslatable(_CALL)

    def _item(self, owner: _Feel) -> _Feel:
        kind, word = self._tokens[self._place] if self._place < len(self._tokens) else ("", "")
        inner = self._choice()
        self._must("]")
        if kind == "string" and inner.text == quoted(_unquoted(word)):
            return _Feel(f"get value({owner.text}, {inner.text})", _WHOLE)
        if kind == "number" and inner.text.isdigit():
            return _Feel(f"{owner.within(_WHOLE)}[{int(inner.text) + 1}]", _WHOLE)  # FEEL counts from one
        raise Untranslatable(_NO_VALUE)  # only the run-time value tells an index from a key

    def _primary(self) -> _Feel:
        if self._take("(") is not None:
            return self._bracketed()
        kind, word = self._next()
        if kind == "number":
            return _Feel(word.rstrip(".") if word.endswith(".") else word, _WHOLE)
        if kind == "string":
            return _Feel(quoted(_unquoted(word)), _WHOLE)
        if kind != "name":
            raise Untranslatable(_NO_VALUE)
        if word in ("true", "false", "null"):
            return _Feel(word, _WHOLE)
        is_called = self._place < len(self._tokens) and self._tokens[self._place][1] in ("(", ":")
        if is_called and self._is_function():
            raise Untranslatable(_CALL)
        if word in _OBJECTS:
            return self._variable_of_object()
        is_loop_counter = word == "loopCounter"
        return _Feel("loopCounter - 1", _SUM) if is_loop_counter else _Feel(_COUNTERS.get(word) or _name(word), _WHOLE)

    def _variable_of_object(self) -> _Feel:
        """Translate `execution.getVariable('name')` to the variable's name."""
        call = self._tokens[self._place : self._place + 5]
        call_syntax = [word for kind, word in call if kind != "string"]
        name = _unquoted(call[3][1]) if call_syntax == [".", "getVariable", "(", ")"] and call[3][0] == "string" else ""
        if not _VARIABLE.fullmatch(name):
            raise Untranslatable(_OBJECT)
        self._place += len(call)
        return _Feel(_name(name), _WHOLE)

    def _bracketed(self) -> _Feel:
        inner = self._choice()
        self._must(")")
        return inner

    def _is_function(self) -> bool:
        """Return whether a call `f(…)` or `p:f(…)` follows, rather than the colon of a ternary."""
        rest = self._tokens[self._place : self._place + 3]
        return rest[0] == ("sign", "(") or (
            len(rest) == 3 and rest[0] == ("sign", ":") and rest[1][0] == "name" and rest[2] == ("sign", "(")  # noqa: PLR2004
        )

    def _next(self) -> tuple[str, str]:
        if self._place >= len(self._tokens):
            raise Untranslatable(_NO_VALUE)
        self._place += 1
        return self._tokens[self._place - 1]


def _emptiness(value: _Feel) -> _Feel:
    return _Feel(f'list contains([null, "", [], {{}}], {value.text})', _WHOLE)


def _name(word: str) -> str:
    if word in FEEL_WORDS:
        raise Untranslatable(_NAME)
    return word


def _unquoted(word: str) -> str:
    return re.sub(r"\\(.)", r"\1", word[1:-1], flags=re.DOTALL)
