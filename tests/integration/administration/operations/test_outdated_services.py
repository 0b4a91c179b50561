"""`saanphaen doctor` reports service files that start the module of an earlier release."""

import subprocess

from saanphaen.web.cli.doctor.services import outdated_services
from saanphaen.web.core.config import service_files
from saanphaen.web.core.config.settings import Settings


def test_the_remedy_corrects_this_installations_files_and_no_others(tmp_path, monkeypatch):
    monkeypatch.setattr(service_files, "UNITS", tmp_path)
    monkeypatch.setattr(service_files, "CRON", tmp_path / "saanphaen")
    (tmp_path / "saanphaen-web.service").write_text("[Service]\nExecStart=/opt/bin/python -m web.cli serve\n")
    (tmp_path / "saanphaen").write_text("0 2 * * * saanphaen /opt/bin/python -m web.cli backup\n")
    (tmp_path / "saanphaen-1f").write_text("0 2 * * * ann python -m web.cli --settings /srv/try/environment backup\n")

    (finding,) = outdated_services(Settings())
    subprocess.run(finding.facts["command"].removesuffix(" && systemctl daemon-reload"), shell=True, check=True)

    assert finding.facts["files"] == [str(tmp_path / "saanphaen"), str(tmp_path / "saanphaen-web.service")]
    assert list(outdated_services(Settings())) == []
    assert "python -m saanphaen.web.cli serve" in (tmp_path / "saanphaen-web.service").read_text()
