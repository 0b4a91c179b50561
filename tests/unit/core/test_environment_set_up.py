"""The set-up gets pip from Debian's package where Python lacks `ensurepip`."""

import os
import sys

import pytest

from saanphaen.web.release import environment

# A DVD in the sources makes `update` fail, although the needed list arrives.
APT_GET = 'case "$*" in *update) exit 100;; *download*) touch python3-pip-whl_23.deb;; esac'
DPKG_DEB = 'mkdir "$3" && touch "$3/pip-23.whl"'


@pytest.fixture
def debian(tmp_path, monkeypatch):
    """Return a function that makes an environment whose Python lacks `ensurepip`, and whose pip ends with a status."""

    def write(name, script):
        (tmp_path / "bin").mkdir(exist_ok=True)
        (tmp_path / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / "bin" / name).chmod(0o755)

    write("apt-get", APT_GET)
    write("dpkg-deb", DPKG_DEB)
    monkeypatch.setenv("PATH", f"{tmp_path / 'bin'}{os.pathsep}{os.environ['PATH']}")
    return lambda status: write("python", f'case "$1" in *pip-23.whl/pip) exit {status};; *) exit 1;; esac')


def test_a_package_source_that_fails_does_not_stop_the_download(debian, tmp_path):
    debian(0)

    assert environment.main(tmp_path) is None


def test_if_the_distributions_pip_fails_the_remedy_names_this_pythons_package(debian, tmp_path):
    debian(1)

    assert environment.main(tmp_path).endswith(f"apt-get install python3.{sys.version_info.minor}-venv")
