"""A file's cells are converted to JSON before the transaction that stores them."""

from dataclasses import replace
from unittest.mock import Mock

from saanphaen.workflows.imports import store
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.store import ParsedFile


def test_encoded_cells_are_reused_unless_the_source_was_replaced(monkeypatch):
    cells, masked = open_file(b"name,phone\nAnn,0812345678\n"), open_file(b"name,phone\nAnn,xxx\n")
    parsed = ParsedFile(source=cells).with_encoded_source()
    monkeypatch.setattr(store, "dump", counted := Mock(wraps=dump))

    assert (parsed.source_json(), counted.call_count) == (dump(cells), 0)
    assert replace(parsed, source=masked).source_json() == dump(masked)
    assert replace(parsed, source=None).source_json() is None
