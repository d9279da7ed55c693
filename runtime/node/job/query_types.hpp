// The bodies of POST /api/v1/query, /api/v1/subscribe and /api/v1/ingest. They are read and written as those of api_types.hpp are.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/node/api_types.hpp>

namespace weir::api {

struct QueryRequest {
  std::string sql;
  std::optional<bool> live = {};
};
WEIR_LAZY_RECORD(QueryRequest, sql, live);

struct QueryColumn {
  std::string name;
  std::string type;  // as SQL says it
};
WEIR_LAZY_RECORD(QueryColumn, name, type);

/// The checkpoint at which the views of a job were read.
struct QueryCut {
  std::uint64_t job = 0;
  std::uint64_t checkpoint = 0;
  std::uint64_t age_ms = 0;
};
WEIR_LAZY_RECORD(QueryCut, job, checkpoint, age_ms);

struct QueryResult {
  std::vector<QueryColumn> columns = {};
  std::vector<std::vector<std::optional<std::string>>> rows = {};  // as CAST(value AS STRING) gives them
  std::vector<QueryCut> cuts = {};
  std::vector<std::string> notices = {};
};
WEIR_LAZY_RECORD(QueryResult, columns, rows, cuts, notices);

struct SubscribeRequest {
  std::string view;
  std::optional<std::string> schema = {};
  std::optional<std::string> after = {};
  std::optional<bool> snapshot = {};
  std::optional<bool> reset = {};
};
WEIR_LAZY_RECORD(SubscribeRequest, view, schema, after, snapshot, reset);

struct IngestResult {
  std::uint64_t rows = 0;
  bool duplicate = false;
};
WEIR_LAZY_RECORD(IngestResult, rows, duplicate);

}  // namespace weir::api
