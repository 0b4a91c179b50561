"""The shared cache."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from saanphaen.engine import Cache


def test_a_full_cache_evicts_only_the_least_recently_used_value():
    cache = Cache(3)
    for key in "abcad":
        cache.get_or_load(key, key.upper)

    assert [cache.get(key) for key in "abcd"] == ["A", None, "C", "D"]


@pytest.mark.parametrize(
    ("weights", "kept"), [([3, 3, 3], [0, 1, 2]), ([4, 4, 4], [1, 2]), ([1, 99, 99], [1, 2]), ([0] * 11, range(1, 11))]
)
def test_weights_limit_the_cache_but_the_last_two_values_always_fit(weights, kept):
    cache = Cache(10, weigh=len)
    for key, weight in enumerate(weights):
        cache.put(key, "x" * weight)

    assert [key for key in range(len(weights)) if cache.get(key) is not None] == list(kept)


def test_an_empty_value_is_cached_until_it_is_discarded():
    cache = Cache(1)
    cache.put("key", ())
    assert cache.get_or_load("key", lambda: "loaded") == ()

    cache.discard("key")
    cache.discard("unknown")
    assert cache.get_or_load("key", lambda: "loaded") == "loaded"


def test_size_zero_disables_the_cache():
    cache = Cache(0)

    assert (cache.get_or_load("key", lambda: 1), cache.get("key")) == (1, None)


def test_a_load_does_not_block_other_threads():
    cache = Cache(2)
    with ThreadPoolExecutor(1) as other:
        found = cache.get_or_load("a", lambda: other.submit(cache.get_or_load, "b", lambda: 7).result(timeout=60))

    assert (found, cache.get("b")) == (7, 7)
