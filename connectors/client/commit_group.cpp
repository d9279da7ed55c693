#include <weir/connectors/commit_group.hpp>

#include <algorithm>

#include <weir/connectors/parcel_writer.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/dataflow/transaction_context.hpp>

namespace weir {

std::shared_ptr<CommitGroup> CommitGroup::of(OperatorContext& context) {
  CommitGroupSlot* slot = context.task_services().commit_group();
  if (slot == nullptr) return std::make_shared<CommitGroup>(context, 1);
  auto group = std::static_pointer_cast<CommitGroup>(slot->group.lock());
  if (!group) slot->group = group = std::make_shared<CommitGroup>(context, slot->sinks);
  return group;
}

void CommitGroup::join(Outbox& outbox) {
  outboxes_.push_back(&outbox);
  WEIR_CHECK(outboxes_.size() <= sinks_, "an operator in a commit group has opened more than one staged sink");
  if (outboxes_.size() == sinks_) thread_.start([this] { serve(); });
}

/// Publishes over one connection until the task ends.
void CommitGroup::serve() {
  struct Connected {
    Writers writers;
    ~Connected() {
      while (!writers.empty()) writers.pop_back();  // the first one owns the session
    }
  } connected;
  Writers& writers = connected.writers;
  DatabaseSession* session = nullptr;
  for (Outbox* outbox : outboxes_) {
    serving_ = outbox;
    session = writers.emplace_back(*outbox, session).publisher().session();
    WEIR_CHECK(session != nullptr || sinks_ == 1, "a sink that shares its commit group has no DatabaseSession");
  }
  thread_.show_peer(writers.front().publisher().peer());
  thread_.end_checking();
  auto lock = thread_.lock();
  shared_.can_spill = session != nullptr;
  const bool has_work = std::ranges::any_of(writers, &ParcelWriter::has_work);
  lock.unlock();
  if (!has_work) thread_.end_wait();  // otherwise not yet: a server that is full accepts connections
  thread_.wake();
  for (ParcelWriter& writer : writers) writer.look_for_lost_rows();
  while (publish_or_spill(writers)) thread_.answered();
}

/// Waits for work and does one step of it. Returns false when the task ends.
bool CommitGroup::publish_or_spill(Writers& writers) {
  if (!std::ranges::all_of(writers, &ParcelWriter::await_older_lanes)) return false;
  auto lock = thread_.lock();
  if (!thread_.await(lock, [&] { return std::ranges::any_of(writers, &ParcelWriter::has_work); })) return false;
  bool has_due = false;
  for (ParcelWriter& writer : writers) has_due = writer.select_due_rows() || has_due;
  lock.unlock();
  if (has_due) publish(writers);
  for (ParcelWriter& writer : writers) {
    serving_ = &writer.outbox();
    writer.spill();
  }
  return true;
}

void CommitGroup::publish(Writers& writers) {
  const auto write = [&](Publisher& publisher) {
    // A single publisher may be a wrapper around the one that its session knows.
    const auto writer = std::ranges::find_if(writers, [&](ParcelWriter& one) { return sinks_ == 1 || &one.publisher() == &publisher; });
    WEIR_CHECK(writer != writers.end(), "a session has named a publisher that is not in its commit group");
    serving_ = &writer->outbox();
    writer->write();
  };
  Publisher& first = writers.front().publisher();
  if (DatabaseSession* session = first.session()) session->transact(write);
  else write(first);
  const auto lock = thread_.lock();
  for (ParcelWriter& writer : writers) writer.remove_published();
}

}  // namespace weir
