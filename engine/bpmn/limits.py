"""The size limits for files, which the host application can configure."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Limits:
    """Size limits for parsing and validating files. Each limit is checked before the work that it bounds."""

    max_bytes: int = 25_000_000
    max_elements: int = 20_000  #: The maximum number of activities, events and gateways.
    max_xml_nodes: int = 500_000  #: The maximum number of XML elements, including diagram shapes.
    max_depth: int = 200
    max_name: int = 255  #: The maximum length of a name or ID.
    max_attributes: int = 200  #: The maximum number of attributes on one XML element.
    max_text: int = 100_000  #: The maximum length of one attribute value or text, such as an expression.
    max_files: int = 200  #: The maximum number of files in one deployment.
    max_problems: int = 1_000  #: The maximum number of problems reported. One extra problem counts the rest.
