// Kafka Connect and Debezium write times into JSON as integers, and only the message's schema names their units. This replaces such
// integers by what a reader of JSON takes for the same value. One thread.
#pragma once

#include <string>
#include <vector>

#include <weir/connectors/json_document.hpp>
#include <weir/registry/registered_schema.hpp>
#include <weir/registry/time_types.hpp>

namespace weir {

/// A value that is such a time, or has some within it.
struct ConnectTimePlace {
  const TimeType* time = nullptr;
  const ValueType* type = nullptr;  // that the time is read into
  std::string member = {};          // its name in the object around it; empty: any element or member
  std::vector<ConnectTimePlace> inner = {};
};

class ConnectTimes {
 public:
  /// For messages of that schema which are read into that type. The type must outlive this.
  ConnectTimes(const RegisteredSchema& schema, const ValueType& type);

  /// The result holds until the next call, and as long as `json`. Throws Failure for a time that its field cannot hold.
  std::string_view spelled_out(std::string_view json);

 private:
  void replace(const ConnectTimePlace& place, std::uint32_t node);

  ConnectTimePlace whole_;
  JsonDocument document_;
  std::string_view rest_;  // of the message: not yet copied
  std::string result_;
};

}  // namespace weir
