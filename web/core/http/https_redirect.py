"""Redirects plain HTTP requests to the site's HTTPS URL, because a secure cookie is not sent over HTTP."""

from __future__ import annotations

from urllib.parse import urlsplit

from flask import Flask, redirect, request
from werkzeug.wrappers import Response

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.host_resolution import is_this_machine


def install_https_redirect(app: Flask, settings: Settings) -> None:
    """Redirect page requests to the site's URL, if that uses HTTPS and the cookie is always secure."""
    site = urlsplit(settings.site_url)
    if site.scheme != "https" or not settings.cookie_secure:
        return

    @app.before_request
    def lead() -> Response | None:
        is_page = request.method == "GET" and "text/html" in request.headers.get("Accept", "")
        # behind an untrusted proxy, the redirect would loop
        came_by_proxy = "X-Forwarded-For" in request.headers
        is_site_host = request.host.lower() == site.netloc.lower()
        hostname = urlsplit(f"//{request.host}").hostname or ""
        if not is_page or request.is_secure or came_by_proxy or is_site_host or is_this_machine(hostname):
            return None  # browsers treat localhost as secure
        return redirect(f"https://{site.netloc}{request.full_path.rstrip('?')}", code=302)
