"""Decides which references to content outside an Office Open XML document are harmless.

A part's references are its external relationships, which are listed in a separate `.rels` part.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Mapping
from enum import StrEnum
from typing import Final
from urllib.parse import unquote, urlsplit

from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.files.limits import oversized_file_error

_FETCHED_ON_CLICK: Final = frozenset({"hyperlink", "externalLinkPath", "externalLinkLong", "xlPathMissing"})
"""External relationships that are not followed automatically: links, and formulas that use another workbook."""
_ALLOWED_SCHEMES: Final = frozenset({"", "http", "https", "mailto", "ftp", "tel", "file"})
_DRIVE: Final = re.compile(r"[A-Za-z]:[\\/]")
# RFC 8089, E.2, has the forms with no, one and three slashes. With two, the drive stands where a host would. It cannot
# be read as one if a backslash follows, which is no port number, and no "@" turns it into a user name.
_PATH_ON_DRIVE: Final = re.compile(
    r'(?:file:(?:/|///|//(?=.:\\[^@]*\Z))?)?[a-z]:(?!//)[\\/][^:<>"|?*\x00-\x1f]+', re.IGNORECASE | re.ASCII
)
_BARE_NAME: Final = re.compile(r'[^\\/:<>"|?*\x00-\x1f\ufffd]+')  # U+FFFD replaces invalid UTF-8.
_SEPARATOR_LOOKALIKES: Final = str.maketrans(dict.fromkeys("¥₩\u2044\u2215\u2216", "/"))
"""Windows can convert these currency signs and mathematical slashes to separators."""
_ADDRESS: Final = re.compile(r"\s*(?:[\\/][\\/?]|(?:https?|ftp|file):|[a-z][a-z0-9+.-]*:.*[\\/])", re.IGNORECASE)
_UTF16_ESCAPE: Final = re.compile(r"%u([0-9a-f]{4})|_x([0-9a-f]{4})_", re.IGNORECASE)
_WORKBOOK_SUFFIXES: Final = (".xls", ".xlsx", ".xlsm", ".xlsb", ".xlt", ".xltx", ".xltm", ".ods", ".ots", ".csv")
_RELATIONSHIPS_PART: Final = re.compile(r"(.*/)_rels/([^/]+)\.rels")
_CHART_PART: Final = re.compile(r"(?:word|xl|ppt)/charts/[^/]+\.xml")
_CHART_NAMESPACES: Final = (
    "http://schemas.openxmlformats.org/drawingml/2006/chart",
    "http://purl.oclc.org/ooxml/drawingml/chart",
    "http://schemas.microsoft.com/office/drawing/2014/chartex",
)
_CHART_DATA: Final = frozenset(f"{namespace} externalData" for namespace in _CHART_NAMESPACES)
_AUTO_UPDATE: Final = frozenset(f"{namespace} autoUpdate" for namespace in _CHART_NAMESPACES)
_OFF: Final = frozenset({"0", "false"})
_MAX_DECODINGS: Final = 4
_MAX_TARGET_LENGTH: Final = 4096
_MAX_SHOWN_LENGTH: Final = 120
_MAX_CHART_REFERENCES: Final = 10_000


class ExternalKind(StrEnum):
    """What a refused reference is, which determines how its author can remove it."""

    TEMPLATE = "template"
    CHART = "chart"
    PICTURE = "picture"
    MAIL_MERGE = "mail merge"
    LINK = "link"
    OBJECT = "object"


_KINDS: Final = {
    "attachedTemplate": ExternalKind.TEMPLATE,
    "image": ExternalKind.PICTURE,
    "mailMergeSource": ExternalKind.MAIL_MERGE,
    "mailMergeHeaderSource": ExternalKind.MAIL_MERGE,
}


class ExternalReferences:
    """Checks the references of one document, whose parts may come in any order. Part names are in lower case.

    Links are allowed, because the reader decides whether to follow them. A template must be local. A chart's workbook
    must be local too, and the chart must not update itself, which it does only if it has the flag `autoUpdate`
    (ISO/IEC 29500-1, 21.2.2.8). Everything else is refused.
    """

    def __init__(self) -> None:
        # The keys are a chart's part name and the ID of one of its relationships.
        self._workbooks: dict[tuple[str, str], str] = {}
        self._is_never_updated: dict[tuple[str, str], bool] = {}
        # The relationships that the open `externalData` element names, and its flags for updating.
        self._data_ids: list[str] = []
        self._update_flags: set[str] = set()

    def check_relationship(self, part: str, name: str, attributes: Mapping[str, str]) -> None:
        """Check an element of a `.rels` part."""
        if not name.endswith("Relationship") or attributes.get("TargetMode", "Internal") == "Internal":
            return
        kind = attributes.get("Type", "").rpartition("/")[2]
        target = attributes.get("Target", "")
        source = "".join(match.groups()) if (match := _RELATIONSHIPS_PART.fullmatch(part)) else ""
        if kind in _FETCHED_ON_CLICK:
            if not _DRIVE.match(target) and _scheme(target) not in _ALLOWED_SCHEMES:
                raise _refusal(ExternalKind.LINK, target)
        elif kind in {"oleObject", "package"} and is_chart(source):
            if not _is_local_workbook(target):
                raise _refusal(ExternalKind.CHART, target)
            self._workbooks[source, attributes.get("Id", "")] = target
            self._limit_references()
        elif kind != "attachedTemplate" or _local_path(target) is None:
            raise _refusal(_KINDS.get(kind, ExternalKind.OBJECT), target)

    def start_chart_element(self, part: str, name: str, attributes: Mapping[str, str]) -> None:
        """Note which relationships an element of a chart uses, and whether it turns updating off."""
        ids = [value for key, value in attributes.items() if "/relationships " in key]
        if name in _CHART_DATA and not self._data_ids:
            self._data_ids = ids
            self._update_flags = {value for key, value in attributes.items() if key.endswith("autoUpdate")}
            return
        if name in _CHART_DATA:  # The schema allows no nesting, so nothing says how Office reads it.
            self._update_flags.add("1")
        elif name in _AUTO_UPDATE:
            self._update_flags.add("0" if attributes.get("val") in _OFF else "1")
        self._record_uses(part, ids, is_never_updated=False)

    def end_chart_element(self, part: str, name: str) -> None:
        """Finish an element of a chart."""
        if name in _CHART_DATA:
            self._record_uses(part, self._data_ids, is_never_updated=self._update_flags <= _OFF)
            self._data_ids = []

    def close(self) -> None:
        """Check the linked charts, after all parts were scanned."""
        for key, target in self._workbooks.items():
            if not self._is_never_updated.get(key):
                raise _refusal(ExternalKind.CHART, target)

    def _record_uses(self, part: str, ids: list[str], *, is_never_updated: bool) -> None:
        for relationship_id in ids:
            key = (part, relationship_id)
            self._is_never_updated[key] = is_never_updated and self._is_never_updated.get(key, True)
        self._limit_references()

    def _limit_references(self) -> None:
        if len(self._workbooks) + len(self._is_never_updated) > _MAX_CHART_REFERENCES:
            raise oversized_file_error(f"its charts have more than {_MAX_CHART_REFERENCES} references")


def is_chart(part: str) -> bool:
    """Return whether a part's name, in lower case, is that of a chart."""
    return _CHART_PART.fullmatch(part) is not None


def _is_local_workbook(target: str) -> bool:
    """Return whether a target is a local workbook. One that was never saved has a bare name such as `Book1`."""
    if (path := _local_path(target)) is None:
        return False
    path = path.rstrip(". ").lower()  # Windows ignores these characters at the end of a name.
    return path.endswith(_WORKBOOK_SUFFIXES) or ("." not in path and _BARE_NAME.fullmatch(path) is not None)


def _local_path(target: str) -> str | None:
    """Return the decoded target if it is a bare name or a path on a drive letter, and otherwise None.

    A name may contain characters that resemble a colon or a separator, unless they spell an address.
    """
    if len(target) > _MAX_TARGET_LENGTH:
        return None
    path = _decode_repeatedly(target, _unescape)
    folded = _decode_repeatedly(target, _unescape_and_fold)
    if path is None or folded is None:
        return None
    if _PATH_ON_DRIVE.fullmatch(path):
        return path if folded.count("://") == path.count("://") else None
    return path if _BARE_NAME.fullmatch(path) and not _ADDRESS.match(folded) else None


def _decode_repeatedly(text: str, decode: Callable[[str], str]) -> str | None:
    """Decode a text until it no longer changes. Return None if it has too many layers."""
    for _ in range(_MAX_DECODINGS):
        if (decoded := decode(text)) == text:
            return text
        text = decoded
    return None


def _unescape(text: str) -> str:
    return _UTF16_ESCAPE.sub(lambda escape: chr(int(escape[1] or escape[2], 16)), unquote(text))


def _unescape_and_fold(text: str) -> str:
    return unicodedata.normalize("NFKC", _unescape(text)).translate(_SEPARATOR_LOOKALIKES)


def _scheme(target: str) -> str:
    try:
        return urlsplit(target.strip()).scheme.lower()
    except ValueError:
        return ""  # this is not a URL, so nothing can open it


def _refusal(found: ExternalKind, target: str) -> FileRefused:
    shown = "".join(filter(str.isprintable, unquote(target[:_MAX_TARGET_LENGTH])))
    if len(shown) > _MAX_SHOWN_LENGTH:
        shown = f"{shown[: _MAX_SHOWN_LENGTH // 2]}…{shown[-_MAX_SHOWN_LENGTH // 2 :]}"
    return FileRefused(
        f"Expected a self-contained document, but its {found} refers to {shown}; remove that reference.",
        reason="external",
        found=found.value,
        target=shown,
    )
