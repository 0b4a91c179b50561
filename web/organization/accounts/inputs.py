"""The inputs that several account pages share."""

from __future__ import annotations

from saanphaen.web.core.http.preferences import safe_page_url
from saanphaen.web.core.inputs import Action, Code, QueryOrAction


class Credentials(Action):
    """What a user types to prove their identity.

    These are not form fields, because every attempt has to be counted and answered alike, however malformed it is.
    """

    login = Code()
    password = Code()
    code = Code()


class NextPage(Action):
    """The page to go to after a form is sent."""

    next = Code()

    def url(self, default: str = "") -> str:
        """Return the page's URL if it belongs to this site, and otherwise the default."""
        return safe_page_url(self.next, default)


class LinkedNextPage(NextPage, QueryOrAction):
    """The next page, where a link can name it as well as a form."""
