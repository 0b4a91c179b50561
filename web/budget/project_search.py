"""The search in a form whose lists cannot offer all projects. `budget/_project_search.html` draws it."""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.inputs import Action, Button, Code

MAX_SEARCH_LENGTH: Final = 100


class ChoiceSearch(Action):
    """The search is sent with the whole form, so that no answer is lost."""

    text = Code(name="find", limit=MAX_SEARCH_LENGTH)
    shown_text = Code(name="found", limit=MAX_SEARCH_LENGTH)  # The text whose results the form offered.
    has_pressed_search = Button(name="search")
    has_pressed_enter = Button(name="enter")

    @property
    def is_requested(self) -> bool:
        """Whether the user wants to search rather than submit. Enter searches only for a newly typed text."""
        return self.has_pressed_search or (self.has_pressed_enter and self.text != self.shown_text)
