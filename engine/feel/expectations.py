"""Finds what an expression takes for granted about its variables, without evaluating it.

`5000 < amount` expects a number, and `list contains(tickets, "air")` a list of strings in which "air" can occur.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from saanphaen.engine.feel import tree
from saanphaen.engine.feel.free_names import free_names
from saanphaen.engine.feel.tree import Node, walk_nodes
from saanphaen.engine.feel.values import FeelValueKind, kind_of

_BOOLEAN: Final = FeelValueKind.BOOLEAN.value
_DATE: Final = FeelValueKind.DATE.value
_NUMBER: Final = FeelValueKind.NUMBER.value
_STRING: Final = FeelValueKind.STRING.value
# The kind of a function's first argument, where it takes only one kind.
_ARGUMENT_KINDS: Final = {
    "not": _BOOLEAN,
    **dict.fromkeys(("contains", "starts with", "ends with", "matches", "substring", "split"), _STRING),
    **dict.fromkeys(("string length", "upper case", "lower case"), _STRING),
    **dict.fromkeys(("floor", "ceiling", "decimal", "modulo", "odd", "even"), _NUMBER),
}
_RESULT_KINDS: Final = {"date": _DATE, "today": _DATE}


class Expectation(NamedTuple):
    """One use of a variable or dotted path. `kind` is a FEEL type, such as `number`, or empty if any will do."""

    variable: str
    kind: str = ""
    texts: tuple[str, ...] = ()  # The strings to which it is expected to be equal.
    is_list: bool | None = None  # With True, `kind` and `texts` are those of its items. None accepts both.


def expectations_in(expression: Node) -> list[Expectation]:
    """Return the uses of the variables that an expression does not define itself."""
    free = free_names(expression)
    found = (*_as_kind(expression, _BOOLEAN), *_of_all_parts(expression))
    return [use for use in found if use.variable.partition(".")[0] in free]


def _of_all_parts(expression: Node) -> Iterator[Expectation]:
    for node in walk_nodes(expression):
        yield from (*_as_kind(node, ""), *_of_comparison(node), *_of_operands(node))


def _of_comparison(node: Node) -> Iterator[Expectation]:
    match node:
        case tree.Comparison(_, items, tree.ListLiteral(listed)):
            yield from (use._replace(is_list=True) for use in _compared(items, listed, is_equality=True))
        case tree.Comparison(sign, left, right):
            yield from _compared(left, [right], is_equality=sign in {"=", "!="})
            yield from _compared(right, [left], is_equality=sign in {"=", "!="})
        case tree.Between(value, low, high):
            yield from _compared(value, [low, high], is_equality=False)
        case tree.In(value, tests):
            yield from _compared(value, tests, is_equality=True)
            for test in tests:  # as in `"air" in tickets`, which also accepts a single value
                yield from (use._replace(is_list=None) for use in _compared(test, [value], is_equality=True))


def _of_operands(node: Node) -> Iterator[Expectation]:
    match node:
        case tree.Conjunction(parts) | tree.Disjunction(parts):
            yield from (use for part in parts for use in _as_kind(part, _BOOLEAN))
        case tree.If(branches):
            yield from (use for condition, _value in branches for use in _as_kind(condition, _BOOLEAN))
        case tree.Quantified(_, iterators, condition):
            yield from (use for iterator in iterators for use in _of_iterated(iterator, condition))
        case tree.Call(tree.Name("list contains"), (items, item), None):
            yield from (use._replace(is_list=True) for use in _compared(items, [item], is_equality=True))
        case tree.Call(tree.Name(function), (first, *_), None) if function in _ARGUMENT_KINDS:
            yield from _as_kind(first, _ARGUMENT_KINDS[function])


def _of_iterated(iterator: tree.Iterator, condition: Node) -> Iterator[Expectation]:
    if (items := _path_of(iterator.source)) and iterator.last is None:
        yield Expectation(items, is_list=True)
        uses = (use for use in _of_all_parts(condition) if use.variable == iterator.name)
        yield from (use._replace(variable=items, is_list=True) for use in uses)


def _compared(value: Node, others: Sequence[Node], *, is_equality: bool) -> Iterator[Expectation]:
    """Yield the expectations of comparing a value with each of `others`, which may be lists and ranges."""
    for other in others:
        match other:
            case tree.ListLiteral(items):
                yield from _compared(value, items, is_equality=is_equality)
            case tree.RangeLiteral(start, end):
                yield from _compared(value, [start, end], is_equality=False)
            case tree.UnaryRange(sign, end):
                yield from _compared(value, [end], is_equality=sign in {"=", "!="})
            case tree.Literal(str(text)) if is_equality:
                yield from (use._replace(texts=(text,)) for use in _as_kind(value, _STRING))
            case _:
                yield from _as_kind(value, _evident_kind(other))


def _as_kind(value: Node, kind: str) -> Iterator[Expectation]:
    """Yield the variables that must be of a kind for a value to be of that kind."""
    match value:
        case tree.Negation(operand):
            yield from _as_kind(operand, kind)
        case tree.Chain(first, rest) if kind == _NUMBER:
            yield from (use for part in (first, *(part for _sign, part in rest)) for use in _as_kind(part, kind))
        case tree.Call(tree.Name("get or else"), (first, _), None):
            yield from _as_kind(first, kind)
        case _ if variable := _path_of(value):
            yield Expectation(variable, kind, is_list=False if kind else None)


def _evident_kind(node: Node) -> str:
    match node:
        case tree.Literal(value) if value is not None:
            return kind_of(value).value
        case tree.Negation(operand):
            return _evident_kind(operand)
        case tree.Call(tree.Name(function)):
            return _RESULT_KINDS.get(function, "")
        case tree.Chain(first, rest) if all(_evident_kind(part) == _NUMBER for _sign, part in rest):
            return _NUMBER if _evident_kind(first) == _NUMBER else ""
    return ""


def _path_of(node: Node) -> str:
    if isinstance(node, tree.Path):
        return f"{base}.{node.name}" if (base := _path_of(node.base)) else ""
    return node.name if isinstance(node, tree.Name) else ""
