"""The forms for exporting a person's data and for anonymising a person."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.administration.privacy.person import DataSubject
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import ByKey, Code, Flag
from saanphaen.web.core.record_forms import Form, LongText, Text
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH

MAX_NAMES_LENGTH: Final = 2_000
PASSAGE_PREFIX: Final = "passage-"


class LoggedActionForm(Form):
    """An action on a person's data, which needs a reason, and an answer for each doubtful passage."""

    is_confirmed = Flag(name="sure")
    passages = ByKey(PASSAGE_PREFIX)

    def answers(self) -> dict[str, bool]:
        """Return, for each answered passage, whether it is about the person."""
        return {key: answer == "yes" for key, answer in self.passages.items() if answer in ("yes", "no")}

    @override
    def check(self, _read: Reading, /) -> None:
        if not self.values["reason"]:
            self.add_error("reason", _("Enter a reason. It is kept permanently."))


class ExportForm(LoggedActionForm):
    """The reason for an export, which is logged."""

    reason = Text(_l("Who asked for the file, and when"), limit=MAX_REASON_LENGTH, required=False, one_of=True)


class AnonymisationForm(LoggedActionForm):
    """The reason for an anonymisation, and further names to remove."""

    reason = Text(
        _l("Reason"),
        limit=MAX_REASON_LENGTH,
        required=False,
        one_of=True,
        hint=_l("Kept permanently, also in the audit trail: do not write the name here."),
    )
    also = LongText(_l("Other spellings of the name, one per line"), limit=MAX_NAMES_LENGTH, required=False, height=2)
    # Stored texts are searched for these exact spellings, so they must not be normalised.
    spellings = Code(name="also")

    def __init__(self, subject: DataSubject) -> None:
        super().__init__(instance="anonymise")
        self.change("also", hint=_("Searching for: %(names)s", names=", ".join(subject.names + subject.addresses)))

    def other_names(self) -> list[str]:
        """Return the other spellings of the name."""
        return [line.strip() for line in self.spellings.splitlines() if line.strip()]
