#include <weir/tables/jdbc_lookup.hpp>

#include <algorithm>
#include <atomic>
#include <deque>
#include <limits>
#include <utility>

#include <weir/tables/row_layout.hpp>

namespace weir::rows {
namespace {

struct LookupCache {
  std::size_t keys = 0;
  Duration life = Duration::max();
  bool keeps_misses = true;
};

LookupCache cache_of(const TableOptions& options) {
  constexpr std::int64_t kAny = std::numeric_limits<std::int64_t>::max();
  if (options.is("lookup.cache", "NONE")) {
    return {static_cast<std::size_t>(std::max<std::int64_t>(*options.integer("lookup.cache.max-rows"), 0)),
            *options.duration("lookup.cache.ttl"), options.enabled("lookup.cache.caching-missing-key")};
  }
  const TableOptions partial = options.under("lookup.partial-cache.");
  if (!partial.has("max-rows") && !partial.has("expire-after-write") && !partial.has("expire-after-access"))
    options.refuse_without(
        "lookup.cache",
        {"lookup.partial-cache.max-rows", "lookup.partial-cache.expire-after-write", "lookup.partial-cache.expire-after-access"},
        "needs 'lookup.partial-cache.max-rows', '.expire-after-write' or '.expire-after-access'");
  return {static_cast<std::size_t>(partial.integer("max-rows").value_or(kAny)),
          std::min(partial.duration("expire-after-write").value_or(Duration::max()),
                   partial.duration("expire-after-access").value_or(Duration::max())),
          partial.enabled("cache-missing-key")};
}

/// The rows of one key. Owned by the cache, and by the questions that have the key.
struct KeyRows : std::enable_shared_from_this<KeyRows> {
  explicit KeyRows(RowLayoutPtr layout) : records(std::move(layout)) {}

  RowRecords records;
};

/// The lookups of one batch. Each reply has its own slot, so that the task and the finder's thread share only the counter.
struct Question {
  struct Reply {
    std::shared_ptr<const KeyRows> rows;
    std::string error;
  };

  Question(std::size_t size, const Waker& of_task) : replies(size), missing(size), waker(of_task) {}

  void take(std::size_t index, const Result<const void*>& rows) {
    if (!rows) replies[index].error = rows.error().message;
    else if (*rows != nullptr) replies[index].rows = static_cast<const KeyRows*>(*rows)->shared_from_this();
    const Waker& wake = waker;  // the question may be gone once nothing is missing
    if (--missing == 0) wake();
  }

  std::vector<Reply> replies;
  std::atomic<std::size_t> missing;
  const Waker& waker;
};

class JdbcTableLookup final : public TableLookup {
 public:
  JdbcTableLookup(JdbcLookup lookup, LookupCache cache)
      : lookup_(std::move(lookup)),
        cache_(cache),
        layout_(std::make_shared<RowLayout>(lookup_.columns)),
        key_layout_(std::make_shared<RowLayout>(lookup_.key)),
        keys_(key_layout_),
        parse_(lookup_.dialect.make_parser(layout_->record())) {}

  void open(OperatorContext& context) override {
    waker_ = context.waker();
    relational::LookupOptions options{lookup_.dialect, lookup_.table, {}, cache_.keys, cache_.life, &layout_->record()};
    for (const Field& field : lookup_.key) options.key.push_back(field.name);
    options.make_answer = [this](const std::vector<relational::Tuple>& tuples) { return rows_of_key(tuples); };
    options.caches_misses = cache_.keeps_misses;
    finder_ = std::make_unique<relational::RowFinder>(std::move(options));
  }

  void ask(Vectors keys, std::size_t size) override {
    keys_.assign(keys, size);
    Question* const question = &questions_.emplace_back(size, waker_);
    const ValueType& record = key_layout_->record();
    const ValuePart key = record.parts.size() == 1 ? record.parts.front() : ValuePart{{}, 0, &record};
    for (std::size_t row = 0; row < size; ++row)
      finder_->find(*key.type, key.of(keys_.at(row)), [question, row](const Result<const void*>& rows) { question->take(row, rows); });
  }

  std::optional<Answer> answer() override {
    if (questions_.empty() || questions_.front().missing > 0) return std::nullopt;
    std::vector<Vector> columns = vectors_for(lookup_.columns);
    Answer answer;
    for (const Question::Reply& reply : questions_.front().replies) {
      if (!reply.error.empty()) throw Failure(reply.error);
      for (std::size_t row = 0; reply.rows && row < reply.rows->records.size(); ++row)
        layout_->append(reply.rows->records.at(row), columns);
      answer.ends.push_back(static_cast<std::uint32_t>(columns.front().size()));
    }
    questions_.pop_front();
    answer.columns = lookup_.picked.pick(share(std::move(columns)));
    return answer;
  }

 private:
  /// For the finder's thread.
  Result<std::shared_ptr<const void>> rows_of_key(const std::vector<relational::Tuple>& tuples) {
    const auto rows = std::make_shared<KeyRows>(layout_);
    std::optional<std::string> wrong;
    for (const relational::Tuple& tuple : tuples) {
      layout_->list().add(rows->records.list(), [&](void* record) { return !(wrong = parse_(tuple, record)); });
      if (wrong) return Error{*wrong};
    }
    return std::shared_ptr<const void>(rows);
  }

  const JdbcLookup lookup_;
  const LookupCache cache_;
  const RowLayoutPtr layout_;
  const RowLayoutPtr key_layout_;
  RowRecords keys_;
  relational::ParseTuple parse_;
  Waker waker_;
  std::deque<Question> questions_;
  std::unique_ptr<relational::RowFinder> finder_;  // its thread uses the members above
};

}  // namespace

LookupFactory jdbc_lookup(JdbcLookup lookup, const TableOptions& options) {
  for (Field& field : lookup.key) field.type = field.type.or_null();  // the stream's may be
  return [lookup = std::move(lookup), cache = cache_of(options)] { return std::make_unique<JdbcTableLookup>(lookup, cache); };
}

}  // namespace weir::rows
