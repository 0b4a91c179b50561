"""Provides the hashed URLs of scripts, styles, fonts and icons from the front-end build's manifest."""

from __future__ import annotations

import json
import mimetypes
from functools import lru_cache
from pathlib import Path
from typing import Final

from flask import Flask, Response, current_app, g, request, send_from_directory
from markupsafe import Markup, escape

from saanphaen.web.core.http.url_cache import install_url_cache, static_url

DIST = Path(__file__).resolve().parents[2] / "static" / "dist"
_MANIFEST = DIST / "manifest.json"
_ENCODINGS: Final = {"br": ".br", "gzip": ".gz"}
"""The suffixes of the compressed copies that the build writes, the smallest first."""
_COMPRESSED: Final = (".css", ".js", ".svg", ".txt")


class AssetsMissing(Exception):
    """Expected the built front end, but it is not there; run `make assets`."""


def manifest() -> dict[str, str]:
    """Return the hashed file names by logical name. The manifest is reloaded after each front-end build.

    Raises:
        AssetsMissing: The front end has not been built.
    """
    try:
        return _read_manifest(_MANIFEST.stat().st_mtime_ns)
    except FileNotFoundError as error:
        raise AssetsMissing("Expected the built front end in web/static/dist; run `make assets`.") from error


@lru_cache(maxsize=1)
def _read_manifest(_built_at: int) -> dict[str, str]:
    content = json.loads(_MANIFEST.read_text("utf-8"))
    return {str(name): str(file) for name, file in content.items()}


def asset(name: str) -> str:
    """Return the URL of an asset such as `app.css`. The result is cached for the request."""
    urls: dict[str, str] = g.setdefault("assets", {})
    if name not in urls:
        urls[name] = static_url(f"dist/{manifest()[name]}")
    return urls[name]


def icon(name: str, label: str = "") -> Markup:
    """Return an icon of the sprite; without a label it is decoration, hidden from screen readers."""
    return _icon(asset("icons.svg"), name, str(label))


@lru_cache(maxsize=1_000)
def _icon(sprite: str, name: str, label: str) -> Markup:
    meaning = Markup('role="img" aria-label="{}"').format(label) if label else Markup('aria-hidden="true"')
    return Markup('<svg class="icon" {}><use href="{}#{}"/></svg>').format(meaning, sprite, escape(name))


@lru_cache(maxsize=100)
def glyph(name: str) -> Markup:
    """Return a decorative icon as inline SVG, for pages that do not load the sprite."""
    sprite = (DIST / manifest()["icons.svg"]).read_text("utf-8")
    symbol = sprite.split(f'<symbol id="{name}"')[1].partition("</symbol>")[0]
    return Markup(f'<svg class="icon" aria-hidden="true"{symbol}</svg>')  # noqa: S704 (a file of our own build)


def send_static(filename: str) -> Response:
    """Send a static file, or its compressed copy if the browser accepts one. Nothing is compressed per request."""
    if filename.startswith("help/"):  # The guide's pictures keep their names when a release changes them.
        return send_from_directory(DIST.parent, filename, max_age=0)
    name = filename.removeprefix("dist/")
    if name == filename or not name.endswith(_COMPRESSED) or name not in manifest().values():
        return current_app.send_static_file(filename)
    encoding = request.accept_encodings.best_match(_ENCODINGS)
    if encoding is None:
        response = current_app.send_static_file(filename)
    else:
        mimetype = mimetypes.guess_type(name)[0]
        response = send_from_directory(DIST, name + _ENCODINGS[encoding], mimetype=mimetype, download_name=name)
        response.content_encoding = encoding
    response.vary.add("Accept-Encoding")
    return response


def install_assets(app: Flask) -> None:
    """Offer `asset()` and `icon()` to templates; hashed files may be cached for a year."""
    install_url_cache(app)
    app.view_functions["static"] = send_static
    app.jinja_env.globals.update(asset=asset, icon=icon, glyph=glyph)
    app.config["SEND_FILE_MAX_AGE_DEFAULT"] = 31_536_000
