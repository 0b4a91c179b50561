"""Records the values of a measure and releases them as open data."""

from dataclasses import replace

from lxml import html

from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.releases import commands, preview
from tests.support.data.catalogue import record_values

EMAIL = "data@example.org"


def record(product, values, **fields):
    product.clock.advance(seconds=1)
    with product.engine.unit_of_work() as uow:
        return record_values(uow.session, values, now=uow.now, **fields).measure_id


def release(product, measure_id=1, office=None, **terms):
    with product.engine.unit_of_work(*([product.holder(office).actor] if office else [])) as uow:
        defaults = preview.default_terms(uow.session, uow.session.get(Measure, measure_id))
        return commands.release(uow, measure_id, replace(defaults, contact_email=EMAIL, **terms)).id


def fields_of(answer):
    form = next(candidate for candidate in html.fromstring(answer.text).forms if "/release" in candidate.action)
    return dict(form.form_values()) | {"seen": form.xpath("string(.//button[@name='seen']/@value)")}


def fetch(product, url, **headers):
    return product.app.test_client().get(url, headers=headers, buffered=True)
