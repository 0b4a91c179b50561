"""The values that the staffing pages need before they can build the form that was sent."""

from __future__ import annotations

import json
from collections.abc import Mapping

from web.core.inputs import Action, Code, Parameter


def _shown_values(text: str) -> Mapping[str, str]:
    values = json.loads(text)
    return {str(key): str(value) for key, value in values.items()} if isinstance(values, dict) else {}


class StaffingAction(Action):
    """Says which of a page's forms was sent, and about which term."""

    act = Code()
    term_key = Code(name="which")
    origin = Code(name="from")
    # A name or an address that is already registered adds a question to the form.
    typed_name = Code(name="v:name")
    typed_email = Code(name="v:email")
    _shown = Parameter(_shown_values, name="shown")

    @property
    def shown(self) -> Mapping[str, str]:
        """The values that a page of an earlier release displayed."""
        return self._shown or {}
