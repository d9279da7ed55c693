// A connector's advice names options as a C++ job writes them, and SQL has other names for some. An error builds its message from these
// terms and lists them in its details, so that in_sql_terms() can replace them:
//
//   throw PermanentFailure("the slot is in use; choose " + term::kOtherSlot.text(), term::kOtherSlot);
#pragma once

#include <initializer_list>
#include <string>

#include <weir/base/error_details.hpp>

namespace weir::term {

struct Term {
  const char* cpp;
  const char* sql;

  std::string text() const { return cpp; }
  operator SharedErrorDetails() const { return ErrorDetails{.terms = {{cpp, sql}}}; }
};

/// For a message that is assembled from reasons, any of which may use one of these terms.
inline SharedErrorDetails any_of(std::initializer_list<Term> terms) {
  ErrorDetails details;
  for (const Term& one : terms) details.terms.push_back({one.cpp, one.sql});
  return details;
}

inline constexpr Term kSkipRefusedRows{".errors = {BadRows::Skip}", "'sink.errors' = 'skip'"};
inline constexpr Term kKeyIdentity{".identity = PostgresIdentity::Key", "'changelog-mode' = 'upsert'"};
inline constexpr Term kOtherMarkers{"another table with .markers", "another table with 'sink.markers-table'"};
inline constexpr Term kOtherSlot{"another .slot", "another 'slot.name'"};
inline constexpr Term kNullableColumn{"make its field a std::optional", "declare the column without NOT NULL"};
inline constexpr Term kNullableElements{"make the list's elements std::optional", "declare the elements without NOT NULL"};
inline constexpr Term kNullableField{"make it a std::optional", "declare the column without NOT NULL"};
inline constexpr Term kRemoveColumn{"remove or rename its field", "remove or rename it in the script"};
inline constexpr Term kMessageSize{"message.max.bytes in .settings", "'properties.max.request.size'"};
inline constexpr Term kResetToEarliest{"auto.offset.reset to earliest in .settings", "'properties.auto.offset.reset' = 'earliest'"};
inline constexpr Term kNewestSchema{".use = SchemaUse::Newest", "the format's option 'use-latest-version' = 'true'"};
inline constexpr Term kSetLogin{"set .user and .password", "set 'username' and 'password'"};
inline constexpr Term kOmitField{"; to leave it out, set .extra_fields = ExtraFields::Omit", ""};
inline constexpr Term kZeroDates{"select NULLIF(column, 0)", "add zeroDateTimeBehavior=CONVERT_TO_NULL to 'url'"};
inline constexpr Term kMessageName{"as .name says", "as 'message-name' says"};
inline constexpr Term kTimeUnit{"the source's .time_unit", "milliseconds"};

/// For a row of a database that does not fit its record.
inline SharedErrorDetails of_unreadable_row() { return any_of({kNullableColumn, kNullableElements, kZeroDates}); }

}  // namespace weir::term
