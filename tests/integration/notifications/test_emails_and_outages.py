"""A letter that the mail server has taken is not sent again because the database was away just then."""

from engine import DatabaseUnavailable
from tests.support.notifications.sending import Sending
from tests.support.servers.post_office import post_office
from web.notifications.delivery import worker
from workflows.notifications.channels import Channel


def test_an_arrival_is_written_down_when_the_database_is_back(sqlite_url, tmp_path, monkeypatch):
    outages, sent = [DatabaseUnavailable(), DatabaseUnavailable()], worker.sent

    def when_it_is_back(*arguments, **named):
        if outages:
            raise outages.pop()
        sent(*arguments, **named)

    monkeypatch.setattr(worker, "sent", when_it_is_back)
    monkeypatch.setattr(worker, "_FOR_THE_DATABASE", 0)
    with post_office(tmp_path) as mail:
        sending = Sending(sqlite_url, smtp_url=mail.url)
        sending.employ("somchai")
        sending.tell("somchai", "ยกร่าง")

        assert sending.courier.deliver(Channel.EMAIL) == 1

        assert (len(mail.messages()), [state for state, *_ in sending.log()], outages) == (1, ["sent"], [])
        sending.office.close()
