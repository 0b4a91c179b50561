"""Every route that can write protects stored values against an older page, or states why it need not."""

import importlib
import inspect
import pkgutil
import re
from contextlib import closing
from functools import cache
from pathlib import Path
from types import CodeType, FunctionType, ModuleType

import pytest

from saanphaen import web
from saanphaen.web.api.application import create_api
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.core.record_forms import EditForm
from saanphaen.web.simulation.demo.views import blueprint as demo_blueprint
from tests.support.product import Product
from tests.web.core.record_forms import routes
from tests.web.core.record_forms.routes import NoOverwrite, OwnVersion, Versioned

ROOT = Path(web.__file__).parents[1]
READING_METHODS = {"GET", "HEAD", "OPTIONS"}
SAVING_METHODS = {"submit", "submit_change", "submit_unchanged", "prepare", "send_for_confirmation"}
MODULES = [importlib.import_module(f"{routes.__name__}.{info.name}") for info in pkgutil.iter_modules(routes.__path__)]
STATED = [(endpoint, stated) for module in MODULES for endpoint, stated in module.ROUTES.items()]
STATEMENTS = [
    (endpoint, statement)
    for endpoint, stated in STATED
    for statement in (stated if isinstance(stated, tuple) else (stated,))
]


@pytest.fixture(scope="module")
def app(tmp_path_factory):
    folder = tmp_path_factory.mktemp("routes")
    with closing(Product(f"sqlite:///{folder}/routes.db", folder)) as product:
        product.app.register_blueprint(demo_blueprint)  # Only a demo registers it.
        yield product.app


def stated_as(kind):
    return [(endpoint, statement) for endpoint, statement in STATEMENTS if isinstance(statement, kind)]


def names_in(code):
    nested = (names_in(constant) for constant in code.co_consts if isinstance(constant, CodeType))
    return set(code.co_names).union(*nested)


def reached_from(view):
    """Return the classes and the names that a view uses, also through the functions of its own area."""
    view = inspect.unwrap(view)
    area = ".".join(view.__module__.split(".")[:3])
    waiting, seen, classes, names = [view], set(), set(), set()
    while waiting:
        function = waiting.pop()
        if function in seen:
            continue
        seen.add(function)
        own = names_in(function.__code__)
        names |= own
        used = [function.__globals__[name] for name in own if name in function.__globals__]
        used += [vars(module).get(name) for module in used if isinstance(module, ModuleType) for name in own]
        used += [value for table in used if isinstance(table, dict) for value in table.values()]
        classes |= {found for found in used if isinstance(found, type)}
        used += [member for found in used if isinstance(found, type) for member in vars(found).values()]
        waiting += [found for found in used if isinstance(found, FunctionType) and found.__module__.startswith(area)]
    return classes, names


def edit_forms(base=EditForm):
    for form in base.__subclasses__():
        if form.__module__.startswith("saanphaen.web."):
            yield from edit_forms(form) if form.__subclasses__() else [form]


@cache
def names_of_tests():
    sources = (path.read_text("utf-8") for path in (ROOT / "tests").rglob("test_*.py"))
    return {name for source in sources for name in re.findall(r"def (test_\w+)", source)}


def test_every_route_that_can_write_is_stated_once(app):
    api = create_api(app.extensions[EXTENSION])
    writing = {
        rule.endpoint
        for rule in (*app.url_map.iter_rules(), *api.url_map.iter_rules())
        if rule.methods - READING_METHODS
    }
    stated = [endpoint for endpoint, _stated in STATED]

    assert sorted(writing - set(stated)) == [], "Use an EditForm or state a reason, in a module of `routes`."
    assert sorted(set(stated) - writing) == [], "These routes no longer exist."
    assert len(stated) == len(set(stated))


def test_a_versioned_route_saves_its_edit_form(app):
    for endpoint, statement in stated_as(Versioned):
        classes, names = reached_from(app.view_functions[endpoint])

        assert issubclass(statement.form, EditForm), endpoint
        assert statement.form in classes, endpoint
        assert names & SAVING_METHODS, endpoint


@pytest.mark.usefixtures("app")
def test_every_edit_form_has_a_route():
    assert set(edit_forms()) - {statement.form for _endpoint, statement in stated_as(Versioned)} == set()


def test_every_protection_names_a_test():
    named = {statement.test for _endpoint, statement in stated_as(Versioned | OwnVersion)}

    assert named - names_of_tests() == set()


def test_every_reason_is_a_sentence():
    reasons = {statement.reason for _endpoint, statement in stated_as(NoOverwrite)}

    assert [reason for reason in reasons if len(reason.split()) < 5 or not reason.endswith(".")] == []
