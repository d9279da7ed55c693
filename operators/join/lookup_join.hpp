// Joins each record of a stream with the rows of a table: a bounded stream that is read to its end first.
//
//   flights.lookup("airport", airports, &Flight::origin, &Airport::code,
//                  [](const Flight& flight, const Airport& airport) { return Departure{flight, airport.city}; })
//
// lookup() yields one result per record and row of its key (inner); lookup_left() passes a pointer to the row, and
// a null pointer once for a record without rows. Results have the record's event time.
//
// Every task reads the whole table and keeps it in memory; the stream's records stay in the tasks where they are. Until
// the table's end no record of the stream is taken, unless a checkpoint waits for it: those taken then wait
// in state. The table is part of every checkpoint, so that a restart or a rescale neither reads it again nor sees another one. An upgrade,
// a resume and a start from a savepoint read it anew where that can be done (coordination/lookup_tables.hpp). Its event times mean
// nothing to the stream.
//
// The table must have a source of its own: a source that also feeds the stream would wait for itself, and is refused.
#pragma once

#include <memory>

#include <weir/operators/emitter.hpp>
#include <weir/operators/join_kind.hpp>
#include <weir/operators/keyed_stream.hpp>
#include <weir/operators/lookup_table.hpp>
#include <weir/operators/named_step.hpp>
#include <weir/operators/stream.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/operators/waiting_records.hpp>

namespace weir {

struct LookupProgress {
  bool loaded = false;
};
WEIR_LAZY_RECORD(LookupProgress, loaded);

/// A record that waits for the table.
template <class T>
struct LookupRequest {
  T record{};
  EventTime time;
  std::optional<std::uint64_t> split_number = {};  // as in Origin
};
template <class T>
constexpr auto weir_fields(const LookupRequest<T>*) {
  using Request = LookupRequest<T>;
  return std::make_tuple(make_field("record", &Request::record), make_field("time", &Request::time),
                         make_field("split_number", &Request::split_number));
}
template <class T>
constexpr std::string_view weir_record_name(const LookupRequest<T>*) {
  return "LookupRequest";
}

/// Rows that come for a table which is complete would be joined beside those that they are meant to replace.
class SurplusRows {
 public:
  void open(OperatorContext& context);
  /// Throws PermanentFailure when the table is that of another run, since the user expects the new one then. Otherwise warns, once.
  void refuse(const OperatorContext& context);

 private:
  bool inherited_ = false;
  bool warned_ = false;
};

template <class T, class U, class KeyOf, class TableKeyOf, class Join, JoinKind Kind>
struct LookupTypes {
  using Key = KeyOfResult<T, KeyOf>;
  using Row = std::conditional_t<Kind == JoinKind::Inner, const U&, const U*>;
  using Out = std::decay_t<std::invoke_result_t<Join&, const T&, Row>>;
};

template <class T, class U, class KeyOf, class TableKeyOf, class Join, JoinKind Kind>
class LookupJoin final : public ContextOperator {
 public:
  using Types = LookupTypes<T, U, KeyOf, TableKeyOf, Join, Kind>;
  using Rows = LookupTable<typename Types::Key, U, TableKeyOf>;
  static constexpr std::uint32_t kTableInput = 1;

  LookupJoin(KeyOf key_of, TableKeyOf table_key_of, Join join)
      : key_of_(std::move(key_of)), table_key_of_(std::move(table_key_of)), join_(std::move(join)) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    results_.open(context);
    const auto writer = context.task() == 0 ? Rows::Writer::Yes : Rows::Writer::No;
    rows_ = &context.state().declare("rows", std::make_unique<Rows>("rows", table_key_of_, writer));
    waiting_ = &WaitingRecords<LookupRequest<T>>::declare(context, "requests");
    // Releases up to 0.21 stored the records in this list.
    auto& earlier = context.state().template list<std::pair<EventTime, T>>("waiting", ChunkKind::Split);
    for (auto& [time, record] : std::exchange(earlier, {})) waiting_->push_back({std::move(record), time});
    progress_ = &context.state().template list<LookupProgress>("progress", ChunkKind::Union);
    for (const LookupProgress& progress : *progress_) loaded_ = progress.loaded;  // the same in all tasks
    surplus_.open(context);
  }
  bool opens_dry() const override { return true; }

  /// Before the table's end, records of the stream are taken only when a checkpoint waits for a barrier behind them.
  bool accepts(std::uint32_t input) const override {
    return input == kTableInput || loaded_ || stopped_ || context().aligning();
  }

  void process(BatchPtr batch, std::uint32_t input) override {
    if (input == kTableInput) {
      if (loaded_) return surplus_.refuse(context());
      for (U& row : batch_of<U>(*batch).records.own()) rows_->add(std::move(row));
      return;
    }
    auto& in = batch_of<T>(*batch);
    idle_ = false;
    for (std::size_t i = 0; i < in.records.size(); ++i) {
      if (loaded_) join(in.records[i], in.times[i]);
      else waiting_->push_back({in.records.take(i), in.times[i], in.origin.split_number});
    }
    results_.flush();
  }

  Progress on_watermark(EventTime) override {
    idle_ = false;
    return Progress::Done;
  }

  /// When the job is stopped first, the rest of the table comes when it is resumed, and what waits for it goes on waiting.
  void on_input_end(std::uint32_t input, EventTime reached) override {
    if (input != kTableInput || loaded_) return;
    stopped_ = reached != EventTime::max();
    if (stopped_) return;
    loaded_ = true;
    join_waiting();
    if (context().watermark() != EventTime::min()) context().emit_watermark(context().watermark());
    if (idle_) context().emit_idle();
  }

  /// What waits for the table must not be overtaken.
  bool makes_watermarks() const override { return !loaded_; }
  bool drained() const override { return waiting_->empty() || stopped_; }
  void on_idle() override { idle_ = true; }

  void before_snapshot(CheckpointId) override { *progress_ = {LookupProgress{loaded_}}; }

 private:
  /// The results keep their split, in case a later operator holds them back too.
  void join_waiting() {
    Origin origin;
    for (const LookupRequest<T>& request : std::exchange(*waiting_, {})) {
      if (std::exchange(origin.split_number, request.split_number) != request.split_number) results_.flush();
      context().results_are_of(origin);
      join(request.record, request.time);
    }
    results_.flush();
  }

  void join(const T& record, EventTime time) {
    const bool found = rows_->for_each(std::invoke(key_of_, record), [&](const U& row) {
      if constexpr (Kind == JoinKind::Inner) results_.emit(std::invoke(join_, record, row), time);
      else results_.emit(std::invoke(join_, record, &row), time);
    });
    if constexpr (Kind == JoinKind::Left) {
      if (!found) results_.emit(std::invoke(join_, record, static_cast<const U*>(nullptr)), time);
    } else {
      (void)found;
    }
  }

  KeyOf key_of_;
  TableKeyOf table_key_of_;
  Join join_;
  Emitter<typename Types::Out> results_;
  Rows* rows_ = nullptr;
  std::vector<LookupRequest<T>>* waiting_ = nullptr;
  std::vector<LookupProgress>* progress_ = nullptr;
  SurplusRows surplus_;
  bool loaded_ = false;
  bool stopped_ = false;  // before the table's end
  bool idle_ = false;
};

/// Throws Failure when the stream and the table come from the same source.
void refuse_common_source(const std::string& name, const StreamBase& stream, const StreamBase& table);

template <class T, class U, class KeyOf, class TableKeyOf>
constexpr bool lookup_keys_match() {
  if constexpr (KeyFunction<KeyOf, T> && KeyFunction<TableKeyOf, U>) {
    return std::is_same_v<KeyOfResult<T, KeyOf>, KeyOfResult<U, TableKeyOf>>;
  } else {
    return false;
  }
}

template <class Join, class T, class Row>
concept LookupFunction = std::copy_constructible<Join> && std::invocable<Join&, const T&, Row> &&
                         Record<std::decay_t<std::invoke_result_t<Join&, const T&, Row>>>;

namespace detail {

template <JoinKind Kind, class T, class U, class KeyOf, class TableKeyOf, class Join>
auto lookup_step(const std::string& name, const Stream<T>& stream, const Stream<U>& table, KeyOf key_of,
                 TableKeyOf table_key_of, Join join, const StepOptions& options) {
  using Operator = LookupJoin<T, U, KeyOf, TableKeyOf, Join, Kind>;
  refuse_common_source(name, stream, table);
  const auto results = stream.template per_record_step<typename Operator::Types::Out>(
      "lookup", named("lookup", name, options),
      [key_of, table_key_of, join] { return std::make_unique<Operator>(key_of, table_key_of, join); });
  stream.graph().nodes[results.node()].holds_records = true;
  keep_key_order<T>(stream.graph());
  table.broadcast().feed(results.node(), Operator::kTableInput);
  stream.graph().edges.back().channel = InputChannel::Kind::Table;
  return results;
}

}  // namespace detail

template <class T>
template <class U, class KeyOf, class TableKeyOf, class Join>
auto Stream<T>::lookup(const std::string& name, const Stream<U>& table, KeyOf key_of, TableKeyOf table_key_of, Join join,
                       StepOptions options) const {
  constexpr bool keys = lookup_keys_match<T, U, KeyOf, TableKeyOf>();
  static_assert(keys, "lookup: give a key of the record and a key of the table's row, of one type");
  constexpr bool valid = LookupFunction<Join, T, const U&>;
  static_assert(valid, "lookup: the function must take (const Record&, const Row&) and return a Record");
  if constexpr (keys && valid) {
    return detail::lookup_step<JoinKind::Inner>(name, *this, table, key_of, table_key_of, join, options);
  } else {
    return Stream<ResultOf<valid, Join, const T&, const U&>>(graph(), node(), port());
  }
}

template <class T>
template <class U, class KeyOf, class TableKeyOf, class Join>
auto Stream<T>::lookup_left(const std::string& name, const Stream<U>& table, KeyOf key_of, TableKeyOf table_key_of, Join join,
                            StepOptions options) const {
  constexpr bool keys = lookup_keys_match<T, U, KeyOf, TableKeyOf>();
  static_assert(keys, "lookup_left: give a key of the record and a key of the table's row, of one type");
  constexpr bool valid = LookupFunction<Join, T, const U*>;
  static_assert(valid, "lookup_left: the function must take (const Record&, const Row*) and return a Record");
  if constexpr (keys && valid) {
    return detail::lookup_step<JoinKind::Left>(name, *this, table, key_of, table_key_of, join, options);
  } else {
    return Stream<ResultOf<valid, Join, const T&, const U*>>(graph(), node(), port());
  }
}

}  // namespace weir
