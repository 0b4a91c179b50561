"""The labels of the import, comparison and matching pages."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.ledger.labels import KINDS
from saanphaen.workflows.budget.ledger.matching.pairing import LineChange
from saanphaen.workflows.budget.ledger.matching.suggestions import LineKind

__all__ = ["CHANGES", "KINDS", "LINE_KINDS", "REASONS"]

# Each change's label and the CSS class of its badge.
CHANGES: Final = {
    LineChange.DROPPED: (_l("Line dropped"), "late"),
    LineChange.CUT: (_l("Amount cut"), "due"),
    LineChange.RAISED: (_l("Amount raised"), "done"),
    LineChange.NEW: (_l("New budget line"), "active"),
    LineChange.UNCHANGED: (_l("Amount unchanged"), "neutral"),
}
LINE_KINDS: Final = {LineKind.BUNDLE: _l("Bundle of small works"), LineKind.POOLED: _l("Pooled operating cost")}
REASONS: Final = {
    "code": _l("same code"),
    "administration": _l("administration budget"),
    "number": _l("same road, village or phase number"),
    "place": _l("same location"),
    "amount": _l("same amount"),
    "earlier": _l("matched like this before"),
    "subject": _l("same subject"),
    "text": _l("similar name"),
}
