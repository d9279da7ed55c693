// The rows of a statement that its client has not fetched yet. It holds one page of them. Not thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/postgres_values.hpp>

namespace weir::shell {

using PostgresRow = std::vector<std::optional<std::string>>;

/// The body of a DataRow message, which is also a row of a binary COPY.
std::string data_row(const PostgresRow& row);

class PostgresRows {
 public:
  struct Page {
    std::shared_ptr<const std::string> rows = {};  // packed values, as in QueryRows; null after the last page
    bool ends_batch = false;                       // a subscription has nothing more to send for now
  };
  /// May block, and may throw Failure.
  using NextPage = std::function<Page()>;

  PostgresRows(rows::Fields fields, ValueStyle style, NextPage next_page);
  /// A result whose columns are all text.
  PostgresRows(const std::vector<std::string>& names, const std::vector<PostgresRow>& texts);

  const rows::Fields& fields() const { return fields_; }
  sql::PortDialect dialect() const { return style_.dialect; }

  /// Waits for the next page if necessary.
  bool has_row();
  bool is_between_batches() const { return unread_.empty() && page_.ends_batch; }
  /// Call it after has_row(). The result is valid until the next call.
  const PostgresRow& take(const PostgresFormats& formats);

 private:
  rows::Fields fields_;
  ValueStyle style_;
  NextPage next_page_;  // empty after the last page
  Page page_;
  PostgresFields unread_{""};
  std::vector<rows::Vector> columns_;  // the values of the page that have been read
  PostgresRow row_;
};

}  // namespace weir::shell
