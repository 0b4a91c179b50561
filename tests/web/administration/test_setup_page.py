"""The Setup page lists the settings that a user may open."""

from contextlib import closing
from types import SimpleNamespace

import pytest
from lxml import html

from saanphaen.web.core.navigation import SETUP
from saanphaen.web.core.permissions.route_guards import may_open
from saanphaen.workflows.organization.roles import ROLES
from tests.support.web import Office
from tests.support.web_areas import PLACES

SETTINGS = [page for page in PLACES if page.section is SETUP and page.endpoint != "setup.index"]


@pytest.fixture
def office(sqlite_url):
    with closing(Office(sqlite_url)) as office:
        yield office


def test_it_is_open_exactly_to_the_roles_that_can_open_a_setting(office):
    for role in ROLES:
        position = SimpleNamespace(role=role)
        user = SimpleNamespace(is_authenticated=True, capacity=position, capacities=[position])

        has_settings = any(may_open(office.app, page.endpoint, user) for page in SETTINGS)

        assert may_open(office.app, "setup.index", user) == has_settings, role


def test_every_setting_has_a_description_and_links_back(office):
    admin = office.browser("admin")

    links = html.fromstring(admin.get("/setup").text).xpath("//ul[@class='places'][1]//a")

    assert len(links) == len(SETTINGS)
    for link in links:
        setting = html.fromstring(admin.get(link.get("href")).text)
        assert link.findtext(".//small")
        assert setting.xpath("//nav[@class='crumbs']/a/@href") == ["/setup"], link.get("href")
