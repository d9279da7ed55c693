// The connectors to databases and the codecs with schemas read and write records that a ValueType describes. A RowLayout makes that table
// at run time, for the columns of rows, and RowRecords moves values between such records and vectors:
//
//   RowRecords records(layout);                               records.assign(batch.columns, batch.size());
//   reader.read(batch, layout->list(), records.list(), n);    for (…) sink.add(records.at(i));
//   const Vectors columns = records.take();
//
//   column                    field                       column                      field
//   one that may be NULL      an optional of the below    DATE; TIME                  Date; TimeOfDay
//   BOOLEAN, numbers          of the same width           TIMESTAMP(0 to 3), more     EventTime; Timestamp; also for TIMESTAMP_LTZ
//   CHAR, VARCHAR; BYTES      Text; a list of UInt8       INTERVAL of days, of months Duration; Int32
//   ROW; ARRAY                a record; a list            MAP, MULTISET               a map in their order; no key is NULL
//
// A value whose bytes are all zero is empty, and any value may be moved by copying its bytes.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include <weir/record/value_type.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

/// Any thread.
class RowLayout {
 public:
  explicit RowLayout(const Fields& fields);
  ~RowLayout();
  RowLayout(const RowLayout&) = delete;
  RowLayout& operator=(const RowLayout&) = delete;

  const Fields& fields() const;
  const ValueType& record() const;
  /// The type of RowRecords::list().
  const ValueType& list() const;

  /// Adds a record's values to a vector for each field.
  void append(const void* record, std::vector<Vector>& columns) const;

  struct Node;

 private:
  friend class RowRecords;
  std::unique_ptr<const Node> list_;
};
using RowLayoutPtr = std::shared_ptr<const RowLayout>;  // owned by the factories of sources and sinks, and by their records

/// Keeps its memory from one batch to the next. One thread.
class RowRecords {
 public:
  /// How lists and maps lie in a record.
  struct List {
    std::byte* elements = nullptr;
    std::size_t size = 0;
    std::size_t capacity = 0;
  };

  explicit RowRecords(RowLayoutPtr layout) : layout_(std::move(layout)) {}
  ~RowRecords();
  RowRecords(const RowRecords&) = delete;
  RowRecords& operator=(const RowRecords&) = delete;

  void* list() { return &list_; }
  std::size_t size() const { return list_.size; }
  const void* at(std::size_t index) const;

  /// Replaces the records by these rows. A NULL where the field allows none becomes an empty value.
  void assign(const Vectors& columns, std::size_t size);
  /// Leaves no records.
  Vectors take();

 private:
  RowLayoutPtr layout_;
  List list_;
};

}  // namespace weir::rows
