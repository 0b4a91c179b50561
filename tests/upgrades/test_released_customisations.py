"""An office's own templates and its uploaded files work after an upgrade."""

import json
from contextlib import closing
from shutil import copytree

from saanphaen.workflows.install import deploy_definitions
from tests.upgrades import customisations
from tests.upgrades.build import RELEASES
from tests.upgrades.conftest import VERSIONS, on_both_databases
from tests.upgrades.office import UNIT
from tests.upgrades.records import ServedOffice

WITH_CUSTOMISATIONS = [version for version in VERSIONS if (RELEASES / version / customisations.EXPECTED).exists()]


@on_both_databases(WITH_CUSTOMISATIONS)
def test_own_templates_apply_and_an_uploaded_file_downloads(released, tmp_path):
    expected = json.loads((released.folder / customisations.EXPECTED).read_text("utf-8"))
    data_dir = copytree(released.folder / "data", tmp_path / "data")

    with closing(ServedOffice(released.load("customised"), data_dir, expected["moment"], UNIT)) as office:
        deploy_definitions(office.engine)

        assert customisations.describe(office) == expected["results"]
        assert office.engine.incidents() == []
