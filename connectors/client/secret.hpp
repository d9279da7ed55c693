// Passwords and keys of other systems must not stand in a pipeline's source, its options or its plan: all of these are shown. A Secret
// says where one is found, on the machine and at the moment it is used: in an environment variable, a file or a cluster's catalog.
//
//   .password = Secret::environment("KAFKA_PASSWORD")      .password = Secret::file("/run/secrets/kafka")
#pragma once

#include <cstdint>
#include <string>

namespace weir {

class Secret {
 public:
  /// None.
  Secret() = default;
  static Secret environment(std::string variable) { return Secret(Place::Environment, std::move(variable)); }
  /// A file that has the secret alone. A line end behind it is no part of it.
  static Secret file(std::string path) { return Secret(Place::File, std::move(path)); }
  /// One that is at hand, since a script has it. Nothing shows a Secret, but whatever holds the script does.
  static Secret text(std::string secret) { return Secret(Place::Here, std::move(secret)); }
  /// One that CREATE SECRET has stored in the catalog of the job's cluster.
  static Secret stored(std::string name) { return Secret(Place::Catalog, std::move(name)); }

  bool empty() const { return place_ == Place::Nowhere; }
  /// Throws PermanentFailure when it is not there, saying what it is for: "the password of Kafka user 'weir'".
  std::string read(const std::string& purpose) const;
  /// Whether both are found in the same place.
  friend bool operator==(const Secret&, const Secret&) = default;

 private:
  enum class Place : std::uint8_t { Nowhere, Environment, File, Here, Catalog };
  Secret(Place place, std::string name) : place_(place), name_(std::move(name)) {}

  Place place_ = Place::Nowhere;
  std::string name_;
};

}  // namespace weir
