"""Texts for the history entries of a migration."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from flask_babel import gettext as _

from saanphaen.web.core.text.translated_names import translated


def describe_approval_choices(details: Mapping[str, Any]) -> list[str]:
    """Name the approvals that a migration skipped, and those to which it sent the case back."""
    legal_bases = details.get("legal_bases", {})
    return [
        *(
            _("Skipped step: %(step)s", step=translated(name))
            + (f" ({legal_bases[step]})" if step in legal_bases else "")
            for step, name in details.get("skipped", ())
        ),
        *(_("Went back to: %(step)s", step=translated(name)) for _step, name in details.get("returned_to", ())),
    ]
