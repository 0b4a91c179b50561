"""Reads lists of opinions."""

from saanphaen.workflows.imports.readers.kinds.participation.opinions.masking import mask_opinions
from saanphaen.workflows.imports.readers.kinds.participation.opinions.reader import (
    OpinionLine,
    OpinionList,
    read_opinions,
)

__all__ = ["OpinionLine", "OpinionList", "mask_opinions", "read_opinions"]
