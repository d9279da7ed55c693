#include <weir/postgres/change_maker.hpp>

#include <algorithm>

namespace weir::postgres {
namespace {

PostgresAction action_of(const CaptureStep& step) {
  const auto* logged = std::get_if<CaptureStep::Logged>(&step.what);
  return logged == nullptr ? PostgresAction::Snapshot : logged->action;
}

const Transaction& transaction_of(const CaptureStep& step) {
  const auto* logged = std::get_if<CaptureStep::Logged>(&step.what);
  return logged == nullptr ? std::get<CaptureStep::Copied>(step.what).snapshot : logged->transaction;
}

}  // namespace

bool ChangeMaker::takes(const Captured& captured) const {
  return captured.before || captured.after || (table_.events && action_of(captured.step) == PostgresAction::Truncate);
}

void ChangeMaker::use_key(const std::vector<KeyColumn>& key) {
  if (table_.identity != PostgresIdentity::Key) return;
  key_parser_.reset();
  key_fields_.clear();
  key_type_.parts.clear();
  for (std::size_t i = 0; i < table_.row->parts.size(); ++i) {
    const ValuePart& field = table_.row->parts[i];
    if (std::ranges::none_of(key, [&](const KeyColumn& column) { return column.name == field.name; })) continue;
    key_fields_.push_back(i);
    key_type_.parts.push_back(field);
  }
  key_parser_.emplace(key_type_, table_.decimals);
}

std::optional<std::string> ChangeMaker::parse_key(const Tuple& tuple, void* row) {
  Tuple key;
  key.reserve(key_fields_.size());
  for (const std::size_t field : key_fields_) key.push_back(tuple.at(field));
  return key_parser_->parse(key, row);
}

bool ChangeMaker::fill(void* record, const ValueType& type, const Captured& captured, std::int64_t number) {
  if (!table_.events) return fill_change(record, type, captured, number).has_value();
  const std::vector<ValuePart>& fields = type.parts;  // of PostgresEvent
  const auto action = fill_change(fields[1].of(record), *fields[1].type, captured, number);
  if (!action) return false;
  const Transaction& transaction = transaction_of(captured.step);
  store(fields[0].of(record), *action);
  *static_cast<EventTime*>(fields[2].of(record)) = transaction.committed;
  store(fields[3].of(record), transaction.xid);
  store(fields[4].of(record), transaction.lsn);
  return true;
}

std::optional<PostgresAction> ChangeMaker::fill_change(void* change, const ValueType& type, const Captured& captured, std::int64_t number) {
  const PostgresAction action = action_of(captured.step);
  if (action == PostgresAction::Truncate) return action;
  const ValuePart& before = type.parts[0];
  const ValuePart& after = type.parts[1];
  const bool has_after =
      captured.after && after.type->add(after.of(change), [&](void* row) { return rows_.fill(row, *captured.after, number); });

  const bool by_key = table_.identity == PostgresIdentity::Key;
  const std::optional<Tuple>& old = by_key && action == PostgresAction::Update && !has_after ? captured.after : captured.before;
  const bool has_before = old && before.type->add(before.of(change), [&](void* row) {
    const auto wrong = by_key ? parse_key(*old, row) : rows_.parse(*old, row);
    // One bad row is told of a change: the new one, if there is one.
    if (wrong && (fails_ || !captured.after)) rows_.reject(*old, *wrong, number);
    return !wrong;
  });

  if (!has_after) return has_before ? std::optional(PostgresAction::Delete) : std::nullopt;
  return captured.before && !has_before ? PostgresAction::Insert : action;
}

}  // namespace weir::postgres
