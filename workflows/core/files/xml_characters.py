"""The characters that an XML file cannot contain, even as references."""

from __future__ import annotations

import re
from typing import Final

INVALID_IN_XML: Final = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
"""Matches control characters other than tabs and line ends, halves of surrogate pairs, and two non-characters."""
