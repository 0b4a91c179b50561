"""Converts boxed expressions (DMN 1.5, 10.2.1) to the syntax trees of equivalent FEEL expressions.

A boxed expression is decision logic written as XML structure, such as a table, list or context. Throughout this module,
`place` is a phrase such as "a context entry" that locates a problem in its message.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, Final, cast

from lxml import etree

from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.ambiguous_names import with_path_and_calculation_fallbacks, with_path_fallbacks
from saanphaen.engine.decisions.hit_policies import MULTI_HIT_POLICIES
from saanphaen.engine.decisions.item_types import ItemTypes
from saanphaen.engine.decisions.parse_context import ParseContext, nearest_element_id
from saanphaen.engine.decisions.references import UNKNOWN, ValueShape, XmlOrigin
from saanphaen.engine.decisions.tables import read_table
from saanphaen.engine.decisions.trace import DecisionEvaluationState, shown
from saanphaen.engine.decisions.vocabulary import (
    BOXED_EXPRESSION_TAGS,
    IGNORED_TAGS,
    child,
    children,
    local_name,
    text_of,
)
from saanphaen.engine.feel import tree
from saanphaen.engine.feel.checked.faults import first_fault
from saanphaen.engine.feel.environment import Closure, Scope
from saanphaen.engine.feel.expression import vocabulary_of
from saanphaen.engine.feel.signatures import coerce_to_type
from saanphaen.engine.feel.tree import Node
from saanphaen.engine.feel.values import FeelType, FeelValueKind, Value

# The key of a context's unnamed result. No FEEL name looks like it.
_RESULT: Final = "result of the boxed context"
_FEEL: Final = "FEEL"


class BoxedReader:
    """Reads the boxed expressions of one DMN element.

    `owner` is that element's name. `names` are the names in scope, which the parser must know if they contain operator
    characters or keywords.
    """

    def __init__(self, owner: str, names: frozenset[str], types: ItemTypes, parse_context: ParseContext) -> None:
        self.owner = owner
        self.types = types
        self.parse_context = parse_context
        # The name and declared type of each variable that a table column reads.
        self.texts: list[tuple[str, FeelType]] = []
        # Where in the XML each node was read, by the node's `id()`.
        self.origins: dict[int, XmlOrigin] = {}
        self._vocabulary = vocabulary_of(names, types.feel_types())

    def expression(self, text: str, xml: etree._Element, place: str) -> Node:
        """Parse text as a FEEL expression."""
        node = self.parse_context.expression(text, xml, place, self._vocabulary)
        return self._record_origin(with_path_and_calculation_fallbacks(node, text, self._vocabulary), xml, place)

    def tests(self, text: str, xml: etree._Element, place: str) -> Node:
        """Parse text as FEEL unary tests."""
        node = self.parse_context.tests(text, xml, place, self._vocabulary)
        return self._record_origin(with_path_fallbacks(node, text, self._vocabulary), xml, place)

    def read_inner_expression(self, xml: etree._Element | None, place: str) -> Node:
        """Read the expression inside an XML element, and report a problem if the element has none."""
        expression_xml = None if xml is None else child(xml, *BOXED_EXPRESSION_TAGS)
        if expression_xml is None:
            if xml is not None:
                self.parse_context.report(rules.DECISION_EXPRESSION, xml, place=place)
            return tree.Literal(None)
        return self.read(expression_xml)

    def read(self, xml: etree._Element) -> Node:
        """Read an expression, and coerce its value to the type that it declares."""
        self._report_unknown_children(xml)
        return self._coerce_to_expression_type(_READERS[local_name(xml)](self, xml), xml)

    def function(self, xml: etree._Element) -> Node:
        """Read a function definition or a knowledge model's logic. A function not written in FEEL evaluates to null."""
        parameters = []
        for parameter in children(xml, "formalParameter"):
            reference = parameter.get("typeRef")
            kind = None if reference is None else self.types.type_of(reference, parameter).feel
            parameters.append((parameter.get("name", ""), kind))
        language = xml.get("kind") or _FEEL
        if language != _FEEL:
            self.parse_context.report(rules.DECISION_EXTERNAL, xml, kind=language)
            return tree.FunctionLiteral(tuple(parameters), None)
        return tree.FunctionLiteral(tuple(parameters), self.read_inner_expression(xml, "the function"))

    # One reader for each kind of boxed expression

    def _literal(self, xml: etree._Element) -> Node:
        text = text_of(xml)
        if not text:
            self.parse_context.report(rules.DECISION_EXPRESSION, xml, place="a literal expression")
            return tree.Literal(None)
        return self.expression(text, xml, "a literal expression")

    def _context(self, xml: etree._Element) -> Node:
        entries: list[tuple[str, Node]] = []
        has_result = False
        for entry in children(xml, "contextEntry"):
            value = self.read_inner_expression(entry, "a context entry")
            variable = child(entry, "variable")
            if variable is None:
                entries.append((_RESULT, value))
                has_result = True
            else:
                entries.append((variable.get("name", ""), self._coerce_to_variable_type(value, variable)))
        node = tree.Context(tuple(entries))
        return tree.Path(node, _RESULT) if has_result else node

    def _list(self, xml: etree._Element) -> Node:
        return tree.ListLiteral(tuple(self.read(item) for item in children(xml, *BOXED_EXPRESSION_TAGS)))

    def _relation(self, xml: etree._Element) -> Node:
        columns = list(children(xml, "column"))
        rows = []
        for row_number, row in enumerate(children(xml, "row"), start=1):
            cells = list(children(row, *BOXED_EXPRESSION_TAGS))
            if len(cells) != len(columns):
                facts = {"kind": "column", "expected": len(columns), "rule": row_number, "size": len(cells)}
                self.parse_context.report(rules.DECISION_ENTRIES, row, **facts)
            pairs = zip(columns, cells, strict=False)
            entries = tuple(
                (column.get("name", ""), self._coerce_to_variable_type(self.read(cell), column))
                for column, cell in pairs
            )
            rows.append(tree.Context(entries))
        return tree.ListLiteral(tuple(rows))

    def _invocation(self, xml: etree._Element) -> Node:
        function = self.read_inner_expression(xml, "an invocation")
        bindings = list(children(xml, "binding"))
        names = []
        values = []
        for binding in bindings:
            parameter = child(binding, "parameter")
            names.append("" if parameter is None else parameter.get("name", ""))
            values.append(
                self.read_inner_expression(binding, "a binding")
                if child(binding, *BOXED_EXPRESSION_TAGS) is not None
                else tree.Literal(None)
            )
        return self._record_origin(tree.Call(function, tuple(values), tuple(names) or None), xml, "an invocation")

    def _table(self, xml: etree._Element) -> Node:
        names = [output.get("name", "") for output in children(xml, "output")]
        shape = ValueShape(members=dict.fromkeys(names, UNKNOWN)) if len(names) > 1 else UNKNOWN
        return self._record_origin(read_table(xml, self), xml, "the boxed expression", shape)

    def _conditional(self, xml: etree._Element) -> Node:
        branch = (self._part(xml, "if"), self._part(xml, "then"))
        return tree.If((branch,), self._part(xml, "else"))

    def _for(self, xml: etree._Element) -> Node:
        return tree.For((self._iterator(xml),), self._part(xml, "return"))

    def _quantified(self, xml: etree._Element) -> Node:
        return tree.Quantified(local_name(xml) == "every", (self._iterator(xml),), self._part(xml, "satisfies"))

    def _filter(self, xml: etree._Element) -> Node:
        return tree.Filter(self._part(xml, "in"), self._part(xml, "match"), by_position=False)

    def _iterator(self, xml: etree._Element) -> tree.Iterator:
        return tree.Iterator(xml.get("iteratorVariable", ""), self._part(xml, "in"), None)

    def _part(self, xml: etree._Element, name: str) -> Node:
        part = child(xml, name)
        if part is None:
            self.parse_context.report(rules.DECISION_EXPRESSION, xml, place=f"`{name}`")
        node = self.read_inner_expression(part, f"`{name}`")
        return node if part is None else self._coerce_to_expression_type(node, part)

    def _coerce_to_variable_type(self, node: Node, variable: etree._Element) -> Node:
        """Coerce a node's value to the type that its variable declares. A value of another type becomes null."""
        reference = variable.get("typeRef")
        if reference is None:
            return node
        return self._coerce(node, self.types.type_of(reference, variable).feel, variable)

    def _coerce_to_expression_type(self, node: Node, xml: etree._Element) -> Node:
        """Coerce a node's value to the type that its expression declares (DMN 1.5, 7.3.1), if that type is known.

        Some modelling tools declare a function with the type of its result, and a table that returns a list with the
        type of one item. Both forms are accepted.
        """
        kind = self.types.type_of(xml.get("typeRef"), None).feel
        if local_name(xml) == "functionDefinition" and kind.name != FeelValueKind.FUNCTION.value:
            return node
        if (
            xml.get("hitPolicy") in MULTI_HIT_POLICIES
            and not xml.get("aggregation")
            and kind.name not in ("Any", FeelValueKind.LIST.value)
        ):
            kind = FeelType(FeelValueKind.LIST.value, inner=(kind,))
        return self._coerce(node, kind, xml)

    def _coerce(self, node: Node, kind: FeelType, xml: etree._Element) -> Node:
        if kind.name == "Any":
            return node
        place = repr(xml.get("name") or self.owner)
        return tree.Foreign((node,), _make_coercion(node, kind, nearest_element_id(xml) or "", place))

    def _record_origin(self, node: Node, xml: etree._Element, place: str, shape: ValueShape = UNKNOWN) -> Node:
        self.origins[id(node)] = XmlOrigin(node, xml, place, shape)
        return node

    def _report_unknown_children(self, xml: etree._Element) -> None:
        allowed_tags = _ALLOWED_CHILDREN[local_name(xml)] | IGNORED_TAGS
        for part in children(xml):
            if local_name(part) not in allowed_tags:
                self.parse_context.report(
                    rules.DECISION_UNREAD, part, name=local_name(part), place=f"`{local_name(xml)}`"
                )


def _make_coercion(
    node: Node, kind: FeelType, element_id: str, place: str
) -> Callable[[Callable[[Node], Closure]], Closure]:
    """Return a builder for a closure that coerces a node's value, and records a failure if the type is wrong."""

    def compile_node(build: Callable[[Node], Closure]) -> Closure:
        evaluate = build(node)

        def evaluate_and_coerce(scope: Scope) -> Value:
            result = evaluate(scope)
            if first_fault(scope, result):
                return result
            fits, coerced = coerce_to_type(result, kind)
            if not fits:
                message = f"Expected {kind.name} from an expression of {place}, but got {shown(result)}."
                cast("DecisionEvaluationState", scope.evaluation).fail("result_type", element_id, message)
            return coerced

        return evaluate_and_coerce

    return compile_node


_READERS: Final[dict[str, Callable[[Any, etree._Element], Node]]] = {
    "literalExpression": BoxedReader._literal,  # noqa: SLF001 - its own methods
    "decisionTable": BoxedReader._table,  # noqa: SLF001
    "context": BoxedReader._context,  # noqa: SLF001
    "list": BoxedReader._list,  # noqa: SLF001
    "relation": BoxedReader._relation,  # noqa: SLF001
    "invocation": BoxedReader._invocation,  # noqa: SLF001
    "functionDefinition": BoxedReader.function,
    "conditional": BoxedReader._conditional,  # noqa: SLF001
    "for": BoxedReader._for,  # noqa: SLF001
    "every": BoxedReader._quantified,  # noqa: SLF001
    "some": BoxedReader._quantified,  # noqa: SLF001
    "filter": BoxedReader._filter,  # noqa: SLF001
}


def _with_boxed(*names: str) -> frozenset[str]:
    return BOXED_EXPRESSION_TAGS | frozenset(names)


_ALLOWED_CHILDREN: Final[dict[str, frozenset[str]]] = {
    "literalExpression": frozenset({"text"}),
    "decisionTable": frozenset({"input", "output", "rule", "annotation"}),
    "context": frozenset({"contextEntry"}),
    "list": BOXED_EXPRESSION_TAGS,
    "relation": frozenset({"column", "row"}),
    "invocation": _with_boxed("binding"),
    "functionDefinition": _with_boxed("formalParameter"),
    "conditional": frozenset({"if", "then", "else"}),
    "for": frozenset({"in", "return"}),
    "every": frozenset({"in", "satisfies"}),
    "some": frozenset({"in", "satisfies"}),
    "filter": frozenset({"in", "match"}),
}


def collect_declared_names(xml: etree._Element | Sequence[etree._Element]) -> frozenset[str]:
    """Return the names of all entries, parameters, iterators and columns that are declared inside the XML."""
    names = set()
    for root in xml if isinstance(xml, Sequence) and not isinstance(xml, etree._Element) else [xml]:  # noqa: SLF001
        for part in root.iter("*"):
            names |= {name for name in (part.get("name"), part.get("iteratorVariable")) if name}
    return frozenset(names)
