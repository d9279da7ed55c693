#include <weir/connectors/query_rows.hpp>

#include <weir/base/hash.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/feed.hpp>
#include <weir/connectors/lost_position.hpp>

namespace weir::relational {
namespace {

/// A position has the hash of the rows before it as its offset, and their number.
SplitPosition behind(const SplitPosition& position, const Tuple& row) {
  constexpr std::uint64_t kOdd = 0x9e3779b97f4a7c15;  // makes the order count
  auto hash = static_cast<std::uint64_t>(position.offset);
  for (const auto& column : row) hash = hash * kOdd + (column ? hash_bytes(*column) : 1);
  return {static_cast<std::int64_t>(hash), position.record + 1};
}

class QueryRows final : public Rows {
 public:
  QueryRows(std::unique_ptr<Query> query, const BadRowOptions& errors) : query_(std::move(query)), errors_(errors) {}

  void check_start(const StartCheck& check) override {
    if (check.kind == StartCheck::Kind::Fresh) query_->check_login(StopSignal());
  }

  void open(const std::string&, const SplitPosition& from, OperatorContext& context) override {
    source_ = context.name();
    query_->open(context);
    read_ = fetched_ = from;
    bad_rows_.emplace(kQuerySplit, errors_, context);
    feed_ = std::make_unique<Feed<Fetched>>(context, [this](Feed<Fetched>& feed) { fetch(feed); });
  }

  ReadResult read(const ValueType& type, void* records, std::size_t max_records) override {
    for (; max_records > 0; --max_records) {
      const Fetched* next = feed_->next();
      if (!next) break;
      read_ = next->behind;
      type.add(records, [&](void* row) { return fill(row, next->row); });
    }
    bad_rows_->flush();
    if (max_records == 0) return ReadResult::more();
    return feed_->ended() ? ReadResult::end() : ReadResult::cannot_read();
  }

  SplitPosition position() const override { return read_; }

 private:
  struct Fetched {
    Tuple row;
    SplitPosition behind;
  };

  bool fill(void* record, const Tuple& tuple) {
    const auto wrong = query_->parse(tuple, record);
    if (!wrong) return true;
    const std::string text = text_of(tuple);
    const auto number = static_cast<std::uint64_t>(read_.record);
    bad_rows_->handle({.text = text}, {std::string(kQuerySplit) + ":" + std::to_string(number) + ": " + *wrong, number, 1, false, false,
                                       term::of_unreadable_row()});
    return false;
  }

  void fetch(Feed<Fetched>& feed) {
    std::string server;
    SplitPosition at;
    const auto require_same_rows = [&] {
      if (at == fetched_) return;
      throw lost_position({.source = source_,
                           .place = "the result of its query to " + server,
                           .evidence = "the query was interrupted and now begins with other rows than the " +
                                       std::to_string(fetched_.record) +
                                       " that were read, which an ORDER BY over rows that do not change prevents"});
    };
    const auto take = [&](Tuple row) {
      feed.reached();
      at = behind(at, row);
      if (at.record == fetched_.record) require_same_rows();
      if (at.record <= fetched_.record) return;
      const std::size_t bytes = bytes_of(row);
      feed.push({std::move(row), at}, bytes);
      fetched_ = at;
    };
    query_->run({feed.stop(), [&](const std::string& title) { feed.show_peer(server = title); }, take});
    feed.reached();
    require_same_rows();
  }

  const std::unique_ptr<Query> query_;
  const BadRowOptions errors_;
  std::string source_;
  SplitPosition read_;     // by the task
  SplitPosition fetched_;  // by the feed's thread
  std::optional<BadRowHandler> bad_rows_;
  std::unique_ptr<Feed<Fetched>> feed_;
};

}  // namespace

std::unique_ptr<Rows> query_rows(std::unique_ptr<Query> query, const BadRowOptions& errors) {
  return std::make_unique<QueryRows>(std::move(query), errors);
}

}  // namespace weir::relational
