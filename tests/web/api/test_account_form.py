"""The defaults of the service account form."""

from contextlib import closing

from lxml import html

from tests.support.administration.installation import set_scope
from tests.support.budget.action_plans import ActionOffice


def test_only_a_served_province_is_preselected(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as office:
        for unit, selected in (("TH-55", ["TH-55"]), ("TH", [])):
            set_scope(office, unit)
            page = html.fromstring(office.browser("admin").get("/service-accounts/new").text)
            assert page.xpath("//select[@name='v:unit']/option[@selected and @value!='']/@value") == selected
