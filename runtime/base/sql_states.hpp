// The SQLSTATE of an error, by which clients tell errors apart without reading their messages. The codes are PostgreSQL's.
#pragma once

#include <string_view>

#include <weir/base/result.hpp>

namespace weir {

struct SqlState {
  std::string_view code;
  bool operator==(const SqlState&) const = default;

  /// Returns the details with this SQLSTATE.
  SharedErrorDetails added_to(const SharedErrorDetails& details) const;
  operator SharedErrorDetails() const { return added_to({}); }
};

/// Returns the SQLSTATE of the details, which the result borrows, or `fallback` if they have none.
SqlState sqlstate_or(const SharedErrorDetails& details, SqlState fallback);

namespace sqlstate {
inline constexpr SqlState kFeatureNotSupported{"0A000"};
inline constexpr SqlState kCardinalityViolation{"21000"};
inline constexpr SqlState kNumericOutOfRange{"22003"};
inline constexpr SqlState kNullNotAllowed{"22004"};
inline constexpr SqlState kInvalidDatetimeFormat{"22007"};
inline constexpr SqlState kDatetimeOverflow{"22008"};
inline constexpr SqlState kSubstringError{"22011"};
inline constexpr SqlState kDivisionByZero{"22012"};
inline constexpr SqlState kInvalidRegularExpression{"2201B"};
inline constexpr SqlState kInvalidLogarithm{"2201E"};
inline constexpr SqlState kInvalidPower{"2201F"};
inline constexpr SqlState kInvalidLimit{"2201W"};
inline constexpr SqlState kInvalidOffset{"2201X"};
inline constexpr SqlState kInvalidParameterValue{"22023"};
inline constexpr SqlState kInvalidEscape{"22025"};
inline constexpr SqlState kInvalidText{"22P02"};
inline constexpr SqlState kDependentObjects{"2BP01"};
inline constexpr SqlState kSerializationFailure{"40001"};
inline constexpr SqlState kCompletionUnknown{"40003"};
inline constexpr SqlState kInvalidStatement{"42000"};
inline constexpr SqlState kInsufficientPrivilege{"42501"};
inline constexpr SqlState kSyntaxError{"42601"};
inline constexpr SqlState kAmbiguousColumn{"42702"};
inline constexpr SqlState kUndefinedColumn{"42703"};
inline constexpr SqlState kUndefinedObject{"42704"};
inline constexpr SqlState kDuplicateObject{"42710"};
inline constexpr SqlState kDuplicateAlias{"42712"};
inline constexpr SqlState kDuplicateFunction{"42723"};
inline constexpr SqlState kGroupingError{"42803"};
inline constexpr SqlState kDatatypeMismatch{"42804"};
inline constexpr SqlState kWrongObjectType{"42809"};
inline constexpr SqlState kCannotCoerce{"42846"};
inline constexpr SqlState kUndefinedFunction{"42883"};
inline constexpr SqlState kUndefinedTable{"42P01"};
inline constexpr SqlState kUndefinedParameter{"42P02"};
inline constexpr SqlState kDuplicateTable{"42P07"};
inline constexpr SqlState kInvalidColumnReference{"42P10"};
inline constexpr SqlState kInvalidDefinition{"42P17"};
inline constexpr SqlState kWindowingError{"42P20"};
inline constexpr SqlState kOutOfMemory{"53200"};
inline constexpr SqlState kLimitExceeded{"54000"};
inline constexpr SqlState kTooComplex{"54001"};
inline constexpr SqlState kWrongObjectState{"55000"};
inline constexpr SqlState kObjectInUse{"55006"};
inline constexpr SqlState kQueryCanceled{"57014"};
inline constexpr SqlState kCannotConnectNow{"57P03"};
inline constexpr SqlState kInternalError{"XX000"};
}  // namespace sqlstate

}  // namespace weir
