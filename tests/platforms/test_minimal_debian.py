"""The README's two commands work for an ordinary user on a Debian 13 that has only Python, make, git and certificates."""

import re
import subprocess
from http import HTTPStatus

import pytest

from tests.platforms.containers import BASE, CERTIFICATES
from tests.soak.harness.browser import Browser
from tests.soak.harness.site import free_port, wait_for
from tests.support.environment.repository import ROOT

pytestmark = pytest.mark.timeout(3600)
PACKAGES = "python3 make git ca-certificates"
AS_USER = ["--user", "officer", "--env", "HOME=/home/officer", "--workingdir", "/home/officer/saanphaen"]
AS_USER += ["--volume", f"{CERTIFICATES}:/run/certificates:ro"]
AS_USER += [f"--env={name}=/run/certificates" for name in ("PIP_CERT", "NODE_EXTRA_CA_CERTS")]


@pytest.fixture(scope="module")
def machine(containers):
    """A container with the user's clone of the last commit."""
    source = containers.folder / "source"
    subprocess.run(["git", "clone", "--quiet", "--depth=1", ROOT.as_uri(), source], check=True)
    name = containers.create(BASE)
    prepare = (
        f"apt-get update && apt-get install --yes --no-install-recommends {PACKAGES} && useradd --create-home officer"
    )
    containers.run(name, ["sh", "-c", prepare])
    containers.run(name, ["sh", "-c", "! python3 -c 'import ensurepip'"])  # The set-up must work without it.
    containers.buildah("copy", "--chown", "officer:officer", name, source, "/home/officer/saanphaen")
    return name


def test_make_run_serves_the_demo(containers, machine):
    port = free_port()
    with containers.running(machine, ["make", "run", f"PORT={port}"], *AS_USER) as log:
        wait_for(lambda: re.search(r"Saanphaen is ready|make: \*\*\*", log.read_text()), "the demo", 1800)
        assert "Saanphaen is ready" in log.read_text()
        for page in ("/sign-in", "/help", "/p/TH-52"):
            assert Browser(port, "", keep_alive=False).get(page).status in {HTTPStatus.OK, HTTPStatus.FOUND}


def test_make_test_passes_and_says_how_to_install_what_it_skipped(containers, machine):
    output = containers.run(machine, ["sh", "-c", "make test 2>&1"], *AS_USER)

    print(output.splitlines()[-1])
    assert "sudo apt-get install chromium postgresql" in output
    assert re.search(r"\d{4} passed", output)
