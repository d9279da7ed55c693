// A parser reads lines of JSON faster together than one by one. GatheredValues joins the values of messages to such lines, and has them
// parsed in their order. It copies them, so the messages need not stay. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/connectors/bad_rows.hpp>

namespace weir::kafka {

class GatheredValues {
 public:
  /// Where the records go: a container of type `type`.
  struct Target {
    RowParser& parser;
    const ValueType& type;
    void* records;
    BadRowHandler& bad_rows;
  };

  /// Parses the row, at the latest in flush().
  void add(const Row& row, const Target& target);
  void flush(const Target& target);
  bool empty() const { return values_.empty(); }

 private:
  struct Value {
    std::size_t begin;
    std::size_t size;
    FilePosition place;
  };

  static void parse(const Row& row, const Target& target);

  std::string lines_;
  std::vector<Value> values_;
  std::size_t careful_rows_ = 0;  // that are parsed one by one before lines are tried again; ever more while the parser takes few
  std::size_t careful_left_ = 0;
};

}  // namespace weir::kafka
