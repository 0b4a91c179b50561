"""The URL printed on an invitation slip works when it is typed into a browser."""

from __future__ import annotations

import pytest

from saanphaen.web.organization.accounts.credentials.one_time_links import code_entry_url


@pytest.mark.parametrize(
    ("site", "typed"),
    [
        ("https://plans.example.go.th", "plans.example.go.th/begin"),
        ("https://plans.example.go.th:8162", "https://plans.example.go.th:8162/begin"),
        ("http://10.0.0.5:8000/", "http://10.0.0.5:8000/begin"),
    ],
)
def test_https_is_left_out_only_where_browsers_find_the_way(site: str, typed: str) -> None:
    assert code_entry_url(site) == typed
