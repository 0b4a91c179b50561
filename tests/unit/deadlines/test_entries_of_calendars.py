"""Events in Google, Outlook and Apple iCalendar files are read as the correct days in Thailand."""

from __future__ import annotations

import pytest

from saanphaen.web.core.text.areas import find_area
from saanphaen.workflows.imports.readers.kinds.holidays.reader import HolidayLine, HolidayProblem, decode, read_lines


def read(*entries: str) -> list[HolidayLine]:
    """Read a file of entries, each as its lines."""
    named = [entry if "SUMMARY" in entry else f"SUMMARY:วันหยุด\n{entry}" for entry in entries]
    events = "".join(f"BEGIN:VEVENT\n{entry}\nEND:VEVENT\n" for entry in named)
    text = f"BEGIN:VCALENDAR\nVERSION:2.0\n{events}END:VCALENDAR\n".replace("\n", "\r\n")
    return read_lines(decode(text.encode()), area_of=find_area)


def days(lines: list[HolidayLine]) -> list[str]:
    """Return the days off that a file gives."""
    return [line.holiday.date.isoformat() for line in lines if line.holiday and not line.trouble]


@pytest.mark.parametrize(
    ("entry", "expected"),
    [
        ("DTSTART:20270412T170000Z\nDTEND:20270413T170000Z", ["2027-04-13"]),  # midnight in Thailand
        ("DTSTART:20270413T083000\nDTEND:20270414T163000", ["2027-04-13", "2027-04-14"]),
        ("DTSTART;VALUE=DATE:20270413\nDURATION:P2D", ["2027-04-13", "2027-04-14"]),
        ("DTSTART;VALUE=DATE:25710229", ["2028-02-29"]),
        ("DTSTART;VALUE=DATE:20270101\nRRULE:FREQ=YEARLY;COUNT=2", ["2027-01-01", "2028-01-01"]),
        ("DTSTART;VALUE=DATE:20310101\nRRULE:FREQ=YEARLY;BYMONTHDAY=1;BYMONTH=1", ["2031-01-01", "2032-01-01"]),
        ("DTSTART;VALUE=DATE:20280229\nRRULE:FREQ=YEARLY", ["2028-02-29", "2032-02-29"]),
        ("DTSTART;VALUE=DATE:20270413\nRRULE:FREQ=DAILY;UNTIL=20270414", ["2027-04-13", "2027-04-14"]),
        (
            "DTSTART;VALUE=DATE:20270413\nRDATE;VALUE=DATE:20270415,20270416\nEXDATE;VALUE=DATE:20270415",
            ["2027-04-13", "2027-04-16"],
        ),
        ("DTSTART;VALUE=DATE:20270413\nRRULE:\nEXDATE;TZID=Asia/Bangkok:\nDTEND:", ["2027-04-13"]),
        ("DTSTART;VALUE=DATE:20270413\nRDATE;VALUE=DATE:20270414,,20270413,", ["2027-04-13", "2027-04-14"]),
        ("DTSTART;VALUE=DATE:20270413\nRRULE:FREQ=DAILY;UNTIL=;COUNT=2;", ["2027-04-13", "2027-04-14"]),
    ],
)
def test_an_entry_is_the_days_that_it_means(entry: str, expected: list[str]) -> None:
    assert days(read(entry)) == expected


@pytest.mark.parametrize(
    ("entry", "trouble"),
    [
        ("DTSTART;VALUE=DATE:20270413\nSTATUS:CANCELLED", HolidayProblem.CANCELLED),
        ("DTSTART;VALUE=DATE:20270214\nDESCRIPTION:วันสำคัญ\\nหากต้องการซ่อน", HolidayProblem.WORKED),
        ("DTSTART;VALUE=DATE:20270214\nDESCRIPTION:Observance\\nTo hide", HolidayProblem.WORKED),
        ("DTSTART;VALUE=DATE:20270231", HolidayProblem.NO_DATE),
        ("DTSTART;VALUE=DATE:20270405\nRRULE:FREQ=WEEKLY;BYDAY=MO", HolidayProblem.NO_DATE),
        ("DTSTART;VALUE=DATE:20270405\nRRULE:FREQ=SECONDLY", HolidayProblem.NO_DATE),
        ("DTSTART;VALUE=DATE:20270101\nRRULE:FREQ=YEARLY;COUNT=abc", HolidayProblem.NO_DATE),
        ("DTSTART;VALUE=DATE:20270101\nRRULE:FREQ=YEARLY;BYMONTH=1,2", HolidayProblem.NO_DATE),
        ("DTSTART;VALUE=DATE:99991231\nDURATION:P3D", HolidayProblem.NO_DATE),
    ],
)
def test_what_is_no_day_off_says_why(entry: str, trouble: HolidayProblem) -> None:
    assert [line.trouble for line in read(entry)] == [trouble]


def test_a_moved_day_of_a_series_is_off_where_it_has_gone() -> None:
    series = "UID:a\nDTSTART;VALUE=DATE:20270101\nRRULE:FREQ=YEARLY;COUNT=2"
    moved = "UID:a\nRECURRENCE-ID;VALUE=DATE:20280101\nDTSTART;VALUE=DATE:20280103"

    assert days(read(series, moved)) == ["2027-01-01", "2028-01-03"]


def test_a_letter_may_be_folded_in_its_middle_and_several_calendars_stand_in_a_file() -> None:
    one = (
        "BEGIN:VCALENDAR\r\nBEGIN:VEVENT\r\nDTSTART;VALUE=DATE:20270413\r\nSUMMARY:ก\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
    )
    letter = "ก".encode()

    lines = read_lines(
        decode((one + one).encode().replace(letter, letter[:1] + b"\r\n " + letter[1:])), area_of=find_area
    )

    assert [line.holiday.name for line in lines if line.holiday] == ["ก", "ก"]


@pytest.mark.parametrize("name", ["Labor Day observed", "Labour Day", "วันหยุดชดเชยวันแรงงานแห่งชาติ", "Children's Day"])
def test_days_of_others_are_known_in_either_language(name: str) -> None:
    assert [line.trouble for line in read(f"SUMMARY:{name}\nDTSTART;VALUE=DATE:20270503")] == [HolidayProblem.WORKED]
