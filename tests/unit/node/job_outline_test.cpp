#include <doctest/doctest.h>

#include <weir/node/job_outline.hpp>

namespace weir {
namespace {

using Notes = std::vector<std::string>;

JobOutline counting_in(const std::string& fields) {
  JobOutline outline;
  outline.operators["count"].tables["totals"] = "record:Totals{" + fields + "}";
  return outline_from_json(to_json(outline)).or_throw();
}

TEST_CASE("an upgrade names the fields that it drops and adds, and has a way back only where nothing is lost") {
  const JobOutline before = counting_in("seen int32");
  CHECK(effects_of_upgrade(before, before, {}).notes.empty());
  const api::StateEffects renamed = effects_of_upgrade(before, counting_in("visits int32"), {});
  CHECK(renamed.notes == Notes{"state 'count/totals' drops the field Totals.seen",
                               "state 'count/totals' adds the field Totals.visits, with its default value"});
  CHECK(renamed.one_way == renamed.notes.front());
  CHECK(effects_of_upgrade(before, counting_in("seen int32,sum int64"), {}).one_way.empty());
  CHECK(effects_of_upgrade(before, counting_in("seen int64"), {}).one_way == "state 'count/totals' widens a field");
  CHECK(effects_of_upgrade(before, counting_in("seen text"), {}).notes.front().find("the job cannot be restored") != std::string::npos);
}

TEST_CASE("the way back drops the state of a new operator, unless that may hold records for an old one") {
  const JobOutline before = counting_in("seen int32");
  JobOutline now = before;
  now.operators["order"].tables["records"] = "int64";
  CHECK(effects_of_upgrade(before, now, {}).added == Notes{"order"});
  now.feeds["order"] = {"count"};
  CHECK(effects_of_upgrade(before, now, {}).added.empty());
  CHECK(effects_of_upgrade(before, now, {}).one_way == "'order' may hold records for 'count'");
}

TEST_CASE("other files for a table that is kept are refused, unless it is to be read anew") {
  JobOutline may = counting_in("seen int32");
  may.lookups["count"] = {"its rows also go elsewhere", {"may.csv"}};
  JobOutline june = may;
  june.lookups["count"].files = {"june.csv"};
  CHECK(effects_of_upgrade(may, may, {}).refusal.empty());
  CHECK(effects_of_upgrade(may, june, {}).refusal.ends_with("to reload it anyway, pass --drop-state 'count/rows'"));
  CHECK(effects_of_upgrade(may, june, {"count/rows"}).refusal.empty());
}

}  // namespace
}  // namespace weir
