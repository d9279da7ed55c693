// The plan of a SQL job depends on more than its script: on the sizes of its tables when it first started, and on the version of Weir that
// started it. Its state fits only that plan. The plan record holds those choices, so that every node and every later run makes them again
// (runtime/sql/join_order/README.md). A node passes it on without knowing SQL.
//
//   record := kWritten | (kStreaming | kIndexed | kBatch) (";" key "=" value)*        see sql/plan_choices.hpp
//
// kStreaming without a tree stands for the same plan as kWritten, but leaves the planner free to order the joins that an edit adds.
#pragma once

namespace weir::plan_record {

/// The setting of a state signature (premises.hpp) that holds the record. It is stored, but not compared.
inline constexpr const char* kSetting = "plan";

/// The job option that holds the record on a cluster. A job without it has the record kWritten.
inline constexpr const char* kOption = "stored-plan";
/// The job option with which a node has a script planned from the statistics of its tables. A running job never has it.
inline constexpr const char* kChooseOption = "choose-plan";

inline constexpr const char* kWritten = "written";
inline constexpr const char* kStreaming = "streaming";
/// Stands for kStreaming in a plan with star joins, shared indexes or split chains. Release 0.21 would ignore their keys, but refuses this.
inline constexpr const char* kIndexed = "indexed";
inline constexpr const char* kBatch = "batch";

}  // namespace weir::plan_record
