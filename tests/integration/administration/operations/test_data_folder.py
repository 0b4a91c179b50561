"""The data folder records its installation, and `init` and `doctor` explain a database that is not its own."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest

from saanphaen.web.administration.backups.data_folder import belong_together
from tests.integration.administration.operations.conftest import checks

BEFORE_IDENTITY = "20270104_0900"


def init(installation, tmp_path):
    settings = str(tmp_path / "environment")
    administrator = ("--admin-name", "นายสมมติ ใจดี", "--admin-email", "somchai@example.org")
    behind_proxy = replace(installation, environment={"SAANPHAEN_SITE_URL": "https://plan.example.org"})
    return behind_proxy("--settings", settings, "init", "--yes", "--units", "", *administrator)


def test_init_and_doctor_explain_a_mistyped_database_and_their_remedy_works(installation, tmp_path):
    installation.forge("UPDATE web_installation SET id = 'real'")  # New databases of tests are copies of one template.
    installation.upload(b"%PDF-1.7 one")
    mistyped = replace(installation, url=f"sqlite:///{tmp_path / 'saanphean.db'}")

    refused = init(mistyped, tmp_path)

    assert (refused.exit_code, "SAANPHAEN_DATABASE_URL" in refused.output) == (1, True), refused.output
    assert not (tmp_path / "saanphean.db").exists()
    assert checks(mistyped)["identity"][0] == "failing"
    assert mistyped("db", "upgrade").exit_code == 0
    assert init(mistyped, tmp_path).exit_code == 1
    assert not belong_together(mistyped.url, mistyped.data_dir)
    assert "identity" not in checks(installation)
    identity, file = re.search(r"([0-9a-f]{32}).*? (/\S+installation-id)", checks(mistyped)["identity"][1]).groups()
    (tmp_path / file).write_text(identity)
    assert belong_together(mistyped.url, mistyped.data_dir)


@pytest.mark.both_databases
@pytest.mark.parametrize("names_the_file", [True, False])
def test_an_upgrade_adopts_a_folder_only_if_the_database_names_a_file_in_it(installation, names_the_file):
    file = installation.upload(b"%PDF-1.7 one")
    (installation.data_dir / "installation-id").unlink()
    assert installation("db", "downgrade", BEFORE_IDENTITY, "--yes").exit_code == 0
    named = file.name if names_the_file else "0" * 64
    unguard_images = [] if installation.url.startswith("sqlite") else ["ALTER TABLE content_image DISABLE TRIGGER ALL"]
    installation.forge(
        *unguard_images, f"INSERT INTO content_image (document_id, sha256, holder, size) VALUES (1, '{named}', '', 1)"
    )
    assert belong_together(installation.url, installation.data_dir) == names_the_file

    assert installation("db", "upgrade").exit_code == 0

    assert (installation.data_dir / "installation-id").exists() == names_the_file
    assert belong_together(installation.url, installation.data_dir) == names_the_file
