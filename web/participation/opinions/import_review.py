"""What an import of opinions does, in words and numbers, for the page and the command alike."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.text.imports.causes import notices
from web.core.text.imports.spreadsheets import finding_words
from workflows.core.personal_data.masking import NO_NAME
from workflows.imports.readers.findings import Code, Finding, Place
from workflows.participation.opinions.intake.importing import LONGEST_SUBJECT, NOT_TAKEN, Fate, Proposed
from workflows.participation.opinions.register import LONGEST

COUNTS: Final = {
    "new": _l("New opinions"),
    "known": _l("Already in the register"),
    "left": _l("Rows that cannot be imported"),
    "repeated": _l("New rows whose text is already in the register (possibly a repeated list)"),
    "marked": _l("New ones with personal data"),
    "unmatched": _l("New ones whose subject is not a part of the draft"),
}


class Review:
    """The lines of a list with all that is to be said of them."""

    def __init__(self, lines: Sequence[Proposed], findings: Sequence[Finding]) -> None:
        self.lines = lines
        places = {one.line.at for one in lines}
        self._of: defaultdict[Place | None, list[Finding]] = defaultdict(list)
        for finding in (one for one in findings if one.code is not Code.QUESTION):
            self._of[finding.at if finding.at in places else None].append(finding)
        counted = Counter(kind for one in lines for kind in self.kinds(one))
        self.counts = {kind: counted[kind] for kind in COUNTS}

    def kinds(self, one: Proposed) -> list[str]:
        """Return in which of the `COUNTS` a line is."""
        if one.fate is not Fate.NEW:
            return ["left" if one.fate in NOT_TAKEN else "known"]
        is_marked = any(found.code is Code.PERSONAL_DATA for found in self._of[one.line.at])
        return [
            "new",
            *["repeated"] * one.is_repeated,
            *["marked"] * is_marked,
            *["unmatched"] * bool(one.line.heard.on_what and not one.about),
        ]

    def remarks(self, one: Proposed) -> list[str]:
        """Return why a line is not taken, or what to look at."""
        if one.fate is Fate.TOO_LONG:
            limits = {"text": f"{LONGEST:,}", "subject": f"{LONGEST_SUBJECT:,}"}
            return [
                _(
                    "Not imported: the limit is %(text)s characters for the text and %(subject)s for the subject. "
                    "Split it into several rows.",
                    **limits,
                )
            ]
        if one.fate is not Fate.NEW:
            return [_("Not imported: the row has no text.")] if one.fate is Fate.NO_TEXT else []
        struck = (
            [_("A name from the names column was redacted from the text.")] if NO_NAME in one.line.heard.text else []
        )
        return [*map(finding_words, self._of[one.line.at]), *struck]

    def notices(self) -> list[str]:
        """Return what is told of the file, and of rows that are no opinions."""
        return notices(self._of[None])
