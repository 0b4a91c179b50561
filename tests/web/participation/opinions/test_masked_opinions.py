"""No page shows the personal numbers in an opinion to anybody but the unit's moderators."""

import io
from contextlib import closing
from zipfile import ZipFile

from saanphaen.workflows.core.personal_data.masking import NUMBER_PLACEHOLDER
from saanphaen.workflows.plans.states import OpinionState
from tests.support.participation.opinion_pages import DESK, OpinionRegisterClient
from tests.support.participation.opinions import enter_opinions, group_opinions, open_hearing
from tests.support.plans.drafting import LAMPANG

PART = "-00203-"
TEXT = f"ขอฝาย 1-1017{PART}45-0"


def test_numbers_are_masked_on_every_page_that_shows_opinions(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as product:
        group = group_opinions(product, TEXT, enter_opinions(product, TEXT, on_what=TEXT), "declined", TEXT)
        enter_opinions(product, TEXT, state=OpinionState.HELD, held_for="id_number")
        task = product.task(LAMPANG, "hold_meeting")
        product.act(LAMPANG, "give_opinion", {"opinions": [{"on_what": TEXT, "text": TEXT}]})
        product.clock.advance(days=30)
        spoken = [{"sector": "civil", "speaker": "เครือข่าย", "on_what": TEXT, "text": TEXT}]
        product.act(LAMPANG, "hold_meeting", {"held_on": product.day(0), "opinions": spoken, "summary": TEXT})
        run, plan = f"/processes/instances/{task.instance_id}", f"/plans/{LAMPANG}"
        pages = {
            DESK + page for page in ("", "/register", f"/topics/{group}", "/held", "/report", "/export?format=csv")
        }
        pages |= {f"{plan}?tab=all", f"{plan}/spoken?round=1", run, f"/tasks/{task.id}?detail=all"}

        masked = set()
        for position in ("central_team@TH", "system_admin@TH", "auditor@TH", "governor@TH-52"):
            browser = OpinionRegisterClient(product, position).browser
            for page in (*pages, f"{run}/repair?value=minutes", "/audit", "/notifications"):
                shown = browser.get(page).text
                assert PART not in shown, (position, page)
                masked |= {page} if NUMBER_PLACEHOLDER in shown else set()
            assert "data-opinion=" not in browser.get(f"{DESK}/register?q={PART}").text

        assert pages - masked == set()
        assert TEXT in OpinionRegisterClient(product).open("/register", q=PART).text_content()

        with OpinionRegisterClient(product, "auditor@TH").browser.post("/audit/export", {}) as export:
            history = ZipFile(io.BytesIO(export.data)).read("history.txt").decode()
        assert (PART in history, NUMBER_PLACEHOLDER in history) == (False, True)
