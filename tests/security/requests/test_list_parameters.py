"""No page value or search text that fits in a URL causes a server error, on any page of the access table."""

import pytest

from saanphaen.web.core.permissions.access_terms import ExpectedResponse
from tests.support.security.identities import identities
from tests.support.security.permission_requests import address_of
from tests.support.security.route_requests import rule_of
from tests.support.speedups.sampling import sample_cases
from tests.support.web_areas import ROUTES

PARAMETERS = ("page", "after", "before", "start", "versions_after", "runs_after", "people", "done", "sets", "offers")
QUERIES = (
    *("&".join(f"{name}={value}" for name in PARAMETERS) for value in ("-1", "²", 2**63 - 1, "9" * 1500)),
    "q=" + "+".join(f"w{number}" for number in range(2500)),
)


@pytest.mark.parametrize("query", QUERIES, ids=["negative", "superscript", "largest ID", "many digits", "many words"])
def test_absurd_list_parameters_cause_no_server_error(permission_site, query):
    statuses = {}
    pages = sample_cases((route for route in ROUTES if route.method == "GET"), query, every=3)
    for route in pages:
        line, rule = route.lines[0], rule_of(permission_site.product.app, route)
        for who in identities():
            if line.answer(who.standing) is ExpectedResponse.YES and (
                url := address_of(permission_site, who, rule, line.target)
            ):
                statuses[url] = permission_site.ask(
                    who.name, "GET", f"{url}{'&' if '?' in url else '?'}{query}"
                ).status_code
                break

    assert list(statuses.values()).count(200) > len(pages) / 4
    assert [url for url, status in statuses.items() if status == 500] == []
