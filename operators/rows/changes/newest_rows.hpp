// Operators that convert between the two encodings of an updating result by keeping the current rows of each key:
//
//   changes   +row and -row, where a retraction equals a row that was added before
//   upserts   +row replaces the row of its key, if any; -row deletes it, and only its key is significant
//
// Each operator emits rows of the given type, which has the columns of its input. The input must be hash-partitioned by `key.partitioned_by`.
// With a TTL, a key is dropped that long after its last change.
#pragma once

#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

/// Converts upserts to changes, like Flink's ChangelogNormalize. A row that equals the one it replaces emits nothing, unless there is a
/// TTL: then it is emitted again, so that it does not expire downstream. State: one row per key.
OperatorFactory changes_of_upserts(RowTypePtr type, KeyColumns key, std::optional<Duration> time_to_live = {});

/// Converts changes to upserts, like Flink's SinkUpsertMaterializer. It is needed if rows are not known to be unique by the key, or if the
/// changes of a key may be reordered. A key's row is the latest one that has not been retracted. State: all current rows.
OperatorFactory upserts_of_changes(RowTypePtr type, KeyColumns key, std::optional<Duration> time_to_live);

/// What happens to a retraction whose key has no stored row.
enum class UnknownRetractions : std::uint8_t { Drop, Forward };

/// For changes whose non-key columns were recomputed non-deterministically for the retraction: replaces each retraction by that of the
/// newest row with the same key. Any number of rows may share a key. State: all current rows.
OperatorFactory rows_as_they_came(RowTypePtr type, KeyColumns key, UnknownRetractions unknown = UnknownRetractions::Drop);

/// Reduces changes to the rows that remain, and emits them as append-only rows when event time ends. The key is all columns. State: all
/// current rows.
OperatorFactory final_rows(RowTypePtr type, ColumnList partitioned_by);

}  // namespace weir::rows
