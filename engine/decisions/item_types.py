"""Reads item definitions, which are the named types of a DMN file (DMN 1.5, 7.3.3).

Each becomes an `ItemType`, which has a FEEL type (`feel`) and an optional check of the allowed values (`holds`).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.model import ANY, Constraint, ItemType
from saanphaen.engine.decisions.parse_context import ParseContext
from saanphaen.engine.decisions.vocabulary import child, children, text_of
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Closure, Evaluation, Scope
from saanphaen.engine.feel.errors import FeelError
from saanphaen.engine.feel.expression import vocabulary_of
from saanphaen.engine.feel.parser import parse_type
from saanphaen.engine.feel.tree import Node
from saanphaen.engine.feel.types import SIMPLE_TYPES
from saanphaen.engine.feel.values import FeelType, FeelValueKind, Value, kind_of

# The type names that other modelling tools and older files use.
_TYPE_ALIASES: Final = {
    "integer": "number",
    "long": "number",
    "double": "number",
    "dateAndTime": "date and time",
    "date_time": "date and time",
    "daysAndTimeDuration": "days and time duration",
    "yearsAndMonthsDuration": "years and months duration",
    "any": "Any",
    "Null": "Null",
}
_GENERIC_TYPE_NAMES: Final = ("list", "context", "range", "function")


class ItemTypes:
    """The types available in one DMN file: FEEL's types, its item definitions and the prefixed types of its imports."""

    def __init__(self, root: etree._Element, parse_context: ParseContext) -> None:
        self._parse_context = parse_context
        self._definitions = {xml.get("name", ""): xml for xml in children(root, "itemDefinition")}
        self._resolved: dict[str, ItemType] = {name: ItemType(kind) for name, kind in SIMPLE_TYPES.items()}
        self._trees: dict[etree._Element, Node] = {}
        # The types of each imported file, by the import's prefix.
        self.imported: dict[str, ItemTypes] = {}
        self.component_names = frozenset(
            component.get("name", "")
            for item in self._definitions.values()
            for component in item.iter()
            if isinstance(component.tag, str) and str(component.tag).endswith("}itemComponent")
        )

    def read_definitions(self) -> None:
        """Read every item definition, whatever their order."""
        for name in self._definitions:
            self._find(name)

    def feel_types(self) -> Mapping[str, FeelType]:
        """Return the types by the names that expressions of the file use."""
        types_by_name = {name: kind.feel for name, kind in self._resolved.items()}
        for prefix, types in self.imported.items():
            types_by_name |= {
                f"{prefix}.{name}" if prefix else name: types.type_of(name, None).feel
                for name in types.definition_names
            }
        return types_by_name

    @property
    def definition_names(self) -> Iterable[str]:
        """The names of the item definitions."""
        return self._definitions

    def type_of(self, reference: str | None, xml: etree._Element | None) -> ItemType:
        """Resolve a type reference. An unknown type accepts any value, and is reported at `xml` if that is given."""
        if reference is None or not reference.strip():
            return ANY
        name = reference.strip()
        item_type = self._find(name) or self._find(name.rpartition(":")[2])
        if item_type is None:
            item_type = self._parse_generic_type(name)
        if item_type is None:
            if xml is not None:
                self._parse_context.report(rules.DECISION_TYPE, xml, type=name)
            return ANY
        return item_type

    def allowed_values(self, reference: str | None) -> Node | None:
        """Return the syntax tree of a type's allowed values, or of its base type's if it declares none."""
        source = self._allowed_xml(reference)
        if source is None:
            return None
        types, values_xml = source
        return types._tests_tree(values_xml)  # noqa: SLF001 - same class

    def allowed_text(self, reference: str | None) -> str:
        """Return the text from which `allowed_values` is read."""
        source = self._allowed_xml(reference)
        return "" if source is None else text_of(source[1])

    def _allowed_xml(self, reference: str | None) -> tuple[ItemTypes, etree._Element] | None:
        """Return a type's `allowedValues` element, with the types of the file that contains it."""
        seen: set[str] = set()
        name = (reference or "").strip().rpartition(":")[2]
        while name in self._definitions and name not in seen:
            seen.add(name)
            xml = self._definitions[name]
            values = child(xml, "allowedValues")
            if values is not None and text_of(values):
                return self, values
            base = child(xml, "typeRef")
            name = "" if base is None else "".join(base.itertext()).strip().rpartition(":")[2]
        prefix, _, rest = name.rpartition(".")
        if prefix not in self.imported or not name:
            return None
        return self.imported[prefix]._allowed_xml(rest)  # noqa: SLF001 - same class

    def _find(self, name: str) -> ItemType | None:
        if name in self._resolved:
            return self._resolved[name]
        if name in self._definitions:
            self._resolved[name] = ANY  # A placeholder during reading, because a type may contain itself.
            self._resolved[name] = self._read(self._definitions[name])
            return self._resolved[name]
        if name in _TYPE_ALIASES:
            return self._resolved[_TYPE_ALIASES[name]]
        prefix, dot, rest = name.rpartition(".")
        for import_prefix, types in self.imported.items():
            if import_prefix == prefix and (bool(dot) or import_prefix == ""):
                item_type = types._find(rest if dot else name)  # noqa: SLF001 - same class
                if item_type is not None:
                    return item_type
        return None

    def _parse_generic_type(self, name: str) -> ItemType | None:
        """Parse a type in FEEL syntax, such as `list<number>`, or return None."""
        if not name.startswith(_GENERIC_TYPE_NAMES):
            return None
        try:
            return ItemType(parse_type(name, self.feel_types()))
        except FeelError:
            return None

    def _read(self, xml: etree._Element) -> ItemType:
        function = child(xml, "functionItem")
        reference = child(xml, "typeRef")
        components = list(children(xml, "itemComponent"))
        if function is not None:
            parameters = [self.type_of(part.get("typeRef"), part).feel for part in children(function, "parameters")]
            result = self.type_of(function.get("outputTypeRef"), function).feel
            base = ItemType(FeelType(FeelValueKind.FUNCTION.value, inner=(*parameters, result)))
        elif reference is not None:
            base = self.type_of("".join(reference.itertext()), reference)
        elif components:
            base = self._read_context_type(components)
        else:
            base = ANY
        base = add_constraint(base, self._read_constraint(xml, "allowedValues"))
        if xml.get("isCollection") in ("true", "1"):
            base = ItemType(FeelType(FeelValueKind.LIST.value, inner=(base.feel,)), _constrain_items(base.holds))
        return add_constraint(base, self._read_constraint(xml, "typeConstraint"))

    def _read_context_type(self, components: list[etree._Element]) -> ItemType:
        members = [(part.get("name", ""), self._read(part)) for part in components]
        kind = FeelType(FeelValueKind.CONTEXT.value, members=tuple((name, member.feel) for name, member in members))
        constraints = [(name, member.holds) for name, member in members if member.holds is not None]
        if not constraints:
            return ItemType(kind)

        def holds(value: Value, evaluation: Evaluation) -> bool:
            if kind_of(value) is not FeelValueKind.CONTEXT:
                return True
            return all(test(value[name], evaluation) for name, test in constraints if name in value)

        return ItemType(kind, holds)

    def _read_constraint(self, xml: etree._Element, tag: str) -> Constraint | None:
        constraint_xml = child(xml, tag)
        if constraint_xml is None or not text_of(constraint_xml):
            return None
        return make_constraint(compile_tree(self._tests_tree(constraint_xml)))

    def _tests_tree(self, xml: etree._Element) -> Node:
        if xml not in self._trees:
            vocabulary = vocabulary_of(self.component_names, self.feel_types())
            self._trees[xml] = self._parse_context.tests(text_of(xml), xml, "the allowed values", vocabulary)
        return self._trees[xml]


def make_constraint(test: Closure) -> Constraint:
    """Turn compiled unary tests into a check of one value. Null always passes."""

    def holds(value: Value, evaluation: Evaluation) -> bool:
        # FEEL unary tests read the tested value as `?`.
        return value is None or test(Scope({"?": value}, None, evaluation)) is True

    return holds


def add_constraint(base: ItemType, test: Constraint | None) -> ItemType:
    """Return a type whose values must also pass a test."""
    if test is None:
        return base
    base_test = base.holds
    if base_test is None:
        return ItemType(base.feel, test)
    return ItemType(base.feel, lambda value, evaluation: base_test(value, evaluation) and test(value, evaluation))


def _constrain_items(test: Constraint | None) -> Callable[[Value, Evaluation], bool] | None:
    if test is None:
        return None

    def holds(value: Value, evaluation: Evaluation) -> bool:
        return kind_of(value) is not FeelValueKind.LIST or all(test(item, evaluation) for item in value)

    return holds
