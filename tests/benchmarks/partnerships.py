"""Times the pages of a province with 200 agreements and 1,000 commitments."""

import sys
from contextlib import closing

from tests.benchmarks.databases import main
from tests.benchmarks.insight import milliseconds
from tests.support.partnerships import pledge, recorded
from tests.support.project_changes import ChangeOffice
from web.cli.bench.bulk import settle

PAGES = {"list": "/participation/TH-55/partnerships", "summary": "/budget/1/summary", "public": "/p/TH-55/support"}


def measure(database, folder, agreements=200):
    with closing(ChangeOffice(database, folder, fiscal_year=2570)) as office:
        for number in range(agreements):
            with office.engine.unit_of_work() as uow:
                recorded(uow, office.unit, *(pledge(uow, days=number + row, about="water") for row in range(5)))
        settle(database)
        browser = office.browser("planner")
        for name, page in PAGES.items():
            browser.get(page)
            times = sorted(milliseconds(browser, page, "ส่งมอบแล้ว", cold=False) for _ in range(40))
            print(f"partnerships/{name}: median {times[20]:.0f} ms, p95 {times[37]:.0f} ms", flush=True)


if __name__ == "__main__":
    main(sys.argv[1:], measure)
