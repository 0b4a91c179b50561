"""Turns the body of a stored email into markup for the mailbox page.

The HTML part is rebuilt from a list of permitted elements, attributes and style properties, so it can neither run a
script nor load anything. Only links into the demo work.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from email.message import EmailMessage
from typing import Final

import lxml.html
from markupsafe import Markup, escape

from saanphaen.web.core.http.preferences import safe_page_url

_ANY_LOCAL_PORT: Final = r"http://(?:127\.0\.0\.1|localhost|\[::1\]):\d+"  # the port may differ after a restart
_PUBLIC_PATHS: Final = ("/begin", "/p/")  # password links and the public site
_ELEMENTS: Final = frozenset({"b", "div", "em", "i", "p", "span", "strong", "table", "tbody", "td", "th", "tr"})
_INVISIBLE_ELEMENTS: Final = frozenset({"head", "script", "style", "template", "title"})
_ATTRIBUTES: Final = frozenset({"align", "cellpadding", "cellspacing", "role", "valign", "width"})
# For example "border-left:3px solid #d9dfdc". A value has no brackets or backslashes, so it cannot name a URL.
_DECLARATION: Final = re.compile(
    r"(?:background|border|color|display|font|line-height|margin|max-width|padding|text|white-space)[a-z-]*"
    r":[\w\s#%.,'-]+"
)


@dataclass(frozen=True, slots=True)
class EmailLinks:
    """Writes the links of one email. If its recipient has an account, a link is a button that signs them in."""

    site_url: str
    has_account: bool

    def split(self, text: str) -> list[str]:
        """Split a text at the URLs of the demo, whose paths then have the odd indexes."""
        return re.split(rf"(?:{re.escape(self.site_url)}|{_ANY_LOCAL_PORT})(/\S*)", text)

    def write(self, url: str, content: Markup, style: Markup | str = "") -> Markup:
        """Return a link, or only its content if it leads out of the demo."""
        before, *rest = self.split(url)
        path = safe_page_url(rest[0], "") if rest and not before else ""
        if not path:
            return content
        if self.has_account and not path.startswith(_PUBLIC_PATHS):
            return Markup('<button type="submit" name="next" value="{}"{}>{}</button>').format(path, style, content)
        return Markup('<a href="{}"{}>{}</a>').format(path, style, content)


def render_body(message: EmailMessage, links: EmailLinks) -> Markup:
    """Return an email's HTML part, or else its text, as an email program would choose."""
    part = message.get_body(("html", "plain"))
    content = part.get_content().strip() if part is not None else ""
    if part is None or not content or part.get_content_subtype() != "html":
        return Markup('<p class="demo-text">{}</p>').format(Markup().join(_link_urls(content, links)))
    return _rebuild(lxml.html.document_fromstring(content), links)


def _link_urls(text: str, links: EmailLinks) -> Iterator[Markup]:
    for index, piece in enumerate(links.split(text)):
        url = links.site_url + piece
        yield links.write(url, escape(url)) if index % 2 else escape(piece)


def _rebuild(element: lxml.html.HtmlElement, links: EmailLinks) -> Markup:
    """Return a permitted element with its content. Of any other visible element, only the content remains."""
    is_comment = not isinstance(element.tag, str)
    if is_comment or element.tag in _INVISIBLE_ELEMENTS:
        return Markup()
    if element.tag == "br":
        return Markup("<br>")
    children = (_rebuild(child, links) + (child.tail or "") for child in element)
    content = escape(element.text or "") + Markup().join(children)
    if element.tag == "a":
        return links.write(element.get("href", ""), content, _style(element))
    if element.tag not in _ELEMENTS:
        return content
    attributes = Markup().join(Markup(' {}="{}"').format(*pair) for pair in element.items() if pair[0] in _ATTRIBUTES)
    return Markup("<{0}{1}{2}>{3}</{0}>").format(element.tag, attributes, _style(element), content)


def _style(element: lxml.html.HtmlElement) -> Markup:
    declarations = map(str.strip, element.get("style", "").split(";"))
    permitted = ";".join(filter(_DECLARATION.fullmatch, declarations))
    return Markup(' style="{}"').format(permitted) if permitted else Markup()
