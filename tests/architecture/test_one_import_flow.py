"""Every kind of file is imported through web/imports. See docs/recipes/add-an-import.md."""

from importlib import import_module

from saanphaen.web.imports.importer import IMPORTERS
from saanphaen.workflows.imports.models import ImportKind
from tests.support.environment.repository import files_with


def test_every_kind_has_an_importer():
    for path in files_with(r"\(.*Importer\):", "py"):
        import_module(f"saanphaen.web.{path.removesuffix('.py').replace('/', '.')}")

    assert set(IMPORTERS) == set(ImportKind)


def test_only_the_flow_reads_an_uploaded_list():
    readers = files_with(r"from saanphaen\.workflows\.(\w+\.)*(import|readers?\b|\w+_reader\b)", "py")

    assert set(files_with(r"request\.files", "py")) & set(readers) == {"imports/flow.py"}


def test_only_the_flow_stores_an_import():
    found = files_with(r"\b(StoredImport|add_import|new_import|replace_reading)\(", "py")

    assert sorted(found) == ["cli/importing/common.py", "imports/flow.py", "simulation/demo/sample_import.py"]


def test_only_the_frame_has_an_upload_field_for_lists():
    assert sorted(files_with(r'accept="[^"]*(\.csv|\.ods|importer\.file_extensions)', "html")) == [
        "templates/data/requests/_grid.html",  # like pasting, it only fills in the draft of a form
        "templates/imports/upload.html",
    ]
