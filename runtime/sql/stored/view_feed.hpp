// Reads the materialized view of another job as a changelog. The worker's node subscribes to the view, and relays it over its local socket
// (base/node_socket.hpp):
//
//   request := 'V' job " " position " " view          without a position, or with one that is no longer valid, a snapshot comes first
//   replies := 'W' why | 'F' columns (('R'? ('C' page)* 'P' position) | 'W' why)*
//
// 'R' begins a snapshot, 'P' completes a snapshot or the changes of a checkpoint, and 'W' says why the view is unavailable.
// The node may close the connection at any time. Columns and pages are as in operators/rows/views/view_rows.hpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>

#include <weir/base/node_socket.hpp>
#include <weir/connectors/readable_watch.hpp>
#include <weir/connectors/server_wait.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::sql {

inline constexpr const char* kViewConnector = "view";

struct RemoteView {
  std::uint64_t job = 0;
  std::string name;
  rows::Fields columns;  // those that are read
};

/// Signed counts by packed row.
using RowCounts = std::unordered_map<std::string, std::int64_t>;

/// Converts packed rows to other columns, which are matched by name and type. A column without a match becomes NULL.
class PackedProjection {
 public:
  PackedProjection(rows::Fields from, const rows::Fields& to);
  /// The name of a column without a match, if there is any.
  const std::optional<std::string>& missing() const { return missing_; }
  /// Consumes one row from the front of `bytes`.
  std::string take(std::string_view& bytes);

 private:
  rows::Fields from_;
  std::vector<std::size_t> sources_;
  std::vector<std::string_view> values_;  // of the current row, followed by a NULL
  std::optional<std::string> missing_;
};

/// Collects whole checkpoints of a view, and reconnects by itself. It never blocks. One thread.
class ViewFeed {
 public:
  struct Update {
    RowCounts rows = {};
    bool is_snapshot = false;
    std::string position = {};
  };

  ViewFeed(RemoteView view, std::string position, OperatorContext& context)
      : view_(std::move(view)), position_(std::move(position)), wait_(context), waker_(context.waker()) {}

  /// Handles at most one reply. Throws PermanentFailure if the view has lost a column that is read.
  std::optional<Update> poll();
  /// How long to wait before the next call, unless the task is woken.
  Duration pause() const { return pause_; }

 private:
  std::optional<std::string> receive();

  RemoteView view_;
  std::string position_;
  ServerWait wait_;
  Waker waker_;
  std::optional<NodeSocket> node_;
  std::optional<ReadableWatch> watch_;
  std::optional<PackedProjection> projection_;
  Update collected_;
  Duration pause_{0};
};

}  // namespace weir::sql
