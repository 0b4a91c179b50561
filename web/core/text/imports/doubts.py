"""Describes the rows of a question about doubtful figures. The preview page and the command line share this wording."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from saanphaen.web.core.text.imports.causes import describe_further_places, describe_places
from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding, describe_row_location
from saanphaen.workflows.imports.readers.findings import ReaderFinding

MAX_DESCRIBED_ROWS: Final = 20


def doubt_lines(findings: Sequence[ReaderFinding]) -> list[str]:
    """Return a line with the figures of each row. After the first rows, one line names the places of all others."""
    lines = [describe_doubt(finding) for finding in findings[:MAX_DESCRIBED_ROWS]]
    if others := findings[MAX_DESCRIBED_ROWS:]:
        lines.append(describe_further_places(len(others), describe_places(others)))
    return lines


def describe_doubt(finding: ReaderFinding) -> str:
    """Return the place of a doubt, what stands there, and why it is doubtful."""
    place = describe_row_location(finding.at) if finding.at else finding.sheet
    if finding.quote:
        place = f"{place} ({finding.quote})"
    reason = describe_import_finding(finding)
    return f"{place}: {reason}" if place else reason
