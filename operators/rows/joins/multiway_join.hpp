// The inner join of three or more append-only inputs on one key. A chain of regular joins also stores the result of each join but the
// last, which repeats the rows of its inputs. This operator stores each input once, and combines an arriving row with the rows that have
// its key in all other inputs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// The condition and the results number the stored columns of all inputs consecutively.
struct MultiwayJoinSpec {
  static constexpr std::size_t kMostInputs = 64;

  struct Input {
    RowTypePtr type;
    ColumnList key;          // the input is partitioned by it; a NULL matches nothing
    std::size_t stored = 0;  // how many leading columns are stored
    std::size_t tested = 0;  // how many leading columns the condition reads
    std::string state = {};  // describes the stored columns, for the name of the table
    std::optional<Duration> time_to_live = {};

    ColumnList stored_columns() const;
  };

  std::vector<Input> inputs;
  Expression condition;  // the residual condition for rows with equal keys; TRUE if there is none
  ColumnList results;
  RowTypePtr output;
};

OperatorFactory multiway_join(MultiwayJoinSpec spec);

}  // namespace weir::rows
