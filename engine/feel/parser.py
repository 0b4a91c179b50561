"""Parses tokens into a syntax tree by operator precedence, following DMN 1.5, 10.3.1.2."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from typing_extensions import override

from saanphaen.engine.feel.errors import FeelSyntaxError
from saanphaen.engine.feel.limits import MAX_CHAIN
from saanphaen.engine.feel.names import Spelling
from saanphaen.engine.feel.parsing_operands import OperandParser
from saanphaen.engine.feel.tokens import Token, TokenKind, tokenize
from saanphaen.engine.feel.tree import (
    Between,
    Chain,
    Comparison,
    Conjunction,
    Disjunction,
    In,
    InstanceOf,
    Node,
    Tests,
    UnaryRange,
)
from saanphaen.engine.feel.values import FeelType

_OR, _AND, _COMPARE, _ADD, _MULTIPLY, _POWER, _INSTANCE = range(1, 8)
_SYMBOL_PRECEDENCE: Final = {
    **dict.fromkeys(("=", "!=", "<", "<=", ">", ">="), _COMPARE),
    **dict.fromkeys(("+", "-"), _ADD),
    **dict.fromkeys(("*", "/"), _MULTIPLY),
    "**": _POWER,
}
_KEYWORD_PRECEDENCE: Final = {"or": _OR, "and": _AND, "between": _COMPARE, "in": _COMPARE, "instance": _INSTANCE}
COMPARISONS: Final = ("=", "!=", "<", "<=", ">", ">=")


@dataclass(frozen=True, slots=True)
class Vocabulary:
    """The named types, and the names containing operators or keywords, that an expression can use."""

    names: frozenset[tuple[Spelling, str]] = frozenset()
    types: Mapping[str, FeelType] = field(default_factory=dict)

    def with_names(self, names: frozenset[tuple[Spelling, str]]) -> Vocabulary:
        """Return a copy of the vocabulary with these names added."""
        return Vocabulary(self.names | names, self.types)


EMPTY_VOCABULARY: Final = Vocabulary()


def parse(text: str, tokens: Sequence[Token], vocabulary: Vocabulary = EMPTY_VOCABULARY) -> Node:
    """Parse an expression.

    Raises:
        FeelSyntaxError: The text is not a valid expression.
    """
    return _parse_to_end(_create_parser(text, tokens, vocabulary), _Parser.inner_expression)


def parse_tests(text: str, tokens: Sequence[Token], vocabulary: Vocabulary = EMPTY_VOCABULARY) -> Node:
    """Parse a list of unary tests.

    Raises:
        FeelSyntaxError: The text is not a valid list of unary tests.
    """
    return _parse_to_end(_create_parser(text, tokens, vocabulary), _Parser.unary_tests)


def parse_type(text: str, types: Mapping[str, FeelType]) -> FeelType:
    """Parse a type.

    Raises:
        FeelSyntaxError: The text is not a valid type.
    """
    parser = _create_parser(text, tokenize(text), Vocabulary(types=types))
    parsed_type = parser.type()
    if parser.token.kind is not TokenKind.END:
        raise parser.syntax_error("the end of the type")
    return parsed_type


def _create_parser(text: str, tokens: Sequence[Token], vocabulary: Vocabulary) -> _Parser:
    parser = _Parser(text, tokens, vocabulary.names)
    parser.types = vocabulary.types
    return parser


def _parse_to_end(parser: _Parser, rule: Callable[[_Parser], Node]) -> Node:
    try:
        node = rule(parser)
    except RecursionError as error:
        raise FeelSyntaxError("Expected less nesting", parser.token.start + 1) from error
    if parser.token.kind is not TokenKind.END:
        raise parser.syntax_error("an operator or the end")
    return node


class _Parser(OperandParser):
    """The complete parser, which adds operators and unary tests to `OperandParser`."""

    @override
    def expression(self) -> Node:
        with self.nesting_level():
            return self.operation(_OR)

    @override
    def inner_expression(self) -> Node:
        return self._parse_unary_range() if self.at_symbol(*COMPARISONS) else self.expression()

    def _parse_unary_range(self) -> Node:
        return UnaryRange(self.advance().text, self.addition())

    def unary_tests(self) -> Node:
        if self.at_symbol("-") and self.ahead().kind is TokenKind.END:
            self.advance()
            return Tests((), negated=False)
        if self.at_word("not") and self.ahead().text == "(":
            start = self._position
            self.advance()
            self.advance()
            tests = self._parse_test_list()
            if self.accept(")") and self.token.kind is TokenKind.END:
                return Tests(tests, negated=True)
            self._position = start
        return Tests(self._parse_test_list(), negated=False)

    def operation(self, min_precedence: int, left: Node | None = None) -> Node:
        """Parse operands joined by operators whose precedence is at least `min_precedence`."""
        left = self.unary() if left is None else left
        operator_count = 0
        while (level := self._next_precedence()) >= min_precedence:
            operator_count += 1
            if operator_count > MAX_CHAIN:
                raise self.syntax_error(f"at most {MAX_CHAIN} operators of different kinds in a row")
            left = self._parse_operator(left, level)
        return left

    @override
    def addition(self) -> Node:
        return self.operation(_ADD)

    def _next_precedence(self) -> int:
        """Return the precedence of the next token, or 0 if it is not an operator."""
        token = self.token
        if token.kind is TokenKind.SIGN:
            return _SYMBOL_PRECEDENCE.get(token.text, 0)
        if token.kind is TokenKind.WORD:
            if token.text == "instance" and self.ahead().text != "of":
                return 0
            return _KEYWORD_PRECEDENCE.get(token.text, 0)
        return 0

    def _parse_operator(self, left: Node, level: int) -> Node:
        if level in (_OR, _AND):
            return self._parse_logical(left, level)
        if level == _COMPARE:
            return self._parse_comparison(left)
        if level == _INSTANCE:
            self.advance()
            self.advance()
            return InstanceOf(left, self.type())
        rest = []
        while self._next_precedence() == level:
            symbol = self.advance().text
            rest.append((symbol, self.operation(level + 1)))
        return Chain(left, tuple(rest))

    def _parse_logical(self, left: Node, level: int) -> Node:
        word = "or" if level == _OR else "and"
        parts = [left]
        while self.accept_word(word):
            parts.append(self.operation(level + 1))
        return Disjunction(tuple(parts)) if level == _OR else Conjunction(tuple(parts))

    def _parse_comparison(self, left: Node) -> Node:
        word = self.advance().text
        if word == "between":
            low = self.addition()
            self.expect_word("and")
            return Between(left, low, self.addition())
        if word == "in":
            return In(left, self._parse_tests_after_in())
        return Comparison(word, left, self.addition())

    # -- unary tests ------------------------------------------------------------------------------------------------

    def _parse_tests_after_in(self) -> tuple[Node, ...]:
        if not self.at_symbol("("):
            return (self._parse_unary_range() if self.at_symbol(*COMPARISONS) else self.addition(),)
        with self.nesting_level():
            self.advance()
            tests = self._parse_enclosed(self._parse_test_list)
        if self.accept(".."):
            operand: Node = self._parse_range_end(tests[-1], start_included=False)
        else:
            self.expect(")")
            if len(tests) > 1 or isinstance(tests[0], UnaryRange):
                return tests
            operand = tests[0]
        return (self.operation(_ADD, self._parse_postfix(operand)),)  # the operand began with a bracket

    def _parse_test_list(self) -> tuple[Node, ...]:
        tests = [self.inner_expression()]
        while self.accept(","):
            tests.append(self.inner_expression())
        return tuple(tests)
