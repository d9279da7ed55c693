#include <weir/operators/waiting_records.hpp>

#include <weir/base/operator_warning.hpp>
#include <weir/dataflow/task_parts.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/state/annotations.hpp>

namespace weir::detail {

RecordOwners::RecordOwners(const OperatorContext& context) : context_(context) {
  const NodeInput* input = context.task_services().first_input();
  if (input == nullptr) return;
  if (input->is_keyed) partitioner_ = input->owners();
  else loses_order_ = input->inherits_key_order && context.parallelism() > 1;
}

std::vector<bool> RecordOwners::owns_keys(const AnyBatch& records) {
  std::vector<std::uint32_t> tasks;
  if (const auto task = partitioner_->whole(context_.parallelism())) tasks.assign(records.size(), *task);
  else partitioner_->route(records, context_.parallelism(), tasks);
  std::vector<bool> is_owned(tasks.size());
  for (std::size_t i = 0; i < tasks.size(); ++i) is_owned[i] = tasks[i] == context_.task();
  return is_owned;
}

bool RecordOwners::owns_next(std::optional<std::uint64_t> split_number) {
  if (loses_order_ && seen_ == 0 && context_.task() == 0) {
    warn(context_.name(),
         "the checkpoint has waiting records whose key is unknown, so their order may change at this rescale; "
         "to keep it, call key_by(...).stream() directly before this operator");
  }
  return split_number.value_or(seen_++) % context_.parallelism() == context_.task();
}

void annotate_unknown_keys(OperatorContext& context, const std::string& table) {
  const NodeInput* input = context.task_services().first_input();
  if (input != nullptr && input->inherits_key_order && !input->is_keyed)
    context.state().list<std::string>(annotation_name(kUnknownKeysSubject + table), ChunkKind::Split) = {table};
}

}  // namespace weir::detail
