"""A form is read exactly as Werkzeug reads it, also one that no browser would send."""

from __future__ import annotations

from io import BytesIO
from urllib.parse import quote_plus

from hypothesis import example, given
from hypothesis import strategies as st
from werkzeug.exceptions import RequestEntityTooLarge
from werkzeug.formparser import FormDataParser

from web.core.http.form_encoding import FormReader

PIECES = st.one_of(
    st.sampled_from(["&", "=", "+", "%", "%2", "%25", "%26", "%2b", "%3D", "%e0%b8", "%81", "%FF", "%00", "a", "ก"]),
    st.text(st.characters(exclude_categories=["Cs"]), max_size=3).map(quote_plus),
)


def _read(parser: FormDataParser, body: bytes) -> list[tuple[str, str]]:
    _stream, form, _files = parser.parse(BytesIO(body), "application/x-www-form-urlencoded", len(body))
    return list(form.items(multi=True))


@given(st.lists(PIECES, max_size=12).map(lambda pieces: "".join(pieces).encode()))
@example(b"v%3Acomment=%E0%B8%81+%E0%B8&&empty&=x=y")
@example(b"%25%%2=" + b"%E0%B8%81" * 1_000)
@example(b"no=utf\xff")
def test_entries_are_those_that_werkzeug_finds(body: bytes) -> None:
    assert _read(FormReader(), body) == _read(FormDataParser(), body)


HEADS = st.sampled_from([b'"a"', b'"a-1:place/0"', b'"a%22"', b'"a"; filename="b"', b'"a"\r\nContent-Type: text/plain'])
TEXTS = st.lists(st.sampled_from([b"\r", b"\n", b"\r\n", b"--", b"--edge", b"\xff", "ก".encode()]), max_size=3)


def _read_parts(kind: type[FormDataParser], body: bytes) -> object:
    parser = kind(lambda *_said, **_file: BytesIO(), max_form_memory_size=220, max_form_parts=2)
    try:
        _stream, form, files = parser.parse(BytesIO(body), "multipart/form-data", len(body), {"boundary": "edge"})
    except RequestEntityTooLarge:
        return None
    return list(form.items(multi=True)), list(files)


@given(st.lists(st.tuples(HEADS, TEXTS.map(b"".join)), max_size=3), st.sampled_from([b"--edge--\r\n", b""]))
@example([(b'"a"', b""), (b'"a"', b"\r\n\xff\r")], b"--edge--\r\n")
@example([(b'"a"', b"")] * 3, b"--edge--\r\n")
@example([(b'"a"', b"x" * 221)], b"--edge--\r\n")
def test_parts_and_their_limits_are_those_of_werkzeug(parts: list[tuple[bytes, bytes]], end: bytes) -> None:
    body = b"".join(b"--edge\r\nContent-Disposition: form-data; name=%s\r\n\r\n%s\r\n" % one for one in parts) + end
    assert _read_parts(FormReader, body) == _read_parts(FormDataParser, body)
