"""Checks the names and calls in decisions. FEEL evaluates a wrong one to null, so nothing else would reveal it."""

from __future__ import annotations

from collections import ChainMap, deque
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, fields, replace
from difflib import get_close_matches
from itertools import islice
from typing import Final

from lxml import etree

from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.parse_context import ParseContext
from saanphaen.engine.feel import tree
from saanphaen.engine.feel.arguments import Mismatch, Parameters, call_patterns, mismatches, required_parameters
from saanphaen.engine.feel.builtins import BUILTIN_PARAMETERS
from saanphaen.engine.feel.free_names import SPECIAL_FORMS
from saanphaen.engine.feel.names import NAME_SYMBOLS
from saanphaen.engine.feel.tree import Node
from saanphaen.engine.feel.values import FeelType, FeelValueKind
from saanphaen.engine.problems import Rule

_MAX_LISTED_NAMES: Final = 100
_MAX_UNKNOWN_NAMES: Final = 200  # The limit per decision, which bounds the search for similar names.
_SIMILARITY: Final = 0.8
_ARGUMENT_RULES: Final = {
    Mismatch.UNKNOWN: rules.DECISION_UNKNOWN_ARGUMENT,
    Mismatch.MISSING: rules.DECISION_MISSING_ARGUMENT,
    Mismatch.SURPLUS: rules.DECISION_SURPLUS_ARGUMENT,
}


@dataclass(frozen=True, slots=True)
class ValueShape:
    """The structure of a value as known before evaluation: a function's parameters or a context's members."""

    overloads: tuple[Parameters, ...] = ()
    members: Mapping[str, ValueShape] = field(default_factory=dict)
    may_have_more: bool = False  # a declared type permits further members


UNKNOWN: Final = ValueShape()


@dataclass(frozen=True, slots=True)
class XmlOrigin:
    """The place in the XML that a node was read from. It keeps the node alive so that its `id` stays unique."""

    node: Node
    xml: etree._Element
    place: str
    shape: ValueShape = UNKNOWN


@dataclass(frozen=True, slots=True)
class Logic:
    """The expression of a decision or knowledge model, with the origins of its parts by their `id`."""

    node: Node
    xml: etree._Element
    origins: Mapping[int, XmlOrigin]


@dataclass(frozen=True, slots=True)
class VisibleNames:
    """The names that a decision or knowledge model can read."""

    required: Mapping[str, ValueShape]
    model_names: frozenset[str]  # The names of all elements. An element is readable only if it is required.
    reads_variables: bool  # a decision also sees its caller's variables, but a knowledge model does not
    # Whether the element requires any input data that declares a variable.
    declares_inputs: bool


@dataclass(frozen=True, slots=True)
class _Scope:
    names: ChainMap[str, ValueShape]
    origin: XmlOrigin
    is_in_filter: bool = False  # Inside a filter, any name may be a member of the item.

    def inner(self, names: dict[str, ValueShape]) -> _Scope:
        return replace(self, names=self.names.new_child(names))


def function_shape(parameters: Iterable[str]) -> ValueShape:
    """Return the shape of a function that needs all these parameters."""
    return ValueShape((required_parameters(parameters),))


def type_shape(kind: FeelType) -> ValueShape:
    """Return the members that a declared type has directly, or that the items of a list type have."""
    item = kind.inner[0] if kind.name == FeelValueKind.LIST.value and kind.inner else kind
    return ValueShape(members={name: UNKNOWN for name, _ in item.members}, may_have_more=True)


def result_shape(logic: Logic) -> ValueShape:
    """Return the shape of the value of a decision or knowledge model."""
    with suppress(RecursionError):
        return _shape(logic.node, {}, logic.origins)
    return UNKNOWN


def check_references(logic: Logic, visible_names: VisibleNames, parse_context: ParseContext) -> None:
    """Report unknown names and functions, and calls whose arguments do not match the parameters."""
    with suppress(RecursionError):  # compiling the expression reports that it is too deep
        _Checker(logic, visible_names, parse_context).run()


def _shape(node: Node, names: Mapping[str, ValueShape], origins: Mapping[int, XmlOrigin]) -> ValueShape:
    if (origin := origins.get(id(node))) is not None and origin.shape is not UNKNOWN:
        return origin.shape
    shape = UNKNOWN
    match node:
        case tree.FunctionLiteral(parameters, body) if body is not None:
            shape = function_shape(name for name, _ in parameters)
        case tree.Context(entries):
            members: dict[str, ValueShape] = {}
            for name, value in entries:
                members[name] = _shape(value, members, origins)
            shape = ValueShape(members=members)
        case tree.Name(name):
            shape = names.get(name, UNKNOWN)
        case tree.Path(base, name):
            shape = _shape(base, names, origins).members.get(name, UNKNOWN)
        case tree.Foreign((inner,)):  # a type check, or a name with dots or operators
            shape = _shape(inner, names, origins)
    return shape


class _Checker:
    """Walks one expression, tracks the names in scope and reports invalid references."""

    def __init__(self, logic: Logic, visible_names: VisibleNames, parse_context: ParseContext) -> None:
        self._logic = logic
        self._visible_names = visible_names
        self._parse_context = parse_context
        self._bodies: deque[tuple[Node | None, _Scope]] = deque()
        self._unknown: set[str] = set()

    def run(self) -> None:
        """Check function bodies last, because a body also sees the context entries that follow its function."""
        origin = XmlOrigin(self._logic.node, self._logic.xml, "the boxed expression")
        self._bodies.append((self._logic.node, _Scope(ChainMap(dict(self._visible_names.required)), origin)))
        while self._bodies:
            self._visit(*self._bodies.popleft())

    def _visit(self, part: object, scope: _Scope) -> None:
        if isinstance(part, tuple):
            for inner in part:
                self._visit(inner, scope)
        elif isinstance(part, Node) and not isinstance(part, tree.Literal):
            origin = self._logic.origins.get(id(part))
            self._visit_node(part, scope if origin is None else _Scope(scope.names, origin, scope.is_in_filter))

    def _visit_node(self, node: Node, scope: _Scope) -> None:
        match node:
            case tree.Name(name):
                self._check_name(name, scope)
            case tree.Path():
                self._check_member(node, scope)
            case tree.Call():
                self._check_call(node, scope)
            case tree.FunctionLiteral(parameters, body):
                self._bodies.append((body, scope.inner({name: UNKNOWN for name, _ in parameters})))
            case tree.Context(entries):
                inner = scope.inner({})
                for name, value in entries:
                    self._visit(value, inner)
                    inner.names[name] = self._shape(value, inner)
            case tree.For() | tree.Quantified():
                self._visit_loop(node, scope.inner({}))
            case tree.Filter(base, condition):
                self._visit(base, scope)
                self._visit(condition, replace(scope.inner({"item": UNKNOWN}), is_in_filter=True))
            case _:
                self._visit(tuple(getattr(node, part.name) for part in fields(node)), scope)

    def _visit_loop(self, node: tree.For | tree.Quantified, scope: _Scope) -> None:
        for iterator in node.iterators:
            self._visit((iterator.source, iterator.last), scope)
            scope.names[iterator.name] = UNKNOWN
        if isinstance(node, tree.For):
            # In a FEEL `for` loop, `partial` is the list of results so far.
            self._visit(node.body, scope.inner({"partial": UNKNOWN}))
        else:
            self._visit(node.condition, scope)

    def _check_name(self, name: str, scope: _Scope) -> None:
        if name == "?" or name in BUILTIN_PARAMETERS or not self._is_new_unknown(name, scope):
            return
        visible_names = self._visible_names
        available = _limit_names(scope.names)
        if not visible_names.reads_variables or name in visible_names.model_names:
            self._report(rules.DECISION_UNKNOWN_NAME, scope, text=name, allowed=", ".join(available))
        elif visible_names.declares_inputs or _is_misspelling(name, available):
            self._report(rules.DECISION_UNDECLARED_NAME, scope, text=name, allowed=", ".join(available))

    def _check_member(self, node: tree.Path, scope: _Scope) -> None:
        self._visit(node.base, scope)
        owner = self._shape(node.base, scope)
        if owner.members and node.name not in owner.members and not scope.is_in_filter and _is_unambiguous(node.name):
            rule = rules.DECISION_UNDECLARED_NAME if owner.may_have_more else rules.DECISION_UNKNOWN_NAME
            self._report(rule, scope, text=node.name, allowed=", ".join(_limit_names(owner.members)))

    def _check_call(self, node: tree.Call, scope: _Scope) -> None:
        callee = node.function
        overloads = self._shape(callee, scope).overloads
        if not isinstance(callee, tree.Name):
            self._visit(callee, scope)
        elif callee.name in SPECIAL_FORMS:
            return  # `is defined` asks about a name that may well be unknown
        elif callee.name not in scope.names:
            overloads = BUILTIN_PARAMETERS.get(callee.name, ())
            if not overloads and self._is_new_unknown(callee.name, scope):
                self._report_function(callee.name, scope)
        name = _callee_name(callee)
        for mismatch, argument in mismatches(overloads, len(node.arguments), node.names) if overloads else ():
            allowed = call_patterns(name, overloads)
            self._report(_ARGUMENT_RULES[mismatch], scope, function=name, text=argument, allowed=allowed)
        self._visit(node.arguments, scope)

    def _report_function(self, name: str, scope: _Scope) -> None:
        functions = _limit_names(function for function, shape in scope.names.items() if shape.overloads)
        allowed = ", ".join([*functions, *get_close_matches(name, BUILTIN_PARAMETERS)])
        self._report(rules.DECISION_UNKNOWN_FUNCTION, scope, function=name, allowed=allowed)

    def _is_new_unknown(self, name: str, scope: _Scope) -> bool:
        """Return whether a name is unknown and has not been seen before, and remember it if so."""
        if name in scope.names or scope.is_in_filter or not _is_unambiguous(name):
            return False
        if name in self._unknown or len(self._unknown) >= _MAX_UNKNOWN_NAMES:
            return False
        self._unknown.add(name)
        return True

    def _shape(self, node: Node, scope: _Scope) -> ValueShape:
        return _shape(node, scope.names, self._logic.origins)

    def _report(self, rule: Rule, scope: _Scope, **facts: str) -> None:
        self._parse_context.report(rule, scope.origin.xml, place=scope.origin.place, **facts)


def _is_unambiguous(name: str) -> bool:
    """Return whether a name has only one reading. `a.b` and `a-b` may also be a path or a calculation."""
    return NAME_SYMBOLS.isdisjoint(name)


def _is_misspelling(name: str, available: list[str]) -> bool:
    """Return whether a name resembles an available name and differs in more than case, spaces and underscores.

    Some modelling tools label an input `Season` and read the variable `season`, which is not a mistake.
    """
    similar = get_close_matches(name, available, cutoff=_SIMILARITY)
    return bool(similar) and all(_normalize_name(other) != _normalize_name(name) for other in similar)


def _normalize_name(name: str) -> str:
    return "".join(name.casefold().replace("_", "").split())


def _limit_names(names: Iterable[str]) -> list[str]:
    return list(islice(names, _MAX_LISTED_NAMES))


def _callee_name(callee: Node) -> str:
    match callee:
        case tree.Name(name) | tree.Path(_, name):
            return name
        case tree.Foreign((inner,)):
            return _callee_name(inner)
    return "function"
