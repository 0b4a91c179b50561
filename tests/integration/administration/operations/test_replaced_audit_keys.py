"""The Audit page, `saanphaen audit verify` and the auditors' program trust an earlier key up to its last valid anchor."""

import json
from contextlib import closing
from dataclasses import replace

import pytest
from sqlalchemy import text

from saanphaen.engine import PublicKey, SigningKey
from saanphaen.web.administration.audit.anchors.signing_record import SigningRecord
from saanphaen.web.administration.audit.verification import Verifier
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.core.jobs.queue import Progress
from tests.integration.administration.operations.conftest import Installation
from tests.support.administration.audit import outsider


class History:
    """An installation with the keys `a`, `b` and `c`, of which `c` is the current one in the end."""

    def __init__(self, url, folder, events):
        """A small letter is an anchor that the installation signs, and a capital one that a thief signs with that key.

        Version 1.0.0 listed no anchors, so capitals also stand for its honest ones. At `-`, the thief deletes all anchors.
        """
        self.folder = folder
        self.run = Installation(url, folder / "data")
        self.last_valid = {}
        for name in "abc":
            assert self.run("audit", "keygen", str(folder / name)).exit_code == 0
        with closing(self.run.open()) as engine:
            for event in events:
                self.run.work(1)
                if event == "-":
                    with engine.unit_of_work() as uow:
                        for trigger in ("bpm_anchor_no_delete", "bpm_anchor_no_update"):
                            uow.session.execute(text(f"DROP TRIGGER IF EXISTS {trigger}"))
                        uow.session.execute(text("DELETE FROM bpm_anchor"))
                elif event.isupper():
                    engine.take_anchors(SigningKey.read(folder / event.lower()))
                else:
                    self.run.environment["SAANPHAEN_AUDIT_KEY"] = str(folder / event)
                    is_replaced = event in list(self.last_valid)[:-1]
                    assert self.run("audit", "anchor").exit_code == is_replaced
                    if is_replaced:  # Only a worker that has not been restarted still signs with that key.
                        SigningRecord(folder / "data").add(engine.take_anchors(SigningKey.read(folder / event)))
                    self.last_valid[event] = list(engine.anchors())[-1].hash
        self.run.environment["SAANPHAEN_AUDIT_KEY"] = str(folder / "c")

    def rejected_by_command(self, *options):
        answer = self.run("audit", "verify", "--json", *options)
        rejected = [finding["anchor"] for finding in json.loads(answer.stdout)["anchor_findings"]]
        assert answer.exit_code == bool(rejected)
        return rejected

    def page(self, export_dir=None):
        with closing(self.run.open()) as engine:
            settings = Settings(audit_key=self.folder / "c", data_dir=self.run.data_dir, audit_export_dir=export_dir)
            return Verifier(engine, settings)._verify(Progress())

    def rejected_by_page(self):
        return [number for number, _reason in self.page().anchor_findings]

    def key_id(self, name):
        return PublicKey.read(self.folder / f"{name}.pub").id

    def anchor_hash(self, number):
        with closing(self.run.open()) as engine:
            return list(engine.anchors())[number - 1].hash

    def outsider(self, *keys):
        self.run("audit", "export", str(self.folder / "export"), "--history")
        return outsider(self.folder / "export", *(self.folder / key for key in keys))

    @property
    def named_keys(self):
        return [word for name in "abc" for word in ("--public-key", str(self.folder / f"{name}.pub"))]


@pytest.mark.parametrize(
    ("events", "rejected"),
    [
        pytest.param("aabc", [], id="two yearly replacements"),
        pytest.param("aa", [], id="the new key has not signed yet"),
        pytest.param("acac", [], id="workers restart one by one"),
        pytest.param("acA", [3], id="a thief adds an anchor"),
        pytest.param("aAc", [2, 3], id="a thief adds an anchor before the new key signs"),
        pytest.param("cA", [2], id="a thief signs with a key that the list lacks"),
        pytest.param("ac-A", [1], id="a thief replaces all anchors"),
        pytest.param("ac-Ac", [1], id="the worker continues a thief's anchors"),
    ],
)
def test_an_earlier_key_is_trusted_up_to_the_last_anchor_that_the_installation_signed(
    sqlite_url, tmp_path, events, rejected
):
    history = History(sqlite_url, tmp_path, events)
    earlier = [f"{name}.pub={history.last_valid.get(name, '')}" for name in "ab"]

    assert history.outsider(*earlier, "c.pub").returncode == bool(rejected)
    assert history.rejected_by_page() == rejected
    assert history.rejected_by_command() == rejected
    assert history.rejected_by_command(*history.named_keys, "--anchors", str(tmp_path / "export")) == rejected


@pytest.mark.parametrize(
    ("events", "rejected", "rejected_with_named_keys"),
    [("abc", [], []), ("acA", [3], [3]), ("cA", [2], [2]), ("ac-A", [1], [])],
)
def test_without_the_record_an_earlier_key_is_trusted_until_its_successor_begins(
    sqlite_url, tmp_path, events, rejected, rejected_with_named_keys
):
    history = History(sqlite_url, tmp_path, events)
    history.run.data_dir = tmp_path / "another machine"

    assert history.rejected_by_page() == history.rejected_by_command() == rejected
    assert history.rejected_by_command(*history.named_keys) == rejected_with_named_keys
    assert history.outsider("a.pub", "b.pub", "c.pub").returncode == bool(rejected_with_named_keys)


@pytest.mark.parametrize(
    ("events", "rejected"),
    [
        pytest.param("ABCcB", [5], id="two replacements before the list began"),
        pytest.param("ABC-Ac", [1], id="a thief replaced all anchors"),
        pytest.param("CAc", [2, 3], id="a thief added an anchor"),
    ],
)
def test_a_new_record_adopts_only_the_anchors_that_the_current_key_continued(sqlite_url, tmp_path, events, rejected):
    history = History(sqlite_url, tmp_path, events)

    assert history.rejected_by_page() == history.rejected_by_command() == rejected


def test_a_new_record_adopts_nothing_on_the_word_of_an_anchor_with_a_wrong_signature(sqlite_url, tmp_path):
    history = History(sqlite_url, tmp_path, "AC")
    with closing(history.run.open()) as engine:
        first, second = engine.anchors()
    record = SigningRecord(tmp_path)

    record.begin([first, replace(second, signature=first.signature)], PublicKey.read(tmp_path / "c.pub"))

    assert record.read() == {}


def test_the_page_warns_of_adopted_anchors_until_the_export_folder_confirms_them(sqlite_url, tmp_path):
    history = History(sqlite_url, tmp_path, "ACc")
    history.run("audit", "export", str(tmp_path / "export"))

    alone, confirmed = history.page(), history.page(tmp_path / "export")

    assert (alone.wrong, alone.replaced_keys, alone.other_keys) == (0, {}, {history.key_id("a"): 1})
    assert (confirmed.wrong, confirmed.replaced_keys, confirmed.other_keys) == (0, {history.key_id("a"): 1}, {})


@pytest.mark.parametrize(
    ("events", "last"),
    [pytest.param("ACAc", 3, id="workers restarted one by one"), pytest.param("aAc", 2, id="the list has a gap")],
)
def test_the_operator_can_state_the_last_valid_anchor(sqlite_url, tmp_path, events, last):
    history = History(sqlite_url, tmp_path, events)
    old, last_hash = f"{tmp_path}/a.pub", history.anchor_hash(last)
    current = ("--public-key", f"{tmp_path}/c.pub")

    assert history.rejected_by_command("--public-key", old, *current) == [last, last + 1]
    advice = history.run("audit", "verify").stdout
    assert "--public-key OLD.pub=SHA256" in advice
    assert f"`{history.key_id('a')} SHA256` to {history.run.data_dir / 'signed-anchors.txt'}" in advice
    assert history.rejected_by_command("--public-key", f"{old}={last_hash}", *current) == []

    with (history.run.data_dir / "signed-anchors.txt").open("a") as file:
        file.write(f"{history.key_id('a')} {last_hash}\n")
    assert history.rejected_by_page() == history.rejected_by_command() == []


def test_a_stated_anchor_overrides_the_record_and_must_exist(sqlite_url, tmp_path):
    history = History(sqlite_url, tmp_path, "aa")
    old = f"{tmp_path}/a.pub"

    assert history.rejected_by_command("--public-key", f"{old}={history.anchor_hash(1)}") == [2]
    assert history.rejected_by_command("--public-key", f"{old}={'0' * 64}") == [0, 1, 2]
    mistyped = history.run("audit", "verify", "--public-key", f"{old}=2")
    assert (mistyped.exit_code, "64 hexadecimal digits" in mistyped.output) == (2, True)


def test_a_hash_for_one_key_does_not_lift_the_limit_of_another(sqlite_url, tmp_path):
    history = History(sqlite_url, tmp_path, "abcB")

    answer = history.outsider(f"a.pub={history.anchor_hash(1)}", "b.pub", "c.pub")

    assert answer.returncode == 1
    assert answer.stdout.splitlines()[0].endswith(f"signed by {tmp_path}/b.pub after its last valid anchor")
