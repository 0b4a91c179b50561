"""Reads data objects, properties, inputs and outputs as variables, and associations as mappings.

A data object without a value is null. No step waits for data to become available.

`read_data` collects the items while the file is parsed, and `apply_data` then adds them to the elements. `owner` is the
ID of the process, activity or event that contains an item. Unsupported XML is recorded as "unread", for validation to
report.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from lxml import etree

from saanphaen.engine.bpmn import rules, vocabulary
from saanphaen.engine.bpmn.data_items import Association, DataItems, LoopData
from saanphaen.engine.bpmn.model import Element, Expression, Mapping_, MultiInstance
from saanphaen.engine.bpmn.parse_context import ParseContext, expression, text_of
from saanphaen.engine.bpmn.roots import read_data_expression
from saanphaen.engine.bpmn.vocabulary import bpmn, reference

_INPUT = bpmn("dataInputAssociation")
_OUTPUT = bpmn("dataOutputAssociation")
_SPECIFICATION = bpmn("ioSpecification")
_PROPERTY = bpmn("property")
_OBJECT = bpmn("dataObject")
_REFERENCE = bpmn("dataObjectReference")
_STORE = bpmn("dataStoreReference")
_ITEMS = frozenset({_PROPERTY, _OBJECT, bpmn("dataInput"), bpmn("dataOutput")})
_SETS = frozenset({bpmn("inputSet"), bpmn("outputSet")})
_DATA_TAGS = _ITEMS | _SETS | {_INPUT, _OUTPUT, _SPECIFICATION, _REFERENCE, _STORE}
_STREAMED = frozenset({bpmn("whileExecutingInputRefs"), bpmn("whileExecutingOutputRefs")})


def read_data(xml: etree._Element, owner: str, data: DataItems, context: ParseContext) -> bool:
    """Read a data-related child of a process, activity or event. Return False for any other child.

    A child that contains a flow node or a sequence flow is not treated as data, because that would hide part of the
    flow.
    """
    if (
        xml.tag not in _DATA_TAGS
        or next(xml.iterdescendants(*vocabulary.NODE_KINDS, vocabulary.SEQUENCE_FLOW), None) is not None
    ):
        return False
    data.record_source_text(xml, owner)
    _read_item(xml, owner, data, context)
    return True


def _read_item(xml: etree._Element, owner: str, data: DataItems, context: ParseContext) -> None:
    """Read one data element, or all elements of an I/O specification.

    A data store has no variable, so an association with it is recorded as unread.
    """
    tag = str(xml.tag)
    for setting in xml.iterfind(f"{vocabulary.EXTENSION_ELEMENTS}/*"):
        context.record_unread(setting, owner)
    if tag in _ITEMS:
        data.items[str(xml.get("id", ""))] = str(xml.get("name", ""))
        if tag == _OBJECT:
            _read_object(xml, owner, data)
    elif tag == _REFERENCE:
        object_id = str(xml.get("dataObjectRef", ""))
        data.references[str(xml.get("id", ""))] = object_id
        data.reference_names.setdefault(object_id, str(xml.get("name", "")))
    elif tag in (_INPUT, _OUTPUT):
        data.associations.setdefault(owner, []).append(_read_association(xml, owner, context))
    elif tag == _SPECIFICATION or tag in _SETS:
        for child in xml.iterchildren("*"):
            if child.tag in _STREAMED:
                context.record_unread(child, owner)
            else:
                _read_item(child, owner, data, context)


def _read_object(xml: etree._Element, owner: str, data: DataItems) -> None:
    """Read the scope and the initial value of a data object."""
    object_id = str(xml.get("id", ""))
    initial_value = xml.get(vocabulary.saanphaen("firstValue"))
    data.object_scopes[object_id] = owner
    if initial_value is not None:
        data.initial_values[object_id] = expression(initial_value)


def apply_data(element: Element, data: DataItems, context: ParseContext) -> Element:
    """Return the element with its associations as mappings and its multi-instance items as variables."""
    if element.id not in data.associations and element.id not in data.loops and element.id not in data.source_texts:
        return element
    associations = list(data.associations.get(element.id, ()))
    multi_instance = element.multi_instance
    if multi_instance is not None and element.id in data.loops:
        loop = data.loops[element.id]
        data.declare_loop_collections(loop)
        if _has_conflicting_collection(multi_instance, loop, associations, data):
            facts = {"name": "loopDataInputRef", "setting": "loopCharacteristics"}
            context.problems.append(
                rules.CONFLICTING_VENDOR_SETTING.problem(
                    element_id=element.id, file=context.file, line=element.line, **facts
                )
            )
        multi_instance, associations = _apply_loop_data(multi_instance, loop, associations, data)
    inputs: list[Mapping_] = []
    outputs: list[Mapping_] = []
    for association in associations:
        mappings = _association_mappings(association, data)
        if mappings is None:
            context.record_unread(association.xml, element.id)
        elif association.is_input:
            inputs.extend(mappings)
        else:
            outputs.extend(mappings)
    call = element.call
    if call is not None and inputs and call.is_standard:
        call = replace(call, propagate_all_parent_variables=False)
    return replace(
        element,
        inputs=(*element.inputs, *inputs),
        outputs=(*element.outputs, *outputs),
        multi_instance=multi_instance,
        call=call,
        data=tuple(data.source_texts.get(element.id, ())),
    )


def data_objects_by_scope(scopes: Mapping[str, object], data: DataItems) -> dict[str, dict[str, Expression | None]]:
    """Return, by scope, the variables of data objects that have an initial value or an association."""
    used_ids = {
        item_id
        for associations in data.associations.values()
        for association in associations
        for item_id in (*association.sources, association.target)
    }
    variables_by_scope: dict[str, dict[str, Expression | None]] = {}
    for item_id in sorted(used_ids | set(data.initial_values)):
        object_id = data.references.get(item_id, item_id)
        scope = data.object_scopes.get(object_id)
        if scope in scopes:
            variables_by_scope.setdefault(str(scope), {})[data.variable(object_id) or ""] = data.initial_values.get(
                object_id
            )
    return variables_by_scope


def _read_association(xml: etree._Element, owner: str, context: ParseContext) -> Association:
    association = Association(xml, xml.tag == _INPUT)
    for child in xml.iterchildren("*"):
        tag = vocabulary.local(str(child.tag))
        if tag == "sourceRef":
            association.sources.append(reference(text_of(child)))
        elif tag == "targetRef":
            association.target = reference(text_of(child))
        elif tag == "transformation":
            association.transformation = read_data_expression(child, context, owner)
        elif tag == "assignment":
            ends = {vocabulary.local(str(end.tag)): end for end in child.iterchildren("*")}
            if "from" in ends and "to" in ends:
                source = read_data_expression(ends["from"], context, owner)
                association.assignments.append((source, text_of(ends["to"]).removeprefix("=").strip()))
            else:
                context.record_unread(child, owner)
        elif child.tag != vocabulary.DOCUMENTATION:
            context.record_unread(child, owner)
    return association


def _association_mappings(association: Association, data: DataItems) -> list[Mapping_] | None:
    """Return an association's mappings: empty if it is only drawn, None if the engine cannot execute it."""
    if association.assignments:
        return [Mapping_(source, data.variable(to) or to) for source, to in association.assignments]
    if data.is_placeholder(association.target) or not (association.sources or association.transformation):
        return []
    target = data.variable(association.target)
    if target is None or any(data.variable(source) is None for source in association.sources):
        return None
    if association.transformation is not None:
        return [Mapping_(association.transformation, target)]
    if len(association.sources) > 1:
        return None
    return [Mapping_(_variable_expression(association.sources[0], data), target)]


def _variable_expression(item_id: str, data: DataItems) -> Expression:
    return Expression(data.variable(item_id) or "", is_feel=True)


def _apply_loop_data(
    multi_instance: MultiInstance, loop: LoopData, associations: list[Association], data: DataItems
) -> tuple[MultiInstance, list[Association]]:
    """Return the multi-instance settings with the loop's data resolved, and the remaining associations.

    The associations that fill the input collection and read the output collection apply once for the whole loop, not
    for each item. They therefore become the source and the target of the loop.
    """
    collection_inputs = [
        association
        for association in associations
        if association.is_input and loop.collection and association.target == loop.collection
    ]
    result_outputs = [
        association
        for association in associations
        if not association.is_input and loop.results and loop.results in association.sources
    ]
    source = next(_source_expressions(collection_inputs, data), None) or (
        _variable_expression(loop.collection, data) if loop.collection else None
    )
    target = result_outputs[0].target if result_outputs else loop.results
    collection = multi_instance.input_collection or source
    item = data.variable(loop.item) if loop.item and collection is not None else None
    results = multi_instance.output_collection or (data.variable(target) if target else None)
    result = _variable_expression(loop.result, data) if loop.result and (results or target) else None
    resolved = replace(
        multi_instance,
        input_collection=collection,
        input_element=multi_instance.input_element or item,
        output_collection=results,
        output_element=multi_instance.output_element or result,
    )
    return resolved, [
        association
        for association in associations
        if association not in collection_inputs and association not in result_outputs
    ]


def _has_conflicting_collection(
    multi_instance: MultiInstance, loop: LoopData, associations: list[Association], data: DataItems
) -> bool:
    """Return whether the standard loop data and this engine's setting name different collections."""
    if multi_instance.input_collection is None or not loop.collection:
        return False
    without_collection = replace(multi_instance, input_collection=None)
    standard_settings, _ = _apply_loop_data(without_collection, loop, associations, data)
    standard_collection = standard_settings.input_collection
    return (
        standard_collection is not None
        and standard_collection.text.strip() != multi_instance.input_collection.text.strip()
    )


def _source_expressions(associations: list[Association], data: DataItems) -> Iterator[Expression]:
    for association in associations:
        for mapping in _association_mappings(association, data) or ():
            yield mapping.source
