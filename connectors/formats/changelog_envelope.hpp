// Change data capture tools wrap a changed row in an envelope that names the operation. A ChangelogEnvelope describes the envelope of one
// tool, so that every reader and writer of changelog formats, in SQL and in C++, applies the same rules.
//
//   Debezium := {"before": row, "after": row, "op": "c" | "r" | "u" | "d"}
//   Canal    := {"data": [row*], "old": [changed fields*], "type": "INSERT" | "UPDATE" | "DELETE"}
//   Maxwell  := {"data": row, "old": changed fields, "type": "insert" | "update" | "delete"}
//
// Envelopes are constants, and the functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>

namespace weir {

enum class ChangeAction : std::uint8_t {
  Insert,
  Update,
  Delete,
  Skip,       // the message changes no row, as a schema change does
  DeleteAll,  // TRUNCATE or DROP: the message removes rows without listing them, so it cannot be read
};

struct ChangelogEnvelope {
  struct Operation {
    std::string_view word;
    ChangeAction action;
  };
  /// What a reader has found in one message.
  struct Content {
    std::optional<std::string_view> operation;
    std::optional<std::size_t> new_rows;  // empty if the member is absent or null, or has a null row
    std::optional<std::size_t> old_rows;
  };
  /// The JSON texts of the rows of one change. An empty text stands for an absent row.
  struct Rows {
    std::string_view before;
    std::string_view after;
  };
  enum class AbsentRows : std::uint8_t { AsNull, Omitted };

  std::string_view operation_member;
  std::string_view new_member;
  std::string_view old_member;
  /// The first word of each action is the one that is written.
  std::span<const Operation> operations;
  /// The members hold arrays of rows, and an update pairs their elements by position.
  bool has_row_arrays = false;
  /// The old row of an update has only the fields that changed, and a deleted row is in `new_member`.
  bool has_partial_old_rows = false;

  /// Returns Insert, Update, Delete or Skip, or an error if the message lacks a row that its operation needs.
  Result<ChangeAction> action_of(const Content& content) const;
  /// The word for Insert, Update or Delete.
  std::string_view word_of(ChangeAction action) const;
  /// Appends the message of one change, which has at least one row.
  void append_json(std::string& out, Rows rows, AbsentRows absent = AbsentRows::AsNull) const;
};

const ChangelogEnvelope& debezium_envelope();
const ChangelogEnvelope& canal_envelope();
const ChangelogEnvelope& maxwell_envelope();

}  // namespace weir
