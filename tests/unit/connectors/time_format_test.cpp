#include <doctest/doctest.h>

#include <weir/base/text.hpp>
#include <weir/connectors/time_format.hpp>
#include <weir/connectors/time_numbers.hpp>
#include <weir/record/calendar.hpp>

using namespace weir;

namespace {

constexpr EventTime kAprilMorning{1'713'339'000'000};  // 2024-04-17T07:30:00Z, a Wednesday

EventTime in_utc(std::string_view text) { return parse_event_time(text).value(); }

}  // namespace

TEST_CASE("times of web servers, mail and other programs need no option") {
  for (const std::string_view text :
       {"17/Apr/2024:09:30:00 +0200", "[17/Apr/2024:09:30:00 +0200]", "Wed, 17 Apr 2024 07:30:00 GMT", "17 Apr 2024 09:30 +0200 (CEST)",
        "Wed, 17 Apr 2024 03:30:00 EDT", "Wed Apr 17 07:30:00 2024", "Wed Apr 17 09:30:00 CEST 2024", "Wed Apr 17 07:30:00 +0000 2024",
        "Wed Apr 17 2024 09:30:00 GMT+0200 (Central European Summer Time)", "April 17, 2024 7:30:00 AM", "17-APR-2024 07:30",
        "2024-04-17 09:30:00 +0200 CEST", "2024-04-17T09:30:00[Europe/Zurich]", "2024-04-17 03:30:00 America/New_York",
        "2024-04-17T07:30:00Z[Asia/Tokyo]", "20240417T073000Z", "2024-4-17 7:30"}) {
    CAPTURE(text);
    CHECK(TimeNumbers().read(text) == kAprilMorning);
  }
}

TEST_CASE("a time that is in doubt, or does not exist, is not read") {
  for (const std::string_view text :
       {"2024-04-17T09:30:00[Europe/Atlantis]", "2024-04-17T09:30:00[../zoneinfo/UTC]", "Wed Apr 17 09:30:00 IST 2024", "Apr 17 09:30:00",
        "31/Apr/2024:09:30:00 +0200", "17 Apr 2024 24:30", "17 Apr 2024 13:30 PM", "17 Apr 2024 9", "17 Apr 24", "04/17/2024"}) {
    CAPTURE(text);
    CHECK_FALSE(TimeNumbers().read(text).has_value());
  }
  CHECK(TimeFormat({}, "Asia/Kolkata").read("Wed Apr 17 13:00:00 IST 2024") == kAprilMorning);
}

TEST_CASE("a format reads what it writes") {
  for (const auto& [format, text] :
       std::initializer_list<std::pair<const char*, const char*>>{{"%d.%m.%Y %H:%M", "17.04.2024 09:30"},
                                                                  {"%D %I:%M %p", "04/17/24 09:30 AM"},
                                                                  {"%A, %B %-d, %Y at %-H:%M %Z", "Wednesday, April 17, 2024 at 9:30 CEST"},
                                                                  {"%y%m%d%H%M%S%f", "240417093000000"},
                                                                  {"%Y-%j %T.%6f%:z", "2024-108 09:30:00.000000+02:00"},
                                                                  {"100%% at %s", "100% at 1713339000"}}) {
    CAPTURE(format);
    const TimeFormat zurich(format, "Europe/Zurich");
    CHECK(zurich.text(kAprilMorning) == text);
    CHECK(zurich.read(text) == kAprilMorning);
  }
  CHECK(TimeFormat("%d.%m.%Y %T").read("7.4.2024  9:30:00.25") == in_utc("2024-04-07T09:30:00.250"));
  CHECK(TimeFormat("%F %I %p").read("2024-04-17 12 am") == in_utc("2024-04-17"));
  CHECK_FALSE(TimeFormat("%y%m%d").read("24111").has_value());
  CHECK_FALSE(TimeFormat("%d.%m.%Y").read("17.04.24").has_value());
  CHECK_FALSE(TimeFormat("%d.%m.%Y").read("2024-04-17").has_value());
}

TEST_CASE("a zone holds for times that name none, and for those that are written") {
  const TimeFormat zurich({}, "Europe/Zurich");
  CHECK(zurich.read("2024-04-17 09:30") == kAprilMorning);
  CHECK(zurich.read("2024-01-17") == in_utc("2024-01-16T23:00"));
  CHECK(zurich.read("2024-04-17T07:30Z") == kAprilMorning);
  CHECK(zurich.read("2100-07-01 12:00") == in_utc("2100-07-01T10:00"));
  CHECK(zurich.text(kAprilMorning + Duration(5)) == "2024-04-17T09:30:00.005+02:00");
  CHECK(zurich.text(in_utc("1800-01-01")) == "1800-01-01T00:00:00Z");
  CHECK(TimeFormat({}, "-03:30").text(kAprilMorning) == "2024-04-17T04:00:00-03:30");
}

TEST_CASE("a doubled time is the first unless it says otherwise, and a skipped one has the offset from before") {
  const TimeFormat zurich({}, "Europe/Zurich");
  CHECK(zurich.read("2024-10-27 02:30") == in_utc("2024-10-27T00:30"));
  CHECK(zurich.read("2024-10-27 02:30 CET") == in_utc("2024-10-27T01:30"));
  CHECK(zurich.read("2024-03-31 02:30") == in_utc("2024-03-31T01:30"));
}

TEST_CASE("a time is found within a line") {
  const TimeFormat usual({}, "Europe/Zurich", 2024);
  for (const std::string_view line :
       {R"(10.0.0.1 - - [17/Apr/2024:09:30:00 +0200] "GET / HTTP/1.1" 200)", "<34>Apr 17 09:30:00 host su: 2 failed",
        "Apr 17 09:30:00 WEB 1234", "<34>1 2024-04-17T07:30:00Z host", "2024-04-17 09:30:00,000 INFO started",
        "2024/04/17 09:30:00 [error] 7#7", "[Wed Apr 17 09:30:00.000000 2024] [core:error]", "2024-04-17 09:30:00 -12 degrees",
        "2024-04-17 12:30:00 GMT+5 up", "2024-04-17 04:00 UTC-3:30 up", "Apr 17, 2024 4:30 p.m. JST up"}) {
    CAPTURE(line);
    CHECK(usual.find(line) == kAprilMorning);
  }
  CHECK_FALSE(usual.find("nothing at 09:30").has_value());
  CHECK(TimeFormat("%y%m%d %H%M").find("id 99240101 0000, at 240417 0730;") == kAprilMorning);
}

TEST_CASE("a time without a year is not far ahead of the clock") {
  const TimeFormat syslog("%b %e %T");
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()).time_since_epoch();
  for (const int days : {-300, -1, 0, 3}) {
    const EventTime time = EventTime{} + now + std::chrono::days(days);
    CHECK(syslog.read(syslog.text(time)) == time);
  }
  CHECK(Date::of(syslog.read("Feb 29 12:00:00").value()).day() == 29);
}

TEST_CASE("an unknown zone or directive is refused by name") {
  CHECK_THROWS_WITH(TimeFormat({}, "Europe/Zürich"), doctest::Contains("is not a time zone"));
  CHECK_THROWS_WITH(TimeFormat("%Y-%Q"), doctest::Contains("unknown directive '%Q'"));
  CHECK_THROWS_WITH(TimeFormat("yyyy-MM-dd"), doctest::Contains("has no directive"));
}

TEST_CASE("digits of a date that no unit reads are in doubt") {
  for (const auto& [number, format] : std::initializer_list<std::pair<std::int64_t, const char*>>{
           {240417, "%y%m%d"}, {170499, "%d%m%y"}, {17042024, "%d%m%Y"}, {4172024, "%m%d%Y"}, {240417093000, "%y%m%d%H%M%S"}}) {
    TimeNumbers times;
    REQUIRE_FALSE(times.read(number).has_value());
    CHECK(times.advice().find(format) != std::string::npos);
  }
}
