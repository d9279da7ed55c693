#include <weir/sql/select_hints.hpp>

#include <algorithm>
#include <charconv>

#include <weir/sql/scan.hpp>

namespace weir::sql {
namespace {

void add_table_names(const syntax::From& from, std::vector<std::string>& names) {
  if (!from.alias.text.empty()) names.push_back(from.alias.text);
  if (!from.path.empty()) names.push_back(from.path.back().text);
  for (const syntax::From& input : from.inputs) add_table_names(input, names);
}

/// Checks that an argument of a hint names a table of the SELECT, and returns it.
const std::string& hinted_table(const syntax::Name& table, const syntax::Query& query) {
  std::vector<std::string> tables;
  if (query.from) add_table_names(*query.from, tables);
  if (std::ranges::count(tables, table.text) > 0) return table.text;
  throw SqlError(table.location, "this SELECT has no table '" + table.text + "'" + did_you_mean(table.text, tables));
}

std::chrono::milliseconds hinted_time(const syntax::Option& option) {
  try {
    const rows::TableOptions one(rows::TableOptions::Values{{option.key.text, option.value.text}});
    return std::chrono::duration_cast<std::chrono::milliseconds>(*one.duration(option.key.text));
  } catch (const rows::TableError& error) {
    throw SqlError(option.value.location, error.what(), error.details());
  }
}

const syntax::Option* find_hinted(const syntax::Hint& hint, std::string_view key) {
  const auto found = std::ranges::find_if(hint.options, [&](const syntax::Option& option) { return option.key.text == key; });
  return found == hint.options.end() ? nullptr : &*found;
}

const syntax::Option& needed_for_retry(const syntax::Hint& hint, const std::string& key) {
  if (const syntax::Option* option = find_hinted(hint, key)) return *option;
  throw SqlError(hint.name.location, "a LOOKUP with a 'retry-predicate' needs '" + key + "'");
}

LookupRetry hinted_retry(const syntax::Hint& hint) {
  for (const auto& [key, only] : {std::pair{"retry-predicate", "lookup_miss"}, std::pair{"retry-strategy", "fixed_delay"}}) {
    const syntax::Name& value = needed_for_retry(hint, key).value;
    if (!equal_but_for_case(value.text, only)) throw SqlError(value.location, std::string("the only '") + key + "' is '" + only + "'");
  }
  LookupRetry retry{.delay = hinted_time(needed_for_retry(hint, "fixed-delay"))};
  const syntax::Name& attempts = needed_for_retry(hint, "max-attempts").value;
  const char* const end = attempts.text.data() + attempts.text.size();
  if (std::from_chars(attempts.text.data(), end, retry.times).ptr != end || retry.times <= 0)
    throw SqlError(attempts.location, "'max-attempts' must be a positive integer");
  return retry;
}

}  // namespace

SelectHints SelectHints::of(const syntax::Query& query, std::vector<Notice>& notices) {
  const std::vector<std::string> tuning = {"BROADCAST", "SHUFFLE_HASH", "SHUFFLE_MERGE", "NEST_LOOP", "MULTI_JOIN", "LOOKUP"};
  SelectHints hints;
  for (const syntax::Hint& hint : query.hints) {
    const syntax::Name& name = hint.name;
    if (name.text == "STATE_TTL") {
      if (hint.options.empty()) throw SqlError(name.location, "STATE_TTL needs a table and a time, such as STATE_TTL('orders' = '1d')");
      for (const syntax::Option& option : hint.options) {
        auto& ttl = hints.state_ttls[hinted_table(option.key, query)];
        ttl = hinted_time(option);
        if (ttl->count() == 0) ttl.reset();
      }
    } else if (name.text == "LOOKUP" && find_hinted(hint, "retry-predicate") != nullptr) {
      hints.retries[hinted_table(needed_for_retry(hint, "table").value, query)] = hinted_retry(hint);
    } else if (name.text == "BROADCAST") {
      std::vector<std::string> tables;
      if (query.from) add_table_names(*query.from, tables);
      for (const syntax::Name& table : hint.words) {
        if (std::ranges::count(tables, table.text) > 0) hints.broadcast.insert(table.text);
        else notices.push_back({table.location, "the hint BROADCAST is ignored for '" + table.text + "', which this SELECT does not join"});
      }
    } else if (std::ranges::count(tuning, name.text) > 0) {
      notices.push_back({name.location, "the hint " + name.text + " only tunes Flink, and is ignored"});
    } else {
      throw SqlError(name.location, "there is no query hint " + name.text + did_you_mean(name.text, tuning));
    }
  }
  return hints;
}

}  // namespace weir::sql
