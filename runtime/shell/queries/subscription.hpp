// Follows one materialized view: its rows at a checkpoint, and then its changes from each aligned checkpoint to the next.
//
//   stream := (Reset Changes*)? Progress (Reset? Changes* Progress)*
//
// The subscription pulls pages from the tasks' change logs (view_log.hpp), so it holds one page, and the job never waits for it. Its whole
// state is a position: a checkpoint, and a digest of the view's rows there. Before it passes on any changes, it verifies that they lead from
// that digest to the view's. So it needs to know nothing about restarts, rescaling, upgrades, or the retention of the logs.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <weir/node/query_support.hpp>
#include <weir/shell/information_schema.hpp>
#include <weir/shell/view_reader.hpp>
#include <weir/sql/result_values.hpp>

namespace weir::shell {

struct SubscribeOrder {
  std::string schema = {};  // empty: those of the search path
  std::string view = {};
  std::string after = {};  // a position, or empty
  bool snapshot = true;    // without a position, begin with the current rows
  bool resets = false;     // if changes are not available, send a new snapshot instead of an error
  std::vector<std::string> search_path = {kPublicSchema};
};

struct ChangePage {
  enum class Kind : std::uint8_t {
    Nothing,   // the time is up
    Reset,     // the client must forget all rows, since a snapshot follows
    Changes,   // all retractions of a checkpoint come before its insertions
    Progress,  // the rows so far are those of a checkpoint
  };
  Kind kind = Kind::Nothing;
  std::string rows = {};      // of Changes: a page with signed counts (view_requests.hpp)
  std::string position = {};  // of Progress
  std::string notice = {};    // of Nothing: why the view has been unavailable for some seconds; sent once
};

/// Not thread-safe.
class Subscription {
 public:
  /// Waits as long as a query for a job that is down. The reader must outlive the subscription.
  static Result<std::unique_ptr<Subscription>, QueryError> open(ViewReader& reader, SubscribeOrder order);

  const rows::Fields& fields() const { return fields_; }
  /// An error ends the subscription.
  Result<ChangePage, QueryError> next(Duration wait);

 private:
  struct Position {
    std::uint64_t checkpoint = 0;
    std::uint64_t digest = 0;
  };
  enum class Phase : std::uint8_t { Starting, Started, Snapshot, Waiting, Changes };

  Subscription(ViewReader& reader, SubscribeOrder order) : reader_(reader), order_(std::move(order)) {}

  void connect();
  FoundView find_view();
  bool can_continue_with(const rows::Fields& columns) const;
  std::vector<rows::CutSummary> common_cuts(const FoundView& found, std::uint64_t from);
  ChangePage step();
  ChangePage start();
  ChangePage read_snapshot();
  void look_for_changes();
  void await_changes(Duration wait);
  ChangePage read_changes();
  ChangePage progress();
  void lose_position(const std::string& why);

  ViewReader& reader_;
  SubscribeOrder order_;
  SurveyPtr survey_;  // null if the next one must be new
  rows::Fields fields_;
  std::uint64_t types_hash_ = 0;  // added to the digest in the text of a position
  Phase phase_ = Phase::Starting;
  Position position_;
  rows::CutSummary target_;  // where the current snapshot or changes lead
  SurveyPtr pinned_;         // these two while a snapshot is read
  std::vector<wire::ViewQuestion> unread_;
  rows::ChangeRange range_;  // the next changes to read
  ProcessingTime available_ = {};
  bool was_notified_ = false;  // since the last progress
  ProcessingTime next_own_poll_ = {};
  std::string last_notice_;
  std::string stale_;  // why the view no longer changes, if so
};

bool is_subscribe(std::string_view statement);
/// SUBSCRIBE [TO] [schema.]view [AFTER 'position'] [WITH (option [= TRUE | FALSE], ...)]
Result<SubscribeOrder> parse_subscribe(const std::string& statement);

/// The result of the statement: weir_op, weir_position and weir_diff, and then the columns of the view.
rows::Fields subscription_fields(const rows::Fields& view);
std::string subscription_rows(const ChangePage& page, const rows::Fields& view, sql::ValueFormat format);
/// The body of a subscription over HTTP: one JSON object per line.
NextLines subscription_lines(std::unique_ptr<Subscription> subscription);

}  // namespace weir::shell
