// Keeps the publication equal to the selected tables. It lists them one by one: the server rejects every UPDATE and DELETE of a published
// table that has no replica identity, so FOR ALL TABLES would break the applications that write to such a table.
#pragma once

#include <weir/connectors/source_options.hpp>
#include <weir/postgres/capture_session.hpp>
#include <weir/postgres/source_catalog.hpp>

namespace weir::postgres {

/// The selected tables at one time. One that is neither published nor has a fault was created a moment ago.
struct CatalogState {
  SourceTables tables;
  std::map<std::uint32_t, std::string> faults;  // by OID: why a table cannot be captured, with the remedy
};

/// "table 'public.a' cannot be captured: …", for each.
std::vector<std::string> fault_texts(const CatalogState& state);
inline constexpr const char* kExclusionAdvice = "; or leave it out with EXCLUDING TABLE (in C++, .tables)";

class DatabasePublication {
 public:
  DatabasePublication(CaptureSession& session, SourceCatalog& catalog, const MirrorSourceOptions& options)
      : session_(session), catalog_(catalog), options_(options) {}

  /// Changes nothing. A table that the job can still publish has no fault.
  CatalogState inspect(Connection& server);
  /// Publishes the new tables, and removes the others. With TableErrors::Fail, a lasting fault fails the job.
  CatalogState update(Connection& server);

 private:
  using Clock = std::chrono::steady_clock;

  std::string publication_fault(const SourceTable& table, bool exists) const;
  CatalogState await_repair(Connection& server, CatalogState state);
  void unpublish_others(Connection& server, const CatalogState& state);
  void add_tables(Connection& server, const std::set<std::string>& tables);

  CaptureSession& session_;
  SourceCatalog& catalog_;
  const MirrorSourceOptions& options_;
  std::vector<std::uint32_t> capturable_;  // when the others were last removed
  bool has_removed_ = false;
  std::map<std::string, Clock::time_point> locked_until_;  // by table
};

}  // namespace weir::postgres
