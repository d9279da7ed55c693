// A replication slot makes the server decode its whole log, so a slot for each table is costly. A PostgresSlot is one source that reads any
// number of tables over one connection, each into a stream of its own type:
//
//   PostgresSlot shop(pipeline, "shop", {.connection = "host=db dbname=shop", .slot = "shop_totals"});
//   auto orders = shop.changes<Order>("orders");       // Stream<Change<Order>>
//   auto payments = shop.events<Payment>("payments");  // Stream<PostgresEvent<Payment>>
//
// Guarantee: that of PostgresChanges for each table. A checkpoint has all tables at one place of the log. Between two streams there is no
// order; events of one transaction have the same `lsn`.
//
// A later version of the job may add tables, which are then copied, and leave tables out. Use this while the pipeline is built.
#pragma once

#include <weir/graph/job_graph.hpp>
#include <weir/postgres/postgres_changes.hpp>
#include <weir/postgres/postgres_event.hpp>

namespace weir {

class Pipeline;  // operators/pipeline.hpp
template <class T>
class Stream;

/// As in PostgresChanges.
struct PostgresSlotOptions {
  std::string connection = {};
  Secret password = {};
  std::string slot = {};
  BadRowOptions errors = {};
  PostgresUnlogged unlogged = PostgresUnlogged::Fail;
  Duration check_every = kPostgresCheckEvery;
  std::string publication = {};
  bool commit_despite_temporary_state = false;
};

struct PostgresCaptureOptions {
  PostgresStart start = PostgresStart::Snapshot;
  PostgresIdentity identity = PostgresIdentity::Full;
};

class PostgresSlot {
 public:
  /// `name` is the source's. The pipeline must outlive this.
  PostgresSlot(Pipeline& pipeline, std::string name, const PostgresSlotOptions& options);
  PostgresSlot(const PostgresSlot&) = delete;
  PostgresSlot& operator=(const PostgresSlot&) = delete;

  /// Both throw Failure for a table that was asked for before.
  template <class T>
  Stream<Change<T>> changes(const std::string& table, PostgresCaptureOptions options = {}) {
    return add<Change<T>>(pipeline_, {table, options.start, options.identity, &value_type<T>()});
  }
  template <class T>
  Stream<PostgresEvent<T>> events(const std::string& table, PostgresCaptureOptions options = {}) {
    return add<PostgresEvent<T>>(pipeline_, {table, options.start, options.identity, &value_type<T>(), true});
  }

  /// Those of all tables. Throws Failure before the first table, and unless `errors` says to collect them.
  template <std::same_as<BadRow> Bad = BadRow>
  Stream<Bad> bad_rows() const {
    require_bad_rows();
    return Stream<Bad>(*graph_, node_, BadRowHandler::kPort);
  }

 private:
  /// The source, which is typed by the records of the first table.
  template <class First>
  struct Description {
    using Record = First;
    static constexpr bool has_event_time = false;
    static constexpr bool transactional = true;

    std::shared_ptr<const postgres::CaptureOptions> options;

    std::unique_ptr<Source<Record>> make() const {
      return std::make_unique<postgres::CaptureSource<Record>>(options->slot, postgres::changed_rows(*options));
    }
  };

  /// `Builder` is Pipeline, which this layer cannot include.
  template <class Made, class Builder>
  Stream<Made> add(Builder& pipeline, postgres::CapturedTable table) {
    table.batch = &record_type<Made>();
    table.records = &value_type<std::vector<Made>>();
    table.records_of = [](AnyBatch& batch) -> void* { return &static_cast<Batch<Made>&>(batch).records.own(); };
    const std::uint32_t port = enlist(std::move(table));
    if (port == 0) {
      graph_ = &pipeline.graph();
      node_ = pipeline.source(name_, Description<Made>{options_}).node();
    }
    graph_->nodes[node_].acknowledges = options_->acknowledges();
    return Stream<Made>(*graph_, node_, port);
  }
  /// Returns the table's port.
  std::uint32_t enlist(postgres::CapturedTable table);
  void require_bad_rows() const;

  Pipeline& pipeline_;
  const std::string name_;
  const std::shared_ptr<postgres::CaptureOptions> options_;  // shared with the source's factory, which reads it when the job runs
  JobGraph* graph_ = nullptr;                                // null before the first table
  NodeId node_ = 0;
};

}  // namespace weir
