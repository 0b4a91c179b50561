"""URLs that stand in sent emails, subscribed calendars and printed codes are data, so each still leads to its page.

Never change a URL here. If its page moves, the old URL must redirect.
"""

from contextlib import closing

from tests.support.product import Product

PLAN = {"unit": "TH-52", "cycle": "FY2570"}
ROUND = PLAN | {"number": 1}
YEAR = {"unit": "TH-52", "fiscal_year": 2570}
IN_EMAILS = {
    "/": ("tasks.home", {}),
    "/tasks": ("tasks.inbox", {}),
    "/notifications": ("notifications.index", {}),
    "/notifications/12": ("notifications.follow", {"message_id": 12}),
    "/notifications/settings": ("notification_settings.show", {}),
    "/sign-in": ("accounts.sign_in", {}),
    "/begin": ("beginning.show", {}),  # followed by `#` and a token, and also printed on slips
    "/cycles/FY2570/calendar/reissue": ("cycles.reschedule", {"code": "FY2570"}),
    "/p/TH-52/FY2570/1/report": ("public.report", ROUND),
    "/p/TH-52/FY2570/1/report/2": ("public.answer", ROUND | {"group_id": 2}),
}
IN_CALENDARS = {
    "/feeds/Zk3-x_9.ics": ("feeds.feed", {"secret": "Zk3-x_9"}),
    "/tasks/345": ("tasks.show", {"task_id": "345"}),
}
ON_PAPER = {
    "/check/": ("documents.ask_code", {}),
    "/check/7K2M-9QXD": ("documents.check", {"mark": "7K2M-9QXD"}),
    "/p/": ("public.index", {}),
    "/p/TH-52": ("public.status", {"unit": "TH-52"}),
    "/p/TH-52/FY2570": ("public.year", PLAN),
    "/p/TH-52/FY2570/read": ("public.read_plan", PLAN),
    "/p/TH-52/FY2570/book.pdf": ("public.generated_book", PLAN),
    "/p/TH-52/FY2570/book/3": ("public.book", PLAN | {"file_id": 3}),
    "/p/TH-52/FY2570/1": ("public.hearing", ROUND),
    "/p/TH-52/FY2570/1/draft": ("public.draft", ROUND),
    "/p/TH-52/FY2570/1/say": ("public.say", ROUND),
    "/p/TH-52/delivery/2570": ("public.delivery", YEAR),
    "/p/TH-52/delivery/2570/projects/4": ("public.delivery_project", YEAR | {"project_id": 4}),
    "/p/TH-52/support": ("public.support", {"unit": "TH-52"}),
    "/p/data/7": ("public.dataset", {"measure_id": 7}),
    "/p/i/7K2M9QXD": ("public.invitation", {"code": "7K2M9QXD"}),
    "/p/privacy": ("public.privacy", {}),
    "/p/receipt": ("public.find_receipt", {}),
    "/p/receipt/7K2M9QXD": ("public.receipt", {"code": "7K2M9QXD"}),
    "/p/survey/3": ("public.survey", {"survey_id": 3}),
    "/p/survey/invited/7K2M9QXD": ("public.invited_survey", {"code": "7K2M9QXD"}),
}
AT_SIGN_IN_PROVIDERS = {"/sign-in/back/thaid": ("with_provider.back", {"key": "thaid"})}


def test_each_url_that_was_given_out_leads_to_its_page(sqlite_url, tmp_path):
    pages = IN_EMAILS | IN_CALENDARS | ON_PAPER | AT_SIGN_IN_PROVIDERS
    with closing(Product(sqlite_url, tmp_path)) as product:
        routes = product.app.url_map.bind("plans.example.go.th")

    assert {url: routes.match(url) for url in pages} == pages
