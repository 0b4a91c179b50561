"""Parses operands: literals, names, paths, filters, calls, lists, contexts, ranges, `if` and `for`.

A FEEL name can contain operators and keywords, so the parser is told of the names that the expression itself defines. A
name's spelling is the tuple of its tokens' texts.
"""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Callable
from decimal import Decimal
from typing import Final, TypeVar

from saanphaen.engine.feel.errors import FeelSyntaxError
from saanphaen.engine.feel.limits import MAX_CHAIN
from saanphaen.engine.feel.moments import read_at_literal
from saanphaen.engine.feel.names import Spelling, spelling_of
from saanphaen.engine.feel.numeric import negate
from saanphaen.engine.feel.parsing_types import TypeParser
from saanphaen.engine.feel.tokens import KEYWORDS, TokenKind, is_name
from saanphaen.engine.feel.tree import (
    Call,
    Context,
    Filter,
    For,
    FunctionLiteral,
    If,
    Iterator,
    ListLiteral,
    Literal,
    Name,
    Negation,
    Node,
    Path,
    Quantified,
    RangeLiteral,
)
from saanphaen.engine.feel.values import FeelType

T = TypeVar("T")

_CONSTANTS: Final = {"true": True, "false": False, "null": None}
_OPENING_KEYWORDS: Final = frozenset({"if", "for", "some", "every", "function", "true", "false", "null"})


class OperandParser(TypeParser):
    """The part of the parser that reads operands."""

    _in_range_end = False  # true while parsing the end of a range, which `[` can close, as in `[1..2[`

    @abstractmethod
    def expression(self) -> Node:
        """Parse a whole expression."""

    @abstractmethod
    def inner_expression(self) -> Node:
        """Parse a nested expression, which can also be a comparison such as `< 5` (the range below 5)."""

    @abstractmethod
    def addition(self) -> Node:
        """Parse an expression without comparisons."""

    def unary(self) -> Node:
        """Parse an operand with any leading minus signs."""
        if not self.at_symbol("-"):
            return self._parse_postfix(self._parse_primary())
        with self.nesting_level():
            self.advance()
            operand = self.unary()
        # Fold the minus sign into a number literal.
        value = operand.value if isinstance(operand, Literal) else None
        if isinstance(value, int | Decimal) and not isinstance(value, bool):
            return Literal(negate(value) if value else value)  # Zero has no sign.
        return Negation(operand)

    def _parse_postfix(self, base: Node) -> Node:
        """Parse the member accesses, filters and calls that follow an operand."""
        step_count = 0
        while self.at_symbol(".", "[", "("):
            step_count += 1
            if step_count > MAX_CHAIN:
                raise self.syntax_error(f"at most {MAX_CHAIN} steps of a path")
            if (
                self.at_symbol("[")
                and self._in_range_end
                and not self._can_begin_operand(self.ahead().text, self.ahead().kind)
            ):
                break
            if self.accept("."):
                with self.with_known_names(_literal_context_keys(base)):
                    base = Path(base, self._parse_member_name())
            elif self.accept("["):
                with self.with_known_names(_literal_context_keys(base)):
                    base = Filter(base, self._parse_bracketed("]"))
            else:
                self.advance()
                base = self._parse_call(base)
        return base

    def _can_begin_operand(self, text: str, kind: TokenKind) -> bool:
        """Return whether a token can begin an operand."""
        if kind is TokenKind.SIGN:
            return text in ("(", "-", "@", "{")
        if kind is TokenKind.WORD:
            return text not in KEYWORDS or text in _OPENING_KEYWORDS
        return kind is not TokenKind.END

    def _parse_member_name(self) -> str:
        token = self.token
        if token.kind is TokenKind.WORD and token.text in KEYWORDS:
            return self.advance().text
        return self.name()

    def _parse_primary(self) -> Node:
        token = self.token
        if token.kind in (TokenKind.NUMBER, TokenKind.STRING):
            return Literal(self.advance().value)
        if token.kind is TokenKind.QUOTED:
            return Name(self.name())
        if token.kind is TokenKind.WORD:
            return self._parse_keyword_or_name(token.text)
        rule = {
            "(": self._parse_parentheses,
            "[": self._parse_list_or_range,
            "]": self._parse_list_or_range,
            "{": self._parse_context,
            "@": self._parse_temporal_literal,
        }.get(token.text)
        if rule is None:
            raise self.syntax_error("a value")
        return rule()

    def _parse_keyword_or_name(self, word: str) -> Node:
        if word in _CONSTANTS:
            self.advance()
            return Literal(_CONSTANTS[word])
        if word == "if":
            return self._parse_if()
        if word == "for":
            return self._parse_for()
        if word in ("some", "every") and self._is_quantified():
            return self._parse_quantified()
        if word == "function" and self.ahead().text == "(":
            return self._parse_function()
        if word in KEYWORDS:
            raise self.syntax_error("a value")
        return Name(self.name())

    def _parse_temporal_literal(self) -> Node:
        self.advance()
        token = self.token
        if token.kind is not TokenKind.STRING:
            raise self.syntax_error('a date, time or duration between quotation marks after "@"')
        value = read_at_literal(token.value)
        if value is None:
            raise FeelSyntaxError(
                f"Expected a date, time or duration after '@', but got {token.text[:40]}", token.start + 1
            )
        self.advance()
        return Literal(value)

    # -- brackets -----------------------------------------------------------------------------------------------------

    def _parse_bracketed(self, end: str) -> Node:
        """Parse an expression and its closing bracket."""
        inner = self._parse_nested()
        self.expect(end)
        return inner

    def _parse_parentheses(self) -> Node:
        self.advance()
        inner = self._parse_nested()
        if self.accept(".."):
            return self._parse_range_end(inner, start_included=False)
        self.expect(")")
        return inner

    def _parse_list_or_range(self) -> Node:
        closed = self.advance().text == "["
        if closed and self.at_symbol("]") and not self._begins_range():
            self.advance()
            return ListLiteral(())
        first = self._parse_nested()
        if self.accept(".."):
            return self._parse_range_end(first, start_included=closed)
        if not closed:
            raise self.syntax_error("'..'")
        items = [first]
        while self.accept(","):
            items.append(self._parse_nested())
        self.expect("]")
        return ListLiteral(tuple(items))

    def _begins_range(self) -> bool:
        """Return whether a `]` is the open start of a range, as in `[ ]1..2[ ]`.

        If a literal follows the bracket, it cannot be the end of a list.
        """
        following = self.ahead()
        return following.kind in (TokenKind.NUMBER, TokenKind.STRING) or following.text == "@"

    def _parse_nested(self) -> Node:
        return self._parse_enclosed(self.inner_expression)

    def _parse_enclosed(self, rule: Callable[[], T]) -> T:
        """Apply a rule to text between brackets or keywords, where `[` never closes an outer range."""
        was_in_range_end = self._in_range_end
        self._in_range_end = False
        parsed = rule()
        self._in_range_end = was_in_range_end
        return parsed

    def _parse_range_end(self, start: Node, *, start_included: bool) -> Node:
        was_in_range_end = self._in_range_end
        self._in_range_end = True
        with self.nesting_level():
            end = self.addition()
        self._in_range_end = was_in_range_end
        if not self.at_symbol("]", ")", "["):
            raise self.syntax_error("']', ')' or '[' at the end of the range")
        return RangeLiteral(start, end, start_included, self.advance().text == "]")

    def _parse_context(self) -> Node:
        self.advance()
        entries: list[tuple[str, Node]] = []
        names: dict[Spelling, str] = {}
        while not self.at_symbol("}"):
            if entries:
                self.expect(",")
            spelling, name = self._parse_key()
            self.expect(":")
            with self.with_known_names(names):
                entries.append((name, self._parse_nested()))
            names[spelling] = name
        self.advance()
        return Context(tuple(entries))

    def _parse_key(self) -> tuple[Spelling, str]:
        if self.token.kind in (TokenKind.STRING, TokenKind.QUOTED):
            return (), str(self.advance().value)
        key = self.read_name_until(":")
        if key is None:
            raise self.syntax_error("a name and ':'")
        return key

    # -- calls and functions ------------------------------------------------------------------------------------------

    def _parse_call(self, function: Node) -> Node:
        arguments: list[Node] = []
        names: list[str] = []
        while not self.at_symbol(")"):
            if arguments:
                self.expect(",")
            named = self.read_name_until(":")
            if named is not None:
                self.advance()
                names.append(named[1])
            arguments.append(self._parse_nested())
            if names and len(names) != len(arguments):
                raise self.syntax_error("arguments that are all named, or none")
        self.advance()
        return Call(function, tuple(arguments), tuple(names) if names else None)

    def _parse_function(self) -> Node:
        self.advance()
        self.advance()
        parameters: list[tuple[str, FeelType | None]] = []
        names: dict[Spelling, str] = {}
        while not self.at_symbol(")"):
            if parameters:
                self.expect(",")
            parameter = self.read_name_until(":", ",", ")")
            if parameter is None:
                raise self.syntax_error("the name of a parameter")
            spelling, name = parameter
            names[spelling] = name
            parameters.append((name, self.type() if self.accept(":") else None))
        self.advance()
        external = self.at_word("external") and self.ahead().text == "{" and self.accept_word("external")
        with self.with_known_names(names):
            body = self._parse_nested()
        return FunctionLiteral(tuple(parameters), None if external else body)

    # -- conditions and loops -----------------------------------------------------------------------------------------

    def _parse_if(self) -> Node:
        branches = []
        while self.accept_word("if"):
            condition = self._parse_nested()
            self.expect_word("then")
            branches.append((condition, self._parse_nested()))
            self.expect_word("else")
        return If(tuple(branches), self._parse_nested())

    def _parse_for(self) -> Node:
        self.advance()
        iterators, names = self._parse_iterators("return")
        with self.with_known_names({**names, spelling_of("partial"): "partial"}):
            return For(iterators, self._parse_nested())

    def _is_quantified(self) -> bool:
        return self.ahead().kind is TokenKind.WORD and self.ahead().text not in KEYWORDS

    def _parse_quantified(self) -> Node:
        every = self.advance().text == "every"
        iterators, names = self._parse_iterators("satisfies")
        with self.with_known_names(names):
            return Quantified(every, iterators, self._parse_nested())

    def _parse_iterators(self, end: str) -> tuple[tuple[Iterator, ...], dict[Spelling, str]]:
        iterators: list[Iterator] = []
        names: dict[Spelling, str] = {}
        while not iterators or self.accept(","):
            variable = self.read_name_until("in")
            if variable is None:
                raise self.syntax_error("a name and 'in'")
            self.advance()
            with self.with_known_names(names):
                source = self._parse_nested()
                last = self._parse_nested() if self.accept("..") else None
            spelling, name = variable
            iterators.append(Iterator(name, source, last))
            names[spelling] = name
        self.expect_word(end)
        return tuple(iterators), names


def _literal_context_keys(base: Node) -> dict[Spelling, str]:
    """Return the keys of a context literal, or of the context literals in a list literal."""
    nodes = base.items if isinstance(base, ListLiteral) else (base,)
    contexts = [node for node in nodes if isinstance(node, Context)]
    return {spelling_of(name): name for context in contexts for name, _ in context.entries if is_name(name)}
