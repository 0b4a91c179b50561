"""Import this fixture into a module, so that the invariant checks also cover its element instances."""

import pytest


@pytest.fixture(autouse=True)
def record_element_instances(request):
    for name in {"driver", "memory_driver"}.intersection(request.fixturenames):
        request.getfixturevalue(name).configure(element_instances=True)
