#include <weir/postgres/postgres_slot.hpp>

#include <algorithm>

namespace weir {

PostgresSlot::PostgresSlot(Pipeline& pipeline, std::string name, const PostgresSlotOptions& options)
    : pipeline_(pipeline),
      name_(std::move(name)),
      options_(std::make_shared<postgres::CaptureOptions>(postgres::with_publication(
          {{options.connection, options.password}, options.slot, {}, options.errors, options.unlogged, options.check_every},
          options.publication))) {
  options_->commit_despite_temporary_state = options.commit_despite_temporary_state;
}

std::uint32_t PostgresSlot::enlist(postgres::CapturedTable table) {
  std::vector<postgres::CapturedTable>& tables = options_->tables;
  if (std::ranges::count(tables, table.name, &postgres::CapturedTable::name) > 0)
    throw Failure("source '" + name_ + "' already reads table '" + table.name + "'; keep the first stream and use it twice");
  table.port = tables.empty() ? 0 : BadRowHandler::kPort + static_cast<std::uint32_t>(tables.size());
  return tables.emplace_back(std::move(table)).port;
}

void PostgresSlot::require_bad_rows() const {
  if (graph_ == nullptr) throw Failure("source '" + name_ + "' has no table yet; ask for its bad rows after changes() or events()");
  if (options_->errors.rows != BadRows::Collect)
    throw Failure("source '" + name_ + "' does not collect bad rows; give it .errors = {BadRows::Collect}");
}

}  // namespace weir
