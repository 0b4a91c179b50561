"""The codes of a register in words, and the look of their chips."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

STATES: Final = {
    "in": _l("taken into the register"),
    "held": _l("held for a person to look at"),
    "withheld": _l("withheld with a reason"),
    "withdrawn": _l("withdrawn by its sender"),
    "next": _l("waits for the next round"),
}
TOPIC_ACTS: Final = {
    "sorted": _l("put opinions into it"),
    "renamed": _l("renamed it"),
    "merged": _l("merged a topic into it"),
    "given": _l("gave it to an office"),
    "taken_back": _l("took it back from an office"),
    "replied": _l("recorded the office's reply"),
}
"""What was done to a topic beside answering it."""
