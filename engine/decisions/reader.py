"""Parses DMN files into decisions that are ready to evaluate, and collects all of their problems."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.hardened_xml import parse_any_xml
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.rules import UnreadableXml
from saanphaen.engine.decisions import rules
from saanphaen.engine.decisions.item_types import ItemTypes
from saanphaen.engine.decisions.linking import Linker
from saanphaen.engine.decisions.model import DecisionFile
from saanphaen.engine.decisions.parse_context import ParseContext
from saanphaen.engine.decisions.vocabulary import (
    GRAPH_ELEMENT_TAGS,
    IGNORED_TAGS,
    VERSIONS,
    children,
    is_feel,
    local_name,
    namespace,
)
from saanphaen.engine.problems import Problem

_TOP_LEVEL_TAGS: Final = GRAPH_ELEMENT_TAGS | IGNORED_TAGS | {"import", "itemDefinition"}
DMN_XML_DEPTH: Final = 200  # The XML depth that is always allowed, because boxed expressions nest deeply.


@dataclass(frozen=True, slots=True)
class DecisionFiles:
    """The readable DMN files of a bundle by file name, and the problems found in all of its DMN files."""

    files: Mapping[str, DecisionFile]
    problems: tuple[Problem, ...]


NO_DECISIONS: Final = DecisionFiles({}, ())


@dataclass(slots=True)
class _Source:
    """A DMN file that is being read, with its XML, parse context and types."""

    root: etree._Element
    parse_context: ParseContext
    types: ItemTypes
    file: DecisionFile


def read_decisions(files: Mapping[str, bytes], limits: Limits) -> DecisionFiles:
    """Parse DMN files, given as content by file name, and resolve their imports by namespace.

    The result has the parsed `files` and the `problems` found. An invalid file raises no error.
    """
    problems: list[Problem] = []
    sources: list[_Source] = []
    for name, data in files.items():
        try:
            sources.append(_parse_file(data, name, limits))
        except UnreadableXml as error:
            problems += error.problems
    for source in sources:
        _resolve_imports(source, sources)
    for source in sources:
        source.types.read_definitions()
    linker = Linker()
    for source in sources:
        linker.add(source.file, source.root, source.parse_context, source.types)
    linker.link()
    for source in sources:
        problems += source.parse_context.problems
    return DecisionFiles({source.file.file: source.file for source in sources}, tuple(problems))


def _parse_file(data: bytes, name: str, limits: Limits) -> _Source:
    root = parse_any_xml(data, name, replace(limits, max_depth=max(limits.max_depth, DMN_XML_DEPTH)))
    if local_name(root) != "definitions" or namespace(root) not in VERSIONS:
        root_namespace = namespace(root) or "no namespace"
        raise UnreadableXml([rules.NOT_DMN.problem(file=name, tag=local_name(root), namespace=root_namespace)])
    language = root.get("expressionLanguage")
    parse_context = ParseContext(name, None if is_feel(language) else language)
    for part in children(root):
        if local_name(part) not in _TOP_LEVEL_TAGS:
            parse_context.report(rules.DECISION_UNREAD, part, name=local_name(part), place="`definitions`")
    file = DecisionFile(name, root.get("name", ""), root.get("namespace", ""), VERSIONS[namespace(root)])
    return _Source(root, parse_context, ItemTypes(root, parse_context), file)


def _resolve_imports(source: _Source, sources: list[_Source]) -> None:
    for xml in children(source.root, "import"):
        kind = xml.get("importType", "")
        import_namespace = xml.get("namespace", "")
        if kind not in VERSIONS:
            source.parse_context.report(rules.DECISION_IMPORT_KIND, xml, kind=kind)
            continue
        matches = [other for other in sources if other.file.namespace == import_namespace and other is not source]
        if len(matches) != 1:
            source.parse_context.report(rules.DECISION_IMPORT, xml, namespace=import_namespace, size=len(matches))
            continue
        prefix = xml.get("name", "")
        source.file.imports.append((prefix, matches[0].file))
        source.types.imported[prefix] = matches[0].types


def needed_with(name: str, files: Mapping[str, bytes], limits: Limits) -> dict[str, bytes]:
    """Return the DMN file `name` and all files that it imports, directly or indirectly."""
    needed = {name: files[name]}
    stack = [name]
    roots: dict[str, etree._Element] = {}
    for file, data in files.items():
        try:
            roots[file] = parse_any_xml(data, file, limits)
        except UnreadableXml:
            continue
    while stack:
        root = roots.get(stack.pop())
        import_namespaces = set() if root is None else {xml.get("namespace") for xml in children(root, "import")}
        for file, other in roots.items():
            if file not in needed and other.get("namespace") in import_namespaces:
                needed[file] = files[file]
                stack.append(file)
    return needed
