// A chain of inner and left joins over changelogs as one operator, which stores its inputs and no intermediate results. README.md explains
// the algorithm.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// How an input joins the inputs before it. The first input has only a key. A value type.
struct StarLink {
  ColumnList key;              // a NULL matches nothing
  std::uint32_t parent = 0;    // an earlier input
  ColumnList parent_key = {};  // the parent's columns that equal the key
  bool is_outer = false;       // a left join
  /// Otherwise the input and its parent are both partitioned by their keys, and those are equal.
  bool is_broadcast = false;

  std::size_t results = 0;  // how many leading columns the results may use
  std::size_t stored = 0;   // the same with the parent keys of broadcast inputs; all later columns are in `key`
  std::optional<Duration> time_to_live = {};
};

struct StarJoinSpec {
  struct Input : StarLink {
    RowTypePtr type;
    std::string state;  // describes the columns and the keys, for the name of the table
  };

  std::vector<Input> inputs;
  ColumnList results;  // numbers the columns of all inputs consecutively
  RowTypePtr output;
};

OperatorFactory star_join(StarJoinSpec spec);

}  // namespace weir::rows
