"""A form counts once if it arrives twice, and a changed answer is never confirmed and lost."""

import importlib
import re
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from lxml import html

from saanphaen import web
from saanphaen.web.core.record_forms import FilterForm, Form
from tests.support.pages.crawl import traced_statements
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.random_office import sign_in
from tests.support.pages.repeated_sending import RepeatedSending
from tests.support.simulation.demo import demo_app
from tests.support.web import Browser

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("blank_papers")]

PEOPLE = (
    "demo-th52-planner",
    "demo-th-system-admin",
    "demo-th50-planner",
    "demo-th58-planner",
    "demo-th-nesdc",
    "demo-th52-agency",
)
# The number of declared forms that the demo does not offer, or that refuse the generated answers. Never raise it.
UNREACHED_FORMS = 137


def _is_product_module(name):
    return name.startswith("saanphaen.web.") and not re.search(r"\.(conversions|cli|release|frontend|__main__)\b", name)


def import_all_forms():
    for path in Path(web.__file__).parent.rglob("*.py"):
        name = ".".join(["saanphaen.web", *path.relative_to(Path(web.__file__).parent).with_suffix("").parts])
        if _is_product_module(name) and "Form" in path.read_text("utf-8"):
            importlib.import_module(name.removesuffix(".__init__"))


def declared_forms(base=Form):
    """Yield the product's forms that are posted. A base class is covered by its subclasses."""
    for form in base.__subclasses__():
        if _is_product_module(form.__module__) and form is not FilterForm:
            yield from declared_forms(form) if form.__subclasses__() else [form]


def send_staff_forms(app, statements):
    import_all_forms()
    sending = RepeatedSending(app, statements)
    sending.run([(sign_in(app, person), "/tasks") for person in PEOPLE])
    return sending


def send_public_forms(app, statements):
    planner = Browser(sign_in(app, PEOPLE[0]))
    OpenForm(planner, "/surveys/1/invitees", "sector").send({"sector": "civil"})
    link = html.fromstring(planner.get("/surveys/1/invitees").text).findtext(".//td[@data-link]")
    sending = RepeatedSending(app, statements)
    sending.run([(app.test_client(), url) for url in ("/p/TH-50", "/p/TH-52", urlsplit(link).path)])
    return sending


def test_each_staff_form_counts_once_and_loses_no_changed_answer(tmp_path_factory):
    with traced_statements() as statements, demo_app(tmp_path_factory) as app:
        sending = send_staff_forms(app, statements)

    assert sending.faults == []
    unreached = sorted(f"{form.__module__}.{form.__name__}" for form in set(declared_forms()) - sending.driven)
    assert len(unreached) <= UNREACHED_FORMS, f"Give the demo a record for which the new form can be saved: {unreached}"


def test_each_public_form_counts_once_and_loses_no_changed_answer(tmp_path_factory):
    with traced_statements() as statements, demo_app(tmp_path_factory) as app:
        sending = send_public_forms(app, statements)

    assert sending.faults == []
    assert {"OpinionForm", "ReplyForm", "OfferForm"} <= {form.__name__ for form in sending.driven}
