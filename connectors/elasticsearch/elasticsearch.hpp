// Writes records as JSON documents to Elasticsearch 6 or later, or to OpenSearch.
//
//   totals.sink("totals", SearchIndex{.cluster = {.hosts = {"http://localhost:9200"}}, .index = "totals-{day|%Y.%m}", .key = {"day", "shop"}});
//
// Guarantee: documents are written when their checkpoint is complete, and writing them again has no effect.
#pragma once

#include <weir/connectors/change_sides.hpp>
#include <weir/connectors/keyed_records.hpp>
#include <weir/elasticsearch/index_publisher.hpp>

namespace weir {

/// With a key, a record replaces the document of that key, and a Change may also delete or move it. The stream must then be partitioned so
/// that all records of a key reach one task. Without a key, each record adds a document.
struct SearchIndex {
  using Rejected = RefusedRow;
  static constexpr bool may_refuse = true;

  SearchCluster cluster = {};
  std::string index = {};             // may contain {field}, and {field|format} with a format of time_format.hpp
  std::vector<std::string> key = {};  // the fields whose values form the document ID
  std::string key_delimiter = "_";
  std::string markers = "weir-markers";  // the index of the commit markers, if there is a key
  elasticsearch::BulkOptions bulk = {};
  std::size_t buffer_bytes = kStagedBytes;  // per task; see staged_sink.hpp
  BadRowOptions errors = {};                // documents that the server rejects; see refused_rows.hpp
  Notation notation = {};                   // field names, time formats and the time zone; see notation.hpp
  SinkChanges changes = SinkChanges::Net;   // of a stream of Change<T>

  bool emits_rejected() const { return errors.rows == BadRows::Collect; }

  template <class T>
  void complete_graph(JobGraph& graph, NodeId sink, std::type_identity<Change<T>> /*record*/) const {
    make_keyed_sink(graph, sink, change_type<T>(), keyed_target(value_type<T>()));
  }

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<StagedWriter<T>>(staging(value_type<T>(), sides_of(static_cast<const T*>(nullptr))));
  }

 private:
  static std::optional<ChangeSides> sides_of(const void* /*record*/) { return std::nullopt; }
  template <class T>
  static std::optional<ChangeSides> sides_of(const Change<T>* /*record*/) {
    return ChangeSides(value_type<Change<T>>());
  }

  RecordTarget keyed_target(const ValueType& row) const;
  StagingOptions staging(const ValueType& record, const std::optional<ChangeSides>& sides) const;
};

}  // namespace weir
