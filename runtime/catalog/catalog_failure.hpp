// Why a statement on the catalog has failed, with PostgreSQL's code for it.
#pragma once

#include <cstdint>
#include <string>

#include <weir/base/result.hpp>

namespace weir {
struct HttpAnswer;
}

namespace weir::shell {

class CatalogFailure final : public Failure {
 public:
  /// `status` is that of HTTP.
  CatalogFailure(const std::string& message, std::uint32_t status, const SharedErrorDetails& details = {});

  std::uint32_t status() const { return status_; }
  std::string sqlstate() const;

 private:
  std::uint32_t status_;
};

/// Converts the exception that is being handled. The message never quotes the statement's text.
CatalogFailure current_catalog_failure();

/// Returns the body of a successful response, and throws the error of any other.
std::string body_or_throw(const HttpAnswer& answer);

}  // namespace weir::shell
