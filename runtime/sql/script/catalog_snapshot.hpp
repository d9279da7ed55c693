// Every worker plans a script again, and so does every restart. They must derive the same job, whatever has happened to the tables of an
// external catalog in the meantime. A snapshot therefore records each request to such a catalog with its answer, and is stored with the job.
// It contains no option of a catalog, and thus no secret. One thread.
//
//   snapshot := (list "=" list ";")*       a request and its answer
//   list     := (text ",")*                the texts are percent-encoded
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace weir::sql {

/// A change of an external catalog, which whoever runs the script applies.
struct CatalogStep {
  std::function<void()> apply;  // throws Failure
  std::string receipt;          // a script that is planned with this text at the end of its snapshot omits the step
  std::string description;      // such as "job.sql:3:1: DROP TABLE lake.shop.orders"
};

class CatalogSnapshot {
 public:
  using Texts = std::vector<std::string>;

  /// Throws PermanentFailure if the text is malformed.
  void restore(std::string_view text);
  /// One line of ASCII.
  std::string text() const;

  void allow_reading() { may_read_ = true; }
  /// Returns the recorded answer, or else records that of `read`. Throws PermanentFailure if that is needed but not allowed.
  const Texts& answer(const Texts& request, const std::function<Texts()>& read);

  /// Whether the script continues a job whose DDL has already run. The first answer is recorded, and later plans get the same one.
  bool continues();
  void assume_continuation() { continues_ = true; }
  /// Whether a snapshot's script has DDL, after which the servers no longer give the same answers.
  static bool has_ddl(std::string_view text);
  /// Returns the receipt for the next change with this identity, or nothing if the snapshot has that receipt.
  std::optional<std::string> new_receipt(Texts change);

  /// Returns the name for a new catalog's requests, which differs from that of a dropped catalog with the same name.
  std::string new_id(const std::string& catalog) { return catalog + "." + std::to_string(++created_[catalog]); }

 private:
  std::map<Texts, Texts> answers_;
  std::map<std::string, int> created_;
  bool may_read_ = false;
  bool continues_ = false;
};

}  // namespace weir::sql
