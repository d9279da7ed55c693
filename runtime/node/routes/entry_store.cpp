#include <weir/node/entry_store.hpp>

#include <weir/base/bytes.hpp>
#include <weir/node/entry_handlers.hpp>
#include <weir/wire/cluster_state_codec.hpp>

namespace weir {

/// A leader of an earlier release does not know the path, and its cluster has no entries.
Result<EntriesPtr, EntryError> EntryStore::latest() {
  const HttpAnswer answer = cluster_.ask({"GET", kEntriesPath, std::to_string(local()->revision)});
  if (answer.status == http::kNotFound || answer.status == http::kNoContent) return local();
  return take(answer);
}

Result<EntriesPtr, EntryError> EntryStore::change(std::vector<EntryChange> changes) {
  const ClusterCommand command = command::ChangeEntries{std::move(changes)};
  const HttpAnswer answer = cluster_.ask({"POST", kEntriesPath, std::string(as_text(wire::encode(command)))});
  if (answer.status != http::kNotFound) return take(answer);
  return EntryError{{std::string(kEntriesNeedUpgrade) + "the leader runs an earlier release; finish the upgrade first"}, http::kConflict};
}

Result<EntriesPtr, EntryError> EntryStore::drop(std::vector<EntryChange> changes, std::vector<JobId> jobs) {
  const ClusterCommand command = command::DropObjects{std::move(changes), std::move(jobs)};
  return take(cluster_.ask({"POST", kDropsPath, std::string(as_text(wire::encode(command)))}));
}

Result<EntriesPtr, EntryError> EntryStore::take(const HttpAnswer& answer) {
  if (answer.status != http::kOk) return EntryError{error_of_response(answer), answer.status};
  auto entries = wire::decode_entries(as_span(answer.body));
  if (!entries) return EntryError{entries.error(), http::kOurFault};
  replica_.update(std::move(*entries));
  return local();
}

}  // namespace weir
