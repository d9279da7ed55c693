#include <weir/connectors/changelog_envelope.hpp>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace weir {
namespace {

using EnvelopeOperation = ChangelogEnvelope::Operation;

constexpr auto kDebeziumOperations = std::to_array<EnvelopeOperation>({
    {"c", ChangeAction::Insert},
    {"r", ChangeAction::Insert},
    {"u", ChangeAction::Update},
    {"d", ChangeAction::Delete},
    {"t", ChangeAction::DeleteAll},
});

constexpr auto kCanalOperations = std::to_array<EnvelopeOperation>({
    {"INSERT", ChangeAction::Insert},
    {"UPDATE", ChangeAction::Update},
    {"DELETE", ChangeAction::Delete},
    {"CREATE", ChangeAction::Skip},
    {"ALTER", ChangeAction::Skip},
    {"RENAME", ChangeAction::Skip},
    {"CINDEX", ChangeAction::Skip},
    {"DINDEX", ChangeAction::Skip},
    {"QUERY", ChangeAction::Skip},
    {"TRUNCATE", ChangeAction::DeleteAll},
    {"ERASE", ChangeAction::DeleteAll},
});

constexpr auto kMaxwellOperations = std::to_array<EnvelopeOperation>({
    {"insert", ChangeAction::Insert},
    {"bootstrap-insert", ChangeAction::Insert},
    {"update", ChangeAction::Update},
    {"delete", ChangeAction::Delete},
    {"bootstrap-start", ChangeAction::Skip},
    {"bootstrap-complete", ChangeAction::Skip},
    {"database-create", ChangeAction::Skip},
    {"database-alter", ChangeAction::Skip},
    {"table-create", ChangeAction::Skip},
    {"table-alter", ChangeAction::Skip},
    {"database-drop", ChangeAction::DeleteAll},
    {"table-drop", ChangeAction::DeleteAll},
});

std::string in_quotes(std::string_view word) { return '"' + std::string(word) + '"'; }

Error unknown_operation(const ChangelogEnvelope& envelope) {
  std::vector<std::string> words;
  for (const EnvelopeOperation& operation : envelope.operations) {
    if (operation.action < ChangeAction::Skip) words.push_back(in_quotes(operation.word));
  }
  std::string message = in_quotes(envelope.operation_member) + " must be " + words.front();
  for (std::size_t i = 1; i < words.size(); ++i) message += (i + 1 < words.size() ? ", " : " or ") + words[i];
  return {message};
}

}  // namespace

Result<ChangeAction> ChangelogEnvelope::action_of(const Content& content) const {
  if (!content.operation) return Error{"the message has no " + in_quotes(operation_member)};
  const auto found = std::ranges::find(operations, *content.operation, &Operation::word);
  if (found == operations.end()) return unknown_operation(*this);
  const ChangeAction action = found->action;
  if (action == ChangeAction::Skip) return action;
  if (action == ChangeAction::DeleteAll) {
    return Error{in_quotes(operation_member) + " is " + in_quotes(found->word) +
                 ", which removes rows without listing them, so they cannot be retracted"};
  }
  const auto lacks = [this](std::string_view member) {
    return std::string("the message has no ") + (has_row_arrays ? "array of rows " : "row ") + in_quotes(member);
  };
  const bool deletes_old_row = action == ChangeAction::Delete && !has_partial_old_rows;
  if ((action == ChangeAction::Update || deletes_old_row) && !content.old_rows)
    return Error{lacks(old_member) + (has_partial_old_rows ? "" : "; a PostgreSQL table needs REPLICA IDENTITY FULL")};
  if (!deletes_old_row && !content.new_rows) return Error{lacks(new_member)};
  if (action == ChangeAction::Update && content.old_rows < content.new_rows)
    return Error{in_quotes(old_member) + " has fewer rows than " + in_quotes(new_member)};
  return action;
}

std::string_view ChangelogEnvelope::word_of(ChangeAction action) const {
  return std::ranges::find(operations, action, &Operation::action)->word;
}

void ChangelogEnvelope::append_json(std::string& out, Rows rows, AbsentRows absent) const {
  const ChangeAction action = rows.before.empty() ? ChangeAction::Insert : rows.after.empty() ? ChangeAction::Delete : ChangeAction::Update;
  const auto append_member = [&](std::string_view member, std::string_view row) {
    if (row.empty() && (has_partial_old_rows || absent == AbsentRows::Omitted)) return;
    out.append("\"").append(member).append(has_row_arrays ? "\":[" : "\":");
    out.append(row.empty() ? "null" : row).append(has_row_arrays ? "]," : ",");
  };
  out += '{';
  if (has_partial_old_rows) {
    if (action == ChangeAction::Delete) std::swap(rows.before, rows.after);
    append_member(new_member, rows.after);
    append_member(old_member, rows.before);
  } else {
    append_member(old_member, rows.before);
    append_member(new_member, rows.after);
  }
  out.append("\"").append(operation_member).append("\":\"").append(word_of(action)).append("\"}");
}

const ChangelogEnvelope& debezium_envelope() {
  static constexpr ChangelogEnvelope kEnvelope{"op", "after", "before", kDebeziumOperations};
  return kEnvelope;
}

const ChangelogEnvelope& canal_envelope() {
  static constexpr ChangelogEnvelope kEnvelope{"type", "data", "old", kCanalOperations, true, true};
  return kEnvelope;
}

const ChangelogEnvelope& maxwell_envelope() {
  static constexpr ChangelogEnvelope kEnvelope{"type", "data", "old", kMaxwellOperations, false, true};
  return kEnvelope;
}

}  // namespace weir
