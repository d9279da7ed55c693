// A call of a function that is in Java, Python or C++, with its resolved types. It is immutable, and shared by the expressions and
// aggregates that make the call. A table function is called like a scalar function that returns an ARRAY of ROWs.
#pragma once

#include <map>
#include <memory>
#include <string>

#include <weir/rows/function.hpp>

namespace weir::rows {

class PythonHost;
struct NativeFunction;

/// A value type.
struct UserFunction {
  std::shared_ptr<PythonHost> host;  // shared by all functions that have the same files
  std::string language;              // "Java", "Python" or "C++"
  std::string name;                  // in lower case, so that it never equals the name of a built-in function
  std::string implementation;        // the class, or module.function
  std::map<std::string, std::string> job_parameters = {};
  std::shared_ptr<const NativeFunction> native = {};  // in C++, in place of the host; shared with its library or its job

  friend bool operator==(const UserFunction&, const UserFunction&) = default;
};

/// A value type.
struct UserSignature {
  std::string arguments;  // as they were written; see encode_arguments() in user_channel.hpp
  Fields parameters;      // the types to which they are cast
  DataType result;
  std::string time_zone;
  bool deterministic = true;
  bool finishes = false;  // a table function that is to be called at the end of its input
  // For an aggregate function:
  bool retracts = false;
  bool merges = false;
  std::string accumulator = {};  // describes its serialized form
};

/// Must be owned by a shared_ptr.
class UserCall : public std::enable_shared_from_this<UserCall> {
 public:
  UserCall(UserFunction its_function, std::size_t its_variant, UserSignature its_signature);
  UserCall(const UserCall&) = delete;
  UserCall& operator=(const UserCall&) = delete;

  /// The arguments must have the types of the parameters.
  Expression applied_to(Expressions arguments) const;

  const UserFunction function;
  const std::size_t variant;  // distinguishes the functions of one script that have the same name
  const UserSignature signature;

 private:
  Function scalar_;
};

bool calls_user_function(const Expression& expression);

}  // namespace weir::rows
