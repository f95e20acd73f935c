"""Prints the events of the calendar on standard input in the time zone of the first argument."""
import sys
import zoneinfo

import icalendar

zone = zoneinfo.ZoneInfo(sys.argv[1])
events = icalendar.Calendar.from_ical(sys.stdin.buffer.read()).walk("VEVENT")
assert len({str(e["UID"]) for e in events}) == len(events), "two events share a UID"
for e in events:
    start, end = e.decoded("DTSTART"), e.decoded("DTEND")
    print(*(t.astimezone(zone).strftime("%a %H:%M") for t in (start, end)), end - start, e["SUMMARY"])
