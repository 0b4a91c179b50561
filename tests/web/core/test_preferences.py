"""Changing a preference redirects only to URLs of this site."""

from __future__ import annotations

import pytest

from saanphaen.web.core.http.preferences import safe_local_url


@pytest.mark.parametrize("text", ["/tasks", "/tasks?tab=mine&q=ลำปาง", "/"])
def test_addresses_of_this_site_are_kept(text: str) -> None:
    assert safe_local_url(text, "/x") == text


@pytest.mark.parametrize(
    "text",
    [
        None,
        "",
        "tasks",
        "//evil.example",
        "/\\evil.example",
        "https://evil.example",
        "/a\nb",
        "\t//evil",
        "javascript:x",
    ],
)
def test_other_addresses_are_replaced(text: str | None) -> None:
    assert safe_local_url(text, "/x") == "/x"
