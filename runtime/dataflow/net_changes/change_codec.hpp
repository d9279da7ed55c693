// Net changes are computed in the same way for SQL's rows and for C++ records. A codec presents a batch of either as changes of keys, and
// converts its rows to and from the bytes that wait in state. It belongs to one task.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/dataflow/batch.hpp>

namespace weir {

struct KeyChange {
  enum class Kind : std::uint8_t {
    Insert,  // the key had no row in the job's result
    Upsert,  // it may have had one
    Delete,
    Other,  // concerns two keys or none; only in flight in a checkpoint of an earlier release
  };
  Kind kind = Kind::Upsert;
  std::string_view key;
};

struct HeldChange {
  std::int64_t sequence = 0;  // the order of arrival, from 1
  EventTime time = {};
  bool is_deletion = false;
  bool is_new = false;  // the sink has not received a row of this key, or has received its deletion
  std::string row = {};

  std::string_view bytes_to_prefetch() const { return row; }
};
WEIR_LAZY_RECORD(HeldChange, sequence, time, is_deletion, is_new, row);

class ChangeCodec {
 public:
  virtual ~ChangeCodec() = default;

  /// Returns one change for each record. The batch is borrowed, and the result is valid, until the next call.
  virtual std::span<const KeyChange> read(const AnyBatch& batch) = 0;
  /// Returns a row of that batch, which is valid until the next call.
  virtual std::string_view pack(std::size_t index) = 0;
  virtual BatchPtr unpack(std::span<const HeldChange> changes) = 0;
  /// Equal for codecs that can read each other's keys and rows.
  virtual std::string format() const = 0;
};

}  // namespace weir
