"""Builds the decision requirements graph across the DMN files that are deployed together (a bundle).

The linker connects each element to the inputs, decisions and knowledge models that it requires, compiles its expression
and reports cycles. A shape is what is known of a value before evaluation: its members or its parameters.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from lxml import etree

from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.boxed import BoxedReader, collect_declared_names
from saanphaen.engine.decisions.item_types import ItemTypes
from saanphaen.engine.decisions.model import (
    CompiledLogic,
    Decision,
    DecisionFile,
    Element,
    InputData,
    ItemType,
    Knowledge,
    Requirement,
    Service,
)
from saanphaen.engine.decisions.parse_context import ParseContext
from saanphaen.engine.decisions.references import (
    UNKNOWN,
    Logic,
    ValueShape,
    VisibleNames,
    check_references,
    function_shape,
    result_shape,
    type_shape,
)
from saanphaen.engine.decisions.vocabulary import (
    BOXED_EXPRESSION_TAGS,
    DECISION,
    IGNORED_TAGS,
    INPUT,
    KNOWLEDGE,
    SERVICE,
    child,
    children,
    local_name,
)
from saanphaen.engine.feel.errors import FeelSyntaxError
from saanphaen.engine.feel.tree import FunctionLiteral, Literal, Node
from saanphaen.engine.feel.values import FeelValueKind

_ELEMENT_CLASSES: Final[dict[str, type[Element]]] = {
    INPUT: InputData,
    DECISION: Decision,
    KNOWLEDGE: Knowledge,
    SERVICE: Service,
}
_REQUIREMENT_TAGS: Final = ("informationRequirement", "knowledgeRequirement")
_CLASSES_BY_REFERENCE_TAG: Final[dict[str, tuple[type[Element], ...]]] = {
    "requiredInput": (InputData,),
    "requiredDecision": (Decision,),
    "requiredKnowledge": (Knowledge, Service),
}
_ALLOWED_CHILDREN: Final[dict[str, frozenset[str]]] = {
    INPUT: frozenset({"variable"}),
    DECISION: BOXED_EXPRESSION_TAGS | {"variable", *_REQUIREMENT_TAGS},
    KNOWLEDGE: BOXED_EXPRESSION_TAGS | {"variable", "encapsulatedLogic", *_REQUIREMENT_TAGS},
    SERVICE: frozenset({"variable", "outputDecision", "encapsulatedDecision", "inputDecision", "inputData"}),
}


@dataclass(frozen=True, slots=True)
class _ElementSource:
    """A DMN element with the XML and the file that it was read from."""

    element: Element
    xml: etree._Element
    place: _FileContext


@dataclass(frozen=True, slots=True)
class _FileContext:
    """A file, with its parse context and types."""

    file: DecisionFile
    parse_context: ParseContext
    types: ItemTypes


class Linker:
    """Collects the DMN files of a bundle, and then links their elements to what they require."""

    def __init__(self) -> None:
        self._entries: list[_ElementSource] = []
        self._by_id: dict[tuple[str, str], Element] = {}  # The key is the file name and the element ID.
        self._logic: dict[Element, Logic] = {}

    def add(self, file: DecisionFile, root: etree._Element, parse_context: ParseContext, types: ItemTypes) -> None:
        """Create the elements of a file, and report missing names, duplicates and unknown child elements."""
        file_context = _FileContext(file, parse_context, types)
        names: set[str] = set()
        for xml in children(root, *_ELEMENT_CLASSES):
            name = xml.get("name", "").strip()
            if not name:
                parse_context.report(rules.DECISION_NAME, xml, tag=local_name(xml))
            element_id = xml.get("id") or name
            if name in names or (file.file, element_id) in self._by_id:
                parse_context.report(rules.DUPLICATE_DECISION, xml, name=name if name in names else element_id)
            names.add(name)
            for part in children(xml):
                if local_name(part) not in _ALLOWED_CHILDREN[local_name(xml)] | IGNORED_TAGS:
                    parse_context.report(
                        rules.DECISION_UNREAD, part, name=local_name(part), place=f"`{local_name(xml)}`"
                    )
            element = _ELEMENT_CLASSES[local_name(xml)](
                id=element_id, name=name, variable=_variable_name(xml), file=file.file, type=_element_type(xml, types)
            )
            element.version_tag = _version_tag(xml)
            if isinstance(element, Decision) and child(xml, "variable") is None:
                element.aliases = tuple(_aliases(xml, element_id))
            file.elements.append(element)
            self._by_id[file.file, element_id] = element
            self._entries.append(_ElementSource(element, xml, file_context))

    def link(self) -> None:
        """Resolve the requirements of all elements, compile their expressions and report cycles."""
        for entry in self._entries:
            entry.element.requires = tuple(self._requirements(entry))
            if isinstance(entry.element, Service):
                self._link_service(entry, entry.element)
        for entry in self._entries:
            if isinstance(entry.element, Decision | Knowledge):
                self._read_logic(entry, entry.element)
        self._check_references()
        self._report_cycles()

    # -- requirements -------------------------------------------------------------------------------------------------

    def _requirements(self, entry: _ElementSource) -> Iterator[Requirement]:
        for requirement_xml in children(entry.xml, *_REQUIREMENT_TAGS):
            for reference in children(requirement_xml, *_CLASSES_BY_REFERENCE_TAG):
                requirement = self._resolve_reference(
                    reference, entry, _CLASSES_BY_REFERENCE_TAG[local_name(reference)]
                )
                if requirement is not None:
                    yield requirement

    def _resolve_reference(
        self, reference: etree._Element, entry: _ElementSource, kinds: tuple[type[Element], ...]
    ) -> Requirement | None:
        file = entry.place.file
        href = (reference.get("href") or "").strip()
        namespace, _, target = href.rpartition("#")
        candidates: list[tuple[str, DecisionFile]] = []
        if namespace in ("", file.namespace):
            candidates.append(("", file))
        if namespace:
            candidates += [(prefix, other) for prefix, other in file.imports if other.namespace == namespace]
        for prefix, other in candidates:
            element = self._by_id.get((other.file, target))
            if isinstance(element, kinds):
                return Requirement(prefix, element)
        expected = " or ".join(_ELEMENT_LABELS[kind] for kind in kinds)
        entry.place.parse_context.report(rules.DECISION_REFERENCE, reference, reference=href, expected=expected)
        return None

    def _link_service(self, entry: _ElementSource, service: Service) -> None:
        def resolve_all(tag: str, kind: type[Element]) -> list[Element]:
            requirements = (
                self._resolve_reference(reference, entry, (kind,)) for reference in children(entry.xml, tag)
            )
            return [requirement.element for requirement in requirements if requirement is not None]

        outputs = resolve_all("outputDecision", Decision)
        # Only validated. Evaluation reaches them through the outputs.
        resolve_all("encapsulatedDecision", Decision)
        inputs = [*resolve_all("inputData", InputData), *resolve_all("inputDecision", Decision)]
        service.outputs = tuple(element for element in outputs if isinstance(element, Decision))
        service.parameters = tuple(element for element in inputs if isinstance(element, InputData | Decision))
        if not service.outputs:
            entry.place.parse_context.report(rules.DECISION_SERVICE, entry.xml)

    # -- expressions --------------------------------------------------------------------------------------------------

    def _read_logic(self, entry: _ElementSource, element: Decision | Knowledge) -> None:
        """Parse and compile an element's expression, giving the parser every name that it may use."""
        file_context = entry.place
        xml = entry.xml
        logic = (
            child(xml, *BOXED_EXPRESSION_TAGS)
            if isinstance(element, Decision)
            else child(xml, "encapsulatedLogic", *BOXED_EXPRESSION_TAGS)
        )
        if logic is None:
            file_context.parse_context.report(rules.DECISION_WITHOUT_LOGIC, xml)
            return
        names = {requirement.prefix for requirement in element.requires}
        names |= {requirement.element.variable for requirement in element.requires}
        if isinstance(element, Knowledge):
            names.add(element.variable)
        names |= {
            alias
            for requirement in element.requires
            if isinstance(requirement.element, Decision)
            for alias in requirement.element.aliases
        }
        names |= file_context.types.component_names | collect_declared_names(logic)
        for _, imported in file_context.file.imports:
            names |= {
                component
                for part in self._entries
                if part.place.file is imported
                for component in _exported_names(part)
            }
        boxed = BoxedReader(element.name, frozenset(names), file_context.types, file_context.parse_context)
        node: Node
        if isinstance(element, Decision):
            node = boxed.read(logic)
            element.logic = self._compile(node, entry)
            required = {requirement.element.variable for requirement in element.requires}
            # `texts` has the name and declared type of each variable that a table column reads.
            element.texts = tuple((name, kind) for name, kind in boxed.texts if name not in required)
        else:
            is_function = local_name(logic) in ("encapsulatedLogic", "functionDefinition")
            node = boxed.function(logic) if is_function else FunctionLiteral((), boxed.read(logic))
            element.logic = self._compile(node, entry)
        self._logic[element] = Logic(node, logic, boxed.origins)

    def _check_references(self) -> None:
        shapes = {entry.element: self._shape(entry.element) for entry in self._entries}
        model_names = frozenset(element.variable for element in shapes)
        declared_inputs = {
            entry.element
            for entry in self._entries
            if isinstance(entry.element, InputData) and child(entry.xml, "variable") is not None
        }
        for entry in self._entries:
            element = entry.element
            if element not in self._logic:
                continue
            visible_names = VisibleNames(
                required=_required_shapes(element, shapes),
                model_names=model_names,
                reads_variables=isinstance(element, Decision),
                declares_inputs=any(requirement.element in declared_inputs for requirement in element.requires),
            )
            check_references(self._logic[element], visible_names, entry.place.parse_context)

    def _shape(self, element: Element) -> ValueShape:
        if isinstance(element, Service):
            return function_shape(parameter.variable for parameter in element.parameters)
        if isinstance(element, InputData):
            return type_shape(element.type.feel)
        return result_shape(self._logic[element]) if element in self._logic else UNKNOWN

    def _compile(self, node: Node, entry: _ElementSource) -> CompiledLogic:
        try:
            return CompiledLogic(node)
        except (FeelSyntaxError, RecursionError):
            text = entry.element.name
            reason = "it is nested too deeply"
            entry.place.parse_context.report(
                rules.DECISION_SYNTAX, entry.xml, place="the boxed expression", text=text, reason=reason
            )
            return CompiledLogic(Literal(None))

    # Cycles

    def _report_cycles(self) -> None:
        elements = [entry.element for entry in self._entries]
        cycle = _find_cyclic_elements(
            elements, lambda element: [requirement.element for requirement in element.requires]
        )
        services = [element for element in elements if isinstance(element, Service)]
        if not cycle:
            cycle = _find_cyclic_elements(services, _services_within)
        if not cycle:
            return
        entry = next(entry for entry in self._entries if entry.element is cycle[0])
        names = ", ".join(sorted(element.name for element in cycle))
        entry.place.parse_context.report(rules.DECISION_CYCLE, entry.xml, elements=names)


def _required_shapes(element: Element, shapes: Mapping[Element, ValueShape]) -> dict[str, ValueShape]:
    """Return the names under which an element reads its requirements. A knowledge model can also call itself."""
    by_prefix: dict[str, dict[str, ValueShape]] = {"": {}}
    for requirement in element.requires:
        by_prefix.setdefault(requirement.prefix, {})[requirement.element.variable] = shapes[requirement.element]
    names = by_prefix.pop("")
    names |= {prefix: ValueShape(members=members) for prefix, members in by_prefix.items()}
    for requirement in element.requires:
        if isinstance(requirement.element, Decision) and not requirement.prefix:
            for alias in requirement.element.aliases:
                names.setdefault(alias, UNKNOWN)
    if isinstance(element, Knowledge):
        names.setdefault(element.variable, shapes[element])
    return names


def elements_within_service(service: Service) -> list[Element]:
    """Return the elements that a service evaluates: its outputs and their requirements, excluding its inputs."""
    elements: list[Element] = []
    stack: list[Element] = list(service.outputs)
    seen: set[int] = {id(element) for element in service.parameters}
    while stack:
        element = stack.pop()
        if id(element) not in seen:
            seen.add(id(element))
            elements.append(element)
            stack.extend(requirement.element for requirement in element.requires)
    return elements


def _services_within(service: Element) -> list[Element]:
    assert isinstance(service, Service)
    return [element for element in elements_within_service(service) if isinstance(element, Service)]


def _find_cyclic_elements(elements: Iterable[Element], needs: Callable[[Element], list[Element]]) -> list[Element]:
    """Return the elements that are in a cycle or depend on one.

    They are left over after repeatedly removing every element that has no remaining requirement.
    """
    remaining = {id(element): element for element in elements}
    unresolved: dict[int, set[int]] = {
        key: {id(other) for other in needs(element)} for key, element in remaining.items()
    }
    needed_by: dict[int, list[int]] = {}
    for key, others in unresolved.items():
        for other in others:
            needed_by.setdefault(other, []).append(key)
    ready = [key for key, others in unresolved.items() if not others & remaining.keys()]
    for key in unresolved:
        unresolved[key] &= remaining.keys()
    while ready:
        key = ready.pop()
        del remaining[key]
        for other in needed_by.get(key, ()):
            unresolved[other].discard(key)
            if not unresolved[other] and other in remaining and other not in ready:
                ready.append(other)
    return list(remaining.values())


_ELEMENT_LABELS: Final = {
    InputData: "an input",
    Decision: "a decision",
    Knowledge: "a business knowledge model",
    Service: "a decision service",
}


def _version_tag(xml: etree._Element) -> str | None:
    """Return the version tag that modelers write: zeebe:versionTag inside, or camunda:versionTag on it."""
    for extensions in children(xml, "extensionElements"):
        for setting in extensions.iterchildren("{http://camunda.org/schema/zeebe/1.0}versionTag"):
            return str(setting.get("value") or "") or None
    return xml.get("{http://camunda.org/schema/1.0/dmn}versionTag")


def _aliases(xml: etree._Element, element_id: str) -> Iterator[str]:
    """Yield the names for the result of a decision that declares no variable: its ID and its output names."""
    yield element_id
    for table in children(xml, "decisionTable"):
        yield from (name for output in children(table, "output") if (name := output.get("name")))


def _variable_name(xml: etree._Element) -> str:
    variable = child(xml, "variable")
    declared_name = None if variable is None else variable.get("name")
    return str(declared_name or xml.get("name", ""))


def _element_type(xml: etree._Element, types: ItemTypes) -> ItemType:
    """Return the type of an element's value. For a knowledge model or service, return the type of its result."""
    variable = child(xml, "variable")
    declared = types.type_of(None if variable is None else variable.get("typeRef"), variable)
    if local_name(xml) in (KNOWLEDGE, SERVICE) and declared.feel.name == FeelValueKind.FUNCTION.value:
        return ItemType(declared.feel.inner[-1]) if declared.feel.inner else types.type_of(None, None)
    return declared


def _exported_names(entry: _ElementSource) -> set[str]:
    return {entry.element.variable} | set(entry.place.types.component_names)
