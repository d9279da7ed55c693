// Operators that keep the newest row of each key, between the two ways in which a result changes:
//
//   changes   +row and -row, where a row that is taken back is equal to one that came
//   upserts   +row replaces the row of its key, if there is one; -row deletes it, and only its key counts
//
// Each sends rows of the type that it is given, which has the columns of its input, and reads an input that is dealt by `key.dealt_by`.
// With a time to live, a key is forgotten that long after its last change.
#pragma once

#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

/// Upserts to changes. A row that equals the one it replaces gives nothing, unless there is a time to live: then it is sent again, so that
/// it does not expire downstream. State: a row per key.
OperatorFactory changes_of_upserts(RowTypePtr type, KeyColumns key, std::optional<Duration> time_to_live = {});

/// Changes to upserts, where rows are not known to be unique by the key, or where those of a key may overtake one another: a key's row is
/// the last that came and was not taken back. State: all rows that were not taken back.
OperatorFactory upserts_of_changes(RowTypePtr type, KeyColumns key, std::optional<Duration> time_to_live);

/// For changes whose columns outside the key were computed anew for a row that is taken back: -row takes back the newest row that came with
/// its key. Any number of rows may have one key. State: all rows that were not taken back.
OperatorFactory rows_as_they_came(RowTypePtr type, KeyColumns key);

/// Changes to the rows that remain, sent without signs when event time ends. The key is all columns. State: those rows.
OperatorFactory final_rows(RowTypePtr type, ColumnList dealt_by);

}  // namespace weir::rows
