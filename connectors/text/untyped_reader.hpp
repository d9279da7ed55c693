// A reader that learns from a ValueType what its records consist of is compiled once, in its connector. TypedReader is the little that
// each job has to compile around it.
#pragma once

#include <memory>
#include <vector>

#include <weir/connectors/batch_room.hpp>
#include <weir/dataflow/source.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

class UntypedReader {
 public:
  virtual ~UntypedReader() = default;
  /// Adds up to `max_records` records to `records`, those of the batch, which are a container of type `type`.
  virtual ReadResult read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records) = 0;
  virtual SplitPosition position() const = 0;
  virtual SplitLag split_lag() const { return {}; }
};

template <class T>
class TypedReader final : public SplitReader<T> {
 public:
  explicit TypedReader(std::unique_ptr<UntypedReader> reader) : reader_(std::move(reader)) {}

  ReadResult read(Batch<T>& batch, std::size_t max_records) override {
    return reader_->read(batch, value_type<std::vector<T>>(), &batch.records.own(), batch_room<T>(max_records));
  }
  SplitPosition position() const override { return reader_->position(); }
  SplitLag split_lag() const override { return reader_->split_lag(); }

 private:
  std::unique_ptr<UntypedReader> reader_;
};

}  // namespace weir
