"""Which earlier signing keys count as replaced by a routine change, so that the Audit page does not warn of them."""

import pytest

from engine import AnchorSeries, ProcessEngine, SigningKey
from tests.support.engine.bpmn import process
from web.administration.audit.verification import find_replaced_keys


@pytest.mark.parametrize(
    ("signers", "expected"),
    [
        pytest.param("aabc", {"a": 2, "b": 3}, id="two routine changes"),
        pytest.param("aa", {}, id="the current key has not signed"),
        pytest.param("acac", {}, id="an earlier key signs after the current one"),
        pytest.param("abac", {"b": 2}, id="an earlier key signs after its successor"),
        pytest.param("cac", {}, id="another key first signs after the current one"),
    ],
)
def test_a_key_is_replaced_only_if_it_stopped_before_later_keys_began(tmp_path, signers, expected):
    keys = {name: SigningKey.create(tmp_path / name) for name in "abc"}
    with ProcessEngine.open() as engine, AnchorSeries([key.public for key in keys.values()]) as series:
        engine.deploy(process("case").start().end().file())
        for name in signers:
            engine.start("case")
            engine.take_anchors(keys[name])
        series.add(engine.anchors())

        replaced = find_replaced_keys(series, keys["c"].id, last_exported=len(signers))

        assert replaced == {keys[name].id: last for name, last in expected.items()}
