// Resolves the Java and Python functions of one script. As in Flink, a function is loaded when a statement calls it, with the jars and
// settings that are in force then. The function's process reports its properties (rows/user_channel.hpp):
//
//   Describe   kind: scalar, table or aggregate;   name N, optional N: for the parameter with index N, if it has a name;
//              finishes: true, if it takes the request Finish
//   Bind       returns: a type, for a table function a ROW;   takes: a ROW of the parameter types, unless any are accepted;
//              deterministic, retracts, merges: true or false;   accumulator: a description of its type;
//              RAW:CLASS: the layout of each RAW type in the result, under the name of the field that carries it
//
// A Python job is planned before its processes exist, so it declares these properties as options of CREATE FUNCTION. Not thread-safe.
#pragma once

#include <map>
#include <memory>

#include <weir/rows/user_call.hpp>
#include <weir/sql/catalog.hpp>
#include <weir/sql/script_settings.hpp>
#include <weir/sql/user_code.hpp>

namespace weir::rows {
struct TableConnectors;
}

namespace weir::sql {

class UserFunctions {
 public:
  using Properties = FunctionProperties;

  /// Borrows the settings and the connectors. Without `code`, only the functions of a Python job can be called.
  UserFunctions(std::shared_ptr<UserCode> code, const ScriptSettings& settings, const rows::TableConnectors& connectors)
      : code_(std::move(code)), settings_(settings), connectors_(connectors) {}

  /// The paths of ADD JAR, in order.
  const std::vector<std::string>& jars() const { return jars_; }
  void add_jar(const std::string& path);
  void remove_jar(const std::string& path) { std::erase(jars_, path); }

  /// These two throw Failure. Equal calls give the same object.
  Properties describe(const CatalogEntry& entry) { return load(entry).description; }
  std::shared_ptr<const rows::UserCall> bind(const CatalogEntry& entry, const rows::Expressions& arguments);

  /// By the name of each function that has been loaded, a hash of its class and its job parameters.
  const std::map<std::string, std::uint64_t>& definitions() const { return definitions_; }
  /// The layouts of the RAW types that the bound calls return, by the name of the field that carries each.
  const Properties& raw_layouts() const { return raw_layouts_; }

 private:
  struct Loaded {
    rows::UserFunction function;
    std::size_t variant = 0;
    Properties description = {};
    std::map<std::string, std::shared_ptr<const rows::UserCall>> calls = {};  // by time zone and arguments
  };

  /// The result is valid until the next call.
  Loaded& load(const CatalogEntry& entry);

  std::shared_ptr<UserCode> code_;  // shared with the script
  const ScriptSettings& settings_;
  const rows::TableConnectors& connectors_;
  std::vector<std::string> jars_;
  std::map<std::string, std::uint64_t> definitions_;
  Properties raw_layouts_;
  std::map<std::string, std::vector<Loaded>> loaded_;  // by name
};

}  // namespace weir::sql
