"""A person who gets a signature from a diagram, but has no authority for it, is told the remedy."""

from contextlib import closing

import lxml.html
import pytest

from saanphaen.engine import DecidedByOthers, Severity
from saanphaen.workflows.processes.definitions import bundle
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.participation.opinion_pages import OpinionRegisterClient
from tests.support.participation.opinions import to_the_hearing
from tests.support.plans.drafting import LAMPANG
from tests.support.product import Product


def test_the_task_page_names_the_remedy(sqlite_url, tmp_path):
    files = bundle("provincial-plan")
    files["provincial-plan.bpmn"] = files["provincial-plan.bpmn"].replace(b'"governor@', b'"deputy_governor@')
    with closing(Product(sqlite_url, tmp_path)) as product:
        with product.engine.reading() as read:
            blocking = {one.rule for one in read.deployments.check_proposed(files) if one.severity is Severity.ERROR}
        assert blocking == {"required_step_gone", "role_without_authority"}
        deploy_unchecked(product.engine, files)
        with pytest.raises(DecidedByOthers):
            to_the_hearing(product)
        deputy, task = OpinionRegisterClient(product, "deputy_governor@TH-52"), product.task(LAMPANG, "sign_invitation")
        page = lxml.html.fromstring(deputy.browser.get(f"/tasks/{task.id}").text)
        (button,) = page.xpath("//*[@value='return']/@name")
        (field,) = page.xpath("//form[@data-long-form]//textarea/@name")
        typed = {button: "return", field: "ขอเลื่อนวันประชุม"}

        shown = deputy.send(page, "/complete", 403, **typed).text_content()

        assert "restore this step's role" in shown
        assert typed[field] in shown
