"""Parses submitted forms quickly. A Thai character takes three escapes, so runs are decoded together."""

from __future__ import annotations

import re
from binascii import unhexlify
from io import BytesIO
from typing import IO, Any, Final

from typing_extensions import override
from werkzeug.formparser import FormDataParser

# bounded, as each repetition uses memory
_ESCAPES: Final = re.compile(rb"%[0-9A-Fa-f]{2}(?:%[0-9A-Fa-f]{2}){0,999}")
_TEXT_PART: Final = re.compile(rb'\r\nContent-Disposition: form-data; name="([\w:/.-]+)"\r\n\r\n(.*)\r\n', re.DOTALL)
_MAX_FAST_PATH_BYTES: Final = 500_000


class FormReader(FormDataParser):
    """Gives the same results as Werkzeug's parser, without its Python loop over every byte."""

    @override
    def _parse_urlencoded(
        self, stream: IO[bytes], mimetype: str, content_length: int | None, options: dict[str, str]
    ) -> Any:
        pairs = (pair.partition("=") for pair in stream.read().decode().replace("+", " ").split("&") if pair)
        return stream, self.cls([(_unquote(name), _unquote(entry)) for name, _separator, entry in pairs]), self.cls()

    @override
    def _parse_multipart(
        self, stream: IO[bytes], mimetype: str, content_length: int | None, options: dict[str, str]
    ) -> Any:
        """Parse a small, text-only form directly. Werkzeug handles other forms and those that reach a limit."""
        max_bytes = self.max_form_memory_size
        boundary = options.get("boundary", "").encode("ascii")
        if not boundary or not content_length or content_length > _MAX_FAST_PATH_BYTES:
            return super()._parse_multipart(stream, mimetype, content_length, options)
        body = stream.read()
        texts = (
            _parse_text_parts(body, boundary, self.max_form_parts)
            if max_bytes is None or len(body) <= max_bytes
            else None
        )
        if texts is None:
            return super()._parse_multipart(BytesIO(body), mimetype, content_length, options)
        return stream, self.cls(texts), self.cls()


def _parse_text_parts(body: bytes, boundary: bytes, max_parts: int | None) -> list[tuple[str, str]] | None:
    """Return the fields of a multipart body, or None unless all are text in the exact format of browsers."""
    before, *parts = body.split(b"--" + boundary, -1 if max_parts is None else max_parts + 1)
    if before or not parts or parts.pop() != b"--\r\n":
        return None
    matches = map(_TEXT_PART.fullmatch, parts)
    texts = [(match[1].decode(), match[2].decode(errors="replace")) for match in matches if match]
    return texts if len(texts) == len(parts) else None


def _unquote(text: str) -> str:
    """Decode percent escapes. Those that are not valid UTF-8 stay escaped."""
    return _ESCAPES.sub(_bytes_of, text.encode()).decode(errors="werkzeug.url_quote") if "%" in text else text


def _bytes_of(escapes: re.Match[bytes]) -> bytes:
    return unhexlify(escapes[0].replace(b"%", b""))
