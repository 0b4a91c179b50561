"""Times a meeting with 60 seats and 30 items: `python -m tests.benchmarks.committees [sqlite] [postgresql]`."""

import sys
import time
from contextlib import closing

from tests.benchmarks.databases import main
from tests.benchmarks.insight import milliseconds
from tests.support.committees import SIX_SEATS, Sitting, make_packs, office_with_matters
from workflows.committees.agenda import add_free_item
from workflows.committees.resolutions import Attendance, record_attendance
from workflows.committees.rules import Rules
from workflows.committees.seats import save_committee


def measure(database, folder):
    with closing(office_with_matters(database, folder)) as office:
        sitting, browser = Sitting(office), office.browser("secretary")
        with office.engine.unit_of_work() as uow:
            save_committee(uow, office.unit, SIX_SEATS * 10, Rules())
        sitting.do(record_attendance, Attendance(range(1, 51), {}))
        for number in range(26):
            sitting.do(add_free_item, f"เรื่องที่ {number}")
        url = f"/meetings/{sitting.id}"
        for name, page in {"meeting": url, "item": f"{url}/items/{sitting.item('ร่าง').id}"}.items():
            browser.get(page)
            times = sorted(milliseconds(browser, page, "data-quorum", cold=False) for _ in range(40))
            print(f"committees/{name}: median {times[20]:.0f} ms, p95 {times[37]:.0f} ms", flush=True)
        began = time.perf_counter()
        make_packs(office)
        assert browser.get(f"{url}/pack").status_code == 200
        print(f"committees/pack: {time.perf_counter() - began:.1f} s (one run)", flush=True)


if __name__ == "__main__":
    main(sys.argv[1:], measure)
