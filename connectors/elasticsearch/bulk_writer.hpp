// Applies staged actions with bulk requests. The server may reject any subset of a request, and a retry must not overwrite a later action.
// The writer therefore sends only the last action of each document, which also saves the server the work of intermediate results. If that
// action is invalid, the previous one takes its place. Use it from one thread.
#pragma once

#include <weir/connectors/publisher.hpp>
#include <weir/elasticsearch/alias_resolver.hpp>

namespace weir::elasticsearch {

struct BulkOptions {
  std::string document_type = {};  // required by Elasticsearch 6
  std::size_t max_actions = 1'000;
  std::size_t max_bytes = 2 << 20;
};

class BulkWriter {
 public:
  /// Borrows the client and the context's stop signal.
  BulkWriter(SearchClient& client, BulkOptions options, const PublisherContext& context);

  /// Returns the rejected rows. Throws as a Publisher does, and may then have applied some of the actions.
  /// `before_request` may throw to keep a request from being sent.
  std::vector<Refusal> write(const Parcel& parcel, const std::function<void()>& before_request = {});

 private:
  class Queue;

  /// Sends one request. Returns the reason if the server asks for a retry of any action.
  std::optional<std::string> send_next(Queue& queue);

  SearchClient& client_;
  const BulkOptions options_;
  const StopSignal& stop_;
  AliasResolver aliases_;
  std::size_t actions_per_request_;  // halved when the server is overloaded, and raised gradually afterwards
};

}  // namespace weir::elasticsearch
