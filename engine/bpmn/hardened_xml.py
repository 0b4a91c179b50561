"""Parses untrusted XML safely: no DTD, entities, network access or unusual encodings, and limited size."""

from __future__ import annotations

import codecs
import re
from collections.abc import Iterable
from typing import Any

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.rules import UnreadableXml
from saanphaen.engine.bpmn.vocabulary import BPMN, BPMNDI, DEFINITIONS, NODE_KINDS, local
from saanphaen.engine.problems import Problem, Rule

_DECLARED_ENCODING = re.compile(r"""<\?xml\b[^>]*?\bencoding\s*=\s*["']([^"']*)["']""")
_ANY_DECLARATION = re.compile(r"\A\s*(<\?xml(?=[\s?]).*?\?>)", re.DOTALL)
# Matches a well-formed declaration, such as `<?xml version="1.0" encoding="UTF-8"?>`.
_DECLARATION = re.compile(
    r"""<\?xml\s+version\s*=\s*("1\.\d+"|'1\.\d+')"""
    r"""(\s+encoding\s*=\s*("[\w.\-]+"|'[\w.\-]+'))?(\s+standalone\s*=\s*("yes"|"no"|'yes'|'no'))?\s*\?>"""
)
_ALLOWED_ENCODINGS = frozenset({"utf-8", "utf8", "utf-16", "utf16", "utf-16le", "utf-16be", "us-ascii", "ascii"})
# A pure ASCII file reads the same in all of these encodings, and several modelers declare one of them.
_ASCII_SUPERSETS = re.compile(
    r"iso-8859-\d+|tis-620|windows-(874|125\d)|(x-)?mac-?roman|macintosh|gbk|gb2312|gb18030|big5|euc-(jp|kr)|koi8-[ru]"
)
_SINGLE_BYTE_ENCODINGS = re.compile(r"iso-8859-\d+|tis-620|windows-(874|125\d)")  # used by older tools
NOT_XML_CODES = frozenset(rule.code for rule in (rules.WRONG_ENCODING, rules.DOCTYPE, rules.MALFORMED))
_NOT_BPMN_CODES = NOT_XML_CODES | {rules.NOT_BPMN.code}
_NAMESPACE_SEARCH_BYTES = 100_000  # the root element declares its namespace within this range
_CODEC_DISPLAY_NAMES = {"utf-8-sig": "UTF-8"}
_PARSER_POSITION = re.compile(r"(, line \d+, column \d+)? \(<string>, line \d+\)$")
# The BPMN attributes whose type preserves whitespace. XML Schema collapses it in IDs, references and numbers.
_TEXT_ATTRIBUTES = frozenset(
    {"name", "errorCode", "escalationCode", "exporter", "exporterVersion", "scriptFormat", "textFormat", "value"}
)
_BPMN_WITH_EXTRA_WHITESPACE = etree.XPath("//bpmn:*[@*[normalize-space() != .]]", namespaces={"bpmn": BPMN})
_LAYOUT_WITH_EXTRA_WHITESPACE = etree.XPath("//di:*[@*[normalize-space() != .]]", namespaces={"di": BPMNDI})
# Byte sequences which suggest that an attribute value may begin or end with whitespace.
_WHITESPACE_HINTS = tuple(mark.encode() for mark in (' "', '="\n', '=" ', '="\t', '\n"', '\t"', "'", "&#"))
_PROLOG_PART = re.compile(r"\s+|<\?.*?\?>|<!--.*?-->", re.DOTALL)


def parse(data: bytes, file: str, limits: Limits, *, round_trip: bool = False) -> etree._Element:
    """Return the root of a well-formed BPMN file that is within the limits.

    With `round_trip`, comments, processing instructions and CDATA are kept, so that the file can be written back.

    Raises:
        UnreadableXml: The bytes are not BPMN 2.0 XML, are unsafe, or exceed the limits.
    """
    root = parse_any_xml(data, file, limits, round_trip=round_trip)
    if root.tag != DEFINITIONS:
        lacks_namespace = root.tag == local(DEFINITIONS)
        raise _unreadable(rules.NOT_BPMN, file, tag='definitions xmlns=""' if lacks_namespace else str(root.tag))
    if any(blank in data for blank in _WHITESPACE_HINTS) or b"\0" in data:  # cheaper than checking every attribute
        _collapse_whitespace(root)
    return root


def _collapse_whitespace(root: etree._Element) -> None:
    """Collapse the whitespace in IDs, references and similar attributes, as a schema-aware parser does."""
    for xml in (*_BPMN_WITH_EXTRA_WHITESPACE(root), *_LAYOUT_WITH_EXTRA_WHITESPACE(root)):
        for name, value in xml.attrib.items():
            if name not in _TEXT_ATTRIBUTES and not name.startswith("{"):
                xml.set(name, " ".join(value.split()))


def parse_any_xml(data: bytes, file: str, limits: Limits, *, round_trip: bool = False) -> etree._Element:
    """Return the root of a well-formed, bounded XML file of any vocabulary.

    Raises:
        UnreadableXml: The bytes are not XML, are unsafe, or exceed the limits.
    """
    if len(data) > limits.max_bytes:
        raise _unreadable(rules.TOO_LARGE, file, limit=limits.max_bytes, size=len(data))
    text = decode_xml(data, file)
    # This cheap estimate before parsing assumes a start tag and an end tag for each element.
    if text.count("<") > 2 * limits.max_xml_nodes:
        raise _unreadable(rules.TOO_MANY_ELEMENTS, file, limit=limits.max_xml_nodes, size=text.count("<") // 2)
    if _has_doctype(text):
        raise _unreadable(rules.DOCTYPE, file)
    root = _parse_tree(text, file, limits, round_trip=round_trip)
    problems = _find_limit_violations(root, file, limits)
    if problems:
        raise UnreadableXml(problems)
    return root


def is_bpmn_beyond_limits(data: bytes, problems: Iterable[Problem]) -> bool:
    """Return whether bytes that `parse` rejected are BPMN that is only too large or too deeply nested."""
    return BPMN.encode() in data[:_NAMESPACE_SEARCH_BYTES].replace(b"\0", b"") and not any(
        problem.rule in _NOT_BPMN_CODES for problem in problems
    )


def _unreadable(rule: Rule, file: str, **facts: Any) -> UnreadableXml:
    return UnreadableXml([rule.problem(file=file, **facts)])


def decode_xml(data: bytes, file: str) -> str:
    """Decode a file that is in one of the supported encodings.

    Raises:
        UnreadableXml: The file's encoding is not supported.
    """
    if data.startswith((codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE)):
        raise _unreadable(rules.WRONG_ENCODING, file, encoding="UTF-32")
    if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        codec = "utf-16"
    elif data.startswith(b"<\0"):
        codec = "utf-16-le"
    elif data.startswith(b"\0<"):
        codec = "utf-16-be"
    else:
        codec = "utf-8-sig"
    try:
        text = data.decode(codec)
    except UnicodeDecodeError as error:
        if codec == "utf-8-sig" and (legacy_text := _decode_single_byte(data)) is not None:
            return legacy_text
        raise _unreadable(
            rules.WRONG_ENCODING, file, encoding=f"bytes that are not {_CODEC_DISPLAY_NAMES.get(codec, codec.upper())}"
        ) from error
    declared = _DECLARED_ENCODING.match(text[:1000])
    encoding = declared[1] if declared else "utf-8"
    is_ascii = data.isascii() and _ASCII_SUPERSETS.fullmatch(encoding.lower())
    if not is_ascii and encoding.lower() not in _ALLOWED_ENCODINGS:
        raise _unreadable(rules.WRONG_ENCODING, file, encoding=encoding)
    return text


def _decode_single_byte(data: bytes) -> str | None:
    """Decode a file that declares a single-byte encoding. Return None if it is not in such an encoding."""
    declared = _DECLARED_ENCODING.match(data[:1000].decode("latin-1"))
    encoding = declared[1].lower() if declared else ""
    if not _SINGLE_BYTE_ENCODINGS.fullmatch(encoding):
        return None
    try:
        return data.decode(encoding.replace("windows-", "cp"))
    except (LookupError, UnicodeDecodeError):
        return None


def _has_doctype(text: str) -> bool:
    """Return whether the prolog has a document type declaration. XML allows one nowhere else."""
    position = 0
    while part := _PROLOG_PART.match(text, position):
        position = part.end()
    return text.startswith("<!", position)


def _parse_tree(text: str, file: str, limits: Limits, *, round_trip: bool) -> etree._Element:
    # The declaration is blanked out because lxml would apply its encoding to text that is already decoded.
    declared = _ANY_DECLARATION.match(text)
    if declared and not _DECLARATION.fullmatch(declared[1]):
        raise _malformed(file, "its XML declaration is invalid", 1, 1)
    body = _ANY_DECLARATION.sub(_as_blanks, text, count=1)
    parser = etree.XMLParser(
        encoding="utf-8",
        resolve_entities=False,
        no_network=True,
        load_dtd=False,
        dtd_validation=False,
        attribute_defaults=False,
        huge_tree=False,
        recover=False,
        remove_comments=not round_trip,
        remove_pis=not round_trip,
        strip_cdata=not round_trip,
        ns_clean=False,
    )
    try:
        root = etree.fromstring(body.encode("utf-8"), parser)
    except (etree.XMLSyntaxError, ValueError) as error:
        line, column = error.position if isinstance(error, etree.XMLSyntaxError) else (1, 1)
        if "Excessive depth" in str(error):  # the parser's own limit is 256
            raise UnreadableXml([rules.TOO_DEEP.problem(file=file, line=line, limit=limits.max_depth)]) from error
        reason = _PARSER_POSITION.sub("", str(error).splitlines()[0]) if str(error) else "it is empty"
        raise _malformed(file, reason, line, column) from error
    return root


def _malformed(file: str, reason: str, line: int, column: int) -> UnreadableXml:
    return _unreadable(rules.MALFORMED, file, line=line, at_line=line, column=column, reason=reason)


def _as_blanks(declaration: re.Match[str]) -> str:
    """Replace the declaration with spaces, which preserves the line and column numbers after it."""
    return re.sub(r"[^\n]", " ", declaration[0])


def _find_limit_violations(root: etree._Element, file: str, limits: Limits) -> list[Problem]:
    problems: list[Problem] = []
    depth = xml_node_count = flow_node_count = 0
    too_deep_line: int | None = None
    for event, xml in etree.iterwalk(root, events=("start", "end")):
        if event == "end":
            depth -= 1
            continue
        depth += 1
        xml_node_count += 1
        tag = str(xml.tag)
        flow_node_count += tag in NODE_KINDS
        if depth > limits.max_depth and too_deep_line is None:
            too_deep_line = xml.sourceline
        if len(xml.attrib) > limits.max_attributes:  # checked first, because reading them takes quadratic time
            raise _unreadable(
                rules.TOO_MANY_ATTRIBUTES, file, limit=limits.max_attributes, size=len(xml.attrib), tag=local(tag)
            )
        longest = max(map(len, xml.attrib.values()), default=0)
        if xml.text is not None:
            longest = max(longest, len(xml.text))
        if longest > limits.max_text:
            problem = rules.TEXT_TOO_LONG.problem(
                file=file, line=xml.sourceline, limit=limits.max_text, size=longest, tag=local(tag)
            )
            problems.append(problem)
    if too_deep_line is not None:
        problems.append(rules.TOO_DEEP.problem(file=file, line=too_deep_line, limit=limits.max_depth))
    if xml_node_count > limits.max_xml_nodes:
        problems.append(rules.TOO_MANY_ELEMENTS.problem(file=file, limit=limits.max_xml_nodes, size=xml_node_count))
    if flow_node_count > limits.max_elements:
        problems.append(rules.TOO_MANY_ELEMENTS.problem(file=file, limit=limits.max_elements, size=flow_node_count))
    return problems
