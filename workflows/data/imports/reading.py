"""Reads a file for a data catalogue. The page, the command and subscriptions share this module."""

from __future__ import annotations

from dataclasses import asdict

from sqlalchemy.orm import Session
from typing_extensions import override

from workflows.data.imports.garbage_collection import collector_paused
from workflows.data.imports.table import DataOptions
from workflows.imports.readers.formats.format_detection import open_file
from workflows.imports.readers.interpretation.choices import Choices
from workflows.imports.readers.sheets import Opened
from workflows.imports.reading import TableReader, read_table
from workflows.imports.store import Parsed

__all__ = ["DataOptions", "DataReader", "read_file"]


class DataReader(TableReader):
    """Reads a statistical table or an export. It loads the readers on first use, because their patterns take memory."""

    kinds = ("indicators",)

    def __init__(self, catalogue: str, options: DataOptions) -> None:
        self.catalogue, self._options, self.options = catalogue, options, asdict(options)

    @override
    @collector_paused()
    def read(self, opened: Opened, _kind: str, choices: Choices, /) -> Parsed:
        from workflows.data.imports.conversion import convert, with_province_notice, with_repeat_question
        from workflows.data.imports.exported_file import read_export
        from workflows.data.imports.naming import with_names
        from workflows.data.imports.reader import read_indicators
        from workflows.data.imports.reader.locations import members_of
        from workflows.data.imports.sources import SourceNotes

        if table := read_export(opened, self._options):
            return Parsed(with_province_notice(table, self.catalogue).dump(), rows=len(table.series))
        source = self.mask(opened, choices)
        others = {key: value for key, value in choices.items() if key.partition("@")[0] != "context:measure"}
        listed = read_indicators(source, province=self.catalogue, members=members_of(self.catalogue), choices=others)
        listed = with_names(listed, self._options, choices)
        table = convert(listed, SourceNotes(source, listed.interpretation), self._options)
        table = with_province_notice(table, self.catalogue)
        interpretation = with_repeat_question(listed.interpretation, table, choices)
        return Parsed(table.dump(), interpretation, source, rows=len({line.at for line in listed.lines}))


def read_file(
    session: Session, catalogue: str, content: bytes, options: DataOptions, choices: Choices | None = None
) -> Parsed:
    """Read the bytes of a file, or raise `FileUnreadable`."""
    return read_table(session, DataReader(catalogue, options), open_file(content), choices or {})
