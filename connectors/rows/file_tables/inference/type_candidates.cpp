#include <weir/tables/type_candidates.hpp>

namespace weir::rows {

TypeCandidates::Candidate::Candidate(TypeId id, const std::string& pattern)
    : type(DataType::of(id)), notation("\\A(?:" + pattern + ")\\z"), scratch({{"", type}}, {{0}}) {}

// Stored state depends on the inferred types, so a column that a release has inferred and read must keep its type.
TypeCandidates::TypeCandidates(FieldReader::Dialect dialect, TimeStandard times, FieldValues values) {
  const auto add = [&](TypeId id, const std::string& pattern) {
    Candidate& added = candidates_.emplace_back(id, pattern);
    added.reader.emplace(*added.scratch.root().part(0), dialect, times, values);
  };
  if (dialect == FieldReader::Dialect::Csv) {
    add(TypeId::Boolean, "(?i:true|false)");
    add(TypeId::BigInt, R"(-?(0|[1-9]\d{0,17}|[1-8]\d{18}))");
    add(TypeId::Double, R"(-?((0|[1-9]\d{0,14})(\.\d*)?|\.\d+)([eE][+-]?\d+)?|-?(?i:inf|nan))");
  }
  const std::string date = R"(\d{4}-\d\d-\d\d)";
  const std::string timestamp = date + R"([T ]\d\d:\d\d(:\d\d(\.\d+)?)?)";
  add(TypeId::Date, date);
  add(TypeId::Timestamp, timestamp);
  add(TypeId::TimestampLtz, timestamp + R"((Z|[+-]\d\d:?\d\d))");
}

TypeCandidates::Remaining TypeCandidates::narrowed(Remaining remaining, std::string_view value) {
  Remaining::value_type fitting;
  for (std::size_t i = 0; i < candidates_.size(); ++i) {
    Candidate& each = candidates_[i];
    fitting[i] = (!remaining || remaining->test(i)) && each.notation.find(value) && each.reader->read(value, each.scratch.begin_row());
  }
  return fitting;
}

DataType TypeCandidates::type_of(Remaining remaining) const {
  for (std::size_t i = 0; remaining && i < candidates_.size(); ++i) {
    if (remaining->test(i)) return candidates_[i].type;
  }
  return DataType::of(TypeId::VarChar);
}

}  // namespace weir::rows
