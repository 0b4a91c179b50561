"""Shows the demo's invented texts in English by rewriting the finished staff pages.

Only the text between tags changes. A form field keeps its Thai value and gets the English as a hint, so no form can
submit a translation. A real installation does not register this hook.
"""

from __future__ import annotations

import html
import re
from typing import Final

from flask import Response, request

from saanphaen.web.core.http.downloads import is_download
from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.organization.translations.catalogue import has_thai
from saanphaen.workflows.simulation.demo.english import in_english, translate_text

_ATTRIBUTES: Final = r"""(?:[^>"']|"[^"]*"|'[^']*')*"""
_INLINE_TAG: Final = "</?(?:whole-word|mark|wbr)>"
# Scripts copy the text of a record search into its field, and an option without a value submits its text.
_VERBATIM: Final = r"script|style|textarea|record-search|option(?![^>]*\svalue=)"
_TAG_AND_TEXT: Final = re.compile(
    rf"(?P<tag><(?P<verbatim>{_VERBATIM})\b{_ATTRIBUTES}>(?P<content>.*?)</(?P=verbatim)>|<{_ATTRIBUTES}>)"
    rf"(?P<text>(?:[^<]+|{_INLINE_TAG})*)",
    re.DOTALL,
)
_TEXT_INPUT: Final = re.compile(r'<input(?![^>]*\stype="(?!text"))[^>]*\svalue="([^"]*)"')
_THAI_PAGES: Final = re.compile(r"^/(?:p|imports|help)(?:/|$)|/translations")
# A document template accepts its placeholders only in Thai.
_TEMPLATE_WORD: Final = re.compile(r"\{[ก-๙][^{}]*\}")
_HINT_CLASS: Final = "demo-english"


def translate_response(response: Response) -> Response:
    """Translate an English staff page, except for those that quote Thai on purpose."""
    is_page = response.mimetype == "text/html" and not is_download(response)
    if is_page and not response.is_streamed and not _THAI_PAGES.search(request.path) and language() == "en":
        response.set_data(translate_page(response.get_data(as_text=True)))
    return response


def translate_page(page: str) -> str:
    """Return HTML with the invented texts in English."""
    if f'class="{_HINT_CLASS} ' in page:  # A refused form is stored, and passes here again after the redirect.
        return page
    return _TAG_AND_TEXT.sub(_translate_element, page)


def _translate_element(element: re.Match[str]) -> str:
    if not has_thai(element[0]):
        return element[0]
    tag = element["tag"]
    text = element["text"]
    plain = html.unescape(re.sub(_INLINE_TAG, "", text))
    english = plain if _TEMPLATE_WORD.search(plain) or 'translate="no"' in tag else translate_text(plain)
    if english != plain:
        text = html.escape(english, quote=False)
        if not element["verbatim"] and not has_thai(english):
            tag = tag.replace(' lang="th"', "")
    return tag + _field_hint(element) + text


def _field_hint(element: re.Match[str]) -> str:
    if element["verbatim"] == "textarea":
        value = element["content"]
    elif field := _TEXT_INPUT.match(element["tag"]):
        value = field[1]
    else:
        return ""
    lines = [line for line in html.unescape(value).splitlines() if not _TEMPLATE_WORD.search(line)]
    translations = [html.escape(english) for line in lines if (english := in_english(line)) and english != line]
    if not translations:
        return ""
    return f'<span class="{_HINT_CLASS} d-block small muted" lang="en">{"<br>".join(translations)}</span>'
