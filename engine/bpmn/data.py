"""Data of a diagram: objects, properties, inputs and outputs are variables, and associations are mappings between them.

A data object that nobody has given a value is null: nothing waits for data to become available.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from lxml import etree

from engine.bpmn import rules
from engine.bpmn import vocabulary as v
from engine.bpmn.data_items import Association, Data, LoopData
from engine.bpmn.model import Element, Expression, Mapping_, MultiInstance
from engine.bpmn.parse_context import ParseContext, expression, text_of
from engine.bpmn.roots import read_data_expression
from engine.bpmn.vocabulary import bpmn, reference

_INPUT, _OUTPUT = bpmn("dataInputAssociation"), bpmn("dataOutputAssociation")
_SPECIFICATION, _PROPERTY, _OBJECT = bpmn("ioSpecification"), bpmn("property"), bpmn("dataObject")
_REFERENCE, _STORE = bpmn("dataObjectReference"), bpmn("dataStoreReference")
_ITEMS = frozenset({_PROPERTY, _OBJECT, bpmn("dataInput"), bpmn("dataOutput")})
_SETS = frozenset({bpmn("inputSet"), bpmn("outputSet")})
_ALL = _ITEMS | _SETS | {_INPUT, _OUTPUT, _SPECIFICATION, _REFERENCE, _STORE}
_STREAMED = frozenset({bpmn("whileExecutingInputRefs"), bpmn("whileExecutingOutputRefs")})


def read_data(xml: etree._Element, owner: str, data: Data, context: ParseContext) -> bool:
    """Read a child of a process, sub-process, activity or event that is about data; False when it is none.

    What hides a flow node, which a token would meet, is none either.
    """
    if xml.tag not in _ALL or next(xml.iterdescendants(*v.NODE_KINDS, v.SEQUENCE_FLOW), None) is not None:
        return False
    data.keep(xml, owner)
    _read_item(xml, owner, data, context)
    return True


def _read_item(xml: etree._Element, owner: str, data: Data, context: ParseContext) -> None:
    """Read one, or all in a specification; a data store has no variable: an association with it is left unread."""
    tag = str(xml.tag)
    for setting in xml.iterfind(f"{v.EXTENSION_ELEMENTS}/*"):
        context.leave(setting, owner)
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
                context.leave(child, owner)
            else:
                _read_item(child, owner, data, context)


def _read_object(xml: etree._Element, owner: str, data: Data) -> None:
    """Read where a data object stands and what it holds from the beginning."""
    object_id, first = str(xml.get("id", "")), xml.get(v.saanphaen("firstValue"))
    data.object_scopes[object_id] = owner
    if first is not None:
        data.first_values[object_id] = expression(first)


def apply_data(element: Element, data: Data, context: ParseContext) -> Element:
    """Return an element with its associations as mappings, and its repetition over items as over variables."""
    if element.id not in data.associations and element.id not in data.loops and element.id not in data.written:
        return element
    associations = list(data.associations.get(element.id, ()))
    repeated = element.multi_instance
    if repeated is not None and element.id in data.loops:
        loop = data.loops[element.id]
        data.name_items(loop)
        if _goes_over_other(repeated, loop, associations, data):
            facts = {"name": "loopDataInputRef", "setting": "loopCharacteristics"}
            context.problems.append(
                rules.SAID_OTHERWISE.problem(element_id=element.id, file=context.file, line=element.line, **facts)
            )
        repeated, associations = _repeat(repeated, loop, associations, data)
    inputs: list[Mapping_] = []
    outputs: list[Mapping_] = []
    for association in associations:
        moved = _moves(association, data)
        if moved is None:
            context.leave(association.xml, element.id)
        else:
            (inputs if association.is_input else outputs).extend(moved)
    call = element.call
    if call is not None and inputs and call.is_standard:
        call = replace(call, propagate_all_parent_variables=False)
    return replace(
        element,
        inputs=(*element.inputs, *inputs),
        outputs=(*element.outputs, *outputs),
        multi_instance=repeated,
        call=call,
        data=tuple(data.written.get(element.id, ())),
    )


def objects_of(scopes: Mapping[str, object], data: Data) -> dict[str, dict[str, Expression | None]]:
    """Return the variables of data objects that have a value or take part in an association, by where they stand."""
    used = {item for found in data.associations.values() for one in found for item in (*one.sources, one.target)}
    found: dict[str, dict[str, Expression | None]] = {}
    for item in sorted(used | set(data.first_values)):
        object_id = data.references.get(item, item)
        scope = data.object_scopes.get(object_id)
        if scope in scopes:
            found.setdefault(str(scope), {})[data.variable(object_id) or ""] = data.first_values.get(object_id)
    return found


def _read_association(xml: etree._Element, owner: str, context: ParseContext) -> Association:
    found = Association(xml, xml.tag == _INPUT)
    for child in xml.iterchildren("*"):
        tag = v.local(str(child.tag))
        if tag == "sourceRef":
            found.sources.append(reference(text_of(child)))
        elif tag == "targetRef":
            found.target = reference(text_of(child))
        elif tag == "transformation":
            found.transformation = read_data_expression(child, context, owner)
        elif tag == "assignment":
            ends = {v.local(str(end.tag)): end for end in child.iterchildren("*")}
            if "from" in ends and "to" in ends:
                source = read_data_expression(ends["from"], context, owner)
                found.assignments.append((source, text_of(ends["to"]).removeprefix("=").strip()))
            else:
                context.leave(child, owner)
        elif child.tag != v.DOCUMENTATION:
            context.leave(child, owner)
    return found


def _moves(association: Association, data: Data) -> list[Mapping_] | None:
    """Return what an association moves: nothing, where it is only drawn; None where the engine cannot move it."""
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
    return [Mapping_(_read(association.sources[0], data), target)]


def _read(item_id: str, data: Data) -> Expression:
    return Expression(data.variable(item_id) or "", is_feel=True)


def _repeat(
    repeated: MultiInstance, said: LoopData, associations: list[Association], data: Data
) -> tuple[MultiInstance, list[Association]]:
    """Go over what the collection is filled from, and collect into what it is read from: once, not for each item."""
    filled = [one for one in associations if one.is_input and said.collection and one.target == said.collection]
    emptied = [one for one in associations if not one.is_input and said.results and said.results in one.sources]
    source = next(_sources(filled, data), None) or (_read(said.collection, data) if said.collection else None)
    target = emptied[0].target if emptied else said.results
    collection = repeated.input_collection or source
    item = data.variable(said.item) if said.item and collection is not None else None
    results = repeated.output_collection or (data.variable(target) if target else None)
    result = _read(said.result, data) if said.result and (results or target) else None
    found = replace(
        repeated,
        input_collection=collection,
        input_element=repeated.input_element or item,
        output_collection=results,
        output_element=repeated.output_element or result,
    )
    return found, [one for one in associations if one not in filled and one not in emptied]


def _goes_over_other(repeated: MultiInstance, said: LoopData, associations: list[Association], data: Data) -> bool:
    """Tell whether the standard's words name other items than the setting of this engine does."""
    if repeated.input_collection is None or not said.collection:
        return False
    theirs = _repeat(replace(repeated, input_collection=None), said, associations, data)[0].input_collection
    return theirs is not None and theirs.text.strip() != repeated.input_collection.text.strip()


def _sources(associations: list[Association], data: Data) -> Iterator[Expression]:
    for association in associations:
        for mapping in _moves(association, data) or ():
            yield mapping.source
