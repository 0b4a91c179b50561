"""Runs conversions of old data on a test's open engine."""

from sqlalchemy import delete

from saanphaen.web.conversions.pending import step_modules
from saanphaen.web.conversions.runner import convert_old_data
from saanphaen.workflows.core.models import DataConversion


def make_pending(engine, name):
    """Forget that the conversion whose module name ends with `name`, such as "sealed_drafts", has run."""
    (number,) = (number for number, module in step_modules().items() if module.endswith(name))
    with engine.unit_of_work() as uow:
        uow.session.execute(delete(DataConversion).filter_by(number=number))


def run_conversion(engine, name, settings=None):
    make_pending(engine, name)
    convert_old_data(engine, settings)


def convert_stored_forms(product):
    run_conversion(product.engine, "stored_forms", product.app.extensions["saanphaen"].settings)
