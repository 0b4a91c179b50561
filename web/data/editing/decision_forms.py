"""The form that chooses between sources that disagree."""

from __future__ import annotations

import re
from typing import Final

from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.web.core.inputs import ByKey, Code, Parameter
from saanphaen.web.core.record_forms import Form, Text
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.data.decisions import VersionChoice, choices_for_source

# A choice is submitted as "choice:<series id>:<period>" with "<chosen version>:<last version seen>".
_CELL: Final = re.compile(r"(\d{1,18}):([\dQ-]{4,10})", re.ASCII)
_VERSIONS: Final = re.compile(r"(\d{1,9}):(\d{1,9})", re.ASCII)


class SourcesForm(Form):
    """Chooses a source for single periods, or for all undecided ones."""

    source = Code()
    last_batch = Parameter(int, default=0)
    chosen = ByKey("choice:")
    note = Text(_l("Reason"), limit=MAX_REASON_LENGTH, required=False)

    def choices(self, session: Session, measure_id: int) -> list[VersionChoice]:
        """Return the submitted choices. A choice for one period overrides the source chosen for all periods."""
        choices = choices_for_source(session, measure_id, self.source, self.last_batch) if self.source else []
        choices += [
            VersionChoice(int(cell[1]), cell[2], int(versions[1]), int(versions[2]))
            for name, value in self.chosen.items()
            if (cell := _CELL.fullmatch(name)) and (versions := _VERSIONS.fullmatch(value))
        ]
        return list({(choice.series_id, choice.period): choice for choice in choices}.values())
