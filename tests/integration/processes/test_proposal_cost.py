"""Checking a proposal parses each diagram once, however many rules and steps need it."""

from __future__ import annotations

from collections import Counter
from contextlib import closing

from saanphaen.engine.bpmn import reader
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.processes.definitions import bundle


def test_checking_and_deploying_a_version_parses_no_diagram_again(sqlite_url, monkeypatch):
    files = bundle("consultation")
    changed = files | {"consultation.bpmn": files["consultation.bpmn"].replace(b' name="', b' name="2 ', 1)}
    parsed, parse = Counter(), reader.parse

    def counting(data, *more):
        parsed[data] += 1
        return parse(data, *more)

    with closing(open_engine(sqlite_url)) as engine:
        engine.deploy(files)
        with engine.reading() as read:
            first = read.deployments.check_proposed(changed)
        monkeypatch.setattr(reader, "parse", counting)
        with engine.reading() as read:
            assert read.deployments.check_proposed(changed) == first
        assert engine.deploy(changed).definitions[0].version == 2

    assert parsed[files["consultation.bpmn"]] == 0
    assert parsed[changed["consultation.bpmn"]] <= 1  # for the interpreter's model of the deployed version
