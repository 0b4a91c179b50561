"""A file's cells are converted to JSON before the transaction that stores them."""

from dataclasses import replace
from unittest.mock import Mock

from saanphaen.workflows.imports import store
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.store import ParsedFile


def test_encoded_cells_are_reused_unless_the_source_was_replaced(monkeypatch):
    cells, masked = open_file(b"name,phone\nAnn,0812345678\n"), open_file(b"name,phone\nAnn,xxx\n")
    parsed = ParsedFile(source=cells).with_json()
    monkeypatch.setattr(store, "dump", counted := Mock(wraps=dump))

    assert (parsed.json_of(cells), parsed.json_of(parsed.interpretation)) == (dump(cells), dump(parsed.interpretation))
    assert counted.call_count == 0
    assert replace(parsed, source=masked).json_of(masked) == dump(masked)
