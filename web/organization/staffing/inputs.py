"""The values that the staffing pages need before they can build the form that was sent."""

from __future__ import annotations

from saanphaen.web.core.inputs import Action, Code


class StaffingAction(Action):
    """Says which of a page's forms was sent, and about which term."""

    act = Code()
    term_key = Code(name="which")
    origin = Code(name="from")
    # A name or an address that is already registered adds a question to the form.
    typed_name = Code(name="v:name")
    typed_email = Code(name="v:email")
