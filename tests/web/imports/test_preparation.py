"""An import is prepared before the write lock is taken, and is never applied from an outdated preparation."""

import pytest

from saanphaen.web.imports.importer import IMPORTERS
from saanphaen.workflows.imports.models import ImportKind
from tests.support.imports.import_cases import CASES
from tests.support.imports.import_pages import product, send, states, upload

__all__ = ["product"]


@pytest.mark.parametrize(
    ("changes", "preparations", "state"), [(0, 1, "applied"), (2, 3, "applied"), (9, 3, "preview")]
)
def test_a_changed_target_is_prepared_again_a_few_times(product, monkeypatch, changes, preparations, state):
    case, importer = CASES["opinions"], IMPORTERS[ImportKind.OPINIONS]
    browser, prepare, prepared = product.browser(case.person), importer.prepare, []
    monkeypatch.setattr(importer, "prepare", lambda *arguments: prepared.append(prepare(*arguments)))
    monkeypatch.setattr(importer, "target_version", lambda *_arguments: min(len(prepared), changes))

    answer = send(browser, case, upload(browser, case, case.file()))

    assert (answer.status_code, len(prepared), states(product)) == (303, preparations, [state])
