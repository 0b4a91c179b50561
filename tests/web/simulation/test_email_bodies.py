"""The demo's mailbox keeps an email's layout and its links into the demo, and nothing that runs or loads."""

from __future__ import annotations

from email.message import EmailMessage

import pytest
from flask import Flask

from saanphaen.web.simulation.demo.email_bodies import EmailLinks, render_body

SITE = "https://plans.example"


@pytest.mark.parametrize(
    ("sent", "shown"),
    [
        ('<p style="color:#a1211b; margin:0 4px">a<br>b</p>', '<p style="color:#a1211b;margin:0 4px">a<br>b</p>'),
        ("<title>t</title><p>&lt;b&gt;<script>run()</script><!-- c -->&amp;</p>", "<p>&lt;b&gt;&amp;</p>"),
        ('<p id="content" class="btn" onclick="run()" align=\'"x\'>a</p>', '<p align="&#34;x">a</p>'),
        ('<p style="position:fixed;background:url(/x);color:\\72 ed">a</p>', "<p>a</p>"),
        ('<img src="/x"><iframe src="/x"></iframe><form><input name="person">a</form>', "a"),
        (
            f'<a href="{SITE}/tasks?a=1&amp;b">a</a>',
            '<button type="submit" name="next" value="/tasks?a=1&amp;b">a</button>',
        ),
        (f'<a href="{SITE}/p/TH-50">a</a>', '<a href="/p/TH-50">a</a>'),
        (f'<a href="javascript:run()">a</a><a href="{SITE}//other.example">b</a>', "ab"),
        (f'<a href="https://other.example/?to={SITE}/tasks">a</a>', "a"),
    ],
)
def test_the_html_part_is_rebuilt_from_what_is_permitted(sent, shown):
    message = EmailMessage()
    message.set_content("text")
    message.add_alternative(sent, subtype="html")
    site = Flask(__name__)
    site.add_url_rule("/<path:page>", "page")

    with site.test_request_context():
        assert render_body(message, EmailLinks(SITE, has_account=True)) == shown
