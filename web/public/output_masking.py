"""Masks personal data in every public response, unless an exception is declared.

HTML and XML are masked after rendering, so a new template or field is protected without any code of its own. A view
that writes a file passes its records through `masked` first. Stored documents and pictures are never altered.

Add a `@public` view outside this package to `OTHER_PUBLIC_PAGES`. To show a contact deliberately, list it in
`PUBLIC_ON_PURPOSE`. A page on which a person releases texts previews this masking with the macro `release_preview`.
"""

from __future__ import annotations

import html
import re
from collections import deque
from collections.abc import Iterator, Mapping
from dataclasses import fields, is_dataclass, replace
from functools import lru_cache
from http import HTTPStatus
from itertools import accumulate
from typing import Any, Final, TypeVar, cast
from urllib.parse import unquote, unquote_plus

from flask import Response, g, request
from markupsafe import Markup, escape

from saanphaen.engine import mended
from saanphaen.workflows.core.personal_data.citizen_numbers import find_citizen_numbers
from saanphaen.workflows.core.personal_data.masking import PUBLIC_OUTPUT

PUBLIC_ON_PURPOSE: Final = {
    "dataset_contact": "The office publishes its email address with its data.",
    "forum_notes": "The office tells citizens how to reach it about a meeting.",
    "office_phone": "A planner has confirmed that this number in an answer is an office's.",
    "released_opinion": "A moderator has read and released exactly this wording.",
    "own_words": "The sender reads what they sent, on a page that is not shared.",
    "reference": "The digits of a random reference or a hash can look like a phone or ID number by chance.",
    "survey_options": "A respondent could not tell these options apart if they were masked.",
}
"""The fields whose personal data is not masked, each with the reason."""
_WITH_CITIZEN_NUMBERS: Final = frozenset({"own_words", "reference"})
"""In all other fields, a valid citizen number is masked even so."""
OTHER_PUBLIC_PAGES: Final = frozenset({"documents.ask_code", "documents.check", "documents.check_seal"})
"""Public pages outside the public site. They are listed here because their packages may not import this module."""
PRIVATE_PAGES: Final = frozenset({"public.invitation", "public.answer_invitation"})
"""Pages behind a personal link, which name the invitee and the meeting's coordinator."""
STORED_FILES: Final = frozenset({"public.book", "public.image", "public.plan_image", "public.delivery_photo"})
"""Uploads, which `workflows.plans.content.publication` releases. A planner approves each photograph of a visit."""
TICKET_PAGES: Final = frozenset({"public.say"})
"""Pages that also answer with a signed ticket in JSON. It holds no typed text, and masking could damage it."""

_MARKUP_TYPES: Final = frozenset({"text/html", "application/rdf+xml"})
_MAX_CACHED_LENGTH: Final = 2_000
_INLINE_TAG: Final = re.compile(r"(</?(?:strong|em|b|i|u|sub|sup|mark|wbr)>)")
# A text area is skipped because it holds the visitor's own input. Inline formatting is not a boundary, because it can
# occur inside a number.
_BOUNDARY: Final = re.compile(
    rf"(<textarea\b.*?</textarea>|<style\b.*?</style>|(?!{_INLINE_TAG.pattern[1:-1]})<[^>]*>)", re.DOTALL
)
_TEXT_ATTRIBUTE: Final = re.compile(
    r'(\s(?:alt|title|content|placeholder|aria-label|data-(?!challenge)[\w-]+)="|\shref="(?:mailto|tel):)([^"]+)'
)
_LINK_ATTRIBUTE: Final = re.compile(r'\s(?:href|src|rdf:resource|rdf:about)="((?:https?:|//)[^"]+)"', re.IGNORECASE)
_WEB_ADDRESS: Final = re.compile(r"https?://\S+", re.IGNORECASE)
# The digits of a UUID or a hash can look like a phone number by chance.
_RANDOM_ID: Final = re.compile(r"[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{32,}", re.IGNORECASE)
_Record = TypeVar("_Record")


def public_on_purpose(text: str, field: str) -> str:
    """Exempt the personal data in a text from masking in this response. `field` is a key of `PUBLIC_ON_PURPOSE`."""
    if field not in PUBLIC_ON_PURPOSE:
        raise LookupError(f"Expected a field of PUBLIC_ON_PURPOSE, but got {field!r}.")
    pieces = {piece for piece, kind in PUBLIC_OUTPUT.split_by_data_kind(text) if kind}
    if field not in _WITH_CITIZEN_NUMBERS:
        pieces = {piece for piece in pieces if not any(find_citizen_numbers(piece))}
    g.public_pieces = _exempt_texts() | pieces
    return text


def masked(record: _Record) -> _Record:
    """Return a text or a nested record without personal data. A view calls this on all that it writes to a file."""
    g.has_masked_records = True
    return cast("_Record", _masked_value(record))


def masked_markup(markup: str) -> Markup:
    """Mask rendered HTML as on the public site, for a preview."""
    return Markup(_masked_markup(str(escape(markup))))  # noqa: S704 (escaped here, and masking escapes what it changes)


def mask_response(response: Response) -> Response:
    """Mask a page once, and refuse a file whose records were not masked."""
    if g.get("masked_response") is response or request.endpoint in PRIVATE_PAGES:
        return response
    g.masked_response = response
    if response.mimetype in _MARKUP_TYPES and not response.direct_passthrough:
        response.set_data(_masked_markup(response.get_data(as_text=True)))
    elif response.status_code == HTTPStatus.OK and not _may_send_file():
        raise RuntimeError(f"Expected {request.endpoint} to pass its records through `masked`.")
    return response


def _may_send_file() -> bool:
    return request.endpoint in STORED_FILES | TICKET_PAGES or "has_masked_records" in g


def _exempt_texts() -> frozenset[str]:
    return cast("frozenset[str]", g.get("public_pieces", frozenset()))


def _masked_value(value: Any) -> Any:
    if isinstance(value, str) and _WEB_ADDRESS.fullmatch(value):
        return "" if _reveals_person(value, _exempt_texts()) else value
    if isinstance(value, str):
        return _masked_text(value, _exempt_texts())
    if isinstance(value, Mapping):
        return {_masked_value(key): _masked_value(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return getattr(value, "_make", type(value))(map(_masked_value, value))
    if is_dataclass(value) and not isinstance(value, type):
        return replace(
            value, **{field.name: _masked_value(getattr(value, field.name)) for field in fields(value) if field.init}
        )
    return value


def _reveals_person(url: str, allowed: frozenset[str]) -> bool:
    """Return whether a URL contains personal data. Such a link is omitted, because a masked URL would not work."""
    plain = _RANDOM_ID.sub("x", url)
    readings = (unquote(plain), re.sub(r"[/?&=#]", " ; ", unquote_plus(plain)))
    return any(_masked_text(text, allowed) != text for text in readings)


def _masked_text(text: str, allowed: frozenset[str]) -> str:
    mask = _cached_mask if len(text) <= _MAX_CACHED_LENGTH else PUBLIC_OUTPUT.mask
    result = mask(text)
    if result != text and allowed:
        result = PUBLIC_OUTPUT.mask(text, keep=allowed)
    return text if result == text else result  # A string enum keeps its type.


@lru_cache(maxsize=8_192)
def _cached_mask(text: str) -> str:
    return PUBLIC_OUTPUT.mask(text)


def _masked_markup(markup: str) -> str:
    allowed = _exempt_texts()

    def mask(escaped: str) -> str:
        text = html.unescape(escaped)
        result = _masked_text(text, allowed)
        return escaped if result == text else html.escape(result)

    def link(match: re.Match[str]) -> str:
        return "" if _reveals_person(html.unescape(match[1]), allowed) else match[0]

    def parts() -> Iterator[str]:
        for index, part in enumerate(_BOUNDARY.split(markup)):
            if index % 2:
                yield _TEXT_ATTRIBUTE.sub(lambda match: match[1] + mask(match[2]), _LINK_ATTRIBUTE.sub(link, part))
            elif not part.strip():
                yield part
            else:
                yield _masked_paragraph(part, allowed)

    return "".join(parts())


def _masked_paragraph(markup: str, allowed: frozenset[str]) -> str:
    """Mask a text across its formatting. Each tag keeps its place, or follows the placeholder that covers its place."""
    parts = _INLINE_TAG.split(markup)
    texts = [html.unescape(part) for part in parts[::2]]
    whole = "".join(texts)
    if _masked_text(whole, allowed) == whole:
        return markup
    # Offsets refer to the normalised text (`mended`), in which the replacements are found.
    offsets = (len(mended(before)) for before in accumulate(texts[:-1]))
    tags = deque(zip(offsets, parts[1::2], strict=True))
    output: list[str] = []
    start = 0
    for piece, replacement in PUBLIC_OUTPUT.replacements(whole, keep=allowed):
        last = start + len(piece) if replacement == piece else start
        written = 0
        while tags and tags[0][0] <= last:
            offset, tag = tags.popleft()
            cut = max(written, offset - start)
            output += [html.escape(replacement[written:cut]), tag]
            written = cut
        output.append(html.escape(replacement[written:]))
        start += len(piece)
    return "".join([*output, *(tag for _offset, tag in tags)])
