"""Front-end templates and builds have no inline code or registry URLs, and include all icons and licences."""

from __future__ import annotations

import gzip
import json
import re
from pathlib import Path

import pytest

from saanphaen import web
from saanphaen.web.core.http.assets import DIST, manifest
from tests.support.web_areas import PLACES

WEB = Path(web.__file__).parent
TEMPLATES = sorted((WEB / "templates").rglob("*.html"))
LETTER = WEB / "templates" / "notifications" / "letter.html"  # a mail: its programs read styles in the elements only


def test_templates_hold_no_inline_script_or_style() -> None:
    texts = {path: path.read_text("utf-8") for path in TEMPLATES}

    def templates_with(pattern):
        return {path for path, text in texts.items() if re.search(pattern, text)}

    assert texts
    assert templates_with(r"\sstyle=") <= {LETTER}
    assert templates_with(r"\son[a-z]+=") == set()
    assert templates_with(r"<script(?![^>]*\ssrc=)") == set()
    assert templates_with(r"\|safe") == set()


def test_every_icon_that_a_page_shows_is_in_the_sprite() -> None:
    sprite = set(re.findall(r'symbol id="([^"]+)"', (DIST / manifest()["icons.svg"]).read_text("utf-8")))
    texts = [path.read_text("utf-8") for path in (*TEMPLATES, WEB / "core/text/formatting.py")]
    named = {name for text in texts for name in re.findall(r'(?:icon|empty)\("([a-z0-9-]+)"', text)}
    named |= {place.icon for place in PLACES} | {place.section.icon for place in PLACES}

    assert named <= sprite


def test_the_first_page_is_light_enough_for_a_weak_line() -> None:
    sent = sum(len(gzip.compress((DIST / manifest()[name]).read_bytes())) for name in ("app.css", "app.js"))

    assert sent < 90_000


@pytest.mark.parametrize(
    ("accepted", "encoding"),
    [("gzip, deflate, br", "br"), ("gzip", "gzip"), ("br;q=0, gzip", "gzip"), ("identity", None), ("", None)],
)
def test_a_script_is_sent_in_the_smallest_encoding_that_is_accepted(office, accepted, encoding) -> None:
    name = manifest()["app.js"]
    client, headers = office.app.test_client(), {"Accept-Encoding": accepted}

    with client.get(f"/static/dist/{name}", headers=headers) as answer:
        assert answer.data == (DIST / (name + {"br": ".br", "gzip": ".gz", None: ""}[encoding])).read_bytes()
    assert (answer.content_encoding, answer.mimetype) == (encoding, "text/javascript")
    assert list(answer.vary) == ["Accept-Encoding"]
    assert answer.cache_control.max_age == 31_536_000
    with client.get(f"/static/dist/{name}", headers=headers | {"If-None-Match": answer.headers["ETag"]}) as again:
        assert again.status_code == 304


def test_static_files_stay_cached_when_the_cookie_changes(office) -> None:
    """RFC 9111, section 4.1: a cache reuses a response only if the headers that `Vary` names are unchanged."""
    client = office.app.test_client()
    client.get("/", follow_redirects=True)

    for name in {Path(name).suffix: name for name in manifest().values()}.values():
        with client.get(f"/static/dist/{name}") as answer:
            assert "Cookie" not in answer.vary
            assert "Set-Cookie" not in answer.headers


def test_every_text_asset_has_its_compressed_copies() -> None:
    texts = [DIST / name for name in manifest().values() if not name.endswith(".woff2")]

    assert len(texts) > 20
    for path in texts:
        assert gzip.decompress(Path(f"{path}.gz").read_bytes()) == path.read_bytes()
        assert Path(f"{path}.br").is_file()


def test_licences_of_what_is_shipped_are_shipped_too() -> None:
    text = (DIST / manifest()["third-party-licences.txt"]).read_text("utf-8")

    assert all(name in text for name in ("bpmn-js ", "diagram-js ", "htmx.org ", "bootstrap ", "@fontsource/sarabun "))
    assert "SIL OPEN FONT LICENSE" in text.upper()


def test_the_lock_names_no_registry() -> None:
    lock = json.loads((WEB / "frontend" / "package-lock.json").read_text("utf-8"))

    assert not [name for name, package in lock["packages"].items() if "resolved" in package]
    assert all("integrity" in package for name, package in lock["packages"].items() if name)
