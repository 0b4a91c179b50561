"""A process prints one document at a time, and the forms that a decision waits for go first."""

from __future__ import annotations

import threading
import time

import pytest

from saanphaen.workflows.plans.documents.rendering import turns
from saanphaen.workflows.plans.documents.rendering.turns import printing_turn


def test_an_urgent_thread_overtakes_those_that_wait_but_not_the_one_that_prints():
    printed = []

    def print_one(name):
        with printing_turn(urgent=name.startswith("forms")):
            printed.append(name)

    threads = [threading.Thread(target=print_one, args=[name]) for name in ("book", "forms 1", "excel", "forms 2")]
    with printing_turn():
        for waiting, thread in enumerate(threads, 1):
            thread.start()
            while len(turns._line) <= waiting and thread.is_alive():
                time.sleep(0.001)
        print_one("a part of the running document")
    for thread in threads:
        thread.join()

    assert printed == ["a part of the running document", "forms 1", "forms 2", "book", "excel"]


def test_a_failed_document_gives_up_the_turn():
    with pytest.raises(KeyError), printing_turn():
        raise KeyError

    assert turns._line == []
