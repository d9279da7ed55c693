// The error codes that several layers share. A code that one area both raises and reads is declared in a header of that area.
// Include this header only from sources, so that a new code rebuilds little. Names are stored and sent, and therefore never change.
#pragma once

#include <weir/base/error_details.hpp>
#include <weir/base/sql_states.hpp>

namespace weir::error_codes {

inline constexpr ErrorCode kDiskFull{"disk_full"};    // path: what could not be written, if known
inline constexpr ErrorCode kStoreFull{"store_full"};  // a checkpoint store has reached its size limit; path: its file
inline constexpr ErrorCode kOutOfMemory{"out_of_memory"};
inline constexpr ErrorCode kHang{"hang"};                           // a call of the job's code has exceeded the hang timeout
inline constexpr ErrorCode kNoSlots{"no_slots"};                    // subject: the shortage in words
inline constexpr ErrorCode kPartsUnavailable{"parts_unavailable"};  // of a checkpoint; subject: a node that is needed, if any

inline constexpr ErrorCode kViewUnavailable{"view_unavailable"};  // a view cannot be read now, but probably soon
inline constexpr ErrorCode kJobIdle{"job_idle"};                  // the same, but its job may not run for a long time
inline constexpr ErrorCode kJobFailed{"job_failed"};              // a view cannot be read until its job is resumed

inline constexpr ErrorCode kUnknownRelation{"unknown_relation"};  // subject: the name of the table or view
inline constexpr ErrorCode kCatalogUnreadable{"catalog_unreadable"};
inline constexpr ErrorCode kOneWayConnector{"one_way_connector"};  // the table can only be read, or only be written
inline constexpr ErrorCode kUpdatingInput{"updating_input"};       // an operator or sink requires append-only input
inline constexpr ErrorCode kStringAddition{"string_addition"};     // + between strings
inline constexpr ErrorCode kStalePlan{"stale_plan"};               // the columns of a prepared statement have changed
inline constexpr ErrorCode kAccessDenied{"access_denied"};         // by a connector's server
inline constexpr ErrorCode kFieldMismatch{"field_mismatch"};       // a record does not fit a schema; subject: the path of the field
/// Of a source that reads several SQL tables. subject: the table; path: its column, if only that is at fault
inline constexpr ErrorCode kSourceTableFault{"source_table_fault"};

}  // namespace weir::error_codes
