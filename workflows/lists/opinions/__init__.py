"""Reads lists of opinions."""

from workflows.lists.opinions.masking import mask_opinions
from workflows.lists.opinions.reader import OpinionLine, OpinionList, read_opinions

__all__ = ["OpinionLine", "OpinionList", "mask_opinions", "read_opinions"]
