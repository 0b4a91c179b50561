"""Summarises an import of opinions as counts and messages, for the web page and the command line.

A finding is a problem that the file reader noticed. In a preview row, `line.at` is its place in the file, `line.heard`
is the opinion, and `about` is the part of the plan that its subject (`on_what`) was matched to.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.imports.causes import notices
from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.participation.opinions.intake.importing import (
    MAX_SUBJECT_LENGTH,
    REJECTED_OUTCOMES,
    PreviewRow,
    RowOutcome,
)
from saanphaen.workflows.participation.opinions.register import MAX_OPINION_LENGTH

COUNT_LABELS: Final = {
    "new": _l("New opinions"),
    "known": _l("Already in the register"),
    "left": _l("Rows that cannot be imported"),
    "repeated": _l("New rows whose text is already in the register (possibly a repeated list)"),
    "marked": _l("New ones with personal data"),
    "unmatched": _l("New ones whose subject is not a part of the draft"),
}


class OpinionImportReview:
    """The rows of an imported list, with their counts and findings."""

    def __init__(self, lines: Sequence[PreviewRow], findings: Sequence[ReaderFinding]) -> None:
        self.lines = lines
        places = {row.line.at for row in lines}
        self._findings_by_place: defaultdict[RowLocation | None, list[ReaderFinding]] = defaultdict(list)
        for finding in findings:
            if finding.code is not Code.QUESTION:
                self._findings_by_place[finding.at if finding.at in places else None].append(finding)
        totals = Counter(kind for row in lines for kind in self.kinds(row))
        self.counts = {kind: totals[kind] for kind in COUNT_LABELS}

    def kinds(self, row: PreviewRow) -> list[str]:
        """Return the keys of the `COUNT_LABELS` that include a row."""
        if row.import_outcome is not RowOutcome.NEW:
            return ["left" if row.import_outcome in REJECTED_OUTCOMES else "known"]
        kinds = ["new"]
        if row.is_repeated:
            kinds.append("repeated")
        if any(finding.code is Code.PERSONAL_DATA for finding in self._findings_by_place[row.line.at]):
            kinds.append("marked")
        if row.line.heard.on_what and not row.about:
            kinds.append("unmatched")
        return kinds

    def remarks(self, row: PreviewRow) -> list[str]:
        """Return the messages that say why a row is not imported, or what the user should check."""
        if row.import_outcome is RowOutcome.TOO_LONG:
            limits = {"text": f"{MAX_OPINION_LENGTH:,}", "subject": f"{MAX_SUBJECT_LENGTH:,}"}
            return [
                _(
                    "Not imported: the limit is %(text)s characters for the text and %(subject)s for the subject. "
                    "Split it into several rows.",
                    **limits,
                )
            ]
        if row.import_outcome is not RowOutcome.NEW:
            return [_("Not imported: the row has no text.")] if row.import_outcome is RowOutcome.NO_TEXT else []
        redaction_notes = (
            [_("A name from the names column was redacted from the text.")]
            if NAME_PLACEHOLDER in row.line.heard.text
            else []
        )
        return [*map(describe_import_finding, self._findings_by_place[row.line.at]), *redaction_notes]

    def notices(self) -> list[str]:
        """Return the messages about the whole file, and about rows that are not opinions."""
        return notices(self._findings_by_place[None])
