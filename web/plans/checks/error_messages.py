"""The messages for the error codes of checking a plan's content."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "findings_block": _l("The content has findings that block this step. Fix or answer them in the plan's findings."),
    "fix_refused": _l("Some values are invalid. Correct them and save again."),
    "finding_gone": _l("This finding was fixed, changed or answered in the meantime. Check the current list."),
    "node_refused": _l("This target cannot be chosen for the plan. Choose one from the list."),
    "nothing_to_pin": _l("Remarks are pinned only while a national body decides on a plan with content."),
    "too_many_pins": _l("This edition has too many remarks. Combine some of them."),
}
