// The requests that codecs make of a schema registry, in Confluent's API. They block. What the registry has answered for good, such as
// "no such schema", is an Error; they throw Failure where waiting may help. One thread at a time, also among copies, which share
// their connections.
//
// A request goes to the URL that answered last, and to the others in turn if that one is away, is busy, or lacks the schema.
#pragma once

#include <memory>

#include <weir/http_client/http_client.hpp>
#include <weir/registry/registered_schema.hpp>
#include <weir/registry/registry_login.hpp>

namespace weir {

struct AvroType;

/// The registry has answered 408, 429 or 5xx, so its address is right.
class RegistryBusy : public Failure {
 public:
  using Failure::Failure;
};

/// What a message says of its schema.
struct SchemaKey {
  std::string subject;  // by which the registry finds the context that the id is of
  std::uint32_t id = 0;
  std::string guid = {};  // in place of the id: 16 bytes

  friend auto operator<=>(const SchemaKey&, const SchemaKey&) = default;
};

/// The URLs in `.registry`. Throws PermanentFailure when they or the login cannot be used.
std::vector<std::string> registry_urls(const SchemaOptions& options);

class SchemaRegistry {
 public:
  /// Sends nothing yet. The signal must outlive this.
  SchemaRegistry(const SchemaOptions& options, const StopSignal& stop);
  /// Without a signal that ends all its requests.
  explicit SchemaRegistry(const SchemaOptions& options);

  /// These two also fetch the schemas that it refers to.
  Result<RegisteredSchema> fetch(const SchemaKey& key);
  /// Without a `version`: the newest.
  Result<RegisteredSchema> fetch(const std::string& subject, std::optional<std::int32_t> version);
  /// The schemas that these name, and those that they refer to.
  Result<std::vector<ImportedSchema>> imports(const std::vector<SchemaReference>& references);

  /// `request` is from registration_of(). The schema's id, also if the subject has it already.
  Result<std::uint32_t> add(const std::string& subject, const std::string& request);
  Result<std::uint32_t> look_up(const std::string& subject, const std::string& request);

  // For programs that read and write Avro by themselves, and link its connector. Each call has a connection of its own; any thread.

  /// An error if the registry has no such schema, or one that is not Avro.
  Result<std::vector<AvroType>> fetch(std::uint32_t id, const StopSignal& stop) const;
  /// The schema's id, also if the subject has it already. Throws PermanentFailure when the registry does not allow the schema.
  std::uint32_t add(const std::string& subject, const std::string& schema, const StopSignal& stop) const;

 private:
  struct Server;
  struct Link;

  StoreAnswer send(const StoreRequest& request);
  StoreAnswer send_to_any(const StoreRequest& request);
  StoreAnswer send_to(Server& server, const StoreRequest& request);
  Result<RegisteredSchema> schema_in(const StoreAnswer& answer);
  Result<void> add_imports(const std::vector<SchemaReference>& references, std::vector<std::string>& seen,
                           std::vector<ImportedSchema>& imports);
  std::string refusal(const StoreAnswer& answer) const;
  const std::string& title() const;

  SchemaOptions options_;
  std::shared_ptr<Link> link_;  // owned with the copies
};

/// The body of a request that registers a schema or looks it up: one line of JSON. `type` is AVRO, PROTOBUF or JSON.
std::string registration_of(std::string_view type, const std::string& schema, const std::vector<SchemaReference>& references);

}  // namespace weir
