"""Reads an uploaded file for a data catalogue, which holds the statistics of a province or cluster.

The upload page, the command line and subscriptions share this module. Choices are the user's answers on how to read the
file.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import asdict, replace
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.data.imports.table import DataOptions
from saanphaen.workflows.imports.garbage_collection import collector_paused
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, Choices, reads_hidden
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader, read_table
from saanphaen.workflows.imports.store import ParsedFile

if TYPE_CHECKING:
    from saanphaen.workflows.imports.readers.kinds.statistics import IndicatorList

__all__ = ["DataOptions", "DataReader", "read_file"]

MAX_ROWS_READ_IN_FULL: Final = 20_000
"""From a longer table, only the rows of the catalogue's area are imported by default."""
# These choices are applied after `read_indicators`, so they are not passed to it.
_CHOICE_PREFIXES_HANDLED_HERE: Final = ("context:measure", Aspect.OLDER_NAME, Aspect.STORED_FIGURES)


class DataReader(TableReader):
    """Reads a statistical table or an export. It loads the readers on first use, because their patterns take memory."""

    kinds = ("indicators",)

    def __init__(self, catalogue: str, options: DataOptions, session: Session | None = None) -> None:
        self.catalogue = catalogue
        self._options = options
        self.options = asdict(options)
        self._session = session

    @override
    def with_session(self, session: Session, /) -> DataReader:
        return DataReader(self.catalogue, self._options, session)

    @override
    @collector_paused()
    def read(self, opened: OpenedFile, _kind: str, choices: Choices, /) -> ParsedFile:
        from saanphaen.workflows.data.imports.conversion import convert, with_province_notice, with_repeat_question
        from saanphaen.workflows.data.imports.exported_file import read_export
        from saanphaen.workflows.data.imports.sources import SourceNotes
        from saanphaen.workflows.imports.readers.kinds.statistics.examples import pick_table_examples
        from saanphaen.workflows.imports.readers.kinds.statistics.locations import members_of

        if table := read_export(opened, self._options):
            return ParsedFile(with_province_notice(table, self.catalogue).dump(), rows=len(table.series))
        source = self.mask(opened, choices)
        indicators = self._read_and_compare(source, choices)
        table = convert(indicators, SourceNotes(source, indicators.interpretation), self._options)
        examples = pick_table_examples(
            indicators.lines, indicators.tables, members_of(self.catalogue) or [self.catalogue]
        )
        table = with_province_notice(replace(table, examples=examples), self.catalogue)
        interpretation = with_repeat_question(indicators.interpretation, table, choices)
        return ParsedFile(table.dump(), interpretation, source, rows=len({line.at for line in indicators.lines}))

    def _read_and_compare(self, source: OpenedFile, choices: Choices) -> IndicatorList:
        """Read the series, and add the choices and questions that a comparison with the catalogue raises."""
        from saanphaen.workflows.data.imports.stored_figures import StoredFigures

        indicators = self._read_series(source, choices)
        if self._session is None:
            return self._with_chosen_measures(indicators, choices)
        interpreter = Interpreter(choices)
        stored = StoredFigures(self._session, self.catalogue, self._options.unit, interpreter)
        # If a table continues a measure that is stored without the title's subject, read it again under that name.
        if continued := stored.continued_subjects(indicators):
            indicators = self._read_series(source, choices, continued)
        indicators = self._with_chosen_measures(indicators, choices)
        stored.check(indicators.lines)
        interpretation = indicators.interpretation
        added = interpreter.result(interpretation.outcome)
        merged = replace(
            interpretation,
            choices=[*interpretation.choices, *added.choices],
            questions=[*interpretation.questions, *added.questions],
        )
        return replace(indicators, interpretation=merged)

    def _read_series(
        self, source: OpenedFile, choices: Choices, omitted_subject_keys: Collection[str] = ()
    ) -> IndicatorList:
        from saanphaen.workflows.data.imports.naming import with_names
        from saanphaen.workflows.imports.readers.kinds.statistics import read_indicators
        from saanphaen.workflows.imports.readers.kinds.statistics.locations import members_of

        is_large = sum(len(sheet.rows) for sheet in source.sheets) > MAX_ROWS_READ_IN_FULL
        indicators = read_indicators(
            source,
            province=self.catalogue,
            members=members_of(self.catalogue),
            choices={key: value for key, value in choices.items() if not key.startswith(_CHOICE_PREFIXES_HANDLED_HERE)},
            omitted_subject_keys=omitted_subject_keys,
            other_provinces="skip" if is_large else "read",
        )
        return with_names(indicators, self._options, choices)

    def _with_chosen_measures(self, indicators: IndicatorList, choices: Choices) -> IndicatorList:
        from saanphaen.workflows.data.imports.measure_choices import with_measure_choices
        from saanphaen.workflows.data.imports.unit_questions import with_unit_questions

        return with_unit_questions(with_measure_choices(indicators, choices), self._options)


def read_file(
    session: Session, catalogue: str, content: bytes, options: DataOptions, choices: Choices | None = None
) -> ParsedFile:
    """Read the bytes of a file, or raise `FileUnreadable`."""
    return read_table(
        session, DataReader(catalogue, options), open_file(content, with_hidden=reads_hidden(choices)), choices or {}
    )
